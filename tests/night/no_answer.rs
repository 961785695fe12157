//! "No answer" is never "no". Each command runs against nodes that fail its first request, then its second, and so on. It
//! must fail, say "not checked", name the fault, or print what it prints with sound nodes.
//!
//! The tests `every_*` together run all commands. The tests `quick_*` are short enough for each run of CI.

pub(crate) mod nights;
pub(crate) mod outcome;
mod record;
mod relays;
mod scene;
mod steps;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use admin::members::replace::Successor;
use headquarters::Role;
use testkit::{Night, NightSize, Random};
use tests::desks::Headquarters;
use tests::help::flags_by_command;
use tests::spares::{Spares, next_version, signed_successors, wait_until_up};
use tests::stage::{LONG_RAFT_TIMEOUTS, Stage};

use self::nights::{Recovery, WitnessedNight};
use self::scene::{Scene, sentences};
use self::steps::Step;
use crate::laptop::{key_files, write_sheet};

/// The commands whose wrong answers have done the most harm. The quick test draws a few more.
const ALWAYS_RUN: [&str; 3] = ["recover refill", "certify", "status"];
const DRAWN_COMMANDS: usize = 3;

const WAIT_LIMIT: Duration = Duration::from_mins(1);

#[test]
fn quick_steps_have_every_command_that_takes_nodes() {
    let commands = flags_by_command("tally", &[]).unwrap().into_iter();
    let commands = commands.filter(|(_, flags)| flags.contains("--nodes"));
    let commands: BTreeSet<_> = commands.map(|(name, _)| name).collect();
    let steps = steps::ALL.into_iter().flatten().copied();
    let listed_commands = steps.filter_map(Step::command);
    let listed_commands: BTreeSet<_> = listed_commands.map(|it| format!("tally {it}")).collect();
    let different: Vec<_> = commands.symmetric_difference(&listed_commands).collect();
    assert!(
        different.is_empty(),
        "only in the parser, or only in steps.rs: {different:?}"
    );
}

#[test]
fn quick_sentences_keep_votes_and_drop_times_and_hashes() {
    let is_same = |one: &str, other: &str| sentences("results", one) == sentences("results", other);
    assert!(!is_same("Ash 120", "Ash 999"));
    assert!(!is_same("Ash 1,765 (5.8629)", "Ash 1,765 (5.8630)"));
    assert!(is_same("after 120 ms", "after 999 ms"));
    assert!(is_same(
        "root 79db2f61 at 1832979600",
        "root 37e40b7c at 1832979601"
    ));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn quick_choice_of_commands_on_a_certified_night() {
    let seed = tests::seed::of_this_run().unwrap();
    let is_always_run = |step: &Step| step.command().is_some_and(|it| ALWAYS_RUN.contains(&it));
    let steps = steps::READERS.iter().chain(steps::ACTS).copied();
    let (mut chosen, mut others): (Vec<Step>, Vec<Step>) = steps.partition(is_always_run);
    assert_eq!(chosen.len(), ALWAYS_RUN.len());
    Random::fork(seed, "no answer").shuffle(&mut others);
    chosen.extend(others.into_iter().take(DRAWN_COMMANDS));
    chosen.push(steps::ARCHIVE_WITH_KEY);
    play_on_a_certified_night(&chosen).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_reader_of_a_certified_night() {
    play_on_a_certified_night(steps::READERS).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_act_on_a_certified_night() {
    play_on_a_certified_night(steps::ACTS).await;
}

async fn play_on_a_certified_night(steps: &[Step]) {
    let stage = start_with_safeguards(3).await;
    let mut scene = Scene::of(&stage);
    let first = stage.send_report(0).await.unwrap();
    scene.write("first.receipt", first.receipt.to_bytes());
    for unit in 1..3 {
        stage.send_report(unit).await.unwrap();
    }
    let chair_key = stage.chair_key(&stage.unit_id(0).unwrap()).unwrap();
    scene.write("chair.pub", chair_key.verifier().to_string());
    scene.play(steps::CERTIFICATION).await;
    scene.play(steps).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_reader_with_a_key_during_and_after_an_embargo() {
    let night = Night::generate(7, &NightSize::with_units(3));
    let stage = nights::start(Stage::prepare_embargoed(night, Vec::new()).unwrap()).await;
    for unit in 0..3 {
        stage.send_report(unit).await.unwrap();
    }
    let mut scene = Scene::of(&stage);
    scene.set_variable("TALLY_READ_KEY", &key_files(&stage, "reader")[0]);
    scene.play(steps::KEY_READERS).await;
    scene.play(steps::RELEASE).await;
    scene.play(steps::KEY_READERS).await;
    scene.expect_no_faults();
}

async fn start_with_safeguards(units: u64) -> Stage {
    let mut night = Night::generate(7, &NightSize::with_units(units));
    night.rules = night.rules.with_safeguards();
    nights::start(Stage::prepare_night_of(night, 3).unwrap()).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_act_on_an_open_night() {
    let stage = start_with_safeguards(6).await;
    stage.send_report(0).await.unwrap();
    let mut scene = Scene::of(&stage);
    let (sheet, key) = write_sheet(&stage, 1, stage.folder());
    scene.set_variable("NEXT_SHEET", sheet.display());
    scene.set_variable("NEXT_CHAIR", format!("--key {}", key.display()));
    let (sheet, key) = write_sheet(&stage, 2, stage.folder());
    scene.set_variable("THIRD_SHEET", sheet.display());
    scene.set_variable("THIRD_CHAIR", format!("--key {}", key.display()));
    let unreported = stage.night.reports.iter().skip(2);
    let units = unreported.filter_map(|it| stage.night.roster.unit(&it.unit));
    let precincts = units.filter(|it| it.section().is_some());
    let ids: Vec<&str> = precincts.take(2).map(|it| it.id.as_str()).collect();
    scene.set_variable("TWO_PRECINCTS", ids.join(" "));
    scene.play(steps::OPEN_NIGHT).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_command_of_headquarters() {
    let stage = nights::start(Stage::prepare(3, 3).unwrap()).await;
    let people = [("Mailbox", Role::Mailbox), ("Ana", Role::Operator)];
    let desks = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let mut scene = Scene::of(&stage);
    scene.write("cards.lists", desks.card_lists.join("\n"));
    scene.write("mailbox.card", desks.cards[0].code.to_string());
    nights::write_photographs(&scene.path(""));
    scene.play(steps::HEADQUARTERS).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_service_and_drill() {
    let stage = nights::start(Stage::prepare_with_canary(None, 3, 3).unwrap()).await;
    let mut scene = Scene::of(&stage);
    scene.play(steps::SERVICES).await;
    scene.play(steps::DRILL).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_order_to_a_node() {
    let stage = Stage::prepare(3, 3).unwrap();
    stage.append_config(LONG_RAFT_TIMEOUTS).unwrap();
    let cluster = &stage.cluster;
    for ordinal in cluster.ordinals() {
        cluster.start_node(ordinal).unwrap();
    }
    cluster.wait_for_answers().await.unwrap();
    let mut scene = Scene::of(&stage);
    scene.play(steps::START).await;
    let follower = find_follower(&stage).await;
    scene.set_variable("FOLLOWER", format!("n{follower}"));
    let restart = async {
        let signal = stage.folder().join("drained");
        let is_drained = async || signal.exists().then_some(());
        if cluster
            .wait("a drain", WAIT_LIMIT, is_drained)
            .await
            .is_ok()
        {
            cluster.stop(follower).await.unwrap();
            cluster.start_node(follower).unwrap();
        }
    };
    tokio::join!(Box::pin(scene.play(steps::RESTART)), Box::pin(restart));
    scene.play(steps::ORDERS).await;
    scene.expect_no_faults();
}

/// Never the first node, which commands ask first. After its removal it would answer them with an old bundle.
async fn find_follower(stage: &Stage) -> u64 {
    let cluster = &stage.cluster;
    let leader = cluster.wait("a leader", WAIT_LIMIT, async || cluster.leader().await);
    if leader.await.unwrap() == 3 { 2 } else { 3 }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_change_of_members() {
    let stage = nights::start(Stage::prepare(3, 3).unwrap()).await;
    let cluster = &stage.cluster;
    let mut spares = Spares::prepare(cluster, &[4], &stage.folder().join("spares")).unwrap();
    let config = spares.folder(4).unwrap().join("node.toml");
    let settings = std::fs::read_to_string(&config).unwrap();
    std::fs::write(config, settings + LONG_RAFT_TIMEOUTS).unwrap();
    spares.start(4).unwrap();
    let connections = spares.connect(cluster).unwrap();
    wait_until_up(cluster, &connections, "n4").await.unwrap();

    let follower = find_follower(&stage).await;
    let first = &cluster.keyed_election.parsed_manifest;
    let second = next_version(cluster, first, &first.nodes, &spares.lines()).unwrap();
    let successors = signed_successors(cluster, &second.manifest).unwrap();
    let lacks_follower = |it: &&Successor| {
        it.manifest
            .nodes
            .iter()
            .all(|line| line.ordinal != follower)
    };
    let third = successors.iter().find(lacks_follower).unwrap();
    let mut scene = Scene::with_nodes(&stage, &connections);
    scene.set_variable("FOLLOWER", format!("n{follower}"));
    write_version(&scene.path("second"), &second);
    write_version(&scene.path("successors/third"), third);
    scene.play(steps::MEMBERS).await;
    scene.expect_no_faults();
}

fn write_version(folder: &Path, version: &Successor) {
    std::fs::create_dir_all(folder).unwrap();
    std::fs::write(folder.join("manifest.note"), version.note.bytes()).unwrap();
    for (number, file) in version.files.iter().enumerate() {
        std::fs::write(folder.join(format!("policy.{number}.txt")), file).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_step_of_a_recovery() {
    let stage = nights::start(Stage::prepare(3, 3).unwrap()).await;
    let recovery = Recovery::prepare(&stage).await;
    let mut scene = Scene::of(&stage);
    scene.set_variable("COPY", &recovery.folders.copy);
    scene.set_variable("BUNDLE", &recovery.folders.bundle);
    scene.play(steps::OLD_NODES).await;
    scene.relay_to(&recovery.connections);
    scene.play(steps::NEW_NODES).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_request_of_an_import() {
    let releases = tempfile::tempdir().unwrap();
    nights::write_releases(releases.path());
    let night = Night::from_published(releases.path()).unwrap();
    let stage = nights::start(Stage::prepare_night_of(night, 3).unwrap()).await;
    let mut scene = Scene::of(&stage);
    scene.set_variable("RELEASES", releases.path().display());
    scene.play(steps::IMPORT).await;
    scene.expect_no_faults();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_request_for_a_final_receipt() {
    let night = WitnessedNight::start().await;
    let mut scene = Scene::of(&night.stage);
    scene.play(steps::FINAL_RECEIPT).await;
    scene.expect_no_faults();
}

//! A real night of observers under an embargo, from the first report to the release, with the commands that people use.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use headquarters::{ChairRequestKind, Queue, Role as DeskRole};
use import::election;
use reqwest::{Method, StatusCode};
use testkit::Night;
use tests::desks::Headquarters;
use tests::metrics::metric;
use tests::stage::Stage;

use super::{run, run_expecting_exit, signed_request};
use crate::http_client::{HttpClient, IMMUTABLE};
use crate::levels::WitnessProcess;

const READER_FLAGS: &str = "--read-key keys/reader/reader-1.key";
const PUBLISHER_FLAGS: &str =
    "--reason test --yes --key keys/publisher/publisher-1.key --key keys/publisher/publisher-2.key";
const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// The last state of each table, and a canary.
fn potosi_night() -> Night {
    let mut night = Night::from_vote_files(
        &testkit::shared_data("nights")
            .unwrap()
            .join("bo-2019-potosi"),
    )
    .unwrap();
    let newest: BTreeMap<_, _> = night
        .report_batches()
        .flatten()
        .map(|it| (it.unit.clone(), it.clone()))
        .collect();
    night.reports = newest.into_values().collect();
    night.roster =
        election::with_canary(&night.roster, election::NightTemplate::Observers).unwrap();
    night
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the shared data"]
async fn potosi_stays_closed_through_a_lost_leader_and_opens_for_good() {
    let witness = WitnessProcess::prepare().await;
    let stage = Stage::prepare_embargoed(potosi_night(), vec![witness.plan.clone()]).unwrap();
    let stage = &stage.start().await.unwrap();
    let unit_count = 2_338;
    assert_eq!(stage.night.reports.len(), unit_count);
    let _witness = witness.start(stage);
    let monitor = format!("log monitor watch --once --witness {}", witness.plan.url);
    let report = async |n| drop(stage.send_report(n).await.unwrap());

    chair_reads_only_her_own_receipt(stage).await;
    assert!(run_expecting_exit(stage, &monitor, 0).contains("under embargo"));
    let leader = stage.cluster.leader().await.unwrap();
    let reports = futures::stream::iter(2..unit_count).for_each_concurrent(64, async |n| {
        if n == unit_count - 300 {
            stage.cluster.kill(leader).await.unwrap();
        }
        report(n).await;
    });
    reports.await;
    let cosigned_line = format!(
        "{}: {} leaves of the same log",
        witness.plan.url,
        unit_count + 1
    );
    let is_cosigned = async || {
        let stdout = run(stage, &monitor).stdout;
        stdout.contains(&cosigned_line).then_some(())
    };
    stage
        .cluster
        .wait("the witness", WAIT_LIMIT, is_cosigned)
        .await
        .unwrap();
    stage.cluster.start_node(leader).unwrap();
    stage.cluster.wait_caught_up(leader).await.unwrap();
    assert_eq!(
        HttpClient::of(stage, leader)
            .get("/tile/0/000")
            .await
            .status,
        StatusCode::FORBIDDEN
    );

    headquarters_works(stage).await;
    commands_need_a_key(stage);
    release(stage).await;
    // The monitor fetches the tiles now, and compares them with the checkpoint that it has kept.
    assert!(
        stage
            .cluster
            .paths
            .folder
            .join("watch/checkpoint-under-embargo")
            .is_file()
    );
    assert!(
        run_expecting_exit(stage, &monitor, 0).contains(&format!("leaf {unit_count}: submission"))
    );
    assert!(
        run_expecting_exit(stage, &format!("hold --all {PUBLISHER_FLAGS}"), 0)
            .contains("anybody can read every report")
    );
    run_expecting_exit(stage, "results --unreleased", 0);
}

async fn chair_reads_only_her_own_receipt(stage: &Stage) {
    let own_receipt = stage.send_report(0).await.unwrap().receipt;
    let neighbour = stage.send_report(1).await.unwrap().receipt;
    let unit = own_receipt.leaf().unit().unwrap();
    std::fs::write(
        stage.cluster.paths.folder.join("own.receipt"),
        own_receipt.to_bytes(),
    )
    .unwrap();
    let upgrade = format!("receipt upgrade own.receipt --read-key chairs/{unit}.key");
    let is_final = async || (run(stage, &upgrade).code == 0).then_some(());
    stage
        .cluster
        .wait("the final receipt", WAIT_LIMIT, is_final)
        .await
        .unwrap();
    stage.cluster.wait_for_same_tree(3).await.unwrap();

    let signed = signed_request(stage, stage.chair_key(unit).unwrap(), 0);
    let path = format!("/v1/receipts/{}", neighbour.leaf_hash().to_hex());
    let answer = HttpClient::of(stage, 1)
        .ask(Method::GET, &path, &[("authorization", &signed)], &[])
        .await;
    assert_eq!(
        (answer.status, answer.header("tally-leaf-index")),
        (StatusCode::FORBIDDEN, "2")
    );
    let by_code = run_expecting_exit(
        stage,
        &format!("receipt fetch {} --out copy.receipt", own_receipt.code()),
        4,
    );
    assert!(by_code.contains("has this entry, as leaf 1"), "{by_code}");
}

async fn headquarters_works(stage: &Stage) {
    let cluster = &stage.cluster;
    let unit = &stage.unit_id(0).unwrap();
    let people = [("Ana", DeskRole::Operator), ("Ben", DeskRole::Operator)];
    let desks = Headquarters::open(cluster, &people).await.unwrap();
    desks.admit_signing_keys(cluster).await.unwrap();
    let phone = "515-555-0101".to_owned();
    let caller = "Eva".to_owned();
    desks
        .send_chair_request(cluster, unit, ChairRequestKind::Call { phone, caller })
        .await
        .unwrap();
    desks
        .send_photograph(cluster, unit, "image/jpeg", b"%PDF a sheet")
        .await
        .unwrap();
    for (number, queue) in [(1, Queue::Calls), (2, Queue::Photos)] {
        let person = desks.sign_in(number, "desk").await.unwrap();
        assert!(person.next_item(queue).await.unwrap().item.is_some());
        assert_eq!(
            person.fetch_image(b"%PDF a sheet").await.unwrap(),
            b"%PDF a sheet"
        );
    }
    run_expecting_exit(
        stage,
        &format!("review {unit} --hold --reason doubt --yes --key keys/reviewer/reviewer-1.key"),
        0,
    );
    run_expecting_exit(
        stage,
        "canary --key chairs/canary.key --every 1 --reports 2",
        0,
    );
}

fn commands_need_a_key(stage: &Stage) {
    let trace = format!("trace {}", stage.unit_id(0).unwrap());
    for command in [
        "results --unreleased",
        "watch --unreleased --changes 1",
        "outlook",
        "canvass",
        "feed --one",
        &trace,
    ] {
        assert!(
            run_expecting_exit(stage, command, 4).contains("--read-key"),
            "{command}"
        );
        run_expecting_exit(stage, &format!("{command} {READER_FLAGS}"), 0);
    }
    for command in [
        "log archive copy",
        "log verify",
        "export --format csv --out all.csv",
        "backup save --out night.tar",
    ] {
        run_expecting_exit(stage, command, 4);
    }
    assert!(
        run_expecting_exit(
            stage,
            &format!("backup save --out night.tar {READER_FLAGS}"),
            0
        )
        .contains("has all figures")
    );
    assert!(run_expecting_exit(stage, "results", 0).contains("UNDER EMBARGO"));
    archive_stays_closed_without_a_key(stage);
}

fn archive_stays_closed_without_a_key(stage: &Stage) {
    run_expecting_exit(stage, &format!("log archive closed {READER_FLAGS}"), 0);
    run(stage, "log archive closed");
    let folder = stage.cluster.paths.folder.join("closed");
    assert_eq!(folder.metadata().unwrap().mode() & 0o777, 0o700);
}

async fn release(stage: &Stage) {
    let county = &stage.night.roster.counties().next().unwrap().id;
    assert!(
        run_expecting_exit(
            stage,
            &format!("publish --county {county} {PUBLISHER_FLAGS}"),
            4
        )
        .contains("nothing was signed")
    );
    let started = Instant::now();
    let output = run_expecting_exit(stage, &format!("publish --all {PUBLISHER_FLAGS}"), 0);
    assert!(
        output.contains("This ends the embargo.") && !output.contains("EARLY"),
        "{output}"
    );
    assert!(output.contains("their figures may be wrong"), "{output}");
    for ordinal in stage.cluster.ordinals() {
        let node = HttpClient::of(stage, ordinal);
        let is_open =
            async || Some(node.get("/tile/0/000").await).filter(|it| it.status == StatusCode::OK);
        let tile = stage
            .cluster
            .wait("the open log", WAIT_LIMIT, is_open)
            .await
            .unwrap();
        assert_eq!(tile.header("cache-control"), IMMUTABLE);
    }
    println!(
        "figures {{\"ms_from_publish_command_to_three_open_nodes\":{}}}",
        started.elapsed().as_millis()
    );
    for ordinal in stage.cluster.ordinals() {
        let results = HttpClient::of(stage, ordinal)
            .get("/v1/results")
            .await
            .json();
        let rows = results["statewide"].as_array().unwrap();
        let votes = |name| {
            &rows
                .iter()
                .find(|row| row["name"].as_str().unwrap().starts_with(name))
                .unwrap()["result"]
        };
        assert_eq!(
            (votes("MAS"), votes("CC")),
            (&179_874.into(), &119_697.into())
        );
        assert_eq!(
            metric(stage, ordinal, "tally_embargo_overdue_seconds")
                .await
                .unwrap(),
            0
        );
    }
}

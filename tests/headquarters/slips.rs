//! Ordinary slips with `tally`, in a live count that opens in three weeks. No command does harm without a warning.

use caucus::{ElectionRules, Roster};
use image::{Rgb, RgbImage};
use receipt::ElectionKind;
use serde_json::{Value, json};
use tempfile::TempDir;
use testkit::{Program, ProgramOutput};
use tests::cluster::{Cluster, LogKeys, Spec};
use tests::programs;
use tlog::UnixSeconds;

const ROSTER: &str = "\
precinct-tally/roster/v1
county alder - - - Alder
county birch - - - Birch
unit 1 precinct alder 100 Northfield
unit 2 precinct alder 100 Southfield
unit 3 precinct birch 100 Lakeside
unit 4 precinct birch 100 Hilltop
";

const RULES: &str = "\
precinct-tally/rules/v1
title Vote
room registered Registered voters
room ballots Ballots
room rejected Rejected ballots
column early Early votes
column hall Votes in the room
result early + hall
must early + hall + rejected = ballots
group ada Ada
group ben Ben
";

pub(crate) const PAGES: &str = "https://report.example";

// The flags that sign with one key of a role, or with two.
const ADMIN_1: &str = "--key=election/keys/admin/admin-1.key";
pub(crate) const OPERATORS: &str =
    "--key=election/keys/operator/operator-1.key --key=election/keys/operator/operator-2.key";
pub(crate) const OPERATOR_1: &str = "--key=election/keys/operator/operator-1.key";
pub(crate) const PUBLISHERS: &str =
    "--key=election/keys/publisher/publisher-1.key --key=election/keys/publisher/publisher-2.key";
const PUBLISHER_1: &str = "--key=election/keys/publisher/publisher-1.key";
const PUBLISHER_2: &str = "--key=election/keys/publisher/publisher-2.key";
pub(crate) const REGISTRARS: &str =
    "--key=election/keys/registrar/registrar-1.key --key=election/keys/registrar/registrar-2.key";
pub(crate) const REGISTRAR_1: &str = "--key=election/keys/registrar/registrar-1.key";
pub(crate) const REGISTRAR_2: &str = "--key=election/keys/registrar/registrar-2.key";
pub(crate) const REVIEWERS: &str =
    "--key=election/keys/reviewer/reviewer-1.key --key=election/keys/reviewer/reviewer-2.key";

const THREE_WEEKS: u64 = 21 * 86_400;

pub(crate) struct LiveNight {
    pub(crate) cluster: Cluster,
    pub(crate) folder: TempDir,
}

impl LiveNight {
    pub(crate) async fn open() -> LiveNight {
        let LiveNight { cluster, folder } = LiveNight::prepare();
        let cluster = cluster.start_prepared().await.unwrap();
        LiveNight { cluster, folder }
    }

    fn prepare() -> LiveNight {
        let folder = tempfile::tempdir().unwrap();
        let spec = Spec {
            log_keys: LogKeys::Shared,
            nodes: 3,
            roster: Roster::parse(ROSTER).unwrap(),
            rules: ElectionRules::parse(RULES).unwrap(),
            witnesses: Vec::new(),
            seed: 7,
            folder: folder.path().join("election"),
            binary: programs::path("tally-node").unwrap(),
            network: None,
        };
        let cluster = Cluster::prepare_changed(spec, |plan| {
            plan.kind = ElectionKind::Live;
            plan.opens = UnixSeconds::new(plan.opens.get() + THREE_WEEKS);
            plan.closes = UnixSeconds::new(plan.closes.get() + THREE_WEEKS);
        });
        let cluster = cluster.unwrap();
        LiveNight { cluster, folder }
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        std::fs::write(self.folder.path().join(name), text).unwrap();
    }

    /// A call of `tally --json` in the night's folder.
    fn tally(&self, line: &str) -> Program {
        let tally = self.cluster.tally().folder(&self.folder).arg_line(line);
        let tally = tally.arg("--json").variable("TALLY_OUTBOX", "outbox");
        tally.variable("TALLY_PAGES", PAGES)
    }

    pub(crate) async fn run(&self, line: &str) -> ProgramOutput {
        self.tally(line).run_async().await
    }

    /// Runs a command that knows no node.
    pub(crate) async fn run_offline(&self, line: &str) -> ProgramOutput {
        let tally = self.tally(line).without_variable("TALLY_NODES");
        tally.run_async().await
    }

    pub(crate) async fn run_ok(&self, line: &str) -> ProgramOutput {
        self.run(line).await.exits(0)
    }

    /// Sends a sheet with these votes for both candidates, and four rejected ballots.
    async fn submit(&self, unit: u32, votes: u32, flags: &str) -> ProgramOutput {
        let group = json!({ "early": 1, "hall": votes - 1 });
        let sheet = json!({
            "unit": unit.to_string(), "registered": 200, "ballots": 2 * votes + 4, "rejected": 4,
            "groups": { "ada": group, "ben": group },
        });
        self.write("sheet.json", &sheet.to_string());
        let words = format!("submit sheet.json --key=election/chairs/{unit}.key {flags}");
        self.run(&words).await
    }

    async fn published_count(&self) -> Value {
        self.run_ok("results").await.json["units_released"].clone()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_and_publishers_acts_show_their_real_effect() {
    let night = LiveNight::open().await;
    let early_answer = night.submit(3, 20, "").await;
    assert!(
        early_answer.code != 0 && early_answer.stderr.contains("not practice"),
        "{early_answer:?}"
    );
    night
        .run_ok(&format!(
            "roster merge 1 2 --voters 200 --reason hall {REGISTRARS} --yes"
        ))
        .await;
    assert_eq!(night.submit(4, 9, "--yes").await.code, 0);
    night
        .run_ok(&format!("void 4 --reason trial {REGISTRARS} --yes"))
        .await;
    let close = night
        .run_ok(&format!("close --reason early {PUBLISHERS} --dry-run"))
        .await;
    assert!(
        close.stderr.contains("3 of 3 precincts have not"),
        "{close:?}"
    );
    for (unit, votes) in [(2, 73), (3, 20), (4, 30)] {
        let answer = night.submit(unit, votes, "--yes").await;
        assert_eq!(
            (answer.code, &answer.json["findings"]),
            (0, &Value::Null),
            "{answer:?}"
        );
    }
    night
        .run_ok(&format!(
            "roster add 5 --name Annex --county Birch --voters 9 --reason hall {REGISTRARS} --yes"
        ))
        .await;
    let merge = night
        .run_ok(&format!(
            "roster merge 5 4 --voters 109 --reason hall {REGISTRARS} --yes"
        ))
        .await;
    assert!(merge.stderr.contains("4 has reported already"), "{merge:?}");
    let doctor = night.run("doctor").await.json.to_string();
    assert!(
        doctor.contains("before the election opened") && doctor.contains("Hilltop"),
        "{doctor}"
    );
    holds_cover_published_names(&night).await;
    outbox_says_what_stays_public(&night).await;
    old_publication_undoes_no_hold(&night).await;
    tie_is_exported_and_certified(&night).await;
    crate::canvass::paper_without_a_report_is_adopted(&night).await;
}

async fn holds_cover_published_names(night: &LiveNight) {
    let publish_answer = night
        .run_ok(&format!(
            "publish --county alder --reason checked {PUBLISHERS} --yes"
        ))
        .await;
    assert!(
        publish_answer.stderr.contains("Southfield (2)"),
        "{publish_answer:?}"
    );
    night
        .run_ok(&format!(
            "publish --unit 3 --reason checked {PUBLISHERS} --yes"
        ))
        .await;
    night
        .run_ok(&format!(
            "hold --all --reason stop {PUBLISHER_1} --sign-only all.note --yes"
        ))
        .await;
    assert_eq!(night.published_count().await, 2);
    let hold_answer = night
        .run_ok(&format!("sign all.note {PUBLISHER_2} --yes"))
        .await;
    assert_eq!(
        (
            &hold_answer.json["by_name"],
            &hold_answer.json["night"]["published"]
        ),
        (&json!(2), &json!(0))
    );
    assert_eq!(night.published_count().await, 0);

    let rerun = night
        .run_ok(&format!("publish --all --reason go {PUBLISHERS} --yes"))
        .await;
    for words in [
        "still left out, by name: ",
        "Alder (county alder, 1 reported)",
        "Lakeside (unit 3, 1 reported)",
    ] {
        assert!(rerun.stderr.contains(words), "{rerun:?}");
    }
    assert_eq!(night.published_count().await, 1);
    night
        .run_ok(&format!(
            "publish --all --lift-holds --reason go {PUBLISHERS} --yes"
        ))
        .await;
    assert_eq!(night.published_count().await, 3);
}

/// A stop that was signed without a node names no county.
async fn outbox_says_what_stays_public(night: &LiveNight) {
    let hold_all = format!("hold --all --reason stop {PUBLISHERS} --yes");
    assert_ne!(night.run_offline(&hold_all).await.code, 0);
    let answer = night.run_ok("outbox send").await;
    assert!(
        answer.stderr.contains("still public, by name"),
        "{answer:?}"
    );
    night
        .run_ok(&format!("publish --all --reason go {PUBLISHERS} --yes"))
        .await;
}

async fn old_publication_undoes_no_hold(night: &LiveNight) {
    let hold = "hold --county birch --reason wrong --yes";
    night
        .run_ok(&format!("{hold} {PUBLISHER_1} --sign-only stop.note"))
        .await;
    let publish = "publish --county birch --reason early --yes";
    night.run_offline(&format!("{publish} {PUBLISHERS}")).await;
    night
        .run_ok(&format!("{publish} {PUBLISHER_1} --sign-only old.note"))
        .await;
    night
        .run_offline(&format!("sign stop.note {PUBLISHER_2} --yes"))
        .await;
    let answer = night.run("outbox send").await;
    assert!(
        answer.code != 0 && answer.stderr.contains("would undo"),
        "{answer:?}"
    );
    assert_eq!(night.published_count().await, 1);
    // This note was made while the nodes answered, so it names what its signer saw.
    let second = night
        .run(&format!("sign old.note {PUBLISHER_2} --yes"))
        .await;
    let why = second.json["why"].to_string();
    assert!(
        second.code == 4 && why.contains("withheld after"),
        "{second:?}"
    );
    night.run_ok("outbox send --yes").await;
    assert_eq!(night.published_count().await, 2);
    night
        .run_ok(&format!(
            "publish --unit 3 --reason checked {PUBLISHERS} --yes"
        ))
        .await;
}

async fn tie_is_exported_and_certified(night: &LiveNight) {
    let outlook = night.run_ok("outlook").await.json;
    let contest = &outlook["contests"][0];
    assert_eq!(
        (&contest["leader"], &contest["tied"]),
        (&json!(""), &json!(["ada", "ben"]))
    );
    nist_has_the_standards_fields(night).await;

    let certify = night.run(&format!("certify {PUBLISHERS}")).await;
    assert!(
        certify.code != 0 && certify.stderr.contains("closes it for good"),
        "{certify:?}"
    );
    let certified = night.run_ok(&format!("certify {PUBLISHERS} --yes")).await;
    assert_eq!(certified.json["night"]["certification"], "certified");
    let trace = night.cluster.tally().arg_line("trace 3");
    let trace = trace.run_async().await.stdout;
    assert!(trace.contains(" certification by "), "{trace}");
}

async fn nist_has_the_standards_fields(night: &LiveNight) {
    night.run_ok("export --format nist --out nist.json").await;
    let file = std::fs::read(night.folder.path().join("nist.json")).unwrap();
    let file: Value = serde_json::from_slice(&file).unwrap();
    let of_state = |list: &Value, id: &str| -> Vec<Value> {
        let all = list.as_array().unwrap().iter();
        all.filter(|row| row[id] == "gp-state").cloned().collect()
    };
    let election = &file["Election"][0];
    let ballots = json!({
        "@type": "ElectionResults.BallotCounts", "GpUnitId": "gp-state", "Type": "total",
        "BallotsCast": 258, "BallotsRejected": 12,
    });
    assert_eq!(of_state(&election["BallotCounts"], "GpUnitId"), [ballots]);
    assert_eq!(of_state(&file["GpUnit"], "@id")[0]["VotersRegistered"], 600);
    let votes = &election["Contest"][0]["ContestSelection"][0]["VoteCounts"];
    let votes = of_state(votes, "GpUnitId");
    assert!(
        votes
            .iter()
            .any(|it| it["Type"] == "early" && it["Count"] == 3),
        "{votes:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cards_scans_and_orders_refuse_slips() {
    let night = LiveNight::open().await;
    night.write("first.csv", "name,role\nSam,supervisor\nPaula,publisher\n");
    night.write("second.csv", "name,role\nAna,operator\n");
    night
        .run_ok(&format!(
            "headquarters cards first.csv --out 1.pdf {REGISTRARS}"
        ))
        .await;
    let refusal = night
        .run(&format!(
            "headquarters cards second.csv --first 1 --out 2.pdf {REGISTRARS}"
        ))
        .await;
    assert!(
        refusal.json.to_string().contains("card 1 of Sam"),
        "{refusal:?}"
    );
    let second = night
        .run_ok(&format!(
            "headquarters cards second.csv --out 2.pdf {REGISTRARS}"
        ))
        .await;
    assert_eq!(
        (&second.json["numbers"], &second.json["ended"]),
        (&json!([3]), &Value::Null)
    );
    let repeat = night
        .run(&format!(
            "headquarters cards first.csv --out 3.pdf {REGISTRARS}"
        ))
        .await;
    assert!(
        repeat.json.to_string().contains("have cards already"),
        "{repeat:?}"
    );

    let mut sheet = RgbImage::from_pixel(600, 400, Rgb([240; 3]));
    for name in ["photo.png", "saved-again.jpg"] {
        sheet.save(night.folder.path().join(name)).unwrap();
    }
    image::imageops::replace(&mut sheet, &RgbImage::new(200, 40), 20, 20);
    sheet.save(night.folder.path().join("covered.png")).unwrap();
    assert_eq!(night.submit(3, 20, "--yes --photo photo.png").await.code, 0);
    for copy in ["photo.png", "saved-again.jpg"] {
        let output = night
            .run(&format!(
                "scan 3 --of photo.png --copy {copy} {PUBLISHERS} --yes"
            ))
            .await;
        assert!(
            output.json.to_string().contains("nothing is covered"),
            "{output:?}"
        );
    }
    night
        .run_ok(&format!(
            "scan 3 --of photo.png --copy covered.png {PUBLISHERS} --yes"
        ))
        .await;

    keys_replaced_twice_are_named(&night).await;
    orders_keep_the_majority(&night).await;
}

async fn keys_replaced_twice_are_named(night: &LiveNight) {
    let replace = "key replace --unit 3 --reason lost --yes --plain";
    night
        .run_ok(&format!("{replace} --out a.key {REGISTRAR_1}"))
        .await;
    let second = night
        .run_ok(&format!("{replace} --out b.key {REGISTRARS}"))
        .await;
    let id = |field: &str| second.json[field].as_str().unwrap();
    let late = night
        .run_ok(&format!("sign a.note {REGISTRAR_2} --dry-run"))
        .await;
    assert!(
        late.stderr.contains(&format!("has the key {}", id("id"))),
        "{late:?}"
    );

    let revoke = format!("revoke --key-id {} --doubt", id("replaces"));
    let stolen = night
        .run_ok(&format!(
            "{replace} --out c.key --stolen {REGISTRARS} --dry-run"
        ))
        .await;
    assert!(stolen.stderr.contains(&revoke), "{stolen:?}");
    let revoked = night
        .run_ok(&format!("{revoke} --reason stolen {REGISTRARS} --yes"))
        .await;
    assert_eq!(revoked.json["night"]["under_review"], 1);

    night.write("third.csv", "name,role,number\nPaula,operator,2\n");
    night
        .run_ok(&format!(
            "headquarters cards third.csv --out 4.pdf {REGISTRARS}"
        ))
        .await;
    let revoke = format!("revoke --card-number 2 --reason lost {REGISTRARS}");
    let keys = night.run_ok(&format!("{revoke} --yes")).await.json["night"]["keys"].clone();
    assert_eq!(keys["publisher"], 2, "{keys}");
    let repeat = night.run_ok(&format!("{revoke} --dry-run")).await;
    assert!(repeat.stderr.contains("revoked already"), "{repeat:?}");
}

async fn orders_keep_the_majority(night: &LiveNight) {
    night.run_ok(&format!("cluster drain n3 {ADMIN_1}")).await;
    let drained = night.run(&format!("cluster drain n2 {ADMIN_1}")).await;
    assert!(
        drained.json.to_string().contains("n3 is drained"),
        "{drained:?}"
    );
    night.cluster.kill(3).await.unwrap();
    let restart = night
        .run(&format!("cluster restart --with false {ADMIN_1}"))
        .await;
    assert!(
        restart.json.to_string().contains("n3 is not responding"),
        "{restart:?}"
    );
    let forced = night
        .run_ok(&format!("cluster drain n2 --force {ADMIN_1}"))
        .await;
    assert!(
        forced.json["voters"].to_string().contains("no majority"),
        "{forced:?}"
    );
    let rerun = night.run(&format!("cluster drain n2 {ADMIN_1}")).await;
    assert_eq!(rerun.code, 5, "{rerun:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn commands_name_a_forgotten_cluster_init() {
    const NOT_STARTED: &str = "cluster has not been started";
    let night = LiveNight::prepare();
    for ordinal in night.cluster.ordinals() {
        night.cluster.start_node(ordinal).unwrap();
    }
    night.cluster.wait_for_answers().await.unwrap();
    let status = night.run("status").await.json["problems"][0].to_string();
    let doctor = night.run("doctor").await.json["checks"][1]["mend"].to_string();
    let results = night.run("results").await.json["now"].to_string();
    let submit = night.submit(1, 9, "--yes --wait 1").await.stderr;
    assert!(status.contains(NOT_STARTED), "{status}");
    for output in [status, doctor, results, submit] {
        assert!(output.contains("`tally cluster init"), "{output}");
    }
    // A node that does not respond may have the log.
    night.cluster.kill(1).await.unwrap();
    for command in ["status", "results"] {
        let output = night.run(command).await.json.to_string();
        assert!(!output.contains(NOT_STARTED), "{output}");
    }
}

//! A stranger asks everything of an election with the default rules, in each state in which figures are hidden.

use std::collections::BTreeSet;
use std::time::Duration;

use caucus::{ElectionRules, UnitId, UnitKind};
use receipt::Receipt;
use receipt::leaf::Role;
use tests::ports;
use tests::process::ChildProcess;
use tests::program::tally;
use tests::programs;
use tests::stage::Stage;
use tlog::b64;

use super::calls::Targets;
use super::marked_night::{
    PRECINCT_MARK, QUOTED_MARK, SATELLITE_MARK, night_with_satellites, report, unanimous_sheet,
};
use super::marks::MarkedFigures;
use super::walk::{Caller, marked_routes};
use super::{commands, record_act, run, run_expecting_exit};
use crate::http_client::HttpClient;

/// The figure of the county that is published first, and one that arrives during the hold.
const SHOWN_MARK: u64 = 402_117;
const LATE_MARK: u64 = 529_663;

const PUBLISHER_FLAGS: &str =
    "--yes --key keys/publisher/publisher-1.key --key keys/publisher/publisher-2.key";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Poppler"]
async fn stranger_reads_only_published_figures_of_a_default_election() {
    let mut night = night_with_satellites();
    night.rules = default_rules();
    let stage = &Stage::prepare_night_of(night, 3)
        .unwrap()
        .start()
        .await
        .unwrap();
    let (county, published_unit, withheld_unit) = two_precincts(stage);
    let mut stranger = Stranger::after_reports(stage, &published_unit, &withheld_unit).await;
    let unpublished = MarkedFigures(vec![
        PRECINCT_MARK,
        SATELLITE_MARK,
        QUOTED_MARK,
        SHOWN_MARK + PRECINCT_MARK,
        SHOWN_MARK + SATELLITE_MARK,
    ]);
    let all = MarkedFigures([&unpublished.0[..], &[SHOWN_MARK, LATE_MARK]].concat());
    stranger.finds_nothing(&all, "before publishing").await;

    as_publishers(stage, &format!("publish --county {county}")).await;
    stranger
        .finds_nothing(&unpublished, "with one county")
        .await;
    let pages_and_files = [
        "/v1/page/totals",
        "/v1/exports/{format}",
        "/v1/feed",
        "export",
        "trace",
    ];
    stranger
        .finds(&MarkedFigures(vec![SHOWN_MARK]), &pages_and_files)
        .await;

    as_publishers(stage, "publish --all").await;
    let log_sources = [
        "/tile/entries/{*path}",
        "backup save",
        "log archive",
        "receipt fetch",
        "statement",
    ];
    stranger.finds(&unpublished, &log_sources).await;

    let node = HttpClient::of(stage, 1);
    let mut stream = node
        .open_event_stream("/v1/results/events?unreleased=true", &[])
        .await;
    while !stream.chunk().await.unwrap().unwrap().ends_with(b"\n\n") {}
    as_publishers(stage, "hold --all").await;
    let earlier = stranger.targets.receipts.last().cloned();
    let late_sheet = unanimous_sheet(stage, LATE_MARK);
    let late = report(stage, &published_unit, late_sheet, earlier.as_ref()).await;
    stranger.targets.receipts.push(late);
    assert!(!stream.text().await.unwrap().contains("event: results"));
    stranger.finds_nothing(&all, "during a hold").await;

    // The hold has ended the county's own publication, and has not named it.
    as_publishers(stage, "publish --all").await;
    let totals = run(stage, "results").stdout;
    assert!(totals.contains(", 0 not published"), "{totals}");
    let _nodes = stranger.follow_recovery().await;
    stranger.finds_nothing(&all, "after a recovery").await;
}

/// The rules of an election for which no option is given.
fn default_rules() -> ElectionRules {
    let folder = tempfile::tempdir().unwrap();
    let program = tally().folder(folder.path());
    program
        .arg_line("election new --development new --units 1")
        .run()
        .exits(0);
    let text = std::fs::read_to_string(folder.path().join("new/bundle/rules.txt"));
    ElectionRules::parse(&text.unwrap()).unwrap()
}

/// A county, a precinct in it, and a precinct of another county.
fn two_precincts(stage: &Stage) -> (String, UnitId, UnitId) {
    let roster = &stage.night.roster;
    let mut precincts = roster
        .units()
        .filter(|it| matches!(it.kind, UnitKind::Precinct { .. }) && !roster.is_test_line(it));
    let published_unit = precincts.next().unwrap();
    let withheld_unit = precincts
        .find(|it| roster.area_of(it) != roster.area_of(published_unit))
        .unwrap();
    (
        roster.area_of(published_unit).to_owned(),
        published_unit.id.clone(),
        withheld_unit.id.clone(),
    )
}

async fn as_publishers(stage: &Stage, act: &str) {
    run_expecting_exit(stage, &format!("{act} --reason test {PUBLISHER_FLAGS}"), 0);
    wait_for_whole_log(stage).await;
}

/// Waits until every node has the whole log, and returns its size.
async fn wait_for_whole_log(stage: &Stage) -> u64 {
    let statuses = stage.cluster.statuses().await;
    let size = statuses
        .iter()
        .flatten()
        .map(|it| it.tree_size)
        .max()
        .unwrap();
    stage.cluster.wait_for_same_tree(size).await.unwrap();
    size
}

struct Stranger<'s> {
    targets: Targets<'s>,
    /// The variables with which commands reach a recovered cluster.
    recovered: Option<[(&'static str, String); 2]>,
}

impl<'s> Stranger<'s> {
    /// The report of `published_unit` is the last target.
    async fn after_reports(
        stage: &'s Stage,
        published_unit: &UnitId,
        withheld_unit: &UnitId,
    ) -> Self {
        let satellite = UnitId::parse("S-2").unwrap();
        let mut receipts: Vec<Receipt> = Vec::new();
        for (unit, people) in [
            (withheld_unit, PRECINCT_MARK),
            (&satellite, SATELLITE_MARK),
            (published_unit, SHOWN_MARK),
        ] {
            receipts.push(report(stage, unit, unanimous_sheet(stage, people), None).await);
        }
        let report_hash = b64::encode_hash(receipts[0].leaf_hash().as_hash());
        let claim = format!(
            "unit {withheld_unit}\nof {report_hash}\ncell attendees - {QUOTED_MARK}\nreason it is {QUOTED_MARK}"
        );
        receipts.insert(
            1,
            record_act(stage, Role::Observer, "dispute", &claim).await,
        );
        let targets = Targets {
            stage,
            api: stage.cluster.keyed_election.plan.nodes[0]
                .api_address
                .to_string(),
            units: [withheld_unit, &satellite, published_unit]
                .map(ToString::to_string)
                .into(),
            receipts,
            image_hash: tlog::sha256(b"a sheet").to_hex(),
            tree_size: 0,
        };
        Self {
            targets,
            recovered: None,
        }
    }

    async fn finds_nothing(&mut self, marks: &MarkedFigures, state: &str) {
        assert_eq!(self.search(marks, true).await, BTreeSet::new(), "{state}");
    }

    /// Shows that the search finds a figure where one is public.
    async fn finds(&mut self, marks: &MarkedFigures, places: &[&str]) {
        let found = self.search(marks, false).await;
        for place in places {
            assert!(found.contains(place), "{place} is not in {found:?}");
        }
    }

    /// The routes, methods and commands that show a mark.
    async fn search(
        &mut self,
        marks: &MarkedFigures,
        checks_refusals: bool,
    ) -> BTreeSet<&'static str> {
        let stage = self.targets.stage;
        if self.recovered.is_none() {
            self.targets.tree_size = wait_for_whole_log(stage).await;
        }
        let caller = if checks_refusals {
            Caller::Outsider(None)
        } else {
            Caller::OutsiderOfOpenLog
        };
        let mut found = marked_routes(stage, &self.targets.calls(), marks, caller).await;
        let tally = || {
            let variables = self.recovered.iter().flatten();
            variables.fold(stage.cluster.tally(), |tally, (name, value)| {
                tally.variable(name, value)
            })
        };
        found.extend(commands::run_all(tally, &self.targets, marks));
        found
    }

    /// All nodes are lost while everything is published. New ones continue a backup.
    async fn follow_recovery(&mut self) -> Vec<ChildProcess> {
        let stage = self.targets.stage;
        self.targets.tree_size = wait_for_whole_log(stage).await;
        run_expecting_exit(stage, "backup save --out backup.tar", 0);
        for ordinal in stage.cluster.ordinals() {
            stage.cluster.kill(ordinal).await.unwrap();
        }
        run_expecting_exit(stage, "backup restore backup.tar --out copy", 0);
        let addresses: Vec<_> = ports::reserve(9)
            .unwrap()
            .iter()
            .map(ToString::to_string)
            .collect();
        let nodes: Vec<_> = addresses
            .chunks(3)
            .map(|it| format!("--node {}", it.join(",")))
            .collect();
        let origin = &stage.cluster.keyed_election.plan.origin;
        let manifest_command = format!(
            "recover manifest --from copy --origin {origin}/r2 --out new --development . {}",
            nodes.join(" ")
        );
        run_expecting_exit(stage, &manifest_command, 0);
        let folder = stage.cluster.paths.folder.join("new");
        let program = programs::path("tally-node").unwrap();
        let start = |node: std::io::Result<std::fs::DirEntry>| {
            let node = node.unwrap().path();
            ChildProcess::start(
                &[],
                &program,
                &node.join("node.toml"),
                &node.join("node.log"),
            )
            .unwrap()
        };
        let processes = std::fs::read_dir(folder.join("nodes"))
            .unwrap()
            .map(start)
            .collect();
        let apis = addresses
            .iter()
            .step_by(3)
            .cloned()
            .collect::<Vec<_>>()
            .join(",");
        let start = format!(
            "recover start --from copy --bundle new/bundle --nodes {apis} --key keys/admin/admin-1.key"
        );
        let is_started = async || (run(stage, &start).code == 0).then_some(());
        stage
            .cluster
            .wait("the new nodes", Duration::from_mins(1), is_started)
            .await
            .unwrap();
        self.targets.api.clone_from(&addresses[0]);
        let bundle = folder.join("bundle").display().to_string();
        self.recovered = Some([("TALLY_NODES", apis), ("TALLY_BUNDLE", bundle)]);
        processes
    }
}

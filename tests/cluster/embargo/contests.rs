//! An embargo covers every contest, on every route that names one.

use std::time::Duration;

use caucus::{Cell, ColumnId};
use receipt::leaf::Role;
use testkit::Night;
use tests::stage::Stage;

use super::calls::Targets;
use super::marks::MarkedFigures;
use super::walk::{Caller, marked_routes};
use super::{record_act, run_expecting_exit, signed_request};
use crate::http_client::HttpClient;

/// Marked votes in the first contest, in one that only some precincts have, and in the last.
const VOTES: [(&str, u64); 3] = [
    ("governor.elm", 731_947),
    ("house13.yew", 618_203),
    ("levy.no", 845_519),
];

/// The straw polls with one report, in which every contest has a mark.
fn marked_night() -> Night {
    let mut night = Night::straw_polls();
    night.reports.truncate(1);
    let column = |id| ColumnId::parse(id).unwrap();
    let sheet = &mut night.reports[0].worksheet;
    let zeros: Vec<_> = sheet
        .cells()
        .iter()
        .map(|(cell, _)| (cell.clone(), 0))
        .collect();
    let ballots = 900_001;
    let marked_cells = VOTES.into_iter().flat_map(|(row, votes)| {
        let contest = row.split_once('.').unwrap().0.parse().unwrap();
        [
            (Cell::of(column("votes"), &row.parse().unwrap()), votes),
            (Cell::of(column("rejected"), &contest), ballots - votes),
            (Cell::total(column("ballots")), ballots),
        ]
    });
    *sheet = sheet.clone().with(zeros).with(marked_cells);
    night
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_contest_shows_a_figure_before_the_embargo_ends() {
    let stage = Stage::prepare_embargoed(marked_night(), Vec::new()).unwrap();
    let stage = &stage.start().await.unwrap();
    let (unit, sheet) = stage.unit(0).unwrap();
    let figures = sheet.cells().iter().map(|(_, number)| *number);
    let marks = MarkedFigures(figures.filter(|number| *number > 0).collect());
    let receipt = stage.send_report(0).await.unwrap().receipt;
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let targets = Targets {
        stage,
        api: stage.cluster.keyed_election.plan.nodes[0]
            .api_address
            .to_string(),
        units: vec![unit.to_string()],
        receipts: vec![receipt],
        image_hash: tlog::sha256(b"none").to_hex(),
        tree_size: 2,
    };
    let calls = targets.calls_for_contests(&["house13", "levy"]);

    // This shows that the search finds the figures, and it fills the node's caches with them.
    let reader = signed_request(stage, &stage.keys_of(Role::Reader).unwrap()[0], 0);
    let found = marked_routes(stage, &calls, &marks, Caller::Reader(&reader)).await;
    for route in [
        "/v1/results",
        "/v1/units/{unit}",
        "/tally.v1.Results/GetResults",
    ] {
        assert!(found.contains(route), "{route} is not in {found:?}");
    }
    let observer = signed_request(stage, &stage.keys_of(Role::Observer).unwrap()[0], 0);
    for authorization in [None, Some(observer.as_str())] {
        let found = marked_routes(stage, &calls, &marks, Caller::Outsider(authorization)).await;
        assert!(found.is_empty(), "{found:?}");
    }
    overview_and_log_open_when_the_embargo_ends(stage, &marks).await;
}

async fn overview_and_log_open_when_the_embargo_ends(stage: &Stage, marks: &MarkedFigures) {
    let node = HttpClient::of(stage, 1);
    // Who leads is a result too.
    let has_leaders = async || {
        let overview = node.get("/v1/contests").await.json();
        [0, 2, 3].map(|index| !overview["contests"][index]["leader"].is_null())
    };
    assert_eq!(has_leaders().await, [false; 3]);
    run_expecting_exit(stage, "log verify", 4);

    record_act(
        stage,
        Role::Publisher,
        "publish",
        "scope all\nreason the polls have closed",
    )
    .await;
    stage.cluster.wait_for_same_tree(4).await.unwrap();
    let is_open = async || (has_leaders().await == [true; 3]).then_some(());
    let wait_limit = Duration::from_secs(30);
    stage
        .cluster
        .wait("the leaders", wait_limit, is_open)
        .await
        .unwrap();
    assert!(marks.are_in(&node.get("/v1/results?contest=house13").await.body));
    run_expecting_exit(stage, "log verify", 0);
}

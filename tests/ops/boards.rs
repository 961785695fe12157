//! Runs the queries of the dashboards on a Prometheus that watches a real cluster.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use testkit::Program;
use tests::watching::Watching;

use crate::canary::CanaryNight;

/// The longest time until a panel has data. Some need two scrapes or the changes of a minute.
const PATIENCE: Duration = Duration::from_mins(1);

/// Grafana shows figures from 80 on in red unless a panel has its own thresholds.
const PRECINCTS: u64 = 85;

#[test]
fn the_files_are_what_the_code_says() {
    for (file, text) in xtask::dashboards::generated(&xtask::root()).unwrap() {
        let written = fs::read_to_string(&file).unwrap_or_default();
        assert!(
            written == text,
            "`{}` is old: run `cargo xtask dashboards`",
            file.display()
        );
    }
}

/// Every panel must have data, so that broken ones are found before the night.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Prometheus"]
async fn every_panel_has_data_and_every_figure_is_true() {
    let night = CanaryNight::start(PRECINCTS, 0).await;
    let _canary = night.run_canary("--every 5");
    let watching = Watching::start(&night.cluster, &night.path("watching"))
        .await
        .unwrap();
    for index in 0..night.generated.reports.len() {
        night.send(index, |_| {}).await;
    }
    every_panel_has_data(&night, &watching).await;

    let expect = async |what: &str, expected: &[(&str, &str)]| {
        let mut shown = BTreeMap::new();
        let waited = night.cluster.wait(what, PATIENCE, async || {
            shown = figures(&watching).await;
            let is_shown = |(title, end): &(&str, &str)| shown[*title].ends_with(end);
            expected.iter().all(is_shown).then_some(())
        });
        assert!(waited.await.is_ok(), "{what}: {shown:#?}");
        shown
    };
    let margin = "Nodes that may still fail";
    let mut healthy = [
        (margin, "1 green"),
        ("Reported, of all precincts", "100.0% blue"),
        ("Precincts reported", &format!("{PRECINCTS} blue")),
        ("Precincts a minute", " blue"),
        ("Precincts under review", &held(&watching).await),
        ("Longest wait for a receipt", "0 s green"),
        ("Reports a second", " blue"),
        ("Without an answer", "0% green"),
        ("Receipts waiting", "0 blue"),
    ];
    assert_eq!(
        expect("a healthy night", &healthy).await.len(),
        healthy.len()
    );
    let leader = night.cluster.leader().await.unwrap();
    night.cluster.kill(leader % 3 + 1).await.unwrap();
    healthy[0].1 = "0 orange";
    expect("one dead node", &healthy).await;
    for node in [leader, (leader + 1) % 3 + 1] {
        night.cluster.kill(node).await.unwrap();
    }
    expect("no node", &healthy.map(|(title, _)| (title, "No data red"))).await;
}

/// The generated night has some wrong sums.
async fn held(watching: &Watching) -> String {
    let series = watching.query("max(tally_units{standing=\"held\"})").await;
    match series.unwrap()[0]["value"][1].as_str().unwrap() {
        "0" => "0 green".to_owned(),
        held => format!("{held} orange"),
    }
}

/// The text and the colour of each figure, by its title.
async fn figures(watching: &Watching) -> BTreeMap<String, String> {
    let node = Program::new("node").word(xtask::root().join("tests/grafana/figures.mjs"));
    let node = node.word(watching.page().trim_end_matches("/alerts"));
    let answer = node.variable("LC_ALL", "en_US").run_async().await;
    serde_json::from_str(&answer.exits(0).stdout).unwrap()
}

async fn every_panel_has_data(night: &CanaryNight, watching: &Watching) {
    let mut asked = xtask::dashboards::all_expressions(&xtask::root()).unwrap();
    // These queries have no result as long as no alert fires.
    asked.retain(|expression| !expression.contains("ALERTS{"));
    assert!(asked.len() > 40, "{asked:?}");
    let all_answered = night.cluster.wait("every panel", PATIENCE, async || {
        let mut empty = Vec::new();
        for expression in std::mem::take(&mut asked) {
            let series = watching.query(&expression).await;
            if series.unwrap_or_default().is_empty() {
                empty.push(expression);
            }
        }
        asked = empty;
        asked.is_empty().then_some(())
    });
    let answered = all_answered.await;
    assert!(answered.is_ok(), "nothing for {asked:#?}");
}

//! Runs the queries of the dashboards on a Prometheus that watches a real cluster.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use tests::ports;
use tests::process::ChildProcess;
use tests::watching::Monitoring;

use crate::canary::CanaryNight;
use crate::outside::start_monitoring;

/// The longest time until a panel has data. Some need two scrapes or the changes of a minute.
const WAIT_LIMIT: Duration = Duration::from_mins(1);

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

fn canary_flags(night: &CanaryNight) -> String {
    let first = night.pages[0];
    let second = night.cluster.keyed_election.plan.nodes[2].api_address;
    format!(
        "--every 5 --pages http://{first} --second-pages https://{second} --readers http://{first}"
    )
}

/// Every panel must have data, so that broken ones are found before the night.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Prometheus"]
async fn every_panel_has_data_and_every_figure_is_true() {
    let night = CanaryNight::start(PRECINCTS, 0).await;
    let canary = night.run_canary_only_with(&canary_flags(&night));
    let monitoring = start_monitoring(&night).await;
    let _backup_process = start_backups(&night, &monitoring);
    for index in 0..night.generated.reports.len() {
        night.send_report(index, |_| {}).await;
    }
    every_panel_has_data(&night, &monitoring).await;

    let expect = async |what: &str, expected: &[(&str, &str)]| {
        let mut panel_data = BTreeMap::new();
        let wait = night.cluster.wait(what, WAIT_LIMIT, async || {
            panel_data = monitoring.dashboard_figures().await.unwrap();
            let is_shown = |(title, end): &(&str, &str)| panel_data[*title].ends_with(end);
            expected.iter().all(is_shown).then_some(())
        });
        assert!(wait.await.is_ok(), "{what}: {panel_data:#?}");
        panel_data
    };
    let margin = "Nodes that may still fail";
    let under_review = expected_review_figure(&monitoring).await;
    let mut node_panels = [
        (margin, "1 green"),
        ("Reported, of all precincts", "100.0% blue"),
        ("Precincts reported", &format!("{PRECINCTS} blue")),
        ("Precincts a minute", " blue"),
        ("Precincts under review", &under_review),
        ("Longest wait for a receipt", "0 s green"),
        ("Reports a second", " blue"),
        ("Without an answer", "0% green"),
        ("Receipts waiting", "0 blue"),
    ];
    let top = "Do chairs get receipts?";
    let canary_panels = [
        (top, "Chairs get receipts green"),
        ("Last test receipt", " green"),
        ("Cards' machines down", "0 green"),
        ("Changed scripts or totals", "0 green"),
        ("Lost log", "0 green"),
        ("Age of readers' results", " green"),
        ("Age of the backup", " green"),
    ];
    let all = [node_panels.as_slice(), &canary_panels].concat();
    assert_eq!(expect("a healthy night", &all).await.len(), all.len());
    canary.kill().await.unwrap();
    let unknown = [
        (top, "It is not known whether chairs get receipts red"),
        ("Last test receipt", "No data red"),
    ];
    expect("no canary", &unknown).await;
    let leader = night.cluster.leader().await.unwrap();
    night.cluster.kill(leader % 3 + 1).await.unwrap();
    node_panels[0].1 = "0 orange";
    expect("one dead node", &node_panels).await;
    for node in [leader, (leader + 1) % 3 + 1] {
        night.cluster.kill(node).await.unwrap();
    }
    let empty_panels = node_panels.map(|(title, _)| (title, "No data red"));
    expect("no node", &empty_panels).await;
}

fn start_backups(night: &CanaryNight, monitoring: &Monitoring) -> ChildProcess {
    let backups = ports::reserve(1).unwrap()[0];
    let keep = night
        .cluster
        .tally()
        .arg_line(&format!("backup keep --metrics {backups} --to"));
    let keep = keep.arg(night.path("backups")).into_command();
    monitoring
        .write_targets("backups.yml", &[("backups".to_owned(), backups)])
        .unwrap();
    ChildProcess::spawn(keep.into(), &night.path("backups.log")).unwrap()
}

/// The generated night has some wrong sums.
async fn expected_review_figure(monitoring: &Monitoring) -> String {
    let series = monitoring
        .query("max(tally_units{standing=\"held\"})")
        .await;
    match series.unwrap()[0]["value"][1].as_str().unwrap() {
        "0" => "0 green".to_owned(),
        held => format!("{held} orange"),
    }
}

async fn every_panel_has_data(night: &CanaryNight, monitoring: &Monitoring) {
    let mut expressions = xtask::dashboards::all_expressions();
    // These queries have no result as long as nothing is wrong.
    expressions
        .retain(|it| !it.contains("(ALERTS{alertstate") && !it.contains("tally_canary_problem"));
    assert!(expressions.len() > 40, "{expressions:?}");
    let all_answered = night.cluster.wait("every panel", WAIT_LIMIT, async || {
        let mut empty = Vec::new();
        for expression in std::mem::take(&mut expressions) {
            let series = monitoring.query(&expression).await;
            if series.unwrap_or_default().is_empty() {
                empty.push(expression);
            }
        }
        expressions = empty;
        expressions.is_empty().then_some(())
    });
    let result = all_answered.await;
    assert!(result.is_ok(), "nothing for {expressions:#?}");
}

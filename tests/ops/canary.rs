//! Runs `tally canary` as its unit does. It sends a report every minute, and Prometheus reads its
//! metrics.

use std::time::Duration;

use caucus::{County, Roster, Unit, UnitId};
use testkit::{Night, Scale};
use tests::cluster::{Cluster, LogKeys, Spec, beside_this_program};
use tests::ports;
use tests::process::NodeProcess;
use tests::program::for_election_of;

const SEED: u64 = 11;

/// The roster with the two lines that `docs/ceremony.md` adds.
fn with_canary(roster: &Roster) -> Roster {
    let county = County::parse_line("county canary 1 0 - Test line").unwrap();
    let unit = Unit::parse_line("unit canary precinct canary 1 Test line, where nobody comes");
    let counties = roster.counties().cloned().chain([county]);
    Roster::new(counties, roster.units().cloned().chain([unit.unwrap()])).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_canary_tells_prometheus_whether_chairs_get_receipts() {
    let folder = tempfile::tempdir().unwrap();
    let night = Night::generate(SEED, &Scale::units(3));
    let cluster = Cluster::start(Spec {
        log_keys: LogKeys::Shared,
        witnesses: Vec::new(),
        network: None,
        nodes: 3,
        roster: with_canary(&night.roster),
        rules: night.rules.clone(),
        seed: SEED,
        folder: folder.path().join("election"),
        binary: beside_this_program("tally-node").unwrap(),
    });
    let cluster = cluster.await.unwrap();
    let unit = UnitId::parse("canary").unwrap();
    let key = folder.path().join("canary.key");
    let secret = cluster.made.units[&unit].a.to_secret_text();
    keyfile::write_new(&key, &format!("{secret}\n")).unwrap();

    let place = ports::free(1).unwrap()[0];
    let mut canary = tokio::process::Command::from(for_election_of(&cluster).unwrap());
    canary.args([
        "canary",
        "--every",
        "1",
        "--metrics",
        &place.to_string(),
        "--wait",
        "2",
    ]);
    canary.arg("--key").arg(&key);
    let log = folder.path().join("canary.log");
    let running = NodeProcess::spawn(canary, &log).unwrap();
    let value = async |name: &str| {
        let text = reqwest::get(format!("http://{place}/metrics")).await;
        let text = text.ok()?.text().await.ok()?;
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.trim().parse::<u64>().ok()
    };
    let patience = Duration::from_secs(30);
    let receipted = "tally_canary_reports_total{result=\"receipted\"}";
    let sings = async || {
        value(receipted)
            .await
            .filter(|reports| *reports >= 3)
            .map(drop)
    };
    let sung = cluster.wait("three reports", patience, sings).await;
    assert!(sung.is_ok(), "{}", running.printed().unwrap());

    crate::readiness::remedies_prove_each_item(&cluster).await;

    // Without a majority no report gets a receipt.
    for node in [1, 2] {
        cluster.kill(node).await.unwrap();
    }
    let since = "tally_canary_failed_since_success";
    let fails = async || value(since).await.filter(|reports| *reports >= 2).map(drop);
    let failed = cluster.wait("the canary to notice", patience, fails).await;
    assert!(failed.is_ok(), "{}", running.printed().unwrap());
}

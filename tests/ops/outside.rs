//! The alerts on what chairs and readers get, with a real Prometheus, a real canary and real faults.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use admin::certificate;
use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName};
use axum::Router;
use axum::http::Uri;
use cluster_client::clock::{Clock as _, SystemClock};
use rustix::process::Signal;
use tests::figures::TestMeasurements;
use tests::ports;
use tests::process::ChildProcess;
use tests::watching::{Monitoring, Notification};
use tlog::UnixSeconds;
use tokio::net::TcpListener;
use tokio::process::Command;

use crate::canary::CanaryNight;

const WAIT_LIMIT: Duration = Duration::from_mins(3);
const HOUR: i64 = 3_600;

/// Starts Prometheus for the nodes and the canary.
pub(crate) async fn start_monitoring(night: &CanaryNight) -> Monitoring {
    let folder = night.path("watching");
    let monitoring = Monitoring::start(&night.cluster, &folder).await.unwrap();
    let targets = format!("- targets: [\"{}\"]", night.canary_address);
    fs::write(folder.join("canaries.yml"), targets).unwrap();
    monitoring
}

async fn has_series(monitoring: &Monitoring, query: &str) -> Option<()> {
    monitoring.query(query).await.ok()?.first().map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn a_quiet_evening_before_the_caucuses_raises_no_alert() {
    let night = CanaryNight::start(20, 3 * HOUR).await;
    let _canary = night.run_canary(&format!("--readers http://{}", night.pages[0]));
    let monitoring = start_monitoring(&night).await;
    let is_ready = "count(tally_canary_machine_up == 1) == 2 and count(tally_canary_log_lost) == 1";
    let is_ready = async || has_series(&monitoring, is_ready).await;
    night
        .cluster
        .wait("the canary", WAIT_LIMIT, is_ready)
        .await
        .unwrap();
    for _ in 0..6 {
        night.send_for_another_election().await;
    }
    let scraped = "min(count_over_time(tally_canary_results_age_seconds[5m])) >= 12";
    let minute = async || has_series(&monitoring, scraped).await;
    night
        .cluster
        .wait("a minute", WAIT_LIMIT, minute)
        .await
        .unwrap();
    let fired_alerts =
        "count_over_time(ALERTS{alertname!=\"Watchdog\", alertstate=\"firing\"}[5m])";
    assert_eq!(
        monitoring.query(fired_alerts).await.unwrap(),
        Vec::<serde_json::Value>::new()
    );
}

/// Runs `ops/nginx/nginx.conf` with its own copy of the nodes' authority, and returns its address.
fn start_cache(night: &CanaryNight) -> (ChildProcess, String) {
    let election = night.path("election");
    let cache_folder = night.path("cache");
    fs::create_dir(&cache_folder).unwrap();
    fs::copy(election.join("ca.crt"), cache_folder.join("ca.crt")).unwrap();
    std::os::unix::fs::symlink(election.join("nodes"), cache_folder.join("nodes")).unwrap();
    let settings = format!(
        ". {}/tally.env; TALLY_CA={}/ca.crt",
        election.display(),
        cache_folder.display()
    );
    fs::write(cache_folder.join("tally.env"), settings).unwrap();
    let address = ports::reserve(1).unwrap()[0];
    let mut nginx = Command::new(xtask::root().join("ops/dev/cache.sh"));
    nginx
        .arg(&cache_folder)
        .arg(address.port().to_string())
        .arg(&cache_folder);
    let nginx = ChildProcess::spawn(nginx, &cache_folder.join("log")).unwrap();
    (nginx, format!("https://{address}"))
}

/// No precinct has reported two hours after the opening. Then the cache stops trusting the nodes, the machine behind
/// the second address freezes, and chairs use the cards of another election.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn each_fault_that_people_meet_reaches_the_pager() {
    let night = CanaryNight::start(20, -2 * HOUR).await;
    let (nginx, cache_url) = start_cache(&night);
    let _canary = night.run_canary(&format!("--readers {cache_url}"));
    let monitoring = start_monitoring(&night).await;
    let is_fresh = async || has_series(&monitoring, "tally_canary_results_age_seconds < 10").await;
    night
        .cluster
        .wait("fresh results", WAIT_LIMIT, is_fresh)
        .await
        .unwrap();

    let started = monitoring.elapsed();
    let other = night.path("election/nodes/n1/peer.crt");
    fs::copy(other, night.path("cache/ca.crt")).unwrap();
    nginx.signal(Signal::HUP).unwrap();
    night
        .cluster
        .with_process(3, |node| node.signal(Signal::STOP))
        .unwrap();
    let refusal_loop = async {
        for _ in 0..WAIT_LIMIT.as_secs() {
            night.send_for_another_election().await;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    let await_alerts = async {
        let mut figures = TestMeasurements::of("alerts after their faults");
        for (alert, content) in [
            ("TallyReportsStopped", "none has reported for 4"),
            (
                "TallyAddressUnreachable",
                &format!("http://{} does not open", night.pages[2]),
            ),
            ("TallyReportsRefused", "usually as wrong_election"),
            ("TallyResultsStale", "Readers see results that are "),
        ] {
            let is_expected = |it: &Notification| it.alert == alert && it.receiver == "pager";
            let notification = monitoring
                .wait_for_alert(alert, WAIT_LIMIT, is_expected)
                .await?;
            anyhow::ensure!(notification.summary.contains(content), "{notification:?}");
            figures = figures.time(alert, notification.at.saturating_sub(started));
        }
        figures.print();
        Ok(())
    };
    let outcome = tokio::select! {
        () = refusal_loop => Err(anyhow::anyhow!("the alerts did not come")),
        outcome = await_alerts => outcome,
    };
    nginx.stop().await.unwrap();
    outcome.unwrap();
}

/// Serves the pages of a node, with one more line in every script.
async fn start_tampering_proxy(node: SocketAddr) -> SocketAddr {
    let change = async move |path: Uri| {
        let answer = reqwest::get(format!("http://{node}{path}")).await.unwrap();
        let status = answer.status();
        let mut bytes = answer.bytes().await.unwrap().to_vec();
        if Path::new(path.path())
            .extension()
            .is_some_and(|it| it == "js")
        {
            bytes.extend(b"\nsteal();");
        }
        (status, bytes)
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(axum::serve(listener, Router::new().fallback(change)).into_future());
    address
}

/// Gives n3 a certificate for its public port that has three days left.
fn shorten_certificate(night: &CanaryNight) {
    let read = |name: &str| fs::read_to_string(night.path("election").join(name)).unwrap();
    let certificate = read("ca.crt");
    let key = read("ca.key");
    let authority = CertificateAuthority::open(CertificateAndKey { certificate, key }).unwrap();
    let now = SystemClock::start().unix();
    let ends = certificate::pem_expiry(&read("nodes/n3/api.crt"));
    let age = ends.unwrap().get() - now.get() - 3 * 86_400;
    let name = NodeName {
        election: night.cluster.election.id(),
        id: "n3",
        ordinal: 3,
    };
    let old = authority
        .issue_api(&name, &[], UnixSeconds::new(now.get() - age))
        .unwrap();
    fs::write(night.path("election/nodes/n3/api.key"), old.key).unwrap();
    fs::write(night.path("election/nodes/n3/api.crt"), old.certificate).unwrap();
}

/// The first address serves changed scripts, the certificate of the second ends soon, and all nodes are restored.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn restored_nodes_changed_scripts_and_an_old_certificate_raise_alerts() {
    let night = CanaryNight::start(3, 0).await;
    let cluster = &night.cluster;
    let proxy = start_tampering_proxy(night.pages[0]).await;
    let second = cluster.keyed_election.plan.nodes[2].api_address;
    let _canary = night.run_canary_only_with(&format!(
        "--pages http://{proxy} --second-pages https://{second}"
    ));
    let monitoring = start_monitoring(&night).await;
    let wait_for_alert = async |alert: &str, receiver: &str| {
        let is_expected = |it: &Notification| it.alert == alert && it.receiver == receiver;
        monitoring
            .wait_for_alert(alert, WAIT_LIMIT, is_expected)
            .await
            .unwrap()
            .at
    };
    wait_for_alert("TallyScriptsChanged", "pager").await;
    assert_eq!(
        has_series(&monitoring, "tally_canary_log_lost == 1").await,
        None
    );

    cluster.snapshot_disks(&[1, 2, 3]).unwrap();
    night.send_report(0, |_| {}).await;
    let size = cluster.linearizable_results(1).await.unwrap().tree_size;
    let page_keeps_history = async || {
        let page = reqwest::get(format!("http://{}/", night.canary_address))
            .await
            .ok()?;
        let page = page.text().await.ok()?;
        (size..size + 3).find(|size| page.contains(&format!("has kept all {size} entries")))
    };
    cluster
        .wait("the canary's memory", WAIT_LIMIT, page_keeps_history)
        .await
        .unwrap();
    let started = monitoring.elapsed();
    shorten_certificate(&night);
    cluster.restore_disks(&[1, 2, 3]).await.unwrap();
    let mut figures = TestMeasurements::of("alerts after a restore");
    for (alert, receiver) in [
        ("TallyLogLost", "pager"),
        ("TallyAddressCertificateExpiring", "desk"),
    ] {
        figures = figures.time(
            alert,
            wait_for_alert(alert, receiver)
                .await
                .saturating_sub(started),
        );
    }
    figures.print();
}

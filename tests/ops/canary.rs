//! Runs `tally canary` as its unit does. It sends a report every minute, and Prometheus reads its
//! metrics.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use caucus::ElectionId;
use cluster_client::chair;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use receipt::leaf::Header;
use testkit::NightSize;
use tests::chairs::Report;
use tests::cluster::{Cluster, LogKeys, Spec};
use tests::ports;
use tests::process::ChildProcess;
use tests::programs;
use tests::stage::with_canary;
use tlog::UnixSeconds;

const SEED: u64 = 11;

/// A running cluster whose roster has a unit for the canary.
pub(crate) struct CanaryNight {
    pub(crate) cluster: Cluster,
    /// Where each node serves its pages.
    pub(crate) pages: Vec<SocketAddr>,
    /// Where the canary serves its metrics and the health page.
    pub(crate) canary_address: SocketAddr,
    pub(crate) generated: testkit::Night,
    folder: tempfile::TempDir,
}

impl CanaryNight {
    /// The election opens so many seconds from now.
    pub(crate) async fn start(units: u64, opens_in: i64) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let generated = testkit::Night::generate(SEED, &NightSize::with_units(units));
        let spec = Spec {
            log_keys: LogKeys::Shared,
            witnesses: Vec::new(),
            network: None,
            nodes: 3,
            roster: with_canary(&generated.roster).unwrap(),
            rules: generated.rules.clone(),
            seed: SEED,
            folder: folder.path().join("election"),
            binary: programs::path("tally-node").unwrap(),
        };
        let cluster = Cluster::prepare_changed(spec, |plan| {
            plan.opens = UnixSeconds::new(plan.opens.get().saturating_add_signed(opens_in));
        });
        let cluster = cluster.unwrap();
        Self {
            pages: cluster.enable_pages().unwrap(),
            cluster: cluster.start_prepared().await.unwrap(),
            canary_address: ports::reserve(1).unwrap()[0],
            generated,
            folder,
        }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Starts the canary. The cards' addresses are those of the first and the last node.
    pub(crate) fn run_canary(&self, options: &str) -> ChildProcess {
        let first = self.pages[0];
        let second = self.pages[2];
        self.run_canary_only_with(&format!(
            "--pages http://{first} --second-pages http://{second} {options}"
        ))
    }

    /// Starts the canary with only these options.
    pub(crate) fn run_canary_only_with(&self, options: &str) -> ChildProcess {
        let words = format!("canary --metrics {} {options}", self.canary_address);
        let key = self.path("election/chairs/canary.key");
        let canary = self.cluster.tally().arg_line(&words).arg("--key").arg(key);
        let canary = canary.arg("--state").arg(self.path("canary-state"));
        ChildProcess::spawn(canary.into_command().into(), &self.path("canary.log")).unwrap()
    }

    /// Sends the first report of the precinct with this index, and returns the answer's text.
    pub(crate) async fn send_report(
        &self,
        index: usize,
        change: impl FnOnce(&mut Header),
    ) -> String {
        let report = &self.generated.reports[index];
        let now = SystemClock::start().unix();
        let mut header = chair::new_header(&self.cluster.election, &mut SystemRandom, now);
        change(&mut header);
        let first = Report::first(report.unit.clone(), report.worksheet.clone());
        let note = first
            .sign(
                header,
                &self.cluster.keyed_election.units[&report.unit].chair,
            )
            .unwrap();
        let request =
            reqwest::Client::new().post(format!("http://{}/v1/submissions", self.pages[0]));
        let answer = request.body(note.bytes().to_vec()).send().await.unwrap();
        answer.text().await.unwrap()
    }

    pub(crate) async fn send_for_another_election(&self) {
        self.send_report(0, |header| {
            header.election = ElectionId::parse("other").unwrap();
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_canary_tells_prometheus_whether_chairs_get_receipts() {
    let night = CanaryNight::start(3, 0).await;
    let cluster = &night.cluster;
    let address = night.canary_address;
    let process = night.run_canary("--every 1 --wait 2");
    let wait_for_page = async |parts: &[&str]| {
        let has_parts = async || {
            let response = reqwest::get(format!("http://{address}/")).await;
            let page = response.ok()?.text().await.ok()?;
            parts.iter().all(|part| page.contains(part)).then_some(())
        };
        cluster
            .wait(parts[0], Duration::from_mins(1), has_parts)
            .await
            .unwrap();
    };
    let value = async |name: &str| {
        let text = reqwest::get(format!("http://{address}/metrics")).await;
        let text = text.ok()?.text().await.ok()?;
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.trim().parse::<u64>().ok()
    };
    let patience = Duration::from_secs(30);
    let receipted = "tally_canary_reports_total{result=\"receipted\"}";
    let has_three_receipts = async || {
        value(receipted)
            .await
            .filter(|reports| *reports >= 3)
            .map(drop)
    };
    let wait = cluster
        .wait("three reports", patience, has_three_receipts)
        .await;
    assert!(wait.is_ok(), "{}", process.printed().unwrap());

    wait_for_page(&[
        ">Chairs get receipts<",
        "<b>0</b> of 3",
        "receipt ",
        "has kept all",
        "those of version",
    ])
    .await;

    crate::readiness::remedies_prove_each_item(cluster).await;

    // Without a majority no report gets a receipt.
    for node in [1, 2] {
        cluster.kill(node).await.unwrap();
    }
    let failures_metric = "tally_canary_failed_since_success";
    let fails = async || (value(failures_metric).await? >= 2).then_some(());
    let failed = cluster.wait("the canary to notice", patience, fails).await;
    assert!(failed.is_ok(), "{}", process.printed().unwrap());
    wait_for_page(&[">Chairs get no receipts<", "test reports failed"]).await;
    let machine = format!(
        "tally_canary_machine_up{{address=\"http://{}\",machine=\"127.0.0.1\"}}",
        night.pages[0]
    );
    let is_down = async || value(&machine).await.filter(|up| *up == 0);
    cluster
        .wait("the dead machine", patience, is_down)
        .await
        .unwrap();
}

/// Two canaries that start together correct the same report at the same moment.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_canaries_get_every_receipt_and_leave_no_rival() {
    let night = CanaryNight::start(3, 0).await;
    let run = || {
        let canary = night
            .cluster
            .tally()
            .arg_line("canary --every 1 --reports 4 --key");
        canary
            .arg(night.path("election/chairs/canary.key"))
            .run_async()
    };
    for answer in futures::future::join_all([run(), run()]).await {
        assert_eq!(
            answer.stdout.matches("its receipt").count(),
            4,
            "{}",
            answer.printed()
        );
    }
    let trace = night
        .cluster
        .tally()
        .arg_line("--json trace canary")
        .run_async()
        .await;
    assert_eq!(trace.json["findings"], serde_json::json!([]));
    // If both sign within one second, their texts are the same, and so is the leaf.
    assert!(
        (4..=8).contains(&trace.json_number("figures_leaf")),
        "{}",
        trace.printed()
    );
}

//! One table of faults, with the monitoring of an installed cluster. For each fault the health pages, the commands, the
//! dashboard's top panel and the alerts must agree with each other, and with whether receipts come.
//!
//! `TALLY_SEARCH` selects the cases whose description contains its text.

use std::collections::BTreeMap;
use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use axum::http::{StatusCode, Uri};
use futures::{StreamExt, stream};
use receipt::OrderVerb;
use testkit::{Program, Random};
use tests::figures::TestMeasurements;
use tests::snapshots;
use tests::watchers::{self, Watchers};
use tests::watching::Notification;
use tokio::net::TcpListener;
use tokio::time::{Instant, sleep};

use super::inside::Opener;
use super::lab::Lab;
use super::search::{self, FILE_CALLS, NodeFault};

/// The longest time from a fault to its message.
const MAX_ALERT_DELAY: Duration = Duration::from_mins(2);
/// How long the screens may take to agree. A long wait for a receipt stays on them for a minute.
const WAIT_LIMIT: Duration = Duration::from_mins(3);
/// The manual's timeouts for busy machines.
const BUSY_RAFT: &str =
    "\n[raft]\nheartbeat_ms = 320\nelection_min_ms = 1000\nelection_max_ms = 1400\n";

const HEALTHY_HEADLINE: &str = "Chairs get receipts";
const ATTENTION_HEADLINE: &str = "Chairs get receipts, but something needs attention";
const NO_MARGIN: &str = "Chairs get receipts, but no further node may fail";
const SLOW: &str = "Chairs get receipts, but slowly";
const STOPPED: &str = "Chairs get no receipts";
const LOST: &str = "The log has lost entries that had receipts";
const CHANGED: &str = "Phones get a changed page, which could steal their keys";

/// The alerts that say that chairs get no receipts.
const OUTAGE_ALERTS: &str =
    "TallyNoLeader TallyNoNodeReady TallyReceiptsPending TallyCanaryFailing TallyHealthFailed";

#[derive(Debug, Clone)]
enum Fault {
    None,
    /// A fault of the search, on the leader.
    Leader(NodeFault),
    /// The machine of this node dies, with its monitoring.
    Death(u64),
    /// Only the monitoring of this node's machine dies, as with a machine of `--monitor`.
    MonitorDeath(u64),
    /// The leader's packets are late. It hands over by itself, and is slow again after it has got the lead back.
    SlowLeader,
    EmptyNode,
    LostLog,
    ChangedScript,
}

/// The headline, and the alerts of which one must reach the phone.
type Expected = (&'static str, &'static str);

/// Each fault with what people must see: if it is the only one, and if a machine is dead already.
fn table() -> Vec<(Fault, Expected, Option<Expected>)> {
    let at_risk = (NO_MARGIN, "TallyQuorumAtRisk");
    let outage = Some((STOPPED, OUTAGE_ALERTS));
    let death = Some((STOPPED, "TallyNoLeader TallyNoWatcher"));
    let lost = (LOST, "TallyLogLost");
    let changed = (CHANGED, "TallyScriptsChanged");
    let stalled = (NO_MARGIN, "TallyDiskStalled");
    let leader = Fault::Leader;
    vec![
        (Fault::None, (HEALTHY_HEADLINE, ""), None),
        (
            leader(NodeFault::StoppedThread("consensus".to_owned(), 0)),
            at_risk,
            outage,
        ),
        (
            leader(NodeFault::HangingFileCalls(
                FILE_CALLS[2],
                "/data/log/".to_owned(),
            )),
            stalled,
            outage,
        ),
        (
            leader(NodeFault::HangingFileCalls(
                FILE_CALLS[1],
                "/data/cosigner.state".to_owned(),
            )),
            stalled,
            outage,
        ),
        (
            leader(NodeFault::ResetConnections(Opener::OtherNode, 0, 0)),
            at_risk,
            Some((NO_MARGIN, "TallyLinkBroken")),
        ),
        (
            leader(NodeFault::Order(OrderVerb::Drain(0))),
            (NO_MARGIN, ""),
            None,
        ),
        (
            leader(NodeFault::WrongTree),
            (NO_MARGIN, "TallyRootMismatch TallyStateMismatch"),
            outage,
        ),
        (Fault::Death(1), at_risk, death),
        (Fault::Death(2), (NO_MARGIN, "TallyWatcherMissing"), death),
        (Fault::Death(3), at_risk, death),
        (
            Fault::MonitorDeath(3),
            (ATTENTION_HEADLINE, "TallyWatcherMissing"),
            None,
        ),
        (Fault::SlowLeader, (SLOW, "TallyLeaderSlow"), None),
        (Fault::EmptyNode, at_risk, outage),
        (Fault::LostLog, lost, Some(lost)),
        (Fault::ChangedScript, changed, Some(changed)),
    ]
}

#[derive(Debug, Clone)]
struct Case {
    fault: Fault,
    dead: Option<u64>,
    expected: Expected,
}

fn cases() -> Vec<Case> {
    let mut cases = Vec::new();
    for (fault, with_all_alive, with_dead) in table() {
        let dead = (1..=3).filter(|dead| !matches!(fault, Fault::Death(it) if it == *dead));
        let pairs = dead.filter_map(|dead| Some((Some(dead), with_dead?)));
        for (dead, expected) in pairs.chain([(None, with_all_alive)]) {
            let fault = fault.clone();
            cases.push(Case {
                fault,
                dead,
                expected,
            });
        }
    }
    cases
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; needs Prometheus"]
async fn watchers_agree_on_drawn_faults() {
    let mut random = Random::new(tests::seed::of_this_run().unwrap());
    let cases = cases();
    let draws = (0..3).map(|_| random.pick(&cases).unwrap().clone());
    run_all("watched_draws", draws.collect()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; runs with ./ops/test --only ops"]
async fn watchers_agree_on_every_fault() {
    let mut cases = cases();
    let filter = std::env::var("TALLY_SEARCH").unwrap_or_default();
    cases.retain(|case| filter.split(',').any(|it| case.to_string().contains(it)));
    assert!(!cases.is_empty(), "no case has `{filter}`");
    run_all("watched_faults", cases).await;
}

impl std::fmt::Display for Case {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.dead {
            Some(dead) => write!(f, "{:?} without n{dead}", self.fault),
            None => write!(f, "{:?} alone", self.fault),
        }
    }
}

/// The cases mostly wait, so several run at a time.
async fn run_all(scenario: &'static str, cases: Vec<Case>) {
    let runs = stream::iter(&cases).map(async |case| {
        let outcome = Box::pin(Lab::run_idle(BUSY_RAFT, async |lab| {
            Box::pin(try_case(lab, case)).await
        }))
        .await;
        println!(
            "{case}: {:.1?}",
            outcome.as_ref().map_err(|it| format!("{it:#}"))
        );
        outcome.map_err(|error| format!("{case}: {error:#}"))
    });
    let outcomes: Vec<_> = runs.buffer_unordered(4).collect().await;
    let failures: Vec<_> = outcomes.iter().filter_map(|it| it.as_ref().err()).collect();
    assert!(failures.is_empty(), "{failures:#?}");
    TestMeasurements::of(scenario)
        .count("cases", cases.len())
        .time(
            "longest_time_to_the_phone",
            outcomes.into_iter().flatten().max().unwrap(),
        )
        .print();
}

/// A cluster with its monitoring.
struct WatchedCluster<'l> {
    lab: &'l Lab,
    watchers: Watchers,
    page_sites: [String; 2],
    changes_scripts: Arc<AtomicBool>,
    alive: Vec<u64>,
}

/// Returns the time until the message.
async fn try_case(lab: &Lab, case: &Case) -> anyhow::Result<Duration> {
    let mut cluster = WatchedCluster::start(lab).await?;
    cluster.agree_on(HEALTHY_HEADLINE).await?;
    if let Some(dead) = case.dead {
        cluster.begin(&Fault::Death(dead)).await?;
        cluster
            .wait_for_alert("TallyQuorumAtRisk", Duration::ZERO)
            .await?;
    }
    cluster.begin(&case.fault).await?;
    let started = cluster.watchers.first_machine()?.elapsed();
    let (headline, alerts) = case.expected;
    let mut delay = Duration::ZERO;
    if alerts.is_empty() {
        sleep(MAX_ALERT_DELAY).await;
    } else {
        let message = cluster.wait_for_alert(alerts, started).await?;
        delay = message.at.saturating_sub(started);
        let runbook = https_client()?
            .get(&message.runbook_url)
            .send()
            .await?
            .text()
            .await?;
        ensure!(runbook.contains(&message.alert), "{message:?}: {runbook}");
    }
    cluster.agree_on(headline).await?;
    let canary = cluster
        .tally()?
        .arg_line("canary --reports 1 --wait 10 --key");
    let has_receipt = canary
        .arg(lab.stage.canary_key_file())
        .run_async()
        .await
        .code
        == 0;
    ensure!(
        has_receipt != (headline == STOPPED),
        "a receipt: {has_receipt}"
    );
    let mut notifications = cluster.watchers.first_machine()?.notifications();
    notifications.retain(|it| it.alert != "Watchdog" && it.at > started);
    let is_false_alarm = |it: &&Notification| {
        matches!(case.fault, Fault::None)
            || has_receipt && it.firing && OUTAGE_ALERTS.contains(&it.alert)
    };
    let false_alarm = notifications.iter().find(is_false_alarm);
    ensure!(false_alarm.is_none(), "{false_alarm:?}");
    Ok(delay)
}

impl<'l> WatchedCluster<'l> {
    async fn start(lab: &'l Lab) -> anyhow::Result<Self> {
        let cluster = &lab.stage.cluster;
        let changes_scripts = Arc::default();
        let page_sites = [
            start_page_site(lab, 0, &changes_scripts).await?,
            start_page_site(lab, 1, &changes_scripts).await?,
        ];
        let folder = lab.stage.folder().join("watching");
        let watchers = Watchers::start(cluster, &folder, page_sites.clone()).await?;
        Ok(Self {
            lab,
            watchers,
            page_sites,
            changes_scripts,
            alive: lab.members(),
        })
    }

    /// The program with the variables of a `tally.env`.
    fn tally(&self) -> anyhow::Result<Program> {
        let tally = self
            .lab
            .tally()?
            .variable("TALLY_PAGES", &self.page_sites[0]);
        let tally = tally.variable("TALLY_SECOND_PAGES", &self.page_sites[1]);
        Ok(tally.variable("TALLY_STATE", self.lab.stage.folder().join("checkpoints")))
    }

    async fn begin(&mut self, fault: &Fault) -> anyhow::Result<()> {
        let lab = self.lab;
        let cluster = &self.lab.stage.cluster;
        let leader = cluster
            .wait("a leader", WAIT_LIMIT, async || cluster.leader().await)
            .await?;
        match fault {
            Fault::None => {}
            Fault::Leader(node_fault) => search::begin_node_fault(lab, node_fault, leader).await?,
            Fault::Death(node) => {
                self.alive.retain(|it| it != node);
                self.watchers.kill(*node)?;
                lab.machines[node].kill().await?;
            }
            Fault::MonitorDeath(node) => self.watchers.kill(*node)?,
            Fault::SlowLeader => self.slow_down_twice(leader).await?,
            Fault::EmptyNode => {
                lab.machines[&leader].kill().await?;
                fs::remove_dir_all(cluster.node_folder(leader)?.join("data"))?;
                lab.machines[&leader].start();
            }
            Fault::LostLog => self.lose_a_report().await?,
            Fault::ChangedScript => self.changes_scripts.store(true, Ordering::Relaxed),
        }
        Ok(())
    }

    async fn slow_down_twice(&self, node: u64) -> anyhow::Result<()> {
        let lab = self.lab;
        let delay = Duration::from_millis(400);
        lab.delay_packets_from(node, delay);
        let successor = async || lab.stage.cluster.leader().await.filter(|it| *it != node);
        lab.stage
            .cluster
            .wait("the hand-over", Duration::from_mins(1), successor)
            .await?;
        lab.delay_packets_from(node, Duration::ZERO);
        lab.wait_until_healthy().await?;
        search::begin_node_fault(lab, &NodeFault::Order(OrderVerb::Transfer(0)), node).await?;
        lab.delay_packets_from(node, delay);
        Ok(())
    }

    /// Restores all machines to the time before a report that every watcher and the commands have seen.
    async fn lose_a_report(&self) -> anyhow::Result<()> {
        let machines = || {
            self.alive
                .iter()
                .map(|node| (node, &self.lab.machines[node]))
        };
        machines().try_for_each(|(_, it)| it.suspend())?;
        machines().try_for_each(|(_, it)| it.take_snapshot())?;
        let canary = self.tally()?.arg_line("canary --every 1 --reports 5 --key");
        canary
            .arg(self.lab.stage.canary_key_file())
            .run_async()
            .await
            .exits(0);
        self.tally()?.arg("status").run_async().await;
        for (node, machine) in machines() {
            machine.kill().await?;
            snapshots::put_back(&self.lab.stage.cluster.node_folder(*node)?)?;
        }
        machines().for_each(|(_, it)| it.start());
        Ok(())
    }

    async fn wait_for_alert(&self, alerts: &str, since: Duration) -> anyhow::Result<Notification> {
        let phone = self.watchers.first_machine()?;
        let is_wanted =
            |it: &Notification| it.firing && it.at >= since && alerts.contains(&it.alert);
        let notification = phone
            .wait_for_alert(alerts, MAX_ALERT_DELAY, is_wanted)
            .await;
        if notification.is_ok() {
            return notification;
        }
        let summaries: Vec<_> = phone
            .notifications()
            .into_iter()
            .map(|it| it.summary)
            .collect();
        let status = self.tally()?.arg("status").run_async().await;
        notification.with_context(|| {
            format!(
                "the phone has {summaries:?}, and the verdict is {}",
                status.json["health"]
            )
        })
    }

    /// Waits until every screen has this headline.
    async fn agree_on(&self, headline: &str) -> anyhow::Result<()> {
        let started = Instant::now();
        loop {
            let screens = self.screens(headline).await?;
            if screens.values().all(|it| it == headline) {
                return Ok(());
            }
            if started.elapsed() > WAIT_LIMIT {
                let status = self.tally()?.arg("status").run_async().await;
                bail!("{screens:#?}, with the verdict {}", status.json["health"]);
            }
            sleep(Duration::from_secs(3)).await;
        }
    }

    /// The headline of each screen. The others are read only if the health pages have the expected one.
    async fn screens(&self, expected: &str) -> anyhow::Result<BTreeMap<String, String>> {
        let mut screens = BTreeMap::new();
        for (_, page) in self.watchers.running() {
            screens.insert(page.to_string(), watchers::headline(page).await?);
        }
        if screens.values().any(|it| it != expected) {
            return Ok(screens);
        }
        // The commands cannot see the watchers, and must say that chairs get receipts.
        let is_healthy = [HEALTHY_HEADLINE, ATTENTION_HEADLINE].contains(&expected);
        for command in ["status", "cluster status", "doctor", "doctor --readiness"] {
            let answer = self.tally()?.arg_line(command).run_async().await;
            let readiness = answer.json["checks"][0]["says"]
                .as_str()
                .and_then(|it| it.split(':').next());
            let headline = answer.json["health"]["headline"].as_str().or(readiness);
            let hides_fault = !is_healthy && command == "cluster status" && answer.code == 0;
            let headline = if hides_fault {
                "exit code 0"
            } else if is_healthy && headline == Some(HEALTHY_HEADLINE) {
                expected
            } else {
                headline.unwrap_or(&answer.stderr)
            };
            screens.insert(command.to_owned(), headline.to_owned());
        }
        let colour = match expected {
            HEALTHY_HEADLINE => " green",
            ATTENTION_HEADLINE | NO_MARGIN | SLOW => " orange",
            _ => " red",
        };
        for (monitoring, _) in self.watchers.running() {
            let panel = &monitoring.dashboard_figures().await?["Do chairs get receipts?"];
            let headline = panel.strip_suffix(colour).unwrap_or(panel);
            screens.insert(
                format!("the dashboard of {}", monitoring.address()),
                headline.to_owned(),
            );
        }
        Ok(screens)
    }
}

fn https_client() -> reqwest::Result<reqwest::Client> {
    let builder = reqwest::Client::builder()
        .no_proxy()
        .timeout(Duration::from_secs(5));
    builder
        .tls_danger_accept_invalid_certs(true)
        .pool_max_idle_per_host(0)
        .build()
}

/// An address of the cards that leads to the node with this index. On request it adds a line to every script.
async fn start_page_site(
    lab: &Lab,
    index: usize,
    changes_scripts: &Arc<AtomicBool>,
) -> anyhow::Result<String> {
    let node = lab.stage.cluster.keyed_election.plan.nodes[index].api_address;
    let changes_scripts = Arc::clone(changes_scripts);
    let client = https_client()?;
    let forward = async move |path: Uri| {
        let Ok(answer) = client.get(format!("https://{node}{path}")).send().await else {
            return (StatusCode::BAD_GATEWAY, Vec::new());
        };
        let status = answer.status();
        let mut bytes = answer.bytes().await.unwrap_or_default().to_vec();
        if changes_scripts.load(Ordering::Relaxed) && path.path().starts_with("/assets/") {
            bytes.extend(b"\nsteal();");
        }
        (status, bytes)
    };
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = format!("http://{}", listener.local_addr()?);
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(forward)).into_future());
    Ok(address)
}

//! Polls the targets again and again.

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use crate::auditor::log_monitor::LogMonitor;
use crate::members::View;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::{Connections, Error, NodeAddress};
use futures::future::OptionFuture;
use tokio::sync::watch;

use crate::health::browser::{Browser, WebSite};
use crate::health::history::History;
use crate::health::members::Members;
use crate::health::observation::{
    BackupState, CanaryState, Comparison, Comparisons, ExternalChecks,
};
use crate::health::scripts::compare_sites;
use crate::health::server::LatestHealth;
use crate::health::summary::Health;
use crate::health::verdict::Verdict;
use crate::health::{diagnosis, metrics};

/// The pause between two visits of the addresses. Each costs the machines new connections.
const PROBE_INTERVAL: Duration = Duration::from_secs(4);

/// What to watch. Parts that are `None` are shown as not checked.
#[derive(Debug, Clone)]
pub struct Targets {
    /// At least one node. The others are found through it.
    pub nodes: Vec<NodeAddress>,
    /// The authority of the nodes' certificates, in PEM.
    pub ca_pem: Vec<u8>,
    /// The first and the second address on the cards.
    pub card_sites: [Option<WebSite>; 2],
    pub results_site: Option<WebSite>,
    pub backups: Option<PathBuf>,
}

#[derive(Debug)]
pub struct Monitor {
    targets: Targets,
    members: Members,
    browser: Browser,
    external: Option<(Instant, ExternalChecks)>,
    history: History,
    latest: LatestHealth,
    comparisons: watch::Sender<Comparisons>,
}

impl Monitor {
    /// Sends nothing yet. It must be called within a tokio runtime.
    pub fn new(targets: Targets) -> Result<Self, Error> {
        Ok(Self {
            members: Members::new(targets.nodes.clone(), targets.ca_pem.clone())?,
            browser: Browser::new(&targets.ca_pem),
            targets,
            external: None,
            history: History::default(),
            latest: LatestHealth::default(),
            comparisons: watch::Sender::default(),
        })
    }

    /// The result of its last poll, from now on.
    pub fn latest_health(&self) -> LatestHealth {
        self.latest.clone()
    }

    /// Takes the results of one of the caller's own checks. Each poll shows the newest one.
    pub fn comparison_sink(
        &self,
        check: fn(&mut Comparisons) -> &mut Option<Comparison>,
    ) -> impl Fn(Comparison) + use<> {
        let comparisons = self.comparisons.clone();
        move |result| comparisons.send_modify(|all| *check(all) = Some(result))
    }

    /// Polls every two seconds until it is dropped. `canary` gives the state of this process's own test reports.
    pub async fn watch(mut self, canary: impl Fn() -> Option<CanaryState>) -> Infallible {
        loop {
            self.poll(canary()).await;
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
    }

    /// Asks all targets at once. That takes some seconds if one does not answer.
    pub async fn poll(&mut self, canary: Option<CanaryState>) -> Arc<Health> {
        let last_probe = self.external.as_ref();
        let is_due = last_probe.is_none_or(|(at, _)| at.elapsed() >= PROBE_INTERVAL);
        let probing = is_due.then(|| Box::pin(probe_external(&self.browser, &self.targets)));
        let fetching = Box::pin(self.members.fetch());
        let (mut observation, probe_results) =
            futures::join!(fetching, OptionFuture::from(probing));
        if let Some(external) = probe_results {
            self.external = Some((Instant::now(), external));
        }
        self.browser.expect_election_of(&observation.view);
        observation.external = self.external.clone().map_or_default(|(_, it)| it);
        observation.canary = canary;
        observation.comparisons = self.comparisons.borrow().clone();
        self.history.add(&observation);
        let health = diagnosis::evaluate(&observation, &self.history);
        let metrics = metrics::encode(&observation, &health.verdict);
        self.latest.replace(health, metrics)
    }

    /// Asks only the given addresses, once and with a fresh self-test. It also compares the scripts at the cards'
    /// addresses, and the log with what `log_monitor` remembers.
    pub async fn check_once(
        mut self,
        connections: &Connections,
        mut log_monitor: Option<LogMonitor>,
    ) -> (View, Verdict) {
        let targets = &self.targets;
        let sites: Vec<WebSite> = targets.card_sites.iter().flatten().cloned().collect();
        let log = log_monitor.as_mut().map(|it| Box::pin(it.check()));
        let scripts = (!sites.is_empty())
            .then(|| Box::pin(compare_sites(&sites, &targets.ca_pem, connections)));
        let observing = Box::pin(async {
            let mut observation = self.members.fetch_known_nodes(1).await;
            self.browser.expect_election_of(&observation.view);
            observation.external = probe_external(&self.browser, targets).await;
            observation
        });
        let (mut observation, log, scripts) = futures::join!(
            observing,
            OptionFuture::from(log),
            OptionFuture::from(scripts)
        );
        observation.comparisons.log = log;
        let (scripts, compared_sites) = scripts.unzip();
        observation.comparisons.scripts = scripts;
        let mut health = diagnosis::evaluate(&observation, &self.history);
        health.verdict.diagnosis.compared_sites = compared_sites.unwrap_or_default();
        (observation.view, health.verdict)
    }
}

async fn probe_external(browser: &Browser, targets: &Targets) -> ExternalChecks {
    let [first, second] = &targets.card_sites;
    let probe = |site| OptionFuture::from(Option::as_ref(site).map(|it| browser.probe_site(it)));
    let results_site = targets.results_site.as_ref();
    let results_age = OptionFuture::from(results_site.map(|it| browser.results_age(it)));
    let certificates = OptionFuture::from(results_site.map(|it| browser.certificates_at(it)));
    let (first, second, results_age, results_probe) =
        futures::join!(probe(first), probe(second), results_age, certificates);
    ExternalChecks {
        card_sites: [first, second],
        results_url: results_site.map_or_default(WebSite::to_string),
        results_probe,
        results_age,
        backup: targets.backups.as_deref().map(newest_backup),
    }
}

fn newest_backup(folder: &Path) -> BackupState {
    let Ok(entries) = std::fs::read_dir(folder) else {
        return BackupState::Unreadable;
    };
    let files = entries.flatten();
    let backups = files.filter(|it| it.path().extension() == Some("tar".as_ref()));
    let mtimes = backups.filter_map(|it| it.metadata().ok()?.modified().ok());
    let mtimes = mtimes.filter_map(|time| time.duration_since(UNIX_EPOCH).ok());
    let now = SystemClock::start().unix().get();
    let ages = mtimes.map(|time| now.abs_diff(time.as_secs()));
    ages.min()
        .map_or(BackupState::Missing, BackupState::AgeSeconds)
}

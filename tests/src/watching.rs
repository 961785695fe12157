//! Runs Prometheus and Alertmanager for a cluster, with the rules and routes from `ops/`, and receives their alerts.
//! Both are the real programs, not mocks.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use axum::Json;
use axum::extract::{Path as UrlPath, State};
use axum::routing::post;
use cluster_client::clock::{Clock, SystemClock};
use reqwest::{Client, Url};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::process::Command;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::task::AbortOnDropHandle;

use crate::cluster::Cluster;
use crate::ports;
use crate::process::ChildProcess;

/// The folder in `ops/prometheus/prometheus.yml` that has the nodes' addresses.
const TARGETS_FOLDER: &str = "/etc/prometheus/tally";
/// The address of Alertmanager in the same file.
const ALERTMANAGER_ADDRESS: &str = "127.0.0.1:9093";
/// The receivers of alerts, as named in `ops/alertmanager/routes.yml`.
const RECEIVERS: [&str; 3] = ["pager", "desk", "dead-mans-switch"];
/// The names of Alertmanager's program: Debian's, and the original one.
const ALERTMANAGER_NAMES: [&str; 2] = ["prometheus-alertmanager", "alertmanager"];
/// Pause between two queries to Prometheus.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The two programs, and the alerts received from them.
#[derive(Debug)]
pub struct Monitoring {
    prometheus: SocketAddr,
    client: Client,
    clock: Arc<SystemClock>,
    notifications: watch::Receiver<Vec<Notification>>,
    folder: PathBuf,
    alertmanager: SocketAddr,
    /// Empty while it is stopped.
    processes: Vec<ChildProcess>,
    _webhook_server: AbortOnDropHandle<()>,
}

/// A notification that an alert has started or ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notification {
    /// The receiver: `pager`, `desk` or `dead-mans-switch`.
    pub receiver: String,
    pub alert: String,
    /// The node's id, if the alert is about one node.
    pub instance: Option<String>,
    /// The summary that people read first.
    pub summary: String,
    /// What it means for chairs.
    pub description: String,
    pub first_step: String,
    /// The address of its runbook.
    pub runbook_url: String,
    /// Whether the alert is active. False if it has ended.
    pub firing: bool,
    /// When it arrived, by [`Monitoring::elapsed`].
    pub at: Duration,
}

/// The body of Alertmanager's request.
#[derive(Debug, Deserialize)]
struct Webhook {
    alerts: Vec<Alert>,
}

#[derive(Debug, Deserialize)]
struct Alert {
    status: String,
    labels: BTreeMap<String, String>,
    annotations: BTreeMap<String, String>,
}

/// Receives the notifications of one or more Alertmanagers.
#[derive(Debug, Clone)]
pub(crate) struct AlertInbox {
    clock: Arc<SystemClock>,
    notifications: watch::Sender<Vec<Notification>>,
}

impl AlertInbox {
    pub(crate) fn new() -> Self {
        Self {
            clock: Arc::new(SystemClock::start()),
            notifications: watch::Sender::default(),
        }
    }
}

impl Monitoring {
    /// Starts both programs. They keep their data in `folder`.
    pub async fn start(cluster: &Cluster, folder: &Path) -> anyhow::Result<Self> {
        Self::start_for(AlertInbox::new(), cluster, folder, "prometheus.yml").await
    }

    /// The same with this file of `ops/prometheus`, and with a phone that others may send to as well.
    pub(crate) async fn start_for(
        inbox: AlertInbox,
        cluster: &Cluster,
        folder: &Path,
        config: &str,
    ) -> anyhow::Result<Self> {
        let clock = Arc::clone(&inbox.clock);
        let notifications = inbox.notifications.subscribe();
        let (address, server) = listen(inbox).await?;
        let [prometheus, alertmanager] = ports::reserve(2)?
            .try_into()
            .map_err(|_| anyhow::anyhow!("two ports"))?;
        configure_prometheus(cluster, folder, config, alertmanager)?;
        configure_alertmanager(folder, address)?;
        let mut monitoring = Self {
            prometheus,
            client: Client::builder().build()?,
            clock,
            notifications,
            folder: folder.to_owned(),
            alertmanager,
            processes: Vec::new(),
            _webhook_server: server,
        };
        monitoring.resume()?;
        Ok(monitoring)
    }

    pub(crate) fn kill(&mut self) {
        self.processes.clear();
    }

    pub(crate) fn resume(&mut self) -> anyhow::Result<()> {
        self.processes = vec![
            start_alertmanager(&self.folder, self.alertmanager)?,
            start_prometheus(&self.folder, self.prometheus)?,
        ];
        Ok(())
    }

    pub const fn address(&self) -> SocketAddr {
        self.prometheus
    }

    /// Writes one of the lists that `prometheus.yml` names, with the label `instance` for each address.
    pub fn write_targets(
        &self,
        file: &str,
        targets: &[(String, SocketAddr)],
    ) -> anyhow::Result<()> {
        let targets = targets
            .iter()
            .map(|(name, address)| json!({ "targets": [address], "labels": { "instance": name } }));
        Ok(fs::write(
            self.folder.join(file),
            targets.collect::<Value>().to_string(),
        )?)
    }

    /// All notifications so far.
    pub fn notifications(&self) -> Vec<Notification> {
        self.notifications.borrow().clone()
    }

    /// The text and the colour of each single figure on the dashboards, by its title.
    pub async fn dashboard_figures(&self) -> anyhow::Result<BTreeMap<String, String>> {
        let mut node = Command::new("node");
        node.arg(ops().join("../tests/grafana/figures.mjs"))
            .arg(format!("http://{}", self.prometheus));
        let answer = node.env("LC_ALL", "en_US").output().await?;
        serde_json::from_slice(&answer.stdout)
            .with_context(|| String::from_utf8_lossy(&answer.stderr).into_owned())
    }

    /// The page where Prometheus shows its alerts.
    pub fn alerts_url(&self) -> String {
        format!("http://{}/alerts", self.prometheus)
    }

    /// Time since the start, by the same clock as [`Notification::at`].
    pub fn elapsed(&self) -> Duration {
        self.clock.monotonic()
    }

    /// Waits for an alert for which `is_expected` returns true.
    pub async fn wait_for_alert(
        &self,
        what: &str,
        wait_limit: Duration,
        is_expected: impl Fn(&Notification) -> bool,
    ) -> anyhow::Result<Notification> {
        let mut notifications = self.notifications.clone();
        let arrival =
            notifications.wait_for(|notifications| notifications.iter().any(&is_expected));
        let arrival = timeout(wait_limit, arrival).await;
        let arrival = arrival.with_context(|| format!("waited {wait_limit:?} for {what}"))??;
        let first = arrival.iter().find(|it| is_expected(it)).cloned();
        first.context("the alert has disappeared")
    }

    /// Waits until Prometheus reaches this many nodes and no alert is active.
    pub async fn wait_until_quiet(&self, nodes: usize, wait_limit: Duration) -> anyhow::Result<()> {
        let all_up = format!("count(up{{job=\"tally\"}} == 1) == {nodes}");
        let active_alerts = "ALERTS{alertname!=\"Watchdog\"}";
        let quiet_wait = async {
            loop {
                if let (Ok(up), Ok(active_alerts)) =
                    (self.query(&all_up).await, self.query(active_alerts).await)
                    && !up.is_empty()
                    && active_alerts.is_empty()
                {
                    return;
                }
                sleep(POLL_INTERVAL).await;
            }
        };
        let wait = timeout(wait_limit, quiet_wait).await;
        wait.with_context(|| format!("after {wait_limit:?} something is still wrong"))
    }

    /// The current result of a Prometheus query.
    pub async fn query(&self, expression: &str) -> anyhow::Result<Vec<Value>> {
        let address = format!("http://{}/api/v1/query", self.prometheus);
        let address = Url::parse_with_params(&address, [("query", expression)])?;
        let answer = self.client.get(address).send().await?.bytes().await?;
        let mut answer: Value = serde_json::from_slice(&answer)?;
        let message = answer.pointer("/error").cloned();
        ensure!(message.is_none(), "{expression}: {message:?}");
        match answer.pointer_mut("/data/result").map(Value::take) {
            Some(Value::Array(series)) => Ok(series),
            other => anyhow::bail!("{expression}: {other:?}"),
        }
    }

    /// Lets both programs continue after this one ends, and returns their ids.
    pub fn leave_running(self) -> anyhow::Result<Vec<u32>> {
        let processes = self.processes.into_iter();
        processes.map(ChildProcess::leave_running).collect()
    }
}

/// Starts the server that receives alerts.
async fn listen(inbox: AlertInbox) -> anyhow::Result<(SocketAddr, AbortOnDropHandle<()>)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let address = listener.local_addr()?;
    let routes = axum::Router::new()
        .route("/{receiver}", post(receive_webhook))
        .with_state(inbox);
    let server = tokio::spawn(async move {
        // The task ends when its handle is dropped.
        let _ = axum::serve(listener, routes).await;
    });
    Ok((address, AbortOnDropHandle::new(server)))
}

async fn receive_webhook(
    State(inbox): State<AlertInbox>,
    UrlPath(receiver): UrlPath<String>,
    Json(webhook): Json<Webhook>,
) {
    let at = inbox.clock.monotonic();
    let alerts = webhook.alerts.into_iter().map(|mut alert| Notification {
        receiver: receiver.clone(),
        alert: alert.labels.remove("alertname").unwrap_or_default(),
        instance: alert.labels.remove("instance"),
        summary: alert.annotations.remove("summary").unwrap_or_default(),
        description: alert.annotations.remove("description").unwrap_or_default(),
        first_step: alert.annotations.remove("first_step").unwrap_or_default(),
        runbook_url: alert.annotations.remove("runbook_url").unwrap_or_default(),
        firing: alert.status == "firing",
        at,
    });
    inbox
        .notifications
        .send_modify(|notifications| notifications.extend(alerts));
}

/// Writes Prometheus's configuration: the files of `ops/`, with the addresses of this cluster.
fn configure_prometheus(
    cluster: &Cluster,
    folder: &Path,
    config: &str,
    alertmanager: SocketAddr,
) -> anyhow::Result<()> {
    let ops = ops().join("prometheus");
    fs::create_dir_all(folder.join("rules"))?;
    for rules in fs::read_dir(ops.join("rules"))? {
        let rules = rules?;
        fs::copy(rules.path(), folder.join("rules").join(rules.file_name()))?;
    }
    let mut config_text = fs::read_to_string(ops.join(config))?;
    let local_value = folder.display().to_string();
    for (placeholder, local_value) in [
        (TARGETS_FOLDER, local_value),
        (ALERTMANAGER_ADDRESS, alertmanager.to_string()),
    ] {
        ensure!(
            config_text.contains(placeholder),
            "{config} lacks `{placeholder}`"
        );
        config_text = config_text.replace(placeholder, &local_value);
    }
    fs::write(folder.join("prometheus.yml"), config_text)?;
    let targets = cluster.ordinals().into_iter().zip(&cluster.keyed_election.plan.nodes).map(|(node, plan)| {
        let address = cluster.operations_address(node)?.to_string();
        Ok(json!({ "targets": [address], "labels": { "instance": format!("n{node}"), "site": format!("https://{}", plan.api_address) } }))
    });
    let targets: Vec<Value> = targets.collect::<anyhow::Result<_>>()?;
    // JSON is also valid YAML.
    fs::write(folder.join("nodes.yml"), Value::from(targets).to_string())?;
    Ok(())
}

/// Writes Alertmanager's configuration as `docs/monitoring.md` describes: the routes, then the receivers.
fn configure_alertmanager(folder: &Path, receiver: SocketAddr) -> anyhow::Result<()> {
    let mut text = fs::read_to_string(ops().join("alertmanager/routes.yml"))?;
    text.push_str("\nreceivers:\n");
    for name in RECEIVERS {
        let webhook = json!([{ "url": format!("http://{receiver}/{name}") }]);
        writeln!(text, "  - {{ name: {name}, webhook_configs: {webhook} }}")?;
    }
    fs::write(folder.join("alertmanager.yml"), text)?;
    Ok(())
}

/// The folder `ops` of this repository.
fn ops() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../ops")
}

fn start_prometheus(folder: &Path, listen: SocketAddr) -> anyhow::Result<ChildProcess> {
    let mut command = Command::new("prometheus");
    command
        .arg(format!(
            "--config.file={}",
            folder.join("prometheus.yml").display()
        ))
        .arg(format!(
            "--storage.tsdb.path={}",
            folder.join("series").display()
        ))
        .arg(format!("--web.listen-address={listen}"))
        .arg(format!("--web.external-url=http://{listen}"))
        .arg(format!(
            "--web.user-assets={}",
            ops().join("prometheus/assets").display()
        ))
        .arg("--log.level=warn");
    // Prometheus reads the addresses again after each change in their folder, and then logs. With its log in the same
    // folder, it would never rest.
    let logs = folder.join("logs");
    fs::create_dir_all(&logs)?;
    let started = ChildProcess::spawn(command, &logs.join("prometheus.log"));
    started.context("Prometheus is missing: run ops/dev/install.sh watch")
}

fn start_alertmanager(folder: &Path, listen: SocketAddr) -> anyhow::Result<ChildProcess> {
    let mut started = Err(anyhow::anyhow!("it has no name"));
    for name in ALERTMANAGER_NAMES {
        let mut command = Command::new(name);
        command
            .arg(format!(
                "--config.file={}",
                folder.join("alertmanager.yml").display()
            ))
            .arg(format!(
                "--storage.path={}",
                folder.join("silences").display()
            ))
            .arg(format!("--web.listen-address={listen}"))
            // One instance is enough. By default, instances look for each other over this port.
            .arg("--cluster.listen-address=")
            .arg("--log.level=warn");
        started = ChildProcess::spawn(command, &folder.join("alertmanager.log"));
        if started.is_ok() {
            break;
        }
    }
    started.context("Alertmanager is missing: run ops/dev/install.sh watch")
}

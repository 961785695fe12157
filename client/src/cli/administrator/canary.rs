//! `tally canary`: sends a test report at regular intervals, and watches the night.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use admin::auditor::log_monitor::LogMonitor;
use admin::canary::{self, LastReport, ReceiptedReport, Reporter};
use admin::exposition::{Runs, metrics_route};
use admin::health::monitoring::{ApiClient, parse_url};
use admin::health::{Monitor, scripts, totals};
use clap::Args;
use cluster_client::{Client, bundle};
use receipt::Fingerprint;
use tlog::SignerKey;

use super::repeat::repeat;
use super::watch_flags::WatchFlags;
use crate::cli::chair::report;
use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Passphrases, RetryFlag, args,
    current_report, file_io, listener, trust,
};

/// The longest pause after a failure. A repair then shows at once, and so does a lasting fault.
const RETRY_SECONDS: u64 = 10;

/// Each comparison of the scripts downloads all files from every machine.
const SCRIPTS_INTERVAL: Duration = Duration::from_secs(30);

/// Prometheus looks at the watchers equally often.
const WATCHERS_INTERVAL: Duration = Duration::from_secs(5);

/// Report an empty sheet every minute, as a chair would, and verify its receipt.
#[derive(Debug, Args)]
#[command(after_help = "\
The key belongs to the chair of a unit that exists only for this purpose: a precinct in its own
county, which sends no delegates anywhere, and holds no caucus. Its sheet is all zeros and
changes no sum. `docs/ceremony.md` has the two lines for the roster.

Several canaries may share the key. The command continues after errors and ends with Ctrl-C.
With --json each report is one line. With --metrics or --listen it also watches the nodes and the
given addresses, for the health page. It then remembers the newest checkpoint, and demands proof
that the log still begins with it.

Examples:
  tally canary --key chairs/canary.key --metrics 127.0.0.1:7310 --pages report.example
  tally canary --key chairs/canary.key --reports 1        # ends with 0 if there is a receipt")]
pub(crate) struct Canary {
    /// The secret key of the canary unit's chair.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE")]
    key: PathBuf,
    /// The number of seconds between two reports.
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..=3_600))]
    every: u64,
    /// Stop after this many reports.
    #[arg(long, value_name = "NUMBER")]
    reports: Option<u64>,
    /// Serve the health page at this address, and metrics for Prometheus at its /metrics.
    #[arg(long, value_name = "IP:PORT")]
    metrics: Option<SocketAddr>,
    /// The folder in which it remembers the log [default: ~/.local/share/tally/canary].
    #[arg(long, env = "TALLY_STATE", value_name = "DIR")]
    state: Option<PathBuf>,
    /// This machine's Prometheus. The health page then shows a watcher that is missing.
    #[arg(long, env = "TALLY_PROMETHEUS", value_name = "URL", value_parser = parse_url)]
    prometheus: Option<reqwest::Url>,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    watch_flags: WatchFlags,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl Canary {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let key = self.passphrases.open_signer(output, &self.key)?;
        let mut cached_reporter = None;
        let report = async || {
            // The election is opened by the first report that reaches a node.
            let reporter = match &cached_reporter {
                Some(reporter) => reporter,
                None => cached_reporter.insert(self.connect(&key).await?),
            };
            let sent = send_report(reporter).await?;
            output.print_result("tally.canary/v1", &sent, || {
                let subject = format!("{}: leaf {}", sent.unit, sent.leaf_index);
                format!("{subject}, its receipt after {} ms", sent.milliseconds)
            })?;
            Ok(sent.milliseconds)
        };
        let stats = Runs::default();
        self.serve(output, &stats).await?;
        let schedule = (self.every, self.every.min(RETRY_SECONDS), self.reports);
        repeat(output, schedule, &stats, report).await
    }

    /// Starts the health page and the metrics, if they have an address.
    async fn serve(&self, output: Output, stats: &Runs) -> CliResult<()> {
        if self.metrics.or(self.watch_flags.listen).is_none() {
            return Ok(());
        }
        let network = &self.remote.network;
        let monitor = self.watch_flags.start_monitor(output, network).await?;
        if let Some(address) = self.metrics {
            let latest = monitor.latest_health();
            let page = latest.routes();
            let stats = stats.clone();
            let metrics = metrics_route(move || canary::encode_metrics(&stats) + &latest.metrics());
            listener::serve(address, page.merge(metrics)).await?;
        }
        self.start_comparisons(output, &monitor)?;
        let stats = stats.clone();
        let every_seconds = self.every;
        tokio::spawn(monitor.watch(move || Some(canary::state(&stats, every_seconds))));
        Ok(())
    }

    /// Starts to compare the log with the remembered one, the nodes' totals with each other, and the served scripts with
    /// this program's.
    fn start_comparisons(&self, output: Output, monitor: &Monitor) -> CliResult<()> {
        let network = &self.remote.network;
        let card_sites = self.watch_flags.card_sites();
        let folder = self.state.clone().or_else(|| args::data_folder("canary"));
        let folder = folder.unwrap_or_else(|| PathBuf::from("."));
        let log_monitor = LogMonitor::new(folder, network.connect()?, self.fingerprint()?);
        tokio::spawn(log_monitor.watch(output, monitor.comparison_sink(|it| &mut it.log)));
        let on_result = monitor.comparison_sink(|it| &mut it.totals);
        tokio::spawn(totals::watch(network.connect()?, on_result));
        if !card_sites.is_empty() {
            let ca_pem = file_io::read(network.ca_file()?)?;
            let on_result = monitor.comparison_sink(|it| &mut it.scripts);
            let connections = network.connect()?;
            tokio::spawn(async move {
                loop {
                    on_result(scripts::compare_once(&card_sites, &ca_pem, &connections).await);
                    tokio::time::sleep(SCRIPTS_INTERVAL).await;
                }
            });
        }
        if let Some(address) = self.prometheus.clone() {
            let prometheus = ApiClient::prometheus(address)?;
            let on_result = monitor.comparison_sink(|it| &mut it.watchers);
            tokio::spawn(async move {
                loop {
                    on_result(prometheus.check_watchers().await);
                    tokio::time::sleep(WATCHERS_INTERVAL).await;
                }
            });
        }
        Ok(())
    }

    async fn connect<'k>(&self, key: &'k SignerKey) -> CliResult<Reporter<'k>> {
        let connections = self.remote.network.connect()?.reading_with(key);
        let fetched = bundle::fetch(&connections, self.fingerprint()?).await;
        let (_, election) =
            fetched.or_fail(Exit::NoAnswer, "no node sent the election's bundle")?;
        let unit = report::unit_of_key(key, &election)?;
        let client = Client::new(connections, Arc::new(election));
        Reporter::new(key, unit, client.with_schedule(self.retry.schedule()))
    }

    fn fingerprint(&self) -> CliResult<Fingerprint> {
        trust::expected_fingerprint(&self.remote.bundle_flags)?.ok_or_else(|| {
            CliError::usage("no election to report to")
                .advise("set TALLY_FINGERPRINT to the published code, or give --bundle DIR")
        })
    }
}

async fn send_report(reporter: &Reporter<'_>) -> CliResult<ReceiptedReport> {
    let find_last = async |allow_stale: bool| -> CliResult<Option<LastReport>> {
        let connections = reporter.client.connections();
        let current = current_report::fetch(connections, &reporter.unit.id, allow_stale).await?;
        Ok(current.map(|report| LastReport {
            hash: report.hash,
            seq: report.seq,
            worksheet: report.worksheet,
        }))
    };
    reporter.send_report(find_last).await
}

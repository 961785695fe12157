//! `tally canary`: reports an empty sheet at regular intervals, as a chair would. If no receipt comes, operators know
//! it before the chairs do.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use admin::exposition::{counters, duration_gauge, gauge};
use admin::health::{CanaryState, Monitor};
use admin::members::poll_until;
use caucus::{Refusal, Roster, SheetRules, SubmissionId, Unit, UnitKind, Worksheet};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use cluster_client::retry::Delivery;
use cluster_client::{Client, bundle, chair};
use receipt::{Fingerprint, Receipt};
use serde::Serialize;
use tlog::{SignedNote, SignerKey};

use super::doctor::monitoring::{ApiClient, parse_url};
use super::log_monitor::LogMonitor;
use super::repeat::{RunStats, SharedStats, repeat};
use super::watch_flags::WatchFlags;
use super::{script_check, totals_check};
use crate::cli::chair::report;
use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Passphrases, RetryFlag, args,
    current_report, file_io, listener, trust,
};

/// How long the canary waits for a node that knows its last report. No node answers while there is no leader.
const LEADER_CHANGE_TIMEOUT: Duration = Duration::from_secs(2);

/// The longest pause after a failure. A repair then shows at once, and so does a lasting fault.
const RETRY_SECONDS: u64 = 10;

/// Each comparison of the scripts downloads all files from every machine.
const SCRIPTS_INTERVAL: Duration = Duration::from_secs(30);

/// Prometheus looks at the watchers equally often.
const WATCHERS_INTERVAL: Duration = Duration::from_secs(5);

/// How often a report is signed again because another canary was first.
const MAX_COLLISIONS: usize = 8;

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
    #[arg(long, env = "TALLY_KEY", value_name = "FILE", hide_env_values = true)]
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
    #[arg(long, env = "TALLY_STATE", value_name = "DIR", hide_env_values = true)]
    state: Option<PathBuf>,
    /// This machine's Prometheus. The health page then shows a watcher that is missing.
    #[arg(long, env = "TALLY_PROMETHEUS", value_name = "URL", value_parser = parse_url, hide_env_values = true)]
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

#[derive(Debug, Serialize)]
struct ReceiptedReport {
    unit: String,
    leaf_index: u64,
    /// The time from the first byte sent to the verified receipt.
    milliseconds: u64,
}

/// The canary's chair, connected to the cluster.
struct Reporter<'k> {
    key: &'k SignerKey,
    unit: Unit,
    client: Client,
    clock: SystemClock,
}

impl Canary {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let key = self.passphrases.signer(output, &self.key)?;
        let mut cached_reporter = None;
        let report = async || {
            // The election is opened by the first report that reaches a node.
            let reporter = match &cached_reporter {
                Some(reporter) => reporter,
                None => cached_reporter.insert(self.connect(&key).await?),
            };
            let sent = reporter.send_report().await?;
            output.result("tally.canary/v1", &sent, || {
                format!(
                    "{}: leaf {}, its receipt after {} ms",
                    sent.unit, sent.leaf_index, sent.milliseconds
                )
            })?;
            Ok(sent.milliseconds)
        };
        let stats = SharedStats::default();
        self.serve(output, &stats).await?;
        let schedule = (self.every, self.every.min(RETRY_SECONDS), self.reports);
        repeat(output, schedule, &stats, report).await
    }

    /// Starts the health page and the metrics, if they have an address.
    async fn serve(&self, output: Output, stats: &SharedStats) -> CliResult<()> {
        if self.metrics.or(self.watch_flags.listen).is_none() {
            return Ok(());
        }
        let network = &self.remote.network;
        let monitor = self.watch_flags.start_monitor(output, network).await?;
        if let Some(address) = self.metrics {
            let latest = monitor.latest_health();
            let page = latest.routes();
            let metrics =
                stats.metrics_route(move |stats| encode_metrics(stats) + &latest.metrics());
            listener::serve(address, page.merge(metrics)).await?;
        }
        self.start_comparisons(&monitor)?;
        let stats = stats.clone();
        let every_seconds = self.every;
        tokio::spawn(monitor.watch(move || {
            let stats = stats.lock();
            Some(CanaryState {
                every_seconds,
                last_receipt: stats.last_success.map(|(time, _)| time.get()),
                failure_streak: stats.failure_streak,
            })
        }));
        Ok(())
    }

    /// Starts to compare the log with the remembered one, the nodes' totals with each other, and the served scripts with
    /// this program's.
    fn start_comparisons(&self, monitor: &Monitor) -> CliResult<()> {
        let network = &self.remote.network;
        let card_sites = self.watch_flags.card_sites();
        let folder = self.state.clone().or_else(|| args::data_folder("canary"));
        let folder = folder.unwrap_or_else(|| PathBuf::from("."));
        let log_monitor = LogMonitor::new(folder, network.connect()?, self.fingerprint()?);
        tokio::spawn(log_monitor.watch(monitor.comparison_sink(|it| &mut it.log)));
        let on_result = monitor.comparison_sink(|it| &mut it.totals);
        tokio::spawn(totals_check::watch(network.connect()?, on_result));
        if !card_sites.is_empty() {
            let ca_pem = file_io::read(network.ca_file()?)?;
            let on_result = monitor.comparison_sink(|it| &mut it.scripts);
            let connections = network.connect()?;
            tokio::spawn(async move {
                loop {
                    on_result(script_check::compare_once(&card_sites, &ca_pem, &connections).await);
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
        check_test_unit(&unit, election.latest().roster())?;
        let client = Client::new(connections, Arc::new(election));
        Ok(Reporter {
            key,
            unit,
            client: client.with_schedule(self.retry.schedule()),
            clock: SystemClock::start(),
        })
    }

    fn fingerprint(&self) -> CliResult<Fingerprint> {
        trust::expected_fingerprint(&self.remote.trust)?.ok_or_else(|| {
            CliError::usage("no election to report to")
                .advise("set TALLY_FINGERPRINT to the published code, or give --bundle DIR")
        })
    }
}

impl Reporter<'_> {
    /// Sends the empty sheet as a correction of the previous one, and waits for the receipt.
    async fn send_report(&self) -> CliResult<ReceiptedReport> {
        let mut retries_left = 0..MAX_COLLISIONS;
        loop {
            let note = self.sign_next().await?;
            let started_at = self.clock.monotonic();
            let delivery = self.client.submit_signed(&note).await;
            let is_collision = matches!(&delivery, Delivery::Refused { refusal, .. } if refusal.code == Refusal::IdReuse.code());
            if is_collision && retries_left.next().is_some() {
                continue;
            }
            let elapsed = self.clock.monotonic().saturating_sub(started_at);
            return Ok(ReceiptedReport {
                unit: self.unit.id.to_string(),
                leaf_index: receipt_of(delivery)?.index().get(),
                milliseconds: u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX),
            });
        }
    }

    /// A correction's id follows from the report that it corrects. So if two canaries correct the same one, the nodes
    /// refuse the second. With an id of its own, that one would be a rival, which puts the test line under review.
    async fn sign_next(&self) -> CliResult<SignedNote> {
        let election = self.client.election();
        let rules = election.latest().rules().of_unit(&self.unit);
        let connections = self.client.connections();
        let unit = &self.unit.id;
        let find = async || current_report::find(connections, unit).await;
        let current = match poll_until(&self.clock, LEADER_CHANGE_TIMEOUT, find).await {
            Ok(current) => current,
            // A slow leader confirms no read in time, but chairs still get receipts.
            Err(failure) => {
                let stale = current_report::fetch(connections, unit, true).await;
                Some(stale.ok().flatten().ok_or(failure)?)
            }
        };
        if let Some(current) = &current
            && !current.worksheet.is_zero()
        {
            let what = format!("`{unit}` has a report with people: the canary would replace it");
            let advice = "give the key of a unit that exists only for the canary";
            return Err(CliError::usage(what).advise(advice));
        }
        let mut header = chair::header(election, &mut SystemRandom, self.clock.unix());
        let previous = current
            .as_ref()
            .map_or_else(|| election.genesis().as_bytes(), |it| it.hash.as_bytes());
        header.id = SubmissionId::from_bytes(previous.first_chunk().copied().unwrap_or_default());
        let seq = current.as_ref().map_or(1, |it| it.seq.saturating_add(1));
        let report = chair::Report {
            seq,
            supersedes: current.map(|report| report.hash),
            ..chair::Report::first(self.unit.id.clone(), empty_sheet(rules))
        };
        chair::sign_report(header, report, self.key)
            .or_fail(Exit::Failed, "the empty sheet cannot be signed")
    }
}

fn receipt_of(delivery: Delivery<Receipt>) -> CliResult<Receipt> {
    match delivery {
        Delivery::Receipted(receipted) => Ok(receipted.receipt),
        Delivery::Refused { refusal, .. } => {
            Err(CliError::new(Exit::Refused, "the report was refused").why(refusal.message))
        }
        Delivery::NotYet(pending) => {
            let failure = CliError::new(Exit::NoAnswer, "no receipt came in time");
            Err(failure.why_each(pending.failures.values()))
        }
    }
}

/// Checks that the unit's county sends no delegates, so that a sheet of zeros changes no result.
fn check_test_unit(unit: &Unit, roster: &Roster) -> CliResult<()> {
    if let UnitKind::Precinct { county, .. } = &unit.kind
        && roster
            .county(county)
            .is_some_and(|it| it.worth_ratio().0 == 0)
    {
        return Ok(());
    }
    Err(CliError::usage(format!("people may meet at `{}`", unit.id))
        .why("the canary needs a precinct whose county sends no delegates to the state convention")
        .advise("`docs/ceremony.md` has the two lines for the roster"))
}

fn empty_sheet(rules: &SheetRules) -> Worksheet {
    Worksheet::new(rules.cells().map(|cell| (cell, 0)), Vec::new())
}

fn encode_metrics(stats: &RunStats) -> String {
    let reports = counters(
        "tally_canary_reports_total",
        "Reports of the canary, by whether a receipt came that verifies.",
        "result",
        &[("receipted", stats.succeeded), ("failed", stats.failed)],
    );
    let help = "Reports without a receipt since the last that got one.";
    let streak = stats.failure_streak;
    let failures = gauge("tally_canary_failed_since_success", help, streak);
    let last_success = stats.last_success.map(|(time, elapsed)| {
        let help = "When the last receipt came.";
        let name = "tally_canary_last_success_timestamp_seconds";
        let time = gauge(name, help, time.get());
        let help = "How long the last receipt took.";
        let elapsed = Duration::from_millis(elapsed);
        time + &duration_gauge("tally_canary_roundtrip_seconds", help, elapsed)
    });
    reports + &failures + &last_success.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use tlog::UnixSeconds;

    use super::*;

    #[test]
    fn prometheus_sees_how_often_it_failed_since_the_last_receipt() {
        let mut stats = RunStats::default();
        stats.add(None, UnixSeconds::new(10));
        stats.add(Some(1_045), UnixSeconds::new(20));
        stats.add(None, UnixSeconds::new(30));
        stats.add(None, UnixSeconds::new(40));
        let text = encode_metrics(&stats);
        for line in [
            "tally_canary_reports_total{result=\"receipted\"} 1",
            "tally_canary_reports_total{result=\"failed\"} 3",
            "tally_canary_failed_since_success 2",
            "tally_canary_last_success_timestamp_seconds 20",
            "tally_canary_roundtrip_seconds 1.045",
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
    }
}

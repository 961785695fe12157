//! `tally backup keep`: saves a backup every quarter of an hour and removes old ones.

use std::net::SocketAddr;
use std::path::PathBuf;

use admin::auditor::backup::{BackupKeeper, encode_metrics};
use admin::auditor::log_monitor::LogMonitor;
use admin::exposition::{Runs, metrics_route};
use admin::health::Comparison;
use clap::Args;
use tokio::sync::watch;

use super::BackupSummary;
use super::save::{SavedBackup, connect};
use crate::cli::administrator::repeat::repeat;
use crate::cli::shared::{CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag, listener, trust};

/// Save the log repeatedly, and keep the newest backups.
#[derive(Debug, Args)]
#[command(after_help = "\
Each backup is a separate file, named after its time: tally-20281107T201500Z.tar. If there are
more than --copies, the backups with the fewest leaves are removed, even if the clock was wrong.
A backup is removed only if the newest one has all its leaves. Other files in the folder are kept.
Every few seconds the command also demands proof that the log still begins with the last checkpoint
that it has seen. It continues after errors and ends with Ctrl-C. With --json each backup is one line.

Example:
  tally backup keep --to /srv/backups --fingerprint CODE --metrics 127.0.0.1:7320")]
pub(crate) struct KeepBackups {
    /// The folder for the backups.
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
    /// The number of seconds between two backups.
    #[arg(long, value_name = "SECONDS", default_value_t = 900, value_parser = clap::value_parser!(u64).range(1..))]
    every: u64,
    /// How many backups to keep.
    #[arg(long, value_name = "NUMBER", default_value_t = 96, value_parser = clap::value_parser!(u64).range(1..))]
    copies: u64,
    /// Serve metrics for Prometheus at /metrics of this address.
    #[arg(long, value_name = "IP:PORT")]
    metrics: Option<SocketAddr>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl KeepBackups {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let mut keeper = BackupKeeper::new(&self.to, self.copies)?;
        let stats = Runs::default();
        let (sender, is_lost) = watch::channel(false);
        if let Some(fingerprint) = trust::expected_fingerprint(&self.remote.bundle_flags)? {
            let connections = self.remote.network.connect()?;
            let log_monitor = LogMonitor::new(self.to.clone(), connections, fingerprint);
            let on_result = move |it: Comparison| _ = sender.send_replace(it.differs());
            tokio::spawn(log_monitor.watch(output, on_result));
        }
        let (completeness, is_complete) = watch::channel(false);
        if let Some(address) = self.metrics {
            let stats = stats.clone();
            let encode = move || encode_metrics(&stats, *is_complete.borrow(), *is_lost.borrow());
            listener::serve(address, metrics_route(encode)).await?;
        }
        let save = async || {
            let (sources, election, sizes) = connect(output, &self.remote, &self.reader).await?;
            let (file, inventory) = keeper.save(output, &sources, &election).await?;
            let saved = SavedBackup::check(BackupSummary::new(&file, &inventory), &sizes);
            completeness.send_replace(saved.confirmed_complete);
            output.print_result("tally.backup-saved/v1", &saved, || {
                format!("{}: {} leaves", saved.backup.file, saved.backup.leaves)
            })?;
            Ok(saved.backup.leaves)
        };
        repeat(output, (self.every, self.every, None), &stats, save).await
    }
}

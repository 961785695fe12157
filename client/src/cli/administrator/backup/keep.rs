//! `tally backup keep`: saves a backup every quarter of an hour and removes old ones.
//!
//! The newest backups are those with the most leaves and, among equal ones, those that this run saved last. The time in
//! a name is only for people, because a machine's clock may be wrong.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::{fs, io};

use admin::auditor::backup::{Inventory, read_inventory};
use admin::exposition::gauge;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use files::dates::timestamp;
use tlog::UnixSeconds;
use tokio::sync::watch;

use super::inventory_json;
use super::save::save;
use crate::cli::administrator::log_monitor::LogMonitor;
use crate::cli::administrator::repeat::{RunStats, SharedStats, repeat};
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::{CliResult, Exit, OrFail, Output, ReadKeyFlag, listener, trust, warn};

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
        let what = format!("cannot write to `{}`", self.to.display());
        fs::create_dir_all(&self.to).or_fail(Exit::Usage, what)?;
        let mut saved_names = Vec::new();
        let save = async || self.save_once(output, &mut saved_names).await;
        let stats = SharedStats::default();
        let (sender, is_lost) = watch::channel(false);
        if let Some(fingerprint) = trust::expected_fingerprint(&self.remote.trust)? {
            let log_monitor =
                LogMonitor::new(self.to.clone(), self.remote.network.connect()?, fingerprint);
            tokio::spawn(
                log_monitor.watch(move |comparison| _ = sender.send_replace(comparison.differs())),
            );
        }
        if let Some(address) = self.metrics {
            let help =
                "1 if the log lacks leaves of a checkpoint that the backup service has seen.";
            let loss_gauge =
                move || gauge("tally_backup_log_lost", help, u64::from(*is_lost.borrow()));
            let routes = stats.metrics_route(move |it| encode_metrics(it) + &loss_gauge());
            listener::serve(address, routes).await?;
        }
        repeat(output, (self.every, self.every, None), &stats, save).await
    }

    /// Saves a backup, removes the oldest ones, and returns the number of leaves. `saved_names` has the names of the backups
    /// that this run has saved, in order.
    async fn save_once(&self, output: Output, saved_names: &mut Vec<String>) -> CliResult<u64> {
        let name = unused_name(&self.to, SystemClock::start().unix());
        let file = self.to.join(&name);
        let (inventory, tree) = save(output, &file, &self.remote, &self.reader).await?;
        saved_names.push(name);
        let json = inventory_json(&file, &inventory);
        output.result("tally.backup-saved/v1", &json, || {
            format!("{}: {} leaves", file.display(), inventory.size)
        })?;
        let copies = usize::try_from(self.copies).unwrap_or(usize::MAX);
        let is_covered = |old: &Inventory| {
            old.origin == inventory.origin && tree.root_at(old.size) == Some(old.root)
        };
        if let Err(error) = remove_oldest(&self.to, copies, is_covered, saved_names) {
            warn(&format!("an old backup could not be removed: {error}"));
        }
        Ok(inventory.size.get())
    }
}

fn backup_name(now: UnixSeconds) -> String {
    let time = timestamp(now).strftime("%Y%m%dT%H%M%SZ");
    format!("tally-{time}.tar")
}

/// The name for a new backup. If the clock was set back, the name may exist; then the next free second is used.
pub(crate) fn unused_name(folder: &Path, now: UnixSeconds) -> String {
    let names =
        (0..3_600).map(|seconds| backup_name(UnixSeconds::new(now.get().saturating_add(seconds))));
    let mut unused = names.filter(|name| !folder.join(name).exists());
    unused.next().unwrap_or_else(|| backup_name(now))
}

/// Removes the oldest backups that the newest one covers, and keeps `copies`. Any other backup may have the last copy of
/// a leaf that the log has lost. Files with other names are not touched.
fn remove_oldest(
    folder: &Path,
    copies: usize,
    is_covered: impl Fn(&Inventory) -> bool,
    saved_names: &[String],
) -> io::Result<()> {
    let names =
        fs::read_dir(folder)?.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let ranked = names
        .filter(|name| is_backup_name(name))
        .filter_map(|name| {
            let inventory = read_inventory(&folder.join(&name)).ok()?;
            let index = saved_names.iter().position(|saved| *saved == name);
            is_covered(&inventory).then_some((inventory.size, index, name))
        });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.sort_unstable();
    let excess = ranked.len().saturating_sub(copies);
    for (_, _, name) in ranked.iter().take(excess) {
        fs::remove_file(folder.join(name))?;
    }
    Ok(())
}

fn is_backup_name(name: &str) -> bool {
    name.replace(|c: char| c.is_ascii_digit(), "0") == "tally-00000000T000000Z.tar"
}

fn encode_metrics(stats: &RunStats) -> String {
    let help = "Backups that were not saved since the last that was.";
    let streak = stats.failure_streak;
    let failures = gauge("tally_backup_failed_since_success", help, streak);
    let last_success = stats.last_success.map(|(time, leaves)| {
        let help = "When the newest backup was saved.";
        let name = "tally_backup_last_success_timestamp_seconds";
        let time = gauge(name, help, time.get());
        let help = "Leaves in the newest backup.";
        time + &gauge("tally_backup_leaves", help, leaves)
    });
    failures + &last_success.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use caucus::ElectionId;
    use receipt::ElectionKind;
    use tlog::{Origin, TreeSize, sha256};

    use super::*;
    use admin::auditor::backup::{INVENTORY, tar_of_texts};

    /// The inventory of a backup with so many leaves.
    fn inventory(leaves: u64, origin: &str) -> Inventory {
        Inventory {
            election: ElectionId::parse("rehearsal-2028").unwrap(),
            kind: ElectionKind::Rehearsal,
            genesis: sha256(b"genesis"),
            origin: Origin::parse_election(origin).unwrap(),
            manifest_version: 1,
            taken_at: UnixSeconds::new(0),
            size: TreeSize::new(leaves),
            root: sha256(&leaves.to_be_bytes()),
            level: receipt::ReceiptLevel::Receipt,
            files: Vec::new(),
        }
    }

    /// Saves backups one after the other, each given as its time and its number of leaves. Returns which of them are
    /// left at the end.
    fn which_are_kept(copies: usize, saved: &[(u64, u64)]) -> Vec<bool> {
        let folder = tempfile::tempdir().unwrap();
        let mut saved_names = Vec::new();
        for (time, leaves) in saved {
            let inventory = inventory(*leaves, "tally.example/night");
            let name = unused_name(folder.path(), UnixSeconds::new(*time));
            write(&folder.path().join(&name), &inventory);
            saved_names.push(name);
            remove_oldest(folder.path(), copies, |_| true, &saved_names).unwrap();
        }
        let left = saved_names
            .iter()
            .map(|name| folder.path().join(name).exists());
        left.collect()
    }

    fn write(file: &Path, inventory: &Inventory) {
        let archive = tar_of_texts(&[(INVENTORY.to_owned(), inventory.text())]).unwrap();
        fs::write(file, archive).unwrap();
    }

    #[test]
    fn the_newest_stay_whatever_the_clock_says() {
        const HOUR: u64 = 3_600;
        let newest_two_kept = [false, false, true, true];
        let by_the_clock = [
            (10 * HOUR, 5),
            (11 * HOUR, 6),
            (12 * HOUR, 7),
            (13 * HOUR, 8),
        ];
        assert_eq!(which_are_kept(2, &by_the_clock), newest_two_kept);
        let six_hours_behind = [(10 * HOUR, 5), (11 * HOUR, 6), (6 * HOUR, 7), (7 * HOUR, 8)];
        assert_eq!(which_are_kept(2, &six_hours_behind), newest_two_kept);
        // Before the caucuses begin, the log does not grow.
        let nothing_new = [(10 * HOUR, 5), (11 * HOUR, 5), (6 * HOUR, 5), (7 * HOUR, 5)];
        assert_eq!(which_are_kept(2, &nothing_new), newest_two_kept);
        let set_back_to_the_second = [(10 * HOUR, 5), (10 * HOUR, 6), (10 * HOUR, 7), (HOUR, 8)];
        assert_eq!(which_are_kept(2, &set_back_to_the_second), newest_two_kept);
    }

    #[test]
    fn other_files_and_backups_of_other_logs_stay() {
        let folder = tempfile::tempdir().unwrap();
        let night = inventory(3, "tally.example/night");
        let others = [
            "night.tar",
            "tally-before-the-close.tar",
            "tally-20281107.tar",
        ];
        for name in others {
            write(&folder.path().join(name), &night);
        }
        let rehearsal = backup_name(UnixSeconds::new(100));
        write(
            &folder.path().join(&rehearsal),
            &inventory(900, "tally.example/rehearsal"),
        );
        let not_a_backup = backup_name(UnixSeconds::new(200));
        fs::write(folder.path().join(&not_a_backup), "not an archive").unwrap();
        let newest = backup_name(UnixSeconds::new(300));
        write(&folder.path().join(&newest), &night);
        let is_covered = |old: &Inventory| old.origin == night.origin;
        remove_oldest(folder.path(), 1, is_covered, std::slice::from_ref(&newest)).unwrap();
        let all = [rehearsal.as_str(), &not_a_backup, &newest]
            .into_iter()
            .chain(others);
        for name in all {
            assert!(folder.path().join(name).exists(), "{name}");
        }
    }

    #[test]
    fn prometheus_sees_when_the_newest_was_saved() {
        let mut stats = RunStats::default();
        stats.add(None, UnixSeconds::new(10));
        assert!(!encode_metrics(&stats).contains("timestamp"));
        stats.add(Some(7), UnixSeconds::new(20));
        stats.add(None, UnixSeconds::new(30));
        let text = encode_metrics(&stats);
        for line in [
            "tally_backup_failed_since_success 1",
            "tally_backup_last_success_timestamp_seconds 20",
            "tally_backup_leaves 7",
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
    }
}

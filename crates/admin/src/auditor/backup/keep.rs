//! Saves one backup after the other in a folder, and removes old ones.
//!
//! The newest backups are those with the most leaves and, among equal ones, those that this run saved last. The time in
//! a name is only for people, because a machine's clock may be wrong.

use std::path::{Path, PathBuf};
use std::{fs, io};

use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliResult, Exit, Narrator, OrFail};
use files::dates::timestamp;
use files::whole::{Access, UNFINISHED, Unfinished};
use receipt::Election;
use tlog::UnixSeconds;

use super::{Inventory, read_inventory, save};
use crate::auditor::log::source::LogLocation;
use crate::exposition::{Runs, gauge};

#[derive(Debug)]
pub struct BackupKeeper {
    folder: PathBuf,
    copies: usize,
    /// The backups that this run has saved, in order.
    saved_names: Vec<String>,
}

impl BackupKeeper {
    /// Creates the folder.
    pub fn new(folder: &Path, copies: u64) -> CliResult<Self> {
        let what = format!("cannot write to `{}`", folder.display());
        fs::create_dir_all(folder).or_fail(Exit::Usage, what)?;
        Ok(Self {
            folder: folder.to_owned(),
            copies: usize::try_from(copies).unwrap_or(usize::MAX),
            saved_names: Vec::new(),
        })
    }

    /// Saves a backup, and removes the oldest ones.
    pub async fn save(
        &mut self,
        narrator: impl Narrator,
        sources: &[LogLocation],
        election: &Election,
    ) -> CliResult<(PathBuf, Inventory)> {
        let name = unused_name(&self.folder, SystemClock::start().unix());
        let file = self.folder.join(&name);
        let (inventory, archive) = save(narrator, sources, election, &file).await?;
        self.saved_names.push(name);
        let is_covered = |old: &Inventory| {
            old.origin == inventory.origin
                && archive.tree().root_at(old.leaf_count) == Some(old.root)
        };
        if let Err(error) = remove_oldest(&self.folder, self.copies, is_covered, &self.saved_names)
        {
            narrator.warn(&format!("an old backup could not be removed: {error}"));
        }
        Ok((file, inventory))
    }
}

fn backup_name(now: UnixSeconds) -> String {
    let time = timestamp(now).strftime("%Y%m%dT%H%M%SZ");
    format!("tally-{time}.tar")
}

/// The name for a new backup. If the clock was set back, the name may exist; then the next free second is used.
pub fn unused_name(folder: &Path, now: UnixSeconds) -> String {
    let times = (0..3_600).map(|seconds| UnixSeconds::new(now.get().saturating_add(seconds)));
    let mut names = times.map(backup_name);
    let unused_name = names.find(|name| !folder.join(name).exists());
    unused_name.unwrap_or_else(|| backup_name(now))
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
    let ranked_names = names
        .filter(|name| is_backup_name(name))
        .filter_map(|name| {
            let inventory = read_inventory(&folder.join(&name)).ok()?;
            let index = saved_names.iter().position(|saved| *saved == name);
            is_covered(&inventory).then_some((inventory.leaf_count, index, name))
        });
    let mut ranked_names: Vec<_> = ranked_names.collect();
    ranked_names.sort_unstable();
    let excess = ranked_names.len().saturating_sub(copies);
    for (_, _, name) in ranked_names.iter().take(excess) {
        fs::remove_file(folder.join(name))?;
    }
    Ok(())
}

/// Removes the backups that killed runs have begun. Their names have a time, so no later write would remove them.
pub(super) fn remove_leftovers(folder: &Path) {
    let entries = fs::read_dir(folder).into_iter().flatten();
    for hidden in entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok()) {
        let name = hidden
            .strip_prefix('.')
            .and_then(|it| it.strip_suffix(UNFINISHED));
        if let Some(name) = name.filter(|it| is_backup_name(it)) {
            let file = folder.join(name);
            // This fails while another run still writes the file.
            drop(Unfinished::begin_file(&file, &[], Access::Owner));
        }
    }
}

fn is_backup_name(name: &str) -> bool {
    name.replace(|c: char| c.is_ascii_digit(), "0") == "tally-00000000T000000Z.tar"
}

/// The measure of a run is its number of leaves. `is_complete` is about the newest backup.
pub fn encode_metrics(runs: &Runs, is_complete: bool, is_log_lost: bool) -> String {
    let stats = runs.counts();
    let help = "Backups that were not saved since the last that was.";
    let streak = stats.failure_streak;
    let failures = gauge("tally_backup_failed_since_success", help, streak);
    let last_success = stats.last_success.map(|(time, leaves)| {
        let help = "When the newest backup was saved.";
        let name = "tally_backup_last_success_timestamp_seconds";
        let time = gauge(name, help, time.get());
        let help = "Leaves in the newest backup.";
        let leaves = gauge("tally_backup_leaves", help, leaves);
        let help =
            "1 if a majority of the nodes has confirmed that the newest backup was complete.";
        let name = "tally_backup_confirmed_complete";
        time + &leaves + &gauge(name, help, u64::from(is_complete))
    });
    let help = "1 if the log lacks leaves of a checkpoint that the backup service has seen.";
    let loss = gauge("tally_backup_log_lost", help, u64::from(is_log_lost));
    failures + &last_success.unwrap_or_default() + &loss
}

#[cfg(test)]
mod tests {
    use caucus::ElectionId;
    use receipt::ElectionKind;
    use tlog::{Origin, TreeSize, sha256};

    use super::*;
    use crate::auditor::backup::{INVENTORY, tar_of_texts};

    /// The inventory of a backup with so many leaves.
    fn inventory(leaves: u64, origin: &str) -> Inventory {
        Inventory {
            election: ElectionId::parse("rehearsal-2028").unwrap(),
            kind: ElectionKind::Rehearsal,
            genesis: sha256(b"genesis"),
            origin: Origin::parse_election(origin).unwrap(),
            manifest_version: 1,
            taken_at: UnixSeconds::new(0),
            leaf_count: TreeSize::new(leaves),
            root: sha256(&leaves.to_be_bytes()),
            level: receipt::ReceiptLevel::Receipt,
            files: Vec::new(),
        }
    }

    /// Saves backups one after the other, each given as its time and its number of leaves. Returns which of them are
    /// left at the end.
    fn surviving_backups(copies: usize, saved: &[(u64, u64)]) -> Vec<bool> {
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
        assert_eq!(surviving_backups(2, &by_the_clock), newest_two_kept);
        let six_hours_behind = [(10 * HOUR, 5), (11 * HOUR, 6), (6 * HOUR, 7), (7 * HOUR, 8)];
        assert_eq!(surviving_backups(2, &six_hours_behind), newest_two_kept);
        // Before the caucuses begin, the log does not grow.
        let nothing_new = [(10 * HOUR, 5), (11 * HOUR, 5), (6 * HOUR, 5), (7 * HOUR, 5)];
        assert_eq!(surviving_backups(2, &nothing_new), newest_two_kept);
        let set_back_to_the_second = [(10 * HOUR, 5), (10 * HOUR, 6), (10 * HOUR, 7), (HOUR, 8)];
        assert_eq!(
            surviving_backups(2, &set_back_to_the_second),
            newest_two_kept
        );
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
    fn remove_leftovers_spares_a_running_backup_and_other_files() {
        let folder = tempfile::tempdir().unwrap();
        let killed = backup_name(UnixSeconds::new(100));
        let killed = folder.path().join(format!(".{killed}{UNFINISHED}"));
        let other = folder.path().join(".night.tar.unfinished");
        for file in [&killed, &other] {
            fs::write(file, "half").unwrap();
        }
        let target = folder.path().join(backup_name(UnixSeconds::new(200)));
        let running = Unfinished::begin_file(&target, b"half", Access::Owner).unwrap();
        remove_leftovers(folder.path());
        assert!(!killed.exists() && other.exists());
        running.finish().unwrap();
    }

    #[test]
    fn prometheus_sees_when_the_newest_was_saved() {
        let stats = Runs::default();
        stats.record(None, UnixSeconds::new(10));
        assert!(!encode_metrics(&stats, false, false).contains("timestamp"));
        stats.record(Some(7), UnixSeconds::new(20));
        stats.record(None, UnixSeconds::new(30));
        let text = encode_metrics(&stats, false, false);
        for line in [
            "tally_backup_failed_since_success 1",
            "tally_backup_last_success_timestamp_seconds 20",
            "tally_backup_leaves 7",
            "tally_backup_confirmed_complete 0",
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
    }
}

//! Whether a recent backup of this log exists: by its file, or else by the metrics of `tally backup keep`.

use std::path::{Path, PathBuf};
use std::{fs, io};

use assets::runbooks::limits;
use cluster_client::Exit;
use cluster_client::answer::NodeFailure;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::Connections;
use files::whole::is_unfinished;
use headquarters::readiness::{Check, Topic, age_in_words};
use proto::v1::NodeStatus;
use tlog::Hash;

use crate::auditor::backup::{Inventory, read_inventory, verify};
use crate::auditor::log_monitor::NodeLog;
use crate::health::monitoring::ApiClient;
use crate::members::view::RespondingNode;

/// How far the clock of the machine that saves backups may be ahead.
const MAX_AHEAD_SECONDS: u64 = 60;

const SAVE_ADVICE: &str =
    "keep `tally backup keep --to DIR` running; docs/monitoring.md says how it becomes a service";
const FOLDER_ADVICE: &str =
    "run `tally doctor --readiness --backups DIR` as a user who can read the backups";

/// Verifies the newest backup of the node's log in a folder.
pub(super) async fn check_folder(
    folder: &Path,
    node: RespondingNode<'_>,
    connections: &Connections,
) -> Check {
    let missing = |message| Check::missing(Topic::Backup, message, SAVE_ADVICE);
    let unknown = |message, remedy| Check::not_checked(Topic::Backup, message, remedy);
    let now = SystemClock::start().unix().get();
    let path = folder.display();
    let (file, inventory) = match newest_backup(folder, node.status, now) {
        Ok(Some(newest)) => newest,
        Ok(None) => {
            let message = format!("`{path}` has no readable backup of this election's log");
            return missing(message);
        }
        Err(error) => {
            let message = format!("cannot read the folder `{path}`: {error}");
            return unknown(message, FOLDER_ADVICE);
        }
    };
    let name = format!("`{}`", file.display());
    let age = match age_if_recent(&name, inventory.taken_at.get(), now) {
        Ok(age) => age,
        Err(message) => return missing(message),
    };
    // The inventory names the cluster's genesis, and the verification compares the log with the inventory.
    match verify(&file, None) {
        Ok(_) => {}
        Err(failure) if failure.exit == Exit::Invalid => return missing(failure.what),
        Err(failure) => return unknown(failure.what, "`tally backup verify FILE` names the cause"),
    }
    match log_begins_with(&inventory, node, connections).await {
        Ok(Some(leaves)) => Check::proven(
            Topic::Backup,
            format!(
                "{name} was valid and {age} old when checked, and had {} of the log's {leaves} leaves",
                inventory.leaf_count
            ),
            "that backups continue, or that a copy is away from the nodes",
        ),
        Ok(None) => Check::missing(
            Topic::Backup,
            format!("{name} has another history than the cluster's log"),
            "if a rehearsal was reset, run `tally backup keep --to DIR` with a new folder; otherwise keep the file and \
             follow ops/runbooks/TallyLogLost.md",
        ),
        Err(error) => unknown(
            format!("cannot compare {name} with the log: {error}"),
            "run the command again",
        ),
    }
}

/// Takes the word of the backup service, if this Prometheus watches the election.
pub(super) async fn check_metrics(prometheus: &ApiClient, node: &NodeStatus) -> Check {
    let unknown = |message: String| Check::not_checked(Topic::Backup, message, FOLDER_ADVICE);
    let answers = futures::try_join!(
        prometheus.watched_node_count(node),
        prometheus.query_number("max(up{job=\"tally-backup\"})"),
        prometheus
            .query_number("max(tally_backup_last_success_timestamp_seconds{job=\"tally-backup\"})"),
    );
    let now = SystemClock::start().unix().get();
    let age = match answers {
        Err(cause) => return unknown(cause),
        Ok((0, ..) | (_, None, _)) => {
            return unknown("Prometheus watches no backups of this election".to_owned());
        }
        Ok((_, Some(0), _)) => Err("the backup service does not respond to Prometheus".to_owned()),
        Ok((_, _, None)) => Err("the backup service has saved nothing since its start".to_owned()),
        Ok((_, _, Some(backup_time))) => {
            age_if_recent("the service's last backup", backup_time, now)
        }
    };
    match age {
        Ok(age) => Check::proven(
            Topic::Backup,
            format!("the backup service reported a backup that was then {age} old"),
            "that the file is intact and of this election; `--backups DIR` checks that",
        ),
        Err(message) => Check::missing(Topic::Backup, message, SAVE_ADVICE),
    }
}

/// The age of a recent backup in words, or why it is not recent.
fn age_if_recent(name: &str, saved_at: u64, now: u64) -> Result<String, String> {
    let age = age_in_words(now.abs_diff(saved_at));
    if is_ahead(saved_at, now) {
        let why = format!("{name} is dated {age} ahead of this machine's clock");
        return Err(why);
    }
    if now.saturating_sub(saved_at) > limits::BACKUP_AGE_SECONDS {
        let why = format!("{name} is {age} old; one of the last hour is needed");
        return Err(why);
    }
    Ok(age)
}

const fn is_ahead(saved_at: u64, now: u64) -> bool {
    saved_at.saturating_sub(now) > MAX_AHEAD_SECONDS
}

/// The newest backup of the node's log, under any name. One that a wrong clock has dated ahead hides no other.
fn newest_backup(
    folder: &Path,
    node: &NodeStatus,
    now: u64,
) -> io::Result<Option<(PathBuf, Inventory)>> {
    let files = fs::read_dir(folder)?.flatten().map(|entry| entry.path());
    let is_finished = |file: &PathBuf| file.is_file() && !is_unfinished(file);
    let backups = files.filter(is_finished).filter_map(|file| {
        let inventory = read_inventory(&file).ok()?;
        let same_log = Hash::from_slice(&node.genesis) == Some(inventory.genesis)
            && inventory.origin.as_str() == node.origin;
        same_log.then_some((file, inventory))
    });
    let is_past = |it: &Inventory| !is_ahead(it.taken_at.get(), now);
    Ok(backups.max_by_key(|(_, it)| (is_past(it), it.taken_at, it.leaf_count)))
}

/// The size of the node's log, if it begins with the backup. The node is asked again, because its log may have grown.
async fn log_begins_with(
    backup: &Inventory,
    node: RespondingNode<'_>,
    connections: &Connections,
) -> Result<Option<u64>, NodeFailure> {
    let log = NodeLog::fetch(connections, node).await?;
    let is_prefix = log.begins_with(backup.leaf_count, &backup.root).await?;
    Ok(is_prefix.then_some(log.size.get()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_refuses_old_backups_and_those_of_the_future() {
        let accepted = [6_399, 6_400, 10_060, 10_061]
            .map(|saved_at| age_if_recent("it", saved_at, 10_000).is_ok());
        assert_eq!(accepted, [false, true, true, false]);
    }
}

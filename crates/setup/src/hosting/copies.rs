//! Keeps on this computer what the loss of the machines would take: the log, the photographs and the journals.

use std::path::Path;

use admin::auditor::backup::{self, Inventory};
use admin::members::View;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliResult, Exit, Narrator, OrFail, file_io, shell};

use super::Installer;
use super::inspection::Inspection;
use super::server::Server;
use super::ssh::Ssh;
use crate::folder::Folder;

/// Has only verified backups, each with more of the log than those before it.
const BACKUPS: &str = "backups";

const UNVERIFIED_BACKUP: &str = "backup.unverified";

/// These have personal data, so they stay apart from the backups, which may be shared.
const IMAGES: &str = "private/images";
const JOURNALS: &str = "private/journals";

const NEWEST_BACKUP_SCRIPT: &str =
    r#"cat "$(ls /var/lib/tally-backups/tally-*.tar | tail --lines 1)""#;

/// So many photographs are in memory at a time.
const IMAGES_PER_CALL: usize = 32;

/// A piece of a journal begins this long before the last one ended, because clocks differ.
const JOURNAL_OVERLAP_SECONDS: u64 = 60;

struct Backup {
    /// Its path in the election's folder.
    name: String,
    inventory: Inventory,
}

impl<N: Narrator> Installer<'_, N> {
    /// Warns of each copy that fails. Returns a sentence about the backup that a recovery would use.
    /// `save_backup` writes the nodes' log into a new file.
    pub fn fetch_copies(
        &self,
        inspection: &Inspection,
        save_backup: impl FnOnce(&Path) -> CliResult<()>,
        fetch_view: impl FnOnce() -> CliResult<View>,
    ) -> CliResult<String> {
        let folder = self.folder();
        let mut best = best_backup(folder, |it| self.narrator.warn(it));
        let saved = folder
            .remove(UNVERIFIED_BACKUP)
            .and_then(|()| save_backup(&folder.path(UNVERIFIED_BACKUP)))
            .and_then(|()| self.keep_if_better(&mut best));
        let is_saved = self.warn_unless_copied("the nodes' log", saved);
        // Without a majority, the nodes that are left may be behind a backup on a machine.
        let needs_files = !is_saved || !self.has_majority(&fetch_view()?);
        let servers = inspection.servers.iter();
        let mut journal_count = 0_u64;
        for server in servers.filter(|it| !it.is_new()) {
            let (Some(ssh), label) = (server.ssh(), server.label()) else {
                continue;
            };
            if needs_files && self.hosting.watchers.contains(&server.dns_name.text) {
                let fetched = run(ssh, NEWEST_BACKUP_SCRIPT)
                    .and_then(|bytes| folder.write(UNVERIFIED_BACKUP, bytes))
                    .and_then(|()| self.keep_if_better(&mut best));
                self.warn_unless_copied(&format!("the backup of {label}"), fetched);
            }
            if let Some(id) = &server.node_id {
                let images = self.fetch_images(ssh, id);
                self.warn_unless_copied(&format!("a photograph of {label}"), images);
            }
            let journal = self.fetch_journal(ssh, server);
            let is_copied = self.warn_unless_copied(&format!("the journal of {label}"), journal);
            journal_count += u64::from(is_copied);
        }
        folder.remove(UNVERIFIED_BACKUP)?;
        let Some(best) = best else {
            return Ok("✗ This computer has no backup of the log that it can read.".to_owned());
        };
        Ok(format!(
            "The best backup on this computer is {}, with {} leaves. {} has {} of this run, and {}.",
            folder.quoted_path(&best.name),
            best.inventory.leaf_count,
            folder.quoted_path("private"),
            caucus::count_with_noun(journal_count, "journal"),
            caucus::count_with_noun(folder.names_in(IMAGES).len(), "photograph"),
        ))
    }

    fn warn_unless_copied(&self, what: &str, result: CliResult<()>) -> bool {
        let Err(failure) = result else {
            return true;
        };
        let reasons = [vec![failure.what], failure.why].concat().join(": ");
        self.narrator.warn(&format!(
            "{what} was not copied to this computer: {reasons}"
        ));
        false
    }

    fn keep_if_better(&self, best: &mut Option<Backup>) -> CliResult<()> {
        let folder = self.folder();
        let file = folder.path(UNVERIFIED_BACKUP);
        let inventory = backup::verify(&file, Some(self.fingerprint()))?.inventory;
        if best.as_ref().map(|it| it.inventory.rank()) >= Some(inventory.rank()) {
            return Ok(());
        }
        let name = backup::unused_name(&folder.path(BACKUPS), SystemClock::start().unix());
        let name = format!("{BACKUPS}/{name}");
        folder.write(&name, file_io::read(&file)?)?;
        *best = Some(Backup { name, inventory });
        Ok(())
    }

    /// A photograph's name is its hash.
    fn fetch_images(&self, ssh: &Ssh, id: &str) -> CliResult<()> {
        let folder = self.folder();
        let node = shell::quote_word(id);
        let enter_folder = format!("cd /var/lib/tally/{node}/images 2>/dev/null || exit 0");
        let script = format!("{enter_folder}; find . -type f -printf '%f %s\\n'");
        let listing = run(ssh, &script)?;
        let listing = String::from_utf8_lossy(&listing);
        let images = listing.lines().filter_map(|line| {
            let (name, size) = line.split_once(' ')?;
            let is_hash = name.len() == 64 && name.bytes().all(|it| it.is_ascii_hexdigit());
            let is_missing = is_hash && !folder.has(&format!("{IMAGES}/{name}"));
            is_missing.then_some((name, size.parse().ok()?))
        });
        let images: Vec<(&str, usize)> = images.collect();
        for batch in images.chunks(IMAGES_PER_CALL) {
            let names: Vec<&str> = batch.iter().map(|(name, _)| *name).collect();
            let answer = run(ssh, &format!("{enter_folder}; cat {}", names.join(" ")))?;
            let mut rest = answer.as_slice();
            for (name, size) in batch {
                match rest.split_off(..*size) {
                    Some(image) if tlog::sha256(image).to_hex() == *name => {
                        folder.write(&format!("{IMAGES}/{name}"), image)?;
                    }
                    Some(_) | None => self
                        .narrator
                        .warn(&format!("the photograph {name} is damaged on {id}")),
                }
            }
        }
        Ok(())
    }

    /// Each run adds a file that is named by its time, so that no machine can change what was fetched.
    fn fetch_journal(&self, ssh: &Ssh, server: &Server) -> CliResult<()> {
        let folder = self.folder();
        let now = SystemClock::start().unix();
        let journal_folder = format!("{JOURNALS}/{}", server.dns_name.text);
        let times = folder.names_in(&journal_folder).into_iter();
        let last = times
            .filter_map(|it| it.strip_suffix(".log")?.parse::<u64>().ok())
            .max();
        let start_seconds = last.unwrap_or(0).saturating_sub(JOURNAL_OVERLAP_SECONDS);
        let script = format!(
            "journalctl --quiet --utc --output short-iso --since @{start_seconds} --unit 'tally-*' --unit ssh"
        );
        let file = format!("{journal_folder}/{}.log", now.get());
        folder.write(&file, run(ssh, &script)?)
    }
}

/// The last backup that can be read. Warns of each later one, because it may have had more of the log.
fn best_backup(folder: &Folder, warn: impl Fn(&str)) -> Option<Backup> {
    let files = folder.names_in(BACKUPS).into_iter().rev();
    for file in files.filter(|it| it.starts_with("tally-")) {
        let name = format!("{BACKUPS}/{file}");
        match backup::read(&folder.path(&name), None) {
            Ok(inventory) => return Some(Backup { name, inventory }),
            Err(error) => warn(&format!("the backup `{name}` cannot be used: {error}")),
        }
    }
    None
}

fn run(ssh: &Ssh, script: &str) -> CliResult<Vec<u8>> {
    ssh.run(script)
        .or_fail(Exit::Failed, "the machine did not send it")
}

#[cfg(test)]
mod tests {
    use super::*;

    const BACKUP: &str = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/released/data/7db3854a/certified/backup.tar"
    );

    #[test]
    fn best_backup_is_the_last_that_is_not_damaged() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = Folder::at(temporary.path());
        Folder::at(folder.path(BACKUPS)).create().unwrap();
        let whole = std::fs::read(BACKUP).unwrap();
        let cut_off = &whole[..whole.len() / 2];
        folder.write("backups/tally-3.tar", cut_off).unwrap();
        assert!(best_backup(&folder, |_| {}).is_none());
        folder.write("backups/tally-1.tar", &whole).unwrap();
        folder.write("backups/tally-2.tar", &whole).unwrap();
        assert_eq!(
            best_backup(&folder, |_| {}).unwrap().name,
            "backups/tally-2.tar"
        );
    }
}

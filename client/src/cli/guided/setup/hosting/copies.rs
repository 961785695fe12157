//! Keeps on this computer what the loss of the machines would take: the log, the photographs and the journals.

use admin::auditor;
use admin::auditor::backup::{FileRetention, Inventory};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::shell;

use super::Installer;
use super::inspection::Inspection;
use super::server::Server;
use super::ssh::Ssh;
use crate::cli::administrator::backup::{unused_name, verify_file};
use crate::cli::guided::folder::Folder;
use crate::cli::guided::setup::holders::READ_KEY_FILE;
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{CliResult, Exit, OrFail, file_io, warn};

/// Has only verified backups, each with more of the log than those before it. So a recovery takes the last
/// that is not damaged.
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

impl Installer<'_> {
    /// Warns of each copy that fails. Returns a sentence about the backup that a recovery would use.
    pub(super) fn fetch_copies(&self, inspection: &Inspection) -> CliResult<String> {
        let folder = &self.setup.folder;
        let mut best = best_backup(folder);
        let is_saved = warn_unless_copied("the nodes' log", self.save_backup(&mut best));
        // Without a majority, the nodes that are left may be behind a backup on a machine.
        let needs_files = !is_saved || !self.has_majority(&self.cluster.wait_for_view(|_| true)?);
        let servers = inspection.servers.iter();
        let mut journal_count = 0_u64;
        for server in servers.filter(|it| !it.is_new()) {
            let (Some(ssh), label) = (server.ssh(), server.label()) else {
                continue;
            };
            if needs_files && self.hosting.watchers.contains(&server.name.text) {
                let backup = self.fetch_backup(ssh, &mut best);
                warn_unless_copied(&format!("the backup of {label}"), backup);
            }
            if let Some(id) = &server.node_id {
                warn_unless_copied(
                    &format!("a photograph of {label}"),
                    self.fetch_images(ssh, id),
                );
            }
            let journal = self.fetch_journal(ssh, server);
            journal_count += u64::from(warn_unless_copied(
                &format!("the journal of {label}"),
                journal,
            ));
        }
        folder.remove(UNVERIFIED_BACKUP)?;
        let Some(best) = best else {
            return Ok("✗ This computer has no backup of the log that it can read.".to_owned());
        };
        Ok(format!(
            "The best backup on this computer is {}, with {} leaves. {} has {} of this run, and {}.",
            folder.quoted_path(&best.name),
            best.inventory.size,
            folder.quoted_path("private"),
            caucus::counted(journal_count, "journal"),
            caucus::counted(
                folder.list(IMAGES).len().try_into().unwrap_or(u64::MAX),
                "photograph"
            ),
        ))
    }

    fn save_backup(&self, best: &mut Option<Backup>) -> CliResult<()> {
        let folder = &self.setup.folder;
        folder.remove(UNVERIFIED_BACKUP)?;
        let step = self.cluster.step("backup save");
        step.option("--out", folder.path(UNVERIFIED_BACKUP))
            .options(
                "--read-key",
                folder
                    .has(READ_KEY_FILE)
                    .then(|| folder.path(READ_KEY_FILE)),
            )
            .run(self.setup.output)?;
        self.keep_if_better(best)
    }

    fn fetch_backup(&self, ssh: &Ssh, best: &mut Option<Backup>) -> CliResult<()> {
        self.setup
            .folder
            .write(UNVERIFIED_BACKUP, run(ssh, NEWEST_BACKUP_SCRIPT)?)?;
        self.keep_if_better(best)
    }

    fn keep_if_better(&self, best: &mut Option<Backup>) -> CliResult<()> {
        let folder = &self.setup.folder;
        let trust = BundleFlags {
            bundle: None,
            fingerprint: Some(self.cluster.fingerprint),
        };
        let (inventory, _) = verify_file(&folder.path(UNVERIFIED_BACKUP), &trust)?;
        // A recovered log has a later manifest, and may be shorter than the one that it continues.
        let rank = |it: &Inventory| (it.manifest_version, it.size);
        if best.as_ref().map(|it| rank(&it.inventory)) >= Some(rank(&inventory)) {
            return Ok(());
        }
        let name = unused_name(&folder.path(BACKUPS), SystemClock::start().unix());
        let name = format!("{BACKUPS}/{name}");
        folder.write(&name, file_io::read(&folder.path(UNVERIFIED_BACKUP))?)?;
        *best = Some(Backup { name, inventory });
        Ok(())
    }

    /// A photograph's name is its hash.
    fn fetch_images(&self, ssh: &Ssh, id: &str) -> CliResult<()> {
        let folder = &self.setup.folder;
        let cd_command = format!(
            "cd /var/lib/tally/{}/images 2>/dev/null || exit 0",
            shell::word(id)
        );
        let listing = run(
            ssh,
            &format!("{cd_command}; find . -type f -printf '%f %s\\n'"),
        )?;
        let listing = String::from_utf8_lossy(&listing);
        let images = listing.lines().filter_map(|line| {
            let (name, size) = line.split_once(' ')?;
            let is_hash = name.len() == 64 && name.bytes().all(|it| it.is_ascii_hexdigit());
            let is_missing = is_hash && !folder.has(&format!("{IMAGES}/{name}"));
            is_missing.then_some((name, size.parse().ok()?))
        });
        for batch in images
            .collect::<Vec<(&str, usize)>>()
            .chunks(IMAGES_PER_CALL)
        {
            let names: Vec<&str> = batch.iter().map(|(name, _)| *name).collect();
            let answer = run(ssh, &format!("{cd_command}; cat {}", names.join(" ")))?;
            let mut rest = answer.as_slice();
            for (name, size) in batch {
                match rest.split_off(..*size) {
                    Some(image) if tlog::sha256(image).to_hex() == *name => {
                        folder.write(&format!("{IMAGES}/{name}"), image)?;
                    }
                    Some(_) | None => warn(&format!("the photograph {name} is damaged on {id}")),
                }
            }
        }
        Ok(())
    }

    /// Each run adds a file that is named by its time, so that no machine can change what was fetched.
    fn fetch_journal(&self, ssh: &Ssh, server: &Server) -> CliResult<()> {
        let folder = &self.setup.folder;
        let now = SystemClock::start().unix();
        let journal_folder = format!("{JOURNALS}/{}", server.name.text);
        let times = folder.list(&journal_folder).into_iter();
        let last = times
            .filter_map(|it| it.strip_suffix(".log")?.parse::<u64>().ok())
            .max();
        let since = last
            .unwrap_or_default()
            .saturating_sub(JOURNAL_OVERLAP_SECONDS);
        let script = format!(
            "journalctl --quiet --utc --output short-iso --since @{since} --unit 'tally-*' --unit ssh"
        );
        folder.write(
            &format!("{journal_folder}/{}.log", now.get()),
            run(ssh, &script)?,
        )
    }
}

/// The last backup that can be read. Warns of each later one, because it may have had more of the log.
fn best_backup(folder: &Folder) -> Option<Backup> {
    let files = folder.list(BACKUPS).into_iter().rev();
    for file in files.filter(|it| it.starts_with("tally-")) {
        let name = format!("{BACKUPS}/{file}");
        match auditor::backup::read(&folder.path(&name), FileRetention::Discard) {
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

fn warn_unless_copied(what: &str, result: CliResult<()>) -> bool {
    let outcome = result.map_err(|failure| {
        let reasons = [vec![failure.what], failure.why].concat().join(": ");
        warn(&format!(
            "{what} was not copied to this computer: {reasons}"
        ));
    });
    outcome.is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const BACKUP: &str = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../tests/released/data/7db3854a/certified/backup.tar"
    );

    #[test]
    fn best_backup_is_the_last_that_is_not_damaged() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = Folder::at(temporary.path());
        Folder::at(folder.path(BACKUPS)).create().unwrap();
        let whole = std::fs::read(BACKUP).unwrap();
        let cut_off = &whole[..whole.len() / 2];
        folder.write("backups/tally-3.tar", cut_off).unwrap();
        assert!(best_backup(&folder).is_none());
        folder.write("backups/tally-1.tar", &whole).unwrap();
        folder.write("backups/tally-2.tar", &whole).unwrap();
        assert_eq!(best_backup(&folder).unwrap().name, "backups/tally-2.tar");
    }
}

//! Empties the log of a rehearsal, and keeps every printed card valid.

use std::collections::BTreeSet;

use caucus::UnitId;
use cluster_client::disk::{Directory, files_with_extension};
use cluster_client::outbox::Outbox;
use cluster_client::retry::Delivery;
use cluster_client::{CliResult, Client, Exit, Narrator, OrFail, bundle, file_io};
use receipt::leaf::{KeyPurpose, RosterEdit};
use receipt::{Leaf, UnverifiedReceipt};
use setup::folder::Folder;
use tlog::SignedNote;

use super::{DRILL_FOLDER, DRILL_OUTBOX, Rehearsal, SETTINGS_FILE, START_STEP};
use crate::notes::{deliver, no_receipt_failure};
use crate::units::PLAYED_FILE;

/// The amendments, added precincts and new cards in the order of the log, each with its name in the outbox.
pub fn read_acts_to_keep(folder: &Folder) -> CliResult<Vec<(String, Leaf)>> {
    let mut changes = Vec::new();
    for file in folder.names_in("outbox") {
        let Some(name) = file.strip_suffix(".receipt") else {
            continue;
        };
        let path = folder.path("outbox").join(&file);
        let receipt = UnverifiedReceipt::parse(&file_io::read(&path)?).or_unreadable(&path)?;
        let (leaf, _) = Leaf::parse_entry(receipt.entry()).or_unreadable(&path)?;
        if matches!(leaf, Leaf::Amend(_) | Leaf::Enrol(_) | Leaf::Vouchers(_))
            || matches!(&leaf, Leaf::Roster(change) if matches!(change.edit, RosterEdit::Add(_)))
        {
            changes.push((receipt.index(), name.to_owned(), leaf));
        }
    }
    changes.sort_by_key(|(index, ..)| *index);
    let changes = changes.into_iter().map(|(_, name, leaf)| (name, leaf));
    Ok(changes.collect())
}

impl Rehearsal {
    /// The precincts that have got cards since the rehearsal was made.
    pub fn units_with_later_cards(&self) -> CliResult<BTreeSet<UnitId>> {
        let mut units = BTreeSet::new();
        for (_, leaf) in read_acts_to_keep(&self.folder)? {
            if let Leaf::Enrol(enrol) = leaf
                && let KeyPurpose::Slot { unit, .. } = enrol.purpose
            {
                units.insert(unit);
            }
        }
        Ok(units)
    }

    /// Deletes the nodes' data. Of the outbox only the acts on which printed cards depend remain, without their receipts.
    pub(super) fn clear_log(&mut self, narrator: impl Narrator) -> CliResult<()> {
        if self.has_started() {
            let acts = read_acts_to_keep(&self.folder)?.into_iter();
            self.settings.kept_acts = acts.map(|(name, _)| name).collect();
            self.folder.write_toml(SETTINGS_FILE, &self.settings)?;
            narrator
                .say("deleting all reports and decisions; people at headquarters choose a new PIN");
            narrator.say("cards from `tally headquarters cards` work again after `tally headquarters restore --lists FILE`");
        }
        let folder = &self.folder;
        folder.mark_step_undone(START_STEP)?;
        for file in folder.names_in("outbox") {
            let name = file.strip_suffix(".note");
            let is_kept = |name_to_keep: &String| Some(name_to_keep.as_str()) == name;
            if !self.settings.kept_acts.iter().any(is_kept) {
                folder.remove(&format!("outbox/{file}"))?;
            }
        }
        let receipts = files_with_extension(&folder.path("bundle"), "receipt");
        for file in receipts.or_unreadable(folder.root())? {
            std::fs::remove_file(&file).or_unwritable(&file)?;
        }
        for node in self.settings.ports.node_plans() {
            folder.remove(&format!("nodes/{}/data", node.id))?;
        }
        folder.remove(DRILL_FOLDER)?;
        folder.remove(&format!("chairs/{PLAYED_FILE}"))?;
        folder.remove(DRILL_OUTBOX)
    }

    /// Sends the acts that [`Self::clear_log`] has kept to the new log.
    pub(super) async fn resend_kept_acts(
        &self,
        narrator: impl Narrator,
        client: &Client,
    ) -> CliResult<()> {
        const FAILED: &str = "the changes from before the reset were not kept";
        if self.settings.kept_acts.is_empty() {
            return Ok(());
        }
        narrator.say("keeping amendments, added precincts and replacement cards");
        let path = &self.folder.path("outbox");
        let outbox = Outbox::new(Directory::open(path).or_unwritable(path)?);
        let entries = outbox.list().or_unreadable(path)?;
        for name in &self.settings.kept_acts {
            let Some(entry) = entries.iter().find(|it| it.name.as_str() == name) else {
                continue;
            };
            let note = SignedNote::parse(&entry.note).or_unreadable(path)?;
            match deliver(client, &outbox, &entry.name, &note).await? {
                Delivery::Receipted(_) => {}
                Delivery::Refused { .. } => narrator.warn(&format!(
                    "the nodes refused `{name}`; `tally outbox list` says why"
                )),
                Delivery::NoReceiptYet(status) => return Err(no_receipt_failure(FAILED, &status)),
            }
        }
        let fetched = bundle::fetch(client.connections(), self.fingerprint()).await;
        let (bundle, _) = fetched.or_fail(Exit::NoAnswer, FAILED)?;
        let path = &self.folder.path("bundle");
        bundle::write_folder(&bundle, path).or_unwritable(path)
    }
}

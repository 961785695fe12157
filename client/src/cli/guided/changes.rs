//! The changes that people made to a rehearsal's election while it ran. They outlive a reset, and pass on to the live
//! election. They are read from the rehearsal's outbox, so its nodes need not run.

use std::collections::BTreeSet;

use caucus::{ElectionRules, Roster, UnitId};
use receipt::leaf::KeyPurpose;
use receipt::{Leaf, UnverifiedReceipt};

use super::folder::Folder;
use crate::cli::shared::roster_changes::{added_unit, added_units};
use crate::cli::shared::{CliError, CliResult, OrFail, Output, file_io, trust};

/// The amendments, added precincts and new cards in the order of the log, each with its name in the outbox.
pub(super) fn read_acts_to_keep(folder: &Folder) -> CliResult<Vec<(String, Leaf)>> {
    let mut changes = Vec::new();
    for file in folder.list("outbox") {
        let Some(name) = file.strip_suffix(".receipt") else {
            continue;
        };
        let path = folder.path("outbox").join(&file);
        let receipt = UnverifiedReceipt::parse(&file_io::read(&path)?).or_unreadable(&path)?;
        let (leaf, _) = Leaf::parse_entry(receipt.entry()).or_unreadable(&path)?;
        if matches!(leaf, Leaf::Amend(_) | Leaf::Enrol(_) | Leaf::Vouchers(_))
            || added_unit(&leaf).is_some()
        {
            changes.push((receipt.index(), name.to_owned(), leaf));
        }
    }
    changes.sort_by_key(|(index, ..)| *index);
    let changes = changes.into_iter().map(|(_, name, leaf)| (name, leaf));
    Ok(changes.collect())
}

/// The precincts that have got cards since the rehearsal was made.
pub(super) fn units_with_later_cards(folder: &Folder) -> CliResult<BTreeSet<UnitId>> {
    let mut units = BTreeSet::new();
    for (_, leaf) in read_acts_to_keep(folder)? {
        if let Leaf::Enrol(enrol) = leaf
            && let KeyPurpose::Slot { unit, .. } = enrol.purpose
        {
            units.insert(unit);
        }
    }
    Ok(units)
}

/// A rehearsal's roster and rules with its amendments and added precincts.
pub(super) fn roster_and_rules(
    output: Output,
    folder: &Folder,
) -> CliResult<(Roster, ElectionRules)> {
    let election = trust::open_at(&folder.path("bundle"), None)?.election;
    let roster = election.latest().roster();
    let rules = election.latest().rules();
    let changes = read_acts_to_keep(folder)?;
    let added = added_units(changes.iter().map(|(_, leaf)| leaf));
    for unit in &added {
        output.say(&format!(
            "the precinct {} ({}) was added in the rehearsal, and is kept",
            unit.name, unit.id
        ));
    }
    let units = roster.units().chain(&added).cloned();
    let roster = Roster::new(roster.sections().cloned(), units)
        .map_err(|why| CliError::usage("the rehearsal's roster cannot be used").why(why))?;
    Ok((roster, rules.clone()))
}

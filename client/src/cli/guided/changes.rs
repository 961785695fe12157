//! The changes that people made to a rehearsal's election while it ran. They outlive a reset, and pass on to the live
//! election. They are read from the rehearsal's outbox, so its nodes need not run.

use caucus::{ElectionRules, Roster};
use rehearsal::local::read_acts_to_keep;

use super::folder::Folder;
use crate::cli::shared::roster_changes::added_units;
use crate::cli::shared::{CliError, CliResult, Output, trust};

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

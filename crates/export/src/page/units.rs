//! The units that the results page counts.

use caucus::{Roster, Standing};
use ledger::{Fault, Release, Tables, UnitSummary, View};

/// All units but the canary.
pub(super) fn summaries<'r, T: Tables>(
    view: &View<'_, T>,
    roster: &'r Roster,
) -> Result<Vec<UnitSummary<'r>>, Fault> {
    let mut units = view.unit_summaries(roster)?;
    units.retain(|summary| !summary.unit.id.is_canary());
    Ok(units)
}

pub(super) fn is_published(unit: &UnitSummary<'_>) -> bool {
    unit.standing != Standing::Silent && unit.release == Release::Released
}

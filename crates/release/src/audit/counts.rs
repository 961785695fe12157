//! Counts over all units: awards that the rules reproduce, and equivalents that are exact.

use std::collections::BTreeMap;

use caucus::{
    Alignments, FindingCode, Kind, People, Roster, Rules, Totals, UnitId, delegates_to_elect,
    permitted, unit_sdes,
};

use crate::sheets::Sheets;
use crate::snapshot::Snapshot;

/// How many out of how many.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, derive_more::Display)]
#[display("{are} of {of}")]
pub struct Part {
    /// How many meet the condition.
    pub are: u64,
    /// How many there are.
    pub of: u64,
}

impl Part {
    fn count(&mut self, is_match: bool) {
        self.of = self.of.saturating_add(1);
        self.are = self.are.saturating_add(u64::from(is_match));
    }

    /// The share in percent with two decimals, rounded half up. None if `of` is 0.
    pub fn percent(self) -> Option<String> {
        caucus::percent(self.are, self.of, 2)
    }
}

/// How well the rules reproduce the published awards.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Reproduction {
    /// Precincts with groups and without contradictions in totals, alignments or sums of delegates.
    pub clean: Part,
    /// Precincts with both alignments. A single delegate must have gone to a largest group.
    pub all: Part,
}

/// How many units with awards have exactly the published equivalents, to four decimals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Worth {
    /// Precincts.
    pub precincts: Part,
    /// Satellites.
    pub satellites: Part,
}

/// A precinct with any of these findings is not clean.
const UNCLEAN: [FindingCode; 7] = [
    FindingCode::FinalAboveFirst,
    FindingCode::ViableLostVotes,
    FindingCode::ViableToZero,
    FindingCode::ColumnSwap,
    FindingCode::NoViableGroup,
    FindingCode::OverAwarded,
    FindingCode::UnderAwarded,
];

pub(super) fn reproduction(
    rules: &Rules,
    roster: &Roster,
    sheets: &Sheets,
    codes_by_unit: &BTreeMap<&UnitId, Vec<FindingCode>>,
) -> Reproduction {
    let mut reproduction = Reproduction::default();
    for (id, sheet) in &sheets.units {
        let Some(unit) = roster.unit(id) else {
            continue;
        };
        let alignments = Alignments::of(rules, sheet);
        let is_nonzero = |total| total > People::ZERO;
        let both = is_nonzero(alignments.first.total()) && is_nonzero(alignments.last.total());
        match unit.kind {
            Kind::Precinct { .. } if both => {}
            Kind::Precinct { .. } | Kind::Satellite { .. } => continue,
        }
        let codes = codes_by_unit.get(id).map_or(&[][..], Vec::as_slice);
        let reproduced = permitted(rules, unit, sheet, &alignments.reported)
            && !codes.contains(&FindingCode::SingleDelegateNotTop);
        reproduction.all.count(reproduced);
        let has_groups = delegates_to_elect(rules, unit, alignments.attendees).get() > 1;
        if has_groups && UNCLEAN.iter().all(|code| !codes.contains(code)) {
            reproduction.clean.count(reproduced);
        }
    }
    reproduction
}

pub(super) fn worth(
    rules: &Rules,
    roster: &Roster,
    snapshot: &Snapshot,
    sheets: &Sheets,
    totals: &Totals,
) -> Worth {
    let mut worth = Worth::default();
    for (id, sheet) in &sheets.units {
        let (Some(unit), Some(published)) = (roster.unit(id), snapshot.units.get(id)) else {
            continue;
        };
        if sheet.total(rules.form().result()) == 0 {
            continue;
        }
        let sdes = unit_sdes(unit, sheet, totals, roster, rules);
        let exact = published.cells.iter().all(|(group, cell)| {
            let computed = sdes.get(group).map(|sde| sde.decimal(4));
            computed == Some(cell.sde.to_string())
        });
        match unit.kind {
            Kind::Precinct { .. } => worth.precincts.count(exact),
            Kind::Satellite { .. } => worth.satellites.count(exact),
        }
    }
    worth
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_a_percentage_with_two_decimals() {
        let percent = |are, of| Part { are, of }.percent();
        assert_eq!(percent(1150, 1154).as_deref(), Some("99.65"));
        assert_eq!(percent(1364, 1421).as_deref(), Some("95.99"));
        assert_eq!(percent(1546, 1676).as_deref(), Some("92.24"));
        assert_eq!(percent(1, 1).as_deref(), Some("100.00"));
        assert_eq!(percent(0, 0), None);
    }
}

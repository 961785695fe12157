//! Counts over all units: awards that the rules reproduce, and equivalents that are exact.

use std::collections::BTreeSet;

use caucus::{
    Alignments, FindingCode, People, Totals, UnitKind, delegates_to_elect, is_award_permitted,
    unit_sdes,
};

use super::findings::{FindingsByCode, SnapshotChecks};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, derive_more::Display)]
#[display("{matching} of {total}")]
pub struct MatchRate {
    pub matching: u64,
    pub total: u64,
}

impl MatchRate {
    fn record(&mut self, is_match: bool) {
        self.total = self.total.saturating_add(1);
        self.matching = self.matching.saturating_add(u64::from(is_match));
    }

    /// The share in percent with two decimals, rounded half up. None if `total` is 0.
    pub fn percent(self) -> Option<String> {
        caucus::percent(self.matching, self.total, 2)
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ReproducedAwards {
    /// Precincts with groups and without contradictions in totals, alignments or sums of delegates.
    pub consistent_precincts: MatchRate,
    /// Precincts with both alignments. A single delegate must have gone to a largest group.
    pub all_precincts: MatchRate,
}

/// How many units with awards have exactly the published equivalents, to four decimals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ExactSdes {
    pub precincts: MatchRate,
    pub satellites: MatchRate,
}

/// A precinct with any of these findings is not clean.
const UNCLEAN_CODES: [FindingCode; 7] = [
    FindingCode::FinalAboveFirst,
    FindingCode::ViableLostVotes,
    FindingCode::ViableToZero,
    FindingCode::ColumnSwap,
    FindingCode::NoViableGroup,
    FindingCode::OverAwarded,
    FindingCode::UnderAwarded,
];

impl SnapshotChecks<'_> {
    pub(super) fn reproduced_awards(self, findings: &FindingsByCode) -> ReproducedAwards {
        let rules = self.rules;
        let located_findings = findings.values().flatten();
        let unit_codes =
            located_findings.filter_map(|it| Some((it.subject.unit()?, it.finding.code)));
        let unit_codes: BTreeSet<_> = unit_codes.collect();
        let mut reproduction = ReproducedAwards::default();
        for (unit, _, sheet) in self.units() {
            let alignments = Alignments::of(rules, sheet);
            let has_both = alignments.first.total().min(alignments.last.total()) > People::ZERO;
            if !has_both || !matches!(unit.kind, UnitKind::Precinct { .. }) {
                continue;
            }
            let has_code = |code| unit_codes.contains(&(&unit.id, code));
            let is_reproduced =
                is_award_permitted(rules, unit, sheet, &alignments.reported_delegates)
                    && !has_code(FindingCode::SingleDelegateNotTop);
            reproduction.all_precincts.record(is_reproduced);
            let elects_several = delegates_to_elect(rules, unit, alignments.attendees).get() > 1;
            if elects_several && !UNCLEAN_CODES.into_iter().any(has_code) {
                reproduction.consistent_precincts.record(is_reproduced);
            }
        }
        reproduction
    }

    pub(super) fn exact_sdes(self, totals: &Totals) -> ExactSdes {
        let mut exact_sdes = ExactSdes::default();
        for (unit, published_unit, sheet) in self.units() {
            if sheet.total(self.rules.form().result_sum()) == 0 {
                continue;
            }
            let sdes = unit_sdes(unit, sheet, totals, self.roster, self.rules);
            let is_exact = published_unit.cells.iter().all(|(group, cell)| {
                let computed_sde = sdes.get(group).map(|sde| sde.decimal(4));
                computed_sde == Some(cell.sde.to_string())
            });
            match unit.kind {
                UnitKind::Precinct { .. } => exact_sdes.precincts.record(is_exact),
                UnitKind::Satellite { .. } => exact_sdes.satellites.record(is_exact),
            }
        }
        exact_sdes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_a_percentage_with_two_decimals() {
        let percent = |matching, total| MatchRate { matching, total }.percent();
        assert_eq!(percent(1150, 1154).as_deref(), Some("99.65"));
        assert_eq!(percent(1364, 1421).as_deref(), Some("95.99"));
        assert_eq!(percent(1546, 1676).as_deref(), Some("92.24"));
        assert_eq!(percent(1, 1).as_deref(), Some("100.00"));
        assert_eq!(percent(0, 0), None);
    }
}

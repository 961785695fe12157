//! The sheets that must not decide an outcome until reviewers have accepted them: those that contradict themselves, and
//! those with more ballots than voters in a contest whose threshold counts ballots.

use alloc::vec::Vec;

use caucus::{FindingCode, Unit};
use receipt::leaf::{Decision, Leaf};
use tlog::LeafIndex;

use super::View;
use super::contest::contest_cells;
use crate::correction::unchanged_contest_errors;
use crate::outcome::Head;
use crate::rows::history::{UnitChange, UnitEvent};
use crate::tables::{Fault, Tables};
use crate::{rows, second_entry};

impl<T: Tables> View<'_, T> {
    /// Whether a unit's current figures in this view's contest are in doubt.
    pub fn is_in_doubt(&self, unit: &Unit) -> Result<bool, Fault> {
        let status = self.shared_status(&unit.id)?;
        let Some(head) = status.head() else {
            return Ok(false);
        };
        let has_impossible_finding = status.review_codes.iter().any(|code| code.is_impossible());
        let end = LeafIndex::new(u64::MAX);
        Ok(has_impossible_finding && self.has_open_contradiction(unit)?
            || self.has_too_many_ballots(unit, &head, end)?)
    }

    /// As [`Self::is_in_doubt`], just before the leaf `end`, when the unit had this head.
    pub(super) fn was_in_doubt(
        &self,
        unit: &Unit,
        head: &Head,
        end: LeafIndex,
    ) -> Result<bool, Fault> {
        let rules = rows::rules(self.tables)?.zip(self.shared_rules()?);
        let Some(((whole_rules, contest_rules), sheet)) = rules.zip(self.figures_of(head)?) else {
            return Ok(false);
        };
        let mut findings = caucus::findings(unit, &whole_rules, &sheet);
        findings.retain(|it| {
            let is_in_contest =
                contest_cells(&it.cells, &contest_rules).is_some_and(|cells| !cells.is_empty());
            it.code.is_impossible() && (is_in_contest || self.contest.is_none())
        });
        if !findings.is_empty() {
            let accepted_findings = self.accepted_codes(unit, head, end)?;
            findings.retain(|it| !accepted_findings.contains(&it.code));
        }
        Ok(!findings.is_empty() && self.includes_unit(unit)?
            || self.has_too_many_ballots(unit, head, end)?)
    }

    /// No finding says so, and therefore the acceptance of any finding settles it.
    fn has_too_many_ballots(
        &self,
        unit: &Unit,
        head: &Head,
        end: LeafIndex,
    ) -> Result<bool, Fault> {
        let rules = self.contest_rules()?;
        let Some(rules) = rules.filter(|it| it.threshold_counts_ballots()) else {
            return Ok(false);
        };
        let sheet = self.figures_of(head)?.and_then(|it| it.of_contest(&rules));
        let has_too_many = sheet.is_some_and(|it| rules.has_more_ballots_than_voters(unit, &it));
        Ok(has_too_many && self.accepted_codes(unit, head, end)?.is_empty())
    }

    /// The findings of a head that reviewers had accepted before `end`, with keys that were not yet known to be stolen.
    /// An acceptance may be older than a correction.
    fn accepted_codes(
        &self,
        unit: &Unit,
        head: &Head,
        end: LeafIndex,
    ) -> Result<Vec<FindingCode>, Fault> {
        let mut codes = Vec::new();
        let mut report_hash = head.hash;
        // The codes that have outlasted each correction since `report_hash`.
        let mut lasting_findings: Vec<Vec<FindingCode>> = Vec::new();
        for index in rows::unit_trail(self.tables, &unit.id)?.into_iter().rev() {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            if let Leaf::Review(review) = &*leaf
                && (review.of, &review.decision) == (report_hash, &Decision::Accept)
                && index < end
                && self
                    .theft_revocation_of_leaf(index)?
                    .is_none_or(|it| it >= end)
            {
                let names = review.findings.iter();
                let accepted = names.filter_map(|it| FindingCode::parse(it.as_str()));
                let lasts =
                    |code: &FindingCode| lasting_findings.iter().all(|it| it.contains(code));
                codes.extend(accepted.filter(lasts));
            }
            if let Leaf::CellCorrection(correction) = &*leaf
                && rows::LEAF_BY_HASH.get(self.tables, &report_hash)? == Some(index)
                && let Some(rules) = rows::rules(self.tables)?
            {
                let unit_rules = rules.of_unit(unit);
                lasting_findings.push(unchanged_contest_errors(unit, unit_rules, correction));
                report_hash = correction.of;
            }
        }
        Ok(codes)
    }

    /// The first leaf that revoked a key of this leaf as stolen.
    pub(super) fn theft_revocation_of_leaf(
        &self,
        leaf: LeafIndex,
    ) -> Result<Option<LeafIndex>, Fault> {
        let mut revocations = Vec::new();
        for key in second_entry::signers_of_leaf(self.tables, leaf)? {
            revocations.extend(second_entry::last_theft_revocation(self.tables, [&key])?);
        }
        Ok(revocations.into_iter().min())
    }
}

/// Whether a leaf may have put a unit in doubt, or ended the doubt.
pub(super) fn may_change_doubt(change: &UnitChange) -> bool {
    let events = [UnitEvent::Accepted, UnitEvent::Doubted, UnitEvent::Joined];
    change.before.head != change.after.head || events.iter().any(|it| change.events.contains(it))
}

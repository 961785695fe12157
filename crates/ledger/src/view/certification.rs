//! The certification of results by two publishers, and whether the results have changed since.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{EditSubject, UnitId};
use receipt::Leaf;
use receipt::leaf::{Scope, TotalsRef};
use tlog::{LeafIndex, UnixSeconds};

use super::{View, doubtful_sheets};
use crate::certification;
use crate::outcome::Head;
use crate::rows::history::UnitEvent;
use crate::rows::{self, RecordSet};
use crate::tables::{Fault, Tables};

/// A certification of the results by two publishers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Certification {
    /// The leaf that they signed.
    pub leaf: LeafIndex,
    /// The time of signing, as they state it.
    pub signed_at: UnixSeconds,
    pub totals_leaf: LeafIndex,
    /// Whether a precinct's figures differ from those in these totals, or the roster, a name, the title, the
    /// withdrawals or an outcome have changed since the certification. The test line changes nothing.
    pub has_changed_since: bool,
}

impl<T: Tables> View<'_, T> {
    /// The latest certification. `None` before two publishers have signed one, and if it [has ended](Self::revoked_certification).
    pub fn certification(&self) -> Result<Option<Certification>, Fault> {
        let Some((leaf, signed_at, totals)) = certification::newest(self.tables)? else {
            return Ok(None);
        };
        if self.theft_revocation_of_leaf(leaf)?.is_some() {
            return Ok(None);
        }
        let is_corrected = self.have_names_changed(leaf)?
            || self.have_units_changed(totals, leaf)?
            || self.has_outcome_changed(totals, leaf)?;
        Ok(Some(Certification {
            leaf,
            signed_at,
            totals_leaf: totals,
            has_changed_since: is_corrected,
        }))
    }

    /// The leaf of the latest certification, if one of its keys was revoked as stolen. It then certifies nothing.
    pub fn revoked_certification(&self) -> Result<Option<LeafIndex>, Fault> {
        let Some((leaf, ..)) = certification::newest(self.tables)? else {
            return Ok(None);
        };
        Ok(self.theft_revocation_of_leaf(leaf)?.map(|_| leaf))
    }

    /// Whether this leaf is a certification, even if a later one replaces it.
    pub fn is_certification(&self, leaf: LeafIndex) -> Result<bool, Fault> {
        Ok(certification::read_certification(self.tables, leaf)?.is_some())
    }

    /// Whether the same figures give another outcome than at the certification `leaf`. That happens if a sheet that
    /// cannot be right was accepted since, or has lost its acceptance.
    fn has_outcome_changed(&self, totals: LeafIndex, leaf: LeafIndex) -> Result<bool, Fault> {
        let mut old_reports = BTreeMap::new();
        for index in (leaf.get()..self.tree_size()?.get()).map(LeafIndex::new) {
            for change in self.unit_changes(index)? {
                if doubtful_sheets::may_change_doubt(&change) {
                    old_reports.entry(change.unit).or_insert(change.before.head);
                }
            }
        }
        let whole_view = self.of_contest(None);
        let roster = whole_view.shared_roster()?;
        let precincts = roster.iter().flat_map(|roster| {
            let units = old_reports.iter();
            let units = units.filter_map(|(id, head)| Some((roster.unit(id)?, (*head)?)));
            units.filter(|(unit, _)| !roster.is_test_line(unit))
        });
        for (unit, head) in precincts {
            for contest in whole_view.contest_views()? {
                if contest.was_in_doubt(unit, &head, leaf)? == contest.is_in_doubt(unit)? {
                    continue;
                }
                let Some(mut scenario) = contest.scenario()? else {
                    continue;
                };
                let winners = scenario.winners();
                contest.rewind_to(&mut scenario, totals, leaf)?;
                if scenario.winners() != winners {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Whether two publishers have signed a certification. Unlike [`Self::certification`], this reads no later leaf.
    pub fn has_certification(&self) -> Result<bool, Fault> {
        Ok(certification::newest(self.tables)?.is_some())
    }

    /// The units whose current figures began to count after the night was first closed, also by a review.
    pub fn late_units(&self) -> Result<Vec<UnitId>, Fault> {
        let mut units = Vec::new();
        if let Some(close) = rows::FIRST_CLOSE.get(self.tables)? {
            for (unit, status) in rows::STATUSES.all(self.tables)? {
                if status.head.as_ref().is_some_and(|it| it.leaf.index > close) {
                    units.push(unit);
                }
            }
        }
        Ok(units)
    }

    /// The units whose first report has come after a certification with safeguards, and that reviewers have not counted
    /// since. They have no head, so they are not under review.
    pub fn units_after_certification(&self) -> Result<Vec<UnitId>, Fault> {
        let mut units = Vec::new();
        if !self.has_safeguards()? || !self.has_certification()? {
            return Ok(units);
        }
        for ((records, leaf), _) in rows::OTHER_RECORDS.all(self.tables)? {
            if let RecordSet::Rivals(unit) = records
                && units.last() != Some(&unit)
                && self.head(&unit)?.is_none()
                && rows::UNITS.has(self.tables, &unit)?
                && (rows::RECOUNTS.with_prefix(self.tables, &unit)?.last())
                    .is_none_or(|(recount_leaf, _)| *recount_leaf < leaf)
            {
                units.push(unit);
            }
        }
        Ok(units)
    }

    /// The newest totals in the log. They follow the newest publish, hold or close.
    pub fn newest_totals(&self) -> Result<Option<TotalsRef>, Fault> {
        let mut gates = rows::GATES.all(self.tables)?;
        // A recovery can set this gate too, and derives no totals.
        gates.retain(|(scope, _)| *scope != Scope::All);
        let mut newest = gates.into_iter().map(|(_, row)| row.leaf).max();
        for leaf in rows::trail(self.tables, &Scope::All)?.into_iter().rev() {
            if let Leaf::Close(_) | Leaf::Publish(_) | Leaf::Hold(_) =
                *rows::parsed_leaf(self.tables, leaf)?
            {
                newest = newest.max(Some(leaf));
                break;
            }
        }
        let Some(index) = newest.map(|act| LeafIndex::new(act.get().saturating_add(1))) else {
            return Ok(None);
        };
        let hash = self.leaf(index)?.map(|entry| tlog::leaf_hash(&entry));
        Ok(hash.map(|hash| TotalsRef { index, hash }))
    }

    /// Whether the log has these totals, and no precinct's figures have changed since. With safeguards the roster, the
    /// names and the withdrawals must be unchanged too.
    pub fn are_totals_current(&self, totals: &TotalsRef) -> Result<bool, Fault> {
        let end = rows::next_index(self.tables)?;
        let cutoff = if self.has_safeguards()? {
            totals.index
        } else {
            end
        };
        Ok(certification::has_totals(self.tables, totals, end)?
            && !self.have_names_changed(cutoff)?
            && !self.have_units_changed(totals.index, cutoff)?)
    }

    /// Whether a precinct's figures differ from those at the leaf `totals`, or the roster has changed after `cutoff`.
    /// It reads one row for each later leaf.
    fn have_units_changed(&self, totals: LeafIndex, cutoff: LeafIndex) -> Result<bool, Fault> {
        use UnitEvent::{Added, Closed, Joined, Merged};
        let Some(roster) = self.of_contest(None).shared_roster()? else {
            return Ok(true);
        };
        let mut old_reports = BTreeMap::new();
        for index in (totals.get()..self.tree_size()?.get()).map(LeafIndex::new) {
            for change in self.unit_changes(index)? {
                let mut events = change.events.iter();
                if index > cutoff && events.any(|it| matches!(it, Added | Closed | Merged | Joined))
                {
                    return Ok(true);
                }
                old_reports.entry(change.unit).or_insert(change.before.head);
            }
        }
        // A first sheet of zeros changes no figure. A canary may send one for any unit that is worth nothing.
        let figures = |head: Option<Head>| -> Result<_, Fault> {
            Ok(self.figures_of_optional(head)?.filter(|it| !it.is_zero()))
        };
        for (id, old_report) in old_reports {
            let current_report = match roster.unit(&id) {
                Some(unit) if roster.is_test_line(unit) => continue,
                Some(_) => self.head(&id)?,
                None => None,
            };
            if old_report != current_report && figures(old_report)? != figures(current_report)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a candidate has withdrawn or was added, or a name or the title has changed, after the leaf `cutoff`.
    fn have_names_changed(&self, cutoff: LeafIndex) -> Result<bool, Fault> {
        let withdrawals = self.withdrawals()?;
        let amendments = self.amendments()?;
        let later_amendments = amendments.iter().filter(|it| it.leaf.index > cutoff);
        let mut edits = later_amendments.flat_map(|it| &it.edits);
        Ok(withdrawals.iter().any(|(_, leaf)| *leaf > cutoff)
            || edits.any(|it| *it.edit.subject() != EditSubject::Telephone))
    }
}

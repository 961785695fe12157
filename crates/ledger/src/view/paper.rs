//! How a unit's current figures relate to its signed paper sheet. The state is derived and stored nowhere, so logs of
//! earlier releases have it too.
//!
//! A *paper record* is a second entry or a report with `channel paper`. A recanvass is none, because desks sign one for
//! every correction. Voided and replaced reports do not count, nor do the records of stolen keys.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{ElectionRules, FindingCode, Unit, UnitId, Worksheet};
use receipt::leaf::{Channel, KeyReference, Leaf};
use tlog::LeafIndex;

use super::View;
use crate::outcome::LeafRef;
use crate::rows::{self, Signer, StatusRow};
use crate::second_entry;
use crate::tables::{Fault, Tables};

caucus::words! {
    /// The state of a unit's paper. If several fit, the first applies.
    pub PaperState {
        /// A paper record differs from the current figures, and no reviewer has decided.
        Differs "differs",
        /// A paper record differs, and reviewers have accepted or corrected these figures since. If another paper record had agreed
        /// with them by then, the sheet was only mistyped, and the state is `Agrees`.
        Overruled "overruled",
        /// A complete paper record equals the current figures.
        Agrees "agrees",
        /// There is a paper record and no current report.
        OnlyPaper "only-paper",
        /// A complete record from a photograph equals the current figures.
        Photograph "photograph",
        /// None of these.
        Missing "missing",
    }
}

impl PaperState {
    /// Whether the figures were compared with paper, and nothing is left to decide about it.
    pub const fn is_checked(self) -> bool {
        match self {
            Self::Agrees | Self::Overruled => true,
            Self::Differs | Self::OnlyPaper | Self::Photograph | Self::Missing => false,
        }
    }
}

/// The state of a unit's paper, and the leaves behind it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PaperCheck {
    pub state: PaperState,
    /// The newest record that gives this state. `None` if the paper is missing.
    pub record_leaf: Option<LeafIndex>,
    /// The review that accepted the current figures against that record.
    pub overruled_by: Option<LeafIndex>,
}

/// How one record relates to the current figures.
enum Comparison {
    NoReport,
    Equal,
    /// Its cells are equal, but too few.
    Incomplete,
    /// With the finding that this raises.
    Differs(FindingCode),
}

impl<T: Tables> View<'_, T> {
    pub fn paper_check(&self, unit: &Unit) -> Result<PaperCheck, Fault> {
        let mut paper = PaperCheck {
            state: PaperState::Missing,
            record_leaf: None,
            overruled_by: None,
        };
        let Some(rules) = rows::rules(self.tables)? else {
            return Ok(paper);
        };
        let status = self.shared_status(&unit.id)?;
        let records = self.trusted_records(unit, &status)?;
        if records.is_empty() {
            return Ok(paper);
        }
        let head = status.head.as_ref();
        let figures = head.map(|head| rows::head_figures(self.tables, head));
        let figures = figures.transpose()?;
        let mut comparisons = Vec::new();
        for index in records {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            comparisons.push((index, compare(&leaf, figures.as_ref(), unit, &rules)));
        }
        let agreed_before_review = |(index, it): &(LeafIndex, _)| {
            matches!(it, Some((Channel::Paper, Comparison::Equal)))
                && Some(*index) < status.acceptance_leaf
        };
        let is_mistyped = comparisons.iter().any(agreed_before_review);
        for (index, comparison) in comparisons.into_iter().rev() {
            let (state, overruled_by) = match comparison {
                Some((Channel::Paper, Comparison::Differs(code))) => {
                    let leaf = rows::parsed_leaf(self.tables, index)?;
                    let correction =
                        self.overruling_correction(&unit.id, (index, &leaf), figures.as_ref())?;
                    match self.acceptance_after(&status, code, index)?.or(correction) {
                        Some(_) if is_mistyped => continue,
                        Some(review) => (PaperState::Overruled, Some(review)),
                        None => (PaperState::Differs, None),
                    }
                }
                Some((Channel::Paper, Comparison::Equal)) => (PaperState::Agrees, None),
                Some((Channel::Paper, Comparison::NoReport)) => (PaperState::OnlyPaper, None),
                Some((Channel::Photo, Comparison::Equal)) => (PaperState::Photograph, None),
                Some(_) | None => continue,
            };
            if state < paper.state {
                paper = PaperCheck {
                    state,
                    record_leaf: Some(index),
                    overruled_by,
                };
            }
        }
        Ok(paper)
    }

    /// The leaves of the current figures, the rivals and the second entries, ascending. It leaves out those of stolen
    /// keys, and those that come from neither paper nor a photograph.
    fn trusted_records(&self, unit: &Unit, status: &StatusRow) -> Result<Vec<LeafIndex>, Fault> {
        let keys = |signers: &[Signer]| second_entry::keys_of(signers).cloned().collect();
        let mut keys_by_leaf = self.newest_sheet_entries(&unit.id)?;
        if let Some(head) = &status.head {
            // Most heads are a chair's own report. Its hash is at hand, so leaving it out here saves reads.
            let leaf = LeafRef::new(head.leaf.index, head.leaf.hash);
            if head.figures_leaf != leaf.index
                || is_from_sheet(&*rows::parsed_leaf_by_ref(self.tables, &leaf)?)
            {
                let entry = keys_by_leaf.entry(head.figures_leaf);
                entry.or_insert_with(|| keys(&head.signers));
            }
        }
        for (index, rival) in rows::rivals(self.tables, &unit.id)? {
            keys_by_leaf.insert(index, keys(&rival.signers));
        }
        let mut trusted_records = Vec::new();
        for (index, keys) in keys_by_leaf {
            if is_from_sheet(&*rows::parsed_leaf(self.tables, index)?)
                && second_entry::last_theft_revocation(self.tables, &keys)?.is_none()
            {
                trusted_records.push(index);
            }
        }
        Ok(trusted_records)
    }

    /// Each signer's newest second entry from paper and from a photograph. They come from the trail, because the rows
    /// keep one entry for each signer, and a photograph that she types later must not hide her paper.
    fn newest_sheet_entries(
        &self,
        unit: &UnitId,
    ) -> Result<BTreeMap<LeafIndex, Vec<KeyReference>>, Fault> {
        if rows::ATTESTS.with_prefix(self.tables, unit)?.is_empty() {
            return Ok(BTreeMap::new());
        }
        let mut newest = BTreeMap::new();
        for index in rows::unit_trail(self.tables, unit)? {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            if let Leaf::Attest(attest) = &*leaf
                && attest.unit == *unit
                && is_from_sheet(&leaf)
            {
                let signers = second_entry::signers_of_leaf(self.tables, index)?;
                newest.insert((attest.channel.as_str(), signers), index);
            }
        }
        let entries = newest.into_iter();
        Ok(entries.map(|((_, keys), index)| (index, keys)).collect())
    }

    /// The review that settled `code` after `record` arrived, unless a stolen key signed it.
    pub(super) fn acceptance_after(
        &self,
        status: &StatusRow,
        code: FindingCode,
        record: LeafIndex,
    ) -> Result<Option<LeafIndex>, Fault> {
        let Some(review) = status.settlement_leaf(code).filter(|it| *it > record) else {
            return Ok(None);
        };
        let theft = self.theft_revocation_of_leaf(review)?;
        Ok(theft.is_none().then_some(review))
    }
}

/// Whether a leaf is a report or a second entry from paper or from a photograph.
fn is_from_sheet(leaf: &Leaf) -> bool {
    let is_sheet = |channel: Channel| matches!(channel, Channel::Paper | Channel::Photo);
    matches!(leaf, Leaf::Submission(it) if it.channel.is_some_and(is_sheet))
        || matches!(leaf, Leaf::Attest(it) if is_sheet(it.channel))
}

/// The channel of a record, and how it relates to the current figures. `None` for a leaf without a channel.
fn compare(
    leaf: &Leaf,
    current: Option<&Worksheet>,
    unit: &Unit,
    rules: &ElectionRules,
) -> Option<(Channel, Comparison)> {
    if let Leaf::Submission(report) = leaf {
        let comparison = match current {
            None => Comparison::NoReport,
            Some(current) if second_entry::same_cells(&report.figures.worksheet, current) => {
                Comparison::Equal
            }
            Some(_) => Comparison::Differs(FindingCode::RivalDiffers),
        };
        return Some((report.channel?, comparison));
    }
    let Leaf::Attest(attest) = leaf else {
        return None;
    };
    let comparison = match current {
        None => Comparison::NoReport,
        Some(current) if second_entry::differs_from(&attest.figures, current) => {
            Comparison::Differs(FindingCode::AttestDiffers)
        }
        Some(_) if second_entry::can_confirm(&attest.figures, unit, rules) => Comparison::Equal,
        Some(_) => Comparison::Incomplete,
    };
    Some((attest.channel, comparison))
}

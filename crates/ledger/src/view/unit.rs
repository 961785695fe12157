//! Everything that is recorded about one unit.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use caucus::{AwardByRules, FindingCode, Standing, Unit, UnitId, Worksheet};
use receipt::Leaf;
use receipt::leaf::{KeyReference, YesNo};
use tlog::{LeafHash, LeafIndex};

use super::View;
use super::findings::UnitFinding;
use super::roster_status::RosterStatus;
use crate::outcome::{Head, LeafRef};
use crate::rows::{
    self, HeadOrigin, OtherRecordRow, RecordSet, RecordStanding, RecountKind, Release, Signer,
    StatusRow,
};
use crate::tables::{Fault, Tables};
use crate::{publish_gates, second_entry};

#[derive(Debug, Clone, PartialEq)]
pub struct UnitView {
    /// The unit as it is on the roster in force, or was on it last.
    pub unit: Unit,
    pub roster_status: RosterStatus,
    pub standing: Standing,
    pub marks: BTreeSet<Mark>,
    pub head: Option<Head>,
    pub head_source: Option<HeadSource>,
    /// The head's figures as reported.
    pub worksheet: Option<Worksheet>,
    /// The delegates that the rules give, to compare with the reported ones.
    pub recomputed_award: Option<AwardByRules>,
    /// Why it is under review, ascending.
    pub review_codes: Vec<FindingCode>,
    pub findings: Vec<UnitFinding>,
    /// Leaves of other signers whose compared cells equal the head's, ascending.
    pub confirmations: Vec<LeafIndex>,
    /// The last review that settled a finding of this head and still counts.
    pub acceptance_leaf: Option<LeafIndex>,
    /// Recorded notes beside the head, ascending by leaf.
    pub other_records: Vec<OtherRecordView>,
    /// The newest attestation of each signer, ascending by leaf.
    pub attests: Vec<AttestView>,
    /// Campaigns' disputes, ascending by leaf.
    pub disputes: Vec<DisputeView>,
    /// Recanvasses and recounts, ascending by leaf. Each is a column of its own.
    pub recounts: Vec<RecountView>,
    /// Whether the result pages may show its figures.
    pub release: Release,
}

caucus::words! {
    /// A mark in addition to a unit's standing. It describes what happened and decides nothing.
    pub Mark {
        /// Its head is not the first record of its chain.
        Corrected "corrected",
        /// A dispute is open.
        Disputed "disputed",
        /// The party checked its sheet again.
        Recanvassed "recanvassed",
        /// Its cards were counted again.
        Recounted "recounted",
        /// The head's figures came after the close.
        Late "late",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeadSource {
    pub origin: HeadOrigin,
    /// The leaf whose figures count. It differs from the head if a review took the figures of another record.
    pub figures_leaf: LeafIndex,
    /// All signers of the figures, and of the review that took them.
    pub signers: Vec<Signer>,
}

/// A recorded note that is not the head.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherRecordView {
    pub leaf: LeafRef,
    pub standing: RecordStanding,
    pub signers: Vec<Signer>,
}

/// A second entry of the sheet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttestView {
    pub leaf: LeafIndex,
    pub signer: Signer,
    pub standing: AttestStanding,
}

/// How a second entry of the sheet relates to the head.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AttestStanding {
    /// There is no head to compare it with.
    AwaitsHead,
    /// Its figures equal the head's, and are complete enough to verify them.
    Agrees,
    /// Its figures equal the head's, but are too few to verify them.
    Incomplete,
    /// A cell that it states differs.
    Differs,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DisputeView {
    pub leaf: LeafRef,
    pub head_hash: LeafHash,
    pub signer: KeyReference,
    /// The leaf that answered it, and whether the claim was right. `None` while it is open.
    pub answer: Option<(LeafIndex, YesNo)>,
}

/// A recanvass or recount.
#[derive(Debug, Clone, PartialEq)]
pub struct RecountView {
    pub leaf: LeafRef,
    pub kind: RecountKind,
    /// Whether its figures became the head.
    pub adopted: YesNo,
    pub worksheet: Worksheet,
}

impl UnitView {
    /// Whether registrars have voided its report, and no other has come since.
    pub fn is_voided(&self) -> bool {
        let mut records = self.other_records.iter();
        self.head.is_none() && records.any(|it| it.standing == RecordStanding::Voided)
    }

    pub fn disputes_answered_by(&self, act: LeafIndex) -> impl Iterator<Item = LeafIndex> {
        let is_answered = move |it: &&DisputeView| it.answer.is_some_and(|(leaf, _)| leaf == act);
        let answered_disputes = self.disputes.iter().filter(is_answered);
        answered_disputes.map(|it| it.leaf.index)
    }
}

impl<T: Tables> View<'_, T> {
    /// Everything recorded about a unit. `None` if the roster never had it, or if it lacks this view's contest.
    pub fn unit(&self, id: &UnitId) -> Result<Option<UnitView>, Fault> {
        if self.contest.is_some() {
            let (Some(unit), Some(rules)) = (self.of_contest(None).unit(id)?, self.shared_rules()?)
            else {
                return Ok(None);
            };
            let is_included = self.includes_unit(&unit.unit)?;
            return Ok(is_included.then(|| unit.for_contest(&rules)));
        }
        if let Some(unit) = rows::UNITS.get(self.tables, id)? {
            return self.unit_view(unit, RosterStatus::InForce).map(Some);
        }
        let Some(removal) = rows::REMOVED_UNITS.get(self.tables, id)? else {
            return Ok(None);
        };
        let unit = removal.unit()?;
        let by = removal.leaf;
        let membership = match removal.merged_into {
            None => RosterStatus::Closed { by },
            Some(into) => RosterStatus::Merged { by, into },
        };
        self.unit_view(unit, membership).map(Some)
    }

    /// Whether the roster has or had the unit. Unlike [`View::unit`] it reads no other unit.
    pub fn knows_unit(&self, id: &UnitId) -> Result<bool, Fault> {
        rows::is_known_unit(self.tables, id)
    }

    /// All findings of a unit, those of its sheet first. Empty if the roster never had it.
    pub fn findings(&self, id: &UnitId) -> Result<Vec<UnitFinding>, Fault> {
        Ok(self.unit(id)?.map_or_default(|unit| unit.findings))
    }

    fn unit_view(&self, unit: Unit, membership: RosterStatus) -> Result<UnitView, Fault> {
        let tables = self.tables;
        let status = rows::status(tables, &unit.id)?;
        let worksheet = match &status.head {
            Some(row) => Some(rows::head_figures(tables, row)?),
            None => None,
        };
        let rules = self.shared_rules()?;
        let rules = rules.as_deref().map(|rules| rules.of_unit(&unit));
        let rules_and_sheet = rules.zip(worksheet.as_ref());
        let disputes = self.disputes(&unit.id)?;
        let recounts = self.recounts(&unit.id)?;
        Ok(UnitView {
            standing: status.standing(),
            marks: self.marks(&status, &disputes, &recounts)?,
            head: status.head(),
            head_source: status.head.as_ref().map(|row| HeadSource {
                origin: row.origin,
                figures_leaf: row.figures_leaf,
                signers: row.signers.clone(),
            }),
            recomputed_award: rules_and_sheet
                .map(|(rules, sheet)| caucus::recompute_award(rules, &unit, sheet)),
            findings: self.findings_of(&unit, &membership, &status, worksheet.as_ref())?,
            other_records: self.other_records(&unit.id, worksheet.as_ref())?,
            attests: self.attests(&unit, worksheet.as_ref())?,
            release: publish_gates::release_of(tables, &unit)?,
            worksheet: worksheet
                .zip(rules)
                .map(|(it, rules)| it.with_missing_groups(rules)),
            review_codes: status.review_codes,
            confirmations: status.confirmations,
            acceptance_leaf: status.acceptance_leaf,
            disputes,
            recounts,
            roster_status: membership,
            unit,
        })
    }

    fn marks(
        &self,
        status: &StatusRow,
        disputes: &[DisputeView],
        recounts: &[RecountView],
    ) -> Result<BTreeSet<Mark>, Fault> {
        let is_late = self.preceding_close(status)?.is_some();
        let has_kind = |kind| recounts.iter().any(|count| count.kind == kind);
        let has_mark = |mark: &Mark| match mark {
            Mark::Corrected => status.head().is_some_and(|head| head.seq > 1),
            Mark::Disputed => disputes.iter().any(|dispute| dispute.answer.is_none()),
            Mark::Recanvassed => has_kind(RecountKind::Recanvass),
            Mark::Recounted => has_kind(RecountKind::Recount),
            Mark::Late => is_late,
        };
        Ok(Mark::ALL.into_iter().filter(has_mark).collect())
    }

    fn other_records(
        &self,
        unit: &UnitId,
        sheet: Option<&Worksheet>,
    ) -> Result<Vec<OtherRecordView>, Fault> {
        let mut rows = Vec::new();
        for record_set in [
            RecordSet::Rivals,
            RecordSet::Superseded,
            RecordSet::VoidedOrStray,
        ] {
            rows.extend(rows::OTHER_RECORDS.with_prefix(self.tables, &record_set(unit.clone()))?);
        }
        rows.sort_unstable_by_key(|(index, _)| *index);
        // A rival that a correction has overruled needs no review, but it differs.
        for (index, row) in &mut rows {
            if let (RecordStanding::Agrees, Some(sheet)) = (row.standing, sheet)
                && !second_entry::same_cells(&rows::leaf_figures(self.tables, *index)?, sheet)
            {
                row.standing = RecordStanding::Differs;
            }
        }
        let view = |(index, row): (LeafIndex, OtherRecordRow)| OtherRecordView {
            leaf: LeafRef::new(index, row.hash),
            standing: row.standing,
            signers: row.signers,
        };
        Ok(rows.into_iter().map(view).collect())
    }

    fn attests(&self, unit: &Unit, sheet: Option<&Worksheet>) -> Result<Vec<AttestView>, Fault> {
        let mut views = Vec::new();
        let Some(rules) = self.shared_rules()? else {
            return Ok(views);
        };
        for (signer, leaf) in rows::attests(self.tables, &unit.id)? {
            let content = rows::parsed_leaf(self.tables, leaf)?;
            let Leaf::Attest(attest) = &*content else {
                continue;
            };
            let figures = &attest.figures;
            let standing = match sheet {
                None => AttestStanding::AwaitsHead,
                Some(it) if second_entry::differs_from(figures, it) => AttestStanding::Differs,
                Some(_) if second_entry::can_confirm(figures, unit, &rules) => {
                    AttestStanding::Agrees
                }
                Some(_) => AttestStanding::Incomplete,
            };
            views.push(AttestView {
                leaf,
                signer,
                standing,
            });
        }
        views.sort_unstable_by_key(|view| view.leaf);
        Ok(views)
    }

    fn disputes(&self, unit: &UnitId) -> Result<Vec<DisputeView>, Fault> {
        let rows = rows::DISPUTES.with_prefix(self.tables, unit)?.into_iter();
        let views = rows.map(|(index, row)| DisputeView {
            leaf: LeafRef::new(index, row.hash),
            head_hash: row.head_hash,
            signer: row.signer,
            answer: row.answer,
        });
        Ok(views.collect())
    }

    fn recounts(&self, unit: &UnitId) -> Result<Vec<RecountView>, Fault> {
        let mut views = Vec::new();
        for (index, row) in rows::RECOUNTS.with_prefix(self.tables, unit)? {
            views.push(RecountView {
                leaf: LeafRef::new(index, row.hash),
                kind: row.kind,
                adopted: row.adopted,
                worksheet: rows::leaf_figures(self.tables, index)?,
            });
        }
        Ok(views)
    }

    /// The units of the whole roster that have a dispute without an answer. It reads no other unit.
    pub fn disputed_units(&self) -> Result<Vec<Unit>, Fault> {
        let ids = self.open_dispute_counts()?.into_keys();
        let units = ids.filter_map(|id| self.unit_on_roster(&id).transpose());
        units.collect()
    }

    /// The units of the whole election that [are voided](UnitView::is_voided). It reads no other unit.
    pub fn voided_units(&self) -> Result<BTreeSet<UnitId>, Fault> {
        let mut units = BTreeSet::new();
        for ((record_set, _), row) in rows::OTHER_RECORDS.all(self.tables)? {
            if let RecordSet::VoidedOrStray(unit) = record_set
                && row.standing == RecordStanding::Voided
                && self.shared_status(&unit)?.head.is_none()
            {
                units.insert(unit);
            }
        }
        Ok(units)
    }

    pub(super) fn open_dispute_counts(&self) -> Result<BTreeMap<UnitId, u64>, Fault> {
        let mut dispute_counts: BTreeMap<UnitId, u64> = BTreeMap::new();
        for ((unit, _), dispute) in rows::DISPUTES.all(self.tables)? {
            if dispute.answer.is_none() {
                let count = dispute_counts.entry(unit).or_default();
                *count = count.saturating_add(1);
            }
        }
        Ok(dispute_counts)
    }

    /// The units that are under review, disputed or without a report, ascending by id: the open work of headquarters.
    pub fn open_units(&self) -> Result<Vec<OpenUnit>, Fault> {
        let dispute_counts = self.open_dispute_counts()?;
        let mut open_units = Vec::new();
        for unit in self.units()? {
            let status = rows::status(self.tables, &unit.id)?;
            let disputes = dispute_counts.get(&unit.id).copied().unwrap_or(0);
            let standing = status.standing();
            let is_open = match standing {
                Standing::NotReported | Standing::UnderReview => true,
                Standing::ReportedOnce | Standing::Confirmed => disputes > 0,
            };
            if is_open {
                open_units.push(OpenUnit {
                    unit,
                    standing,
                    review_codes: status.review_codes,
                    open_dispute_count: disputes,
                });
            }
        }
        Ok(open_units)
    }
}

/// A unit that is under review, disputed or without a report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenUnit {
    pub unit: Unit,
    pub standing: Standing,
    /// Why it is under review, ascending.
    pub review_codes: Vec<FindingCode>,
    pub open_dispute_count: u64,
}

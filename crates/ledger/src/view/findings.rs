//! All findings of a unit: from its sheet, from the records beside it, and from other units.
//!
//! Findings that put a unit under review are stored in its row and updated with every leaf. Findings that only flag it
//! (warnings and requests for evidence) are computed here when they are read.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::{
    Basis, Difference, ElectionRules, Finding, FindingCode, Severity, Unit, UnitId, UnitKind,
    Worksheet,
};
use receipt::Leaf;
use receipt::leaf::KeyReference;
use tlog::LeafIndex;

use super::roster_status::RosterStatus;
use super::{UnitView, View};
use crate::correction::{CorrectedCells, UncorrectedSheet};
use crate::rows::{self, Area, HeadOrigin, HeadRow, RecordStanding, StatusRow};
use crate::sheet_hashes::{self, SheetHashes};
use crate::tables::{Fault, Tables};
use crate::{added_groups, second_entry};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnitFinding {
    pub finding: Finding,
    pub state: FindingState,
}

/// Whether a finding keeps its unit under review.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FindingState {
    /// It keeps the unit under review until a reviewer settles it.
    Open,
    /// This review settled it.
    Settled(LeafIndex),
    /// It is shown with the figures and needs no review.
    Noted,
}

/// A finding from a comparison with other units or records, and the data behind its text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComparedFinding {
    pub finding: Finding,
    /// The other units that have the same counts.
    pub duplicate_units: Vec<UnitId>,
    /// The cells in which another record differs from the current figures.
    pub differences: Vec<Difference>,
}

impl ComparedFinding {
    const fn with_units(finding: Finding, units: Vec<UnitId>) -> Self {
        Self {
            finding,
            duplicate_units: units,
            differences: Vec::new(),
        }
    }

    const fn with_differences(finding: Finding, differences: Vec<Difference>) -> Self {
        Self {
            finding,
            duplicate_units: Vec::new(),
            differences,
        }
    }
}

impl<T: Tables> View<'_, T> {
    pub(super) fn corrected_cells(&self, unit: &UnitId) -> Result<CorrectedCells, Fault> {
        CorrectedCells::of_head(self.tables, self.shared_status(unit)?.head.as_ref())
    }

    /// The unit's figures before the corrections that count. `None` if there are none.
    pub fn figures_before_corrections(&self, unit: &UnitId) -> Result<Option<Worksheet>, Fault> {
        let head = rows::status(self.tables, unit)?.head;
        let before = head.map(|it| UncorrectedSheet::of_head(self.tables, &it));
        Ok(before.transpose()?.flatten().map(|it| it.figures))
    }

    /// Those of a unit's findings that come from comparisons, with their data.
    pub fn compared_findings(&self, unit_view: &UnitView) -> Result<Vec<ComparedFinding>, Fault> {
        let unit = &unit_view.unit;
        let rules = self.shared_rules()?;
        let (Some(rules), Some(source), Some(worksheet)) =
            (rules, &unit_view.head_source, &unit_view.worksheet)
        else {
            return Ok(Vec::new());
        };
        let rules = rules.of_unit(unit);
        let mut findings = self.duplicate_findings(unit, rules, worksheet)?;
        let current = (source.figures_leaf, worksheet);
        findings.extend(self.other_record_findings(unit, rules, current)?);
        Ok(findings)
    }

    pub(super) fn findings_of(
        &self,
        unit: &Unit,
        membership: &RosterStatus,
        status: &StatusRow,
        worksheet: Option<&Worksheet>,
    ) -> Result<Vec<UnitFinding>, Fault> {
        let mut findings = match (&status.head, worksheet) {
            (Some(head), Some(worksheet)) => {
                self.findings_of_head(unit, status, head, worksheet)?
            }
            (Some(_) | None, _) => self.findings_without_report(unit, membership)?,
        };
        if let Some(leaf) = status.changed_after_shown {
            let detail = format!("leaf {} changed figures that had been shown", leaf.get());
            let code = FindingCode::ChangedAfterPublication;
            findings.push(Finding::new(code, Vec::new(), detail));
        }
        let state = |code: FindingCode| match code.severity() {
            Severity::Warning | Severity::Evidence => FindingState::Noted,
            Severity::Error if status.review_codes.contains(&code) => FindingState::Open,
            Severity::Error => status
                .settlement_leaf(code)
                .map_or(FindingState::Noted, FindingState::Settled),
        };
        let findings = findings.into_iter().map(|finding| UnitFinding {
            state: state(finding.code),
            finding,
        });
        Ok(findings.collect())
    }

    fn findings_without_report(
        &self,
        unit: &Unit,
        membership: &RosterStatus,
    ) -> Result<Vec<Finding>, Fault> {
        let (UnitKind::Precinct { county, .. }, RosterStatus::InForce) = (&unit.kind, membership)
        else {
            return Ok(Vec::new());
        };
        let key = ((None, Basis::Reported), county.clone());
        let total = rows::COUNTY_TOTALS.get(self.tables, &key)?;
        let reported_count = total.map_or(0, |total| total.unit_count);
        let units = rows::AREA_UNIT_COUNTS.get(self.tables, &Area::from_kind(&unit.kind))?;
        let units = units.unwrap_or(0);
        let is_silent = caucus::silent_while_neighbours_report(reported_count, units);
        let finding = || Finding::silent_while_neighbours_report(reported_count, units);
        Ok(Vec::from_iter(is_silent.then(finding)))
    }

    fn findings_of_head(
        &self,
        unit: &Unit,
        status: &StatusRow,
        head: &HeadRow,
        worksheet: &Worksheet,
    ) -> Result<Vec<Finding>, Fault> {
        // Before the first manifest there are no reports.
        let Some(rules) = self.shared_rules()? else {
            return Ok(Vec::new());
        };
        let rules = rules.of_unit(unit);
        let mut findings = caucus::findings(unit, rules, worksheet);
        let duplicates = self.duplicate_findings(unit, rules, worksheet)?;
        findings.extend(duplicates.into_iter().map(|it| it.finding));
        for (group, _) in rows::WITHDRAWALS.all(self.tables)? {
            findings.extend(Finding::withdrawn_group(rules, &group, worksheet));
        }
        let (stated_sheet, _) = UncorrectedSheet::with_stated_rows(self.tables, head, worksheet)?;
        for group in added_groups::missing_added_groups(self.tables, unit, rules, &stated_sheet)? {
            findings.push(Finding::missing_group(rules, group));
        }
        let other_record_findings =
            self.other_record_findings(unit, rules, (head.figures_leaf, worksheet))?;
        findings.extend(other_record_findings.into_iter().map(|it| it.finding));
        for key in self.stolen_keys(unit, status, head)? {
            findings.push(Finding::key_doubted(key.name.as_str()));
        }
        if let Some(review) = status.question_leaf {
            findings.push(Finding::question_open(&self.review_reason(review)?));
        }
        if let Some(review) = status.review_hold_leaf {
            findings.push(Finding::held_by_review(&self.review_reason(review)?));
        }
        if let Some(close) = self.preceding_close(status)? {
            findings.push(Finding::late_report(head.figures_leaf.get(), close.get()));
        }
        Ok(findings)
    }

    /// The findings for units with the same counts. For each hash only the first [`sheet_hashes::MAX_DUPLICATES`] units are
    /// compared.
    fn duplicate_findings(
        &self,
        unit: &Unit,
        rules: &ElectionRules,
        worksheet: &Worksheet,
    ) -> Result<Vec<ComparedFinding>, Fault> {
        let mut findings = Vec::new();
        let duplicates = |hash| -> Result<Vec<UnitId>, Fault> {
            let duplicates = sheet_hashes::duplicates(self.tables, &unit.id, hash)?;
            Ok(duplicates.into_iter().map(|(unit, _)| unit).collect())
        };
        let status = self.shared_status(&unit.id)?;
        let Some(head) = &status.head else {
            return Ok(findings);
        };
        let hashes = SheetHashes::of_head(self.tables, rules, head, worksheet)?;
        let sheet_duplicates = duplicates(hashes.whole_sheet)?;
        for (column, hash) in hashes.columns {
            let mut column_duplicates = duplicates(Some(hash))?;
            column_duplicates.retain(|other| !sheet_duplicates.contains(other));
            if !column_duplicates.is_empty() {
                let finding = Finding::duplicate_column(rules, column, &column_duplicates);
                findings.push(ComparedFinding::with_units(finding, column_duplicates));
            }
        }
        if !sheet_duplicates.is_empty() {
            let finding = Finding::duplicate_sheet(rules, &sheet_duplicates);
            findings.push(ComparedFinding::with_units(finding, sheet_duplicates));
        }
        Ok(findings)
    }

    /// The findings for rivals and attestations that differ from the head, and for rivals that repeat it.
    fn other_record_findings(
        &self,
        unit: &Unit,
        rules: &ElectionRules,
        (figures_leaf, current_sheet): (LeafIndex, &Worksheet),
    ) -> Result<Vec<ComparedFinding>, Fault> {
        let mut findings = Vec::new();
        let corrections = self.corrected_cells(&unit.id)?;
        for (index, rival) in rows::rivals(self.tables, &unit.id)? {
            match rival.standing {
                // A rival that reviewers have taken is the source of the figures, and no repetition.
                RecordStanding::Agrees if index == figures_leaf => {}
                // It agrees only because a correction has overruled it.
                RecordStanding::Agrees
                    if !second_entry::same_cells(
                        &rows::leaf_figures(self.tables, index)?.with_missing_groups(rules),
                        &current_sheet.clone().with_missing_groups(rules),
                    ) => {}
                RecordStanding::Agrees => {
                    let finding = Finding::reported_twice(index.get());
                    findings.push(ComparedFinding::with_units(finding, Vec::new()));
                }
                RecordStanding::Differs => {
                    let figures =
                        rows::leaf_figures(self.tables, index)?.with_missing_groups(rules);
                    let figures = corrections.applied_to(index, figures, current_sheet);
                    let differences = caucus::differences(rules, current_sheet, &figures);
                    let finding = Finding::rival_differs(differences.clone());
                    findings.push(ComparedFinding::with_differences(finding, differences));
                }
                RecordStanding::Superseded
                | RecordStanding::Repeat
                | RecordStanding::Voided
                | RecordStanding::Stray => {}
            }
        }
        for (signer, index) in rows::attests(self.tables, &unit.id)? {
            let entries =
                second_entry::compared_entries(self.tables, rules, &unit.id, (&signer, index))?;
            let mut newest_first = entries.into_iter().rev();
            if let Some((leaf, entry)) =
                newest_first.find(|(leaf, it)| corrections.entry_differs(*leaf, it, current_sheet))
            {
                let entry = corrections.applied_to(leaf, entry.worksheet, current_sheet);
                let differences = caucus::differences(rules, current_sheet, &entry);
                let finding = Finding::attest_differs(differences.clone());
                findings.push(ComparedFinding::with_differences(finding, differences));
            }
        }
        Ok(findings)
    }

    /// The stolen keys that signed the head, a record that would confirm it, or a review of it.
    fn stolen_keys(
        &self,
        unit: &Unit,
        status: &StatusRow,
        head: &HeadRow,
    ) -> Result<BTreeSet<KeyReference>, Fault> {
        let mut keys: BTreeSet<KeyReference> =
            second_entry::keys_of(&head.signers).cloned().collect();
        for (_, rival) in rows::rivals(self.tables, &unit.id)? {
            if rival.standing == RecordStanding::Agrees {
                keys.extend(second_entry::keys_of(&rival.signers).cloned());
            }
        }
        let attests = rows::attests(self.tables, &unit.id)?;
        keys.extend(attests.into_iter().map(|(signer, _)| signer.key));
        for (_, review) in &status.settlements {
            keys.extend(second_entry::signers_of_leaf(self.tables, *review)?);
        }
        let mut stolen_keys = BTreeSet::new();
        for key in keys {
            if second_entry::last_theft_revocation(self.tables, [&key])?.is_some() {
                stolen_keys.insert(key);
            }
        }
        Ok(stolen_keys)
    }

    /// The close, if the head's figures came after it. An adopted recanvass or recount is not a report, and never late.
    pub(super) fn preceding_close(&self, status: &StatusRow) -> Result<Option<LeafIndex>, Fault> {
        let Some(row) = &status.head else {
            return Ok(None);
        };
        Ok(match row.origin {
            HeadOrigin::AdoptedRecount | HeadOrigin::ChangedCodelessCall => None,
            HeadOrigin::CellsCorrected => {
                let report_leaf = CorrectedCells::of_head(self.tables, Some(row))?.uncorrected_leaf;
                let close = self.first_close()?.filter(|it| report_leaf > Some(*it));
                let leaf = report_leaf.map(|it| self.parsed_leaf(it)).transpose()?;
                close.filter(|_| matches!(leaf.as_deref(), Some(Leaf::Submission(_))))
            }
            HeadOrigin::Submitted | HeadOrigin::TakenByReview => self
                .first_close()?
                .filter(|close| row.figures_leaf > *close),
        })
    }

    fn review_reason(&self, review: LeafIndex) -> Result<String, Fault> {
        let content = rows::parsed_leaf(self.tables, review)?;
        let Leaf::Review(review) = &*content else {
            return Ok(String::new());
        };
        Ok(review.reason.as_str().into())
    }
}

//! Runs every check that is possible on a release.

use std::collections::BTreeMap;

use caucus::{
    ElectionRules, Finding, FindingCode, People, Roster, SheetFingerprints, Unit, UnitId,
    Worksheet, empty_row_finding, findings, pool_total_finding,
};

use super::{FindingSubject, LocatedFinding};
use crate::past_results::pools::sites_by_pool;
use crate::past_results::{Equivalents, InferredSheets, PublishedUnit, Series, Snapshot};

/// Checks against attendance. They are meaningless if the attendance was inferred from the first
/// alignment.
const ATTENDANCE_CHECKS: [FindingCode; 3] = [
    FindingCode::FirstAboveAttendance,
    FindingCode::FinalAboveAttendance,
    FindingCode::FirstBelowAttendance,
];

/// Checks of events on the night, which a release does not show.
const EVENT_CHECKS: [FindingCode; 9] = [
    FindingCode::RivalDiffers,
    FindingCode::AttestDiffers,
    FindingCode::KeyDoubted,
    FindingCode::QuestionOpen,
    FindingCode::HeldByReview,
    FindingCode::LateReport,
    FindingCode::ReportedTwice,
    FindingCode::WithdrawnGroup,
    FindingCode::SilentWhileNeighboursReport,
];

const EQUIVALENT_CHECKS: [FindingCode; 15] = [
    FindingCode::DelegatesMissing,
    FindingCode::OverAwarded,
    FindingCode::UnderAwarded,
    FindingCode::NonviableAwarded,
    FindingCode::ThresholdRoundedDown,
    FindingCode::AwardWithoutVotes,
    FindingCode::ViableUnrewarded,
    FindingCode::OrderInversion,
    FindingCode::WrongDistribution,
    FindingCode::InvalidAward,
    FindingCode::InvalidSatelliteAward,
    FindingCode::SingleDelegateNotTop,
    FindingCode::SatelliteAttendance,
    FindingCode::SdeNotMultiple,
    FindingCode::PoolTotalDiffers,
];

/// How many duplicates a finding names, as in the ledger. Without a limit, the text grows with the square of the
/// number of equal sheets.
const MAX_NAMED_DUPLICATES: usize = 8;

#[derive(Clone, Copy)]
pub(super) struct SnapshotChecks<'a> {
    pub(super) rules: &'a ElectionRules,
    pub(super) roster: &'a Roster,
    pub(super) series: &'a Series,
    pub(super) snapshot: &'a Snapshot,
    pub(super) sheets: &'a InferredSheets,
}

pub(super) type FindingsByCode = BTreeMap<FindingCode, Vec<LocatedFinding>>;

impl<'a> SnapshotChecks<'a> {
    /// Each unit of the snapshot, with its published figures and its inferred sheet.
    pub(super) fn units(
        self,
    ) -> impl Iterator<Item = (&'a Unit, &'a PublishedUnit, &'a Worksheet)> {
        self.sheets.units.iter().filter_map(move |(id, sheet)| {
            Some((self.roster.unit(id)?, self.snapshot.units.get(id)?, sheet))
        })
    }

    pub(super) fn all_findings(self) -> FindingsByCode {
        let mut by_code = FindingsByCode::from(FindingCode::ALL.map(|code| (code, Vec::new())));
        for (unit, published_unit, sheet) in self.units() {
            for finding in self.sheet_findings(unit, published_unit, sheet) {
                self.add_finding(&mut by_code, &unit.id, finding);
            }
        }
        self.add_duplicates(&mut by_code);
        let sde_findings = self.sheets.sde_findings.iter();
        for (id, finding) in sde_findings.chain(self.series.changed_units()) {
            self.add_finding(&mut by_code, id, finding.clone());
        }
        self.add_pool_findings(&mut by_code);
        if self.snapshot.equivalents == Equivalents::Absent {
            by_code.extend(EQUIVALENT_CHECKS.map(|code| (code, Vec::new())));
        }
        let codes = by_code.into_iter();
        codes
            .map(|(code, findings)| (code, merge_by_subject(findings)))
            .collect()
    }

    /// The checks that this release cannot answer, with the reason.
    pub(super) fn unanswerable_checks(self) -> BTreeMap<FindingCode, &'static str> {
        let reason = "a release does not show the events of the night";
        let mut unanswerable = BTreeMap::from(EVENT_CHECKS.map(|code| (code, reason)));
        let has_attendance = |published_unit: &PublishedUnit| published_unit.attendees.is_some();
        if !self.snapshot.units.values().any(has_attendance) {
            let reason = "no attendance was published";
            unanswerable.extend(ATTENDANCE_CHECKS.map(|code| (code, reason)));
        }
        if self.snapshot.equivalents == Equivalents::Absent {
            let reason = "no state delegate equivalents were published";
            unanswerable.extend(EQUIVALENT_CHECKS.map(|code| (code, reason)));
        }
        let reason = "no separate county rows were published";
        unanswerable.insert(FindingCode::CountyRowDiffers, reason);
        let reason = "only one attendance of each pool can be inferred, not an earlier one";
        unanswerable.insert(FindingCode::StalePoolShare, reason);
        if self.series.steps.len() < 2 {
            let reason = "there is no earlier release";
            unanswerable.insert(FindingCode::ChangedAfterPublication, reason);
        }
        unanswerable
    }

    fn sheet_findings(
        self,
        unit: &Unit,
        published_unit: &PublishedUnit,
        sheet: &Worksheet,
    ) -> Vec<Finding> {
        let mut sheet_findings = findings(unit, self.rules, sheet);
        if published_unit.attendees.is_none() {
            sheet_findings.retain(|finding| !ATTENDANCE_CHECKS.contains(&finding.code));
        }
        let has_code = |code| sheet_findings.iter().any(|finding| finding.code == code);
        if !has_code(FindingCode::EmptySheet) {
            sheet_findings.extend(empty_row_finding(&published_unit.cells));
        }
        if self.snapshot.equivalents == Equivalents::Absent {
            sheet_findings.extend(totals_differ(published_unit));
        }
        sheet_findings
    }

    fn add_duplicates(self, by_code: &mut FindingsByCode) {
        // The key is a fingerprint with the column that it covers, or with none if it covers all columns.
        let mut by_fingerprint: BTreeMap<_, Vec<UnitId>> = BTreeMap::new();
        for (id, worksheet) in &self.sheets.units {
            let SheetFingerprints { whole, columns } = SheetFingerprints::of(self.rules, worksheet);
            let keys = columns.into_iter().map(|(id, it)| (it, Some(id)));
            for key in keys.chain(whole.map(|fingerprint| (fingerprint, None))) {
                by_fingerprint.entry(key).or_default().push(id.clone());
            }
        }
        by_fingerprint.retain(|_, units| units.len() > 1);
        for ((_, column), units) in by_fingerprint {
            let unnamed_count = units.len().saturating_sub(MAX_NAMED_DUPLICATES + 1);
            for unit in &units {
                let others = units.iter().filter(|other| *other != unit);
                let duplicates: Vec<UnitId> = others.take(MAX_NAMED_DUPLICATES).cloned().collect();
                let mut finding = match column {
                    None => Finding::duplicate_sheet(self.rules, &duplicates),
                    Some(column) => Finding::duplicate_column(self.rules, column, &duplicates),
                };
                if unnamed_count > 0 {
                    finding.detail = format!("{} and {unnamed_count} more", finding.detail);
                }
                self.add_finding(by_code, unit, finding);
            }
        }
    }

    /// Checks the pools whose sites are all published.
    fn add_pool_findings(self, by_code: &mut FindingsByCode) {
        for (id, sites) in sites_by_pool(self.roster, self.snapshot) {
            let rows: Option<Vec<_>> = sites.into_iter().map(|it| Some(&it?.cells)).collect();
            if let Some((pool, rows)) = self.rules.pool(id).zip(rows)
                && let Some(finding) = pool_total_finding(pool, rows)
            {
                let subject = FindingSubject::Pool(id.clone());
                let entries = by_code.entry(finding.code).or_default();
                entries.push(LocatedFinding { subject, finding });
            }
        }
    }

    fn add_finding(self, by_code: &mut FindingsByCode, id: &UnitId, finding: Finding) {
        let subject = FindingSubject::for_unit(self.roster, id);
        let entries = by_code.entry(finding.code).or_default();
        entries.push(LocatedFinding { subject, finding });
    }
}

/// Merges the later findings of each subject into its first one, and keeps the order.
fn merge_by_subject(findings: Vec<LocatedFinding>) -> Vec<LocatedFinding> {
    let mut merged: Vec<LocatedFinding> = Vec::new();
    let mut positions = BTreeMap::new();
    for LocatedFinding { subject, finding } in findings {
        let position = *positions.entry(subject.clone()).or_insert(merged.len());
        match merged.get_mut(position) {
            Some(earlier) => {
                earlier.finding.cells.extend(finding.cells);
                earlier.finding.detail = format!("{}; {}", earlier.finding.detail, finding.detail);
            }
            None => merged.push(LocatedFinding { subject, finding }),
        }
    }
    merged
}

/// Finds a different number of people in the two alignments. [`findings`] does not report this for a
/// sheet without delegates, because it regards the sheet as incomplete.
fn totals_differ(published_unit: &PublishedUnit) -> Option<Finding> {
    let first = published_unit.first_alignment_total();
    let last = published_unit.final_alignment_total();
    let has_both = first > People::ZERO && last > People::ZERO;
    (has_both && first != last).then(|| Finding::totals_differ(first, last))
}

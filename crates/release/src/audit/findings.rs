//! Runs every check that is possible on a release.

use std::collections::BTreeMap;

use caucus::{
    ColumnId, Finding, FindingCode, Kind, People, PoolId, Prints, PublishedRow, Roster, Rules,
    UnitId, Worksheet, findings, published_empty, published_pool,
};

use super::{PlacedFinding, Subject};
use crate::published::Published;
use crate::series::Series;
use crate::sheets::Sheets;
use crate::snapshot::{Equivalents, Snapshot};

/// Checks against attendance. They are meaningless if the attendance was inferred from the first
/// alignment.
const BY_ATTENDANCE: [FindingCode; 3] = [
    FindingCode::FirstAboveAttendance,
    FindingCode::FinalAboveAttendance,
    FindingCode::FirstBelowAttendance,
];

/// Checks of events on the night, which a release does not show.
const BY_ACTS: [FindingCode; 9] = [
    FindingCode::RivalDiffers,
    FindingCode::AttestDiffers,
    FindingCode::KeyDoubted,
    FindingCode::Asked,
    FindingCode::HeldByReview,
    FindingCode::LateReport,
    FindingCode::ReportedTwice,
    FindingCode::WithdrawnGroup,
    FindingCode::SilentWhileNeighboursReport,
];

/// Checks of delegates and of their equivalents.
const BY_EQUIVALENTS: [FindingCode; 15] = [
    FindingCode::SdeMissing,
    FindingCode::OverAwarded,
    FindingCode::UnderAwarded,
    FindingCode::NonviableAwarded,
    FindingCode::ThresholdRoundedDown,
    FindingCode::AwardWithoutVotes,
    FindingCode::ViableUnrewarded,
    FindingCode::OrderInversion,
    FindingCode::Distribution,
    FindingCode::Allocation,
    FindingCode::SatelliteAllocation,
    FindingCode::SingleDelegateNotTop,
    FindingCode::SatelliteAttendance,
    FindingCode::SdeNotMultiple,
    FindingCode::PoolTotalDiffers,
];

/// A snapshot, with everything that its checks need.
#[derive(Clone, Copy)]
pub(super) struct CheckedSnapshot<'a> {
    pub(super) rules: &'a Rules,
    pub(super) roster: &'a Roster,
    pub(super) series: &'a Series,
    pub(super) snapshot: &'a Snapshot,
    pub(super) sheets: &'a Sheets,
}

type Found = BTreeMap<FindingCode, Vec<PlacedFinding>>;

impl CheckedSnapshot<'_> {
    /// The findings by code, with an entry for every code.
    pub(super) fn all(self) -> Found {
        let mut found: Found = FindingCode::ALL
            .into_iter()
            .map(|code| (code, Vec::new()))
            .collect();
        for (id, worksheet) in &self.sheets.units {
            for finding in self.of_sheet(id, worksheet) {
                self.note(&mut found, id, finding);
            }
        }
        self.duplicates(&mut found);
        for (id, finding) in &self.sheets.findings {
            self.note(&mut found, id, finding.clone());
        }
        for (id, finding) in self.series.changed() {
            self.note(&mut found, id, finding.clone());
        }
        self.pools(&mut found);
        if self.snapshot.equivalents == Equivalents::Absent {
            found.extend(BY_EQUIVALENTS.map(|code| (code, Vec::new())));
        }
        found
    }

    /// The checks that this release cannot answer, with the reason.
    pub(super) fn unseen(self) -> BTreeMap<FindingCode, &'static str> {
        let mut unseen: BTreeMap<FindingCode, &'static str> = BY_ACTS
            .into_iter()
            .map(|code| (code, "a release does not show the events of the night"))
            .collect();
        let stated = |published: &Published| published.attendees.is_some();
        if !self.snapshot.units.values().any(stated) {
            let why = "no attendance was published";
            unseen.extend(BY_ATTENDANCE.map(|code| (code, why)));
        }
        if self.snapshot.equivalents == Equivalents::Absent {
            let why = "no state delegate equivalents were published";
            unseen.extend(BY_EQUIVALENTS.map(|code| (code, why)));
        }
        let why = "no separate county rows were published";
        unseen.insert(FindingCode::CountyRowDiffers, why);
        let why = "only one attendance of each pool can be inferred, not an earlier one";
        unseen.insert(FindingCode::StalePoolShare, why);
        if self.series.steps.len() < 2 {
            let why = "there is no earlier release";
            unseen.insert(FindingCode::ChangedAfterPublication, why);
        }
        unseen
    }

    fn of_sheet(self, id: &UnitId, worksheet: &Worksheet) -> Vec<Finding> {
        let (Some(unit), Some(published)) = (self.roster.unit(id), self.snapshot.units.get(id))
        else {
            return Vec::new();
        };
        let mut found = findings(unit, self.rules, worksheet);
        if published.attendees.is_none() {
            found.retain(|finding| !BY_ATTENDANCE.contains(&finding.code));
        }
        let has = |code| found.iter().any(|finding| finding.code == code);
        if !has(FindingCode::EmptyRow) {
            found.extend(published_empty(&published.cells));
        }
        if self.snapshot.equivalents == Equivalents::Absent {
            found.extend(totals_differ(published));
        }
        found
    }

    /// Finds sheets with the same counts.
    fn duplicates(self, found: &mut Found) {
        // The key is a fingerprint with the column that it covers, or with none if it covers all
        // columns.
        let mut rows: BTreeMap<(String, Option<ColumnId>), Vec<UnitId>> = BTreeMap::new();
        for (id, worksheet) in &self.sheets.units {
            let Prints { all, columns } = Prints::of(self.rules, worksheet);
            let columns = columns
                .into_iter()
                .map(|(column, print)| (print, Some(column)));
            for print in all.map(|print| (print, None)).into_iter().chain(columns) {
                rows.entry(print).or_default().push(id.clone());
            }
        }
        for ((_, column), units) in rows.into_iter().filter(|(_, units)| units.len() > 1) {
            for unit in &units {
                let partners = units.iter().filter(|partner| *partner != unit);
                let partners: Vec<UnitId> = partners.cloned().collect();
                let finding = match column {
                    None => Finding::duplicate_row(self.rules, &partners),
                    Some(column) => Finding::duplicate_half(self.rules, column, &partners),
                };
                self.note(found, unit, finding);
            }
        }
    }

    /// Checks the pools whose sites are all published.
    fn pools(self, found: &mut Found) {
        let mut sites: BTreeMap<&PoolId, (bool, Vec<&PublishedRow>)> = BTreeMap::new();
        for unit in self.roster.units() {
            if let Kind::Satellite { pool } = &unit.kind {
                let (whole, rows) = sites.entry(pool).or_insert_with(|| (true, Vec::new()));
                match self.snapshot.units.get(&unit.id) {
                    Some(published) => rows.push(&published.cells),
                    None => *whole = false,
                }
            }
        }
        for (id, (whole, rows)) in sites {
            let pool = self.rules.pool(id).filter(|_| whole);
            if let Some(finding) = pool.and_then(|pool| published_pool(pool, rows)) {
                let subject = Subject::Pool(id.clone());
                let tripped = found.entry(finding.code).or_default();
                tripped.push(PlacedFinding { subject, finding });
            }
        }
    }

    /// Records a unit's finding. If the unit already has one with this code, the new one is merged into
    /// it.
    fn note(self, found: &mut Found, id: &UnitId, finding: Finding) {
        let tripped = found.entry(finding.code).or_default();
        let subject = Subject::of(self.roster, id);
        match tripped
            .iter_mut()
            .find(|tripped| tripped.subject == subject)
        {
            Some(before) => {
                before.finding.cells.extend(finding.cells);
                before.finding.figures = format!("{}; {}", before.finding.figures, finding.figures);
            }
            None => tripped.push(PlacedFinding { subject, finding }),
        }
    }
}

/// Finds a different number of people in the two alignments. [`findings`] does not report this for a
/// sheet without delegates, because it regards the sheet as incomplete.
fn totals_differ(published: &Published) -> Option<Finding> {
    let (first, last) = (published.first_total(), published.final_total());
    let stated = first > People::ZERO && last > People::ZERO;
    (stated && first != last).then(|| Finding::totals_differ(first, last))
}

//! Infers the sheets behind a snapshot: what chairs must have reported for these figures to be
//! published.

use std::collections::BTreeMap;

use caucus::{
    Alignments, County, DelegateWorth, Delegates, Finding, People, Pool, PoolId, Reported, Roster,
    SheetRules, SiteExplanation, UnitId, UnitKind, Worksheet, explain_precinct, explain_site,
};

use super::{Equivalents, PublishedUnit, Snapshot, pools};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InferredSheets {
    /// The sheet of every unit that the snapshot shows.
    pub units: BTreeMap<UnitId, Worksheet>,
    /// The attendance that each pool's published figures were divided by.
    pub pool_attendance: BTreeMap<PoolId, People>,
    /// Errors in the published equivalents, by unit.
    pub sde_findings: BTreeMap<UnitId, Finding>,
}

impl InferredSheets {
    /// Infers the sheets of a snapshot that was read with this roster and these rules. If it has no
    /// equivalents, the sheets have no delegates.
    pub fn infer(rules: &SheetRules, roster: &Roster, snapshot: &Snapshot) -> Self {
        let pool_attendance = pools::infer_attendance(rules, roster, snapshot);
        let mut units = BTreeMap::new();
        let mut sde_findings = BTreeMap::new();
        for (id, published_unit) in &snapshot.units {
            let inferred = roster.unit(id).and_then(|unit| match &unit.kind {
                _ if snapshot.equivalents == Equivalents::Absent => {
                    let delegates = nearest_delegates(None, published_unit);
                    Some((worksheet(published_unit, None, delegates), None))
                }
                UnitKind::Precinct { county, .. } => {
                    Some(infer_precinct(roster.section(county)?, published_unit))
                }
                UnitKind::Satellite { pool } => {
                    let attendance = pool_attendance.get(pool).copied().unwrap_or_default();
                    let pool = rules.pool(pool)?;
                    Some(infer_site(rules, pool, attendance, published_unit))
                }
            });
            // This always succeeds: a roster has the counties of its precincts, and satellites were
            // read with the rules' pools.
            if let Some((sheet, finding)) = inferred {
                units.insert(id.clone(), sheet);
                sde_findings.extend(finding.map(|it| (id.clone(), it)));
            }
        }
        Self {
            units,
            pool_attendance,
            sde_findings,
        }
    }
}

fn infer_precinct(county: &County, published_unit: &PublishedUnit) -> (Worksheet, Option<Finding>) {
    let (delegates, finding) = match explain_precinct(county, &published_unit.cells) {
        Ok(delegates) => (delegates, None),
        Err(finding) => {
            let (state, convention) = county.worth_ratio();
            let worth = DelegateWorth::new([state, 1], [convention, 1]);
            (nearest_delegates(worth, published_unit), Some(finding))
        }
    };
    (worksheet(published_unit, None, delegates), finding)
}

fn infer_site(
    rules: &SheetRules,
    pool: &Pool,
    pool_attendance: People,
    published_unit: &PublishedUnit,
) -> (Worksheet, Option<Finding>) {
    let site = explain_site(rules, pool, pool_attendance, &[], &published_unit.cells);
    let finding = site.finding();
    let (attendees, delegates) = match site {
        SiteExplanation::AsCounted { delegates }
        | SiteExplanation::EarlierPoolAttendance { delegates, .. } => (None, delegates),
        SiteExplanation::OtherAttendance {
            delegates,
            attendees,
            ..
        } => (Some(attendees), delegates),
        SiteExplanation::NoAttendanceFits => {
            let worth = pools::delegate_worth(rules, pool, pool_attendance.get(), published_unit);
            (None, nearest_delegates(worth, published_unit))
        }
    };
    (worksheet(published_unit, attendees, delegates), finding)
}

/// The nearest whole numbers of delegates, if no whole number has the published equivalents.
fn nearest_delegates(worth: Option<DelegateWorth>, published_unit: &PublishedUnit) -> Reported {
    let count = |sde| worth.and_then(|worth| worth.nearest_delegates(sde));
    let cells = published_unit.cells.iter();
    cells
        .map(|(group, cell)| (group.clone(), count(cell.sde).unwrap_or(Delegates::ZERO)))
        .collect()
}

/// An attendance in the file takes precedence over `implied_attendees`, and that over the total of an alignment.
fn worksheet(
    published_unit: &PublishedUnit,
    implied_attendees: Option<People>,
    reported: Reported,
) -> Worksheet {
    let attendees = published_unit.attendees.or(implied_attendees);
    let cells = || published_unit.cells.iter();
    let alignments = Alignments {
        attendees: attendees.unwrap_or_else(|| published_unit.head_count()),
        first: cells().map(|(id, it)| (id.clone(), it.first)).collect(),
        last: cells().map(|(id, it)| (id.clone(), it.last)).collect(),
        reported_delegates: reported,
        ties: Vec::new(),
    };
    alignments.into()
}

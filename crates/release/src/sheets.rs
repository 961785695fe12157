//! Infers the sheets behind a snapshot: what chairs must have reported for these figures to be
//! published.

use std::collections::BTreeMap;

use caucus::{
    Alignments, County, DelegateWorth, Delegates, Finding, Kind, People, Pool, PoolId,
    PublishedSite, Reported, Roster, Rules, Unit, UnitId, Worksheet, published_precinct,
    published_site,
};

use crate::pools;
use crate::published::PublishedUnit;
use crate::snapshot::{Equivalents, Snapshot};

/// The inferred sheets of a snapshot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sheets {
    /// The sheet of every unit that the snapshot shows.
    pub units: BTreeMap<UnitId, Worksheet>,
    /// The attendance that each pool's published figures were divided by.
    pub pools: BTreeMap<PoolId, People>,
    /// Errors in the published equivalents, by unit.
    pub findings: BTreeMap<UnitId, Finding>,
}

impl Sheets {
    /// Infers the sheets of a snapshot that was read with this roster and these rules. If it has no
    /// equivalents, the sheets have no delegates.
    pub fn infer(rules: &Rules, roster: &Roster, snapshot: &Snapshot) -> Self {
        let mut sheets = Self {
            units: BTreeMap::new(),
            pools: pools::infer_attendance(rules, roster, snapshot),
            findings: BTreeMap::new(),
        };
        for (id, published) in &snapshot.units {
            let Some(unit) = roster.unit(id) else {
                continue;
            };
            match snapshot.equivalents {
                Equivalents::Present => sheets.add(rules, roster, unit, published),
                Equivalents::Absent => {
                    let delegates = nearest_delegates(None, published);
                    let sheet = worksheet(published, published.head_count(), delegates);
                    sheets.units.insert(id.clone(), sheet);
                }
            }
        }
        sheets
    }

    fn add(&mut self, rules: &Rules, roster: &Roster, unit: &Unit, published: &PublishedUnit) {
        let report = match &unit.kind {
            Kind::Precinct { county, .. } => roster
                .section(county)
                .map(|county| infer_precinct(county, published)),
            Kind::Satellite { pool } => rules.pool(pool).map(|pool| {
                let pool_attendance = self.pools.get(&pool.id).copied().unwrap_or_default();
                infer_site(rules, pool, pool_attendance, published)
            }),
        };
        // This always succeeds: a roster has the counties of its precincts, and satellites were
        // read with the rules' pools.
        let Some(report) = report else { return };
        if let Some(finding) = report.finding {
            self.findings.insert(unit.id.clone(), finding);
        }
        let sheet = worksheet(published, report.attendees, report.delegates);
        self.units.insert(unit.id.clone(), sheet);
    }
}

/// The inferred report behind a unit's published figures.
struct InferredReport {
    attendees: People,
    delegates: Reported,
    finding: Option<Finding>,
}

fn infer_precinct(county: &County, published: &PublishedUnit) -> InferredReport {
    let (delegates, finding) = match published_precinct(county, &published.cells) {
        Ok(delegates) => (delegates, None),
        Err(finding) => {
            let (state, convention) = county.ratio();
            let worth = DelegateWorth::new([state, 1], [convention, 1]);
            (nearest_delegates(worth, published), Some(finding))
        }
    };
    InferredReport {
        attendees: published.head_count(),
        delegates,
        finding,
    }
}

fn infer_site(
    rules: &Rules,
    pool: &Pool,
    pool_attendance: People,
    published: &PublishedUnit,
) -> InferredReport {
    let site = published_site(rules, pool, pool_attendance, &[], &published.cells);
    let finding = site.finding();
    let head_count = published.head_count();
    let (attendees, delegates) = match site {
        PublishedSite::AsCounted { given } | PublishedSite::Stale { given, .. } => {
            (head_count, given)
        }
        PublishedSite::OtherAttendance {
            given, attendees, ..
        } => (attendees, given),
        PublishedSite::NotMultiple => {
            let site_delegates = rules.satellite_delegates(head_count).get();
            let numerator = [pool.worth.get(), head_count.get()];
            let worth = DelegateWorth::new(numerator, [pool_attendance.get(), site_delegates]);
            (head_count, nearest_delegates(worth, published))
        }
    };
    InferredReport {
        // An attendance in the file takes precedence over an inferred one.
        attendees: published.attendees.unwrap_or(attendees),
        delegates,
        finding,
    }
}

/// The nearest whole numbers of delegates, if no whole number has the published equivalents.
fn nearest_delegates(worth: Option<DelegateWorth>, published: &PublishedUnit) -> Reported {
    let count = |sde| worth.and_then(|worth| worth.nearest(sde));
    let cells = published.cells.iter();
    cells
        .map(|(group, cell)| (group.clone(), count(cell.sde).unwrap_or(Delegates::ZERO)))
        .collect()
}

fn worksheet(published: &PublishedUnit, attendees: People, reported: Reported) -> Worksheet {
    let cells = || published.cells.iter();
    let alignments = Alignments {
        attendees,
        first: cells().map(|(id, it)| (id.clone(), it.first)).collect(),
        last: cells().map(|(id, it)| (id.clone(), it.last)).collect(),
        reported,
        ties: Vec::new(),
    };
    alignments.into()
}

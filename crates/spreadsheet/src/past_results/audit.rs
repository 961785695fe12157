//! Audits a snapshot against the rules: finds every contradiction in it, checks how well the rules
//! reproduce it, and adds up its results.
//!
//! Two terms need a definition. A precinct is *reproduced* if the rules permit its published award for its
//! published counts, whatever the outcome of a game of chance. A precinct with groups is *clean* if its
//! totals, alignments and sums of delegates contain no contradiction. How the delegates are split does not
//! matter for this, so the two terms are independent.

mod counts;
mod findings;

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Basis, ElectionRules, Finding, FindingCode, Results, Roster, Scale, Severity, Standing, Totals,
    TotalsError, UnitId, UnitKind,
};

pub use counts::{ExactSdes, MatchRate, ReproducedAwards};

use super::{Equivalents, InferredSheets, Series, Step};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Audit {
    pub name: String,
    /// How many units of the roster it shows.
    pub shown_units: MatchRate,
    /// Whether it has state delegate equivalents. If not, [`Self::reproduced_awards`] and [`Self::exact_sdes`] are 0
    /// of 0, and the results contain only counts of people.
    pub equivalents: Equivalents,
    /// The findings by code, with an entry for every code. The worst codes come first.
    pub findings: BTreeMap<FindingCode, Vec<LocatedFinding>>,
    pub reproduced_awards: ReproducedAwards,
    pub exact_sdes: ExactSdes,
    pub results: Results,
    /// Checks that this release cannot answer, and why.
    pub unanswerable_checks: BTreeMap<FindingCode, &'static str>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocatedFinding {
    pub subject: FindingSubject,
    pub finding: Finding,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum FindingSubject {
    Precinct(UnitId),
    Satellite(UnitId),
    /// All sites of a pool together.
    Pool(caucus::PoolId),
}

/// The published analysis did not judge the alignments of satellites. It is of 2020, so no later code belongs here.
const PRECINCT_ONLY_CODES: [FindingCode; 10] = [
    FindingCode::DropOverTenth,
    FindingCode::ViableLostVotes,
    FindingCode::ViableToZero,
    FindingCode::ZeroToViable,
    FindingCode::NonviableRemainder,
    FindingCode::MoreGroupsThanDelegates,
    FindingCode::NoViableGroup,
    FindingCode::ThresholdRoundedDown,
    FindingCode::WrongDistribution,
    FindingCode::GameOfChance,
];

impl LocatedFinding {
    /// Whether the published analysis counts it.
    fn is_in_analysis(&self) -> bool {
        let is_satellite = matches!(self.subject, FindingSubject::Satellite(_));
        !is_satellite || !PRECINCT_ONLY_CODES.contains(&self.finding.code)
    }
}

impl Audit {
    /// Audits the last snapshot of a series, if there is one. The earlier snapshots show which figures
    /// were changed.
    pub fn of(
        rules: &ElectionRules,
        roster: &Roster,
        series: &Series,
    ) -> Result<Option<Self>, TotalsError> {
        let Some(Step { snapshot, .. }) = series.steps.last() else {
            return Ok(None);
        };
        let sheets = &InferredSheets::infer(rules, roster, snapshot);
        let reported_units = sheets.units.iter().filter_map(|(id, worksheet)| {
            let unit = roster.unit(id)?;
            Some((unit, worksheet, Standing::ReportedOnce))
        });
        let totals = Totals::of(Basis::Reported, rules, roster, reported_units)?;
        let scale = Scale::of(roster.sections());
        let checks = findings::SnapshotChecks {
            rules,
            roster,
            series,
            snapshot,
            sheets,
        };
        let findings = checks.all_findings();
        Ok(Some(Self {
            name: snapshot.name.clone(),
            shown_units: MatchRate {
                matching: to_u64(snapshot.units.len()),
                total: to_u64(roster.unit_count()),
            },
            equivalents: snapshot.equivalents,
            reproduced_awards: match snapshot.equivalents {
                Equivalents::Present => checks.reproduced_awards(&findings),
                Equivalents::Absent => ReproducedAwards::default(),
            },
            exact_sdes: checks.exact_sdes(&totals),
            results: totals.results(Basis::Reported, roster.sections(), rules, &scale)?,
            unanswerable_checks: checks.unanswerable_checks(),
            findings,
        }))
    }

    /// How many places trip a check, counted as the published analysis counts them.
    pub fn places_with_finding(&self, code: FindingCode) -> u64 {
        let located_findings = self.findings.get(&code).into_iter().flatten();
        to_u64(located_findings.filter(|it| it.is_in_analysis()).count())
    }

    /// How many satellites trip a check that the published analysis counts only by precinct.
    pub fn satellites_outside_analysis(&self, code: FindingCode) -> u64 {
        let all = self.findings.get(&code).map_or(0, Vec::len);
        to_u64(all).saturating_sub(self.places_with_finding(code))
    }

    /// Units with any error, counted as the published analysis counts them.
    pub fn error_units(&self) -> BTreeSet<&UnitId> {
        let counted_errors = self.errors().filter(|it| it.is_in_analysis());
        counted_errors.filter_map(|it| it.subject.unit()).collect()
    }

    /// Units with any error, including satellites that the published analysis does not count.
    pub fn error_units_with_satellites(&self) -> BTreeSet<&UnitId> {
        self.errors().filter_map(|it| it.subject.unit()).collect()
    }

    fn errors(&self) -> impl Iterator<Item = &LocatedFinding> {
        let located_findings = self.findings.values().flatten();
        located_findings.filter(|it| it.finding.code.severity() == Severity::Error)
    }
}

impl FindingSubject {
    /// The unit. None for a pool.
    pub const fn unit(&self) -> Option<&UnitId> {
        match self {
            Self::Precinct(unit) | Self::Satellite(unit) => Some(unit),
            Self::Pool(_) => None,
        }
    }

    pub fn as_str(&self) -> &str {
        match self {
            Self::Precinct(unit) | Self::Satellite(unit) => unit.as_str(),
            Self::Pool(pool) => pool.as_str(),
        }
    }

    fn for_unit(roster: &Roster, id: &UnitId) -> Self {
        match roster.unit(id).map(|unit| &unit.kind) {
            Some(UnitKind::Satellite { .. }) => Self::Satellite(id.clone()),
            Some(UnitKind::Precinct { .. }) | None => Self::Precinct(id.clone()),
        }
    }
}

fn to_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}

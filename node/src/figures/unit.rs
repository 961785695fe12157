//! The row of one unit in the results, with its current report.

use caucus::{Basis, ElectionRules, Roster, Standing, Unit};
use ledger::Release;
use proto::v1::UnitResult;
use results::PrecinctRow;
use serde::Serialize;

use super::rows;

/// The unit's row: its figures as reported and as recomputed, with their current worth. The equivalents of a satellite
/// change with the attendance of its whole pool. Figures that must not be shown are omitted.
pub(crate) fn encode_result(
    unit: &Unit,
    precinct_row: &PrecinctRow,
    rules: &ElectionRules,
) -> UnitResult {
    let PrecinctRow { row, release, .. } = precinct_row;
    let head = row.report.head();
    let rules = rules.of_unit(unit);
    let findings = precinct_row.review_codes.iter().map(ToString::to_string);
    let mut result = UnitResult {
        unit: unit.id.to_string(),
        name: unit.name.clone(),
        standing: row.standing.as_str().to_owned(),
        leaf_index: head.map_or(0, |head| head.index.get()),
        seq: head.map_or(0, |head| head.seq),
        rivals: u64::try_from(precinct_row.rival_count).unwrap_or(u64::MAX),
        findings: findings.collect(),
        marks: row.marks.iter().map(ToString::to_string).collect(),
        voters: unit
            .delegates_or_voters()
            .filter(|_| rules.award().is_none()),
        released: *release == Release::Released,
        ..UnitResult::default()
    };
    if let Some(figures) = row.report.figures() {
        let attendees = rules.attendees(&figures.worksheet);
        result.attendees = attendees.get();
        let reported =
            |column, group: Option<&_>| figures.number(rules, Basis::Reported, column, group);
        result.groups = rows::encode_sheet(rules, reported, &figures.sde);
        if rules.award().is_some() {
            result.elects = caucus::delegates_to_elect(rules, unit, attendees).get();
            let recomputed =
                |column, group: Option<&_>| figures.number(rules, Basis::Recomputed, column, group);
            result.recomputed = rows::encode_sheet(rules, recomputed, &figures.recomputed_sde);
            result.undecided = figures.recomputed_award.undecided.get();
        }
    }
    result
}

/// A unit in a list.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct UnitRow {
    unit: String,
    name: String,
    /// The name of its county; empty for a satellite.
    county: String,
    /// `held` means under review.
    #[cfg_attr(test, schemars(extend("enum" = Standing::ALL.map(Standing::as_str))))]
    standing: &'static str,
}

impl UnitRow {
    pub(crate) fn new(roster: &Roster, unit: &Unit, standing: Standing) -> Self {
        Self {
            unit: unit.id.to_string(),
            name: unit.name.clone(),
            county: county_name(roster, unit),
            standing: standing.as_str(),
        }
    }
}

/// The name of a unit's county; empty for a satellite.
pub(crate) fn county_name(roster: &Roster, unit: &Unit) -> String {
    let county = roster.county_of(unit);
    county.map_or_default(|county| county.name.clone())
}

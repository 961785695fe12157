//! The results of a night as a message, with the figures on every basis.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Basis, ColumnId, DistrictId, NationalDelegates, Part, Ranking, ResultRow, Results, SheetRules,
    Standing, UnitKind,
};
use ledger::{Fault, Release, Tables, View};
use proto::v1::{AreaResult, Certification, GroupResult, NationalResult, ResultsSnapshot};
use receipt::ElectionKind;
use replica::rocks::TablesSnapshot;
use results::{ElectionResult, PrecinctRow, PrecinctState, Visibility};

use super::contest::ContestNames;
use super::{Detail, rows, summary, unit};
use crate::Core;

/// The results of the view's contest at the requested level of detail. A whole view gives the rows of all contests.
pub(crate) fn read(
    core: &Core,
    view: &View<'_, TablesSnapshot<'_>>,
    detail: Detail,
    visibility: Visibility,
) -> Result<ResultsSnapshot, Fault> {
    let result = core.api.result.read(view, visibility)?;
    of_result(core, view, result.as_ref(), (detail, visibility))
}

/// As [`read`], with the `result` of this view. Without one there is no election yet.
pub(crate) fn of_result<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    result: Option<&ElectionResult>,
    (detail, visibility): (Detail, Visibility),
) -> Result<ResultsSnapshot, Fault> {
    let mut snapshot = result.map_or_default(|it| encode(it, detail));
    if let Some(result) = result.filter(|_| detail == Detail::Units) {
        add_units(&mut snapshot, result, &result.read_rows(view)?);
    }
    Ok(ResultsSnapshot {
        election: core.whoami.election.clone(),
        node: core.whoami.id.clone(),
        tree_size: view.tree_size()?.get(),
        root: view.root()?.as_bytes().to_vec().into(),
        unreleased: visibility == Visibility::Everything,
        ..snapshot
    })
}

/// The time since a leader last confirmed this node's state, in milliseconds; zero on the leader.
pub(crate) fn confirmed_ms_ago(core: &Core) -> u64 {
    if core.is_leader() && core.has_leader() {
        return 0;
    }
    let age = core.observations().state_age(core.uptime());
    if let Some(age) = age {
        return u64::try_from(age.as_millis()).unwrap_or(u64::MAX);
    }
    // A node that has just started may have been off for hours. Its state was current when its last entry was made.
    let log_time = core.read_on_this_thread(|_, tables| View::new(tables).latest_command_time());
    let now = core.clock.millis().get();
    now.saturating_sub(log_time.map_or(0, ledger::UnixMillis::get))
}

pub(super) fn encode(result: &ElectionResult, detail: Detail) -> ResultsSnapshot {
    let state = &result.state;
    let rules = &result.rules;
    let contest = result.only_contest();
    let sums = Basis::ALL.map(|basis| result.sums(basis));
    let sums = sums.each_ref().map(AsRef::as_ref);
    let mut total = encode_area(rules, ("", ""), sums, None, |it| Some(&it.statewide));
    result
        .precincts()
        .for_each(|it| count_precinct(&mut total, &it));
    let is_confirmed = |it: &PrecinctState<'_>| {
        it.standing == Standing::Confirmed && it.release == Release::Released
    };
    let national = contest.and_then(|it| it.ranking()?.delegates());
    let count_rule = contest.and_then(|it| it.contest_rules.delegate_rule_of_count());
    let given = national.map_or_default(NationalDelegates::given_seats);
    let ContestNames { current, others } = ContestNames::of(result);
    let has_own_form = rules.form().column(ColumnId::ATTENDEES).is_none();
    let rules_hash = has_own_form.then_some(state.rules_hash);
    let mut snapshot = ResultsSnapshot {
        contest: current.id,
        contest_name: current.name,
        other_contests: others,
        withdrawn: result.withdrawn.iter().map(ToString::to_string).collect(),
        rehearsal: state.kind == ElectionKind::Rehearsal,
        embargoed: match state.visibility {
            Visibility::Released => state.awaits_first_publication,
            Visibility::Everything => state.is_embargoed,
        },
        rules_hash: rules_hash.map_or_default(|it| it.as_bytes().to_vec().into()),
        units_total: total.units_total,
        units_reported: total.units_reported,
        units_held: total.units_held,
        units_verified: total.units_verified,
        units_disputed: result.disputed_count,
        units_released: total.units_released,
        units_released_verified: result.precincts().filter(is_confirmed).map(|_| 1).sum(),
        statewide: total.groups,
        recomputed: total.recomputed,
        verified: total.verified,
        national: national.map_or_default(|it| encode_national(rules, it)),
        national_open: count_rule.map(|it| it.total().get().saturating_sub(given.get())),
        national_being_checked: national.map_or(0, |it| it.seats_in_doubt().get()),
        first_results: rules
            .first_results_time()
            .map_or_default(ToString::to_string),
        certification: state.certification.map(|certification| Certification {
            leaf_index: certification.leaf.get(),
            totals_leaf: certification.totals_leaf.get(),
            time: certification.signed_at.get(),
            corrected: certification.has_changed_since,
        }),
        ..ResultsSnapshot::default()
    };
    if detail != Detail::Statewide {
        snapshot.summary =
            Some(contest.map_or_else(|| summary::without_ranking(result), summary::of_contest));
        snapshot.units_impossible = Some(total.units_impossible);
        add_areas(&mut snapshot, result, sums);
    }
    snapshot
}

/// One area's rows on each basis, before its precincts are counted.
fn encode_area(
    rules: &SheetRules,
    (id, name): (&str, &str),
    [reported, recomputed, verified]: [&Results; 3],
    ranking: Option<Ranking>,
    rows: impl Fn(&Results) -> Option<&Vec<ResultRow>>,
) -> AreaResult {
    let encode =
        |sums| -> Vec<GroupResult> { rows(sums).map_or_default(|it| rows::encode_area(rules, it)) };
    let groups = encode(reported);
    let ranking = ranking.filter(|_| !groups.is_empty());
    AreaResult {
        id: id.to_owned(),
        name: name.to_owned(),
        ranking: ranking.map(|it| summary::ranking(rules, &it)),
        groups,
        recomputed: rules.award().map_or_default(|_| encode(recomputed)),
        verified: encode(verified),
        ..AreaResult::default()
    }
}

fn count_precinct(area: &mut AreaResult, precinct: &PrecinctState<'_>) {
    let has_reported = precinct.has_reported();
    area.units_total += 1;
    area.units_reported += u64::from(has_reported);
    area.units_released += u64::from(has_reported && precinct.release == Release::Released);
    area.units_verified += u64::from(precinct.standing == Standing::Confirmed);
    area.units_held += u64::from(precinct.standing == Standing::UnderReview);
    area.units_impossible += u64::from(precinct.is_impossible);
}

/// Every county, pool and district.
fn add_areas(snapshot: &mut ResultsSnapshot, result: &ElectionResult, sums: [&Results; 3]) {
    let rules = &result.rules;
    let roster = &result.roster;
    let contest = result.only_contest();
    let counties = roster.counties().map(|county| {
        let label = (county.id.as_str(), county.name.as_str());
        let ranking = contest.and_then(|it| it.county_ranking(&county.id));
        let reason = result.state.withheld_counties.get(&county.id);
        let area = AreaResult {
            withheld_because: reason.map_or_default(ToString::to_string),
            test_line: roster.is_test_county(county),
            ..encode_area(rules, label, sums, ranking, |it| {
                it.counties.get(&county.id)
            })
        };
        (county.id.as_str(), area)
    });
    let pools = rules.pools().iter().map(|pool| {
        let label = (pool.id.as_str(), pool.name.as_str());
        let ranking = contest.and_then(|it| it.pool_ranking(&pool.id));
        (
            pool.id.as_str(),
            encode_area(rules, label, sums, ranking, |it| it.pools.get(&pool.id)),
        )
    });
    let districts = roster.sections().filter_map(|it| it.district.as_ref());
    let districts = districts.chain(rules.pools().iter().filter_map(|it| it.district.as_ref()));
    let districts = BTreeSet::from_iter(districts).into_iter().map(|id| {
        let name = format!("Congressional district {id}");
        let ranking = contest.and_then(|it| it.district_ranking(id));
        (
            id,
            encode_area(rules, (id.as_str(), &name), sums, ranking, |it| {
                it.districts.get(id)
            }),
        )
    });
    let mut counties: BTreeMap<&str, AreaResult> = counties.collect();
    let mut pools: BTreeMap<&str, AreaResult> = pools.collect();
    let mut districts: BTreeMap<&DistrictId, AreaResult> = districts.collect();
    for precinct in result.precincts() {
        let areas = match precinct.unit.kind {
            UnitKind::Precinct { .. } => &mut counties,
            UnitKind::Satellite { .. } => &mut pools,
        };
        let area = areas.get_mut(roster.area_of(precinct.unit));
        let district = roster
            .district_of(rules, precinct.unit)
            .and_then(|id| districts.get_mut(id));
        area.into_iter()
            .chain(district)
            .for_each(|it| count_precinct(it, &precinct));
    }
    snapshot.counties = counties.into_values().collect();
    snapshot.pools = pools.into_values().collect();
    snapshot.districts = districts.into_values().collect();
}

/// Every unit that has reported, and what else a reader needs to work the outcomes out again.
pub(super) fn add_units(
    snapshot: &mut ResultsSnapshot,
    result: &ElectionResult,
    rows: &[PrecinctRow],
) {
    for (unit, row) in result.roster.units().zip(rows) {
        if row.row.report.head().is_some() {
            snapshot
                .units
                .push(unit::encode_result(unit, row, &result.rules));
        }
        if let (UnitKind::Satellite { pool }, Some(people)) = (&unit.kind, row.pool_attendees) {
            snapshot
                .pool_attendees
                .insert(pool.to_string(), people.get());
        }
    }
    snapshot.terms = result.contests().map(|it| summary::terms(it)).collect();
}

/// The national delegates of every group, including groups without any.
fn encode_national(rules: &SheetRules, national: &NationalDelegates) -> Vec<NationalResult> {
    let encode_group = |group: &caucus::Group| {
        let mut result = NationalResult {
            group: group.id.to_string(),
            delegates: national.seats_of(&group.id).get(),
            ..NationalResult::default()
        };
        for (part, allocation) in &national.parts {
            let seats = allocation.seats_of(&group.id).get();
            match part {
                Part::District(id) => result.districts.extend([(id.to_string(), seats)]),
                Part::AtLarge | Part::Seats => result.at_large = seats,
                Part::PartyLeaders => result.leaders = seats,
            }
        }
        result
    };
    rules.groups().iter().map(encode_group).collect()
}

/// A snapshot without the fields that differ between responses. They are sent in a header or in `alive` events instead.
pub(crate) fn cacheable_json(snapshot: &ResultsSnapshot) -> serde_json::Value {
    let mut value = serde_json::to_value(snapshot).unwrap_or_default();
    if let Some(fields) = value.as_object_mut() {
        fields.remove("confirmed_by_majority");
        fields.remove("leader_heard_ms_ago");
    }
    value
}

#[cfg(test)]
mod tests {
    use caucus::{County, Roster, Unit};
    use ledger::{Command, Memory, UnixMillis};
    use testkit::{Fixture, Night};

    use super::*;

    #[test]
    fn encode_counts_no_test_line() {
        let mut night = Night::small(5);
        let county = County::parse_line("county canary 1 0 - Test line").unwrap();
        let unit = Unit::parse_line("unit canary precinct canary 1 Test line").unwrap();
        let counties = night.roster.sections().cloned().chain([county]);
        let roster = Roster::new(counties, night.roster.units().cloned().chain([unit]));
        night.roster = roster.unwrap();
        let fixture = Fixture::new(night, 3, 1);
        let now = UnixMillis::new(1);
        let manifest = Command::manifest(now, fixture.manifest_note.bytes(), fixture.files.clone());
        let reports = fixture.night.reports.iter();
        let reports = reports.map(|it| Command::note(now, fixture.first_report_note(it).bytes()));
        let mut state = Memory::new();
        for command in std::iter::once(manifest).chain(reports) {
            let (_, changes) = ledger::apply(&state, &command).unwrap();
            state.absorb(changes);
        }
        let result = ElectionResult::read(&View::new(&state), Visibility::Everything);
        let snapshot = encode(&result.unwrap().unwrap(), Detail::Areas);
        let areas = snapshot.counties.iter().chain(&snapshot.pools);
        let area_units: u64 = areas.map(|it| it.units_total).sum();
        assert_eq!(
            [snapshot.units_total, snapshot.units_reported, area_units],
            [5; 3]
        );
    }
}

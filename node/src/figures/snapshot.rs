//! The results of a night as a message, with the figures on every basis.

use std::collections::BTreeMap;

use bytes::Bytes;
use caucus::{
    Basis, ColumnId, DistrictId, NationalDelegates, Ranking, ResultRow, Results, Standing, UnitKind,
};
use ledger::{Coverage, Fault, Release, Tables, UnitSummary, View};
use proto::v1::{AreaResult, Certification, GroupResult, NationalResult, ResultsSnapshot};
use results::{Night, Summary, Visibility};

use super::contest::ContestNames;
use super::{Detail, rows, summary, unit};
use crate::Core;

/// The results of the view's contest at the requested level of detail. A whole view gives the rows of all contests.
pub(crate) fn read<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    detail: Detail,
    visibility: Visibility,
) -> Result<ResultsSnapshot, Fault> {
    let size = view.tree_size()?;
    let active = core.manifests.at_size(view, size)?;
    let night = Night::read(view, visibility, detail == Detail::Units)?;
    let ContestNames { current, others } = ContestNames::read(view)?;
    let mut units = Vec::new();
    let mut summary = None;
    let has_areas = detail != Detail::Statewide;
    if let Some(night) = &night
        && (has_areas || has_national_rule(night))
    {
        units = results::precinct_summaries(view, &night.roster)?;
        summary = Summary::from_precincts(view, visibility, &units)?;
    }
    let national = summary.as_ref().and_then(Summary::national_delegates);
    let summary = summary.filter(|_| has_areas);
    let encoded_summary = summary.as_ref().map(|it| summary::encode(view, it));
    let encoded_summary = encoded_summary.transpose()?;
    let withdrawn = view.withdrawn_groups()?;
    let figures = night
        .as_ref()
        .map(|night| encode(night, summary.as_ref(), national.as_ref()));
    let mut snapshot = ResultsSnapshot {
        summary: encoded_summary,
        contest: current.id,
        contest_name: current.name,
        other_contests: others,
        withdrawn: withdrawn.iter().map(ToString::to_string).collect(),
        election: core.whoami.election.clone(),
        rehearsal: active.as_ref().is_some_and(|active| active.is_rehearsal()),
        tree_size: size.get(),
        root: view.root()?.as_bytes().to_vec().into(),
        node: core.whoami.id.clone(),
        embargoed: match visibility {
            Visibility::Released => view.awaits_first_publication()?,
            Visibility::Everything => view.is_embargoed()?,
        },
        unreleased: visibility == Visibility::Everything,
        rules_hash: match (&night, &active) {
            (Some(night), Some(active))
                if night.rules.form().column(ColumnId::ATTENDEES).is_none() =>
            {
                active.manifest.rules_hash.as_bytes().to_vec().into()
            }
            _ => Bytes::new(),
        },
        ..figures.unwrap_or_default()
    };
    if let Some(night) = night.as_ref().filter(|_| summary.is_some()) {
        count_doubtful(&mut snapshot, night, &units);
    }
    Ok(snapshot)
}

fn has_national_rule(night: &Night) -> bool {
    let contest = night.rules.only_contest();
    contest.is_some_and(|it| it.national_rule().is_some())
}

/// Counts for each area its units under review, and those in its sums whose figures cannot be right.
fn count_doubtful(snapshot: &mut ResultsSnapshot, night: &Night, units: &[UnitSummary<'_>]) {
    let mut total_impossible = 0;
    for unit_summary in units {
        let is_shown =
            night.visibility == Visibility::Everything || unit_summary.release == Release::Released;
        let impossible = u64::from(unit_summary.is_impossible && is_shown);
        let under_review = u64::from(unit_summary.standing == Standing::UnderReview);
        if impossible + under_review == 0 {
            continue;
        }
        total_impossible += impossible;
        let kind = &unit_summary.unit.kind;
        let areas = match kind {
            UnitKind::Precinct { .. } => &mut snapshot.counties,
            UnitKind::Satellite { .. } => &mut snapshot.pools,
        };
        let district = night.roster.district_of(&night.rules, unit_summary.unit);
        let district = district.map(DistrictId::as_str);
        let area_id = night.roster.area_of(unit_summary.unit);
        let own_areas = areas.iter_mut().filter(|area| area.id == area_id);
        let districts = snapshot.districts.iter_mut();
        for area in own_areas.chain(districts.filter(|area| Some(area.id.as_str()) == district)) {
            area.units_held += under_review;
            area.units_impossible += impossible;
        }
    }
    snapshot.units_impossible = Some(total_impossible);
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

/// The figures of a night as a message. With a summary it has the areas too.
fn encode(
    night: &Night,
    summary: Option<&Summary>,
    national: Option<&NationalDelegates>,
) -> ResultsSnapshot {
    let rules = &night.rules;
    let total = encode_area(night, ("", ""), Coverage::default(), None, |results| {
        Some(&results.statewide)
    });
    let national_results = national.map(|it| encode_national(rules, it));
    let first_results = rules.first_results_time().map(ToString::to_string);
    let mut snapshot = ResultsSnapshot {
        units_total: u64::try_from(night.roster.unit_count()).unwrap_or(u64::MAX),
        units_reported: night.counts.reported,
        units_held: night.counts.held,
        units_verified: night.counts.verified,
        units_disputed: night.counts.disputed,
        units_released: night.released_count(),
        units_released_verified: night.released_verified_count,
        statewide: total.groups,
        recomputed: total.recomputed,
        verified: total.verified,
        national: national_results.unwrap_or_default(),
        national_open: rules
            .only_contest()
            .and_then(|it| it.delegate_rule_of_count())
            .map(|rule| {
                let open = national.map_or_else(|| rule.total(), NationalDelegates::open_seats);
                open.get()
            }),
        first_results: first_results.unwrap_or_default(),
        certification: night.certification.map(|certification| Certification {
            leaf_index: certification.leaf.get(),
            totals_leaf: certification.totals_leaf.get(),
            time: certification.signed_at.get(),
            corrected: certification.has_changed_since,
        }),
        ..ResultsSnapshot::default()
    };
    if let Some(summary) = summary {
        add_areas(night, summary, &mut snapshot);
    }
    let units = night.units.iter().flatten();
    let reported = units.filter(|unit| unit.row.report.head().is_some());
    let rows = reported.filter_map(|night_unit| {
        let unit = night.roster.unit(&night_unit.row.unit)?;
        Some(unit::encode_result(unit, night_unit, rules))
    });
    snapshot.units.extend(rows);
    snapshot
}

/// One area: its rows on each basis, and how many of its units have reported.
fn encode_area(
    night: &Night,
    (id, name): (&str, &str),
    coverage: Coverage,
    ranking: Option<Ranking>,
    rows: impl Fn(&Results) -> Option<&Vec<ResultRow>>,
) -> AreaResult {
    let rows_for_basis = |basis| -> Vec<GroupResult> {
        if basis == Basis::Recomputed && night.rules.award().is_none() {
            return Vec::new();
        }
        let rows = night.results_on(basis).and_then(&rows);
        rows.map_or_default(|rows| rows::encode_area(&night.rules, rows))
    };
    let groups = rows_for_basis(Basis::Reported);
    let ranking = ranking.filter(|_| !groups.is_empty());
    AreaResult {
        id: id.to_owned(),
        name: name.to_owned(),
        units_total: coverage.units,
        units_reported: coverage.reported,
        units_verified: coverage.verified,
        units_released: coverage.released,
        ranking: ranking.map(|it| summary::ranking(&night.rules, &it)),
        groups,
        recomputed: rows_for_basis(Basis::Recomputed),
        verified: rows_for_basis(Basis::Verified),
        ..AreaResult::default()
    }
}

/// Every county, pool and district.
fn add_areas(night: &Night, summary: &Summary, snapshot: &mut ResultsSnapshot) {
    let mut districts: BTreeMap<&DistrictId, Coverage> = BTreeMap::new();
    let mut add_coverage = |district, coverage: Coverage| {
        if let Some(district) = district {
            districts.entry(district).or_default().add(coverage);
        }
    };
    for county in night.roster.counties() {
        let mut coverage = Coverage::default();
        for section in night.roster.sections_of(&county.id) {
            let of_section = night.section_coverage.get(&section.id);
            let of_section = of_section.copied().unwrap_or_default();
            add_coverage(section.district.as_ref(), of_section);
            coverage.add(of_section);
        }
        let label = (county.id.as_str(), county.name.as_str());
        let ranking = summary.county_ranking(&county.id);
        let area = encode_area(night, label, coverage, ranking, |results| {
            results.counties.get(&county.id)
        });
        let withhold_reason = night.withheld_counties.get(&county.id);
        snapshot.counties.push(AreaResult {
            withheld_because: withhold_reason.map_or_default(ToString::to_string),
            test_line: night.roster.is_test_county(county),
            ..area
        });
    }
    for pool in night.rules.pools() {
        let coverage = night.pool_coverage.get(&pool.id);
        let coverage = coverage.copied().unwrap_or_default();
        add_coverage(pool.district.as_ref(), coverage);
        let label = (pool.id.as_str(), pool.name.as_str());
        let ranking = summary.pool_ranking(&pool.id);
        let area = encode_area(night, label, coverage, ranking, |results| {
            results.pools.get(&pool.id)
        });
        snapshot.pools.push(area);
    }
    for (id, coverage) in districts {
        let name = format!("Congressional district {id}");
        let label = (id.as_str(), name.as_str());
        let ranking = summary.district_ranking(id);
        let area = encode_area(night, label, coverage, ranking, |results| {
            results.districts.get(id)
        });
        snapshot.districts.push(area);
    }
}

/// The national delegates of every group, including groups without any.
fn encode_national(
    rules: &caucus::SheetRules,
    national: &NationalDelegates,
) -> Vec<NationalResult> {
    let encode_group = |group: &caucus::Group| {
        let id = &group.id;
        let districts = national.districts.iter();
        NationalResult {
            group: id.to_string(),
            delegates: national.seats_of(id).get(),
            districts: districts
                .map(|(district, allocation)| (district.to_string(), allocation.seats_of(id).get()))
                .collect(),
            at_large: national.at_large.seats_of(id).get(),
            leaders: national.party_leaders.seats_of(id).get(),
        }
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

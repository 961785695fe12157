//! Writes the document of a publication.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use caucus::{Cell, ColumnId, SheetRules, Standing, Unit, UnitKind};
use ledger::Mark;
use receipt::ElectionKind;

use super::contests::{Contest, contest_name};
use super::output::{
    OutputBallotCounts, OutputElection, OutputGpUnit, OutputIdentifier, OutputReport, OutputStatus,
    PARTY_ID, Party, STATE_ID, count_type, gp_id, identifier, text,
};
use super::{
    BALLOTS, ELECTION, LEAF, LEAF_HASH, LOG_ROOT, LOG_SIZE, POOL, REGISTERED, REHEARSAL_PREFIX,
    REJECTED, SATELLITE, SHEET_VERSION, other_type,
};
use crate::OfficialStatus;
use crate::areas::{Area, areas, areas_of};
use crate::place::{Level, PlaceId};
use crate::publication::{Publication, PublishState, UnitRow};

pub(crate) fn write(publication: &Publication) -> Result<Vec<u8>, serde_json::Error> {
    let areas = areas(publication);
    let contests = Contest::all(publication);
    let state_counts = areas.first().map_or_default(|area| area.counts);
    let registered_voters =
        BTreeMap::from_iter(sheet_wide_numbers(publication, &areas, REGISTERED));
    let (prefix, test_type) = match publication.mode {
        ElectionKind::Live => ("", None),
        ElectionKind::Rehearsal => (REHEARSAL_PREFIX, Some("rehearsal")),
    };
    let units = publication.unit_rows();
    let units =
        units.map(|(roster_unit, row)| roster_gp_unit(&publication.rules, roster_unit, row));
    let unit_ids = unit_ids_by_area(publication);
    let log = publication.log_head;
    let rules_hash = publication.rules_hash.to_hex();
    let report = OutputReport {
        format: "precinct-level",
        generated_date: publication.generated_at.to_string(),
        issuer: format!("{prefix}{}", publication.issuer.name),
        issuer_abbreviation: &publication.issuer.abbreviation,
        sequence_start: 1,
        sequence_end: 1,
        status: status(publication, state_counts.reported == state_counts.units),
        vendor_application_id: format!("{} rules-sha256={rules_hash}", publication.build),
        is_test: publication.mode == ElectionKind::Rehearsal,
        test_type,
        notes: notes(publication) + &outcome_lines(publication),
        external_identifier: vec![
            other_identifier(LOG_SIZE, log.size.to_string()),
            other_identifier(LOG_ROOT, log.root.to_hex()),
        ],
        gp_unit: areas
            .iter()
            .map(|area| area_gp_unit(publication, &areas, area, &unit_ids))
            .chain(contests.iter().filter_map(Contest::district))
            .chain(units)
            .map(|unit| OutputGpUnit {
                voters_registered: registered_voters.get(&unit.id).copied(),
                ..unit
            })
            .collect(),
        party: [Party {
            id: PARTY_ID,
            name: text(&publication.issuer.name),
        }],
        election: [election(publication, &areas, &contests)],
    };
    serde_json::to_vec(&report)
}

fn status(publication: &Publication, is_complete: bool) -> &'static str {
    match publication.official {
        OfficialStatus::Certified => return "certified",
        OfficialStatus::Corrected => return "correction",
        OfficialStatus::Unofficial | OfficialStatus::Withheld => {}
    }
    if !is_complete {
        "unofficial-partial"
    } else if count_marked(publication, Mark::Recounted) > 0 {
        "recount"
    } else if count_marked(publication, Mark::Corrected) > 0 {
        "correction"
    } else {
        "unofficial-complete"
    }
}

fn count_marked(publication: &Publication, mark: Mark) -> usize {
    let units = publication.units.iter();
    units.filter(|row| row.marks.contains(&mark)).count()
}

fn notes(publication: &Publication) -> String {
    let data_sets_note = publication.rules.award().map_or("", |_| {
        "; three sets of data: first-alignment and final-alignment are people, \
         state-delegate-equivalents are rounded to four decimals from exact sums, and \
         county-delegates are what they are made of; none of them is a total of the others"
    });
    let certified = publication
        .certified_at
        .map_or_default(|it| format!("; certified_at={it}"));
    format!(
        "log_size={}; log_root_sha256={}; corrected_units={}; recounted_units={}; counts are as \
         reported{data_sets_note}{certified}",
        publication.log_head.size,
        publication.log_head.root.to_hex(),
        count_marked(publication, Mark::Corrected),
        count_marked(publication, Mark::Recounted),
    )
}

/// The standard has no field for whether a question has passed, or for a seat that is not filled.
fn outcome_lines(publication: &Publication) -> String {
    let contests = publication.rules.contests_in_order();
    let lines = contests.filter_map(|contest_rules| {
        let text = publication.outcome(contest_rules)?.text();
        Some(format!("\n{}: {text}", contest_name(contest_rules)))
    });
    lines.collect()
}

/// An identifier of a kind that the standard does not name.
fn other_identifier<'a>(
    kind: &'static str,
    value: impl Into<Cow<'a, str>>,
) -> OutputIdentifier<'a> {
    OutputIdentifier {
        r#type: "other",
        other_type: Some(kind),
        value: value.into(),
    }
}

/// The ids of the units that are direct parts of each area, ascending.
fn unit_ids_by_area(publication: &Publication) -> HashMap<PlaceId<'_>, Vec<&str>> {
    let mut ids: HashMap<_, Vec<_>> = HashMap::new();
    for unit in publication.roster.units() {
        let district = publication.section_district_of(unit);
        let county_or_pool = publication.county_or_pool_of(unit);
        for place in district.into_iter().chain([county_or_pool]) {
            ids.entry(place).or_default().push(unit.id.as_str());
        }
    }
    ids
}

fn area_gp_unit<'a>(
    publication: &'a Publication,
    areas: &[Area<'a>],
    area: &Area<'a>,
    unit_ids: &HashMap<PlaceId<'a>, Vec<&'a str>>,
) -> OutputGpUnit<'a> {
    let place = area.place;
    let id = |kind| vec![identifier(kind, place.id)];
    let (r#type, other_type, identifiers) = match place.level {
        Level::District => ("congressional", None, id("state-level")),
        Level::County => {
            let is_fips = place.id.len() == 5 && place.id.bytes().all(|byte| byte.is_ascii_digit());
            let mut ids = id(if is_fips { "fips" } else { "state-level" });
            if !is_fips {
                ids.extend(publication.fips(place).map(|code| identifier("fips", code)));
            }
            ("county", None, ids)
        }
        Level::Pool => ("other", Some(POOL), id("state-level")),
        Level::State
        | Level::Document
        | Level::Unit
        | Level::NationalDelegates
        | Level::Group
        | Level::Contest => ("state", None, Vec::new()),
    };
    let children = areas.iter().filter(|child| child.is_child_of(place));
    let units = unit_ids.get(&place).into_iter().flatten();
    let units = units.map(|id| Level::Unit.with_id(id));
    let children = children.map(|child| child.place).chain(units).map(gp_id);
    OutputGpUnit {
        id: gp_id(place),
        r#type,
        other_type,
        name: text(area.name),
        composing_gp_unit_ids: children.collect(),
        sub_units_reported: Some(area.counts.reported),
        total_sub_units: Some(area.counts.units),
        external_identifier: identifiers,
        ..OutputGpUnit::default()
    }
}

fn roster_gp_unit<'a>(rules: &SheetRules, unit: &'a Unit, row: &'a UnitRow) -> OutputGpUnit<'a> {
    let (r#type, other_type) = match &unit.kind {
        UnitKind::Precinct { .. } => ("precinct", None),
        UnitKind::Satellite { .. } => ("other", Some(SATELLITE)),
    };
    let mut identifiers = vec![identifier("state-level", row.unit.as_str())];
    if let Some(head) = row.report.head() {
        identifiers.push(other_identifier(LEAF_HASH, head.hash.to_hex()));
        identifiers.push(other_identifier(LEAF, head.index.to_string()));
        identifiers.push(other_identifier(SHEET_VERSION, head.seq.to_string()));
    }
    OutputGpUnit {
        id: gp_id(Level::Unit.with_id(row.unit.as_str())),
        r#type,
        other_type,
        name: text(&unit.name),
        voters_participated: row.report.figures().and_then(|figures| {
            let attendees = Cell::total(ColumnId::ATTENDEES);
            figures.worksheet.get(&attendees).copied()
        }),
        count_status: statuses(rules, row),
        external_identifier: identifiers,
        ..OutputGpUnit::default()
    }
}

fn statuses(rules: &SheetRules, row: &UnitRow) -> Vec<OutputStatus> {
    let total = match row.report.publish_state() {
        PublishState::NotReported => "not-processed",
        PublishState::Withheld => "in-process",
        PublishState::Released => "completed",
    };
    // The first status has the type `total`. The others have the type `other` and a word.
    let mut statuses = vec![(None, total)];
    let columns = rules.form().group_columns().iter();
    let mut columns: Vec<ColumnId> = columns.map(|column| column.id).collect();
    columns.extend(rules.award().map(|_| ColumnId::SDE));
    statuses.extend(columns.iter().map(|id| (Some(other_type(id)), total)));
    if row.report.publish_state() == PublishState::Withheld {
        statuses.push((Some("withheld"), "in-process"));
    }
    let second_entry = match row.standing {
        Standing::NotReported => None,
        Standing::ReportedOnce => Some("not-processed"),
        Standing::Confirmed => Some("completed"),
        Standing::UnderReview => Some("in-process"),
    };
    statuses.extend(second_entry.map(|status| (Some("second-entry"), status)));
    if row.standing == Standing::UnderReview {
        statuses.push((Some("under-review"), "in-process"));
    }
    statuses.extend(row.marks.iter().map(|mark| match mark {
        Mark::Disputed => (Some(mark.as_str()), "in-process"),
        Mark::Corrected | Mark::Recanvassed | Mark::Recounted | Mark::Late => {
            (Some(mark.as_str()), "completed")
        }
    }));
    let status = |(other_type, status): (Option<&str>, _)| OutputStatus {
        r#type: other_type.map_or("total", |_| "other"),
        other_type: other_type.map(str::to_owned),
        status,
    };
    statuses.into_iter().map(status).collect()
}

fn election<'a>(
    publication: &'a Publication,
    areas: &[Area<'a>],
    contests: &[Contest<'a>],
) -> OutputElection<'a> {
    let day = publication.day.to_string();
    OutputElection {
        name: text(&publication.title),
        start_date: day.clone(),
        end_date: day,
        r#type: "other",
        other_type: "caucus",
        election_scope_id: STATE_ID,
        external_identifier: [other_identifier(ELECTION, publication.election.as_str())],
        candidate: contests.iter().flat_map(Contest::candidates).collect(),
        ballot_counts: ballot_counts(publication, areas),
        contest: contests.iter().map(|it| it.to_output(areas)).collect(),
    }
}

/// The numbers of the room for the released units, and their sums for areas.
fn ballot_counts(publication: &Publication, areas: &[Area<'_>]) -> Vec<OutputBallotCounts> {
    let numbers = |name| sheet_wide_numbers(publication, areas, name);
    let cast = BTreeMap::from_iter(numbers(BALLOTS));
    let rejected = BTreeMap::from_iter(numbers(REJECTED));
    let ids: BTreeSet<&String> = cast.keys().chain(rejected.keys()).collect();
    let totals = ids.into_iter().map(|id| OutputBallotCounts {
        gp_unit_id: id.clone(),
        r#type: "total",
        other_type: None,
        ballots_cast: cast.get(id).copied(),
        ballots_rejected: rejected.get(id).copied(),
    });
    let sheet_wide_columns = publication.rules.form().room_columns().iter();
    let other_counts = sheet_wide_columns.map(|column| column.id.as_str());
    let other_counts = other_counts.filter(|name| ![BALLOTS, REJECTED, REGISTERED].contains(name));
    let other_counts = other_counts.map(|name| (name.to_owned(), numbers(name)));
    let other_counts = other_counts.chain(contest_numbers(publication, areas));
    let other_counts = other_counts.flat_map(|(name, numbers)| {
        let is_rejected = name.split_once('.').is_some_and(|(_, it)| it == REJECTED);
        numbers.into_iter().map(move |(gp_unit_id, number)| {
            let (r#type, other_type) = count_type(&name);
            OutputBallotCounts {
                gp_unit_id,
                r#type,
                other_type,
                ballots_cast: (!is_rejected).then_some(number),
                ballots_rejected: is_rejected.then_some(number),
            }
        })
    });
    totals.chain(other_counts).collect()
}

/// The numbers that each contest has, under names such as `governor.rejected`.
fn contest_numbers(
    publication: &Publication,
    areas: &[Area<'_>],
) -> Vec<(String, Vec<(String, u64)>)> {
    let rules = &publication.rules;
    let mut named_numbers = Vec::new();
    let contests = rules.contests_in_order();
    for contest in contests.filter_map(|it| it.contest_heading()) {
        for column in rules.columns_in_row(&contest.id.row_id()) {
            let cell = Cell::of(column.id, &contest.id.row_id());
            let numbers = cell_numbers(publication, areas, &cell);
            named_numbers.push((format!("{}.{}", contest.id, column.id), numbers));
        }
    }
    named_numbers
}

/// A number of the room for areas and units, by their ids. Empty if the form does not have it.
fn sheet_wide_numbers(
    publication: &Publication,
    areas: &[Area<'_>],
    name: &str,
) -> Vec<(String, u64)> {
    let mut room = publication.rules.form().room_columns().iter();
    let column = room.find(|column| column.id.as_str() == name);
    column.map_or_default(|it| cell_numbers(publication, areas, &Cell::total(it.id)))
}

/// A cell for the released units that have it, and its sums for their areas, by their ids.
fn cell_numbers(publication: &Publication, areas: &[Area<'_>], cell: &Cell) -> Vec<(String, u64)> {
    let mut sums: HashMap<PlaceId<'_>, u64> = HashMap::new();
    let mut units = Vec::new();
    for (unit, row) in publication.unit_rows() {
        let figures = row.report.figures();
        let Some(number) = figures.and_then(|figures| figures.worksheet.get(cell)) else {
            continue;
        };
        units.push((gp_id(Level::Unit.with_id(row.unit.as_str())), *number));
        for place in areas_of(publication, unit) {
            let sum = sums.entry(place).or_default();
            *sum = sum.saturating_add(*number);
        }
    }
    let areas = areas.iter();
    let sums = areas.filter_map(|area| Some((gp_id(area.place), *sums.get(&area.place)?)));
    sums.chain(units).collect()
}

//! Writes the document of a publication.
#![expect(clippy::struct_field_names, reason = "the names are the format's")]

use std::collections::BTreeMap;

use caucus::{Basis, ColumnId, GroupId, ResultRow, Score, SheetRules};
use serde::{Serialize, Serializer};

use super::{CUSTOM_FORM_SCHEMA, SCHEMA};
use crate::areas::{Area, Counts, area_rows, areas};
use crate::cells::columns_of;
use crate::decimal::Decimal;
use crate::expected::sde_of;
use crate::publication::{Figures, LogHead, Publication, UnitRow};

#[derive(Serialize)]
struct SnapshotFile<'a> {
    schema: &'static str,
    election: &'a str,
    title: &'a str,
    /// If the election has several contests: the id of the one that is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<&'a str>,
    issuer: &'a str,
    mode: &'static str,
    day: String,
    generated: String,
    build: &'a str,
    rules_hash: String,
    log: Log,
    result_status: &'static str,
    certified_at: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<JsonOutcome<'a>>,
    groups: Vec<Group<'a>>,
    areas: Vec<AreaRow<'a>>,
    national: BTreeMap<&'static str, Vec<NationalSeats<'a>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    national_open: Option<u64>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    national_being_checked: BTreeMap<&'a str, u64>,
    units: Vec<Unit<'a>>,
}

#[derive(Serialize)]
struct JsonOutcome<'a> {
    stage: &'static str,
    text: String,
    elected: &'a [String],
    elected_names: &'a [String],
    passed: Option<bool>,
    is_final: bool,
    not_final: &'a [&'static str],
    can_change: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedLog"))]
pub(crate) struct Log {
    size: u64,
    root: String,
}

#[derive(Serialize)]
struct Group<'a> {
    group: &'a str,
    name: &'a str,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    withdrawn: bool,
}

#[derive(Serialize)]
struct AreaRow<'a> {
    level: &'static str,
    place: &'a str,
    name: &'a str,
    within: Option<&'a str>,
    #[serde(flatten)]
    counts: Counts,
    percent_reporting: Decimal,
    percent_verified: Decimal,
    precincts_total: u64,
    precincts_reported: u64,
    precincts_confirmed: u64,
    precincts_percent_reported: Decimal,
    #[serde(skip_serializing_if = "Option::is_none")]
    fips_code: Option<&'static str>,
    results: BTreeMap<&'static str, Vec<GroupRow<'a>>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedGroup"))]
struct GroupRow<'a> {
    /// `None` for the room.
    group: Option<&'a str>,
    #[serde(flatten)]
    numbers: Numbers,
    #[serde(flatten)]
    equivalents: Option<Equivalents>,
    /// For a unit, the award that the rules give.
    #[serde(skip_serializing_if = "Option::is_none")]
    recomputed: Option<RecomputedRow>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "FeedRecomputed"))]
struct RecomputedRow {
    #[serde(flatten)]
    numbers: Numbers,
    #[serde(flatten)]
    equivalents: Equivalents,
}

/// The worth of a group's delegates.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Worth"))]
struct Equivalents {
    /// State delegate equivalents, with four decimals.
    #[cfg_attr(test, schemars(with = "serde_json::Number"))]
    sde: Decimal,
    /// The same as an exact fraction.
    sde_exact: String,
}

/// Numbers, each under the name of its column.
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(with = "BTreeMap<String, u64>"))]
struct Numbers(Vec<(ColumnId, u64)>);

impl Serialize for Numbers {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(id, number)| (id.as_str(), number)))
    }
}

#[derive(Serialize)]
struct NationalSeats<'a> {
    part: &'a str,
    group: &'a str,
    delegates: u64,
}

/// One unit of the document, and of the feed.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedUnit"))]
pub(crate) struct Unit<'a> {
    unit: &'a str,
    /// `precinct` or `satellite`.
    level: &'static str,
    name: &'a str,
    /// The id of its county or pool.
    within: &'a str,
    /// The id of its district. Absent unless its county lies in several.
    #[serde(skip_serializing_if = "Option::is_none")]
    within_district: Option<&'a str>,
    /// `silent` without a report; otherwise `released` or `withheld`.
    published: &'static str,
    /// `silent`, `received`, `verified`, or `held` for a unit under review.
    standing: &'static str,
    marks: Vec<&'static str>,
    findings: Vec<&'static str>,
    head: Option<HeadRow>,
    /// `None` if the unit has not reported or is withheld. Each number is under the id of its column.
    figures: Option<UnitFigures<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedHead"))]
struct HeadRow {
    seq: u64,
    leaf: u64,
    leaf_hash: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedFigures"))]
struct UnitFigures<'a> {
    #[serde(flatten)]
    sheet_wide: Numbers,
    #[serde(skip_serializing_if = "Option::is_none")]
    undecided: Option<u64>,
    groups: Vec<GroupRow<'a>>,
}

pub(crate) fn write(publication: &Publication) -> Result<Vec<u8>, serde_json::Error> {
    let groups = publication.rules.groups().iter().map(|group| Group {
        group: group.id.as_str(),
        name: &group.name,
        withdrawn: publication.withdrawn_groups.contains(&group.id),
    });
    let areas = areas(publication).into_iter();
    let national = publication.national_delegates.iter().map(|(basis, rows)| {
        let rows = rows.iter().map(|row| NationalSeats {
            part: &row.category,
            group: row.group.as_str(),
            delegates: row.delegates.get(),
        });
        (basis.as_str(), rows.collect())
    });
    let in_doubt = publication.national_in_doubt.iter();
    let units = publication.unit_rows();
    let units = units.map(|(unit, row)| unit_json(publication, unit, row));
    let contest = publication.rules.contest_heading();
    let outcome = publication.outcome(&publication.rules);
    let document = SnapshotFile {
        schema: match publication.rules.form().column(ColumnId::ATTENDEES) {
            Some(_) => SCHEMA,
            None => CUSTOM_FORM_SCHEMA,
        },
        election: publication.election.as_str(),
        title: &publication.title,
        contest: contest.map(|it| it.id.as_str()),
        contest_name: contest.map(|it| it.name.as_str()),
        issuer: &publication.issuer.name,
        mode: publication.mode.as_str(),
        day: publication.day.to_string(),
        generated: publication.generated_at.to_string(),
        build: &publication.build,
        rules_hash: publication.rules_hash.to_hex(),
        log: log_json(publication.log_head),
        result_status: publication.file_status(),
        certified_at: publication.certified_at.map(|it| it.to_string()),
        outcome: outcome.map(|it| JsonOutcome {
            stage: it.stage,
            text: it.text(),
            elected: &it.elected,
            elected_names: &it.elected_names,
            passed: it.passed,
            is_final: it.is_final,
            not_final: &it.not_final,
            can_change: it.can_change,
        }),
        groups: groups.collect(),
        areas: areas.map(|area| area_row(publication, &area)).collect(),
        national: national.collect(),
        national_open: publication.open_national_delegates(),
        national_being_checked: in_doubt
            .map(|(part, it)| (part.as_str(), it.get()))
            .collect(),
        units: units.collect(),
    };
    serde_json::to_vec(&document)
}

/// The log from which something was read, in the document and the feed.
pub(crate) fn log_json(head: LogHead) -> Log {
    Log {
        size: head.size.get(),
        root: head.root.to_hex(),
    }
}

fn area_row<'a>(publication: &'a Publication, area: &Area<'a>) -> AreaRow<'a> {
    let counts = area.counts;
    let results = Basis::ALL.into_iter().filter_map(|basis| {
        let rows = area_rows(publication, basis, area.place)?;
        let rows = rows.iter().map(|it| sum_row(&publication.rules, it));
        Some((basis.as_str(), rows.collect()))
    });
    AreaRow {
        level: area.place.level.as_str(),
        place: area.place.id,
        name: area.name,
        within: area.district.map(caucus::DistrictId::as_str),
        counts,
        percent_reporting: Decimal(counts.percent_reporting()),
        percent_verified: Decimal(counts.percent_verified()),
        precincts_total: area.counts.units,
        precincts_reported: area.counts.reported,
        precincts_confirmed: area.counts.verified,
        precincts_percent_reported: Decimal(area.counts.percent_reporting()),
        fips_code: publication.fips(area.place),
        results: results.collect(),
    }
}

fn sum_row<'a>(rules: &SheetRules, row: &'a ResultRow) -> GroupRow<'a> {
    let columns = columns_of(rules, row).iter().map(|column| column.id);
    GroupRow {
        group: row.group.as_ref().map(GroupId::as_str),
        numbers: Numbers(columns.zip(row.numbers.iter().copied()).collect()),
        equivalents: rules.award().map(|_| equivalents(&row.sde)),
        recomputed: None,
    }
}

pub(crate) fn unit_json<'a>(
    publication: &'a Publication,
    unit: &'a caucus::Unit,
    row: &'a UnitRow,
) -> Unit<'a> {
    let district = publication.roster.district_if_divided(unit);
    let figures = row.report.figures();
    Unit {
        unit: row.unit.as_str(),
        level: unit.kind.as_str(),
        name: &unit.name,
        within: publication.roster.area_of(unit),
        within_district: district.map(caucus::DistrictId::as_str),
        published: row.report.publish_state().as_str(),
        standing: row.standing.as_str(),
        marks: row.marks.iter().map(|mark| mark.as_str()).collect(),
        findings: row.findings.iter().map(|code| code.as_str()).collect(),
        head: row.report.head().map(|head| HeadRow {
            seq: head.seq,
            leaf: head.index.get(),
            leaf_hash: head.hash.to_hex(),
        }),
        figures: figures.map(|figures| unit_figures(&publication.rules, figures)),
    }
}

fn unit_figures<'a>(rules: &'a SheetRules, figures: &Figures) -> UnitFigures<'a> {
    let room = rules.form().room_columns().iter().map(|column| column.id);
    let number = |column| (column, figures.number(rules, Basis::Reported, column, None));
    let groups = rules.groups().iter();
    UnitFigures {
        sheet_wide: Numbers(room.map(number).collect()),
        undecided: rules
            .award()
            .map(|_| figures.recomputed_award.undecided.get()),
        groups: groups.map(|it| group_row(rules, figures, &it.id)).collect(),
    }
}

fn group_row<'a>(rules: &SheetRules, figures: &Figures, group: &'a GroupId) -> GroupRow<'a> {
    let columns = rules.form().group_columns().iter().map(|column| column.id);
    let is_result = |column: &ColumnId| rules.form().result_sum().columns().eq([*column]);
    let result_columns = columns.clone().filter(is_result);
    let number = |basis, column| (column, figures.number(rules, basis, column, Some(group)));
    let recomputed_numbers = result_columns.map(|column| number(Basis::Recomputed, column));
    let award = rules.award();
    GroupRow {
        group: Some(group.as_str()),
        numbers: Numbers(columns.map(|it| number(Basis::Reported, it)).collect()),
        equivalents: award.map(|_| equivalents(&sde_of(&figures.sde, group))),
        recomputed: award.map(|_| RecomputedRow {
            numbers: Numbers(recomputed_numbers.collect()),
            equivalents: equivalents(&sde_of(&figures.recomputed_sde, group)),
        }),
    }
}

fn equivalents(sde: &Score) -> Equivalents {
    Equivalents {
        sde: Decimal(sde.decimal(4)),
        sde_exact: sde.fraction_text(),
    }
}

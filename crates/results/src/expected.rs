//! Splits a publication into single values, against which a file is checked.
//!
//! The writers do not use this module. The format's own reader parses the file, and each value in the file
//! must equal the expected one. Every expected value is found exactly once, with the same text. Texts are
//! compared, not numbers: `0.24` is not `0.2400`.

use std::cell::Cell;
use std::collections::{BTreeMap, HashMap};
use std::fmt::{self, Write as _};
use std::ops::Range;

use caucus::{
    Basis, ColumnId, ContestRules, ElectionRules, GroupId, Score, SheetRules, Unit, words,
};

use crate::Format;
use crate::areas::{Area, area_rows, areas};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, PlaceId};
use crate::publication::{Figures, Publication, UnitRow, UnitSdes};

words! {
    /// A value that is not a group's figure.
    pub(crate) Field {
        Election "election",
        Title "title",
        /// One of several contests. No column can have this word or the next two, because they have a space.
        Contest "id of the contest",
        ContestName "name of the contest",
        ContestUnits "units of the contest",
        Issuer "issuer",
        Mode "mode",
        Day "day",
        Generated "generated",
        LogSize "log_size",
        LogRoot "log_root",
        Build "build",
        RulesHash "rules_hash",
        ResultStatus "result_status",
        /// When two publishers certified them.
        CertifiedAt "certified_at",
        Name "name",
        /// `withdrawn`, for a group that has withdrawn. No column can have this word, because it has a space.
        Candidacy "state of candidacy",
        /// Precinct, satellite, county, pool, district or state.
        Level "level",
        /// The county or pool of a unit, the district of a county or pool.
        ParentArea "within",
        /// The district of a precinct whose county lies in several.
        WithinDistrict "within_district",
        /// What is shown of the unit.
        Published "published",
        Standing "standing",
        Marks "marks",
        Findings "findings",
        SheetVersion "seq",
        /// Index in the log.
        Leaf "leaf",
        LeafHash "leaf_hash",
        /// Delegates that no group is certain to get.
        Undecided "undecided",
        /// National delegates that figures which cannot be right could move.
        BeingChecked "being_checked",
        Units "units",
        UnitsReleased "reported",
        UnitsVerified "verified",
        UnitsUnderReview "held",
        UnitsWithheld "withheld",
        /// Percent of units released.
        PercentReporting "percent_reporting",
        PercentVerified "percent_verified",
        /// The same as `units`. No column can have this word or the next ones, because of the `_`.
        Precincts "precincts_total",
        /// Of these, released.
        PrecinctsReported "precincts_reported",
        /// Of these, verified.
        PrecinctsConfirmed "precincts_confirmed",
        PercentOfPrecincts "precincts_percent_reported",
        /// A column that is always empty, because no file has the test line.
        TestLine "test_line",
        /// The FIPS code of a county, or of a unit's county.
        Fips "fips_code",
        Outcome "outcome_text",
        Elected "outcome_elected",
        Passed "outcome_passed",
        Final "outcome_final",
        /// `winner`, for a candidate whose election is certified.
        Winner "state after the election",
    }
}

impl Field {
    /// The values about the outcome, in the order of [`Publication::outcome_cells`].
    pub(crate) const OUTCOME_FIELDS: [Self; 4] =
        [Self::Outcome, Self::Elected, Self::Passed, Self::Final];

    fn is_outcome_or_fips(self) -> bool {
        Self::OUTCOME_FIELDS.contains(&self) || matches!(self, Self::Fips | Self::Winner)
    }

    pub(crate) const fn is_in_every_row(self) -> bool {
        matches!(
            self,
            Self::Election | Self::Mode | Self::LogSize | Self::ResultStatus | Self::CertifiedAt
        )
    }

    /// Whether it is a number. Otherwise it is a text.
    pub(crate) const fn is_number(self) -> bool {
        matches!(
            self,
            Self::LogSize
                | Self::SheetVersion
                | Self::Leaf
                | Self::Undecided
                | Self::BeingChecked
                | Self::Units
                | Self::UnitsReleased
                | Self::UnitsVerified
                | Self::UnitsUnderReview
                | Self::UnitsWithheld
                | Self::PercentReporting
                | Self::PercentVerified
                | Self::Precincts
                | Self::PrecinctsReported
                | Self::PrecinctsConfirmed
                | Self::PercentOfPrecincts
        )
    }
}

/// Identifies a value among those of one place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub(crate) enum Column<'a> {
    Field(Field),
    /// A group's figure. If the group is empty, a figure of the room.
    #[display("{_2} {_1} {_0}")]
    Cell(Basis, ColumnId, &'a str),
    /// The number that ranks a group in a count.
    #[display("result of {_0}")]
    RankingTotal(&'a str),
    /// A group's equivalents as a fraction.
    #[display("{_1} sde {_0} as a fraction")]
    SdeFraction(Basis, &'a str),
}

impl Column<'_> {
    /// An error at this cell of a format's file.
    pub(crate) fn fault(self, format: Format, place: PlaceId<'_>, what: Difference) -> ExportFault {
        ExportFault {
            format,
            place: place.to_string(),
            cell: self.to_string(),
            what,
        }
    }
}

/// Every value that a file of one format must contain.
pub(crate) struct ExpectedValues<'a> {
    format: Format,
    publication: &'a Publication,
    /// The values of each column, ascending by the numbers of their places. A file lists the places in that order, by
    /// rows or by columns, so its check reads the memory in order.
    values: BTreeMap<Column<'a>, Vec<ExpectedValue>>,
    place_numbers: HashMap<PlaceId<'a>, usize>,
    /// The texts of all values, which saves an allocation for each.
    texts: String,
}

struct ExpectedValue {
    place_number: usize,
    /// Its position in [`ExpectedValues::texts`].
    text: Range<usize>,
    is_matched: Cell<bool>,
}

impl<'a> ExpectedValues<'a> {
    /// Splits a publication into the values of a format.
    pub(crate) fn new(publication: &'a Publication, format: Format) -> Self {
        let mut expected = Self {
            format,
            publication,
            values: BTreeMap::new(),
            place_numbers: HashMap::with_capacity(publication.units.len()),
            texts: String::new(),
        };
        expected.add_header(publication);
        expected.add_outcomes(&publication.rules);
        for (unit, row) in publication.unit_rows() {
            let place = Level::Unit.with_id(row.unit.as_str());
            expected.add_unit(unit, publication.roster.area_of(unit), row);
            if let Some(district) = publication.section_district_of(unit) {
                expected.add_field(place, Field::WithinDistrict, district.id);
            }
            if format != Format::Json {
                expected.add_fips(place, publication.county_or_pool_of(unit));
            }
            if let Some(figures) = row.report.figures() {
                expected.add_figures(place, publication.rules.of_unit(unit), figures);
            }
        }
        for area in areas(publication) {
            expected.add_area(publication, &area);
        }
        for (basis, rows) in &publication.national_delegates {
            for row in rows {
                let column = Column::Cell(*basis, ColumnId::DELEGATES, row.group.as_str());
                let place = Level::NationalDelegates.with_id(&row.category);
                expected.add(place, column, row.delegates);
            }
        }
        for (part, seats) in &publication.national_in_doubt {
            expected.add_field(
                Level::NationalDelegates.with_id(part),
                Field::BeingChecked,
                seats,
            );
        }
        for values in expected.values.values_mut() {
            values.sort_by_key(|it| it.place_number);
        }
        expected
    }

    fn add(&mut self, place: PlaceId<'a>, column: Column<'a>, text: impl fmt::Display) {
        if format_has_value(self.format, place, column) {
            let start = self.texts.len();
            // Writing to a string cannot fail.
            let _ = write!(self.texts, "{text}");
            let next_number = self.place_numbers.len();
            self.values.entry(column).or_default().push(ExpectedValue {
                place_number: *self.place_numbers.entry(place).or_insert(next_number),
                text: start..self.texts.len(),
                is_matched: Cell::new(false),
            });
        }
    }

    fn add_field(&mut self, place: PlaceId<'a>, field: Field, text: impl fmt::Display) {
        self.add(place, Column::Field(field), text);
    }

    fn add_sde(&mut self, place: PlaceId<'a>, basis: Basis, group: &'a str, sde: &Score) {
        let column = Column::Cell(basis, ColumnId::SDE, group);
        self.add(place, column, sde.decimal(4));
        let column = Column::SdeFraction(basis, group);
        self.add(place, column, sde.fraction_text());
    }

    fn add_header(&mut self, publication: &'a Publication) {
        let document = PlaceId::DOCUMENT;
        self.add_field(document, Field::Election, publication.election.as_str());
        self.add_field(document, Field::Title, publication.title.as_str());
        self.add_field(document, Field::Mode, publication.mode.as_str());
        self.add_field(document, Field::Day, publication.day);
        self.add_field(document, Field::Generated, publication.generated_at);
        self.add_field(document, Field::LogSize, publication.log_head.size);
        self.add_field(document, Field::LogRoot, publication.log_head.root.to_hex());
        self.add_field(document, Field::Build, publication.build.as_str());
        self.add_field(document, Field::RulesHash, publication.rules_hash.to_hex());
        self.add_field(document, Field::Issuer, publication.issuer.name.as_str());
        self.add_field(document, Field::ResultStatus, publication.file_status());
        if let Some(time) = publication.certified_at {
            self.add_field(document, Field::CertifiedAt, time);
        }
        let rules = &publication.rules;
        if let Some(contest) = rules.contest_heading() {
            self.add_field(document, Field::Contest, contest.id.as_str());
            self.add_field(document, Field::ContestName, contest.name.as_str());
        }
        if rules.has_contests() {
            for contest_rules in rules.contests_in_order() {
                self.add_contest(publication, contest_rules);
            }
        } else {
            for group in rules.groups() {
                let place = Level::Group.with_id(group.id.as_str());
                self.add_field(place, Field::Name, group.name.as_str());
            }
        }
        for group in &publication.withdrawn_groups {
            // NIST's standard has this mark only for candidates.
            let is_own =
                |it: &ContestRules| !rules.has_contests() || it.group_in_contest(group).is_some();
            let mut contests = rules.contests_in_order();
            if self.format == Format::Nist && contests.any(|it| it.is_question() && is_own(it)) {
                continue;
            }
            let group = Level::Group.with_id(group.as_str());
            self.add_field(group, Field::Candidacy, "withdrawn");
        }
    }

    fn add_outcomes(&mut self, rules: &'a ElectionRules) {
        let cells = self.publication.outcome_cells();
        for (field, text) in Field::OUTCOME_FIELDS.into_iter().zip(cells) {
            if !text.is_empty() {
                self.add_field(PlaceId::DOCUMENT, field, text);
            }
        }
        let winners = rules
            .contests_in_order()
            .flat_map(|contest_rules| self.publication.certified_winners(contest_rules));
        for group in winners.filter_map(|id| rules.group(&id)) {
            let place = Level::Group.with_id(group.id.as_str());
            self.add_field(place, Field::Winner, "winner");
        }
    }

    fn add_fips(&mut self, place: PlaceId<'a>, county: PlaceId<'_>) {
        if let Some(code) = self.publication.fips(county) {
            self.add_field(place, Field::Fips, code);
        }
    }

    /// One contest of a whole election, and its groups.
    fn add_contest(&mut self, publication: &'a Publication, contest_rules: &'a ContestRules) {
        let Some(contest) = contest_rules.contest_heading() else {
            return;
        };
        let place = Level::Contest.with_id(contest.id.as_str());
        let units: Vec<&UnitRow> = publication.units_of(contest_rules).collect();
        let reported_units = units.iter().filter(|row| row.report.figures().is_some());
        self.add_field(place, Field::Name, contest.name.as_str());
        self.add_field(place, Field::Units, units.len());
        self.add_field(place, Field::UnitsReleased, reported_units.count());
        if units.len() < publication.units.len() {
            let ids = join_words(units.iter().map(|row| &row.unit));
            self.add_field(place, Field::ContestUnits, ids);
        }
        for group in contest_rules.groups() {
            let row_id = contest_rules.group_in_report(&group.id);
            if let Some(row_group) = publication.rules.group(&row_id) {
                let place = Level::Group.with_id(row_group.id.as_str());
                self.add_field(place, Field::Name, group.name.as_str());
            }
        }
    }

    fn add_unit(&mut self, unit: &'a Unit, parent_id: &'a str, row: &'a UnitRow) {
        let place = Level::Unit.with_id(row.unit.as_str());
        self.add_field(place, Field::Name, unit.name.as_str());
        self.add_field(place, Field::Level, unit.kind.as_str());
        self.add_field(place, Field::ParentArea, parent_id);
        self.add_field(place, Field::Published, row.report.publish_state().as_str());
        self.add_field(place, Field::Standing, row.standing.as_str());
        if !row.marks.is_empty() {
            self.add_field(place, Field::Marks, join_words(&row.marks));
        }
        if !row.findings.is_empty() {
            self.add_field(place, Field::Findings, join_words(&row.findings));
        }
        if let Some(head) = row.report.head() {
            self.add_field(place, Field::SheetVersion, head.seq);
            self.add_field(place, Field::Leaf, head.index);
            self.add_field(place, Field::LeafHash, head.hash.to_hex());
        }
    }

    fn add_figures(&mut self, place: PlaceId<'a>, rules: &'a SheetRules, figures: &'a Figures) {
        let worksheet = &figures.worksheet;
        for (cell, number) in worksheet.cells() {
            let group = cell.group.as_ref().map_or("", GroupId::as_str);
            let column = Column::Cell(Basis::Reported, cell.column, group);
            self.add(place, column, number);
        }
        if rules.award().is_none() {
            for group in rules.groups() {
                let result = worksheet.sum_of_group(rules.form().result_sum(), &group.id);
                self.add(place, Column::RankingTotal(group.id.as_str()), result);
            }
            return;
        }
        self.add_field(place, Field::Undecided, figures.recomputed_award.undecided);
        for group in rules.groups() {
            let id = &group.id;
            let name = group.id.as_str();
            for column in rules.form().result_sum().columns() {
                let column = Column::Cell(Basis::Recomputed, column, name);
                self.add(place, column, figures.recomputed_award.by_group.get(id));
            }
            self.add_sde(place, Basis::Reported, name, &sde_of(&figures.sde, id));
            let recomputed_sde = sde_of(&figures.recomputed_sde, id);
            self.add_sde(place, Basis::Recomputed, name, &recomputed_sde);
        }
    }

    fn add_area(&mut self, publication: &'a Publication, area: &Area<'a>) {
        let place = area.place;
        let counts = area.counts;
        self.add_field(place, Field::Name, area.name);
        self.add_field(place, Field::Level, place.level.as_str());
        if let Some(district) = area.district {
            self.add_field(place, Field::ParentArea, district.as_str());
        }
        self.add_field(place, Field::Units, counts.units);
        self.add_field(place, Field::UnitsReleased, counts.reported);
        self.add_field(place, Field::UnitsVerified, counts.verified);
        self.add_field(place, Field::UnitsUnderReview, counts.held);
        self.add_field(place, Field::UnitsWithheld, counts.withheld);
        self.add_field(place, Field::PercentReporting, counts.percent_reporting());
        self.add_field(place, Field::PercentVerified, counts.percent_verified());
        self.add_field(place, Field::Precincts, counts.units);
        self.add_field(place, Field::PrecinctsReported, counts.reported);
        self.add_field(place, Field::PrecinctsConfirmed, counts.verified);
        self.add_field(place, Field::PercentOfPrecincts, counts.percent_reporting());
        self.add_fips(place, place);
        for basis in Basis::ALL {
            for row in area_rows(publication, basis, place).unwrap_or_default() {
                let name = row.group.as_ref().map_or("", GroupId::as_str);
                let form = publication.rules.form();
                let columns = match &row.group {
                    Some(_) => form.group_columns(),
                    None => form.room_columns(),
                };
                for (column, number) in columns.iter().zip(&row.numbers) {
                    self.add(place, Column::Cell(basis, column.id, name), number);
                }
                if publication.rules.award().is_some() {
                    self.add_sde(place, basis, name, &row.sde);
                } else if basis == Basis::Reported && row.group.is_some() {
                    self.add(place, Column::RankingTotal(name), row.sde.decimal(0));
                }
            }
        }
    }

    /// Compares a value in a file with the expected one. Each value may be in the file only once.
    pub(crate) fn check_value(
        &self,
        place: PlaceId<'_>,
        column: Column<'_>,
        written: &str,
    ) -> Result<(), ExportFault> {
        if self.check_repeatable(place, column, written)? {
            return Err(column.fault(self.format, place, Difference::Twice));
        }
        Ok(())
    }

    /// Like [`ExpectedValues::check_value`], for values that a table repeats in each of its rows. Returns whether the value
    /// was found before.
    pub(crate) fn check_repeatable(
        &self,
        place: PlaceId<'_>,
        column: Column<'_>,
        written: &str,
    ) -> Result<bool, ExportFault> {
        let expected = self.values.get(&column).and_then(|values| {
            let number = self.place_numbers.get(&place)?;
            let index = values.binary_search_by_key(number, |it| it.place_number);
            values.get(index.ok()?)
        });
        let Some(expected) = expected else {
            let written = written.to_owned();
            return Err(column.fault(self.format, place, Difference::Unexpected { written }));
        };
        if self.text_of(expected) != written {
            let what = Difference::Differs {
                written: written.to_owned(),
                expected_text: self.text_of(expected).to_owned(),
            };
            return Err(column.fault(self.format, place, what));
        }
        Ok(expected.is_matched.replace(true))
    }

    /// Returns an error for the first expected value that is not in the file.
    pub(crate) fn check_complete(&self) -> Result<(), ExportFault> {
        let missing = self.values.iter().filter_map(|(column, values)| {
            Some((column, values.iter().find(|it| !it.is_matched.get())?))
        });
        let Some((column, expected)) = missing.min_by_key(|(_, it)| it.place_number) else {
            return Ok(());
        };
        let mut places = self.place_numbers.iter();
        let place = places.find(|(_, number)| **number == expected.place_number);
        let place = place.map_or(PlaceId::DOCUMENT, |(place, _)| *place);
        let expected_text = self.text_of(expected).to_owned();
        Err(column.fault(self.format, place, Difference::Missing { expected_text }))
    }

    fn text_of(&self, value: &ExpectedValue) -> &str {
        self.texts.get(value.text.clone()).unwrap_or_default()
    }
}

/// A group's equivalents; zero if it has none.
pub(crate) fn sde_of(sdes: &UnitSdes, group: &GroupId) -> Score {
    sdes.get(group).cloned().unwrap_or_default()
}

pub(crate) fn join_words(words: impl IntoIterator<Item = impl fmt::Display>) -> String {
    let words: Vec<String> = words.into_iter().map(|word| word.to_string()).collect();
    words.join(" ")
}

fn format_has_value(format: Format, place: PlaceId<'_>, column: Column<'_>) -> bool {
    match format {
        Format::Json => !matches!(
            column,
            Column::RankingTotal(_) | Column::Field(Field::Winner)
        ),
        Format::CsvTidy => is_in_tables(place, column),
        Format::CsvWide => {
            matches!(place.level, Level::Document | Level::Unit) && is_in_tables(place, column)
        }
        Format::Nist => is_in_nist(place, column),
    }
}

/// Tables have no place for values about the whole publication. Five of these are repeated in every row, and the
/// outcome in some.
fn is_in_tables(place: PlaceId<'_>, column: Column<'_>) -> bool {
    match (place.level, column) {
        (Level::Group, _)
        | (
            _,
            Column::SdeFraction(..)
            | Column::RankingTotal(_)
            | Column::Field(Field::WithinDistrict),
        ) => false,
        (_, Column::Cell(..)) => true,
        (Level::Document, Column::Field(field)) => {
            field.is_in_every_row() || field.is_outcome_or_fips()
        }
        (_, Column::Field(field)) => !matches!(
            field,
            Field::UnitsUnderReview
                | Field::UnitsWithheld
                | Field::PercentReporting
                | Field::PercentVerified
        ),
    }
}

/// The standard has no place for other bases, for codes of findings and for national delegates. For an area
/// it has only the number of units and the number of those that have reported.
fn is_in_nist(place: PlaceId<'_>, column: Column<'_>) -> bool {
    match column {
        Column::SdeFraction(..) => false,
        Column::RankingTotal(_) => true,
        // The room's numbers for areas are sums. The checker adds them up instead.
        Column::Cell(basis, _, group) => {
            let is_area_sum = group.is_empty() && place.level != Level::Unit;
            basis == Basis::Reported && place.level != Level::NationalDelegates && !is_area_sum
        }
        Column::Field(field) if field.is_outcome_or_fips() => field == Field::Winner,
        Column::Field(field) => !matches!(
            field,
            Field::Findings
                | Field::Precincts
                | Field::PrecinctsReported
                | Field::PrecinctsConfirmed
                | Field::PercentOfPrecincts
                | Field::TestLine
                | Field::Contest
                | Field::ContestName
                | Field::ResultStatus
                | Field::CertifiedAt
                | Field::Undecided
                | Field::BeingChecked
                | Field::UnitsVerified
                | Field::UnitsUnderReview
                | Field::UnitsWithheld
                | Field::PercentReporting
                | Field::PercentVerified
        ),
    }
}

//! Splits a publication into single facts, against which a file is checked.
//!
//! The writers do not use this module. The format's own reader parses the file, and each fact in the file
//! must *meet* the expected one. Every expected fact is met exactly once, with the same text. Texts are
//! compared, not numbers: `0.24` is not `0.2400`.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;

use caucus::{Basis, ColumnId, GroupId, Kind, Rules, Sde, Unit, words};

use crate::Format;
use crate::areas::{Area, area_rows, areas};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, PlaceId, area_of};
use crate::publication::{Figures, Publication, UnitRow};
use crate::supplement::Supplement;

words! {
    /// A fact that is not a group's figure.
    pub(crate) Fact {
        /// The election.
        Election "election",
        /// The title of the election.
        Title "title",
        /// One of several contests. No column can have this word or the next two, because they have a space.
        Contest "id of the contest",
        /// Its name.
        ContestName "name of the contest",
        /// The ids of the units that have a contest.
        ContestUnits "units of the contest",
        /// The publisher.
        Issuer "issuer",
        /// Live or rehearsal.
        Mode "mode",
        /// The day of the caucuses.
        Day "day",
        /// When the file was made.
        Generated "generated",
        /// Leaves of the log.
        LogSize "log_size",
        /// Root of the log.
        LogRoot "log_root",
        /// The program.
        Build "build",
        /// Hash of the rule file.
        RulesHash "rules_hash",
        /// How official the results are.
        ResultStatus "result_status",
        /// When two publishers certified them.
        CertifiedAt "certified_at",
        /// The name of the place.
        Name "name",
        /// `withdrawn`, for a group that has withdrawn. No column can have this word, because it has a space.
        Candidacy "state of candidacy",
        /// Precinct, satellite, county, pool, district or state.
        Level "level",
        /// The county or pool of a unit, the district of a county or pool.
        Within "within",
        /// What is shown of the unit.
        Published "published",
        /// The unit's standing.
        Standing "standing",
        /// Marks in addition to the standing.
        Marks "marks",
        /// Codes of findings.
        Findings "findings",
        /// Version of the sheet.
        Seq "seq",
        /// Index in the log.
        Leaf "leaf",
        /// Hash of the leaf.
        LeafHash "leaf_hash",
        /// Delegates that no group is certain to get.
        Undecided "undecided",
        /// Units of an area.
        Units "units",
        /// Units released.
        Reported "reported",
        /// Units verified.
        Verified "verified",
        /// Units under review.
        Held "held",
        /// Units withheld.
        Withheld "withheld",
        /// Percent of units released.
        PercentReporting "percent_reporting",
        /// Percent of units verified.
        PercentVerified "percent_verified",
        /// Units of an area without the test line. No column can have this word or the next ones, because of the `_`.
        Precincts "precincts_total",
        /// Of these, released.
        PrecinctsReported "precincts_reported",
        /// Of these, verified.
        PrecinctsConfirmed "precincts_confirmed",
        /// Percent of the precincts that are released.
        PercentOfPrecincts "precincts_percent_reported",
        /// `true` for the test line.
        TestLine "test_line",
        /// The FIPS code of a county, or of a unit's county.
        Fips "fips_code",
        /// The outcome in words.
        Outcome "outcome_text",
        /// The names of the elected.
        Elected "outcome_elected",
        /// Whether a question has passed.
        Passed "outcome_passed",
        /// Whether the outcome is final.
        Final "outcome_final",
        /// `winner`, for a candidate whose election is certified.
        Winner "state after the election",
    }
}

impl Fact {
    /// The facts about the outcome, in the order of [`Supplement::outcome_cells`].
    pub(crate) const OUTCOME_FACTS: [Self; 4] =
        [Self::Outcome, Self::Elected, Self::Passed, Self::Final];

    fn is_of_supplement(self) -> bool {
        Self::OUTCOME_FACTS.contains(&self) || matches!(self, Self::Fips | Self::Winner)
    }

    /// Whether tables repeat it in every row.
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
                | Self::Seq
                | Self::Leaf
                | Self::Undecided
                | Self::Units
                | Self::Reported
                | Self::Verified
                | Self::Held
                | Self::Withheld
                | Self::PercentReporting
                | Self::PercentVerified
                | Self::Precincts
                | Self::PrecinctsReported
                | Self::PrecinctsConfirmed
                | Self::PercentOfPrecincts
        )
    }
}

/// Identifies a fact among those of one place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub(crate) enum Column<'a> {
    Fact(Fact),
    /// A group's figure. If the group is empty, a figure of the room.
    #[display("{_2} {_1} {_0}")]
    Cell(Basis, ColumnId, &'a str),
    /// The number that ranks a group in a count.
    #[display("result of {_0}")]
    Total(&'a str),
    /// A group's equivalents as a fraction.
    #[display("{_1} sde {_0} as a fraction")]
    Exact(Basis, &'a str),
}

/// Identifies a fact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key<'a> {
    pub(crate) place: PlaceId<'a>,
    pub(crate) column: Column<'a>,
}

/// Every fact that a file of one format must contain.
pub(crate) struct ExpectedFacts<'a> {
    format: Format,
    /// Without a supplement, its facts in a file are not compared.
    supplement: Option<&'a Supplement>,
    facts: BTreeMap<Key<'a>, ExpectedFact>,
}

struct ExpectedFact {
    text: String,
    is_matched: Cell<bool>,
}

impl<'a> ExpectedFacts<'a> {
    /// Splits a publication into the facts of a format.
    pub(crate) fn new(
        publication: &'a Publication,
        supplement: Option<&'a Supplement>,
        format: Format,
    ) -> Self {
        let mut expected = Self {
            format,
            supplement,
            facts: BTreeMap::new(),
        };
        expected.add_header(publication);
        expected.add_outcomes(&publication.rules);
        for (unit, row) in publication.unit_rows() {
            let place = Level::Unit.with_id(row.unit.as_str());
            expected.add_unit(unit, row);
            if format != Format::Json {
                let is_test_line = publication.roster.is_test_line(unit);
                expected.add_location(place, area_of(unit), is_test_line);
            }
            if let Some(figures) = row.report.figures() {
                expected.add_figures(place, publication.rules.of_unit(unit), figures);
            }
        }
        for area in areas(publication) {
            expected.add_area(publication, &area);
        }
        for (basis, rows) in &publication.national {
            for row in rows {
                let column = Column::Cell(*basis, ColumnId::DELEGATES, row.group.as_str());
                expected.add(Level::National.with_id(&row.part), column, row.delegates);
            }
        }
        expected
    }

    fn add(&mut self, place: PlaceId<'a>, column: Column<'a>, text: impl fmt::Display) {
        if has_fact(self.format, place, column) {
            let expected = ExpectedFact {
                text: text.to_string(),
                is_matched: Cell::new(false),
            };
            self.facts.insert(Key { place, column }, expected);
        }
    }

    fn put(&mut self, place: PlaceId<'a>, fact: Fact, text: impl fmt::Display) {
        self.add(place, Column::Fact(fact), text);
    }

    fn add_header(&mut self, publication: &'a Publication) {
        let whole = PlaceId::WHOLE;
        self.put(whole, Fact::Election, publication.election.as_str());
        self.put(whole, Fact::Title, publication.title.as_str());
        self.put(whole, Fact::Mode, publication.mode.as_str());
        self.put(whole, Fact::Day, publication.day);
        self.put(whole, Fact::Generated, publication.generated);
        self.put(whole, Fact::LogSize, publication.log.size);
        self.put(whole, Fact::LogRoot, publication.log.root.to_hex());
        self.put(whole, Fact::Build, publication.build.as_str());
        self.put(whole, Fact::RulesHash, publication.rules_hash.to_hex());
        self.put(whole, Fact::Issuer, publication.issuer.name.as_str());
        self.put(whole, Fact::ResultStatus, publication.status().as_str());
        if let Some(certified) = publication.certified {
            self.put(whole, Fact::CertifiedAt, certified.at);
        }
        let rules = &publication.rules;
        if let Some(contest) = rules.contest() {
            self.put(whole, Fact::Contest, contest.id.as_str());
            self.put(whole, Fact::ContestName, contest.name.as_str());
        }
        if rules.has_contests() {
            for contest_rules in rules.parts() {
                self.add_contest(publication, contest_rules);
            }
        } else {
            for group in rules.groups() {
                let place = Level::Group.with_id(group.id.as_str());
                self.put(place, Fact::Name, group.name.as_str());
            }
        }
        for group in &publication.withdrawn {
            let group = Level::Group.with_id(group.as_str());
            self.put(group, Fact::Candidacy, "withdrawn");
        }
    }

    fn add_outcomes(&mut self, rules: &'a Rules) {
        let Some(supplement) = self.supplement else {
            return;
        };
        let cells = supplement.outcome_cells(rules);
        for (fact, text) in Fact::OUTCOME_FACTS.into_iter().zip(cells) {
            if !text.is_empty() {
                self.put(PlaceId::WHOLE, fact, text);
            }
        }
        let winners = rules
            .parts()
            .flat_map(|contest_rules| supplement.final_winners(rules, contest_rules));
        for group in winners.filter_map(|id| rules.group(&id)) {
            let place = Level::Group.with_id(group.id.as_str());
            self.put(place, Fact::Winner, "winner");
        }
    }

    fn add_location(&mut self, place: PlaceId<'a>, county: PlaceId<'_>, is_test_line: bool) {
        if let Some(code) = self.supplement.and_then(|it| it.fips(county)) {
            self.put(place, Fact::Fips, code);
        }
        if is_test_line {
            self.put(place, Fact::TestLine, "true");
        }
    }

    /// One contest of a whole election, and its groups.
    fn add_contest(&mut self, publication: &'a Publication, contest_rules: &'a Rules) {
        let Some(contest) = contest_rules.contest() else {
            return;
        };
        let place = Level::Contest.with_id(contest.id.as_str());
        let units: Vec<&UnitRow> = publication.units_of(contest_rules).collect();
        let reported = units.iter().filter(|row| row.report.figures().is_some());
        self.put(place, Fact::Name, contest.name.as_str());
        self.put(place, Fact::Units, units.len());
        self.put(place, Fact::Reported, reported.count());
        if units.len() < publication.units.len() {
            let ids = join_words(units.iter().map(|row| &row.unit));
            self.put(place, Fact::ContestUnits, ids);
        }
        for group in contest_rules.groups() {
            let id = contest_rules.whole_group(&group.id);
            if let Some(whole_group) = publication.rules.group(&id) {
                let place = Level::Group.with_id(whole_group.id.as_str());
                self.put(place, Fact::Name, group.name.as_str());
            }
        }
    }

    fn add_unit(&mut self, unit: &'a Unit, row: &'a UnitRow) {
        let place = Level::Unit.with_id(row.unit.as_str());
        let (level, within) = match &unit.kind {
            Kind::Precinct { county, .. } => ("precinct", county.as_str()),
            Kind::Satellite { pool } => ("satellite", pool.as_str()),
        };
        self.put(place, Fact::Name, unit.name.as_str());
        self.put(place, Fact::Level, level);
        self.put(place, Fact::Within, within);
        self.put(place, Fact::Published, row.report.published().as_str());
        self.put(place, Fact::Standing, row.standing.as_str());
        if !row.marks.is_empty() {
            self.put(place, Fact::Marks, join_words(&row.marks));
        }
        if !row.findings.is_empty() {
            self.put(place, Fact::Findings, join_words(&row.findings));
        }
        if let Some(head) = row.report.head() {
            self.put(place, Fact::Seq, head.seq);
            self.put(place, Fact::Leaf, head.leaf);
            self.put(place, Fact::LeafHash, head.hash.to_hex());
        }
    }

    fn add_figures(&mut self, place: PlaceId<'a>, rules: &'a Rules, figures: &'a Figures) {
        let Figures {
            worksheet,
            sde,
            recomputed,
            recomputed_sde,
        } = figures;
        let is_award = rules.award().is_some();
        for (cell, number) in worksheet.cells() {
            let group = cell.group.as_ref().map_or("", GroupId::as_str);
            let column = Column::Cell(Basis::Reported, cell.column, group);
            self.add(place, column, number);
        }
        if !is_award {
            for group in rules.groups() {
                let result = worksheet.of_group(rules.form().result(), &group.id);
                self.add(place, Column::Total(group.id.as_str()), result);
            }
            return;
        }
        self.put(place, Fact::Undecided, recomputed.undecided);
        for group in rules.groups() {
            let (id, name) = (&group.id, group.id.as_str());
            for column in rules.form().result().columns() {
                let column = Column::Cell(Basis::Recomputed, column, name);
                self.add(place, column, recomputed.by.get(id));
            }
            for (basis, sdes) in [(Basis::Reported, sde), (Basis::Recomputed, recomputed_sde)] {
                let column = Column::Cell(basis, ColumnId::SDE, name);
                self.add(place, column, sde_decimal(sdes, id));
                self.add(place, Column::Exact(basis, name), sde_fraction(sdes, id));
            }
        }
    }

    fn add_area(&mut self, publication: &'a Publication, area: &Area<'a>) {
        let place = area.place;
        let counts = area.counts;
        self.put(place, Fact::Name, area.name);
        self.put(place, Fact::Level, place.level.as_str());
        if let Some(district) = area.district {
            self.put(place, Fact::Within, district.as_str());
        }
        self.put(place, Fact::Units, counts.units);
        self.put(place, Fact::Reported, counts.reported);
        self.put(place, Fact::Verified, counts.verified);
        self.put(place, Fact::Held, counts.held);
        self.put(place, Fact::Withheld, counts.withheld);
        self.put(place, Fact::PercentReporting, counts.percent_reporting());
        self.put(place, Fact::PercentVerified, counts.percent_verified());
        let precincts = area.precincts;
        self.put(place, Fact::Precincts, precincts.units);
        self.put(place, Fact::PrecinctsReported, precincts.reported);
        self.put(place, Fact::PrecinctsConfirmed, precincts.verified);
        let percent = precincts.percent_reporting();
        self.put(place, Fact::PercentOfPrecincts, percent);
        self.add_location(place, place, area.is_test_line());
        for basis in Basis::ALL {
            for row in area_rows(publication, basis, place).unwrap_or_default() {
                let form = publication.rules.form();
                let name = row.group.as_ref().map_or("", GroupId::as_str);
                let columns = match &row.group {
                    Some(_) => form.columns(),
                    None => form.room(),
                };
                for (column, number) in columns.iter().zip(&row.numbers) {
                    self.add(place, Column::Cell(basis, column.id, name), number);
                }
                if publication.rules.award().is_none() {
                    if basis == Basis::Reported && row.group.is_some() {
                        self.add(place, Column::Total(name), row.sde.decimal(0));
                    }
                } else {
                    let column = Column::Cell(basis, ColumnId::SDE, name);
                    self.add(place, column, row.sde.decimal(4));
                    self.add(place, Column::Exact(basis, name), row.sde.exact());
                }
            }
        }
    }

    /// Compares a fact in a file with the expected one. Each fact may be in the file only once.
    pub(crate) fn check_fact(
        &self,
        place: PlaceId<'_>,
        column: Column<'_>,
        written: &str,
    ) -> Result<(), ExportFault> {
        if self.check_repeated(place, column, written)? {
            return Err(self.fault(place, column, Difference::Twice));
        }
        Ok(())
    }

    /// Like [`ExpectedFacts::check_fact`], for facts that a table repeats in each of its rows. Returns whether the fact
    /// was met before.
    pub(crate) fn check_repeated(
        &self,
        place: PlaceId<'_>,
        column: Column<'_>,
        written: &str,
    ) -> Result<bool, ExportFault> {
        if self.supplement.is_none() && matches!(column, Column::Fact(it) if it.is_of_supplement())
        {
            return Ok(false);
        }
        let Some(expected) = self.get(Key { place, column }) else {
            let written = written.to_owned();
            return Err(self.fault(place, column, Difference::Stranger { written }));
        };
        if expected.text != written {
            let (written, meant) = (written.to_owned(), expected.text.clone());
            return Err(self.fault(place, column, Difference::Differs { written, meant }));
        }
        Ok(expected.is_matched.replace(true))
    }

    fn get<'k>(&'k self, key: Key<'k>) -> Option<&'k ExpectedFact> {
        // This coercion shortens the lifetime of the map's names.
        let facts: &'k BTreeMap<Key<'k>, ExpectedFact> = &self.facts;
        facts.get(&key)
    }

    /// Returns an error for the first expected fact that is not in the file.
    pub(crate) fn check_complete(&self) -> Result<(), ExportFault> {
        for (key, expected) in &self.facts {
            if !expected.is_matched.get() {
                let meant = expected.text.clone();
                return Err(self.fault(key.place, key.column, Difference::Missing { meant }));
            }
        }
        Ok(())
    }

    /// An error at a cell of this format's file.
    pub(crate) fn fault(
        &self,
        place: PlaceId<'_>,
        column: Column<'_>,
        what: Difference,
    ) -> ExportFault {
        ExportFault {
            format: self.format,
            place: place.to_string(),
            cell: column.to_string(),
            what,
        }
    }
}

/// A group's equivalents with four decimals.
pub(crate) fn sde_decimal(sdes: &BTreeMap<GroupId, Sde>, group: &GroupId) -> String {
    sdes.get(group)
        .map_or_else(|| Sde::zero().decimal(4), |sde| sde.decimal(4))
}

/// A group's equivalents as a fraction.
pub(crate) fn sde_fraction(sdes: &BTreeMap<GroupId, Sde>, group: &GroupId) -> String {
    sdes.get(group)
        .map_or_else(|| Sde::zero().exact(), Sde::exact)
}

/// When the results were certified. Empty if they were not.
pub(crate) fn certified_at(publication: &Publication) -> String {
    let certified = publication.certified;
    certified.map_or_else(String::new, |certified| certified.at.to_string())
}

/// Joins words with spaces, for one cell.
pub(crate) fn join_words(words: impl IntoIterator<Item = impl fmt::Display>) -> String {
    let words: Vec<String> = words.into_iter().map(|word| word.to_string()).collect();
    words.join(" ")
}

/// Whether files of a format contain a fact.
fn has_fact(format: Format, place: PlaceId<'_>, column: Column<'_>) -> bool {
    match format {
        Format::Json => !matches!(column, Column::Total(_) | Column::Fact(Fact::Winner)),
        Format::CsvTidy => is_in_tables(place, column),
        Format::CsvWide => {
            matches!(place.level, Level::Whole | Level::Unit) && is_in_tables(place, column)
        }
        Format::Nist => is_in_nist(place, column),
    }
}

/// Tables have no place for facts about the whole publication. Five of these are repeated in every row, and the
/// outcome in some.
fn is_in_tables(place: PlaceId<'_>, column: Column<'_>) -> bool {
    match (place.level, column) {
        (Level::Group, _) | (_, Column::Exact(..) | Column::Total(_)) => false,
        (_, Column::Cell(..)) => true,
        (Level::Whole, Column::Fact(fact)) => fact.is_in_every_row() || fact.is_of_supplement(),
        (_, Column::Fact(fact)) => !matches!(
            fact,
            Fact::Held | Fact::Withheld | Fact::PercentReporting | Fact::PercentVerified
        ),
    }
}

/// The standard has no place for other bases, for codes of findings and for national delegates. For an area
/// it has only the number of units and the number of those that have reported.
fn is_in_nist(place: PlaceId<'_>, column: Column<'_>) -> bool {
    match column {
        Column::Exact(..) => false,
        Column::Total(_) => true,
        // The room's numbers for areas are sums. The checker adds them up instead.
        Column::Cell(basis, _, group) => {
            let is_area_sum = group.is_empty() && place.level != Level::Unit;
            basis == Basis::Reported && place.level != Level::National && !is_area_sum
        }
        Column::Fact(fact) if fact.is_of_supplement() => fact == Fact::Winner,
        Column::Fact(fact) => !matches!(
            fact,
            Fact::Findings
                | Fact::Precincts
                | Fact::PrecinctsReported
                | Fact::PrecinctsConfirmed
                | Fact::PercentOfPrecincts
                | Fact::TestLine
                | Fact::Contest
                | Fact::ContestName
                | Fact::ResultStatus
                | Fact::CertifiedAt
                | Fact::Undecided
                | Fact::Verified
                | Fact::Held
                | Fact::Withheld
                | Fact::PercentReporting
                | Fact::PercentVerified
        ),
    }
}

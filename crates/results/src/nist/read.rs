//! Reads the document back into single values, as a consumer finds them: by class, by reference and by
//! `OtherType`.

use caucus::{Basis, ColumnId};
use ledger::Mark;

use super::check::{check_contents, check_references};
use super::input::{Contest, Election, File, GpUnit, Selection, identifier_value};
use super::{
    BALLOTS, CONTEST_DISTRICT, EARLY, ELECTION, LEAF, LEAF_HASH, LOG_ROOT, LOG_SIZE, POOL,
    REGISTERED, REHEARSAL_PREFIX, REJECTED, SATELLITE, SHEET_VERSION, column_of,
};
use crate::Format;
use crate::expected::{Column, ExpectedValues, Field, join_words};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, PlaceId, place_of};

/// Reads the document back, compares every value with the publication, and checks the rules of the format.
pub(crate) fn verify(expected: &ExpectedValues<'_>, bytes: &[u8]) -> Result<(), ExportFault> {
    let unreadable = |error: serde_json::Error| ExportFault::unreadable(Format::Nist, &error);
    let mut problems = check_references(bytes).map_err(unreadable)?;
    let file: File<'_> = serde_json::from_slice(bytes).map_err(unreadable)?;
    let checker = ValueChecker(expected);
    checker.check_header(&file)?;
    for gp_unit in &file.gp_unit {
        checker.check_gp_unit(gp_unit)?;
    }
    for election in &file.election {
        checker.check_election(election)?;
    }
    check_contents(&file, &mut problems);
    let first_problem = problems.into_iter().next();
    first_problem.map_or(Ok(()), |problem| Err(problem.into_fault()))
}

fn unexpected(written: &str) -> ExportFault {
    let written = written.to_owned();
    ExportFault::of_file(Format::Nist, Difference::Unexpected { written })
}

/// The place that an id of a `GpUnit` names.
fn parse_gp_id(id: &str) -> Result<PlaceId<'_>, ExportFault> {
    let rest = id.strip_prefix("gp-").ok_or_else(|| unexpected(id))?;
    let (level, local_id) = rest.split_once('-').unwrap_or((rest, ""));
    place_of(level, local_id).ok_or_else(|| unexpected(id))
}

fn group_of(id: &str) -> Result<&str, ExportFault> {
    id.strip_prefix("cand-").ok_or_else(|| unexpected(id))
}

struct ValueChecker<'e, 'a>(&'e ExpectedValues<'a>);

impl ValueChecker<'_, '_> {
    fn check(&self, place: PlaceId<'_>, field: Field, text: &str) -> Result<(), ExportFault> {
        self.0.check_value(place, Column::Field(field), text)
    }

    fn check_optional(
        &self,
        place: PlaceId<'_>,
        field: Field,
        value: Option<impl ToString>,
    ) -> Result<(), ExportFault> {
        value.map_or(Ok(()), |value| self.check(place, field, &value.to_string()))
    }

    fn check_header(&self, file: &File<'_>) -> Result<(), ExportFault> {
        let document = PlaceId::DOCUMENT;
        let program = file.vendor_application_id.split_once(" rules-sha256=");
        let (build, rules) = program.ok_or_else(|| unexpected(&file.vendor_application_id))?;
        self.check(document, Field::Build, build)?;
        self.check(document, Field::RulesHash, rules)?;
        self.check(document, Field::Generated, &file.generated_date)?;
        let (mode, issuer) = match (file.issuer.strip_prefix(REHEARSAL_PREFIX), file.is_test) {
            (None, Some(false)) => ("live", file.issuer.as_str()),
            (Some(issuer), Some(true)) => ("rehearsal", issuer),
            (None, Some(true) | None) | (Some(_), Some(false) | None) => {
                return Err(unexpected(&file.issuer));
            }
        };
        self.check(document, Field::Mode, mode)?;
        self.check(document, Field::Issuer, issuer)?;
        let identifier_value = |kind| identifier_value(&file.external_identifier, kind);
        self.check_optional(document, Field::LogSize, identifier_value(LOG_SIZE))?;
        self.check_optional(document, Field::LogRoot, identifier_value(LOG_ROOT))
    }

    fn check_gp_unit(&self, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        if let Some(contest) = gp_unit.id.strip_prefix(CONTEST_PREFIX) {
            return self.check_district(Level::Contest.with_id(contest), gp_unit);
        }
        let place = parse_gp_id(&gp_unit.id)?;
        self.check(place, Field::Name, gp_unit.name.content())?;
        let level = match (gp_unit.r#type.as_str(), gp_unit.other_type.as_str()) {
            ("congressional", "") => "district",
            ("other", SATELLITE) => "satellite",
            ("other", POOL) => "pool",
            (word, "") | (_, word) => word,
        };
        self.check(place, Field::Level, level)?;
        for child in &gp_unit.composing_gp_unit_ids {
            let child = parse_gp_id(child)?;
            match (place.level, child.level) {
                // The state has no id that its parts could refer to.
                (Level::State, _) => {}
                (Level::District, Level::Unit) => {
                    self.check(child, Field::WithinDistrict, place.id)?;
                }
                _ => self.check(child, Field::ParentArea, place.id)?,
            }
        }
        if place.level == Level::Unit {
            return self.check_unit(place, gp_unit);
        }
        self.check_optional(place, Field::Units, gp_unit.total_sub_units)?;
        self.check_optional(place, Field::UnitsReleased, gp_unit.sub_units_reported)
    }

    /// The district of a contest. The checker compares its numbers of units with its parts.
    fn check_district(&self, contest: PlaceId<'_>, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        if gp_unit.other_type != CONTEST_DISTRICT {
            return Err(unexpected(&gp_unit.other_type));
        }
        let name = gp_unit.name.content();
        self.0
            .check_repeatable(contest, Column::Field(Field::Name), name)?;
        let units = gp_unit.composing_gp_unit_ids.iter();
        let units = units.map(|id| id.strip_prefix("gp-unit-").ok_or_else(|| unexpected(id)));
        let units = join_words(units.collect::<Result<Vec<_>, _>>()?);
        self.check(contest, Field::ContestUnits, &units)
    }

    fn check_unit(&self, place: PlaceId<'_>, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        let identifier_value = |kind| identifier_value(&gp_unit.external_identifier, kind);
        self.check_optional(place, Field::LeafHash, identifier_value(LEAF_HASH))?;
        self.check_optional(place, Field::Leaf, identifier_value(LEAF))?;
        self.check_optional(place, Field::SheetVersion, identifier_value(SHEET_VERSION))?;
        self.check(place, Field::Published, gp_unit.published())?;
        self.check(place, Field::Standing, gp_unit.standing())?;
        let marks = Mark::ALL.into_iter();
        let marks = join_words(marks.filter(|mark| gp_unit.status_of(mark.as_str()).is_some()));
        if !marks.is_empty() {
            self.check(place, Field::Marks, &marks)?;
        }
        if let Some(registered_voters) = gp_unit.voters_registered {
            let column = ballot_count_column("", REGISTERED)?;
            self.0
                .check_repeatable(place, column, &registered_voters.to_string())?;
        }
        // The ballots cast have the same number. Both must be the published one.
        if let Some(attendees) = gp_unit.voters_participated {
            self.0
                .check_repeatable(place, ATTENDEES_CELL, &attendees.to_string())?;
        }
        Ok(())
    }

    fn check_election(&self, election: &Election<'_>) -> Result<(), ExportFault> {
        let document = PlaceId::DOCUMENT;
        self.check(document, Field::Title, election.name.content())?;
        self.check(document, Field::Day, &election.start_date)?;
        self.0
            .check_repeatable(document, Column::Field(Field::Day), &election.end_date)?;
        let id = identifier_value(&election.external_identifier, ELECTION);
        self.check_optional(document, Field::Election, id)?;
        for candidate in &election.candidate {
            let group = Level::Group.with_id(group_of(&candidate.id)?);
            self.check(group, Field::Name, candidate.ballot_name.content())?;
            let candidacy = candidate.pre_election_status.as_deref();
            self.check_optional(group, Field::Candidacy, candidacy)?;
            let outcome = candidate.post_election_status.as_deref();
            self.check_optional(group, Field::Winner, outcome)?;
        }
        for ballots in &election.ballot_counts {
            let place = parse_gp_id(&ballots.gp_unit_id)?;
            let count_name = match &*ballots.r#type {
                "total" => BALLOTS,
                EARLY => EARLY,
                _ => &*ballots.other_type,
            };
            let (contest_id, count_name) = count_name.split_once('.').unwrap_or(("", count_name));
            if count_name == REJECTED && ballots.ballots_cast.is_some() {
                return Err(unexpected(&ballots.other_type));
            }
            for (name, number) in [
                (count_name, ballots.ballots_cast),
                (REJECTED, ballots.ballots_rejected),
            ] {
                let column = ballot_count_column(contest_id, name)?;
                // The numbers of areas are sums. The checker adds them up.
                if let (Level::Unit, Some(number)) = (place.level, number) {
                    self.0.check_repeatable(place, column, number.get())?;
                }
            }
        }
        for contest in &election.contest {
            // The only contest of an election has no values of its own.
            if election.contest.len() > 1 {
                self.check_heading(contest)?;
            }
            self.check_contest(contest)?;
        }
        Ok(())
    }

    fn check_heading(&self, contest: &Contest<'_>) -> Result<(), ExportFault> {
        let id = contest.id.strip_prefix("contest-");
        let place = Level::Contest.with_id(id.ok_or_else(|| unexpected(&contest.id))?);
        self.0
            .check_repeatable(place, Column::Field(Field::Name), &contest.name)?;
        self.check_optional(place, Field::Units, contest.total_sub_units)?;
        self.check_optional(place, Field::UnitsReleased, contest.sub_units_reported)?;
        let district = contest.election_district_id.as_str();
        if district != "gp-state" && district.strip_prefix(CONTEST_PREFIX) != Some(place.id) {
            return Err(unexpected(district));
        }
        let is_in_contest = |selection: &&Selection<'_>| {
            let group = selection.id.strip_prefix("sel-");
            let id_parts = group.and_then(|group| group.split_once('.'));
            let mut candidates = selection.candidate_ids.iter();
            id_parts.is_some_and(|(contest, _)| contest == place.id)
                && candidates.all(|id| id.strip_prefix("cand-") == group)
        };
        let mut selections = contest.contest_selection.iter();
        let misplaced_selection = selections.find(|it| !is_in_contest(it));
        misplaced_selection.map_or(Ok(()), |selection| Err(unexpected(&selection.id)))
    }

    /// The group of a selection. An answer to a ballot measure has its name here, not with the candidates.
    fn group<'s>(&self, selection: &'s Selection<'_>) -> Result<&'s str, ExportFault> {
        let local_id = selection.id.strip_prefix("sel-");
        let candidates = selection.candidate_ids.as_slice();
        match (candidates, &selection.answer, local_id) {
            ([candidate], None, _) => group_of(candidate),
            ([], Some(answer), Some(group)) => {
                self.check(Level::Group.with_id(group), Field::Name, answer.content())?;
                Ok(group)
            }
            _ => Err(unexpected(&selection.id)),
        }
    }

    fn check_contest(&self, contest: &Contest<'_>) -> Result<(), ExportFault> {
        for selection in &contest.contest_selection {
            let group = self.group(selection)?;
            for cell in &selection.vote_counts {
                let cell_column = |name: &str| {
                    let column = column_of(name).ok_or_else(|| unexpected(name));
                    column.map(|column| Column::Cell(Basis::Reported, column, group))
                };
                let column = match &*cell.r#type {
                    "total" => Column::RankingTotal(group),
                    EARLY => cell_column(EARLY)?,
                    _ => cell_column(&cell.other_type)?,
                };
                let gp_unit_id = &*cell.gp_unit_id;
                let count = cell.count.get();
                // The sums of a contest's district are those of the state, which come before them.
                if gp_unit_id.starts_with(CONTEST_PREFIX)
                    && gp_unit_id == contest.election_district_id
                {
                    self.0.check_repeatable(PlaceId::STATE, column, count)?;
                } else {
                    self.0
                        .check_value(parse_gp_id(gp_unit_id)?, column, count)?;
                }
            }
        }
        Ok(())
    }
}

/// A number in the row of a contest. If `contest_id` is empty, a number of the room.
fn ballot_count_column<'a>(contest_id: &'a str, name: &str) -> Result<Column<'a>, ExportFault> {
    let column = ColumnId::parse(name).ok_or_else(|| unexpected(name))?;
    Ok(Column::Cell(Basis::Reported, column, contest_id))
}

/// How the id of a contest's district begins.
const CONTEST_PREFIX: &str = "gp-contest-";

/// The people counted at a unit of Iowa 2020.
const ATTENDEES_CELL: Column<'_> = Column::Cell(Basis::Reported, ColumnId::ATTENDEES, "");

/// Statuses that are neither a column nor a mark.
const SPECIAL_STATUSES: [&str; 3] = ["withheld", "second-entry", "under-review"];

impl GpUnit {
    /// The status of this `OtherType`.
    fn status_of(&self, kind: &str) -> Option<&str> {
        let mut others = self.count_status.iter().filter(|one| one.r#type == "other");
        Some(&others.find(|one| one.other_type == kind)?.status)
    }

    /// What is shown of the unit. `contradictory` if the statuses do not agree.
    fn published(&self) -> &'static str {
        let total = self.total_status();
        let is_column =
            |kind: &str| !SPECIAL_STATUSES.contains(&kind) && Mark::parse(kind).is_none();
        let statuses = self.count_status.iter();
        let mut columns = statuses.filter(|one| is_column(&one.other_type));
        if columns.any(|one| Some(one.status.as_str()) != total) {
            return "contradictory";
        }
        match (total, self.status_of("withheld")) {
            (Some("not-processed"), None) => "silent",
            (Some("in-process"), Some("in-process")) => "withheld",
            (Some("completed"), None) => "released",
            _ => "contradictory",
        }
    }

    fn standing(&self) -> &'static str {
        let second_entry = self.status_of("second-entry");
        match (second_entry, self.status_of("under-review")) {
            (None, None) => "silent",
            (Some("not-processed"), None) => "received",
            (Some("completed"), None) => "verified",
            (Some("in-process"), Some("in-process")) => "held",
            _ => "contradictory",
        }
    }
}

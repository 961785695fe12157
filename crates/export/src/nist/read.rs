//! Reads the document back into single facts, as a consumer finds them: by class, by reference and by
//! `OtherType`.

use caucus::{Basis, ColumnId};

use super::file::{Contest, Election, File, GpUnit, Selection, Status, identified};
use super::{BALLOTS, CONTEST_DISTRICT, EARLY, REGISTERED, REJECTED};
use super::{
    ELECTION, LEAF, LOG_ROOT, LOG_SIZE, POOL, RECEIPT, REHEARSAL, SATELLITE, SEQ, column_of,
};
use crate::Format;
use crate::facts::{Column, ExpectedFacts, Fact, joined};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, Place, place_of};
use crate::publication::Mark;

/// Reads the document back and compares every fact with the publication.
pub(crate) fn read(expected: &ExpectedFacts<'_>, bytes: &[u8]) -> Result<(), ExportFault> {
    let file: File<'_> = serde_json::from_slice(bytes)
        .map_err(|error| ExportFault::unreadable(Format::Nist, &error))?;
    let meet = NistFacts(expected);
    meet.whole(&file)?;
    for gp_unit in &file.gp_unit {
        meet.gp_unit(gp_unit)?;
    }
    for election in &file.election {
        meet.election(election)?;
    }
    Ok(())
}

fn stranger(written: &str) -> ExportFault {
    let written = written.to_owned();
    ExportFault::whole(Format::Nist, Difference::Stranger { written })
}

/// The place that an id of a `GpUnit` names.
fn named(id: &str) -> Result<Place<'_>, ExportFault> {
    let (level, own) = id
        .strip_prefix("gp-")
        .map(|rest| rest.split_once('-').unwrap_or((rest, "")))
        .ok_or_else(|| stranger(id))?;
    place_of(level, own).ok_or_else(|| stranger(id))
}

fn group_of(id: &str) -> Result<&str, ExportFault> {
    id.strip_prefix("cand-").ok_or_else(|| stranger(id))
}

struct NistFacts<'e, 'a>(&'e ExpectedFacts<'a>);

impl NistFacts<'_, '_> {
    fn fact(&self, place: Place<'_>, fact: Fact, text: &str) -> Result<(), ExportFault> {
        self.0.meet(place, Column::Fact(fact), text)
    }

    fn maybe(
        &self,
        place: Place<'_>,
        fact: Fact,
        said: Option<impl ToString>,
    ) -> Result<(), ExportFault> {
        said.map_or(Ok(()), |said| self.fact(place, fact, &said.to_string()))
    }

    fn whole(&self, file: &File<'_>) -> Result<(), ExportFault> {
        let whole = Place::WHOLE;
        let program = file.vendor_application_id.split_once(" rules-sha256=");
        let (build, rules) = program.ok_or_else(|| stranger(&file.vendor_application_id))?;
        self.fact(whole, Fact::Build, build)?;
        self.fact(whole, Fact::RulesHash, rules)?;
        self.fact(whole, Fact::Generated, &file.generated_date)?;
        let (mode, issuer) = match (file.issuer.strip_prefix(REHEARSAL), file.is_test) {
            (None, Some(false)) => ("live", file.issuer.as_str()),
            (Some(issuer), Some(true)) => ("rehearsal", issuer),
            (None, Some(true) | None) | (Some(_), Some(false) | None) => {
                return Err(stranger(&file.issuer));
            }
        };
        self.fact(whole, Fact::Mode, mode)?;
        self.fact(whole, Fact::Issuer, issuer)?;
        let identified = |kind| identified(&file.external_identifier, kind);
        self.maybe(whole, Fact::LogSize, identified(LOG_SIZE))?;
        self.maybe(whole, Fact::LogRoot, identified(LOG_ROOT))
    }

    fn gp_unit(&self, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        if let Some(contest) = gp_unit.id.strip_prefix(OF_CONTEST) {
            return self.district(Level::Contest.of(contest), gp_unit);
        }
        let place = named(&gp_unit.id)?;
        self.fact(place, Fact::Name, gp_unit.name.content())?;
        let level = match (gp_unit.r#type.as_str(), gp_unit.other_type.as_str()) {
            ("congressional", "") => "district",
            ("other", SATELLITE) => "satellite",
            ("other", POOL) => "pool",
            (word, "") | (_, word) => word,
        };
        self.fact(place, Fact::Level, level)?;
        for part in &gp_unit.composing_gp_unit_ids {
            // The state has no id that its parts could refer to.
            if place != Place::STATE {
                self.fact(named(part)?, Fact::Within, place.id)?;
            }
        }
        if place.level == Level::Unit {
            return self.unit(place, gp_unit);
        }
        self.maybe(place, Fact::Units, gp_unit.total_sub_units)?;
        self.maybe(place, Fact::Reported, gp_unit.sub_units_reported)
    }

    /// The district of a contest. The checker compares its numbers of units with its parts.
    fn district(&self, contest: Place<'_>, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        if gp_unit.other_type != CONTEST_DISTRICT {
            return Err(stranger(&gp_unit.other_type));
        }
        let name = gp_unit.name.content();
        self.0.repeat(contest, Column::Fact(Fact::Name), name)?;
        let units = gp_unit.composing_gp_unit_ids.iter();
        let units = units.map(|id| id.strip_prefix("gp-unit-").ok_or_else(|| stranger(id)));
        let units = joined(units.collect::<Result<Vec<_>, _>>()?);
        self.fact(contest, Fact::ContestUnits, &units)
    }

    fn unit(&self, place: Place<'_>, gp_unit: &GpUnit) -> Result<(), ExportFault> {
        let identified = |kind| identified(&gp_unit.external_identifier, kind);
        self.maybe(place, Fact::LeafHash, identified(RECEIPT))?;
        self.maybe(place, Fact::Leaf, identified(LEAF))?;
        self.maybe(place, Fact::Seq, identified(SEQ))?;
        let statuses = Statuses(&gp_unit.count_status);
        self.fact(place, Fact::Published, statuses.published())?;
        self.fact(place, Fact::Standing, statuses.standing())?;
        let marks = Mark::ALL.into_iter();
        let marks = joined(marks.filter(|mark| statuses.of(mark.as_str()).is_some()));
        self.maybe(
            place,
            Fact::Marks,
            Some(marks).filter(|marks| !marks.is_empty()),
        )?;
        if let Some(registered) = gp_unit.voters_registered {
            self.0
                .repeat(place, of_row("", REGISTERED)?, &registered.to_string())?;
        }
        // The ballots cast have the same number. Both must be the published one.
        if let Some(attendees) = gp_unit.voters_participated {
            self.0.repeat(place, ATTENDED, &attendees.to_string())?;
        }
        Ok(())
    }

    fn election(&self, election: &Election<'_>) -> Result<(), ExportFault> {
        let whole = Place::WHOLE;
        self.fact(whole, Fact::Title, election.name.content())?;
        self.fact(whole, Fact::Day, &election.start_date)?;
        self.0
            .repeat(whole, Column::Fact(Fact::Day), &election.end_date)?;
        self.maybe(
            whole,
            Fact::Election,
            identified(&election.external_identifier, ELECTION),
        )?;
        for candidate in &election.candidate {
            let group = Level::Group.of(group_of(&candidate.id)?);
            self.fact(group, Fact::Name, candidate.ballot_name.content())?;
            self.maybe(
                group,
                Fact::Candidacy,
                candidate.pre_election_status.as_deref(),
            )?;
            self.maybe(
                group,
                Fact::Winner,
                candidate.post_election_status.as_deref(),
            )?;
        }
        for ballots in &election.ballot_counts {
            let place = named(&ballots.gp_unit_id)?;
            let cast = match ballots.r#type.as_str() {
                "total" => BALLOTS,
                EARLY => EARLY,
                _ => &ballots.other_type,
            };
            let (row, cast) = cast.split_once('.').unwrap_or(("", cast));
            if cast == REJECTED && ballots.ballots_cast.is_some() {
                return Err(stranger(&ballots.other_type));
            }
            for (name, number) in [
                (cast, ballots.ballots_cast),
                (REJECTED, ballots.ballots_rejected),
            ] {
                let column = of_row(row, name)?;
                // The numbers of areas are sums. The checker adds them up.
                if let (Level::Unit, Some(number)) = (place.level, number) {
                    self.0.repeat(place, column, number.get())?;
                }
            }
        }
        for contest in &election.contest {
            // The only contest of an election has no facts of its own.
            if election.contest.len() > 1 {
                self.heading(contest)?;
            }
            self.contest(contest)?;
        }
        Ok(())
    }

    fn heading(&self, contest: &Contest<'_>) -> Result<(), ExportFault> {
        let id = contest.id.strip_prefix("contest-");
        let place = Level::Contest.of(id.ok_or_else(|| stranger(&contest.id))?);
        self.0
            .repeat(place, Column::Fact(Fact::Name), &contest.name)?;
        self.maybe(place, Fact::Units, contest.total_sub_units)?;
        self.maybe(place, Fact::Reported, contest.sub_units_reported)?;
        let district = contest.election_district_id.as_str();
        if district != "gp-state" && district.strip_prefix(OF_CONTEST) != Some(place.id) {
            return Err(stranger(district));
        }
        let is_own = |selection: &&Selection<'_>| {
            let group = selection.id.strip_prefix("sel-");
            let named = group.and_then(|group| group.split_once('.'));
            let mut candidates = selection.candidate_ids.iter();
            named.is_some_and(|(contest, _)| contest == place.id)
                && candidates.all(|id| id.strip_prefix("cand-") == group)
        };
        let misplaced = contest.contest_selection.iter().find(|it| !is_own(it));
        misplaced.map_or(Ok(()), |selection| Err(stranger(&selection.id)))
    }

    /// The group of a selection. An answer to a ballot measure has its name here, not with the candidates.
    fn group<'s>(&self, selection: &'s Selection<'_>) -> Result<&'s str, ExportFault> {
        let own = selection.id.strip_prefix("sel-");
        match (selection.candidate_ids.as_slice(), &selection.answer, own) {
            ([candidate], None, _) => group_of(candidate),
            ([], Some(answer), Some(group)) => {
                self.fact(Level::Group.of(group), Fact::Name, answer.content())?;
                Ok(group)
            }
            _ => Err(stranger(&selection.id)),
        }
    }

    fn contest(&self, contest: &Contest<'_>) -> Result<(), ExportFault> {
        for selection in &contest.contest_selection {
            let group = self.group(selection)?;
            for cell in &selection.vote_counts {
                let column = if cell.r#type == "total" {
                    Column::Total(group)
                } else {
                    let name = if cell.r#type == EARLY {
                        EARLY
                    } else {
                        &cell.other_type
                    };
                    let column = column_of(name).ok_or_else(|| stranger(name))?;
                    Column::Cell(Basis::Reported, column, group)
                };
                let (at, count) = (&cell.gp_unit_id, cell.count.get());
                // The sums of a contest's district are those of the state, which come before them.
                if at.starts_with(OF_CONTEST) && *at == contest.election_district_id {
                    self.0.repeat(Place::STATE, column, count)?;
                } else {
                    self.0.meet(named(at)?, column, count)?;
                }
            }
        }
        Ok(())
    }
}

/// A number in the row of a contest. If `row` is empty, a number of the room.
fn of_row<'a>(row: &'a str, name: &str) -> Result<Column<'a>, ExportFault> {
    let column = ColumnId::parse(name).ok_or_else(|| stranger(name))?;
    Ok(Column::Cell(Basis::Reported, column, row))
}

/// How the id of a contest's district begins.
const OF_CONTEST: &str = "gp-contest-";

/// The people counted at a unit of Iowa 2020.
const ATTENDED: Column<'_> = Column::Cell(Basis::Reported, ColumnId::ATTENDEES, "");

/// Statuses that are neither a column nor a mark.
const OWN: [&str; 3] = ["withheld", "second-entry", "under-review"];

/// The statuses of one unit.
struct Statuses<'a>(&'a [Status]);

impl Statuses<'_> {
    /// The status of this `OtherType`.
    fn of(&self, kind: &str) -> Option<&str> {
        let mut all = self.0.iter();
        all.find(|one| one.r#type == "other" && one.other_type == kind)
            .map(|one| one.status.as_str())
    }

    /// What is shown of the unit. `contradictory` if the statuses do not agree.
    fn published(&self) -> &'static str {
        let total = self.0.iter().find(|one| one.r#type == "total");
        let total = total.map(|one| one.status.as_str());
        let is_column = |kind: &str| !OWN.contains(&kind) && Mark::parse(kind).is_none();
        let mut columns = self.0.iter().filter(|one| is_column(&one.other_type));
        if columns.any(|one| Some(one.status.as_str()) != total) {
            return "contradictory";
        }
        match (total, self.of("withheld")) {
            (Some("not-processed"), None) => "silent",
            (Some("in-process"), Some("in-process")) => "withheld",
            (Some("completed"), None) => "released",
            _ => "contradictory",
        }
    }

    fn standing(&self) -> &'static str {
        match (self.of("second-entry"), self.of("under-review")) {
            (None, None) => "silent",
            (Some("not-processed"), None) => "received",
            (Some("completed"), None) => "verified",
            (Some("in-process"), Some("in-process")) => "held",
            _ => "contradictory",
        }
    }
}

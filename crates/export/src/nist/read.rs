//! Reads the document back into single facts, as a consumer finds them: by class, by reference and by
//! `OtherType`.

use caucus::{Basis, ColumnId};

use super::file::{Contest, Election, File, GpUnit, Status, identified};
use super::{BALLOTS, EARLY, REGISTERED, REJECTED};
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
            (None, Some(false)) => ("live", file.issuer.as_ref()),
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

    fn gp_unit(&self, gp_unit: &GpUnit<'_>) -> Result<(), ExportFault> {
        let place = named(&gp_unit.id)?;
        self.fact(place, Fact::Name, gp_unit.name.content())?;
        let level = match (gp_unit.r#type.as_ref(), gp_unit.other_type.as_ref()) {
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

    fn unit(&self, place: Place<'_>, gp_unit: &GpUnit<'_>) -> Result<(), ExportFault> {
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
                .repeat(place, of_room(REGISTERED)?, &registered.to_string())?;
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
        }
        for ballots in &election.ballot_counts {
            let place = named(&ballots.gp_unit_id)?;
            let cast = match ballots.r#type.as_ref() {
                "total" => BALLOTS,
                EARLY => EARLY,
                _ => &ballots.other_type,
            };
            for (name, number) in [
                (cast, ballots.ballots_cast),
                (REJECTED, ballots.ballots_rejected),
            ] {
                let column = of_room(name)?;
                // The numbers of areas are sums. The checker adds them up.
                if let (Level::Unit, Some(number)) = (place.level, number) {
                    self.0.repeat(place, column, number.get())?;
                }
            }
        }
        election
            .contest
            .iter()
            .try_for_each(|contest| self.contest(contest))
    }

    fn contest(&self, contest: &Contest<'_>) -> Result<(), ExportFault> {
        for selection in &contest.contest_selection {
            let [candidate] = selection.candidate_ids.as_slice() else {
                return Err(stranger(&selection.id));
            };
            let group = group_of(candidate)?;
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
                self.0
                    .meet(named(&cell.gp_unit_id)?, column, cell.count.get())?;
            }
        }
        Ok(())
    }
}

/// A number of the room.
fn of_room(name: &str) -> Result<Column<'static>, ExportFault> {
    let column = ColumnId::parse(name).ok_or_else(|| stranger(name))?;
    Ok(Column::Cell(Basis::Reported, column, ""))
}

/// The people counted at a unit of Iowa 2020.
const ATTENDED: Column<'_> = Column::Cell(Basis::Reported, ColumnId::ATTENDEES, "");

/// Statuses that are neither a column nor a mark.
const OWN: [&str; 3] = ["withheld", "second-entry", "under-review"];

/// The statuses of one unit.
struct Statuses<'a>(&'a [Status<'a>]);

impl Statuses<'_> {
    /// The status of this `OtherType`.
    fn of(&self, kind: &str) -> Option<&str> {
        let mut all = self.0.iter();
        all.find(|one| one.r#type == "other" && one.other_type == kind)
            .map(|one| one.status.as_ref())
    }

    /// What is shown of the unit. `contradictory` if the statuses do not agree.
    fn published(&self) -> &'static str {
        let total = self.0.iter().find(|one| one.r#type == "total");
        let total = total.map(|one| one.status.as_ref());
        let is_column = |kind: &str| !OWN.contains(&kind) && Mark::parse(kind).is_none();
        let mut columns = self.0.iter().filter(|one| is_column(&one.other_type));
        if columns.any(|one| Some(one.status.as_ref()) != total) {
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

//! NIST SP 1500-100 version 2, the common data format of election results, as JSON.
//!
//! The standard describes elections, not caucuses. A caucus is written in these objects:
//!
//! ```text
//! GpUnit        gp-state has the parts gp-county-<id> and gp-pool-<id>, and these gp-unit-<id>. A district
//!               gp-district-<id> has its counties and pools as parts again, but is no part of
//!               gp-state, so that nothing is summed twice
//! Candidate     cand-<group>; one contest, contest-preference, with one sel-<group> each
//! VoteCounts    Type other and an OtherType, one cell a group, place and set:
//!                 first-alignment (Round 1), final-alignment (Round 2), county-delegates: whole
//!                 numbers; state-delegate-equivalents: four decimals. In a count the OtherTypes are the
//!                 columns of the form, except that `early` is a Type; one cell more of Type total has
//!                 the result
//! BallotCounts  Type total has the room's `ballots` as BallotsCast and `rejected` as BallotsRejected;
//!               `early` is a Type. Every other number of the room has Type other, such as attendees,
//!               which is also in a unit's VotersParticipated
//! VotersRegistered  the room's `registered`; of an area, the sum of its units with figures
//! CountStatus   of a unit: total and the four sets are completed when its figures are in the file,
//!               not-processed before it has reported, in-process while they are withheld, when
//!               `withheld` is added; second-entry is completed when it is verified; under-review is
//!               in-process while people must review it; corrected, disputed, recanvassed, recounted and late
//!               are added if they apply
//! SubUnits…     of an area: units, and those completed: percent reporting, never percent verified
//! Status        certified or correction if the results are certified or were corrected since, also with
//!               missing units. Otherwise unofficial-partial until every unit is completed; then recount or
//!               correction if a unit was recounted or corrected, else unofficial-complete
//! ```
//!
//! A question is a `BallotMeasureContest`, and has no candidates. A threshold for which the
//! standard has no word is the `VoteVariation` `other`, with the rule in words. Candidates whose election is certified have
//! the `PostElectionStatus` `winner`, and `Notes` has a line with each contest's outcome.
//!
//! The file of an election with contests has all of them:
//!
//! ```text
//! Contest       contest-<id>, with cand-<id>.<group> and sel-<id>.<group>
//! GpUnit        a contest that only some units have has the district gp-contest-<id>, with these units
//!               as parts. It is no part of gp-state, and has the sums of only that contest. A split precinct
//!               is a whole part of each of its contests' districts
//! BallotCounts  a number that each contest has is of Type other, with the OtherType <id>.<column>.
//!               `rejected` is in BallotsRejected, every other one in BallotsCast
//! ```
//!
//! In an award nothing has the Type `total`, so that no reader takes one of the sets for *the* vote. The
//! figures are the reported ones; the standard has no place for the other bases. The file is only a view. It
//! contains the receipts' hashes with the units and the log's root with the whole, and the evidence is in the
//! log.
//!
//! Equivalents are rounded from the exact sum at each place. So a parent may differ from the sum of its
//! children's decimals by half a ten-thousandth for each child and for itself. The checker allows exactly
//! that much, and no difference for whole numbers.

mod check;
mod contests;
mod index;
mod input;
mod output;
mod read;
mod write;

pub use check::{Problem, ProblemKind, check};
pub(crate) use read::verify;
pub(crate) use write::write;

use caucus::ColumnId;

/// Columns for which the standard has fields of its own.
const BALLOTS: &str = "ballots";
const REJECTED: &str = "rejected";
const REGISTERED: &str = "registered";
const EARLY: &str = "early";

const LEAF_HASH: &str = "submission-receipt-sha256";
const LEAF: &str = "log-leaf-index";
const SHEET_VERSION: &str = "sheet-version";
const LOG_SIZE: &str = "log-size";
const LOG_ROOT: &str = "log-root-sha256";
const ELECTION: &str = "election-id";
const ATTENDEES: &str = "attendees";
const SATELLITE: &str = "satellite-caucus";
const POOL: &str = "satellite-pool";
const CONTEST_DISTRICT: &str = "contest-district";
const REHEARSAL_PREFIX: &str = "REHEARSAL: ";

/// The columns that have a special name as an `OtherType`. All others use their id.
const OTHER_TYPE_NAMES: [(ColumnId, &str); 4] = [
    (ColumnId::FIRST, "first-alignment"),
    (ColumnId::FINAL, "final-alignment"),
    (ColumnId::DELEGATES, "county-delegates"),
    (ColumnId::SDE, "state-delegate-equivalents"),
];

fn other_type(column: &ColumnId) -> &str {
    let entry = OTHER_TYPE_NAMES.iter().find(|(id, _)| id == column);
    entry.map_or(column.as_str(), |(_, name)| name)
}

fn column_of(other_type: &str) -> Option<ColumnId> {
    let entry = OTHER_TYPE_NAMES.iter().find(|(_, it)| *it == other_type);
    entry.map_or_else(|| ColumnId::parse(other_type), |(column, _)| Some(*column))
}

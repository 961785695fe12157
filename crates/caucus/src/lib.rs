//! The rules of a caucus night, and nothing else.
//!
//! People sign in at one site (a *unit*: a precinct or a satellite) and are counted: the *attendees*.
//! They stand in preference *groups*: the *first alignment*. A group of at least the *viability
//! threshold* is locked; everybody else may move once: the *final alignment*. The unit's *delegates*
//! are shared among the viable groups in proportion, and a *tie* that the arithmetic leaves open is
//! settled by coin or straws. Each delegate is worth a fraction of a *state delegate equivalent*, and
//! the fractions are added up by county, by satellite pool and for the state.
//!
//! This crate contains these rules ([`threshold`], [`award`], [`Score`], [`Totals`]) and checks a chair's sheet:
//! [`RawWorksheet`] is checked into [`Worksheet`], and [`findings`] reports what contradicts the rules. It also reads
//! the three files that are fixed before the night: [`ElectionRules`], [`Roster`] and [`Roll`]. The module of each file begins
//! with its grammar in ABNF. Rule numbers (R1 to R13) in the comments are those of the 2020 Iowa rules:
//!
//! ```text
//! R1  attendance comes first and never changes      R6  too many delegates: smallest rounded-up part loses
//! R2  the threshold is rounded up                   R7  too few: the largest rounded-down part gains
//! R3  viable groups are locked                      R8  one delegate: the whole room elects, no groups
//! R4  no more viable groups than delegates          R9  satellites: delegates and worth by attendance
//! R5  members x delegates / attendees, at least 1   R10 precincts: worth by the county's ratio
//! R11 sums by county, pool and state                R13 reported and computed figures are shown together
//! ```
//!
//! Every figure is an integer or an exact fraction. This crate uses no floating point, no clock, no randomness, no
//! files and no network. It checks what a chair writes and never changes it.
#![cfg_attr(not(test), no_std)]
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        clippy::arithmetic_side_effects,
        clippy::integer_division
    )
)]

extern crate alloc;

mod alignment;
mod announcement;
mod award_steps;
mod ballots;
mod basis;
mod column;
mod cross_checks;
mod delegate_table;
mod delegate_worth;
mod delegates;
mod edit;
mod finding;
mod findings;
mod form;
mod headline;
mod id;
mod iowa;
mod line_reader;
mod local_time;
mod national_delegates;
mod national_words;
mod outlook;
mod phrases;
mod published_checks;
mod quantity;
mod ranking;
mod recomputed_award;
mod refusal;
mod results;
mod roll;
mod roster;
mod rules;
mod ruling;
mod scale;
mod sde;
mod special_groups;
mod standing;
mod sum_row;
mod telephone;
mod tie;
mod totals;
mod viability;
mod word_enum;
mod worked_example;
mod worksheet;

pub use alignment::{Alignments, FinalAlignment, FirstAlignment, RecomputedAward, Reported};
pub use basis::{Basis, BasisSheet};
pub use column::{Cell, Column, ColumnId};
pub use cross_checks::{
    Difference, SheetFingerprints, differences, silent_while_neighbours_report,
};
pub use delegate_table::{PartLine, PartTable, VoteMove};
pub use delegate_worth::{DelegateWorth, RoundedScore};
pub use delegates::{Award, TieToBreak, award, delegates_to_elect, is_award_permitted};
pub use edit::{AppliedEdit, Edit, EditSubject};
pub use finding::{Finding, FindingCode, Severity};
pub use findings::{contest_findings, findings};
pub use form::{
    Check, CheckSeverity, Form, MAX_CELLS, MAX_COLUMNS, MAX_ROOM_COLUMNS, Relation, Sum,
};
pub use headline::Sentence;
pub use id::{
    BadToken, ContestId, CountyId, DistrictId, ElectionId, GroupId, PoolId, SheetId, SubmissionId,
    TOKEN_MAX, UnitId,
};
pub use line_reader::{LineError, parse_name};
pub use local_time::LocalTime;
pub use national_delegates::{Allocation, NationalDelegates, OpenSeats, allocate_national};
pub use outlook::{
    Claims, Decision, OpenQuestion, OpenReason, Outlook, OutlookArea, Rival, SwingByReason,
    UnitInput, lead_and_delegates_can_change, outlook,
};
pub use phrases::{
    count_with_noun, count_with_plural, delegate_count, list_in_words, name_with_withdrawal,
    with_commas, with_full_stops,
};
pub use published_checks::{
    PublishedFigure, PublishedRow, SiteExplanation, changed_after_publication, empty_row_finding,
    explain_precinct, explain_site, pool_total_finding,
};
pub use quantity::{Delegates, MAX_DELEGATES, MAX_WRITTEN_COUNT, People, parse_number};
pub use ranking::{Line, Ranking, Seat, VotesNeeded, Winners};
pub use recomputed_award::{AwardByRules, recompute_award};
pub use refusal::{ReadValue, Refusal, RefusalClass, WriteValue};
pub use results::{ResultRow, Results, unit_sdes};
pub use roll::{Roll, RollEntry, RollKind, Slot};
pub use roster::{County, CountyWorth, NO_COUNTY, Roster, Unit, UnitKind};
pub use rules::{
    AwardInputs, AwardRules, AwardVariant, Base, ContestHeading, ContestRules, DelegateRounding,
    DelegateRule, ElectionRules, Group, HalfRounding, MAX_ALL_GROUPS, MAX_CONTESTS, MAX_GROUPS,
    MAX_SHEETS, Method, Pool, RequiredShare, Rounding, SatelliteStep, Share, SheetRules,
    ViabilityRule, ViabilityStep,
};
pub use ruling::{Part, PartyDecisions, PartyQuestion, Ruling};
pub use scale::{Scale, ScaledScore, ScaledWorth};
pub use sde::{Score, percent};
pub use special_groups::{LineKind, is_answer};
pub use standing::Standing;
pub use sum_row::{Sign, SumRow, TotalsError};
pub use telephone::Telephone;
pub use tie::{BadTie, Chance, MAX_TIES, Tie, TieKind};
pub use totals::{CountyTotal, PoolTotal, PoolWeight, PrecinctsTotal, Totals};
pub use viability::{Threshold, threshold};
pub use worked_example::explain_award;
pub use worksheet::{Problem, RawRow, RawTie, RawWorksheet, Worksheet};

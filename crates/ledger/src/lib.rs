//! The replicated state machine of a caucus night. Every node applies the same commands in the same order and gets
//! the same result.
//!
//! ```text
//!                 tables (read only)
//!                       │
//!   Command ────────► apply ────────► Outcome    the answer to the proposer
//!   at, act                   └─────► Changes    rows to write in one step
//!
//!   act   a signed note, or a manifest with its files
//!   1     intake     parse, known text, election, unit, signers, signatures, id
//!   2     one file for each type of note: first its refusals, then its changes.
//!         `head_change` replaces a unit's head (its current report);
//!         `assess` then recomputes the unit's standing, counts and sums
//!   3     finishing the leaf: all rows that it changed enter the leaf digest under its index,
//!         the changed units and their trails included
//!   4     time and refused notes have no leaf; they enter the side digest
//! ```
//!
//! [`apply()`] is a pure function. It uses no clock, no randomness and no floating point, and iterates only in the
//! order of keys. It records the time in a command but decides nothing by it. Every node checks the exact signed
//! bytes and trusts no result of the proposing node. If a note is not recorded, the [`Outcome`] contains a
//! [`Refusal`](caucus::Refusal). A [`Fault`] means that the state cannot be read.
//!
//! If the rules have [safeguards](caucus::ElectionRules::has_safeguards), more reports are rivals and more acts are refused.
//! These rules also read the trails and the unit changes. `docs/guarantees.md` lists what they promise.
//!
//! The state is plain rows ([`Table`], [`Tables`]). [`Memory`] keeps them in maps; a node keeps them in its database.
//! [`Overlay`] puts unwritten changes on top of either. [`View`] reads typed values, [`check`] verifies the
//! invariants, and [`replay()`] rebuilds the state from the leaves alone.
//!
//! This crate does no consensus, disk access, networking or cosigning. Which checkpoints are signed differs by node
//! and time, so that is not part of the replicated state.
#![cfg_attr(not(test), no_std)]
#![deny(
    clippy::float_arithmetic,
    clippy::arithmetic_side_effects,
    clippy::integer_division
)]

extern crate alloc;

mod added_groups;
mod amend;
mod apply;
mod assess;
mod attest;
mod barriers;
mod call_without_code;
mod certification;
mod changes;
mod close;
mod codec;
mod command;
mod contact_details;
mod correction;
mod dispute;
mod embargo;
mod examined;
mod head_change;
mod intake;
mod invariant;
mod key_index;
mod keys;
mod manifest;
mod memory;
mod old_rules;
mod outcome;
mod outcome_codec;
mod overlay;
mod override_limits;
mod person_keys;
mod preview;
mod publish;
mod publish_gates;
mod recount;
mod repeat;
mod replay;
mod replay_cache;
mod review;
mod roster;
mod rows;
mod rule_level;
mod ruling;
mod second_entry;
mod sheet_hashes;
mod side_state;
mod signers;
mod staleness;
mod stray_notes;
mod submit;
mod tables;
mod totals;
mod transaction;
mod trials;
mod value;
mod view;

pub use apply::{apply, apply_examined, precheck};
pub use changes::{Changes, EMPTY_DIGEST, Row};
pub use close::results_file;
pub use command::{Command, CommandBody, UnixMillis};
pub use contact_details::has_contact_details;
pub use dispute::MAX_DISPUTES;
pub use examined::{ExaminedNote, KnownKeys};
pub use invariant::{InvariantError, check, check_results, state_at};
pub use key_index::{KeyGroup, KeyIndex};
pub use memory::Memory;
pub use old_rules::rule_level_refusal;
pub use outcome::{Effect, Head, LeafRef, Outcome};
pub use overlay::Overlay;
pub use person_keys::card_number;
pub use preview::{Preview, as_if_gates_set, as_if_signed};
pub use replay::{Absorb, Replay, ReplayError, replay};
pub use rows::history::{UnitEvent, UnitState};
pub use rows::{
    HeadOrigin, MAX_RIVALS, RecordStanding, RecountKind, Release, Signer, UnitChange, UnitCounts,
};
pub use rule_level::RuleLevel;
pub use side_state::{KEPT_REFUSALS_PER_KEY, raise_rule_level};
pub use tables::{Fault, RowSource, Table, Tables, Visit, read_rules};
pub use value::{CachedValue, Value};
pub use view::{
    AmendView, AttestStanding, AttestView, Certification, ComparedFinding, ContraryRecord,
    DisputeView, FindingState, GateView, HeadSource, LeafChange, ManifestVersion, Mark, OpenUnit,
    OtherRecordView, PaperCheck, PaperState, ReadAccess, RecordKind, RecountView, Recovery,
    RemovedUnit, RosterStatus, Scenario, ScopeException, UnitFinding, UnitSummary, UnitView, View,
    VoucherView, WorthInputs,
};

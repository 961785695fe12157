//! Sends reports and verifies their receipts. Every program outside the cluster builds on this crate.
//!
//! `clock`, `disk` and `random` have the traits that tests replace.
//!
//! The client trusts no answer of a node until it has verified a receipt for it. It keeps no state
//! besides the outbox's directory.
//!
//! A word, hash or optional field on which a caller decides is checked where the answer arrives. If it is missing or
//! invalid, that node has failed, as if it had not answered; an unknown entry in a list that later releases may extend
//! fails nothing. Messages that are printed, also as `--json`, keep their wire form, and callers decide by their
//! methods in `proto`, never by comparing strings.

pub mod agreement;
pub mod bundle;
pub mod cause;
pub mod clock;
pub mod disk;
mod exit;
mod failure;
pub mod file_io;
pub mod form;
pub mod leaf_index;
mod narrator;
pub mod random;
pub mod request;
pub mod shell;
pub mod submission;
pub mod text_repair;
pub mod unit_trace;

pub use exit::Exit;
pub use failure::{Advise, CliError, CliResult, OrFail, UPDATE_ADVICE, embargo_failure};
pub use narrator::Narrator;
pub use submission::client::{Client, verify_receipt, verify_receipt_for};
pub use submission::{answer, attested, chair, connection, outbox, retry, sheet, typed};

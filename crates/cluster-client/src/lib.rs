//! Sends reports and verifies their receipts. Every program outside the cluster builds on this crate.
//!
//! ```text
//! submission   from a sheet to a receipt: read, sign, store, send, verify
//! request      everything that a node can be asked, with the type of its answer
//! agreement    whether most nodes give the same answer
//! bundle       the files that verify a receipt: read from a folder or fetched from a node
//! form         a receipt as a file, as JSON, and as the text of a QR code
//! leaf_index   where the current log has a leaf, or whether it has lost it
//! text_repair  undo what mail programs and git do to text files
//! cause        why a connection failed, in words for people
//! failure      the error that a command ends with; `exit` has its codes
//! file_io      the files that a user names
//! shell        quoting for commands that people copy from the screen
//! ```
//!
//! `clock`, `disk` and `random` have the traits that tests replace.
//!
//! The client trusts no answer of a node until it has verified a receipt for it. It keeps no state
//! besides the outbox's directory.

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

pub use exit::Exit;
pub use failure::{Advise, CliError, CliResult, OrFail, UPDATE_ADVICE, embargo_failure};
pub use narrator::Narrator;
pub use submission::client::{Client, verify_receipt, verify_receipt_for};
pub use submission::{answer, attested, chair, connection, outbox, retry, sheet, typed};

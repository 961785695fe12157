//! From a sheet to a verified receipt. The modules are in the order in which a report passes them.
//!
//! ```text
//! sheet       reads a sheet from a file, for `caucus` to check
//! rows        the rows of its groups and contests
//! typed       parses numbers, from a file or a prompt
//! attested    the same sheet as a second entry, with cells that could not be read
//! chair       writes and signs the note
//! outbox      stores the note on disk before it is sent, and its answer beside it
//! client      combines the following modules for one election
//! retry       sends the same bytes to the nodes until a receipt verifies (over any transport)
//! connection  the nodes, over TLS with the election's authority pinned
//! read_key    signs requests to read, under an embargo
//! answer      the nodes' answers, as values
//! ```

pub mod answer;
pub mod attested;
pub mod chair;
pub(crate) mod client;
pub mod connection;
pub mod outbox;
mod read_key;
pub mod retry;
mod rows;
pub mod sheet;
pub mod typed;

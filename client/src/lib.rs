//! The client library: everything that happens outside the cluster. Chairs, auditors and administrators
//! use it.
//!
//! ```text
//! submission    from a sheet to a receipt: read, sign, store, send, verify
//! carried       undo what mail programs and git do to text files
//! form          a receipt as a file, as JSON, and as the text of a QR code
//! bundle        the files that verify a receipt: read from a folder or fetched from a node
//! members       the nodes of a running cluster: check, replace, restart
//! headquarters  desks, staff cards and the requests of chairs
//! log           fetch, verify, archive and monitor the log
//! election      make an election: keys, files, certificates
//! replay        published results of earlier nights, replayed as signed notes
//! witness       the program `tally-witness`, which confirms that the log only grew
//! shell         quoting for commands that people copy from the screen
//! cli           the program `tally`
//! ```
//!
//! The client trusts no answer of a node until it has verified a receipt for it. It keeps no state
//! besides the outbox's directory.

pub mod cli;
pub mod replay;

/// The desks of headquarters, and its mailbox.
pub mod headquarters {
    pub use ::mailbox::{aside, imap as mailbox, mail, photo};
    pub use desk_client::*;
}

/// The earlier name of [`log::fetch`].
#[deprecated(note = "it is called `log::fetch`")]
pub mod audit {
    pub use crate::log::fetch::*;
}

pub use admin::{cluster, members};
pub use auditor::{backup, log};
pub use ceremony as election;
pub use client_core::{
    Client, VERSION, answer, attested, bundle, carried, certificate, chair, check_receipt, clock,
    connection, disk, form, outbox, random, retry, sheet, shell, submission,
};
pub use witness_server as witness;

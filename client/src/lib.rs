//! The program `tally`. [`cli`] has the commands, sorted by the person who runs them, and [`replay`] turns published
//! results of earlier nights into signed notes for `tally import`.
//!
//! Everything else is re-exported under its released path. New programs should depend on the crate that has it, which
//! compiles less: `client-core` sends reports and verifies receipts. `docs/architecture.md` lists the others.

pub mod cli;
pub mod replay;

/// The desks of headquarters, and its mailbox.
pub mod headquarters {
    pub use ::mailbox::{imap as mailbox, mail, photo, subprocess as aside};
    pub use desk_client::*;
}

/// Compares a campaign's spreadsheet with the published results.
pub mod compare {
    pub use comparison::{
        AddedRows, Choices, Comparison, Counts, DifferingUnit, Effect, Headings, Layout, Lead,
        LeftOut, PLACE_KINDS, PublishedSheets, Shift, cell_name, template, template_of,
    };
}

/// Makes an election from a plan or from a list of precincts.
pub mod election {
    pub use ceremony::*;
    pub use lists::import;
}

/// The earlier name of [`log::fetch`].
#[deprecated(note = "it is called `log::fetch`")]
pub mod audit {
    pub use crate::log::fetch::*;
}

pub use admin::{cluster, members};
pub use auditor::{backup, log};
#[doc(inline)]
pub use certificate;
pub use client_core::{
    Client, VERSION, answer, attested, bundle, chair, check_receipt, clock, connection, disk, form,
    outbox, random, retry, sheet, shell, submission, text_repair as carried,
};
#[doc(inline)]
pub use witness_server as witness;

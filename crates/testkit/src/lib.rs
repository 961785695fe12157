//! Data for tests and the demo: generated nights, real nights from published releases, and an election whose
//! keys are all derived from one seed.
//!
//! ```text
//! Night::generate(seed, &Scale::iowa_2020())   1,678 precincts in 99 counties and 87 satellites
//! Night::generate_of_kind(NightKind::Count, seed, &scale)    another kind: a count, or Nevada's caucus
//! Night::small(n)                              n units, for a test
//! Night::straw_polls()                         12 precincts with four contests
//! Night::from_published(dir)                   the releases of 2020 as they were published
//! Fixture::new(night, nodes)                   keys, manifest, roll, roster, rules, policies
//! MailServer::start(kind, secret, mails)       a mail server that answers as Exchange Online or Gmail
//! Program::new(path).line("status").run()      the exit code and the output of a program
//! ```
//!
//! Nodes and clients do not use this crate. It reads no clock, and its only source of randomness is
//! [`Random`], so one seed always gives the same night, the same keys and the same notes.
#![expect(
    clippy::expect_used,
    reason = "whatever cannot be built here is a mistake in a test, and stops it"
)]

mod contest_files;
mod fixture;
mod geography;
mod invented_names;
mod mail_server;
mod night;
mod night_kind;
mod night_size;
pub mod ports;
mod program;
mod raw_sheet;
mod shared_data;

pub use drill::Random;
pub use drill::sheets::Slip;
pub use fixture::{Fixture, Person};
pub use mail_server::{MailFailure, MailProvider, MailServer};
pub use night::{Night, Report};
pub use night_kind::NightKind;
pub use night_size::NightSize;
pub use program::{Program, ProgramOutput};
pub use raw_sheet::raw_sheet;
pub use shared_data::{NoSharedData, shared_data};
pub use spreadsheet::TableError;
pub use spreadsheet::past_results::PublishedUnit;

//! The program `tally`. [`cli`] has the commands, sorted by the person who runs them, and [`replay`] turns published
//! results of earlier nights into signed notes for `tally import`.
//!
//! Everything else is re-exported by name, under its released path. New programs should depend on the crate that has
//! it, which compiles less: `client-core` sends reports and verifies receipts. `docs/architecture.md` lists the others.

pub mod cli;
#[rustfmt::skip]
#[path = "gen/reexports.rs"]
mod reexports;
pub mod replay;

pub use reexports::*;

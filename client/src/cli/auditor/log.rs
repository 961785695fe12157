//! `tally log`: archives the public log, verifies it without trusting a node, and monitors it.

pub(crate) mod archive;
mod monitor;
pub(crate) mod source;
pub(crate) mod time_zone;
pub(crate) mod verify;

use clap::Subcommand;

use crate::cli::block_on;
use crate::cli::shared::{CliResult, Output};

/// Archive the log, verify the whole night from its leaves, or monitor that the log only grows.
#[derive(Debug, Subcommand)]
pub(crate) enum LogCommand {
    Verify(verify::VerifyLog),
    Archive(archive::Archive),
    Monitor(monitor::Monitor),
}

impl LogCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            LogCommand::Verify(verify) => block_on(verify.run(output)),
            LogCommand::Archive(archive) => block_on(archive.run(output)),
            LogCommand::Monitor(monitor) => block_on(monitor.run(output)),
        }
    }
}

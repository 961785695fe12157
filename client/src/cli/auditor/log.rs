//! `tally log`: archives the public log, verifies it without trusting a node, and monitors it.

pub(crate) mod archive;
mod monitor;
mod results_page;
pub(crate) mod source;
pub(crate) mod time_zone;
pub(crate) mod verify;

use std::path::Path;

use admin::auditor::log::folder::Folder;
use clap::Subcommand;
use tlog::{Frontier, Hash, leaf_hash};

use crate::cli::block_on;
use crate::cli::shared::{Advise, CliResult, Exit, OrFail, Output};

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

pub(crate) fn root_of(leaves: &[Vec<u8>]) -> Hash {
    let mut tree = Frontier::new();
    for leaf in leaves {
        tree.push(leaf_hash(leaf));
    }
    tree.root()
}

/// Reads the leaves of an archived log in order, without verifying them.
pub(crate) fn read_leaves(folder: &Path) -> CliResult<Vec<Vec<u8>>> {
    let what = format!("cannot read the log in `{}`", folder.display());
    Folder::at(folder)
        .leaves()
        .or_fail(Exit::Usage, what)
        .advise("give a folder that `tally log archive` wrote")
}

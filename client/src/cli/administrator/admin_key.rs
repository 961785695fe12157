//! The flags for the administrator's key that starts a cluster.

use std::path::PathBuf;

use clap::Args;
use tlog::SignerKey;

use crate::cli::shared::secrets::Passphrases;
use crate::cli::shared::{CliResult, Output};

/// An administrator's key.
#[derive(Debug, Args)]
pub(crate) struct AdminKeyFlag {
    /// An administrator's secret key, which signs the cluster's first members.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE", hide_env_values = true)]
    key: PathBuf,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl AdminKeyFlag {
    pub(crate) fn open(&self, output: Output) -> CliResult<SignerKey> {
        self.passphrases.signer(output, &self.key)
    }
}

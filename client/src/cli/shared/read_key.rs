//! The key with which a command reads figures under an embargo. Commands that sign use their own key instead.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use clap::Args;
use cluster_client::connection::{Connections, LONG_PATIENCE};
use tlog::SignerKey;

use super::{CliResult, NetworkFlags, Output, Passphrases};

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Under an embargo")]
pub(crate) struct ReadKeyFlag {
    /// The secret key of a reader or of headquarters. A chair's key reads her own precinct.
    #[arg(
        long,
        env = "TALLY_READ_KEY",
        value_name = "FILE",
        hide_env_values = true
    )]
    read_key: Option<PathBuf>,
    /// A file with its passphrase, if it is encrypted.
    #[arg(long, value_name = "FILE", requires = "read_key")]
    passphrase_file: Option<PathBuf>,
    /// A command may connect several times, and asks for the passphrase only once.
    #[arg(skip)]
    cached_key: Arc<OnceLock<CliResult<SignerKey>>>,
}

impl ReadKeyFlag {
    pub(crate) fn new(read_key: Option<PathBuf>) -> Self {
        Self {
            read_key,
            ..Self::default()
        }
    }

    /// For commands that have nothing to show without an answer.
    pub(crate) fn connect(&self, output: Output, network: &NetworkFlags) -> CliResult<Connections> {
        self.attach_to(output, network.connect()?.with_patience(LONG_PATIENCE))
    }

    pub(crate) fn attach_to(
        &self,
        output: Output,
        connections: Connections,
    ) -> CliResult<Connections> {
        let Some(file) = &self.read_key else {
            return Ok(connections);
        };
        let files = Vec::from_iter(self.passphrase_file.clone());
        let key = self
            .cached_key
            .get_or_init(|| Passphrases { files }.open_signer(output, file));
        Ok(connections.reading_with(key.as_ref().map_err(Clone::clone)?))
    }

    /// Whether files that were fetched with this key must stay secret. If no node says otherwise, they must.
    pub(crate) async fn is_under_embargo(&self, network: &NetworkFlags) -> bool {
        let (Some(_), Ok(connections)) = (&self.read_key, network.connect()) else {
            return false;
        };
        let night = connections.night_state().await;
        !night.is_ok_and(|night| !night.embargoed)
    }
}

//! The key with which a command reads figures under an embargo. Commands that sign use their own key instead.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use clap::Args;
use cluster_client::connection::{Connections, LONG_PATIENCE};
use tlog::SignerKey;

use super::{CliResult, NetworkFlags, Output, Passphrases, trust, warn};

/// How long a command that goes on without the answer waits for a new leader.
const BRIEF_PATIENCE: Duration = Duration::from_secs(3);

/// Whether the files that were fetched with a key must stay secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Embargo {
    InForce,
    /// The election has none, it has ended, or no key was given.
    Absent,
    /// The nodes gave no answer. Files stay private.
    NotChecked,
}

impl Embargo {
    pub(crate) async fn ask(network: &NetworkFlags, patience: Duration) -> CliResult<Self> {
        let connections = network.connect()?.with_patience(patience);
        let action = "check whether the figures are under embargo";
        match connections.night_state().await {
            Ok(night) if night.embargoed => Ok(Self::InForce),
            Ok(_) => Ok(Self::Absent),
            Err(error) => Err(trust::no_answer_failure(action, &error)),
        }
    }
}

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Under an embargo")]
pub(crate) struct ReadKeyFlag {
    /// The secret key of a reader or of headquarters. A chair's key reads her own precinct.
    #[arg(long, env = "TALLY_READ_KEY", value_name = "FILE")]
    read_key: Option<PathBuf>,
    /// A file with its passphrase, if it is encrypted.
    #[arg(long, value_name = "FILE", requires = "read_key")]
    passphrase_file: Option<PathBuf>,
    /// A command may connect several times, and asks for the passphrase only once.
    #[arg(skip)]
    cached_key: Arc<OnceLock<CliResult<SignerKey>>>,
}

// The authority's keys read no figures. The passphrase files are those of the keys that sign.
#[derive(Debug, Args)]
pub(crate) struct RulingReaderFlag {
    /// For a ruling under an embargo: the secret key of a reader.
    #[arg(long, env = "TALLY_READ_KEY", value_name = "FILE")]
    pub(crate) read_key: Option<PathBuf>,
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

    /// Fails if the nodes give no answer, so ask before you write anything.
    pub(crate) async fn embargo(&self, network: &NetworkFlags) -> CliResult<Embargo> {
        self.ask_for_embargo(network, LONG_PATIENCE).await
    }

    /// For work that must go on without a majority of the nodes. Without an answer it warns.
    pub(crate) async fn embargo_or_not_checked(&self, network: &NetworkFlags) -> Embargo {
        let answer = self.ask_for_embargo(network, BRIEF_PATIENCE).await;
        answer.unwrap_or_else(|_| {
            warn("not checked whether the figures are under embargo, because too few nodes have answered; do not pass them on yet");
            Embargo::NotChecked
        })
    }

    async fn ask_for_embargo(
        &self,
        network: &NetworkFlags,
        patience: Duration,
    ) -> CliResult<Embargo> {
        if self.read_key.is_none() || network.nodes.is_empty() {
            return Ok(Embargo::Absent);
        }
        Embargo::ask(network, patience).await
    }
}

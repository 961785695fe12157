//! The nodes of the election in a guided command's folder.

use std::path::{Path, PathBuf};

use admin::members::View;
use cluster_client::shell;
use receipt::Fingerprint;

use super::folder::Folder;
use super::step::Step;
use crate::cli::block_on;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::expected_election::ExpectedElection;
use crate::cli::shared::{CliResult, Exit, NetworkFlags, OrFail, Output};

/// What a command needs to reach the nodes and to verify their answers.
#[derive(Debug, Clone)]
pub(super) struct Cluster {
    /// Has `bundle` and `outbox`.
    pub(super) folder: Folder,
    pub(super) nodes: Vec<String>,
    pub(super) ca: PathBuf,
    pub(super) fingerprint: Fingerprint,
}

impl Cluster {
    /// Begins a step that talks to the nodes.
    pub(super) fn step(&self, command: &'static str) -> Step {
        self.network_step(command)
            .option("--bundle", self.folder.path("bundle"))
    }

    /// Brings the saved bundle up to date.
    pub(super) fn fetch_bundle(&self, output: Output) -> CliResult<()> {
        self.network_step("election bundle")
            .operand(self.folder.path("bundle"))
            .run(output)
    }

    fn network_step(&self, command: &'static str) -> Step {
        Step::new(command)
            .option("--nodes", self.nodes.join(","))
            .option("--ca", &self.ca)
            .option("--fingerprint", self.fingerprint.to_string())
    }

    pub(super) fn network_flags(&self) -> CliResult<NetworkFlags> {
        let nodes: Result<_, _> = self.nodes.iter().map(|node| node.parse()).collect();
        Ok(NetworkFlags {
            // Setup itself tells which machines serve another election.
            election: ExpectedElection(None),
            nodes: nodes.or_fail(Exit::Usage, "a node's address cannot be used")?,
            ca: Some(self.ca.clone()),
        })
    }

    pub(super) fn wait_for_view(&self, is_expected: impl Fn(&View) -> bool) -> CliResult<View> {
        block_on(async {
            Ok(View::fetch_until(&self.network_flags()?.connect()?, is_expected).await)
        })
    }

    /// Writes `tally.env`, with which a shell uses this cluster from any folder.
    pub(super) fn write_environment(&self, card_addresses: &CardAddresses) -> CliResult<()> {
        self.folder
            .write("tally.env", self.environment_text(card_addresses)?)
    }

    /// The lines of `tally.env`.
    pub(super) fn environment_text(&self, card_addresses: &CardAddresses) -> CliResult<String> {
        let absolute = |path: &Path| {
            std::path::absolute(path)
                .map(shell::quote_path)
                .or_unreadable(path)
        };
        let fingerprint = self.fingerprint.to_string();
        let variables = [
            ("NODES", shell::quote_word(&self.nodes.join(","))),
            ("CA", absolute(&self.ca)?),
            ("BUNDLE", absolute(&self.folder.path("bundle"))?),
            ("FINGERPRINT", shell::quote_word(&fingerprint)),
            ("OUTBOX", absolute(&self.folder.path("outbox"))?),
            ("STATE", absolute(&self.folder.path("checkpoints"))?),
            ("PAGES", shell::quote_word(&card_addresses.first_url)),
        ];
        let lines = variables.map(|(name, value)| format!("export TALLY_{name}={value}\n"));
        // The shell may still have the values of another election.
        let optional = [
            ("SECOND_PAGES", &card_addresses.second_url),
            ("READERS", &card_addresses.readers_address),
            ("REPORT_TELEPHONE", &card_addresses.report_telephone),
        ];
        let optional = optional.map(|(name, value)| match value {
            Some(value) => format!("export TALLY_{name}={}\n", shell::quote_word(value)),
            None => format!("unset TALLY_{name}\n"),
        });
        // Bash and zsh say where the file is. Another shell finds it only in the current folder.
        let ca = self.ca.strip_prefix(self.folder.root()).unwrap_or(&self.ca);
        let relocation = format!(
            r#"# A copy of this folder uses its own files.
tally_folder=$(CDPATH= cd -- "$(dirname -- "${{BASH_SOURCE:-$0}}")" && pwd)
if grep -qsF -- "$TALLY_FINGERPRINT" "$tally_folder/tally.env"; then
  TALLY_CA="$tally_folder"/{} TALLY_BUNDLE="$tally_folder/bundle" TALLY_OUTBOX="$tally_folder/outbox"
  TALLY_STATE="$tally_folder/checkpoints"
  if [ -e "$tally_folder/backup-reader.key" ]; then export TALLY_READ_KEY="$tally_folder/backup-reader.key"; fi
fi
"#,
            shell::quote_path(ca)
        );
        Ok(lines.concat() + &optional.concat() + &relocation)
    }
}

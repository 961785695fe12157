//! A rehearsal in its folder: what `tally election new --development` writes, and the file `rehearsal.toml`.

use std::path::PathBuf;
use std::sync::Arc;

use cluster_client::shell;
use headquarters::{PersonNumber, Role};
use receipt::{Election, ElectionKind, Fingerprint};
use serde::{Deserialize, Serialize};

use super::ports::Ports;
use crate::cli::guided::cluster::Cluster;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::setup;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{CliError, CliResult, trust};

pub(super) const SETTINGS_FILE: &str = "rehearsal.toml";

/// The step that gives empty nodes their election and makes the cards work.
pub(super) const START_STEP: &str = "start";

#[derive(Debug, Clone)]
pub(super) struct Rehearsal {
    pub(super) folder: Folder,
    pub(super) election: Arc<Election>,
    pub(super) settings: Settings,
}

/// What a rehearsal keeps between two runs.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Settings {
    /// The hash of the list of precincts; the sample has none.
    pub(super) list_hash: Option<String>,
    pub(super) ports: Ports,
    pub(super) paper: PaperSize,
    /// The entries of the outbox that an empty log gets again, in order.
    pub(super) kept_acts: Vec<String>,
    pub(super) cards: Vec<SavedCard>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedCard {
    pub(super) number: PersonNumber,
    pub(super) name: String,
    pub(super) role: Role,
    pub(super) code: String,
}

impl Rehearsal {
    pub(super) fn exists_in(folder: &Folder) -> bool {
        folder.has(SETTINGS_FILE)
    }

    pub(super) fn open(folder: Folder) -> CliResult<Self> {
        if !Self::exists_in(&folder) {
            let what = format!(
                "`tally rehearse` did not make the folder `{}`",
                folder.root().display()
            );
            return Err(CliError::usage(what)
                .advise("give a list of precincts, or the folder of a rehearsal"));
        }
        Ok(Self {
            election: trust::open_at(&folder.path("bundle"), None)?.election,
            settings: folder.read_toml(SETTINGS_FILE)?,
            folder,
        })
    }

    pub(super) fn save(&self) -> CliResult<()> {
        self.folder.write_toml(SETTINGS_FILE, &self.settings)
    }

    pub(super) fn has_started(&self) -> bool {
        self.folder.is_done(START_STEP)
    }

    pub(super) fn resume_command(&self) -> String {
        format!("tally rehearse {}", shell::path(self.folder.root()))
    }

    /// The file of a person's key, such as that of the first `publisher`.
    pub(super) fn key_file(&self, role: &str, number: u8) -> PathBuf {
        let name = format!("keys/{role}/{role}-{number}.key");
        self.folder.path(&name)
    }

    /// The reader's key, if the election has an embargo.
    pub(super) fn reader_key_file(&self) -> Option<PathBuf> {
        let has_embargo = self.election.latest().rules().has_embargo();
        has_embargo.then(|| self.key_file("reader", 1))
    }

    pub(super) fn cluster(&self) -> Cluster {
        let nodes = self.settings.ports.node_plans();
        Cluster {
            folder: self.folder.clone(),
            nodes: nodes.iter().map(|node| node.api.to_string()).collect(),
            ca: self.folder.path("ca.crt"),
            fingerprint: Fingerprint::of(*self.election.genesis()),
        }
    }
}

/// Fails if the folder has a live election, whose log must never be emptied or served without TLS.
pub(super) fn refuse_live(folder: &Folder) -> CliResult<()> {
    let opened = trust::open_at(&folder.path("bundle"), None);
    if folder.has(setup::ANSWERS_FILE)
        || opened.is_ok_and(|opened| opened.election.kind() == ElectionKind::Live)
    {
        let what = format!(
            "`{}` has a live election; nothing was changed",
            folder.root().display()
        );
        return Err(CliError::usage(what)
            .advise("rehearse with separate cards: `tally rehearse LIST --out NEW-FOLDER`"));
    }
    Ok(())
}

//! A rehearsal in its folder: what `tally election new --development` writes, and the file `rehearsal.toml`.

use std::sync::Arc;

use client_core::shell;
use receipt::{Election, ElectionKind, Fingerprint};
use serde::{Deserialize, Serialize};

use super::ports::Ports;
use super::reset;
use super::staff::{self, SavedCard};
use crate::cli::guided::cluster::Cluster;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::{print, setup};
use crate::cli::headquarters::cards;
use crate::cli::headquarters::key::Sheets;
use crate::cli::shared::{Exit, Failure, Outcome, Output, trust};

pub(super) const SETTINGS: &str = "rehearsal.toml";

/// The step that gives empty nodes their election and makes the cards work.
pub(super) const START: &str = "start";

/// A rehearsal that has been made.
#[derive(Debug, Clone)]
pub(super) struct Rehearsal {
    pub(super) folder: Folder,
    pub(super) election: Arc<Election>,
    pub(super) saved: Settings,
}

/// What a rehearsal keeps between two runs.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Settings {
    /// The hash of the list of precincts; the sample has none.
    pub(super) list_hash: Option<String>,
    pub(super) ports: Ports,
    pub(super) paper: Sheets,
    /// The entries of the outbox that an empty log gets again, in order.
    pub(super) kept_acts: Vec<String>,
    pub(super) cards: Vec<SavedCard>,
}

impl Rehearsal {
    pub(super) fn is_in(folder: &Folder) -> bool {
        folder.has(SETTINGS)
    }

    pub(super) fn open(folder: Folder) -> Outcome<Self> {
        if !Self::is_in(&folder) {
            let what = format!(
                "`tally rehearse` did not make the folder `{}`",
                folder.root().display()
            );
            return Err(Failure::new(Exit::Usage, what)
                .now("give a list of precincts, or the folder of a rehearsal"));
        }
        Ok(Self {
            election: trust::open_at(&folder.path("bundle"), None)?.election,
            saved: folder.read_toml(SETTINGS)?,
            folder,
        })
    }

    pub(super) fn save(&self) -> Outcome<()> {
        self.folder.write_toml(SETTINGS, &self.saved)
    }

    pub(super) fn has_started(&self) -> bool {
        self.folder.is_done(START)
    }

    /// The command that continues it.
    pub(super) fn command(&self) -> String {
        format!("tally rehearse {}", shell::path(self.folder.root()))
    }

    pub(super) fn cluster(&self) -> Cluster {
        let nodes = self.saved.ports.nodes();
        Cluster {
            folder: self.folder.clone(),
            nodes: nodes.iter().map(|node| node.api.to_string()).collect(),
            ca: self.folder.path("ca.crt"),
            fingerprint: Fingerprint::of(*self.election.genesis()),
        }
    }

    /// Does what is left once the nodes were started. Returns the cluster's problems.
    pub(super) fn begin(&self, output: Output, pages: &str) -> Outcome<Vec<String>> {
        let cluster = self.cluster();
        cluster.write_environment(pages)?;
        output.say("waiting for the nodes");
        self.folder.once(START, "", || {
            cluster.view_when(|view| view.seen().count() == view.nodes.len())?;
            let key = self.folder.path("keys/admin/admin-1.key");
            cluster
                .step("cluster init")
                .option("--key", key)
                .run(output)?;
            cluster.settle()?;
            staff::activate(output, self)?;
            reset::send_kept_acts(output, self)
        })?;
        self.print(output, pages)?;
        cluster.settle()
    }

    fn print(&self, output: Output, pages: &str) -> Outcome<()> {
        let (folder, paper) = (&self.folder, self.saved.paper);
        if !folder.has(print::CHAIRS_CARDS) || !folder.has(print::HEADQUARTERS_CARDS) {
            folder.undo("print")?;
        }
        // Each amendment adds a file to the bundle.
        let inputs = format!("{pages} {paper:?} {:?}", folder.list("bundle"));
        folder.once("print", &inputs, || {
            print::cards_and_guides(output, folder, "chairs", pages, paper)?;
            let pdf = cards::draw(&self.election, &staff::cards(self)?, Some(pages), paper)?;
            folder.write(print::HEADQUARTERS_CARDS, pdf)
        })
    }
}

/// Fails if the folder has a live election, whose log must never be emptied or served without TLS.
pub(super) fn refuse_live(folder: &Folder) -> Outcome<()> {
    let opened = trust::open_at(&folder.path("bundle"), None);
    if folder.has(setup::ANSWERS)
        || opened.is_ok_and(|opened| opened.election.kind() == ElectionKind::Live)
    {
        let what = format!(
            "`{}` has a live election; nothing was changed",
            folder.root().display()
        );
        return Err(Failure::new(Exit::Usage, what)
            .now("rehearse with separate cards: `tally rehearse LIST --out NEW-FOLDER`"));
    }
    Ok(())
}

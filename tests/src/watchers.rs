//! The monitoring as setup installs it. The last two machines are watchers, with a canary each. Every other one sends an
//! alert if both fail. All send to one phone.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use tokio::process::Command;

use crate::cluster::Cluster;
use crate::ports;
use crate::process::ChildProcess;
use crate::programs;
use crate::watching::{AlertInbox, Monitoring};

/// The monitoring of all machines, by the ordinals of their nodes.
#[derive(Debug)]
pub struct Watchers {
    machines: BTreeMap<u64, Monitoring>,
    /// The addresses of the health pages.
    pages: BTreeMap<u64, SocketAddr>,
    canaries: BTreeMap<u64, ChildProcess>,
    variables: Vec<(&'static str, OsString)>,
    folder: PathBuf,
}

impl Watchers {
    /// Starts all programs, and waits until every machine sees both watchers work. The roster needs the canary's unit.
    pub async fn start(
        cluster: &Cluster,
        folder: &Path,
        page_sites: [String; 2],
    ) -> anyhow::Result<Self> {
        let inbox = AlertInbox::new();
        let ordinals = cluster.ordinals();
        let pages: BTreeMap<_, _> = ordinals
            .iter()
            .rev()
            .copied()
            .zip(ports::reserve(2)?)
            .collect();
        let mut machines = BTreeMap::new();
        for node in ordinals {
            let config = if pages.contains_key(&node) {
                "prometheus.yml"
            } else {
                "reserve.yml"
            };
            let folder = folder.join(format!("n{node}"));
            machines.insert(
                node,
                Monitoring::start_for(inbox.clone(), cluster, &folder, config).await?,
            );
        }
        let watchers = machines.iter().filter(|(node, _)| pages.contains_key(node));
        let watchers: Vec<_> = watchers
            .map(|(node, it)| (format!("n{node}"), it.address()))
            .collect();
        for (node, machine) in &machines {
            machine.write_targets("watchers.yml", &watchers)?;
            let canary = pages.get(node).map(|page| (format!("n{node}"), *page));
            machine.write_targets("canaries.yml", canary.as_slice())?;
        }
        let mut variables = Vec::from(cluster.variables());
        variables.push((
            "TALLY_KEY",
            cluster.paths.folder.join("chairs/canary.key").into(),
        ));
        variables.extend(
            ["TALLY_PAGES", "TALLY_SECOND_PAGES"]
                .into_iter()
                .zip(page_sites.map(OsString::from)),
        );
        let mut watchers = Self {
            machines,
            pages,
            canaries: BTreeMap::new(),
            variables,
            folder: folder.to_owned(),
        };
        for node in cluster.ordinals() {
            watchers.start_canary(node)?;
        }
        for machine in watchers.machines.values() {
            let query = "count(up{exported_job=\"tally-canary\"}) == 2 and count(instance:tally_watcher:up == 1) == 2";
            let sees_both = async || machine.query(query).await.ok()?.pop();
            cluster
                .wait("both watchers", Duration::from_mins(2), sees_both)
                .await?;
        }
        Ok(watchers)
    }

    fn start_canary(&mut self, node: u64) -> anyhow::Result<()> {
        let (Some(page), Some(machine)) = (self.pages.get(&node), self.machines.get(&node)) else {
            return Ok(());
        };
        // Prometheus watches its own folder for changes.
        let state = self.folder.join(format!("canary-{node}"));
        let mut canary = Command::new(programs::path("tally")?);
        canary
            .envs(self.variables.clone())
            .env("TALLY_PROMETHEUS", machine.address().to_string())
            .env("TALLY_STATE", &state);
        canary.args(["canary", &format!("--metrics={page}")]);
        self.canaries.insert(
            node,
            ChildProcess::spawn(canary, &state.with_extension("log"))?,
        );
        Ok(())
    }

    /// Ends the monitoring of this node's machine.
    pub fn kill(&mut self, node: u64) -> anyhow::Result<()> {
        self.canaries.remove(&node);
        self.machines
            .get_mut(&node)
            .context("no such machine")?
            .kill();
        Ok(())
    }

    pub fn resume(&mut self, node: u64) -> anyhow::Result<()> {
        self.start_canary(node)?;
        self.machines
            .get_mut(&node)
            .context("no such machine")?
            .resume()
    }

    /// The first machine's monitoring. It hears all notifications, also while it is stopped.
    pub fn first_machine(&self) -> anyhow::Result<&Monitoring> {
        self.machines.values().next().context("no machine")
    }

    /// The watchers that run, each with the address of its health page.
    pub fn running(&self) -> impl Iterator<Item = (&Monitoring, SocketAddr)> {
        let running_nodes = self.canaries.keys();
        running_nodes.filter_map(|node| Some((self.machines.get(node)?, *self.pages.get(node)?)))
    }

    /// Lets all programs continue after this one ends, and returns their ids.
    pub fn leave_running(self) -> anyhow::Result<Vec<u32>> {
        let canaries = self.canaries.into_values().map(ChildProcess::leave_running);
        let mut ids = canaries.collect::<anyhow::Result<Vec<_>>>()?;
        for machine in self.machines.into_values() {
            ids.extend(machine.leave_running()?);
        }
        Ok(ids)
    }
}

/// The text of the health page at this address, between `start` and the next tag.
async fn page_text(page: SocketAddr, start: &str) -> anyhow::Result<String> {
    let html = reqwest::get(format!("http://{page}/"))
        .await?
        .text()
        .await?;
    let text = html
        .split_once(start)
        .and_then(|(_, rest)| rest.split_once('<'));
    Ok(text.context("the page lacks that part")?.0.to_owned())
}

/// The headline of the health page at this address.
pub async fn headline(page: SocketAddr) -> anyhow::Result<String> {
    page_text(page, "aria-live=\"polite\">").await
}

pub async fn first_problem(page: SocketAddr) -> anyhow::Result<String> {
    page_text(page, "<span id=\"says-0\">").await
}

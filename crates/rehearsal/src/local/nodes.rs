//! The node processes of a rehearsal.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail};
use files::dates::timestamp;
use futures::future::{join_all, select_all};
use jiff::tz::TimeZone;
use rustix::process::{Pid, Signal, kill_process};
use setup::NodePlan;
use setup::folder::Folder;
use tokio::process::{Child, Command};
use tokio::time::timeout;

use super::Rehearsal;
use super::ports::pages_address;

/// How long a node may take to stop before it is killed. That loses no acknowledged report.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// Nodes that end within this time of each other get one message, because only together they show whether reporting continues.
const COMMON_END_WINDOW: Duration = Duration::from_secs(1);

/// Three nodes and a browser share a laptop's processor, so a slow leader gets more time than by default.
const RAFT_TIMERS_TOML: &str =
    "[raft]\nheartbeat_ms = 160\nelection_min_ms = 500\nelection_max_ms = 700\n";

/// Fails if nodes have outlived a rehearsal that was killed.
pub(super) fn expect_none_running(folder: &Folder) -> CliResult<()> {
    let pids = folder.names_in("nodes").into_iter().filter_map(|id| {
        let node = Folder::at(folder.path("nodes").join(id));
        setup::is_node_running(node.root()).then(|| node.read("pid").ok())?
    });
    let pids: Vec<String> = pids.map(|it| it.trim_end().to_owned()).collect();
    if pids.is_empty() {
        return Ok(());
    }
    let pids = pids.join(" ");
    let advice = format!("stop them with `kill {pids}`, and run the command again");
    Err(CliError::usage("nodes of this rehearsal still run").advise(advice))
}

/// The nodes that still run. Dropping them kills them.
#[derive(Debug)]
pub struct Nodes(Vec<Node>);

#[derive(Debug)]
struct Node {
    id: String,
    folder: Folder,
    process: Child,
}

impl Nodes {
    /// `readers` is the public's address.
    pub fn start(program: &Path, rehearsal: &Rehearsal, readers: &str) -> CliResult<Self> {
        let plans = rehearsal.settings.ports.node_plans();
        let start = |plan| Node::start(program, rehearsal, readers, plan);
        plans.iter().map(start).collect::<CliResult<_>>().map(Self)
    }

    /// Reports the nodes that end, and returns when none is left.
    pub async fn watch(&mut self, narrator: impl Narrator, resume_command: &str) -> CliError {
        while !self.0.is_empty() {
            let mut ended = BTreeMap::from([self.next_end().await]);
            while !self.0.is_empty()
                && let Ok((id, cause)) = timeout(COMMON_END_WINDOW, self.next_end()).await
            {
                ended.insert(id, cause);
            }
            let (ids, causes): (Vec<String>, Vec<Option<String>>) = ended.into_iter().unzip();
            let (verb, pronoun) = if ids.len() == 1 {
                ("has", "it")
            } else {
                ("have", "them")
            };
            let impact = if self.0.len() > 1 {
                "reporting continues while the other two work"
            } else {
                "no report is recorded"
            };
            narrator.warn(&format!(
                "{} {verb} stopped, and {impact}. To bring {pronoun} back, press Ctrl-C and run `{resume_command}`",
                caucus::list_in_words(&ids, "and")
            ));
            for cause in causes.into_iter().flatten() {
                narrator.warn(&format!(
                    "{cause}\nFix the cause, and run this again. If its data are lost or damaged, add --reset, which deletes all reports"
                ));
            }
        }
        CliError::new(Exit::Failed, "all nodes have stopped")
    }

    /// Waits for the end of a node, of which one must be left. Returns its id, and its last message if it has failed.
    async fn next_end(&mut self) -> (String, Option<String>) {
        let waits = self.0.iter_mut().map(|node| Box::pin(node.process.wait()));
        let (status, index, _) = select_all(waits).await;
        let node = self.0.remove(index);
        let has_failed = status.is_ok_and(|status| status.code().is_some_and(|code| code != 0));
        let log = has_failed.then(|| node.folder.read("log").unwrap_or_default());
        let cause = log.map(|log| log.lines().last().unwrap_or_default().to_owned());
        (node.id.clone(), cause)
    }

    pub async fn stop(mut self) {
        join_all(self.0.iter_mut().map(Node::stop)).await;
    }
}

impl Node {
    fn start(
        program: &Path,
        rehearsal: &Rehearsal,
        readers: &str,
        plan: &NodePlan,
    ) -> CliResult<Self> {
        let folder = Folder::at(rehearsal.folder.path(&format!("nodes/{}", plan.id)));
        // A user's changes to the file last until the addresses change.
        let write = || folder.write("node.toml", node_toml(rehearsal, readers, plan));
        let inputs = format!("{} {readers}", plan.api_address);
        folder.run_if_changed("settings", &inputs, write)?;
        let [first, second, _] = rehearsal.settings.ports.proxy_addresses();
        folder.write("nodes.txt", format!("http://{first}\nhttp://{second}\n"))?;
        let what = format!("cannot start `{}`", program.display());
        let process = Command::from(setup::node_command(program, folder.root())?)
            .kill_on_drop(true)
            .spawn()
            .or_fail(Exit::Failed, what)?;
        if let Some(pid) = process.id() {
            folder.write("pid", format!("{pid}\n"))?;
        }
        Ok(Self {
            id: plan.id.to_string(),
            folder,
            process,
        })
    }

    async fn stop(&mut self) {
        let id = self.process.id();
        if let Some(pid) = id.and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
            let _ = kill_process(pid, Signal::TERM);
        }
        let ended = timeout(STOP_TIMEOUT, self.process.wait()).await;
        if ended.is_err() {
            let _ = self.process.kill().await;
        }
    }
}

impl Drop for Node {
    /// Another process may get the number.
    fn drop(&mut self) {
        let _ = self.folder.remove("pid");
    }
}

/// The text of `node.toml`. The rehearsal takes place in this computer's time zone.
fn node_toml(rehearsal: &Rehearsal, readers: &str, plan: &NodePlan) -> String {
    let zone = TimeZone::system();
    let opens = timestamp(rehearsal.election.first_version().manifest().opens_at);
    format!(
        "{}\n[pages]\nlisten = \"{}\"\n\n[publisher]\nday = \"{}\"\ntime_zone = \"{}\"\nreaders = \"{readers}\"\n\n{RAFT_TIMERS_TOML}",
        setup::node_config(plan, rehearsal.election.genesis(), &[]),
        pages_address(plan),
        zone.to_datetime(opens).date(),
        zone.iana_name().unwrap_or("UTC"),
    )
}

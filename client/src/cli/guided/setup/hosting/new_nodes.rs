//! Makes the keys of nodes that the signed election does not name yet: for one lost node, or for a recovery.

use std::path::Path;

use admin::members::View;
use tlog::Origin;

use super::Installer;
use crate::cli::auditor::log::read_leaves;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::setup::answers::MACHINES;
use crate::cli::guided::setup::machines::{LogKey, Machine, parse_passphrase};
use crate::cli::guided::setup::manifest::plan_text;
use crate::cli::guided::setup::next_step::{NextStep, Stage, THIS_COMPUTER};
use crate::cli::guided::step::Step;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, trust, warn};

/// The folders of the nodes that no longer take part.
const RETIRED_FOLDER: &str = "retired";

const RECOVERY_FOLDER: &str = "recovery";

impl Installer<'_> {
    pub(super) fn add_node(&mut self, host: &str) -> CliResult<NextStep> {
        let folder = &self.setup.folder;
        self.sync_members()?;
        self.cluster.fetch_bundle(self.setup.output)?;
        let first_id = self.hosting.nodes.first().map_or("", String::as_str);
        let log_key = LogKey::read(&folder.path(&format!("{MACHINES}/{first_id}/log.key")))?;
        let (passphrase_text, ca) = self.setup.unlock_machines_ca()?;
        let machine = Machine::new_node(self.next_ordinal(), host);
        let line = self.setup.write_machine(
            &machine,
            &log_key,
            &ca,
            &parse_passphrase(&passphrase_text)?,
        )?;
        folder.write("machines.txt", self.current_machine_lines()? + &line)?;
        self.setup
            .pack_machine(&machine, self.cluster.fingerprint)?;
        let state = format!(
            "The node {} on {host} has its keys, and its line in machines.txt.",
            machine.id
        );
        Ok(next_step(state, "Replace a lost node"))
    }

    pub(super) fn recover(&mut self, log_copy: &Path) -> CliResult<NextStep> {
        let setup = self.setup;
        let folder = &self.setup.folder;
        let view = self.cluster.wait_for_view(|_| true)?;
        // A leader that has lost its majority may not know that yet.
        if let (Ok(leader), true) = (view.leader(), self.has_majority(&view)) {
            let what = format!(
                "the cluster still has a leader, {}; nothing was changed",
                leader.status.node
            );
            return Err(CliError::usage(what).advise(
                "replace single nodes instead; if the log itself is lost, stop all nodes first",
            ));
        }
        expect_best_copy(log_copy, &view)?;
        if let Some(warning) = unasked_nodes_warning(&view) {
            warn(&warning);
        }
        let hosts = self.node_hosts()?;
        let first_ordinal = self.next_ordinal();
        let origin = format!("{}/r{first_ordinal}", setup.answers.origin);
        let parsed =
            Origin::parse_election(&origin).or_fail(Exit::Usage, "the new log cannot be named")?;
        let (passphrase_text, ca) = setup.unlock_machines_ca()?;
        let passphrase = parse_passphrase(&passphrase_text)?;
        let log_key = LogKey::new(&parsed, &passphrase)?;
        let machines: Vec<Machine<'_>> = (first_ordinal..)
            .zip(&hosts)
            .map(|(ordinal, host)| Machine::new_node(ordinal, host))
            .collect();
        folder.remove(RECOVERY_FOLDER)?;
        let mut step = Step::new("recover manifest")
            .option("--from", log_copy)
            .option("--origin", &origin)
            .option("--fingerprint", self.cluster.fingerprint.to_string())
            .option("--out", folder.path(RECOVERY_FOLDER));
        let mut lines = String::new();
        for machine in &machines {
            let file = format!("{MACHINES}/{}/line", machine.id);
            let line = setup.write_machine(machine, &log_key, &ca, &passphrase)?;
            folder.write(&file, &line)?;
            step = step.option("--line", folder.path(&file));
            lines += &line;
        }
        step.run(setup.output)?;
        // Until here the old nodes' folders are untouched.
        machines
            .iter()
            .try_for_each(|it| setup.pack_machine(it, self.cluster.fingerprint))?;
        self.hosting.nodes = machines.iter().map(|it| it.id.clone()).collect();
        self.save()?;
        folder.write("machines.txt", lines)?;
        folder.write("election.toml", plan_text(&setup.answers, &origin))?;
        let old = folder.list(MACHINES).into_iter();
        old.filter(|id| !self.hosting.nodes.contains(id))
            .try_for_each(|id| self.retire(&id))?;
        let state = format!(
            "The new nodes {} have their keys. {} has the version that names them, which is not signed yet.",
            self.hosting.nodes.join(", "),
            folder.quoted_path(RECOVERY_FOLDER)
        );
        Ok(next_step(state, "Go on from a backup"))
    }

    /// The lines of `machines.txt` for the version in force. A replacement leaves the file as it was.
    fn current_machine_lines(&self) -> CliResult<String> {
        let folder = &self.setup.folder;
        let election = trust::open_at(&folder.path("bundle"), None)?.election;
        let manifest = election.latest().manifest();
        let nodes = manifest.nodes.iter().map(|it| ("node", it));
        let all = nodes.chain(manifest.spares.iter().map(|it| ("spare", it)));
        let lines = all.map(|(keyword, it)| {
            format!(
                "{keyword} {} {} {} {}",
                it.ordinal, it.id, it.log_key, it.cosigner
            )
        });
        let old_lines = folder.read("machines.txt")?;
        let witnesses = old_lines
            .lines()
            .filter(|it| it.starts_with("witness "))
            .map(str::to_owned);
        Ok(lines.chain(witnesses).map(|line| line + "\n").collect())
    }

    /// Moves a node's folder aside, so that it is not installed again.
    pub(super) fn retire(&self, id: &str) -> CliResult<()> {
        let folder = &self.setup.folder;
        Folder::at(folder.path(RETIRED_FOLDER)).create()?;
        let [from, to] = [MACHINES, RETIRED_FOLDER].map(|name| folder.path(name).join(id));
        std::fs::rename(from, to).or_unwritable(folder.root())
    }

    /// An ordinal is never used twice.
    fn next_ordinal(&self) -> u64 {
        let ids = [MACHINES, RETIRED_FOLDER].map(|name| self.setup.folder.list(name));
        let ordinals = ids
            .iter()
            .flatten()
            .filter_map(|id| id.strip_prefix('n')?.parse::<u64>().ok());
        ordinals.max().unwrap_or_default().saturating_add(1)
    }
}

fn expect_best_copy(log_copy: &Path, survivors: &View) -> CliResult<()> {
    let copy_size = u64::try_from(read_leaves(log_copy)?.len()).unwrap_or(u64::MAX);
    let Some(better) = survivors
        .statuses()
        .find(|it| it.checkpoint_size > copy_size)
    else {
        return Ok(());
    };
    let node = &better.node;
    let size = better.checkpoint_size;
    let what = format!(
        "{node} still has {size} leaves, and the copy only {copy_size}; nothing was changed"
    );
    Err(CliError::usage(what).advise(
        "run setup without --recover, and unpack the backup that it names; to give up that node's log, stop the node",
    ))
}

/// A node that does not answer may be lost, or may have more than the copy. Only the organiser knows which.
fn unasked_nodes_warning(view: &View) -> Option<String> {
    let nodes = view.silent().map(|(at, why)| format!("{at}: {why}"));
    let nodes = nodes.reduce(|all, next| format!("{all}; {next}"))?;
    Some(format!(
        "not checked whether these nodes have more than the copy: {nodes}. If one of them still has its disk, \
         stop here, start that node, and run setup without --recover"
    ))
}

fn next_step(state: String, section: &str) -> NextStep {
    NextStep {
        state: vec![state],
        stage: Stage::Signatures,
        who: "two key holders".to_owned(),
        location: THIS_COMPUTER.to_owned(),
        instructions: vec![format!(
            "Go on with \"{section}\" in recovery.md (in /usr/share/doc/tally)."
        )],
    }
}

#[cfg(test)]
mod tests {
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;
    use proto::v1::NodeStatus;

    use super::*;

    #[test]
    fn unasked_nodes_warning_names_only_nodes_without_an_answer() {
        let node = |address, answer| (NodeAddress::parse(address).unwrap(), answer);
        let mut view = View {
            nodes: vec![node("n1.example:443", Ok(NodeStatus::default()))],
        };
        assert_eq!(unasked_nodes_warning(&view), None);
        for address in ["n2.example:443", "n3.example:443"] {
            view.nodes.push(node(address, Err(NodeFailure::TimedOut)));
        }
        let warning = unasked_nodes_warning(&view).unwrap();
        let nodes = "copy: n2.example:443: no answer in time; n3.example:443: no answer in time.";
        assert!(warning.contains(nodes), "{warning}");
    }
}

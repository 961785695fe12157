//! The steps after the signatures: waits for the machines, starts the cluster, and makes headquarters' cards.

use admin::health::Verdict;
use admin::members::View;
use cluster_client::shell;
use print::pdf;
use receipt::Fingerprint;
use receipt::leaf::Role;
use setup::hosting::READ_KEY_FILE;

use super::answers::MIN_SIGNERS;
use super::holders::join_names;
use super::machines::api_address;
use super::next_step::{NextStep, Stage, THIS_COMPUTER};
use super::{CLUSTER_START_STEP, SetupRun};
use crate::cli::guided::cluster::Cluster;
use crate::cli::guided::print::{CHAIRS_CARDS, HEADQUARTERS_CARDS};
use crate::cli::guided::step::Step;
use crate::cli::shared::{CliError, CliResult, Exit, trust};

/// The signed lists of headquarters' cards. They exist once the cards work.
const LISTS_FILE: &str = "print/cards-headquarters.lists";

impl SetupRun<'_> {
    pub(super) fn start(&self) -> CliResult<NextStep> {
        let election = trust::open_at(&self.folder.path("bundle"), None)?.election;
        let hosts = self.answers.machines.iter();
        let cluster = Cluster {
            folder: self.folder.clone(),
            nodes: hosts.map(|host| api_address(host)).collect(),
            ca: self.folder.path("ca/ca.crt"),
            fingerprint: Fingerprint::of(*election.genesis()),
        };
        if let Some(hosting) = self.hosting_settings()? {
            return self.install_by_ssh(hosting, cluster, election.genesis());
        }
        // From then on nodes and certificates may be replaced, and `tally.env` belongs to the administrator.
        if self.folder.is_step_done(CLUSTER_START_STEP) {
            let state = "Setup is finished. `tally status` shows the cluster.";
            return Ok(self.by_hand_final_step(&cluster, state));
        }
        cluster.write_environment(&self.answers.card_addresses())?;
        if !self.folder.is_step_done("pack") {
            self.deployment.pack_machines(cluster.fingerprint)?;
            return Ok(self.missing_machines_step(&cluster, None));
        }
        let view = cluster.wait_for_view(|_| true)?;
        if view.responding().count() < view.nodes.len() {
            return Ok(self.missing_machines_step(&cluster, Some(&view)));
        }
        let next = self.start_nodes(&cluster, &view)?;
        Ok(next.unwrap_or_else(|| self.by_hand_final_step(&cluster, &healthy_message(&cluster))))
    }

    /// Starts the cluster and makes headquarters' cards, or says whose signatures are missing.
    pub(super) fn start_nodes(
        &self,
        cluster: &Cluster,
        view: &View,
    ) -> CliResult<Option<NextStep>> {
        Stage::Start.announce(self.output);
        if view.statuses().any(|it| it.tree_size == 0) {
            let init = cluster.step("cluster init");
            let Some(step) = self.with_signers(init, Role::Admin, 1, "to start the cluster")?
            else {
                let next = self.missing_holders_step("All machines answer.", Role::Admin, 1);
                return Ok(Some(next));
            };
            step.run(self.output)?;
        }
        let faults = |view: &View| Verdict::of_nodes(view).faults();
        let problems = faults(&cluster.wait_for_view(|view| faults(view).is_empty())?);
        if !problems.is_empty() {
            let environment = self.folder.quoted_path("tally.env");
            let advice = format!("`. {environment} && tally doctor` says how to fix it");
            let failure = CliError::new(Exit::Unhealthy, "the cluster is not healthy");
            return Err(failure.why_each(problems).advise(advice));
        }
        let step = cluster
            .step(if self.options.import.yes {
                "headquarters cards --yes"
            } else {
                "headquarters cards"
            })
            .operand(self.folder.path("staff.csv"))
            .card_addresses(&self.answers.card_addresses())
            .option("--paper", pdf::Paper::from(self.answers.paper).name())
            .option("--outbox", self.folder.path("outbox"))
            .option("--out", self.folder.path(HEADQUARTERS_CARDS));
        let purpose = "to sign a card for each line of staff.csv";
        let Some(step) = self.with_signers(step, Role::Registrar, MIN_SIGNERS, purpose)? else {
            let next =
                self.missing_holders_step(&healthy_message(cluster), Role::Registrar, MIN_SIGNERS);
            return Ok(Some(next));
        };
        self.folder.run_if_changed(CLUSTER_START_STEP, "", || {
            self.folder.remove(HEADQUARTERS_CARDS)?;
            step.run_verbose(self.output)
        })?;
        Ok(None)
    }

    /// Gives a step the keys of `count` holders of a role; nothing if too few are here.
    pub(super) fn with_signers(
        &self,
        mut step: Step,
        role: Role,
        mut count: usize,
        purpose: &str,
    ) -> CliResult<Option<Step>> {
        for holder in self.holders_of(role) {
            if let Some(key) = self.find_local_key(holder, role, purpose)? {
                step = self.options.with_key(step, holder, &key);
                count = count.saturating_sub(1);
            }
            if count == 0 {
                return Ok(Some(step));
            }
        }
        Ok(None)
    }

    /// Without a view, no machine has its folder yet.
    fn missing_machines_step(&self, cluster: &Cluster, view: Option<&View>) -> NextStep {
        let mut state = vec![format!(
            "The election is signed. Its fingerprint is {}.",
            cluster.fingerprint
        )];
        let mut instructions = vec![
            "To install by hand, put the Debian package into the current folder, and open the ports 7100 and 7101.\n\
             Phones then still need \"Nodes that run already\" in by-hand.md (in /usr/share/doc/tally)."
                .to_owned(),
        ];
        let mut hosts = Vec::new();
        let nodes = self.deployment.machines().take(cluster.nodes.len());
        for (index, machine) in nodes.enumerate() {
            match view.and_then(|view| view.nodes.get(index)) {
                Some((_, Ok(_))) => continue,
                Some((address, Err(error))) => {
                    state.push(format!("{address} does not respond: {error}"));
                }
                None => {}
            }
            instructions.extend(self.install_commands(&machine));
            hosts.push(machine.host);
        }
        instructions.extend([
            "Or let setup do all this through `ssh`: add --ssh-user USER to the last command."
                .to_owned(),
            format!(
                "For names on headquarters' cards, edit {} first. Then, with two key holders:",
                self.folder.quoted_path("staff.csv")
            ),
            format!("  {}", self.resume_command()),
        ]);
        state.extend(self.secret_reminders());
        NextStep {
            state,
            stage: Stage::Machines,
            who: "the administrator, with the machines' passphrase".to_owned(),
            location: format!("{}, from {THIS_COMPUTER}", hosts.join(", ")),
            instructions,
        }
    }

    fn missing_holders_step(&self, state: &str, role: Role, count: usize) -> NextStep {
        NextStep {
            state: vec![state.to_owned()],
            stage: Stage::Start,
            who: format!("{count} of {}", join_names(&self.holders_of(role), ", ")),
            location: THIS_COMPUTER.to_owned(),
            instructions: self.in_person_instructions().into(),
        }
    }

    /// The files with secret cards that are still on the disk.
    pub(super) fn card_files(&self) -> impl Iterator<Item = &'static str> {
        let files = [CHAIRS_CARDS, HEADQUARTERS_CARDS].into_iter();
        files.filter(|file| self.folder.has(file))
    }

    pub(super) fn secret_reminders(&self) -> impl Iterator<Item = String> {
        self.card_files().map(|file| {
            let lacks_number = file == CHAIRS_CARDS && self.answers.report_telephone.is_none();
            let telephone_advice = if lacks_number { " Write the number for reports on each card that has none." } else { "" };
            format!("{} is secret, and the only copy of its cards. Print it, check the pages, then delete it.{telephone_advice}", self.folder.quoted_path(file))
        })
    }

    fn by_hand_final_step(&self, cluster: &Cluster, state: &str) -> NextStep {
        let pages = self.answers.page_addresses();
        let pages = pages.map(|page| format!("--page {}", page.trim_start_matches("https://")));
        let mut advice = format!(
            "Phones can open {} only after \"Nodes that run already\" in by-hand.md (in /usr/share/doc/tally):\n\
             the firewall, alerts and a public certificate. This lists the open items:\n  . {}\n  tally doctor --readiness {}\n",
            self.answers.pages,
            self.folder.quoted_path("tally.env"),
            pages.collect::<Vec<_>>().join(" "),
        );
        if self.folder.has(READ_KEY_FILE) {
            advice.extend([
                &self.folder.quoted_path(READ_KEY_FILE),
                " reads all figures in spite of the embargo. Move it to the machine for backups, and run there:\n  tally node service backup --read-key ",
                READ_KEY_FILE,
                "\n",
            ]);
        }
        let state = std::iter::once(state.to_owned()).chain(self.secret_reminders());
        self.final_step(cluster, state.collect(), &advice)
    }

    /// `advice` has whole lines about the machines.
    pub(super) fn final_step(
        &self,
        cluster: &Cluster,
        state: Vec<String>,
        advice: &str,
    ) -> NextStep {
        let folder = &self.folder;
        let text = if self.answers.is_drill {
            let has_key = folder.has(READ_KEY_FILE);
            let export = has_key.then(|| format!("  export TALLY_READ_KEY=$PWD/{READ_KEY_FILE}\n"));
            format!(
                include_str!("before_the_drill.txt"),
                print = folder.quoted_path("print"),
                folder = shell::quote_path(folder.root()),
                read_key = export.unwrap_or_default(),
            )
        } else {
            format!(
                include_str!("before_the_night.txt"),
                fingerprint = cluster.fingerprint,
                holders = folder.quoted_path("holders"),
                print = folder.quoted_path("print"),
                lists = folder.quoted_path(LISTS_FILE),
            )
        };
        let lines = advice.lines().chain(text.lines());
        NextStep {
            state,
            stage: Stage::Done,
            who: "the administrator and the party".to_owned(),
            location: THIS_COMPUTER.to_owned(),
            instructions: lines.map(str::to_owned).collect(),
        }
    }
}

fn healthy_message(cluster: &Cluster) -> String {
    let count = cluster.nodes.len();
    format!("The cluster of {count} machines is healthy.")
}

//! The end of a run: proves that alerts arrive, offers the freeze, and gives the verdict.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use cluster_client::clock::{Clock as _, SystemClock};
use headquarters::readiness::{Check, Readiness, State, Topic, Verdict};
use receipt::leaf::Role;
use setup::hosting::{Inspection, NTFY_URL, Ssh};

use super::HostedRun;
use crate::cli::administrator::doctor::checklist;
use crate::cli::block_on;
use crate::cli::guided::setup::questions::{ask_or_parse, opening_time};
use crate::cli::guided::step::Step;
use crate::cli::shared::installed_docs::with_doc_paths;
use crate::cli::shared::{CliResult, warn};

/// The canary needs two reports, a minute apart.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(150);
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// From this long before the night, the freeze is offered and the cards must be off the disk.
const EVE_SECONDS: u64 = 48 * 3_600;

/// A machine that sends alerts.
struct Watcher<'w> {
    label: &'w str,
    ssh: &'w Ssh,
}

impl Watcher<'_> {
    /// Lets a doctor ask this machine. Without a tunnel, its items stay unchecked.
    fn add_tunnels(&self, doctor: Step, codes: &BTreeSet<u32>) -> Step {
        match (self.ssh.tunnel(9090), self.ssh.tunnel(9093)) {
            (Ok(prometheus), Ok(alertmanager)) => doctor
                .option("--prometheus", prometheus.to_string())
                .option("--alertmanager", alertmanager.to_string())
                .option("--alert-sender", self.label)
                .options("--alert-code", codes.iter().map(u32::to_string)),
            (Err(error), _) | (_, Err(error)) => {
                warn(&format!("no tunnel to Prometheus: {error}"));
                doctor
            }
        }
    }
}

impl HostedRun<'_> {
    pub(super) fn check_readiness(&mut self, inspection: &Inspection) -> CliResult<Readiness> {
        let server_of = |host: &String| inspection.servers.iter().find(|it| it.host() == host);
        let watchers = self.installer.hosting.watchers.iter().filter_map(server_of);
        let watchers = watchers.filter_map(|it| {
            let label = it.label();
            it.ssh().map(|ssh| Watcher { label, ssh })
        });
        let watchers: Vec<Watcher<'_>> = watchers.collect();
        let view = self.cluster.wait_for_view(|_| true)?;
        let leader = view.leader().ok();
        let is_frozen = leader.map(|it| !it.status.allowed_builds.is_empty());
        let mut readiness = self.checklist(&watchers, self.doctor_step())?;
        if is_frozen.is_some() && inspection.blocking_faults().is_empty() {
            readiness = self.wait_for_services(&watchers, readiness)?;
            if state_of(&readiness, Topic::Alerts) == Some(State::NotChecked) {
                self.test_alerts(&watchers)?;
            }
            if is_frozen == Some(false) {
                self.offer_freeze()?;
            }
            readiness = self.checklist(&watchers, self.signed_doctor_step()?)?;
        }
        Ok(readiness.with_checks(self.check_cards_on_disk()?))
    }

    /// From the eve on, a PDF of cards is a fault: a person who copies it can sign with every card in it.
    fn check_cards_on_disk(&self) -> CliResult<Option<Check>> {
        let quote = |file| self.setup.folder.quoted_path(file);
        let files: Vec<String> = self.setup.card_files().map(quote).collect();
        let is_fault = !files.is_empty() && self.is_eve()?;
        let files = files.join(", ");
        let message = format!("the secrets of the cards are still on this disk: {files}");
        let remedy = "print the cards if you have not yet, then delete their PDFs";
        Ok(is_fault.then(|| Check::missing(Topic::Chairs, message, remedy)))
    }

    fn is_eve(&self) -> CliResult<bool> {
        let (opens, _) = opening_time(&self.setup.answers)?;
        let now = SystemClock::start().unix();
        Ok(opens.get().saturating_sub(now.get()) <= EVE_SECONDS)
    }

    fn doctor_step(&self) -> Step {
        Step::new("doctor --readiness")
            .option("--nodes", self.cluster.nodes.join(","))
            .option("--ca", &self.cluster.ca)
            .options("--page", self.setup.answers.page_addresses())
    }

    /// Outside headquarters' networks the nodes show their own items only to an administrator.
    fn signed_doctor_step(&self) -> CliResult<Step> {
        if self.installer.hosting.desk_networks.is_empty() {
            return Ok(self.doctor_step());
        }
        let doctor = self.doctor_step();
        let purpose = "to read the nodes' checks";
        let signed_step = self.setup.with_signers(doctor, Role::Admin, 1, purpose)?;
        Ok(signed_step.unwrap_or_else(|| self.doctor_step()))
    }

    /// The checklist, in which every watcher must pass. `doctor` asks the first.
    fn checklist(&self, watchers: &[Watcher<'_>], doctor: Step) -> CliResult<Readiness> {
        let Some((first_watcher, other_watchers)) = watchers.split_first() else {
            return self.run_doctor(doctor);
        };
        let codes = &self.installer.hosting.alert_codes;
        let mut readiness = self.run_doctor(first_watcher.add_tunnels(doctor, codes))?;
        for watcher in other_watchers {
            let doctor = watcher.add_tunnels(self.doctor_step(), codes);
            let checks = self.run_doctor(doctor)?.checks.into_iter();
            let is_worse = |it: &Check| {
                [Topic::Alerts, Topic::Backup].contains(&it.topic)
                    && it.state != State::Proven
                    && state_of(&readiness, it.topic) != Some(State::Missing)
            };
            let worse: Vec<Check> = checks.filter(is_worse).collect();
            readiness = readiness.with_checks(worse);
        }
        Ok(readiness)
    }

    fn run_doctor(&self, doctor: Step) -> CliResult<Readiness> {
        let doctor = doctor.into_doctor()?;
        let (_, readiness) = block_on(Box::pin(doctor.readiness(self.setup.output)))?;
        Ok(readiness)
    }

    fn wait_for_services(
        &self,
        watchers: &[Watcher<'_>],
        mut readiness: Readiness,
    ) -> CliResult<Readiness> {
        let is_starting = |readiness: &Readiness| {
            let state = |topic| state_of(readiness, topic);
            let states = [Topic::Phones, Topic::Canary, Topic::Alerts].map(state);
            states.contains(&Some(State::Missing)) || state(Topic::Backup) != Some(State::Proven)
        };
        let started_at = Instant::now();
        if is_starting(&readiness) {
            self.setup.output.say("waiting for the first test reports, backups and alerts; this takes up to 3 minutes");
        }
        while is_starting(&readiness) && started_at.elapsed() < STARTUP_TIMEOUT {
            std::thread::sleep(POLL_INTERVAL);
            readiness = self.checklist(watchers, self.doctor_step())?;
        }
        Ok(readiness)
    }

    pub(super) fn alerts_destination_text(&self) -> String {
        match self.installer.hosting.alerts.strip_prefix(NTFY_URL) {
            Some(topic) => {
                format!("Alerts go to the secret topic {topic}; subscribe to it in the app ntfy")
            }
            None => "Alerts go to the webhook in hosting.toml".to_owned(),
        }
    }

    fn test_alerts(&mut self, watchers: &[Watcher<'_>]) -> CliResult<()> {
        let output = self.setup.output;
        let destination = self.alerts_destination_text();
        output.say(&format!("{destination}. Warn the person on call."));
        let is_wanted = self.setup.options.hosting.alert_codes.is_empty()
            && (self.setup.options.import.yes
                || output.ask_with_default("Send a test alert now?", true)?);
        if !is_wanted {
            return Ok(());
        }
        for watcher in watchers {
            let doctor = watcher.add_tunnels(self.doctor_step(), &BTreeSet::new());
            let readiness = self.run_doctor(doctor.flag("--test-alert"))?;
            if let Some(check) = check_of(&readiness, Topic::Alerts) {
                output.say(&format!("{}: {}", watcher.label, check.says));
            }
        }
        if output.can_ask() {
            watchers.iter().try_for_each(|it| self.ask_for_code(it))?;
        }
        Ok(())
    }

    fn ask_for_code(&mut self, watcher: &Watcher<'_>) -> CliResult<()> {
        let question = format!(
            "The code in the test alert from {}, six digits (leave empty if none came)",
            watcher.label
        );
        let parse = |input: &str| {
            let digits = input.replace([' ', '.'], "");
            let code = (!digits.is_empty()).then(|| digits.parse()).transpose();
            code.map_err(|_| "write only the six digits".to_owned())
        };
        while let Some(code) = ask_or_parse(None, &question, parse)? {
            self.installer.hosting.alert_codes.insert(code);
            self.installer.save_settings()?;
            let readiness = self.checklist(std::slice::from_ref(watcher), self.doctor_step())?;
            match check_of(&readiness, Topic::Alerts).filter(|it| it.state != State::Proven) {
                Some(check) => warn(&check.says),
                None => break,
            }
        }
        Ok(())
    }

    fn offer_freeze(&self) -> CliResult<()> {
        let setup = self.setup;
        let question = "Freeze the build, so that no update changes the nodes before the night?";
        if !self.is_eve()?
            || !(setup.options.import.yes || setup.output.ask_with_default(question, true)?)
        {
            return Ok(());
        }
        let freeze = self.cluster.step("cluster freeze");
        let step = setup.with_signers(freeze, Role::Admin, 1, "to freeze the build")?;
        step.map_or(Ok(()), |step| step.run(setup.output))
    }
}

fn check_of(readiness: &Readiness, topic: Topic) -> Option<&Check> {
    readiness.checks.iter().find(|it| it.topic == topic)
}

fn state_of(readiness: &Readiness, topic: Topic) -> Option<State> {
    Some(check_of(readiness, topic)?.state)
}

/// The verdict, and each item that is not proven with its remedy. `command` runs setup again.
pub(super) fn verdict_lines(readiness: &Readiness, command: &str) -> Vec<String> {
    let verdict = if readiness.verdict == Verdict::Ready {
        "READY"
    } else {
        "NOT READY"
    };
    let proven = readiness.count(State::Proven);
    let total = readiness.checks.len();
    let mut lines = vec![format!("{verdict}: {proven} of {total} items are proven.")];
    let program = std::env::current_exe().unwrap_or_default();
    let manual = with_doc_paths("docs/monitoring.md", &program);
    let checks = readiness.checks.iter();
    for check in checks.filter(|it| it.state != State::Proven) {
        let remedy = match (check.topic, check.state) {
            (Topic::Build, State::Missing) => format!(
                "on the eve, run `{command}` with a key holder; if her folder is on a stick, add --keys DIR"
            ),
            (Topic::Alerts, State::NotChecked) => format!(
                "run `{command}` at a terminal, and type the codes of its test alerts; a script gives --alert-code CODE for each"
            ),
            (Topic::Alerts | Topic::Backup | Topic::Canary | Topic::Phones, _) => format!(
                "fix any fault that is named above, and run `{command}`; {manual} lists the services"
            ),
            (Topic::Nodes | Topic::Build | Topic::Chairs | Topic::Staff, _) => {
                check.remedy.clone().unwrap_or_default()
            }
        };
        let title = checklist::title(check.topic);
        lines.push(format!("  ✗ {title}: {}", check.says));
        lines.push(format!("    now: {remedy}"));
    }
    lines
}

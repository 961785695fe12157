//! The runs after machines were lost: `--new-node`, `--recover` and `--stop-old-nodes`.

use std::path::Path;

use cluster_client::shell;
use receipt::Version;
use receipt::leaf::Role;
use setup::hosting::RECOVERY_FOLDER;

use super::HostedRun;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::setup::answers::{Holder, MIN_SIGNERS};
use crate::cli::guided::setup::holders::key_file;
use crate::cli::guided::setup::manifest::plan_text;
use crate::cli::guided::setup::next_step::{NextStep, Stage, THIS_COMPUTER};
use crate::cli::guided::step::Step;
use crate::cli::shared::{CliResult, trust, warn};

impl HostedRun<'_> {
    pub(super) fn add_node(&mut self, host: &str, lost_node: Option<&str>) -> CliResult<NextStep> {
        let setup = self.setup;
        let folder = &setup.folder;
        self.sync_members()?;
        self.cluster.fetch_bundle(setup.output)?;
        let election = trust::open_at(&folder.path("bundle"), None)?.election;
        let manifest = election.latest_version().manifest();
        let id = self
            .installer
            .add_node(manifest, host, lost_node, || setup.unlock_machines_ca())?;
        let state = format!("The node {id} on {host} has its keys, and its line in machines.txt.");
        let Some(lost_node) = lost_node else {
            let mut next = signing_step(state, "Replace a lost node");
            next.instructions
                .push("If it replaces a lost node, run this again with --replaces ID.".to_owned());
            return Ok(next);
        };
        let view = self.cluster.wait_for_view(|_| true)?;
        if view.node(lost_node).is_ok() {
            warn(&format!(
                "{lost_node} still responds; if another node is lost, run this again with that node's id"
            ));
        }
        let version = format!("with-{id}");
        if !folder.has(&version) {
            folder.mark_step_undone(&version)?;
        }
        // A repeated command keeps the text, and so the signatures that it has.
        let inputs = election.latest_version().hash().to_hex() + &folder.read("machines.txt")?;
        folder.run_if_changed(&version, &inputs, || {
            folder.remove(&version)?;
            Step::new("election next")
                .option("--plan", folder.path("election.toml"))
                .option("--bundle", folder.path("bundle"))
                .option("--fingerprint", self.cluster.fingerprint.to_string())
                .option("--out", folder.path(&version))
                .run(setup.output)
        })?;
        let mut next = signing_step(state, "Afterwards");
        next.state.push(format!(
            "{} has the version in which it replaces {lost_node}. Two key holders must sign it.",
            folder.quoted_path(&version)
        ));
        let advice = "Run these commands one by one. Any two key holders can sign; correct the paths to their keys.";
        let commands = replacement_commands(folder, &setup.answers.holders, &id, host);
        let commands = commands.iter().map(|command| format!("  {command}"));
        next.instructions
            .splice(..0, [advice.to_owned()].into_iter().chain(commands));
        Ok(next)
    }

    pub(super) fn recover(&mut self, log_copy: &Path) -> CliResult<NextStep> {
        let setup = self.setup;
        let view = self.cluster.wait_for_view(|_| true)?;
        self.installer.check_recovery(&view, log_copy)?;
        let (passphrase, ca) = setup.unlock_machines_ca()?;
        let ids = self.installer.recover(&passphrase, &ca, |origin, lines| {
            Step::new("recover manifest")
                .option("--from", log_copy)
                .option("--origin", origin)
                .option("--fingerprint", self.cluster.fingerprint.to_string())
                .option("--out", setup.folder.path(RECOVERY_FOLDER))
                .options("--line", lines)
                .run(setup.output)?;
            Ok(plan_text(&setup.answers, origin))
        })?;
        let state = format!(
            "The new nodes {} have their keys. {} has the version that names them, which is not signed yet.",
            ids.join(", "),
            setup.folder.quoted_path(RECOVERY_FOLDER)
        );
        Ok(signing_step(state, "Go on from a backup"))
    }

    pub(super) fn stop_old_nodes(&self) -> CliResult<NextStep> {
        let election = trust::open_at(&self.setup.folder.path("bundle"), None)?.election;
        let versions: Vec<_> = election.versions().iter().map(Version::manifest).collect();
        Ok(NextStep {
            state: self.installer.stop_old_nodes(&versions)?,
            stage: Stage::Machines,
            who: "the administrator, with the machines' passphrase".to_owned(),
            location: THIS_COMPUTER.to_owned(),
            instructions: vec![
                "Install the new nodes:".to_owned(),
                format!("  {}", self.setup.resume_command()),
                manual_reference("Start the new nodes"),
            ],
        })
    }
}

/// The commands that bring in the node `id`, whose version is drafted. They name the first holders of each role.
fn replacement_commands(folder: &Folder, holders: &[Holder], id: &str, host: &str) -> Vec<String> {
    let keys = |role: Role| {
        let holders = holders.iter().filter(move |it| it.roles.contains(&role));
        holders.map(move |it| folder.quoted_path(&format!("holders/{}/{}", it.id, key_file(role))))
    };
    let version = folder.quoted_path(&format!("with-{id}"));
    let bundle = folder.quoted_path("bundle");
    let setup = format!("tally election setup {}", shell::quote_path(folder.root()));
    let address = shell::quote_word(&format!("{host}:443"));
    let admin_key = keys(Role::Admin).next().unwrap_or_default();
    let mut commands = vec![format!(". {}", folder.quoted_path("tally.env"))];
    commands.extend(keys(Role::Authority).take(MIN_SIGNERS).map(|key| {
        format!("tally election sign {version}/manifest.txt --bundle {bundle} --key {key}")
    }));
    commands.extend([
        format!("tally election assemble {version}/manifest.*-authority.note --bundle {bundle} --out-bundle {bundle}"),
        format!("tally cluster succeed {version}"),
        setup.clone(),
        format!("tally cluster add {id} --at {address} --key {admin_key}"),
        setup,
    ]);
    commands
}

fn signing_step(state: String, section: &str) -> NextStep {
    NextStep {
        state: vec![state],
        stage: Stage::Signatures,
        who: "two key holders".to_owned(),
        location: THIS_COMPUTER.to_owned(),
        instructions: vec![manual_reference(section)],
    }
}

fn manual_reference(section: &str) -> String {
    format!("Go on with \"{section}\" in recovery.md (in /usr/share/doc/tally).")
}

#[cfg(test)]
mod tests {
    use super::*;

    const MANUAL: &str = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/recovery.md"));

    /// The tests on machines run the manual's block.
    #[test]
    fn replacement_commands_are_those_of_the_manual() {
        let holders: [Holder; 4] =
            ["Dan=observer", "Ana", "Ben", "Cleo"].map(|it| it.parse().unwrap());
        let commands = replacement_commands(&Folder::at("."), &holders, "n5", "n5.example.org");
        assert_eq!(commands[0], ". ./tally.env");
        let block = commands[1..].join("\n").replace(" ./", " ");
        assert!(
            MANUAL.contains(&format!("```sh desk\n{block}\n```")),
            "{block}"
        );
    }
}

//! `tally election setup`: leads through the steps of a live election, or of a drill on its machines.
//!
//! ```text
//! list ─► answers ─► holders' keys ─► machines' keys ─► manifest ─► signatures ─► cards ─► machines ─► start
//! ```
//!
//! The files in the folder are the whole state. Each run does what it can, and ends by naming the next step.

mod answers;
mod holders;
mod hosting;
mod machines;
mod manifest;
mod next_step;
mod questions;
mod source;
mod start;

use std::path::{Path, PathBuf};

use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::shell;
use files::keyfile::Passphrase;
use setup::deployment::{self, Deployment};
use setup::hosting::CLUSTER_START_STEP;

pub(super) use self::answers::ANSWERS_FILE;
use self::answers::{Answers, Holder};
use self::hosting::HostingOptions;
use self::next_step::{NextStep, Stage};
use self::questions::AnswerOptions;
use super::folder::Folder;
use super::print;
use super::step::Step;
use crate::cli::authority::import::ImportOptions;
use crate::cli::shared::{CliError, CliResult, Exit, Output, Passphrases};

/// Prepare the night that counts, step by step: keys, signatures, cards, machines.
#[derive(Debug, Args)]
#[command(after_help = "\
The command asks for everything that no option gives. It does what it can, then says which step is
next, who does it, and on which machine. Stop it at any time, and run it on its folder to continue.
Until the manifest is signed, a list or an option that you give again replaces the earlier answer.
A machine's host name can change until that machine is installed.

It writes one folder for each key holder and each machine. Run the same command on such a folder
to do that person's or machine's part. Holders' keys are encrypted with their passphrases.

With your user on the machines, it checks and installs them through `ssh`: firewall, node,
certificate, backups and alerts. Each later run completes the machines, and says whether all is READY.
It never restarts a node. --yes answers the questions about the election as Enter does. It also
signs without a question, accepts the terms of Let's Encrypt, deletes a drill on the machines,
sends the test alert, and freezes the build on the eve.

Examples:
  tally election setup precincts.xlsx
  tally election setup rehearsal
  tally election setup rehearsal --first-results '9:00 PM'
  tally election setup rehearsal --drill
  tally election setup live
  tally election setup live --hand-in /media/stick/public-cleo-marsh.txt
  tally election setup live --ssh-user admin
  tally election setup live --new-node n5.example.org --replaces n1
  tally election setup n1          # by hand, on the machine n1, as root")]
pub(crate) struct Setup {
    /// A list of precincts, the folder of a rehearsal, or a folder that this command wrote.
    #[arg(value_name = "LIST|DIR")]
    source: PathBuf,
    /// The folder of the election; `drill` for a drill.
    #[arg(
        long,
        value_name = "DIR",
        default_value = "live",
        default_value_if("drill", "true", "drill")
    )]
    out: PathBuf,
    /// The public keys or signatures of a holder who works on another computer. Repeat it for each file.
    #[arg(long, value_name = "FILE")]
    hand_in: Vec<PathBuf>,
    /// A holder's folder that was moved, for example to a memory stick. Repeat it for each.
    #[arg(long, value_name = "DIR")]
    keys: Vec<PathBuf>,
    /// For scripts: a folder with each passphrase in a file, named as the holder's folder or `machines`.
    #[arg(long, value_name = "DIR")]
    passphrases: Option<PathBuf>,
    #[command(flatten, next_help_heading = "The night")]
    answers: AnswerOptions,
    #[command(flatten, next_help_heading = "The machines")]
    hosting: HostingOptions,
    #[command(flatten, next_help_heading = "The list")]
    import: ImportOptions,
}

impl Setup {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let source = Folder::at(&self.source);
        if source.has(holders::MARKER_FILE) {
            return self.run_holder_step(output, &source)?.show(output);
        }
        if source.has(deployment::MARKER_FILE) {
            return machines::install(&self, output, &source)?.show(output);
        }
        let folder = if source.has(ANSWERS_FILE) {
            source
        } else {
            Folder::at(&self.out)
        };
        let has_answers = folder.has(ANSWERS_FILE);
        let _lock = has_answers.then(|| folder.lock()).transpose()?;
        let answers = self.resolve_answers(output, &folder)?;
        let run = SetupRun {
            options: &self,
            output,
            deployment: answers.deployment(&folder),
            folder,
            answers,
        };
        let is_after_opening = !run.answers.is_drill
            && run.folder.is_step_done(CLUSTER_START_STEP)
            && run.has_opened();
        let next = run.advance().map_err(|it| run.with_resume_hint(it))?;
        // A node may be lost during the night, and its next steps must be shown.
        if is_after_opening && next.stage == Stage::Done {
            next.show_after_opening(output)
        } else {
            next.show(output)
        }
    }

    /// The passphrase of a holder or of the machines: its file if there is one, else it is typed.
    fn passphrase_source(&self, owner: &str) -> Passphrases {
        let files = self.passphrases.iter().map(|folder| folder.join(owner));
        Passphrases {
            files: files.filter(|file| file.exists()).collect(),
        }
    }

    fn new_passphrase(&self, output: Output, owner: &str) -> CliResult<Passphrase> {
        self.require_passphrase_source(output, owner)?
            .new_passphrase(output)
    }

    /// Gives a step a holder's key. Without a file for her passphrase, she types it.
    fn with_key(&self, step: Step, holder: &Holder, key_file: &Path) -> Step {
        let passphrase_files = self.passphrase_source(&holder.id).files;
        step.option("--key", key_file)
            .options("--passphrase-file", passphrase_files)
    }

    /// As [`Setup::passphrase_source`], but fails if there is no file and no terminal.
    fn require_passphrase_source(&self, output: Output, owner: &str) -> CliResult<Passphrases> {
        let source = self.passphrase_source(owner);
        if source.files.is_empty() && !output.can_ask() {
            let what = format!("the passphrase of `{owner}` is needed");
            return Err(CliError::usage(what).advise(format!(
                "run the command at a terminal, or give --passphrases DIR with the file DIR/{owner}"
            )));
        }
        Ok(source)
    }
}

/// One run of the command in the election's folder.
struct SetupRun<'s> {
    options: &'s Setup,
    output: Output,
    folder: Folder,
    answers: Answers,
    deployment: Deployment,
}

impl SetupRun<'_> {
    fn advance(&self) -> CliResult<NextStep> {
        if !manifest::is_signed(&self.folder) {
            if let Some(next) = self.collect_keys()? {
                return Ok(next);
            }
            self.make_machine_keys()?;
            self.draft_manifest()?;
            if let Some(next) = self.collect_signatures()? {
                return Ok(next);
            }
        }
        self.rename_machines()?;
        let folder = &self.folder;
        let addresses = &self.answers.card_addresses();
        let paper = self.answers.paper.into();
        folder.run_if_changed("print", "", || {
            Stage::Cards.announce(self.output);
            print::write_cards_and_guides(self.output, folder, CHAIRS_KEYS_DIR, addresses, paper)?;
            let keys = Folder::at(folder.path(CHAIRS_KEYS_DIR));
            if keys.has("canary.key") {
                keys.copy("canary.key", folder)?;
            }
            Ok(())
        })?;
        if !self.answers.is_drill {
            folder.remove(CHAIRS_KEYS_DIR)?;
        }
        // Sheets have no secret, so they are drawn again if they are missing or their content has changed.
        if !folder.has(print::SHEETS_PDF) {
            folder.mark_step_undone("sheets")?;
        }
        let readers = addresses.readers_address.as_deref().unwrap_or_default();
        let inputs = folder.names_in("bundle").join(" ") + readers;
        folder.run_if_changed("sheets", &inputs, || {
            print::write_sheets(self.output, folder, None, None, addresses, paper)
        })?;
        self.start()
    }

    fn has_opened(&self) -> bool {
        let now = SystemClock::start().unix();
        questions::opening_time(&self.answers).is_ok_and(|(opens, _)| opens <= now)
    }

    fn resume_command(&self) -> String {
        let folder = shell::quote_path(self.folder.root());
        format!("tally election setup {folder}")
    }

    fn with_resume_hint(&self, failure: CliError) -> CliError {
        let command = self.resume_command();
        let resume_hint = format!("finished steps are kept; continue with `{command}`");
        // The advice of an interrupted step is about the step's own command.
        let advice = match &failure.advice {
            Some(step_advice) if failure.exit != Exit::Interrupted => {
                format!("{step_advice}\n{resume_hint}")
            }
            Some(_) | None => resume_hint,
        };
        failure.advise(advice)
    }
}

/// The chairs' keys are on the disk only until their cards are drawn. A drill signs with them.
const CHAIRS_KEYS_DIR: &str = "sealed/chairs";

//! Drafts the manifest and the versions in which the spare replaces a node, and collects their signatures.

use std::path::Path;

use receipt::leaf::Role;
use tlog::{Limits, SignedNote};

use super::answers::{Answers, Holder, MIN_SIGNERS};
use super::holders::{join_names, signature_lines};
use super::next_step::{NextStep, Stage, THIS_OR_OWN_COMPUTER};
use super::{Setup, SetupRun, questions};
use crate::cli::auditor::log::time_zone;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::step::Step;
use crate::cli::shared::{CliError, CliResult, Exit, Output, file_io, input_files, warn};

pub(super) const CEREMONY_DIR: &str = "ceremony";

/// Once this is true, nothing that the manifest depends on is made again.
pub(super) fn is_signed(folder: &Folder) -> bool {
    // A copy of the folder may lack the hidden record of steps.
    folder.has("bundle") || folder.is_step_done("print")
}

const SPARE_NOTICE: &str = "You sign the election, and then one more text for each node that the spare may replace. \
    Those texts change nothing until a node is lost and you bring in the spare.";

impl SetupRun<'_> {
    /// Makes the chairs' keys and the unsigned versions, again if one of their inputs has changed.
    pub(super) fn draft_manifest(&self) -> CliResult<()> {
        let folder = &self.folder;
        self.check_report_telephone()?;
        let plan = plan_text(&self.answers, &self.answers.origin);
        folder.write("election.toml", plan)?;
        folder.run_if_changed("chairs", &folder.read("roster.txt")?, || {
            self.output.say("making the chairs' keys");
            folder.remove("sealed")?;
            Step::new("election chairs")
                .option("--election", &self.answers.election)
                .option("--roster", folder.path("roster.txt"))
                .option("--out", folder.path("sealed"))
                .run(self.output)
        })?;
        let inputs = [
            "election.toml",
            "roster.txt",
            "rules.txt",
            "sealed/roll.txt",
            "people.txt",
            "machines.txt",
        ];
        let inputs: CliResult<String> = inputs.iter().map(|name| folder.read(name)).collect();
        folder.run_if_changed("draft", &inputs?, || {
            if folder.has(CEREMONY_DIR) {
                warn("the election has changed; signatures of the earlier text do not count");
            }
            folder.remove(CEREMONY_DIR)?;
            Step::new("election new")
                .option("--plan", folder.path("election.toml"))
                .protection_flags(&input_files::read_rules(&folder.path("rules.txt"))?)
                .option("--out", folder.path(CEREMONY_DIR))
                .run(self.output)?;
            // Key holders proofread the hours in this zone, also on their own computers.
            let zone = format!("{}\n", self.answers.time_zone);
            folder.write(&format!("{CEREMONY_DIR}/{}", time_zone::FILE), zone)?;
            if self.answers.spare.is_none() {
                return Ok(());
            }
            Step::new("election successors --deep 1")
                .operand(folder.path(CEREMONY_DIR))
                .run(self.output)
        })
    }

    /// Refuses a number for reports that the rule file would publish.
    fn check_report_telephone(&self) -> CliResult<()> {
        let rules = input_files::read_rules(&self.folder.path("rules.txt"))?;
        let digits = |number: &str| number.replace(|it: char| !it.is_ascii_digit(), "");
        let report_number = self.answers.report_telephone.as_deref();
        let numbers = rules.telephone().zip(report_number);
        match numbers.map(|(public, report_number)| (digits(public.as_str()), digits(report_number))) {
            Some((public, report_number)) if public.ends_with(&report_number) || report_number.ends_with(&public) => {
                Err(CliError::usage("the number for reports is also the public number, so strangers could jam it")
                    .advise(format!(
                        "give another --telephone, or delete the line `telephone` in {}; if you have only this line \
                         and want it public, give --report-telephone ''",
                        self.folder.quoted_path("rules.txt")
                    )))
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Writes the bundle, or says whose signatures are missing.
    pub(super) fn collect_signatures(&self) -> CliResult<Option<NextStep>> {
        Stage::Signatures.announce(self.output);
        self.import_signatures()?;
        let authority = self.holders_of(Role::Authority).into_iter();
        let (mut signers, non_signers): (Vec<_>, Vec<_>) =
            authority.partition(|it| unsigned_versions(&self.folder, it).is_empty());
        let mut absent_holders = Vec::new();
        for holder in non_signers {
            if signers.len() >= MIN_SIGNERS {
                break;
            }
            let purpose = "to proofread and sign";
            if let Some(key) = self.find_local_key(holder, Role::Authority, purpose)? {
                self.output.say(&questions::summary(&self.answers));
                if self.answers.spare.is_some() {
                    self.output.say(SPARE_NOTICE);
                }
                sign(self.options, self.output, &self.folder, holder, &key)
                    .map_err(|it| self.with_correction_hint(it))?;
                signers.push(holder);
            } else {
                absent_holders.push(holder);
            }
        }
        if signers.len() < MIN_SIGNERS {
            let next = self.missing_signatures_step(signers.len(), &absent_holders);
            return Ok(Some(next));
        }
        self.assemble_bundle(&signers).map(|()| None)
    }

    fn with_correction_hint(&self, failure: CliError) -> CliError {
        if failure.exit != Exit::Interrupted {
            return failure;
        }
        if !self.output.can_ask() {
            return failure.why("without a terminal, signing needs --yes");
        }
        failure.why(format!(
            "if a name, the title or the telephone number is wrong, correct it in {}; give other answers again as options",
            self.folder.quoted_path("rules.txt")
        ))
    }

    fn assemble_bundle(&self, signers: &[&Holder]) -> CliResult<()> {
        let folder = &self.folder;
        let mut step = Step::new("election assemble").option("--out-bundle", folder.path("bundle"));
        for version in version_folders(folder) {
            folder.remove(&format!("{version}/manifest.note"))?;
            let notes = signers.iter().map(|holder| note_file(&version, holder));
            step = step.operands(notes.map(|note| folder.path(&note)));
        }
        step.run(self.output)
    }

    fn missing_signatures_step(&self, count: usize, absent_holders: &[&Holder]) -> NextStep {
        let mut instructions = self.in_person_instructions().to_vec();
        instructions.push(format!(
            "Or send them the folder {}, which has no secret. They put it into their own folder and run:",
            self.folder.quoted_path(CEREMONY_DIR)
        ));
        for holder in absent_holders {
            instructions.push(format!("  tally election setup {}", holder.id));
        }
        instructions.extend(self.hand_in_instructions());
        let state = format!("The election has {count} of {MIN_SIGNERS} signatures.");
        let missing = MIN_SIGNERS.saturating_sub(count);
        NextStep {
            state: vec![state],
            stage: Stage::Signatures,
            who: format!("{missing} of {}", join_names(absent_holders, ", ")),
            location: THIS_OR_OWN_COMPUTER.to_owned(),
            instructions,
        }
    }

    /// Takes the signature lines of `--hand-in`.
    fn import_signatures(&self) -> CliResult<()> {
        for file in &self.options.hand_in {
            for line in signature_lines(&file_io::read_text(file)?) {
                if !self.import_signature(line)? {
                    let file = file.display();
                    let what = format!("`{file}` has a signature of another text or key");
                    let ceremony = self.folder.quoted_path(CEREMONY_DIR);
                    return Err(CliError::invalid(what)
                        .advise(format!("send the holder {ceremony} as it is now")));
                }
            }
        }
        Ok(())
    }

    /// Stores a signature with the version that it signs. Returns whether there is one.
    fn import_signature(&self, line: &str) -> CliResult<bool> {
        for version in version_folders(&self.folder) {
            let text = self.folder.read(&format!("{version}/manifest.txt"))?;
            let note = format!("{text}\n{line}\n");
            let Ok(note) = SignedNote::parse_within(note.as_bytes(), Limits::MANIFEST) else {
                continue;
            };
            for holder in self.holders_of(Role::Authority) {
                let key = self.public_key(holder, Role::Authority)?;
                let mut signatures = note.signatures().iter();
                if signatures.all(|line| key.is_claimed_by(line) && key.verifies(&text, line)) {
                    let file = note_file(&version, holder);
                    return self.folder.write(&file, note.bytes()).map(|()| true);
                }
            }
        }
        Ok(false)
    }
}

/// Shows a holder the versions that she has not signed yet, and signs them.
pub(super) fn sign(
    options: &Setup,
    output: Output,
    folder: &Folder,
    holder: &Holder,
    key_file: &Path,
) -> CliResult<()> {
    let versions = unsigned_versions(folder, holder);
    if versions.is_empty() {
        return Ok(());
    }
    if versions.len() > 1 {
        output.say(&format!(
            "{} texts follow. In each text of version 2 the spare replaces one lost machine.",
            versions.len()
        ));
    }
    for version in &versions {
        folder.remove(&note_file(version, holder))?;
    }
    let command = if options.import.yes {
        "election sign --yes"
    } else {
        "election sign"
    };
    let text_file = |version: &String| folder.path(version).join("manifest.txt");
    let step = Step::new(command)
        .operands(versions.iter().map(text_file))
        .option("--bundle", folder.path(CEREMONY_DIR));
    options.with_key(step, holder, key_file).run_verbose(output)
}

/// A holder's signature line of each version.
pub(super) fn holder_signatures(folder: &Folder, holder: &Holder) -> CliResult<String> {
    let mut notes = String::new();
    for version in version_folders(folder) {
        notes += &folder.read(&note_file(&version, holder))?;
    }
    Ok(signature_lines(&notes).flat_map(|it| [it, "\n"]).collect())
}

fn version_folders(folder: &Folder) -> Vec<String> {
    let successors = format!("{CEREMONY_DIR}/successors");
    let names = folder.names_in(&successors).into_iter();
    let dirs = names.map(|name| format!("{successors}/{name}"));
    let mut versions = vec![CEREMONY_DIR.to_owned()];
    versions.extend(dirs.filter(|version| folder.path(version).is_dir()));
    versions
}

/// The versions whose present text the holder has not signed.
fn unsigned_versions(folder: &Folder, holder: &Holder) -> Vec<String> {
    let is_signed = |version: &str| -> CliResult<bool> {
        let text = folder.read(&format!("{version}/manifest.txt"))?;
        Ok(folder.read(&note_file(version, holder))?.starts_with(&text))
    };
    let mut versions = version_folders(folder);
    versions.retain(|version| is_signed(version) != Ok(true));
    versions
}

/// Where `tally election sign` writes a signature.
fn note_file(version: &str, holder: &Holder) -> String {
    format!("{version}/manifest.{}-authority.note", holder.id)
}

/// The plan, as `tally election new` and `next` read it.
pub(super) fn plan_text(answers: &Answers, origin: &str) -> String {
    let kind = if answers.is_drill {
        "rehearsal"
    } else {
        "live"
    };
    format!(
        r#"# Until the manifest is signed, `tally election setup` writes this file from setup.toml.
election = "{}"
origin = "{origin}"
kind = "{kind}"
opens = "{}"
closes = "{}"
threshold = {MIN_SIGNERS}
roster = "roster.txt"
rules = "rules.txt"
roll = "sealed/roll.txt"
people = "people.txt"
machines = "machines.txt"
"#,
        answers.election, answers.opens, answers.closes
    )
}

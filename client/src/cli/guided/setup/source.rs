//! Writes roster, rules and answers into the election's folder, or replaces them while nothing is signed.

use caucus::{ElectionRules, Roster};
use import::election::staff_template;
use import::precinct_file::warn_of_id_changes;
use rehearsal::local::read_acts_to_keep;

use super::answers::{ANSWERS_FILE, Answers};
use super::questions::{opening_time, summary};
use super::{Setup, manifest};
use crate::cli::authority::embargo::{self, OpeningTime};
use crate::cli::authority::safeguards::at_newest_level;
use crate::cli::guided::folder::Folder;
use crate::cli::shared::roster_changes::added_units;
use crate::cli::shared::{
    Advise, CliError, CliResult, Joined, Output, container, file_io, input_files, trust, warn,
};

/// The hash of the list that was read last. The same list is not read again, so its questions are not repeated.
const LIST_HASH_FILE: &str = ".list";

const AMEND_HINT: &str = "once the cluster runs, `tally election amend` changes names, title and telephone number and adds \
                             a candidate, and `tally roster` changes precincts; the cards stay valid";

/// The answers of an earlier run. Without them, the folder must be new and private.
fn previous_answers(folder: &Folder) -> CliResult<Option<Answers>> {
    if folder.has(ANSWERS_FILE) {
        return folder.read_toml(ANSWERS_FILE).map(Some);
    }
    file_io::expect_empty(folder.root()).advise("give a new folder with --out DIR")?;
    folder.expect_private()?;
    Ok(None)
}

impl Setup {
    pub(super) fn resolve_answers(&self, output: Output, folder: &Folder) -> CliResult<Answers> {
        let previous = previous_answers(folder)?;
        let is_signed = manifest::is_signed(folder);
        if !is_signed {
            container::expect_persistent(folder.root())?;
        }
        let imported = self.read_source(output, folder)?;
        if previous.is_none() {
            self.answers.expect_complete(output)?;
        }
        let answers =
            self.answers
                .resolve(self.import.dialogue(output), previous.as_ref(), is_signed)?;
        self.hosting.check(&answers.deployment(folder))?;
        // The time of the release is read in the election's zone, so it follows the answers.
        let (opens, zone) = opening_time(&answers)?;
        let opening = OpeningTime::new(Some(opens), zone);
        let previous_rules = input_files::read_rules(&folder.path("rules.txt")).ok();
        let protect = |rules, old: Option<&_>| self.import.apply_protections(rules, old, &opening);
        let imported = match imported {
            Some((roster, rules)) => Some((roster, protect(rules, previous_rules.as_ref())?)),
            None => None,
        };
        if is_signed {
            let has_same_answers = previous.is_some_and(|it| it.has_same_manifest(&answers));
            expect_as_signed(folder, imported, has_same_answers)?;
            return Ok(answers);
        }
        if let Some(previous) = &previous
            && previous.election != answers.election
        {
            let what = "the election's name is part of every key and cannot change";
            return Err(CliError::usage(what).advise("begin again with --out NEW-FOLDER"));
        }
        let save = |folder: &Folder| {
            if let Some((roster, rules)) = &imported {
                self.write_source(folder, roster, rules)?;
            }
            if previous.as_ref() != Some(&answers) {
                folder.write_toml(ANSWERS_FILE, &answers)?;
                output.say(&summary(&answers));
            }
            Ok(())
        };
        match previous {
            None => folder.fill(save)?,
            Some(_) => save(folder)?,
        }
        // The answers are saved by now, so they need not be given again.
        let written = input_files::read_rules(&folder.path("rules.txt"))?;
        // An earlier release or a person may have written these rules. They too get the options and the newest level.
        let rules = protect(written.clone(), Some(&written))?;
        if rules != written {
            folder.write("rules.txt", rules.to_string())?;
        }
        embargo::check_ends_after_opening(&rules, opens)?;
        opening.say_planned_release(output, &rules);
        Ok(answers)
    }

    /// The roster and rules that the command line names; nothing if they are those in the folder.
    fn read_source(
        &self,
        output: Output,
        folder: &Folder,
    ) -> CliResult<Option<(Roster, ElectionRules)>> {
        if !self.source.is_dir() {
            let hash = file_io::sha256_hex(&self.source)?;
            if self.import.has_no_flags() && folder.read(LIST_HASH_FILE) == Ok(hash) {
                return Ok(None);
            }
            let imported = self.import.read(&self.source, output)?;
            if let Ok(old_rules) = input_files::read_rules(&folder.path("rules.txt")) {
                self.import
                    .check_keeps_delegates(&old_rules, &imported.rules)?;
            }
            imported.say_sheets(output);
            return Ok(Some((imported.roster, imported.rules)));
        }
        if self.import.changes_precincts() {
            if manifest::is_signed(folder) {
                return Err(already_signed_failure(folder));
            }
            let what = "options such as --night and --column need the list of precincts";
            return Err(CliError::usage(what).advise(format!(
                "give the list in place of the folder, or edit {} before it is signed",
                folder.quoted_path("rules.txt")
            )));
        }
        let source = Folder::at(&self.source);
        if source.has(ANSWERS_FILE) && self.import.has_no_flags() {
            return Ok(None);
        }
        let loaded = if source.has("bundle") && !source.has(ANSWERS_FILE) {
            rehearsed_roster_and_rules(output, &source)
        } else {
            roster_and_rules(&source)
        };
        let (roster, mut rules) =
            loaded.advise("give a list of precincts, or the folder of a rehearsal")?;
        if self.import.changes_sheet_or_precincts() {
            rules = self.import.change_sheet(&rules, &roster, output)?;
        }
        Ok(Some((roster, rules)))
    }

    /// A source that says the same as last time does not undo corrections that were made in the folder since.
    fn write_source(
        &self,
        folder: &Folder,
        roster: &Roster,
        rules: &ElectionRules,
    ) -> CliResult<()> {
        let old_rules = folder.read("rules.txt").unwrap_or_default();
        let old_roster = input_files::read_roster(&folder.path("roster.txt")).ok();
        let old_roster = old_roster.filter(|_| !self.source.is_dir());
        warn_of_id_changes(old_roster.as_ref(), roster, &[], warn);
        let write =
            |name, text: &str| folder.run_if_changed(name, text, || folder.write(name, text));
        write("roster.txt", &roster.to_string())?;
        write("rules.txt", &rules.to_string())?;
        warn_of_lost_lines(&old_rules, &folder.read("rules.txt")?);
        if !folder.has("staff.csv") {
            folder.write("staff.csv", staff_template(roster.unit_count()))?;
        }
        if self.source.is_dir() {
            folder.remove(LIST_HASH_FILE)
        } else {
            folder.write(LIST_HASH_FILE, file_io::sha256_hex(&self.source)?)
        }
    }
}

/// Refuses answers and lists that would change a signed election.
fn expect_as_signed(
    folder: &Folder,
    imported: Option<(Roster, ElectionRules)>,
    has_same_answers: bool,
) -> CliResult<()> {
    let (signed_roster, signed_rules) = roster_and_rules(&Folder::at(folder.path("ceremony")))?;
    let is_same = |(roster, rules): (Roster, ElectionRules)| {
        roster == signed_roster && rules == at_newest_level(&signed_rules)
    };
    if !has_same_answers || !imported.is_none_or(is_same) {
        return Err(already_signed_failure(folder));
    }
    if roster_and_rules(folder)? != (signed_roster, signed_rules) {
        warn(&format!(
            "changes to roster.txt and rules.txt have no effect after signing; {AMEND_HINT}"
        ));
    }
    Ok(())
}

/// A list that is read again brings none of the earlier answers, such as the title.
fn warn_of_lost_lines(old_rules: &str, rules: &str) {
    let is_lost = |line: &&str| !line.is_empty() && rules.lines().all(|it| it != *line);
    let lost_lines = old_rules.lines().filter(is_lost).joined("\n  ");
    if !lost_lines.is_empty() {
        warn(&format!(
            "rules.txt no longer has these lines; edit it before signing if you need one:\n  {lost_lines}"
        ));
    }
}

fn roster_and_rules(folder: &Folder) -> CliResult<(Roster, ElectionRules)> {
    Ok((
        input_files::read_roster(&folder.path("roster.txt"))?,
        input_files::read_rules(&folder.path("rules.txt"))?,
    ))
}

/// With the amendments and precincts that people added. They are read from the outbox, so the nodes need not run.
fn rehearsed_roster_and_rules(output: Output, dir: &Folder) -> CliResult<(Roster, ElectionRules)> {
    let election = trust::open_at(&dir.path("bundle"), None)?.election;
    let roster = election.latest_version().roster();
    let added = added_units(read_acts_to_keep(dir)?.iter().map(|(_, leaf)| leaf));
    for unit in &added {
        output.say(&format!(
            "the precinct {} ({}) was added in the rehearsal, and is kept",
            unit.name, unit.id
        ));
    }
    let units = roster.units().chain(&added).cloned();
    let roster = Roster::new(roster.sections().cloned(), units)
        .map_err(|why| CliError::usage("the rehearsal's roster cannot be used").why(why))?;
    // A rehearsal's time for the first results is not that of the night.
    let rules = election.latest_version().rules().clone();
    Ok((roster, rules.with_first_results(None)))
}

fn already_signed_failure(folder: &Folder) -> CliError {
    let what = format!(
        "the election in `{}` is signed with other answers; nothing was changed",
        folder.root().display()
    );
    CliError::usage(what).advise(format!(
        "{AMEND_HINT}\nfor a new election with new cards, give --out NEW-FOLDER"
    ))
}

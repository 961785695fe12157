//! Makes the folder of a new rehearsal.

use std::path::Path;

use caucus::ElectionRules;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::shell;
use jiff::tz::TimeZone;
use rehearsal::local::{Ports, Rehearsal, SETTINGS_FILE, Settings};
use setup::folder::Folder;
use tlog::UnixSeconds;

use super::Rehearse;
use crate::cli::authority::embargo::OpeningTime;
use crate::cli::authority::import::{ImportOptions, ImportResult};
use crate::cli::authority::safeguards::at_newest_level;
use crate::cli::guided::step::Step;
use crate::cli::shared::{
    Advise as _, CliError, CliResult, Exit, OrFail, Output, file_io, input_files,
};

/// The inner folder with the imported files. With this name, the folder around it counts as empty.
const INPUTS: &str = ".inputs.unfinished";

impl Rehearse {
    pub(super) fn create(&self, output: Output, folder: &Folder) -> CliResult<()> {
        file_io::expect_empty(folder.root()).advise("give a new folder with --out DIR")?;
        folder.expect_private()?;
        let ports = self.base_port.map_or_else(Ports::first_free, Ports);
        ports.expect_free()?;
        let requested_opening = self.requested_opening()?;
        let opens = requested_opening.unwrap_or_else(|| SystemClock::start().unix());
        let imported = self.import_precinct_list(output, opens, None)?;
        imported.say_sheets(output);
        output.say("making the keys");
        folder.fill(|staging_folder| {
            let inputs = Folder::at(staging_folder.path(INPUTS));
            imported.write(inputs.root())?;
            Step::new("election new --election rehearsal")
                .option("--development", staging_folder.root())
                .option("--roster", inputs.path("roster.txt"))
                .option("--rules", inputs.path("rules.txt"))
                .protection_flags(&imported.rules)
                .options(
                    "--opens",
                    requested_opening.map(|opens| opens.get().to_string()),
                )
                .run(output)?;
            let list_hash = self.list_file().map(file_io::sha256_hex).transpose()?;
            let settings = Settings::new(list_hash, ports, &inputs.path("staff.csv"))?;
            staging_folder.write_toml(SETTINGS_FILE, &settings)?;
            staging_folder.remove(INPUTS)
        })
    }

    /// Fails if the command line asks for another election than the one in the folder.
    pub(super) fn expect_same_election(
        &self,
        output: Output,
        rehearsal: &Rehearsal,
    ) -> CliResult<()> {
        let first_version = rehearsal.election.first_version();
        let list_hash = self.list_file().map(file_io::sha256_hex).transpose()?;
        let is_same_list = list_hash.is_none() || list_hash == rehearsal.settings.list_hash;
        let old_rules = input_files::read_rules(&rehearsal.folder.path("rules.txt"))?;
        let old_opens = first_version.manifest().opens_at;
        let is_same = if is_same_list && !self.import.changes_sheet_or_precincts() {
            let opening = OpeningTime::new(Some(old_opens), TimeZone::system());
            let rules =
                self.import
                    .apply_protections(old_rules.clone(), Some(&old_rules), &opening)?;
            rules == at_newest_level(&old_rules)
        } else {
            let imported = self.import_precinct_list(output, old_opens, Some(&old_rules))?;
            imported.roster.to_string() == rehearsal.folder.read("roster.txt")?
                && imported.rules == at_newest_level(&old_rules)
        };
        let opens = self.requested_opening()?;
        if is_same && opens.is_none_or(|opens| opens == old_opens) {
            return Ok(());
        }
        let folder = shell::quote_path(rehearsal.folder.root());
        let what =
            format!("the folder {folder} has a rehearsal with another list or other options");
        Err(CliError::usage(what).advise(format!(
            "for a new rehearsal with new cards, give the list and --out NEW-FOLDER\n\
             to continue `{}`, run `{}`; `tally election amend` and `tally roster` change it",
            first_version.rules().title(),
            rehearsal.resume_command()
        )))
    }

    fn list_file(&self) -> Option<&Path> {
        self.source.as_deref().filter(|source| !source.is_dir())
    }

    fn requested_opening(&self) -> CliResult<Option<UnixSeconds>> {
        let opens = self.opens.as_ref();
        opens
            .map(|time| time.resolve(&TimeZone::system()))
            .transpose()
    }

    /// `old_rules` are those of a rehearsal that continues.
    fn import_precinct_list(
        &self,
        output: Output,
        opens: UnixSeconds,
        old_rules: Option<&ElectionRules>,
    ) -> CliResult<ImportResult> {
        let mut imported = match self.list_file() {
            Some(list) => self.import.read(list, output)?,
            None => read_sample(&self.import.with_sample_answers(), output)?,
        };
        let opening = OpeningTime::new(Some(opens), TimeZone::system());
        imported.rules = self
            .import
            .apply_protections(imported.rules, old_rules, &opening)?;
        Ok(imported)
    }
}

fn read_sample(options: &ImportOptions, output: Output) -> CliResult<ImportResult> {
    let folder = tempfile::tempdir().or_fail(Exit::Failed, "cannot write the sample")?;
    let list = folder.path().join("sample.csv");
    file_io::write_new(&list, include_bytes!("sample.csv"))?;
    options.read(&list, output.with_quiet(true))
}

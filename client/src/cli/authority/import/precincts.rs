//! The options for the list of precincts, and the question about its columns.

use std::path::{Path, PathBuf};

use caucus::Roster;
use clap::Args;
use lists::contest_file::{ContestFile, ContestsAndSheets};
use lists::file_kind::ExpectedFileKind;
use lists::import::{Choice, JoinRows, Night, Reading};
use lists::precinct_file::{PrecinctFile, warn_of_id_changes};

use super::questions;
use super::result::{ROSTER_FILE, RULES_FILE};
use crate::cli::shared::{Outcome, Output, guessed_columns, input_files, names, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct PrecinctOptions {
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = Choice::parse)]
    columns: Vec<Choice>,
    /// The sheet of a workbook, or `all` for a sheet for each county [default: the one with such columns].
    #[arg(long, value_name = "NAME")]
    pub(super) sheet: Option<String>,
    /// Read lines with the same name as one precinct. Its voters are counted `once`, or `add` adds them up.
    #[arg(long, value_name = "HOW", value_parser = parse_join_rows)]
    join_rows: Option<JoinRows>,
    /// The roster or the folder of an earlier import. Its precincts keep their ids.
    #[arg(long, value_name = "PATH")]
    keep_ids: Option<PathBuf>,
}

impl PrecinctOptions {
    pub(super) fn read(
        &self,
        file: &Path,
        (night, contests): (Night, Option<&ContestFile<'_>>),
        may_need_districts: bool,
        skip_questions: bool,
        output: Output,
    ) -> Outcome<(Reading, Roster, ContestsAndSheets)> {
        // Without this check a roster would pass for a list with one column.
        ExpectedFileKind::Precincts.check(file)?;
        let old_roster = self.keep_ids.as_deref().map(earlier_roster).transpose()?;
        let selection = (self.sheet.as_deref(), self.columns.as_slice());
        let mut list = PrecinctFile::open(file, selection, night, contests, warn)?;
        if let Some(column) = list.find_districts(may_need_districts && !night.awards()) {
            let option = client_core::shell::word(&column);
            output.say(&format!("the congressional districts in `{column}` are not used; if delegates go by district, give --column district={option}"));
        }
        let guess = list.guessed_columns();
        if skip_questions || output.can_ask() {
            guessed_columns::show(&guess, output);
        }
        let (reading, roster, sheets) = list.read(self.join_rows, old_roster.as_ref())?;
        questions::show_summary(output, &reading, &roster, night);
        names::warn_of_unprintable_roster(&roster);
        if list.has_telephones() {
            output.say(&format!(
                "telephone numbers are not imported; once the nodes run, load the chairs' numbers with `tally headquarters \
                 chairs {} --key REGISTRAR.key`",
                client_core::shell::path(file)
            ));
        }
        warn_of_id_changes(old_roster.as_ref(), &roster, &reading.list.precincts, warn);
        if !skip_questions {
            guessed_columns::confirm(&guess, output)?;
        }
        Ok((reading, roster, sheets))
    }

    /// Whether the rules beside the roster of `--keep-ids` have an embargo. A roster may come without rules.
    pub(super) fn earlier_has_embargo(&self) -> bool {
        self.keep_ids.as_deref().is_some_and(|path| {
            let rules = if path.is_dir() {
                path.join(RULES_FILE)
            } else {
                path.with_file_name(RULES_FILE)
            };
            input_files::read_rules(&rules).is_ok_and(|rules| rules.has_embargo())
        })
    }
}

fn parse_join_rows(text: &str) -> Result<JoinRows, &'static str> {
    let mut choices = [JoinRows::Once, JoinRows::Add].into_iter();
    choices
        .find(|join| join.to_string() == text)
        .ok_or("write `once` or `add`")
}

fn earlier_roster(path: &Path) -> Outcome<Roster> {
    if path.is_dir() {
        input_files::read_roster(&path.join(ROSTER_FILE))
    } else {
        input_files::read_roster(path)
    }
}

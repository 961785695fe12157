//! The options for the list of precincts, and the question about its columns.

use std::path::{Path, PathBuf};

use caucus::{ElectionRules, Roster};
use clap::Args;
use cluster_client::shell;
use import::contest_file::{ContestFile, ContestsAndSheets};
use import::election::{ColumnChoice, JoinRows, NightTemplate, ParsedPrecincts};
use import::file_kind::ExpectedFileKind;
use import::precinct_file::{PrecinctFile, warn_of_id_changes};

use super::result::{ROSTER_FILE, RULES_FILE};
use super::{ImportOptions, questions};
use crate::cli::authority::safeguards::Protections;
use crate::cli::shared::dialogue::Alternative;
use crate::cli::shared::{CliResult, Output, guessed_columns, input_files, names, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct PrecinctOptions {
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = ColumnChoice::parse)]
    columns: Vec<ColumnChoice>,
    /// The sheet of a workbook, or `all` for a sheet for each county [default: the one with such columns].
    #[arg(long, value_name = "NAME")]
    pub(super) sheet: Option<String>,
    /// Read lines with the same name as one precinct. Its voters are counted `once`, or `add` adds them up.
    #[arg(long, value_name = "HOW", value_parser = parse_join_rows)]
    join_rows: Option<JoinRows>,
    /// The roster or the folder of an earlier import. Its precincts keep their ids; --no-embargo and --first-results stay too.
    #[arg(long, value_name = "PATH")]
    keep_ids: Option<PathBuf>,
}

impl ImportOptions {
    pub(super) fn read_precincts(
        &self,
        file: &Path,
        template: NightTemplate,
        contests: Option<&ContestFile<'_>>,
        output: Output,
    ) -> CliResult<(ParsedPrecincts, Roster, ContestsAndSheets)> {
        // Without this check a roster would pass for a list with one column.
        ExpectedFileKind::Precincts.check(file)?;
        let options = &self.precincts;
        let keep_ids = options.keep_ids.as_deref();
        let old_roster = keep_ids.map(earlier_roster).transpose()?;
        let selection = (options.sheet.as_deref(), options.columns.as_slice());
        let mut list = PrecinctFile::open(file, selection, template, contests, warn)?;
        while let Some(ambiguity) = list.column_doubt() {
            let kind = ambiguity.kind;
            let choices = ambiguity.columns.into_iter().map(|column| {
                let label = column.label.as_deref().map_or_default(shell::quote_word);
                Alternative {
                    value: column.index,
                    flag: format!("--column {kind}={label}"),
                    meaning: column.contents,
                }
            });
            let question =
                format!("Which column has the {kind}? A wrong one can change the outcome.");
            let dialogue = self.dialogue(output);
            list.choose_column(kind, dialogue.require_choice(&question, choices.collect())?);
        }
        let needs_districts = self.needs_districts(contests) && !template.elects_delegates();
        if let Some(column) = list.find_districts(needs_districts) {
            let option = shell::quote_word(&column);
            output.say(&format!("the congressional districts in `{column}` are not used; if delegates go by district, give --column district={option}"));
        }
        let guess = list.guessed_columns();
        if self.yes || output.can_ask() {
            guessed_columns::show(&guess, output);
        }
        let (parsed_list, roster, sheets) = list.read(options.join_rows, old_roster.as_ref())?;
        questions::show_summary(output, &parsed_list, &roster, template);
        names::warn_of_unprintable_roster(&roster);
        if list.has_telephones() {
            output.say(&format!(
                "telephone numbers are not imported; once the nodes run, load the chairs' numbers with `tally headquarters \
                 chairs {} --key REGISTRAR.key`",
                shell::quote_path(file)
            ));
        }
        warn_of_id_changes(old_roster.as_ref(), &roster, &parsed_list.precincts, warn);
        if !self.yes {
            guessed_columns::confirm(&guess, output)?;
        }
        Ok((parsed_list, roster, sheets))
    }
}

impl PrecinctOptions {
    /// The rules beside the roster of `--keep-ids`, with only those choices that somebody must have made. Before level
    /// 5, rules lacked their protections unasked. A rehearsal's time is not that of the night.
    pub(super) fn rules_of_kept_ids(&self) -> Option<ElectionRules> {
        const EMBARGO_IS_DEFAULT_FROM_LEVEL: u32 = 5;
        let path = self.keep_ids.as_deref()?;
        let folder = if path.is_dir() { path } else { path.parent()? };
        let rules = input_files::read_rules(&folder.join(RULES_FILE)).ok()?;
        let protections = Protections {
            has_embargo: rules.has_embargo() || rules.rule_level() < EMBARGO_IS_DEFAULT_FROM_LEVEL,
            has_safeguards: true,
        };
        let time = rules.first_results_time().cloned();
        let time = time.filter(|_| !folder.join("bundle").exists());
        Some(protections.apply(rules).with_first_results(time))
    }
}

fn parse_join_rows(text: &str) -> Result<JoinRows, &'static str> {
    let mut choices = [JoinRows::Once, JoinRows::Add].into_iter();
    let choice = choices.find(|join| join.to_string() == text);
    choice.ok_or("write `once` or `add`")
}

fn earlier_roster(path: &Path) -> CliResult<Roster> {
    let file_in_folder = path.is_dir().then(|| path.join(ROSTER_FILE));
    input_files::read_roster(file_in_folder.as_deref().unwrap_or(path))
}

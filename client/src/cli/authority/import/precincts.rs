//! Reads the list of precincts as a roster, and has a person confirm its columns.

use std::path::{Path, PathBuf};

use caucus::Roster;
use clap::Args;
use lists::file_kind::ExpectedFileKind;
use lists::import::{
    self, Choice, ColumnKind, Columns, ContestMarks, JoinRows, Night, Precinct, Problem, Reading,
};
use spreadsheet::Table;

use super::contests::{Assigned, ContestFile};
use super::questions;
use super::repeats::Attempt;
use super::written::{ROSTER, RULES};
use crate::cli::shared::guessed_columns::{
    GuessedColumns, choices, known_columns, read_list, unusable,
};
use crate::cli::shared::wrong_file;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, names, warn};

/// How many precincts or lines a message names.
const NAMED: usize = 8;

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct PrecinctOptions {
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = Choice::parse)]
    columns: Vec<Choice>,
    /// The sheet of a workbook, or `all` for a sheet for each county [default: the one with such columns].
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Read lines with the same name as one precinct. Its voters are counted `once`, or `add` adds them up.
    #[arg(long, value_name = "HOW", value_parser = join_rows)]
    join_rows: Option<JoinRows>,
    /// The roster or the folder of an earlier import. Its precincts keep their ids.
    #[arg(long, value_name = "PATH")]
    keep_ids: Option<PathBuf>,
}

impl PrecinctOptions {
    pub(super) fn read(
        &self,
        file: &Path,
        night: Night,
        contests: Option<&ContestFile<'_>>,
        yes: bool,
        output: Output,
    ) -> Outcome<(Reading, Roster, Assigned)> {
        // Without this check a roster would pass for a list with one column.
        ExpectedFileKind::Precincts.check(file)?;
        let earlier = self.keep_ids.as_deref().map(earlier_roster).transpose()?;
        let table = read_list(
            file,
            self.sheet.as_deref(),
            ("precincts", ColumnKind::OF_PRECINCTS),
            &self.columns,
        )?;
        let choices = choices(&table, self.sheet.as_deref(), &self.columns);
        let mut columns = guess_columns(&table, night, &choices)?;
        let marks = self.check_contests(&table, &mut columns, contests)?;
        let mut kinds = night.columns().to_vec();
        kinds.extend(contests.map(|_| ColumnKind::Contests));
        let guess = GuessedColumns::of(&table, &columns, &kinds);
        if yes || output.can_ask() {
            guess.show(output);
        }
        let join = self.join_rows;
        let mut reading = import::read_precincts(&table, &columns, night, join, names::fault)
            .map_err(|problems| wrong_lines(file, &problems))?;
        let list = &mut reading.list;
        let sheets = contests.map(|contests| contests.assign_sheets(file, list, &columns, &marks));
        let sheets = sheets.transpose()?.unwrap_or_default();
        let precincts = &reading.list.precincts;
        let attempt = Attempt {
            table: &table,
            night,
            choices: &choices,
            join,
        };
        let roster = import::roster(precincts, night, earlier.as_ref())
            .map_err(|problems| no_roster(file, &attempt, &columns, precincts, &problems))?;
        // Checks the names as `tally election new` will.
        names::roster(&roster.to_string())
            .or_fail(Exit::Usage, "cannot make a roster from this list")?;
        questions::summary(output, &reading, &roster, night);
        names::warn_of_unprintable(&roster);
        mention_telephones(output, file, &table);
        warn_of_ids(earlier.as_ref(), &roster, precincts);
        if !yes {
            guess.confirm(output)?;
        }
        Ok((reading, roster, sheets))
    }

    /// Makes sure that no column with contests is left out without a word, and finds those that have marks.
    fn check_contests(
        &self,
        table: &Table,
        columns: &mut Columns,
        contests: Option<&ContestFile<'_>>,
    ) -> Outcome<ContestMarks> {
        let is_chosen = self
            .columns
            .iter()
            .any(|choice| choice.kind() == ColumnKind::Contests);
        if let Some(contests) = contests {
            if is_chosen && columns.place(ColumnKind::Contests).is_none() {
                return Ok(ContestMarks::default());
            }
            let marks = ContestMarks::find(table, columns, &contests.contests);
            if !is_chosen {
                contests.check_columns(table, columns)?;
            }
            return Ok(marks);
        }
        if let Some(place) = columns.remove(ColumnKind::Contests).first() {
            warn(&format!(
                "the column `{}` is not used, so every precinct gets the same candidates; to use it, give --contests FILE",
                Columns::label(table, *place)
            ));
        }
        Ok(ContestMarks::default())
    }

    /// Whether the rules beside the roster of `--keep-ids` have an embargo. A roster may come without rules.
    pub(super) fn earlier_has_embargo(&self) -> bool {
        self.keep_ids.as_deref().is_some_and(|path| {
            let rules = if path.is_dir() {
                path.join(RULES)
            } else {
                path.with_file_name(RULES)
            };
            wrong_file::rules(&rules).is_ok_and(|rules| rules.embargo().is_some())
        })
    }
}

fn join_rows(text: &str) -> Result<JoinRows, &'static str> {
    let mut all = [JoinRows::Once, JoinRows::Add].into_iter();
    all.find(|how| how.to_string() == text)
        .ok_or("write `once` or `add`")
}

fn guess_columns(table: &Table, night: Night, choices: &[Choice]) -> Outcome<Columns> {
    let wrong = |what: &str, now: &str| {
        Failure::new(Exit::Usage, what)
            .why(known_columns(table))
            .now(format!(
                "{now}; `tally election import --help` lists every WHAT"
            ))
    };
    let columns = Columns::guess(table, night, choices)
        .map_err(|what| wrong(&what, "correct --column WHAT=HEADER or leave it out"))?;
    match columns.missing(night) {
        Some(what) => Err(wrong(
            what,
            "add the column to the list, or name it with --column WHAT=HEADER",
        )),
        None => Ok(columns),
    }
}

fn earlier_roster(path: &Path) -> Outcome<Roster> {
    if path.is_dir() {
        wrong_file::roster(&path.join(ROSTER))
    } else {
        wrong_file::roster(path)
    }
}

fn warn_of_ids(earlier: Option<&Roster>, roster: &Roster, precincts: &[Precinct]) {
    if let Some(earlier) = earlier {
        warn_of_missing(earlier, roster, "no longer in the list");
        warn_of_missing(roster, earlier, "new in the list");
    } else if let Some(cause) = import::unusable_code(precincts) {
        warn(&format!(
            "the codes alone are not used as ids ({cause}); if this list corrects an earlier one, give --keep-ids with \
             that import's folder"
        ));
    }
}

/// Names the precincts of `roster` that `other` lacks.
fn warn_of_missing(roster: &Roster, other: &Roster, what: &str) {
    let missing = || {
        roster
            .precincts()
            .filter(|unit| other.unit(&unit.id).is_none())
    };
    let named: Vec<String> = missing()
        .take(NAMED)
        .map(|unit| format!("{} (`{}`)", unit.name, unit.id))
        .collect();
    match missing().count() {
        0 => {}
        1..=NAMED => warn(&format!("{what}: {}", named.join(", "))),
        all => warn(&format!(
            "{what}: {all} precincts, such as {}",
            named.join(", ")
        )),
    }
}

/// The failure for precincts that give no roster, with the options that help if names repeat.
fn no_roster(
    file: &Path,
    attempt: &Attempt<'_>,
    columns: &Columns,
    precincts: &[Precinct],
    problems: &[Problem],
) -> Failure {
    let failure = if problems.len() > NAMED && columns.repeats_too_often(attempt.table) {
        wrong_key(attempt.table, columns, problems)
    } else {
        wrong_lines(file, problems)
    };
    match attempt.advice(columns, precincts) {
        Some(advice) => failure.now(advice),
        None => failure,
    }
}

fn wrong_lines(file: &Path, problems: &[Problem]) -> Failure {
    unusable(file, problems, "nothing was written").now(
        "correct the list and run the command again; if a column was guessed wrongly, name the right one with --column",
    )
}

fn wrong_key(table: &Table, columns: &Columns, problems: &[Problem]) -> Failure {
    let (key, repeats) = (columns.key(), columns.repeats(table));
    Failure::new(Exit::Usage, format!("{repeats} lines repeat the county and {key} of another line; nothing was written"))
        .why_each(problems.first())
        .why(known_columns(table))
        .now("name the columns that tell precincts apart, such as --column county=Town --column id=Ward+Precinct")
}

/// Telephone numbers are private, so they are in no roster and need another command.
fn mention_telephones(output: Output, file: &Path, table: &Table) {
    let mut words = table.header().iter().flat_map(|name| text::words(name));
    if words.any(|word| word.ends_with("phone") || word == "telefono") {
        output.say(&format!(
            "telephone numbers are not imported; once the nodes run, load the chairs' numbers with `tally headquarters \
             chairs {} --key REGISTRAR.key`",
            client_core::shell::path(file)
        ));
    }
}

//! `tally election import`: makes roster, rules and staff list from a party's list of precincts. `election/import`
//! parses the list; this module handles files and questions.

mod candidates;
mod questions;
mod written;

use std::path::{Path, PathBuf};

use caucus::{LocalTime, Telephone};
use ceremony::import::{self, Choice, ColumnKind, Columns, Night, Problem};
use ceremony::size;
use clap::Args;
use release::Table;

pub(crate) use self::written::ImportResult;
use crate::cli::shared::guessed_columns::{GuessedColumns, unusable};
use crate::cli::shared::wrong_file::ExpectedFileKind;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, args, files, names, output};

/// The election has no name and no vouchers yet, so its size is checked with the defaults of `tally election new`.
const USUAL_NAME: &str = "caucus-desk";
const USUAL_VOUCHERS: u8 = 3;

/// Make the roster, rules and staff list from a party's list of precincts.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a CSV file saved from any spreadsheet, with a row for each precinct. Its columns may have
any names and order: the command guesses their meaning, shows the guess, and asks. --column
corrects it. Use one of these words for WHAT:

  name             the precinct's name
  id               its code, if it has one; without it ids are made from the names
  county           its county; without it there is one county
  voters           how many people may vote there, if that is known
  delegates        how many delegates it elects, where delegates are elected
  state-delegates  how many delegates its county sends to the state convention
  convention       how many delegates its county's convention has [default: those that its precincts elect]
  district         its congressional district

Use `--column voters=` if no column has it. Rows that are sums of others are skipped and listed.

Examples:
  tally election import precincts.csv
  tally election import precincts.csv --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park' --yes
  tally election import precincts.csv --night iowa-2020 --candidates candidates.txt --column 'id=Precinct No.'")]
pub(crate) struct ImportPrecincts {
    /// The list of precincts.
    list: PathBuf,
    /// The folder to write to; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR", default_value = "caucus")]
    out: PathBuf,
    #[command(flatten)]
    options: ListOptions,
}

// How a list of precincts becomes an election. A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Args)]
pub(crate) struct ListOptions {
    /// What the precincts report. The command asks if it is missing.
    #[arg(long, value_name = "KIND", value_parser = questions::night_parser())]
    night: Option<Night>,
    /// A candidate; repeat it for each. The command asks if there is none.
    #[arg(long = "candidate", value_name = "NAME")]
    candidates: Vec<String>,
    /// A file with the candidates: a name on each line, or a table with a column `candidate`.
    #[arg(
        long = "candidates",
        value_name = "FILE",
        conflicts_with = "candidates"
    )]
    candidates_file: Option<PathBuf>,
    /// The telephone number of headquarters for chairs. The command asks if it is missing.
    #[arg(long, value_name = "NUMBER", value_parser = args::telephone)]
    telephone: Option<Telephone>,
    /// When the results page expects its first results: `2028-01-31T20:30-06:00`.
    #[arg(long, value_name = "TIME", value_parser = args::local_time)]
    first_results: Option<LocalTime>,
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = Choice::parse)]
    columns: Vec<Choice>,
    /// Accept the guessed columns without a question.
    #[arg(long)]
    pub(crate) yes: bool,
}

/// What an import chooses where no option decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Defaults {
    /// Nothing beyond the options, so that a script keeps getting the same files.
    Released,
    /// What a real night needs.
    Recommended,
}

impl ImportPrecincts {
    pub(crate) fn run(self, output: Output) -> Outcome {
        let folder = files::Room::at(&self.out)?;
        let defaults = if self.options.yes {
            Defaults::Released
        } else {
            Defaults::Recommended
        };
        let made = self.options.read(&self.list, defaults, output)?;
        made.write(&self.out).inspect_err(|_| folder.clear())?;
        made.tell(output, &self.out)
    }
}

impl ListOptions {
    /// Whether no option but `--yes` was given.
    pub(crate) fn is_empty(&self) -> bool {
        self.night.is_none()
            && self.candidates.is_empty()
            && self.candidates_file.is_none()
            && self.telephone.is_none()
            && self.first_results.is_none()
            && self.columns.is_empty()
    }

    /// Reads the list and asks for what the options leave open. Writes no file.
    pub(crate) fn read(
        &self,
        file: &Path,
        _defaults: Defaults,
        output: Output,
    ) -> Outcome<ImportResult> {
        let night = match self.night {
            Some(night) => night,
            None => questions::night(output)?,
        };
        let table = self.table(file)?;
        let columns = self.columns(file, &table, night)?;
        let guess = GuessedColumns::of(&table, &columns, night.columns());
        if self.yes || output.can_ask() {
            guess.show(output);
        }
        let list = import::list(&table, &columns, night, names::printed)
            .map_err(|problems| Self::unusable(file, &problems))?;
        let roster = import::roster(&list.precincts, night)
            .map_err(|problems| Self::unusable(file, &problems))?;
        // Checks the names as `tally election new` will.
        names::roster(&roster.to_string())
            .or_fail(Exit::Usage, "cannot make a roster from this list")?;
        size::check_units(&roster, USUAL_NAME, USUAL_VOUCHERS)
            .or_fail(Exit::Usage, "the list is too long for one election")?;
        questions::summary(output, &list, &roster, night);
        if !self.yes {
            guess.confirm(output)?;
        }
        let names = candidates::names(output, &self.candidates, self.candidates_file.as_deref())?;
        let wrong = |why| Failure::new(Exit::Usage, "cannot make a rule file").why(why);
        let rules = import::groups(&names)
            .and_then(|groups| night.rules(groups))
            .map_err(wrong)?;
        names::rules(&rules.to_string()).map_err(|error| wrong(error.what))?;
        let telephone = match &self.telephone {
            None if !self.yes => questions::telephone(output)?,
            telephone => telephone.clone(),
        };
        let rules = match telephone {
            Some(telephone) => rules.with_telephone(telephone),
            None => rules,
        };
        let rules = match &self.first_results {
            Some(time) => rules.with_first_results(time.clone()),
            None => rules,
        };
        Ok(ImportResult {
            night,
            list,
            roster,
            rules,
        })
    }

    fn table(&self, file: &Path) -> Outcome<Table> {
        let is_known =
            |cell: &str| Columns::is_known(ColumnKind::OF_PRECINCTS, cell, &self.columns);
        // Without this check a roster would pass for a list with one column.
        ExpectedFileKind::Precincts.check(file)?;
        let table = Table::read_any(file, is_known)
            .or_fail(Exit::Usage, "the list of precincts cannot be read")?;
        if let Some(skipped) = &table.skipped {
            output::warn(&skipped.to_string());
        }
        Ok(table)
    }

    fn columns(&self, file: &Path, table: &Table, night: Night) -> Outcome<Columns> {
        if table.header().is_empty() {
            let what = format!("`{}` is empty", file.display());
            return Err(Failure::new(Exit::Usage, what)
                .now("save the spreadsheet with the precincts as `CSV UTF-8` again"));
        }
        let wrong = |what: &str, now: &str| {
            Failure::new(Exit::Usage, what)
                .why(format!("its columns are {}", table.header().join(", ")))
                .now(format!(
                    "{now}; `tally election import --help` lists every WHAT"
                ))
        };
        let columns = Columns::guess(table.header(), night, &self.columns)
            .map_err(|what| wrong(&what, "correct --column WHAT=HEADER or leave it out"))?;
        match columns.missing(night) {
            Some(what) => Err(wrong(
                what,
                "add the column to the list, or name it with --column WHAT=HEADER",
            )),
            None => Ok(columns),
        }
    }

    fn unusable(file: &Path, problems: &[Problem]) -> Failure {
        unusable(file, problems, "nothing was written").now(
            "correct the list and run the command again; if a column was guessed wrongly, name the right one with --column",
        )
    }
}

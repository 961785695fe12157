//! Reads a file with the chairs' telephone numbers and the times at which their caucuses end.

use std::path::Path;

use caucus::Roster;
use cluster_client::{CliError, CliResult};
use files::text::joined;
use headquarters::ListedChair;
use jiff::Timestamp;
use spreadsheet::Table;

use crate::Warn;
use crate::election::{self, ColumnChoice, ColumnKind, Columns, EndTimeReader, ParsedChairs};
use crate::table::{
    GuessedColumns, describe_columns, describe_lines, problems_error, read_list,
    with_tabs_as_counties,
};

#[derive(Debug)]
pub struct ChairFile<'f> {
    file: &'f Path,
    table: Table,
    columns: Columns,
}

impl<'f> ChairFile<'f> {
    /// Guesses the columns that are not `overrides`.
    pub fn open(
        file: &'f Path,
        tab: Option<&str>,
        overrides: &[ColumnChoice],
        warn: Warn,
    ) -> CliResult<Self> {
        let kinds = ColumnKind::OF_CHAIRS;
        let table = read_list(file, tab, ("chairs", kinds), overrides, warn)?;
        let column_error = |what: &str| {
            CliError::usage(what)
                .why(describe_columns(&table))
                .advise("name the column with --column WHAT=HEADER; `tally headquarters chairs --help` lists every WHAT")
        };
        let choices = with_tabs_as_counties(&table, tab, overrides);
        let columns =
            Columns::guess_among(kinds, &table, &choices).map_err(|it| column_error(&it))?;
        let has_column = |kind| columns.index_of(kind).is_some();
        if !has_column(columns.key_kind()) {
            let what = "no column looks like the names of the precincts";
            return Err(column_error(what));
        }
        if !has_column(ColumnKind::Phone) {
            return Err(column_error("no column looks like telephone numbers"));
        }
        Ok(Self {
            file,
            table,
            columns,
        })
    }

    pub fn guessed_columns(&self) -> GuessedColumns {
        GuessedColumns::new(&self.table, &self.columns, ColumnKind::OF_CHAIRS)
    }

    /// Reads the chairs. A list without people is refused, unless it is meant to `may_remove` them.
    pub fn read(
        &self,
        roster: &Roster,
        time_reader: &EndTimeReader,
        may_remove: bool,
        warn: Warn,
    ) -> CliResult<Vec<ListedChair>> {
        let parsed = election::read_chairs(&self.table, &self.columns, roster, time_reader)
            .map_err(|problems| {
                problems_error(self.file, &problems, "nothing was loaded")
                    .advise("correct the list and run the command again")
            })?;
        warn_of_skipped(&parsed, warn);
        let chairs = parsed.chairs;
        if chairs.is_empty() || !may_remove && chairs.iter().all(|chair| chair.people.is_empty()) {
            let file = self.file.display();
            let what = format!("`{file}` has no people; nothing was loaded");
            return Err(CliError::usage(what).advise(
                "fill in names and telephone numbers; to remove the chairs of the listed precincts, give --remove",
            ));
        }
        if chairs.iter().filter_map(end_time).max() > Some(time_reader.closes) {
            let closes = time_reader.format_time(time_reader.closes);
            warn(&format!(
                "caucuses end after this rehearsal closes at {closes}; their chairs will not appear as late"
            ));
        }
        Ok(chairs)
    }
}

fn warn_of_skipped(parsed: &ParsedChairs, warn: Warn) {
    if !parsed.left_out_lines.is_empty() {
        warn(&format!(
            "lines left out as headings or notes: {}; if one is a precinct, write its name or id as on its cards",
            joined(&parsed.left_out_lines, ", ")
        ));
    }
    if !parsed.without_phone.is_empty() {
        warn(&format!(
            "people without a telephone number are left out, so operators cannot call them: {}; load the list again when you \
             have their numbers",
            describe_lines(&parsed.without_phone)
        ));
    }
}

fn end_time(chair: &ListedChair) -> Option<Timestamp> {
    Timestamp::from_millisecond(i64::try_from(chair.ends?).ok()?).ok()
}

/// The earliest and the latest end, as they were understood.
pub fn describe_end_times(chairs: &[ListedChair], time_reader: &EndTimeReader) -> Option<String> {
    let end_times = || chairs.iter().filter_map(end_time);
    let earliest = end_times().min()?;
    let latest = end_times().max()?;
    let first = time_reader.format_time(earliest);
    Some(if earliest == latest {
        format!("at {first}")
    } else {
        format!("from {first} to {}", time_reader.format_time(latest))
    })
}

//! Reads a file with the chairs' telephone numbers and the times at which their caucuses end.

use std::path::Path;

use caucus::Roster;
use headquarters::ListedChair;
use jiff::Timestamp;
use spreadsheet::Table;

use crate::Warn;
use crate::election::{self, ColumnChoice, ColumnKind, Columns, EndTimeReader, ParsedChairs};
use crate::error::{ListError, Result};
use crate::table::{
    GuessedColumns, describe_columns, named_lines, problems_error, read_list, with_tabs_as_counties,
};

/// A list of chairs whose columns are guessed.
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
    ) -> Result<Self> {
        let kinds = ColumnKind::OF_CHAIRS;
        let table = read_list(file, tab, ("chairs", kinds), overrides, warn)?;
        let column_error = |what: &str| {
            ListError::new(what)
                .why([describe_columns(&table)])
                .advise("name the column with --column WHAT=HEADER; `tally headquarters chairs --help` lists every WHAT")
        };
        let choices = with_tabs_as_counties(&table, tab, overrides);
        let columns =
            Columns::guess_among(kinds, &table, &choices).map_err(|it| column_error(&it))?;
        let has_column = |kind| columns.index_of(kind).is_some();
        if !has_column(ColumnKind::Name) && !has_column(ColumnKind::Id) {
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

    /// The guess, for a person to confirm.
    pub fn guessed_columns(&self) -> GuessedColumns {
        GuessedColumns::new(&self.table, &self.columns, ColumnKind::OF_CHAIRS)
    }

    /// Reads the chairs. A list without people is refused, unless it is meant to `remove` them.
    pub fn read(
        &self,
        roster: &Roster,
        clock: &EndTimeReader,
        remove: bool,
        warn: Warn,
    ) -> Result<Vec<ListedChair>> {
        let reading = election::read_chairs(&self.table, &self.columns, roster, clock).map_err(
            |problems| {
                problems_error(self.file, &problems, "nothing was loaded")
                    .advise("correct the list and run the command again")
            },
        )?;
        warn_of_skipped(&reading, warn);
        let chairs = reading.chairs;
        if chairs.is_empty() || !remove && chairs.iter().all(|chair| chair.people.is_empty()) {
            let file = self.file.display();
            let what = format!("`{file}` has no people; nothing was loaded");
            return Err(ListError::new(what).advise(
                "fill in names and telephone numbers; to remove the chairs of the listed precincts, give --remove",
            ));
        }
        warn_of_late_ends(&chairs, clock, warn);
        Ok(chairs)
    }
}

fn warn_of_skipped(reading: &ParsedChairs, warn: Warn) {
    if !reading.left_out.is_empty() {
        let lines: Vec<String> = reading.left_out.iter().map(u64::to_string).collect();
        warn(&format!(
            "lines left out as headings or notes: {}; if one is a precinct, write its name or id as on its cards",
            lines.join(", ")
        ));
    }
    if !reading.without_number.is_empty() {
        warn(&format!(
            "people without a telephone number are left out, so operators cannot call them: {}; load the list again when you \
             have their numbers",
            named_lines(&reading.without_number)
        ));
    }
}

fn warn_of_late_ends(chairs: &[ListedChair], clock: &EndTimeReader, warn: Warn) {
    let mut end_times = chairs.iter().filter_map(end_time);
    if end_times.any(|end| end > clock.closes) {
        let closes = clock.format_time(clock.closes);
        warn(&format!(
            "caucuses end after this rehearsal closes at {closes}; their chairs will not appear as late"
        ));
    }
}

fn end_time(chair: &ListedChair) -> Option<Timestamp> {
    Timestamp::from_millisecond(i64::try_from(chair.ends?).ok()?).ok()
}

/// The earliest and the latest end, as they were understood.
pub fn describe_end_times(chairs: &[ListedChair], clock: &EndTimeReader) -> Option<String> {
    let end_times = || chairs.iter().filter_map(end_time);
    let earliest = end_times().min()?;
    let latest = end_times().max()?;
    Some(if earliest == latest {
        format!("at {}", clock.format_time(earliest))
    } else {
        format!(
            "from {} to {}",
            clock.format_time(earliest),
            clock.format_time(latest)
        )
    })
}

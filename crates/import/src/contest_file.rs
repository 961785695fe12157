//! Reads the file of `--contests`, and gives the precincts their sheets.

use std::path::Path;

use cluster_client::{CliError, CliResult};
use spreadsheet::Table;

use crate::Warn;
use crate::election::{
    self, ColumnChoice, ColumnKind, Columns, Contest, ContestAssignment, ContestColumns,
    ContestsBySheet, Precinct, Problem, SheetProblems,
};
use crate::table::{check_table, has_several_tabs, problems_error};

pub type ContestsAndSheets = (Vec<Contest>, ContestsBySheet);

#[derive(Debug)]
pub struct ContestFile<'f> {
    file: &'f Path,
    /// In the order of the paper.
    pub contests: Vec<Contest>,
}

impl<'f> ContestFile<'f> {
    /// Reads a table with a row for each candidate.
    pub fn read(file: &'f Path, tab: Option<&str>, warn: Warn) -> CliResult<Self> {
        let opened = Table::read_any(file, tab, ContestColumns::header_match);
        let is_ambiguous = opened.as_ref().is_err_and(has_several_tabs);
        let table = check_table(opened, file, "contests", warn).map_err(|failure| {
            if is_ambiguous {
                // --sheet chooses the sheet with the precincts.
                return failure.advise("save the sheet with the contests as a file of its own");
            }
            failure
        })?;
        let columns = ContestColumns::find(&table).map_err(|what| {
            CliError::usage(format!("in `{}`, {what}", file.display())).advise(
                "write `Contest` and `Candidate` above the columns, and give each candidate a row; if all run for one office, give the file with --candidates instead",
            )
        })?;
        let contests = election::contests(&table, &columns)
            .map_err(|problems| lines_error(file, &problems))?;
        let unused_columns = columns.unused_column_names(&table);
        if !unused_columns.is_empty() {
            let file = file.display();
            warn(&format!(
                "`{file}`: these columns are not used: {unused_columns}"
            ));
        }
        let doubts = columns.doubts(&table, &contests);
        if let Some(doubt) = doubts.seats_doubt {
            return Err(CliError::usage("the number of seats is not clear; nothing was written")
                .why(doubt)
                .advise("write how many people each contest elects into a column `seats`, also if it is 1"));
        }
        for warning in doubts.warnings {
            warn(&warning);
        }
        Ok(Self { file, contests })
    }

    /// Finds the columns of a list of precincts that mark contests. Refuses a further column that names contests.
    pub(crate) fn find_assignment(
        &self,
        table: &Table,
        columns: &mut Columns,
        overrides: &[ColumnChoice],
    ) -> CliResult<ContestAssignment> {
        let is_chosen = overrides.iter().any(|it| it.kind == ColumnKind::Contests);
        if is_chosen && columns.index_of(ColumnKind::Contests).is_none() {
            return Ok(ContestAssignment::default());
        }
        let assignment = ContestAssignment::find(table, columns, &self.contests);
        let missed_column = election::overlooked_contest_column(table, columns, &self.contests);
        let Some(column) = missed_column.filter(|_| !is_chosen) else {
            return Ok(assignment);
        };
        let what = format!(
            "the column `{column}` seems to say which contests a precinct has; nothing was written"
        );
        Err(CliError::usage(what).advise(format!(
            "if its cells name contests, give --column 'contests={column}'; join several columns with `+`\n\
             if it is one contest's column, write only `x` or `yes` where a precinct has that contest\n\
             otherwise list each precinct's contests in one column `contests`, and give --column contests=contests\n\
             if every precinct has every contest, give --column contests="
        )))
    }

    pub(crate) fn assign_sheets(
        &self,
        list_file: &Path,
        precincts: &mut [Precinct],
        columns: &Columns,
        assignment: &ContestAssignment,
    ) -> CliResult<ContestsAndSheets> {
        let mut contests = self.contests.clone();
        match election::assign_sheets(precincts, columns, assignment, &mut contests) {
            Ok(sheets) => Ok((contests, sheets)),
            Err(SheetProblems::OfPrecincts(problems)) => Err(lines_error(list_file, &problems)),
            Err(SheetProblems::OfContests(problems)) => Err(lines_error(self.file, &problems)),
        }
    }
}

/// The names of the sheets with the precincts and with the contests, if a workbook has both.
pub fn find_list_tabs(workbook: &Path) -> Option<[String; 2]> {
    let precinct_likeness = |cell: &str| Columns::header_match(ColumnKind::OF_PRECINCTS, cell, &[]);
    let precincts = Table::read_any(workbook, None, precinct_likeness).ok()?;
    let precincts = precincts.tab_name()?.to_owned();
    let contests = Table::read_any(workbook, None, ContestColumns::header_match).ok()?;
    ContestColumns::find(&contests).ok()?;
    let contests = contests.tab_name().filter(|it| *it != precincts)?;
    Some([precincts, contests.to_owned()])
}

/// Warns if every voter gets the contests of two districts.
pub fn warn_of_unassigned_districts(contests: &[Contest], sheets: &ContestsBySheet, warn: Warn) {
    if let Some([one, other]) = election::unassigned_districts(contests, sheets) {
        warn(&format!(
            "every voter gets both `{one}` and `{other}`; if that is wrong, give the list of precincts a column with each \
             precinct's district, named like the office, or a column `contests`"
        ));
    }
}

fn lines_error(file: &Path, problems: &[Problem]) -> CliError {
    problems_error(file, problems, "nothing was written")
        .advise("correct the file and run the command again")
}

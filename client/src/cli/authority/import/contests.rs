//! Reads the file of `--contests`, and gives the precincts their sheets.

use std::path::Path;

use lists::import::{
    self, Columns, Contest, ContestColumns, ContestMarks, List, Problem, SheetProblems, Sheets,
};
use spreadsheet::{Table, TableError, WorkbookError};

use crate::cli::shared::guessed_columns::{checked_list, unusable};
use crate::cli::shared::{Exit, Failure, Outcome, names, warn};

/// The contests and their sheets.
pub(super) type Assigned = (Vec<Contest>, Sheets);

/// The contests, and the file that lists them.
pub(super) struct ContestFile<'f> {
    file: &'f Path,
    pub(super) contests: Vec<Contest>,
}

impl<'f> ContestFile<'f> {
    pub(super) fn read(file: &'f Path) -> Outcome<Self> {
        let read = Table::read_any(file, None, ContestColumns::likeness);
        let has_several = matches!(
            read,
            Err(TableError::Workbook {
                source: WorkbookError::SeveralSheets(_),
                ..
            })
        );
        let table = checked_list(read, file, "contests").map_err(|failure| {
            if has_several {
                // --sheet chooses the sheet with the precincts.
                failure.now("save the sheet with the contests as a file of its own")
            } else {
                failure
            }
        })?;
        let columns = ContestColumns::find(&table).map_err(|what| {
            Failure::new(Exit::Usage, format!("in `{}`, {what}", file.display())).now(
                "write `Contest` and `Candidate` above the columns, and give each candidate a row",
            )
        })?;
        let contests = import::contests(&table, &columns, names::fault)
            .map_err(|problems| wrong_lines(file, &problems))?;
        let unused = columns.unused(&table);
        if !unused.is_empty() {
            let (file, unused) = (file.display(), unused.join(", "));
            warn(&format!("`{file}`: these columns are not used: {unused}"));
        }
        columns
            .doubts(&table, &contests)
            .iter()
            .for_each(|doubt| warn(doubt));
        Ok(Self { file, contests })
    }

    /// Refuses a list with a further column that names contests.
    pub(super) fn check_columns(&self, table: &Table, columns: &Columns) -> Outcome<()> {
        let Some(column) = import::overlooked_contests(table, columns, &self.contests) else {
            return Ok(());
        };
        let what = format!(
            "the column `{column}` seems to say which contests a precinct has; nothing was written"
        );
        Err(Failure::new(Exit::Usage, what).now(format!(
            "if its cells name contests, give --column 'contests={column}'; join several columns with `+`\n\
             if it is one contest's column, write only `x` or `yes` where a precinct has that contest\n\
             otherwise list each precinct's contests in one column `contests`, and give --column contests=contests\n\
             if every precinct has every contest, give --column contests="
        )))
    }

    pub(super) fn assign_sheets(
        &self,
        list_file: &Path,
        list: &mut List,
        columns: &Columns,
        marks: &ContestMarks,
    ) -> Outcome<Assigned> {
        let mut contests = self.contests.clone();
        let sheets =
            import::assign_split_sheets(&mut list.precincts, columns, marks, &mut contests);
        sheets
            .map(|sheets| (contests, sheets))
            .map_err(|problems| match problems {
                SheetProblems::OfPrecincts(problems) => wrong_lines(list_file, &problems),
                SheetProblems::OfContests(problems) => wrong_lines(self.file, &problems),
            })
    }
}

pub(super) fn warn_of_unassigned(contests: &[Contest], sheets: &Sheets) {
    if let Some([one, other]) = import::unassigned_districts(contests, sheets) {
        warn(&format!(
            "every voter gets both `{one}` and `{other}`; if that is wrong, give the list of precincts a column with each \
             precinct's district, named like the office, or a column `contests`"
        ));
    }
}

fn wrong_lines(file: &Path, problems: &[Problem]) -> Failure {
    unusable(file, problems, "nothing was written")
        .now("correct the file and run the command again")
}

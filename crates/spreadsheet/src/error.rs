//! Errors in tables: the place, the fault and its remedy.

use std::io;

use caucus::{GroupId, MAX_WRITTEN_COUNT};
use files::printable;
use files::text::{NotText, is_digits};

#[derive(Debug, thiserror::Error)]
pub enum TableError {
    #[error("read `{path}`; check that it exists and that you may read it")]
    Unreadable { path: String, source: io::Error },
    #[error("read `{path}`")]
    NotText { path: String, source: NotText },
    #[error("read `{path}`")]
    TooLarge { path: String, source: ExceededLimit },
    #[error("read `{path}`")]
    Workbook { path: String, source: WorkbookError },
    /// A file of votes has several offices, or lacks the chosen one.
    #[error("`{path}` has votes for {offices}; choose one of them with --office")]
    OfficeNotChosen { path: String, offices: String },
    #[error(
        "`{folder}` contains no snapshots; their names begin with the release's number and end in .csv"
    )]
    NoSnapshot { folder: String },
    #[error("cannot create an election from these files: {what}")]
    InvalidElection { what: String },
    #[error("{}; {}", printable::line(&format!("{place}: {field_fault}")), .field_fault.advice())]
    Field {
        /// The file, the line and perhaps the column, in words.
        place: String,
        field_fault: FieldError,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WorkbookError {
    #[error(
        "the file is damaged, has a password, or is no .xlsx, .xls or .ods workbook; open it and save the sheet as `CSV UTF-8`"
    )]
    Damaged,
    #[error(transparent)]
    TooLarge(#[from] ExceededLimit),
    /// No visible sheet has a value.
    #[error("the workbook is empty; check that it is the right file")]
    Empty,
    /// These sheets fit equally well.
    #[error(
        "the table may be in any of the sheets {0}; if they are parts of one table, copy them into one sheet"
    )]
    SeveralSheets(String),
    #[error("no sheet with values has that name; choose one of {0}")]
    NoSuchSheet(String),
    #[error(
        "the sheets cannot be joined, because none has a row of known column names; write names such as `Precinct` above the columns of each"
    )]
    NoColumnNames,
}

/// The limit that a table is above, with the most that is allowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ExceededLimit {
    #[error(
        "the file has more than {0} rows; delete empty rows and those of other elections, or split the file"
    )]
    Rows(usize),
    #[error(
        "a row has more than {0} columns; check that it is the right file, and keep only the columns that you need"
    )]
    Columns(usize),
    /// The cells of a file, with the empty ones between its values.
    #[error(
        "the file has more than {0} cells, counting empty ones; copy only the rows and columns that you need into a new file"
    )]
    Cells(usize),
    #[error(
        "the file is or unpacks to more than {0} MiB; copy only the rows and columns that you need, and save them as `CSV UTF-8`"
    )]
    Mebibytes(usize),
    #[error("the workbook has more than {0} sheets; copy the table alone into a new workbook")]
    Sheets(usize),
}

/// The libraries' messages name parts of the format, which helps no user.
pub(crate) fn damaged(_: impl std::error::Error) -> WorkbookError {
    WorkbookError::Damaged
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FieldError {
    #[error("the header lacks this column")]
    NoColumn,
    #[error("the header has this column twice")]
    ColumnTwice,
    #[error("the row ends before this column")]
    RowTooShort,
    #[error("the row has more fields than the header")]
    RowTooLong,
    #[error("`{0}` is negative")]
    Negative(String),
    #[error("`{0}` is too large; a count is at most {max}", max = MAX_WRITTEN_COUNT)]
    TooLarge(String),
    /// A count that is not a whole number in plain digits.
    #[error("`{0}` is not a count")]
    NotACount(String),
    /// A number such as `1.23E+05`, which a spreadsheet writes for 123456 in a narrow column.
    #[error("`{0}` may have lost digits")]
    Exponent(String),
    /// Equivalents that are not a decimal number with at most four places.
    #[error("`{0}` is not a decimal number")]
    NotADecimal(String),
    /// A count of more people than the unit's attendance in the same row.
    #[error("{count} people, but only {attendees} signed in")]
    AboveAttendance { count: u64, attendees: u64 },
    #[error("`{row_value}`, but `{before}` in the precinct's first row")]
    AttendanceDiffers { row_value: String, before: String },
    #[error("the row names no precinct")]
    NoUnit,
    #[error("precinct `{0}` is not listed")]
    UnknownUnit(String),
    /// `precincts.csv` lists the unit with another county or code. The figures may belong to
    /// another unit.
    #[error("`{row_value}`, but this precinct is listed as `{listed}`")]
    ListingDiffers { row_value: String, listed: String },
    #[error("`{0}` is not a candidate of the rules")]
    UnknownGroup(String),
    #[error("the precinct has `{0}` twice")]
    GroupTwice(String),
    #[error("the precinct's rows end without `{0}`")]
    GroupMissing(GroupId),
    #[error("`{0}` is not a kind of precinct")]
    UnknownKind(String),
    #[error("`{0}` is not known")]
    UnknownPlace(String),
    #[error("`{0}` is already in an earlier row")]
    DuplicateId(String),
    /// Text that cannot be an id: letters, digits, `.`, `_` and `-`.
    #[error("`{0}` cannot be an id")]
    NotAnId(String),
    /// A name that is empty, too long or contains an invisible character.
    #[error("`{0}` cannot be a name")]
    NotAName(String),
    #[error("`{0}` is not a possible number of delegates")]
    NotDelegates(String),
    #[error("`{0}` is not the id of a contest")]
    NotAContest(String),
    #[error("this precinct does not have the contest `{0}`")]
    NotOnSheet(String),
    #[error("`{0}` is not a time in February 2020")]
    NotATimestamp(String),
}

impl FieldError {
    pub fn advice(&self) -> &'static str {
        match self {
            Self::NoColumn => "add the column, or rename the column that has its values",
            Self::ColumnTwice => "keep one column of this name",
            Self::RowTooShort => "write every column of the header, zeros included",
            Self::RowTooLong => {
                "put fields that contain a comma into double quotes, and give every column a name"
            }
            Self::Negative(_) | Self::NotACount(_) => {
                "write the count from the sheet in plain digits"
            }
            Self::Exponent(_) => {
                "spreadsheets round such numbers; make the column wider or its format `Number`, and \
                 save the file again"
            }
            Self::TooLarge(_) => "compare it with the sheet; it may have a digit too many",
            Self::NotADecimal(_) => "write digits, a point and at most four decimals",
            Self::AboveAttendance { .. } => "compare the count and the attendance with the sheet",
            Self::AttendanceDiffers { .. } => "write one attendance in all rows of the precinct",
            Self::NoUnit => "delete the row if it is a total or a note",
            Self::UnknownUnit(_) => {
                "compare it with precincts.csv; to read another folder, use --roster"
            }
            Self::ListingDiffers { .. } => {
                "these may be the figures of another precinct, or a spreadsheet has turned the code into a date; \
                 compare the row with precincts.csv"
            }
            Self::UnknownGroup(_) => "write one of the candidates of the rules",
            Self::GroupTwice(_) => "keep the correct row",
            Self::GroupMissing(_) => "write a row for every candidate of the rules, zeros included",
            Self::UnknownKind(_) => "write precinct, satellite_in_state or satellite_out_of_state",
            Self::UnknownPlace(_) => "compare it with counties.csv and the pools of the rules",
            Self::DuplicateId(_) => "every id can appear only once; keep the correct row",
            Self::NotAnId(_) => "write at most 64 letters, digits, `.`, `_` or `-`",
            Self::NotAName(_) => "write 1 to 120 characters, none of them invisible",
            Self::NotDelegates(_) => "compare the number with the list of delegates",
            Self::NotAContest(_) => {
                "write the id from contests.csv: at most 16 lower-case letters, digits or `-`"
            }
            Self::NotOnSheet(_) => "compare it with the column `contests` of precincts.csv",
            Self::NotATimestamp(_) => "write it as 2020-02-04T21:00:25",
        }
    }
}

pub fn has_exponent(text: &str) -> bool {
    let (number, exponent) = text.split_once(['e', 'E']).unwrap_or_default();
    is_digits(&number.replacen(['.', ','], "", 1))
        && is_digits(exponent.trim_start_matches(['+', '-']))
}

//! Opens a list as a table, and describes its columns and the lines that cannot be used.

use std::path::Path;

use caucus::count_with_noun;
use cluster_client::{CliError, CliResult};
use files::text::joined;
use spreadsheet::{Table, TableError, WorkbookError};

use crate::Warn;
use crate::election::{ColumnChoice, ColumnKind, Columns, NamedLine, Problem};

/// Reads a list of `what` with columns of these kinds, and warns of what was left out.
pub fn read_list(
    file: &Path,
    tab: Option<&str>,
    (contents, kinds): (&str, &[ColumnKind]),
    overrides: &[ColumnChoice],
    warn: Warn,
) -> CliResult<Table> {
    let opened = Table::read_any(file, tab, |cell| {
        Columns::header_match(kinds, cell, overrides)
    });
    check_table(opened, file, contents, warn)
}

/// Explains why a list of `contents` could not be read, or warns of what was left out.
pub fn check_table(
    opened: Result<Table, TableError>,
    file: &Path,
    contents: &str,
    warn: Warn,
) -> CliResult<Table> {
    let table = opened.map_err(|error| {
        let failure =
            CliError::usage(format!("the list of {contents} cannot be read")).caused_by(&error);
        if has_several_tabs(&error) {
            return failure.advise(
                "to read them as one list, such as a sheet for each county, give --sheet all; to read one of them, give --sheet NAME",
            );
        }
        failure
    })?;
    table.warnings().for_each(|warning| warn(&warning));
    if table.header().is_empty() {
        let failure = CliError::usage(format!("`{}` is empty", file.display()));
        return Err(failure.advise(format!("save the spreadsheet with the {contents} again")));
    }
    Ok(table)
}

pub(crate) const fn has_several_tabs(error: &TableError) -> bool {
    matches!(
        error,
        TableError::Workbook {
            source: WorkbookError::SeveralSheets(_),
            ..
        }
    )
}

/// The columns that a person chose. With `--sheet all` the sheets are the counties, if no column has them.
pub(crate) fn with_tabs_as_counties(
    table: &Table,
    tab: Option<&str>,
    overrides: &[ColumnChoice],
) -> Vec<ColumnChoice> {
    let all_tabs = tab.filter(|tab| tab.eq_ignore_ascii_case("all"));
    let counties = all_tabs.and_then(|_| ColumnChoice::tabs_as_counties(table, overrides));
    overrides.iter().cloned().chain(counties).collect()
}

/// Says which columns `--column` can name. It shows no values, because they may be private.
pub(crate) fn describe_columns(table: &Table) -> String {
    let labels = filled_columns(table).map(|index| Columns::label(table, index));
    let names = joined(labels, ", ");
    if table.has_header() {
        return format!("its columns are {names}");
    }
    format!(
        "no row has names such as `County` or `Precinct`; HEADER is a name in your own first row or, if that row is \
         data, one of {names}"
    )
}

/// The indexes of the columns with a name or a value.
fn filled_columns(table: &Table) -> impl Iterator<Item = usize> {
    let columns = table.header().iter().enumerate();
    let columns_in_use =
        columns.filter(|(index, name)| !name.is_empty() || table.has_values(*index));
    columns_in_use.map(|(index, _)| index)
}

#[derive(Debug)]
pub struct GuessedColumns {
    /// The meaning, the column's name, and its value in the first row.
    pub found: Vec<[String; 3]>,
    pub unused_names: Vec<String>,
}

impl GuessedColumns {
    pub(crate) fn new(table: &Table, columns: &Columns, kinds: &[ColumnKind]) -> Self {
        let first_row = table.rows().next();
        let column_descriptions = kinds.iter().map(|kind| {
            let indexes = columns.indexes_of(*kind).iter();
            let names: Vec<String> = indexes.map(|index| Columns::label(table, *index)).collect();
            let cell = match first_row {
                _ if names.is_empty() => return [kind.to_string(), "-".to_owned(), String::new()],
                Some(_) if kind.is_private() => "(private)".to_owned(),
                Some(row) => columns.text(row, *kind),
                None => String::new(),
            };
            [kind.to_string(), names.join("+"), cell]
        });
        let unused_columns = filled_columns(table).filter(|index| !columns.uses(*index));
        Self {
            found: column_descriptions.collect(),
            unused_names: unused_columns.map(|it| Columns::label(table, it)).collect(),
        }
    }
}

const MAX_LISTED: usize = 8;

const MAX_QUOTED_CHARS: usize = 40;

/// Names every line by its number, and the first ones also by their text.
pub fn describe_lines(lines: &[NamedLine]) -> String {
    let label = |NamedLine { line, text }: &NamedLine| {
        let start: String = text.chars().take(MAX_QUOTED_CHARS).collect();
        let ellipsis = if start == *text { "" } else { "…" };
        format!("line {line} ({start}{ellipsis})")
    };
    let labels = lines.iter().take(MAX_LISTED).map(label);
    let line_numbers = lines.iter().skip(MAX_LISTED).map(|it| it.line.to_string());
    joined(labels.chain(line_numbers), ", ")
}

/// The error for a list with lines that cannot be used; `consequence` says what was not done.
pub(crate) fn problems_error(list: &Path, problems: &[Problem], consequence: &str) -> CliError {
    let count = problems.len();
    let list = list.display();
    let lines = count_with_noun(count, "line");
    let what = format!("`{list}` has {lines} that cannot be used; {consequence}");
    let omitted_text = (count > MAX_LISTED).then(|| format!("and {} more", count - MAX_LISTED));
    CliError::usage(what)
        .why_each(problems.iter().take(MAX_LISTED))
        .why_each(omitted_text)
}

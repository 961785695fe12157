//! Opens the spreadsheets of a plan, and explains their problems.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{ElectionRules, Roster, UnitId, Worksheet};
use drill::Player;
use import::comparison::{Headings, PLACE_KINDS};
use import::election::{ColumnKind, Columns};
use import::table::{check_table, read_list};
use rehearsal::plan_tables;
use spreadsheet::Table;

use crate::cli::shared::{Advise, CliError, CliResult, file_io, warn};

const MAX_PROBLEMS: usize = 10;

/// The people in a list of names and telephone numbers.
pub(super) fn read_players(file: &Path) -> CliResult<Vec<Player>> {
    let columns = plan_tables::PLAYER_COLUMNS;
    read_rows(file, "players", columns, plan_tables::read_players)
        .advise("write the headings `Name` and `Phone`, and a row for each player")
}

/// The precincts in a list with their ids, or with county and name.
pub(super) fn read_precincts(file: &Path, roster: &Roster) -> CliResult<BTreeSet<UnitId>> {
    let text = file_io::read_text(file).unwrap_or_default();
    if let Some(ids) = plan_tables::parse_bare_ids(&text, roster) {
        return Ok(ids);
    }
    let rows = read_rows(file, "precincts", PLACE_KINDS, |table, columns| {
        plan_tables::read_precincts(table, columns, roster)
    });
    let rows = rows.advise(
        "write one id on each line, or a table with the headings `County` and `Precinct`",
    )?;
    Ok(rows.into_iter().flatten().collect())
}

/// The sheets in a table of figures, which is read as by `tally compare`.
pub(super) fn read_sheets(
    file: &Path,
    rules: &ElectionRules,
    roster: &Roster,
) -> CliResult<BTreeMap<UnitId, Worksheet>> {
    let unusable = |why: String| {
        unusable(file)
            .why(why)
            .advise("fill in the table that `tally compare new.csv --template` writes")
    };
    let headings = Headings::of(rules);
    let table = check_table(headings.read_table(file, None, &[]), file, "figures", warn)?;
    let (sheets, problems) =
        plan_tables::read_true_sheets(&table, &headings, rules, roster).map_err(unusable)?;
    for problem in truncate_list(problems) {
        warn(&format!("`{}`: {problem}", file.display()));
    }
    if sheets.is_empty() {
        let why = "it has no figures of this election's precincts";
        return Err(unusable(why.to_owned()));
    }
    Ok(sheets)
}

/// Lets `parse_rows` give a result for each row. Fails if there is no row, or one has a problem.
fn read_rows<T>(
    file: &Path,
    what: &str,
    kinds: &[ColumnKind],
    parse_rows: impl FnOnce(&Table, &Columns) -> Vec<Result<T, String>>,
) -> CliResult<Vec<T>> {
    let table = read_list(file, None, (what, kinds), &[], warn)?;
    let columns =
        Columns::guess_among(kinds, &table, &[]).map_err(|why| unusable(file).why(why))?;
    let mut values = Vec::new();
    let mut problems = Vec::new();
    for (row, value) in table.rows().zip(parse_rows(&table, &columns)) {
        match value {
            Ok(value) => values.push(value),
            Err(why) => problems.push(format!("line {}: {why}", row.line())),
        }
    }
    match (values.is_empty(), problems.is_empty()) {
        (_, false) => Err(unusable(file).why_each(truncate_list(problems))),
        (true, true) => Err(unusable(file).why(format!("it lists no {what}"))),
        (false, true) => Ok(values),
    }
}

fn truncate_list(mut problems: Vec<String>) -> Vec<String> {
    let more = problems.len().saturating_sub(MAX_PROBLEMS);
    problems.truncate(MAX_PROBLEMS);
    problems.extend((more > 0).then(|| format!("and {more} more")));
    problems
}

fn unusable(file: &Path) -> CliError {
    let what = format!("`{}` cannot be used; no plan was made", file.display());
    CliError::usage(what)
}

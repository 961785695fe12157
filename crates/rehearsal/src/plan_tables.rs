//! Reads the tables of a plan: players, precincts to leave out, and true sheets.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{ElectionRules, Roster, UnitId, Worksheet};
use cluster_client::{Advise, CliError, CliResult, file_io};
use drill::Player;
use drill::sheets::complete_sheet;
use import::Warn;
use import::comparison::{ClaimedFigures, Headings, Layout, PLACE_KINDS};
use import::election::ColumnKind::{self, Chair, Name, Phone, Surname};
use import::election::{Columns, RowSubject, UnitFinder, phone_numbers};
use import::table::{check_table, read_list};
use spreadsheet::{Row, Table};

/// A name must fit on one line of a desk.
const MAX_NAME_LEN: usize = 40;

const MAX_PROBLEMS: usize = 10;

/// The people in a list of names and telephone numbers.
pub fn read_players(file: &Path, warn: Warn) -> CliResult<Vec<Player>> {
    let kinds = [Chair, Surname, Name, Phone];
    read_rows(file, "players", &kinds, warn, |table, columns| {
        let player = |row| player_in(table, columns, row);
        table.rows().map(player).collect()
    })
    .advise("write the headings `Name` and `Phone`, and a row for each player")
}

fn player_in(table: &Table, columns: &Columns, row: Row<'_>) -> Result<Player, String> {
    let phone = columns.text(row, Phone);
    let name_column = columns.index_of(Chair).or_else(|| columns.index_of(Name));
    let column =
        name_column.or_else(|| (0..table.header().len()).find(|column| !columns.uses(*column)));
    let first_name = column.map_or("", |column| row.cell(column));
    let name = format!("{first_name} {}", columns.text(row, Surname));
    let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
    if name.is_empty()
        || phone.is_empty()
        || name.chars().count() > MAX_NAME_LEN
        || name.contains(char::is_control)
    {
        return Err(format!(
            "a player needs a telephone number and a name of at most {MAX_NAME_LEN} letters"
        ));
    }
    Ok(Player {
        name,
        phone: phone_numbers(&phone)?.into_iter().next().unwrap_or(phone),
    })
}

/// The precincts in a list with their ids, or with county and name.
pub fn read_precincts(file: &Path, roster: &Roster, warn: Warn) -> CliResult<BTreeSet<UnitId>> {
    // Bare ids come first: in a table, an id such as `precinct-1` on the first line would be taken for a heading.
    let text = file_io::read_text(file).unwrap_or_default();
    let words = text.split_whitespace();
    let ids: Option<BTreeSet<_>> = words.map(|word| id_in(roster, word)).collect();
    if let Some(ids) = ids.filter(|ids| !ids.is_empty()) {
        return Ok(ids);
    }
    let rows = read_rows(file, "precincts", PLACE_KINDS, warn, |table, columns| {
        let mut finder = UnitFinder::new(table, columns, roster);
        let find = |row: Row<'_>| match finder.find(row) {
            _ if !table.has_header() => id_in(roster, row.cell(0))
                .map(Some)
                .ok_or_else(|| format!("`{}` is not the id of a precinct", row.cell(0))),
            RowSubject::Unit(unit) => Ok(Some(unit)),
            RowSubject::Sum => Ok(None),
            RowSubject::Unknown(why) => Err(why),
        };
        table.rows().map(find).collect()
    })
    .advise("write one id on each line, or a table with the headings `County` and `Precinct`")?;
    Ok(rows.into_iter().flatten().collect())
}

fn id_in(roster: &Roster, text: &str) -> Option<UnitId> {
    let id = UnitId::parse(text.trim()).ok();
    id.filter(|id| roster.unit(id).is_some())
}

/// The sheets in a table of figures, which is read as by `tally compare`.
pub fn read_sheets(
    file: &Path,
    rules: &ElectionRules,
    roster: &Roster,
    warn: Warn,
) -> CliResult<BTreeMap<UnitId, Worksheet>> {
    let unusable = |why: String| {
        unusable(file)
            .why(why)
            .advise("fill in the table that `tally compare new.csv --template` writes")
    };
    let headings = Headings::of(rules);
    let table = check_table(headings.read_table(file, None, &[]), file, "figures", warn)?;
    let layout = Layout::of(&table, &headings, rules, &[], None).map_err(unusable)?;
    let (counts, _) = ClaimedFigures::read(&layout, roster);
    let columns = layout.unread_columns().into_iter();
    let columns = columns.map(|name| format!("the column `{name}` is not read"));
    let lines = counts.left_out.iter().filter_map(|it| {
        let first = it.lines.first()?;
        let others = it.lines.len() - 1;
        Some(format!("line {first}, and {others} like it: {}", it.why))
    });
    for problem in truncate_list(columns.chain(lines).collect()) {
        warn(&format!("`{}`: {problem}", file.display()));
    }
    let sheets = counts.units.into_iter().filter_map(|(id, cells)| {
        let sheet = complete_sheet(rules.of_unit(roster.unit(&id)?), &cells);
        Some((id, sheet))
    });
    let sheets: BTreeMap<_, _> = sheets.collect();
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
    warn: Warn,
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
    let omitted_count = problems.len().saturating_sub(MAX_PROBLEMS);
    problems.truncate(MAX_PROBLEMS);
    problems.extend((omitted_count > 0).then(|| format!("and {omitted_count} more")));
    problems
}

fn unusable(file: &Path) -> CliError {
    let what = format!("`{}` cannot be used; no plan was made", file.display());
    CliError::usage(what)
}

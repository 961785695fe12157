//! Reads the tables of a plan: players, precincts to leave out, and true sheets. Problems are sentences for people.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ElectionRules, Roster, UnitId, Worksheet};
use drill::Player;
use drill::sheets::complete;
use import::comparison::{Choices, ClaimedFigures, Headings, Layout};
use import::election::ColumnKind::{self, Chair, Name, Phone, Surname};
use import::election::{Columns, RowSubject, UnitFinder, phone_numbers};
use spreadsheet::{Row, Table};

pub const PLAYER_COLUMNS: &[ColumnKind] = &[Chair, Surname, Name, Phone];

/// A name must fit on one line of a desk.
const MAX_NAME_LEN: usize = 40;

pub type TrueSheets = BTreeMap<UnitId, Worksheet>;

/// The player of each row, or the row's problem.
pub fn read_players(table: &Table, columns: &Columns) -> Vec<Result<Player, String>> {
    let player = |row: Row<'_>| {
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
    };
    table.rows().map(player).collect()
}

/// The precincts of a text that has nothing but their ids. Try this before [`read_precincts`]: in a table, an id such as
/// `precinct-1` on the first line would be taken for a heading.
pub fn parse_bare_ids(text: &str, roster: &Roster) -> Option<BTreeSet<UnitId>> {
    let ids = text.split_whitespace().map(|word| id_in(roster, word));
    ids.collect::<Option<BTreeSet<_>>>()
        .filter(|ids| !ids.is_empty())
}

/// The precinct of each row, or the row's problem. A row of sums has no precinct.
pub fn read_precincts(
    table: &Table,
    columns: &Columns,
    roster: &Roster,
) -> Vec<Result<Option<UnitId>, String>> {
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
}

fn id_in(roster: &Roster, text: &str) -> Option<UnitId> {
    let id = UnitId::parse(text.trim()).ok();
    id.filter(|id| roster.unit(id).is_some())
}

/// The sheets in a table of figures, which is read as by `tally compare`, and the columns and lines that were left out.
pub fn read_true_sheets(
    table: &Table,
    headings: &Headings,
    rules: &ElectionRules,
    roster: &Roster,
) -> Result<(TrueSheets, Vec<String>), String> {
    let layout = Layout::of(table, headings, rules, &Choices::default())?;
    let (counts, _) = ClaimedFigures::read(&layout, roster);
    let columns = layout.unread_columns().into_iter();
    let columns = columns.map(|name| format!("the column `{name}` is not read"));
    let lines = counts.left_out.iter().filter_map(|it| {
        let first = it.lines.first()?;
        let more = it.lines.len() - 1;
        Some(format!("line {first}, and {more} like it: {}", it.why))
    });
    let problems = columns.chain(lines).collect();
    let sheets = counts.units.into_iter().filter_map(|(id, cells)| {
        let sheet = complete(rules.of_unit(roster.unit(&id)?), &cells);
        Some((id, sheet))
    });
    Ok((sheets.collect(), problems))
}

//! Reads the spreadsheets of a plan: players, precincts to leave out, and true sheets.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{Roster, Rules, UnitId, Worksheet};
use drill::Player;
use drill::sheets::complete;
use lists::import::{ColumnKind, Columns, RowSubject, UnitFinder, phone_numbers};
use lists::table::{checked_list, read_list};
use release::{Row, Table};

use crate::cli::shared::{Advise, Exit, Failure, Outcome, files, warn};
use crate::compare::{Choices, Counts, Headings, Layout, PLACE_KINDS};

/// So many problems of a file are shown.
const SHOWN: usize = 10;

/// A name must fit on one line of a desk.
const LONGEST_NAME: usize = 40;

/// The people in a list of names and telephone numbers.
pub(super) fn players(file: &Path) -> Outcome<Vec<Player>> {
    use ColumnKind::{Chair, Name, Phone, Surname};
    let players = read_rows(
        file,
        ("players", &[Chair, Surname, Name, Phone]),
        |table, columns| {
            let player = |row: Row<'_>| {
                let phone = columns.text(row, Phone);
                let named = [Chair, Name]
                    .into_iter()
                    .find_map(|kind| columns.place(kind));
                let place =
                    named.or_else(|| (0..table.header().len()).find(|place| !columns.uses(*place)));
                let name = format!(
                    "{} {}",
                    place.map_or("", |place| row.cell(place)),
                    columns.text(row, Surname)
                );
                let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
                if name.is_empty()
                    || phone.is_empty()
                    || name.chars().count() > LONGEST_NAME
                    || name.contains(char::is_control)
                {
                    return Err(format!(
                        "a player needs a telephone number and a name of at most {LONGEST_NAME} letters"
                    ));
                }
                Ok(Player {
                    name,
                    phone: phone_numbers(&phone)?.into_iter().next().unwrap_or(phone),
                })
            };
            table.rows().map(player).collect()
        },
    );
    players.now("write the headings `Name` and `Phone`, and a row for each player")
}

/// The precincts in a list with their ids, or with county and name.
pub(super) fn precincts(file: &Path, roster: &Roster) -> Outcome<BTreeSet<UnitId>> {
    let by_id = |text: &str| {
        UnitId::parse(text.trim())
            .ok()
            .filter(|id| roster.unit(id).is_some())
    };
    // In a table, an id such as `precinct-1` on the first line would be taken for a heading.
    let text = files::read_text(file).unwrap_or_default();
    let ids: Option<BTreeSet<UnitId>> = text.split_whitespace().map(by_id).collect();
    if let Some(ids) = ids.filter(|ids| !ids.is_empty()) {
        return Ok(ids);
    }
    let found = read_rows(file, ("precincts", PLACE_KINDS), |table, columns| {
        let mut finder = UnitFinder::new(table, columns, roster);
        let find = |row: Row<'_>| match finder.find(row) {
            _ if !table.has_header() => by_id(row.cell(0))
                .map(Some)
                .ok_or_else(|| format!("`{}` is not the id of a precinct", row.cell(0))),
            RowSubject::Unit(unit) => Ok(Some(unit)),
            RowSubject::Sum => Ok(None),
            RowSubject::Unknown(why) => Err(why),
        };
        table.rows().map(find).collect()
    });
    let found = found
        .now("write one id on each line, or a table with the headings `County` and `Precinct`")?;
    Ok(found.into_iter().flatten().collect())
}

/// The sheets in a table of figures, which is read as by `tally compare`.
pub(super) fn sheets(
    file: &Path,
    rules: &Rules,
    roster: &Roster,
) -> Outcome<BTreeMap<UnitId, Worksheet>> {
    let unusable = |why: String| {
        unusable(file)
            .why(why)
            .now("fill in the table that `tally compare new.csv --template` writes")
    };
    let headings = Headings::of(rules);
    let table = checked_list(headings.open(file, None, &[]), file, "figures", warn)?;
    let layout = Layout::of(
        &table,
        &headings,
        rules,
        &Choices {
            places: Vec::new(),
            figures: None,
        },
    )
    .map_err(unusable)?;
    let counts = Counts::read(&layout, roster);
    let columns = layout
        .unread_columns()
        .into_iter()
        .map(|name| format!("the column `{name}` is not read"));
    let lines = counts.left_out.iter().filter_map(|it| {
        Some(format!(
            "line {}, and {} like it: {}",
            it.lines.first()?,
            it.lines.len() - 1,
            it.why
        ))
    });
    for problem in shortened(columns.chain(lines).collect()) {
        warn(&format!("`{}`: {problem}", file.display()));
    }
    if counts.units.is_empty() {
        return Err(unusable(
            "it has no figures of this election's precincts".to_owned(),
        ));
    }
    Ok(counts
        .units
        .into_iter()
        .filter_map(|(id, given)| {
            let sheet = complete(rules.of_unit(roster.unit(&id)?), &given);
            Some((id, sheet))
        })
        .collect())
}

/// Lets `read` give a result for each row. Fails if there is no row, or one has a problem.
fn read_rows<T>(
    file: &Path,
    (what, kinds): (&str, &[ColumnKind]),
    read: impl FnOnce(&Table, &Columns) -> Vec<Result<T, String>>,
) -> Outcome<Vec<T>> {
    let table = read_list(file, None, (what, kinds), &[], warn)?;
    let columns = Columns::among(kinds, &table, &[]).map_err(|why| unusable(file).why(why))?;
    let (mut values, mut problems) = (Vec::new(), Vec::new());
    for (row, value) in table.rows().zip(read(&table, &columns)) {
        match value {
            Ok(value) => values.push(value),
            Err(why) => problems.push(format!("line {}: {why}", row.line())),
        }
    }
    match (values.is_empty(), problems.is_empty()) {
        (_, false) => Err(unusable(file).why_each(shortened(problems))),
        (true, true) => Err(unusable(file).why(format!("it lists no {what}"))),
        (false, true) => Ok(values),
    }
}

fn shortened(mut problems: Vec<String>) -> Vec<String> {
    let more = problems.len().saturating_sub(SHOWN);
    problems.truncate(SHOWN);
    problems.extend((more > 0).then(|| format!("and {more} more")));
    problems
}

fn unusable(file: &Path) -> Failure {
    Failure::new(
        Exit::Usage,
        format!("`{}` cannot be used; no plan was made", file.display()),
    )
}

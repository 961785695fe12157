//! The tables of a statement's totals.

use std::iter::once;

use caucus::{Group, ResultRow, Results, Rules};
use export::{Night, with_commas};
use pdf::statement::{Block, Column};

/// As many columns of numbers as fit beside a name.
const COLUMNS: usize = 6;

/// A number that each candidate has.
#[derive(Clone, Copy)]
enum Figure<'r> {
    /// A column of the sheet, by its position and name.
    Column(usize, &'r str),
    /// The sum of columns that ranks the candidates of a count.
    Result,
    Equivalents,
}

impl<'r> Figure<'r> {
    fn all(rules: &'r Rules) -> Vec<Self> {
        let form = rules.form();
        // Delegates are not added up, because their worth differs between counties.
        let is_shown = |id| rules.award().is_none() || form.result().columns().all(|it| it != id);
        let columns = form
            .columns()
            .iter()
            .enumerate()
            .filter(|(_, it)| is_shown(it.id));
        let columns = columns.map(|(place, it)| Self::Column(place, &it.name));
        let last = match rules.award() {
            Some(_) => Some(Self::Equivalents),
            None => (form.columns().len() > 1).then_some(Self::Result),
        };
        columns.chain(last).collect()
    }

    fn name(self) -> String {
        let mut letters = match self {
            Self::Column(_, name) => name.chars(),
            Self::Result => "result".chars(),
            Self::Equivalents => "state delegate equivalents".chars(),
        };
        let first = letters.next().into_iter().flat_map(char::to_uppercase);
        first.chain(letters).collect()
    }

    fn of(self, rules: &Rules, rows: &[ResultRow], group: &Group) -> String {
        let number = row_of(rows, group).and_then(|row| match self {
            Self::Column(place, _) => row.numbers.get(place).map(with_commas),
            Self::Result => Some(with_commas(&row.of(rules, rules.form().result()))),
            Self::Equivalents => Some(with_commas(&row.sde.decimal(4))),
        });
        number.unwrap_or_else(|| "-".to_owned())
    }
}

/// The totals of one count, the leader first.
pub(super) fn overall(night: &Night, results: &Results) -> Vec<Block> {
    let (rules, totals) = (&night.rules, &results.statewide);
    let mut blocks = Vec::new();
    for figures in Figure::all(rules).chunks(COLUMNS) {
        let rows = ranked(rules, results).into_iter().map(|group| {
            let numbers = figures.iter().map(|it| it.of(rules, totals, group));
            once(group.name.clone()).chain(numbers).collect()
        });
        blocks.push(table("Candidate", figures.iter().map(|it| it.name()), rows));
    }
    if let Some(room) = totals.iter().find(|row| row.group.is_none()) {
        let numbers = rules.form().room().iter().zip(&room.numbers);
        let numbers: Vec<String> = numbers
            .map(|(it, number)| format!("{}: {}.", it.name, with_commas(number)))
            .collect();
        blocks.push(Block::Paragraph(numbers.join(" ")));
    }
    blocks
}

/// A table for each figure, with a row for each county and each pool of satellites.
pub(super) fn by_county(night: &Night, results: &Results) -> Vec<Block> {
    let rules = &night.rules;
    let areas = areas(night, results);
    let ranked = ranked(rules, results);
    let mut blocks = Vec::new();
    for figure in Figure::all(rules) {
        blocks.push(Block::Heading(match rules.contest() {
            Some(contest) => format!("By county: {} ({})", contest.name, figure.name()),
            None => format!("By county: {}", figure.name()),
        }));
        for groups in ranked.chunks(COLUMNS) {
            let rows = areas.iter().map(|(name, rows)| {
                let numbers = groups.iter().map(|group| figure.of(rules, rows, group));
                once(name.clone()).chain(numbers).collect()
            });
            blocks.push(table(
                "County",
                groups.iter().map(|it| it.name.as_str()),
                rows,
            ));
        }
    }
    blocks
}

/// The name and the sums of each county and pool that has a precinct, and last those of the whole election.
fn areas<'r>(night: &Night, results: &'r Results) -> Vec<(String, &'r [ResultRow])> {
    let has_unit = |area: &str| {
        night
            .roster
            .units()
            .any(|it| it.kind.area() == area && !it.id.is_canary())
    };
    let counties = night
        .roster
        .counties()
        .filter(|it| has_unit(it.id.as_str()));
    let counties = counties.map(|it| {
        let is_ignored = night.rules.award().is_none() && it.ratio().0 == 0;
        let remark = if is_ignored { " (does not count)" } else { "" };
        (format!("{}{remark}", it.name), results.counties.get(&it.id))
    });
    let pools = night
        .rules
        .pools()
        .iter()
        .filter(|it| has_unit(it.id.as_str()));
    let pools = pools.map(|it| (it.name.clone(), results.pools.get(&it.id)));
    let areas = counties
        .chain(pools)
        .chain([("Total".to_owned(), Some(&results.statewide))]);
    areas
        .map(|(name, rows)| (name, rows.map(Vec::as_slice).unwrap_or_default()))
        .collect()
}

fn ranked<'r>(rules: &'r Rules, results: &Results) -> Vec<&'r Group> {
    let mut groups: Vec<&Group> = rules.groups().iter().collect();
    groups.sort_by_key(|group| {
        std::cmp::Reverse(row_of(&results.statewide, group).map(|row| &row.sde))
    });
    groups
}

fn row_of<'r>(rows: &'r [ResultRow], group: &Group) -> Option<&'r ResultRow> {
    rows.iter()
        .find(|row| row.group.as_ref() == Some(&group.id))
}

fn table(
    first: &str,
    numbers: impl Iterator<Item = impl Into<String>>,
    rows: impl Iterator<Item = Vec<String>>,
) -> Block {
    let numbers = numbers.map(|name| Column::Numbers(name.into()));
    Block::Table {
        columns: once(Column::Text(first.to_owned(), 2))
            .chain(numbers)
            .collect(),
        rows: rows.collect(),
    }
}

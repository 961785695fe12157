//! The tables of a statement's totals.

use std::iter::once;

use caucus::{Line, Ranking, ResultRow, Roster, Rules, Sde, Seat, percent};
use export::{Summary, with_commas};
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
    /// The part that a line has of the sum of all lines.
    Share(&'r Sde),
    /// The part that a line has of the base of the threshold.
    ShareOfBase(u64),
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
            Self::Share(_) | Self::ShareOfBase(_) => "share".chars(),
        };
        let first = letters.next().into_iter().flat_map(char::to_uppercase);
        first.chain(letters).collect()
    }

    fn of(self, rules: &Rules, rows: &[ResultRow], line: &Line) -> String {
        let row = rows
            .iter()
            .find(|it| it.group.as_ref() == Some(&line.group));
        let number = row.and_then(|row| match self {
            Self::Column(place, _) => row.numbers.get(place).map(with_commas),
            Self::Result => Some(with_commas(&row.of(rules, rules.form().result()))),
            Self::Equivalents => Some(with_commas(&row.sde.decimal(4))),
            Self::Share(all) => line.total.percent_of(all, 1).map(|it| format!("{it}%")),
            Self::ShareOfBase(_) if line.group.is_abstention() => None,
            Self::ShareOfBase(base) => {
                percent(row.of(rules, rules.form().result()), base, 1).map(|it| format!("{it}%"))
            }
        });
        number.unwrap_or_else(|| "-".to_owned())
    }
}

/// The totals of one count, in the order of its ranking.
pub(crate) fn overall(summary: &Summary, ranking: &Ranking) -> Vec<Block> {
    let (rules, lines) = (summary.rules(), ranking.lines());
    let totals = summary.results().map_or(&[][..], |it| &it.statewide);
    let all: Sde = lines.iter().map(|line| line.total.clone()).sum();
    let mut figures = Figure::all(rules);
    let of_base = ranking.threshold().map(|it| Figure::ShareOfBase(it.base));
    figures.push(of_base.unwrap_or(Figure::Share(&all)));
    let first = if rules.is_question() {
        "Answer"
    } else {
        "Candidate"
    };
    let mut blocks = Vec::new();
    for figures in figures.chunks(COLUMNS) {
        let rows = lines.iter().map(|line| {
            let numbers = figures.iter().map(|it| it.of(rules, totals, line));
            once(name(line) + seat(ranking, line))
                .chain(numbers)
                .collect()
        });
        blocks.push(table(first, figures.iter().map(|it| it.name()), rows));
    }
    if let Some(room) = totals.iter().find(|row| row.group.is_none()) {
        let numbers = rules.form().room().iter().zip(&room.numbers);
        let numbers: Vec<String> = numbers
            .map(|(it, number)| format!("{}: {}.", it.name, with_commas(number)))
            .collect();
        blocks.push(Block::Paragraph(numbers.join(" ")));
    }
    let mut method = rules.method_in_words();
    if rules.method().marks() > 1 && ranking.threshold().is_none() {
        method.push("shares are of all marks".to_owned());
    }
    if rules.is_split() {
        method.push("the ballots cast include those of voters in split precincts who did not have this contest".to_owned());
    }
    method.extend(ranking.threshold().map(|it| {
        format!(
            "shares are of {} {}",
            with_commas(&it.base),
            rules.base_name()
        )
    }));
    blocks.extend(
        (!method.is_empty()).then(|| Block::Paragraph(format!("Note: {}.", method.join("; ")))),
    );
    blocks
}

/// The remark after a candidate's name in a race with several seats or a threshold.
fn seat(ranking: &Ranking, line: &Line) -> &'static str {
    let is_shown = !ranking.method().is_plain()
        && ranking.in_favour().is_none()
        && ranking.being_checked().is_empty();
    match Some(line.seat).filter(|_| is_shown) {
        Some(Seat::In) => " (has a seat)",
        Some(Seat::Tied) => " (tied for a seat)",
        Some(Seat::Short) => " (not enough votes)",
        Some(_) | None => "",
    }
}

/// A table for each figure, with a row for each county and each pool of satellites.
pub(crate) fn by_county(roster: &Roster, summary: &Summary, lines: &[Line]) -> Vec<Block> {
    let rules = summary.rules();
    let areas = areas(roster, summary);
    let mut blocks = Vec::new();
    for figure in Figure::all(rules) {
        blocks.push(Block::Heading(match rules.contest() {
            Some(contest) => format!("By county: {} ({})", contest.name, figure.name()),
            None => format!("By county: {}", figure.name()),
        }));
        for lines in lines.chunks(COLUMNS) {
            let rows = areas.iter().map(|(name, rows)| {
                let numbers = lines.iter().map(|line| figure.of(rules, rows, line));
                once(name.clone()).chain(numbers).collect()
            });
            blocks.push(table("County", lines.iter().map(name), rows));
        }
    }
    blocks
}

/// The name and the sums of each county and pool that has a precinct, and last those of the whole election.
fn areas<'r>(roster: &Roster, summary: &'r Summary) -> Vec<(String, &'r [ResultRow])> {
    let Some(results) = summary.results() else {
        return Vec::new();
    };
    let has_unit = |area: &str| roster.precincts().any(|it| it.kind.area() == area);
    let counties = roster.counties().filter(|it| has_unit(it.id.as_str()));
    let counties = counties.map(|it| (it.name.clone(), results.counties.get(&it.id)));
    let pools = summary.rules().pools().iter();
    let pools = pools.filter(|it| has_unit(it.id.as_str()));
    let pools = pools.map(|it| (it.name.clone(), results.pools.get(&it.id)));
    let areas = counties
        .chain(pools)
        .chain([("Total".to_owned(), Some(&results.statewide))]);
    areas
        .map(|(name, rows)| (name, rows.map(Vec::as_slice).unwrap_or_default()))
        .collect()
}

fn name(line: &Line) -> String {
    let mark = if line.withdrawn { " (withdrawn)" } else { "" };
    format!("{}{mark}", line.name)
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

//! The tables of a statement's totals.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;

use crate::pdf::statement::{Block, Column};
use caucus::{
    Basis, ContestRules, Line, NationalDelegates, Ranking, ResultRow, SheetRules, UnitId,
    with_commas,
};
use ledger::{Fault, Tables};
use results::{ContestResult, DelegatePart, Figures, LineOutcome, PrecinctState};

use crate::statement::source::{Contest, StatementFacts, capitalise};

/// As many columns of numbers as fit beside a name.
const MAX_COLUMNS: usize = 8;

/// An election with more precincts, in several counties, lists them only on request.
const MAX_PRECINCTS: usize = 100;

/// The legend of the results page.
const DELEGATE_LEGEND: &str = "A number of delegates with + can rise, and ? is not known yet";

/// A row of a table by county or by precinct.
struct AreaSums {
    name: String,
    /// Empty if it has no report.
    sums: Vec<ResultRow>,
    /// Whether it adds up rows above it.
    is_total: bool,
}

/// A number that each candidate has.
#[derive(Clone, Copy)]
enum Measure<'r> {
    /// A column of the sheet, by its position and name.
    Column(usize, &'r str),
    /// The sum of columns that ranks the candidates of a count.
    RankingSum,
    Equivalents,
    Share(&'r Ranking),
    Delegates(&'r NationalDelegates),
}

impl<'r> Measure<'r> {
    fn all(rules: &'r SheetRules) -> Vec<Self> {
        let form = rules.form();
        // Delegates are not added up, because their worth differs between counties.
        let is_shown =
            |id| rules.award().is_none() || form.result_sum().columns().all(|it| it != id);
        let columns = form.group_columns().iter().enumerate();
        let columns = columns.filter(|(_, it)| is_shown(it.id));
        let columns = columns.map(|(position, it)| Self::Column(position, &it.name));
        let result_measure = match rules.award() {
            Some(_) => Some(Self::Equivalents),
            None => (form.group_columns().len() > 1).then_some(Self::RankingSum),
        };
        columns.chain(result_measure).collect()
    }

    fn name(self) -> String {
        capitalise(match self {
            Self::Column(_, name) => name,
            Self::RankingSum => "result",
            Self::Equivalents => "state delegate equivalents",
            Self::Share(_) => "share",
            Self::Delegates(_) => "delegates",
        })
    }

    fn cell_text(self, rules: &SheetRules, rows: &[ResultRow], line: &Line) -> String {
        let group = Some(&line.group);
        let row = rows.iter().find(|it| it.group.as_ref() == group);
        let number = row.and_then(|row| match self {
            Self::Column(position, _) => row.numbers.get(position).map(with_commas),
            Self::RankingSum => Some(with_commas(&row.sum_of(rules, rules.form().result_sum()))),
            Self::Equivalents => Some(with_commas(&row.sde.decimal(4))),
            Self::Share(ranking) => ranking.share_of(&line.group).map(|it| format!("{it}%")),
            Self::Delegates(seats) => Some(seats.count_in_words(&line.group)),
        });
        number.unwrap_or_else(|| "-".to_owned())
    }
}

/// The totals of one count, in the order of its ranking.
pub(crate) fn contest_tables(
    source: &StatementFacts<'_, impl Tables>,
    contest: &Contest,
) -> Vec<Block> {
    let ranking = &contest.announcement.ranking;
    let rules = &*contest.result.contest_rules;
    let lines = ranking.lines();
    let totals = &contest.result.sums(Basis::Reported).statewide;
    let mut measures = Measure::all(rules);
    measures.push(Measure::Share(ranking));
    measures.extend(ranking.delegates().map(Measure::Delegates));
    let is_question = rules.is_question();
    let name_heading = if is_question { "Answer" } else { "Candidate" };
    let heading = rules.contest_heading().map_or("Totals", |it| &it.name);
    let mut blocks = vec![Block::Heading(heading.to_owned())];
    for measures in measures.chunks(MAX_COLUMNS) {
        let rows = lines.iter().map(|line| {
            let outcome = contest.announcement.line_outcome(line);
            let numbers = measures.iter().map(|it| it.cell_text(rules, totals, line));
            let cells = once(line_name(line))
                .chain(numbers)
                .chain([outcome.map_or_default(|it| it.to_string())]);
            let has_won = matches!(outcome, Some(LineOutcome::Elected | LineOutcome::Passed));
            (has_won, cells.collect())
        });
        let headings = measures.iter().map(|it| it.name()).chain([String::new()]);
        blocks.push(table(name_heading, headings, rows));
    }
    let notes = footnotes(source, contest, totals);
    blocks.push(Block::SmallPrint(caucus::with_full_stops(notes)));
    blocks
}

/// The rule, the delegates of all parts if there are several, and the working of each part. Empty without delegates.
pub(crate) fn delegate_section(
    source: &StatementFacts<'_, impl Tables>,
    contest: &Contest,
) -> Vec<Block> {
    let rules = &*contest.result.contest_rules;
    let Some(rule) = rules.national_rule() else {
        return Vec::new();
    };
    let mut heading = vec!["National delegates"];
    heading.extend(rules.contest_heading().map(|it| it.name.as_str()));
    let mut blocks = vec![
        Block::Heading(heading.join(": ")),
        Block::SmallPrint(format!(
            "{} The party's own rules decide who gets its delegates, and whether it has others than these.",
            rule.in_words()
        )),
    ];
    let parts = contest.result.delegate_parts();
    let mut lines = parts.iter().flat_map(|part| &part.lines);
    if lines.any(|line| line.can_rise) {
        blocks.push(Block::SmallPrint(format!("{DELEGATE_LEGEND}.")));
    }
    if parts.len() > 1 {
        blocks.extend(overview_tables(&contest.announcement.ranking, parts));
    }
    let roster = &contest.result.roster;
    let districtless = roster.real_units();
    let districtless = districtless.filter(|it| roster.district_of(rules, it).is_none());
    let districtless: Vec<String> = districtless.map(|it| source.unit_name(it)).collect();
    if has_districts(rules) && !districtless.is_empty() {
        let names = districtless.join("; ");
        blocks.push(Block::SmallPrint(format!(
            "These precincts count in no district: {names}."
        )));
    }
    let measure = rules
        .award()
        .map_or("Votes", |_| "State delegate equivalents");
    for part in parts {
        let rows = part.lines.iter().map(|it| {
            let share = it.share.as_ref().map(|it| format!("{it}%"));
            let delegates = it.delegates.unwrap_or_default();
            let numbers = [
                Some(it.total.clone()),
                share,
                it.quota.clone(),
                Some(caucus::delegate_count(delegates, it.can_rise)),
            ];
            let numbers = numbers.map(|it| it.unwrap_or_else(|| "-".to_owned()));
            (
                delegates > 0,
                once(it.name.clone()).chain(numbers).collect(),
            )
        });
        let headings = [measure, "Share", "Quota", "Delegates"].map(str::to_owned);
        let name = format!(
            "{}: {}",
            part.part.name(),
            caucus::count_with_noun(part.seats, "delegate")
        );
        blocks.push(table(&name, headings.into_iter(), rows));
        blocks.push(Block::SmallPrint(part.notes_text()));
    }
    blocks
}

/// Whether districts divide national delegates.
fn has_districts(rules: &ContestRules) -> bool {
    let rule = rules.national_rule();
    rule.is_some_and(|it| it.districts.iter().any(|(id, _)| !id.is_statewide()))
}

/// A row for each part, and a column for each candidate who has a delegate.
fn overview_tables(ranking: &Ranking, parts: &[DelegatePart]) -> Vec<Block> {
    // A cell is a number of delegates, and whether those that are being checked could raise it.
    let seats_of = |line: &Line, part: &DelegatePart| {
        let own_line = part.lines.iter().find(|it| it.group == line.group.as_str());
        let can_rise = part.being_checked > 0 && own_line.is_some_and(|it| it.can_rise);
        (own_line.and_then(|it| it.delegates).unwrap_or(0), can_rise)
    };
    let column =
        |cell: &dyn Fn(&DelegatePart) -> (u64, bool)| Vec::from_iter(parts.iter().map(cell));
    let lines = ranking.lines().iter();
    let mut columns: Vec<_> = lines
        .map(|line| (line_name(line), column(&|it| seats_of(line, it))))
        .collect();
    columns.push(("Open".to_owned(), column(&|it| (it.open, false))));
    columns.push((
        "Being checked".to_owned(),
        column(&|it| (it.being_checked, false)),
    ));
    columns.push(("All".to_owned(), column(&|it| (it.seats, false))));
    columns.retain(|(_, cells)| cells.iter().any(|(count, _)| *count > 0));
    let (headings, columns): (Vec<String>, Vec<Vec<_>>) = columns.into_iter().unzip();
    let names: Vec<String> = parts.iter().map(|it| it.part.name()).collect();
    let rows = names.iter().enumerate().map(|(index, name)| {
        let cells = columns.iter().filter_map(|it| it.get(index));
        let cells = cells.map(|(count, can_rise)| caucus::delegate_count(*count, *can_rise));
        (false, name, cells.collect())
    });
    let sums = columns.iter().map(|cells| {
        let sum = cells.iter().map(|(count, _)| count).sum();
        caucus::delegate_count(sum, cells.iter().any(|(_, can_rise)| *can_rise))
    });
    let total_name = "Total".to_owned();
    let rows: Vec<_> = rows.chain([(true, &total_name, sums.collect())]).collect();
    split_tables("Delegates", &headings, &rows)
}

fn footnotes(
    source: &StatementFacts<'_, impl Tables>,
    contest: &Contest,
    totals: &[ResultRow],
) -> Vec<String> {
    let rules = &*contest.result.contest_rules;
    let progress = contest.result.progress;
    let mut notes = Vec::new();
    if source.contests.len() > 1 {
        let [included, units] =
            [progress.included_count(), progress.units].map(|it| with_commas(&it));
        notes.push(format!(
            "{included} of {units} precincts with this contest have reported"
        ));
    }
    let sheet_wide_rows = totals.iter().filter(|row| row.group.is_none());
    let numbers = sheet_wide_rows.flat_map(|it| &it.numbers);
    let sheet_wide = rules.form().room_columns().iter().zip(numbers);
    let sheet_wide = sheet_wide.filter(|(it, _)| rules.has_total_of(it.id));
    notes.extend(sheet_wide.map(|(it, number)| format!("{}: {}", it.name, with_commas(number))));
    if rules.is_split() {
        notes.push(
            "In some precincts only some voters had this contest, so its number of ballots is not known"
                .to_owned(),
        );
    }
    if let Some(threshold) = contest.announcement.ranking.votes_needed() {
        let base = with_commas(&threshold.base);
        notes.push(format!("Shares are of {base} {}", rules.base_name()));
    } else if rules.method().marks_per_ballot() > 1 {
        notes.push("Shares are of all marks".to_owned());
    } else if rules.delegate_rule_of_count().is_some()
        && rules.groups().iter().any(|it| it.id.is_abstention())
    {
        notes.push("Shares leave out the abstentions".to_owned());
    }
    if progress.impossible > 0 {
        let precincts = caucus::count_with_noun(progress.impossible, "precinct");
        notes.push(format!(
            "These totals include {precincts} whose figures cannot be right"
        ));
    }
    let delegates = contest.announcement.ranking.delegates();
    if delegates.is_some_and(|it| it.seats_in_doubt().get() > 0) {
        notes.push(DELEGATE_LEGEND.to_owned());
    }
    notes
}

/// The tables by county and by precinct. The `contradicted_units` precincts have a contrary record.
pub(crate) fn area_tables(
    source: &StatementFacts<'_, impl Tables>,
    lists_precincts: bool,
    contradicted_units: &BTreeSet<&UnitId>,
) -> Result<Vec<Block>, Fault> {
    let result = &source.result;
    let mut blocks = Vec::new();
    let is_large = result.precincts().count() > MAX_PRECINCTS && source.is_multi_area;
    let listed_units = (lists_precincts || !is_large).then(|| result.read_rows(source.view));
    let listed_units = listed_units.transpose()?.unwrap_or_default();
    let sheets = listed_units.iter();
    let sheets = sheets.filter_map(|it| Some((&it.row.unit, it.row.report.figures()?)));
    let sheets: BTreeMap<&UnitId, &Figures> = sheets.collect();
    let mut has_asterisks = false;
    for contest in &source.contests {
        let counties = counties(&contest.result);
        if is_large && counties.len() > 1 {
            blocks.extend(place_tables("County", contest, counties));
        }
        if !listed_units.is_empty() && contest.result.progress.units > 1 {
            has_asterisks |= !contradicted_units.is_empty();
            let precincts = precincts(source, &contest.result, &sheets, contradicted_units);
            blocks.extend(place_tables("Precinct", contest, precincts));
        }
    }
    let asterisk_note = has_asterisks
        .then_some("* A signed record of this precinct differs from the figures that count.");
    let impossible_note = (!blocks.is_empty() && result.progress.impossible > 0).then_some(
        "(!) The figures of this precinct, or of a precinct in this sum, cannot be right.",
    );
    let advice = (is_large && !lists_precincts)
        .then_some("With --precincts, the command at the end also prints each precinct.");
    let notes = [asterisk_note, impossible_note, advice]
        .into_iter()
        .flatten();
    blocks.extend(notes.map(|it| Block::SmallPrint(it.to_owned())));
    Ok(blocks)
}

/// Each precinct. If districts divide delegates, the precincts of each stand together above their sum.
fn precincts(
    source: &StatementFacts<'_, impl Tables>,
    contest: &ContestResult,
    sheets: &BTreeMap<&UnitId, &Figures>,
    contradicted_units: &BTreeSet<&UnitId>,
) -> Vec<AreaSums> {
    let names_districts = has_districts(&contest.contest_rules);
    let mut by_district: BTreeMap<_, Vec<PrecinctState<'_>>> = BTreeMap::new();
    for precinct in contest.precincts() {
        let district = contest.roster.district_of(&contest.rules, precinct.unit);
        let district = district.filter(|_| names_districts);
        by_district.entry(district).or_default().push(precinct);
    }
    let mut places = Vec::new();
    for (district, precincts) in by_district {
        let suffix = district.map_or_default(|id| format!(" (district {id})"));
        for precinct in &precincts {
            let id = &precinct.unit.id;
            let name = source.unit_name(precinct.unit);
            let asterisk = if contradicted_units.contains(id) {
                "*"
            } else {
                ""
            };
            let mark = impossible_mark(precinct.is_impossible);
            places.push(AreaSums {
                name: format!("{name}{suffix}{asterisk}{mark}"),
                sums: sheets
                    .get(id)
                    .map_or_default(|it| rows_of(&contest.rules, it)),
                is_total: false,
            });
        }
        if let Some(id) = district {
            let sums = contest.sums(Basis::Reported).districts.get(id);
            let mark = impossible_mark(precincts.iter().any(|it| it.is_impossible));
            places.push(AreaSums {
                name: format!("District {id}{mark}"),
                sums: sums.cloned().unwrap_or_default(),
                is_total: true,
            });
        }
    }
    places
}

/// The embedded font lacks the dagger of the results page.
const fn impossible_mark(is_impossible: bool) -> &'static str {
    if is_impossible { " (!)" } else { "" }
}

/// A table for each figure of a caucus, or one for the result of a count, with a row for each place and the total.
fn place_tables(noun: &str, contest: &Contest, mut places: Vec<AreaSums>) -> Vec<Block> {
    let rules = &*contest.result.contest_rules;
    let lines = contest.announcement.ranking.lines();
    let mark = impossible_mark(contest.result.progress.impossible > 0);
    places.push(AreaSums {
        name: format!("Total{mark}"),
        sums: contest.result.sums(Basis::Reported).statewide.clone(),
        is_total: true,
    });
    let (measures, sheet_wide) = match rules.award() {
        Some(_) => (Measure::all(rules), &[][..]),
        None => (vec![Measure::RankingSum], rules.form().room_columns()),
    };
    let sheet_wide = sheet_wide.iter().enumerate();
    let sheet_wide = sheet_wide.filter(|(_, it)| rules.has_total_of(it.id));
    let sheet_wide_names = sheet_wide.clone().map(|(_, it)| it.name.clone());
    let names = lines.iter().map(line_name);
    let headings: Vec<String> = names.chain(sheet_wide_names).collect();
    let mut blocks = Vec::new();
    for measure in measures {
        let mut heading = vec![format!("By {}", noun.to_lowercase())];
        heading.extend(rules.contest_heading().map(|it| it.name.clone()));
        heading.extend(rules.award().map(|_| measure.name()));
        blocks.push(Block::Heading(heading.join(": ")));
        let numbers = |rows: &[ResultRow]| -> Vec<String> {
            let sheet_wide_row = rows.iter().find(|it| it.group.is_none());
            let sheet_wide_cells = sheet_wide.clone().map(|(index, _)| {
                let number = sheet_wide_row.and_then(|it| it.numbers.get(index));
                number.map_or_else(|| "-".to_owned(), with_commas)
            });
            let cells = lines.iter().map(|it| measure.cell_text(rules, rows, it));
            cells.chain(sheet_wide_cells).collect()
        };
        let rows = places.iter();
        let rows: Vec<_> = rows
            .map(|it| (it.is_total, &it.name, numbers(&it.sums)))
            .collect();
        blocks.extend(split_tables(noun, &headings, &rows));
    }
    blocks
}

/// As many tables of about equal width as these columns need.
fn split_tables(
    noun: &str,
    headings: &[String],
    rows: &[(bool, &String, Vec<String>)],
) -> Vec<Block> {
    let table_count = headings.len().div_ceil(MAX_COLUMNS).max(1);
    let width = headings.len().div_ceil(table_count).max(1);
    let tables = headings.chunks(width).enumerate().map(|(index, headings)| {
        let rows = rows.iter().map(|(is_total, name, numbers)| {
            let numbers = numbers.iter().skip(index * width).take(width);
            (*is_total, once(*name).chain(numbers).cloned().collect())
        });
        table(noun, headings.iter().cloned(), rows)
    });
    tables.collect()
}

/// A precinct's sheet in the form of an area's sums.
fn rows_of(rules: &SheetRules, figures: &Figures) -> Vec<ResultRow> {
    let Some(sheet) = figures.worksheet.of_contest(rules) else {
        return Vec::new();
    };
    let groups = rules.groups().iter();
    let groups = groups.map(|it| (Some(&it.id), rules.form().group_columns()));
    let rows = groups.chain([(None, rules.form().room_columns())]);
    let rows = rows.map(|(group, columns)| {
        let numbers = columns.iter().map(|it| sheet.number(it.id, group));
        let sde = group.and_then(|it| figures.sde.get(it));
        ResultRow {
            group: group.cloned(),
            numbers: numbers.collect(),
            sde: sde.cloned().unwrap_or_default(),
        }
    });
    rows.collect()
}

/// Each county and pool that has a precinct.
fn counties(contest: &ContestResult) -> Vec<AreaSums> {
    let roster = &contest.roster;
    let results = contest.sums(Basis::Reported);
    let mut has_impossible: BTreeMap<&str, bool> = BTreeMap::new();
    for precinct in contest.precincts() {
        let area = roster.area_of(precinct.unit);
        *has_impossible.entry(area).or_default() |= precinct.is_impossible;
    }
    let counties = roster.counties();
    let counties = counties.map(|it| (it.id.as_str(), &it.name, results.counties.get(&it.id)));
    let pools = contest.rules.pools().iter();
    let pools = pools.map(|it| (it.id.as_str(), &it.name, results.pools.get(&it.id)));
    let places = counties.chain(pools).filter_map(|(id, name, sums)| {
        Some(AreaSums {
            name: format!("{name}{}", impossible_mark(*has_impossible.get(id)?)),
            sums: sums.cloned().unwrap_or_default(),
            is_total: false,
        })
    });
    places.collect()
}

fn line_name(line: &Line) -> String {
    caucus::name_with_withdrawal(&line.name, line.withdrawn)
}

fn table(
    name_heading: &str,
    headings: impl Iterator<Item = String>,
    rows: impl Iterator<Item = (bool, Vec<String>)>,
) -> Block {
    Block::TableWithBold {
        columns: once(Column::Text(name_heading.to_owned(), 2))
            .chain(headings.map(Column::Numbers))
            .collect(),
        rows: rows.collect(),
    }
}

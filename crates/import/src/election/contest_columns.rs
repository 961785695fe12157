//! Finds the columns of a table of contests, and fills the cells that people leave blank to repeat the row above.

use std::collections::BTreeSet;

use files::text::{has_listed_word, is_listed_word, joined, words};
use spreadsheet::{HeaderMatch, Row, Table};

use super::column_kind::header_words;
use super::contest_ids::name_key;
use super::contest_row::{ContestRow, counties_limit_contests, county_key, split_by_county};
use super::contest_warnings::{ParsedRow, column_warnings, seats_doubt, seats_warning};
use super::{
    CandidateColumns, Columns, Contest, DelegateSettings, WinningRule, unsupported_method_warning,
};

const CODE_HEADINGS: &str = "contest id, contest code, contest number, contest no, race id, office id, office code, id, code, \
                    clave, codigo";
const OFFICE_HEADINGS: &str = "contest, office, race, question, office or question, office question, contienda, cargo, pregunta";
const NAME_HEADINGS: &str = "contest name, contest title, race name, office name, office title";
/// Headings that mean the contest or the candidate, whichever has no other column.
const VAGUE_HEADINGS: &str = "name, title, nombre";
const CANDIDATE_HEADINGS: &str = "candidate, candidate name, candidates, candidate or choice, candidate or answer, \
                         candidate choice, choice, choice name, choices, option, options, answer, answers, \
                         candidato, candidata, candidatos, opcion";
const DISTRICT_HEADINGS: &str = "district, district name, district number, distrito, ward, seat";
const COUNTY_HEADINGS: &str = "county, county name, condado";
const SEAT_HEADINGS: &str = "seats, number of seats, no of seats, num seats, open seats, seats available, seats to fill, of seats, seats up, seats contested, \
                     number elected, number to elect, number to be elected, to elect, winners, number of winners, \
                     vacancies, number of vacancies, positions, number of positions, puestos, escanos";
const MARK_HEADINGS: &str = "vote for, vote for up to, vote for number, number to vote for, num vote for, votes allowed, \
                     marks, max votes, maximum votes, votes per voter, max selections, choose up to";
const THRESHOLD_HEADINGS: &str = "needs, threshold, majority, majority needed, majority required, required majority, vote required, \
                     needed to pass, required to pass, to pass, passing threshold, passage threshold";

const DELEGATE_HEADINGS: [&str; 5] = [
    "delegates, national delegates",
    "delegate rule",
    "delegate threshold",
    "winner takes all, winner take all",
    "delegate rounding",
];
const BLANK_HEADINGS: &str = "blank ballots";

/// The indexes of the columns in a table of contests.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ContestColumns {
    code: Option<usize>,
    name: Option<usize>,
    district: Option<usize>,
    county: Option<usize>,
    /// Seats, marks and threshold.
    winning: [Option<usize>; 3],
    /// Whether the threshold's heading does not say what it is needed for.
    pub(super) has_unqualified_threshold: bool,
    delegates: [Option<usize>; 5],
    blank_ballots: Option<usize>,
    candidate: CandidateColumns,
}

/// What a table may mean, but the import does not read so.
#[derive(Debug)]
pub struct TableDoubts {
    /// Why a contest without a stated number of seats may have several. One seat must not be assumed then.
    pub seats_doubt: Option<String>,
    pub warnings: Vec<String>,
}

impl ContestColumns {
    /// How much a cell looks like the name of such a column. A list of precincts in the same workbook also has `Name`
    /// and `Id`, so they do not count.
    pub fn header_match(cell: &str) -> Option<HeaderMatch> {
        if is_contest_heading(cell) || heading_rank(CANDIDATE_HEADINGS, cell).is_some() {
            return Some(HeaderMatch::Exact);
        }
        (CandidateColumns::is_heading(cell) || may_be_contest(cell)).then_some(HeaderMatch::Partial)
    }

    /// The name of a column that puts the candidates of a table into different contests.
    pub fn find_dividing_column(table: &Table) -> Option<String> {
        let mut headings = table.header().iter().enumerate();
        let (index, _) = headings.find(|(index, heading)| {
            let cells = table.column_values(*index).map(name_key);
            let contests: BTreeSet<_> = cells.filter(|cell| !cell.is_empty()).collect();
            (is_contest_heading(heading) || may_be_contest(heading)) && contests.len() > 1
        })?;
        Some(Columns::label(table, index))
    }

    pub fn find(table: &Table) -> Result<Self, &'static str> {
        let column = |names| find_column(table, names);
        let candidate =
            CandidateColumns::find(table, column(CANDIDATE_HEADINGS), column(VAGUE_HEADINGS));
        let mut vague_column = column(VAGUE_HEADINGS)
            .filter(|it| candidate.as_ref().is_none_or(|names| names.0 != [*it]));
        // Beside first and last names, a column `Name` has the whole name if the contest has its own column.
        vague_column
            .take_if(|_| column(CANDIDATE_HEADINGS).is_none() && column(OFFICE_HEADINGS).is_some());
        let fallback = table.header().iter().position(|it| may_be_contest(it));
        // A column `id` that differs in every row numbers the candidates.
        let row_count = table.rows().count();
        let has_repeats =
            |index: usize| table.column_values(index).collect::<BTreeSet<_>>().len() < row_count;
        let office = column(OFFICE_HEADINGS).or_else(|| column(NAME_HEADINGS));
        let code =
            column(CODE_HEADINGS).filter(|it| has_repeats(*it) || !office.is_some_and(has_repeats));
        let (code, name) = match (code, column(OFFICE_HEADINGS), column(NAME_HEADINGS)) {
            (code, contest, Some(name)) => (code.or(contest), Some(name)),
            (Some(code), contest, None) => (Some(code), contest.or(vague_column).or(fallback)),
            (None, Some(contest), None) if vague_column.is_some() => (Some(contest), vague_column),
            (None, contest, None) => (None, contest.or(vague_column).or(fallback)),
        };
        let name = name.or_else(|| column(DISTRICT_HEADINGS).filter(|_| code.is_none()));
        code.or(name).ok_or("no column looks like the contests")?;
        let candidate = candidate.ok_or("no column looks like the candidates")?;
        let mut columns = Self {
            code,
            name,
            district: column(DISTRICT_HEADINGS).filter(|it| Some(*it) != name),
            county: column(COUNTY_HEADINGS),
            blank_ballots: column(BLANK_HEADINGS),
            ..Self::of_one_contest(table, candidate)
        };
        if !counties_limit_contests(&columns.raw_rows(table)) {
            columns.county = None;
        }
        Ok(columns)
    }

    pub fn of_one_contest(table: &Table, candidate: CandidateColumns) -> Self {
        let column = |names| find_column(table, names);
        Self {
            name: column(OFFICE_HEADINGS).or_else(|| column(NAME_HEADINGS)),
            winning: [SEAT_HEADINGS, MARK_HEADINGS, THRESHOLD_HEADINGS].map(column),
            has_unqualified_threshold: column(THRESHOLD_HEADINGS)
                .is_some_and(|it| Some(it) == column("threshold")),
            delegates: DELEGATE_HEADINGS.map(column),
            candidate,
            ..Self::default()
        }
    }

    /// What a table with one contest says about how it is won, and the warnings about that.
    pub fn single_contest_settings(
        &self,
        table: &Table,
    ) -> Result<(WinningRule, DelegateSettings, TableDoubts), String> {
        let rows = self.raw_rows(table);
        let mut winning_rule = WinningRule::default();
        let mut delegates = DelegateSettings::default();
        for row in &rows {
            winning_rule = winning_rule.merge(row.parse_winning_rule()?)?;
            winning_rule = winning_rule.merge(WinningRule::of_name(&row.name))?;
            delegates = delegates.merge(row.parse_delegates()?)?;
        }
        if self.has_unqualified_threshold {
            delegates.move_threshold_from(&mut winning_rule.threshold);
        }
        let mut names = rows.iter().map(|row| row.name.as_str());
        let office = names.find(|it| !it.is_empty());
        let mut warnings = Vec::from_iter(office.and_then(unsupported_method_warning));
        let races = office.map(|it| (it, winning_rule)).into_iter();
        warnings.extend(seats_warning(races));
        let contest = office.unwrap_or("the contest");
        let doubts = self.with_column_doubts(warnings, table, &rows, |_| (contest, winning_rule));
        Ok((winning_rule, delegates, doubts))
    }

    /// Warnings about contests that the table may mean otherwise.
    pub fn doubts(&self, table: &Table, contests: &[Contest]) -> TableDoubts {
        let rows = self.rows(table);
        let races = contests.iter().filter(|it| !it.is_question());
        let races = races.map(|it| (it.name.as_str(), it.winning_rule));
        let names = races.clone().map(|(name, _)| name);
        let mut warnings: Vec<String> = names.filter_map(unsupported_method_warning).collect();
        warnings.extend(seats_warning(races));
        let later_contests = contests
            .iter()
            .skip_while(|it| !it.is_limited_to_counties());
        warnings.extend(later_contests.filter(|it| !it.is_limited_to_counties()).map(|Contest { name, .. }| {
            format!("`{name}` has no county, so every county gets it; if that is wrong, write the county into its rows")
        }));
        self.with_column_doubts(warnings, table, &rows, |row| {
            let name = row.display_name();
            let contest = contests.iter().find(|it| it.name == name);
            let mut winning_rule = contest.map_or_default(|it| it.winning_rule);
            if contest.is_some_and(Contest::is_question) {
                winning_rule.seats = Some(1);
            }
            (name, winning_rule)
        })
    }

    fn with_column_doubts<'r>(
        &self,
        mut warnings: Vec<String>,
        table: &Table,
        rows: &'r [ContestRow],
        contest_of: impl Fn(&'r ContestRow) -> (&'r str, WinningRule),
    ) -> TableDoubts {
        let rows = rows.iter().map(|row| {
            let (contest, winning_rule) = contest_of(row);
            ParsedRow {
                contest,
                winning_rule,
                candidate: &row.candidate,
            }
        });
        let rows: Vec<_> = rows.collect();
        let unused_columns = self.unused_indexes(table);
        for index in &unused_columns {
            warnings.extend(column_warnings(table, *index, &rows));
        }
        TableDoubts {
            seats_doubt: seats_doubt(table, &unused_columns, &rows),
            warnings,
        }
    }

    /// The names of the columns that have values and are not read.
    pub fn unused_column_names(&self, table: &Table) -> String {
        let indexes = self.unused_indexes(table).into_iter();
        joined(indexes.map(|index| Columns::label(table, index)), ", ")
    }

    fn unused_indexes(&self, table: &Table) -> Vec<usize> {
        let labels = [self.code, self.name, self.district, self.county];
        let optional = [&labels[..], &self.winning, &self.delegates].concat();
        let mut used_columns: Vec<usize> = optional.into_iter().flatten().collect();
        used_columns.extend(self.candidate.0.iter().chain(&self.blank_ballots));
        let is_unused = |index: &usize| !used_columns.contains(index) && table.has_values(*index);
        (0..table.header().len()).filter(is_unused).collect()
    }

    /// The rows, in which each county's contest has a name of its own.
    pub(super) fn rows(&self, table: &Table) -> Vec<ContestRow> {
        let mut rows = self.raw_rows(table);
        split_by_county(&mut rows);
        rows
    }

    fn raw_rows(&self, table: &Table) -> Vec<ContestRow> {
        let mut row_above = <[String; 3]>::default();
        let mut county = String::new();
        let read = |row: Row<'_>| {
            let cell =
                |index: Option<usize>| index.map_or_default(|it| row.on_one_line(row.cell(it)));
            let mut cells = [self.code, self.name, self.district].map(cell);
            // Data tools write whole numbers so if a column has empty cells.
            if let Some(length) = cells[2].strip_suffix(".0").map(str::len) {
                cells[2].truncate(length);
            }
            let has_name_only = cells.each_ref().map(String::is_empty) == [true, false, true];
            let full_cells = fill_from_above(cells, &row_above);
            if full_cells != row_above || !cell(self.county).is_empty() {
                county = Some(cell(self.county))
                    .filter(|it| !county_key(it).is_empty())
                    .unwrap_or_default();
            }
            row_above = full_cells;
            let [code, name, district] = &row_above;
            ContestRow {
                line: row.line(),
                code: code.clone(),
                name: self.with_district(table, name, district),
                inherits_district: has_name_only && !district.is_empty(),
                county: county.clone(),
                winning_cells: self.winning.map(cell),
                delegate_cells: self.delegates.map(cell),
                blank_line_cell: cell(self.blank_ballots),
                candidate: self.candidate.name(row),
            }
        };
        table.rows().map(read).collect()
    }

    /// `State House, district 12`, unless the name has its district already.
    fn with_district(&self, table: &Table, name: &str, district: &str) -> String {
        if name.is_empty() || words(name).ends_with(&words(district)) {
            return name.to_owned();
        }
        let heading = self.district.and_then(|index| table.header().get(index));
        let noun = heading.and_then(|heading| header_words(heading).into_iter().next());
        match noun.filter(|_| district.len() <= 3) {
            Some(noun) => format!("{name}, {noun} {district}"),
            None => format!("{name}, {district}"),
        }
    }
}

/// Fills the blank ones among code, name and district from the row above, unless the row begins another contest.
fn fill_from_above(cells: [String; 3], row_above: &[String; 3]) -> [String; 3] {
    let [code, name, district] = &cells;
    let [code_above, name_above, district_above] = row_above;
    let agrees =
        |cell: &str, cell_above: &str| cell.is_empty() || name_key(cell) == name_key(cell_above);
    if !agrees(code, code_above) || !agrees(name, name_above) {
        cells
    } else if !agrees(district, district_above) {
        [code.clone(), name_above.clone(), district.clone()]
    } else {
        row_above.clone()
    }
}

fn is_contest_heading(cell: &str) -> bool {
    heading_rank(OFFICE_HEADINGS, cell).is_some() || heading_rank(NAME_HEADINGS, cell).is_some()
}

/// `Office Sought` or `RaceTitle`, but not `Office Phone`.
fn may_be_contest(heading: &str) -> bool {
    let words = header_words(heading);
    let known_words = "office contest race position sought seeking running for title name desc description long full ballot";
    has_listed_word(&words, "office contest race")
        && words.iter().all(|word| is_listed_word(word, known_words))
}

fn find_column(table: &Table, headings: &str) -> Option<usize> {
    let header = table.header().iter().enumerate();
    let ranked_columns =
        header.filter_map(|(index, cell)| Some((heading_rank(headings, cell)?, index)));
    ranked_columns.min().map(|(_, index)| index)
}

fn heading_rank(names: &str, cell: &str) -> Option<usize> {
    let spellings = [header_words(cell).concat(), words(cell).concat()];
    let mut names = names.split(", ");
    names.position(|name| spellings.contains(&name.replace(' ', "")))
}

//! Reads the rows of a list as precincts, and separates the rows that are headings, notes or sums of others.

use files::text::{DecimalMark, whole_number_digits};
use spreadsheet::{Row, Table};

use super::joined_rows::RowsByPrecinct;
use super::precinct_reader::PrecinctReader;
use super::profile::is_placeholder;
use super::row_kinds::{ClassifiedRow, RowKind, classify_rows};
use super::{
    ColumnKind, Columns, JoinRows, NamedLine, NightTemplate, Precinct, Problem, SumLine, districts,
    sums,
};

/// A list, and what a person should know about how it was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParsedPrecincts {
    /// The precincts, in the order of the list.
    pub precincts: Vec<Precinct>,
    pub sum_lines: Vec<SumLine>,
    /// How many lines are further parts of a precinct in an earlier line.
    pub joined_line_count: usize,
    pub left_out_lines: Vec<NamedLine>,
    /// Precincts that may be headings or notes, because their lines have only a name.
    pub doubtful_lines: Vec<NamedLine>,
    pub use_of_headings: HeadingUse,
    /// How the rows of one precinct were joined; `None` if each row is a precinct.
    pub join_mode: Option<JoinRows>,
    /// Whether the districts were dropped, because the rows of one precinct differ in them.
    pub has_dropped_districts: bool,
    /// The cells of precincts that have no single district. Such a precinct is in none.
    pub unclear_districts: Vec<NamedLine>,
    /// The columns among which that of the districts was guessed, if there were several.
    pub rival_district_columns: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeadingUse {
    /// The list has no headings, or a column has the counties.
    NotNeeded,
    /// They gave the counties of the rows below them.
    Counties,
    /// The list has no counties, and its headings do not give one to every precinct.
    Unused,
}

/// Reads every row. With `join`, rows with the same county, code and name are one precinct. `name_fault` says why a
/// name cannot be used in an election.
pub fn read_precincts(
    table: &Table,
    columns: &Columns,
    night_kind: NightTemplate,
    join: Option<JoinRows>,
    name_fault: impl Fn(&str) -> Option<String>,
) -> Result<ParsedPrecincts, Vec<Problem>> {
    let classified_rows = classify_rows(table, columns);
    let (rows, mut problems) = read_rows(table, columns, night_kind, &classified_rows);
    let (sums, mut precinct_rows) = sums::split_off_sums(&rows);
    let unclear_districts = districts::unify_districts(&mut precinct_rows);
    let rows_by_precinct = RowsByPrecinct::new(table, &precinct_rows);
    let join = join.or_else(|| rows_by_precinct.can_join().then_some(JoinRows::Once));
    let precincts = match join {
        Some(mode) => rows_by_precinct.join(mode, &mut problems),
        None => precinct_rows.clone(),
    };
    for precinct in &precincts {
        let fault = row_fault(precinct, columns, &name_fault);
        problems.extend(fault.map(|what| Problem::new(precinct.line, what)));
    }
    problems.extend(sums::suspected_sums(&precincts));
    if precincts.is_empty() && problems.is_empty() {
        let line = table.rows().last().map_or(1, Row::line);
        let what = "the list has no precinct; add a row for each";
        problems.push(Problem::new(line, what));
    }
    if !problems.is_empty() {
        problems.sort_by_key(|problem| problem.line);
        return Err(problems);
    }
    let joined_count = precinct_rows.len().saturating_sub(precincts.len());
    let named_line = |it: &ClassifiedRow<'_>| NamedLine {
        line: it.row.line(),
        text: it.row.on_one_line(it.text),
    };
    let left_out = classified_rows.iter().filter(|it| it.is_left_out());
    let is_doubtful = |it: &&ClassifiedRow<'_>| it.kind == RowKind::Doubtful;
    let doubtful = classified_rows.iter().filter(is_doubtful);
    Ok(ParsedPrecincts {
        precincts,
        sum_lines: sums,
        joined_line_count: joined_count,
        left_out_lines: left_out.map(named_line).collect(),
        doubtful_lines: doubtful.map(named_line).collect(),
        use_of_headings: heading_use(&classified_rows, columns),
        join_mode: join.filter(|_| joined_count > 0),
        rival_district_columns: Vec::new(),
        has_dropped_districts: join.is_some() && rows_by_precinct.has_several_districts(),
        unclear_districts,
    })
}

/// Reads the rows that are no headings or notes.
fn read_rows(
    table: &Table,
    columns: &Columns,
    night_kind: NightTemplate,
    classified_rows: &[ClassifiedRow<'_>],
) -> (Vec<Precinct>, Vec<Problem>) {
    let mut rows = Vec::new();
    let mut problems = Vec::new();
    let reader = PrecinctReader::new(table, columns);
    for (index, classified_row) in classified_rows.iter().enumerate() {
        let row = classified_row.row;
        if classified_row.is_left_out() {
            continue;
        }
        if let Some(damage) = reader.find_mangled_cell(row) {
            problems.push(Problem::new(row.line(), damage));
            continue;
        }
        let mut precinct = reader.read_classified(classified_row);
        precinct.row_index = index;
        match read_numbers(precinct, row, columns, night_kind) {
            Ok(precinct) => rows.push(precinct),
            Err(problem) => problems.push(problem),
        }
    }
    (rows, problems)
}

fn heading_use(classified_rows: &[ClassifiedRow<'_>], columns: &Columns) -> HeadingUse {
    let has_headings = classified_rows.iter().any(|it| it.kind == RowKind::Heading);
    if classified_rows.iter().any(|row| !row.county.is_empty()) {
        HeadingUse::Counties
    } else if has_headings && columns.index_of(ColumnKind::County).is_none() {
        HeadingUse::Unused
    } else {
        HeadingUse::NotNeeded
    }
}

/// Why a row cannot be a precinct, and what to do.
fn row_fault(
    precinct: &Precinct,
    columns: &Columns,
    name_fault: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    let Precinct { name, county, .. } = precinct;
    let has_county = columns.index_of(ColumnKind::County).is_some();
    if name.is_empty() {
        let what = "it has no name; write one, or delete the line if it is not a precinct";
        return Some(what.to_owned());
    }
    if has_county && county.is_empty() {
        return Some(format!(
            "`{name}` has no county; write it into every row, or delete the line if it is a heading"
        ));
    }
    let mut names = [name, county].into_iter().filter(|name| !name.is_empty());
    names.find_map(|name| invalid_name_reason(name, &name_fault))
}

/// Why a cell cannot be a name, and what to do.
pub(super) fn invalid_name_reason(
    name: &str,
    fault: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    if let Some((first, _)) = name.split_once('\n') {
        return Some(format!(
            "`{first}` goes on after a line break; remove the break, or close the quotation mark"
        ));
    }
    let what = "is too long or has an invisible character; write at most 120 letters";
    let is_invalid = caucus::parse_name(name).is_none();
    fault(name).or_else(|| is_invalid.then(|| format!("`{name}` {what}")))
}

fn read_numbers(
    mut precinct: Precinct,
    row: Row<'_>,
    columns: &Columns,
    night_kind: NightTemplate,
) -> Result<Precinct, Problem> {
    // A ward may pass for the name, and a town without wards leaves it empty.
    let codes = columns.indexes_of(ColumnKind::Id);
    let is_code = |index| precinct.name.is_empty() && codes.contains(&index);
    if columns.index_of(ColumnKind::Name).is_none_or(is_code) {
        precinct.name.clone_from(&precinct.code);
    }
    let size_column = if night_kind.elects_delegates() {
        ColumnKind::Delegates
    } else {
        ColumnKind::Voters
    };
    let contests = columns.indexes_of(ColumnKind::Contests).iter();
    let contests: Vec<&str> = contests.map(|index| row.cell(*index)).collect();
    Ok(Precinct {
        contests_text: contests.join(";"),
        delegates_or_voters: read_number(row, columns, size_column)?,
        convention_delegates: read_number(row, columns, ColumnKind::Convention)?,
        state_delegates: read_number(row, columns, ColumnKind::StateDelegates)?,
        ..precinct
    })
}

/// A number; `None` if it is not known.
fn read_number(row: Row<'_>, columns: &Columns, kind: ColumnKind) -> Result<Option<u64>, Problem> {
    let text = columns.cell(row, kind);
    if is_placeholder(text) {
        return Ok(None);
    }
    let digits = whole_number_digits(text, DecimalMark::Point)
        .or_else(|| whole_number_digits(text, DecimalMark::Comma));
    if digits.is_some() && may_have_decimals(text, row.implied_decimal_mark(), kind) {
        let what = format!(
            "`{text}` in the column `{kind}` may have three decimals or be thousands; write plain digits"
        );
        return Err(Problem::new(row.line(), what));
    }
    let number = digits.and_then(|digits| digits.parse().ok());
    let number = number.filter(|number| *number <= caucus::MAX_WRITTEN_COUNT);
    number.map(Some).ok_or_else(|| {
        let what = "is not a number; write plain digits, or `-` if it is not known";
        let what = format!("`{text}` in the column `{kind}` {what}");
        Problem::new(row.line(), what)
    })
}

/// Whether `7.000` may be 7. If the file implies no decimal mark, only voters are taken to be thousands.
fn may_have_decimals(text: &str, mark: Option<DecimalMark>, kind: ColumnKind) -> bool {
    let has_three_after = |mark: char| text.split_once(mark).is_some_and(|it| it.1.len() == 3);
    match mark {
        Some(mark) => has_three_after(mark.as_char()),
        None => kind != ColumnKind::Voters && (has_three_after('.') || has_three_after(',')),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::election::tests::table_of;

    /// Reads a file for a night of votes: its precincts, or its problems.
    fn read(text: &str) -> Result<ParsedPrecincts, Vec<Problem>> {
        let table = table_of(text, ColumnKind::OF_PRECINCTS);
        let columns = Columns::guess(&table, NightTemplate::Vote, &[]).unwrap();
        let fault = |name: &str| name.starts_with('=').then(|| "a formula".to_owned());
        read_precincts(&table, &columns, NightTemplate::Vote, None, fault)
    }

    /// One list as different spreadsheets save it, with titles, notes and sums around it.
    #[test]
    fn a_list_says_the_same_however_it_was_saved() {
        let plain = "County,Precinct,Voters\nStory,Ames 1,1204\nStory,Ames 2,\n";
        let expected = read(plain).unwrap().precincts;
        assert_eq!(expected.len(), 2);
        assert_eq!(expected[0].delegates_or_voters, Some(1204));
        assert_eq!(expected[1].delegates_or_voters, None);
        for (text, lines_above) in [
            (plain.replace("1204", "\"1,204\"").replace('\n', "\r\n"), 0),
            (plain.replace(',', ";").replace("1204", "1.204"), 0),
            (plain.replace(',', "\t").replace("1204", "1 204"), 0),
            (format!("Precincts of Story County\n\n{plain}"), 2),
            (format!("{plain},Total,1204\n"), 0),
            (plain.replace("Ames 2,", "Ames 2,n/a"), 0),
        ] {
            let mut precincts = read(&text).unwrap().precincts;
            for precinct in &mut precincts {
                precinct.line -= lines_above;
            }
            assert_eq!(precincts, expected, "{text}");
        }
    }

    #[test]
    fn a_line_that_cannot_be_used_is_named_with_its_cause() {
        for (row, expected) in [
            ("Story,,900", "no name"),
            (",Ames 3,900", "no county"),
            ("Story,Ames 3,9OO", "`9OO`"),
            ("Story,Ames 3,1.5", "`1.5`"),
            ("Story,Ames 3,-5", "`-5`"),
            ("Story,3-Feb,900", "date"),
            ("#REF!,Ames 3,900", "error value"),
            ("Story,Ames 3,7.000", "three decimals"),
            ("Story,\"Ames 3,900\nStory,Ames 4\",800", "line break"),
            ("Story,=A1,900", "formula"),
            ("Story,Ames\u{200b} 3,900", "invisible"),
        ] {
            let text =
                format!("County,Precinct,Voters\nStory,Ames 1,100\nStory,Ames 2,100\n{row}\n");
            let problems = read(&text).unwrap_err();
            assert_eq!(
                (problems.len(), problems[0].line),
                (1, 4),
                "{row}: {problems:?}"
            );
            assert!(problems[0].what.contains(expected), "{}", problems[0]);
        }
        let problems = read("County,Precinct,Voters\n,Total,5\n").unwrap_err();
        assert!(problems[0].what.contains("no precinct"), "{}", problems[0]);
    }
}

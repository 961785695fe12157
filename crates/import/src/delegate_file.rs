//! Reads the table that `--delegates` can name: a row for each part of the national delegates.

use std::path::Path;

use caucus::{DelegateRule, DistrictId};
use cluster_client::{CliError, CliResult};
use files::text::{has_listed_word, is_listed_word, joined, words, words_without};
use spreadsheet::{HeaderMatch, Table, is_sum_label, is_table};

use crate::Warn;
use crate::election::{ColumnKind, Columns, Problem};
use crate::table::{check_table, has_several_tabs, problems_error};

const PART_HEADINGS: &str = "part parts name category type level";
const FILLER_WORDS: &str = "and cd congressional delegate delegates district level party pledged";
const LEADER_WORDS: &str = "elected leader leaders official officials pleo pleos";

/// The file that the option names. `None` if it has the delegates themselves.
pub fn path_in(option: &str) -> Option<&Path> {
    let is_number = option.starts_with(|it: char| it.is_ascii_digit());
    Some(Path::new(option)).filter(|it| is_table(it) || !is_number && it.is_file())
}

/// The parts, as [`DelegateRule::with_parsed_seats`] reads them. `districts` are those of the precincts.
pub fn read(file: &Path, districts: &[&DistrictId], warn: Warn) -> CliResult<String> {
    let path = file.display();
    let opened = Table::read_any(file, None, |cell| {
        let kinds = [ColumnKind::District, ColumnKind::Delegates];
        let part_match = is_part_heading(cell).then_some(HeaderMatch::Exact);
        part_match.or_else(|| Columns::header_match(&kinds, cell, &[]))
    });
    if opened.as_ref().is_err_and(has_several_tabs) {
        let failure = CliError::usage(format!("`{path}` has several sheets"));
        return Err(failure.advise("save the sheet with the delegates as a file of its own"));
    }
    let table = check_table(opened, file, "delegates", warn)?;
    let columns = find_columns(&table).ok_or_else(|| {
        let what = format!("in `{path}`, it is not clear which column has the delegates");
        CliError::usage(what)
            .advise("write `Part` above the names, and `Delegates` above one column of numbers")
    })?;
    let is_unused = |index: &usize| !columns.contains(index) && table.has_values(*index);
    let unused = (0..table.header().len()).filter(is_unused);
    let unused_names = joined(unused.map(|index| Columns::label(&table, index)), ", ");
    if !unused_names.is_empty() {
        warn(&format!(
            "`{path}`: these columns are not used: {unused_names}"
        ));
    }
    read_parts(&table, columns, districts).map_err(|problem| {
        problems_error(file, &[problem], "nothing was written").advise(
            "name each part as `District 3`, `At large` or `Party leaders`, and leave out delegates who follow another rule",
        )
    })
}

fn is_part_heading(cell: &str) -> bool {
    is_listed_word(&words(cell).concat(), PART_HEADINGS) || is_heading(ColumnKind::District, cell)
}

fn is_heading(kind: ColumnKind, cell: &str) -> bool {
    Columns::header_match(&[kind], cell, &[]) == Some(HeaderMatch::Exact)
}

/// The columns of the names and of the numbers. Among several columns of numbers, only a heading decides.
fn find_columns(table: &Table) -> Option<[usize; 2]> {
    let header = table.header();
    let names = header.iter().position(|it| is_part_heading(it));
    let names = names.or_else(|| (0..header.len()).find(|it| table.has_values(*it)))?;
    let mut numbers: Vec<_> = header.iter().enumerate().collect();
    numbers.retain(|(index, heading)| {
        let mut counts = table.rows().filter_map(|row| row.count_at(*index).ok());
        let has_alternates = has_listed_word(&words(heading), "alt alts alternate alternates");
        *index != names && !has_alternates && counts.any(|it| it > 0)
    });
    if numbers.len() > 1 {
        numbers.retain(|(_, heading)| is_heading(ColumnKind::Delegates, heading));
    }
    let (index, _) = numbers.pop()?;
    numbers.is_empty().then_some([names, index])
}

/// A row of totals must have the sum of the parts above it, or of all parts.
fn read_parts(
    table: &Table,
    [names, numbers]: [usize; 2],
    districts: &[&DistrictId],
) -> Result<String, Problem> {
    let mut parts = Vec::new();
    let mut sum = 0;
    let mut totals = Vec::new();
    for row in table.rows() {
        let line = row.line();
        let problem = |what| Problem { line, what };
        let count = row.count_at(numbers);
        let count = count.map_err(|it| problem(it.to_string()))?;
        if let Some(part) = part_in_words(row.cell(names)) {
            parts.push(format!("{count} {part}"));
            let rule = DelegateRule::default().with_parsed_seats(&parts.join(", "), districts);
            sum = rule.map_err(problem)?.total().get();
        } else if count != sum {
            totals.push((line, count));
        }
    }
    if let Some((line, count)) = totals.into_iter().find(|(_, count)| *count != sum) {
        let what = format!("the total is {count}, but the parts add up to {sum}");
        return Err(Problem { line, what });
    }
    Ok(parts.join(", "))
}

/// `district 3` for `CD 3`. `None` for a row of totals, which may have no name.
fn part_in_words(name: &str) -> Option<String> {
    let key = words_without(name.trim_end_matches(".0"), FILLER_WORDS);
    if key.is_empty() {
        has_listed_word(&words(name), "district").then(|| "district".to_owned())
    } else if is_sum_label(&key, |_| false) {
        None
    } else if is_listed_word(&key.concat(), "atlarge statewide") {
        Some("at large".to_owned())
    } else if key.iter().all(|word| is_listed_word(word, LEADER_WORDS)) {
        Some("party leaders".to_owned())
    } else {
        Some(format!("district {}", key.join("-")))
    }
}

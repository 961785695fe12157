//! Finds the rows of a list that are sums of others. If they were read as precincts, everybody would be
//! counted twice.

use std::collections::{BTreeMap, BTreeSet};

use files::text::words;
use spreadsheet::{is_sum_label, is_sum_of_area, is_sum_word};

use super::{Precinct, Problem};

/// Smaller numbers can be the sum of several precincts by chance.
const MIN_SUSPECT_SIZE: u64 = 100;

/// The smallest number of precincts whose sum can be recognized.
const MIN_SUMMED_PRECINCTS: u64 = 3;

/// A line that is the sum of others and was left out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SumLine {
    pub line: u64,
    pub label: String,
    pub delegates_or_voters: Option<u64>,
}

#[derive(Debug, Clone, Copy, Default)]
struct PrecinctSum {
    precincts: u64,
    size: u64,
}

impl PrecinctSum {
    fn add(&mut self, precinct: &Precinct) {
        self.precincts = self.precincts.saturating_add(1);
        let size = precinct.delegates_or_voters.unwrap_or(0);
        self.size = self.size.saturating_add(size);
    }
}

/// The sums of the whole list and of each county.
#[derive(Default)]
struct Sums<'a> {
    all: PrecinctSum,
    counties: BTreeMap<&'a str, PrecinctSum>,
}

impl<'a> Sums<'a> {
    fn new(precincts: impl IntoIterator<Item = &'a Precinct>) -> Self {
        let mut sums = Self::default();
        for precinct in precincts {
            sums.all.add(precinct);
            let county = sums.counties.entry(&precinct.county).or_default();
            county.add(precinct);
        }
        sums
    }
}

/// Removes the rows that are sums of others from a list: those whose name says so, those whose numbers show it, and
/// those without a name whose number is that of the list or of their county.
pub(super) fn split_off_sums(rows: &[Precinct]) -> (Vec<SumLine>, Vec<Precinct>) {
    let counties: Vec<Vec<String>> = rows.iter().map(|row| words(&row.county)).collect();
    // A county named `Adair Total` is not a county.
    let counties = counties.iter().filter(|it| !it.iter().any(is_sum_word));
    let counties: BTreeSet<&str> = counties.flatten().map(String::as_str).collect();
    let is_labelled = |row: &Precinct| is_labelled_sum(row, &counties);
    let mut sum_lines = sums_of_runs(rows.iter(), is_labelled);
    sum_lines.extend(sums_of_runs(rows.iter().rev(), is_labelled));
    let is_sum_row = |row: &&Precinct| is_labelled(row) || sum_lines.contains(&row.line);
    let (labelled_sums, rows): (Vec<_>, Vec<_>) = rows.iter().partition(is_sum_row);
    let named_rows = rows.iter().filter(|row| !row.name.is_empty());
    let sums = Sums::new(named_rows.copied());
    let is_unnamed_sum = |row: &&Precinct| {
        let county = sums.counties.get(row.county.as_str());
        let totals = [Some(sums.all.size), county.map(|county| county.size)];
        row.name.is_empty()
            && row.delegates_or_voters.is_some()
            && totals.contains(&row.delegates_or_voters)
    };
    let (unnamed_sums, precincts): (Vec<_>, Vec<_>) = rows.into_iter().partition(is_unnamed_sum);
    let lines = labelled_sums.into_iter().chain(unnamed_sums).map(|row| {
        let cells = [&row.name, &row.code, &row.county].into_iter();
        let label = cells.max_by_key(|cell| words(cell).iter().any(is_sum_word));
        SumLine {
            line: row.line,
            label: label.cloned().unwrap_or_default(),
            delegates_or_voters: row.delegates_or_voters,
        }
    });
    (lines.collect(), precincts.into_iter().cloned().collect())
}

/// Whether a row is a sum, judged without the other rows.
pub(super) fn is_sum(row: &Precinct) -> bool {
    let (sum_lines, _) = split_off_sums(std::slice::from_ref(row));
    !sum_lines.is_empty()
}

fn is_labelled_sum(row: &Precinct, counties: &BTreeSet<&str>) -> bool {
    let cells = [words(&row.name), words(&row.code), words(&row.county)];
    let words = cells.concat();
    // Results have a row of percentages beside their totals.
    let is_percentage =
        row.name.is_empty() && matches!(&words[..], [word] if word.starts_with("percent"));
    is_percentage
        || is_sum_label(&words, |word| counties.contains(word))
        || cells.iter().any(|it| is_sum_of_area(it))
}

/// The lines whose number is the sum of the rows since the last sum, or of all sums before. One such row can be chance,
/// so it needs a word such as `Total`, unless the list has several and no precinct follows the last.
fn sums_of_runs<'p>(
    rows: impl Iterator<Item = &'p Precinct>,
    is_labelled: impl Fn(&Precinct) -> bool,
) -> BTreeSet<u64> {
    let mut run = PrecinctSum::default();
    let mut all = PrecinctSum::default();
    let mut lines_with_word = BTreeSet::new();
    let mut matching_lines = BTreeSet::new();
    let mut long_runs = 0_usize;
    for row in rows {
        let has_word = words(&row.name).iter().any(is_sum_word);
        let summed_rows = if run.precincts == 0 { all } else { run };
        let is_sum = row.delegates_or_voters == Some(summed_rows.size)
            && summed_rows.size >= MIN_SUSPECT_SIZE
            && (summed_rows.precincts > 1 || long_runs > 0);
        if is_sum {
            matching_lines.insert(row.line);
            lines_with_word.extend(has_word.then_some(row.line));
            long_runs = long_runs.saturating_add((run.precincts > 1).into());
        }
        if is_sum || is_labelled(row) {
            run = PrecinctSum::default();
        } else {
            run.add(row);
            all.add(row);
        }
    }
    if long_runs > 1 && run.precincts == 0 {
        matching_lines
    } else {
        lines_with_word
    }
}

/// Finds rows with the name of a precinct and as many people as all others together, in the list or in
/// their county.
pub(super) fn suspected_sums(precincts: &[Precinct]) -> Vec<Problem> {
    let sums = Sums::new(precincts);
    let is_half = |size: u64, sum: &PrecinctSum| {
        size >= MIN_SUSPECT_SIZE
            && sum.precincts > MIN_SUMMED_PRECINCTS
            && size.checked_mul(2) == Some(sum.size)
    };
    let problems = precincts.iter().filter_map(|precinct| {
        let size = precinct.delegates_or_voters?;
        let county = sums.counties.get(precinct.county.as_str())?;
        let summed_precincts = if is_half(size, &sums.all) {
            "all other precincts of the list"
        } else if is_half(size, county) {
            "all other precincts of its county"
        } else {
            return None;
        };
        let name = &precinct.name;
        let what = format!(
            "`{name}` has {size}, as many as {summed_precincts} together; delete the line if it adds them up, or write `-` if this number \
             is wrong"
        );
        Some(Problem::new(precinct.line, what))
    });
    problems.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each line is `county,name,size`, beginning with line 2.
    fn rows(text: &str) -> Vec<Precinct> {
        let rows = (2..).zip(text.lines()).map(|(line, row)| {
            let cells: Vec<&str> = row.split(',').collect();
            Precinct {
                line,
                county: cells[0].to_owned(),
                name: cells[1].to_owned(),
                delegates_or_voters: cells[2].parse().ok(),
                ..Precinct::default()
            }
        });
        rows.collect()
    }

    const LIST: &str = "\
Adair,Greenfield 1,400
Adair,Greenfield 2,300
Adair,Total Wine & More,100
Polk,Ankeny 1,900
Polk,Ankeny 2,800
Polk,Ankeny 3,700
";

    #[test]
    fn rows_that_add_up_others_are_left_out() {
        for sum in [
            ",Total,3200",
            "TOTAL,,3200",
            "Total,Total,",
            ",,3200",
            "Polk Total,,2400",
            "Polk,Subtotal,2400",
            "Polk,,2400",
            ",Total (6 precincts),3200",
            ",Suma total del condado,2400",
        ] {
            let (sums, precincts) = split_off_sums(&rows(&format!("{LIST}{sum}\n")));
            assert_eq!((sums.len(), precincts.len()), (1, 6), "{sum}");
            assert_eq!(sums[0].line, 8);
        }
        let (sums, precincts) = split_off_sums(&rows(LIST));
        assert_eq!((sums.len(), precincts.len()), (0, 6));
        assert!(suspected_sums(&precincts).is_empty());
    }

    /// A row without a name may be anything. It stays, and is refused because the name is missing.
    #[test]
    fn a_row_without_a_name_is_a_sum_only_if_its_number_is() {
        let (sums, precincts) = split_off_sums(&rows(&format!("{LIST},,3300\n")));
        assert_eq!((sums.len(), precincts.len()), (0, 7));
    }

    #[test]
    fn a_sum_with_the_name_of_a_precinct_is_suspected() {
        for (row, expected) in [
            ("Iowa,Iowa,3200", "of the list"),
            ("Polk,Polk County,2400", "of its county"),
        ] {
            let rows = rows(&format!("{LIST}{row}\n"));
            let suspects = suspected_sums(&rows);
            assert_eq!(suspects.len(), 1, "{row}");
            assert!(suspects[0].what.contains(expected), "{}", suspects[0]);
        }
    }
}

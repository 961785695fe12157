//! Reads the rows of a list as precincts, and separates the rows that are sums of others.

use release::{Row, Table};
use text::{DecimalMark, whole_digits};

use super::Problem;
use super::column_kind::ColumnKind;
use super::columns::Columns;
use super::night::Night;
use super::precinct::Precinct;
use super::sums::{self, SumLine};

/// The contents of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct List {
    /// The precincts, in the order of the list.
    pub precincts: Vec<Precinct>,
    /// Lines that are sums of others, and not precincts.
    pub sums: Vec<SumLine>,
}

/// Reads every row. `name_fault` says why a name cannot be used in an election.
pub fn list(
    table: &Table,
    columns: &Columns,
    night: Night,
    name_fault: impl Fn(&str) -> Option<String>,
) -> Result<List, Vec<Problem>> {
    let mut problems = Vec::new();
    let mut rows = Vec::new();
    for row in table.rows() {
        match precinct(row, columns, night) {
            Ok(precinct) => rows.push(precinct),
            Err(problem) => problems.push(problem),
        }
    }
    let (sums, precincts) = sums::split(&rows);
    for precinct in &precincts {
        let fault = fault(precinct, columns, &name_fault);
        problems.extend(fault.map(|what| Problem::new(precinct.line, what)));
    }
    problems.extend(sums::suspects(&precincts));
    if precincts.is_empty() && problems.is_empty() {
        let line = table.rows().last().map_or(1, Row::line);
        problems.push(Problem::new(
            line,
            "the list has no precinct; add a row for each",
        ));
    }
    if problems.is_empty() {
        Ok(List { precincts, sums })
    } else {
        problems.sort_by_key(|problem| problem.line);
        Err(problems)
    }
}

/// Why a row cannot be a precinct, and what to do.
fn fault(
    precinct: &Precinct,
    columns: &Columns,
    name_fault: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    let Precinct {
        name, county, code, ..
    } = precinct;
    let has_county = columns.place(ColumnKind::County).is_some();
    if name.is_empty() {
        return Some(
            "it has no name; write one, or delete the line if it is not a precinct".to_owned(),
        );
    }
    if has_county && county.is_empty() {
        return Some(format!(
            "`{name}` has no county; write it into every row, or delete the line if it is a heading"
        ));
    }
    if let Some(date) = [name, code].into_iter().find(|text| is_date(text)) {
        return Some(format!(
            "`{date}` is a date that a spreadsheet made of a code such as 3-2; set the column's format to Text, and type \
             the codes again"
        ));
    }
    for name in [name, county].into_iter().filter(|name| !name.is_empty()) {
        if let Some(fault) = name_fault(name) {
            return Some(fault);
        }
        if caucus::parse_name(name).is_none() {
            return Some(format!(
                "`{name}` is too long or has an invisible character; write at most 120 letters"
            ));
        }
    }
    None
}

/// Whether a spreadsheet has turned a code into a date: `3-Feb`.
fn is_date(text: &str) -> bool {
    const MONTHS: [&str; 12] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ];
    text.split_once('-').is_some_and(|(day, month)| {
        (1..=2).contains(&day.len())
            && day.bytes().all(|digit| digit.is_ascii_digit())
            && MONTHS.contains(&month)
    })
}

fn precinct(row: Row<'_>, columns: &Columns, night: Night) -> Result<Precinct, Problem> {
    let text = |kind| columns.cell(row, kind).to_owned();
    let code = text(ColumnKind::Id);
    let mut name = text(ColumnKind::Name);
    if columns.place(ColumnKind::Name).is_none() {
        name.clone_from(&code);
    }
    let size = if night.awards() {
        ColumnKind::Delegates
    } else {
        ColumnKind::Voters
    };
    Ok(Precinct {
        line: row.line(),
        name,
        code,
        county: text(ColumnKind::County),
        size: number(row, columns, size)?,
        convention: number(row, columns, ColumnKind::Convention)?,
        state_delegates: number(row, columns, ColumnKind::StateDelegates)?,
        district: text(ColumnKind::District),
    })
}

/// A number; `None` if it is not known. People and delegates are whole numbers, so `1.060` is 1060
/// here.
fn number(row: Row<'_>, columns: &Columns, kind: ColumnKind) -> Result<Option<u64>, Problem> {
    let text = columns.cell(row, kind);
    if matches!(
        text.to_lowercase().as_str(),
        "" | "-" | "–" | "—" | "?" | "n/a"
    ) {
        return Ok(None);
    }
    let digits =
        whole_digits(text, DecimalMark::Point).or_else(|| whole_digits(text, DecimalMark::Comma));
    let number = digits.and_then(|digits| digits.parse().ok());
    let number = number.filter(|number| *number <= caucus::MAX_WRITTEN);
    number.map(Some).ok_or_else(|| {
        Problem::new(
            row.line(),
            format!(
                "`{text}` in the column `{kind}` is not a number; write plain digits, or `-` if it is not known"
            ),
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a file for a night of votes: its precincts, or its problems.
    fn read(text: &str) -> Result<List, Vec<Problem>> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("precincts.csv");
        std::fs::write(&file, text).unwrap();
        let table = Table::read_any(&file, |cell| {
            Columns::is_known(ColumnKind::OF_PRECINCTS, cell, &[])
        })
        .unwrap();
        let columns = Columns::guess(table.header(), Night::Vote, &[]).unwrap();
        let fault = |name: &str| name.starts_with('=').then(|| "a formula".to_owned());
        list(&table, &columns, Night::Vote, fault)
    }

    /// One list as different spreadsheets save it, with titles, notes and sums around it.
    #[test]
    fn a_list_says_the_same_however_it_was_saved() {
        let plain = "County,Precinct,Voters\nStory,Ames 1,1204\nStory,Ames 2,\n";
        let expected = read(plain).unwrap().precincts;
        assert_eq!(expected.len(), 2);
        assert_eq!(expected[0].size, Some(1204));
        assert_eq!(expected[1].size, None);
        for (text, above) in [
            (plain.replace("1204", "\"1,204\"").replace('\n', "\r\n"), 0),
            (plain.replace(',', ";").replace("1204", "1.204"), 0),
            (plain.replace(',', "\t").replace("1204", "1 204"), 0),
            (format!("Precincts of Story County\n\n{plain}"), 2),
            (format!("{plain},Total,1204\n"), 0),
            (plain.replace("Ames 2,", "Ames 2,n/a"), 0),
        ] {
            let mut precincts = read(&text).unwrap().precincts;
            for precinct in &mut precincts {
                precinct.line -= above;
            }
            assert_eq!(precincts, expected, "{text}");
        }
    }

    #[test]
    fn a_line_that_cannot_be_used_is_named_with_its_cause() {
        for (row, words) in [
            ("Story,,900", "no name"),
            (",Ames 3,900", "no county"),
            ("Story,Ames 3,9OO", "`9OO`"),
            ("Story,Ames 3,1.5", "`1.5`"),
            ("Story,Ames 3,-5", "`-5`"),
            ("Story,3-Feb,900", "date"),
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
            assert!(problems[0].what.contains(words), "{}", problems[0]);
        }
        let problems = read("County,Precinct,Voters\n,Total,5\n").unwrap_err();
        assert!(problems[0].what.contains("no precinct"), "{}", problems[0]);
    }
}

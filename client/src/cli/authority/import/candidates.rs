//! The candidates' names: from the command line, from a file, or typed at a question.

use std::collections::BTreeSet;
use std::path::Path;

use lists::import::{ContestColumns, Winning, heading, is_no_candidate, is_question, other_method};
use spreadsheet::{Likeness, Table};
use text::NotText;

use super::questions;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, files, warn};

/// How many lines are searched for a table's column names; titles may come before them.
const LOOKED_THROUGH: usize = 30;

/// The candidates' names, at least one, and what their file says about seats and threshold.
pub(super) fn names(
    output: Output,
    given: &[String],
    file: Option<&Path>,
) -> Outcome<(Vec<String>, Winning)> {
    let (names, winning) = match file {
        Some(file) => read(file)?,
        None if given.is_empty() => (questions::candidates(output)?, Winning::default()),
        None => (given.to_vec(), Winning::default()),
    };
    let names = names.iter().flat_map(|name| {
        let answers: Vec<String> = name.split('/').map(text::name).collect();
        if is_question(&answers) {
            answers
        } else {
            vec![text::name(name)]
        }
    });
    let names: Vec<String> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() {
        return Err(Failure::new(Exit::Usage, "no candidate was given")
            .now("give --candidate NAME, once for each, or --candidates FILE"));
    }
    Ok((names, winning))
}

/// Names the lines that do not become candidates.
pub(super) fn warn_of_other_lines<'n>(names: impl Iterator<Item = &'n String>) {
    let others: BTreeSet<&str> = names
        .map(String::as_str)
        .filter(|name| is_no_candidate(name))
        .collect();
    if !others.is_empty() {
        warn(&format!(
            "these are no candidates, and are left out: {}; chairs report a ballot without a valid vote as blank or rejected",
            Vec::from_iter(others).join(", ")
        ));
    }
}

/// Reads the column of candidates if the file has one with a known name; otherwise every line is a candidate.
fn read(file: &Path) -> Outcome<(Vec<String>, Winning)> {
    let is_heading = |cell: &str| heading(cell.trim_matches('"')).is_some();
    let text = text::decode(&files::read(file)?);
    if text != Err(NotText::Workbook) {
        let text = text.or_unreadable(file)?;
        let mut head = text.lines().take(LOOKED_THROUGH);
        if !head.any(|line| line.split([',', ';', '\t']).any(is_heading)) {
            return Ok((
                text.lines().map(str::to_owned).collect(),
                Winning::default(),
            ));
        }
    }
    let table = Table::read_any(file, None, |cell| {
        is_heading(cell).then_some(Likeness::Exact)
    })
    .or_fail(Exit::Usage, "the list of candidates cannot be read")?;
    if !table.has_header() && table.header().len() > 1 {
        return Err(Failure::new(
            Exit::Usage,
            "no column looks like the names of the candidates",
        )
        .now("write `Candidate` above them"));
    }
    if let Some(column) = ContestColumns::dividing(&table) {
        let what = format!("the column `{column}` puts the candidates into several contests");
        return Err(Failure::new(Exit::Usage, what).now(
            "give this file with --contests instead of --candidates; if all run against each other, delete the column",
        ));
    }
    let columns = table.header().iter().enumerate();
    let column = columns
        .filter_map(|(place, name)| Some((heading(name)?, place)))
        .min();
    let column = column.map_or(0, |(_, place)| place);
    let others = (0..table.header().len()).filter(|place| *place != column);
    let mut doubts =
        others.filter_map(|place| table.rows().find_map(|row| other_method(row.cell(place))));
    if let Some(doubt) = doubts.next() {
        warn(&doubt);
    }
    let winning = ContestColumns::winning(&table).map_err(|why| {
        Failure::new(Exit::Usage, "the list of candidates cannot be read").why(why)
    })?;
    let names = table.rows().map(|row| row.unwrapped(row.cell(column)));
    Ok((names.collect(), winning))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_of_candidates_is_a_list_or_a_table() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("candidates.txt");
        for text in [
            "Ana Ruiz\nO’Malley, Jo\n",
            "\u{feff}Ana Ruiz\r\n\r\n O’Malley, Jo \r\n",
            "Party;Candidate\nX;Ana Ruiz\nY;O’Malley, Jo\n",
            "Ballot of 2028\n\"Candidates\"\nAna Ruiz\n\"O’Malley, Jo\"\n",
        ] {
            std::fs::write(&file, text).unwrap();
            let output = Output {
                json: true,
                quiet: true,
                is_step: false,
            };
            let (names, _) = names(output, &[], Some(&file)).unwrap();
            assert_eq!(names, ["Ana Ruiz", "O’Malley, Jo"], "{text}");
        }
    }

    #[test]
    fn read_refuses_candidates_for_different_offices() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("candidates.csv");
        for (office, is_read) in [("Clerk", false), ("mayor", true), ("", true)] {
            std::fs::write(
                &file,
                format!("Office,Candidate\nMayor,Ash\n{office},Elm\n"),
            )
            .unwrap();
            assert_eq!(read(&file).is_ok(), is_read, "{office}");
        }
    }
}

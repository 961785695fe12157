//! Reads the candidates' names, and makes the rules with them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{ElectionRules, LineKind};
use cluster_client::{CliError, CliResult};
use files::text::{self, NotText};
use spreadsheet::{HeaderMatch, Table};

use crate::election::{
    BallotOptions, CandidateColumns, Contest, ContestColumns, ContestsBySheet, DelegateSettings,
    NightTemplate, WinningRule, candidate_heading_rank, doubtful_line_warnings, guess_line_kind,
    is_blank_or_sum, is_question,
};
use crate::{Warn, names};

/// How many lines are searched for a table's column names; titles may come before them.
const MAX_HEADER_LINES: usize = 30;

/// Tidies the names, and splits `Yes/No` into its answers. At least one must remain.
pub fn clean_names(names: &[String]) -> CliResult<Vec<String>> {
    let names = names.iter().flat_map(|name| {
        let answers: Vec<String> = name.split('/').map(text::normalize_name).collect();
        if is_question(&answers) {
            answers
        } else {
            vec![text::normalize_name(name)]
        }
    });
    let names: Vec<String> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() {
        return Err(CliError::usage("no candidate was given")
            .advise("give --candidate NAME, once for each, or --candidates FILE"));
    }
    Ok(names)
}

pub fn rules_of_contests(
    template: NightTemplate,
    contests: &[Contest],
    sheets: &ContestsBySheet,
    (ballot, kinds): (&BallotOptions, &LineKinds),
    warn: Warn,
) -> CliResult<ElectionRules> {
    let name_lists: Vec<&[String]> = contests.iter().map(|it| it.candidates.as_slice()).collect();
    warn_of_non_candidates(&name_lists, kinds, warn);
    let rules = template.rules_of_contests(contests, sheets, ballot);
    rules.map(|it| with_kinds(it, kinds)).map_err(|why| {
        let mentions_threshold = why.contains("threshold");
        let failure = CliError::usage("cannot make a rule file").why(why);
        if mentions_threshold {
            return failure;
        }
        failure.advise(
            "give each precinct only its own contests in a column `contests`, or save lines with \
                 --no-write-ins and --no-blank-ballots",
        )
    })
}

pub fn rules_of_one_contest(
    template: NightTemplate,
    names: &[String],
    (ballot, kinds): (&BallotOptions, &LineKinds),
    winning_rule: WinningRule,
    warn: Warn,
) -> CliResult<ElectionRules> {
    warn_of_non_candidates(&[names], kinds, warn);
    let rules_error = |why| CliError::usage("cannot make a rule file").why(why);
    let rules = template.rules(names, ballot, winning_rule);
    let rules = rules.map_err(rules_error)?;
    names::parse_rules(&rules.to_string()).map_err(|error| rules_error(error.what))?;
    Ok(with_kinds(rules, kinds))
}

/// What the organiser has said about lines, by their names.
pub type LineKinds = BTreeMap<String, LineKind>;

fn with_kinds(rules: ElectionRules, kinds: &LineKinds) -> ElectionRules {
    rules.with_line_kinds(|line| {
        let stated_kind = kinds.get(&line.name).copied();
        stated_kind.unwrap_or_else(|| guess_line_kind(&line.name))
    })
}

/// Names the lines that do not become candidates, and those that perhaps should not.
fn warn_of_non_candidates(contests: &[&[String]], kinds: &LineKinds, warn: Warn) {
    let default_kinds = contests.iter().map(|names| {
        let names = names.iter().filter(|it| !kinds.contains_key(*it));
        names.cloned().collect()
    });
    let default_kinds: Vec<Vec<String>> = default_kinds.collect();
    for warning in doubtful_line_warnings(&default_kinds) {
        warn(&warning);
    }
    let names = contests.iter().copied().flatten().map(String::as_str);
    let non_candidates: BTreeSet<&str> = names.filter(|name| is_blank_or_sum(name)).collect();
    if !non_candidates.is_empty() {
        warn(&format!(
            "these are no candidates, and are left out: {}; chairs report a ballot without a valid vote as blank or rejected",
            Vec::from_iter(non_candidates).join(", ")
        ));
    }
}

/// The candidates of one contest, and what their file says about how it is won.
#[derive(Debug, Default)]
pub struct CandidateList {
    /// In the order of the file.
    pub names: Vec<String>,
    /// Seats, marks and threshold.
    pub winning_rule: WinningRule,
    pub delegates: DelegateSettings,
    /// Why the file may mean several seats, although it states none.
    pub seats_doubt: Option<String>,
}

impl CandidateList {
    pub fn from_names(names: Vec<String>) -> Self {
        Self {
            names,
            ..Self::default()
        }
    }
}

/// Reads the column of candidates if the file has one with a known name; otherwise every line is a candidate.
pub fn read(file: &Path, bytes: &[u8], warn: Warn) -> CliResult<CandidateList> {
    let cell_likeness = |cell: &str| match candidate_heading_rank(cell.trim_matches('"')) {
        Some(_) => Some(HeaderMatch::Exact),
        None => CandidateColumns::is_heading(cell).then_some(HeaderMatch::Partial),
    };
    // A line with only `Family` or `First` is a choice, and no heading.
    let is_header = |line: &str| {
        let may_be_partial =
            line.contains([',', ';', '\t']) || line.to_lowercase().contains("name");
        let mut cells = line.split([',', ';', '\t']).filter_map(cell_likeness);
        cells.any(|it| it == HeaderMatch::Exact || may_be_partial)
    };
    let text = text::decode(bytes);
    if text != Err(NotText::Workbook) {
        let text = text.map_err(|error| {
            CliError::usage(format!("cannot read `{}`", file.display())).caused_by(&error)
        })?;
        let mut first_lines = text.lines().take(MAX_HEADER_LINES);
        if !first_lines.any(is_header) {
            let names = text.lines().map(str::to_owned).collect();
            return Ok(CandidateList::from_names(names));
        }
    }
    let read_error = CliError::usage("the list of candidates cannot be read");
    let table = Table::read_any(file, None, cell_likeness)
        .map_err(|error| read_error.clone().caused_by(&error))?;
    if !table.has_header() && table.header().len() > 1 {
        return Err(no_names_error());
    }
    if let Some(contest_column) = ContestColumns::find_dividing_column(&table) {
        let what =
            format!("the column `{contest_column}` puts the candidates into several contests");
        return Err(CliError::usage(what).advise(
            "give this file with --contests instead of --candidates; if all run against each other, delete the column",
        ));
    }
    let columns = table.header().iter().enumerate();
    let best_column = columns
        .filter_map(|(index, name)| Some((candidate_heading_rank(name)?, index, name)))
        .min();
    let exact_column = best_column.filter(|(.., name)| name.to_lowercase().contains("candidat"));
    let only_column = (table.header().len() == 1).then_some(0);
    let exact_column = exact_column.map(|(_, index, _)| index);
    let vague_column = best_column.map(|(_, index, _)| index).or(only_column);
    let name_columns =
        CandidateColumns::find(&table, exact_column, vague_column).ok_or_else(no_names_error)?;
    let names = table.rows().map(|row| name_columns.name(row)).collect();
    let settings =
        ContestColumns::of_one_contest(&table, name_columns).single_contest_settings(&table);
    let (winning_rule, delegates, doubts) = settings.map_err(|why| read_error.why(why))?;
    for warning in doubts.warnings {
        warn(&warning);
    }
    Ok(CandidateList {
        names,
        winning_rule,
        delegates,
        seats_doubt: doubts.seats_doubt,
    })
}

fn no_names_error() -> CliError {
    CliError::usage("no column looks like the names of the candidates")
        .advise("write `Candidate` above them")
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
            let names = read(&file, text.as_bytes(), |_| ()).unwrap().names;
            let names = clean_names(&names).unwrap();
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
            assert_eq!(
                read(&file, &std::fs::read(&file).unwrap(), |_| ()).is_ok(),
                is_read,
                "{office}"
            );
        }
    }
}

//! Warnings about what a ballot may mean, but the import does not read so. A list of known words always lacks one, so
//! these look at forms: a small number, a line that is no name, a column with one number for each contest.

use std::collections::{BTreeMap, BTreeSet};

use files::text::{has_listed_word, words};
use spreadsheet::Table;

use super::candidates::{is_blank_or_sum, is_electable_name, is_question, is_write_ins};
use super::column_kind::header_words;
use super::contest_assignment::parse_yes_no;
use super::contest_ids::name_key;
use super::winning::parse_small_number;
use super::{Columns, WinningRule, unsupported_method_warning};

/// The beginnings of words about seats and marks.
const SEAT_STEMS: &str = "seat elect vot vacan position opening spot slot winner member choose select pick mark top puesto \
                     escano elig elij";

/// Words that a ballot has, and the name of a person has not.
const NON_NAME_WORDS: &str = "no none not nobody any all other others of the and or for against vote votes voters ballot \
                            ballots write writein candidate candidates filed preference total blank open vacant tbd \
                            withdrawn ninguno ninguna otros";

const MAX_LISTED: usize = 12;

/// A warning if names have a number of seats or marks that their contests do not have.
pub fn seats_warning<'n>(contests: impl Iterator<Item = (&'n str, WinningRule)>) -> Option<String> {
    let names = contests.filter(|(name, winning_rule)| has_unused_number(name, *winning_rule));
    let names = quote_names(names.map(|(name, _)| name))?;
    Some(format!("the number in {names} is not read as seats"))
}

fn has_unused_number(name: &str, winning_rule: WinningRule) -> bool {
    let mut spaced_name = String::new();
    for character in name.chars() {
        if character.is_alphabetic() && spaced_name.ends_with(|it: char| it.is_ascii_digit()) {
            spaced_name.push(' ');
        }
        spaced_name.push(character);
    }
    let name_words = words(&spaced_name);
    let is_used =
        |count: u8| count == 1 || [winning_rule.seats, winning_rule.marks].contains(&Some(count));
    let is_near_seat_word = |index: usize| {
        // `District 3` has its own noun, and so has `Seat 3` if a column gives the seats.
        let prior_word = name_words.get(index.saturating_sub(1)..index);
        let prior_word = prior_word.unwrap_or_default();
        let is_label =
            has_listed_word(prior_word, "district dist ward precinct zone area division")
                || winning_rule.seats.is_some() && has_listed_word(prior_word, "seat position");
        let up_to_near = name_words.iter().take(index + 4);
        let mut near_words = up_to_near.skip(index.saturating_sub(6));
        !is_label && near_words.any(|it| is_seat_word(it))
    };
    let mut remarks = name.split(['(', ')', '[', ']']).skip(1).step_by(2);
    name_words.iter().enumerate().any(|(index, word)| {
        parse_small_number(word).is_some_and(|it| !is_used(it)) && is_near_seat_word(index)
    }) || remarks.any(|it| parse_small_number(it.trim()).is_some_and(|it| !is_used(it)))
}

fn is_seat_word(word: &str) -> bool {
    SEAT_STEMS.split(' ').any(|stem| word.starts_with(stem))
}

/// One row of a table, as the import has read it.
pub(super) struct ParsedRow<'r> {
    pub(super) contest: &'r str,
    pub(super) winning_rule: WinningRule,
    pub(super) candidate: &'r str,
}

/// A cell with more words is prose, such as a candidate's answer to a survey.
const MAX_VALUE_WORDS: usize = 8;

/// Why contests without a stated number of seats may have several.
/// `unused_columns` has the indexes of the unused columns.
pub(super) fn seats_doubt(
    table: &Table,
    unused_columns: &[usize],
    rows: &[ParsedRow<'_>],
) -> Option<String> {
    let names = rows
        .iter()
        .filter(|row| !row.winning_rule.has_seats_or_marks());
    seats_warning(names.map(|row| (row.contest, row.winning_rule))).or_else(|| {
        let index = unused_columns.iter().find(|index| {
            let (heading, mut cells) = column_values(table, **index, rows);
            cells.retain(|(_, row)| !row.winning_rule.has_seats_or_marks());
            may_have_seats(&heading, &cells)
        })?;
        let column = Columns::label(table, *index);
        Some(format!("the column `{column}` may have the seats"))
    })
}

/// The words of a column's name, and its cells that are no prose.
fn column_values<'r>(
    table: &'r Table,
    index: usize,
    rows: &'r [ParsedRow<'r>],
) -> (Vec<String>, Vec<(&'r str, &'r ParsedRow<'r>)>) {
    let mut cells: Vec<_> = table.column_values(index).zip(rows).collect();
    cells.retain(|(cell, _)| (1..=MAX_VALUE_WORDS).contains(&words(cell).len()));
    let heading = header_words(table.header().get(index).map_or("", String::as_str));
    (heading, cells)
}

/// Warnings about a column that is not used. `rows` are all rows of the table.
pub(super) fn column_warnings(table: &Table, index: usize, rows: &[ParsedRow<'_>]) -> Vec<String> {
    let (heading, cells) = column_values(table, index, rows);
    let column = Columns::label(table, index);
    let values = || cells.iter().map(|(cell, _)| *cell);
    let mut warnings = Vec::from_iter(values().find_map(unsupported_method_warning));
    if may_have_seats(&heading, &cells) {
        warnings.push(format!("the column `{column}` may have the seats, but is not used; if it has them, call it `seats`"));
    }
    let stems = ["withdr", "disqual", "drop"];
    let is_withdrawal = |word: &String| stems.iter().any(|it| word.starts_with(it));
    let has_statuses = has_listed_word(&heading, "status") && values().min() != values().max();
    let has_withdrawals = values().any(|cell| words(cell).first().is_some_and(is_withdrawal));
    if has_statuses || heading.iter().any(is_withdrawal) || has_withdrawals {
        warnings.push(format!(
            "the column `{column}` may say that people have left the race, but every row is a candidate; delete the rows \
             of those who are not on the ballot"
        ));
    }
    warnings.extend(quote_names(divided_contests(&cells).into_iter()).map(|names| {
        format!(
            "all candidates for {names} run against each other, although the column `{column}` divides them; if these are \
             separate contests, add the `{column}` to each contest's name"
        )
    }));
    warnings
}

/// Whether a column has one small number for each contest, or words such as `vote for 2`.
fn may_have_seats(heading: &[String], cells: &[(&str, &ParsedRow<'_>)]) -> bool {
    let mut values: BTreeMap<&str, BTreeSet<Option<u8>>> = BTreeMap::new();
    let mut differs = false;
    for (cell, row) in cells {
        let count = parse_small_number(cell.trim_end_matches(".0"));
        let seats = row.winning_rule.seats.or(row.winning_rule.marks);
        if count.is_none()
            && has_unused_number(&format!("{} {cell}", heading.join(" ")), row.winning_rule)
        {
            return true;
        }
        values.entry(row.contest).or_default().insert(count);
        differs |= (seats.is_none() || heading.iter().any(|it| is_seat_word(it)))
            && count != seats.or(Some(1));
    }
    let has_one_number = |it: &BTreeSet<_>| it.len() == 1 && !it.contains(&None);
    differs && values.values().all(has_one_number)
}

/// The contests in which a column has several groups that would each be a race. Yes and no name no groups.
fn divided_contests<'r>(cells: &[(&str, &ParsedRow<'r>)]) -> Vec<&'r str> {
    let mut subgroups: BTreeMap<(&str, Vec<String>), (u8, u8)> = BTreeMap::new();
    for (cell, row) in cells.iter().filter(|(cell, row)| {
        is_electable_name(row.candidate) && (parse_yes_no(cell).is_none() || *cell == "1")
    }) {
        let rule = row.winning_rule;
        let seats = rule.seats.or(rule.marks).unwrap_or(1);
        let subgroup = (row.contest, name_key(cell));
        let (people, _) = subgroups.entry(subgroup).or_insert((0, seats));
        *people = people.saturating_add(1);
    }
    subgroups.retain(|_, (people, seats)| people > seats);
    let races: Vec<&str> = subgroups.into_keys().map(|(contest, _)| contest).collect();
    let by_contest = races.chunk_by(|one, other| one == other);
    by_contest.filter_map(|it| it.get(1).copied()).collect()
}

/// Warnings about the lines of these contests that may not be people.
pub fn doubtful_line_warnings(contests: &[Vec<String>]) -> Vec<String> {
    let races = || contests.iter().filter(|names| !is_question(names));
    let lines = || races().flatten();
    let has_full_names = lines().any(|it| is_electable_name(it) && outside_brackets(it).len() > 1);
    let is_doubtful = |name: &&String| {
        let name_words = outside_brackets(name);
        let has_digits = name_words.concat().contains(|it: char| it.is_ascii_digit());
        let is_repeated = races().filter(|names| names.contains(name)).count() > 1;
        let is_ticket = name.contains(" and ") && name_words.len() > 3;
        name_words != ["uncommitted"]
            && (name_words.len() == 1 && has_full_names
                || has_digits
                || is_repeated
                || !is_ticket && has_listed_word(&name_words, NON_NAME_WORDS))
    };
    let is_abstention = |name: &str| words(name).first().is_some_and(|it| it.starts_with("abst"));
    let lines =
        lines().filter(|it| !is_write_ins(it) && !is_blank_or_sum(it) && !is_abstention(it));
    let name_warning = quote_names(lines.filter(is_doubtful).map(String::as_str)).map(|names| {
        format!(
            "each of these lines counts as one candidate, who can win: {names}; if one stands for several people, give \
             --line NAME=several; if it must never win, give --line NAME=never"
        )
    });
    let merge_warnings = races().filter_map(|names| {
        let write_ins = || names.iter().filter(|it| is_write_ins(it));
        write_ins().nth(1)?;
        let write_ins = quote_names(write_ins().map(String::as_str))?;
        Some(format!("{write_ins} become one line for write-ins"))
    });
    let merge_warnings: BTreeSet<String> = merge_warnings.collect();
    name_warning.into_iter().chain(merge_warnings).collect()
}

fn outside_brackets(name: &str) -> Vec<String> {
    let parts = name.split(['(', ')', '[', ']']).step_by(2);
    parts.flat_map(words).collect()
}

/// Each name once. `None` without any.
fn quote_names<'n>(names: impl Iterator<Item = &'n str>) -> Option<String> {
    let names: BTreeSet<&str> = names.collect();
    let listed_names = names.iter().take(MAX_LISTED);
    let mut labels: Vec<String> = listed_names.map(|it| format!("`{it}`")).collect();
    labels.extend((names.len() > MAX_LISTED).then(|| format!("{} more", names.len() - MAX_LISTED)));
    (!labels.is_empty()).then(|| caucus::list_in_words(&labels, "and"))
}

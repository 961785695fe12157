//! Warnings about what a ballot may mean, but the import does not read so. A list of known words always lacks one, so
//! these look at forms: a small number, a line that is no name, a column with one number for each contest.

use std::collections::{BTreeMap, BTreeSet};

use spreadsheet::Table;
use text::{has_any, words};

use super::candidates::{is_no_candidate, is_person_name, is_question, is_write_ins};
use super::column_kind::header_words;
use super::columns::Columns;
use super::contest_ids::key;
use super::contest_marks::parse_yes_no;
use super::winning::{Winning, other_method, small_number};

/// The beginnings of words about seats and marks.
const SEAT_STEMS: &str = "seat elect vot vacan position opening spot slot winner member choose select pick mark top puesto \
                     escano elig elij";

/// Words that a ballot has, and the name of a person has not.
const NON_NAME_WORDS: &str = "no none not nobody any all other others of the and or for against vote votes voters ballot \
                            ballots write writein candidate candidates filed preference total blank open vacant tbd \
                            withdrawn ninguno ninguna otros";

/// How many names a warning lists.
const MAX_LISTED: usize = 12;

/// A warning if names have a number of seats or marks that their contests do not have.
pub fn seats_warning<'n>(contests: impl Iterator<Item = (&'n str, Winning)>) -> Option<String> {
    let names = contests.filter(|(name, winning)| has_unused_number(name, *winning));
    Some(format!(
        "the number in {} is not read as seats; if several people are elected, write how many into a column `seats`, or \
         give --seats for one contest",
        quote_names(names.map(|(name, _)| name))?
    ))
}

fn has_unused_number(name: &str, winning: Winning) -> bool {
    let mut spaced_name = String::new();
    for character in name.chars() {
        spaced_name.extend(
            (character.is_alphabetic() && spaced_name.ends_with(|it: char| it.is_ascii_digit()))
                .then_some(' '),
        );
        spaced_name.push(character);
    }
    let name_words = words(&spaced_name);
    let is_used = |count: u8| count == 1 || [winning.seats, winning.marks].contains(&Some(count));
    let is_near_seat_word = |index: usize| {
        // `District 3` has its own noun, and so has `Seat 3` if a column gives the seats.
        let prior_word = index
            .checked_sub(1)
            .and_then(|index| name_words.get(index..=index))
            .unwrap_or_default();
        let is_label = has_any(prior_word, "district dist ward precinct zone area division")
            || winning.seats.is_some() && has_any(prior_word, "seat position");
        !is_label
            && name_words
                .iter()
                .take(index + 4)
                .skip(index.saturating_sub(6))
                .any(|it| is_seat_word(it))
    };
    let mut remarks = name.split(['(', ')', '[', ']']).skip(1).step_by(2);
    name_words.iter().enumerate().any(|(index, word)| {
        small_number(word).is_some_and(|it| !is_used(it)) && is_near_seat_word(index)
    }) || remarks.any(|it| small_number(it.trim()).is_some_and(|it| !is_used(it)))
}

fn is_seat_word(word: &str) -> bool {
    SEAT_STEMS.split(' ').any(|stem| word.starts_with(stem))
}

/// One row of a table, as the import has read it.
pub(super) struct ParsedRow<'r> {
    pub(super) contest: &'r str,
    pub(super) winning: Winning,
    pub(super) candidate: &'r str,
}

/// A cell with more words is prose, such as a candidate's answer to a survey.
const MAX_VALUE_WORDS: usize = 8;

/// Warnings about a column that is not used. `rows` are all rows of the table.
pub(super) fn column_warnings(table: &Table, index: usize, rows: &[ParsedRow<'_>]) -> Vec<String> {
    let cells = table.rows().map(|row| row.cell(index)).zip(rows);
    let cells: Vec<_> = cells
        .filter(|(cell, _)| (1..=MAX_VALUE_WORDS).contains(&words(cell).len()))
        .collect();
    let heading = table
        .header()
        .get(index)
        .map(|it| header_words(it))
        .unwrap_or_default();
    let column = Columns::label(table, index);
    let mut warnings = Vec::from_iter(cells.iter().find_map(|(cell, _)| other_method(cell)));
    if may_have_seats(&heading, &cells) {
        warnings.push(format!("the column `{column}` may have the seats, but is not used; if it has them, call it `seats`"));
    }
    let is_withdrawal = |word: &String| {
        ["withdr", "disqual", "drop"]
            .iter()
            .any(|it| word.starts_with(it))
    };
    let has_statuses = has_any(&heading, "status")
        && cells
            .windows(2)
            .any(|it| matches!(it, [one, other] if one.0 != other.0));
    if has_statuses
        || heading.iter().any(is_withdrawal)
        || cells
            .iter()
            .any(|(cell, _)| words(cell).first().is_some_and(is_withdrawal))
    {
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
        let (count, seats) = (
            small_number(cell.trim_end_matches(".0")),
            row.winning.seats.or(row.winning.marks),
        );
        if count.is_none()
            && has_unused_number(&format!("{} {cell}", heading.join(" ")), row.winning)
        {
            return true;
        }
        values.entry(row.contest).or_default().insert(count);
        differs |= (seats.is_none() || heading.iter().any(|it| is_seat_word(it)))
            && count != seats.or(Some(1));
    }
    differs
        && values
            .values()
            .all(|it| it.len() == 1 && !it.contains(&None))
}

/// The contests in which a column has several groups that would each be a race. Yes and no name no groups.
fn divided_contests<'r>(cells: &[(&str, &ParsedRow<'r>)]) -> Vec<&'r str> {
    let mut subgroups: BTreeMap<(&str, Vec<String>), (u8, u8)> = BTreeMap::new();
    for (cell, row) in cells.iter().filter(|(cell, row)| {
        is_person_name(row.candidate) && (parse_yes_no(cell).is_none() || *cell == "1")
    }) {
        let seats = row.winning.seats.or(row.winning.marks).unwrap_or(1);
        let (people, _) = subgroups
            .entry((row.contest, key(cell)))
            .or_insert((0, seats));
        *people = people.saturating_add(1);
    }
    let races = subgroups
        .into_iter()
        .filter(|(_, (people, seats))| people > seats);
    let races: Vec<&str> = races.map(|((contest, _), _)| contest).collect();
    let divided = races
        .chunk_by(|one, other| one == other)
        .filter_map(|it| it.get(1).copied());
    divided.collect()
}

/// Warnings about the lines of these contests that may not be people.
pub fn doubtful_line_warnings(contests: &[&[String]]) -> Vec<String> {
    let races = || contests.iter().filter(|names| !is_question(names));
    let has_full_names = races()
        .flat_map(|it| *it)
        .any(|it| is_person_name(it) && outside_brackets(it).len() > 1);
    let is_doubtful = |name: &&String| {
        let name_words = outside_brackets(name);
        let has_digits = name_words
            .iter()
            .any(|word| word.contains(|it: char| it.is_ascii_digit()));
        let is_repeated = races().filter(|names| names.contains(name)).count() > 1;
        let is_ticket = name.contains(" and ") && name_words.len() > 3;
        name_words != ["uncommitted"]
            && (name_words.len() == 1 && has_full_names
                || has_digits
                || is_repeated
                || !is_ticket && has_any(&name_words, NON_NAME_WORDS))
    };
    let lines = races()
        .flat_map(|it| *it)
        .filter(|it| !is_write_ins(it) && !is_no_candidate(it));
    let lines = lines.filter(|it| {
        !words(it)
            .first()
            .is_some_and(|word| word.starts_with("abst"))
    });
    let name_warning = quote_names(lines.filter(is_doubtful).map(String::as_str)).map(|names| {
        format!(
            "each of these lines counts as one candidate, who can win: {names}; if one stands for many names, call it \
             `Write-ins`; if it must never win, call it `Abstain` or delete it"
        )
    });
    let merge_warnings = races().filter_map(|names| {
        let write_ins: Vec<&str> = names
            .iter()
            .map(String::as_str)
            .filter(|it| is_write_ins(it))
            .collect();
        let write_ins = quote_names(write_ins.iter().copied()).filter(|_| write_ins.len() > 1)?;
        Some(format!("{write_ins} become one line for write-ins"))
    });
    name_warning
        .into_iter()
        .chain(merge_warnings.collect::<BTreeSet<_>>())
        .collect()
}

fn outside_brackets(name: &str) -> Vec<String> {
    name.split(['(', ')', '[', ']'])
        .step_by(2)
        .flat_map(words)
        .collect()
}

/// Each name once. `None` without any.
fn quote_names<'n>(names: impl Iterator<Item = &'n str>) -> Option<String> {
    let names: BTreeSet<&str> = names.collect();
    let mut labels: Vec<String> = names
        .iter()
        .take(MAX_LISTED)
        .map(|it| format!("`{it}`"))
        .collect();
    labels.extend((names.len() > MAX_LISTED).then(|| format!("{} more", names.len() - MAX_LISTED)));
    (!labels.is_empty()).then(|| caucus::listed(&labels, "and"))
}

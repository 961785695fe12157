//! Finds telephone numbers and mail addresses in the reason of an act. A leaf can never be deleted, so the ledger
//! refuses them. Names are on private lists that the ledger does not have; the crate `headquarters` finds those.
//!
//! These shapes decide which entries of a stored log became leaves. Changing them needs a new rule level.

use alloc::string::String;
use core::ops::Range;

use caucus::{ElectionRules, Refusal, Roster};
use receipt::Leaf;

use crate::rows;
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};

/// Shapes that figures and dates do not have. `#` is a digit, `N` a digit from 2 to 9, and `_` any separators.
const NUMBER_SHAPES: [&str; 10] = [
    "N##-N##-####",
    "N##/N##-####",
    "N##.N##.####",
    "(N##)_N##_####",
    "N##_N##_0###",
    "N##_N######",
    "1N##N######",
    "N##-0###",
    "+1_###_###_####",
    "+N#_#_#_#_#_#_#_#_#*",
];

/// Shapes that can also be figures, such as `950-1020`. They are numbers only after one of [`CALL_WORDS`].
const DOUBTFUL_SHAPES: [&str; 2] = ["N##_N##_####", "N##-####"];

const CALL_WORDS: [&str; 14] = [
    "call",
    "called",
    "calls",
    "cell",
    "fax",
    "llamar",
    "llame",
    "mobile",
    "phone",
    "phoned",
    "tel",
    "telefono",
    "telephone",
    "text",
];

/// Words that lead from a call to its number, as in "called the chair at 555-2142".
const LINK_WORDS: [&str; 5] = ["al", "at", "is", "number", "on"];

/// Whether the reason of a leaf has a mail address, or a telephone number that is not public in the election.
pub fn has_contact_details(leaf: &Leaf, rules: &ElectionRules, roster: &Roster) -> bool {
    let Some(text) = leaf.free_text() else {
        return false;
    };
    let mut numbers = numbers_in(text).filter_map(|range| text.get(range));
    has_mail_address(text) || numbers.any(|number| !is_public(number, leaf, rules, roster))
}

/// The refusal of a new act whose reason has contact details.
pub(crate) fn refusal<T: Tables>(tables: &T, leaf: &Leaf) -> Result<Option<Refusal>, Fault> {
    // Only a reason that may have contact details is worth reading the roster.
    let is_suspect = |text| has_mail_address(text) || numbers_in(text).next().is_some();
    if !leaf.free_text().is_some_and(is_suspect)
        || !RuleLevel::NO_CONTACTS_IN_REASONS.is_active(tables)?
    {
        return Ok(None);
    }
    let view = crate::View::new(tables);
    let (Some(rules), Some(roster)) = (rows::rules(tables)?, view.shared_roster()?) else {
        return Ok(None);
    };
    Ok(has_contact_details(leaf, &rules, &roster).then_some(Refusal::PrivateData))
}

/// Whether a number is that of headquarters, the one that the leaf gives it, or part of a precinct's id or name.
fn is_public(number: &str, leaf: &Leaf, rules: &ElectionRules, roster: &Roster) -> bool {
    let digits = |text: &str| -> String { text.chars().filter(char::is_ascii_digit).collect() };
    let number_digits = digits(number);
    let matches_number = |known_number: &str| {
        digits(known_number).ends_with(number_digits.strip_prefix('1').unwrap_or(&number_digits))
    };
    let is_amended = matches!(leaf, Leaf::Amend(amend) if amend.edits.iter().any(|it| matches_number(it.text())));
    let mut names = roster.units().flat_map(|it| [it.id.as_str(), &it.name]);
    is_amended
        || rules
            .telephone()
            .is_some_and(|it| matches_number(it.as_str()))
        || leaf.unit().is_some_and(|id| id.as_str().contains(number))
        || names.any(|name| name.contains(number))
}

fn has_mail_address(text: &str) -> bool {
    text.match_indices('@').any(|(at, _)| {
        let (before, after) = text.split_at(at);
        let is_in_domain = |it: char| it.is_ascii_alphanumeric() || "@.-".contains(it);
        let domain = after.split(|it| !is_in_domain(it)).next().unwrap_or(after);
        let (_, ending) = domain
            .trim_end_matches(['.', '-'])
            .rsplit_once('.')
            .unwrap_or_default();
        before.ends_with(|it: char| it.is_ascii_alphanumeric() || it == '_')
            && ending.len() >= 2
            && ending.bytes().all(|it| it.is_ascii_alphabetic())
    })
}

fn numbers_in(text: &str) -> impl Iterator<Item = Range<usize>> {
    (0..text.len()).filter_map(|start| {
        let (before, rest) = text.split_at_checked(start)?;
        let match_shape = |shape: &&str| {
            after_shape(shape, rest).filter(|after| stands_alone(before, rest, after))
        };
        let find_in = |shapes: &[&str]| shapes.iter().find_map(match_shape);
        let doubtful = || find_in(&DOUBTFUL_SHAPES).filter(|_| announces_number(before));
        let after = find_in(&NUMBER_SHAPES).or_else(doubtful)?;
        Some(start..text.len().checked_sub(after.len())?)
    })
}

/// The rest of a text that begins with this shape. A `*` takes any further digits.
fn after_shape<'t>(shape: &str, text: &'t str) -> Option<&'t str> {
    shape.chars().try_fold(text, |rest, symbol| match symbol {
        '#' => rest.strip_prefix(|it: char| it.is_ascii_digit()),
        'N' => rest.strip_prefix(|it| ('2'..='9').contains(&it)),
        '_' => Some(rest.trim_start_matches([' ', '-', '.', '/', '(', ')'])),
        '*' => Some(rest.trim_start_matches(|it: char| it.is_ascii_digit())),
        literal => rest.strip_prefix(literal),
    })
}

/// Whether the start of `rest`, up to `after`, is not part of a longer figure, a decimal fraction or a hash.
fn stands_alone(before: &str, rest: &str, after: &str) -> bool {
    let is_digit = |it: char| it.is_ascii_digit();
    let is_letter = |it: char| it.is_ascii_alphabetic();
    let number = rest.strip_suffix(after).unwrap_or(rest);
    let is_fraction = before
        .strip_suffix('.')
        .is_some_and(|it| it.ends_with(is_digit));
    let is_in_word = is_fraction || before.ends_with(is_letter) || after.starts_with(is_letter);
    !(before.ends_with(is_digit)
        || after.starts_with(is_digit)
        || is_in_word && number.chars().all(is_digit))
}

fn announces_number(before: &str) -> bool {
    let before = before.to_ascii_lowercase();
    let words = before.rsplit(|it: char| !it.is_ascii_alphanumeric());
    let mut words = words.filter(|word| !word.is_empty());
    words.next().is_some_and(|last| {
        CALL_WORDS.contains(&last)
            || LINK_WORDS.contains(&last) && words.any(|word| CALL_WORDS.contains(&word))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has_details(text: &str) -> bool {
        has_mail_address(text) || numbers_in(text).next().is_some()
    }

    #[test]
    fn contact_details_are_found_as_people_write_them() {
        for text in [
            "called at 515-555-0142, no answer",
            "515-555-2142",
            "1-515-555-2142x12",
            "tel515.555.2142",
            "(515) 555 2142",
            "1 (515)555-2142",
            "515/555-2142",
            "515 555 0142",
            "5155552142.",
            "515-5552142",
            "15155552142",
            "+15155552142",
            "+52 55 5555 2142",
            "+44 20 7946 0958",
            "555-0142",
            "Tel. 555-2142",
            "called the chair at 515 555 2142",
            "llame al 555-2142",
            "wrote to dana@example.org.",
            "<d.example+x@mail.example.co.uk>",
        ] {
            assert!(has_details(text), "{text}");
        }
    }

    #[test]
    fn figures_dates_and_hashes_are_no_contact_details() {
        for text in [
            "Ruiz 950-1020 Park",
            "it stands at 950-1020",
            "called the chair: the sheet has 412 388 1020",
            "precinct 412 950-1020",
            "412/388/1020",
            "1,234,567 ballots, 2,345,678,901 in all",
            "from 512.0345 to 0.5155552142 state delegates",
            "+120 -120 +3000",
            "called on 2028-02-07 19:30, and on 02/07/2028 at 7.30",
            "signed at 1833580800, IMG_20280207_193012.jpg",
            "leaves 998-1003 and 4711",
            "leaf ab5155552142cd",
            "P-0001, 19153-101",
            "60@7.30pm, back @ 8.pm",
        ] {
            assert!(!has_details(text), "{text}");
        }
    }
}

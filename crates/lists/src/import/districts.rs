//! Recognises contests that are one district of an office, and the column that gives each precinct its district.

use std::collections::BTreeSet;

use text::{has_listed_word, is_listed_word};

use super::contest_ids::name_key;

const DISTRICT_NOUNS: &str = "district dist distrito ward hd sd cd ld";

/// Offices whose number is a district even without such a noun: `State House 12`.
const CHAMBERS: [&str; 5] = ["house", "senate", "assembly", "congress", "legislature"];

/// One district of an office.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct District {
    /// The words that all districts of the office share.
    pub(super) office: BTreeSet<String>,
    pub(super) number: String,
}

impl District {
    /// Reads `State House, district 12`, `Council Ward 3` or `4th District Delegate`. `Question 2` is no district.
    pub(super) fn from_name(name: &str) -> Option<Self> {
        let mut words = name_key(name.split(['(', '[']).next()?);
        let is_number = |index: &usize| {
            words
                .get(*index)
                .and_then(|it| district_number(it))
                .is_some()
        };
        let index = match words
            .iter()
            .rposition(|it| is_listed_word(it, DISTRICT_NOUNS))
        {
            Some(noun) => {
                let neighbours = [noun.checked_add(1), noun.checked_sub(1)];
                neighbours.into_iter().flatten().find(is_number)?
            }
            None if CHAMBERS.iter().any(|it| office_words(&words).contains(*it)) => {
                let last = words.len().checked_sub(1).filter(is_number);
                last.filter(|_| !has_listed_word(&words, "seat position place"))?
            }
            None => return None,
        };
        let number = district_number(&words.remove(index))?;
        let office = office_words(&words);
        Some(Self { office, number })
    }

    /// Whether a column with this heading may have the districts of this office.
    pub(super) fn fits_heading(&self, heading: &str) -> bool {
        let words = name_key(heading);
        let heading_office = office_words(&words);
        if heading_office.is_empty() {
            return has_listed_word(&words, DISTRICT_NOUNS) && !self.office.contains("ward");
        }
        let chambers = ["house", "senate", "assembly"];
        let is_chamber = chambers.iter().any(|it| self.office.contains(*it));
        heading_office.is_subset(&self.office) || is_chamber && Self::is_legislative(heading)
    }

    /// Whether a heading is such as `Leg. District`. Both chambers of such a state have the same districts.
    pub(super) fn is_legislative(heading: &str) -> bool {
        office_words(&name_key(heading)).iter().eq(["legislature"])
    }
}

/// The districts in a cell: `12`, `HD 012`, `12.0` or `12, 13`.
pub(super) fn numbers_in(cell: &str) -> BTreeSet<String> {
    let words = name_key(cell.trim().trim_end_matches(".0"));
    words
        .iter()
        .filter_map(|word| district_number(word))
        .collect()
}

/// `12` for `012`, `hd12` and `12th`. `12a` and `b` stay.
fn district_number(word: &str) -> Option<String> {
    let Some(start) = word.find(|character: char| character.is_ascii_digit()) else {
        return (word.len() == 1).then(|| word.to_owned());
    };
    let digits = word.get(start..)?.trim_start_matches('0');
    let mut suffixes = ["st", "nd", "rd", "th"].into_iter();
    let without_suffix = suffixes.find_map(|it| digits.strip_suffix(it));
    Some(without_suffix.unwrap_or(digits).to_owned())
}

/// The words of an office in one spelling. Congress has one word, so that it never passes for a state's house.
fn office_words(words: &[String]) -> BTreeSet<String> {
    let normalized = words.iter().filter_map(|word| match word.as_str() {
        "district" | "dist" | "distrito" | "state" | "no" | "number" | "of" | "for" | "in"
        | "the" => None,
        "hd" | "rep" | "representative" | "representatives" => Some("house"),
        "sd" | "senator" => Some("senate"),
        "ld" | "leg" | "legis" | "legislative" => Some("legislature"),
        "cd" | "congressional" | "us" | "united" => Some("congress"),
        other => Some(other),
    });
    let mut words: BTreeSet<String> = normalized.map(str::to_owned).collect();
    if words.contains("congress") {
        words.retain(|word| !["house", "states"].contains(&word.as_str()));
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_contest_finds_the_number_and_the_heading_that_fits() {
        for (name, number, fitting, other) in [
            ("State House, district 12", "12", "HD", "Senate District"),
            (
                "U.S. House 2",
                "2",
                "Congressional District",
                "House District",
            ),
            (
                "4th District Delegate (vote for 2)",
                "4",
                "District",
                "Ward",
            ),
            (
                "State Representative District 6",
                "6",
                "Leg. District",
                "CD",
            ),
            ("Council, ward 03", "3", "Ward", "District"),
        ] {
            let district = District::from_name(name).unwrap();
            assert_eq!(district.number, number);
            assert!(
                district.fits_heading(fitting) && !district.fits_heading(other),
                "{name}"
            );
        }
        for name in [
            "Question 2",
            "Council, seat 1",
            "District Attorney",
            "State House position 2",
        ] {
            assert_eq!(District::from_name(name), None, "{name}");
        }
    }
}

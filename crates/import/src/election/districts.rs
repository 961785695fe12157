//! Reads districts: in the names of contests, in the headings of columns, and in cells.

use std::collections::{BTreeMap, BTreeSet};

use caucus::DistrictId;
use files::text::{has_listed_word, is_listed_word};

use super::column_kind::header_words;
use super::contest_ids::name_key;
use super::precinct::{NamedLine, Precinct};

const DISTRICT_NOUNS: &str = "district dist distrito ward hd sd cd ld";

/// Offices whose number is a district even without such a noun: `State House 12`.
const CHAMBERS: [&str; 5] = ["house", "senate", "assembly", "congress", "legislature"];

const CONGRESS_WORDS: &str = "cd cg cong congdist congdistrict congressional congressionaldistrict us uscd uscong ushouse united";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct District {
    /// The words that all districts of the office share.
    pub(super) shared_words: BTreeSet<String>,
    pub(super) number: String,
}

impl District {
    /// Reads `State House, district 12`, `Council Ward 3` or `4th District Delegate`. `Question 2` is no district.
    pub(super) fn from_name(name: &str) -> Option<Self> {
        let mut words = name_key(name.split(['(', '[']).next()?);
        let number_at = |index: usize| district_number(words.get(index)?);
        let is_number = |index: &usize| number_at(*index).is_some();
        let is_noun = |word: &String| is_listed_word(word, DISTRICT_NOUNS);
        let index = match words.iter().rposition(is_noun) {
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
        Some(Self {
            shared_words: office_words(&words),
            number,
        })
    }

    /// Whether a column with this heading may have the districts of this office.
    pub(super) fn fits_heading(&self, heading: &str) -> bool {
        let words = name_key(heading);
        let heading_office = office_words(&words);
        if heading_office.is_empty() {
            return has_listed_word(&words, DISTRICT_NOUNS) && !self.shared_words.contains("ward");
        }
        let chambers = ["house", "senate", "assembly"];
        let is_chamber = chambers.iter().any(|it| self.shared_words.contains(*it));
        heading_office.is_subset(&self.shared_words) || is_chamber && Self::is_legislative(heading)
    }

    /// Whether a heading is such as `Leg. District`. Both chambers of such a state have the same districts.
    pub(super) fn is_legislative(heading: &str) -> bool {
        office_words(&name_key(heading)).iter().eq(["legislature"])
    }
}

/// The districts in a cell: `12`, `HD 012`, `12.0` or `12, 13`.
pub(super) fn numbers_in(cell: &str) -> BTreeSet<String> {
    let words = name_key(cell.trim().trim_end_matches(".0"));
    words.iter().filter_map(|it| district_number(it)).collect()
}

fn district_number(word: &str) -> Option<String> {
    DistrictId::number_in(word).map(str::to_owned)
}

/// Whether a heading is such as `CONGDIST`, `US Congress`, `CG` or `CD 2022`.
pub(super) fn is_congressional_heading(heading: &str) -> bool {
    let undotted = heading.replace('.', "");
    let words = header_words(&undotted.replace(|it: char| it.is_ascii_digit(), " "));
    let mut office = office_words(&words);
    office.retain(|word| !is_listed_word(word, "id code num nbr name"));
    office.iter().eq(["congress"]) && words != ["us"]
}

/// Gives all cells that mean one district its commonest spelling. Empties those that have several districts or words
/// such as `N/A`, and returns them.
pub(super) fn unify_districts(precincts: &mut [Precinct]) -> Vec<NamedLine> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for precinct in precincts.iter().filter(|it| !it.district.is_empty()) {
        *counts.entry(precinct.district.clone()).or_default() += 1;
    }
    let most_cells_are = |is_match: &dyn Fn(&str) -> bool| {
        let matching_cells = counts.iter().filter(|(cell, _)| is_match(cell));
        matching_cells.map(|(_, count)| count).sum::<usize>() > counts.values().sum::<usize>() / 2
    };
    let is_numbered = most_cells_are(&|cell| numbered_district(cell).is_some());
    // `North 1` and `South 1` are two districts, but `IA-01` and `1` are one.
    let prefixes: BTreeSet<_> = counts
        .keys()
        .filter_map(|it| numbered_district(it))
        .filter(|(_, prefix)| !prefix.is_empty() && !CHAMBERS.contains(&prefix.as_str()))
        .collect();
    // `Senate 7` among plain numbers is a district of another kind.
    let is_other_kind = |prefix: &str| {
        let has_prefix = |cell: &str| {
            numbered_district(cell).is_some_and(|(_, cell_prefix)| cell_prefix == prefix)
        };
        CHAMBERS.contains(&prefix) && !most_cells_are(&has_prefix)
    };
    let prefix_count = |number: &str| prefixes.iter().filter(|(it, _)| it == number).count();
    let key = |cell: &str| match numbered_district(cell) {
        Some((_, prefix)) if is_other_kind(&prefix) => None,
        Some((number, prefix)) if prefix_count(&number) > 1 => Some((number, prefix)),
        Some((number, _)) => Some((number, String::new())),
        None if counts.len() > 1 && (is_numbered || names_no_single_district(cell)) => None,
        None => Some((String::new(), name_key(cell).concat())),
    };
    let keyed_cells = counts.keys().filter_map(|it| Some((it, key(it)?)));
    let keys: BTreeMap<&String, _> = keyed_cells.collect();
    let mut by_count: Vec<_> = keys.iter().collect();
    by_count.sort_by_key(|(cell, _)| (counts.get(**cell), std::cmp::Reverse(cell.len())));
    let spellings: BTreeMap<_, _> = by_count.into_iter().map(|(it, key)| (key, *it)).collect();
    let mut unclear = Vec::new();
    for precinct in precincts.iter_mut().filter(|it| !it.district.is_empty()) {
        let line = precinct.line;
        let text = std::mem::take(&mut precinct.district);
        match keys.get(&text).and_then(|key| spellings.get(key)) {
            Some(spelling) => precinct.district.clone_from(spelling),
            None => unclear.push(NamedLine { line, text }),
        }
    }
    unclear
}

/// The only number of a cell, which is not 0, and the letters before it that are not just `CD` or `District`.
fn numbered_district(cell: &str) -> Option<(String, String)> {
    let mut numbers = numbers_in(cell);
    numbers.retain(|it| it.is_empty() || it.contains(|it: char| it.is_ascii_digit()));
    let is_only = numbers.len() == 1;
    let number = numbers.pop_first().filter(|it| !it.is_empty() && is_only)?;
    let before_digits = cell.split(|it: char| it.is_ascii_digit()).next()?;
    let mut prefix = office_words(&name_key(before_digits));
    prefix.remove("congress");
    Some((number, prefix.into_iter().collect()))
}

fn names_no_single_district(cell: &str) -> bool {
    let words = "0 00 na none unknown tbd all both multiple several various split mail absentee statewide and";
    cell.contains([',', ';', '/', '&', '+', '?']) || has_listed_word(&name_key(cell), words)
}

/// The words of an office in one spelling. Congress has one word, so that it never passes for a state's house.
fn office_words(words: &[String]) -> BTreeSet<String> {
    let normalized = words.iter().filter_map(|word| match word.as_str() {
        "district" | "dist" | "distrito" | "state" | "no" | "number" | "of" | "for" | "in"
        | "the" => None,
        "hd" | "rep" | "representative" | "representatives" => Some("house"),
        "sd" | "senator" => Some("senate"),
        "ld" | "leg" | "legis" | "legislative" => Some("legislature"),
        word if is_listed_word(word, CONGRESS_WORDS) => Some("congress"),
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

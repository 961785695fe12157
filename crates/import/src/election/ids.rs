//! Makes the ids of precincts, counties and groups from their names.
//!
//! An id that is made from names depends only on its own row, unless two names are shortened to the same id.
//! Among the 9,600 precincts in the lists of four nights, no two were.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{Roster, TOKEN_MAX, Unit, UnitId};
use files::text::words;

use super::unit_index::UnitIndex;
use super::{Precinct, Problem};

/// The greatest length of an id that is made from names, because people type ids from a card. An id is
/// longer only if its words would otherwise have fewer than [`MIN_WORD_LETTERS`] letters.
const MAX_ID_LENGTH: usize = 24;
const MIN_WORD_LETTERS: usize = 3;

/// Words that the name of any precinct could have.
const FILLER_WORDS: [&str; 5] = ["precinct", "precincts", "pct", "prec", "recinto"];

/// The id of every precinct, in the order of the list.
pub(super) fn precinct_ids(precincts: &[Precinct]) -> Result<Vec<UnitId>, Vec<Problem>> {
    let code_ids = precincts.iter().map(|precinct| code_as_id(&precinct.code));
    let code_ids: Option<Vec<UnitId>> = code_ids.collect();
    if let Some(ids) = code_ids
        && find_duplicates(precincts, &ids).is_empty()
    {
        return Ok(ids);
    }
    let mut problems = Vec::new();
    let mut ids = Vec::new();
    let made_ids: Vec<Option<UnitId>> = precincts.iter().map(generate_id).collect();
    let mut ids_seen = BTreeSet::new();
    let all_ids = made_ids.iter().flatten();
    let clashing_ids: BTreeSet<&UnitId> = all_ids.filter(|id| !ids_seen.insert(*id)).collect();
    for (precinct, id) in precincts.iter().zip(&made_ids) {
        let unique_id = id.clone().filter(|id| !clashing_ids.contains(id));
        if let Some(id) = unique_id.or_else(|| hashed_id(precinct)) {
            ids.push(id);
        } else {
            let advice = "give it a name with a letter or a digit";
            let what = format!("no id can be made of `{}`; {advice}", precinct.name);
            problems.push(Problem::new(precinct.line, what));
        }
    }
    if problems.is_empty() {
        problems = find_duplicates(precincts, &ids);
    }
    problems.is_empty().then_some(ids).ok_or(problems)
}

/// The first row whose code cannot be an id, if the list has codes. One such row changes the ids of all precincts.
pub fn first_unusable_code(precincts: &[Precinct]) -> Option<Problem> {
    precincts.iter().find(|it| !it.code.is_empty())?;
    let mut lines = BTreeMap::new();
    precincts.iter().find_map(|Precinct { line, code, .. }| {
        let what = match code_as_id(code) {
            None if code.is_empty() => "the code is missing".to_owned(),
            None => format!("the code `{code}` cannot be an id"),
            Some(_) => format!(
                "the code `{code}` is in line {}, too",
                lines.insert(code.to_lowercase(), line)?
            ),
        };
        Some(Problem::new(*line, what))
    })
}

/// The ids that a precinct of a list may have in an election that was made from such a list, the
/// likeliest first.
pub(super) fn possible_ids(precinct: &Precinct) -> impl Iterator<Item = UnitId> {
    let stated_ids = [code_as_id(&precinct.code), code_as_id(&precinct.name)];
    let made_ids = [hashed_id(precinct), generate_id(precinct)];
    stated_ids.into_iter().chain(made_ids).flatten()
}

/// A code that can be an id without changes.
fn code_as_id(code: &str) -> Option<UnitId> {
    let has_alphanumeric = code.contains(|character: char| character.is_ascii_alphanumeric());
    UnitId::parse(code).ok().filter(|_| has_alphanumeric)
}

/// Makes an id from the county and the code, or from the county and the name if there is no code.
fn generate_id(precinct: &Precinct) -> Option<UnitId> {
    UnitId::parse(&short_id(&id_words(precinct)?)).ok()
}

/// An id for a name that is too long, or that is shortened to the id of another one. It ends in six digits that
/// follow from the whole name. A name in another script is [`non_latin_id`].
fn hashed_id(precinct: &Precinct) -> Option<UnitId> {
    let words = id_words(precinct)?;
    let joined_words = words.join("-");
    let hash = tlog::sha256(joined_words.as_bytes());
    let number = u32::from_be_bytes(*hash.as_bytes().first_chunk()?) % 1_000_000;
    let start: String = joined_words.chars().take(MAX_ID_LENGTH).collect();
    let id = UnitId::parse(&format!("{}-{number:06}", start.trim_end_matches('-')));
    id.ok()
        .or_else(|| UnitId::parse(&non_latin_id("p", &words)?).ok())
}

/// An id for words in any script: a prefix, those of the words that have only Latin letters and digits, and ten digits
/// that follow from all words. With ten, two of 10,000 names share their digits in one list of 200.
pub(super) fn non_latin_id(prefix: &str, words: &[String]) -> Option<String> {
    let hash = tlog::sha256(words.join("-").as_bytes());
    let number = u64::from_be_bytes(*hash.as_bytes().first_chunk()?) % 10_000_000_000;
    let mut latin_words = vec![prefix];
    latin_words.extend(words.iter().map(String::as_str).filter(|it| it.is_ascii()));
    let joined_words = latin_words.join("-");
    let start: String = joined_words.chars().take(MAX_ID_LENGTH / 2).collect();
    (!words.is_empty()).then(|| format!("{}-{number:010}", start.trim_end_matches('-')))
}

fn id_words(precinct: &Precinct) -> Option<Vec<String>> {
    let county = county_words(&precinct.county);
    let code = Some(&precinct.code).filter(|code| !code.is_empty());
    let mut precinct_words = words(code.unwrap_or(&precinct.name));
    let is_distinctive = |word: &String| !FILLER_WORDS.contains(&word.as_str());
    if precinct_words.iter().any(is_distinctive) {
        precinct_words.retain(is_distinctive);
    }
    // `Dubuque 33` in Dubuque.
    if precinct_words.len() > county.len() && precinct_words.starts_with(&county) {
        precinct_words.drain(..county.len());
    }
    (!precinct_words.is_empty()).then(|| [county, precinct_words].concat())
}

/// The words of a county's name that distinguish it from others.
pub(super) fn county_words(name: &str) -> Vec<String> {
    let mut words = words(name);
    if words.len() > 1 {
        words.retain(|word| !matches!(word.as_str(), "county" | "parish" | "condado"));
    }
    words
}

/// Joins the words, and cuts all of them to the same number of letters so that they fit. Words with a
/// digit stay whole, because they distinguish precincts.
pub(super) fn short_id(words: &[String]) -> String {
    let abbreviate = |letters: usize| {
        let words = words.iter().map(|word| {
            if word.contains(|character: char| character.is_ascii_digit()) {
                word.clone()
            } else {
                word.chars().take(letters).collect()
            }
        });
        words.collect::<Vec<_>>().join("-")
    };
    let legible_ids = (MIN_WORD_LETTERS..=MAX_ID_LENGTH).rev().map(abbreviate);
    let any_ids = (1..=MAX_ID_LENGTH).rev().map(abbreviate);
    let mut short_ids = legible_ids
        .filter(|id| id.len() <= MAX_ID_LENGTH)
        .chain(any_ids.filter(|id| id.len() <= TOKEN_MAX));
    short_ids.next().unwrap_or_else(|| abbreviate(1))
}

/// Finds precincts with the id of another one. Ids that differ only in capitals count as equal, because
/// people would confuse them on the telephone.
fn find_duplicates(precincts: &[Precinct], ids: &[UnitId]) -> Vec<Problem> {
    let mut first_by_id: BTreeMap<String, &Precinct> = BTreeMap::new();
    let mut problems = Vec::new();
    for (precinct, id) in precincts.iter().zip(ids) {
        let id = id.as_str().to_lowercase();
        let Some(earlier) = first_by_id.get(&id) else {
            first_by_id.insert(id, precinct);
            continue;
        };
        let line = earlier.line;
        let what = if precinct.code.is_empty() || earlier.code.is_empty() {
            format!(
                "`{}` cannot be told from `{}` in line {line}; different precincts need different names or codes",
                precinct.name, earlier.name
            )
        } else {
            format!(
                "the code `{}` is in line {line}, too; different precincts need different codes",
                precinct.code
            )
        };
        problems.push(Problem::new(precinct.line, what));
    }
    problems
}

/// As [`precinct_ids`], with the ids of an earlier roster. A precinct is recognised by two of its county, name and code.
/// A new one never gets the id of an earlier one, because cards with that id may exist.
pub(super) fn reuse_ids(
    precincts: &[Precinct],
    previous: &Roster,
) -> Result<Vec<UnitId>, Vec<Problem>> {
    let first_import_ids = precinct_ids(precincts)?;
    let earlier_ids = match_earlier_ids(precincts, &UnitIndex::new(previous));
    let mut pairs = precincts.iter().zip(&earlier_ids);
    let earlier_ids_are_codes =
        pairs.any(|(precinct, id)| id.is_some_and(|id| id.as_str() == precinct.code));
    let used_ids = previous.units().map(|unit| unit.id.as_str().to_lowercase());
    let mut used_ids: BTreeSet<String> = used_ids.collect();
    let mut unused_id = |precinct: &Precinct, first_import_id| {
        let code = code_as_id(&precinct.code).filter(|_| earlier_ids_are_codes);
        let ids = [code, generate_id(precinct), Some(first_import_id)];
        let mut ids = ids.into_iter().flatten().chain(hashed_id(precinct));
        ids.find(|id| used_ids.insert(id.as_str().to_lowercase())).ok_or_else(|| {
            let what = "its id belongs to another precinct of the earlier roster; give it another code";
            vec![Problem::new(precinct.line, what)]
        })
    };
    let rows = precincts.iter().zip(earlier_ids).zip(first_import_ids);
    rows.map(|((precinct, earlier_id), first_import_id)| {
        earlier_id.map_or_else(|| unused_id(precinct, first_import_id), |id| Ok(id.clone()))
    })
    .collect()
}

/// What a row has in common with an earlier precinct, the strongest first. The name comes before the code, because a
/// code may only count rows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum MatchKind {
    Everything,
    CountyAndName,
    CountyAndCode,
    NameAndCode,
}

fn match_earlier_ids<'a>(
    precincts: &[Precinct],
    unit_index: &UnitIndex<'a>,
) -> Vec<Option<&'a UnitId>> {
    let mut pairs: Vec<(MatchKind, usize, &Unit)> = Vec::new();
    for (row, precinct) in precincts.iter().enumerate() {
        let name_matches = unit_index.by_name(precinct);
        if let [unit] = *name_matches {
            pairs.push((MatchKind::CountyAndName, row, unit));
        }
        for unit in unit_index.by_id(precinct) {
            if name_matches.contains(&unit) {
                pairs.push((MatchKind::Everything, row, unit));
            } else if unit_index.in_county(unit, &precinct.county) {
                pairs.push((MatchKind::CountyAndCode, row, unit));
            } else if words(&unit.name) == words(&precinct.name) {
                pairs.push((MatchKind::NameAndCode, row, unit));
            }
        }
    }
    pairs.sort_by_key(|(kind, ..)| *kind);
    let mut earlier_ids = vec![None; precincts.len()];
    let mut used_ids = BTreeSet::new();
    for (_, row, unit) in pairs {
        if let Some(id @ None) = earlier_ids.get_mut(row)
            && used_ids.insert(&unit.id)
        {
            *id = Some(&unit.id);
        }
    }
    earlier_ids
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each line is `county,name,code`.
    fn ids_of(text: &str) -> Result<Vec<String>, Vec<Problem>> {
        let rows = (2..).zip(text.lines()).map(|(line, row)| {
            let cells: Vec<&str> = row.split(',').collect();
            Precinct {
                line,
                county: cells[0].to_owned(),
                name: cells[1].to_owned(),
                code: cells[2].to_owned(),
                ..Precinct::default()
            }
        });
        let ids = precinct_ids(&rows.collect::<Vec<_>>())?;
        Ok(ids.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn a_code_is_taken_as_it_is_if_every_precinct_has_one_of_its_own() {
        let ids = ids_of("Polk,Ankeny 1,AN-01\nStory,Ames 1,AM_1.1\n").unwrap();
        assert_eq!(ids, ["AN-01", "AM_1.1"]);
        let ids = ids_of("Polk,Ankeny 1,01\nStory,Ames 1,01\n").unwrap();
        assert_eq!(ids, ["polk-01", "story-01"]);
        let ids = ids_of("Polk,Ankeny 1,DM 041\nStory,Ames 1,\n").unwrap();
        assert_eq!(ids, ["polk-dm-041", "story-ames-1"]);
    }

    #[test]
    fn names_give_short_ids() {
        for (row, id) in [
            ("O'Brien,Sheldon 1,", "obrien-sheldon-1"),
            ("Dubuque,Precinct 33,", "dubuque-33"),
            ("Dubuque,Dubuque 33,", "dubuque-33"),
            ("Adair County,Precinct,", "adair-precinct"),
            ("Cerro Gordo,Mason City W2 P3,", "cer-gor-mas-cit-w2-p3"),
            ("Potosí,Unidad Educativa Peñas 3,", "poto-unid-educ-pena-3"),
            (
                "Adair,\"AD SI CA WL EU PR N SS\",",
                "adair-ad-si-ca-wl-eu-pr-n-ss",
            ),
            (",Ward 2,", "ward-2"),
        ] {
            assert_eq!(ids_of(row).unwrap(), [id], "{row}");
        }
    }

    #[test]
    fn ids_are_made_of_names_in_any_script() {
        let ids = ids_of("Polk,Москва 12,\n,東京,\n").unwrap();
        assert_eq!(ids, ["p-polk-12-0091729651", "p-1984014309"]);
    }

    /// A precinct keeps its id, whatever is added to a list and however the list is sorted.
    #[test]
    fn a_longer_list_gives_the_same_ids() {
        let short = "Polk,Lincoln,\nStory,Ames 1,\n";
        let ids = ids_of(short).unwrap();
        let more = ids_of(&format!("Adair,Lincoln,\n{short}")).unwrap();
        assert_eq!(more[1..], ids);
    }

    #[test]
    fn precincts_that_cannot_be_told_apart_are_refused_with_both_lines() {
        for (list, expected) in [
            ("Polk,Lincoln,\nPolk,LINCOLN,\n", "line 2"),
            ("Polk,Ankeny 1,7a\nPolk,Ankeny 2,7A\n", "code `7A`"),
            ("Polk,???,\n", "a letter or a digit"),
        ] {
            let problems = ids_of(list).unwrap_err();
            assert!(problems[0].what.contains(expected), "{list}: {problems:?}");
        }
    }
}

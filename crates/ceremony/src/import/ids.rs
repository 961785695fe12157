//! Makes the ids of precincts, counties and groups from their names.
//!
//! An id that is made from names depends only on its own row, so a list that has grown gives the same ids
//! as before. Among the 9,600 precincts in the lists of four nights, no two got the same id.

use std::collections::BTreeMap;

use caucus::{TOKEN_MAX, UnitId};
use text::words;

use super::Problem;
use super::precinct::Precinct;

/// The greatest length of an id that is made from names, because people type ids from a card. An id is
/// longer only if its words would otherwise have fewer than [`LEGIBLE`] letters.
const SHORT: usize = 24;
const LEGIBLE: usize = 3;

/// Words that the name of any precinct could have.
const IDLE: [&str; 5] = ["precinct", "precincts", "pct", "prec", "recinto"];

/// The id of every precinct, in the order of the list.
pub(super) fn ids(precincts: &[Precinct]) -> Result<Vec<UnitId>, Vec<Problem>> {
    let as_written = precincts.iter().map(|precinct| usable(&precinct.code));
    let as_written: Option<Vec<UnitId>> = as_written.collect();
    if let Some(ids) = as_written
        && doubles(precincts, &ids).is_empty()
    {
        return Ok(ids);
    }
    let mut problems = Vec::new();
    let mut ids = Vec::new();
    for precinct in precincts {
        match made(precinct) {
            Some(id) => ids.push(id),
            None => problems.push(Problem::new(
                precinct.line,
                format!(
                    "no id can be made of `{}`; add a column `id` with a short code of the letters A to Z and digits for \
                     every precinct",
                    precinct.name
                ),
            )),
        }
    }
    if problems.is_empty() {
        problems = doubles(precincts, &ids);
    }
    if problems.is_empty() {
        Ok(ids)
    } else {
        Err(problems)
    }
}

/// The ids that a precinct of a list may have in an election that was made from such a list, the
/// likeliest first.
pub(super) fn candidates(precinct: &Precinct) -> impl Iterator<Item = UnitId> {
    [
        usable(&precinct.code),
        usable(&precinct.name),
        made(precinct),
    ]
    .into_iter()
    .flatten()
}

/// A code that can be an id without changes.
fn usable(code: &str) -> Option<UnitId> {
    let says_something = code.contains(|sign: char| sign.is_ascii_alphanumeric());
    UnitId::parse(code).ok().filter(|_| says_something)
}

/// Makes an id from the county and the code, or from the county and the name if there is no code.
fn made(precinct: &Precinct) -> Option<UnitId> {
    let county = county_words(&precinct.county);
    let own = if precinct.code.is_empty() {
        &precinct.name
    } else {
        &precinct.code
    };
    let mut own = words(own);
    if own.iter().any(|word| !IDLE.contains(&word.as_str())) {
        own.retain(|word| !IDLE.contains(&word.as_str()));
    }
    // `Dubuque 33` in Dubuque.
    if own.len() > county.len() && own.starts_with(&county) {
        own.drain(..county.len());
    }
    if own.is_empty() {
        return None;
    }
    UnitId::parse(&short(&[county, own].concat())).ok()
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
pub(super) fn short(words: &[String]) -> String {
    let cut = |letters: usize| {
        let words = words.iter().map(|word| {
            if word.contains(|sign: char| sign.is_ascii_digit()) {
                word.clone()
            } else {
                word.chars().take(letters).collect()
            }
        });
        words.collect::<Vec<_>>().join("-")
    };
    let legible = (LEGIBLE..=SHORT).rev().map(cut);
    let all = (1..=SHORT).rev().map(cut);
    let mut fitting = legible
        .filter(|id| id.len() <= SHORT)
        .chain(all.filter(|id| id.len() <= TOKEN_MAX));
    fitting.next().unwrap_or_else(|| cut(1))
}

/// Finds precincts with the id of another one. Ids that differ only in capitals count as equal, because
/// people would confuse them on the telephone.
fn doubles(precincts: &[Precinct], ids: &[UnitId]) -> Vec<Problem> {
    let mut first: BTreeMap<String, &Precinct> = BTreeMap::new();
    let mut problems = Vec::new();
    for (precinct, id) in precincts.iter().zip(ids) {
        let id = id.as_str().to_lowercase();
        let Some(before) = first.get(&id) else {
            first.insert(id, precinct);
            continue;
        };
        let line = before.line;
        let what = if precinct.code.is_empty() || before.code.is_empty() {
            format!(
                "`{}` cannot be told from `{}` in line {line}; delete one if they are the same precinct, or add a column `id` \
                 with a code for every precinct",
                precinct.name, before.name
            )
        } else {
            format!(
                "the code `{}` is in line {line}, too; delete one line if they are the same precinct, or correct the code",
                precinct.code
            )
        };
        problems.push(Problem::new(precinct.line, what));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each line is `county,name,code`.
    fn made_of(text: &str) -> Result<Vec<String>, Vec<Problem>> {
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
        let ids = ids(&rows.collect::<Vec<_>>())?;
        Ok(ids.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn a_code_is_taken_as_it_is_if_every_precinct_has_one_of_its_own() {
        let ids = made_of("Polk,Ankeny 1,AN-01\nStory,Ames 1,AM_1.1\n").unwrap();
        assert_eq!(ids, ["AN-01", "AM_1.1"]);
        let ids = made_of("Polk,Ankeny 1,01\nStory,Ames 1,01\n").unwrap();
        assert_eq!(ids, ["polk-01", "story-01"]);
        let ids = made_of("Polk,Ankeny 1,DM 041\nStory,Ames 1,\n").unwrap();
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
            assert_eq!(made_of(row).unwrap(), [id], "{row}");
        }
    }

    /// A precinct keeps its id, whatever is added to a list and however the list is sorted.
    #[test]
    fn a_longer_list_gives_the_same_ids() {
        let short = "Polk,Lincoln,\nStory,Ames 1,\n";
        let ids = made_of(short).unwrap();
        let more = made_of(&format!("Adair,Lincoln,\n{short}")).unwrap();
        assert_eq!(more[1..], ids);
    }

    #[test]
    fn precincts_that_cannot_be_told_apart_are_refused_with_both_lines() {
        for (list, words) in [
            ("Polk,Lincoln,\nPolk,LINCOLN,\n", "line 2"),
            ("Polk,Ankeny 1,7a\nPolk,Ankeny 2,7A\n", "code `7A`"),
            ("Polk,Москва,\n", "column `id`"),
        ] {
            let problems = made_of(list).unwrap_err();
            assert!(problems[0].what.contains(words), "{list}: {problems:?}");
        }
    }
}

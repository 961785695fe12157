//! Makes the groups of a rule file from the names of candidates.

use std::collections::BTreeMap;

use caucus::{Group, GroupId, TOKEN_MAX};
use text::words;

use super::ids::short;

/// Names of the column with the candidates, the likeliest first.
const HEADINGS: [&str; 14] = [
    "candidate",
    "candidates",
    "candidate name",
    "name",
    "names",
    "option",
    "choice",
    "party",
    "candidato",
    "candidata",
    "candidatos",
    "nombre",
    "nombres",
    "partido",
];

/// Words that may follow a last name.
const BEHIND: [&str; 6] = ["jr", "sr", "ii", "iii", "iv", "md"];

/// How well a cell fits as the heading of the column with the candidates: the smaller, the better. `None`
/// if it does not.
pub fn heading(cell: &str) -> Option<usize> {
    let name = words(cell).join(" ");
    HEADINGS.iter().position(|heading| *heading == name)
}

/// The groups of these candidates. An id is the last name, or the whole name if two candidates have the
/// same last name.
pub fn groups(names: &[String]) -> Result<Vec<Group>, String> {
    let mut last: BTreeMap<String, usize> = BTreeMap::new();
    for name in names {
        let count = last.entry(last_name(name)).or_default();
        *count = count.saturating_add(1);
    }
    let mut groups: Vec<Group> = Vec::new();
    for name in names {
        let own = last_name(name);
        let id = match last.get(&own) {
            Some(1) => own,
            Some(_) | None => short(&words(name)),
        };
        let id = GroupId::parse(&id).map_err(|_| {
            format!("no id can be made of `{name}`; write the name in Latin letters")
        })?;
        if let Some(other) = groups.iter().find(|group| group.id == id) {
            return Err(format!(
                "`{name}` cannot be told from `{}`; write both names in full, or one of them once",
                other.name
            ));
        }
        let name = name.clone();
        groups.push(Group { id, name });
    }
    Ok(groups)
}

/// Whether a name stands for the votes for all names that are not on the ballot.
pub fn is_write_ins(name: &str) -> bool {
    let name = words(name).concat();
    matches!(
        name.as_str(),
        "writein" | "writeins" | "writeinvotes" | "writeincandidates" | "candidatosnoregistrados"
    )
}

/// Makes the ids ascend in the given order, because rules and sheets list groups by id. If they do not already, each
/// candidate's id gets a number in front: `01-ruiz`. Groups that exports know by their ids keep them, and come last.
pub(super) fn keep_order(groups: &mut [Group]) -> Result<(), String> {
    if groups.is_sorted_by_key(|group| &group.id) {
        return Ok(());
    }
    let is_person =
        |group: &&mut Group| !matches!(group.id.as_str(), "other" | "uncommitted" | "write-ins");
    for (number, group) in (1..).zip(groups.iter_mut().filter(is_person)) {
        let id: String = format!("{number:02}-{}", group.id)
            .chars()
            .take(TOKEN_MAX)
            .collect();
        group.id = GroupId::parse(&id).map_err(|error| error.to_string())?;
    }
    Ok(())
}

/// `castro` for `Julián Castro Jr.` and for `Castro, Julián`.
fn last_name(name: &str) -> String {
    let before = name.split_once(',').map_or(name, |(last, first)| {
        let is_behind = words(first)
            .iter()
            .all(|word| BEHIND.contains(&word.as_str()));
        if is_behind { name } else { last }
    });
    let mut words = words(before);
    while words.len() > 1
        && words
            .last()
            .is_some_and(|word| BEHIND.contains(&word.as_str()))
    {
        words.pop();
    }
    words.pop().map(|word| short(&[word])).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(names: &[&str]) -> Result<Vec<String>, String> {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        Ok(groups(&names)?
            .iter()
            .map(|group| group.id.to_string())
            .collect())
    }

    #[test]
    fn a_group_is_called_by_the_last_name() {
        let names = [
            "Michele Bachmann",
            "Julián Castro",
            "Paul, Ron",
            "Robert F. Kennedy Jr.",
            "Martin O’Malley, Jr.",
            "Uncommitted",
            "George Bush",
            "Jeb Bush",
        ];
        let expected = [
            "bachmann",
            "castro",
            "paul",
            "kennedy",
            "omalley",
            "uncommitted",
            "george-bush",
            "jeb-bush",
        ];
        assert_eq!(ids(&names).unwrap(), expected);
    }

    #[test]
    fn a_name_that_is_twice_on_the_list_or_gives_no_id_is_refused() {
        for (names, words) in [
            (["Ann Lee", "ann lee"], "`Ann Lee`"),
            (["Ann Lee", "李"], "Latin"),
            (["Ann Lee", "-"], "`-`"),
        ] {
            let why = ids(&names).unwrap_err();
            assert!(why.contains(words), "{why}");
        }
    }
}

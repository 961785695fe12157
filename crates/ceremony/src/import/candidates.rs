//! Makes the groups of a rule file from the names of candidates.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ContestId, Group, GroupId, TOKEN_MAX};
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

/// Whether these are the answers to a question, such as `Yes` and `No`.
pub(super) fn is_question(names: &[String]) -> bool {
    names.len() > 1 && names.iter().all(|name| caucus::is_answer(name))
}

/// Shortens the ids so that they fit behind the contest's id. If two would be equal, all get numbers in front.
pub(super) fn fit_into(contest: ContestId, groups: &mut [Group]) -> Result<(), String> {
    let short = groups.iter().map(|group| fitted(contest, &group.id));
    if short.collect::<BTreeSet<_>>().len() < groups.len() {
        number(groups)?;
    }
    for group in groups {
        group.id = fitted(contest, &group.id);
    }
    Ok(())
}

/// As much of a candidate's id as fits behind the contest's id and a dot.
pub fn fitted(contest: ContestId, id: &GroupId) -> GroupId {
    let room = (TOKEN_MAX - 1).saturating_sub(contest.as_str().len());
    let start: String = id.as_str().chars().take(room).collect();
    GroupId::parse(start.trim_end_matches('-')).unwrap_or_else(|_| id.clone())
}

/// Makes the ids ascend in the given order, because rules and sheets list groups by id. If they do not already, each
/// candidate's id gets a number in front: `01-ruiz`. Groups that exports know by their ids keep them, and come last.
pub(super) fn keep_order(groups: &mut [Group]) -> Result<(), String> {
    if groups.is_sorted_by_key(|group| &group.id) {
        return Ok(());
    }
    number(groups)
}

fn number(groups: &mut [Group]) -> Result<(), String> {
    let people = groups.iter_mut().filter(|group| is_person(&group.id));
    for (number, group) in (1..).zip(people) {
        group.id = with_prefix(&format!("{number:02}"), &group.id)?;
    }
    Ok(())
}

/// The id of a candidate who is added to `others`: the last name, or the whole name if that id is taken.
pub fn added_id(name: &str, others: &[Group]) -> Option<GroupId> {
    let in_order = |text: String| continue_order(GroupId::parse(&text).ok()?, others);
    let (id, whole) = (in_order(last_name(name))?, in_order(short(&words(name))));
    // Pages know the row of write-ins by its id.
    if others.iter().any(|other| other.id == id)
        || whole.as_ref().is_some_and(GroupId::is_write_ins)
    {
        return whole;
    }
    Some(id)
}

/// Makes an id continue the numbers of [`keep_order`], and come before the write-ins.
fn continue_order(id: GroupId, others: &[Group]) -> Option<GroupId> {
    if !is_person(&id) {
        return Some(id);
    }
    let number = |group: &Group| group.id.as_str().split_once('-')?.0.parse::<u8>().ok();
    let is_behind = others.iter().any(|it| it.id.is_write_ins() && it.id < id);
    match others.iter().filter_map(number).max() {
        Some(last) => with_prefix(&format!("{:02}", last.saturating_add(1)), &id).ok(),
        None if is_behind => with_prefix("w", &id).ok(),
        None => Some(id),
    }
}

fn is_person(id: &GroupId) -> bool {
    !id.is_write_ins() && !matches!(id.as_str(), "other" | "uncommitted")
}

fn with_prefix(prefix: &str, id: &GroupId) -> Result<GroupId, String> {
    let text: String = format!("{prefix}-{id}").chars().take(TOKEN_MAX).collect();
    GroupId::parse(&text).map_err(|error| error.to_string())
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

    #[test]
    fn added_id_keeps_the_order_of_the_sheet() {
        for (ids, name, expected) in [
            ("01-ruiz 02-park write-ins", "Dee Wu", "03-wu"),
            ("01-ruiz 02-park", "Write-ins", "write-ins"),
            ("park write-ins", "Bo Best", "best"),
            ("park write-ins", "Dee Wu", "w-wu"),
            ("w-wu write-ins", "Al Wu", "al-wu"),
            ("park", "Dee Wu", "wu"),
        ] {
            let group = |id: &str| Group {
                id: GroupId::parse(id).unwrap(),
                name: id.to_owned(),
            };
            let others: Vec<_> = ids.split(' ').map(group).collect();
            assert_eq!(added_id(name, &others).unwrap().as_str(), expected);
        }
    }
}

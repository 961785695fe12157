//! Makes the groups of a rule file from the names of candidates.

use std::collections::BTreeSet;

use caucus::{ContestId, Group, GroupId, LineKind, TOKEN_MAX};
use files::text::{has_listed_word, is_listed_word, words, words_without};

use super::ids::short_id;

/// Names of the column with the candidates, the likeliest first.
const HEADINGS: &str = "candidate, candidates, candidate name, name, names, option, choice, party, candidato, \
    candidata, candidatos, nombre, nombres, partido";

/// Words that may follow a last name.
const NAME_SUFFIXES: [&str; 6] = ["jr", "sr", "ii", "iii", "iv", "md"];

/// How well a cell fits as the heading of the column with the candidates: the smaller, the better. `None`
/// if it does not.
pub fn candidate_heading_rank(cell: &str) -> Option<usize> {
    let name = words(cell).join(" ");
    HEADINGS.split(", ").position(|heading| heading == name)
}

/// The groups of these candidates. An id is the last name, or the whole name if two candidates have the
/// same last name. A name without Latin letters gets its position: `name-02`.
pub fn groups_from_names(names: &[String]) -> Result<Vec<Group>, String> {
    let id_makers: [fn(&str) -> String; 3] =
        [last_name, |it| latin_id(&without_remarks(it)), latin_id];
    let ids = id_makers.map(|make_id| names.iter().map(|name| make_id(name)).collect::<Vec<_>>());
    let answers = answer_ids(names).filter(|_| !names.iter().all(|name| caucus::is_answer(name)));
    let mut groups: Vec<Group> = Vec::new();
    for (index, name) in names.iter().enumerate() {
        let is_unique =
            |all: &&Vec<String>| all.iter().filter(|it| Some(*it) == all.get(index)).count() == 1;
        let unique_ids = ids.iter().find(is_unique).or_else(|| ids.last());
        let name_id = unique_ids.and_then(|all| all.get(index));
        let id = match (answers.as_ref().and_then(|all| all.get(index)), name_id) {
            (Some(answer), _) => (*answer).to_owned(),
            (None, Some(id)) if !id.is_empty() || words(name).is_empty() => id.clone(),
            (None, _) => format!("name-{:02}", index.saturating_add(1)),
        };
        let id = GroupId::parse(&id)
            .map_err(|_| format!("`{name}` has no letter; write the candidate's name"))?;
        let is_same = |it: &&Group| it.id == id || words(&it.name) == words(name);
        if let Some(other) = groups.iter().find(is_same) {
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

/// Whether a line of a list of results counts ballots that have no valid vote.
pub(super) fn is_blank_ballots(name: &str) -> bool {
    let words = words_without(name, "vote votes ballot ballots or and");
    let blank_words = "over under overvote overvotes undervote undervotes blank blanks void spoiled spoilt invalid";
    let is_rejected = |word: &String| word == "rejected" && name.to_lowercase().contains("ballot");
    // `Over` and `Under` alone may be answers.
    let is_answer_word = matches!(name.to_lowercase().as_str(), "over" | "under");
    let means_blank = |word: &String| is_listed_word(word, blank_words) || is_rejected(word);
    !words.is_empty() && !is_answer_word && words.iter().all(means_blank)
}

pub fn is_blank_or_sum(name: &str) -> bool {
    let sum_labels = "total totals totalvotes totalvotescast ballotscast registeredvoters";
    is_blank_ballots(name) || is_listed_word(&words(name).concat(), sum_labels)
}

/// Whether a cell names somebody or something that can be elected.
pub(super) fn is_electable_name(name: &str) -> bool {
    !is_write_ins(name)
        && !is_blank_or_sum(name)
        && guess_answer_id(name).is_none()
        && !caucus::is_answer(name)
}

/// `yes`, `no` or `abstain` for a name that begins or ends with such a word: `Approved`, `Bonds No`.
fn guess_answer_id(name: &str) -> Option<&'static str> {
    let name_words = words(name);
    let mut end_words = name_words.first().into_iter().chain(name_words.last());
    end_words.find_map(|word| match word.as_str() {
        "yes" | "si" | "for" | "aye" | "ayes" | "yea" | "favor" | "favour" | "approve"
        | "approved" | "accept" | "accepted" | "adopt" | "adopted" | "support" => Some("yes"),
        "no" | "against" | "nay" | "nays" | "noes" | "contra" | "reject" | "rejected"
        | "disapprove" | "disapproved" | "oppose" | "opposed" => Some("no"),
        "abstain" | "abstained" | "abstention" | "abstentions" | "abstencion" | "present" => {
            Some("abstain")
        }
        _ => None,
    })
}

/// The ids of these names, if they are one answer in favour, one against, and perhaps abstentions.
fn answer_ids(names: &[String]) -> Option<Vec<&'static str>> {
    let ids = names.iter().map(|name| guess_answer_id(name));
    let ids: Vec<_> = ids.collect::<Option<_>>()?;
    let distinct_ids: BTreeSet<_> = ids.iter().copied().collect();
    (distinct_ids.len() == ids.len() && distinct_ids.contains("yes") && distinct_ids.contains("no"))
        .then_some(ids)
}

/// Whether a name stands for the votes for all names that are not on the ballot.
pub fn is_write_ins(name: &str) -> bool {
    const FILLER_WORDS: &str =
        "all candidates misc miscellaneous other others total totals unassigned unresolved votes";
    let names = "writein writeins scattering scatterings scattered candidatosnoregistrados";
    is_listed_word(&words_without(name, FILLER_WORDS).concat(), names)
}

/// What the name of a line suggests: `Other candidates` are several people, and `None of these` never wins.
pub fn guess_line_kind(name: &str) -> LineKind {
    let words = words(name);
    let others = "other others otro otros otra otras else misc miscellaneous various remaining";
    let fillers = "all any the and or candidate candidates candidatos candidatas name names people person persons someone somebody \
                   anyone vote votes minor party parties write in ins writein combined total not listed";
    let is_others = |word: &String| is_listed_word(word, others) || is_listed_word(word, fillers);
    let none_words = "none nota nobody neither ninguno ninguna nadie";
    let first_word = words.first();
    let begins_with_none = first_word.is_some_and(|it| is_listed_word(it, none_words));
    if is_write_ins(name) || has_listed_word(&words, others) && words.iter().all(is_others) {
        LineKind::SeveralPeople
    } else if begins_with_none || is_listed_word(&words.concat(), "noone nocandidate") {
        LineKind::NeverWins
    } else {
        LineKind::Candidate
    }
}

/// Whether these are the answers to a question, such as `Yes` and `No`.
pub fn is_question(names: &[String]) -> bool {
    let mut names = names.to_vec();
    names.retain(|name| !is_blank_or_sum(name) && !is_write_ins(name));
    names.len() > 1 && names.iter().all(|name| caucus::is_answer(name))
        || answer_ids(&names).is_some()
}

/// Shortens the ids so that they fit behind the contest's id. If two would be equal, all get numbers in front.
pub(super) fn shorten_ids(contest: ContestId, groups: &mut [Group]) -> Result<(), String> {
    let short_ids = groups.iter().map(|group| truncated_id(contest, &group.id));
    if short_ids.collect::<BTreeSet<_>>().len() < groups.len() {
        number_groups(groups)?;
    }
    for group in groups {
        group.id = truncated_id(contest, &group.id);
    }
    Ok(())
}

/// As much of a candidate's id as fits behind the contest's id and a dot.
pub fn truncated_id(contest: ContestId, id: &GroupId) -> GroupId {
    let max_length = (TOKEN_MAX - 1).saturating_sub(contest.as_str().len());
    let start: String = id.as_str().chars().take(max_length).collect();
    GroupId::parse(start.trim_end_matches('-')).unwrap_or_else(|_| id.clone())
}

/// Makes the ids ascend in the given order, because rules and sheets list groups by id. If they do not already, each
/// candidate's id gets a number in front: `01-ruiz`. Groups that exports know by their ids keep them, and come last.
pub(super) fn make_ids_ascend(groups: &mut [Group]) -> Result<(), String> {
    if groups.is_sorted_by_key(|group| &group.id) {
        return Ok(());
    }
    number_groups(groups)
}

fn number_groups(groups: &mut [Group]) -> Result<(), String> {
    let people = groups.iter_mut().filter(|it| takes_order_number(&it.id));
    for (number, group) in (1..).zip(people) {
        group.id = with_prefix(&format!("{number:02}"), &group.id)?;
    }
    Ok(())
}

/// The id of a candidate who is added to `existing`: the last name, or the whole name if that id is taken.
pub fn new_candidate_id(name: &str, existing: &[Group]) -> Option<GroupId> {
    let ordered_id = |text: String| continue_order(GroupId::parse(&text).ok()?, existing);
    let names: Vec<String> = existing.iter().map(|it| it.name.clone()).collect();
    let abstention = guess_answer_id(name).filter(|it| *it == "abstain" && is_question(&names));
    let base_id = Some(abstention.map_or_else(|| last_name(name), str::to_owned))
        .filter(|id| !id.is_empty() || words(name).is_empty());
    let base_id =
        base_id.unwrap_or_else(|| format!("name-{:02}", existing.len().saturating_add(1)));
    let id = ordered_id(base_id)?;
    let full_id = ordered_id(latin_id(name));
    // Pages know the row of write-ins by its id.
    if existing.iter().any(|other| other.id == id)
        || full_id.as_ref().is_some_and(GroupId::is_write_ins)
    {
        return full_id;
    }
    Some(id)
}

/// Makes an id continue the numbers of [`make_ids_ascend`], and come before the write-ins.
fn continue_order(id: GroupId, existing: &[Group]) -> Option<GroupId> {
    if !takes_order_number(&id) {
        return Some(id);
    }
    let number = |group: &Group| group.id.as_str().split_once('-')?.0.parse::<u8>().ok();
    let is_after_write_ins = existing.iter().any(|it| it.id.is_write_ins() && it.id < id);
    match existing.iter().filter_map(number).max() {
        Some(max_number) => with_prefix(&format!("{:02}", max_number.saturating_add(1)), &id).ok(),
        None if is_after_write_ins => with_prefix("w", &id).ok(),
        None => Some(id),
    }
}

fn takes_order_number(id: &GroupId) -> bool {
    !id.is_write_ins() && !matches!(id.as_str(), "other" | "uncommitted")
}

fn with_prefix(prefix: &str, id: &GroupId) -> Result<GroupId, String> {
    let text: String = format!("{prefix}-{id}").chars().take(TOKEN_MAX).collect();
    GroupId::parse(&text).map_err(|error| error.to_string())
}

/// A name without remarks such as `(I)`, and without a running mate behind a slash.
fn without_remarks(name: &str) -> String {
    let unbracketed: Vec<&str> = name.split(['(', ')', '[', ']']).step_by(2).collect();
    let unbracketed = unbracketed.join(" ");
    let first = unbracketed.split('/').next();
    let first = first.filter(|first| !words(first).is_empty());
    first.unwrap_or(name).to_owned()
}

/// An id of the words that have Latin letters.
fn latin_id(name: &str) -> String {
    let mut words = words(name);
    words.retain(|word| word.is_ascii());
    short_id(&words)
}

/// `castro` for `Julián Castro Jr.`, for `Castro, Julián` and for `Julián Castro (I)`.
fn last_name(name: &str) -> String {
    let name = without_remarks(name);
    let is_suffix = |word: &String| NAME_SUFFIXES.contains(&word.as_str());
    let name_part = match name.split_once(',') {
        Some((last, first)) if !words(first).iter().all(is_suffix) => last,
        Some(_) | None => name.as_str(),
    };
    let mut words = words(name_part);
    words.retain(|word| word.is_ascii());
    while words.len() > 1 && words.last().is_some_and(is_suffix) {
        words.pop();
    }
    words.pop().map_or_default(|it| short_id(&[it]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(names: &[&str]) -> Result<Vec<String>, String> {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        Ok(groups_from_names(&names)?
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
    fn groups_take_ids_from_names_in_any_script_and_from_answers() {
        for (names, expected) in [
            (
                "Ana Ruiz (I);Jo Park (Blue);Lee M. Stone / Kim Vale",
                "ruiz park stone",
            ),
            (
                "Ed Oak, Jr.;Ed Oak;Al Elm (A);Al Elm (B)",
                "ed-oak-jr ed-oak al-elm-a al-elm-b",
            ),
            ("Иван Петров;Mei Wang 王美;李", "name-01 wang name-03"),
            ("Approved;Rejected", "yes no"),
            ("Bonds No;Bonds Yes;Abstained", "no yes abstain"),
            ("For;Against", "for against"),
        ] {
            let names: Vec<&str> = names.split(';').collect();
            assert_eq!(ids(&names).unwrap().join(" "), expected);
        }
    }

    #[test]
    fn a_name_that_is_twice_on_the_list_or_gives_no_id_is_refused() {
        for (names, expected) in [
            (["Ann Lee", "ann lee"], "`Ann Lee`"),
            (["李", "李"], "`李`"),
            (["Ann Lee", "-"], "`-`"),
        ] {
            let why = ids(&names).unwrap_err();
            assert!(why.contains(expected), "{why}");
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
            let existing: Vec<_> = ids.split(' ').map(group).collect();
            assert_eq!(
                new_candidate_id(name, &existing).unwrap().as_str(),
                expected
            );
        }
    }
}

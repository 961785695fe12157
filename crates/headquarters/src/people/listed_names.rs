//! Finds the people of headquarters' private lists, chairs and staff, in the reason of an act. The answer tells who is
//! on a list, so nodes give it only to callers whom they know.

use std::sync::Arc;

use files::text;
use ledger::{CachedValue, Fault, Tables};
use receipt::Leaf;
use receipt::leaf::{Role, Scope};
use tlog::sha256;

use crate::chairs::phone_list::CHAIRS;
use crate::queries::Headquarters;
use crate::state::rows::{CHANGE_COUNT, PEOPLE};

/// Parts of names that identify no person, and are common in other texts. A list may say "Chair of Ward 3" for a name.
const TITLES_AND_PARTICLES: &str = "and chair county da de del der dr el jr la las los mr mrs ms of precinct secretary sr \
                                    st the van von";

/// The next word is a name.
const TITLES: &str = "dr miss mr mrs ms sr sra srta";

/// A number is recognised by its last digits, so that its area code may be missing.
const LOCAL_DIGITS: usize = 7;

/// Cached for a reason that has nothing from the lists. Registrars enrol all volunteers with one reason.
struct Unlisted;

impl<T: Tables> Headquarters<'_, T> {
    /// Whether the reason of a leaf has the telephone number of a listed person, two parts of her name side by side,
    /// or one after a title such as "Mr". In an act about a precinct, one capitalised part of its chair's name is enough.
    /// Names that the election itself makes public do not count.
    pub fn reason_names_person(&self, leaf: &Leaf) -> Result<bool, Fault> {
        let Some(reason) = leaf.free_text() else {
            return Ok(false);
        };
        let rules = self.rows.ledger().shared_rules()?;
        let own_number = rules.as_ref().and_then(|it| it.telephone());
        // Every change of a list is counted. At a rule level without the count, nothing is cached.
        let changes = self.rows.get(CHANGE_COUNT, "")?;
        let key = sha256(format!("unlisted {changes:?} {own_number:?} {reason}").as_bytes());
        let cached = self.rows.overlay.recall(&key);
        let words = name_words(&reason.replace("'s", ""));
        let all_words = text::words(&reason.replace("'s", ""));
        let mut name_parts: Vec<&[String]> = Vec::new();
        if !cached.is_some_and(|it| it.is::<Unlisted>()) {
            let chairs = self.rows.all(CHAIRS)?.into_iter().flat_map(|it| it.people);
            let (mut names, numbers): (Vec<_>, Vec<_>) =
                chairs.map(|it| (it.name, it.phone)).unzip();
            names.extend(self.rows.all(PEOPLE)?.into_iter().map(|it| it.name));
            let mut numbers_in_reason = numbers.iter().filter(|it| has_number(reason, it));
            if numbers_in_reason
                .any(|it| !own_number.is_some_and(|own| has_number(own.as_str(), it)))
            {
                return Ok(true);
            }
            let listed_names: Vec<_> = names.iter().map(|name| name_words(name)).collect();
            let words_after_title = all_words.windows(2).filter_map(<[String]>::split_first);
            let words_after_title =
                words_after_title.filter(|(title, _)| text::is_listed_word(title, TITLES));
            name_parts.extend(words.windows(2));
            name_parts.extend(words_after_title.map(|(_, name)| name));
            name_parts.retain(|part| listed_names.iter().any(|name| is_part_of(part, name)));
            if name_parts.is_empty() && changes.is_some() {
                let unlisted_marker: CachedValue = Arc::new(Unlisted);
                self.rows.overlay.remember(&key, &unlisted_marker);
            }
        }
        let own_names = self.own_chairs_in(leaf, reason)?;
        name_parts.extend(own_names.chunks(1));
        if !name_parts.is_empty() {
            for name in self.public_names(leaf)?.iter().map(|name| name_words(name)) {
                name_parts.retain(|part| !is_part_of(part, &name));
            }
        }
        Ok(!name_parts.is_empty())
    }

    /// The names of the precinct's chairs that a reason has as a capitalised word, also in the possessive.
    fn own_chairs_in(&self, leaf: &Leaf, reason: &str) -> Result<Vec<String>, Fault> {
        let unit = if let Leaf::Hold(gate) | Leaf::Publish(gate) = leaf
            && let Scope::Unit(unit) = &gate.scope
        {
            unit
        } else if let Some(unit) = leaf.unit() {
            unit
        } else {
            return Ok(Vec::new());
        };
        let people = self.rows.chair(unit.as_str())?.people;
        let names = people.iter().flat_map(|it| name_words(&it.name));
        let words = reason
            .split(' ')
            .filter(|it| it.contains(char::is_uppercase));
        let words: Vec<_> = words.flat_map(name_words).collect();
        let is_named = |name: &String| words.contains(name) || words.contains(&format!("{name}s"));
        Ok(names.filter(is_named).collect())
    }

    /// The names of candidates, places and keys, with those that the leaf itself adds.
    fn public_names(&self, leaf: &Leaf) -> Result<Vec<String>, Fault> {
        let ledger = self.rows.ledger();
        let (Some(rules), Some(roster)) = (ledger.shared_rules()?, ledger.shared_roster()?) else {
            return Ok(Vec::new());
        };
        let mut names = vec![rules.title().to_owned()];
        names.extend(rules.groups().iter().map(|it| it.name.clone()));
        names.extend(roster.units().map(|it| it.name.clone()));
        names.extend(roster.counties().map(|it| it.name.clone()));
        for role in Role::of_rules(&rules) {
            for key in ledger.keys_of_role(role)? {
                names.extend(key.split_once('+').map(|(name, _)| name.to_owned()));
            }
        }
        if let Leaf::Enrol(enrol) = leaf {
            names.push(enrol.key.name().to_string());
        } else if let Leaf::Amend(amend) = leaf {
            names.extend(amend.edits.iter().map(|it| it.text().to_owned()));
        }
        Ok(names)
    }
}

/// The words of a text that can be part of a name. Initials are left out; figures stay, because they separate names.
fn name_words(text: &str) -> Vec<String> {
    let mut words = text::words(text);
    words.retain(|word| {
        let is_initial = word.len() == 1 && !text::is_digits(word);
        !is_initial && !text::is_listed_word(word, TITLES_AND_PARTICLES)
    });
    words
}

fn is_part_of(part: &[String], name: &[String]) -> bool {
    (part.len() == 1 || part.first() != part.last())
        && part
            .iter()
            .all(|word| name.contains(word) && !text::is_digits(word))
}

/// Whether a text has the last digits of a number, whatever separates them.
fn has_number(text: &str, number: &str) -> bool {
    let mut parts = number.split(char::is_alphabetic);
    let without_extension = parts.find(|it| it.len() >= LOCAL_DIGITS).unwrap_or("");
    let digits: String = without_extension.matches(char::is_numeric).collect();
    let start = digits.len().checked_sub(LOCAL_DIGITS);
    let local = start.and_then(|start| digits.get(start..));
    let separators = [' ', '-', '.', '/', '(', ')'];
    local.is_some_and(|local| text.replace(separators, "").contains(local))
}

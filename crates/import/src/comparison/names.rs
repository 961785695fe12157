//! Decides whether two spellings can name one candidate: `Park, Jo` and `Jo Park, Jr.`, or `Lee Stone` and
//! `Lee M. Stone / Kim Vale`.

use files::text::words;

/// What follows a last name and is no part of it.
const SUFFIXES: [&str; 5] = ["jr", "sr", "ii", "iii", "iv"];

/// The people of a name, without marks such as `(I)`. A ticket has two.
#[derive(Debug, Clone)]
pub(super) struct Name(Vec<Person>);

#[derive(Debug, Clone)]
struct Person {
    given_names: Vec<String>,
    last_name: String,
    suffix: Option<String>,
}

impl Name {
    pub(super) fn parse(name: &str) -> Self {
        let (outside_brackets, _) = split_brackets(name);
        let plain_name = outside_brackets.to_lowercase().replace(" and ", "/");
        let people = plain_name.split(['/', '&']);
        Self(people.filter_map(Person::parse).collect())
    }

    /// Whether nothing in one name contradicts the other. A running mate may be missing.
    pub(super) fn is_compatible(&self, other: &Self) -> bool {
        let mut pairs = self.0.iter().zip(&other.0).peekable();
        pairs.peek().is_some() && pairs.all(|(one, other)| one.is_compatible(other))
    }

    /// The usual short forms, each in small letters and without spaces.
    pub(super) fn short_forms(&self) -> Vec<String> {
        let Some(person) = self.0.first() else {
            return Vec::new();
        };
        let all_names = person.given_names.concat();
        let last_name = &person.last_name;
        let first = person.given_names.first().map_or("", String::as_str);
        vec![
            last_name.clone(),
            format!("{all_names}{last_name}"),
            format!("{last_name}{all_names}"),
            format!("{first}{last_name}"),
            format!("{last_name}{first}"),
            self.0.iter().map(|it| it.last_name.as_str()).collect(),
        ]
    }
}

impl Person {
    /// `None` for a number alone, which is no name.
    fn parse(name: &str) -> Option<Self> {
        let (before, after) = name.split_once(',').unwrap_or((name, ""));
        let name_words = words(after).into_iter().chain(words(before));
        let (mut suffixes, mut given_names): (Vec<String>, Vec<String>) =
            name_words.partition(|word| SUFFIXES.contains(&word.as_str()));
        let has_letters = name.contains(char::is_alphabetic);
        let last_name = given_names.pop().filter(|_| has_letters)?;
        Some(Self {
            given_names,
            last_name,
            suffix: suffixes.pop(),
        })
    }

    fn is_compatible(&self, other: &Self) -> bool {
        let one = self.given_names.as_slice();
        let another = other.given_names.as_slice();
        let is_subset = |is_same: fn(&str, &str) -> bool| {
            is_subsequence(one, another, is_same) || is_subsequence(another, one, is_same)
        };
        // `Mary Stone` is not `Lee M. Stone`.
        let first_names = one.first().zip(another.first());
        let begins_alike = first_names.is_some_and(|(one, other)| is_alike(one, other));
        let suffixes = self.suffix.as_ref().zip(other.suffix.as_ref());
        self.last_name == other.last_name
            && suffixes.is_none_or(|(one, other)| one == other)
            && (is_subset(|one, other| one == other) || (begins_alike && is_subset(is_alike)))
    }
}

/// Whether `all` has these few words in their order.
fn is_subsequence(part: &[String], all: &[String], is_same: fn(&str, &str) -> bool) -> bool {
    let mut rest = all.iter();
    part.iter().all(|word| rest.any(|it| is_same(word, it)))
}

/// Whether two words are equal, or one is the other's initial.
fn is_alike(one: &str, other: &str) -> bool {
    let is_initial =
        |short: &str, long: &str| short.chars().count() == 1 && long.starts_with(short);
    one == other || is_initial(one, other) || is_initial(other, one)
}

/// A text without what it has in brackets or quotation marks, and that rest.
pub(super) fn split_brackets(text: &str) -> (String, String) {
    let mut outside_brackets = String::new();
    let mut in_brackets = String::new();
    let mut is_bracketed = false;
    for character in text.chars() {
        match character {
            '(' | '[' | '“' => is_bracketed = true,
            ')' | ']' | '”' => is_bracketed = false,
            '"' => is_bracketed = !is_bracketed,
            _ if is_bracketed => in_brackets.push(character),
            _ => outside_brackets.push(character),
        }
    }
    (outside_brackets, in_brackets)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fits_allows_missing_parts_but_no_other_ones() {
        let ticket = "Lee M. Stone / Kim Vale";
        for (one, other, expected) in [
            ("ANA RUIZ (D)", "Ana Ruiz (I)", true),
            ("Ana \"Annie\" Ruiz", "Ruiz, Ana", true),
            ("Park, Jo", "Jo Park, Jr.", true),
            ("L. Stone", ticket, true),
            ("Lee Mark Stone and Vale", ticket, true),
            ("Jo Park Sr.", "Jo Park, Jr.", false),
            ("Mary Stone", ticket, false),
            ("Lee R. Stone", ticket, false),
            ("Stone/Oak", ticket, false),
            ("1", "Option 1", false),
            ("", ticket, false),
        ] {
            let is_compatible = Name::parse(one).is_compatible(&Name::parse(other));
            assert_eq!(is_compatible, expected, "{one}, {other}");
        }
    }
}

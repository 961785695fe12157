//! Reads a threshold as bylaws and tables write it.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Base, Needs};
use crate::column::ColumnId;
use crate::rules::Share;

/// Words that change nothing.
const FILLER_WORDS: [&str; 17] = [
    "a",
    "all",
    "cast",
    "is",
    "needed",
    "needs",
    "of",
    "pass",
    "required",
    "requires",
    "simple",
    "super",
    "supermajority",
    "the",
    "to",
    "vote",
    "votes",
];

const SPELLINGS: [(&str, &str); 17] = [
    ("-", " "),
    (" %", "%"),
    (" percent", "%"),
    ("50%+1", "> 1/2"),
    ("50% + 1", "> 1/2"),
    ("more than", ">"),
    ("at least", "≥"),
    ("or more", "≥"),
    (">=", "≥"),
    ("half", "1/2"),
    ("½", "1/2"),
    ("two thirds", "2/3"),
    ("⅔", "2/3"),
    ("three quarters", "3/4"),
    ("three fourths", "3/4"),
    ("¾", "3/4"),
    ("three fifths", "3/5"),
];

impl Needs {
    /// Reads `majority`, `2/3`, `60%` or `more than half of ballots`. Unless the text says otherwise, the base is the
    /// votes, half must be exceeded, and any other share must be reached. `None` if a word is not understood.
    pub fn read(text: &str) -> Option<Self> {
        let respell = |text: String, (from, to): &(&str, &str)| text.replace(from, to);
        let text = SPELLINGS.iter().fold(text.to_lowercase(), respell);
        let text = text.replace('>', " > ").replace('≥', " ≥ ");
        let (mut is_inclusive, mut base, mut shares) = (None, Base::Votes, Vec::new());
        let words = text.split_whitespace();
        for word in words.filter(|word| !FILLER_WORDS.contains(word)) {
            match word {
                ">" | "≥" => is_inclusive = Some(word == "≥"),
                "ballots" => base = Base::Room(ColumnId::parse(word)?, None),
                "majority" => {}
                _ => shares.push(parse_share(word)?),
            }
        }
        let half = Share::new(1, 2)?;
        let share = match shares.as_slice() {
            [] if text.split_whitespace().any(|it| it == "majority") && !text.contains("super") => {
                half
            }
            [share] if share.numerator().checked_mul(2) == Some(share.denominator()) => half,
            [share] => *share,
            _ => return None,
        };
        Self::new(is_inclusive.unwrap_or(share != half), share, base)
    }
}

/// `2/3`, `60%`, or `0.6` as a spreadsheet stores a percentage. A rounded third is refused, because it is no third.
fn parse_share(word: &str) -> Option<Share> {
    if let Some((numer, denom)) = word.split_once('/') {
        return Share::new(numer.parse().ok()?, denom.parse().ok()?);
    }
    let percent = match (word.strip_suffix('%'), word.strip_prefix("0.")) {
        (Some(percent), _) => percent.parse().ok()?,
        (None, Some(digits)) if digits.len() == 1 => digits.parse::<u64>().ok()?.checked_mul(10)?,
        (None, Some(digits)) if digits.len() == 2 && !["33", "66", "67"].contains(&digits) => {
            digits.parse().ok()?
        }
        (None, _) => return None,
    };
    Share::new(percent, 100)
}

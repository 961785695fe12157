//! Reads a threshold as bylaws and tables write it.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Base, RequiredShare};
use crate::column::ColumnId;
use crate::rules::Share;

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

impl RequiredShare {
    /// Reads `majority`, `2/3`, `60%` or `more than half of ballots`. Unless the text says otherwise, the base is the
    /// votes, half must be exceeded, and any other share must be reached. `None` if a word is not understood.
    pub fn read(text: &str) -> Option<Self> {
        let respell = |text: String, (from, to): &(&str, &str)| text.replace(from, to);
        let text = SPELLINGS.iter().fold(text.to_lowercase(), respell);
        let text = text.replace('>', " > ").replace('≥', " ≥ ");
        let mut is_inclusive = None;
        let mut base = Base::Votes;
        let mut shares = Vec::new();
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

/// `2/3`, `60%`, `12.5%`, or `0.125` as a spreadsheet stores a percentage. A rounded third is refused, because it is no
/// third.
fn parse_share(word: &str) -> Option<Share> {
    if let Some((numer, denom)) = word.split_once('/') {
        return Share::new(numer.parse().ok()?, denom.parse().ok()?);
    }
    let (number, shift) = word.strip_suffix('%').map_or((word, 0), |it| (it, 2));
    let parts = number.split_once(['.', ',']);
    let (whole, decimals) = parts.or_else(|| (shift > 0).then_some((number, "")))?;
    let decimals = decimals.trim_end_matches('0');
    let places = decimals.len().saturating_add(shift);
    let zeros = "0".repeat(2_usize.saturating_sub(places));
    let numer: u64 = [whole, decimals, &zeros].concat().parse().ok()?;
    let denom = 10_u64.checked_pow(u32::try_from(places.max(2)).ok().filter(|it| *it <= 6)?)?;
    let is_near = |thirds: u64| {
        numer
            .saturating_mul(3)
            .abs_diff(denom.saturating_mul(thirds))
            < 3
    };
    let is_rounded_third = (is_near(1) || is_near(2)) && (shift == 0 || places > 2);
    Share::new(numer, denom).filter(|_| !is_rounded_third && (shift > 0 || numer < denom))
}

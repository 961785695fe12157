//! Ids of units, counties, pools, groups, contests and elections, and the id that a signer gives a note.
//!
//! ```abnf
//! token         = 1*32(ALPHA / DIGIT / "." / "_" / "-")
//! submission-id = 32(DIGIT / %x61-66)            ; 128 bits, lower-case hexadecimal
//! ```
//!
//! A token can only be made by parsing. All ids sort by their bytes.

use alloc::string::String;
use core::cmp::Ordering;
use core::fmt;
use core::str::FromStr;

use derive_more::Display;

/// The longest token, in bytes. A sheet names every group three times within one note of 8,192 bytes, and a key's name
/// contains two tokens within 64 bytes.
pub const TOKEN_MAX: usize = 32;

/// The longest id of a contest, in bytes. It leaves room for a dot and a group within one token.
const CONTEST_MAX: usize = 16;

/// Text that is not a token of one to [`TOKEN_MAX`] letters, digits, `.`, `_` and `-`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{text}` is not a name of 1 to 32 letters, digits, `.`, `_` and `-`")]
pub struct BadToken {
    /// The text, cut after forty characters.
    pub text: String,
}

impl BadToken {
    fn new(text: &str) -> Self {
        Self {
            text: text.chars().take(40).collect(),
        }
    }
}

/// A token stored in place, without an allocation, because a sheet names every group three times.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Display)]
#[display("{}", self.as_str())]
struct Token {
    // INVARIANT: the token, then zeros. A zero is below every character of a token, so these bytes
    // order as the texts do.
    bytes: [u8; TOKEN_MAX],
    length: u8,
}

impl Token {
    fn parse(text: &str) -> Option<Self> {
        let is_allowed =
            |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
        if text.is_empty() || !text.as_bytes().iter().all(is_allowed) {
            return None;
        }
        let mut bytes = [0; TOKEN_MAX];
        bytes
            .get_mut(..text.len())?
            .copy_from_slice(text.as_bytes());
        let length = u8::try_from(text.len()).ok()?;
        Some(Self { bytes, length })
    }

    /// This token, a dot and the other one. `None` if that is too long.
    fn join_with_dot(mut self, other: &Self) -> Option<Self> {
        let length = self.length.checked_add(1)?.checked_add(other.length)?;
        let free_bytes = self
            .bytes
            .get_mut(usize::from(self.length)..usize::from(length))?;
        let (dot, rest) = free_bytes.split_first_mut()?;
        *dot = b'.';
        rest.copy_from_slice(other.as_bytes());
        Some(Self { length, ..self })
    }

    fn as_bytes(&self) -> &[u8] {
        self.bytes
            .get(..usize::from(self.length))
            .unwrap_or_default()
    }

    fn as_str(&self) -> &str {
        // A token is always ASCII, so the conversion never fails.
        core::str::from_utf8(self.as_bytes()).unwrap_or_default()
    }
}

/// By bytes. They are compared as two numbers, which saves a call of `memcmp` in every step of a search.
impl Ord for Token {
    fn cmp(&self, other: &Self) -> Ordering {
        let halves = |token: &Self| {
            let number = |half: Option<&_>| half.copied().map_or(0, u128::from_be_bytes);
            let bytes = &token.bytes;
            (number(bytes.first_chunk()), number(bytes.last_chunk()))
        };
        const { assert!(TOKEN_MAX == 2 * size_of::<u128>()) };
        halves(self).cmp(&halves(other))
    }
}

impl PartialOrd for Token {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

macro_rules! tokens {
    ($($(#[$doc:meta])* $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Display)]
        pub struct $name(Token);

        impl $name {
            pub fn parse(text: &str) -> Result<Self, BadToken> {
                Token::parse(text).map(Self).ok_or_else(|| BadToken::new(text))
            }

            pub fn as_str(&self) -> &str {
                self.0.as_str()
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self.as_str())
            }
        }

        impl FromStr for $name {
            type Err = BadToken;

            fn from_str(text: &str) -> Result<Self, BadToken> {
                Self::parse(text)
            }
        }
    )*};
}

tokens! {
    /// One reporting site: a precinct or a satellite.
    UnitId;
    /// A county, whose precincts send delegates to its convention.
    CountyId;
    /// A satellite pool: all satellites of one district, or all outside the state (R9).
    PoolId;
    DistrictId;
    /// A preference group: a candidate, Uncommitted or Other.
    GroupId;
    ElectionId;
    /// A kind of sheet: the contests that some precincts have.
    SheetId;
}

/// One of an election's contests. It is written like a column's id, so it has no dot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, derive_more::Debug)]
#[debug("ContestId({self})")]
pub struct ContestId(Token);

impl ContestId {
    /// Reads 1 to 16 lower-case letters, digits and `-` that begin with a letter.
    pub fn parse(text: &str) -> Option<Self> {
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let has_letter = text.starts_with(|first: char| first.is_ascii_lowercase());
        let is_id = has_letter && text.len() <= CONTEST_MAX && text.bytes().all(is_allowed);
        Token::parse(text).filter(|_| is_id).map(Self)
    }

    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }

    /// The row of a report that has this contest's `each` numbers.
    pub const fn row_id(self) -> GroupId {
        GroupId(self.0)
    }

    /// The row of a report for a group of this contest. `None` if it would be longer than a token.
    pub fn group_row(self, group: &GroupId) -> Option<GroupId> {
        self.0.join_with_dot(&group.0).map(GroupId)
    }

    /// The contest of a report's row, and the group in it. The result has a meaning only in an election with contests.
    pub fn parse_row(row: &GroupId) -> Option<(Self, Option<GroupId>)> {
        Some(match row.as_str().split_once('.') {
            Some((contest, group)) => (Self::parse(contest)?, Some(GroupId::parse(group).ok()?)),
            None => (Self::parse(row.as_str())?, None),
        })
    }
}

/// The id that a signer gives a note: 128 bits. It distinguishes a retry from a second report.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, derive_more::Debug)]
#[display("{:032x}", u128::from_be_bytes(self.0))]
#[debug("SubmissionId({self})")]
pub struct SubmissionId([u8; 16]);

impl SubmissionId {
    pub const fn from_bytes(bytes: [u8; 16]) -> Self {
        Self(bytes)
    }

    pub const fn as_bytes(&self) -> &[u8; 16] {
        &self.0
    }

    /// Reads exactly 32 lower-case hexadecimal digits.
    pub fn parse(text: &str) -> Result<Self, BadToken> {
        let is_hex = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
        let is_valid = text.len() == 32 && text.bytes().all(is_hex);
        let bits = u128::from_str_radix(text, 16).ok().filter(|_| is_valid);
        let bits = bits.ok_or_else(|| BadToken::new(text))?;
        Ok(Self(bits.to_be_bytes()))
    }
}

impl UnitId {
    /// Whether this is the unit for which `tally canary` reports.
    pub fn is_canary(&self) -> bool {
        self.as_str() == "canary"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_1_to_32_plain_characters() {
        for good in ["a", "19153-DM-080", "sat_1.2", &"x".repeat(32)] {
            assert_eq!(UnitId::parse(good).unwrap().as_str(), good);
        }
        for bad in ["", "a b", "a/b", "é", "a\n", "a,b", &"x".repeat(33)] {
            assert!(UnitId::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn ids_order_by_their_bytes() {
        let mut texts = [
            "b",
            "a-1",
            "a.1",
            "a",
            "a1",
            "A",
            "a_1",
            "aa",
            &"a".repeat(32),
            &"a".repeat(16),
            &"a".repeat(17),
            &format!("{}b", "a".repeat(16)),
            &format!("{}b", "a".repeat(15)),
        ];
        let mut ids = texts.map(|text| UnitId::parse(text).unwrap());
        texts.sort_unstable();
        ids.sort_unstable();
        assert_eq!(ids.each_ref().map(UnitId::as_str), texts);
    }

    #[test]
    fn a_submission_id_is_32_lower_case_hexadecimal_digits() {
        let text = "4ffc941809e0f5337b50f32307a2654f";
        assert_eq!(SubmissionId::parse(text).unwrap().to_string(), text);
        for bad in [
            "4FFC941809e0f5337b50f32307a2654f",
            "4ffc941809e0f5337b50f32307a2654",
            "4ffc941809e0f5337b50f32307a2654f0",
            "4ffc941809e0f5337b50f32307a2654g",
            "",
        ] {
            assert!(SubmissionId::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn group_of_a_contest_equals_the_parsed_row_up_to_the_longest_token() {
        let contest = ContestId::parse("house").unwrap();
        for length in 1..=TOKEN_MAX {
            let group = GroupId::parse(&"x".repeat(length)).unwrap();
            let parsed = GroupId::parse(&alloc::format!("house.{group}")).ok();
            assert_eq!(contest.group_row(&group), parsed);
        }
    }
}

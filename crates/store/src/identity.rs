//! The owner of a data directory. On the wire, a node proves who it is with its keys instead.
//!
//! ```abnf
//! identity    = "tally/identity/v1" LF
//!               "genesis" SP word LF          ; hash of the election's first manifest, base64
//!               "ordinal" SP number LF        ; the node's line in the manifest, never used again
//!               "incarnation" SP 32hexlow LF  ; drawn when the directory was made
//!               "origin" SP text LF           ; the checkpoint origin the node signs for
//!               check                         ; see `files`
//! word        = 1*%x21-7E
//! text        = %x21-7E *%x20-7E
//! number      = "0" / %x31-39 *DIGIT          ; fits 64 bits
//! ```
//! If the cluster uses a later rule level than the first, the first line is `tally/identity/v2`,
//! and a last line `rule-level <number>` follows. Releases without rule levels then refuse the
//! directory.
//!
//! The incarnation distinguishes two data directories of one ordinal. A directory restored from a
//! backup has an old one, and the peers that have seen a newer one refuse it.

use std::str::FromStr;

use crate::error::Error;

const HEADER: &str = "tally/identity/v1\n";
const HEADER_WITH_LEVEL: &str = "tally/identity/v2\n";

/// The election, the node's ordinal in it, and the incarnation of its data directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// H(text of the election's first manifest), in base64; one printable word.
    pub genesis: String,
    /// The checkpoint origin of the log this node signs for; printable ASCII.
    pub origin: String,
    pub ordinal: u64,
    pub incarnation: Incarnation,
}

impl Identity {
    pub fn owner_text(&self) -> String {
        describe_owner(self.ordinal, &self.origin, &self.genesis)
    }

    /// The lines of the file, unsealed.
    pub(crate) fn to_text(&self) -> Result<String, Error> {
        if !is_word(&self.genesis) || !is_printable(&self.origin) {
            return Err(Error::misuse(
                "genesis and origin of an identity are printable ASCII",
            ));
        }
        Ok(format!(
            "{HEADER}genesis {}\nordinal {}\nincarnation {}\norigin {}\n",
            self.genesis, self.ordinal, self.incarnation, self.origin
        ))
    }

    /// Parses the text of [`Identity::to_text`]; `None` for any other text, however similar.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut lines = text.strip_prefix(HEADER)?.lines();
        let identity = Self {
            genesis: lines.next()?.strip_prefix("genesis ")?.to_owned(),
            ordinal: parse_number(lines.next()?.strip_prefix("ordinal ")?)?,
            incarnation: lines.next()?.strip_prefix("incarnation ")?.parse().ok()?,
            origin: lines.next()?.strip_prefix("origin ")?.to_owned(),
        };
        (identity.to_text().ok()? == text).then_some(identity)
    }
}

/// The lines of the file for a cluster with this rule level.
pub(crate) fn to_text_with_level(identity: &Identity, rule_level: u32) -> Result<String, Error> {
    let text = identity.to_text()?;
    if rule_level == 0 {
        return Ok(text);
    }
    let text = text.replacen(HEADER, HEADER_WITH_LEVEL, 1);
    Ok(format!("{text}rule-level {rule_level}\n"))
}

pub(crate) fn parse_with_level(text: &str) -> Option<(Identity, u32)> {
    if let Some(identity) = Identity::parse(text) {
        return Some((identity, 0));
    }
    let (lines, level) = text.strip_suffix('\n')?.rsplit_once("\nrule-level ")?;
    let lines = lines.strip_prefix(HEADER_WITH_LEVEL)?;
    let identity = Identity::parse(&format!("{HEADER}{lines}\n"))?;
    let level = u32::try_from(parse_number(level)?).ok()?;
    (to_text_with_level(&identity, level).ok()? == text).then_some((identity, level))
}

/// The owner of a directory as text: `node 2 of iowa.example/log (genesis 47DEQp…)`.
pub(crate) fn describe_owner(ordinal: u64, origin: &str, genesis: &str) -> String {
    let prefix: String = genesis.chars().take(12).collect();
    format!("node {ordinal} of {origin} (genesis {prefix}…)")
}

/// Sixteen random bytes drawn when a data directory is made.
#[derive(Clone, Copy, PartialEq, Eq, derive_more::Debug, derive_more::Display)]
#[debug("Incarnation({self})")]
#[display("{:032x}", u128::from_be_bytes(self.0))]
pub struct Incarnation([u8; 16]);

impl Incarnation {
    /// From bytes that the caller has drawn; this crate has no randomness of its own.
    pub const fn from_bytes(bytes: [u8; 16]) -> Self {
        Self(bytes)
    }
}

impl FromStr for Incarnation {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let invalid = || Error::misuse("an incarnation is 32 lowercase hexadecimal digits");
        let number = u128::from_str_radix(text, 16).map_err(|_| invalid())?;
        let incarnation = Self(number.to_be_bytes());
        let is_canonical = incarnation.to_string() == text;
        is_canonical.then_some(incarnation).ok_or_else(invalid)
    }
}

/// A number as the files write it: digits without a leading zero.
pub(crate) fn parse_number(text: &str) -> Option<u64> {
    let number: u64 = text.parse().ok()?;
    (number.to_string() == text).then_some(number)
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic())
}

fn is_printable(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_graphic())
        && text.bytes().all(|it| it.is_ascii_graphic() || it == b' ')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity {
            genesis: "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=".to_owned(),
            origin: "tally.example/caucus 2020".to_owned(),
            ordinal: 2,
            incarnation: Incarnation::from_bytes([0x0a; 16]),
        }
    }

    #[test]
    fn the_text_comes_back_as_it_was() {
        let text = identity().to_text().unwrap();
        assert_eq!(Identity::parse(&text), Some(identity()));
        assert!(text.contains("\nincarnation 0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a\n"));
    }

    #[test]
    fn texts_beside_the_grammar_are_refused() {
        let text = identity().to_text().unwrap();
        for (from, to) in [
            ("v1\n", "v2\n"),
            ("ordinal 2", "ordinal 02"),
            ("ordinal 2", "ordinal +2"),
            ("ordinal 2", "ordinal  2"),
            ("0a0a", "0A0A"),
            ("origin tally", "origin  tally"),
            ("caucus 2020\n", "caucus 2020\n\n"),
            ("caucus 2020\n", "caucus 2020\r\n"),
            ("genesis ", "genesis"),
        ] {
            let changed = text.replacen(from, to, 1);
            assert_ne!(changed, text, "{from}");
            assert_eq!(Identity::parse(&changed), None, "{from} -> {to}");
        }
    }

    /// Releases without rule levels read the file with [`Identity::parse`].
    #[test]
    fn a_later_rule_level_shuts_out_releases_that_do_not_know_it() {
        assert_eq!(
            parse_with_level(&identity().to_text().unwrap()),
            Some((identity(), 0))
        );
        let text = to_text_with_level(&identity(), 1).unwrap();
        assert_eq!(Identity::parse(&text), None);
        assert_eq!(parse_with_level(&text), Some((identity(), 1)));
        for changed in ["rule-level 0\n", "rule-level 01\n", "rule-level x\n", ""] {
            let text = text.replace("rule-level 1\n", changed);
            assert_eq!(parse_with_level(&text), None, "{text}");
        }
    }

    #[test]
    fn an_identity_that_would_not_read_back_is_not_written() {
        let spaced = Identity {
            genesis: "a b".to_owned(),
            ..identity()
        };
        assert!(matches!(spaced.to_text(), Err(Error::Misuse { .. })));
        let broken = Identity {
            origin: "a\nordinal 3".to_owned(),
            ..identity()
        };
        assert!(matches!(broken.to_text(), Err(Error::Misuse { .. })));
    }
}

//! Leaves of a kind that a later release adds. Every leaf of every kind begins with the same three lines, so this
//! release can tell such a leaf from a malformed one. `docs/dev/recipes.md` says how a new kind starts.

use alloc::string::{String, ToString};

use caucus::ElectionId;
use tlog::{Hash, Limits, b64};

use super::LeafKind;

const MAX_NAME_LEN: usize = 32;

const MAX_VERSION_LEN: usize = 4;

/// The name and version of a kind of leaf that this release does not know, such as `candidates/v1`.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct UnknownKind(String);

impl UnknownKind {
    /// The kind of an entry, if the entry begins like a leaf of this election and its kind is not known. Nothing after
    /// the third line is read, so the entry may still be invalid.
    pub fn of(entry: &[u8], election: &ElectionId, genesis: &Hash) -> Option<Self> {
        let text = core::str::from_utf8(entry).ok()?;
        let (first, rest) = text.split_once('\n')?;
        let kind = first.strip_prefix("precinct-tally/")?;
        let (name, version) = kind.split_once("/v")?;
        let is_kind = (1..=MAX_NAME_LEN).contains(&name.len())
            && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'-'))
            && (1..=MAX_VERSION_LEN).contains(&version.len())
            && version.bytes().all(|byte| byte.is_ascii_digit())
            && !version.starts_with('0');
        let genesis = b64::encode_hash(genesis);
        let header = alloc::format!("election {election}\ngenesis {genesis}\n");
        let is_unknown = is_kind
            && LeafKind::from_first_line(first).is_none()
            && rest.starts_with(&header)
            && entry.len() <= Limits::MANIFEST.bytes;
        is_unknown.then(|| Self(kind.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kind_of(first: &str, election: &str) -> Option<String> {
        let genesis = tlog::sha256(b"genesis");
        let hash = b64::encode_hash(&genesis);
        let entry = format!("{first}\nelection {election}\ngenesis {hash}\nanything\n");
        let own = ElectionId::parse("night").unwrap();
        UnknownKind::of(entry.as_bytes(), &own, &genesis).map(|kind| kind.to_string())
    }

    #[test]
    fn of_accepts_a_new_name_and_a_new_version() {
        for kind in ["coin-toss/v1", "totals/v2", "submission/v10"] {
            let found = kind_of(&format!("precinct-tally/{kind}"), "night");
            assert_eq!(found.as_deref(), Some(kind));
        }
    }

    #[test]
    fn of_refuses_known_kinds_other_elections_and_other_text() {
        assert_eq!(kind_of("precinct-tally/coin-toss/v1", "other"), None);
        for kind in [
            "void/v1",
            "void/v01",
            "void/v",
            "/v1",
            "Void/v1",
            "\u{1b}[2J/v1",
            "a/b/v1",
        ] {
            assert_eq!(kind_of(&format!("precinct-tally/{kind}"), "night"), None);
        }
    }
}

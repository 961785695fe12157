//! What a cosigner signed last, as a single line of text. The cosigner's owner reads and writes the
//! file: written whole, flushed, renamed into place, the folder flushed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::merkle::{Hash, TreeSize};
use crate::note::{UnixSeconds, b64, parse_decimal};

/// The first word of the line, which names the version. Any other version is refused.
const VERSION: &str = "tally-cosigner/v1";

/// The largest tree that a key has cosigned. If this is lost, the key must not be used again: with
/// an older state restored, it could sign two histories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastSigned {
    pub size: TreeSize,
    pub root: Hash,
    /// The time stated, which never decreases.
    pub time: UnixSeconds,
}

impl LastSigned {
    /// The line, its LF included.
    pub fn to_text(&self) -> String {
        let root = b64::encode_hash(&self.root);
        format!("{VERSION} {} {root} {}\n", self.size, self.time)
    }

    /// Parses exactly what [`LastSigned::to_text`] writes.
    pub fn parse(text: &str) -> Result<Self, StateError> {
        let line = text.strip_suffix('\n').ok_or(StateError::Malformed)?;
        let words: Vec<&str> = line.split(' ').collect();
        let [version, size, root, time] = words[..] else {
            return Err(StateError::Malformed);
        };
        if version != VERSION {
            return Err(StateError::Version);
        }
        let number = |text| parse_decimal(text).ok_or(StateError::Malformed);
        Ok(Self {
            size: TreeSize::new(number(size)?),
            root: b64::decode_hash(root).ok_or(StateError::Malformed)?,
            time: UnixSeconds::new(number(time)?),
        })
    }
}

/// Why a text is not a state. The owner must stop, because a cosigner must never sign without
/// knowing what it signed last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// Cut short, longer than one line, or changed.
    #[error("a cosigner's state is one line: `tally-cosigner/v1 <size> <root> <time>`")]
    Malformed,
    #[error("a cosigner's state of another version than `tally-cosigner/v1`")]
    Version,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::merkle;

    #[test]
    fn the_line_reads_back_and_no_part_of_it_does() {
        let state = LastSigned {
            size: TreeSize::new(13),
            root: merkle::EMPTY_ROOT,
            time: UnixSeconds::new(1_706_576_460),
        };
        let text = state.to_text();
        assert_eq!(
            text,
            "tally-cosigner/v1 13 47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU= 1706576460\n"
        );
        assert_eq!(LastSigned::parse(&text), Ok(state));
        for cut in 0..text.len() {
            let (torn, _) = text.split_at(cut);
            assert!(LastSigned::parse(torn).is_err(), "{torn:?}");
        }
        for bad in [
            text.replace(" 13 ", " 013 "),
            text.replace(" 13 ", "  13 "),
            text.replace('\n', "\r\n"),
            text.replace('\n', " \n"),
            text.repeat(2),
            format!("{text}\n"),
        ] {
            assert_eq!(
                LastSigned::parse(&bad),
                Err(StateError::Malformed),
                "{bad:?}"
            );
        }
        assert_eq!(
            LastSigned::parse(&text.replace("/v1", "/v2")),
            Err(StateError::Version)
        );
    }
}

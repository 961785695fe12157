//! Records how far the log had come, in a file outside the log.
//!
//! A database cannot detect that its write-ahead log was deleted, or that its directory is last week's copy: it opens,
//! but is shorter. The mark can. It is a lower bound. It is written at the start and at most once a second while
//! entries arrive, less often on a slow disk. It is lowered *before* entries are removed. So a log that is shorter than
//! its mark has lost something that it had acknowledged.
//!
//! ```abnf
//! mark        = "tally/log-mark/v1" LF
//!               "genesis" SP word LF
//!               "ordinal" SP number LF
//!               "incarnation" SP 32hexlow LF
//!               "boot" SP word LF                             ; the kernel's boot id at the last rewrite
//!               "position" SP ("-" / number SP number) LF     ; last durable index and its term
//!               "sequence" SP number LF                       ; RocksDB's sequence number, durable as well
//!               "tail" SP ("whole" / "torn") LF               ; torn until a leader has filled the gap
//!               check                                         ; see `files`
//! ```
//! The sequence number covers changes that have no index: a lost vote is as bad as a lost entry.

use std::fs;

use super::{Position, TailState};
use crate::error::Error;
use crate::files::DurableFile;
use crate::identity::{Identity, Incarnation, parse_number};

const HEADER: &str = "tally/log-mark/v1";

/// The id of one run of the machine's kernel. During that run, the page cache has everything that a killed process
/// wrote.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct BootId(String);

impl BootId {
    /// This machine's boot id, from `/proc/sys/kernel/random/boot_id`.
    pub fn current() -> Result<Self, Error> {
        const PATH: &str = "/proc/sys/kernel/random/boot_id";
        let text =
            fs::read_to_string(PATH).map_err(|error| Error::file("read", PATH.as_ref(), error))?;
        Self::parse(text.trim_end())
    }

    /// A boot id given as text: one printable word.
    pub fn parse(text: &str) -> Result<Self, Error> {
        if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(Error::misuse("a boot id is one printable word"));
        }
        Ok(Self(text.to_owned()))
    }
}

/// A lower bound of what the log has on disk, and the log's owner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LogMark {
    pub(crate) genesis: String,
    pub(crate) ordinal: u64,
    pub(crate) incarnation: Incarnation,
    pub(crate) boot: BootId,
    pub(crate) position: Option<Position>,
    pub(crate) change_count: u64,
    pub(crate) tail_state: TailState,
}

impl LogMark {
    pub(crate) fn new(identity: &Identity, boot: BootId) -> Self {
        Self {
            genesis: identity.genesis.clone(),
            ordinal: identity.ordinal,
            incarnation: identity.incarnation,
            boot,
            position: None,
            change_count: 0,
            tail_state: TailState::Clean,
        }
    }

    /// Whether the mark belongs to this owner and this incarnation.
    pub(crate) fn belongs_to(&self, identity: &Identity) -> bool {
        self.genesis == identity.genesis
            && self.ordinal == identity.ordinal
            && self.incarnation == identity.incarnation
    }

    pub(crate) fn load(file: &DurableFile) -> Result<Option<Self>, Error> {
        let Some(text) = file.read_checksummed()? else {
            return Ok(None);
        };
        let mark = Self::parse(&text).ok_or_else(|| {
            Error::damaged(
                format!("`{}` is not a mark of this version", file.path().display()),
                "run the version of the node that wrote it",
            )
        })?;
        Ok(Some(mark))
    }

    pub(crate) fn save(&self, file: &DurableFile) -> Result<(), Error> {
        file.replace_checksummed(&self.to_text())
    }

    fn to_text(&self) -> String {
        let position = match self.position {
            Some(Position { index, term }) => format!("{index} {term}"),
            None => "-".to_owned(),
        };
        let tail = match self.tail_state {
            TailState::Clean => "whole",
            TailState::TornTail => "torn",
        };
        format!(
            "{HEADER}\ngenesis {}\nordinal {}\nincarnation {}\nboot {}\nposition {position}\nsequence {}\ntail {tail}\n",
            self.genesis, self.ordinal, self.incarnation, self.boot, self.change_count
        )
    }

    fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        (lines.next()? == HEADER).then_some(())?;
        let mark = Self {
            genesis: lines.next()?.strip_prefix("genesis ")?.to_owned(),
            ordinal: parse_number(lines.next()?.strip_prefix("ordinal ")?)?,
            incarnation: lines.next()?.strip_prefix("incarnation ")?.parse().ok()?,
            boot: BootId::parse(lines.next()?.strip_prefix("boot ")?).ok()?,
            position: match lines.next()?.strip_prefix("position ")? {
                "-" => None,
                pair => {
                    let (index, term) = pair.split_once(' ')?;
                    Some(Position {
                        index: parse_number(index)?,
                        term: parse_number(term)?,
                    })
                }
            },
            change_count: parse_number(lines.next()?.strip_prefix("sequence ")?)?,
            tail_state: match lines.next()?.strip_prefix("tail ")? {
                "whole" => TailState::Clean,
                "torn" => TailState::TornTail,
                _ => return None,
            },
        };
        (mark.to_text() == text).then_some(mark)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(position: Option<Position>) -> LogMark {
        let identity = Identity {
            genesis: "47DEQ".to_owned(),
            origin: "tally.example".to_owned(),
            ordinal: 3,
            incarnation: Incarnation::from_bytes([7; 16]),
        };
        LogMark {
            position,
            change_count: 99,
            ..LogMark::new(&identity, BootId::parse("b-1").unwrap())
        }
    }

    #[test]
    fn the_text_comes_back_as_it_was() {
        for position in [
            None,
            Some(Position { index: 0, term: 1 }),
            Some(Position { index: 41, term: 7 }),
        ] {
            let mark = mark(position);
            assert_eq!(LogMark::parse(&mark.to_text()), Some(mark));
        }
    }

    #[test]
    fn texts_beside_the_grammar_are_refused() {
        let text = mark(Some(Position { index: 41, term: 7 })).to_text();
        for (from, to) in [
            ("position 41 7", "position 41"),
            ("position 41 7", "position 41 7 "),
            ("position 41 7", "position 041 7"),
            ("boot b-1", "boot "),
            ("sequence 99\n", ""),
            ("tail whole\n", "tail cut\n"),
            ("tail whole\n", "tail whole\nmore\n"),
        ] {
            assert_eq!(
                LogMark::parse(&text.replacen(from, to, 1)),
                None,
                "{from} -> {to}"
            );
        }
    }

    #[test]
    fn the_kernels_boot_id_is_the_same_twice() {
        assert_eq!(BootId::current().unwrap(), BootId::current().unwrap());
    }
}

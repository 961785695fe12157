//! The roll file: whose key may report for which unit, and the hashes of paper vouchers. `docs/formats.md` has the
//! grammar. Keys stay text here, because this crate does not verify signatures.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::id::UnitId;
use crate::line_reader::{LineError, Lines, field};

const KEY_MAX: usize = 256;
const HASH_LEN: usize = 44;

crate::words! {
    /// Who has a unit's key. The chair's key and the spare count as one signer, the secretary's key as another.
    pub Slot {
        /// `a`: the chair's key.
        A "a",
        /// `b`: the chair's sealed spare.
        B "b",
        /// `s`: the secretary's key.
        S "s",
    }
}

/// All entries of the roll, in the file's order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Roll {
    // INVARIANT: their sort keys ascend strictly.
    entries: Vec<RollEntry>,
}

/// An entry's unit, and its voucher or its slot. These have the order of the file's lines.
type SortKey<'e> = (&'e UnitId, Option<&'e str>, Option<Slot>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RollEntry {
    pub unit: UnitId,
    pub kind: RollKind,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RollKind {
    Key {
        slot: Slot,
        /// The verifier key as text.
        vkey: String,
    },
    /// The hash of a paper voucher, 44 characters of base64.
    Voucher { hash: String },
}

impl Roll {
    /// Reads a roll file. The error names the first line that is wrong.
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        let mut roll = Self::default();
        let mut last: Option<&str> = None;
        while let Some(line) = lines.peek() {
            if last.is_some_and(|last| last >= line) {
                return Err(lines.error("lines must ascend, each once"));
            }
            let entry = RollEntry::parse_line(line).map_err(|what| lines.error(what))?;
            roll.insert(entry).map_err(|what| lines.error(what))?;
            last = Some(line);
            lines.advance();
        }
        Ok(roll)
    }

    /// Adds an entry. A second key for one slot, or a voucher that the roll already has, is an error. It is fast if the
    /// units come in ascending order.
    pub fn insert(&mut self, entry: RollEntry) -> Result<(), String> {
        let Err(position) = self.search(entry.sort_key()) else {
            let what = "a unit has one key for each slot, and each voucher only once";
            return Err(what.to_string());
        };
        self.entries.insert(position, entry);
        Ok(())
    }

    pub fn key(&self, unit: &UnitId, slot: Slot) -> Option<&str> {
        let position = self.search((unit, None, Some(slot))).ok()?;
        match &self.entries.get(position)?.kind {
            RollKind::Key { vkey, .. } => Some(vkey),
            RollKind::Voucher { .. } => None,
        }
    }

    /// All keys, ascending by unit and slot.
    pub fn keys(&self) -> impl Iterator<Item = (&UnitId, Slot, &str)> {
        self.entries.iter().filter_map(|entry| match &entry.kind {
            RollKind::Key { slot, vkey } => Some((&entry.unit, *slot, vkey.as_str())),
            RollKind::Voucher { .. } => None,
        })
    }

    /// All vouchers, ascending by unit and hash.
    pub fn vouchers(&self) -> impl Iterator<Item = (&UnitId, &str)> {
        self.entries.iter().filter_map(|entry| match &entry.kind {
            RollKind::Key { .. } => None,
            RollKind::Voucher { hash } => Some((&entry.unit, hash.as_str())),
        })
    }

    pub const fn line_count(&self) -> usize {
        self.entries.len()
    }

    /// The position of an entry, or else the position at which it belongs. Each line of a file belongs at the end.
    fn search(&self, key: SortKey<'_>) -> Result<usize, usize> {
        if self.entries.last().is_none_or(|last| last.sort_key() < key) {
            return Err(self.entries.len());
        }
        self.entries.binary_search_by(|it| it.sort_key().cmp(&key))
    }
}

impl RollEntry {
    /// Reads one line, without its LF.
    pub fn parse_line(line: &str) -> Result<Self, String> {
        let mut words = line.splitn(3, ' ');
        let unit = field(words.next(), "a unit's id", UnitId::parse)?;
        let letter = field(words.next(), "`a`, `b`, `s` or `v`", |word| {
            (word == "v" || Slot::parse(word).is_some()).then_some(word)
        })?;
        let kind = match Slot::parse(letter) {
            Some(slot) => {
                let vkey = field(words.next(), "a verifier key", |text| {
                    parse_ascii_word(text, KEY_MAX)
                })?;
                RollKind::Key { slot, vkey }
            }
            None => RollKind::Voucher {
                hash: field(words.next(), "a hash of 44 characters", |text| {
                    parse_ascii_word(text, HASH_LEN).filter(|hash| hash.len() == HASH_LEN)
                })?,
            },
        };
        Ok(Self { unit, kind })
    }

    fn sort_key(&self) -> SortKey<'_> {
        match &self.kind {
            RollKind::Key { slot, .. } => (&self.unit, None, Some(*slot)),
            RollKind::Voucher { hash } => (&self.unit, Some(hash.as_str()), None),
        }
    }
}

fn parse_ascii_word(text: &str, max_len: usize) -> Option<String> {
    let visible = text.bytes().all(|byte| matches!(byte, b'!'..=b'~'));
    (visible && (1..=max_len).contains(&text.len())).then(|| text.to_string())
}

/// The canonical text: [`Roll::parse`] of it gives the same roll.
impl fmt::Display for Roll {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for RollEntry { unit, kind } in &self.entries {
            match kind {
                RollKind::Key { slot, vkey } => writeln!(f, "{unit} {slot} {vkey}")?,
                RollKind::Voucher { hash } => writeln!(f, "{unit} v {hash}")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HASH: &str = "4j504IZbaQWUx0zb541TqKHpOdwbSVqD2juT6rwqr7o=";

    fn text() -> String {
        alloc::format!(
            "19-1 a e/19-1/a+04264856+ASZm\n19-1 b e/19-1/b+04264857+ASZn\n19-1 s e/19-1/s+04264858+ASZo\n\
             19-1 v {HASH}\n19-1.5 a e/19-1.5/a+04264859+ASZp\n"
        )
    }

    #[test]
    fn a_roll_has_one_text() {
        let roll = Roll::parse(&text()).unwrap();
        assert_eq!(roll.to_string(), text());
        assert_eq!(roll.line_count(), 5);
        let unit = UnitId::parse("19-1").unwrap();
        assert_eq!(roll.key(&unit, Slot::B), Some("e/19-1/b+04264857+ASZn"));
        assert_eq!(roll.vouchers().count(), 1);
        assert_eq!(Roll::parse("").unwrap(), Roll::default());
    }

    #[test]
    fn insert_sorts_entries_and_refuses_repeated_ones() {
        let mut roll = Roll::default();
        for line in text().lines().rev() {
            let entry = RollEntry::parse_line(line).unwrap();
            assert_eq!(roll.insert(entry.clone()), Ok(()));
            assert!(roll.insert(entry).is_err(), "{line}");
        }
        assert_eq!(roll.to_string(), text());
    }

    #[test]
    fn a_wrong_roll_is_refused_at_its_line() {
        for (from, to, line) in [
            ("19-1 a", "19/1 a", 1),
            ("19-1 b", "19-1 a", 2),
            ("19-1 s", "19-1 c", 3),
            ("19-1 s", "19-1 a", 3),
            ("rwqr7o=", "rwqr7=", 4),
            ("+ASZp", "+ASZp x", 5),
        ] {
            let error = Roll::parse(&text().replacen(from, to, 1)).unwrap_err();
            assert_eq!(error.line, line, "{from:?} -> {to:?}: {error}");
        }
    }
}

//! The roll file: whose key may report for which unit, and the hashes of paper vouchers. `docs/formats.md` has the
//! grammar. Keys stay text here, because this crate does not verify signatures.

use alloc::collections::btree_map::Entry;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::id::UnitId;
use crate::line_reader::{LineError, Lines, field};

const KEY_MAX: usize = 256;
const HASH_LEN: usize = 44;

const LISTED_TWICE: &str = "a unit has one key for each slot, and each voucher only once";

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
    keys: BTreeMap<(UnitId, Slot), String>,
    vouchers: BTreeSet<(UnitId, String)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RollEntry {
    pub unit: UnitId,
    pub kind: RollKind,
}

/// The content of a line: a key or a voucher.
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
        // Maps are built from sorted lists several times as fast as entry by entry.
        let mut keys: Vec<((UnitId, Slot), String)> = Vec::new();
        let mut vouchers = Vec::new();
        let mut last: Option<&str> = None;
        while let Some(line) = lines.peek() {
            if last.is_some_and(|last| last >= line) {
                return Err(lines.error("lines must ascend, each once"));
            }
            let entry = RollEntry::parse_line(line).map_err(|what| lines.error(what))?;
            match entry.kind {
                RollKind::Key { slot, vkey } => {
                    let owner = (entry.unit, slot);
                    // The lines ascend, so two keys of one slot are neighbours.
                    if keys.last().is_some_and(|(previous, _)| *previous == owner) {
                        return Err(lines.error(LISTED_TWICE));
                    }
                    keys.push((owner, vkey));
                }
                RollKind::Voucher { hash } => vouchers.push((entry.unit, hash)),
            }
            last = Some(line);
            lines.advance();
        }
        Ok(Self {
            keys: BTreeMap::from_iter(keys),
            vouchers: BTreeSet::from_iter(vouchers),
        })
    }

    /// Adds an entry. A second key for one slot, or a voucher that the roll already has, is an error.
    pub fn insert(&mut self, entry: RollEntry) -> Result<(), String> {
        let RollEntry { unit, kind } = entry;
        let is_new = match kind {
            RollKind::Key { slot, vkey } => match self.keys.entry((unit, slot)) {
                Entry::Vacant(vacant) => {
                    vacant.insert(vkey);
                    true
                }
                Entry::Occupied(_) => false,
            },
            RollKind::Voucher { hash } => self.vouchers.insert((unit, hash)),
        };
        is_new.then_some(()).ok_or_else(|| LISTED_TWICE.to_string())
    }

    pub fn key(&self, unit: &UnitId, slot: Slot) -> Option<&str> {
        self.keys.get(&(unit.clone(), slot)).map(String::as_str)
    }

    /// All keys, ascending by unit and slot.
    pub fn keys(&self) -> impl Iterator<Item = (&UnitId, Slot, &str)> {
        self.keys
            .iter()
            .map(|((unit, slot), vkey)| (unit, *slot, vkey.as_str()))
    }

    /// All vouchers, ascending by unit and hash.
    pub fn vouchers(&self) -> impl Iterator<Item = (&UnitId, &str)> {
        self.vouchers
            .iter()
            .map(|(unit, hash)| (unit, hash.as_str()))
    }

    pub fn line_count(&self) -> usize {
        self.keys.len().saturating_add(self.vouchers.len())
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
}

fn parse_ascii_word(text: &str, max_len: usize) -> Option<String> {
    let visible = text.bytes().all(|byte| matches!(byte, b'!'..=b'~'));
    (visible && (1..=max_len).contains(&text.len())).then(|| text.to_string())
}

/// The canonical text: [`Roll::parse`] of it gives the same roll.
impl fmt::Display for Roll {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key_line = |(unit, slot, vkey)| alloc::format!("{unit} {slot} {vkey}");
        let voucher_line = |(unit, hash)| alloc::format!("{unit} v {hash}");
        let mut lines: BTreeSet<String> = self.keys().map(key_line).collect();
        lines.extend(self.vouchers().map(voucher_line));
        lines.iter().try_for_each(|line| writeln!(f, "{line}"))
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

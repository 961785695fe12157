//! The authority's changes of a signed election: names, the title, the telephone number, and added groups.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Write as _};

use caucus::{CountyId, Edit, EditSubject, GroupId, LineError, UnitId};

use super::field::{Field, fields};
use super::header::{Header, StatedReason};
use crate::lines::Lines;

/// Edits that take effect together or not at all.
///
/// ```text
/// edit <add|county|group|unit> <id> <name> | edit title <name> | edit telephone <number>     one or more
///   | edit district <unit> <district>                                                        sorted as `unit`
/// reason <text>
/// ```
/// Notes are ASCII, so `%` and every other byte of a name's UTF-8 are written as in a URL: `Pe%C3%B1a`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Amend {
    pub header: Header,
    /// Strictly ascending by subject.
    pub edits: Vec<Edit>,
    pub reason: StatedReason,
}

impl Amend {
    /// The most edits of one leaf: as many as its signers can proofread on one screen.
    pub const MAX_EDITS: usize = 16;

    /// The most such leaves in a log. Every bundle has their receipts, and every client verifies them.
    pub const MAX_LEAVES: usize = 256;
}

fields!(Amend: edits, reason);

impl Field for Vec<Edit> {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        lines.non_empty_list("edit", "<subject> <text>", Amend::MAX_EDITS, |line| {
            read_edit(line).map(|edit| (edit.subject().sort_key(), edit))
        })
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for edit in self {
            write!(f, "edit {} ", edit.subject().word())?;
            if let Some(id) = edit.subject().id() {
                write!(f, "{id} ")?;
            }
            for byte in edit.text().bytes() {
                match byte {
                    b'%' | 0x80.. => write!(f, "%{byte:02X}")?,
                    plain => f.write_char(char::from(plain))?,
                }
            }
            writeln!(f)?;
        }
        Ok(())
    }
}

fn read_edit(line: &str) -> Option<Edit> {
    let (word, rest) = line.split_once(' ')?;
    let (subject, text) = match (word, rest.split_once(' ')) {
        ("add", Some((id, name))) => (EditSubject::NewGroup(GroupId::parse(id).ok()?), name),
        ("county", Some((id, name))) => (EditSubject::County(CountyId::parse(id).ok()?), name),
        ("group", Some((id, name))) => (EditSubject::Group(GroupId::parse(id).ok()?), name),
        ("unit", Some((id, name))) => (EditSubject::Unit(UnitId::parse(id).ok()?), name),
        ("district", Some((id, district))) => {
            let unit = UnitId::parse(id).ok()?;
            return Some(Edit::to_district(unit, &district.parse().ok()?));
        }
        ("telephone", _) => (EditSubject::Telephone, rest),
        ("title", _) => (EditSubject::Title, rest),
        _ => return None,
    };
    Edit::new(subject, &unescape(text)?)
}

/// Accepts needless escapes too. [`Leaf::parse_text`](super::Leaf::parse_text) refuses them as not canonical.
fn unescape(text: &str) -> Option<String> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (digits, plain_text) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(plain_text.bytes());
    }
    String::from_utf8(bytes).ok()
}

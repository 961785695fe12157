//! The figures of one sheet in a note. Sheets of Iowa 2020 have their own lines; only they have a column
//! `attendees`. All other sheets have one line for each cell.
//!
//! This module only reads and writes the figures. `caucus` interprets and checks them, and the ledger checks
//! that the groups are exactly those of the election.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use caucus::{
    Cell, Chance, ColumnId, GroupId, LineError, MAX_CELLS, MAX_TIES, Tie, TieKind, Worksheet,
    parse_number,
};
use tlog::{Hash, b64};

use super::field::Field;
use crate::lines::{self, Lines};

/// Maximum number of pieces of evidence that one sheet may name.
pub const MAX_EVIDENCE: usize = 16;

caucus::words! {
    /// How a second record of a sheet was made, or a report that the chair did not key.
    pub Channel {
        /// Keyed from the paper sheet.
        Paper "paper",
        /// Taken down over the telephone.
        Phone "phone",
        /// Keyed from a photograph of the sheet.
        Photo "photo",
        /// Signed in the room, by the caucus secretary.
        Room "room",
    }
}

/// A file that shows the sheet, identified by its hash. The file itself is stored elsewhere.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Evidence {
    /// SHA-256 of the file.
    pub hash: Hash,
    pub media_type: MediaType,
    pub byte_count: u64,
}

impl Evidence {
    fn parse(text: &str) -> Option<(String, Self)> {
        let [hash, media_type, bytes] = lines::split_fields(text)?;
        let evidence = Self {
            hash: b64::decode_hash(hash)?,
            media_type: MediaType::parse(media_type)?,
            byte_count: parse_number(bytes)?,
        };
        Some((hash.to_string(), evidence))
    }
}

/// A media type such as `image/jpeg`: lower case, no parameters, at most 64 bytes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct MediaType(String);

impl MediaType {
    /// Checks the form; any type of that form is accepted.
    pub fn parse(text: &str) -> Option<Self> {
        let (kind, subtype) = text.split_once('/')?;
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'+' | b'-');
        let is_token = |part: &str| !part.is_empty() && part.bytes().all(is_allowed);
        (text.len() <= 64 && is_token(kind) && is_token(subtype)).then(|| Self(text.into()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The figures of one sheet. `N` is the type of a cell's number. In an attest it is `None` if the cell could
/// not be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Figures<N = u64> {
    pub worksheet: Worksheet<N>,
    /// Files that show the sheet, ascending by the text of their hashes.
    pub evidence: Vec<Evidence>,
}

/// The figures of a second record. A cell that could not be read is `None`, written `-`.
pub type AttestedFigures = Figures<Option<u64>>;

/// The number of a cell in a note.
pub trait CellNumber: Copy {
    fn parse(text: &str) -> Option<Self>;

    fn write(self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

impl CellNumber for u64 {
    fn parse(text: &str) -> Option<Self> {
        parse_number(text)
    }

    fn write(self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self, f)
    }
}

impl CellNumber for Option<u64> {
    fn parse(text: &str) -> Option<Self> {
        lines::parse_or_dash(text, parse_number).ok()
    }

    fn write(self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Some(number) => number.write(f),
            None => f.write_str("-"),
        }
    }
}

impl<N: CellNumber> Field for Figures<N> {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        let cells = if lines.is_at("cell") {
            read_cells(lines, "cell")?
        } else {
            read_iowa_2020(lines)?
        };
        let ties = lines.repeated("tie", TIE_SHAPE, MAX_TIES, parse_tie)?;
        let evidence =
            lines.sorted_list("evidence", EVIDENCE_SHAPE, MAX_EVIDENCE, Evidence::parse)?;
        Ok(Self {
            worksheet: Worksheet::new(cells, ties),
            evidence,
        })
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// Reads one or more lines `keyword <column> <group> <number>`.
pub(super) fn read_cells<N: CellNumber>(
    lines: &mut Lines<'_>,
    keyword: &str,
) -> Result<Vec<(Cell, N)>, LineError> {
    lines.non_empty_list(keyword, CELL_SHAPE, MAX_CELLS, |text| {
        let [column, group, number] = lines::split_fields(text)?;
        let cell = Cell {
            column: ColumnId::parse(column)?,
            group: lines::parse_or_dash(group, |group| GroupId::parse(group).ok()).ok()?,
        };
        Some((cell.clone(), (cell, N::parse(number)?)))
    })
}

/// Reads the cells of a sheet of Iowa 2020, which has its own lines.
fn read_iowa_2020<N: CellNumber>(lines: &mut Lines<'_>) -> Result<Vec<(Cell, N)>, LineError> {
    let attendees = lines.value("attendees", "<number>", N::parse)?;
    let mut votes =
        lines.sorted_list("votes", "<1 or 2> <group> <number>", usize::MAX, |text| {
            let [round, group, number] = lines::split_fields(text)?;
            let column = match round {
                "1" => ColumnId::FIRST,
                "2" => ColumnId::FINAL,
                _ => return None,
            };
            let cell = Cell::of(column, &GroupId::parse(group).ok()?);
            Some(((round, group), (cell, N::parse(number)?)))
        })?;
    let delegates = lines.sorted_list("delegates", "<group> <number>", usize::MAX, |text| {
        let [group, number] = lines::split_fields(text)?;
        let cell = Cell::of(ColumnId::DELEGATES, &GroupId::parse(group).ok()?);
        Some((group, (cell, N::parse(number)?)))
    })?;
    // A worksheet keeps its cells in this order: `final` is before `first`.
    let first_count = votes.partition_point(|(cell, _)| cell.column == ColumnId::FIRST);
    let group_cells = votes.len().saturating_add(delegates.len());
    let mut cells = Vec::with_capacity(group_cells.saturating_add(1));
    cells.push((Cell::total(ColumnId::ATTENDEES), attendees));
    cells.extend(delegates);
    votes.rotate_left(first_count);
    cells.extend(votes);
    Ok(cells)
}

impl<N> Figures<N> {
    pub(super) fn fit_first_release(&self) -> bool {
        let attendees = self.worksheet.get(&Cell::total(ColumnId::ATTENDEES));
        let mut ties = self.worksheet.ties.iter();
        attendees.is_some() && ties.all(|tie| tie.chance() != Chance::Cards)
    }
}

impl Figures {
    pub fn to_attested(&self) -> AttestedFigures {
        let cells = self.worksheet.cells().iter();
        let cells = cells.map(|(cell, number)| (cell.clone(), Some(*number)));
        AttestedFigures {
            worksheet: Worksheet::new(cells, self.worksheet.ties.clone()),
            evidence: self.evidence.clone(),
        }
    }
}

impl AttestedFigures {
    /// Whether every cell of a group has a number, as a second entry of the sheet needs.
    pub fn is_complete(&self) -> bool {
        let mut cells = self.worksheet.cells().iter();
        cells.all(|(cell, number)| cell.group.is_none() || number.is_some())
    }

    pub fn as_worksheet(&self) -> Option<Worksheet> {
        let cells = self.worksheet.cells().iter();
        let cells = cells.map(|(cell, number)| Some((cell.clone(), (*number)?)));
        let cells: Vec<_> = cells.collect::<Option<_>>()?;
        Some(Worksheet::new(cells, self.worksheet.ties.clone()))
    }
}

impl<N: CellNumber> fmt::Display for Figures<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sheet = &self.worksheet;
        match sheet.get(&Cell::total(ColumnId::ATTENDEES)) {
            Some(attendees) => {
                write_line(f, &["attendees"], *attendees)?;
                for (prefix, column) in [
                    ("votes 1", ColumnId::FIRST),
                    ("votes 2", ColumnId::FINAL),
                    ("delegates", ColumnId::DELEGATES),
                ] {
                    for (cell, number) in sheet.column(column) {
                        let group = cell.group.as_ref().map_or("-", GroupId::as_str);
                        write_line(f, &[prefix, group], *number)?;
                    }
                }
            }
            None => {
                for (cell, number) in sheet.cells() {
                    write_cell(f, "cell", cell, *number)?;
                }
            }
        }
        for tie in &sheet.ties {
            write_tie(f, tie)?;
        }
        for evidence in &self.evidence {
            let hash = b64::encode_hash(&evidence.hash);
            let kind = evidence.media_type.as_str();
            writeln!(f, "evidence {hash} {kind} {}", evidence.byte_count)?;
        }
        Ok(())
    }
}

pub(super) fn write_cell(
    f: &mut fmt::Formatter<'_>,
    keyword: &str,
    cell: &Cell,
    number: impl CellNumber,
) -> fmt::Result {
    let group = cell.group.as_ref().map_or("-", GroupId::as_str);
    write_line(f, &[keyword, cell.column.as_str(), group], number)
}

/// Every report is written out to check its form, so this avoids a `String` for each number.
fn write_line(f: &mut fmt::Formatter<'_>, words: &[&str], number: impl CellNumber) -> fmt::Result {
    for word in words {
        f.write_str(word)?;
        f.write_str(" ")?;
    }
    number.write(f)?;
    f.write_str("\n")
}

const CELL_SHAPE: &str = "<column> <group or -> <number>";
const EVIDENCE_SHAPE: &str = "<hash> <media type> <bytes>";
const TIE_SHAPE: &str =
    "<award|reduce|merge> <groups, ascending> <one of them> <coin|straws|cards>";

fn parse_tie(text: &str) -> Option<Tie> {
    let [kind, groups, settled_for, chance] = lines::split_fields(text)?;
    let groups = groups.split(',').map(GroupId::parse);
    let groups = groups.collect::<Result<_, _>>().ok()?;
    let settled_for = GroupId::parse(settled_for).ok()?;
    let kind = TieKind::parse(kind)?;
    let chance = Chance::parse(chance)?;
    Tie::new(kind, groups, settled_for, chance).ok()
}

fn write_tie(f: &mut fmt::Formatter<'_>, tie: &Tie) -> fmt::Result {
    write!(f, "tie {} ", tie.kind())?;
    for (position, group) in tie.groups().iter().enumerate() {
        let comma = if position == 0 { "" } else { "," };
        write!(f, "{comma}{group}")?;
    }
    writeln!(f, " {} {}", tie.settled_for(), tie.chance())
}

//! Figures for generated acts.

use caucus::{Cell, ColumnId, UnitId, Worksheet};
use receipt::Header;
use receipt::leaf::{Evidence, Figures, MediaType, Submission};
use tlog::sha256;

/// A sheet without photographs.
pub(super) fn figures(worksheet: Worksheet) -> Figures {
    Figures {
        worksheet,
        evidence: Vec::new(),
    }
}

pub(super) fn first_report(header: Header, unit: &UnitId, worksheet: Worksheet) -> Submission {
    Submission {
        header,
        unit: unit.clone(),
        seq: 1,
        supersedes: None,
        channel: None,
        voucher: None,
        figures: figures(worksheet),
    }
}

/// The sheet with one more person, who signed in and supported the largest group in both alignments.
pub(super) fn with_extra_voter(sheet: &Worksheet) -> Worksheet {
    let counts = sheet.column(ColumnId::FINAL).iter();
    let largest = counts.max_by_key(|(_, size)| *size);
    let largest = largest.and_then(|(cell, _)| cell.group.clone());
    let cells = [
        (ColumnId::ATTENDEES, None),
        (ColumnId::FIRST, largest.clone()),
        (ColumnId::FINAL, largest),
    ];
    let cells = cells.into_iter().map(|(column, group)| {
        let count = sheet.number(column, group.as_ref());
        (Cell { column, group }, count.saturating_add(1))
    });
    sheet.clone().with(cells)
}

pub(super) fn photo(unit: &UnitId) -> Option<Evidence> {
    Some(Evidence {
        hash: sha256(format!("photograph of the sheet of {unit}").as_bytes()),
        media_type: MediaType::parse("image/jpeg")?,
        byte_count: 1_048_576,
    })
}

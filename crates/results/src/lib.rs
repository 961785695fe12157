//! The one result of an election ([`ElectionResult`]), and the pages and files that are made from it.
//!
//! In 2020 an exporter put some columns in the wrong place, and headquarters came to doubt correct figures.
//! Here every file is read back before it is offered. [`write_checked`] writes the file and parses its bytes with a
//! reader that shares nothing with the writer but the format's description. Then it compares every cell with
//! the publication. If anything differs, it returns no file but an [`ExportFault`], which names the format,
//! the place and the cell.
//!
//! ```text
//! Publication ── write ──▶ bytes ── read ──▶ values ─┐
//!      └─────────── taken apart ──▶ values ──────────┴─ each found once, none left over ──▶ the bytes
//! ```
//!
//! Each format is described at the top of its file. The same publication always gives the same bytes.
//!
//! A file's input is one [`Publication`]: the published result with its precincts' rows. This crate uses no clock, no
//! files and no sockets.

mod announcement;
mod areas;
pub mod canvass;
mod cells;
mod consistency;
mod contest_result;
mod day;
mod decimal;
mod delegates;
mod download;
mod election_state;
mod expected;
mod fault;
pub mod feed;
mod from_ledger;
mod json;
mod map;
mod names;
mod nist;
mod open_precincts;
pub mod page;
mod place;
mod precinct_rows;
mod press_csv;
mod publication;
mod read_csv;
mod result;
mod summary;
mod tidy_csv;
mod wide_csv;

pub use announcement::{Announcement, LineOutcome};
pub use areas::{Counts, percent_rounded_down};
pub use contest_result::ContestResult;
pub use day::{Day, Moment};
pub use delegates::{DelegateLine, DelegatePart};
pub use download::{Download, DownloadFault};
pub use election_state::{ElectionState, Visibility};
pub use fault::{Difference, ExportFault};
pub use from_ledger::{PublicationInfo, change_kinds, feed_changes};
pub use json::SCHEMA;
pub use names::{csv_name, csv_text};
pub use nist::{Problem, ProblemKind, check as check_nist};
pub use open_precincts::{ContestOutlook, OpenPrecincts};
pub use precinct_rows::PrecinctRow;
pub use press_csv::PressFault;
pub use publication::{
    Figures, Issuer, LogHead, NationalRow, Publication, PublishState, ShownReport, UnitRow,
    UnitSdes,
};
pub use result::ElectionResult;
pub use summary::{OfficialStatus, PrecinctState, Progress, Summary};

use caucus::words;
use expected::ExpectedValues;

words! {
    pub Format {
        /// One row for each figure.
        CsvTidy "csv",
        /// One row for each unit.
        CsvWide "csv-wide",
        /// The project's own JSON.
        Json "json",
        /// NIST SP 1500-100 version 2, as JSON.
        Nist "nist",
    }
}

/// Writes the file of a publication, reads it back and checks that it contains exactly what was published.
pub fn write_checked(format: Format, publication: &Publication) -> Result<Vec<u8>, ExportFault> {
    if publication.rules.has_contests() && !Download::Data(format).has_all_contests() {
        let what = Difference::Inconsistent(fault::ONE_CONTEST_ONLY.to_owned());
        return Err(ExportFault::of_file(format, what));
    }
    consistency::check(publication, format)?;
    let bytes = write(format, publication)?;
    check_file(format, publication, &bytes)?;
    Ok(bytes)
}

/// Checks that a file contains exactly what a publication contains: no cell is missing, added or different.
pub fn check_file(
    format: Format,
    publication: &Publication,
    bytes: &[u8],
) -> Result<(), ExportFault> {
    let expected = ExpectedValues::new(publication, format);
    match format {
        Format::CsvTidy | Format::CsvWide => read_csv::verify(format, &expected, bytes)?,
        Format::Json => json::verify(&expected, bytes)?,
        Format::Nist => nist::verify(&expected, bytes)?,
    }
    expected.check_complete()
}

/// An empty table whose lines end in CRLF, as RFC 4180 requires.
fn csv_table() -> csv::Writer<Vec<u8>> {
    csv::WriterBuilder::new()
        .terminator(csv::Terminator::CRLF)
        .from_writer(Vec::new())
}

fn csv_bytes(table: csv::Writer<Vec<u8>>) -> Result<Vec<u8>, csv::Error> {
    table.into_inner().map_err(|it| it.into_error().into())
}

fn write(format: Format, publication: &Publication) -> Result<Vec<u8>, ExportFault> {
    let unreadable = |error: &dyn std::fmt::Display| ExportFault::unreadable(format, &error);
    match format {
        Format::CsvTidy => tidy_csv::write(publication).map_err(|error| unreadable(&error)),
        Format::CsvWide => wide_csv::write(publication).map_err(|error| unreadable(&error)),
        Format::Json => json::write(publication).map_err(|error| unreadable(&error)),
        Format::Nist => nist::write(publication).map_err(|error| unreadable(&error)),
    }
}

//! The files that nodes offer: the formats for programs, and the table for people.

use crate::fault::ExportFault;
use crate::press_csv::{self, PressFault};
use crate::{Format, Publication};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Download {
    Data(Format),
    /// The table for the press, with names instead of ids.
    Press,
}

#[derive(Debug, thiserror::Error)]
pub enum DownloadFault {
    #[error(transparent)]
    Data(#[from] ExportFault),
    #[error(transparent)]
    Press(#[from] PressFault),
}

impl Download {
    /// The sentence for a caller that names no file.
    pub const FORMATS_HINT: &'static str = "the formats are press, csv, csv-wide, json and nist";

    pub fn parse(word: &str) -> Option<Self> {
        let press = (word == Self::Press.as_str()).then_some(Self::Press);
        press.or_else(|| Format::parse(word).map(Self::Data))
    }

    /// Its word in addresses and commands.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Data(format) => format.as_str(),
            Self::Press => "press",
        }
    }

    /// Whether one file has all contests of an election. It is then made from the publication of the whole election.
    /// Each other file has one contest.
    pub const fn has_all_contests(self) -> bool {
        matches!(self, Self::Data(Format::Nist))
    }

    /// The name of the file, which contains the contest and the size of the log from which it was made.
    pub fn file_name(self, publication: &Publication) -> String {
        let ending = match self {
            Self::Data(Format::CsvTidy) => "csv",
            Self::Data(Format::CsvWide) => "wide.csv",
            Self::Data(Format::Json) => "json",
            Self::Data(Format::Nist) => "nist.json",
            Self::Press => "press.csv",
        };
        format!("{}.{ending}", publication.file_stem())
    }

    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Data(Format::CsvTidy | Format::CsvWide) | Self::Press => {
                "text/csv; charset=utf-8; header=present"
            }
            Self::Data(Format::Json | Format::Nist) => "application/json",
        }
    }

    /// Writes the file, reads it back and compares it with the publication.
    pub fn write_checked(self, publication: &Publication) -> Result<Vec<u8>, DownloadFault> {
        Ok(match self {
            Self::Data(format) => crate::write_checked(format, publication)?,
            Self::Press => press_csv::write_checked(publication)?,
        })
    }
}

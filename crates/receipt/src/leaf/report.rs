//! Leaves with the figures of a sheet: submission, attest, recanvass and recount.

use core::fmt;

use caucus::{LineError, UnitId};
use tlog::LeafHash;

use super::field::{Field, fields};
use super::figures::{AttestedFigures, Channel, Figures};
use super::header::{Header, StatedReason, YesNo};
use crate::code::VoucherCode;
use crate::lines::{self, Lines};

/// A unit's report, first or corrected.
///
/// ```text
/// unit <unit>
/// seq <number from 1>
/// supersedes <leaf hash, or '-'>
/// [channel paper|phone|photo]
/// [voucher <code>]
/// <figures>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submission {
    pub header: Header,
    pub unit: UnitId,
    /// 1 for the first report of a unit, one more for each correction.
    pub seq: u64,
    pub supersedes: Option<LeafHash>,
    /// How operators received the report. Absent if the chair keyed it. Never [`Channel::Room`].
    pub channel: Option<Channel>,
    /// The voucher that the chair read out over the telephone.
    pub voucher: Option<VoucherCode>,
    pub figures: Figures,
}

impl Submission {
    /// Whether it was taken by telephone without a code. Two reviewers sign such a report. It is never confirmed, and
    /// every other report replaces it.
    pub fn is_call_without_code(&self) -> bool {
        self.channel == Some(Channel::Phone) && self.voucher.is_none()
    }

    pub(super) fn read(header: Header, lines: &mut Lines<'_>) -> Result<Self, LineError> {
        Ok(Self {
            header,
            unit: UnitId::read(lines, "unit")?,
            seq: lines.value("seq", "<number from 1>", lines::parse_positive)?,
            supersedes: lines.value("supersedes", "<leaf hash or ->", |text| {
                lines::parse_or_dash(text, lines::parse_leaf_hash).ok()
            })?,
            channel: lines.optional("channel", "<paper|phone|photo>", |word| {
                Channel::parse(word).filter(|channel| *channel != Channel::Room)
            })?,
            voucher: lines.optional("voucher", "<code>", VoucherCode::parse_exact)?,
            figures: Figures::read(lines, "")?,
        })
    }

    pub(super) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "unit {}", self.unit)?;
        writeln!(f, "seq {}", self.seq)?;
        let supersedes = lines::hash_or_dash(self.supersedes.as_ref().map(LeafHash::as_hash));
        writeln!(f, "supersedes {supersedes}")?;
        if let Some(channel) = self.channel {
            writeln!(f, "channel {channel}")?;
        }
        if let Some(voucher) = &self.voucher {
            writeln!(f, "voucher {voucher}")?;
        }
        write!(f, "{}", self.figures)
    }
}

/// A second, independent record of a sheet, made without looking at the first.
///
/// ```text
/// unit <unit>
/// channel paper|phone|photo|room
/// <figures, '-' for a cell that could not be read>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attest {
    pub header: Header,
    pub unit: UnitId,
    /// How the signer read the sheet.
    pub channel: Channel,
    pub figures: AttestedFigures,
}

fields!(Attest: unit, channel, figures);

/// A new count: the body of both recanvass and recount.
///
/// ```text
/// unit <unit>
/// <figures>
/// adopt yes|no
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCount {
    pub header: Header,
    pub unit: UnitId,
    pub figures: Figures,
    /// Whether these figures become the unit's.
    pub adopt: YesNo,
    pub reason: StatedReason,
}

fields!(NewCount: unit, figures, adopt, reason);

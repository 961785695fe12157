//! Leaves about a recorded report: review, void, dispute and answer.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use caucus::{Cell, LineError, UnitId};
use tlog::LeafHash;

use super::field::{Field, fields};
use super::figures;
use super::header::{Header, StatedReason, YesNo};
use crate::lines::Lines;

const MAX_FINDINGS: usize = 256;

/// A reviewer's decision about a unit's current report.
///
/// ```text
/// unit <unit>
/// of <leaf hash of the current report>
/// decision accept|ask|hold|take
/// [takes <leaf hash>]            if and only if the decision is take
/// finding <code>                 *
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Review {
    pub header: Header,
    pub unit: UnitId,
    /// The current report that the reviewer looked at.
    pub of: LeafHash,
    pub decision: Decision,
    /// The findings that the decision is about, ascending.
    pub findings: Vec<FindingName>,
    pub reason: StatedReason,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decision {
    /// The named findings of this report are settled.
    Accept,
    /// The unit stays under review, and the chair is asked a question.
    Ask,
    /// The unit stays under review.
    Hold,
    /// The figures of another leaf become the current report.
    Take(LeafHash),
}

caucus::words! {
    pub DecisionWord {
        Accept "accept",
        Ask "ask",
        Hold "hold",
        Take "take",
    }
}

impl Decision {
    pub const fn word(&self) -> DecisionWord {
        match self {
            Self::Accept => DecisionWord::Accept,
            Self::Ask => DecisionWord::Ask,
            Self::Hold => DecisionWord::Hold,
            Self::Take(_) => DecisionWord::Take,
        }
    }
}

impl Field for Decision {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
        let word = lines.value(keyword, "<accept|ask|hold|take>", DecisionWord::parse)?;
        Ok(match word {
            DecisionWord::Accept => Self::Accept,
            DecisionWord::Ask => Self::Ask,
            DecisionWord::Hold => Self::Hold,
            DecisionWord::Take => Self::Take(Field::read(lines, "takes")?),
        })
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{keyword} {}", self.word())?;
        match self {
            Self::Take(leaf) => leaf.write("takes", f),
            Self::Accept | Self::Ask | Self::Hold => Ok(()),
        }
    }
}

/// The code of a finding in a review: 1 to 64 letters, digits and underscores.
///
/// It is not limited to the findings that `caucus` lists. Every reason to put a unit under review has a code,
/// and a log must stay readable if that list changes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FindingName(String);

impl FindingName {
    pub fn parse(text: &str) -> Option<Self> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
        let is_valid = (1..=64).contains(&text.len()) && text.bytes().all(is_allowed);
        is_valid.then(|| Self(text.into()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Field for Vec<FindingName> {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        lines.sorted_list("finding", "<code>", MAX_FINDINGS, |text| {
            let name = FindingName::parse(text)?;
            Some((name.clone(), name))
        })
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.iter()
            .try_for_each(|finding| writeln!(f, "finding {}", finding.as_str()))
    }
}

fields!(Review: unit, of, decision, findings, reason);

/// Withdraws a unit's current report that was sent for the wrong precinct. The report stays in the log.
///
/// ```text
/// unit <unit>
/// of <leaf hash of the current report>
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Void {
    pub header: Header,
    pub unit: UnitId,
    pub of: LeafHash,
    pub reason: StatedReason,
}

fields!(Void: unit, of, reason);

/// A campaign's claim that a recorded figure is wrong.
///
/// ```text
/// unit <unit>
/// of <leaf hash of the current report>
/// cell <column> <group, or '-' for a number of the room> <number claimed>   1*
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dispute {
    pub header: Header,
    pub unit: UnitId,
    /// The current report that is disputed.
    pub of: LeafHash,
    /// The disputed cells with the claimed numbers: at least one, ascending by column and group.
    pub cells: Vec<ClaimedCell>,
    pub reason: StatedReason,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClaimedCell {
    pub cell: Cell,
    pub claimed: u64,
}

impl Field for Vec<ClaimedCell> {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        let cells = figures::read_cells(lines, "cell")?.into_iter();
        Ok(cells
            .map(|(cell, claimed)| ClaimedCell { cell, claimed })
            .collect())
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.iter()
            .try_for_each(|it| figures::write_cell(f, "cell", &it.cell, it.claimed))
    }
}

fields!(Dispute: unit, of, cells, reason);

/// Closes a dispute. It does not change figures; a review does.
///
/// ```text
/// to <leaf hash of the dispute>
/// upheld yes|no
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    pub header: Header,
    pub to: LeafHash,
    pub upheld: YesNo,
    pub reason: StatedReason,
}

fields!(Answer: to, upheld, reason);

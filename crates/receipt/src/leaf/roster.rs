//! Changes of the roster during the night: a site is added or closed, precincts meet together, or a group
//! withdraws.

use core::fmt;

use caucus::{Delegates, GroupId, LineError, Unit, UnitId, parse_number};

use super::field::{Field, fields};
use super::header::{Header, StatedReason};
use crate::lines::{self, Lines};

/// One amendment of the roster.
///
/// ```text
/// add unit <as in the roster> | close unit <unit> | merge <from> <into> <delegates> | withdraw <group>
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosterChange {
    pub header: Header,
    pub edit: RosterEdit,
    pub reason: StatedReason,
}

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub enum RosterEdit {
    #[display("add {}", _0.to_line())]
    Add(Unit),
    /// A unit that does not meet. Notes for it are recorded, but do not count.
    #[display("close unit {_0}")]
    Close(UnitId),
    /// Two units that meet as one.
    #[display("merge {from} {into} {delegates}")]
    Merge {
        from: UnitId,
        into: UnitId,
        /// The number of delegates that the remaining unit awards from now on. In a count, how many people
        /// may vote there; 0 if unknown.
        delegates: Delegates,
    },
    /// A group that withdrew. Cells of it that are not zero are flagged.
    #[display("withdraw {_0}")]
    Withdraw(GroupId),
}

impl Field for RosterEdit {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        if lines.is_at("add") {
            let parse = |text| Unit::parse_line(text).ok().map(Self::Add);
            return lines.value("add", "unit <as in the roster>", parse);
        }
        if lines.is_at("close") {
            return lines.value("close", "unit <unit>", |text| {
                match lines::split_fields(text)? {
                    ["unit", unit] => UnitId::parse(unit).ok().map(Self::Close),
                    [_, _] => None,
                }
            });
        }
        if lines.is_at("merge") {
            return lines.value("merge", "<from> <into> <delegates>", |text| {
                let [from, into, delegates] = lines::split_fields(text)?;
                let from = UnitId::parse(from).ok()?;
                let into = UnitId::parse(into).ok()?;
                let delegates = parse_number(delegates).and_then(Delegates::new)?;
                (from != into).then_some(Self::Merge {
                    from,
                    into,
                    delegates,
                })
            });
        }
        if lines.is_at("withdraw") {
            let parse = |text| GroupId::parse(text).ok().map(Self::Withdraw);
            return lines.value("withdraw", "<group>", parse);
        }
        Err(lines.error("expected `add`, `close`, `merge` or `withdraw`"))
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{self}")
    }
}

fields!(RosterChange: edit, reason);

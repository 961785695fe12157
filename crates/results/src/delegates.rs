//! The table of the national delegates, as pages, files, commands and the statement print it.

use caucus::{Part, PartTable, Ranking, name_with_withdrawal};
use serde::Serialize;

use crate::announcement::Sentence;

/// One part of the national delegates.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(
    test,
    derive(schemars::JsonSchema),
    schemars(rename = "PageDelegatePart")
)]
pub struct DelegatePart {
    /// `district ID`, `at-large` or `leaders`. The district `state` has all precincts.
    #[serde(serialize_with = "as_text")]
    #[cfg_attr(test, schemars(with = "String"))]
    pub part: Part,
    /// How many delegates it has.
    pub seats: u64,
    /// The candidates, the most votes first.
    pub lines: Vec<DelegateLine>,
    /// The delegates that the arithmetic gives to no candidate.
    pub open: u64,
    /// The delegates that figures which cannot be right could move.
    pub being_checked: u64,
    /// The fewest votes that move a delegate if they go from one candidate to another. Null in a caucus with alignments,
    /// and while a delegate of the part is being checked.
    pub votes_to_move: Option<u64>,
    /// The threshold, the quota's formula, the delegates that no candidate has, and the closest move.
    notes: Vec<Sentence>,
}

/// One candidate in a part of the delegates.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(
    test,
    derive(schemars::JsonSchema),
    schemars(rename = "PageDistrictLine")
)]
pub struct DelegateLine {
    /// Her id.
    pub group: String,
    /// Her name, with a mark after a withdrawal.
    pub name: String,
    /// Her votes or state delegate equivalents, as they are printed.
    pub total: String,
    /// Her share in percent. Null without a vote in the part.
    pub share: Option<String>,
    /// Her exact claim to delegates, as it is printed. Null unless she shares the part in proportion.
    pub quota: Option<String>,
    /// Her delegates, without those that are being checked. Null if she has none yet, and could get one of these.
    pub delegates: Option<u64>,
    /// Whether she could get one of the part's delegates that are open or being checked.
    pub can_rise: bool,
}

impl DelegatePart {
    /// Empty for a contest without national delegates, and without a vote.
    pub(crate) fn all(ranking: &Ranking) -> Vec<Self> {
        ranking
            .delegate_table()
            .into_iter()
            .map(Self::new)
            .collect()
    }

    pub fn notes_text(&self) -> String {
        caucus::with_full_stops(self.notes.iter().map(|it| &it.text))
    }

    pub(crate) fn new(table: PartTable) -> Self {
        let allocation = table.allocation;
        let lines = table.lines.into_iter().map(|it| DelegateLine {
            group: it.line.group.to_string(),
            name: name_with_withdrawal(&it.line.name, it.line.withdrawn),
            delegates: Some(allocation.seats_of(&it.line.group).get())
                .filter(|count| *count > 0 || !allocation.contenders.contains(&it.line.group)),
            can_rise: allocation.can_rise(&it.line.group),
            total: it.votes,
            share: it.share,
            quota: it.quota,
        });
        Self {
            part: table.part,
            seats: allocation.seats.get(),
            lines: lines.collect(),
            open: allocation.open_seats().get(),
            being_checked: allocation.in_doubt.get(),
            votes_to_move: table.closest_move.map(|it| it.votes),
            notes: table.notes.into_iter().map(Sentence::from).collect(),
        }
    }
}

pub(crate) fn as_text<S: serde::Serializer>(
    value: &impl std::fmt::Display,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

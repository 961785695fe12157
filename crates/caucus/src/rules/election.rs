//! The rules of an election: its contests, its kinds of sheets, and the lines above its form.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Deref;

use super::{ContestHeading, ContestRules, SheetRules};
use crate::id::{ContestId, SheetId};
use crate::local_time::LocalTime;
use crate::telephone::Telephone;

/// An election with all of its contests, or with only some: those [of one precinct](Self::of_unit), or
/// [the one that a reader has chosen](Self::with_only_contest).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ElectionRules(pub(super) Contests);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Contests {
    /// The groups have the ids that they have in this contest.
    One(Arc<ContestRules>),
    /// The file has `contest` lines. The sheets are built once, so the work for a report does not grow with the
    /// contests of other sheets.
    Listed {
        sheet: Arc<SheetRules>,
        /// Set if these are the contests of one kind of sheet.
        sheet_id: Option<SheetId>,
        sheets: Arc<BTreeMap<SheetId, ElectionRules>>,
    },
}

impl Deref for ElectionRules {
    type Target = SheetRules;

    fn deref(&self) -> &SheetRules {
        match &self.0 {
            Contests::One(contest) => contest,
            Contests::Listed { sheet, .. } => sheet,
        }
    }
}

impl ElectionRules {
    /// The number at which chairs reach headquarters.
    pub fn telephone(&self) -> Option<&Telephone> {
        self.preamble.telephone.as_ref()
    }

    pub fn first_results_time(&self) -> Option<&LocalTime> {
        self.preamble.first_results.as_ref()
    }

    /// Whether the public reads only what publishers have published.
    pub fn has_embargo(&self) -> bool {
        self.preamble.has_embargo
    }

    /// When the embargo is expected to end, if the election has one and names a time. Only publishers end it.
    pub fn planned_release(&self) -> Option<&LocalTime> {
        self.first_results_time().filter(|_| self.has_embargo())
    }

    /// Whether the ledger applies the stricter rules that keep one key from changing a result or lifting a hold.
    pub fn has_safeguards(&self) -> bool {
        self.preamble.has_safeguards
    }

    /// The contests, in the order of the paper. There is at least one.
    pub fn contests_in_order(&self) -> impl Iterator<Item = &ContestRules> + Clone {
        let all = self.only_contest().into_iter().chain(&self.contests);
        all.map(Arc::as_ref)
    }

    #[expect(
        clippy::expect_used,
        reason = "the parser refuses an election or a sheet without a contest"
    )]
    pub fn first_contest(&self) -> &ContestRules {
        self.contests_in_order().next().expect("there is a contest")
    }

    /// `None` if these rules [list contests](SheetRules::has_contests), whose groups must not be compared.
    pub const fn only_contest(&self) -> Option<&Arc<ContestRules>> {
        match &self.0 {
            Contests::One(contest) => Some(contest),
            Contests::Listed { .. } => None,
        }
    }

    /// The election as if it had only this one of its listed contests.
    pub fn with_only_contest(&self, id: ContestId) -> Option<Self> {
        Some(Self(Contests::One(Arc::clone(self.contest_rules(id)?))))
    }

    /// The contest with this id, or else with this name in any case and with any punctuation.
    pub fn contest_named(&self, name: &str) -> Option<&ContestRules> {
        let fold = |text: &str| {
            let words = text.split(|it: char| !it.is_alphanumeric());
            let words = words.filter(|it| !it.is_empty());
            words.map(str::to_lowercase).collect::<Vec<_>>()
        };
        let unique_part = |is_match: &dyn Fn(&ContestHeading) -> bool| {
            let mut parts = self
                .contests_in_order()
                .filter(|it| it.contest_heading().is_some_and(is_match));
            parts.next().filter(|_| parts.next().is_none())
        };
        unique_part(&|it| it.id.as_str() == name)
            .or_else(|| unique_part(&|it| it.name == name))
            .or_else(|| unique_part(&|it| fold(&it.name) == fold(name)))
    }

    /// The kinds of sheets, ascending by id. There are none if every precinct has every contest.
    pub fn sheets(&self) -> impl Iterator<Item = (&SheetId, &Self)> + Clone {
        self.sheets_by_id().into_iter().flatten()
    }

    pub fn sheet(&self, id: &SheetId) -> Option<&Self> {
        self.sheets_by_id()?.get(id)
    }

    fn sheets_by_id(&self) -> Option<&BTreeMap<SheetId, Self>> {
        match &self.0 {
            Contests::Listed { sheets, .. } => Some(sheets),
            Contests::One(_) => None,
        }
    }

    /// Whether these are the rules of a sheet on which only some voters have this contest.
    pub fn is_split_here(&self, contest: &ContestRules) -> bool {
        contest.is_split_on(self.sheet_id())
    }

    /// The contests in each pair of brackets of this sheet.
    pub(crate) fn split_contest_sets(&self) -> Vec<Vec<&ContestRules>> {
        let parts: Vec<&ContestRules> = self
            .contests_in_order()
            .filter(|part| self.is_split_here(part))
            .collect();
        let brackets = parts.chunk_by(|one, other| self.bracket_of(one) == self.bracket_of(other));
        brackets.map(<[_]>::to_vec).collect()
    }

    /// The first contest in the brackets that this contest has on this sheet.
    pub(super) fn bracket_of(&self, contest: &ContestRules) -> Option<ContestId> {
        contest.settings.splits.get(self.sheet_id()?).copied()
    }

    pub(super) const fn sheet_id(&self) -> Option<&SheetId> {
        match &self.0 {
            Contests::Listed { sheet_id, .. } => sheet_id.as_ref(),
            Contests::One(_) => None,
        }
    }
}

//! A contest as a party's table has it, and the sheets that list it.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ContestId, ElectionRules, SheetId, SheetRules};

use super::{DelegateSettings, WinningRule, is_question};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contest {
    /// Its first line in an editor.
    pub(super) line: u64,
    pub id: ContestId,
    /// What the table has in place of an id; empty if it has only a name.
    pub(super) code: String,
    pub name: String,
    /// In the order of the table, also lines such as `Under Votes`.
    pub candidates: Vec<String>,
    /// What the table says about seats, marks and threshold.
    pub winning_rule: WinningRule,
    pub delegate_settings: DelegateSettings,
    /// Whether it has a line for blank ballots. `None` leaves that to the options.
    pub has_blank_line: Option<bool>,
    /// The counties that hold it, as keys. Empty if the table names none.
    pub(super) counties: BTreeSet<Vec<String>>,
    /// The sheets on which only some voters have it.
    pub split_sheets: BTreeSet<SheetId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SheetContest {
    pub(super) id: ContestId,
    /// Whether only some voters of the sheet have it.
    pub(super) is_split: bool,
}

/// The contests on each kind of sheet, in the order of the paper. Empty if every voter has every contest.
pub type ContestsBySheet = BTreeMap<SheetId, Vec<ContestId>>;

impl Contest {
    pub fn is_question(&self) -> bool {
        is_question(&self.candidates)
    }

    pub fn is_limited_to_counties(&self) -> bool {
        !self.counties.is_empty()
    }

    /// The contests and the sheets of existing rules, without the lines for write-ins.
    pub fn all_of(rules: &ElectionRules) -> (Vec<Self>, ContestsBySheet) {
        let contests = rules.contests_in_order().filter_map(|part| {
            let heading = part.contest_heading()?;
            let split_on = rules.sheets().filter(|(_, it)| it.is_split_here(part));
            Some(Self {
                line: 0,
                id: heading.id,
                code: String::new(),
                name: heading.name.clone(),
                candidates: Self::candidates_of(part),
                winning_rule: WinningRule::of_method(part.method()),
                delegate_settings: DelegateSettings::default(),
                // The only column that imported rules omit is that of blank ballots.
                has_blank_line: part.omitted_column().map(|_| false),
                counties: BTreeSet::new(),
                split_sheets: split_on.map(|(id, _)| id.clone()).collect(),
            })
        });
        let sheets = rules.sheets().map(|(id, sheet)| {
            let parts = sheet.contests_in_order();
            let ids = parts.filter_map(|part| Some(part.contest_heading()?.id));
            (id.clone(), ids.collect())
        });
        (contests.collect(), sheets.collect())
    }

    /// The names in one existing count, without the line for write-ins.
    pub fn candidates_of(contest: &SheetRules) -> Vec<String> {
        let groups = contest.groups().iter().filter(|it| !it.id.is_write_ins());
        groups.map(|it| it.name.clone()).collect()
    }
}

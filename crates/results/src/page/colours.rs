//! Gives the leading groups their colours.
//!
//! A group gets the next free colour when it is first among the leaders, and keeps it. The colours follow from the
//! first reports in the order of the log. So later reports never change one, and all nodes and archives agree.
//! Each contest has all colours to give.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use caucus::{ContestId, ContestRules, ElectionRules, GroupId, Worksheet};
use ledger::{Fault, Tables, View};
use tlog::{LeafIndex, TreeSize};

/// The number of colours that readers can tell apart. Other groups are grey.
const MAX_COLOURS: usize = 8;

/// The number of leaders that get a colour: as many as the first screen shows.
const MAX_LEADERS: usize = 5;

/// Until this many reports are in, chance decides the lower places, so only [`EARLY_LEADERS`] get a colour.
const EARLY_REPORTS: u64 = 20;
const EARLY_LEADERS: usize = 3;

/// The colours that were given up to one size of the log.
#[derive(Debug, Clone, Default)]
pub struct Colours {
    size: TreeSize,
    /// An election without contests has one, under `None`.
    palettes: BTreeMap<Option<ContestId>, Palette>,
}

#[derive(Debug, Clone, Default)]
struct Palette {
    reports: u64,
    votes: BTreeMap<GroupId, u64>,
    /// With the ids that reports use.
    assigned: Vec<GroupId>,
}

impl Colours {
    /// Reads the leaves that were added since the last call, for all contests.
    pub fn update<T: Tables>(&mut self, view: &View<'_, T>) -> Result<(), Fault> {
        let view = view.of_contest(None);
        let Some(rules) = view.shared_rules()? else {
            return Ok(());
        };
        let size = view.tree_size()?;
        while self.size < size && rules.contests_in_order().any(|it| self.can_assign(it)) {
            for change in view.unit_changes(LeafIndex::new(self.size.get()))? {
                if let (None, Some(head)) = (change.before.head, change.after.head)
                    && !change.unit.is_canary()
                    && let Some(sheet) = view.figures_of(&head)?
                {
                    self.add_sheet(&rules, &sheet);
                }
            }
            self.size = TreeSize::new(self.size.get().saturating_add(1));
        }
        Ok(())
    }

    /// The number of a group's colour, from 0. With contests, pass the id that reports use.
    pub fn number_of(&self, group: &GroupId) -> Option<usize> {
        let mut palettes = self.palettes.values();
        palettes.find_map(|palette| palette.assigned.iter().position(|it| it == group))
    }

    /// Whether a later report can still give a colour in this contest. Write-ins and abstentions never get one.
    fn can_assign(&self, rules: &ContestRules) -> bool {
        let palette = self.palettes.get(&rules.contest_heading().map(|it| it.id));
        let assigned = palette.map_or_default(|it| it.assigned.as_slice());
        let mut candidates = rules.groups().iter().filter(|it| rules.can_lead(&it.id));
        assigned.len() < MAX_COLOURS
            && candidates.any(|it| !assigned.contains(&rules.group_in_report(&it.id)))
    }

    fn add_sheet(&mut self, rules: &ElectionRules, sheet: &Worksheet) {
        for contest_rules in rules.contests_in_order() {
            if let Some(contest_sheet) = sheet.of_contest(contest_rules) {
                let contest = contest_rules.contest_heading().map(|it| it.id);
                let palette = self.palettes.entry(contest).or_default();
                palette.add_sheet(contest_rules, &contest_sheet);
            }
        }
    }
}

impl Palette {
    fn add_sheet(&mut self, rules: &ContestRules, sheet: &Worksheet) {
        let final_columns = rules.award().map(|award| &award.inputs().last);
        let columns = final_columns.unwrap_or_else(|| rules.form().result_sum());
        for group in rules.groups().iter().filter(|it| rules.can_lead(&it.id)) {
            let votes = self.votes.entry(group.id.clone()).or_default();
            *votes = votes.saturating_add(sheet.sum_of_group(columns, &group.id));
        }
        self.reports = self.reports.saturating_add(1);
        let is_early = self.reports < EARLY_REPORTS && self.votes.len() > MAX_COLOURS;
        let leaders = if is_early { EARLY_LEADERS } else { MAX_LEADERS };
        let mut ranked_groups: Vec<_> = self.votes.iter().filter(|(_, it)| **it > 0).collect();
        ranked_groups.sort_by_key(|(_, votes)| Reverse(**votes));
        for (group, _) in ranked_groups.into_iter().take(leaders) {
            let row_id = rules.group_in_report(group);
            if self.assigned.len() < MAX_COLOURS && !self.assigned.contains(&row_id) {
                self.assigned.push(row_id);
            }
        }
    }
}

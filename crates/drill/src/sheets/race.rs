//! The two groups that compete for the last seat, which usually is the only one.

use std::cmp::Reverse;

use caucus::{Cell, ContestRules, ElectionRules, GroupId, SheetRules, Unit, Worksheet};

/// The last group with a seat and the first one without, by their ids in reports.
pub(crate) struct SeatRace<'r> {
    rules: &'r ContestRules,
    ahead: GroupId,
    behind: GroupId,
}

impl<'r> SeatRace<'r> {
    /// The race of each contest that has two candidates.
    pub(crate) fn all(rules: &'r ElectionRules, sheets: &[(Unit, Worksheet)]) -> Vec<Self> {
        let race = |part| Self::for_contest(part, sheets);
        rules.contests_in_order().filter_map(race).collect()
    }

    fn for_contest(rules: &'r ContestRules, sheets: &[(Unit, Worksheet)]) -> Option<Self> {
        let groups = rules.groups().iter().map(|group| &group.id);
        let groups = groups.filter(|id| is_candidate(rules, id));
        let mut groups: Vec<GroupId> = groups.map(|id| rules.group_in_report(id)).collect();
        groups.sort_by_cached_key(|group| {
            Reverse(votes(rules, sheets.iter().map(|(_, sheet)| sheet), group))
        });
        let seats = usize::from(rules.method().seats()).min(groups.len().saturating_sub(1));
        Some(Self {
            rules,
            ahead: groups.get(seats.checked_sub(1)?)?.clone(),
            behind: groups.get(seats)?.clone(),
        })
    }

    /// How far the first group is ahead on one sheet.
    pub(crate) fn margin_on(&self, sheet: &Worksheet) -> i128 {
        votes(self.rules, [sheet], &self.ahead) - votes(self.rules, [sheet], &self.behind)
    }

    /// The sheet with the rows of the two exchanged. It passes the same checks. A sheet without this contest stays as it is.
    pub(crate) fn swapped(&self, sheet: &Worksheet) -> Worksheet {
        let cells = self.rules.form().group_columns().iter().flat_map(|column| {
            [(&self.ahead, &self.behind), (&self.behind, &self.ahead)]
                .map(|(to, from)| (Cell::of(column.id, to), sheet.number(column.id, Some(from))))
        });
        let cells = cells.filter(|(cell, _)| sheet.get(cell).is_some());
        sheet.clone().with(cells)
    }

    /// Exchanges their rows on some sheets, until the totals are close but not equal.
    pub(super) fn narrow_margin(&self, sheets: &mut [(Unit, Worksheet)]) {
        let sheets = sheets.iter_mut().map(|(_, sheet)| sheet);
        let mut uneven: Vec<&mut Worksheet> =
            sheets.filter(|sheet| self.margin_on(sheet) != 0).collect();
        uneven.sort_by_cached_key(|sheet| Reverse(self.margin_on(sheet).abs()));
        let mut total = 0_i128;
        for sheet in &mut uneven {
            if self.margin_on(sheet).signum() == total.signum() {
                **sheet = self.swapped(sheet);
            }
            total += self.margin_on(sheet);
        }
        if let Some(smallest) = uneven.pop().filter(|_| total == 0) {
            *smallest = self.swapped(smallest);
        }
    }

    /// Moves votes between the two, until the tested one is near the threshold. With several marks that could give it
    /// more votes than ballots, so those sheets stay.
    pub(super) fn approach_threshold(&self, sheets: &mut [(Unit, Worksheet)]) {
        let rules = self.rules;
        let method = self.rules.method();
        let column = rules.form().result_sum().columns().next();
        let (Some(threshold), 1, Some(column)) =
            (method.threshold(), method.marks_per_ballot(), column)
        else {
            return;
        };
        let yes_answer = rules.answer_in_favour();
        let yes_group = yes_answer.map(|it| rules.group_in_report(&it.id));
        let mut pair = [&self.ahead, &self.behind];
        pair.sort_by_key(|group| Some(*group) != yes_group.as_ref());
        let mut base_votes = 0;
        let mut tested_group_votes = 0_u64;
        let parts = sheets
            .iter_mut()
            .filter_map(|(_, sheet)| Some((sheet.of_contest(rules)?, sheet)));
        for ((part, sheet), bias) in parts.zip([0, 1, 2].into_iter().cycle()) {
            let [votes, other] = pair.map(|group| sheet.number(column, Some(group)));
            let pair_votes = votes + other;
            base_votes += rules.threshold_base_of(&part);
            tested_group_votes += sheet.sum_of_group(rules.form().result_sum(), pair[0]) - votes;
            // Precincts lean to both sides, so that they do not all have the same share.
            let needed_votes = threshold.votes_needed(base_votes);
            let missing_votes =
                needed_votes.saturating_sub(tested_group_votes) + pair_votes * bias / 12;
            let new_votes = missing_votes
                .saturating_sub(pair_votes / 12)
                .min(pair_votes);
            tested_group_votes += new_votes;
            let cells = pair.into_iter().map(|group| Cell::of(column, group));
            let new_cells = cells.zip([new_votes, pair_votes - new_votes]);
            *sheet = sheet.clone().with(new_cells);
        }
    }
}

/// Whether invented figures may let this line lead. Older rule files do not mark `Other`, so its id counts too.
pub(super) fn is_candidate(rules: &ContestRules, group: &GroupId) -> bool {
    rules.can_lead(group) && !group.has_several_people() && group.as_str() != "uncommitted"
}

/// A group's votes or delegates on these sheets.
fn votes<'s>(
    rules: &SheetRules,
    sheets: impl IntoIterator<Item = &'s Worksheet>,
    group: &GroupId,
) -> i128 {
    let on_sheet =
        |sheet: &Worksheet| i128::from(sheet.sum_of_group(rules.form().result_sum(), group));
    sheets.into_iter().map(on_sheet).sum()
}

//! Changes an election's rules: while an organiser prepares them, and by an [`Edit`](crate::Edit).

use alloc::format;
use alloc::string::{String, ToString};
use core::mem::replace;

use super::contest::ContestSettings;
use super::outline::{ContestOutline, Outline};
use super::sheet::Preamble;
use super::{ContestRules, DelegateRule, ElectionRules, Group, NEWEST_LEVEL};
use crate::id::{ContestId, GroupId};
use crate::local_time::LocalTime;
use crate::special_groups::LineKind;
use crate::telephone::Telephone;

impl ElectionRules {
    /// The same rules with another time for the first results, or with none.
    #[must_use]
    pub fn with_first_results(self, time: impl Into<Option<LocalTime>>) -> Self {
        self.with_preamble(|preamble| preamble.first_results = time.into())
    }

    #[must_use]
    pub fn with_embargo(self) -> Self {
        self.with_preamble(|preamble| preamble.has_embargo = true)
    }

    #[must_use]
    pub fn without_embargo(self) -> Self {
        self.with_preamble(|preamble| preamble.has_embargo = false)
    }

    #[must_use]
    pub fn with_safeguards(self) -> Self {
        self.with_preamble(|preamble| preamble.has_safeguards = true)
    }

    #[must_use]
    pub fn without_safeguards(self) -> Self {
        self.with_preamble(|preamble| {
            preamble.has_safeguards = false;
            preamble.level = 0;
        })
    }

    /// The same rules with the safeguards of a new election, at the newest level.
    #[must_use]
    pub fn with_newest_safeguards(self) -> Self {
        self.with_preamble(|preamble| {
            preamble.has_safeguards = true;
            preamble.level = NEWEST_LEVEL;
        })
    }

    #[must_use]
    pub fn with_telephone(self, telephone: Telephone) -> Self {
        self.with_preamble(|preamble| preamble.telephone = Some(telephone))
    }

    /// The same rules, in which these contests are [partial](super::Method::is_partial_count) and no others.
    #[must_use]
    pub fn with_partial_counts(self, is_partial: impl Fn(&ContestRules) -> bool) -> Self {
        self.with_settings(|contest, settings| {
            settings.method = settings.method.with_partial_count(is_partial(contest));
        })
    }

    /// The same rules, in which each contest divides these delegates. The error says why one of them cannot.
    pub fn with_delegate_rules(
        self,
        rule_of: impl Fn(&ContestRules) -> Option<DelegateRule>,
    ) -> Result<Self, String> {
        let rules =
            self.with_settings(|contest, settings| settings.delegate_rule = rule_of(contest));
        Self::parse(&rules.to_string()).map_err(|error| error.what)
    }

    /// The same rules, in which the lines of each contest mean this. Write-ins, abstentions and an award's groups stay.
    #[must_use]
    pub fn with_line_kinds(self, kind_of: impl Fn(&Group) -> LineKind) -> Self {
        self.with_settings(|contest, settings| {
            let groups = contest.groups.iter();
            let groups = groups.filter(|it| it.id.can_lead() && contest.award.is_none());
            let kinds = groups.map(|it| (it.id.clone(), kind_of(it)));
            settings.line_kinds = kinds
                .filter(|(_, kind)| *kind != LineKind::Candidate)
                .collect();
        })
    }

    /// Returns the earlier title.
    pub(crate) fn replace_title(&mut self, title: &str) -> String {
        let before = self.title().into();
        *self = self.with_preamble(|preamble| preamble.title = title.into());
        before
    }

    /// Returns the earlier number.
    pub(crate) fn replace_telephone(&mut self, telephone: Option<Telephone>) -> Option<String> {
        let before = self.telephone().map(ToString::to_string);
        *self = self.with_preamble(|preamble| preamble.telephone = telephone);
        before
    }

    /// Renames a group, or the contest whose row this is. Returns the name that it had.
    pub(crate) fn rename_group(&mut self, id: &GroupId, name: &str) -> Result<String, String> {
        let mut outline = self.outline();
        let name_field = contest_of(&mut outline, id).and_then(|(contest, group)| match group {
            Some(id) => Some(&mut contest.groups.iter_mut().find(|it| it.id == id)?.name),
            None => Some(&mut contest.heading.as_mut()?.name),
        });
        let name_field = name_field.ok_or_else(|| format!("there is no candidate `{id}`"))?;
        let before = replace(name_field, name.into());
        *self = outline.build();
        Ok(before)
    }

    pub(crate) fn add_group(&mut self, id: &GroupId, name: &str) -> Result<(), String> {
        let mut outline = self.outline();
        let Some((contest, Some(own_id))) = contest_of(&mut outline, id) else {
            return Err(format!(
                "`{id}` does not begin with a contest's id and a dot"
            ));
        };
        let Err(index) = contest.groups.binary_search_by(|it| it.id.cmp(&own_id)) else {
            return Err(format!("a candidate has the id `{id}` already"));
        };
        let name = name.into();
        contest.groups.insert(index, Group { id: own_id, name });
        // The parser has the limits on groups and cells.
        *self = Self::parse(&outline.build().to_string()).map_err(|error| error.what)?;
        Ok(())
    }

    fn with_preamble(&self, change: impl FnOnce(&mut Preamble)) -> Self {
        let mut outline = self.outline();
        change(&mut outline.preamble);
        outline.build()
    }

    fn with_settings(&self, change: impl Fn(&ContestRules, &mut ContestSettings)) -> Self {
        let mut outline = self.outline();
        for (contest, contest_outline) in self.contests_in_order().zip(&mut outline.contests) {
            change(contest, &mut contest_outline.settings);
        }
        outline.build()
    }
}

/// The contest of a report's row, and the id of the row's group in it. The contest's own row has no group.
fn contest_of<'o>(
    outline: &'o mut Outline,
    row: &GroupId,
) -> Option<(&'o mut ContestOutline, Option<GroupId>)> {
    let (id, group) = match outline.contests.first()?.heading {
        Some(_) => ContestId::parse_row(row).map(|(id, group)| (Some(id), group))?,
        None => (None, Some(row.clone())),
    };
    let contest = outline.contests.iter_mut().find(|it| it.id() == id)?;
    Some((contest, group))
}

//! The options and the question about counts that do not decide their contest.

use caucus::{ContestRules, ElectionRules};
use clap::Args;
use import::election::{DelegateSettings, NightTemplate};

use crate::cli::shared::contests::headings;
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct PartialOptions {
    /// The count elects no candidate, because it has only a part of the votes, such as one county of a state's race.
    #[arg(long)]
    partial: bool,
    /// As --partial, for the contest with this name or id; repeat it for each.
    #[arg(long, value_name = "CONTEST", conflicts_with = "partial")]
    partial_contest: Vec<String>,
    /// The count decides every contest. That is the default, except for observers.
    #[arg(long, conflicts_with_all = ["partial", "partial_contest"])]
    no_partial: bool,
}

impl PartialOptions {
    /// The rules with the partial counts of the options, or else of the answers in the `dialogue`. `settings` has one
    /// entry for each count. A count with delegates is whole, unless an option says otherwise.
    pub(super) fn apply_or_ask(
        &self,
        rules: ElectionRules,
        template: NightTemplate,
        settings: &[DelegateSettings],
        dialogue: Dialogue,
    ) -> CliResult<ElectionRules> {
        let has_delegates =
            |it: &DelegateSettings| it.allocation.as_ref().is_some_and(|it| it != "none");
        let contests = rules.contests_in_order().zip(settings);
        let contests = contests.filter(|(_, it)| has_delegates(it));
        let with_delegates: Vec<_> = contests
            .map(|(it, _)| it.contest_heading().cloned())
            .collect();
        let rules = if *self != Self::default() {
            return self.apply_flags(rules);
        } else if template == NightTemplate::Observers {
            rules.with_partial_counts(|_| true)
        } else if with_delegates.len() < settings.len() {
            ask(rules, dialogue)?
        } else {
            rules
        };
        Ok(rules.with_partial_counts(|contest_rules| {
            contest_rules.method().is_partial_count()
                && !with_delegates.contains(&contest_rules.contest_heading().cloned())
        }))
    }

    /// The rules with the partial counts of the options, or else of `old_rules`.
    pub(super) fn apply_or_inherit(
        &self,
        rules: ElectionRules,
        old_rules: &ElectionRules,
    ) -> CliResult<ElectionRules> {
        if *self != Self::default() {
            return self.apply_flags(rules);
        }
        let id = |contest_rules: &ContestRules| contest_rules.contest_heading().map(|it| it.id);
        let is_partial = |it: &&ContestRules| it.method().is_partial_count();
        let partial = || old_rules.contests_in_order().filter(is_partial);
        let all_partial = partial().count() == old_rules.contests_in_order().count();
        Ok(rules.with_partial_counts(|new| all_partial || partial().any(|old| id(old) == id(new))))
    }

    fn apply_flags(&self, rules: ElectionRules) -> CliResult<ElectionRules> {
        let mut named_contests = Vec::new();
        for name in &self.partial_contest {
            named_contests.push(rules.contest_named(name).cloned().ok_or_else(|| {
                CliError::usage(format!("the election has no contest `{name}`"))
                    .advise("give a name from the table of contests, or --partial for all")
            })?);
        }
        Ok(rules.with_partial_counts(|it| self.partial || named_contests.contains(it)))
    }
}

fn ask(rules: ElectionRules, dialogue: Dialogue) -> CliResult<ElectionRules> {
    let is_decisive = dialogue.confirm(
        "Do these precincts alone decide who wins? Answer no if they are only a part of a larger race",
    )?;
    if is_decisive || !rules.has_contests() {
        return Ok(rules.with_partial_counts(|_| !is_decisive));
    }
    let contests: Vec<_> = headings(&rules).cloned().collect();
    let names: Vec<&str> = contests.iter().map(|it| it.name.as_str()).collect();
    let indices = dialogue.select_many(
        "The contests that these precincts do NOT decide (Space marks or unmarks one, Enter continues)",
        &names,
    )?;
    let marked: Vec<_> = indices.iter().map(|index| contests.get(*index)).collect();
    Ok(rules.with_partial_counts(|it| marked.contains(&it.contest_heading())))
}

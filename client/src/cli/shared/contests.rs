//! Describes an election's candidates, contests, sheets and delegates for the people who proofread them.

use std::collections::BTreeMap;

use caucus::{
    ContestHeading, ContestRules, DelegateRule, Delegates, DistrictId, ElectionRules, GroupId,
    LineKind, Method, Roster, SheetId, SheetRules, count_with_noun,
};
use serde::Serialize;

use super::{Joined, describe, table};

/// The candidates of all contests, in the order of the paper.
pub(super) fn qualified_ids(rules: &ElectionRules) -> impl Iterator<Item = GroupId> {
    rules.contests_in_order().flat_map(|contest_rules| {
        let groups = contest_rules.groups().iter();
        groups.map(|group| contest_rules.group_in_report(&group.id))
    })
}

pub(crate) fn candidates(rules: &ElectionRules) -> Vec<String> {
    qualified_ids(rules)
        .filter_map(|id| rules.group(&id))
        .map(|group| format!("{} ({})", group.name, group.id))
        .collect()
}

/// How each contest is won and where, in one line each. Empty for one contest in which the most votes win.
pub(crate) fn how_won_lines(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    const MAX_NAMES: usize = 8;
    let contests = rules.contests_in_order().filter(|contest_rules| {
        rules.has_contests()
            || contest_rules.method() != Method::default()
            || contest_rules.delegate_rule_of_count().is_some()
            || non_candidate_remarks(contest_rules).next().is_some()
    });
    let lines = contests.map(|contest_rules| {
        let contest = contest_rules.contest_heading();
        let name = contest.map_or_else(|| rules.title(), |it| &it.name);
        let method = match contest_rules.method_in_words() {
            terms if !terms.is_empty() => terms.join(", "),
            _ if contest_rules.is_question() => "a question without a threshold".to_owned(),
            _ => "1 seat, the most votes win".to_owned(),
        };
        let contest_roster = roster.of_contest(rules, contest_rules);
        let units = contest_roster.real_units();
        let split = units.filter(|unit| contest_rules.is_split_in(unit));
        let split = describe::abridged_list(split.map(|it| it.name.clone()).collect(), MAX_NAMES);
        let split = split.map_or_default(|it| format!("; only some voters have it in {it}"));
        let precincts = count_with_noun(contest_roster.real_units().count(), "precinct");
        let remark = if contest_rules.method().is_partial_count() {
            "; this count does NOT decide it"
        } else {
            ""
        };
        let line_remarks: String = non_candidate_remarks(contest_rules).collect();
        match contest_rules.delegate_rule_of_count() {
            Some(it) => format!(
                "{name}: {} The votes are those of {precincts}{split}{line_remarks}.",
                it.in_words()
            ),
            None => format!("{name}: {method}, in {precincts}{split}{remark}{line_remarks}"),
        }
    });
    lines.collect()
}

fn non_candidate_remarks(rules: &ContestRules) -> impl Iterator<Item = String> {
    let groups = rules.groups().iter().filter(|it| it.name != "Write-ins");
    let groups = groups.filter(|it| rules.line_kind(&it.id) != LineKind::Candidate);
    groups.map(|it| {
        let kind = line_kind_text(rules.line_kind(&it.id));
        format!("; “{}” {kind}", it.name)
    })
}

/// The words that follow the name of such a line.
pub(crate) fn line_kind_text(kind: LineKind) -> &'static str {
    if kind == LineKind::SeveralPeople {
        "stands for several people, so the party must decide if it wins anything"
    } else if kind == LineKind::NeverWins {
        "has votes that count, but never wins"
    } else {
        "can win like a candidate"
    }
}

#[derive(Default, Serialize)]
pub(crate) struct ContestsJson {
    pub(crate) contests: Vec<String>,
    pub(crate) sheets: Vec<String>,
}

impl ContestsJson {
    /// `None` for an election with one list of candidates.
    pub(crate) fn of(rules: &ElectionRules, roster: &Roster) -> Option<Self> {
        let contests = headings(rules).map(|contest| format!("{} ({})", contest.name, contest.id));
        rules.has_contests().then(|| Self {
            contests: contests.collect(),
            sheets: describe_sheets(rules, roster),
        })
    }
}

/// Each sheet with its number of precincts and its contests. The canary is not counted.
pub(crate) fn describe_sheets(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let mut counts: BTreeMap<Option<&SheetId>, usize> = BTreeMap::new();
    for unit in roster.real_units() {
        let count = counts.entry(unit.sheet_id()).or_default();
        *count = count.saturating_add(1);
    }
    let precincts = |id| count_with_noun(counts.get(&id).copied().unwrap_or_default(), "precinct");
    if rules.sheets().next().is_none() {
        return vec![format!("one sheet with all contests ({})", precincts(None))];
    }
    let lines = rules.sheets().map(|(id, sheet)| {
        let contest_ids = headings(sheet).map(|it| it.id.as_str()).joined(", ");
        format!("{id} ({}): {contest_ids}", precincts(Some(id)))
    });
    lines.collect()
}

/// A number of precincts, and their voters if all are known.
type Size = (u64, Option<u64>);

const NO_SIZE: Size = (0, Some(0));

/// The size of each district. The roster is that of the contest.
pub(crate) fn district_sizes<'r>(
    rules: &'r SheetRules,
    roster: &'r Roster,
) -> BTreeMap<Option<&'r DistrictId>, Size> {
    let mut sizes = BTreeMap::new();
    for unit in roster.real_units() {
        let district = roster.district_of(rules, unit);
        let size = sizes.entry(district).or_insert(NO_SIZE);
        *size = add_sizes(*size, (1, unit.delegates_or_voters()));
    }
    sizes
}

/// The ids and names of the contests, in their order. An election with one list of candidates has none.
pub(crate) fn headings(rules: &ElectionRules) -> impl Iterator<Item = &ContestHeading> {
    let contests = rules.contests_in_order();
    contests.filter_map(|it| it.contest_heading())
}

fn add_sizes((precincts, voters): Size, (more_precincts, more_voters): Size) -> Size {
    let voters = voters
        .zip(more_voters)
        .map(|(sum, it)| sum.saturating_add(it));
    (precincts.saturating_add(more_precincts), voters)
}

pub(crate) fn delegate_plans(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let plans = rules.contests_in_order().filter_map(|part| {
        let name = part
            .contest_heading()
            .map_or_default(|it| format!(" for {}", it.name));
        let rule = part.delegate_rule_of_count()?;
        let plan = delegate_plan(rule, part, &roster.of_contest(rules, part));
        Some(format!("the delegates{name}:\n{plan}"))
    });
    plans.collect()
}

/// A table of a rule's parts with their precincts, voters and delegates, and the rules that Tally cannot apply.
pub(crate) fn delegate_plan(rule: &DelegateRule, rules: &SheetRules, roster: &Roster) -> String {
    const CANNOT_APPLY: &str = "Does your party also have one of the following rules? Tally cannot apply them; see delegates.md.
  - a lower threshold if few reach it, or passing on delegates, except with --delegate-rule democratic
  - a majority in one district taking that district, or different rules for different parts
  - a spare delegate for the winner, or a fixed number for the runner-up";
    let sizes = district_sizes(rules, roster);
    let total_size = sizes.values().copied().fold(NO_SIZE, add_sizes);
    let row = |name: String, (precincts, voters): &Size, seats: Delegates| {
        let voters = voters.map_or_else(|| "?".to_owned(), |it| it.to_string());
        [name, precincts.to_string(), voters, seats.to_string()]
    };
    let mut rows = Vec::new();
    for (id, seats) in &rule.districts {
        let size = sizes.get(&Some(id)).unwrap_or(&total_size);
        rows.push(row(format!("district {id}"), size, *seats));
    }
    let has_districts = rule.districts.iter().any(|(id, _)| !id.is_statewide());
    if let Some(size) = sizes.get(&None).filter(|_| has_districts) {
        rows.push(row("in no district".to_owned(), size, Delegates::ZERO));
    }
    let others = [
        ("at large", rule.at_large),
        ("party leaders", rule.party_leaders),
        ("total", rule.total()),
    ];
    for (name, seats) in others {
        rows.extend((seats > Delegates::ZERO).then(|| row(name.to_owned(), &total_size, seats)));
    }
    let table = table(["part", "precincts", "voters", "delegates"], rows);
    if rule.is_democratic() {
        return format!(
            "{table}\nCompare the rule and these parts with your state's delegate selection plan."
        );
    }
    format!("{table}\n{CANNOT_APPLY}")
}

//! Describes an election's candidates, contests and sheets for the people who proofread them.

use std::collections::BTreeMap;

use caucus::{ContestRules, ElectionRules, LineKind, Method, Roster, SheetId, listed};
use proto::v1;

use super::Facts;
use super::output::counted;

/// Each candidate's name and id, in the order of the paper.
pub(crate) fn candidates(rules: &ElectionRules) -> Vec<String> {
    let qualified_ids = rules.parts().flat_map(|contest_rules| {
        let groups = contest_rules.groups().iter();
        groups.map(|group| contest_rules.whole_group(&group.id))
    });
    qualified_ids
        .filter_map(|id| rules.group(&id))
        .map(|group| format!("{} ({})", group.name, group.id))
        .collect()
}

/// How each contest is won and where, in one line each. Empty for one contest in which the most votes win.
pub(crate) fn how_won_lines(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    const MAX_NAMES: usize = 8;
    let contests = rules.parts().filter(|contest_rules| {
        rules.has_contests()
            || contest_rules.method() != Method::default()
            || contest_rules.delegate_rule_of_count().is_some()
            || non_candidate_remarks(contest_rules).next().is_some()
    });
    let lines = contests.map(|contest_rules| {
        let name = contest_rules
            .contest()
            .map_or_else(|| rules.title(), |it| &it.name);
        let method = match contest_rules.method_in_words() {
            terms if !terms.is_empty() => terms.join(", "),
            _ if contest_rules.is_question() => "a question without a threshold".to_owned(),
            _ => "1 seat, the most votes win".to_owned(),
        };
        let contest_roster = roster.part(rules, contest_rules);
        let split = contest_roster
            .real_units()
            .filter(|unit| contest_rules.is_split_in(unit));
        let mut split: Vec<String> = split.map(|unit| unit.name.clone()).collect();
        let more = split.len().saturating_sub(MAX_NAMES);
        split.truncate(MAX_NAMES);
        split.extend((more > 0).then(|| format!("{more} more")));
        let split = (!split.is_empty())
            .then(|| format!("; only some voters have it in {}", listed(&split, "and")));
        let precincts = counted(contest_roster.real_units().count(), "precinct");
        let remark = if contest_rules.method().is_partial() {
            "; this count does NOT decide it"
        } else {
            ""
        };
        let split = split.unwrap_or_default();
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
    let groups = rules
        .groups()
        .iter()
        .filter(|it| rules.line_kind(&it.id) != LineKind::Candidate && it.name != "Write-ins");
    groups.map(|it| format!("; “{}” {}", it.name, line_meaning(rules.line_kind(&it.id))))
}

/// The words that follow the name of such a line.
pub(crate) fn line_meaning(kind: LineKind) -> &'static str {
    if kind == LineKind::SeveralPeople {
        "stands for several people, so the party must decide if it wins anything"
    } else if kind == LineKind::NeverWins {
        "has votes that count, but never wins"
    } else {
        "can win like a candidate"
    }
}

pub(crate) fn with_contests(facts: Facts, rules: &ElectionRules, roster: &Roster) -> Facts {
    if !rules.has_contests() {
        return facts;
    }
    let contests = rules.parts().filter_map(|it| it.contest());
    let contests = contests.map(|contest| format!("{} ({})", contest.name, contest.id));
    facts
        .with("contests", contests.collect::<Vec<_>>())
        .with("sheets", describe_sheets(rules, roster))
}

/// Each sheet with its number of precincts and its contests. The canary is not counted.
pub(crate) fn describe_sheets(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let mut counts: BTreeMap<Option<&SheetId>, usize> = BTreeMap::new();
    for unit in roster.real_units() {
        let count = counts.entry(unit.sheet_id()).or_default();
        *count = count.saturating_add(1);
    }
    let precincts = |id| counted(counts.get(&id).copied().unwrap_or_default(), "precinct");
    if rules.sheets().next().is_none() {
        return vec![format!("one sheet with all contests ({})", precincts(None))];
    }
    let lines = rules.sheets().map(|(id, sheet)| {
        let contests = sheet.parts().filter_map(|it| it.contest());
        let contests: Vec<&str> = contests.map(|contest| contest.id.as_str()).collect();
        format!("{id} ({}): {}", precincts(Some(id)), contests.join(", "))
    });
    lines.collect()
}

pub(crate) fn headline(summary: &v1::Summary) -> Option<&String> {
    summary.outcome.as_ref().map(|it| &it.text)
}

//! Shows how a count's delegates fit its precincts, for the people who proofread them.

use std::collections::BTreeMap;

use caucus::{DelegateRule, Delegates, DistrictId, ElectionRules, Roster, SheetRules};

use super::table::table;

/// The precincts of each district, and their voters if all are known. The roster is that of the contest.
pub(crate) fn district_sizes<'r>(
    rules: &'r SheetRules,
    roster: &'r Roster,
) -> BTreeMap<Option<&'r DistrictId>, (u64, Option<u64>)> {
    let mut sizes = BTreeMap::new();
    for unit in roster.real_units() {
        let (precincts, voters) = sizes
            .entry(roster.district_of(rules, unit))
            .or_insert((0_u64, Some(0_u64)));
        *precincts = precincts.saturating_add(1);
        *voters = voters
            .zip(unit.size())
            .map(|(sum, it)| sum.saturating_add(it));
    }
    sizes
}

pub(crate) fn delegate_plans(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let plans = rules.parts().filter_map(|part| {
        let name = part
            .contest()
            .map_or_else(String::new, |it| format!(" for {}", it.name));
        Some(format!(
            "the delegates{name}:\n{}",
            delegate_plan(
                part.delegate_rule_of_count()?,
                part,
                &roster.part(rules, part)
            )
        ))
    });
    plans.collect()
}

/// A table of a rule's parts with their precincts, voters and delegates, and the rules that Tally cannot apply.
pub(crate) fn delegate_plan(rule: &DelegateRule, rules: &SheetRules, roster: &Roster) -> String {
    const CANNOT_APPLY: &str = "Does your party also have one of the following rules? Tally cannot apply them; see delegates.md.
  - a lower threshold, or none, if nobody or only few reach it
  - passing on the delegates of a candidate who has left the race
  - a majority in one district taking that district, or different rules for different parts
  - a spare delegate for the winner, or a fixed number for the runner-up";
    let sizes = district_sizes(rules, roster);
    let total_size = sizes.values().fold((0_u64, Some(0_u64)), |sum, it| {
        (
            sum.0.saturating_add(it.0),
            sum.1.zip(it.1).map(|(sum, it)| sum.saturating_add(it)),
        )
    });
    let row = |name: String, (precincts, voters): &(u64, Option<u64>), seats: Delegates| {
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
    format!("{table}\n{CANNOT_APPLY}")
}

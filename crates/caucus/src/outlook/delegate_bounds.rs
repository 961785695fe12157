//! Whether open precincts can change the national delegates of a count.
//!
//! Their figures are removed. Each part is then divided with no further votes, and with all of them for each line in
//! turn. The conditions for one allocation are linear in the votes, so if these extremes agree, so does every case
//! between them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::open_questions::OpenUnit;
use crate::count::Delegates;
use crate::id::{DistrictId, GroupId};
use crate::national_delegates::{Apportionment, OpenSeats, Votes};
use crate::results::Results;
use crate::roster::Roster;
use crate::rules::{DelegateRounding, DelegateRule, Rules};
use crate::sde::Sde;

pub(super) fn can_change(
    (rules, roster): (&Rules, &Roster),
    results: &Results,
    open: &[&OpenUnit<'_>],
) -> bool {
    let delegate_rule = rules.delegate_rule().filter(|_| !open.is_empty());
    let Some(mut fixed) = delegate_rule.and_then(|_| Apportionment::new(rules, results)) else {
        return false;
    };
    if open.iter().any(|unit| unit.is_unbounded()) {
        return true;
    }
    for unit in open {
        let groups = rules.groups().iter().enumerate();
        let votes = groups.map(|(index, it)| (it.id.clone(), Sde::of_number(unit.current(index))));
        fixed.remove(roster.district_of(rules, unit.unit), &votes.collect());
    }
    let max_votes = |district: Option<&DistrictId>| {
        let is_in_area = |unit| district.is_none() || roster.district_of(rules, unit) == district;
        let units = open.iter().filter(|it| is_in_area(it.unit));
        let limits = units.filter_map(|it| it.max_votes());
        limits.fold(0, u64::saturating_add)
    };
    let (rule, statewide) = (
        &fixed.rule,
        extreme_cases(&fixed.statewide, max_votes(None)),
    );
    let winners: BTreeSet<Option<&GroupId>> =
        statewide.iter().map(|votes| rule.winner(votes)).collect();
    if winners.iter().any(Option::is_some) {
        return winners.len() > 1;
    }
    let mut districts = rule.districts.iter();
    districts.any(|(id, seats)| match fixed.districts.get(id) {
        Some(votes) => {
            max_votes(Some(id)) > 0
                && outcomes_differ(rule, &extreme_cases(votes, max_votes(Some(id))), *seats)
        }
        None => outcomes_differ(rule, &statewide, *seats),
    }) || [rule.at_large, rule.party_leaders]
        .into_iter()
        .any(|seats| outcomes_differ(rule, &statewide, seats))
}

fn extreme_cases(fixed: &Votes, max_votes: u64) -> Vec<Votes> {
    let boosted = fixed.iter().map(|(group, count)| {
        let mut votes = fixed.clone();
        votes.insert(group.clone(), count.plus(&Sde::of_number(max_votes)));
        votes
    });
    boosted.chain([fixed.clone()]).collect()
}

/// The allocations must have the same base, and if the order decides the rounding, the same order.
fn outcomes_differ(rule: &DelegateRule, extreme_cases: &[Votes], seats: Delegates) -> bool {
    let outcomes = extreme_cases.iter().map(|votes| {
        let (allocation, qualified) = (rule.allocate(votes, seats), rule.qualified(votes));
        let groups = || qualified.iter().map(|(group, _)| *group);
        let base: BTreeSet<&GroupId> = groups().filter(|_| rule.threshold.is_some()).collect();
        let is_ordered = rule.rounding == DelegateRounding::UpFromTop;
        let order: Vec<&GroupId> = groups()
            .filter(|it| is_ordered && allocation.by.contains_key(it))
            .collect();
        (allocation.open == OpenSeats::None).then_some((allocation.by, base, order))
    });
    let outcomes: BTreeSet<_> = outcomes.collect();
    seats > Delegates::ZERO && (outcomes.len() > 1 || outcomes.contains(&None))
}

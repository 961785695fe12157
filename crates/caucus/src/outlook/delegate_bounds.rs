//! Whether open precincts can change the national delegates.
//!
//! What they can take from a line is removed. Each part is then divided in the extreme cases: one line has its most, one
//! its least, and all others their most or their least. The conditions for one allocation are linear in the votes, and
//! treat all lines but two alike. So if these extremes agree, so does every case between them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::open_questions::OpenUnit;
use crate::id::{DistrictId, GroupId};
use crate::national_delegates::{Apportionment, OpenSeats, Votes};
use crate::quantity::Delegates;
use crate::roster::Roster;
use crate::rules::{ContestRules, DelegateRounding, DelegateRule};
use crate::sde::Score;

pub(super) fn can_change(
    (rules, roster): (&ContestRules, &Roster),
    apportionment: Option<&Apportionment>,
    open: &[&OpenUnit<'_>],
) -> bool {
    let open: Vec<_> = open.iter().filter(|it| it.can_affect_outcome()).collect();
    let Some(mut fixed_votes) = apportionment.filter(|_| !open.is_empty()).cloned() else {
        return false;
    };
    // A satellite changes the worth of its whole pool.
    let has_no_limit = |it: &OpenUnit<'_>| it.is_unbounded() || it.unit.section().is_none();
    if open.iter().any(|it| has_no_limit(it)) {
        return true;
    }
    let worth = |unit: &OpenUnit<'_>, number| {
        let county = unit.unit.section().and_then(|id| roster.section(id));
        county.map_or_else(
            || Score::of_number(number),
            |it| it.worth_of(Delegates::of_sum(number)),
        )
    };
    let by_group = |value: &dyn Fn(usize) -> Score| -> Votes {
        let groups = rules.groups().iter().enumerate();
        groups
            .map(|(index, it)| (it.id.clone(), value(index)))
            .collect()
    };
    for unit in &open {
        let at_risk = by_group(&|index| worth(unit, unit.max_loss(index)));
        fixed_votes.remove(roster.district_of(rules, unit.unit), &at_risk);
    }
    let cases_in = |district: Option<&DistrictId>, votes: &Votes| {
        let is_in_area = |unit| district.is_none() || roster.district_of(rules, unit) == district;
        let units = open.iter().filter(|it| is_in_area(it.unit));
        let claimed_units = units.clone().filter(|it| it.max_votes() == Some(0));
        let gains = by_group(&|index| {
            let units = claimed_units.clone();
            units.map(|it| worth(it, it.max_gain(index))).sum()
        });
        let free_votes = units.map(|it| worth(it, it.max_votes().unwrap_or(0)));
        extreme_cases(votes, &gains, &free_votes.sum())
    };
    let rule = &fixed_votes.rule;
    let statewide = cases_in(None, &fixed_votes.statewide);
    let winners: BTreeSet<Option<&GroupId>> =
        statewide.iter().map(|votes| rule.winner(votes)).collect();
    if winners.iter().any(Option::is_some) {
        return winners.len() > 1;
    }
    rule.parts().into_iter().any(|(part, seats)| {
        let own_votes = fixed_votes.dividing_district(&part);
        let own_cases = own_votes.map(|(id, votes)| cases_in(Some(id), votes));
        let cases = own_cases.as_ref().unwrap_or(&statewide);
        outcomes_differ(rule, cases, seats, fixed_votes.passed_over(&part))
    })
}

// Each line can gain its entry in `gains`, and one line the `free_votes` too.
fn extreme_cases(fixed_votes: &Votes, gains: &Votes, free_votes: &Score) -> BTreeSet<Votes> {
    let gaining_groups = gains.iter().filter(|(_, it)| **it > Score::zero());
    let mut base_cases = BTreeSet::from([fixed_votes.clone()]);
    for lowest in gaining_groups.clone().map(|(id, _)| Some(id)).chain([None]) {
        let others = gaining_groups.clone().filter(|(id, _)| Some(*id) != lowest);
        base_cases.insert(others.fold(fixed_votes.clone(), |votes, (id, it)| {
            with_gain(votes, id, it)
        }));
    }
    let mut cases = base_cases.clone();
    for (id, least) in fixed_votes {
        let most_votes = least.plus(&gains.get(id).cloned().unwrap_or_default());
        for mut votes in base_cases.iter().cloned() {
            votes.insert(id.clone(), most_votes.clone());
            cases.extend([with_gain(votes.clone(), id, free_votes), votes]);
        }
    }
    cases
}

fn with_gain(mut votes: Votes, id: &GroupId, gain: &Score) -> Votes {
    votes.entry(id.clone()).and_modify(|it| *it = it.plus(gain));
    votes
}

/// The allocations must have the same base, and if the order decides the rounding, the same order.
fn outcomes_differ(
    rule: &DelegateRule,
    extreme_cases: &BTreeSet<Votes>,
    seats: Delegates,
    passed_over: &[GroupId],
) -> bool {
    let outcomes = extreme_cases.iter().map(|votes| {
        let allocation = rule.allocate(votes, seats, passed_over);
        let [mut order, leader] = rule.division_terms(votes);
        let base = order.iter().filter(|_| rule.threshold.is_some());
        let base: BTreeSet<GroupId> = base.cloned().collect();
        let is_ordered = rule.rounding == DelegateRounding::UpFromTop;
        order.retain(|it| is_ordered && allocation.by_group.contains_key(it));
        (allocation.open == OpenSeats::None).then_some((allocation.by_group, base, order, leader))
    });
    let outcomes: BTreeSet<_> = outcomes.collect();
    extreme_cases.len() > 1
        && seats > Delegates::ZERO
        && (outcomes.len() > 1 || outcomes.contains(&None))
}

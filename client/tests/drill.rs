//! Plans and scores of drills, without a node.

#![cfg(test)]

mod contests;
mod plans;
mod scores;

use caucus::{ElectionRules, Roster, Unit, Worksheet};
use drill::sheets::generate;
use drill::{Plan, Planner, Player, Workload};

fn generated_sheets(seed: u64, rules: &ElectionRules, roster: &Roster) -> Vec<(Unit, Worksheet)> {
    generate(seed, rules, roster.units().cloned().collect()).unwrap()
}

/// The plan of an hour with the usual amounts.
fn plan_of(
    seed: u64,
    rules: &ElectionRules,
    sheets: &[(Unit, Worksheet)],
    can_photograph: bool,
) -> Plan {
    let players = &[Player {
        name: "Ana".to_owned(),
        phone: "515 555 0101".to_owned(),
    }];
    let mut workload = Workload::usual(sheets.len());
    workload.photographs *= usize::from(can_photograph);
    Planner {
        rules,
        seed,
        minutes: 60,
        workload,
        players,
        can_photograph,
    }
    .plan(sheets)
    .unwrap()
}

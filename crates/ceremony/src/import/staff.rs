//! The people whom headquarters needs for a night of this size, as a list for `tally headquarters cards`.

use std::num::NonZeroU32;
use std::time::Duration;

use hotline::Plan;

/// One in this many chairs calls; the others report from their phones.
const CHAIRS_A_CALL: u32 = 5;
/// The length of a call, in which the figures are read back.
const CALL: Duration = Duration::from_mins(8);
/// All calls come within this time.
const WITHIN: Duration = Duration::from_hours(1);
/// The longest time that a caller should wait.
const PATIENCE: Duration = Duration::from_mins(15);
/// One reviewer for this many precincts, to settle contradictory reports.
const PRECINCTS_A_REVIEWER: u32 = 100;
/// Two people sign what the results page shows.
const PUBLISHERS: u32 = 2;
/// One supervisor for this many operators.
const OPERATORS_A_SUPERVISOR: u32 = 15;

/// The list. Its rows have placeholders, which people replace by names.
pub fn staff(precincts: usize) -> String {
    let precincts = u32::try_from(precincts).unwrap_or(u32::MAX);
    let plan = Plan {
        calls: precincts.div_ceil(CHAIRS_A_CALL),
        within: WITHIN,
        length: CALL,
        stations: NonZeroU32::MIN,
    };
    // Two operators read a photographed sheet, and two reviewers sign once figures are published.
    let operators = plan
        .stations_for(PATIENCE)
        .map_or(2, |stations| stations.get().max(2));
    let people = [
        ("Supervisor", operators.div_ceil(OPERATORS_A_SUPERVISOR)),
        ("Operator", operators),
        ("Reviewer", precincts.div_ceil(PRECINCTS_A_REVIEWER).max(2)),
        ("Publisher", PUBLISHERS),
        ("Mailbox", 1),
    ];
    let rows = people.into_iter().flat_map(|(name, count)| {
        let role = name.to_lowercase();
        (1..=count).map(move |number| format!("{name} {number},{role}\n"))
    });
    std::iter::once("name,role\n".to_owned())
        .chain(rows)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_night_has_more_people() {
        let small = "name,role\nSupervisor 1,supervisor\nOperator 1,operator\nOperator 2,operator\n\
                     Reviewer 1,reviewer\nReviewer 2,reviewer\nPublisher 1,publisher\nPublisher 2,publisher\nMailbox 1,mailbox\n";
        assert_eq!(staff(12), small);
        let large = staff(1_765);
        let count = |role: &str| large.lines().filter(|line| line.ends_with(role)).count();
        let people = ["supervisor", "operator", "reviewer", "publisher", "mailbox"].map(count);
        assert_eq!(people, [4, 47, 18, 2, 1]);
    }
}

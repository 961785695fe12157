//! The fewest votes that move a delegate, checked by moving them.

use std::collections::BTreeMap;

use caucus::{DelegateRounding, Delegates, GroupId, Part, PartTable, Ruling, VoteMove};

use super::contest::{Contest, DRAWN_LINES, Random, id};

/// The delegates of a part after some of the votes that divide it have moved. `None` if the line has too few.
fn delegates_after(
    contest: &Contest,
    part: &Part,
    step: &VoteMove,
) -> Option<BTreeMap<GroupId, Delegates>> {
    let rounding = contest.rules.first_contest().national_rule()?.rounding;
    let mut moved = contest.clone();
    let mut left = step.votes;
    for precinct in &mut moved.precincts {
        let is_outside = matches!(part, Part::District(it) if it.as_str() != precinct.district);
        if is_outside && rounding != DelegateRounding::MostVotes {
            continue;
        }
        let count = left.min(precinct.votes[&step.from]);
        *precinct.votes.get_mut(&step.from).unwrap() -= count;
        *precinct.votes.get_mut(&step.to).unwrap() += count;
        left -= count;
    }
    (left == 0).then(|| {
        let parts = BTreeMap::from_iter(moved.counted_delegates().parts);
        parts[part].by_group.clone()
    })
}

/// The named move changes the part's delegates, and no smaller one between any two lines does.
fn check(contest: &Contest, table: &PartTable) {
    let current = &table.allocation.by_group;
    if let Some(closest) = &table.closest_move {
        let after = delegates_after(contest, &table.part, closest).unwrap();
        assert_ne!(&after, current, "{closest:?} in {contest:?}");
    }
    let limit = table.closest_move.as_ref().map_or(u64::MAX, |it| it.votes);
    for (from, _) in DRAWN_LINES {
        for (to, _) in DRAWN_LINES.into_iter().filter(|(to, _)| *to != from) {
            for votes in 1..limit {
                let step = VoteMove {
                    votes,
                    from: id(from),
                    to: id(to),
                };
                let Some(after) = delegates_after(contest, &table.part, &step) else {
                    break;
                };
                assert_eq!(&after, current, "{step:?} in {contest:?}");
            }
        }
    }
}

#[test]
fn closest_move_moves_a_delegate_and_fewer_votes_move_none() {
    let mut random = Random(128);
    let mut larger_moves = 0;
    let mut rulings = 0;
    for (number, rounding) in (0..120).zip(DelegateRounding::ALL.into_iter().cycle()) {
        let mut contest = Contest::drawn(&mut random, rounding);
        let question = contest.ranking().party_questions().into_iter().next();
        if let Some(question) = question.filter(|_| number % 3 == 0) {
            let winner = question.among.last().cloned().unwrap_or_else(|| id("oak"));
            contest.decisions.rulings.push(Ruling {
                part: question.part,
                among: question.among,
                shares: [(winner, question.count)].into(),
            });
            rulings += 1;
        }
        for table in contest.ranking().delegate_table() {
            check(&contest, &table);
            larger_moves += usize::from(table.closest_move.is_some_and(|it| it.votes > 1));
        }
    }
    // A move of one vote has no smaller one to try.
    assert!(
        larger_moves > 100 && rulings > 0,
        "{larger_moves} {rulings}"
    );
}

#[test]
#[ignore = "needs the shared data"]
fn delegate_table_gives_minnesota_46_and_31_with_148_votes_to_move_one() {
    let ranking = Contest::minnesota().ranking();
    let delegates = ranking.delegates().unwrap();
    let seats = ["sanders", "clinton"].map(|it| delegates.seats_of(&id(it)).get());
    assert_eq!(seats, [46, 31]);

    let tables = ranking.delegate_table();
    let at_large = tables.iter().find(|it| it.part == Part::AtLarge).unwrap();
    let quotas = at_large.lines.iter().filter_map(|it| it.quota.as_deref());
    assert_eq!(quotas.collect::<Vec<_>>(), ["10.488", "6.512"]);
    assert_eq!(
        caucus::with_full_stops(&at_large.notes),
        "A candidate needs at least 15% of 206,078 votes, which is 30,912. \
         A quota is a candidate's total × 17 ÷ 204,610, the sum of those who share the delegates. \
         148 votes going from clinton to sanders would move a delegate."
    );
    let moves = tables.iter().filter_map(|it| it.closest_move.as_ref());
    assert_eq!(
        moves.map(|it| it.votes).collect::<Vec<_>>(),
        [662, 313, 728, 1791, 2447, 1505, 779, 1424, 148, 6768]
    );
}

//! A sheet that cannot be right holds back only the delegates that it could move.

use caucus::{DelegateRounding, ElectionRules, with_full_stops};

use super::TEN_AT_LARGE;
use super::contest::{Contest, DRAWN_LINES, Random, democratic_rule, id};

/// Only the extremes are tried, so this is no theorem: see `Apportionment::delegates_between`. Another seed may find an
/// exception.
#[test]
fn of_contest_lets_only_delegates_stand_that_the_true_figure_gives_too() {
    let mut random = Random(128);
    let mut partly_standing = 0;
    for rounding in DelegateRounding::ALL.into_iter().cycle().take(400) {
        let mut contest = Contest::drawn(&mut random, rounding);
        let true_delegates = contest.counted_delegates();
        let (group, _) = DRAWN_LINES[usize::try_from(random.below(5)).unwrap()];
        contest.precincts[0].mistype(group, random.below(30));
        let ranking = contest.ranking();
        let delegates = ranking.delegates().unwrap();
        for (standing, truth) in delegates.allocations().zip(true_delegates.allocations()) {
            for (group, seats) in &standing.by_group {
                assert!(*seats <= truth.seats_of(group), "{group} in {contest:?}");
            }
            if standing.in_doubt.get() > 0 {
                let mut winners = truth.by_group.keys();
                assert!(winners.all(|it| standing.can_rise(it)), "{contest:?}");
            }
            let given: u64 = standing.by_group.values().map(|it| it.get()).sum();
            let others = standing.open_seats().get() + standing.in_doubt.get();
            assert_eq!(given + others, standing.seats.get(), "{contest:?}");
        }
        let is_local = delegates.given_seats().get() > 0 && delegates.seats_in_doubt().get() > 0;
        partly_standing += usize::from(is_local);
    }
    assert!(partly_standing > 100, "{partly_standing}");
}

/// With the true 40, fir has 25 of 150 votes and one delegate. As typed, and if ash alone had votes there, it has two.
#[test]
fn of_contest_holds_back_what_a_figure_that_is_too_low_takes_from_a_third_line() {
    let rule = democratic_rule(&[], 10, 0).to_string();
    let mut contest = Contest::new(&rule, &["ash 45 elm 30 fir 25", "ash 40 elm 10 fir 0"]);
    assert_eq!(
        contest.delegates_text(),
        "at-large: ash 5 elm 2 fir 1 open 2"
    );
    contest.precincts[1].mistype("ash", 20);
    assert_eq!(
        contest.delegates_text(),
        "at-large: ash 3 elm 2 fir 1 checked 4"
    );
    let ranking = contest.ranking();
    assert!(ranking.is_in_doubt());
    assert_eq!(ranking.party_questions(), []);
    assert_eq!(ranking.delegate_table()[0].closest_move, None);
}

#[test]
fn of_contest_below_level_5_keeps_delegates_that_are_the_same_without_the_sheet() {
    let mut contest = Contest::new(TEN_AT_LARGE, &["ash 50 elm 50", "ash 10 elm 20"]);
    contest.precincts[1].mistype("ash", 20);
    let rules = contest.rules.to_string();
    for (level, expected) in [
        ("level 5\n", "at-large: ash 4 elm 4 checked 2"),
        ("level 4\n", "at-large: ash 5 elm 5"),
        ("", "at-large: ash 5 elm 5"),
    ] {
        contest.rules = ElectionRules::parse(&rules.replace("level 5\n", level)).unwrap();
        assert_eq!(contest.delegates_text(), expected, "{level}");
    }
}

#[test]
fn of_contest_below_level_5_holds_back_all_delegates_if_the_sheet_moves_one() {
    let mut contest = Contest::new(TEN_AT_LARGE, &["ash 70 elm 30", "ash 0 elm 20"]);
    contest.precincts[1].mistype("elm", 21);
    let rules = contest.rules.to_string().replace("level 5", "level 4");
    contest.rules = ElectionRules::parse(&rules).unwrap();
    let ranking = contest.ranking();
    assert_eq!(ranking.delegates(), None);
    assert_eq!(
        with_full_stops(ranking.national_sentences(false)),
        "No delegates yet: 1 precinct is being checked."
    );
    assert!(!ranking.leaves_nothing_open());
    let table = &ranking.held_back_table()[0];
    assert_eq!(table.lines[0].votes, "70");
    assert_eq!(table.allocation.in_doubt, table.allocation.seats);
}

#[test]
fn count_in_words_is_plain_for_a_candidate_who_cannot_reach_the_threshold() {
    let rule = democratic_rule(&[], 10, 0).to_string();
    let mut contest = Contest::new(&rule, &["ash 70 elm 30 fir 2", "ash 0 elm 20 fir 0"]);
    contest.precincts[1].mistype("elm", 21);
    let ranking = contest.ranking();
    let delegates = ranking.delegates().unwrap();
    let counts = ["ash", "elm", "fir"].map(|it| delegates.count_in_words(&id(it)));
    assert_eq!(counts, ["6+", "3+", "0"]);
}

#[test]
#[ignore = "needs the shared data"]
fn of_contest_holds_back_2_of_minnesotas_77_and_names_another_move() {
    let mut contest = Contest::minnesota();
    let position = |name: &str| contest.precincts.iter().position(|it| it.name == name);
    let [mistyped, disputed] = ["SD 52", "SD 60"].map(|name| position(name).unwrap());
    assert_eq!(contest.precincts[mistyped].votes[&id("sanders")], 1562);
    contest.precincts[mistyped].mistype("sanders", 2562);
    let before = contest.ranking();
    assert_eq!(
        with_full_stops(before.national_sentences(true)),
        "Delegates: sanders 46+, clinton 29+. 75 delegates stand, and 2 are being checked."
    );

    // One moves in district 5, and one at large.
    let votes = &mut contest.precincts[disputed].votes;
    *votes.get_mut(&id("sanders")).unwrap() -= 3000;
    *votes.get_mut(&id("clinton")).unwrap() += 3000;
    let moves = contest.ranking().delegate_moves(&before).unwrap();
    assert_eq!(
        moves.to_string(),
        "2 delegates move from sanders to clinton"
    );
}

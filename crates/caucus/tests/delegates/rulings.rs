//! The party's rulings on ties and open delegates.

use caucus::{Part, Ruling, VoteMove, with_full_stops};

use super::contest::{Contest, id};
use super::{TEN_AT_LARGE, parse_counts};

/// The quotas are 5.5 and 4.5.
const TIED_VOTES: &str = "ash 55 elm 45";

fn ruling(part: &str, among: &str, shares: &str) -> Ruling {
    Ruling {
        part: Part::parse(part).unwrap(),
        among: among.split_whitespace().map(id).collect(),
        shares: parse_counts(shares),
    }
}

#[test]
fn ruling_settles_the_question_that_it_repeats() {
    let threshold = TEN_AT_LARGE.replace('|', "|delegates qualify at-least 40/100|");
    let most_votes = TEN_AT_LARGE.replace("largest-fraction", "most-votes");
    for (lines, votes, ruling, start) in [
        (
            TEN_AT_LARGE,
            TIED_VOTES,
            ruling("at-large", "ash elm", "elm 1"),
            "Delegates: ash 5, elm 5. The party's ruling gives 1 delegate to elm. ash has",
        ),
        (
            most_votes.as_str(),
            "ash 50 elm 50",
            ruling("at-large", "ash elm", "elm 10"),
            "Delegates: elm takes all 10, with 50.0% of the votes. \
             The party's ruling gives 10 delegates to elm. ash and elm have the same number of votes.",
        ),
        (
            threshold.as_str(),
            "ash 36 elm 34 fir 30",
            ruling("at-large", "", "ash 6 fir 4"),
            "Delegates: ash 6, fir 4. The party's ruling gives 6 delegates to ash. \
             The party's ruling gives 4 delegates to fir. ash has",
        ),
        (
            TEN_AT_LARGE,
            "ash 60 elm 20 write-ins 20",
            ruling("at-large", "write-ins", "elm 2"),
            "Delegates: ash 6, elm 4. The party's ruling gives 2 delegates to elm. ash has",
        ),
        (
            "seats 2",
            "ash 9 elm 5 fir 5",
            ruling("seats", "elm fir", "fir 1"),
            "Elected: ash and fir. The party has broken the tie for fir.",
        ),
        (
            "seats 2",
            "ash 5 elm 5 fir 5",
            ruling("seats", "ash elm fir", "elm 1 fir 1"),
            "Elected: elm and fir. The party has broken the tie for elm and fir.",
        ),
    ] {
        let mut contest = Contest::new(lines, &[votes]);
        assert_eq!(ruling.check(contest.rules.first_contest()), Ok(()));
        let before = contest.ranking();
        assert_eq!(before.party_questions(), [ruling.question()], "{votes}");
        assert!(!before.leaves_nothing_open(), "{votes}");

        contest.decisions.rulings.push(ruling);
        let after = contest.ranking();
        let words = with_full_stops(after.final_sentences());
        assert!(words.starts_with(start), "{words}");
        assert_eq!(after.party_questions(), [], "{votes}");
        assert!(after.leaves_nothing_open(), "{votes}");
    }
}

#[test]
fn party_questions_is_empty_without_a_vote() {
    let contest = Contest::new(TEN_AT_LARGE, &["ash 0 elm 0"]);
    assert_eq!(contest.ranking().party_questions(), []);
}

#[test]
fn can_rise_is_true_only_for_those_who_are_tied() {
    let contest = Contest::new(TEN_AT_LARGE, &["ash 45 elm 35 fir 20"]);
    let tables = contest.ranking().delegate_table();
    let can_rise = ["ash", "elm", "fir"].map(|it| tables[0].allocation.can_rise(&id(it)));
    assert_eq!(can_rise, [true, true, false]);
}

#[test]
fn headline_names_the_ruling_on_a_tie() {
    let mut contest = Contest::new("seats 2", &["ash 9 elm 5 fir 5"]);
    let ruling = ruling("seats", "elm fir", "fir 1");
    contest.decisions.rulings.push(ruling);
    let text = contest.ranking().headline_text();
    assert!(text.ends_with("has broken the tie for fir."), "{text}");
}

#[test]
fn ruling_for_another_question_has_no_effect() {
    let mut contest = Contest::new(TEN_AT_LARGE, &["ash 55 elm 45 fir 0"]);
    let before = contest.ranking();
    for other in [
        ruling("leaders", "ash elm", "elm 1"),
        ruling("seats", "ash elm", "elm 1"),
        ruling("at-large", "ash elm fir", "elm 1"),
        ruling("at-large", "", "elm 1"),
        ruling("at-large", "ash", "elm 5"),
        ruling("at-large", "ash elm", "elm 2"),
    ] {
        contest.decisions.rulings.push(other);
        let after = contest.ranking();
        assert_eq!(after.delegates(), before.delegates());
        assert_eq!(after.winners(), before.winners());
    }
}

#[test]
fn first_ruling_for_a_question_counts() {
    let mut contest = Contest::new(TEN_AT_LARGE, &[TIED_VOTES]);
    let rulings = ["ash 2", "elm 1", "ash 1"].map(|it| ruling("at-large", "ash elm", it));
    contest.decisions.rulings.extend(rulings);
    assert_eq!(contest.delegates_text(), "at-large: ash 5 elm 5");

    let mut contest = Contest::new("seats 2", &["ash 9 elm 5 fir 5"]);
    let rulings = ["elm 1 fir 1", "fir 1", "elm 1"].map(|it| ruling("seats", "elm fir", it));
    contest.decisions.rulings.extend(rulings);
    let elected = contest.ranking().winners().elected;
    assert_eq!(Vec::from_iter(elected), ["ash", "fir"].map(id));
}

/// One more vote for the winner of the tie would give her the delegate that she already has.
#[test]
fn closest_move_after_a_ruling_goes_to_the_loser_of_the_tie() {
    for (winner, loser) in [("ash", "elm"), ("elm", "ash")] {
        let mut contest = Contest::new(TEN_AT_LARGE, &[TIED_VOTES]);
        let ruling = ruling("at-large", "ash elm", &format!("{winner} 1"));
        contest.decisions.rulings.push(ruling);
        let expected = VoteMove {
            votes: 1,
            from: id(winner),
            to: id(loser),
        };
        let tables = contest.ranking().delegate_table();
        assert_eq!(tables[0].closest_move, Some(expected));
    }
}

#[test]
fn check_refuses_a_ruling_that_no_figures_could_need() {
    let contest = Contest::new(TEN_AT_LARGE, &["abstain 1 ash 1 elm 1 fir 1"]);
    for (part, among, shares, why) in [
        ("at-large", "", "oak 1", "no candidate `oak`"),
        ("at-large", "", "abstain 1", "no candidate `abstain`"),
        ("at-large", "ash elm", "fir 1", "those who are tied"),
        ("district 1", "", "ash 1", "no delegates `district 1`"),
        ("seats", "ash", "ash 1", "breaks a tie"),
        ("seats", "ash elm", "ash 2", "one seat"),
    ] {
        let checked = ruling(part, among, shares).check(contest.rules.first_contest());
        assert!(checked.unwrap_err().contains(why), "{why}");
    }
}

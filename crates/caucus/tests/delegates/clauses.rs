//! The Democratic rule's lower threshold, and its clause on withdrawals.

use caucus::with_full_stops;

use super::contest::{Contest, democratic_rule, id};

const LOWERED: &str = "delegates otherwise half-of-leader\n";
const PASSED_ON: &str = "delegates withdrawn passed-on\n";

#[test]
fn democratic_rule_has_one_text_and_needs_both_clauses() {
    let rule = democratic_rule(&[6], 10, 3);
    let text = rule.to_string();
    assert_eq!(
        text,
        format!(
            "delegates district 1 6\ndelegates at-large 10\ndelegates leaders 3\n\
             delegates qualify at-least 15/100\n{LOWERED}{PASSED_ON}delegates rounding largest-fraction\n"
        )
    );
    let read = |text: &str| {
        let contest = Contest::new(text, &["ash 1 elm 1"]);
        contest.rules.first_contest().national_rule().unwrap()
    };
    assert_eq!(read(&text), rule);
    assert!(rule.is_democratic());
    for clause in [LOWERED, PASSED_ON] {
        assert!(!read(&text.replace(clause, "")).is_democratic(), "{clause}");
    }
}

#[test]
fn lowered_threshold_is_half_of_the_leaders_votes_if_nobody_has_15_percent() {
    let rule = democratic_rule(&[], 10, 0).to_string();
    let exactly_half = "a 14 b 14 c 13 d 13 e 13 f 13 g 13 h 7";
    for (rule, votes, expected) in [
        // The quotas are 1.4, 1.3 and 0.7.
        (&rule, exactly_half, "a 2 b 2 c 1 d 1 e 1 f 1 g 1 h 1"),
        // Of 94 votes, they are 1.489 and 1.383.
        (
            &rule,
            "a 14 b 14 c 14 d 13 e 13 f 13 g 13 h 6",
            "a 2 b 2 c 2 d 1 e 1 f 1 g 1",
        ),
        (&rule, "a 15 b 14 c 13 d 13 e 13 f 13 g 12 h 7", "a 10"),
        (&rule.replace(LOWERED, ""), exactly_half, "open 10"),
    ] {
        let delegates = Contest::new(rule, &[votes]).delegates_text();
        assert_eq!(delegates, format!("at-large: {expected}"), "{votes}");
    }
    let tables = Contest::new(&rule, &[exactly_half])
        .ranking()
        .delegate_table();
    assert_eq!(
        tables[0].notes[0].to_string(),
        "Nobody has at least 15%, so a candidate needs half of the leader's 14 votes, which is 7"
    );
}

#[test]
fn withdrawal_passes_on_delegates_at_large_and_for_leaders_but_not_in_districts() {
    let rule = democratic_rule(&[6], 10, 3).to_string();
    for (rule, votes, expected) in [
        // Of 80 votes, the quotas are 6.25 and 3.75 at large, and 1.875 and 1.125 for party leaders.
        (
            &rule,
            "ash 50 elm 30 fir 20",
            "district 1: ash 3 elm 2 fir 1; at-large: ash 6 elm 4; leaders: ash 2 elm 1",
        ),
        (
            &rule.replace(PASSED_ON, ""),
            "ash 50 elm 30 fir 20",
            "district 1: ash 3 elm 2 fir 1; at-large: ash 5 elm 3 fir 2; leaders: ash 1 elm 1 fir 1",
        ),
        // Her votes still count for the threshold, so elm has 14%.
        (
            &rule,
            "ash 50 elm 14 fir 36",
            "district 1: ash 3 fir 3; at-large: ash 10; leaders: ash 3",
        ),
    ] {
        let mut contest = Contest::new(rule, &[votes]);
        contest.decisions.withdrawn.push(id("fir"));
        assert_eq!(contest.delegates_text(), expected, "{votes}");
    }
}

#[test]
fn withdrawal_of_all_who_qualify_leaves_the_delegates_to_the_party() {
    let rule = democratic_rule(&[6], 10, 3).to_string();
    let mut contest = Contest::new(&rule, &["ash 90 elm 10"]);
    contest.decisions.withdrawn.push(id("ash"));
    assert_eq!(
        contest.delegates_text(),
        "district 1: ash 6; at-large: open 10; leaders: open 3"
    );
    let ranking = contest.ranking();
    assert_eq!(
        with_full_stops(ranking.national_sentences(true)),
        "Delegates: ash (withdrawn) 6. 13 delegates are open: all who qualify have withdrawn."
    );
    assert_eq!(ranking.party_questions().len(), 2);
}

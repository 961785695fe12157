//! The outlook against every valid sheet of the open precincts, and the words for each kind of outcome.

use std::collections::BTreeSet;

use caucus::{
    Basis, ContestRules, Decision, ElectionRules, GroupId, OpenReason, PartyDecisions, Ranking,
    Results, Roster, SheetRules, Standing, UnitInput, Winners, Worksheet, outlook, with_full_stops,
};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

const FORM: &str = "precinct-tally/rules/v1\ntitle Poll\nroom ballots Ballots\nroom rejected Blank\n\
    column votes Votes\nresult votes\n";

/// Methods with their lines.
const KINDS: [(&str, &str); 14] = [
    ("line fir several\n", "ash elm fir write-ins"),
    (
        "seats 2\nline fir never\nline oak several\n",
        "ash elm fir oak write-ins",
    ),
    ("", "ash elm fir write-ins"),
    ("", "ash write-ins"),
    ("seats 2\n", "ash elm fir oak write-ins"),
    ("seats 2\nmarks 1\n", "ash elm fir write-ins"),
    (
        "seats 2\nneeds more-than 1/2 of ballots - rejected\n",
        "ash elm fir write-ins",
    ),
    ("needs at-least 2/3 of votes\n", "no yes"),
    ("needs more-than 1/2 of ballots\n", "abstain no yes"),
    ("needs more-than 1/2 of votes\n", "ash elm fir write-ins"),
    ("seats 2\n", "ash elm write-ins"),
    ("seats 2\n", "ash write-ins"),
    ("needs more-than 2/3 of votes\n", "abstain no yes"),
    (
        "seats 3\nmarks 2\nneeds at-least 2/5 of ballots - rejected\n",
        "ash elm fir oak write-ins",
    ),
];

/// Ballots, blank ballots, and the votes of each line.
type Numbers = Vec<u64>;

fn rules(method: &str, lines: &str) -> ElectionRules {
    let groups: Vec<String> = lines
        .split(' ')
        .map(|id| format!("group {id} {id}\n"))
        .collect();
    ElectionRules::parse(&format!("{FORM}{method}{}", groups.concat())).unwrap()
}

/// A large precinct, and two small ones with so many voters.
fn roster([one, two]: [u64; 2]) -> Roster {
    let units =
        format!("unit a precinct c 9999 A\nunit b precinct c {one} B\nunit c precinct c {two} C\n");
    Roster::parse(&format!(
        "precinct-tally/roster/v1\ncounty c - - - C\n{units}"
    ))
    .unwrap()
}

fn sheet(rules: &SheetRules, numbers: &[u64]) -> Worksheet {
    Worksheet::new(rules.cells().zip(numbers.iter().copied()), Vec::new())
}

fn ranking(rules: &ContestRules, numbers: &[u64], withdrawn: &[GroupId]) -> Ranking {
    let roster = roster([1, 1]);
    let sheet = sheet(rules, numbers);
    let sheets = roster
        .units()
        .take(1)
        .map(|it| (it, &sheet, Standing::ReportedOnce));
    let results = Results::of(Basis::Reported, rules, &roster, sheets).unwrap();
    Ranking::of(rules, &results.statewide, withdrawn)
}

fn add_numbers(one: &[u64], other: &[u64]) -> Numbers {
    one.iter()
        .zip(other)
        .map(|(one, other)| one + other)
        .collect()
}

/// Every way to fill in one ballot. Only write-ins can get two marks.
fn ballots(rules: &ContestRules) -> Vec<Numbers> {
    let lines = rules.groups().len();
    let ballot = |marked: &[usize]| {
        let votes = (0..lines).map(|line| marked.iter().filter(|it| **it == line).map(|_| 1).sum());
        [1, u64::from(marked.is_empty())]
            .into_iter()
            .chain(votes)
            .collect()
    };
    let mut all = vec![ballot(&[])];
    for first in 0..lines {
        all.push(ballot(&[first]));
        let second_marks = first + usize::from(!rules.groups()[first].id.is_write_ins())..lines;
        all.extend(
            second_marks
                .filter(|_| rules.method().marks_per_ballot() > 1)
                .map(|second| ballot(&[first, second])),
        );
    }
    all
}

/// The sums that at most so many more ballots can give.
fn completions(rules: &ContestRules, fixed: Numbers, voters: u64) -> BTreeSet<Numbers> {
    (0..voters).fold(BTreeSet::from([fixed]), |sums, _| {
        let more = ballots(rules)
            .into_iter()
            .flat_map(|ballot| sums.iter().map(move |it| add_numbers(it, &ballot)));
        more.chain(sums.iter().cloned()).collect()
    })
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(93), ..super::config_with_cases(6000) })]

    /// B is missing or under review, and so is C unless it is left out. B may be listed with 0 voters.
    #[test]
    fn outlook_is_never_too_sure(
        kind in 0..KINDS.len(),
        weights in prop::collection::vec(0..4_u64, 17),
        review_ballots in prop::collection::vec(0..17_usize, 0..=2),
        voters in [0..3_u64, 0..2],
    ) {
        let rules = rules(KINDS[kind].0, KINDS[kind].1);
        let ballots = ballots(rules.first_contest());
        let roster = roster(voters);
        let zero = vec![0; ballots[0].len()];
        let cast = ballots.iter().zip(&weights).flat_map(|(it, weight)| (0..weight.pow(3) / 3).map(move |_| it));
        let certain_sums = cast.fold(zero.clone(), |sum, it| add_numbers(&sum, it));
        let review_ballots: Vec<_> = review_ballots.iter().take(usize::try_from(voters[0]).unwrap()).collect();
        let open = review_ballots.iter().fold(zero, |sum, at| add_numbers(&sum, &ballots[**at % ballots.len()]));
        let sheets = [Some(sheet(&rules, &certain_sums)), review_ballots.first().map(|_| sheet(&rules, &open)), None];
        let units = roster.units().zip(&sheets).zip([None, Some(OpenReason::UnderReview), None]);
        let units = units.take(if voters[1] == 0 { 2 } else { 3 }).map(|((unit, sheet), open)| UnitInput {
            unit,
            worksheet: sheet.as_ref(),
            open_reason: open,
        });
        let outlook = outlook(rules.first_contest(), &roster, units, &std::collections::BTreeMap::new(), &PartyDecisions::default()).unwrap().remove(0);
        let outcomes = completions(rules.first_contest(), certain_sums.clone(), voters[0] + voters[1]).into_iter();
        let now = ranking(rules.first_contest(), &add_numbers(&certain_sums, &open), &[]).winners();
        let can_change = voters[0] == 0 || outcomes.into_iter().any(|it| ranking(rules.first_contest(), &it, &[]).winners() != now);
        prop_assert!(outlook.can_change || !can_change, "{certain_sums:?} {open:?}");
        prop_assert!(outlook.outcome_decision() != Decision::Decided || !can_change);
        prop_assert!(!outlook.questions.is_empty() || !can_change);
        // With one seat and no threshold it is not too careful either, unless write-ins are ahead.
        if rules.first_contest().method().is_plurality() && !now.write_ins_could_win {
            prop_assert_eq!(outlook.can_change, can_change);
        }
    }

    /// An elected candidate keeps her seat, however the write-ins are divided among three people.
    #[test]
    fn no_division_of_write_ins_unseats_the_elected(votes in [0..9_u64, 0..9, 0..9], write_ins in [0..9_u64, 0..9, 0..9], seats in 1..4_usize) {
        let method = if seats > 1 { format!("seats {seats}\n") } else { String::new() };
        let rules = rules(&method, "ash elm fir write-ins");
        let numbers = [&[99, 0], &votes[..], &[write_ins.iter().sum()]].concat();
        let Winners { elected, .. } = ranking(rules.first_contest(), &numbers, &[]).winners();
        for (group, own) in rules.groups().iter().zip(votes).filter(|(it, _)| elected.contains(&it.id)) {
            let at_or_above = votes.iter().chain(&write_ins).filter(|it| **it >= own).count();
            prop_assert!(own > 0 && at_or_above <= seats, "{group:?}");
        }
    }
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn final_words_elect_nobody_where_the_party_must_settle() {
    let race = "ash elm fir write-ins";
    let question = "no yes";
    let majority = "needs more-than 1/2 of votes\n";
    let two_thirds = "needs at-least 2/3 of votes\n";
    for (method, lines, votes, withdrawn, words) in [
        (
            "line fir several\n",
            race,
            &[9, 5, 4, 4][..],
            "",
            "ash wins. ash has the most votes, 4 more than elm.",
        ),
        (
            "line fir several\n",
            race,
            &[9, 5, 5, 4],
            "",
            "Nobody is elected. The people under “fir” and “write-ins” have 9 votes, and could take a seat from ash. The party must count them by name.",
        ),
        (
            "line fir never\n",
            race,
            &[9, 5, 30, 0],
            "",
            "ash wins. “fir” has more votes than any candidate, but cannot win.",
        ),
        (
            "line fir never\n",
            race,
            &[0, 0, 30, 0],
            "",
            "Nobody is elected. No other candidate has a vote. The party must settle how to fill the open seat.",
        ),
        (
            "",
            race,
            &[9, 5, 0, 8][..],
            "",
            "ash wins. ash has the most votes, 4 more than elm.",
        ),
        (
            "",
            race,
            &[9, 5, 0, 9],
            "",
            "Nobody is elected. Write-ins have 9 votes, and could take a seat from ash. The party must count them by name.",
        ),
        (
            "",
            race,
            &[9, 9, 0, 0],
            "",
            "Nobody is elected. ash and elm are tied. The party must break the tie.",
        ),
        (
            "",
            race,
            &[9, 5, 0, 0],
            "ash",
            "Nobody is elected. ash (withdrawn) would be elected. The party must settle who is elected instead.",
        ),
        ("", race, &[0, 0, 0, 0], "", "No votes were reported."),
        (
            "seats 2\n",
            race,
            &[9, 9, 5, 0],
            "",
            "Elected: ash and elm. elm won the last seat by 4 votes over fir.",
        ),
        (
            "seats 2\n",
            race,
            &[70, 40, 30, 60],
            "",
            "Elected: ash. 1 of 2 seats is not filled. Write-ins have 60 votes, and could take a seat from elm. The party must count them by name.",
        ),
        (
            "seats 2\n",
            "ash write-ins",
            &[80, 0],
            "",
            "Elected: ash. 1 of 2 seats is not filled. No other candidate has a vote. The party must settle how to fill the open seat.",
        ),
        (
            majority,
            race,
            &[40, 40, 20, 0],
            "",
            "Nobody is elected. ash has 40 of 100 votes (40.0%). A winner needed more than half, which is 51. The party must settle how to fill the open seat.",
        ),
        (
            majority,
            question,
            &[5000, 5001],
            "",
            "Passed. 5,001 of 10,001 votes were “yes” (50.005%). It needed more than half, which is 5,001.",
        ),
        (
            two_thirds,
            question,
            &[667, 1333],
            "",
            "Failed. 1,333 of 2,000 votes were “yes” (66.65%). It needed at least two thirds, which is 1,334.",
        ),
        (
            "",
            question,
            &[5, 7],
            "",
            "Most votes: “yes”. “yes” has the most votes, 2 more than “no”.",
        ),
        (
            "partial\n",
            race,
            &[9, 5, 0, 0],
            "",
            "Most votes in this count: ash. ash has the most votes, 4 more than elm. This count does not decide the contest.",
        ),
        (
            "needs at-least 2/3 of votes\npartial\n",
            question,
            &[1, 9],
            "",
            "Most votes in this count: “yes”. “yes” has the most votes, 8 more than “no”. This count does not decide the contest.",
        ),
    ] {
        let rules = rules(method, lines);
        let withdrawn = Vec::from_iter(GroupId::parse(withdrawn).ok());
        assert!(rules.to_string().contains(method));
        let ranking = ranking(
            rules.first_contest(),
            &[&[9999, 0], votes].concat(),
            &withdrawn,
        );
        assert_eq!(with_full_stops(ranking.final_sentences()), words);
    }
}

#[test]
fn words_before_a_certification_name_a_partial_count_and_a_seat_that_a_correction_opens() {
    let race = "ash elm yew";
    let votes = &[9999, 0, 9, 5, 3];
    let partial = rules("seats 2\npartial\n", race);
    assert_eq!(
        with_full_stops(ranking(partial.first_contest(), votes, &[]).interim_sentences()),
        "Most votes in this count: ash and elm. This count does not decide the contest."
    );
    let whole = rules("seats 2\n", race);
    let withdrawn = [GroupId::parse("elm").unwrap()];
    let certified = ranking(whole.first_contest(), votes, &[]);
    let corrected = ranking(whole.first_contest(), votes, &withdrawn);
    let words = with_full_stops(corrected.correction_sentences(&certified, &[]));
    assert!(
        words.ends_with("The party must settle who is elected instead."),
        "{words}"
    );
}

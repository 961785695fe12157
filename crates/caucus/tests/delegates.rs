//! National delegates from a plain vote: real nights, the rule file, the words and the outlook.

mod clauses;
mod closest_move;
mod contest;
mod doubt;
mod rulings;

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Basis, Cell, ColumnId, ContestRules, DelegateRounding, DelegateRule, DistrictId, ElectionRules,
    GroupId, NationalDelegates, PartyDecisions, Ranking, Results, Roster, SheetRules, Standing,
    Totals, UnitInput, Worksheet, allocate_national, lead_and_delegates_can_change, unit_sdes,
    with_full_stops,
};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

const FORM: &str = "precinct-tally/rules/v1\ntitle Vote\ncolumn votes Votes\nresult votes\n";

/// `lines` are separated by `|`.
fn parse(lines: &str, groups: &str) -> Result<ElectionRules, String> {
    let groups: BTreeSet<&str> = groups.split(' ').collect();
    let groups: Vec<String> = groups
        .iter()
        .map(|id| format!("group {id} {id}\n"))
        .collect();
    let text = format!("{FORM}{}\n{}", lines.replace('|', "\n"), groups.concat());
    let rules = ElectionRules::parse(&text).map_err(|it| it.to_string())?;
    assert_eq!(rules.to_string(), text);
    Ok(rules)
}

/// One precinct for each district and number of voters.
fn roster(precincts: &[(&str, u64)]) -> Roster {
    let all = || (1..).zip(precincts);
    let counties = all().map(|(at, (district, _))| format!("county c{at} - - {district} C\n"));
    let units = all().map(|(at, (_, size))| format!("unit u{at} precinct c{at} {size} U{at}\n"));
    let lines: String = counties.chain(units).collect();
    Roster::parse(&format!("precinct-tally/roster/v1\n{lines}")).unwrap()
}

fn parse_counts(text: &str) -> BTreeMap<GroupId, u64> {
    let words: Vec<&str> = text.split_whitespace().collect();
    words
        .chunks(2)
        .map(|it| (GroupId::parse(it[0]).unwrap(), it[1].parse().unwrap()))
        .collect()
}

fn sheet(votes: impl IntoIterator<Item = (GroupId, u64)>) -> Worksheet {
    let column = ColumnId::parse("votes").unwrap();
    Worksheet::new(
        votes
            .into_iter()
            .map(|(id, number)| (Cell::of(column, &id), number)),
        Vec::new(),
    )
}

fn results(rules: &SheetRules, roster: &Roster, sheets: &[Worksheet]) -> Results {
    let sheets = roster
        .units()
        .zip(sheets)
        .map(|(unit, it)| (unit, it, Standing::ReportedOnce));
    Results::of(Basis::Reported, rules, roster, sheets).unwrap()
}

fn delegates_without_decisions(rules: &ElectionRules, results: &Results) -> NationalDelegates {
    allocate_national(rules.first_contest(), results, &PartyDecisions::default()).unwrap()
}

fn withdrawals(withdrawn: &[GroupId]) -> PartyDecisions {
    PartyDecisions {
        withdrawn: withdrawn.to_vec(),
        rulings: Vec::new(),
    }
}

#[test]
fn national_gives_the_published_delegates_and_breaks_no_tie() {
    let cases: Vec<&str> = include_str!("delegates.txt")
        .split("\n\n")
        .skip(1)
        .collect();
    assert_eq!(cases.len(), 14);
    for case in cases {
        let lines_after =
            |word: &'static str| case.lines().filter_map(move |it| it.strip_prefix(word));
        let areas: Vec<(&str, &str)> = lines_after("votes ")
            .map(|it| it.split_once(' ').unwrap())
            .collect();
        let (_, first_area_votes) = areas[0];
        let groups: Vec<&str> = first_area_votes.split(' ').step_by(2).collect();
        let lines: Vec<&str> = case
            .lines()
            .filter(|it| it.starts_with("delegates "))
            .collect();
        let rules = parse(&lines.join("|"), &groups.join(" ")).unwrap();
        let roster = roster(
            &areas
                .iter()
                .map(|(id, _)| (if *id == "state" { "-" } else { *id }, 1))
                .collect::<Vec<_>>(),
        );
        assert_eq!(roster.check(&rules), Ok(()), "{case}");
        let sheets: Vec<Worksheet> = areas
            .iter()
            .map(|(_, votes)| sheet(parse_counts(votes)))
            .collect();
        let delegates = delegates_without_decisions(&rules, &results(&rules, &roster, &sheets));
        let awarded = rules
            .groups()
            .iter()
            .map(|it| (it.id.clone(), delegates.seats_of(&it.id).get()));
        let awarded: BTreeMap<_, _> = awarded.filter(|(_, seats)| *seats > 0).collect();
        assert_eq!(
            awarded,
            parse_counts(lines_after("gives").next().unwrap()),
            "{case}"
        );
        assert_eq!(
            Some(delegates.open_seats().to_string().as_str()),
            lines_after("open ").next(),
            "{case}"
        );
    }
}

const TEN_AT_LARGE: &str = "delegates at-large 10|delegates rounding largest-fraction";

#[test]
fn parse_refuses_delegates_that_cannot_be_divided() {
    let with_line = |line: &str| TEN_AT_LARGE.replace('|', &format!("|{line}|"));
    for (lines, groups, why) in [
        (
            format!("seats 2|{TEN_AT_LARGE}"),
            "ash elm",
            "line 6: a vote that divides delegates has no `seats`",
        ),
        (
            format!("partial|{TEN_AT_LARGE}"),
            "ash elm",
            "only a part of the votes",
        ),
        (TEN_AT_LARGE.to_owned(), "no yes", "is no question"),
        (
            with_line("delegates all at-least 1/2"),
            "ash elm",
            "two candidates could reach",
        ),
        (
            with_line("delegates all more-than 49/100"),
            "ash elm",
            "two candidates could reach",
        ),
        (
            with_line("delegates otherwise half-of-leader"),
            "ash elm",
            "only a rule with a threshold",
        ),
        (TEN_AT_LARGE.replace("10", "0"), "ash elm", "1 to 10000"),
        (
            format!("delegates district 1 2|delegates district state 2|{TEN_AT_LARGE}"),
            "ash elm",
            "not both",
        ),
        (
            "delegates at-large 10".to_owned(),
            "ash elm",
            "expected `delegates rounding",
        ),
    ] {
        let error = parse(&lines, groups).unwrap_err();
        assert!(error.contains(why), "{lines}: {error}");
    }
    let rules = parse(&format!("delegates district 1 2|{TEN_AT_LARGE}"), "ash elm").unwrap();
    let error = roster(&[("1", 5), ("2", 5)]).check(&rules).unwrap_err();
    assert!(error.ends_with("has district 2"), "{error}");
}

#[test]
fn with_parts_reads_parts_as_parties_write_them() {
    let ids = ["1", "2"].map(|it| DistrictId::parse(it).unwrap());
    let read = |text| {
        DelegateRule::default()
            .with_parsed_seats(text, &ids.each_ref())
            .map(|it| it.in_words())
    };
    for (text, start) in [
        ("40.0", "40 national delegates. The candidates share them"),
        (
            "25 At-Large, 3 in each district",
            "31 national delegates: 3 in district 1, 3 in district 2 and 25 at large.",
        ),
        (
            "9 district; 2 party leaders",
            "11 national delegates: 9 for the state as one district and 2 for party leaders.",
        ),
    ] {
        assert!(read(text).unwrap().starts_with(start), "{:?}", read(text));
    }
    for text in [
        "forty",
        "1,200",
        "3 in district 7",
        "3 per district, 4 in district 1",
        "3 officers",
        "",
    ] {
        assert!(read(text).is_err(), "{text}");
    }
}

/// The ranking of these precincts, of which all but the first cannot be right.
fn ranking(lines: &str, votes: &[&str], withdrawn: &[GroupId]) -> Ranking {
    let groups: Vec<&str> = votes[0].split(' ').step_by(2).collect();
    let rules = parse(lines, &groups.join(" ")).unwrap();
    let roster = roster(&[("1", 1), ("2", 1)]);
    let sheets: Vec<Worksheet> = votes.iter().map(|it| sheet(parse_counts(it))).collect();
    let doubted = roster.units().zip(&sheets).skip(1);
    let doubted: Vec<_> = doubted
        .map(|(unit, it)| {
            (
                unit,
                unit_sdes(unit, it, &Totals::default(), &roster, &rules),
                it,
            )
        })
        .collect();
    let doubted = doubted.iter().map(|(unit, worth, it)| (*unit, worth, *it));
    Ranking::of_contest(
        (rules.first_contest(), &roster),
        &results(&rules, &roster, &sheets),
        &withdrawals(withdrawn),
        doubted,
    )
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn final_words_name_the_delegates_and_what_is_left_to_settle() {
    let takes_all = TEN_AT_LARGE.replace('|', "|delegates all more-than 1/2|");
    let districts = format!("delegates district 1 2|delegates district 2 2|{TEN_AT_LARGE}");
    let most_votes = TEN_AT_LARGE.replace("largest-fraction", "most-votes");
    let by_state = districts.replace("largest-fraction", "most-votes");
    let [never, several] = ["never", "several"].map(|it| format!("{takes_all}|line elm {it}"));
    for (lines, votes, is_settled, start) in [
        (
            &*most_votes,
            &["ash 40 elm 35 fir 25"][..],
            true,
            "Delegates: ash takes all 10, with 40.0% of the votes.",
        ),
        (
            &most_votes,
            &["ash 40 elm 40 fir 20"],
            false,
            "10 delegates are open: ash and elm are tied for them.",
        ),
        (
            &by_state,
            &["ash 9 elm 1"],
            true,
            "Delegates: ash takes all 14,",
        ),
        (
            &never,
            &["ash 16 elm 80 fir 4"],
            true,
            "Delegates: ash 8, fir 2. “elm” has more votes",
        ),
        (
            &several,
            &["ash 50 elm 30 fir 20"],
            false,
            "Delegates: ash 5, elm 3, fir 2. “elm” has the votes of several",
        ),
        (
            TEN_AT_LARGE,
            &["ash 30 elm 70 abstain 900"][..],
            true,
            "Delegates: elm 7, ash 3. elm has the most votes, 40 more than ash.",
        ),
        (
            TEN_AT_LARGE,
            &["ash 50 elm 50"],
            true,
            "Delegates: ash 5, elm 5. ash and elm are tied.",
        ),
        (
            &takes_all,
            &["ash 5001 elm 4999"],
            true,
            "Delegates: ash takes all 10, with 50.01% of the votes.",
        ),
        (
            TEN_AT_LARGE,
            &["ash 55 elm 45"],
            false,
            "Delegates: ash 5, elm 4. 1 delegate is open: ash and elm are tied for it.",
        ),
        (
            TEN_AT_LARGE,
            &["ash 90 write-ins 10"],
            false,
            "Delegates: ash 9, write-ins 1. “write-ins” has the votes of several",
        ),
        (
            &districts,
            &["ash 9 elm 1"],
            false,
            "Delegates: ash 11, elm 1. 2 delegates are open in district 2: no votes",
        ),
        (
            TEN_AT_LARGE,
            &["ash 70 elm 30", "ash 0 elm 20"],
            false,
            "No delegates yet: 1 precinct is being checked. ash has the most",
        ),
        (
            TEN_AT_LARGE,
            &["ash 70 elm 30", "ash 0 elm 1"],
            true,
            "Delegates: ash 7, elm 3.",
        ),
    ] {
        let ranking = ranking(lines, votes, &[]);
        let words = with_full_stops(ranking.final_sentences());
        assert!(words.starts_with(start), "{words}");
        let is_final = ranking.leaves_nothing_open() && !ranking.is_in_doubt();
        assert_eq!(is_final, is_settled, "{words}");
    }
}

#[test]
fn delegate_table_has_a_districts_own_votes_if_the_state_decides() {
    let lines = "delegates district 1 2|delegates district 2 3|delegates at-large 10|delegates rounding most-votes";
    let tables = ranking(lines, &["ash 30 elm 10", "ash 5 elm 6"], &[]).delegate_table();
    let first = &tables[1].lines[0];
    assert_eq!((first.line.name.as_str(), &*first.votes), ("elm", "6"));
    assert_eq!(tables[1].allocation.seats_of(&first.line.group).get(), 0);
    assert_eq!(tables[1].notes[0].kind, "part_by_state");
}

#[test]
fn most_votes_by_part_gives_each_district_to_its_first() {
    let lines = "delegates district 1 2|delegates district 2 3|delegates at-large 10|delegates rounding most-votes-by-part";
    let rules = parse(lines, "ash elm").unwrap();
    let roster = roster(&[("1", 99), ("2", 99)]);
    let sheets = ["ash 30 elm 10", "ash 20 elm 21"].map(|it| sheet(parse_counts(it)));
    let delegates = delegates_without_decisions(&rules, &results(&rules, &roster, &sheets));
    let seats = ["ash", "elm"].map(|it| delegates.seats_of(&GroupId::parse(it).unwrap()).get());
    assert_eq!(seats, [12, 3]);
}

#[test]
fn parse_refuses_a_mark_for_a_line_that_cannot_have_one() {
    for line in [
        "line fir never",
        "line write-ins never",
        "line ash candidate",
    ] {
        let why = parse(line, "ash elm write-ins").unwrap_err();
        assert!(why.starts_with("line 5: `line`"), "{why}");
    }
}

#[test]
fn headline_names_no_delegates_without_votes() {
    assert_eq!(
        ranking(TEN_AT_LARGE, &["ash 0 elm 0"], &[]).headline_text(),
        "No votes have been reported yet."
    );
}

#[test]
fn winners_change_with_a_delegate_and_not_with_a_withdrawal() {
    let before = ranking(TEN_AT_LARGE, &["ash 70 elm 30"], &[]);
    let withdrawn = [GroupId::parse("ash").unwrap()];
    assert_ne!(
        before.winners(),
        ranking(TEN_AT_LARGE, &["ash 60 elm 40"], &[]).winners()
    );
    let after = ranking(TEN_AT_LARGE, &["ash 71 elm 29"], &withdrawn);
    assert_eq!(before.winners(), after.winners());
    assert!(
        after
            .headline_text()
            .ends_with("Delegates if these results stand: ash (withdrawn) 7, elm 3.")
    );
}

/// Every sheet of three lines with at most so many votes.
fn all_sheets(rules: &SheetRules, limit: u64) -> Vec<Worksheet> {
    let numbers = (0..=limit).flat_map(|a| {
        (0..=limit - a).flat_map(move |b| (0..=limit - a - b).map(move |c| [a, b, c]))
    });
    numbers
        .map(|it| Worksheet::new(rules.cells().zip(it), Vec::new()))
        .collect()
}

#[test]
fn delegates_can_change_is_never_too_sure() {
    let settings = (
        (
            any::<[bool; 5]>(),
            // With three lines, only a high threshold is ever lowered.
            prop::sample::select(vec![0_u64, 15, 45]),
            prop::sample::select(DelegateRounding::ALL.to_vec()),
        ),
        1..9_u64,
        1..5_u64,
        prop::array::uniform6(0..40_u64),
    );
    let config = Config {
        cases: 600,
        rng_seed: RngSeed::Fixed(94),
        failure_persistence: None,
        ..Config::default()
    };
    let decisions = withdrawals(&[GroupId::parse("ash").unwrap()]);
    let decided = std::cell::Cell::new(0);
    proptest!(config, |((([has_districts, has_takes_all, lowers, passes_on, has_never], percent, rounding), seats, limit, votes) in settings)| {
        let lines = [
            has_districts.then(|| "delegates district 1 2|delegates district 2 3".to_owned()),
            Some(format!("delegates at-large {seats}")),
            (percent > 0).then(|| format!("delegates qualify at-least {percent}/100")),
            has_takes_all.then(|| "delegates all more-than 1/2".to_owned()),
            (lowers && percent > 0).then(|| "delegates otherwise half-of-leader".to_owned()),
            passes_on.then(|| "delegates withdrawn passed-on".to_owned()),
            Some(format!("delegates rounding {rounding}")),
            has_never.then(|| "line elm never".to_owned()),
        ];
        let rules = parse(&lines.into_iter().flatten().collect::<Vec<_>>().join("|"), "ash elm fir").unwrap();
        let roster = roster(&[("1", 999), ("2", 999), ("2", limit)]);
        let fixed: Vec<Worksheet> = votes.chunks(3).map(|it| Worksheet::new(rules.cells().zip(it.to_vec()), Vec::new())).collect();
        let now = results(&rules, &roster, &fixed);
        let open = UnitInput { unit: roster.units().last().unwrap(), worksheet: None, open_reason: None };
        if !delegates_can_change((rules.first_contest(), &roster), &now, &decisions, &[open]) {
            decided.set(decided.get() + 1);
            for late in all_sheets(&rules, limit) {
                let later = results(&rules, &roster, &[fixed.clone(), vec![late]].concat());
                prop_assert_eq!(allocate_national(rules.first_contest(), &later, &decisions), allocate_national(rules.first_contest(), &now, &decisions));
            }
        }
    });
    assert!(
        (150..550).contains(&decided.get()),
        "{} of 600 are decided",
        decided.get()
    );
}

fn delegates_can_change(
    contest: (&ContestRules, &Roster),
    results: &Results,
    decisions: &PartyDecisions,
    units: &[UnitInput<'_>],
) -> bool {
    let ranking = Ranking::of_contest(contest, results, decisions, std::iter::empty());
    let answer =
        lead_and_delegates_can_change(contest, (&ranking, results), units, &BTreeMap::new());
    let (_, can_change_delegates) = answer.unwrap();
    can_change_delegates
}

#[test]
fn delegates_can_change_ignores_a_line_without_votes_that_cannot_win_one() {
    let rules = parse(TEN_AT_LARGE, "ash elm write-ins").unwrap();
    let roster = roster(&[("-", 9999), ("-", 20)]);
    let now = results(&rules, &roster, &[sheet(parse_counts("ash 700 elm 300"))]);
    let open = UnitInput {
        unit: roster.units().last().unwrap(),
        worksheet: None,
        open_reason: None,
    };
    assert!(!delegates_can_change(
        (rules.first_contest(), &roster),
        &now,
        &PartyDecisions::default(),
        &[open]
    ));
}

#[test]
fn share_has_the_base_of_the_rule_and_is_not_rounded_across_it() {
    let rule = "|delegates qualify at-least 15/100|delegates all more-than 1/2|";
    for (votes, expected) in [
        ("ash 8502 elm 1498", [Some("85.0"), Some("14.98")]),
        ("ash 5001 elm 4999", [Some("50.01"), Some("49.99")]),
        ("ash 9999 elm 1", [Some("99.99"), Some("0.01")]),
        ("abstain 100 ash 52 elm 48", [Some("52.0"), Some("48.0")]),
    ] {
        let ranking = ranking(&TEN_AT_LARGE.replace('|', rule), &[votes], &[]);
        let share = |id| ranking.share_of(&GroupId::parse(id).unwrap());
        assert_eq!(
            ["ash", "elm"].map(share),
            expected.map(|it| it.map(str::to_owned))
        );
        assert_eq!(share("abstain"), None);
    }
}

#[test]
fn delegate_moves_names_who_loses_and_who_gains() {
    let before = ranking(TEN_AT_LARGE, &["ash 60 elm 30 yew 10"], &[]);
    for (votes, expected) in [
        ("ash 61 elm 29 yew 10", None),
        (
            "ash 50 elm 40 yew 10",
            Some("1 delegate moves from ash to elm"),
        ),
        (
            "ash 30 elm 50 yew 20",
            Some("3 delegates move from ash to elm (2) and yew (1)"),
        ),
    ] {
        let moves = ranking(TEN_AT_LARGE, &[votes], &[]).delegate_moves(&before);
        assert_eq!(moves.map(|it| it.to_string()).as_deref(), expected);
    }
}

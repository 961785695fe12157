//! The effect of differences, and their order.

use caucus::{ElectionRules, Roster, UnitKind, Worksheet};
use import::comparison::{Comparison, PublishedSheets, Shift};
use proto::v1::{ResultsSnapshot, UnitResult};

use super::{counts, read, roster, snapshot, unit_result, vote_rules};

const HEADER: &str =
    "id,attendees,biden first,biden final,biden delegates,yang first,yang final,yang delegates\n";

/// Results with the figures of a table, and zero in all other cells.
fn results(rules: &ElectionRules, roster: &Roster, text: &str) -> ResultsSnapshot {
    let units = read(rules, roster, text, None).unwrap().0.units.into_iter();
    let zeros = Worksheet::new(rules.cells().map(|cell| (cell, 0)), Vec::new());
    let rows = units.map(|(unit, cells)| {
        let voters = match roster.unit(&unit).unwrap().kind {
            UnitKind::Precinct { size, .. } => size,
            UnitKind::Satellite { .. } => None,
        };
        let row = unit_result(rules, &unit, &zeros.clone().with(cells));
        UnitResult {
            voters,
            elects: voters.unwrap_or(row.elects),
            ..row
        }
    });
    snapshot(rows.collect())
}

fn effects(comparison: &Comparison<'_>) -> Vec<String> {
    let units = comparison.differing_units.iter().map(|it| {
        let shifts = it.effect.shifts.iter().map(|(group, shift)| match shift {
            Shift::Gain(more) => format!("{group} +{}", more.decimal(2)),
            Shift::Loss(less) => format!("{group} -{}", less.decimal(2)),
        });
        format!("{}: {}", it.unit.id, shifts.collect::<Vec<_>>().join(" "))
    });
    units.collect()
}

fn lead(ranking: Option<&caucus::Ranking>) -> String {
    let (top_lines, margin) = ranking.unwrap().first_place();
    let leaders: Vec<_> = top_lines.iter().map(|it| it.group.as_str()).collect();
    format!("{} {}", leaders.join(" "), margin.decimal(2))
}

#[test]
fn comparison_orders_by_the_worth_of_moved_delegates() {
    let rules = ElectionRules::iowa_2020();
    let roster = roster();
    // The chair of p2 has awarded the delegates wrongly.
    let sheets = "a1,100,75,75,3,25,25,1\np1,100,55,63,3,30,37,1\np2,100,50,50,1,50,50,3\np3,80,40,49,2,20,31,2\n";
    let rows = results(&rules, &roster, &format!("{HEADER}{sheets}"));
    let published = PublishedSheets::of(&rules, &roster, Vec::new(), &rows).unwrap();
    let own_rows = "a1,,,,1,,,3\np1,,,62,,,38,\np2,,30,,,,,\np3,,,50,,,30,\n";
    let comparison = Comparison::of(
        &counts(&published, &format!("{HEADER}{own_rows}")),
        &published,
    )
    .unwrap();
    assert_eq!(
        effects(&comparison),
        [
            "p1: biden -0.50 yang +0.50",
            "a1: biden -0.20 yang +0.20",
            "p2: ",
            "p3: "
        ]
    );
    assert_eq!(
        comparison.rankings.each_ref().map(|it| lead(it.as_ref())),
        ["biden 0.20", "yang 1.20"]
    );
}

#[test]
fn comparison_completes_or_questions_one_candidates_delegates() {
    let rules = ElectionRules::iowa_2020();
    let roster = roster();
    let rows = results(
        &rules,
        &roster,
        &format!("{HEADER}p1,100,55,63,3,30,37,1\n"),
    );
    let published = PublishedSheets::of(&rules, &roster, Vec::new(), &rows).unwrap();
    for (own_rows, effect, sums) in [
        ("p1,,,60,,,40,2\n", "p1: biden -0.50 yang +0.50", None),
        ("p1,,,,,,,2\n", "p1: yang +0.50", Some((4, 5))),
    ] {
        let counts = counts(&published, &format!("{HEADER}{own_rows}"));
        let comparison = Comparison::of(&counts, &published).unwrap();
        assert_eq!(effects(&comparison), [effect]);
        assert_eq!(comparison.differing_units[0].effect.delegate_sums, sums);
    }
}

#[test]
fn comparison_orders_a_vote_by_margins_and_reports_a_tie() {
    let rules = vote_rules("group no No\ngroup yes Yes");
    let units = ["a", "b", "c"]
        .map(|id| format!("unit {id} precinct C - Hall {id}\n"))
        .concat();
    let roster = Roster::parse(&format!(
        "precinct-tally/roster/v1\ncounty C - - - Polk\n{units}"
    ))
    .unwrap();
    let rows = results(
        &rules,
        &roster,
        "id,ballots,yes,no\na,9,5,4\nb,9,7,2\nc,9,7,2\n",
    );
    let published = PublishedSheets::of(&rules, &roster, Vec::new(), &rows).unwrap();
    let counts = counts(&published, "id,ballots,yes,no\na,90,,\nb,,2,\nc,,4,5\n");
    let comparison = Comparison::of(&counts, &published).unwrap();
    assert_eq!(
        effects(&comparison),
        ["c: no +3.00 yes -3.00", "b: yes -5.00", "a: "]
    );
    assert_eq!(lead(comparison.rankings[1].as_ref()), "no yes 0.00");
}

#[test]
fn comparison_keeps_the_published_worth_beside_a_withheld_site() {
    let rules = ElectionRules::iowa_2020();
    let roster = roster();
    let mut rows = results(&rules, &roster, &format!("{HEADER}s1,10,10,10,4,0,0,0\n"));
    // A delegate equivalent of the pool stands for 40 people, and the site has 10.
    let pool = &rules.pools()[0];
    let attendees = (pool.id.to_string(), 40 * pool.worth.get());
    rows.pool_attendees.extend([attendees]);
    rows.units.push(UnitResult {
        unit: "s2".to_owned(),
        ..UnitResult::default()
    });
    let published = PublishedSheets::of(&rules, &roster, Vec::new(), &rows).unwrap();
    let counts = counts(&published, "id,biden delegates\ns1,0\ns2,1\np1,1\n");
    let comparison = Comparison::of(&counts, &published).unwrap();
    assert_eq!(effects(&comparison), ["s1: biden -0.25"]);
    assert_eq!(lead(comparison.rankings[0].as_ref()), "biden 0.25");
    let others = [&comparison.withheld_units, &comparison.unreported_units]
        .map(|units| units.iter().map(|it| it.id.as_str()).collect::<String>());
    assert_eq!(others, ["s2", "p1"]);
}

/// A vote with five delegates, and 100 voters in each precinct. The sheet of `a` has a typing error.
fn vote_with_a_typo() -> (ElectionRules, Roster, ResultsSnapshot) {
    let rules = vote_rules(
        "must votes = ballots\ndelegates at-large 5\ndelegates rounding largest-fraction\n\
         group ash Ash\ngroup elm Elm",
    );
    let roster = Roster::parse(
        "precinct-tally/roster/v1\ncounty C - - - Polk\n\
         unit a precinct C 100 Hall\nunit b precinct C 100 Mill\n",
    )
    .unwrap();
    let results = results(
        &rules,
        &roster,
        "id,ballots,ash,elm\na,20,10,105\nb,90,80,10\n",
    );
    (rules, roster, results)
}

#[test]
fn comparison_takes_doubt_from_the_node_and_checks_only_claims() {
    let (rules, roster, mut results) = vote_with_a_typo();
    // Whom the node doubts, the campaign's row, and who keeps its figures from naming a leader.
    for (doubtful_unit, row, expected) in [
        (Some("a"), "b,,79,", "a"),
        (Some("a"), "a,,11,", "a"),
        (Some("a"), "a,,,10", ""),
        // Reviewers have accepted the sheet.
        (None, "a,20,10,106", ""),
        // The chair's other figures need not fit the campaign's, but the roster and its own must.
        (None, "b,,100,0", ""),
        (None, "b,90,100,0", "b"),
        (None, "b,,200,", "b"),
    ] {
        results.terms[0].doubtful_units = Vec::from_iter(doubtful_unit.map(str::to_owned));
        let published = PublishedSheets::of(&rules, &roster, Vec::new(), &results).unwrap();
        let counts = counts(&published, &format!("id,ballots,ash,elm\n{row}\n"));
        let comparison = Comparison::of(&counts, &published).unwrap();
        let [before, after] = comparison.rankings.map(|ranking| {
            let units = ranking.iter().flat_map(caucus::Ranking::doubtful_units);
            units.map(|it| it.id.as_str()).collect::<String>()
        });
        let expected = [doubtful_unit.unwrap_or_default(), expected];
        assert_eq!([before, after], expected, "{row}");
    }
}

#[test]
fn comparison_names_a_move_while_another_sheet_is_in_doubt() {
    let (rules, roster, mut results) = vote_with_a_typo();
    results.terms[0].doubtful_units = vec!["a".to_owned()];
    let published = PublishedSheets::of(&rules, &roster, Vec::new(), &results).unwrap();
    let counts = counts(&published, "id,ash,elm\nb,40,50\n");
    let comparison = Comparison::of(&counts, &published).unwrap();
    let [before, after] = comparison.rankings.map(Option::unwrap);
    let moves = after.delegate_moves(&before).unwrap();
    assert_eq!(moves.to_string(), "1 delegate moves from Ash to Elm");
}

#[test]
fn published_sheets_refuse_results_without_terms() {
    let (rules, roster, mut results) = vote_with_a_typo();
    results.terms.clear();
    let error = PublishedSheets::of(&rules, &roster, Vec::new(), &results).unwrap_err();
    assert!(error.contains("upgraded"), "{error}");
}

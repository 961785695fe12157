//! The effect of differences, and their order.

use caucus::{ElectionRules, Roster, Worksheet};
use import::comparison::{Comparison, PublishedSheets, Shift};
use proto::v1::UnitResult;

use super::{counts, read, roster, unit_result, vote_rules};

const HEADER: &str =
    "id,attendees,biden first,biden final,biden delegates,yang first,yang final,yang delegates\n";

/// Results with the figures of a table, and zero in all other cells.
fn results(rules: &ElectionRules, roster: &Roster, text: &str) -> Vec<UnitResult> {
    let units = read(rules, roster, text, None).unwrap().0.units.into_iter();
    let zeros = Worksheet::new(rules.cells().map(|cell| (cell, 0)), Vec::new());
    units
        .map(|(unit, cells)| unit_result(rules, &unit, &zeros.clone().with(cells)))
        .collect()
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
    rows[0].elects = 4;
    let biden = rows[0]
        .groups
        .iter_mut()
        .find(|row| row.group == "biden")
        .unwrap();
    biden.delegates = 4;
    biden.sde_exact = "1/4".to_owned();
    rows.push(UnitResult {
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

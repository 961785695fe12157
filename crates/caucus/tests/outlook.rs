//! The bounds of what can still change are never exceeded by an answer.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{
    Alignments, Award, Basis, Cell, ColumnId, County, Decision, Delegates, ElectionRules, GroupId,
    Kind, OpenReason, Outlook, OutlookArea, People, Reported, Results, Roster, Score, SheetRules,
    Standing, TieKind, Unit, UnitInput, Worksheet, award, delegates_to_elect, outlook,
};
use proptest::prelude::*;

/// A unit, its sheet if it has one, its standing, and whether it is disputed.
#[derive(Debug, Clone)]
struct UnitCase {
    unit: Unit,
    sheet: Option<Worksheet>,
    standing: Standing,
    dispute: Option<OpenReason>,
}

fn groups(rules: &SheetRules) -> Vec<GroupId> {
    let groups = rules.groups().iter();
    groups.map(|group| group.id.clone()).take(3).collect()
}

fn sheet(rules: &SheetRules, room: u64, sizes: &[u64], given: &[u64]) -> Worksheet {
    let ids = groups(rules);
    let people = |count: &u64| People::new(*count).unwrap();
    let cells = |counts: &[u64]| {
        ids.iter()
            .cloned()
            .zip(counts.iter().map(people))
            .collect::<Vec<_>>()
    };
    let delegates = given.iter().map(|count| Delegates::new(*count).unwrap());
    let read = Alignments {
        attendees: People::new(room).unwrap(),
        first: cells(sizes).into_iter().collect(),
        last: cells(sizes).into_iter().collect(),
        reported: ids.iter().cloned().zip(delegates).collect(),
        ties: Vec::new(),
    };
    read.into()
}

/// A sheet that reports other delegates.
fn reporting(sheet: Worksheet, reported: &Reported) -> Worksheet {
    let given = reported.iter();
    sheet.with(given.map(|(group, count)| (Cell::of(ColumnId::DELEGATES, group), count.get())))
}

fn roster(cases: &[UnitCase]) -> Roster {
    let counties = ["county A 51 4 1 A", "county B 90 7 1 B", "county C 8 3 2 C"];
    let counties = counties.map(|line| County::parse_line(line).unwrap());
    Roster::new(counties, cases.iter().map(|one| one.unit.clone())).unwrap()
}

fn states(cases: &[UnitCase]) -> impl Iterator<Item = UnitInput<'_>> {
    cases.iter().map(|one| UnitInput {
        unit: &one.unit,
        worksheet: one.sheet.as_ref(),
        open: (one.standing == Standing::UnderReview)
            .then_some(OpenReason::UnderReview)
            .or(one.dispute),
    })
}

fn results(rules: &SheetRules, cases: &[UnitCase]) -> Results {
    let sheets = cases
        .iter()
        .filter_map(|one| Some((&one.unit, one.sheet.as_ref()?, one.standing)));
    Results::of(Basis::Reported, rules, &roster(cases), sheets).unwrap()
}

fn sde_of(results: &Results, contest: &OutlookArea, group: &GroupId) -> Score {
    let rows = match contest {
        OutlookArea::Statewide => Some(&results.statewide),
        OutlookArea::District(id) => results.districts.get(id),
    };
    let row = rows.and_then(|rows| rows.iter().find(|row| row.group.as_ref() == Some(group)));
    row.map_or_default(|row| row.sde.clone())
}

fn night() -> impl Strategy<Value = Vec<UnitCase>> {
    let one = (
        0_u8..8,
        1_u64..6,
        1_u64..40,
        prop::collection::vec(0_u64..5, 3),
        prop::collection::vec(0_u64..3, 3),
        0_u8..20,
    );
    prop::collection::vec(one, 1..12).prop_map(|units| {
        let rules = ElectionRules::iowa_2020();
        let cases = units.into_iter().enumerate();
        cases
            .map(|(place, (place_of, elect, room, sizes, given, state))| {
                let line = match place_of {
                    0 => format!("unit P-{place:02} satellite CD1 {place}"),
                    1 => format!("unit P-{place:02} satellite OOS {place}"),
                    2..=4 => format!("unit P-{place:02} precinct A {elect} {place}"),
                    5 => format!("unit P-{place:02} precinct B {elect} {place}"),
                    _ => format!("unit P-{place:02} precinct C {elect} {place}"),
                };
                let (standing, dispute) = match state {
                    0 => (Standing::NotReported, None),
                    1 => (Standing::UnderReview, None),
                    2 => (Standing::Confirmed, Some(OpenReason::Disputed)),
                    3..=9 => (Standing::ReportedOnce, None),
                    _ => (Standing::Confirmed, None),
                };
                // Most sheets follow the rules or leave a tie; some have any award.
                let unit = Unit::parse_line(&line).unwrap();
                let room = room.max(sizes.iter().sum());
                let mut sheet = sheet(&rules, room, &sizes, &given);
                if state % 3 > 0 {
                    let by = match award(&rules, &unit, &sheet) {
                        Award::Settled { by, .. } => Some(by),
                        Award::TieToBreak(tie) => Some(tie.so_far),
                        Award::OneDelegate { .. } | Award::NobodyViable { .. } | Award::Nothing => {
                            None
                        }
                    };
                    if let Some(by) = by {
                        let given = |group: &GroupId| by.get(group).map_or(0, |count| count.get());
                        sheet = reporting(sheet, &reported(&rules, given));
                    }
                }
                UnitCase {
                    unit,
                    sheet: (standing != Standing::NotReported).then_some(sheet),
                    standing,
                    dispute,
                }
            })
            .collect()
    })
}

fn reported(rules: &SheetRules, given: impl Fn(&GroupId) -> u64) -> Reported {
    let groups = groups(rules).into_iter();
    groups
        .map(|group| {
            let count = Delegates::new(given(&group)).unwrap();
            (group, count)
        })
        .collect()
}

/// An answer to every open question, made from a stream of numbers.
fn answered(
    rules: &SheetRules,
    cases: &[UnitCase],
    mut below: impl FnMut(u64) -> u64,
) -> Vec<UnitCase> {
    let ids = groups(rules);
    let mut answers = cases.to_vec();
    for (one, answer) in cases.iter().zip(&mut answers) {
        let is_open = one.dispute.is_some()
            || matches!(one.standing, Standing::UnderReview | Standing::NotReported);
        if is_open {
            let room = match &one.unit.kind {
                Kind::Precinct { .. } => 40,
                Kind::Satellite { .. } => below(300),
            };
            let elect = delegates_to_elect(rules, &one.unit, People::new(room).unwrap()).get();
            // As many delegates as the unit elects, or too many in the same proportion as its sheet.
            let most = one.sheet.as_ref().map_or(elect, |sheet| {
                let elected = delegates_to_elect(rules, &one.unit, rules.attendees(sheet)).get();
                let given = sheet.total(rules.form().result());
                let same = (elect * given).checked_div(elected).unwrap_or(elect);
                elect.max(same)
            });
            let mut given = [0; 3];
            let mut left = most;
            for _ in 0..2 {
                let some = if below(3) == 0 { below(left + 1) } else { left };
                given[usize::try_from(below(3)).unwrap()] += some;
                left -= some;
            }
            answer.sheet = Some(sheet(rules, room, &[1, 1, 1], &given));
            answer.standing = Standing::Confirmed;
        } else if let Some(sheet) = &mut answer.sheet
            && let Award::TieToBreak(tie) = award(rules, &one.unit, sheet)
        {
            let count = u64::try_from(tie.groups.len()).unwrap();
            let first = below(count);
            let drawn = |group: &GroupId| {
                let place = tie.groups.iter().position(|tied| tied == group);
                place.is_some_and(|place| {
                    let place = u64::try_from(place).unwrap();
                    (place + count - first) % count < tie.prizes
                })
            };
            let given: Vec<u64> = ids
                .iter()
                .map(|group| {
                    let so_far = tie.so_far.get(group).map_or(0, |count| count.get());
                    match (drawn(group), tie.kind) {
                        (false, _) => so_far,
                        (true, TieKind::Award) => so_far + 1,
                        (true, TieKind::Reduce | TieKind::Merge) => so_far - 1,
                    }
                })
                .collect();
            let given = ids.iter().cloned().zip(given);
            let given = given.map(|(group, count)| (group, Delegates::new(count).unwrap()));
            *sheet = reporting(sheet.clone(), &given.collect());
        }
    }
    answers
}

proptest! {
    #![proptest_config(crate::cases(2000))]

    /// Whatever the answers to the open questions, a margin changes by at most their sizes, and a decided contest keeps
    /// its leader.
    #[test]
    fn no_answer_overturns_what_is_decided(told in night(), seed in any::<u64>()) {
        let rules = ElectionRules::iowa_2020();
        let outlooks = outlook(rules.first_contest(), &roster(&told), states(&told), &std::collections::BTreeMap::new()).unwrap();
        let mut state = seed;
        for _ in 0..8 {
            let answers = answered(&rules, &told, |limit| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                (state >> 33) % limit
            });
            let after = results(&rules, &answers);
            for one in &outlooks {
                let leader = sde_of(&after, &one.area, &one.leader);
                for rival in &one.rivals {
                    let group = sde_of(&after, &one.area, &rival.group);
                    let least = leader.plus(&rival.open.total());
                    prop_assert!(least >= group.plus(&rival.margin), "{one:#?}\n{answers:#?}");
                    if rival.decision == Decision::Decided {
                        prop_assert!(leader > group);
                    }
                }
            }
        }
    }

    /// The sizes are the sums over the questions, with each pool counted once.
    #[test]
    fn a_question_is_counted_once(told in night()) {
        let rules = ElectionRules::iowa_2020();
        for one in outlook(rules.first_contest(), &roster(&told), states(&told), &std::collections::BTreeMap::new()).unwrap() {
            let mut pools = std::collections::BTreeSet::new();
            let counted = one.questions.iter().filter(|question| {
                question.pool.as_ref().is_none_or(|pool| pools.insert(pool.clone()))
            });
            let sum: Score = counted.map(|question| question.effect.clone()).sum();
            prop_assert!(one.rivals.iter().any(|rival| rival.open.total() == sum));
            prop_assert!(one.questions.is_sorted_by(|a, b| a.effect >= b.effect));
        }
    }
}

fn unit_case(line: &str, given: Option<[u64; 3]>, standing: Standing) -> UnitCase {
    let rules = ElectionRules::iowa_2020();
    UnitCase {
        unit: Unit::parse_line(line).unwrap(),
        sheet: given.map(|given| sheet(&rules, 20, &[20, 0, 0], &given)),
        standing,
        dispute: None,
    }
}

fn statewide(cases: &[UnitCase]) -> Outlook {
    let rules = ElectionRules::iowa_2020();
    outlook(
        rules.first_contest(),
        &roster(cases),
        states(cases),
        &std::collections::BTreeMap::new(),
    )
    .unwrap()
    .remove(0)
}

/// The leader is seven delegates of county C ahead. A precinct of three under review cannot change that; one of four
/// can.
#[test]
fn a_margin_is_decided_only_above_what_is_open() {
    let lead = unit_case(
        "unit P-1 precinct C 7 One",
        Some([7, 0, 0]),
        Standing::Confirmed,
    );
    for (line, decision) in [
        ("unit P-2 precinct C 3 Two", Decision::Decided),
        ("unit P-2 precinct C 4 Two", Decision::NotDecidableYet),
    ] {
        let mut night = vec![
            lead.clone(),
            unit_case(line, Some([3, 0, 0]), Standing::UnderReview),
        ];
        let four = |group: &GroupId| if group.as_str() == "bennet" { 4 } else { 0 };
        let gives = [
            reported(&ElectionRules::iowa_2020(), four),
            reported(&ElectionRules::iowa_2020(), |_| 0),
        ];
        for (told, gives) in night.iter_mut().zip(&gives) {
            told.sheet = told.sheet.take().map(|sheet| reporting(sheet, gives));
        }
        let outlook = statewide(&night);
        assert_eq!(outlook.decision, decision, "{line}");
        assert_eq!(outlook.leader.as_str(), "bennet");
        assert_eq!(outlook.rivals[0].margin.exact(), "3/2");
        assert_eq!(outlook.questions[0].kind, OpenReason::UnderReview);
    }
}

/// One precinct of eight delegates decides. Before it reports, it can reverse a lead of five, and then it does.
#[test]
fn outlook_does_not_call_a_reversible_lead_decided() {
    let mut night = [
        unit_case(
            "unit P-1 precinct C 5 One",
            Some([5, 0, 0]),
            Standing::Confirmed,
        ),
        unit_case("unit P-2 precinct C 8 Two", None, Standing::NotReported),
    ];
    let before = statewide(&night);
    assert_eq!(before.decision, Decision::NotDecidableYet);
    assert_eq!(before.questions[0].unit.as_str(), "P-2");
    assert_eq!(before.questions[0].effect.exact(), "3/1");
    night[1] = unit_case(
        "unit P-2 precinct C 8 Two",
        Some([0, 8, 0]),
        Standing::Confirmed,
    );
    let after = statewide(&night);
    assert_ne!(after.leader, before.leader);
    assert_eq!(after.decision, Decision::Decided);
}

#[test]
fn a_dispute_that_lowers_either_of_two_tied_groups_can_end_the_tie() {
    let rules = ElectionRules::iowa_2020();
    let sheet_with = |given: [u64; 3]| sheet(&rules, 20, &[10, 10, 0], &given);
    let night = [UnitCase {
        sheet: Some(sheet_with([2, 2, 0])),
        dispute: Some(OpenReason::Disputed),
        ..unit_case("unit P-1 precinct A 4 One", None, Standing::Confirmed)
    }];
    for (lowest, can_change) in [([2, 2, 0], false), ([1, 2, 0], true), ([2, 1, 0], true)] {
        let claims = caucus::Claims {
            lowest: sheet_with(lowest),
            highest: sheet_with([2, 2, 0]),
            is_complete: true,
        };
        let claims = [(night[0].unit.id.clone(), claims)].into();
        let outlooks = outlook(
            rules.first_contest(),
            &roster(&night),
            states(&night),
            &claims,
        )
        .unwrap();
        assert_eq!(outlooks[0].can_change, can_change, "{lowest:?}");
    }
}

//! The bounds of what can still change are never exceeded by an answer.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{
    Alignments, Award, Basis, Cell, ColumnId, County, Decision, Delegates, ElectionRules, GroupId,
    OpenReason, Outlook, OutlookArea, PartyDecisions, People, Reported, Results, Roster, Score,
    SheetRules, Standing, TieKind, Unit, UnitInput, UnitKind, Worksheet, award, delegates_to_elect,
    outlook,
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

fn sheet(rules: &SheetRules, attendees: u64, sizes: &[u64], awarded: &[u64]) -> Worksheet {
    let ids = groups(rules);
    let people = |count: &u64| People::new(*count).unwrap();
    let cells = |counts: &[u64]| {
        ids.iter()
            .cloned()
            .zip(counts.iter().map(people))
            .collect::<Vec<_>>()
    };
    let delegates = awarded.iter().map(|count| Delegates::new(*count).unwrap());
    let alignments = Alignments {
        attendees: People::new(attendees).unwrap(),
        first: cells(sizes).into_iter().collect(),
        last: cells(sizes).into_iter().collect(),
        reported_delegates: ids.iter().cloned().zip(delegates).collect(),
        ties: Vec::new(),
    };
    alignments.into()
}

/// A sheet that reports other delegates.
fn with_delegates(sheet: Worksheet, reported: &Reported) -> Worksheet {
    let awarded = reported.iter();
    sheet.with(awarded.map(|(group, count)| (Cell::of(ColumnId::DELEGATES, group), count.get())))
}

fn roster(cases: &[UnitCase]) -> Roster {
    let counties = ["county A 51 4 1 A", "county B 90 7 1 B", "county C 8 3 2 C"];
    let counties = counties.map(|line| County::parse_line(line).unwrap());
    Roster::new(counties, cases.iter().map(|one| one.unit.clone())).unwrap()
}

fn unit_inputs(cases: &[UnitCase]) -> impl Iterator<Item = UnitInput<'_>> {
    cases.iter().map(|one| UnitInput {
        unit: &one.unit,
        worksheet: one.sheet.as_ref(),
        open_reason: (one.standing == Standing::UnderReview)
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

fn sde_of(results: &Results, area: &OutlookArea, group: &GroupId) -> Score {
    let rows = match area {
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
            .map(
                |(index, (area, to_elect, attendees, sizes, awarded, status_draw))| {
                    let line = match area {
                        0 => format!("unit P-{index:02} satellite CD1 {index}"),
                        1 => format!("unit P-{index:02} satellite OOS {index}"),
                        2..=4 => format!("unit P-{index:02} precinct A {to_elect} {index}"),
                        5 => format!("unit P-{index:02} precinct B {to_elect} {index}"),
                        _ => format!("unit P-{index:02} precinct C {to_elect} {index}"),
                    };
                    let (standing, dispute) = match status_draw {
                        0 => (Standing::NotReported, None),
                        1 => (Standing::UnderReview, None),
                        2 => (Standing::Confirmed, Some(OpenReason::Disputed)),
                        3..=9 => (Standing::ReportedOnce, None),
                        _ => (Standing::Confirmed, None),
                    };
                    // Most sheets follow the rules or leave a tie; some have any award.
                    let unit = Unit::parse_line(&line).unwrap();
                    let attendees = attendees.max(sizes.iter().sum());
                    let mut sheet = sheet(&rules, attendees, &sizes, &awarded);
                    if status_draw % 3 > 0 {
                        let seats = match award(&rules, &unit, &sheet) {
                            Award::Settled {
                                by_group: seats, ..
                            } => Some(seats),
                            Award::TieToBreak(tie) => Some(tie.awarded_so_far),
                            Award::OneDelegate { .. }
                            | Award::NobodyViable { .. }
                            | Award::NoAttendees => None,
                        };
                        if let Some(seats) = seats {
                            let awarded =
                                |group: &GroupId| seats.get(group).map_or(0, |count| count.get());
                            sheet = with_delegates(sheet, &reported(&rules, awarded));
                        }
                    }
                    UnitCase {
                        unit,
                        sheet: (standing != Standing::NotReported).then_some(sheet),
                        standing,
                        dispute,
                    }
                },
            )
            .collect()
    })
}

fn reported(rules: &SheetRules, delegates_of: impl Fn(&GroupId) -> u64) -> Reported {
    let groups = groups(rules).into_iter();
    groups
        .map(|group| {
            let count = Delegates::new(delegates_of(&group)).unwrap();
            (group, count)
        })
        .collect()
}

/// An answer to every open question, made from a stream of numbers.
fn random_answers(
    rules: &SheetRules,
    cases: &[UnitCase],
    mut random_below: impl FnMut(u64) -> u64,
) -> Vec<UnitCase> {
    let ids = groups(rules);
    let mut answers = cases.to_vec();
    for (one, answer) in cases.iter().zip(&mut answers) {
        let is_open = one.dispute.is_some()
            || matches!(one.standing, Standing::UnderReview | Standing::NotReported);
        if is_open {
            let attendees = match &one.unit.kind {
                UnitKind::Precinct { .. } => 40,
                UnitKind::Satellite { .. } => random_below(300),
            };
            let to_elect =
                delegates_to_elect(rules, &one.unit, People::new(attendees).unwrap()).get();
            // As many delegates as the unit elects, or too many in the same proportion as its sheet.
            let most_delegates = one.sheet.as_ref().map_or(to_elect, |sheet| {
                let elected = delegates_to_elect(rules, &one.unit, rules.attendees(sheet)).get();
                let awarded = sheet.total(rules.form().result_sum());
                let in_proportion = (to_elect * awarded).checked_div(elected);
                to_elect.max(in_proportion.unwrap_or(to_elect))
            });
            let mut awarded = [0; 3];
            let mut left = most_delegates;
            for _ in 0..2 {
                let portion = if random_below(3) == 0 {
                    random_below(left + 1)
                } else {
                    left
                };
                awarded[usize::try_from(random_below(3)).unwrap()] += portion;
                left -= portion;
            }
            answer.sheet = Some(sheet(rules, attendees, &[1, 1, 1], &awarded));
            answer.standing = Standing::Confirmed;
        } else if let Some(sheet) = &mut answer.sheet
            && let Award::TieToBreak(tie) = award(rules, &one.unit, sheet)
        {
            let count = u64::try_from(tie.groups.len()).unwrap();
            let first = random_below(count);
            let drawn = |group: &GroupId| {
                let index = tie.groups.iter().position(|tied| tied == group);
                index.is_some_and(|index| {
                    let index = u64::try_from(index).unwrap();
                    (index + count - first) % count < tie.prizes
                })
            };
            let awarded: Vec<u64> = ids
                .iter()
                .map(|group| {
                    let so_far = tie.awarded_so_far.get(group).map_or(0, |count| count.get());
                    match (drawn(group), tie.kind) {
                        (false, _) => so_far,
                        (true, TieKind::Award) => so_far + 1,
                        (true, TieKind::Reduce | TieKind::Merge) => so_far - 1,
                    }
                })
                .collect();
            let awarded = ids.iter().cloned().zip(awarded);
            let awarded = awarded.map(|(group, count)| (group, Delegates::new(count).unwrap()));
            *sheet = with_delegates(sheet.clone(), &awarded.collect());
        }
    }
    answers
}

proptest! {
    #![proptest_config(crate::config_with_cases(2000))]

    /// Whatever the answers to the open questions, a margin changes by at most their sizes, and a decided contest keeps
    /// its leader.
    #[test]
    fn no_answer_overturns_what_is_decided(cases in night(), seed in any::<u64>()) {
        let rules = ElectionRules::iowa_2020();
        let outlooks = outlook(rules.first_contest(), &roster(&cases), unit_inputs(&cases), &std::collections::BTreeMap::new(), &PartyDecisions::default()).unwrap();
        let mut state = seed;
        for _ in 0..8 {
            let answers = random_answers(&rules, &cases, |limit| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                (state >> 33) % limit
            });
            let after = results(&rules, &answers);
            for one in &outlooks {
                let leader = sde_of(&after, &one.area, &one.leader);
                for rival in &one.rivals {
                    let group = sde_of(&after, &one.area, &rival.group);
                    let least = leader.plus(&rival.swing_by_reason.total());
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
    fn a_question_is_counted_once(cases in night()) {
        let rules = ElectionRules::iowa_2020();
        for one in outlook(rules.first_contest(), &roster(&cases), unit_inputs(&cases), &std::collections::BTreeMap::new(), &PartyDecisions::default()).unwrap() {
            let mut pools = std::collections::BTreeSet::new();
            let counted = one.questions.iter().filter(|question| {
                question.pool.as_ref().is_none_or(|pool| pools.insert(pool.clone()))
            });
            let sum: Score = counted.map(|question| question.max_swing.clone()).sum();
            prop_assert!(one.rivals.iter().any(|rival| rival.swing_by_reason.total() == sum));
            prop_assert!(one.questions.is_sorted_by(|a, b| a.max_swing >= b.max_swing));
        }
    }
}

fn unit_case(line: &str, awarded: Option<[u64; 3]>, standing: Standing) -> UnitCase {
    let rules = ElectionRules::iowa_2020();
    UnitCase {
        unit: Unit::parse_line(line).unwrap(),
        sheet: awarded.map(|awarded| sheet(&rules, 20, &[20, 0, 0], &awarded)),
        standing,
        dispute: None,
    }
}

fn statewide(cases: &[UnitCase]) -> Outlook {
    let rules = ElectionRules::iowa_2020();
    outlook(
        rules.first_contest(),
        &roster(cases),
        unit_inputs(cases),
        &std::collections::BTreeMap::new(),
        &PartyDecisions::default(),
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
        let four_for_bennet = |group: &GroupId| if group.as_str() == "bennet" { 4 } else { 0 };
        let awards = [
            reported(&ElectionRules::iowa_2020(), four_for_bennet),
            reported(&ElectionRules::iowa_2020(), |_| 0),
        ];
        for (case, awards) in night.iter_mut().zip(&awards) {
            case.sheet = case.sheet.take().map(|sheet| with_delegates(sheet, awards));
        }
        let outlook = statewide(&night);
        assert_eq!(outlook.lead_decision, decision, "{line}");
        assert_eq!(outlook.leader.as_str(), "bennet");
        assert_eq!(outlook.rivals[0].margin.fraction_text(), "3/2");
        assert_eq!(outlook.questions[0].reason, OpenReason::UnderReview);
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
    assert_eq!(before.lead_decision, Decision::NotDecidableYet);
    assert_eq!(before.questions[0].unit.as_str(), "P-2");
    assert_eq!(before.questions[0].max_swing.fraction_text(), "3/1");
    night[1] = unit_case(
        "unit P-2 precinct C 8 Two",
        Some([0, 8, 0]),
        Standing::Confirmed,
    );
    let after = statewide(&night);
    assert_ne!(after.leader, before.leader);
    assert_eq!(after.lead_decision, Decision::Decided);
}

#[test]
fn a_dispute_that_lowers_either_of_two_tied_groups_can_end_the_tie() {
    let rules = ElectionRules::iowa_2020();
    let sheet_with = |awarded: [u64; 3]| sheet(&rules, 20, &[10, 10, 0], &awarded);
    let night = [UnitCase {
        sheet: Some(sheet_with([2, 2, 0])),
        dispute: Some(OpenReason::Disputed),
        ..unit_case("unit P-1 precinct A 4 One", None, Standing::Confirmed)
    }];
    for (lowest, can_change) in [([2, 2, 0], false), ([1, 2, 0], true), ([2, 1, 0], true)] {
        let claims = caucus::Claims {
            lowest: sheet_with(lowest),
            highest: sheet_with([2, 2, 0]),
            covers_all_open: true,
        };
        let claims = [(night[0].unit.id.clone(), claims)].into();
        let outlooks = outlook(
            rules.first_contest(),
            &roster(&night),
            unit_inputs(&night),
            &claims,
            &PartyDecisions::default(),
        )
        .unwrap();
        assert_eq!(outlooks[0].can_change, can_change, "{lowest:?}");
    }
}

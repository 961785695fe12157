//! Properties of every award and every total, for any sheet.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::collections::BTreeMap;

use caucus::{
    Alignments, Award, Basis, Chance, Delegates, ElectionRules, FinalAlignment, FirstAlignment,
    GroupId, People, PoolId, Reported, Roster, Scale, SheetRules, Sign, Standing, Tie, Totals,
    Unit, UnitId, UnitKind, Worksheet, award, delegates_to_elect, findings, is_award_permitted,
    recompute_award, unit_sdes,
};
use proptest::prelude::*;

use crate::second::{IOWA, SecondAward, second_award, to_second_award};

fn people(count: u64) -> People {
    People::new(count).unwrap()
}

fn delegates(count: u64) -> Delegates {
    Delegates::new(count).unwrap()
}

/// A precinct with these delegates, or a satellite if there are none.
fn unit(to_elect: u64) -> Unit {
    let line = match to_elect {
        0 => "unit P-1 satellite CD1 One".to_owned(),
        _ => format!("unit P-1 precinct C {to_elect} One"),
    };
    Unit::parse_line(&line).unwrap()
}

/// A sheet of these group sizes at both alignments; groups beyond the list have zeros.
fn sheet(rules: &SheetRules, attendees: u64, sizes: &[u64], awarded: &[u64]) -> Worksheet {
    let ids = || rules.groups().iter().map(|group| group.id.clone());
    let column = |cells: &[u64]| {
        let cells = cells.iter().copied().chain(std::iter::repeat(0));
        ids().zip(cells).collect::<Vec<_>>()
    };
    let sizes = column(sizes);
    let count = |(group, size): &(GroupId, u64)| (group.clone(), people(*size));
    let alignments = Alignments {
        attendees: people(attendees),
        first: sizes.iter().map(count).collect::<FirstAlignment>(),
        last: sizes.iter().map(count).collect::<FinalAlignment>(),
        reported_delegates: column(awarded)
            .into_iter()
            .map(|(group, count)| (group, delegates(count)))
            .collect::<Reported>(),
        ties: Vec::new(),
    };
    alignments.into()
}

/// Settles every game of chance for the first group of the tie, until the award is complete.
fn award_breaking_ties(
    rules: &SheetRules,
    unit: &Unit,
    sheet: &mut Worksheet,
) -> Option<BTreeMap<GroupId, Delegates>> {
    loop {
        match award(rules, unit, sheet) {
            Award::Settled {
                by_group: seats, ..
            } => return Some(seats),
            Award::TieToBreak(tie) => {
                let winner = tie.groups[0].clone();
                let record = Tie::new(tie.kind, tie.groups, winner, Chance::Straws).unwrap();
                sheet.ties.push(record);
            }
            Award::OneDelegate { .. } | Award::NobodyViable { .. } | Award::NoAttendees => {
                return None;
            }
        }
    }
}

/// Delegates, attendance and up to twelve group sizes that often tie and often leave people out.
fn rooms() -> impl Strategy<Value = (u64, u64, Vec<u64>)> {
    (
        0_u64..=36,
        proptest::collection::vec(0_u64..60, 1..=12),
        0_u64..20,
    )
        .prop_map(|(elect, sizes, leavers)| (elect, sizes.iter().sum::<u64>() + leavers, sizes))
}

proptest! {
    #![proptest_config(crate::config_with_cases(2000))]

    /// Once every game of chance is settled, exactly the unit's delegates are awarded. Each viable group has at least
    /// one, unless there are too many groups, and no other group has any.
    #[test]
    fn delegates_all_awarded((to_elect, attendees, sizes) in rooms()) {
        let rules = ElectionRules::iowa_2020();
        let unit = unit(to_elect);
        let mut sheet = sheet(&rules, attendees, &sizes, &[]);
        let to_elect = delegates_to_elect(&rules, &unit, rules.attendees(&sheet));
        let Some(awards) = award_breaking_ties(&rules, &unit, &mut sheet) else { return Ok(()) };
        prop_assert_eq!(awards.values().map(|count| count.get()).sum::<u64>(), to_elect.get());
        let needed = caucus::threshold(&rules, to_elect, rules.attendees(&sheet)).people().unwrap();
        let alignments = Alignments::of(&rules, &sheet);
        let viable: Vec<_> = alignments.last.iter().filter(|(_, size)| *size >= needed).collect();
        for (group, size) in alignments.last.iter() {
            let has_delegates = awards.get(group).is_some_and(|count| count.get() > 0);
            prop_assert!(!has_delegates || size >= needed);
            prop_assert!(has_delegates || size < needed || viable.len() > usize::try_from(to_elect.get()).unwrap());
        }
    }

    /// Every award of the rules is permitted. The same award with one more delegate for each of its groups is not.
    #[test]
    fn award_of_the_rules_is_permitted((to_elect, attendees, sizes) in rooms()) {
        let rules = ElectionRules::iowa_2020();
        let unit = unit(to_elect);
        let mut sheet = sheet(&rules, attendees, &sizes, &[]);
        let Some(awards) = award_breaking_ties(&rules, &unit, &mut sheet) else { return Ok(()) };
        let reported: Reported = awards.clone().into_iter().collect();
        prop_assert!(is_award_permitted(&rules, &unit, &sheet, &reported));
        let over = awards.iter().map(|(group, count)| (group.clone(), count.get() + 1));
        let over: Reported = over.map(|(group, count)| (group, delegates(count))).collect();
        prop_assert!(!is_award_permitted(&rules, &unit, &sheet, &over));
        let alignments = Alignments { reported_delegates: reported, ..Alignments::of(&rules, &sheet) };
        let sheet = Worksheet::from(alignments);
        for finding in findings(&unit, &rules, &sheet) {
            let code = finding.code.as_str();
            prop_assert!(!code.contains("allocation") && !code.contains("award"), "{}", code);
        }
    }

    /// The certain and the undecided delegates add up to the unit's delegates, whatever was reported. The certain ones
    /// are part of every possible result of chance.
    #[test]
    fn recomputed_and_undecided_are_all_delegates(
        (to_elect, attendees, sizes) in rooms(),
        awarded in proptest::collection::vec(0_u64..3, 12),
    ) {
        let rules = ElectionRules::iowa_2020();
        let unit = unit(to_elect);
        let mut sheet = sheet(&rules, attendees, &sizes, &awarded);
        let to_elect = delegates_to_elect(&rules, &unit, rules.attendees(&sheet));
        let found = recompute_award(&rules, &unit, &sheet);
        let sum = found.by_group.total().get() + found.undecided.get();
        prop_assert_eq!(sum, if attendees == 0 { 0 } else { to_elect.get() });
        let is_decided = found.undecided == Delegates::ZERO;
        let Some(awards) = award_breaking_ties(&rules, &unit, &mut sheet) else { return Ok(()) };
        for (group, count) in found.by_group.iter() {
            prop_assert!(is_decided || count <= awards.get(group).copied().unwrap_or_default());
        }
    }

    /// The names of groups make no difference: rotated sizes give the rotated award, which is also that of the second
    /// implementation.
    #[test]
    fn order_of_groups_irrelevant((to_elect, attendees, mut sizes) in rooms(), rotation in 0_usize..12) {
        let rules = ElectionRules::iowa_2020();
        let unit = unit(to_elect);
        sizes.resize(12, 0);
        let mut rotated = sizes.clone();
        rotated.rotate_left(rotation);
        let ids: Vec<&GroupId> = rules.groups().iter().map(|group| &group.id).collect();
        let original = to_second_award(&award(&rules, &unit, &sheet(&rules, attendees, &sizes, &[])));
        let reordered = to_second_award(&award(&rules, &unit, &sheet(&rules, attendees, &rotated, &[])));
        let to_elect = delegates_to_elect(&rules, &unit, people(attendees)).get();
        prop_assert_eq!(&reordered, &second_award(IOWA, to_elect, attendees, &ids, &rotated));
        let unrotate = |group: &GroupId| {
            let index = ids.iter().position(|id| *id == group).unwrap();
            ids[(index + rotation) % 12].clone()
        };
        let reordered = match reordered {
            SecondAward::Awarded { certain, tied, winners } => SecondAward::Awarded {
                certain: certain.iter().map(|(group, count)| (unrotate(group), *count)).collect(),
                tied: tied.iter().map(unrotate).collect(),
                winners,
            },
            same @ (SecondAward::WholeRoom | SecondAward::NobodyViable | SecondAward::NobodyCame) => same,
        };
        prop_assert_eq!(original, reordered);
    }

    /// Sheets may be added in any order.
    #[test]
    fn totals_order_irrelevant(sheets in sheets(), seed in any::<u64>()) {
        let rules = ElectionRules::iowa_2020();
        let forward = totals_of(&rules, sheets.iter());
        let mut shuffled: Vec<_> = sheets.iter().collect();
        shuffled.sort_by_key(|(_, sheet)| seed.rotate_left(7).wrapping_mul(ElectionRules::iowa_2020().attendees(sheet).get() | 1));
        prop_assert_eq!(&forward, &totals_of(&rules, shuffled.into_iter()));
        prop_assert_eq!(&forward, &totals_of(&rules, sheets.iter().rev()));
        // Adding up counties first gives the same totals as adding up the sheets.
        let all = sheets.iter().map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
        let at_once = Totals::of(Basis::Reported, &rules, &roster(&sheets), all).unwrap();
        prop_assert_eq!(&forward, &at_once);
    }

    /// Adding a sheet and subtracting it again restores the totals, to the last row.
    #[test]
    fn adding_then_removing_leaves_nothing(sheets in sheets(), which in any::<prop::sample::Index>()) {
        let rules = ElectionRules::iowa_2020();
        let roster = roster(&sheets);
        let (unit, sheet) = which.get(&sheets);
        let mut without = sheets.clone();
        without.remove(which.index(sheets.len()));
        let mut totals = totals_of(&rules, sheets.iter());
        remove_sheet(&mut totals, &rules, &roster, unit, sheet);
        prop_assert_eq!(&totals, &totals_of(&rules, without.iter()));
        for (unit, sheet) in &without {
            remove_sheet(&mut totals, &rules, &roster, unit, sheet);
        }
        prop_assert_eq!(totals, Totals::default());
    }

    /// The statewide row is the sum of every unit's worth. That of a satellite depends on its whole pool.
    #[test]
    fn statewide_is_the_sum_of_the_units(sheets in sheets()) {
        let rules = ElectionRules::iowa_2020();
        let roster = roster(&sheets);
        let totals = totals_of(&rules, sheets.iter());
        let scale = Scale::of(roster.sections());
        let results = totals.results(Basis::Reported, roster.sections(), &rules, &scale).unwrap();
        let mut by_group = BTreeMap::new();
        for (unit, sheet) in &sheets {
            for (group, sde) in unit_sdes(unit, sheet, &totals, &roster, &rules) {
                let sum = by_group.entry(group).or_insert_with(caucus::Score::zero);
                *sum = sum.plus(&sde);
            }
        }
        for row in &results.statewide {
            prop_assert_eq!(&row.sde, &by_group[row.group.as_ref().unwrap()]);
        }
        let sum_at = |lists: Vec<&Vec<caucus::ResultRow>>, index: usize| {
            lists.iter().map(|rows| rows[index].sde.clone()).sum::<caucus::Score>()
        };
        for (index, row) in results.statewide.iter().enumerate() {
            let parts = results.counties.values().chain(results.pools.values()).collect();
            prop_assert_eq!(&sum_at(parts, index), &row.sde);
            let outside = results.pools.iter().filter(|(id, _)| rules.pool(id).unwrap().district.is_none());
            let outside = sum_at(outside.map(|(_, rows)| rows).collect(), index);
            let districts = sum_at(results.districts.values().collect(), index);
            prop_assert_eq!(&districts.plus(&outside), &row.sde);
        }
    }
}

/// A text with a few of its bytes changed, removed or doubled, or with swapped lines.
fn damaged(text: &str, edits: &[(prop::sample::Index, u8, u8)]) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (index, edit, byte) in edits {
        let index = index.index(bytes.len());
        match edit % 4 {
            0 => bytes[index] = *byte,
            1 => drop(bytes.remove(index)),
            2 => bytes.insert(index, bytes[index]),
            _ => {
                let mut lines: Vec<&[u8]> = bytes.split_inclusive(|byte| *byte == b'\n').collect();
                let line = index % lines.len();
                let other = usize::from(*byte) % lines.len();
                lines.swap(line, other);
                bytes = lines.concat();
            }
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(4000) })]

    /// If a file of one of the three grammars can be read, it equals the text that is written for its content. So every
    /// content has only one text, and a damaged file is refused or has another content.
    #[test]
    fn parsed_files_are_written_back_unchanged(
        edits in proptest::collection::vec((any::<prop::sample::Index>(), any::<u8>(), b' '..=b'~'), 0..4),
    ) {
        let rules = damaged(&ElectionRules::iowa_2020().to_string(), &edits);
        if let Ok(read) = ElectionRules::parse(&rules) {
            prop_assert_eq!(read.to_string(), rules);
        }
        let roster = damaged(ROSTER, &edits);
        if let Ok(read) = Roster::parse(&roster) {
            prop_assert_eq!(read.to_string(), roster);
        }
        let roll = damaged(ROLL, &edits);
        if let Ok(read) = caucus::Roll::parse(&roll) {
            prop_assert_eq!(read.to_string(), roll);
        }
    }
}

const ROSTER: &str = "precinct-tally/roster/v1\n\
    county 19001 51 4 3 Adair\n\
    county 19153 1401 392 - Polk\n\
    unit 19001-1NW precinct 19001 4 Adair, 1 NW\n\
    unit 19153-DM-080 precinct 19153 9 DM-80\n\
    unit sat-1111 satellite OOS Tucson, AZ\n";

const ROLL: &str = "19-1 a e/19-1/a+04264856+ASZm\n\
    19-1 s e/19-1/s+04264858+ASZo\n\
    19-1 v 4j504IZbaQWUx0zb541TqKHpOdwbSVqD2juT6rwqr7o=\n\
    19-1 v R4zcT9qesFlCqO1Qx0kYGr9iLePe4orHzuJGbs5HxPY=\n\
    19-1.5 a e/19-1.5/a+04264859+ASZp\n";

/// Up to twenty units, a third of them satellites, in two counties and two pools.
fn sheets() -> impl Strategy<Value = Vec<(Unit, Worksheet)>> {
    let one = (
        0_u64..9,
        0_u64..300,
        proptest::collection::vec(0_u64..50, 12),
        proptest::collection::vec(0_u64..4, 12),
    );
    proptest::collection::vec(one, 1..20).prop_map(|rooms| {
        let rules = ElectionRules::iowa_2020();
        let sheets =
            rooms
                .into_iter()
                .enumerate()
                .map(|(index, (kind, attendees, sizes, awarded))| {
                    let line = match kind {
                        0 => format!("unit P-{index} satellite CD1 {index}"),
                        1 | 2 => format!("unit P-{index} satellite OOS {index}"),
                        n if n % 2 == 0 => format!("unit P-{index} precinct Adair {n} {index}"),
                        n => format!("unit P-{index} precinct Polk {n} {index}"),
                    };
                    (
                        Unit::parse_line(&line).unwrap(),
                        sheet(&rules, attendees, &sizes, &awarded),
                    )
                });
        sheets.collect()
    })
}

fn roster(sheets: &[(Unit, Worksheet)]) -> Roster {
    let counties = ["county Adair 51 4 3 Adair", "county Polk 1401 392 3 Polk"];
    let counties = counties.map(|line| caucus::County::parse_line(line).unwrap());
    Roster::new(counties, sheets.iter().map(|(unit, _)| unit.clone())).unwrap()
}

fn totals_of<'a>(
    rules: &SheetRules,
    sheets: impl Iterator<Item = &'a (Unit, Worksheet)>,
) -> Totals {
    let sheets: Vec<_> = sheets.cloned().collect();
    let roster = roster(&sheets);
    let mut totals = Totals::default();
    for (unit, sheet) in &sheets {
        add_sheet(&mut totals, rules, &roster, unit, sheet);
    }
    totals
}

fn add_sheet(
    totals: &mut Totals,
    rules: &SheetRules,
    roster: &Roster,
    unit: &Unit,
    sheet: &Worksheet,
) {
    let sheet = Basis::Reported.sheet(rules, unit, sheet, Standing::ReportedOnce);
    let scale = Scale::of(roster.sections());
    totals
        .add_or_remove(unit, &sheet.unwrap(), (rules, roster, &scale), Sign::Add)
        .unwrap();
}

fn remove_sheet(
    totals: &mut Totals,
    rules: &SheetRules,
    roster: &Roster,
    unit: &Unit,
    sheet: &Worksheet,
) {
    let sheet = Basis::Reported.sheet(rules, unit, sheet, Standing::ReportedOnce);
    let scale = Scale::of(roster.sections());
    totals
        .add_or_remove(unit, &sheet.unwrap(), (rules, roster, &scale), Sign::Remove)
        .unwrap();
}

/// One corrected satellite changes the worth of every site of its pool, and of no other pool.
#[test]
fn a_corrected_satellite_moves_its_whole_pool() {
    let rules = ElectionRules::iowa_2020();
    let site = |name: &str, pool: &str| Unit {
        id: UnitId::parse(name).unwrap(),
        kind: UnitKind::Satellite {
            pool: PoolId::parse(pool).unwrap(),
        },
        name: name.to_owned(),
    };
    let first = site("S-1", "CD1");
    let second = site("S-2", "CD1");
    let other = site("S-3", "CD4");
    let sheet = |attendees| sheet(&rules, attendees, &[attendees], &[4]);
    let mut totals = Totals::default();
    let roster = Roster::new([], [first.clone(), second.clone(), other.clone()]).unwrap();
    for (unit, attendees) in [(&first, 20), (&second, 10), (&other, 5)] {
        add_sheet(&mut totals, &rules, &roster, unit, &sheet(attendees));
    }
    let worth = |totals: &Totals, unit: &Unit, attendees| {
        let sdes = unit_sdes(unit, &sheet(attendees), totals, &roster, &rules);
        sdes[&rules.groups()[0].id].fraction_text()
    };
    // 6 * 20/30, 6 * 10/30, 4 * 5/5.
    assert_eq!(worth(&totals, &first, 20), "4/1");
    assert_eq!(worth(&totals, &second, 10), "2/1");
    assert_eq!(worth(&totals, &other, 5), "4/1");
    remove_sheet(&mut totals, &rules, &roster, &second, &sheet(10));
    add_sheet(&mut totals, &rules, &roster, &second, &sheet(20));
    assert_eq!(worth(&totals, &first, 20), "3/1");
    assert_eq!(worth(&totals, &second, 20), "3/1");
    assert_eq!(worth(&totals, &other, 5), "4/1");
}

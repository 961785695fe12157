//! Another contest needs another rule file but no other code. Each test changes one rule of 2020.

#![expect(
    clippy::panic,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::collections::BTreeMap;

use caucus::{
    Alignments, Award, Basis, Delegates, ElectionRules, GroupId, People, Reported, Roster,
    SheetRules, Standing, Totals, Unit, Worksheet, award, is_award_permitted, unit_sdes,
};

/// The rules of 2020 with one line changed.
fn rules(from: &str, to: &str) -> ElectionRules {
    let text = ElectionRules::iowa_2020().to_string();
    assert!(text.contains(from), "{from}");
    ElectionRules::parse(&text.replacen(from, to, 1)).unwrap()
}

fn group(id: &str) -> GroupId {
    GroupId::parse(id).unwrap()
}

fn reported_delegates(counts: &[(&str, u64)]) -> Reported {
    let cell = |(id, count): &(&str, u64)| (group(id), Delegates::new(*count).unwrap());
    counts.iter().map(cell).collect()
}

fn sheet(attendees: u64, sizes: &[(&str, u64)]) -> Worksheet {
    let cell = |(id, size): &(&str, u64)| (group(id), People::new(*size).unwrap());
    let alignments = Alignments {
        attendees: People::new(attendees).unwrap(),
        first: sizes.iter().map(cell).collect(),
        last: sizes.iter().map(cell).collect(),
        ..Alignments::default()
    };
    alignments.into()
}

fn precinct(delegates: u64) -> Unit {
    Unit::parse_line(&format!("unit P-1 precinct C {delegates} One")).unwrap()
}

fn awarded(rules: &SheetRules, delegates: u64, sheet: &Worksheet) -> BTreeMap<GroupId, u64> {
    let Award::Settled {
        by_group: seats, ..
    } = award(rules, &precinct(delegates), sheet)
    else {
        panic!("nothing is tied here");
    };
    seats
        .into_iter()
        .map(|(id, count)| (id, count.get()))
        .collect()
}

fn counts<const N: usize>(counts: [(&str, u64); N]) -> BTreeMap<GroupId, u64> {
    counts.map(|(id, count)| (group(id), count)).into()
}

/// Fifteen of 106 people are less than 15.9. They are more than a tenth, and enough if 15.9 is rounded down.
#[test]
fn the_threshold_is_the_file_s() {
    let sheet = sheet(106, &[("biden", 15), ("sanders", 50), ("warren", 41)]);
    let strict = awarded(&ElectionRules::iowa_2020(), 9, &sheet);
    assert_eq!(strict, counts([("sanders", 5), ("warren", 4)]));
    for rules in [
        rules("viability 4 15/100", "viability 4 1/10"),
        rules("rounding up", "rounding down"),
    ] {
        let loose = awarded(&rules, 9, &sheet);
        assert_eq!(loose, counts([("biden", 1), ("sanders", 4), ("warren", 4)]));
    }
}

/// With a threshold of a tenth, a group of 10 in 100 has 10*4/100 = 0.4 of four delegates. It still counts as one (R5),
/// so Sanders, whose 2.6 were rounded up to three, gives one up.
#[test]
fn a_viable_group_is_entitled_to_one_whatever_its_share() {
    let rules = rules("viability 4 15/100", "viability 4 1/10");
    let sheet = sheet(100, &[("biden", 10), ("sanders", 65), ("warren", 25)]);
    assert_eq!(
        awarded(&rules, 4, &sheet),
        counts([("biden", 1), ("sanders", 2), ("warren", 1)])
    );
}

/// 30*4/80 = 1.5 and 50*4/80 = 2.5. If halves are rounded up, one of the two loses a delegate by a coin. If they are
/// rounded down, one of them wins it.
#[test]
fn a_half_goes_where_the_file_says() {
    let sheet = sheet(80, &[("biden", 30), ("sanders", 50)]);
    for (half, kind) in [("half up", "reduce"), ("half down", "award")] {
        let Award::TieToBreak(tie) = award(&rules("half up", half), &precinct(4), &sheet) else {
            panic!("two equal halves tie");
        };
        assert_eq!((tie.kind.as_str(), tie.prizes), (kind, 1));
    }
}

/// Groups are also formed if one delegate is elected. The threshold is half of the room.
#[test]
fn one_delegate_may_be_elected_by_groups() {
    let rules = rules("viability 1 whole-room", "viability 1 1/2");
    let sheet = sheet(10, &[("biden", 4), ("sanders", 6)]);
    assert_eq!(awarded(&rules, 1, &sheet), counts([("sanders", 1)]));
    let iowa_rules = ElectionRules::iowa_2020();
    for (reported, iowa_permits, changed_permits) in [
        (reported_delegates(&[("sanders", 1)]), true, true),
        (reported_delegates(&[("biden", 1)]), true, false),
        (
            reported_delegates(&[("biden", 1), ("sanders", 1)]),
            false,
            false,
        ),
        (reported_delegates(&[]), false, false),
    ] {
        assert_eq!(
            is_award_permitted(&iowa_rules, &precinct(1), &sheet, &reported),
            iowa_permits
        );
        assert_eq!(
            is_award_permitted(&rules, &precinct(1), &sheet, &reported),
            changed_permits
        );
    }
}

/// A satellite's delegates follow the table in the rule file.
#[test]
fn the_satellite_table_is_the_file_s() {
    let rules = rules("satellite 1 4", "satellite 1 2");
    let unit = Unit::parse_line("unit S-1 satellite CD1 One").unwrap();
    let sheet = sheet(10, &[("biden", 10)]);
    let Award::Settled {
        by_group: seats, ..
    } = award(&rules, &unit, &sheet)
    else {
        panic!("one group takes all");
    };
    assert_eq!(seats.get(&group("biden")).expect("it is viable").get(), 2);
}

/// The rule file defines the pools and their worth. A site that is alone in its pool has all of it.
#[test]
fn the_pools_are_the_file_s() {
    for (rules, pool, worth) in [
        (rules("pool CD1 6 1", "pool CD1 7 1"), "CD1", "7/1"),
        (
            rules("pool OOS 4 - Satellites outside Iowa", "pool Sea 3 - Ships"),
            "Sea",
            "3/1",
        ),
    ] {
        let unit = Unit::parse_line(&format!("unit S-1 satellite {pool} One")).unwrap();
        let alignments = Alignments {
            reported_delegates: reported_delegates(&[("biden", 4)]),
            ..Alignments::of(&rules, &sheet(10, &[("biden", 10)]))
        };
        let sheet = Worksheet::from(alignments);
        let roster = Roster::new([], [unit.clone()]).unwrap();
        let reported = [(&unit, &sheet, Standing::ReportedOnce)];
        let totals = Totals::of(Basis::Reported, &rules, &roster, reported).unwrap();
        let sdes = unit_sdes(&unit, &sheet, &totals, &roster, &rules);
        assert_eq!(sdes[&group("biden")].fraction_text(), worth);
    }
}

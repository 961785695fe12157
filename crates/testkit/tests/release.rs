//! Recomputes the published releases of 2020.
//!
//! The expected figures are those of the published analysis of the release of 8 February 2020. Attendance was
//! never published, so the total of the first alignment replaces it, as in that analysis.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

/// A second, independent implementation of the award rules.
#[path = "../../caucus/tests/second.rs"]
mod second;

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Alignments, Award, Basis, ElectionRules, FindingCode, GroupId, People, Results, Roster,
    Standing, Totals, Unit, UnitId, UnitKind, Worksheet, award, delegates_to_elect, findings,
    is_award_permitted, unit_sdes,
};
use testkit::{Night, Report, shared_data};

fn release() -> Night {
    Night::from_published(&shared_data("iowa2020").unwrap()).unwrap()
}

fn sheets(night: &Night) -> impl Iterator<Item = (&Unit, &Worksheet, Standing)> {
    let reports = night.reports.iter();
    reports.map(|report| {
        (
            night.unit(report),
            &report.worksheet,
            Standing::ReportedOnce,
        )
    })
}

fn totals(night: &Night) -> Totals {
    Totals::of(Basis::Reported, &night.rules, &night.roster, sheets(night)).unwrap()
}

fn is_precinct(unit: &Unit) -> bool {
    matches!(unit.kind, UnitKind::Precinct { .. })
}

fn codes(night: &Night, report: &Report) -> BTreeSet<FindingCode> {
    findings(night.unit(report), &night.rules, &report.worksheet)
        .into_iter()
        .map(|finding| finding.code)
        .collect()
}

/// R9, R10: every unit with an award is worth what was published, to four decimals.
#[test]
#[ignore = "needs the shared data"]
fn every_unit_is_worth_what_was_published() {
    let night = release();
    let totals = totals(&night);
    let mut precincts = 0;
    let mut satellites = 0;
    for report in &night.reports {
        let unit = night.unit(report);
        let published = &night.published_units.get(&report.unit).unwrap().cells;
        let worth = unit_sdes(
            unit,
            &report.worksheet,
            &totals,
            &night.roster,
            &night.rules,
        );
        let alignments = Alignments::of(&night.rules, &report.worksheet);
        for (group, cell) in published {
            assert_eq!(
                worth.get(group).unwrap().decimal(4),
                cell.sde.to_string(),
                "{} {group}",
                unit.id
            );
            assert_eq!(alignments.first.get(group), cell.first);
            assert_eq!(alignments.last.get(group), cell.last);
        }
        if alignments.reported_delegates.total().get() > 0 {
            precincts += u32::from(is_precinct(unit));
            satellites += u32::from(!is_precinct(unit));
        }
    }
    assert_eq!(
        (night.reports.len(), precincts, satellites),
        (1765, 1677, 83)
    );
}

/// R9: in six satellites the attendance differed from the alignment, and only their equivalents show it. With
/// the inferred attendance, every pool has the number by which its published figures were divided.
#[test]
#[ignore = "needs the shared data"]
fn six_satellites_had_another_attendance() {
    let night = release();
    let mut mismatches = BTreeMap::new();
    for report in &night.reports {
        let alignments = Alignments::of(&night.rules, &report.worksheet);
        if !is_precinct(night.unit(report)) && alignments.first.total() != alignments.attendees {
            mismatches.insert(
                report.unit.as_str().to_owned(),
                (alignments.first.total().get(), alignments.attendees.get()),
            );
        }
    }
    let expected = [
        ("sat-1118", (105, 106)),
        ("sat-1143", (50, 67)),
        ("sat-1168", (190, 192)),
        ("sat-1186", (183, 187)),
        ("sat-1187", (159, 160)),
        ("sat-1206", (103, 105)),
    ];
    let expected = expected.map(|(unit, counts)| (unit.to_owned(), counts));
    assert_eq!(mismatches, BTreeMap::from(expected));
    let pools = totals(&night).pools;
    let pools: Vec<(u64, u64)> = pools
        .values()
        .map(|pool| (pool.unit_count, pool.attendees.get()))
        .collect();
    assert_eq!(
        pools,
        [(12, 448), (17, 943), (20, 1567), (11, 141), (27, 1187)]
    );
}

/// R11: the statewide rows as published.
#[test]
#[ignore = "needs the shared data"]
fn the_state_adds_up() {
    let night = release();
    let results = Results::of(Basis::Reported, &night.rules, &night.roster, sheets(&night));
    let results = results.unwrap();
    let row = |id: &str| {
        let row = results
            .statewide
            .iter()
            .find(|row| row.group.as_ref().unwrap().as_str() == id)
            .unwrap();
        (row.numbers[0], row.numbers[1], row.sde.decimal(3))
    };
    assert_eq!(row("buttigieg"), (37_557, 43_195, "564.012".to_owned()));
    assert_eq!(row("sanders"), (43_671, 45_826, "562.497".to_owned()));
    let rows = &results.statewide;
    let sum = |column: usize| rows.iter().map(|row| row.numbers[column]).sum::<u64>();
    assert_eq!((sum(0), sum(1)), (176_436, 172_521));
    let sde: caucus::Score = results.statewide.into_iter().map(|row| row.sde).sum();
    // The published cells add up to 2152.889: each of them was rounded before.
    assert_eq!(sde.decimal(3), "2152.893");
}

/// How well the rules reproduce what chairs reported. On the first release, which is the first four
/// batches: 1,150 of 1,154 clean precincts. On the last: 1,546 of 1,676 precincts with both alignments
/// (a single delegate counts where a largest group has it), and 1,364 of 1,421 of those with groups
/// whose totals, alignments and sums of delegates have no contradiction.
#[test]
#[ignore = "needs the shared data"]
fn the_rules_reproduce_as_many_precincts_as_were_counted() {
    const UNCLEAN: [FindingCode; 7] = [
        FindingCode::FinalAboveFirst,
        FindingCode::ViableLostVotes,
        FindingCode::ViableToZero,
        FindingCode::ColumnSwap,
        FindingCode::NoViableGroup,
        FindingCode::OverAwarded,
        FindingCode::UnderAwarded,
    ];
    let night = release();
    let mut all = [0, 0];
    let mut clean = [0, 0];
    let mut early = [0, 0];
    for report in &night.reports {
        let unit = night.unit(report);
        let sheet = &report.worksheet;
        let alignments = Alignments::of(&night.rules, sheet);
        let has_people = |total| total > People::ZERO;
        if !is_precinct(unit)
            || !has_people(alignments.first.total())
            || !has_people(alignments.last.total())
        {
            continue;
        }
        let codes = codes(&night, report);
        let reproduced =
            is_award_permitted(&night.rules, unit, sheet, &alignments.reported_delegates)
                && !codes.contains(&FindingCode::SingleDelegateNotTop);
        let count = |counts: &mut [u32; 2]| {
            let [match_count, unit_count] = counts;
            *unit_count += 1;
            *match_count += u32::from(reproduced);
        };
        count(&mut all);
        let elects_several = delegates_to_elect(&night.rules, unit, alignments.attendees).get() > 1;
        if elects_several && UNCLEAN.iter().all(|code| !codes.contains(code)) {
            count(&mut clean);
            let february_5_ms = 4 * 24 * 3_600_000;
            if night.published_units[&report.unit].first_published_ms < february_5_ms {
                count(&mut early);
            }
        }
    }
    assert_eq!(all, [1546, 1676]);
    assert_eq!(clean, [1364, 1421]);
    assert_eq!(early, [1150, 1154]);
}

/// The two implementations agree on every real unit.
#[test]
#[ignore = "needs the shared data"]
fn two_implementations_agree_on_every_real_unit() {
    let night = release();
    let mut tied = 0;
    for report in &night.reports {
        let unit = night.unit(report);
        let sheet = &report.worksheet;
        let alignments = Alignments::of(&night.rules, sheet);
        let (ids, sizes): (Vec<&GroupId>, Vec<u64>) = alignments
            .last
            .iter()
            .map(|(group, size)| (group, size.get()))
            .unzip();
        let delegates = delegates_to_elect(&night.rules, unit, alignments.attendees).get();
        let attendance = alignments.attendees.get();
        let other = second::second_award(second::IOWA, delegates, attendance, &ids, &sizes);
        let answer = award(&night.rules, unit, sheet);
        assert_eq!(second::to_second_award(&answer), other, "{}", unit.id);
        tied += u32::from(matches!(answer, Award::TieToBreak(_)));
    }
    assert!(tied > 100);
}

/// The files made from a release can be parsed, and batches arrive in their order.
#[test]
#[ignore = "needs the shared data"]
fn a_release_makes_files_and_an_order() {
    let night = release();
    assert_eq!(
        Roster::parse(&night.roster.to_string()).unwrap(),
        night.roster
    );
    assert_eq!(
        ElectionRules::parse(&night.rules.to_string()).unwrap(),
        night.rules
    );
    assert!(night.roster.unit_without_pool(&night.rules).is_none());
    let unit = UnitId::parse("19153-DM-080").unwrap();
    assert!(night.roster.unit(&unit).is_some());
    assert!(night.reports.is_sorted_by_key(|report| report.arrival_ms));
    let batches: BTreeSet<u64> = night
        .published_units
        .values()
        .map(|published| published.first_published_ms)
        .collect();
    assert_eq!(batches.len(), 10);
    for report in &night.reports {
        assert!(report.worksheet.lists_cells_of(&night.rules));
    }
}

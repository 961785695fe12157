//! Tests the six releases of February 2020, in their order and each against the rules.
//!
//! The expected counts are those of the published analysis. If it counted only precincts, the additional
//! satellites are listed separately.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{ElectionRules, FindingCode};
use spreadsheet::past_results::{Audit, InferredSheets, MatchRate, RosterFiles, Series, Snapshot};
use testkit::shared_data;

fn read() -> (ElectionRules, RosterFiles, Series) {
    let folder = shared_data("iowa2020").unwrap();
    let rules = ElectionRules::iowa_2020_published();
    let roster_files = RosterFiles::read(&folder, &rules).unwrap();
    let series = Series::read(&folder, &roster_files, &rules).unwrap();
    (rules, roster_files, series)
}

/// The audit of the last of the first `releases` releases.
fn audit(releases: usize) -> Audit {
    let (rules, roster_files, series) = read();
    let steps = series.steps.into_iter().take(releases);
    let snapshots: Vec<Snapshot> = steps.map(|step| step.snapshot).collect();
    let series = Series::of(snapshots);
    Audit::of(&rules, &roster_files.roster, &series)
        .unwrap()
        .unwrap()
}

fn fraction(matching: u64, total: u64) -> MatchRate {
    MatchRate { matching, total }
}

/// Units, and the sums of both alignments.
const RELEASES: [(&str, usize, u64, u64); 6] = [
    ("01_2020-02-05_071pct", 1250, 128_285, 124_484),
    ("02_2020-02-05_075pct", 70, 134_210, 130_567),
    ("03_2020-02-05_086pct", 200, 156_233, 152_899),
    ("04_2020-02-06_092pct", 104, 164_346, 160_864),
    ("05_2020-02-06_097pct", 87, 172_510, 168_685),
    ("06_2020-02-08_100pct", 54, 176_436, 172_521),
];

/// Each release adds units, and no cell that was published changed before the review of 9 February.
#[test]
#[ignore = "needs the shared data"]
fn six_releases_add_units_and_change_nothing() {
    let (.., series) = read();
    assert_eq!(series.steps.len(), RELEASES.len());
    for (step, (name, added, first, last)) in series.steps.iter().zip(RELEASES) {
        assert_eq!(
            (step.snapshot.name.as_str(), step.added_units.len()),
            (name, added)
        );
        assert!(step.removed_units.is_empty(), "{:?}", step.removed_units);
        let units = step.snapshot.units.values();
        let sums = units.fold((0, 0), |(first, last), unit| {
            (
                first + unit.first_alignment_total().get(),
                last + unit.final_alignment_total().get(),
            )
        });
        assert_eq!(sums, (first, last), "{name}");
    }
    assert_eq!(series.changed_units().count(), 0);
}

/// R9: the attendance of each pool is the number by which all its sites were divided, in every release that
/// shows it.
#[test]
#[ignore = "needs the shared data"]
fn the_attendance_of_every_pool_is_found() {
    let (rules, roster_files, series) = read();
    let known = [
        ("CD1", 448),
        ("CD2", 943),
        ("CD3", 1567),
        ("CD4", 141),
        ("OOS", 1187),
    ];
    let mut pool_count = 0;
    for step in &series.steps {
        let sheets = InferredSheets::infer(&rules, &roster_files.roster, &step.snapshot);
        for (pool, people) in sheets.pool_attendance {
            assert!(
                known.contains(&(pool.as_str(), people.get())),
                "{pool} {people}"
            );
            pool_count += 1;
        }
    }
    assert_eq!(pool_count, 3 + 4 + 5);
}

/// The counts of the last release by code, and the number of satellites to add to a count of precincts.
const CONTRADICTIONS: [(FindingCode, u64, u64); 33] = [
    (FindingCode::EmptySheet, 4, 0),
    (FindingCode::FirstMissing, 1, 0),
    (FindingCode::FinalMissing, 1, 0),
    (FindingCode::DelegatesMissing, 1, 0),
    (FindingCode::ColumnSwap, 4, 0),
    (FindingCode::DuplicateSheet, 6, 0),
    (FindingCode::DuplicateColumn, 14, 0),
    (FindingCode::FinalAboveFirst, 83, 0),
    (FindingCode::TotalsDiffer, 692, 0),
    (FindingCode::DropOverTenth, 116, 2),
    (FindingCode::SatelliteAttendance, 6, 0),
    (FindingCode::ViableLostVotes, 30, 1),
    (FindingCode::ViableToZero, 23, 1),
    (FindingCode::ZeroToViable, 14, 0),
    (FindingCode::NonviableRemainder, 407, 21),
    (FindingCode::MoreGroupsThanDelegates, 56, 0),
    (FindingCode::NoViableGroup, 2, 0),
    (FindingCode::OverAwarded, 23, 0),
    (FindingCode::UnderAwarded, 22, 0),
    (FindingCode::NonviableAwarded, 31, 0),
    (FindingCode::ThresholdRoundedDown, 20, 2),
    (FindingCode::AwardWithoutVotes, 8, 0),
    (FindingCode::ViableUnrewarded, 9, 0),
    (FindingCode::OrderInversion, 5, 0),
    (FindingCode::WrongDistribution, 43, 1),
    (FindingCode::InvalidAward, 111, 0),
    (FindingCode::InvalidSatelliteAward, 5, 0),
    (FindingCode::SingleDelegateNotTop, 19, 0),
    (FindingCode::GameOfChance, 143, 4),
    (FindingCode::SdeNotMultiple, 0, 0),
    (FindingCode::CountyRowDiffers, 0, 0),
    (FindingCode::StalePoolShare, 0, 0),
    (FindingCode::PoolTotalDiffers, 2, 0),
];

#[test]
#[ignore = "needs the shared data"]
fn every_contradiction_of_the_last_release_is_counted() {
    let audit = audit(6);
    let mut wrong = Vec::new();
    for code in FindingCode::ALL {
        let listed = CONTRADICTIONS.iter().find(|(listed, ..)| *listed == code);
        let expected = listed.map_or((0, 0), |(_, count, satellites)| (*count, *satellites));
        let found = (
            audit.places_with_finding(code),
            audit.satellites_outside_analysis(code),
        );
        if found != expected {
            wrong.push(format!("{code}: {found:?}, expected {expected:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    // One more satellite has only an error of alignment.
    assert_eq!(
        (
            audit.error_units().len(),
            audit.error_units_with_satellites().len()
        ),
        (222, 223)
    );
}

#[test]
#[ignore = "needs the shared data"]
fn the_rules_reproduce_what_they_did_and_every_equivalent_is_exact() {
    let last = audit(6);
    assert_eq!(last.shown_units, fraction(1765, 1765));
    assert_eq!(
        last.reproduced_awards.consistent_precincts,
        fraction(1364, 1421)
    );
    assert_eq!(last.reproduced_awards.all_precincts, fraction(1546, 1676));
    assert_eq!(last.exact_sdes.precincts, fraction(1677, 1677));
    assert_eq!(last.exact_sdes.satellites, fraction(83, 83));
    let first = audit(1);
    assert_eq!(first.shown_units, fraction(1250, 1765));
    assert_eq!(
        first.reproduced_awards.consistent_precincts,
        fraction(1150, 1154)
    );
    assert_eq!(
        first
            .reproduced_awards
            .consistent_precincts
            .percent()
            .as_deref(),
        Some("99.65")
    );
    // The published 40 count Scott B52, whose double D52 came with a later release.
    assert_eq!(first.error_units().len(), 39);
    assert_eq!(first.exact_sdes.precincts, fraction(1250, 1250));
}

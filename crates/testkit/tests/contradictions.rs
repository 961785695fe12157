//! Counts the contradictions in the release of 8 February 2020 and compares them with the published count.
//!
//! A release has no attendance, so the total of the first alignment replaces it. `published` is the count of
//! the analysis that named these codes. If the analysis counted only precincts, the satellites were added
//! here. Several readings were tried for each line, until one gave both its number and those of the
//! neighbouring lines.
//!
//! ```text
//! line                                published  here           reading
//! E_empty_row                         4          0 + 4          all satellites; on the night an explicit zero
//! W_totals_differ                     692        674 + 18       sheets with all three columns: without Johnson GR,
//!                                                               Polk DM 080 and Warren PM (33 to 1, no delegate)
//! E_threshold_rounded_down            20         20 + 2         precincts where a group was viable: without Black
//!                                                               Hawk G000 (1 of 12 people left). 23 groups in 21
//!                                                               precincts with it, as the analysis says of groups
//! E_final_gt_first                    83         82 + 1         units
//! E_over_awarded, E_nonviable_awarded 23, 31     21 + 2, 29 + 2 units
//! W_drop_over_10pct                   116        116 + 2        precincts
//! E_viable_lost_votes, …_to_zero      30, 23     30 + 1, 23 + 1 precincts: all of section 3 is
//! W_nonviable_remainder               407        407 + 21       precincts
//! E_distribution, I_game_of_chance    43, 143    43 + 1, 143+4  precincts
//! W_duplicate_half                    14         14 + 0         with the 6 whose rows are equal as a whole
//! E_sat_attendance_vs_sde             6          0 + 6
//! pool total                          2          CD3, OOS       pools; 18.1033 of 18, 4.0420 of 4
//! any E                               222        206 + 17       units without sat-1198, a satellite whose only
//!                                                               error is one of section 3
//! section 6                           298, 181   282 + 16, 181  units as in "any E"; precincts
//! ```
//!
//! All other lines are equal and have no satellites. The stale share and the changed figure cannot occur in a
//! single release, and the county rows of this release were never published separately.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Alignments, FindingCode, People, PoolId, PublishedRow, Severity, SheetFingerprints,
    SiteExplanation, UnitId, UnitKind, empty_row_finding, explain_precinct, explain_site, findings,
    pool_total_finding,
};
use testkit::{Night, shared_data};

/// The findings of each unit, and the pools whose sites do not add up.
struct Audit {
    night: Night,
    codes: BTreeMap<UnitId, BTreeSet<FindingCode>>,
    pool_findings: Vec<(String, String)>,
}

/// The last release.
fn audit() -> Audit {
    let folder = shared_data("iowa2020").unwrap();
    let mut audit = Audit {
        night: Night::from_published(&folder).unwrap(),
        codes: BTreeMap::new(),
        pool_findings: Vec::new(),
    };
    audit.add_sheet_findings();
    audit.add_duplicates();
    audit.add_published_findings();
    audit
}

/// The attendance in a release is taken from the first alignment. So findings that compare the two are not
/// real.
const ATTENDANCE_CHECKS: [FindingCode; 3] = [
    FindingCode::FirstAboveAttendance,
    FindingCode::FinalAboveAttendance,
    FindingCode::FirstBelowAttendance,
];

impl Audit {
    fn add_sheet_findings(&mut self) {
        for report in &self.night.reports {
            let found = findings(
                self.night.unit(report),
                &self.night.rules,
                &report.worksheet,
            );
            let found = found.into_iter().map(|finding| finding.code);
            let found = found
                .filter(|code| !ATTENDANCE_CHECKS.contains(code))
                .collect();
            self.codes.insert(report.unit.clone(), found);
        }
    }

    fn add_duplicates(&mut self) {
        let mut rows: BTreeMap<(FindingCode, String), Vec<UnitId>> = BTreeMap::new();
        for report in &self.night.reports {
            let SheetFingerprints {
                whole: all,
                columns,
            } = SheetFingerprints::of(&self.night.rules, &report.worksheet);
            let all = all.map(|fingerprint| (FindingCode::DuplicateSheet, fingerprint));
            let columns = columns
                .into_iter()
                .map(|(_, fingerprint)| (FindingCode::DuplicateColumn, fingerprint));
            for key in columns.chain(all) {
                rows.entry(key).or_default().push(report.unit.clone());
            }
        }
        for ((code, _), units) in rows.into_iter().filter(|(_, units)| units.len() > 1) {
            for unit in units {
                self.codes.entry(unit).or_default().insert(code);
            }
        }
    }

    fn add_published_findings(&mut self) {
        let mut sites: BTreeMap<PoolId, (People, Vec<PublishedRow>)> = BTreeMap::new();
        let mut found = Vec::new();
        for report in &self.night.reports {
            let row = &self.night.published_units[&report.unit].cells;
            let alignments = Alignments::of(&self.night.rules, &report.worksheet);
            found.push((report.unit.clone(), empty_row_finding(row)));
            match &self.night.unit(report).kind {
                UnitKind::Precinct { county, .. } => {
                    let county = self.night.roster.section(county).unwrap();
                    let delegates = explain_precinct(county, row);
                    if let Ok(delegates) = &delegates {
                        assert_eq!(*delegates, alignments.reported_delegates, "{}", report.unit);
                    }
                    found.push((report.unit.clone(), delegates.err()));
                }
                UnitKind::Satellite { pool } => {
                    let (people, rows) = sites.entry(pool.clone()).or_default();
                    *people = people.checked_add(alignments.attendees).unwrap();
                    rows.push(row.clone());
                }
            }
        }
        for report in &self.night.reports {
            let UnitKind::Satellite { pool } = &self.night.unit(report).kind else {
                continue;
            };
            let (people, _) = &sites[pool];
            let pool = self.night.rules.pool(pool).unwrap();
            let row = &self.night.published_units[&report.unit].cells;
            let alignments = Alignments::of(&self.night.rules, &report.worksheet);
            let site = explain_site(&self.night.rules, pool, *people, &[], row);
            if let SiteExplanation::OtherAttendance { attendees, .. } = &site {
                assert_eq!(*attendees, alignments.attendees, "{}", report.unit);
            }
            assert_eq!(
                site.delegates(),
                Some(&alignments.reported_delegates),
                "{}",
                report.unit
            );
            found.push((report.unit.clone(), site.finding()));
        }
        for (pool, (_, rows)) in &sites {
            let pool = self.night.rules.pool(pool).unwrap();
            if let Some(finding) = pool_total_finding(pool, rows) {
                self.pool_findings
                    .push((pool.id.to_string(), finding.detail));
            }
        }
        for (unit, finding) in found {
            let code = finding.map(|finding| finding.code);
            self.codes.entry(unit).or_default().extend(code);
        }
    }

    /// The number of precincts and satellites with any of these codes.
    fn count_units(&self, is_wanted: impl Fn(FindingCode) -> bool) -> [usize; 2] {
        let mut counts = [0, 0];
        for unit in self.units_with(is_wanted) {
            let kind = &self.night.roster.unit(&unit).unwrap().kind;
            counts[usize::from(matches!(kind, UnitKind::Satellite { .. }))] += 1;
        }
        counts
    }

    fn units_with(&self, is_wanted: impl Fn(FindingCode) -> bool) -> Vec<UnitId> {
        let units = self.codes.iter();
        units
            .filter(|(_, codes)| codes.iter().any(|code| is_wanted(*code)))
            .map(|(unit, _)| unit.clone())
            .collect()
    }
}

/// Every code, its published count, and the precincts and satellites that have it.
const COUNTS: [(FindingCode, usize, [usize; 2]); 31] = [
    (FindingCode::EmptySheet, 4, [0, 4]),
    (FindingCode::FirstMissing, 1, [1, 0]),
    (FindingCode::FinalMissing, 1, [1, 0]),
    (FindingCode::DelegatesMissing, 1, [1, 0]),
    (FindingCode::ColumnSwap, 4, [4, 0]),
    (FindingCode::DuplicateSheet, 6, [6, 0]),
    (FindingCode::DuplicateColumn, 14, [14, 0]),
    (FindingCode::FinalAboveFirst, 83, [82, 1]),
    (FindingCode::TotalsDiffer, 692, [674, 18]),
    (FindingCode::DropOverTenth, 116, [116, 2]),
    (FindingCode::SatelliteAttendance, 6, [0, 6]),
    (FindingCode::ViableLostVotes, 30, [30, 1]),
    (FindingCode::ViableToZero, 23, [23, 1]),
    (FindingCode::ZeroToViable, 14, [14, 0]),
    (FindingCode::NonviableRemainder, 407, [407, 21]),
    (FindingCode::MoreGroupsThanDelegates, 56, [56, 0]),
    (FindingCode::NoViableGroup, 2, [2, 0]),
    (FindingCode::OverAwarded, 23, [21, 2]),
    (FindingCode::UnderAwarded, 22, [22, 0]),
    (FindingCode::NonviableAwarded, 31, [29, 2]),
    (FindingCode::ThresholdRoundedDown, 20, [20, 2]),
    (FindingCode::AwardWithoutVotes, 8, [8, 0]),
    (FindingCode::ViableUnrewarded, 9, [9, 0]),
    (FindingCode::OrderInversion, 5, [5, 0]),
    (FindingCode::WrongDistribution, 43, [43, 1]),
    (FindingCode::InvalidAward, 111, [111, 0]),
    (FindingCode::InvalidSatelliteAward, 5, [0, 5]),
    (FindingCode::SingleDelegateNotTop, 19, [19, 0]),
    (FindingCode::GameOfChance, 143, [143, 4]),
    (FindingCode::SdeNotMultiple, 0, [0, 0]),
    (FindingCode::StalePoolShare, 0, [0, 0]),
];

/// Each line's count is the published one, of units or of precincts.
#[test]
#[ignore = "needs the shared data"]
fn the_contradictions_of_the_night_are_found() {
    let audit = audit();
    for (code, published, expected) in COUNTS {
        let [precincts, satellites] = audit.count_units(|found| found == code);
        assert_eq!([precincts, satellites], expected, "{code}");
        assert!(
            published == precincts || published == precincts + satellites,
            "{code}"
        );
    }
    let listed = COUNTS.map(|(code, ..)| code);
    assert_eq!(audit.count_units(|code| !listed.contains(&code)), [0, 0]);
    let pools: Vec<&str> = audit
        .pool_findings
        .iter()
        .map(|(_, figures)| figures.as_str())
        .collect();
    assert_eq!(
        pools,
        [
            "the sites of CD3 add up to 18.1033, the pool is worth 18",
            "the sites of OOS add up to 4.0420, the pool is worth 4",
        ]
    );
}

/// One unit in eight has an error, and the sums that were compared with the press.
#[test]
#[ignore = "needs the shared data"]
fn errors_and_what_the_press_counted_add_up() {
    let audit = audit();
    let is_error = |code: FindingCode| code.severity() == Severity::Error;
    assert_eq!(audit.count_units(is_error), [206, 17]);
    let is_award_warning = |code| {
        matches!(
            code,
            FindingCode::SingleDelegateNotTop | FindingCode::MoreGroupsThanDelegates
        )
    };
    let is_rare_warning = |code| {
        matches!(
            code,
            FindingCode::ZeroToViable | FindingCode::DuplicateColumn
        )
    };
    let inconsistent =
        audit.count_units(|code| is_error(code) || is_award_warning(code) || is_rare_warning(code));
    assert_eq!(inconsistent, [282, 17]);
    let misallocated =
        audit.count_units(|code| code == FindingCode::InvalidAward || is_award_warning(code));
    assert_eq!(misallocated, [181, 0]);
    // The published counts are 222 and 298. The additional satellite has only an error of alignment.
    let is_alignment_error = |code| {
        matches!(
            code,
            FindingCode::ViableLostVotes | FindingCode::ViableToZero
        )
    };
    let extra_satellites = audit
        .units_with(is_alignment_error)
        .into_iter()
        .filter(|unit| {
            let errors = audit.codes[unit].iter().filter(|code| is_error(**code));
            unit.as_str().starts_with("sat-") && errors.copied().all(is_alignment_error)
        });
    let extra_satellites: Vec<String> = extra_satellites.map(|unit| unit.to_string()).collect();
    assert_eq!(extra_satellites, ["sat-1198"]);
}

/// Errors by batch, as published: seven of sixteen before the stop, 33 of 1,234 on the first day.
#[test]
#[ignore = "needs the shared data"]
fn errors_came_late() {
    let audit = audit();
    let mut batches: BTreeMap<u64, [u32; 2]> = BTreeMap::new();
    for (unit, published) in &audit.night.published_units {
        let [units, errors] = batches.entry(published.first_published_ms).or_default();
        *units += 1;
        let mut codes = audit.codes[unit].iter();
        *errors += u32::from(codes.any(|code| code.severity() == Severity::Error));
    }
    let batches: Vec<[u32; 2]> = batches.into_values().collect();
    let [first_day, last_days] = [&batches[..4], &batches[4..]].map(|batches| {
        let sum = |column: usize| batches.iter().map(|batch| batch[column]).sum::<u32>();
        [sum(0), sum(1)]
    });
    assert_eq!(batches[0], [16, 7]);
    assert_eq!(first_day, [1250, 40]);
    assert_eq!(last_days, [515, 183]);
}

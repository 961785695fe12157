//! A night: the units that report, their sheets, and when the reports arrive.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{ElectionRules, Roster, Unit, UnitId, Worksheet};
use drill::Random;
use drill::sheets::{Slip, plant_slip};
use spreadsheet::past_results::{
    InferredSheets, NightCount, PublishedUnit, RosterFiles, Snapshot, arrivals, has_vote_files,
    snapshot_files,
};
use spreadsheet::{TableError, past_results};

use crate::night_kind::NightKind;
use crate::night_size::NightSize;
use crate::{contest_files, geography};

/// All reports of one night, with the files that are fixed before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Night {
    pub rules: ElectionRules,
    /// Counties and units.
    pub roster: Roster,
    /// One report a unit, in the order of arrival.
    pub reports: Vec<Report>,
    /// Corrections in the later stages of the count, in their order. Each stage has at most one for a unit.
    pub correction_batches: Vec<Vec<Report>>,
    /// Events in the files of a real night that cannot be represented here.
    pub unsupported_events: Vec<String>,
    /// The published results by unit. Empty for a generated night.
    pub published_units: BTreeMap<UnitId, PublishedUnit>,
}

/// One unit's sheet and when it arrives.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Report {
    pub unit: UnitId,
    /// The chair's sheet.
    pub worksheet: Worksheet,
    /// Milliseconds from the first moment a report can arrive.
    pub arrival_ms: u64,
    /// The contradiction that was put into the sheet on purpose, if any.
    pub slip: Option<Slip>,
}

impl Night {
    /// A generated night. The same seed and scale make the same night, to the last count.
    pub fn generate(seed: u64, size: &NightSize) -> Self {
        Self::generate_of_kind(NightKind::Iowa2020, seed, size)
    }

    pub fn generate_of_kind(night_kind: NightKind, seed: u64, size: &NightSize) -> Self {
        let rules = night_kind.rules();
        let geography = geography::generate(seed, &night_kind.adapt_size(size));
        let roster = night_kind.roster(&geography, &mut Random::fork(seed, "roster"));
        let mut sheet_random = Random::fork(seed, "alignments");
        let mut slip_random = Random::fork(seed, "slips");
        let mut arrival_random = Random::fork(seed, "arrivals");
        let mut reports: Vec<Report> = geography
            .attendance
            .iter()
            .map(|(id, attendees)| {
                let unit = roster.unit(id).expect("a size is of a unit");
                let mut worksheet =
                    night_kind.make_worksheet(&mut sheet_random, &rules, unit, *attendees);
                let slip = if slip_random.chance_per_mille(size.slips_per_mille) {
                    plant_slip(&mut slip_random, &rules, unit, &mut worksheet)
                } else {
                    None
                };
                Report {
                    unit: id.clone(),
                    worksheet,
                    arrival_ms: random_arrival_ms(&mut arrival_random),
                    slip,
                }
            })
            .collect();
        reports.sort_by_key(|report| report.arrival_ms);
        Self {
            rules,
            roster,
            reports,
            correction_batches: Vec::new(),
            unsupported_events: Vec::new(),
            published_units: BTreeMap::new(),
        }
    }

    /// A night of `units` units, always the same for the same number.
    pub fn small(units: u64) -> Self {
        Self::generate(2020, &NightSize::with_units(units))
    }

    /// The night of the published releases. `dir` must contain `precincts.csv`, `counties.csv` and
    /// `snapshots/`. Only the last snapshot in the order of names is read.
    pub fn from_published(dir: &Path) -> Result<Self, TableError> {
        let rules = ElectionRules::iowa_2020_published();
        let roster_files = RosterFiles::read(dir, &rules)?;
        let files = snapshot_files(&dir.join("snapshots"))?;
        let last_snapshot = files
            .last()
            .expect("`snapshot_files` refuses an empty folder");
        let snapshot = Snapshot::read(last_snapshot, &roster_files, &rules)?;
        let mut sheets = InferredSheets::infer(&rules, &roster_files.roster, &snapshot).units;
        let report = |arrival: past_results::Arrival| Report {
            worksheet: sheets
                .remove(&arrival.unit)
                .expect("every unit of a snapshot has a sheet"),
            unit: arrival.unit,
            arrival_ms: arrival.offset_ms,
            slip: None,
        };
        Ok(Self {
            reports: arrivals(&snapshot).into_iter().map(report).collect(),
            rules,
            roster: roster_files.roster,
            correction_batches: Vec::new(),
            unsupported_events: Vec::new(),
            published_units: snapshot.units,
        })
    }

    /// The folder of [`Self::straw_polls`].
    pub const STRAW_POLLS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/straw-polls");

    /// A night of 12 precincts with contests. All have `governor` and the question `levy`, and each has `house12` or
    /// `house13`. Every sheet has `ballots`, and `rejected` for each contest, and adds up.
    pub fn straw_polls() -> Self {
        Self::read(Path::new(Self::STRAW_POLLS)).expect("the files of this crate are valid")
    }

    /// A real night, from a folder of any form.
    pub fn read(folder: &Path) -> Result<Self, TableError> {
        if contest_files::has_contests(folder) {
            contest_files::read(folder).map(Self::from_count)
        } else if has_vote_files(folder) {
            Self::from_vote_files(folder)
        } else {
            Self::from_published(folder)
        }
    }

    /// The stages of the count: first the reports, then the corrections of each later stage.
    pub fn report_batches(&self) -> impl Iterator<Item = &[Report]> {
        let corrections = self.correction_batches.iter().map(Vec::as_slice);
        std::iter::once(self.reports.as_slice()).chain(corrections)
    }

    /// A real night that was a simple count. A unit's first sheet is its report. A different sheet in a later
    /// state is a correction.
    pub fn from_vote_files(folder: &Path) -> Result<Self, TableError> {
        NightCount::read(folder).map(Self::from_count)
    }

    fn from_count(count: NightCount) -> Self {
        let NightCount {
            rules,
            roster,
            snapshots,
            skipped_files,
        } = count;
        let mut remarks: Vec<String> = skipped_files
            .into_iter()
            .map(|name| format!("{name} is another vote, which is an election of its own"))
            .collect();
        let mut current_sheets: BTreeMap<UnitId, Worksheet> = BTreeMap::new();
        let mut reports = Vec::new();
        let mut corrections = Vec::new();
        for snapshot in snapshots {
            let missing = current_sheets
                .keys()
                .filter(|unit| !snapshot.sheets.contains_key(unit));
            let missing = missing.count();
            if missing > 0 {
                remarks.push(format!(
                    "{missing} precincts are missing from {}; what they had reported stands",
                    snapshot.name
                ));
            }
            let mut corrected_reports = Vec::new();
            for (unit, worksheet) in snapshot.sheets {
                let before = current_sheets.insert(unit.clone(), worksheet.clone());
                let report = Report {
                    unit,
                    arrival_ms: u64::try_from(reports.len()).unwrap_or(u64::MAX),
                    slip: None,
                    worksheet,
                };
                match before {
                    None => reports.push(report),
                    Some(before) if before == report.worksheet => {}
                    Some(_) => corrected_reports.push(report),
                }
            }
            corrections.push(corrected_reports);
        }
        Self {
            rules,
            roster,
            reports,
            correction_batches: corrections,
            unsupported_events: remarks,
            published_units: BTreeMap::new(),
        }
    }

    pub fn unit(&self, report: &Report) -> &Unit {
        self.roster
            .unit(&report.unit)
            .expect("every report is of a unit of the roster")
    }
}

/// Most reports arrive within the first hour, around its middle. The rest arrive over three more hours.
fn random_arrival_ms(random: &mut Random) -> u64 {
    const MINUTE: u64 = 60_000;
    match random.below(100) {
        0..80 => (0..3).map(|_| random.below(20 * MINUTE)).sum(),
        80..95 => 60 * MINUTE + random.below(60 * MINUTE),
        _ => 120 * MINUTE + random.below(120 * MINUTE),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use caucus::{Alignments, FindingCode, Severity, UnitKind, findings, is_award_permitted};

    #[test]
    fn a_seed_repeats_everything_and_another_does_not() {
        let size = NightSize::with_units(60);
        let night = Night::generate(7, &size);
        assert_eq!(night, Night::generate(7, &size));
        assert_ne!(night, Night::generate(8, &size));
    }

    #[test]
    fn a_night_of_2020_s_size_has_its_shape() {
        let night = Night::generate(1, &NightSize::iowa_2020());
        assert_eq!(night.reports.len(), 1765);
        assert_eq!(night.roster.unit_count(), 1765);
        assert_eq!(night.roster.sections().count(), 99);
        assert!(night.roster.unit_without_pool(&night.rules).is_none());
        let mut delegate_counts: Vec<u64> = night
            .roster
            .units()
            .filter_map(|unit| match &unit.kind {
                UnitKind::Precinct { size, .. } => *size,
                UnitKind::Satellite { .. } => None,
            })
            .collect();
        delegate_counts.sort_unstable();
        assert_eq!(
            (
                delegate_counts.len(),
                delegate_counts[839],
                delegate_counts[0],
                delegate_counts[1677]
            ),
            (1678, 6, 1, 36)
        );
        assert_eq!(
            delegate_counts.iter().filter(|count| **count == 1).count(),
            121
        );
        let mut pools: BTreeMap<String, u64> = BTreeMap::new();
        for unit in night.roster.units() {
            if let UnitKind::Satellite { pool } = &unit.kind {
                *pools.entry(pool.to_string()).or_default() += 1;
            }
        }
        let pools: Vec<u64> = pools.into_values().collect();
        assert_eq!(pools, [12, 17, 20, 11, 27]);
        // Ratios times ten thousand; 2020 spanned 300 to 4,395.
        let ratios = night.roster.sections().map(|county| {
            let (state, convention) = county.worth_ratio();
            10_000 * state / convention
        });
        let (low, high) = ratios.fold((u64::MAX, 0), |(low, high), ratio| {
            (low.min(ratio), high.max(ratio))
        });
        assert!(
            (200..600).contains(&low) && (3900..=4500).contains(&high),
            "{low} {high}"
        );
        let people: u64 = night
            .reports
            .iter()
            .map(|report| night.rules.attendees(&report.worksheet).get())
            .sum();
        assert!((120_000..240_000).contains(&people), "{people}");
        let first_hour = night
            .reports
            .iter()
            .filter(|report| report.arrival_ms < 3_600_000);
        assert!(first_hour.count() > 1300);
    }

    #[test]
    fn without_a_slip_a_sheet_obeys_the_rules_and_with_one_it_does_not() {
        let night = Night::generate(3, &NightSize::with_units(600).with_slips_per_mille(300));
        let mut slips = 0;
        for report in &night.reports {
            let unit = night.unit(report);
            let sheet = &report.worksheet;
            assert!(sheet.lists_cells_of(&night.rules));
            let errors: Vec<FindingCode> = findings(unit, &night.rules, sheet)
                .into_iter()
                .filter(|finding| finding.severity() == Severity::Error)
                .map(|finding| finding.code)
                .collect();
            if report.slip.is_some() {
                slips += 1;
                assert!(!errors.is_empty(), "{report:?}");
            } else {
                assert!(errors.is_empty(), "{errors:?}: {report:?}");
                let reported = Alignments::of(&night.rules, sheet).reported_delegates;
                assert!(is_award_permitted(&night.rules, unit, sheet, &reported));
            }
        }
        assert!((120..=240).contains(&slips), "{slips}");
    }

    #[test]
    fn a_small_night_has_as_many_units_as_asked() {
        for units in [1, 2, 5, 20, 100] {
            let night = Night::small(units);
            assert_eq!(u64::try_from(night.reports.len()), Ok(units));
            assert_eq!(
                Roster::parse(&night.roster.to_string()).unwrap(),
                night.roster
            );
        }
    }
}

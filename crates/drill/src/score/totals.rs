//! Adds the published sheets in a plain loop, and compares the sums with the `csv` export.

use std::collections::BTreeMap;

use caucus::{ContestId, ContestRules, GroupId, UnitKind};
use serde::{Deserialize, Serialize};

use super::Records;

/// The comparison of every column's sums for counties, pools and the whole election. The worth of delegates is not
/// compared, because it is no sum of cells.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TotalsCheck {
    /// How many published reports were added.
    pub reports: usize,
    /// A sentence for each sum that is wrong.
    pub differences: Vec<String>,
}

/// The columns of the export that name a sum.
#[derive(Deserialize)]
struct ExportRow {
    level: String,
    place: String,
    basis: String,
    group: String,
    /// The id of the sheet's column, or `sde`.
    set: String,
    figure: String,
}

/// Sums by level, place, group and column.
type Sums = BTreeMap<[String; 4], u128>;

impl TotalsCheck {
    /// Checks the export of one contest; as in exports, the default is the first. `records` and `export` must be of
    /// the same size of the log.
    pub fn for_contest(records: &Records, contest: Option<ContestId>, export: &[u8]) -> Self {
        let rules = &records.rules;
        let part = contest.and_then(|id| rules.contest_rules(id));
        let part = part.map_or_else(|| rules.first_contest(), AsRef::as_ref);
        let (reports, sums) = sum_reports(records, part);
        let mut differences = compare(sums, export)
            .unwrap_or_else(|error| vec![format!("the export cannot be read: {error}")]);
        if let Some(contest) = part.contest_heading() {
            for difference in &mut differences {
                *difference = format!("{}: {difference}", contest.name);
            }
        }
        Self {
            reports,
            differences,
        }
    }

    /// Adds the check of another contest.
    #[must_use]
    pub fn merge(mut self, other: Self) -> Self {
        self.reports = self.reports.max(other.reports);
        self.differences.extend(other.differences);
        self
    }
}

/// The number of all published reports, and their sums in one contest. No export has the test line.
fn sum_reports(records: &Records, part: &ContestRules) -> (usize, Sums) {
    let mut reports = 0;
    let mut sums = Sums::new();
    for unit in records.roster.real_units() {
        let record = records.units.get(&unit.id).filter(|it| it.is_published);
        let Some(sheet) = record.and_then(|record| record.current_figures()) else {
            continue;
        };
        reports += 1;
        let Some(sheet) = sheet.of_contest(part) else {
            continue;
        };
        let level = match unit.kind {
            UnitKind::Precinct { .. } => "county",
            UnitKind::Satellite { .. } => "pool",
        };
        for (cell, number) in sheet.cells() {
            // Where delegates are awarded, the numbers of the room have no published sums.
            if cell.group.is_none() && records.rules.award().is_some() {
                continue;
            }
            let group = cell.group.as_ref().map_or("", GroupId::as_str);
            for (level, area) in [("state", ""), (level, records.roster.area_of(unit))] {
                let key = [level, area, group, cell.column.as_str()].map(str::to_owned);
                *sums.entry(key).or_default() += u128::from(*number);
            }
        }
    }
    (reports, sums)
}

fn compare(mut sums: Sums, export: &[u8]) -> Result<Vec<String>, csv::Error> {
    let mut differences = Vec::new();
    for row in csv::Reader::from_reader(export).into_deserialize() {
        let mut row: ExportRow = row?;
        let is_area = ["state", "county", "pool"].contains(&row.level.as_str());
        if row.basis != "reported" || row.set == "sde" || !is_area {
            continue;
        }
        if row.level == "state" {
            row.place.clear();
        }
        let key = [row.level, row.place, row.group, row.set];
        let sum = sums.remove(&key).unwrap_or_default();
        if row.figure != sum.to_string() {
            differences.push(describe(&key, &row.figure, sum));
        }
    }
    let absent = sums.iter().filter(|(_, sum)| **sum > 0);
    differences.extend(absent.map(|(key, sum)| describe(key, "nothing", *sum)));
    Ok(differences)
}

fn describe(key: &[String; 4], exported_value: &str, sum: u128) -> String {
    let mut words = key.to_vec();
    words.retain(|word| !word.is_empty());
    let name = words.join(" ");
    format!("{name}: the export has {exported_value}, the reports add up to {sum}")
}

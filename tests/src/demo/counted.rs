//! Replays a real count, and compares its totals with the files. It also lists the mistakes in the files.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use anyhow::Context;
use caucus::{Cell, FindingCode, Group, Severity, SheetRules, UnitId, Worksheet, findings};
use serde::Serialize;
use testkit::{Night, Report};

use super::check::{CheckResults, PartResults};

/// A figure of the cluster and the published one.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize)]
pub(super) struct Pair {
    /// What the cluster shows.
    pub here: u64,
    pub published: u64,
}

/// The comparison of the cluster's results with the files.
#[derive(Debug, Default, Serialize)]
pub(super) struct CountComparison {
    /// Precincts in the files.
    units: usize,
    /// Number of precincts whose final numbers equal those in the newest file that has them, cell by cell.
    units_equal: usize,
    corrections: usize,
    /// Votes for each candidate: in the cluster, and added up from the files.
    votes: BTreeMap<String, Pair>,
    /// Contradictions that were found when the reports were sent, by code.
    mistakes: BTreeMap<&'static str, Mistake>,
    /// Differences between the files and Tally's way of counting.
    remarks: Vec<String>,
}

/// One kind of contradiction.
#[derive(Debug, Serialize)]
struct Mistake {
    /// Number of reports with this contradiction.
    reports: usize,
    /// Whether such a report is put under review.
    holds: bool,
    /// The largest precinct with this contradiction.
    example: String,
    #[serde(skip)]
    size: u64,
}

impl CountComparison {
    /// Whether every number equals the one in the files.
    pub(super) fn all_equal(&self) -> bool {
        let mut votes = self.votes.values();
        self.units > 0
            && self.units_equal == self.units
            && votes.all(|pair| pair.here == pair.published)
    }

    /// Compares the results of a node with the last report of each precinct.
    pub(super) fn of(night: &Night, check_results: &CheckResults) -> anyhow::Result<Self> {
        let mut comparison = Self {
            units: night.reports.len(),
            corrections: night.correction_batches.iter().map(Vec::len).sum(),
            remarks: night.unsupported_events.clone(),
            ..Self::default()
        };
        let mut last: BTreeMap<&UnitId, &Worksheet> = BTreeMap::new();
        for report in night.report_batches().flatten() {
            last.insert(&report.unit, &report.worksheet);
            comparison.look_for_mistakes(night, report);
        }
        let mut unequal = BTreeSet::new();
        for part in &check_results.parts {
            let sheets = last
                .iter()
                .filter_map(|(id, sheet)| Some((*id, sheet.of_contest(&part.rules)?)));
            let sheets: BTreeMap<&UnitId, Worksheet> = sheets.collect();
            unequal.extend(unequal_units(part, &sheets)?);
            comparison.add_votes(&night.rules, part, &sheets)?;
        }
        comparison.units_equal = last.len() - unequal.len();
        Ok(comparison)
    }

    fn add_votes(
        &mut self,
        all_rules: &SheetRules,
        part: &PartResults,
        sheets: &BTreeMap<&UnitId, Worksheet>,
    ) -> anyhow::Result<()> {
        let result = part.rules.form().result_sum();
        for Group { id, .. } in part.rules.groups() {
            let row = part
                .shown
                .statewide
                .iter()
                .find(|row| row.group == id.as_str());
            let name = all_rules.row_name(&part.rules.group_in_report(id));
            let pair = Pair {
                here: row.map_or(0, |row| row.result),
                published: sheets
                    .values()
                    .map(|sheet| sheet.sum_of_group(result, id))
                    .sum(),
            };
            let name = name.with_context(|| format!("`{id}` is no candidate"))?;
            self.votes.insert(name.to_owned(), pair);
        }
        Ok(())
    }

    fn look_for_mistakes(&mut self, night: &Night, report: &Report) {
        let unit = night.unit(report);
        let mut codes: Vec<FindingCode> = Vec::new();
        for finding in findings(unit, &night.rules, &report.worksheet) {
            if codes.contains(&finding.code) {
                continue;
            }
            codes.push(finding.code);
            let size = report.worksheet.total(night.rules.form().result_sum());
            let mistake = self
                .mistakes
                .entry(finding.code.as_str())
                .or_insert_with(|| Mistake {
                    reports: 0,
                    holds: finding.severity() == Severity::Error,
                    example: String::new(),
                    size: 0,
                });
            mistake.reports += 1;
            if mistake.example.is_empty() || size > mistake.size {
                mistake.size = size;
                mistake.example = format!("{} ({}): {}", unit.name, unit.id, finding.detail);
            }
        }
    }
}

/// The units for which a node shows other figures than these sheets of one contest.
fn unequal_units<'u>(
    part: &PartResults,
    sheets: &BTreeMap<&'u UnitId, Worksheet>,
) -> anyhow::Result<Vec<&'u UnitId>> {
    let units = part.shown.units.iter();
    let shown: BTreeMap<&str, _> = units.map(|unit| (unit.unit.as_str(), unit)).collect();
    let mut unequal = Vec::new();
    for (id, sheet) in sheets {
        let unit = shown.get(id.as_str());
        let unit = unit.with_context(|| format!("no node shows unit `{id}`"))?;
        let is_shown = |(cell, number): &(Cell, u64)| {
            let group = cell.group.as_ref().map_or("", |group| group.as_str());
            let row = unit.groups.iter().find(|row| row.group == group);
            row.and_then(|row| row.numbers.get(cell.column.as_str())) == Some(number)
        };
        if !sheet.cells().iter().all(is_shown) {
            unequal.push(*id);
        }
    }
    Ok(unequal)
}

impl fmt::Display for CountComparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            units,
            units_equal: equal,
            corrections,
            ..
        } = self;
        writeln!(f, "\nAgainst the files")?;
        writeln!(
            f,
            "  {equal} of {units} precincts end with the numbers of the newest file that has them"
        )?;
        let equal_count = self
            .votes
            .values()
            .filter(|pair| pair.here == pair.published);
        let equal_count = equal_count.count();
        let all = self.votes.len();
        writeln!(
            f,
            "  {equal_count} of {all} candidates have as many votes as in the files"
        )?;
        if *corrections > 0 {
            writeln!(
                f,
                "  {corrections} reports corrected an earlier one; both are on record"
            )?;
        }
        for (code, mistake) in &self.mistakes {
            let Mistake {
                reports,
                holds,
                example,
                ..
            } = mistake;
            let what = if *holds {
                "were put under review"
            } else {
                "were noted"
            };
            writeln!(f, "  {reports} reports {what}: {code}\n      {example}")?;
        }
        self.remarks
            .iter()
            .try_for_each(|remark| writeln!(f, "  {remark}"))
    }
}

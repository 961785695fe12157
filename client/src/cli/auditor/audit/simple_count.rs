//! Audits a simple count in published files: checks every sheet against its own sums.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{Basis, Finding, Results, Severity, Standing, UnitId, findings};
use files::whole::folder_of;
use serde::Serialize;
use spreadsheet::past_results::{
    CountSnapshot, Equivalents, NightCount, has_vote_files, is_vote_file,
};

use crate::cli::shared::{CliError, CliResult, Exit, OrFail as _, Output, table, warn};

/// Whether a file is one snapshot of a simple count.
pub(super) fn is_count_file(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    name.starts_with("votes-") && has_vote_files(folder_of(file)) || is_vote_file(file)
}

/// Checks every sheet of a snapshot against the sums of its form.
pub(super) fn run(file: &Path, office: Option<&str>, show_all: bool, output: Output) -> CliResult {
    let count = NightCount::of_file(folder_of(file), file, office)
        .or_fail(Exit::Usage, "the count cannot be read")?;
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    let mut snapshots = count.snapshots.iter();
    let snapshot = snapshots.find(|it| it.name == name).ok_or_else(|| {
        CliError::usage(format!("`{name}` belongs to another vote"))
            .advise("put the files of each vote into a separate folder")
    })?;
    for file in &count.skipped_files {
        warn(&format!("{file} belongs to another vote and was skipped"));
    }
    for warning in &snapshot.warnings {
        warn(warning);
    }
    let audit = CountAudit::new(&count, snapshot)?;
    let text = || audit.to_text(show_all);
    output.print_result("tally.audit-count/v1", &audit.to_json(show_all), text)
}

struct CountAudit<'c> {
    count: &'c NightCount,
    snapshot: &'c CountSnapshot,
    results: Results,
    /// The findings, errors first.
    findings: Vec<(&'c UnitId, Finding)>,
}

#[derive(Serialize)]
struct CountJson<'a> {
    any_error: u64,
    findings: BTreeMap<&'static str, usize>,
    release: &'a str,
    units: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    units_by_finding: Option<Vec<FindingJson<'a>>>,
    units_of: usize,
    votes: BTreeMap<String, u64>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    warnings: &'a [String],
}

#[derive(Serialize)]
struct FindingJson<'a> {
    code: &'static str,
    figures: &'a str,
    unit: &'a str,
}

impl<'c> CountAudit<'c> {
    fn new(count: &'c NightCount, snapshot: &'c CountSnapshot) -> CliResult<Self> {
        let NightCount { rules, roster, .. } = count;
        let sheets = snapshot.sheets.iter();
        let sheets = sheets.filter_map(|(unit, sheet)| Some((roster.unit(unit)?, sheet)));
        let reports = sheets.clone();
        let reports = reports.map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
        let results = Results::of(Basis::Reported, rules, roster, reports)
            .or_fail(Exit::Usage, "the totals of the count cannot be calculated")?;
        let findings = sheets.flat_map(|(unit, sheet)| {
            let findings = findings(unit, rules, sheet).into_iter();
            findings.map(|finding| (&unit.id, finding))
        });
        let mut findings: Vec<_> = findings.collect();
        findings.sort_by_key(|(_, finding)| (finding.severity(), finding.code));
        Ok(Self {
            count,
            snapshot,
            results,
            findings,
        })
    }

    fn units_with_errors(&self) -> u64 {
        let errors = self.findings.iter();
        let errors = errors.filter(|(_, finding)| finding.severity() == Severity::Error);
        let units: BTreeSet<&UnitId> = errors.map(|(unit, _)| *unit).collect();
        u64::try_from(units.len()).unwrap_or(u64::MAX)
    }

    fn finding_counts(&self) -> Vec<(&'static str, usize)> {
        self.findings
            .chunk_by(|(_, one), (_, other)| one.code == other.code)
            .filter_map(|chunk| Some((chunk.first()?.1.code.as_str(), chunk.len())))
            .collect()
    }

    fn to_json(&self, show_all: bool) -> CountJson<'_> {
        let result_columns = self.count.rules.form().result_sum();
        let rows = self.results.statewide.iter().filter_map(|row| {
            let votes = row.sum_of(&self.count.rules, result_columns);
            Some((row.group.as_ref()?.to_string(), votes))
        });
        let findings = self.findings.iter().map(|(unit, finding)| FindingJson {
            code: finding.code.as_str(),
            figures: &finding.detail,
            unit: unit.as_str(),
        });
        CountJson {
            any_error: self.units_with_errors(),
            findings: self.finding_counts().into_iter().collect(),
            release: &self.snapshot.name,
            units: self.snapshot.sheets.len(),
            units_by_finding: show_all.then(|| findings.collect()),
            units_of: self.count.roster.unit_count(),
            votes: rows.collect(),
            warnings: &self.snapshot.warnings,
        }
    }

    fn to_text(&self, show_all: bool) -> String {
        let NightCount { rules, roster, .. } = self.count;
        let units = u64::try_from(self.snapshot.sheets.len()).unwrap_or(u64::MAX);
        let errors = self.units_with_errors();
        let heading = format!(
            "{}: {units} of {} precincts\n  with an error  {errors} of {units} ({} %)",
            self.snapshot.name,
            roster.unit_count(),
            results::percent_rounded_down(errors, units)
        );
        let totals = super::totals_table(rules, &self.results, Equivalents::Present);
        let mut sections = vec![heading, totals];
        if !self.findings.is_empty() {
            let counts = self.finding_counts().into_iter();
            let counts = counts.map(|(code, count)| [code.to_owned(), count.to_string()]);
            sections.push(table(["finding", "precincts"], counts));
        }
        let findings = self.findings.iter();
        let findings = findings.filter(|(_, it)| show_all || it.severity() == Severity::Error);
        let rows = findings.map(|(unit, it)| [unit.to_string(), it.for_headquarters()]);
        let rows: Vec<_> = rows.collect();
        if !rows.is_empty() {
            sections.push(table(["where", "what"], rows));
        }
        sections.join("\n\n")
    }
}

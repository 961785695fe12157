//! Audits a simple count in published files: checks every sheet against its own sums.

use std::path::Path;

use caucus::{Basis, Finding, Results, Severity, Standing, UnitId, findings};
use client_core::disk::folder_of;
use release::{Equivalents, NightCount, State, has_votes, is_counted};
use serde_json::{Value, json};

use super::super::results::contest_totals;
use crate::cli::shared::{
    Exit, Failure, OrFail as _, Outcome, Output, describe, table, warn, without_nulls,
};

/// Whether a file is one state of a simple count.
pub(super) fn is_state(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    name.starts_with("votes-") && is_counted(folder_of(file)) || has_votes(file)
}

/// Checks every sheet of a state against the sums of its form.
pub(super) fn run(file: &Path, office: Option<&str>, all: bool, output: Output) -> Outcome {
    let counted = NightCount::of_file(folder_of(file), file, office)
        .or_fail(Exit::Usage, "the count cannot be read")?;
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    let state = counted.states.iter().find(|state| state.name == name);
    let state = state.ok_or_else(|| {
        Failure::new(Exit::Usage, format!("`{name}` belongs to another vote"))
            .now("put the files of each vote into a separate folder")
    })?;
    for other in &counted.others {
        warn(&format!("{other} belongs to another vote and was skipped"));
    }
    for warning in &state.warnings {
        warn(warning);
    }
    let audited = CountAudit::of(&counted, state)?;
    output.result("tally.audit-count/v1", &audited.report(all), || {
        audited.words(all)
    })
}

struct CountAudit<'c> {
    counted: &'c NightCount,
    state: &'c State,
    results: Results,
    /// The findings, errors first.
    found: Vec<(&'c UnitId, Finding)>,
}

impl<'c> CountAudit<'c> {
    fn of(counted: &'c NightCount, state: &'c State) -> Outcome<Self> {
        let NightCount { rules, roster, .. } = counted;
        let sheets = state.sheets.iter();
        let sheets = sheets.filter_map(|(unit, sheet)| Some((roster.unit(unit)?, sheet)));
        let results = Results::of(
            Basis::Reported,
            rules,
            roster,
            sheets
                .clone()
                .map(|(unit, sheet)| (unit, sheet, Standing::Received)),
        )
        .or_fail(Exit::Usage, "the totals of the count cannot be calculated")?;
        let found = sheets.flat_map(|(unit, sheet)| {
            let found = findings(unit, rules, sheet).into_iter();
            found.map(|finding| (&unit.id, finding))
        });
        let mut found: Vec<_> = found.collect();
        found.sort_by_key(|(_, finding)| (finding.severity(), finding.code));
        Ok(Self {
            counted,
            state,
            results,
            found,
        })
    }

    fn errors(&self) -> u64 {
        let errors = self.found.iter();
        let errors = errors.filter(|(_, finding)| finding.severity() == Severity::Error);
        let mut units: Vec<&UnitId> = errors.map(|(unit, _)| *unit).collect();
        units.sort();
        units.dedup();
        u64::try_from(units.len()).unwrap_or(u64::MAX)
    }

    /// How many precincts have each finding.
    fn counts(&self) -> Vec<(&'static str, usize)> {
        let codes = self
            .found
            .chunk_by(|(_, one), (_, other)| one.code == other.code);
        codes
            .filter_map(|same| Some((same.first()?.1.code.as_str(), same.len())))
            .collect()
    }

    fn report(&self, all: bool) -> Value {
        let result = self.counted.rules.form().result();
        let rows = self.results.statewide.iter().filter_map(|row| {
            let votes = row.of(&self.counted.rules, result);
            Some((row.group.as_ref()?.to_string(), votes))
        });
        let found = self.found.iter().map(|(unit, finding)| {
            json!({ "unit": unit.to_string(), "code": finding.code.as_str(), "figures": finding.figures })
        });
        without_nulls(json!({
            "release": self.state.name,
            "units": self.state.sheets.len(),
            "units_of": self.counted.roster.unit_count(),
            "any_error": self.errors(),
            "findings": self.counts().into_iter().collect::<Value>(),
            "votes": rows.collect::<Value>(),
            "warnings": Some(&self.state.warnings).filter(|warnings| !warnings.is_empty()),
            "units_by_finding": all.then(|| found.collect::<Value>()),
        }))
    }

    fn words(&self, all: bool) -> String {
        let NightCount { rules, roster, .. } = self.counted;
        let units = u64::try_from(self.state.sheets.len()).unwrap_or(u64::MAX);
        let errors = self.errors();
        let head = format!(
            "{}: {units} of {} precincts\n  with an error  {errors} of {units} ({} %)",
            self.state.name,
            roster.unit_count(),
            export::percent_rounded_down(errors, units)
        );
        let mut rows: Vec<_> = self.results.statewide.iter().collect();
        rows.sort_by(|one, other| other.sde.cmp(&one.sde));
        let name = |group: &caucus::GroupId| describe::group(rules, group);
        let mut parts = vec![
            head,
            contest_totals(rules, rows, Equivalents::Published, name),
        ];
        if !self.found.is_empty() {
            let counts = self.counts().into_iter();
            let counts = counts.map(|(code, count)| [code.to_owned(), count.to_string()]);
            parts.push(table(["finding", "precincts"], counts));
        }
        let shown = self.found.iter();
        let mut shown = shown
            .filter(|(_, finding)| all || finding.severity() == Severity::Error)
            .map(|(unit, finding)| [unit.to_string(), finding.for_headquarters()])
            .peekable();
        if shown.peek().is_some() {
            parts.push(table(["where", "what"], shown));
        }
        parts.join("\n\n")
    }
}

//! Applies the table of checks to an observation. The faults of nodes are those that the nodes report
//! themselves. The other limits are in `assets::runbooks::limits`.

mod activity;
mod addresses;
mod cluster;
mod machines;
mod nodes;
mod services;
#[cfg(test)]
mod tests;

use std::cmp::Ordering;

use assets::runbooks;

use crate::health::checks::{self, Check, CheckName, Impact, Severity};
use crate::health::history::{CHART_MINUTES, History};
use crate::health::observation::Observation;
use crate::health::scripts::SiteDifferences;
use crate::health::summary::{ChartData, Health, Progress, State};
use crate::health::verdict::{Problem, UNKNOWN_HEADLINE, Verdict};
use crate::health::wording;
use crate::members::View;
use crate::members::health::awaits_init;

/// What the checks have found so far, and the worst effect on chairs.
#[derive(Debug, Default)]
pub(super) struct Diagnosis {
    /// Causes come before their effects.
    pub(super) findings: Vec<Finding>,
    impact: Impact,
    /// The sites whose scripts were downloaded for this diagnosis.
    pub(super) compared_sites: Vec<SiteDifferences>,
}

#[derive(Debug)]
pub(super) struct Finding {
    pub(super) check: Check,
    pub(super) message: String,
    node: Option<String>,
    /// Whether another finding explains it. Its runbook would lead elsewhere, so the verdict leaves it out.
    is_symptom: bool,
}

impl Finding {
    /// Its entry in the verdict, if it has one.
    pub(super) fn problem(&self) -> Option<Problem> {
        Some(Problem {
            runbook: self.check.runbook.filter(|_| !self.is_symptom)?,
            message: wording::as_sentence(&self.message),
            node: self.node.clone(),
        })
    }
}

impl Diagnosis {
    pub(super) fn add(&mut self, check: Check, message: impl Into<String>) {
        self.add_for_node(None, check, message);
    }

    fn add_for_node(&mut self, node: Option<&str>, check: Check, message: impl Into<String>) {
        self.raise_impact(check.impact);
        self.findings.push(Finding {
            check,
            message: message.into(),
            node: node
                .filter(|it| runbooks::is_node_id(it))
                .map(str::to_owned),
            is_symptom: false,
        });
    }

    /// What the doctor says if no check with this name finds a problem.
    pub(super) fn pass(&mut self, name: CheckName, message: impl Into<String>) {
        self.add(checks::check(name, Severity::Passed), message);
    }

    /// Runs checks. If `is_explained`, their findings follow from an earlier one.
    fn add_symptoms<T>(&mut self, is_explained: bool, run: impl FnOnce(&mut Self) -> T) -> T {
        let earlier_count = self.findings.len();
        let result = run(self);
        for finding in self.findings.iter_mut().skip(earlier_count) {
            finding.is_symptom |= is_explained;
        }
        result
    }

    fn problems(&self) -> Vec<Problem> {
        self.findings.iter().filter_map(Finding::problem).collect()
    }

    fn raise_impact(&mut self, impact: Impact) {
        self.impact = self.impact.max(impact);
    }

    fn state(&self) -> State {
        match self.impact.cmp(&Impact::Unknown) {
            _ if self.impact == Impact::Unaffected && self.problems().is_empty() => State::Good,
            Ordering::Less => State::Warning,
            Ordering::Equal => State::NotChecked,
            Ordering::Greater => State::Failed,
        }
    }

    fn headline(&self, observation: &Observation) -> &'static str {
        match self.impact {
            Impact::Unaffected if self.problems().is_empty() => "Chairs get receipts",
            Impact::Unaffected => "Chairs get receipts, but something needs attention",
            Impact::ReportsStopped => "Chairs can get receipts, but reports have stopped",
            Impact::SomeCannotOpenPage => {
                "Chairs get receipts, but some need their card's other address"
            }
            Impact::NoMargin => "Chairs get receipts, but no further node may fail",
            Impact::Slow => "Chairs get receipts, but slowly",
            Impact::Unknown => UNKNOWN_HEADLINE,
            Impact::SomeUnanswered => "Some chairs wait for their receipts",
            Impact::TestReportsFail => "Chairs may get no receipts: the test reports fail",
            Impact::ReportsRefused => "Most reports are refused and get no receipt",
            Impact::NoPage => "Chairs get no receipts unless they have opened the page before",
            Impact::NoReceipts if awaits_init(&observation.view) => {
                "Chairs get no receipts: the cluster has not been started"
            }
            Impact::NoReceipts => "Chairs get no receipts",
            Impact::NoAnswer => "Chairs probably get no receipts: no node answers",
            Impact::FalseTotals => "One node publishes other totals than the rest",
            Impact::ChangedScripts => "Phones get a changed page, which could steal their keys",
            Impact::LogLost => "The log has lost entries that had receipts",
        }
    }
}

impl Verdict {
    /// Judges the nodes' answers alone.
    pub fn of_nodes(view: &View) -> Self {
        let observation = Observation::of_nodes(view.clone());
        evaluate(&observation, &History::default()).verdict
    }
}

pub(crate) fn evaluate(observation: &Observation, history: &History) -> Health {
    let mut all_findings = Diagnosis::default();
    let diagnosis = &mut all_findings;
    let [log, scripts, totals] = services::comparison_rows(&observation.comparisons, diagnosis);
    let nodes = cluster::diagnose(observation, history, diagnosis);
    let mut services = addresses::diagnose(observation, diagnosis);
    addresses::check_expiry(observation, diagnosis);
    services.extend([
        scripts,
        log,
        totals,
        nodes::self_test_row(&observation.view),
        activity::refusals_row(observation, diagnosis),
        services::test_report_row(observation, diagnosis),
        services::results_row(&observation.external, diagnosis),
        services::backup_row(&observation.external, diagnosis),
        services::watchers_row(&observation.comparisons, diagnosis),
    ]);
    services.extend(services::witness_rows(observation, diagnosis));
    activity::check_waits(observation, diagnosis);
    activity::check_stall(observation, diagnosis);
    let headquarters = activity::queue_rows(observation, diagnosis);
    let zone = history.zone();
    let time = |unix_seconds, format| wording::format_time(unix_seconds, &zone, format);
    let time_ago = |minutes: u64| time(observation.now.saturating_sub(minutes * 60), "%-I:%M");
    Health {
        verdict: Verdict {
            state: all_findings.state(),
            headline: all_findings.headline(observation),
            problems: all_findings.problems(),
            diagnosis: all_findings,
        },
        title: history.title.clone(),
        is_rehearsal: history.is_rehearsal,
        time: time(observation.now, "%-I:%M:%S %p %Z"),
        leader: cluster::leader_text(&observation.view),
        nodes,
        progress: observation.newest_activity().map(|it| Progress {
            reported: it.reported,
            precincts: it.precincts,
        }),
        services,
        headquarters,
        charts: ChartData {
            minutes: history.minutes.iter().cloned().collect(),
            time_labels: [CHART_MINUTES, CHART_MINUTES / 2].map(time_ago),
        },
    }
}

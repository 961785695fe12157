//! Judges an observation. The faults of nodes are those that the nodes report themselves. The other limits are in
//! `assets::runbooks::limits`.

mod activity;
mod addresses;
mod nodes;
mod services;
#[cfg(test)]
mod tests;

use crate::members::View;
use crate::members::health::awaits_init;
use assets::runbooks;

use crate::health::history::{CHART_MINUTES, History};
use crate::health::observation::Observation;
use crate::health::summary::{ChartData, Health, Progress};
use crate::health::verdict::{Problem, State, UNKNOWN_HEADLINE, Verdict};
use crate::health::wording;

/// The problems so far, and the worst effect on chairs.
#[derive(Debug, Default)]
struct Diagnosis {
    problems: Vec<Problem>,
    /// So many of the first problems are faults of the nodes or of what they serve.
    fault_count: usize,
    impact: Impact,
}

/// What chairs meet, from the best to the worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Impact {
    #[default]
    Unaffected,
    Stalled,
    SomeCannotOpen,
    NoMargin,
    Slow,
    Unknown,
    SomeUnanswered,
    TestsFail,
    Refused,
    NoPage,
    NoReceipts,
    NoAnswer,
    FalseTotals,
    ChangedScripts,
    LogLost,
}

impl Diagnosis {
    fn add(&mut self, runbook: &'static str, message: &str) {
        self.add_for_node(None, runbook, message);
    }

    fn add_for_node(&mut self, node: Option<&str>, runbook: &'static str, message: &str) {
        self.problems.push(Problem {
            message: wording::as_sentence(message),
            runbook,
            node: node.filter(|it| runbooks::is_id(it)).map(str::to_owned),
        });
    }

    fn raise_impact(&mut self, impact: Impact) {
        self.impact = self.impact.max(impact);
    }

    fn headline(&self, observation: &Observation) -> (State, &'static str) {
        let warning = State::Warning;
        let failed = State::Failed;
        match self.impact {
            Impact::Unaffected if self.problems.is_empty() => (State::Good, "Chairs get receipts"),
            Impact::Unaffected => (
                warning,
                "Chairs get receipts, but something needs attention",
            ),
            Impact::Stalled => (warning, "Chairs can get receipts, but reports have stopped"),
            Impact::SomeCannotOpen => (
                warning,
                "Chairs get receipts, but some need their card's other address",
            ),
            Impact::NoMargin => (warning, "Chairs get receipts, but no further node may fail"),
            Impact::Slow => (warning, "Chairs get receipts, but slowly"),
            Impact::Unknown => (State::NotChecked, UNKNOWN_HEADLINE),
            Impact::SomeUnanswered => (failed, "Some chairs wait for their receipts"),
            Impact::TestsFail => (failed, "Chairs may get no receipts: the test reports fail"),
            Impact::Refused => (failed, "Most reports are refused and get no receipt"),
            Impact::NoPage => (
                failed,
                "Chairs get no receipts unless they have opened the page before",
            ),
            Impact::NoReceipts if awaits_init(&observation.view) => (
                failed,
                "Chairs get no receipts: the cluster has not been started",
            ),
            Impact::NoReceipts => (failed, "Chairs get no receipts"),
            Impact::NoAnswer => (failed, "Chairs probably get no receipts: no node answers"),
            Impact::FalseTotals => (failed, "One node publishes other totals than the rest"),
            Impact::ChangedScripts => (
                failed,
                "Phones get a changed page, which could steal their keys",
            ),
            Impact::LogLost => (failed, "The log has lost entries that had receipts"),
        }
    }
}

impl Verdict {
    /// Judges the nodes' answers alone.
    pub fn of_nodes(view: &View) -> Self {
        let observation = Observation::of_nodes(view.clone(), Vec::new());
        evaluate(&observation, &History::default()).verdict
    }
}

pub(crate) fn evaluate(observation: &Observation, history: &History) -> Health {
    let diagnosis = &mut Diagnosis::default();
    let [log, scripts, totals] = services::comparison_rows(&observation.comparisons, diagnosis);
    let nodes = nodes::diagnose(observation, history, diagnosis);
    let mut services = addresses::diagnose(&observation.external, diagnosis);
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
    let (state, headline) = diagnosis.headline(observation);
    let zone = history.zone();
    let time = |unix_seconds, format| wording::format_time(unix_seconds, &zone, format);
    let time_ago = |minutes: u64| time(observation.now.saturating_sub(minutes * 60), "%-I:%M");
    Health {
        verdict: Verdict {
            state,
            headline,
            problems: std::mem::take(&mut diagnosis.problems),
            fault_count: diagnosis.fault_count,
        },
        title: history.title.clone(),
        is_rehearsal: history.is_rehearsal,
        time: time(observation.now, "%-I:%M:%S %p %Z"),
        leader: nodes::leader_text(&observation.view),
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

//! The verdict and the answers from outside the nodes, as metrics for Prometheus.

use crate::exposition::gauges;
use crate::health::observation::{Comparison, Observation, SiteProbe};
use crate::health::summary::State;
use crate::health::verdict::Verdict;

/// An address of the cards or for readers, and one machine behind it.
const MACHINE_LABELS: [&str; 2] = ["address", "machine"];

pub(crate) fn encode(observation: &Observation, verdict: &Verdict) -> String {
    let external = &observation.external;
    let comparisons = &observation.comparisons;
    let differs = |it: &Comparison| ([], it.differs().into());
    let results_age = || external.results_age.iter();
    [
        encode_verdict(verdict),
        gauges(
            "tally_canary_machine_up",
            "1 if the chairs' page loads from this machine behind an address of the cards.",
            MACHINE_LABELS,
            external.card_sites.iter().flatten().flat_map(machine_series),
        ),
        gauges(
            "tally_canary_certificate_expiry_timestamp_seconds",
            "When the certificate of this machine behind an address of the cards or for readers expires.",
            MACHINE_LABELS,
            external.card_and_results_sites().flat_map(expiry_series),
        ),
        gauges(
            "tally_canary_scripts_changed",
            "1 if an address of the cards serves other scripts than the canary's.",
            [],
            comparisons.scripts.iter().map(differs),
        ),
        gauges(
            "tally_canary_totals_differ",
            "1 if a node publishes other totals than most nodes.",
            [],
            comparisons.totals.iter().map(differs),
        ),
        gauges(
            "tally_canary_log_lost",
            "1 if the log lacks leaves of a checkpoint that the canary has seen.",
            [],
            comparisons.log.iter().map(differs),
        ),
        gauges(
            "tally_canary_results_up",
            "1 if the readers' address gives results.",
            [],
            results_age().map(|age| ([], age.is_ok().into())),
        ),
        gauges(
            "tally_canary_results_age_seconds",
            "The age of the results at the readers' address.",
            [],
            results_age().flatten().map(|age| ([], *age)),
        ),
    ]
    .concat()
}

fn encode_verdict(verdict: &Verdict) -> String {
    let state = match verdict.state {
        State::Good => 0,
        State::NotChecked | State::Warning => 1,
        State::Failed => 2,
    };
    let problems = verdict.problems.iter().map(|problem| {
        let node = problem.node.clone().unwrap_or_default();
        ([problem.runbook.to_string(), node], 1)
    });
    let help = "The health page's verdict: 0 is good, 1 a warning, 2 a failure.";
    let headline = ([verdict.headline.to_owned()], state);
    let state = gauges("tally_canary_verdict", help, ["headline"], [headline]);
    let help = "1 for each problem of the verdict.";
    state + &gauges("tally_canary_problem", help, ["runbook", "node"], problems)
}

/// A name that points to no machine has one series, so that it raises the same alert.
fn machine_series(probe: &SiteProbe) -> Vec<([String; 2], u64)> {
    let Ok(machines) = &probe.machines else {
        return vec![([probe.site.to_string(), "none".to_owned()], 0)];
    };
    let series = machines.iter().map(|machine| {
        let labels = [probe.site.to_string(), machine.address.ip().to_string()];
        (labels, machine.fault.is_none().into())
    });
    series.collect()
}

fn expiry_series(probe: &SiteProbe) -> impl Iterator<Item = ([String; 2], u64)> {
    probe.machines.iter().flatten().filter_map(|machine| {
        let labels = [probe.site.to_string(), machine.address.ip().to_string()];
        Some((labels, machine.certificate_expiry?))
    })
}

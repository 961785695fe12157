//! The verdict and the answers from outside the nodes, in Prometheus' text format.

use std::collections::BTreeSet;
use std::fmt::Display;

use crate::health::observation::{Comparison, Observation, SiteProbe};
use crate::health::verdict::{State, Verdict};

pub(crate) fn encode(observation: &Observation, verdict: &Verdict) -> String {
    let external = &observation.external;
    let comparisons = &observation.comparisons;
    let card_sites = || external.card_sites.iter().flatten();
    let diff_series = |it: &Comparison| (String::new(), it.differs().into());
    let results_age = external.results_age.iter();
    let is_up = results_age
        .clone()
        .map(|it| (String::new(), it.is_ok().into()));
    let age = results_age.flatten().map(|age| (String::new(), *age));
    [
        encode_verdict(verdict),
        gauge(
            "tally_canary_machine_up",
            "1 if the chairs' page loads from this machine behind an address of the cards.",
            card_sites().flat_map(machine_series),
        ),
        gauge(
            "tally_canary_certificate_expiry_timestamp_seconds",
            "When the certificate of this machine behind an address of the cards or for readers expires.",
            external.card_and_results_sites().flat_map(expiry_series),
        ),
        gauge(
            "tally_canary_scripts_changed",
            "1 if an address of the cards serves other scripts than the canary's.",
            comparisons.scripts.iter().map(diff_series),
        ),
        gauge(
            "tally_canary_totals_differ",
            "1 if a node publishes other totals than most nodes.",
            comparisons.totals.iter().map(diff_series),
        ),
        gauge(
            "tally_canary_log_lost",
            "1 if the log lacks leaves of a checkpoint that the canary has seen.",
            comparisons.log.iter().map(diff_series),
        ),
        gauge(
            "tally_canary_results_up",
            "1 if the readers' address gives results.",
            is_up,
        ),
        gauge(
            "tally_canary_results_age_seconds",
            "The age of the results at the readers' address.",
            age,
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
    let headline = format!("{{headline={:?}}}", verdict.headline);
    let problems = verdict.problems.iter().map(|it| {
        let node = it.node.as_deref().unwrap_or_default();
        (format!("{{runbook={:?},node={node:?}}}", it.runbook), 1)
    });
    let problems: BTreeSet<_> = problems.collect();
    let help = "The health page's verdict: 0 is good, 1 a warning, 2 a failure.";
    let state = gauge("tally_canary_verdict", help, [(headline, state)]);
    let help = "1 for each problem of the verdict.";
    state + &gauge("tally_canary_problem", help, problems)
}

/// A name that leads to no machine has one series, so that it raises the same alert.
fn machine_series(site_probe: &SiteProbe) -> Vec<(String, u64)> {
    let Ok(machines) = &site_probe.machines else {
        return vec![(labels(site_probe, "none"), 0)];
    };
    let series = machines.iter().map(|it| {
        let is_up = it.fault.is_none();
        (labels(site_probe, it.address.ip()), is_up.into())
    });
    series.collect()
}

fn expiry_series(site_probe: &SiteProbe) -> impl Iterator<Item = (String, u64)> {
    let machines = site_probe.machines.iter().flatten();
    machines.filter_map(|it| Some((labels(site_probe, it.address.ip()), it.expiry?)))
}

fn labels(site_probe: &SiteProbe, machine: impl Display) -> String {
    let site = site_probe.site.to_string();
    format!("{{address={site:?},machine=\"{machine}\"}}")
}

fn gauge(name: &str, help: &str, series: impl IntoIterator<Item = (String, u64)>) -> String {
    let head = format!("# HELP {name} {help}\n# TYPE {name} gauge\n");
    let series = series.into_iter();
    let lines = series.map(|(labels, value)| format!("{name}{labels} {value}\n"));
    std::iter::once(head).chain(lines).collect()
}

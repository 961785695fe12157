//! The answers from outside the nodes, in Prometheus' text format.

use crate::look::{AddressLook, Outside};

pub(crate) fn encode(outside: &Outside) -> String {
    let machines = outside.addresses.iter().flatten().flat_map(machines);
    let results = outside.results.iter();
    let is_up = results.clone().map(|it| (String::new(), it.is_ok().into()));
    let age = results.flatten().map(|age| (String::new(), *age));
    [
        gauge(
            "tally_canary_machine_up",
            "1 if the chairs' page loads from this machine behind an address of the cards.",
            machines,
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

/// A name that leads to no machine has one series, so that it raises the same alert.
fn machines(address: &AddressLook) -> Vec<(String, u64)> {
    let series = |machine: String, is_up: bool| {
        let site = address.site.to_string();
        (
            format!("{{address={site:?},machine={machine:?}}}"),
            is_up.into(),
        )
    };
    let Ok(machines) = &address.machines else {
        return vec![series("none".to_owned(), false)];
    };
    let machines = machines.iter();
    machines
        .map(|it| series(it.address.ip().to_string(), it.fault.is_none()))
        .collect()
}

fn gauge(name: &str, help: &str, series: impl Iterator<Item = (String, u64)>) -> String {
    let head = format!("# HELP {name} {help}\n# TYPE {name} gauge\n");
    let lines = series.map(|(labels, value)| format!("{name}{labels} {value}\n"));
    std::iter::once(head).chain(lines).collect()
}

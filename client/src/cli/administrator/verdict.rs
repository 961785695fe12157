//! Gets the verdict for a command. Beside the nodes it checks what the election's `tally.env` names, as a canary would.

use std::str::FromStr;

use admin::auditor::log_monitor::LogMonitor;
use admin::health::{Monitor, Targets, Verdict, WebSite};
use admin::members::View;
use receipt::Fingerprint;

use crate::cli::shared::installed_docs::with_doc_paths;
use crate::cli::shared::{CliResult, Exit, NetworkFlags, OrFail, file_io};

/// Asks the nodes. Sites that are not given are those of the environment.
pub(super) async fn fetch(
    network: &NetworkFlags,
    mut card_sites: Vec<WebSite>,
    results_site: Option<WebSite>,
) -> CliResult<(View, Verdict)> {
    let connections = network.connect()?;
    if card_sites.is_empty() {
        let variables = ["TALLY_PAGES", "TALLY_SECOND_PAGES"];
        card_sites.extend(variables.into_iter().filter_map(parse_env));
    }
    let monitor = Monitor::new(Targets {
        nodes: network.nodes.clone(),
        ca_pem: file_io::read(network.ca_file()?)?,
        card_sites: [card_sites.first().cloned(), card_sites.get(1).cloned()],
        results_site,
        backups: None,
    });
    let monitor = monitor.or_fail(Exit::Usage, "cannot set up the connections")?;
    let fingerprint =
        parse_env::<String>("TALLY_FINGERPRINT").and_then(|it| Fingerprint::parse(&it).ok());
    let monitor_settings = parse_env("TALLY_STATE").zip(fingerprint);
    let log_monitor = monitor_settings
        .map(|(folder, fingerprint)| LogMonitor::new(folder, connections.clone(), fingerprint));
    Ok(Box::pin(monitor.check_once(&connections, log_monitor)).await)
}

/// The exit of commands that check the cluster.
pub(super) fn health_exit(healthy: bool, view: &View) -> Exit {
    match (healthy, view.responding().next()) {
        (true, _) => Exit::Done,
        (false, None) => Exit::NoAnswer,
        (false, Some(_)) => Exit::Unhealthy,
    }
}

/// Names the documents and runbooks by their paths on this machine.
pub(super) fn with_local_paths(text: &str) -> String {
    with_doc_paths(text, &std::env::current_exe().unwrap_or_default())
}

/// A value that cannot be used leaves out its check. It must not keep a command from judging the nodes.
pub(super) fn parse_env<T: FromStr>(name: &str) -> Option<T> {
    let text = std::env::var(name).ok().filter(|it| !it.is_empty())?;
    text.parse().ok()
}

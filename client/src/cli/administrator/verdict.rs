//! Gets the verdict for a command. Beside the nodes it checks what the election's `tally.env` names, as a canary would.

use std::str::FromStr;

use admin::health::{Comparisons, Monitor, Targets, Verdict, WebSite};
use admin::members::View;
use futures::future::OptionFuture;
use receipt::Fingerprint;

use super::log_monitor::LogMonitor;
use super::script_check;
use crate::cli::shared::installed_docs::with_doc_paths;
use crate::cli::shared::{CliResult, Exit, NetworkFlags, OrFail, file_io};

/// Asks the nodes. If `card_sites` is empty, the cards' addresses are those of the environment.
pub(super) async fn fetch(
    network: &NetworkFlags,
    mut card_sites: Vec<WebSite>,
) -> CliResult<(View, Verdict)> {
    let connections = network.connect()?;
    let ca_pem = file_io::read(network.ca_file()?)?;
    if card_sites.is_empty() {
        let variables = ["TALLY_PAGES", "TALLY_SECOND_PAGES"];
        card_sites.extend(variables.into_iter().filter_map(parse_env));
    }
    let monitor = Monitor::new(Targets {
        nodes: network.nodes.clone(),
        ca_pem: ca_pem.clone(),
        card_sites: [card_sites.first().cloned(), card_sites.get(1).cloned()],
        results_site: parse_env("TALLY_READERS"),
        backups: None,
    });
    let fingerprint =
        parse_env::<String>("TALLY_FINGERPRINT").and_then(|it| Fingerprint::parse(&it).ok());
    let monitor_settings = parse_env("TALLY_STATE").zip(fingerprint);
    let mut log_monitor = monitor_settings
        .map(|(folder, fingerprint)| LogMonitor::new(folder, connections.clone(), fingerprint));
    let comparing = async {
        let log = OptionFuture::from(log_monitor.as_mut().map(LogMonitor::check));
        let scripts = (!card_sites.is_empty())
            .then(|| script_check::compare_once(&card_sites, &ca_pem, &connections));
        let (log, scripts) = futures::join!(log, OptionFuture::from(scripts));
        Comparisons {
            log,
            scripts,
            ..Comparisons::default()
        }
    };
    let monitor = monitor.or_fail(Exit::Usage, "cannot set up the connections")?;
    Ok(monitor.check_once(Box::pin(comparing)).await)
}

/// The verdict's lines, with the runbooks' paths on this machine.
pub(super) fn text(verdict: &Verdict) -> String {
    let program = std::env::current_exe().unwrap_or_default();
    with_doc_paths(&verdict.to_string(), &program)
}

/// A value that cannot be used leaves out its check. It must not keep a command from judging the nodes.
fn parse_env<T: FromStr>(name: &str) -> Option<T> {
    let text = std::env::var(name).ok().filter(|it| !it.is_empty())?;
    text.parse().ok()
}

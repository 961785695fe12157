//! `tally doctor`: runs a list of checks on the cluster, and explains how to fix each problem.
//!
//! It asks the nodes and never logs in to their machines, because the people on call may have no access to them.

pub(crate) mod checklist;
mod readiness;

use admin::health::{Checkup, Severity, Verdict, WebSite};
use admin::members::View;
use clap::Args;
use cluster_client::connection::{BadAddress, NodeAddress};
use proto::v1::EarlyReport;
use tlog::UnixSeconds;

use super::status::{restartable_line, untested_line};
use super::verdict::{self, health_exit, with_local_paths};
use crate::cli::shared::{CliResult, NetworkFlags, Output, Wording, file_io};

/// Check the cluster, explain how to fix problems, and say which node may be restarted now.
#[derive(Debug, Args)]
#[command(after_help = "\
Exit codes: 0 if no check has failed, even with warnings; 5 if a check has failed; 3 if no node
responds. With --readiness: 0 if every item is proven; 5 if one is missing; 11 if none is missing,
but one is not checked.

Examples:
  tally doctor --page report.example --page report2.example --readers results.example
  tally doctor --readiness --page report.example --prometheus 127.0.0.1:9090 --key ADMIN.key
  tally doctor --json | jq '.checks[] | select(.verdict != \"passed\")'")]
pub(crate) struct Doctor {
    /// An address that phones open, including that of a proxy. Its scripts are compared with this program's. Repeat it
    /// for each [default: the nodes' names, without the comparison].
    #[arg(long = "page", value_name = "HOST", value_parser = parse_page)]
    pages: Vec<NodeAddress>,
    /// The address at which the public reads the results. They must be current there.
    #[arg(
        id = "readers",
        long = "readers",
        env = "TALLY_READERS",
        value_name = "URL"
    )]
    results_site: Option<WebSite>,
    #[command(flatten)]
    readiness_flags: readiness::ReadinessFlags,
    #[command(flatten)]
    network: NetworkFlags,
}

impl Doctor {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        if self.readiness_flags.readiness {
            let (view, checklist) = self.readiness(output).await?;
            return readiness::show(output, &checklist, &view);
        }
        let (view, checkup) = self.run_checks(output).await?;
        output.print_result("tally.doctor/v1", &checkup, || text(&checkup, &view))?;
        Ok(health_exit(checkup.healthy, &view))
    }

    async fn run_checks(&self, output: Output) -> CliResult<(View, Checkup)> {
        let network = &self.network;
        let card_sites = self.pages.iter().filter_map(|it| it.as_str().parse().ok());
        let results_site = self.results_site.clone();
        let (view, verdict) = verdict::fetch(network, card_sites.collect(), results_site).await?;
        let checkup = checkup(network, &view, verdict, &self.pages, output.json).await?;
        Ok((view, checkup))
    }
}

/// The checks, with the paths of this machine. For people, times are in the zone that the nodes name.
pub(crate) async fn checkup(
    network: &NetworkFlags,
    view: &View,
    verdict: Verdict,
    pages: &[NodeAddress],
    is_json: bool,
) -> CliResult<Checkup> {
    let connections = network.connect()?;
    let ca_pem = file_io::read(network.ca_file()?)?;
    let name_reports = async |reports: &[EarlyReport]| {
        if is_json {
            return report_names(reports, &Wording::for_json());
        }
        report_names(reports, &Wording::default().with_zone_of(network).await)
    };
    let checkup_future = Checkup::run(&connections, &ca_pem, view, verdict, pages, name_reports);
    let mut checkup = Box::pin(checkup_future).await;
    for line in &mut checkup.checks {
        line.remedy = line.remedy.as_deref().map(with_local_paths);
    }
    Ok(checkup)
}

fn report_names(reports: &[EarlyReport], wording: &Wording) -> String {
    const MAX_NAMED: usize = 10;
    let descriptions = reports.iter().take(MAX_NAMED).map(|report| {
        let time = wording.time_text(UnixSeconds::new(report.time));
        let preposition = wording.screen_or_json("on", "at");
        format!("{} ({}) {preposition} {time}", report.name, report.unit)
    });
    let remainder = reports.len().saturating_sub(MAX_NAMED);
    let remainder = (remainder > 0).then(|| format!("and {remainder} more"));
    let names: Vec<String> = descriptions.chain(remainder).collect();
    names.join(wording.screen_or_json("; ", ", "))
}

fn text(checkup: &Checkup, view: &View) -> String {
    let mut lines = Vec::new();
    for (check, number) in checkup.checks.iter().zip(1..) {
        let mark = match check.severity {
            Severity::Passed => '✓',
            Severity::NotChecked => '?',
            Severity::Warning => '!',
            Severity::Failed | Severity::Fault => '✗',
        };
        lines.push(format!("{number:>2} {mark} {}", check.message));
        lines.extend(check.remedy.iter().map(|remedy| format!("      {remedy}")));
    }
    lines.extend(untested_line(view));
    lines.push(with_local_paths(&checkup.verdict.to_string()));
    lines.push(restartable_line(&checkup.restartable));
    lines.join("\n")
}

/// Parses `https://report.example`, `report.example` or an address with its port.
fn parse_page(text: &str) -> Result<NodeAddress, BadAddress> {
    NodeAddress::parse(text).or_else(|_| {
        let host = text.strip_prefix("https://").unwrap_or(text);
        NodeAddress::parse(&format!("{}:443", host.trim_end_matches('/')))
    })
}

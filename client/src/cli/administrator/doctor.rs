//! `tally doctor`: runs a list of checks on the cluster, and explains how to fix each problem.
//!
//! It asks the nodes and never logs in to their machines, because the people on call may have no access to them.

mod alerts;
mod backups;
pub(crate) mod checklist;
mod health;
pub(super) mod monitoring;
mod readiness;

use admin::health::WebSite;
use admin::members::View;
use admin::members::checkup::{self, Check, Verdict};
use admin::members::health::untested_nodes;
use admin::members::phones::check_pages;
use clap::Args;
use cluster_client::bundle;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::{BadAddress, Connections, NodeAddress};
use headquarters::readiness::Readiness;
use proto::v1::EarlyReport;
use serde_json::{Value, json};
use tlog::UnixSeconds;

use super::status::{health_exit, not_checked_line, restartable_line};
use super::{script_check, verdict};
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::installed_docs::with_doc_paths;
use crate::cli::shared::{CliResult, Output, Wording, file_io, warnings, without_nulls};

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
        hide_env_values = true,
        value_name = "URL"
    )]
    results_site: Option<WebSite>,
    #[command(flatten)]
    readiness_flags: readiness::ReadinessFlags,
    #[command(flatten)]
    network: NetworkFlags,
}

pub(crate) struct Checkup {
    checks: Vec<Check>,
    verdict: admin::health::Verdict,
    restartable: Vec<String>,
    /// The nodes that have not tested the path of a report.
    untested_nodes: Vec<String>,
}

impl Doctor {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        if self.readiness_flags.readiness {
            let (view, checklist) = self.readiness(output).await?;
            return readiness::show(output, &checklist, &view);
        }
        let (view, checkup) = self.run_checks(output).await?;
        output.result("tally.doctor/v1", &checkup.json(), || checkup.text())?;
        Ok(health_exit(checkup.is_healthy(), &view))
    }

    /// The list that `--readiness` prints, after the nodes' answers on which it rests.
    pub(crate) async fn readiness(&self, output: Output) -> CliResult<(View, Readiness)> {
        let (view, checkup) = self.run_checks(output).await?;
        let checklist = Box::pin(self.checklist(output, &view, &checkup)).await?;
        Ok((view, readiness::with_installed_paths(checklist)))
    }

    async fn run_checks(&self, output: Output) -> CliResult<(View, Checkup)> {
        let connections = self.network.connect()?;
        let card_sites = self.pages.iter().filter_map(|it| it.as_str().parse().ok());
        let (view, verdict) = verdict::fetch(&self.network, card_sites.collect()).await?;
        let zone_source = (!output.json).then_some(&self.network);
        let mut checkup =
            Checkup::run(&connections, &view, verdict, &self.pages, zone_source).await;
        let ca_pem = file_io::read(self.network.ca_file()?)?;
        let scripts = script_check::check(&self.pages, &ca_pem, &view).await;
        checkup.checks.extend(scripts);
        if let Some(site) = &self.results_site {
            checkup.checks.push(check_results_site(site, &ca_pem).await);
        }
        Ok((view, checkup))
    }
}

impl Checkup {
    /// Checks the nodes, and the certificates at the addresses that phones open: `page_hosts`, or else the nodes.
    /// With a `zone_source`, times are written for people, in the zone that those nodes name.
    pub(crate) async fn run(
        connections: &Connections,
        view: &View,
        verdict: admin::health::Verdict,
        page_hosts: &[NodeAddress],
        zone_source: Option<&NetworkFlags>,
    ) -> Self {
        let now = SystemClock::start().unix();
        let mut checks = if view.responding().next().is_some() {
            checkup::run(view, now, bundle::closing_time(connections).await)
        } else {
            checkup::run(view, now, None)
        };
        // Without a leader, other checks fail.
        if view.leader().is_ok() {
            checks.extend(match connections.effect_of("").await {
                Ok(night) => check_early_reports(&night.early, zone_source).await,
                Err(error) => {
                    let problem = format!(
                        "not checked whether reports came before the election opened: {error}"
                    );
                    Check::of_problems(
                        "early_reports",
                        Verdict::Warning,
                        [problem],
                        "run this command again",
                    )
                }
            });
        }
        let nodes: Vec<NodeAddress> = connections.addresses().cloned().collect();
        checks.extend(match page_hosts {
            [] => check_pages(&nodes, false).await,
            page_hosts => check_pages(page_hosts, true).await,
        });
        let untested = untested_nodes(view);
        Self {
            checks,
            verdict,
            restartable: checkup::restartable(view),
            untested_nodes: untested.into_iter().map(str::to_owned).collect(),
        }
    }

    fn is_healthy(&self) -> bool {
        let mut checks = self.checks.iter();
        checks.all(|check| check.verdict != Verdict::Failed) && self.verdict.faults().is_empty()
    }

    pub(crate) fn json(&self) -> Value {
        let check = |it: &Check| {
            without_nulls(
                json!({ "check": it.name, "verdict": it.verdict, "says": it.message, "mend": remedy(it) }),
            )
        };
        json!({
            "healthy": self.is_healthy(),
            "health": self.verdict,
            "checks": self.checks.iter().map(check).collect::<Vec<_>>(),
            "restartable": self.restartable,
            "not_checked": self.untested_nodes,
        })
    }

    fn text(&self) -> String {
        let mut lines = Vec::new();
        for (check, number) in self.checks.iter().zip(1..) {
            let mark = match check.verdict {
                Verdict::Passed => '✓',
                Verdict::Warning => '!',
                Verdict::Failed => '✗',
            };
            lines.push(format!("{number:>2} {mark} {}", check.message));
            lines.extend(remedy(check).map(|remedy| format!("      {remedy}")));
        }
        lines.extend(not_checked_line(&self.untested_nodes));
        lines.push(verdict::text(&self.verdict));
        lines.push(restartable_line(&self.restartable));
        lines.join("\n")
    }
}

async fn check_results_site(site: &WebSite, ca_pem: &[u8]) -> Check {
    let fault = admin::health::check_results(site, ca_pem).await.err();
    let problem = fault.map(|cause| format!("{site} gives readers no current results: {cause}"));
    let passed = format!("{site} gives readers current results");
    let remedy = "ops/runbooks/TallyResultsStale.md has the usual causes";
    Check::passed("readers", passed).unless_problems(Verdict::Failed, problem, remedy)
}

async fn check_early_reports(
    early_reports: &[EarlyReport],
    zone_source: Option<&NetworkFlags>,
) -> Option<Check> {
    const MAX_NAMED: usize = 10;
    if early_reports.is_empty() {
        return None;
    }
    let wording = match zone_source {
        Some(network) => Wording::default().with_zone_of(network).await,
        None => Wording::for_json(),
    };
    let named = early_reports.iter().take(MAX_NAMED).map(|report| {
        let time = wording.time(UnixSeconds::new(report.time));
        let preposition = wording.screen_or_json("on", "at");
        format!("{} ({}) {preposition} {time}", report.name, report.unit)
    });
    let more = early_reports.len().saturating_sub(MAX_NAMED);
    let names: Vec<String> = named
        .chain((more > 0).then(|| format!("and {more} more")))
        .collect();
    let names = names.join(wording.screen_or_json("; ", ", "));
    let problem = format!("these reports came before the election opened, and they count: {names}");
    let remedy = warnings::EARLY_REMEDY;
    Check::of_problems("early_reports", Verdict::Warning, [problem], remedy)
}

/// How to fix a problem, with the paths of this machine.
fn remedy(check: &Check) -> Option<String> {
    let program = std::env::current_exe().unwrap_or_default();
    check.remedy.map(|text| with_doc_paths(text, &program))
}

/// Parses `https://report.example`, `report.example` or an address with its port.
fn parse_page(text: &str) -> Result<NodeAddress, BadAddress> {
    NodeAddress::parse(text).or_else(|_| {
        let host = text.strip_prefix("https://").unwrap_or(text);
        NodeAddress::parse(&format!("{}:443", host.trim_end_matches('/')))
    })
}

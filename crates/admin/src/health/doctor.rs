//! The list of `tally doctor`: the findings of the verdict, and those of checks that need further requests.

use std::collections::BTreeMap;

use cluster_client::bundle;
use cluster_client::connection::{Connections, NodeAddress};
use proto::v1::EarlyReport;
use serde::Serialize;

use crate::health::checks::{self, CheckName, Severity};
use crate::health::diagnosis::{Diagnosis, Finding};
use crate::health::scripts;
use crate::health::verdict::Verdict;
use crate::health::wording::format_day;
use crate::members::checkup::restartable_nodes;
use crate::members::health::unchecked_nodes;
use crate::members::{View, phones};

#[derive(Debug, Serialize)]
pub struct Checkup {
    pub healthy: bool,
    #[serde(rename = "health")]
    pub verdict: Verdict,
    pub checks: Vec<CheckLine>,
    pub restartable: Vec<String>,
    /// The voters that have not tested the path of a report, or were not asked.
    pub not_checked: Vec<String>,
}

/// All problems of the checks with one name, or else why they have passed.
#[derive(Debug, Serialize)]
pub struct CheckLine {
    #[serde(rename = "check")]
    pub name: CheckName,
    #[serde(rename = "verdict")]
    pub severity: Severity,
    #[serde(rename = "says")]
    pub message: String,
    #[serde(rename = "mend", skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
}

impl Checkup {
    /// Checks the certificates and scripts at `page_hosts`, or else the nodes' certificates. `name_reports` lists
    /// reports for the reader, with their times.
    pub async fn run(
        connections: &Connections,
        ca_pem: &[u8],
        view: &View,
        mut verdict: Verdict,
        page_hosts: &[NodeAddress],
        name_reports: impl AsyncFnOnce(&[EarlyReport]) -> String,
    ) -> Self {
        let diagnosis = &mut verdict.diagnosis;
        // Without a leader, other checks fail.
        if view.leader().is_ok() {
            if let Some(closes) = bundle::closing_time(connections).await {
                check_expiry_at_close(view, closes.get(), diagnosis);
            } else {
                let message = "not checked whether the certificates last until the election closes";
                diagnosis.add(checks::CLOSING_TIME_UNKNOWN, message);
            }
            match connections.effect_of("").await {
                Ok(night) if night.early.is_empty() => {}
                Ok(night) => {
                    let names = name_reports(night.early.as_slice()).await;
                    let message = format!(
                        "these reports came before the election opened, and they count: {names}"
                    );
                    diagnosis.add(checks::EARLY_REPORTS, message);
                }
                Err(error) => {
                    let message = format!(
                        "not checked whether reports came before the election opened: {error}"
                    );
                    diagnosis.add(checks::EARLY_REPORTS_UNKNOWN, message);
                }
            }
        }
        check_phones(connections, page_hosts, diagnosis).await;
        scripts::check(page_hosts, ca_pem, view, diagnosis).await;
        Self::new(view, verdict)
    }

    pub(super) fn new(view: &View, verdict: Verdict) -> Self {
        let mut by_name: BTreeMap<CheckName, Vec<&Finding>> = BTreeMap::new();
        for finding in &verdict.diagnosis.findings {
            by_name.entry(finding.check.name).or_default().push(finding);
        }
        for name in [CheckName::NoVote, CheckName::Members, CheckName::Other] {
            by_name.remove(&name);
        }
        let checks: Vec<_> = by_name.into_values().filter_map(CheckLine::of).collect();
        let has_failed = checks.iter().any(|it| it.severity >= Severity::Failed);
        Self {
            healthy: !has_failed && verdict.faults().is_empty(),
            verdict,
            checks,
            restartable: restartable_nodes(view),
            not_checked: unchecked_nodes(view),
        }
    }
}

impl CheckLine {
    /// The remedy is that of the first of the worst findings, because the others may follow from it.
    fn of(mut findings: Vec<&Finding>) -> Option<Self> {
        let worst_finding = findings.iter().rev().max_by_key(|it| it.check.severity)?;
        let check = worst_finding.check;
        if check.severity != Severity::Passed {
            findings.retain(|it| it.check.severity != Severity::Passed);
        }
        let messages: Vec<&str> = findings.iter().map(|it| it.message.as_str()).collect();
        let runbook_advice = |name| format!("ops/runbooks/{name}.md says what to do");
        let remedy = check.remedy.map(str::to_owned);
        Some(Self {
            name: check.name,
            severity: check.severity,
            message: messages.join("; "),
            remedy: remedy.or_else(|| check.runbook.map(runbook_advice)),
        })
    }
}

/// A certificate that is valid for months may still expire before the night.
pub(super) fn check_expiry_at_close(view: &View, closes: u64, diagnosis: &mut Diagnosis) {
    let statuses = view.statuses();
    let ending = statuses.filter(|it| it.certificate_expires.is_some_and(|end| end < closes));
    let ids: Vec<&str> = ending.map(|it| it.node.as_str()).collect();
    if !ids.is_empty() {
        let message = format!(
            "a certificate of {} ends before the election closes on {}",
            ids.join(", "),
            format_day(closes)
        );
        diagnosis.add(checks::CERTIFICATE_TOO_SHORT, message);
    }
}

async fn check_phones(
    connections: &Connections,
    page_hosts: &[NodeAddress],
    diagnosis: &mut Diagnosis,
) {
    let nodes: Vec<NodeAddress> = connections.addresses().cloned().collect();
    let (servers, passed) = match page_hosts {
        [] => (
            nodes.as_slice(),
            "phones accept the certificates of the nodes that respond; --page checks an address on the cards",
        ),
        _ => (page_hosts, "phones accept the certificates of the pages"),
    };
    if let Some(problems) = phones::check_pages(servers, !page_hosts.is_empty()).await {
        for problem in problems {
            diagnosis.add(checks::PHONES_REFUSE, problem);
        }
        diagnosis.pass(CheckName::Phones, passed);
    }
}

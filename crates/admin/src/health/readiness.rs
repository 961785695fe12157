//! The list before the night: makes the checks that no node can make, and joins them with a node's own.

mod alerts;
mod backups;
mod cluster;

use std::path::Path;

use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::{CliResult, Exit, Narrator, OrFail};
use headquarters::readiness::{Check, Findings, Readiness};
use proto::v1::NodeStatus;
use receipt::Fingerprint;
use tlog::{SignerKey, b64};

pub use self::alerts::AlertCheck;
use crate::desks::{DeskClient, DeskError, desk_failure};
use crate::health::doctor::Checkup;
use crate::members::View;

/// The most characters of evidence in one shared finding, so that four of them fit into a note.
const MAX_EVIDENCE_CHARS: usize = 800;

/// What to check beside the nodes. Parts that are left out are listed as not checked.
#[derive(Debug)]
pub struct ReadinessCheck<'r> {
    pub connections: &'r Connections,
    pub ca_pem: &'r [u8],
    /// The only election whose nodes may answer.
    pub election: Option<Fingerprint>,
    /// The addresses that the doctor has checked as phones do.
    pub page_hosts: &'r [NodeAddress],
    pub backups: Option<&'r Path>,
    pub alerts: Option<AlertCheck>,
    /// An administrator's key, with which the findings are shared with supervisors.
    pub admin_key: Option<SignerKey>,
}

impl ReadinessCheck<'_> {
    pub async fn run(
        &self,
        narrator: impl Narrator,
        view: &View,
        checkup: &Checkup,
    ) -> CliResult<Readiness> {
        let mut own_checks = vec![cluster::check_nodes(checkup, view)];
        own_checks.extend(cluster::check_phones(&checkup.checks, self.page_hosts));
        let responding = || view.distinct_responding();
        let with_log = || responding().filter(|it| it.status.tree_size > 0);
        let Some(node) = view.leader().ok().or_else(|| with_log().next()) else {
            return Ok(unchecked_checklist().with_checks(own_checks));
        };
        if let Some(folder) = self.backups {
            own_checks.push(backups::check_folder(folder, node, self.connections).await);
        } else if let Some(alerts) = &self.alerts {
            own_checks.push(backups::check_metrics(&alerts.prometheus, node.status).await);
        }
        if let Some(alerts) = &self.alerts {
            own_checks.push(alerts.run(node.status).await);
        }
        // The first answer counts, and the leader has the newest state.
        let others = with_log().filter(|it| it.status.node != node.status.node);
        let nodes = [node].into_iter().chain(others);
        let addresses: Vec<NodeAddress> = nodes.map(|it| it.address.clone()).collect();
        let desks = DeskClient::open(&addresses, self.ca_pem);
        let desks = desks.or_fail(Exit::Usage, "cannot set up the connections")?;
        let desks = desks.of_election(self.election);
        match &self.admin_key {
            Some(key) => share_checks(narrator, &desks, node.status, own_checks, key).await,
            None => Ok(fetch_checklist(&desks).await.with_checks(own_checks)),
        }
    }
}

/// The list if no node has the election. Backups and alerts cannot be matched with it either.
fn unchecked_checklist() -> Readiness {
    let cause = "no node with the election responds";
    let remedy = "fix the nodes first";
    let list = Readiness::unknown(cause, remedy);
    let not_checked = |check: &Check| Check::not_checked(check.topic, cause, remedy);
    let checks: Vec<_> = list.checks.iter().map(not_checked).collect();
    list.with_checks(checks)
}

/// A node's own checks. If none sends them, they are listed as not checked.
async fn fetch_checklist(desks: &DeskClient) -> Readiness {
    first_checklist(desks.readiness().await).unwrap_or_else(|error| {
        let (cause, remedy) = match &error {
            DeskError::Refused { code, .. } if code == "403" => (
                "this machine is outside the networks of headquarters".to_owned(),
                "add `--key ADMIN.key`, or run the command at headquarters",
            ),
            DeskError::Refused { .. } | DeskError::Unavailable(_) => {
                (error.to_string(), "run the command again")
            }
        };
        Readiness::unknown(&cause, remedy)
    })
}

/// Sends the findings to the nodes, and returns the list that supervisors now see.
async fn share_checks(
    narrator: impl Narrator,
    desks: &DeskClient,
    node: &NodeStatus,
    own_checks: Vec<Check>,
    key: &SignerKey,
) -> CliResult<Readiness> {
    const NOT_SHARED: &str = "the findings were not shared";
    let findings = Findings {
        election: node.election.clone(),
        genesis: b64::encode(&node.genesis),
        time: SystemClock::start().unix().get(),
        checks: own_checks.iter().cloned().map(truncate_evidence).collect(),
    };
    let answers = desks.share_checks(&findings, key).await;
    let answers = answers.or_fail(Exit::Failed, NOT_SHARED)?;
    let stored_count = answers.iter().flatten().count();
    let list = first_checklist(answers).map_err(|error| {
        desk_failure(NOT_SHARED, &error).advise("without --key the command only prints the list")
    })?;
    let members = node.members.len();
    if stored_count < members {
        narrator.warn(&format!(
            "only {stored_count} of {members} nodes have the findings; a supervisor's page may lack them"
        ));
    } else {
        narrator.say(&format!(
            "{stored_count} nodes show this list to supervisors, under Readiness at /desk"
        ));
    }
    // An earlier proof must not hide that this run could not repeat it.
    for check in &own_checks {
        let is_earlier =
            |it: &Check| it.topic == check.topic && it.checked.is_some() && it.state != check.state;
        if list.checks.iter().any(is_earlier) {
            narrator.warn(&format!(
                "an earlier finding stays in the list; this run found: {}",
                check.says
            ));
        }
    }
    Ok(list.with_checks(own_checks.into_iter().filter(Check::is_missing_now)))
}

fn truncate_evidence(mut check: Check) -> Check {
    if let Some((end, _)) = check.says.char_indices().nth(MAX_EVIDENCE_CHARS) {
        check.says.replace_range(end.., "…");
    }
    check
}

/// The first list, or else the first error.
fn first_checklist(answers: Vec<Result<Readiness, DeskError>>) -> Result<Readiness, DeskError> {
    let first = answers.into_iter().min_by_key(Result::is_err);
    first.unwrap_or_else(|| Err(DeskError::Unavailable("there are no nodes".to_owned())))
}

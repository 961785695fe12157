//! `tally doctor --readiness`: makes the checks that no node can make, and joins them with a node's own.

use std::path::PathBuf;

use admin::desks::{DeskClient, DeskError};
use admin::members::View;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use headquarters::readiness::{Check, Findings, Readiness, Verdict};
use proto::v1::NodeStatus;
use tlog::{SignerKey, b64};

use super::alerts::AlertFlags;
use super::{Checkup, Doctor, backups, checklist, health};
use crate::cli::administrator::status::health_exit;
use crate::cli::headquarters::desk_failure;
use crate::cli::shared::installed_docs::with_doc_paths;
use crate::cli::shared::{CliResult, Exit, OrFail, Output, Passphrases, warn};

/// The most characters of evidence in one shared finding, so that four of them fit into a note.
const MAX_EVIDENCE_CHARS: usize = 800;

/// The flags of the checklist.
#[derive(Debug, Args)]
#[command(next_help_heading = "Before the night")]
pub(super) struct ReadinessFlags {
    /// List what is proven for the night, what is missing and what is not checked, with one verdict.
    #[arg(long)]
    pub(super) readiness: bool,
    /// The folder of the backups. The newest is verified and compared with the cluster's log.
    #[arg(long, value_name = "DIR", requires = "readiness")]
    backups: Option<PathBuf>,
    /// An administrator's key. It signs the findings, and supervisors see them at /desk for a day.
    #[arg(long, value_name = "FILE", requires = "readiness")]
    key: Option<PathBuf>,
    #[command(flatten)]
    alerts: AlertFlags,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl Doctor {
    pub(super) async fn checklist(
        &self,
        output: Output,
        view: &View,
        checkup: &Checkup,
    ) -> CliResult<Readiness> {
        let flags = &self.readiness_flags;
        let connections = self.network.connect()?;
        let open = |file: &PathBuf| flags.passphrases.signer(output, file);
        let key = flags.key.as_ref().map(open).transpose()?;
        let mut own_checks = vec![health::check_nodes(checkup, view)];
        own_checks.extend(health::check_phones(&checkup.checks, &self.pages));

        let node_with_log = view.responding().find(|node| node.status.tree_size > 0);
        let Some(node) = view.leader().ok().or(node_with_log) else {
            return Ok(unchecked_checklist().with_checks(own_checks));
        };
        let prometheus = flags.alerts.prometheus()?;
        own_checks.extend(match (&flags.backups, &prometheus) {
            (Some(folder), _) => Some(backups::check_folder(folder, node, &connections).await),
            (None, Some(prometheus)) => Some(backups::check_metrics(prometheus, node.status).await),
            (None, None) => None,
        });
        if let Some(prometheus) = &prometheus {
            own_checks.push(flags.alerts.check(prometheus, node.status).await);
        }
        // The first answer counts, and the leader has the newest state.
        let mut responding_network = self.network.clone();
        let other_nodes = view.responding().filter(|it| it.status.tree_size > 0);
        let nodes = [node].into_iter().chain(other_nodes);
        responding_network.nodes = nodes.map(|it| it.address.clone()).collect();
        let desks = responding_network.desk_client()?;
        match key {
            Some(key) => share_checks(output, &desks, node.status, own_checks, &key).await,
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
    output: Output,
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
        warn(&format!(
            "only {stored_count} of {members} nodes have the findings; a supervisor's page may lack them"
        ));
    } else {
        output.say(&format!(
            "{stored_count} nodes show this list to supervisors, under Readiness at /desk"
        ));
    }
    // An earlier proof must not hide that this run could not repeat it.
    for check in &own_checks {
        let is_earlier =
            |it: &Check| it.topic == check.topic && it.checked.is_some() && it.state != check.state;
        if list.checks.iter().any(is_earlier) {
            warn(&format!(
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

pub(super) fn with_installed_paths(mut list: Readiness) -> Readiness {
    let program = std::env::current_exe().unwrap_or_default();
    for remedy in list.checks.iter_mut().filter_map(|it| it.remedy.as_mut()) {
        *remedy = with_doc_paths(remedy, &program);
    }
    list
}

pub(super) fn show(output: Output, list: &Readiness, view: &View) -> CliResult {
    let node = view.responding().max_by_key(|node| node.status.tree_size);
    let checklist = checklist::Checklist::new(node.map(|node| node.status), list);
    let now = SystemClock::start().unix().get();
    output.result("tally.readiness/v1", &checklist, || checklist.text(now))?;
    Ok(match list.verdict {
        Verdict::Ready => Exit::Done,
        Verdict::NotProven => Exit::CannotVerify,
        Verdict::NotReady => health_exit(false, view),
    })
}

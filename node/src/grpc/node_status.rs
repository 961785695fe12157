//! `Status`: this node's data about itself and the cluster. It also answers before there is a cluster. The only member
//! is then this node with its configured addresses, which `tally cluster init` needs.

use std::time::Duration;

use crate::telemetry::Label as _;
use futures::future::OptionFuture;
use ledger::{RuleLevel, View};
use proto::health::{Cause, SELF_TEST_HEADER, Severity};
use proto::v1::node_status::Check;
use proto::v1::status_server::Status as StatusService;
use proto::v1::{GetStatusRequest, NodeStatus};
use tonic::{Request, Response};

use super::{Reply, Service};
use crate::figures::embargo;
use crate::operations::readiness::{self, ReadinessCheck};
use crate::operations::self_test::{self, SelfTestResult};
use crate::orders::manifest_members::ManifestMembers;
use crate::orders::members::with_cluster_status;
use crate::orders::rule_level::{self, NextLevel};
use crate::process::installation::SavedBuilds;
use crate::{Core, ReadPriority};

#[tonic::async_trait]
impl StatusService for Service {
    async fn get_status(&self, request: Request<GetStatusRequest>) -> Reply<NodeStatus> {
        let core = &self.core;
        let max_test_age = request.metadata().get(SELF_TEST_HEADER);
        let max_test_age = max_test_age.and_then(|seconds| seconds.to_str().ok()?.parse().ok());
        let self_testing = max_test_age
            .map(|seconds| self_test::recent_result(core, Duration::from_secs(seconds)));
        let test_result = OptionFuture::from(self_testing).await.flatten();
        let tree = core.read_tables(ReadPriority::High, |core, tables| {
            let view = &View::new(tables);
            let size = view.tree_size()?;
            let active = core.manifests.at_size(view, size)?;
            let leaf_digest = view.leaf_digest(size)?;
            let tree = NodeStatus {
                applied_index: tables.applied_index()?.unwrap_or_default(),
                tree_size: size.get(),
                root: view.root()?.as_bytes().to_vec().into(),
                leaf_digest: leaf_digest.map_or_default(|it| it.as_bytes().to_vec().into()),
                side_digest: view.side_digest()?.as_bytes().to_vec().into(),
                rule_level: view.rule_level()?.get(),
                rehearsal: active.is_some_and(|active| active.is_rehearsal()),
                embargo: embargo::status(view, core.clock.seconds())?,
                ..NodeStatus::default()
            };
            Ok((tree, ManifestMembers::read(view)?))
        });
        let (tree, members) = tree.await?;
        let checks = readiness::current_checks(core).await;
        let mut status = encode_status(core, tree, members.as_ref(), &checks);
        if let Some(test_result) = test_result {
            add_self_test(&mut status, test_result);
        }
        Ok(Response::new(status))
    }
}

fn add_self_test(status: &mut NodeStatus, mut test_result: SelfTestResult) {
    status.path_works =
        Some(test_result.failed_step.is_none() && status.cosigning_stopped.is_empty());
    for member in &mut status.members {
        let error = test_result.connection_errors.remove(&member.ordinal);
        member.connection_error = error.unwrap_or_default();
    }
    if let Some((cause, why)) = test_result.failed_step {
        let check = encode_check("path", cause, Severity::Warning, why, &status.node);
        status.warnings.push(check.sentence.clone());
        status.checks.push(check);
    }
}

fn encode_check(name: &str, cause: Cause, severity: Severity, why: &str, node: &str) -> Check {
    Check {
        name: name.to_owned(),
        cause: cause.to_string(),
        severity: severity.to_string(),
        node: node.to_owned(),
        sentence: format!("{name}: {why}"),
    }
}

/// Completes `tree`, which has the fields that are read from the state.
fn encode_status(
    core: &Core,
    tree: NodeStatus,
    members: Option<&ManifestMembers>,
    checks: &[ReadinessCheck],
) -> NodeStatus {
    let whoami = &core.whoami;
    let checkpoint_size = core.disk.checkpoints.newest_size().get();
    let stop = core.disk.cosigner.stop_reason();
    let stop = stop.as_ref();
    let failed_checks = checks.iter().filter_map(|it| {
        let (cause, severity, why) = it.verdict.problem()?;
        let name = it.name.as_str();
        Some(encode_check(name, cause, severity, why, &whoami.id))
    });
    NodeStatus {
        checks: failed_checks.collect(),
        waited_ms: u64::try_from(core.replica.checkpoint_wait().as_millis()).ok(),
        election: whoami.election.clone(),
        genesis: whoami.genesis.as_bytes().to_vec().into(),
        origin: whoami.origin.to_string(),
        node: whoami.id.clone(),
        // The end of the log is exclusive.
        flushed_index: core.disk.log.flushed_end().saturating_sub(1),
        checkpoint_size,
        receipts_pending: tree.tree_size.saturating_sub(checkpoint_size),
        cosigning_stop_kind: stop.map_or("", |stop| stop.kind.as_str()).to_owned(),
        cosigning_advice: stop.map_or("", |stop| stop.kind.advice()).to_owned(),
        cosigning_stopped: stop.map_or_else(String::new, |stop| stop.reason.clone()),
        version: crate::build_name().to_owned(),
        incarnation: core.disk.incarnation.to_string(),
        run: core.run_id,
        ready: readiness::all_passed(checks),
        problems: checks.iter().filter_map(ReadinessCheck::failure).collect(),
        draining: core.admission.is_draining(),
        manifest_version: members.map_or(0, ManifestMembers::version),
        admitted: core.disk.membership.is_admitted(),
        peer_address: whoami.peer_address.to_string(),
        api_address: whoami.api_address.to_string(),
        has_leader: Some(core.has_leader()),
        warnings: checks.iter().filter_map(ReadinessCheck::warning).collect(),
        time: Some(core.clock.seconds().get()),
        free_bytes: core.disk.directory.free_bytes().ok(),
        certificate_expires: readiness::first_certificate_expiry(core),
        allowed_builds: core.disk.allowed_builds.names(),
        installed_build: installed_build().unwrap_or_default(),
        known_rule_level: RuleLevel::NEWEST.get(),
        way_back_seconds: match rule_level::next_level(core, RuleLevel::new(tree.rule_level)) {
            NextLevel::RaisedAfter(_, remaining) => Some(remaining.as_secs()),
            NextLevel::Unsupported | NextLevel::SeveralBuildsAllowed => None,
        },
        ..with_cluster_status(core, members, tree)
    }
}

/// The build that is installed on this machine, if it differs from the running one.
fn installed_build() -> Option<String> {
    let installed_build = SavedBuilds::for_this_program()?.installed();
    installed_build.filter(|build| build != crate::build_name())
}

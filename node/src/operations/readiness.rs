//! Judges the health of this node as a list of named checks. `/readyz`, the health service, `Status` (and so `tally
//! status` and `tally cluster status`) and `tally_check_failed` all report these checks. Whether the node should be
//! restarted is a separate question. Its answer never depends on other nodes, because a partition must not cause a
//! storm of restarts.

mod clock;
mod links;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::telemetry::{CertificateUse, Label, NodeCheck};
use assets::runbooks::limits;
use proto::health::{Cause, Severity};
use proto::raft::cosign_response::Refusal;
use replica::{PeerNode, ReplicaStatus};
use tlog::witness::gossip::MajorityStatus;

use crate::Core;
use crate::consensus::read_barrier;
use crate::identity::whoami::NodeIdentity;
use clock::ClockOffset;

/// A node whose state lags by more log entries than this is not ready, because it shows figures too late.
const MAX_LAG: u64 = 1_000;

const MAX_RECEIPT_WAIT: Duration = Duration::from_secs(limits::PENDING_SECONDS);
const STALL_LIMIT: Duration = Duration::from_secs(limits::STALL_SECONDS);

/// A node whose flushes take this long signs too late, and a receipt that needs it takes seconds.
const SLOW_FLUSH: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReadinessCheck {
    pub(crate) name: NodeCheck,
    pub(crate) verdict: Verdict,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Verdict {
    Passed,
    /// The node works, but an operator should look at the problem.
    Warning(Cause, String),
    /// The node should get no traffic.
    Failed(Cause, String),
}

impl ReadinessCheck {
    /// The problem that keeps the node from being ready, with the check's name.
    pub(crate) fn failure(&self) -> Option<String> {
        match &self.verdict {
            Verdict::Failed(_, why) => Some(format!("{}: {why}", self.name.as_str())),
            Verdict::Passed | Verdict::Warning(..) => None,
        }
    }

    /// A problem that does not affect readiness, with the check's name.
    pub(crate) fn warning(&self) -> Option<String> {
        match &self.verdict {
            Verdict::Warning(_, why) => Some(format!("{}: {why}", self.name.as_str())),
            Verdict::Passed | Verdict::Failed(..) => None,
        }
    }
}

impl Verdict {
    /// The cause, the severity and the sentence; `None` if the check has passed.
    pub(crate) fn problem(&self) -> Option<(Cause, Severity, &str)> {
        match self {
            Self::Passed => None,
            Self::Warning(cause, why) => Some((*cause, Severity::Warning, why)),
            Self::Failed(cause, why) => Some((*cause, Severity::Failed, why)),
        }
    }

    fn failed_if(has_failed: bool, cause: Cause, why: &str) -> Self {
        if has_failed {
            Self::Failed(cause, why.to_owned())
        } else {
            Self::Passed
        }
    }
}

/// Lets a leader confirm that this node's state is current, then runs all checks.
pub(crate) async fn refresh(core: &Arc<Core>) -> Vec<ReadinessCheck> {
    let confirmation_error = if core.replica.read_status(|status| status.leader.is_none()) {
        Some("no leader confirms it".to_owned())
    } else {
        let result = read_barrier::wait(core).await;
        result.err().map(|error| error.to_string())
    };
    core.observations().read_barrier_error = confirmation_error;
    checks(core)
}

/// The checks for a caller that requests them. If the last [`refresh`] found a problem, this function looks again first:
/// shortly after a change of leader, the problem may already be gone.
pub(crate) async fn current_checks(core: &Arc<Core>) -> Vec<ReadinessCheck> {
    let checks = checks(core);
    if all_passed(&checks) || !core.is_initialized() {
        return checks;
    }
    refresh(core).await
}

/// Runs all checks, in a fixed order. Whether a leader confirms this node's state is the result of the last [`refresh`].
pub(crate) fn checks(core: &Core) -> Vec<ReadinessCheck> {
    let status = core.replica.status();
    let initialized = !status.members.nodes.is_empty();
    let check = |name, verdict| ReadinessCheck { name, verdict };
    let is_stopping = core.shutdown.is_cancelled();
    let running_verdict = Verdict::failed_if(is_stopping, Cause::Stopping, "shutting down");
    let lost_directory = core.has_lost_directory.load(Ordering::Relaxed);
    let directory = check_initialized(initialized, lost_directory, &core.whoami.id);
    let lacks_vote = initialized && !status.members.voters.contains(&status.ordinal);
    let member = Verdict::failed_if(lacks_vote, Cause::NotVoting, "no vote");
    let links = links::check(&core.replica.links(), &status);
    let why = "this log was replaced by a recovery and continues under another origin";
    let log = Verdict::failed_if(core.disk.log_replaced.is_set(), Cause::LogReplaced, why);
    vec![
        check(NodeCheck::Running, running_verdict),
        check(NodeCheck::TakingSubmissions, check_intake(core)),
        check(NodeCheck::Store, check_store(core)),
        check(NodeCheck::Initialized, directory),
        check(NodeCheck::CaughtUp, check_caught_up(core, &status)),
        check(NodeCheck::Member, member),
        check(NodeCheck::Cosigning, check_cosigning(core)),
        check(NodeCheck::Clock, ClockOffset::measure(core).check()),
        check(NodeCheck::LogTime, clock::check_log_time(core)),
        check(NodeCheck::Address, check_address(core, &status)),
        check(NodeCheck::Links, links),
        check(NodeCheck::Certificates, check_expiry(core)),
        check(NodeCheck::Commits, check_commits(core, &status)),
        check(NodeCheck::Receipts, check_receipts(core)),
        check(NodeCheck::Build, check_build(core, &status)),
        check(NodeCheck::LogNotReplaced, log),
        check(NodeCheck::Leader, check_leader(core, &status)),
        check(NodeCheck::LinearizableRead, check_read(core)),
    ]
}

pub(crate) fn all_passed(checks: &[ReadinessCheck]) -> bool {
    checks.iter().all(|check| check.failure().is_none())
}

/// Removes the checks that need other nodes. A node that passes the rest can serve the pages and its last results.
pub(crate) fn local_only(mut checks: Vec<ReadinessCheck>) -> Vec<ReadinessCheck> {
    let cluster_checks = [
        NodeCheck::Links,
        NodeCheck::Commits,
        NodeCheck::Leader,
        NodeCheck::LinearizableRead,
        NodeCheck::Build,
    ];
    checks.retain(|check| !cluster_checks.contains(&check.name));
    checks
}

/// One line for each check: `[+]store ok`, `[!]clock warning: …` or `[-]leader failed: no leader is known`.
pub(crate) fn format_checks(checks: &[ReadinessCheck]) -> String {
    let line = |check: &ReadinessCheck| {
        let name = check.name.as_str();
        match &check.verdict {
            Verdict::Passed => format!("[+]{name} ok\n"),
            Verdict::Warning(_, why) => format!("[!]{name} warning: {why}\n"),
            Verdict::Failed(_, why) => format!("[-]{name} failed: {why}\n"),
        }
    };
    checks.iter().map(line).collect()
}

fn check_intake(core: &Core) -> Verdict {
    if core.disk.recovery_gate.is_closed() {
        let why = "takes only lost reports until `tally recover start` has ended; if it was interrupted, run it again";
        return Verdict::Failed(Cause::Refilling, why.to_owned());
    }
    let is_drained = core.admission.is_draining() && !core.shutdown.is_cancelled();
    Verdict::failed_if(is_drained, Cause::Drained, "drained by an administrator")
}

/// A node without a log is new or has lost its data directory. If it lost the directory, the other members still expect
/// the earlier one.
fn check_initialized(initialized: bool, lost_directory: bool, id: &str) -> Verdict {
    if initialized {
        return Verdict::Passed;
    }
    if !lost_directory {
        let why = "waits for `tally cluster init`";
        return Verdict::Failed(Cause::AwaitsInit, why.to_owned());
    }
    let why = format!(
        "this node has lost its data directory and must be replaced: `tally cluster replace {id} --by SPARE`"
    );
    Verdict::Failed(Cause::DirectoryLost, why)
}

/// A node with a full, slow or stalled disk still serves reads, so it stays ready.
fn check_store(core: &Core) -> Verdict {
    let stall = core.disk_stall_time();
    let flush = core.replica.flush_time();
    if core.observations().are_files_deleted {
        let why = "files were deleted, so the node cannot start again; do not restart it, but save a backup and replace it";
        Verdict::Failed(Cause::FilesDeleted, why.to_owned())
    } else if core.disk.log.stop_reason().is_some() {
        Verdict::Failed(Cause::DiskFailed, "the disk failed".to_owned())
    } else if core.admission.is_disk_full() {
        let why = "the disk is nearly full; reports are refused";
        Verdict::Warning(Cause::DiskFull, why.to_owned())
    } else if stall >= STALL_LIMIT {
        let why = format!("the disk has finished no write for {} s", stall.as_secs());
        Verdict::Warning(Cause::DiskStalled, why)
    } else if flush >= SLOW_FLUSH {
        let why = format!("the disk takes {} ms for a flush", flush.as_millis());
        Verdict::Warning(Cause::DiskSlow, why)
    } else {
        Verdict::Passed
    }
}

fn check_caught_up(core: &Core, status: &ReplicaStatus) -> Verdict {
    let applied = status.applied_index.unwrap_or_default();
    let observations = core.observations();
    let leader_commit = observations.committed_index();
    let committed = leader_commit.max(status.committed_index.unwrap_or(0));
    // Under load, some entries are always in progress. If a leader has confirmed this node's state, none is missing.
    let is_stuck =
        observations.has_leader(core.uptime()) && observations.read_barrier_error.is_some();
    check_lag(committed.saturating_sub(applied), is_stuck)
}

fn check_lag(entries: u64, is_stuck: bool) -> Verdict {
    let is_behind = entries > MAX_LAG || (is_stuck && entries > 0);
    let why = format!("{entries} entries behind the leader");
    Verdict::failed_if(is_behind, Cause::LogBehind, &why)
}

/// Whether this node signs the trees that cosigning rounds send it.
fn check_cosigning(core: &Core) -> Verdict {
    if let Some(stop) = core.disk.cosigner.stop_reason() {
        return Verdict::Failed(Cause::CosigningStopped, stop.reason);
    }
    // If the state cannot be read, the node ends anyway; this check does not report it.
    if let Ok(Some(active)) = core.active_manifest_now()
        && core.state_agreement(active.nodes().len()) != MajorityStatus::Sound
    {
        let why = "another node has another tree or state, and no majority agrees with this node; see its log";
        return Verdict::Failed(Cause::StateDisputed, why.to_owned());
    }
    if ClockOffset::measure(core).blocks_cosigning() {
        let why = "signs nothing while its clock leads the others'";
        return Verdict::Failed(Cause::ClockAhead, why.to_owned());
    }
    let refusal_streak = core.observations().refusal_streak();
    refusal_streak.map_or(Verdict::Passed, |(reason, duration)| {
        check_refusals(reason, duration.as_secs())
    })
}

/// Judges a node that has signed nothing in cosigning rounds for `seconds`.
fn check_refusals(reason: Refusal, seconds: u64) -> Verdict {
    let message = |why| format!("has signed nothing for {seconds} s: {why}");
    match reason {
        // A busy node must not lose its traffic to others that are as busy.
        Refusal::Unspecified | Refusal::NotYet | Refusal::Behind => Verdict::Warning(
            Cause::SignsLate,
            message("the entries reach its disk too late to sign them in time"),
        ),
        Refusal::Mismatch => Verdict::Failed(
            Cause::LeaderRootDiffers,
            message("its root differs from the one that it should sign"),
        ),
        Refusal::Rewrite => Verdict::Failed(
            Cause::CosigningStopped,
            message("its tree no longer begins with what it signed"),
        ),
        // The caller has found that the clock is right again, so the next request is signed.
        Refusal::Clock => Verdict::Passed,
        Refusal::Stopped => Verdict::Failed(Cause::CosigningStopped, message("it has stopped")),
    }
}

/// A node is ready only after another member has told it which builds may take part.
fn check_build(core: &Core, status: &ReplicaStatus) -> Verdict {
    let builds = &core.disk.allowed_builds;
    let build = crate::build_name();
    if builds.check_build(build).is_err() {
        let allowed = builds.names().join(" and ");
        let why = format!(
            "the cluster is frozen at {allowed}, and this is {build}: the node keeps running but cannot start again"
        );
        return Verdict::Warning(Cause::BuildExcluded, why);
    }
    let is_unconfirmed = status.members.nodes.len() > 1 && !builds.is_up_to_date();
    let why = "no other node has reported yet which builds may take part";
    Verdict::failed_if(is_unconfirmed, Cause::BuildUnconfirmed, why)
}

fn check_address(core: &Core, status: &ReplicaStatus) -> Verdict {
    // If it leads nevertheless, no other node can, and it is the only one that records.
    let is_recording = core.is_leader() && core.has_leader();
    let is_unreachable = !is_recording && core.observations().is_self_unreachable(core.uptime());
    let member = status.members.nodes.get(&status.ordinal);
    member.map_or(Verdict::Passed, |member| {
        compare_addresses(&core.whoami, member, is_unreachable)
    })
}

/// Other nodes and clients use the address in the member list, whatever this node's configuration says.
fn compare_addresses(whoami: &NodeIdentity, member: &PeerNode, is_unreachable: bool) -> Verdict {
    let peers = (whoami.peer_address.to_string(), &member.peer_address);
    let api = (whoami.api_address.to_string(), &member.api_address);
    let mismatches = [("peers", peers), ("api", api)].into_iter();
    let mismatches: Vec<String> = mismatches
        .filter(|(_, (configured, listed_address))| configured != *listed_address)
        .map(|(section, (configured, listed_address))| {
            format!(
                "`{section}.advertise` is {configured}, but the member list has {listed_address}"
            )
        })
        .collect();
    let mismatches = mismatches.join("; ");
    match (mismatches.is_empty(), is_unreachable) {
        (true, false) => Verdict::Passed,
        (false, false) => Verdict::Warning(
            Cause::AddressChanged,
            format!("{mismatches}; start it there, or replace it"),
        ),
        (true, true) => Verdict::Failed(
            Cause::UnreachableByPeers,
            format!(
                "the other nodes answer this one and do not reach it at {}; check `peers.listen` and \
             the network between the nodes",
                member.peer_address
            ),
        ),
        (false, true) => Verdict::Failed(
            Cause::AddressChanged,
            format!("{mismatches}; the others do not reach it: start it there, or replace it"),
        ),
    }
}

/// When the first of this node's certificates expires, in Unix seconds.
pub(crate) fn first_certificate_expiry(core: &Core) -> Option<u64> {
    let expiry = &core.metrics.certificate_expiry;
    let expiries = CertificateUse::ALL.iter().map(|usage| expiry.get(*usage));
    expiries.filter(|expires| *expires > 0).min()
}

/// Only warns, because open connections still work, and may be the only ones that give receipts.
fn check_expiry(core: &Core) -> Verdict {
    if first_certificate_expiry(core).is_none_or(|expires| expires >= core.now_seconds()) {
        return Verdict::Passed;
    }
    let why =
        "a certificate has expired, so new connections fail; renew it with `tally node renew`";
    Verdict::Warning(Cause::CertificateExpired, why.to_owned())
}

/// Fails while entries wait and none is committed. Under load some always wait.
fn check_commits(core: &Core, status: &ReplicaStatus) -> Verdict {
    let last_index = status.last_log_index.unwrap_or_default();
    let now = core.uptime();
    let mut observations = core.observations();
    let leader_commit = observations.committed_index();
    let committed = leader_commit.max(status.committed_index.unwrap_or(0));
    let since = observations.uncommitted.update(last_index, committed, now);
    let wait_time = since.map_or(Duration::ZERO, |since| now.saturating_sub(since));
    let uncommitted_count = last_index.saturating_sub(committed);
    let seconds = wait_time.as_secs();
    let why = format!(
        "{uncommitted_count} entries wait, and no majority has stored one for {seconds} s; check the other nodes' disks and links"
    );
    Verdict::failed_if(wait_time >= STALL_LIMIT, Cause::EntriesUncommitted, &why)
}

/// Warns about recorded reports that get no receipt. The node continues to accept others.
fn check_receipts(core: &Core) -> Verdict {
    let since = core.observations().unreceipted.stalled_since();
    let wait_time = since.map_or(Duration::ZERO, |since| core.uptime().saturating_sub(since));
    if wait_time <= MAX_RECEIPT_WAIT {
        return Verdict::Passed;
    }
    let cosigned_size = core.disk.checkpoints.newest_size().get();
    let uncosigned_count = core.applied_size().get().saturating_sub(cosigned_size);
    let seconds = wait_time.as_secs();
    let why = format!(
        "{uncosigned_count} recorded reports have waited {seconds} s for a majority of cosignatures"
    );
    Verdict::Warning(Cause::ReceiptsPending, why)
}

fn check_leader(core: &Core, status: &ReplicaStatus) -> Verdict {
    let now = core.uptime();
    let observations = core.observations();
    let leader = match status.leader {
        None => LeaderStatus::Unknown,
        Some(_) if observations.has_leader(now) => LeaderStatus::Active,
        Some(_) => LeaderStatus::Silent,
    };
    let voters = &status.members.voters;
    let present_count = observations.count_present(voters, status.ordinal, now);
    check_leader_status(leader, present_count, voters.len())
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeaderStatus {
    Unknown,
    /// A leader is known, possibly this node, but it has not shown lately that a majority follows it.
    Silent,
    /// A leader has shown lately that a majority follows it.
    Active,
}

fn check_leader_status(leader: LeaderStatus, present_count: usize, voters: usize) -> Verdict {
    let without_majority = voters > 0 && present_count <= voters / 2;
    match leader {
        LeaderStatus::Active => Verdict::Passed,
        LeaderStatus::Unknown | LeaderStatus::Silent if without_majority => Verdict::Failed(
            Cause::NoMajority,
            format!(
                "no majority: nothing can be recorded; {present_count} of {voters} nodes respond"
            ),
        ),
        LeaderStatus::Unknown => Verdict::Failed(Cause::NoLeader, "no leader is known".to_owned()),
        LeaderStatus::Silent => Verdict::Failed(
            Cause::NoLeader,
            "no leader has shown lately that it leads".to_owned(),
        ),
    }
}

fn check_read(core: &Core) -> Verdict {
    let error = core.observations().read_barrier_error.clone();
    error.map_or(Verdict::Passed, |why| {
        Verdict::Failed(Cause::ReadUnconfirmed, why)
    })
}

#[cfg(test)]
mod tests {
    use tlog::{Hash, Origin};

    use super::*;
    use crate::config::HostPort;

    fn failed(cause: Cause, why: &str) -> Verdict {
        Verdict::Failed(cause, why.to_owned())
    }

    #[test]
    fn the_report_names_what_failed_and_why() {
        let check = |name, verdict| ReadinessCheck { name, verdict };
        let warning = Verdict::Warning(Cause::ClockDiffers, "3600 s behind".to_owned());
        let mut checks = vec![
            check(NodeCheck::Store, Verdict::Passed),
            check(NodeCheck::Clock, warning),
        ];
        assert!(all_passed(&checks));
        checks.push(check(
            NodeCheck::Leader,
            failed(Cause::NoLeader, "no leader is known"),
        ));
        assert!(!all_passed(&checks));
        assert_eq!(
            format_checks(&checks),
            "[+]store ok\n[!]clock warning: 3600 s behind\n[-]leader failed: no leader is known\n"
        );
    }

    /// The last leader still believes that it leads when the other nodes are unreachable.
    #[test]
    fn without_a_majority_nobody_is_called_leader() {
        let no_majority = "no majority: nothing can be recorded; 1 of 3 nodes respond";
        for (leader, present_count, verdict) in [
            (LeaderStatus::Active, 2, Verdict::Passed),
            (
                LeaderStatus::Silent,
                1,
                failed(Cause::NoMajority, no_majority),
            ),
            (
                LeaderStatus::Unknown,
                1,
                failed(Cause::NoMajority, no_majority),
            ),
            (
                LeaderStatus::Unknown,
                2,
                failed(Cause::NoLeader, "no leader is known"),
            ),
            (
                LeaderStatus::Silent,
                2,
                failed(Cause::NoLeader, "no leader has shown lately that it leads"),
            ),
        ] {
            assert_eq!(check_leader_status(leader, present_count, 3), verdict);
        }
        assert_eq!(
            check_leader_status(LeaderStatus::Unknown, 0, 0),
            failed(Cause::NoLeader, "no leader is known")
        );
    }

    #[test]
    fn a_node_that_lost_its_directory_is_not_told_to_begin() {
        assert_eq!(check_initialized(true, false, "n3"), Verdict::Passed);
        assert_eq!(
            check_initialized(false, false, "n3"),
            failed(Cause::AwaitsInit, "waits for `tally cluster init`")
        );
        let lost = check_initialized(false, true, "n3");
        assert!(
            matches!(&lost, Verdict::Failed(_, why) if why.contains("`tally cluster replace n3 --by SPARE`")),
            "{lost:?}"
        );
    }

    #[test]
    fn a_node_is_behind_when_entries_do_not_arrive() {
        assert_eq!(check_lag(1_000, false), Verdict::Passed);
        assert_eq!(check_lag(0, true), Verdict::Passed);
        assert_eq!(
            check_lag(1, true),
            failed(Cause::LogBehind, "1 entries behind the leader")
        );
        assert_eq!(
            check_lag(1_001, false),
            failed(Cause::LogBehind, "1001 entries behind the leader")
        );
    }

    #[test]
    fn a_slow_disk_takes_no_traffic_away() {
        assert!(matches!(
            check_refusals(Refusal::NotYet, 6),
            Verdict::Warning(..)
        ));
        assert!(matches!(
            check_refusals(Refusal::Mismatch, 6),
            Verdict::Failed(..)
        ));
        assert_eq!(check_refusals(Refusal::Clock, 6), Verdict::Passed);
    }

    #[test]
    fn both_addresses_are_named_and_a_node_that_is_reached_stays_ready() {
        let at = |port: u16| HostPort::try_from(format!("127.0.0.1:{port}")).unwrap();
        let identity = |peers| NodeIdentity {
            id: "n3".to_owned(),
            ordinal: 3,
            election: "desk".to_owned(),
            origin: Origin::parse("tally.example/desk").unwrap(),
            genesis: Hash::from_bytes([0; 32]),
            api_address: at(7_120),
            peer_address: at(peers),
        };
        let member = PeerNode {
            name: "n3".to_owned(),
            peer_address: "127.0.0.1:7121".to_owned(),
            api_address: "127.0.0.1:7120".to_owned(),
            incarnation: String::new(),
        };
        assert_eq!(
            compare_addresses(&identity(7_121), &member, false),
            Verdict::Passed
        );
        let moved_message =
            "`peers.advertise` is 127.0.0.1:9121, but the member list has 127.0.0.1:7121";
        let verdict = compare_addresses(&identity(9_121), &member, false);
        assert!(
            matches!(&verdict, Verdict::Warning(_, why) if why.starts_with(moved_message)),
            "{verdict:?}"
        );
        let verdict = compare_addresses(&identity(9_121), &member, true);
        assert!(
            matches!(&verdict, Verdict::Failed(_, why) if why.starts_with(moved_message)),
            "{verdict:?}"
        );
        let verdict = compare_addresses(&identity(7_121), &member, true);
        assert!(
            matches!(&verdict, Verdict::Failed(_, why) if why.contains("do not reach it at 127.0.0.1:7121")),
            "{verdict:?}"
        );
    }
}

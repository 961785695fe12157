//! Whether a node signs the log, and why not. The reasons are the node's own sentences, which `tally status` prints
//! too.

use proto::health::{Cause, Severity};
use proto::v1::NodeStatus;

use super::faults::{self, Fault};

/// The name of the check that says whether a node signs.
const COSIGNING_CHECK: &str = "cosigning";

/// The faults with which a node signs nothing new, each with what to do. The first match counts, so causes stand before
/// their effects.
const REASONS: [(Cause, &str); 13] = [
    (Cause::LogReplaced, "stop this node for good"),
    (Cause::AwaitsInit, START_ADVICE),
    (Cause::DirectoryLost, START_ADVICE),
    (
        Cause::DiskFailed,
        "check the disk, then start the node again",
    ),
    (Cause::DiskStalled, "follow ops/runbooks/TallyDiskSlow.md"),
    (Cause::ClockAhead, CLOCK_ADVICE),
    (Cause::Unreachable, NETWORK_ADVICE),
    (Cause::NoMajority, NETWORK_ADVICE),
    (Cause::Behind, "check its network, disk and processor"),
    (
        Cause::StateDisputed,
        "follow ops/runbooks/TallyStateMismatch.md",
    ),
    (Cause::CosigningStopped, PENDING_ADVICE),
    (Cause::OtherRoot, PENDING_ADVICE),
    (Cause::SignsLate, PENDING_ADVICE),
];
const START_ADVICE: &str = "start the cluster, or add the node to it";
const PENDING_ADVICE: &str = "follow ops/runbooks/TallyReceiptsPending.md";
const CLOCK_ADVICE: &str = "set its clock (`chronyc tracking`); it then signs again by itself";
const NETWORK_ADVICE: &str = "start all nodes, and check the network between their peer addresses";

/// Why a node does not sign.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NotSigning<'a> {
    /// The node's own words.
    pub reason: &'a str,
    /// What to do. Empty if a node of an earlier release has stopped.
    pub advice: &'a str,
    /// Whether it has stopped for good. Otherwise it signs again when the cause is gone.
    pub has_stopped: bool,
}

/// Why a node does not sign; `None` if it does.
pub fn not_signing(status: &NodeStatus) -> Option<NotSigning<'_>> {
    if !status.cosigning_stopped.is_empty() {
        return Some(NotSigning {
            reason: status.cosigning_stopped.trim_end(),
            advice: &status.cosigning_advice,
            has_stopped: true,
        });
    }
    REASONS.iter().find_map(|&(cause, advice)| {
        let fault = faults::find(status, &[cause])?;
        let is_own_check = fault.name == COSIGNING_CHECK;
        Some(NotSigning {
            reason: if is_own_check {
                fault.reason()
            } else {
                fault.sentence
            },
            advice,
            has_stopped: false,
        })
    })
}

/// Whether a node refuses every request to sign. A node that is only slow does not.
pub fn refuses(status: &NodeStatus) -> bool {
    let is_refusal = |it: &Fault<'_>| it.name == COSIGNING_CHECK && it.severity == Severity::Failed;
    faults::list(status).iter().any(is_refusal)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(problems: &[&str], warnings: &[&str]) -> NodeStatus {
        let owned = |sentences: &[&str]| sentences.iter().map(ToString::to_string).collect();
        NodeStatus {
            problems: owned(problems),
            warnings: owned(warnings),
            ..NodeStatus::default()
        }
    }

    #[test]
    fn not_signing_names_every_reason_of_the_node() {
        for sentence in [
            "cosigning: signs nothing while its clock leads the others'",
            "cosigning: another node has another tree or state, and no majority agrees with this node",
            "cosigning: has signed nothing for 6 s: its root differs from the one that it should sign",
            "cosigning: a reason of a later release",
            "log: this log was replaced by a recovery and continues under another origin",
            "initialized: waits for `tally cluster init`",
            "store: the disk failed",
            "store: the disk has finished no write for 4 s",
            "address: the other nodes answer this one and do not reach it at n2:7101",
            "leader: no majority: nothing can be recorded; 1 of 3 nodes respond",
            "caught_up: 1001 entries behind the leader",
        ] {
            for status in [node(&[sentence], &[]), node(&[], &[sentence])] {
                let found = not_signing(&status).expect(sentence);
                assert!(sentence.ends_with(found.reason) && !found.has_stopped);
            }
        }
    }

    #[test]
    fn not_signing_ignores_faults_of_a_node_that_signs() {
        let status = node(
            &["taking_submissions: drained by an administrator; it may be stopped"],
            &[
                "clock: 3600 s behind the other nodes' clocks",
                "store: the disk is nearly full; reports are refused",
                "log_time: headquarters' time is 3600 s ahead of the nodes' clocks",
                "receipts: 2 recorded reports have waited 11 s for a majority of cosignatures",
            ],
        );
        assert_eq!(not_signing(&status), None);
    }

    #[test]
    fn refuses_ignores_a_slow_node() {
        let sentence = "cosigning: has signed nothing for 6 s";
        assert!(refuses(&node(&[sentence], &[])));
        assert!(!refuses(&node(&[], &[sentence])));
    }
}

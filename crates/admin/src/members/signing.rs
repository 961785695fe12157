//! Whether a node signs the log, and why not. The reasons are the node's own sentences, which `tally status` prints
//! too.

use proto::health::{Cause, Severity};
use proto::v1::NodeStatus;

use super::faults::{self, Fault};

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
    (Cause::UnreachableByPeers, NETWORK_ADVICE),
    (Cause::NoMajority, NETWORK_ADVICE),
    (Cause::LogBehind, "check its network, disk and processor"),
    (
        Cause::StateDisputed,
        "follow ops/runbooks/TallyStateMismatch.md",
    ),
    (Cause::CosigningStopped, PENDING_ADVICE),
    (Cause::LeaderRootDiffers, PENDING_ADVICE),
    (Cause::SignsLate, PENDING_ADVICE),
];
const START_ADVICE: &str = "start the cluster, or add the node to it";
const PENDING_ADVICE: &str = "follow ops/runbooks/TallyReceiptsPending.md";
const CLOCK_ADVICE: &str = "set its clock (`chronyc tracking`); it then signs again by itself";
const NETWORK_ADVICE: &str = "start all nodes, and check the network between their peer addresses";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NotSigning<'a> {
    pub reason: &'a str,
    pub advice: &'a str,
    /// Whether it has stopped for good. Otherwise it signs again when the cause is gone.
    pub is_permanent: bool,
}

/// Why a node does not sign; `None` if it does.
pub fn not_signing(status: &NodeStatus) -> Option<NotSigning<'_>> {
    if !status.cosigning_stopped.is_empty() {
        return Some(NotSigning {
            reason: status.cosigning_stopped.trim_end(),
            advice: &status.cosigning_advice,
            is_permanent: true,
        });
    }
    REASONS.iter().find_map(|&(cause, advice)| {
        let fault = faults::find(status, &[cause])?;
        let reason = match fault.name {
            COSIGNING_CHECK => fault.reason(),
            _ => fault.sentence,
        };
        Some(NotSigning {
            reason,
            advice,
            is_permanent: false,
        })
    })
}

/// Whether a node refuses every request to sign. A node that is only slow does not.
pub fn refuses_to_sign(status: &NodeStatus) -> bool {
    let is_refusal = |it: &Fault<'_>| it.name == COSIGNING_CHECK && it.severity == Severity::Failed;
    faults::list(status).iter().any(is_refusal)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::members::faults::tests::failed;

    fn node(cause: Cause, severity: Severity, sentence: &str) -> NodeStatus {
        let mut check = failed(cause, sentence);
        check.severity = severity.to_string();
        NodeStatus {
            checks: vec![check],
            ..NodeStatus::default()
        }
    }

    #[test]
    fn not_signing_names_every_reason_of_the_node() {
        for (cause, advice) in REASONS {
            for severity in Severity::ALL {
                let status = node(cause, severity, "cosigning: why");
                let found = not_signing(&status).unwrap();
                assert_eq!((found.reason, found.advice), ("why", advice));
                assert!(!found.is_permanent);
            }
        }
    }

    #[test]
    fn not_signing_ignores_faults_of_a_node_that_signs() {
        for cause in [
            Cause::Drained,
            Cause::ClockDiffers,
            Cause::DiskFull,
            Cause::LogTimeAhead,
            Cause::ReceiptsPending,
        ] {
            assert_eq!(not_signing(&node(cause, Severity::Failed, "a: b")), None);
        }
    }

    #[test]
    fn refuses_ignores_a_slow_node() {
        let sentence = "cosigning: has signed nothing for 6 s";
        assert!(refuses_to_sign(&node(
            Cause::SignsLate,
            Severity::Failed,
            sentence
        )));
        assert!(!refuses_to_sign(&node(
            Cause::SignsLate,
            Severity::Warning,
            sentence
        )));
    }
}

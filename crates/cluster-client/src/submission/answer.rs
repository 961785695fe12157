//! A node's answers to a signed note, independent of the transport.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::connection::{NodeAddress, OTHER_ELECTION};

pub use ledger::{Effect, Head, LeafRef, Outcome};

/// A node's answer to one note. Its receipt must be verified before it is trusted.
pub type NodeAnswer = proto::convert::answer::SubmitAnswer<NodeRefusal>;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRefusal {
    /// The stable name of the reason.
    pub code: String,
    pub message: String,
    pub advice: String,
    /// The leaf that the refusal is about, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub leaf_index: Option<u64>,
}

/// Why a node gave no usable answer. In every case the client tries another node.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub enum NodeFailure {
    #[display("no connection ({_0})")]
    Unreachable(String),
    /// The node cannot serve now: it has no leader, it is shutting down, or the figures are under embargo.
    #[display("not able to answer now ({_0})")]
    Unavailable(String),
    /// The node asks the client to wait before the next call.
    #[display("busy, asks to wait {} ms", _0.as_millis())]
    Busy(Duration),
    /// No answer in time. The note may have been recorded all the same.
    #[display("no answer in time")]
    TimedOut,
    /// The answer does not verify or makes no sense.
    #[display("gave an answer that is wrong: {_0}")]
    Misbehaved(String),
    /// The election has no unit or contest with the name in the request.
    #[display("{_0}")]
    UnknownName(String),
    /// Its answer was counted under this other address.
    #[display("the same node as {_0}")]
    SameNodeAs(NodeAddress),
}

impl NodeFailure {
    /// How a node of any release begins its answer before it has joined a cluster.
    pub(crate) const NO_ELECTION_PREFIX: &str = "this node has no election yet";

    /// What the node says, if it has refused a read because the figures are under embargo.
    pub fn embargo_notice(&self) -> Option<&str> {
        let Self::Unavailable(why) = self else {
            return None;
        };
        why.strip_prefix(proto::embargo::NOTICE_PREFIX)
    }

    pub(crate) fn unknown_name(&self) -> Option<&str> {
        let Self::UnknownName(what) = self else {
            return None;
        };
        Some(what)
    }

    /// Whether nothing came from the node.
    pub const fn is_silence(&self) -> bool {
        matches!(self, Self::Unreachable(_) | Self::TimedOut)
    }

    pub(crate) fn is_other_election(&self) -> bool {
        matches!(self, Self::Unavailable(why) if why == OTHER_ELECTION)
    }

    /// Whether the node runs, and may answer the same request in a moment.
    pub fn is_transient(&self) -> bool {
        matches!(self, Self::Unavailable(_))
            && self.embargo_notice().is_none()
            && !self.is_without_election()
            && !self.is_other_election()
    }

    /// Whether the node runs, but has not joined a cluster.
    pub fn is_without_election(&self) -> bool {
        matches!(self, Self::Unavailable(why) if why.starts_with(Self::NO_ELECTION_PREFIX))
    }
}

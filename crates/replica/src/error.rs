//! The errors of a replica, grouped by what the caller does next.
//!
//! A refusal by the ledger is not an error: it is an ordinary [`ledger::Outcome`].

use std::fmt::Display;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// This node does not lead, so nothing was proposed. Call the node in `hint`, once.
    #[error("this node does not lead; {}", leader_text(*.hint))]
    NotLeader {
        /// The ordinal of the node that leads, as far as this one knows.
        hint: Option<u64>,
    },
    /// No answer in time, or leadership was lost meanwhile. The command may or may not be recorded:
    /// send the same bytes again, which gives the same leaf.
    #[error("no majority answered: {what}")]
    Unavailable { what: &'static str },
    /// The call is invalid: a setting or a membership is wrong.
    #[error("{what}")]
    Invalid { what: String },
    /// The membership has changed since the caller read it, or a change is in progress. Nothing was
    /// written. Read the membership again, then decide again.
    #[error(
        "the membership is now at log position {found}, not at {expected}: it was changed \
         meanwhile, read it again"
    )]
    MembershipChanged {
        /// The position that the caller has read.
        expected: u64,
        found: u64,
    },
    /// The replica has stopped for good. The process ends, and the next start decides what to do.
    #[error("the replica has stopped: {what}")]
    Fatal { what: String },
}

fn leader_text(hint: Option<u64>) -> String {
    hint.map_or_else(
        || "no leader is known".to_owned(),
        |ordinal| format!("node {ordinal} does"),
    )
}

impl Error {
    pub(crate) fn invalid(what: impl Display) -> Self {
        let what = what.to_string();
        Self::Invalid { what }
    }

    pub(crate) fn fatal(cause: impl Display) -> Self {
        let what = cause.to_string();
        Self::Fatal { what }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RefusedMessage {
    /// The message breaks a rule of the protocol. It did not reach consensus.
    #[error("message from a peer refused: {0}")]
    Invalid(&'static str),
    #[error("snapshot not stored: {0}")]
    Storage(String),
    /// A power cut tore this node's log. The node does not vote until it has caught up with a
    /// leader.
    #[error("this node is recovering its log and does not vote")]
    TornLog,
    /// The caller has no whole links to a majority or gives no receipts, and other nodes can lead.
    #[error(
        "this node does not follow a node that is cut off from the majority or gives no receipts"
    )]
    CutOff,
    /// The requested snapshot goes further than this node has applied.
    #[error("this node has not applied the log that far")]
    SnapshotNotApplied,
    #[error("the replica has stopped")]
    Stopped,
}

//! Replies to commands, and why a command ends early.

use ledger::Fault;
use serde::{Deserialize, Serialize};

use crate::queue::{ItemId, Queue};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DeskReply {
    Done {
        /// The item that was created or taken, if any.
        item: Option<ItemId>,
    },
    /// The command was refused. Nothing changed except the count of wrong PINs.
    Refused(Refusal),
}

impl DeskReply {
    pub(crate) const DONE: Self = Self::Done { item: None };

    pub(crate) const fn with_item(item: ItemId) -> Self {
        Self::Done { item: Some(item) }
    }
}

/// The reason for a refusal.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Refusal {
    /// The session has ended or never existed.
    #[error("you are signed out; sign in with your card")]
    SignedOut,
    /// There is no such card.
    #[error("this card is not in use; it may have been replaced, or belong to another election")]
    UnknownCard,
    /// The PIN is wrong.
    #[error("{}", wrong_pin(*.left))]
    WrongPin {
        /// How many tries are left.
        left: u8,
    },
    /// The card is locked after wrong PINs.
    #[error("wrong PINs have locked this card for {} min; wait, or ask a supervisor to unlock it", .seconds.div_ceil(60))]
    Locked {
        /// For how many more seconds.
        seconds: u64,
    },
    /// The new PIN is easy to guess.
    #[error(
        "this PIN is easy to guess; choose one without a pattern, and not the number on the card"
    )]
    TrivialPin,
    /// The session is too old for this act. The person must sign in again first.
    #[error("enter your PIN again to do this")]
    SignInAgain,
    /// The card is disabled.
    #[error("this card is out of use; ask a supervisor")]
    Dismissed,
    /// The person's role does not allow this.
    #[error("your role does not allow this; ask a supervisor")]
    NotYours,
    /// Another person has taken it.
    #[error("{by} has taken it")]
    Taken {
        /// The other person's name.
        by: String,
    },
    /// There is no such item, or it has ended.
    #[error("it has ended already")]
    NoItem,
    /// No desk waits with this code.
    #[error("no desk shows this code")]
    NoDoor,
    /// The signer is not authorised.
    #[error("the request is not signed with a key that may make it")]
    BadSignature,
    /// The election has no such precinct.
    #[error("the election has no such precinct")]
    UnknownUnit,
    /// The log has no such leaf for this precinct.
    #[error("the log has no such report of this precinct; send it again")]
    NotRecorded,
    /// The move would leave nobody in a queue.
    #[error("nobody would be left in the queue `{}`; move fewer people", .queue.name())]
    EmptiesQueue {
        /// The queue.
        queue: Queue,
    },
    /// The item cannot go to this person, who has the wrong role or has already read the sheet.
    #[error("this person cannot take it: a sheet needs two readers, and reviews need a reviewer")]
    NotForThem,
    /// Something else must end first.
    #[error("{why}")]
    StillOpen {
        /// What is still open, as a sentence.
        why: String,
    },
    /// The input is too long or cannot be parsed.
    #[error("{what}")]
    Malformed {
        /// What is wrong.
        what: String,
    },
}

impl Refusal {
    /// A stable code, for programs and translations.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::SignedOut => "signed_out",
            Self::UnknownCard => "unknown_card",
            Self::WrongPin { .. } => "wrong_pin",
            Self::Locked { .. } => "locked",
            Self::TrivialPin => "trivial_pin",
            Self::SignInAgain => "sign_in_again",
            Self::Dismissed => "dismissed",
            Self::NotYours => "not_yours",
            Self::Taken { .. } => "taken",
            Self::NoItem => "no_item",
            Self::NoDoor => "no_door",
            Self::BadSignature => "bad_signature",
            Self::UnknownUnit => "unknown_unit",
            Self::NotRecorded => "not_recorded",
            Self::EmptiesQueue { .. } => "empties_queue",
            Self::NotForThem => "not_for_them",
            Self::StillOpen { .. } => "still_open",
            Self::Malformed { .. } => "malformed",
        }
    }

    pub(crate) fn malformed(what: impl Into<String>) -> Self {
        Self::Malformed { what: what.into() }
    }
}

fn wrong_pin(left: u8) -> String {
    match left {
        0 => "the card is locked after five wrong PINs; ask a registrar for a new one".to_owned(),
        left => format!("wrong PIN; tries left before the card is locked: {left}"),
    }
}

/// Why a command ends early: it is refused, or the state cannot be read.
#[derive(Debug, derive_more::From)]
pub(crate) enum CommandError {
    Refused(Refusal),
    Fault(Fault),
}

impl CommandError {
    /// Separates a refusal, which the caller may want to handle, from a fault, which it must pass on.
    pub(crate) fn split_refusal<V>(result: Result<V, Self>) -> Result<Result<V, Refusal>, Fault> {
        match result {
            Ok(value) => Ok(Ok(value)),
            Err(Self::Refused(refusal)) => Ok(Err(refusal)),
            Err(Self::Fault(fault)) => Err(fault),
        }
    }
}

//! The result of a command, for its proposer. The state machine does not use it again.

use caucus::Refusal;
use serde::{Deserialize, Serialize};
use tlog::{LeafHash, LeafIndex};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeafRef {
    pub index: LeafIndex,
    /// Its RFC 6962 leaf hash.
    pub hash: LeafHash,
}

impl LeafRef {
    pub(crate) const fn new(index: LeafIndex, hash: LeafHash) -> Self {
        Self { index, hash }
    }

    /// This leaf as the head with the number `seq` in its unit's chain.
    pub(crate) const fn to_head(self, seq: u64) -> Head {
        let Self { index, hash } = self;
        Head { index, hash, seq }
    }
}

/// The current report of a unit. A client that corrects it takes `supersedes` and the next `seq` from here.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Head {
    pub index: LeafIndex,
    pub hash: LeafHash,
    /// The head's number in its unit's chain.
    pub seq: u64,
}

caucus::words! {
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub Effect {
        /// A submission became the first head of its unit.
        Recorded "recorded",
        /// A submission extended its unit's chain and replaced the head.
        Corrected "corrected",
        /// A submission was recorded beside the head, which did not change. A reviewer must decide.
        Rival "rival",
        /// A late submission: the head's own chain already named it as a predecessor.
        Superseded "superseded",
        /// A note for a closed or merged unit, or with votes for the test line, was recorded. It counts nowhere.
        Stray "stray",
        /// This text is already a leaf. That is the answer even if its signer's key was revoked since.
        AlreadyRecorded "already_recorded",
        /// An act other than a submission took effect. Leaves derived from it follow its leaf directly.
        Applied "applied",
        /// A report or second entry was signed long before the night. It is recorded, and does not count. That is also the
        /// answer if it is sent again.
        Trial "trial",
        /// The chair has sent the report that counts once more, in another note.
        Repeated "repeated",
    }
}

/// The result of a command. In a client `R` is the refusal as the node worded it, because a newer node may send codes
/// that the client does not know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome<R = Refusal> {
    Recorded {
        effect: Effect,
        leaf: LeafRef,
        /// The head of the unit that the note is about, if it has one.
        head: Option<Head>,
    },
    /// Nothing was recorded, and no head and no total changed.
    Refused {
        refusal: R,
        /// The head of the unit that the note is about, if it has one.
        head: Option<Head>,
    },
}

impl<R> Outcome<R> {
    /// The leaf that records the note, unless it was refused.
    pub fn leaf(&self) -> Option<LeafRef> {
        match self {
            Self::Recorded { leaf, .. } => Some(*leaf),
            Self::Refused { .. } => None,
        }
    }

    /// The effect, unless the note was refused.
    pub fn effect(&self) -> Option<Effect> {
        match self {
            Self::Recorded { effect, .. } => Some(*effect),
            Self::Refused { .. } => None,
        }
    }

    /// The head of the unit that the note is about, if it has one.
    pub fn head(&self) -> Option<Head> {
        match self {
            Self::Recorded { head, .. } | Self::Refused { head, .. } => *head,
        }
    }

    /// The outcome's name, from a closed set, so that it can label a metric.
    pub fn name(&self) -> &'static str {
        self.effect().map_or("refused", Effect::as_str)
    }
}

//! A valid receipt.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use tlog::{LeafHash, LeafIndex, SignedCheckpoint, UnixSeconds};

use super::author::Author;
use crate::code::ShortCode;
use crate::leaf::Leaf;
use crate::leaf::manifest::{NodeId, RecoveredPrefix};
use crate::proof_file::UnverifiedReceipt;

caucus::words! {
    pub ReceiptLevel {
        /// A majority of the nodes have stored the report.
        Receipt "receipt",
        /// The strong quorum and an outside witness have cosigned. No leader alone can have made a second,
        /// contradictory history.
        Final "final",
    }
}

/// A valid receipt. Only verification creates one: [`UnverifiedReceipt::verify`], or
/// [`CompactReceipt::verify`](crate::CompactReceipt::verify) with the note.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt {
    pub(super) unverified: UnverifiedReceipt,
    pub(super) leaf: Leaf,
    pub(super) author: Author,
    pub(super) recorded: HashOnlyLeaf,
}

/// A recorded leaf of which only the hash is known, not the content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HashOnlyLeaf {
    pub leaf_hash: LeafHash,
    pub index: LeafIndex,
    pub level: ReceiptLevel,
    /// Nodes by ordinal, then witnesses, each once.
    pub cosigners: Vec<Cosigner>,
    /// The manifest version whose keys and quorum were used.
    pub manifest_version: u64,
    /// The recovery that continued the log without this leaf, if there was one.
    pub lost_in_recovery: Option<RecoveredPrefix>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cosigner {
    pub id: NodeId,
    pub kind: CosignerKind,
    /// When it signed, by its own clock.
    pub time: UnixSeconds,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CosignerKind {
    /// A node of the election, by its ordinal.
    Node(u64),
    Witness,
}

impl Receipt {
    /// The exact bytes of the leaf.
    pub fn entry(&self) -> &[u8] {
        self.unverified.entry()
    }

    pub const fn leaf(&self) -> &Leaf {
        &self.leaf
    }

    pub const fn index(&self) -> LeafIndex {
        self.unverified.index()
    }

    pub fn leaf_hash(&self) -> LeafHash {
        self.unverified.leaf_hash()
    }

    /// The short code of the leaf, for people to compare.
    pub fn code(&self) -> ShortCode {
        self.unverified.code()
    }

    pub const fn checkpoint(&self) -> &SignedCheckpoint {
        self.unverified.checkpoint()
    }

    pub const fn level(&self) -> ReceiptLevel {
        self.recorded.level
    }

    /// Nodes by ordinal, then witnesses, each once.
    pub fn cosigners(&self) -> &[Cosigner] {
        &self.recorded.cosigners
    }

    /// Who signed the report, as far as the bundle shows.
    pub const fn author(&self) -> &Author {
        &self.author
    }

    /// The manifest version whose keys and quorum were used.
    pub const fn manifest_version(&self) -> u64 {
        self.recorded.manifest_version
    }

    /// The recovery that continued this receipt's log without its leaf, if there was one. Then this receipt
    /// proves that the note was lost, and the note must be sent again.
    pub const fn lost_in_recovery(&self) -> Option<&RecoveredPrefix> {
        self.recorded.lost_in_recovery.as_ref()
    }

    /// The time of the earliest cosignature. The report was in the log by then.
    pub fn first_cosigned_at(&self) -> Option<UnixSeconds> {
        self.recorded
            .cosigners
            .iter()
            .map(|signer| signer.time)
            .min()
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        self.unverified.to_bytes()
    }

    pub(super) fn summary(&self) -> String {
        let subject = match self.leaf.unit() {
            Some(unit) => format!("the {} of unit {unit}", self.leaf.kind()),
            None => format!("the {}", self.leaf.kind()),
        };
        let caveat = match &self.author {
            Author::Known(_) => String::new(),
            Author::NotKnown { name: Some(name) } => {
                format!(" This bundle does not show who has the key `{name}`.")
            }
            Author::NotKnown { name: None } => " This bundle does not show who signed it.".into(),
        };
        self.recorded.describe(&subject, &caveat)
    }
}

impl HashOnlyLeaf {
    pub(super) fn summary(&self) -> String {
        let code = ShortCode::of_leaf(&self.leaf_hash);
        let caveat = " Its content is in the note, which was not given.";
        self.describe(&format!("a report with the code {code}"), caveat)
    }

    fn describe(&self, subject: &str, caveat: &str) -> String {
        let level = match self.level {
            ReceiptLevel::Receipt => "",
            ReceiptLevel::Final => ", final",
        };
        let cosigners = self.cosigners.iter();
        let nodes = cosigners.filter(|it| it.kind != CosignerKind::Witness);
        let nodes = caucus::count_with_noun(nodes.count(), "node");
        let lost_notice = self.lost_in_recovery.as_ref().map_or_default(|prefix| {
            format!(
                " LOST SINCE THEN: the log that continued from `{}` begins with only {} of its leaves. This receipt proves it; send the note again.",
                prefix.origin, prefix.size
            )
        });
        format!(
            "RECORDED{level}: {subject} is leaf {} of the log, confirmed by {nodes}, as of manifest {}.{caveat}{lost_notice}",
            self.index, self.manifest_version,
        )
    }
}

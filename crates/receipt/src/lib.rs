//! The leaves of the log, the election that they belong to, and the receipt that proves that a leaf is in the
//! log.
//!
//! A *leaf* is the exact bytes of one signed note; [`Leaf`] is its content. A *manifest* lists the people,
//! nodes and keys of an election, and the files that belong to it. A [`Bundle`] of manifests and files,
//! opened against a pinned [`Fingerprint`], is an [`Election`]. An [`UnverifiedReceipt`] is a parsed receipt
//! file. Verifying it against an election gives a [`Verification`]: a [`Receipt`], or sentences that say why
//! it is not valid. An [`Order`] to the nodes and a [`BuildFreeze`] are signed like notes but are not leaves.
//!
//! This crate has no state and uses no network, clock or files. `ledger` applies leaves to the results;
//! `caucus` interprets the figures. `docs/formats.md` has the grammar of every leaf.
#![cfg_attr(not(test), no_std)]

extern crate alloc;

mod allowed_builds;
mod bundle;
mod code;
mod compact;
mod election;
mod fingerprint;
pub mod founders;
pub mod leaf;
mod lines;
mod order;
mod policy;
mod proof_file;
mod read_request;
mod verify;

pub use allowed_builds::{AllowedBuilds, BuildFreeze, BuildName};
pub use bundle::{Bundle, BundleError, BundledManifest};
pub use code::{BadCode, ShortCode, VoucherCode};
pub use compact::{CompactError, CompactReceipt};
pub use election::{Election, Version};
pub use fingerprint::Fingerprint;
pub use leaf::manifest::{
    Authority, CountedFile, ElectionKind, MAX_ORDINAL, Manifest, NodeId, NodeLine, NotEndorsed,
    PersonKey, RecoveredPrefix, VersionStart, WitnessLine,
};
pub use leaf::{Header, Leaf, LeafKind};
pub use order::{Order, OrderVerb};
pub use policy::{Evaluation, Policy, PolicyLog, PolicyWitness};
pub use proof_file::{ReceiptError, UnverifiedReceipt};
pub use read_request::ReadRequest;
pub use verify::{
    Author, Check, CheckName, CheckResult, Cosigner, CosignerKind, HashOnlyLeaf, Reason, Receipt,
    ReceiptLevel, Signatory, Verdict, Verification,
};

//! A backup of a running cluster: one file with the public log in the form of an archive. It begins with
//! an inventory of its contents.
//!
//! The file is a `tar` that any `tar` unpacks:
//!
//! ```text
//! inventory                text; its last line is the hash of the lines above it
//! README.txt, index.html   for people
//! bundle/…                 manifests, their receipts, roster, rules, roll, policies
//! checkpoint               the newest checkpoint that enough nodes cosigned
//! tile/…                   the tree and the leaves
//! ```
//!
//! The file is not compressed. Signatures and hashes, which are most of it, do not shrink, and a damaged
//! byte spoils one named file instead of everything after it. Gzip-compressed backups can be read
//! directly. The file contains no secrets: every node publishes the same data. [`crate::auditor::log::verify`]
//! checks whether the log in it is valid.

mod inventory;
mod keep;
mod read;
mod tar;
mod verify;
mod write;

pub use inventory::{INVENTORY, Inventory, ListedFile};
pub use keep::{BackupKeeper, encode_metrics, unused_name};
pub use read::{Damage, ReadError, read, read_inventory};
pub use tar::tar_of_texts;
pub use verify::{PassedOver, VerifiedBackup, inspect, verify, verify_best};
pub use write::{save, write};

//! The public log outside the cluster: a folder with the whole log, and the checks that compare a cluster
//! with it.
//!
//! ```text
//! fetch           fetches a node's whole log into memory and recomputes the state from its leaves
//! source          reads a log from a node over gRPC, or from a web server that has tiles
//! archive         writes a log and its bundle into a folder, or continues a log there
//! download        chooses the source to copy from
//! readme          describes the folder for people
//! folder          reads and writes the folder's files, by the paths of c2sp.org/tlog-tiles
//! hashes          the tree over leaves that were read, and the contents of its tiles
//! examine         reads files of leaves and verifies every signature, on all cores
//! state           the state that the rules lead to, without all leaves in memory
//! submission_ids  its largest table in a compact form: which signer used which id
//! folder_bundle   opens the bundle of a folder and checks each file against the log
//! verify          verifies a folder: tiles, bundle, signatures, rules, totals, checkpoint
//! monitor         compares the checkpoints of many nodes and witnesses with one tree
//! ```
//!
//! The folder is
//!
//! ```text
//! checkpoint               the newest checkpoint that enough nodes cosigned
//! tile/<L>/<N>[.p/<W>]     hashes
//! tile/entries/<N>[.p/<W>] the leaves' own bytes
//! bundle/                  manifests, their receipts, roster, rules, roll, policies
//! index.html, README.txt   for people; nothing is derived from them. The client adds the results page
//! ```
//!
//! Any web server can serve the folder, and it still verifies after the cluster was shut down. Data from
//! a source is trusted only as far as a checkpoint that satisfies the election's policy covers it.

pub mod archive;
pub mod download;
mod embargo;
mod examine;
pub mod fetch;
pub mod folder;
pub mod folder_bundle;
pub mod hashes;
pub mod monitor;
mod readme;
pub mod source;
mod state;
mod submission_ids;
pub mod verify;

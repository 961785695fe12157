//! The public log outside the cluster: a folder with the whole log, and the checks that compare a cluster
//! with it.
//!
//! The folder is
//!
//! ```text
//! checkpoint               the newest checkpoint that enough nodes cosigned
//! tile/<L>/<N>[.p/<W>]     hashes
//! tile/entries/<N>[.p/<W>] the leaves' own bytes
//! bundle/                  manifests, their receipts, roster, rules, roll, policies
//! index.html, README.txt   for people; nothing is derived from them. `results_page` replaces the first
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
pub mod results_page;
pub mod sizes;
pub mod source;
mod state;
mod submission_ids;
pub mod verify;

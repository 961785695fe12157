//! The hash that identifies the first members of a cluster in an order.
//!
//! ```abnf
//! founders = %s"tally/founders/v1" LF 1*founder  ; by ordinal, ascending
//! founder  = ordinal SP name SP incarnation SP address SP address LF   ; peers', public API
//! ```
//! The caller ensures that no field contains a space or a line feed.

use alloc::collections::BTreeMap;
use alloc::string::String;
use core::fmt::Write as _;

use tlog::{Hash, sha256};

#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[display("{ordinal} {name} {incarnation} {peer_address} {api_address}")]
pub struct Founder<'f> {
    /// The ordinal of its line in the manifest.
    pub ordinal: u64,
    /// Its id in the manifest.
    pub name: &'f str,
    /// The incarnation of its data directory, 32 lower-case hexadecimal digits.
    pub incarnation: &'f str,
    pub peer_address: &'f str,
    pub api_address: &'f str,
}

/// SHA-256 over all first members. The order of the arguments does not matter.
pub fn founders_hash<'f>(founders: impl IntoIterator<Item = Founder<'f>>) -> Hash {
    let founders: BTreeMap<u64, Founder<'f>> = founders
        .into_iter()
        .map(|founder| (founder.ordinal, founder))
        .collect();
    let mut text = String::from("tally/founders/v1\n");
    for founder in founders.values() {
        // Writing to a string does not fail.
        let _ = writeln!(text, "{founder}");
    }
    sha256(text.as_bytes())
}

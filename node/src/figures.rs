//! The state as the public API shows it. The ledger's values are converted to messages, each from one consistent view,
//! and all callers share the newest result.

pub(crate) mod contest;
mod early_reports;
pub(crate) mod effect;
pub(crate) mod embargo;
pub(crate) mod export_cache;
pub(crate) mod outlook;
pub(crate) mod progress;
pub(crate) mod response_cache;
pub(crate) mod result_cache;
pub(crate) mod rows;
pub(crate) mod snapshot;
pub(crate) mod summary;
pub(crate) mod timeline;
pub(crate) mod trace;
pub(crate) mod unit;

use std::io::{self, Write as _};

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Detail {
    /// Only the sums of the whole election.
    Statewide,
    /// Also the sums of each county, pool and district.
    Areas,
    /// Also every unit that has reported.
    Units,
}

/// Bytes for many callers, plain and compressed. They are compressed and hashed only once.
#[derive(Debug, Clone)]
pub(crate) struct CompressedBytes {
    pub(crate) uncompressed: Bytes,
    pub(crate) gzip: Bytes,
    /// Changes with the content.
    pub(crate) tag: tlog::Hash,
}

impl CompressedBytes {
    pub(crate) fn new(uncompressed: Vec<u8>) -> io::Result<Self> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&uncompressed)?;
        Ok(Self {
            gzip: encoder.finish()?.into(),
            tag: tlog::sha256(&uncompressed),
            uncompressed: uncompressed.into(),
        })
    }
}

/// The number of snapshots of the results that one cache keeps: two for each of the most contests.
pub(crate) const CACHED_SNAPSHOTS: usize = 2 * caucus::MAX_CONTESTS;

/// Decimals of a state delegate equivalent, as in the party's published results.
pub(crate) const SDE_DECIMALS: u8 = 4;

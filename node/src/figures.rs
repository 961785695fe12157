//! The state as the public API shows it. The ledger's values are converted to messages, each from one consistent view,
//! and all callers share the newest result.

pub(crate) mod compressed;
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

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Detail {
    /// Only the sums of the whole election.
    Statewide,
    /// Also the sums of each county, pool and district.
    Areas,
    /// Also every unit that has reported.
    Units,
}

/// The number of snapshots of the results that one cache keeps: two for each of the most contests.
pub(crate) const CACHED_SNAPSHOTS: usize = 2 * caucus::MAX_CONTESTS;

/// Decimals of a state delegate equivalent, as in the party's published results.
pub(crate) const SDE_DECIMALS: u8 = 4;

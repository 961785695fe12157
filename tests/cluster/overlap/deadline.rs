//! How long the cluster may take.

use std::time::Duration;

use tests::nightly::is_nightly;

/// The limit for every wait without a promised time. Only a cluster that is stuck reaches it.
pub(super) const STUCK: Duration = Duration::from_mins(1);

/// The promise: a majority gives receipts again within this time.
const PROMISED: Duration = Duration::from_secs(10);

/// Whether the run checks the promised time. It can only if few other tests use the same cores.
pub(super) fn is_timed() -> bool {
    is_nightly() || std::env::var_os("TALLY_FAULTS_TIMED").is_some()
}

/// The longest time that a majority may give no receipt.
pub(super) fn longest_gap() -> Duration {
    if is_timed() { PROMISED } else { STUCK }
}

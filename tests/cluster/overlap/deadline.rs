//! How long the cluster may take. These limits need an idle machine, so `.config/nextest.toml` runs the tests alone.

use std::time::Duration;

/// The limit for every wait without a promised time. Only a cluster that is stuck reaches it.
pub(super) const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// The promise: a majority gives receipts again within this time.
pub(super) const MAX_RECEIPT_GAP: Duration = Duration::from_secs(10);

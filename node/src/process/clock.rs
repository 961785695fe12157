//! The node's clock. Only this module reads the machine's time; all other code asks a [`Clock`].

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use ledger::UnixMillis;
use tlog::UnixSeconds;

/// Gives the time since the Unix epoch.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock(pub(super) fn() -> Duration);

impl Clock {
    pub(crate) const SYSTEM: Self = Self(system_time);

    pub(crate) fn since_epoch(self) -> Duration {
        self.0()
    }

    /// The time in whole seconds, as in cosignatures.
    pub(crate) fn seconds(self) -> UnixSeconds {
        UnixSeconds::new(self.since_epoch().as_secs())
    }

    /// The time in milliseconds, as in commands.
    pub(crate) fn millis(self) -> UnixMillis {
        UnixMillis::new(u64::try_from(self.since_epoch().as_millis()).unwrap_or(u64::MAX))
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "this is the Clock that other code uses"
)]
fn system_time() -> Duration {
    // A clock before 1970 is wrong. It counts as the epoch, and the check of the clock before cosigning reports it.
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
}

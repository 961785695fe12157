//! The node's clock. Only this module reads the machine's time; all other code receives a [`Clock`].

use std::fmt;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use ledger::UnixMillis;
use tlog::UnixSeconds;

/// Gives the current time. Tests use a clock that they move themselves.
pub trait Clock: fmt::Debug + Send + Sync + 'static {
    fn since_epoch(&self) -> Duration;

    /// The time in whole seconds, as in cosignatures.
    fn seconds(&self) -> UnixSeconds {
        UnixSeconds::new(self.since_epoch().as_secs())
    }

    /// The time in milliseconds, as in commands.
    fn millis(&self) -> UnixMillis {
        UnixMillis::new(u64::try_from(self.since_epoch().as_millis()).unwrap_or(u64::MAX))
    }
}

#[derive(Debug, Clone, Copy)]
pub struct SystemClock;

impl Clock for SystemClock {
    #[expect(
        clippy::disallowed_methods,
        reason = "this is the Clock that other code uses"
    )]
    fn since_epoch(&self) -> Duration {
        // A clock before 1970 is wrong. It counts as the epoch, and the check of the clock before cosigning reports it.
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default()
    }
}

//! Time as an argument: the time of day, and waiting.

use std::time::Duration;

use tlog::UnixSeconds;

/// A clock and a way to wait. Simulations provide their own.
pub trait Clock: Sync {
    /// The time of day, as it is claimed in notes.
    fn unix(&self) -> UnixSeconds;

    /// Time since some fixed moment; never goes back.
    fn monotonic(&self) -> Duration;

    fn sleep(&self, duration: Duration) -> impl Future<Output = ()> + Send;
}

/// The machine's clock. It waits through tokio, whose time a simulation can control.
#[derive(Debug, Clone, Copy)]
pub struct SystemClock {
    started: tokio::time::Instant,
}

impl SystemClock {
    pub fn start() -> SystemClock {
        SystemClock {
            started: tokio::time::Instant::now(),
        }
    }
}

impl Clock for SystemClock {
    #[expect(
        clippy::disallowed_methods,
        reason = "the client's one reading of the machine's time; everything else is handed a Clock"
    )]
    fn unix(&self) -> UnixSeconds {
        let since_epoch = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
        UnixSeconds::new(since_epoch.map_or(0, |duration| duration.as_secs()))
    }

    fn monotonic(&self) -> Duration {
        self.started.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

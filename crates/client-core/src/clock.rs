//! Time as an argument: the time of day, and waiting.

use std::future::Future;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use note::UnixSeconds;

/// A clock and a way to wait. Simulations provide their own.
pub trait Clock: Sync {
    /// The time of day, as it is claimed in notes.
    fn unix(&self) -> UnixSeconds;

    /// Time since some fixed moment; never goes back.
    fn monotonic(&self) -> Duration;

    /// Waits.
    fn sleep(&self, duration: Duration) -> impl Future<Output = ()> + Send;
}

/// Converts a moment for the calendar. A moment after the calendar's last year becomes its last moment.
pub fn timestamp(time: UnixSeconds) -> Timestamp {
    let seconds = i64::try_from(time.get()).unwrap_or(i64::MAX);
    Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX)
}

/// A moment for proofreading: `Monday, January 31, 2028, 7:00 PM (America/Chicago)`.
pub fn in_words(moment: UnixSeconds, zone: &TimeZone) -> String {
    let zoned = timestamp(moment).to_zoned_datetime(zone.clone());
    zoned
        .strftime("%A, %B %-d, %Y, %-I:%M %p (%:Q)")
        .to_string()
}

/// A zone's name as `--time-zone` takes it.
pub fn zone_name(zone: &TimeZone) -> &str {
    zone.iana_name().unwrap_or("UTC")
}

/// The machine's clock. It waits through tokio, whose time a simulation can control.
#[derive(Debug, Clone, Copy)]
pub struct SystemClock {
    started: tokio::time::Instant,
}

impl SystemClock {
    /// A clock that counts from now.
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
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
        UnixSeconds::new(since.map_or(0, |duration| duration.as_secs()))
    }

    fn monotonic(&self) -> Duration {
        self.started.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

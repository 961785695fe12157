//! Times in signatures.

/// Whole seconds since 1970-01-01T00:00:00Z, without leap seconds. Functions take the time as an argument;
/// only the outermost layer reads a clock.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display,
)]
pub struct UnixSeconds(u64);

impl UnixSeconds {
    /// The latest time that a cosignature may state, 2^63 - 1. The specification sets this limit, so that
    /// readers with signed numbers read the same time.
    pub const MAX_COSIGNED: Self = Self(u64::MAX >> 1);

    pub const fn new(seconds: u64) -> Self {
        Self(seconds)
    }

    pub const fn get(self) -> u64 {
        self.0
    }

    /// The seconds from `earlier` to this time; 0 if `earlier` is not earlier.
    pub const fn seconds_since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }
}

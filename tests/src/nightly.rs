//! The switch between the short and the long forms of tests.

/// Whether tests run in their long forms. `./ops/test --nightly` sets the variable.
pub fn is_nightly() -> bool {
    std::env::var_os("TALLY_NIGHTLY").is_some()
}

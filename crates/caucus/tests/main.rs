//! Tests of the rules through the public interface.

mod agreement;
mod changed_rules;
mod codes;
#[cfg(test)]
mod contests;
#[cfg(test)]
mod delegates;
#[cfg(test)]
mod method;
#[cfg(test)]
mod outcome;
mod outlook;
mod precincts;
mod properties;
mod published;
#[cfg(test)]
mod ranking;
// A second implementation of the award, for comparison.
#[cfg(test)]
mod second;

/// Tries this many cases with `TALLY_NIGHTLY`, and a quarter of them otherwise. Each seed draws new ones.
fn config_with_cases(nightly_cases: u32) -> proptest::test_runner::Config {
    let is_nightly = std::env::var_os("TALLY_NIGHTLY").is_some();
    proptest::test_runner::Config {
        cases: if is_nightly {
            nightly_cases
        } else {
            nightly_cases / 4
        },
        failure_persistence: None,
        ..Default::default()
    }
}

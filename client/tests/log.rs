//! The public log outside the cluster: archiving, verifying and monitoring it.

#![cfg_attr(
    test,
    expect(
        clippy::wildcard_enum_match_arm,
        reason = "a test matches only the variant that it expects"
    )
)]

#[cfg(test)]
mod archive;
#[cfg(test)]
mod backup;
#[cfg(test)]
mod copies;
/// Generates logs from a seed.
#[cfg(test)]
mod made;
#[cfg(test)]
mod monitor;
#[cfg(test)]
mod replaced;
#[cfg(test)]
mod serve;
#[cfg(test)]
mod statement;
#[cfg(test)]
mod verify;

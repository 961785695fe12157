//! Tests of the state machine through the public interface.

#[cfg(test)]
mod amendments;
#[cfg(test)]
mod common;
#[cfg(test)]
mod contests;
#[cfg(test)]
mod corrections;
#[cfg(test)]
mod embargo;
mod examined;
mod extremes;
#[cfg(test)]
mod growth;
mod manifests;
mod nights;
#[cfg(test)]
mod outcomes;
mod preview;
mod properties;
#[cfg(test)]
mod reasons;
mod refusals;
mod rows_digest;
#[cfg(test)]
mod search;
#[cfg(test)]
mod stops;
#[cfg(test)]
mod trials;

//! Tests of the rules through the public interface.

mod agreement;
mod changed_rules;
mod codes;
mod outlook;
mod precincts;
mod properties;
mod published;
#[cfg(test)]
mod second;

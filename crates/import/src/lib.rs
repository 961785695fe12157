//! Reads the lists that people make: precincts, candidates, contests, delegates, chairs and staff. `comparison` compares
//! a campaign's figures with the published ones. This crate asks no questions and prints nothing.

pub mod candidates;
pub mod card_numbers;
pub mod chair_file;
pub mod comparison;
pub mod contest_file;
pub mod delegate_file;
pub mod election;
pub mod file_kind;
pub mod names;
pub mod people;
pub mod precinct_file;
pub mod table;

/// Takes a warning as soon as it is found, because it may explain an error that follows.
pub type Warn = fn(&str);

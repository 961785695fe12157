//! Reads the lists that people make: precincts, candidates, contests, chairs and staff. This crate asks no questions
//! and prints nothing. Only [`import`] is released, as `client::election::import`.

pub mod import;
pub mod names;

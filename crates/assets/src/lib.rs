//! The files that the programs carry inside them: the built pages, and the runbooks.

pub mod pages;
pub mod runbooks;

//! Takes photographs of sheets out of e-mail. Strangers write the messages, so every step has limits. This crate does
//! not talk to nodes.

mod convert;
pub mod imap;
pub mod mail;
pub mod photo;
mod pictures;
pub mod subprocess;
mod tnef;

pub use convert::heic_problem;

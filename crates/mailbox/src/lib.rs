//! Takes photographs of sheets out of e-mail. Strangers write the messages, so every step has limits. This crate does
//! not talk to nodes.
//!
//! ```text
//! photo       prepares a photograph for other readers
//! convert     pictures that need other programs: HEIC, PDF
//! tnef        Outlook's winmail.dat
//! pictures    chooses which pictures of a message are shown
//! mail        takes a message apart
//! one_line    cuts text from strangers to one line
//! subprocess  takes messages apart in a separate process, which may crash
//! imap        reads the messages over IMAP
//! ```

mod convert;
pub mod imap;
pub mod mail;
mod one_line;
pub mod photo;
mod pictures;
pub mod subprocess;
mod tnef;

pub use convert::heic_problem;

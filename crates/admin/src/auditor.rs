//! Keeps and checks copies of the log. It trusts no node: a copy counts only as far as a cosigned checkpoint covers it.
//!
//! ```text
//! log     fetch, verify, archive and monitor the public log
//! backup  the log and its bundle in one file
//! ```

pub mod backup;
pub mod log;

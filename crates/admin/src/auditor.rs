//! Keeps and checks copies of the log. It trusts no node: a copy counts only as far as a cosigned checkpoint covers it.
//!
//! ```text
//! log          fetch, verify, archive and monitor the public log
//! backup       the log and its bundle in one file
//! log_monitor  remembers the newest checkpoint, and notices if all nodes lose leaves
//! ```

pub mod backup;
pub mod log;
pub mod log_monitor;

//! Keeps and checks copies of the log. It trusts no node: a copy counts only as far as a cosigned checkpoint covers it.

pub mod backup;
pub mod log;
pub mod log_monitor;

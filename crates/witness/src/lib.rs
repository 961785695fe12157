//! An outside witness: someone other than the cluster's operators runs it, and it confirms that the log
//! only grew. It implements `c2sp.org/tlog-witness`.
//!
//! `tlog::witness::Witness`, which is pure, decides what to cosign. This module provides its clock, disk and
//! listener.

mod cli;
mod http;
mod memory;
mod pin;
mod service;

pub use cli::run;

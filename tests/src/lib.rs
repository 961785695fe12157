//! Tools for tests of the whole system on one machine: real `tally-node` processes with real disks, chairs that report
//! to them, and the checks of an outside auditor. The demo, the load generator and the cluster tests use them.
//!
//! This crate does not use a node's internals. It starts and kills nodes, and calls their public interfaces.

pub mod audit;
pub mod chairs;
pub mod cluster;
pub mod collector;
pub mod demo;
pub mod desks;
pub mod exports;
pub mod figures;
pub mod help;
pub mod history;
pub mod load;
pub mod manual;
pub mod metrics;
pub mod net;
pub mod nightly;
pub mod package;
pub mod process;
pub mod program;
pub mod programs;
pub mod recovery_nodes;
pub mod seed;
pub mod snapshots;
pub mod spares;
pub mod stage;
pub mod trace;
pub mod usage;
pub mod volume;
pub mod watchers;
pub mod watching;

pub use testkit::ports;

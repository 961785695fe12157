//! Administers a cluster from outside.
//!
//! ```text
//! cluster    starts a cluster, and retires it
//! members    the nodes of a running cluster: check, replace, restart
//! order      signs the orders of administrators
//! redaction  removes secrets from text that is given to other people
//! ```

pub mod cluster;
pub mod members;
pub mod order;
pub mod redaction;

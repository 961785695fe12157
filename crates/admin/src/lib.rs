//! Administers a cluster from outside.
//!
//! ```text
//! certificate  makes and describes the nodes' TLS certificates
//! cluster      starts a cluster, and retires it
//! health       watches a night: the verdict and the health page
//! members      the nodes of a running cluster: check, replace, restart
//! order        signs the orders of administrators
//! redaction    removes secrets from text that is given to other people
//! ```

pub mod certificate;
pub mod cluster;
pub mod health;
pub mod members;
pub mod order;
pub mod redaction;

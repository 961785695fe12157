//! Administers and audits a cluster from outside.
//!
//! ```text
//! auditor      the public log and backups: fetched, archived, verified, monitored
//! canary       sends test reports as a chair would
//! certificate  makes and describes the nodes' TLS certificates
//! cluster      starts a cluster, and retires it
//! desks        headquarters over HTTPS: desks, staff cards, chairs' requests
//! health       watches a night: the verdict and the health page
//! members      the nodes of a running cluster: check, replace, restart
//! order        signs the orders of administrators
//! page_files   the pages inside this program, and their form on another web server
//! recovery     continues an election from a copy of its log
//! redaction    removes secrets from text that is given to other people
//! ```

pub mod auditor;
pub mod canary;
pub mod certificate;
pub mod cluster;
pub mod desks;
pub mod exposition;
pub mod health;
pub mod members;
pub mod order;
pub mod page_files;
pub mod recovery;
pub mod redaction;

//! Administers and audits a cluster from outside.

pub mod auditor;
pub mod canary;
pub mod certificate;
pub mod cluster;
pub mod desks;
pub mod exposition;
pub mod health;
pub mod members;
pub mod page_files;
pub mod recovery;
pub mod redaction;

//! Commands of administrators: clusters, nodes, backups and certificates.

pub(crate) mod activate;
pub(crate) mod backup;
pub(crate) mod canary;
pub(crate) mod cert;
pub(crate) mod cluster;
pub(crate) mod debug;
pub(crate) mod doctor;
pub(crate) mod node;
pub(crate) mod pages;
pub(crate) mod recover;
pub(crate) mod repeat;
pub(crate) mod status;
pub(crate) mod top;
mod verdict;
mod watch_flags;

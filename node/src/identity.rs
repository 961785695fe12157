//! This node's identity: its keys, its certificates, and its line in the manifest.

pub(crate) mod credentials;
pub(crate) mod keys;
pub(crate) mod tls;
pub(crate) mod whoami;

//! The members of a cluster. It is founded with its first members or continues a recovered log, and its leader changes
//! the members to match each new manifest.

pub(crate) mod bootstrap;
pub(crate) mod bundles;
pub(crate) mod recovery;
pub(crate) mod voters;

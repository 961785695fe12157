//! Raises the limit of open files so that there is room for connections.

use std::io;

use rustix::process::{Resource, getrlimit, setrlimit};

use crate::NodeError;

/// Files that a node has open without any client: two databases, connections to peers and operators.
const BASE_FILES: u64 = 2_048;

/// Raises this process's limit of open files as far as `connections` need it. Returns the number of connections that
/// fit, which is lower if the system allows fewer files.
pub(crate) fn raise_limit(connections: usize) -> Result<usize, NodeError> {
    let connection_files = u64::try_from(connections).unwrap_or(u64::MAX);
    let wanted = connection_files.saturating_add(BASE_FILES);
    let mut limit = getrlimit(Resource::Nofile);
    if limit.current.is_none_or(|current| current >= wanted) {
        return Ok(connections);
    }
    let allowed = limit.maximum.map_or(wanted, |maximum| maximum.min(wanted));
    limit.current = Some(allowed);
    let raise_result = setrlimit(Resource::Nofile, limit).map_err(io::Error::from);
    raise_result.map_err(|error| NodeError::system("raise the limit of open files", error))?;
    if allowed >= wanted {
        return Ok(connections);
    }
    let room = allowed.saturating_sub(BASE_FILES).max(allowed / 4);
    tracing::warn!(
        allowed,
        wanted,
        room,
        "the system allows fewer open files than `limits.connections` needs"
    );
    Ok(usize::try_from(room).unwrap_or(connections))
}

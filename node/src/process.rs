//! The node's access to its process and machine: threads that may block, files, the clock, and the reasons to end.

pub(crate) mod backlog;
pub(crate) mod blocking;
pub(crate) mod clock;
pub(crate) mod disk_permits;
pub(crate) mod fatal_error;
pub mod installation;
pub(crate) mod node_error;
pub(crate) mod open_files;
pub(crate) mod secrets;
pub(crate) mod system_errors;
pub(crate) mod tasks;
pub(crate) mod trace_file;

use node_error::NodeError;

pub(crate) fn random<const BYTES: usize>() -> Result<[u8; BYTES], NodeError> {
    let mut bytes = [0; BYTES];
    let result = getrandom::fill(&mut bytes);
    result.map_err(|error| NodeError::system("draw random bytes", error.to_string()))?;
    Ok(bytes)
}

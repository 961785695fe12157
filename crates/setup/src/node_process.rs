//! Runs a node on this computer, for a rehearsal or for the practice of a recovery.

use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use cluster_client::{CliError, CliResult, OrFail};

const PROGRAM: &str = "tally-node";

/// Finds `tally-node` beside this program, or else on the search path.
pub fn find_node_program() -> CliResult<PathBuf> {
    let sibling = std::env::current_exe().map(|program| program.with_file_name(PROGRAM));
    let search_path = std::env::var_os("PATH").unwrap_or_default();
    let on_path = std::env::split_paths(&search_path).map(|folder| folder.join(PROGRAM));
    let mut candidates = sibling.into_iter().chain(on_path);
    candidates.find(|path| path.is_file()).ok_or_else(|| {
        CliError::usage(format!("the program `{PROGRAM}` is not installed")).advise(
            "install the Debian package: apt-get install ./tally_*.deb\n\
             or build it from Tally's repository: cargo install --locked --git URL node",
        )
    })
}

/// The command that runs the node in `folder`. Its messages replace the file `log` there.
pub fn node_command(program: &Path, folder: &Path) -> CliResult<Command> {
    let path = folder.join("log");
    let log = File::create(&path).or_unwritable(&path)?;
    // The node inherits the lock with the file. Some shared disks have no locks.
    let _ = log.try_lock();
    let mut command = Command::new(program);
    command
        .arg("--config")
        .arg(folder.join("node.toml"))
        .stdin(Stdio::null())
        .stdout(log.try_clone().or_unwritable(&path)?)
        .stderr(log);
    Ok(command)
}

/// Whether the node in this folder runs. It has inherited a lock with its log file.
pub fn is_node_running(folder: &Path) -> bool {
    let log = File::open(folder.join("log"));
    log.is_ok_and(|log| matches!(log.try_lock(), Err(TryLockError::WouldBlock)))
}

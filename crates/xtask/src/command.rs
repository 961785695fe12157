//! Runs other programs.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

/// Runs `command` in `root` and returns its output. `name` is the command's name in an error.
pub(crate) fn stdout_of(command: &mut Command, root: &Path, name: &str) -> anyhow::Result<Vec<u8>> {
    let output = command.current_dir(root).output();
    let output = output.with_context(|| format!("run {name}"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{stderr}");
    Ok(output.stdout)
}

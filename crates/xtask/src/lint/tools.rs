//! Installs the tools of other languages once on each machine, and runs them.

use std::fs::File;
use std::path::PathBuf;

use anyhow::Context;
use xshell::{Shell, cmd};

use super::files::{self, Language};

/// The exit code of `ops/dev/prebuilt.sh` if it knows no build for this machine.
const NO_BUILD: i32 = 77;

#[derive(Debug, thiserror::Error)]
#[error("`{0}` is missing, and no build for this machine is known: install it yourself")]
pub(crate) struct Unavailable(String);

/// The path of a program that `ops/dev/prebuilt.sh` downloads.
pub(crate) fn prebuilt(shell: &Shell, name: &str) -> anyhow::Result<PathBuf> {
    let download = cmd!(shell, "ops/dev/prebuilt.sh {name}");
    let output = download.ignore_status().output()?;
    if output.status.code() == Some(NO_BUILD) {
        return Err(Unavailable(name.to_owned()).into());
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    anyhow::ensure!(output.status.success(), "download `{name}`: {errors}");
    Ok(String::from_utf8(output.stdout)?.trim_end().into())
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Linter {
    Shellcheck,
    Biome,
    Ruff,
    Ty,
}

impl Linter {
    /// Runs the linter on the files of its language that are not exempt.
    pub(super) fn run(self, shell: &Shell, options: &[&str]) -> anyhow::Result<()> {
        let (program, language) = match self {
            Self::Shellcheck => ("shellcheck".into(), Language::Shell),
            Self::Biome => (install(shell, "biome", "2.6.13")?, Language::JavaScript),
            Self::Ruff => (install(shell, "ruff", "0.17.9")?, Language::Python),
            Self::Ty => (install(shell, "ty", "1.6.0")?, Language::Python),
        };
        let paths = files::files_to_lint(shell, language)?;
        if paths.is_empty() {
            return Ok(());
        }
        let paths = paths.iter().map(|path| format!("./{path}"));
        let mut command = std::process::Command::from(cmd!(shell, "{program} {options...}"));
        // The message of xshell would list every file.
        let status = command.args(paths).status()?;
        anyhow::ensure!(status.success(), "{self:?} has found problems");
        Ok(())
    }
}

/// Installs a program into the cache with npm or pip, unless it is there. Returns its path.
fn install(shell: &Shell, name: &str, version: &str) -> anyhow::Result<PathBuf> {
    let variable = |name| shell.var_os(name).map(PathBuf::from);
    let caches = variable("XDG_CACHE_HOME").or_else(|| Some(variable("HOME")?.join(".cache")));
    let cache = variable("TALLY_CACHE_DIR").or_else(|| Some(caches?.join("tally")));
    let cache = shell.create_dir(cache.context("set HOME or TALLY_CACHE_DIR")?)?;
    let folder = cache.join(format!("{name}-{version}"));
    // Only one process installs it. Others wait and then use the result.
    let lock = File::create(folder.with_added_extension("lock"))?;
    lock.lock()?;
    if !folder.join("installed").exists() {
        shell.remove_path(&folder)?;
        if name == "biome" {
            let npm = cmd!(shell, "npm install --global --prefix {folder}");
            let npm = npm.args(["--ignore-scripts", "--no-audit", "--no-fund"]);
            npm.arg(format!("@biomejs/biome@{version}")).run()?;
        } else {
            cmd!(shell, "python3 -m venv {folder}").run()?;
            let pip = cmd!(shell, "{folder}/bin/pip install --only-binary :all:");
            pip.args(["--quiet", &format!("{name}=={version}")]).run()?;
        }
        shell.write_file(folder.join("installed"), "")?;
    }
    Ok(folder.join("bin").join(name))
}

//! Builds the Debian package from the programs that were built with the tests. All tests share it.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};

use crate::programs;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// The content of the package, besides the programs.
const CONTENTS: [&str; 9] = [
    "ops",
    "docs",
    "client/verifier/bin",
    "client/verifier/src",
    "README.md",
    "CHANGELOG.md",
    "node/node.example.toml",
    "Cargo.lock",
    "LICENSE-MIT",
];

/// Builds the package, unless there is one that is newer than its content. Returns its path.
pub fn build() -> anyhow::Result<PathBuf> {
    let tally = programs::path("tally")?;
    let programs = tally.parent().context("find the programs' folder")?;
    let folder = programs.join("package");
    fs::create_dir_all(&folder)?;
    // Tests in other processes wait here until the package is complete.
    let lock = File::open(&folder)?;
    lock.lock()?;
    for file in fs::read_dir(&folder)? {
        let package = file?.path();
        if package
            .extension()
            .is_some_and(|extension| extension == "deb")
            && !is_outdated(&package, programs)?
        {
            return Ok(package);
        }
    }
    for file in fs::read_dir(&folder)? {
        fs::remove_file(file?.path())?;
    }
    let mut script = Command::new(Path::new(ROOT).join("ops/package"));
    script.arg("--programs").arg(programs);
    let printed = output(script.arg("--out").arg(&folder))?;
    Ok(PathBuf::from(printed.trim()))
}

fn is_outdated(package: &Path, programs: &Path) -> anyhow::Result<bool> {
    let mut find = Command::new("find");
    find.args(["tally", "tally-node", "tally-witness"].map(|name| programs.join(name)));
    find.args(CONTENTS.map(|path| Path::new(ROOT).join(path)));
    Ok(!output(find.arg("-newer").arg(package))?.is_empty())
}

fn output(command: &mut Command) -> anyhow::Result<String> {
    let output = command.stderr(Stdio::inherit()).output()?;
    ensure!(output.status.success(), "{command:?} failed");
    Ok(String::from_utf8(output.stdout)?)
}

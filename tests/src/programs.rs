//! Finds the workspace's programs. Cargo builds only a test's own package, so a test builds the others itself.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use anyhow::{Context, anyhow, ensure};

/// The demo and the benchmark use the programs in their own folder.
pub fn path(name: &str) -> anyhow::Result<PathBuf> {
    let sibling = std::env::current_exe()?.with_file_name(name);
    if sibling.is_file() {
        return Ok(sibling);
    }
    Ok(folder()?.join(name))
}

/// The folder with programs of the current sources. `./ops/test` builds them once, and names it in `TALLY_BIN`.
pub fn folder() -> anyhow::Result<&'static Path> {
    static FOLDER: LazyLock<anyhow::Result<PathBuf>> = LazyLock::new(|| {
        let override_folder = std::env::var_os("TALLY_BIN");
        override_folder.map_or_else(build, |folder| Ok(folder.into()))
    });
    let folder = FOLDER.as_deref();
    folder.map_err(|error| anyhow!("build the programs: {error:#}"))
}

fn build() -> anyhow::Result<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    // nextest gives each test a process. Only one of them may install the packages of the pages.
    let lock = File::open(root.join("ops/pages"))?;
    lock.lock()?;
    run(Command::new(root.join("ops/pages")).arg("tools"))?;
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--locked", "--bins", "--example=check_sheets"]);
    cargo.args(["--message-format=json-render-diagnostics", "--quiet"]);
    let messages = run(cargo.current_dir(root))?;
    let messages = serde_json::Deserializer::from_slice(&messages).into_iter();
    let built_path = messages.flatten().find_map(|message: serde_json::Value| {
        let program = Path::new(message.get("executable")?.as_str()?);
        program
            .ends_with("tally")
            .then(|| program.with_file_name(""))
    });
    built_path.context("Cargo has not built `tally`")
}

fn run(command: &mut Command) -> anyhow::Result<Vec<u8>> {
    let output = command.output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{command:?} failed: {errors}");
    Ok(output.stdout)
}

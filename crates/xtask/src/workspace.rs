//! The part of `cargo metadata` that the tasks read.

use serde::Deserialize;
use xshell::{Shell, cmd};

#[derive(Debug, Deserialize)]
pub struct Workspace {
    pub packages: Vec<Package>,
}

#[derive(Debug, Deserialize)]
pub struct Package {
    pub name: String,
    pub manifest_path: std::path::PathBuf,
    pub targets: Vec<Target>,
    pub dependencies: Vec<Dependency>,
}

#[derive(Debug, Deserialize)]
pub struct Target {
    pub name: String,
    pub kind: Vec<String>,
    pub test: bool,
}

#[derive(Debug, Deserialize)]
pub struct Dependency {
    pub name: String,
    /// `None` unless only tests or a build script need it.
    pub kind: Option<String>,
}

impl Workspace {
    pub fn read(shell: &Shell) -> anyhow::Result<Self> {
        let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let command = cmd!(shell, "{cargo} metadata --locked --no-deps --offline");
        let metadata = command.arg("--format-version=1").read()?;
        Ok(serde_json::from_str(&metadata)?)
    }
}

//! Finds the stored files of the releases.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use serde::de::DeserializeOwned;

/// The stored files of one release.
#[derive(Debug, Clone)]
pub(super) struct Release {
    pub(super) folder: PathBuf,
}

impl Release {
    /// Every release, the oldest first.
    pub(super) fn all() -> Vec<Self> {
        let release = |commit| Self {
            folder: source_folder().join("data").join(commit),
        };
        include_str!("releases.txt").lines().map(release).collect()
    }

    pub(super) fn nights(&self) -> anyhow::Result<Vec<PathBuf>> {
        let mut nights = sorted_paths(&self.folder)?;
        nights.retain(|path| path.is_dir());
        ensure!(
            !nights.is_empty(),
            "`{}` has no night",
            self.folder.display()
        );
        Ok(nights)
    }
}

/// The folder of these tests in the checkout.
pub(super) fn source_folder() -> PathBuf {
    xtask::root().join("tests/released")
}

/// The paths in a folder, sorted.
pub(super) fn sorted_paths(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).with_context(|| format!("read `{}`", folder.display()))?;
    let mut paths = entries
        .map(|entry| Ok(entry?.path()))
        .collect::<anyhow::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

/// The files with this extension in a folder and below it.
pub(super) fn files_below(folder: &Path, extension: &str) -> anyhow::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for path in sorted_paths(folder)? {
        if path.is_dir() {
            files.extend(files_below(&path, extension)?);
        } else if path.extension().is_some_and(|found| found == extension) {
            files.push(path);
        }
    }
    Ok(files)
}

pub(super) fn read_json<T: DeserializeOwned>(path: &Path) -> anyhow::Result<T> {
    let context = || format!("read `{}`", path.display());
    let text = fs::read_to_string(path).with_context(context)?;
    serde_json::from_str(&text).with_context(context)
}

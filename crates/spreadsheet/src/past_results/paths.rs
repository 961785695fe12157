//! Lists a folder, and names its files.

use std::path::{Path, PathBuf};

use crate::TableError;

/// Everything in a folder, in any order.
pub(crate) fn paths_in(folder: &Path) -> Result<Vec<PathBuf>, TableError> {
    let paths = std::fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|source| TableError::Unreadable {
        path: folder.display().to_string(),
        source,
    })
}

pub(crate) fn stem_of(file: &Path) -> String {
    let name = file.file_stem().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

//! Finds the documents that the package installs beside this program.

use std::path::{Path, PathBuf};

/// The folder `share`, if the program is from the package.
pub(crate) fn share_folder(program: &Path) -> Option<PathBuf> {
    let share = program.parent()?.parent()?.join("share");
    share.join("tally/runbooks").is_dir().then_some(share)
}

/// The first page of the manual: the package's, or the one that `ops/manual` has built beside a checkout's programs.
pub(crate) fn manual_index() -> Option<PathBuf> {
    let program = std::env::current_exe().ok()?;
    let prefix = program.parent()?.parent()?;
    let pages = ["share/doc/tally/manual", "manual"].map(|it| prefix.join(it).join("index.html"));
    pages.into_iter().find(|page| page.is_file())
}

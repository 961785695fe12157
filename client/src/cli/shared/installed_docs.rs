//! Finds the documents that the package installs beside this program.

use std::path::{Path, PathBuf};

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

/// Replaces the paths of documents by those where the package has installed them, if this program is from the package.
pub(crate) fn with_doc_paths(text: &str, program: &Path) -> String {
    let Some(share_folder) = share_folder(program) else {
        return text.to_owned();
    };
    let share_folder = share_folder.display();
    text.replace("ops/runbooks/", &format!("{share_folder}/tally/runbooks/"))
        .replace("docs/", &format!("{share_folder}/doc/tally/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_named_by_where_they_lie_on_this_machine() {
        let text = "ops/runbooks/TallyDiskFilling.md says what may go";
        let prefix = tempfile::tempdir().unwrap();
        let program = prefix.path().join("bin/tally");
        assert_eq!(with_doc_paths(text, &program), text);
        std::fs::create_dir_all(prefix.path().join("share/tally/runbooks")).unwrap();
        let prefix = prefix.path().display();
        assert_eq!(
            with_doc_paths(text, &program),
            format!("{prefix}/share/tally/runbooks/TallyDiskFilling.md says what may go")
        );
    }
}

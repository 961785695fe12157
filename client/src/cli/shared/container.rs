//! Tells which folders are deleted with the container of the organiser's image.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use super::{CliError, CliResult};

/// The image sets this variable, and nothing else needs it.
pub(crate) const IMAGE_VARIABLE: &str = "TALLY_REHEARSAL_LISTEN";

/// Whether a path is on another file system than `/`. In a container, only such a path is kept. It need not exist yet.
pub(crate) fn is_mounted(path: &Path) -> bool {
    let device = |path: &Path| {
        let path = std::path::absolute(path).ok()?;
        let nearest = path.ancestors().find_map(|it| it.metadata().ok());
        nearest.map(|it| it.dev())
    };
    matches!([path, Path::new("/")].map(device), [Some(own), Some(root)] if own != root)
}

/// Fails if keys that are written to this path would be deleted with the container.
pub(crate) fn expect_persistent(path: &Path) -> CliResult<()> {
    if std::env::var_os(IMAGE_VARIABLE).is_none() || is_mounted(path) {
        return Ok(());
    }
    let path = path.display();
    let what = format!("`{path}` is deleted with this container, so no key was made");
    Err(CliError::usage(what).advise(
        "start the container with a volume, as the manual's page \"Get Tally\" says, and work in that folder",
    ))
}

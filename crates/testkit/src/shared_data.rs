//! Finds the real data, which is outside the project and is never copied into it.

use std::path::{Path, PathBuf};

/// The folder of real data is missing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{folder}` is not there: set TALLY_SHARED to the folder that holds `data/{name}`")]
pub struct NoSharedData {
    folder: String,
    name: String,
}

/// The folder `data/<name>` of the shared data: in the folder that `TALLY_SHARED` names, otherwise in
/// `shared` beside the checkout.
///
/// A test that calls this has `#[ignore = "needs the shared data"]`. `./ops/test` runs it if the data is there.
pub fn shared_data(name: &str) -> Result<PathBuf, NoSharedData> {
    let default_root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared");
    let root = std::env::var_os("TALLY_SHARED").map_or(default_root, PathBuf::from);
    let folder = root.join("data").join(name);
    folder.canonicalize().map_err(|_| NoSharedData {
        folder: folder.display().to_string(),
        name: name.to_owned(),
    })
}

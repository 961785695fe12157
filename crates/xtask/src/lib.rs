//! The tasks behind `cargo xtask`, as functions, so that tests run the same ones.

mod dashboard_contents;
pub mod dashboards;
pub mod manual;
pub mod openapi;
mod panels;
pub mod tidy;
pub mod workspace;

use std::path::{Path, PathBuf};

pub fn root() -> PathBuf {
    let crate_folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    let root = crate_folder.ancestors().nth(2);
    root.unwrap_or(crate_folder).to_path_buf()
}

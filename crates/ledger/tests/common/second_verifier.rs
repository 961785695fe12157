//! Starts the second verifier's recount.

use std::process::{Child, Command, Stdio};

/// The top folder of the repository.
pub(crate) const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// Builds the verifier, and starts a script of `client/verifier/test/recount` that reads standard input.
pub(crate) fn start(script: &str) -> Child {
    let mut build = Command::new(format!("{ROOT}/ops/dev/verifier.sh"));
    assert!(build.arg("build").status().unwrap().success());
    let mut node = Command::new("node");
    node.arg(format!("{ROOT}/client/verifier/test/recount/{script}"));
    node.stdin(Stdio::piped()).spawn().unwrap()
}

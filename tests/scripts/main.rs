//! Runs the tests that are written in JavaScript and in shell, so that nextest chooses, divides and reports them too.

mod browser;
mod javascript;
mod rocksdb_cache;
mod tools;

use std::process::Command;

/// A command of the shell that runs in the root of the workspace. It knows the folder of the programs as `TALLY_BIN`.
fn script(line: &str) -> Command {
    let mut command = Command::new("bash");
    command.args(["-c", &format!(". ops/dev/node.sh && {line}")]);
    command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    command.env("TALLY_BIN", tests::programs::folder().unwrap());
    // It would change the bytes of a release.
    command.env_remove("RUSTC_WRAPPER");
    command
}

fn assert_passes(command: &mut Command) {
    let status = command.status().unwrap();
    assert!(status.success(), "{command:?} ended with {status}");
}

//! Finds the node of the newest release, which `ops/dev/released.sh` builds.

use std::path::PathBuf;

use testkit::Program;

/// Does not build the node, because that takes longer than a test may run.
pub(crate) fn newest_binary() -> PathBuf {
    let commit = include_str!("../released/releases.txt")
        .lines()
        .next_back()
        .unwrap();
    let script = Program::new(xtask::root().join("ops/dev/released.sh"));
    let answer = script.args(["--path", commit]).run().exits(0);
    let program = PathBuf::from(answer.stdout.trim_end());
    assert!(
        program.is_file(),
        "the node of release {commit} is not built: run `ops/dev/released.sh {commit}`"
    );
    program
}

//! Finds the nodes of earlier releases, which `ops/dev/released.sh` builds.

use std::path::PathBuf;

use testkit::Program;

/// The commits of the releases, the oldest first.
const RELEASES: &str = include_str!("../released/releases.txt");

/// The `tally-node` of the first release. It has no rule levels and no headquarters.
pub(crate) fn first() -> PathBuf {
    of_commit(RELEASES.lines().next().unwrap())
}

/// The `tally-node` of the newest release.
pub(crate) fn newest() -> PathBuf {
    of_commit(RELEASES.lines().next_back().unwrap())
}

/// The `tally-node` of 1.0.0, the last release in which one node's clock could move the log's time.
pub(crate) fn before_majority_time() -> PathBuf {
    of_commit("2055c55a")
}

/// The `tally-node` of 1.1.0, the last release with rule level 2. It cannot test the path of a report.
pub(crate) fn before_rule_level_3() -> PathBuf {
    of_commit("53a3c86d")
}

/// Does not build the node, because that takes longer than a test may run.
fn of_commit(commit: &str) -> PathBuf {
    let script = Program::new(xtask::root().join("ops/dev/released.sh"));
    let answer = script.words(["--path", commit]).run().exits(0);
    let program = PathBuf::from(answer.stdout.trim_end());
    assert!(
        program.is_file(),
        "the node of release {commit} is not built: run `ops/dev/released.sh {commit}`"
    );
    program
}

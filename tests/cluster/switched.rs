//! Nodes with a preloaded library of `faults/`, whose fault begins when a file is written.

use std::path::{Path, PathBuf};
use std::process::Command;

use tests::stage::Stage;

/// Running nodes, each with its own switch.
pub(super) struct FaultyNodes {
    pub(super) stage: Stage,
    shim: PathBuf,
}

impl FaultyNodes {
    /// Compiles the library from `source`, and starts the nodes of a prepared stage with it.
    pub(super) async fn set_up(stage: Stage, source: &str) -> FaultyNodes {
        let shim = stage.folder().join("fault.so");
        compile(source, &shim);
        let nodes = FaultyNodes { stage, shim };
        for ordinal in nodes.stage.cluster.ordinals() {
            nodes.start(ordinal);
        }
        nodes.stage.cluster.open_log().await.unwrap();
        nodes
    }

    pub(super) fn start(&self, ordinal: u64) {
        let preload = format!("LD_PRELOAD={}", self.shim.display());
        let switch = format!("TALLY_FAULT_SWITCH={}", self.switch_file(ordinal).display());
        let words = ["env", &preload, &switch];
        self.stage
            .cluster
            .start_with_prefix(ordinal, &words)
            .unwrap();
    }

    pub(super) fn switch_file(&self, ordinal: u64) -> PathBuf {
        self.stage.folder().join(format!("fail-{ordinal}"))
    }
}

/// Compiles a source file of `faults/` into a library to preload.
pub(super) fn compile(source: &str, library: &Path) {
    let compiled = Command::new("cc")
        .args(["-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-o"])
        .arg(library)
        .arg(xtask::root().join("tests/cluster/faults").join(source))
        .status()
        .expect("this test needs a C compiler as `cc`");
    assert!(compiled.success(), "the shim does not compile");
}

//! Builds the container image from the current programs, and runs it as a cluster would: as an unprivileged user with a
//! read-only root.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use tests::programs;
use tests::stage::Stage;

use crate::package::run;

/// Runs a node from the image in `$IMAGE`, as a container engine would: in its own namespace, with the image as
/// read-only root, and with the cluster's folder as the volume.
const CONTAINER_SCRIPT: &str = r#"#!/bin/sh
exec unshare --mount sh -ec '
    mount --bind "$IMAGE" "$IMAGE"
    mount -o remount,ro,bind "$IMAGE"
    mount --bind /proc "$IMAGE/proc"
    mount --bind "$FOLDER" "$IMAGE/var/lib/tally"
    exec chroot --userspec=65532:65532 "$IMAGE" /usr/bin/tally-node --config "/var/lib/tally/${1#"$FOLDER"}"
' node "$2"
"#;

/// Unpacks the layers of an image. No layer removes files of an earlier one.
fn unpack(archive: &Path, folder: &Path) -> PathBuf {
    let layout = folder.join("layout");
    let root = folder.join("image");
    for path in [&layout, &root] {
        std::fs::create_dir(path).unwrap();
    }
    let untar = |archive: &Path, target: &Path| {
        let words = ["--extract", "--auto-compress", "--file"].map(OsStr::new);
        let other_arguments = [
            archive.as_os_str(),
            OsStr::new("--directory"),
            target.as_os_str(),
        ];
        run("tar", &[words.as_slice(), &other_arguments].concat());
    };
    untar(archive, &layout);
    let read = |name: &str| -> serde_json::Value {
        serde_json::from_slice(&std::fs::read(layout.join(name)).unwrap()).unwrap()
    };
    let manifest = &read("manifest.json")[0];
    let config = read(manifest["Config"].as_str().unwrap());
    assert_eq!(config["config"]["User"], "65532:65532");
    for layer in manifest["Layers"].as_array().unwrap() {
        untar(&layout.join(layer.as_str().unwrap()), &root);
    }
    root
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
async fn three_nodes_run_from_the_image() {
    let folder = tempfile::tempdir().unwrap();
    let programs = programs::path("tally").unwrap();
    let words = [
        OsStr::new("--programs"),
        programs.parent().unwrap().as_os_str(),
        OsStr::new("--out"),
        folder.path().as_os_str(),
    ];
    let archive = run(xtask::root().join("ops/image"), &words);
    let image = unpack(Path::new(archive.trim()), folder.path());
    assert!(!image.join("bin/sh").exists());

    let mut stage = Stage::prepare(3, 3).unwrap();
    let home = stage.folder().to_path_buf();
    run(
        "chown",
        &[
            OsStr::new("--recursive"),
            OsStr::new("65532:65532"),
            home.as_os_str(),
        ],
    );
    let script = folder.path().join("node");
    let text = CONTAINER_SCRIPT
        .replace("$IMAGE", &image.display().to_string())
        .replace("$FOLDER", &home.display().to_string());
    std::fs::write(&script, text).unwrap();
    run("chmod", &[OsStr::new("755"), script.as_os_str()]);
    stage.cluster.set_node_binary(script);
    let stage = stage.start().await.unwrap();
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    let process = stage.cluster.with_process(1, |node| Ok(node.id())).unwrap();
    let process = process.expect("a node that runs");
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap();
    assert!(status.contains("Uid:\t65532\t65532"), "{status}");
}

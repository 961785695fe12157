//! The build freeze: a node with another build takes part only after an administrator has allowed it.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::members::AdminControls;
use receipt::BuildName;
use rustix::process::Signal;
use tests::programs;
use tests::stage::Stage;

/// Starts a node that reports another build name.
const OTHER_BUILD: [&str; 2] = ["env", "TALLY_MUTANT=other-build"];

/// A node must start or react within this time.
const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// The error message of a node that exits because of its build.
async fn expect_refused_start(stage: &Stage, ordinal: u64) -> String {
    let exit = tokio::time::timeout(
        Duration::from_secs(30),
        stage.cluster.wait_for_exit(ordinal),
    );
    let (status, printed) = exit.await.expect("the node ends").unwrap();
    assert_eq!(status.code(), Some(78), "{printed}");
    printed.lines().last().unwrap_or_default().to_owned()
}

fn controls(stage: &Stage) -> AdminControls<'_> {
    let cluster = &stage.cluster;
    AdminControls {
        connections: &cluster.connections,
        election: &cluster.election,
        key: cluster.admin_key().unwrap(),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_build_takes_part_only_after_upgrade() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    let controls = controls(&stage);
    // Node 3 is stopped during the freeze, so it has to learn of it from the others.
    cluster.stop(3).await.unwrap();
    let reply = controls.freeze().await.unwrap();
    assert_eq!(reply.accepted_by.len(), 2, "{reply:?}");
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    let output = expect_refused_start(&stage, 3).await;
    assert!(output.contains("this is build other-build"), "{output}");
    // The freeze is now on its disk, so it refuses to start even if it reaches no other node.
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    assert_eq!(expect_refused_start(&stage, 3).await, output);

    // Its disk still has the old freeze. The other nodes send it the new one.
    let other = BuildName::parse("other-build").unwrap();
    controls.allow_build(other).await.unwrap();
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    cluster.wait_caught_up(3).await.unwrap();
    stage.send_report(0).await.unwrap();

    // While two builds are running, there is no single build to freeze. When all nodes run the same build again, the
    // other build is excluded.
    controls.freeze().await.unwrap_err();
    cluster.stop(3).await.unwrap();
    cluster.start_node(3).unwrap();
    cluster.wait_caught_up(3).await.unwrap();
    controls.freeze().await.unwrap();
    cluster.stop(3).await.unwrap();
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    expect_refused_start(&stage, 3).await;
    controls.unfreeze().await.unwrap();
    stage.send_report(1).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_ready_node_that_a_freeze_excludes_keeps_running() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    let controls = controls(&stage);
    let third = async || cluster.statuses().await.pop().flatten();
    cluster.stop(3).await.unwrap();
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    let ready = cluster.wait("node 3 to be ready", WAIT_LIMIT, async || {
        third().await.filter(|status| status.ready)
    });
    ready.await.unwrap();
    assert_eq!(controls.silent_voters().await.unwrap(), [""; 0]);

    // It does not answer while the others are frozen, so they cannot see that it runs another build.
    let signal = |signal| {
        cluster
            .with_process(3, |process| process.signal(signal))
            .unwrap();
    };
    signal(Signal::STOP);
    assert_eq!(controls.silent_voters().await.unwrap(), ["n3"]);
    controls.freeze().await.unwrap();
    signal(Signal::CONT);
    let warning_wait = cluster.wait("node 3 to hear of the freeze", WAIT_LIMIT, async || {
        let status = third().await?;
        let about_build = status
            .warnings
            .iter()
            .any(|warning| warning.starts_with("build: "));
        (about_build && status.ready).then_some(())
    });
    warning_wait.await.unwrap();
    stage.send_report(0).await.unwrap();

    // It keeps serving as long as it runs. At its next start it is refused.
    assert!(cluster.stop(3).await.unwrap().success());
    cluster.start_with_prefix(3, &OTHER_BUILD).unwrap();
    expect_refused_start(&stage, 3).await;
}

/// A Debian package after an upgrade: `other-build` is installed below `root`, and the `frozen` build was kept.
fn install_upgraded_package(root: &Path, frozen: &str) -> PathBuf {
    let program = programs::path("tally-node").unwrap();
    let copy_program = |destination: &Path| {
        fs::create_dir_all(destination.parent().unwrap()).unwrap();
        fs::hard_link(&program, destination)
            .or_else(|_| fs::copy(&program, destination).map(drop))
            .unwrap();
    };
    let script = |file: PathBuf, text: String| {
        fs::write(&file, format!("#!/bin/sh\n{text} \"$@\"\n")).unwrap();
        fs::set_permissions(&file, Permissions::from_mode(0o755)).unwrap();
        file
    };
    let installed = root.join("bin/tally-node");
    let builds = root.join("lib/tally/builds");
    let saved_build = builds.join(frozen);
    copy_program(&installed);
    copy_program(&saved_build.join("program"));
    symlink("other-build", builds.join("installed")).unwrap();
    // The same program is used for both builds.
    let frozen_command = format!("exec env -u TALLY_MUTANT {}/program", saved_build.display());
    script(saved_build.join("tally-node"), frozen_command);
    let installed_command = format!("TALLY_MUTANT=other-build exec {}", installed.display());
    script(root.join("start"), installed_command)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_an_upgrade_a_frozen_node_starts_with_its_build() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    let controls = controls(&stage);
    let reply = controls.freeze().await.unwrap();
    let frozen = reply.builds.to_string();
    cluster.stop(3).await.unwrap();
    let installed = install_upgraded_package(&stage.folder().join("package"), &frozen);
    cluster.start_program(3, &installed).unwrap();
    cluster.wait_caught_up(3).await.unwrap();
    let third = cluster.statuses().await.pop().flatten().unwrap();
    assert_eq!(
        (third.version, third.installed_build.as_str()),
        (frozen, "other-build")
    );
    stage.send_report(0).await.unwrap();

    // When the new build is allowed, the next start uses it.
    let other = BuildName::parse("other-build").unwrap();
    controls.allow_build(other).await.unwrap();
    cluster.stop(3).await.unwrap();
    cluster.start_program(3, &installed).unwrap();
    cluster.wait_caught_up(3).await.unwrap();
    let third = cluster.statuses().await.pop().flatten().unwrap();
    assert_eq!(third.version, "other-build");
}

//! The long checks that are scripts or programs of their own.

use crate::{assert_passes, script};

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn cargo_install_gives_programs_with_pages() {
    assert_passes(&mut script("tests/scripts/cargo-install.sh"));
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn kubernetes_files_are_valid() {
    assert_passes(&mut script("ops/kubernetes/check.sh"));
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn release_is_built_tried_and_published() {
    assert_passes(&mut script("tests/release/check.sh"));
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn lost_nodes_raise_an_alert() {
    assert_passes(&mut script(r#""$TALLY_BIN/demo" --quick --observe"#));
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn dead_leader_is_replaced_and_overload_changes_none() {
    let mut bench = script(r#"ops/bench --elections "${TALLY_BUSY_SECONDS:-600}" --json"#);
    let output = bench
        .stderr(std::process::Stdio::inherit())
        .output()
        .unwrap();
    assert!(output.status.success());
    let figures: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    println!("figures {figures}");
    assert!(figures.to_string().contains(r#""busy_terms":0"#));
}

#[test]
#[ignore = "runs with ./ops/test --nightly"]
fn fuzzing() {
    assert_passes(&mut script(
        r#"tests/fuzz/run.sh "${TALLY_FUZZ_SECONDS:-60}""#,
    ));
}

#[test]
#[ignore = "runs with ./ops/test --nightly"]
fn instructions_of_the_hottest_steps_match_the_record() {
    assert_passes(&mut script("ops/dev/install.sh bench"));
    let bench = "cargo bench --locked --workspace --profile dev --bench instructions";
    assert_passes(&mut script(bench));
}

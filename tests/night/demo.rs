//! Runs the program of `./ops/demo` with a short night.

use std::process::Command;

use serde_json::Value;

#[test]
fn quick_demo_verifies_every_receipt_and_loses_no_report() {
    let mut demo = Command::new(env!("CARGO_BIN_EXE_demo"));
    let output = demo.args(["--quick", "--json"]).output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    let complained = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{printed}{complained}");
    let summary: Value = serde_json::from_str(&printed).unwrap();
    assert_eq!(summary["receipts_verified"], 240, "{summary}");
    assert_eq!(summary["lost"], 0, "{summary}");
}

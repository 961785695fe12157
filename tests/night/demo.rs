//! Runs the program of `./ops/demo` with a short night.

#![cfg(test)]

use std::process::Command;

use serde_json::Value;

fn summary(arguments: &[&str]) -> Value {
    let mut demo = Command::new(env!("CARGO_BIN_EXE_demo"));
    let output = demo.arg("--json").args(arguments).output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    let complained = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{printed}{complained}");
    serde_json::from_str(&printed).unwrap()
}

#[test]
fn demo_of_a_folder_with_contests_has_the_totals_of_each() {
    let summary = summary(&["--feed", testkit::Night::STRAW_POLLS]);
    assert_eq!(summary["feed"]["units_equal"], 12, "{summary}");
    let house13 = serde_json::json!({
        "contest": "house13",
        "contest_name": "House district 13",
        "units": 5,
        "results": [{ "group": "Pine", "votes": 784 }, { "group": "Yew", "votes": 524 }],
    });
    assert_eq!(summary["contests"][2], house13, "{summary}");
}

#[test]
fn quick_demo_verifies_every_receipt_and_loses_no_report() {
    let summary = summary(&["--quick"]);
    assert_eq!(summary["receipts_verified"], 240, "{summary}");
    assert_eq!(summary["lost"], 0, "{summary}");
}

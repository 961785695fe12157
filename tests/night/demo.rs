//! Runs the program of `./ops/demo` with a short night.

#![cfg(test)]

use serde_json::{Value, json};
use testkit::Program;

fn summary(arguments: &[&str]) -> Value {
    let demo = Program::new(tests::programs::path("demo").unwrap()).arg("--json");
    demo.args(arguments).run().exits(0).only_json()
}

#[test]
fn demo_of_a_folder_with_contests_has_the_totals_of_each() {
    let summary = summary(&["--feed", testkit::Night::STRAW_POLLS]);
    assert_eq!(summary["feed"]["units_equal"], 12, "{summary}");
    let house13 = json!({
        "contest": "house13",
        "contest_name": "House district 13",
        "units": 5,
        "headline": "Pine leads Yew by 260 votes.",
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

fn recount_of(data: &str) -> Value {
    let folder = testkit::shared_data(data).unwrap();
    summary(&["--recount", "--feed", folder.to_str().unwrap()])["recount"].take()
}

#[test]
#[ignore = "needs the shared data"]
fn recount_confirms_the_caucuses_of_2020() {
    let confirmed = json!({ "result": "confirmed", "files": 1 });
    assert_eq!(recount_of("iowa2020"), confirmed);
}

#[test]
#[ignore = "needs the shared data; runs with ./ops/test --nightly"]
fn recount_confirms_the_21_contests_of_2018() {
    let confirmed = json!({ "result": "confirmed", "files": 21 });
    assert_eq!(recount_of("ia-2018-dem"), confirmed);
}

#[test]
fn demo_without_node_says_that_it_skipped_the_recount() {
    let demo =
        Program::new(tests::programs::path("demo").unwrap()).variable("PATH", "/nonexistent");
    let demo = demo.args(["--recount", "--feed", testkit::Night::STRAW_POLLS]);
    let printed = demo.run().exits(0).stdout;
    let skipped = "recount was skipped: Node.js is not installed";
    assert!(printed.contains(skipped), "{printed}");
}

/// A stand-in for Node.js holds up the recount until the demo has printed a result, or for a minute. Then it copies
/// what the demo has printed.
#[test]
fn demo_prints_the_result_without_waiting_for_the_recount() {
    let folder = tempfile::tempdir().unwrap();
    let script = r#"
        wait='for i in $(seq 600); do grep -q leads printed && break; sleep 0.1; done'
        printf '#!/bin/sh\n%s\ncp printed printed-before\nexit 1\n' "$wait" >node && chmod +x node
        PATH=$PWD:$PATH "$0" --recount --feed "$1" >printed"#;
    let demo = tests::programs::path("demo").unwrap();
    let shell = Program::new("sh").folder(folder.path());
    let shell = shell.args([
        "-c",
        script,
        demo.to_str().unwrap(),
        testkit::Night::STRAW_POLLS,
    ]);
    shell.run().exits(0);
    let printed = std::fs::read_to_string(folder.path().join("printed-before")).unwrap();
    assert!(
        printed.contains("Pine leads Yew by 260 votes."),
        "{printed}"
    );
}

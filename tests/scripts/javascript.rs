//! The tests in JavaScript that need no browser.

use std::path::Path;

use crate::{assert_passes, script};

#[test]
fn verifier() {
    run_node("verifier", "ops/dev/verifier.sh");
}

#[test]
fn pages() {
    run_node("logic", "cd client/web && npm run --silent rules");
}

#[test]
fn every_file_of_tests_is_run() {
    let unlisted = crate::browser::unlisted_files();
    assert_eq!(unlisted, [""; 0], "list them in tests/scripts/browser.rs");
}

/// If `./ops/test` names a folder for reports, Node.js writes one there, so that the last lines count its tests.
pub(crate) fn run_node(report_name: &str, line: &str) {
    let mut command = script(line);
    if let Some(folder) = std::env::var_os("TALLY_REPORTS") {
        let report = Path::new(&folder).join(format!("node-{report_name}.xml"));
        let options = format!(
            "--test-reporter=spec --test-reporter-destination=stdout \
             --test-reporter=junit --test-reporter-destination=\"{}\"",
            report.display()
        );
        command.env("NODE_OPTIONS", options);
    }
    assert_passes(&mut command);
}

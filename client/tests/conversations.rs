//! Runs the commands in the files under `cmd/` and compares the output.
//!
//! To update the files, run `TRYCMD=overwrite cargo test conversations`.

#[test]
fn the_program_says_what_the_conversations_say() {
    // The environment may have variables for another cluster, which would change the output. The
    // program does not read the variables that only control tests.
    let test_variables =
        "BIN CACHE_DIR COMPILE_ROCKSDB INCREMENTAL NIGHTLY PART REPORTS SEED SHARED STRICT";
    let is_test_variable = |name: &str| {
        test_variables
            .split(' ')
            .any(|it| name == format!("TALLY_{it}"))
    };
    let unexpected: Vec<String> = std::env::vars()
        .map(|(name, _)| name)
        .filter(|name| name.starts_with("TALLY_") && !is_test_variable(name))
        .collect();
    assert!(
        unexpected.is_empty(),
        "unset {} for this test",
        unexpected.join(", ")
    );
    trycmd::TestCases::new()
        .env("NO_COLOR", "1")
        .case("tests/cmd/*.trycmd");
}

//! Runs the commands in the files under `cmd/` and compares the output.
//!
//! To update the files, run `TRYCMD=overwrite cargo test conversations`.

#[test]
fn the_program_says_what_the_conversations_say() {
    // The environment may have variables for another cluster, which would change the output. The
    // program does not read the variables that only control tests.
    let of_tests = "BIN CACHE_DIR COMPILE_ROCKSDB INCREMENTAL NIGHTLY PART RUSTDOC_JSON SEED SHARED STRICT TIMES";
    let is_of_tests = |name: &str| of_tests.split(' ').any(|it| name == format!("TALLY_{it}"));
    let own: Vec<String> = std::env::vars()
        .map(|(name, _)| name)
        .filter(|name| name.starts_with("TALLY_") && !is_of_tests(name))
        .collect();
    assert!(own.is_empty(), "unset {} for this test", own.join(", "));
    trycmd::TestCases::new()
        .env("NO_COLOR", "1")
        .case("tests/cmd/*.trycmd");
}

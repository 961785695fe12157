//! Starts the program. Because of this file, `cargo test` builds `tally-witness`, which the cluster tests need.

use testkit::Program;

#[test]
fn version_option_prints_the_name_and_the_build() {
    let program = env!("CARGO_BIN_EXE_tally-witness");
    let printed = Program::new(program).arg("--version").run().stdout;
    let build = option_env!("TALLY_BUILD").unwrap_or(env!("CARGO_PKG_VERSION"));
    assert_eq!(printed, format!("tally-witness {build}\n"));
}

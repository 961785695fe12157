//! Starts the program. Because of this file, `cargo test` builds `tally-node`, which the cluster tests need.

use testkit::Program;

#[test]
fn version_option_prints_the_name_and_the_build() {
    let program = env!("CARGO_BIN_EXE_tally-node");
    let printed = Program::new(program).arg("--version").run().stdout;
    let build = option_env!("TALLY_BUILD").unwrap_or(env!("CARGO_PKG_VERSION"));
    assert_eq!(printed, format!("tally-node {build}\n"));
}

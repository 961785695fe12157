//! Starts the program. Because of this file, `cargo test` builds `tally-witness`, which the cluster tests need.

use std::process::Command;

#[test]
fn version_option_prints_the_name_and_the_build() {
    let program = env!("CARGO_BIN_EXE_tally-witness");
    let output = Command::new(program).arg("--version").output().unwrap();
    let build = option_env!("TALLY_BUILD").unwrap_or(env!("CARGO_PKG_VERSION"));
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(printed, format!("tally-witness {build}\n"));
}

//! `tally-witness`: cosigns an election's log from outside the cluster.

use std::process::ExitCode;

fn main() -> ExitCode {
    witness::run(std::env::args_os())
}

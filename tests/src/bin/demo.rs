//! `./ops/demo`: runs a whole caucus night on this machine and prints a summary.

use std::process::ExitCode;

use clap::Parser;
use tests::demo::{self, DemoOptions};

#[tokio::main(worker_threads = 2)]
async fn main() -> ExitCode {
    let options = DemoOptions::parse();
    let result = tokio::select! {
        result = demo::run(&options) => result,
        // Dropping the night stops the nodes and removes the folder.
        _ = tokio::signal::ctrl_c() => return ExitCode::from(130),
    };
    match result {
        Ok(summary) => {
            if options.json {
                anstream::println!("{}", summary.to_json());
            } else {
                anstream::println!("{}", summary.closing_text());
            }
            if summary.all_passed() {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            }
        }
        Err(error) => {
            anstream::eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

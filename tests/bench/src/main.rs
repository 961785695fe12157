//! `./ops/bench`: runs the load generator and prints its measurements.

use std::fmt::Display;
use std::process::ExitCode;

use bench::{BenchOptions, ReaderKind};
use clap::Parser;

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let options = BenchOptions::parse();
    let result = tokio::select! {
        result = measure(&options) => result,
        // Dropping the clusters stops the nodes and removes the folder.
        _ = tokio::signal::ctrl_c() => return ExitCode::from(130),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            anstream::eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn measure(options: &BenchOptions) -> anyhow::Result<()> {
    if options.real_night {
        let night = bench::run_real_night(options).await?;
        print(options, &night, &night.to_json());
    } else if options.waits {
        let waits = bench::run_waits(options).await?;
        print(options, &waits, &waits.to_json());
        anyhow::ensure!(!waits.has_failure(), "a step has failed or was stopped");
    } else if options.scale {
        let growth = bench::run_scale(options).await?;
        print(options, &growth, &growth.to_json());
    } else if let Some(readers) = options.readers {
        let readers = bench::run_readers(options, ReaderKind::Streams, readers.into()).await?;
        print(options, &readers, &readers.to_json());
    } else if let Some(boards) = options.boards {
        let boards = bench::run_readers(options, ReaderKind::Browsers, boards.into()).await?;
        print(options, &boards, &boards.to_json());
    } else if let Some(connections) = options.cache {
        let cache = bench::run_cache(options, connections).await?;
        print(options, &cache, &cache.to_json());
    } else if let Some(units) = options.night {
        let night = bench::run_night(options, units).await?;
        print(options, &night, &night.to_json());
    } else if let Some(seconds) = options.idle {
        let idle = bench::run_idle(options, seconds).await?;
        print(options, &idle, &idle.to_json());
    } else if let Some(busy_seconds) = options.elections {
        let elections = bench::run_elections(options, busy_seconds).await?;
        print(options, &elections, &elections.to_json());
    } else {
        let report = bench::run(options).await?;
        print(options, &report, &report.to_json());
    }
    Ok(())
}

/// Prints the result. With `--json` the table goes to standard error, so that standard output has only the JSON line.
fn print(options: &BenchOptions, table: &impl Display, json: &str) {
    if options.json {
        anstream::eprintln!("{table}");
        anstream::println!("{json}");
    } else {
        anstream::println!("{table}");
    }
}

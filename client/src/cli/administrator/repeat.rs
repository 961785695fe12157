//! Runs a command repeatedly.

use std::time::Duration;

use admin::exposition::Runs;
use cluster_client::clock::{Clock as _, SystemClock};

use crate::cli::shared::{CliResult, Exit, Output};

/// Calls `work` until it was called `max_runs` times or Ctrl-C is pressed. It pauses for `interval` seconds after a success,
/// and for `retry_interval` after a failure. `work` returns the measure of a success.
pub(super) async fn repeat(
    output: Output,
    (interval, retry_interval, max_runs): (u64, u64, Option<u64>),
    stats: &Runs,
    mut work: impl AsyncFnMut() -> CliResult<u64>,
) -> CliResult {
    let clock = SystemClock::start();
    let run_loop = async {
        let mut runs = 0_u64;
        loop {
            let result = work().await;
            let measure = result.as_ref().ok().copied();
            stats.record(measure, clock.unix());
            let exit = match result {
                Ok(_) => Exit::Done,
                // Errors in the command line do not go away by themselves.
                Err(failure) if failure.exit == Exit::Usage => return Err(failure),
                Err(failure) => {
                    output.print_failure(&failure);
                    failure.exit
                }
            };
            runs = runs.saturating_add(1);
            if max_runs.is_some_and(|max_runs| runs >= max_runs) {
                return Ok(exit);
            }
            let seconds = measure.map_or(retry_interval, |_| interval);
            clock.sleep(Duration::from_secs(seconds)).await;
        }
    };
    tokio::select! {
        outcome = run_loop => outcome,
        _ = tokio::signal::ctrl_c() => Ok(Exit::Done),
    }
}

//! Runs a command repeatedly, and serves its metrics to Prometheus.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::http::header;
use axum::routing::get;
use cluster_client::clock::{Clock as _, SystemClock};
use parking_lot::{Mutex, MutexGuard};
use tlog::UnixSeconds;

use crate::cli::shared::{CliResult, Exit, Output};

/// The content type of Prometheus' text format.
const METRICS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

#[derive(Debug, Default)]
pub(super) struct RunStats {
    pub(super) succeeded: u64,
    pub(super) failed: u64,
    /// Failures since the last success.
    pub(super) failure_streak: u64,
    /// The time of the last success and its measure, such as a duration or a number of leaves.
    pub(super) last_success: Option<(UnixSeconds, u64)>,
}

impl RunStats {
    pub(super) fn add(&mut self, success: Option<u64>, now: UnixSeconds) {
        if let Some(measure) = success {
            self.succeeded = self.succeeded.saturating_add(1);
            self.failure_streak = 0;
            self.last_success = Some((now, measure));
        } else {
            self.failed = self.failed.saturating_add(1);
            self.failure_streak = self.failure_streak.saturating_add(1);
        }
    }
}

/// A record that a listener reads while the command writes it.
#[derive(Debug, Clone, Default)]
pub(super) struct SharedStats(Arc<Mutex<RunStats>>);

impl SharedStats {
    pub(super) fn lock(&self) -> MutexGuard<'_, RunStats> {
        self.0.lock()
    }

    pub(super) fn metrics_route(
        &self,
        encode_metrics: impl Fn(&RunStats) -> String + Clone + Send + Sync + 'static,
    ) -> Router {
        let stats = self.clone();
        let headers = [(header::CONTENT_TYPE, METRICS_TYPE)];
        let metrics = async move || (headers, encode_metrics(&stats.lock()));
        Router::new().route("/metrics", get(metrics))
    }
}

/// Calls `work` until it was called `max_runs` times or Ctrl-C is pressed. It pauses for `interval` seconds after a success,
/// and for `retry_interval` after a failure. `work` returns the measure of a success.
pub(super) async fn repeat(
    output: Output,
    (interval, retry_interval, max_runs): (u64, u64, Option<u64>),
    stats: &SharedStats,
    mut work: impl AsyncFnMut() -> CliResult<u64>,
) -> CliResult {
    let clock = SystemClock::start();
    let run_loop = async {
        let mut runs = 0_u64;
        loop {
            let result = work().await;
            let measure = result.as_ref().ok().copied();
            stats.lock().add(measure, clock.unix());
            let exit = match result {
                Ok(_) => Exit::Done,
                // Errors in the command line do not go away by themselves.
                Err(failure) if failure.exit == Exit::Usage => return Err(failure),
                Err(failure) => {
                    output.failure(&failure);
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

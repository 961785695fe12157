//! Counts the runs of the canary and of the backups, and writes metrics in Prometheus' text format. A metric without a
//! series is left out.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::http::header;
use axum::routing::get;
use parking_lot::Mutex;
use prometheus::core::{AtomicU64, Collector, GenericGaugeVec};
use prometheus::{Gauge, IntCounterVec, Opts, TextEncoder};
use tlog::UnixSeconds;

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct RunCounts {
    pub(crate) succeeded: u64,
    pub(crate) failed: u64,
    /// Failures since the last success.
    pub(crate) failure_streak: u64,
    /// The time of the last success and its measure, such as a duration or a number of leaves.
    pub(crate) last_success: Option<(UnixSeconds, u64)>,
}

/// The runs of a service. A listener reads them while the service adds more.
#[derive(Debug, Clone, Default)]
pub struct Runs(Arc<Mutex<RunCounts>>);

impl Runs {
    pub fn record(&self, success: Option<u64>, now: UnixSeconds) {
        let mut counts = self.0.lock();
        if let Some(measure) = success {
            counts.succeeded = counts.succeeded.saturating_add(1);
            counts.failure_streak = 0;
            counts.last_success = Some((now, measure));
        } else {
            counts.failed = counts.failed.saturating_add(1);
            counts.failure_streak = counts.failure_streak.saturating_add(1);
        }
    }

    pub(crate) fn counts(&self) -> RunCounts {
        *self.0.lock()
    }
}

/// Serves the text of `encode` at `/metrics`.
pub fn metrics_route(encode: impl Fn() -> String + Clone + Send + Sync + 'static) -> Router {
    let content_type = "text/plain; version=0.0.4; charset=utf-8";
    let headers = [(header::CONTENT_TYPE, content_type)];
    Router::new().route("/metrics", get(async move || (headers, encode())))
}

/// One gauge for each combination of these labels' values.
pub(crate) fn gauges<const N: usize>(
    name: &str,
    help: &str,
    labels: [&str; N],
    series: impl IntoIterator<Item = ([String; N], u64)>,
) -> String {
    let family = GenericGaugeVec::<AtomicU64>::new(Opts::new(name, help), &labels);
    encode(family, |family| {
        for (values, number) in series {
            family.with_label_values(&values).set(number);
        }
    })
}

pub(crate) fn gauge(name: &str, help: &str, number: u64) -> String {
    gauges(name, help, [], [([], number)])
}

pub(crate) fn duration_gauge(name: &str, help: &str, time: Duration) -> String {
    encode(Gauge::new(name, help), |it| it.set(time.as_secs_f64()))
}

pub(crate) fn counters(name: &str, help: &str, label: &str, series: &[(&str, u64)]) -> String {
    let family = IntCounterVec::new(Opts::new(name, help), &[label]);
    encode(family, |family| {
        for (value, number) in series {
            family.with_label_values(&[value]).inc_by(*number);
        }
    })
}

#[expect(
    clippy::expect_used,
    reason = "only an invalid name or an empty family fails, and all names are constants"
)]
fn encode<M: Collector>(metric: prometheus::Result<M>, fill: impl FnOnce(&M)) -> String {
    let mut families = metric.inspect(fill).expect("a valid name").collect();
    families.retain(|family| !family.get_metric().is_empty());
    let text = TextEncoder.encode_to_string(&families);
    text.expect("a family with series")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Prometheus refuses a whole answer that has any other escape than those of `\`, `"` and a line end.
    #[test]
    fn gauges_escape_only_what_the_format_escapes() {
        let label = "\"Añasco\"\u{a0}\t\n".to_owned();
        let text = gauges("up", "Up.", ["name"], [([label], 1)]);
        assert!(
            text.ends_with("up{name=\"\\\"Añasco\\\"\u{a0}\t\\n\"} 1\n"),
            "{text}"
        );
    }

    #[test]
    fn gauges_without_a_series_are_left_out() {
        assert_eq!(gauges("up", "Up.", ["name"], []), "");
    }
}

//! Counters, gauges and timers for the rest of the code. They hide the registry, use closed sets
//! instead of strings where possible, and never fail.

use std::marker::PhantomData;
use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{
    Gauge as FloatGauge, GaugeVec, Histogram, HistogramOpts, IntCounter, IntCounterVec, IntGauge,
    IntGaugeVec, Opts, Registry, Result,
};

use crate::telemetry::labels::Label;

/// The limits of the buckets, in seconds. Fsyncs, applies, rounds and receipts all lie between
/// them.
const BUCKET_SECONDS: [f64; 16] = [
    0.0005, 0.001, 0.0025, 0.005, 0.01, 0.02, 0.035, 0.05, 0.1, 0.2, 0.35, 0.5, 1.0, 2.5, 5.0, 10.0,
];

/// Makes and registers one metric. Every series whose labels are known exists at zero from then on.
pub(crate) struct Builder<'r> {
    pub(crate) registry: &'r Registry,
    pub(crate) options: Opts,
}

#[derive(Debug, Clone)]
pub struct Counter(IntCounter);

#[derive(Debug, Clone)]
pub struct Gauge(IntGauge);

/// The current value of a duration or a time, in seconds.
#[derive(Debug, Clone)]
pub struct DurationGauge(FloatGauge);

/// The current value of a duration for each name, in seconds.
#[derive(Debug, Clone)]
pub struct DurationGaugeByName(GaugeVec);

/// A distribution of durations.
#[derive(Debug, Clone)]
pub struct Timer(Histogram);

/// One counter for each value of a closed set.
#[derive(Debug, Clone)]
pub struct CounterByEnum<L>(IntCounterVec, PhantomData<L>);

/// One gauge for each value of a closed set.
#[derive(Debug, Clone)]
pub struct GaugeByEnum<L>(IntGaugeVec, PhantomData<L>);

/// One counter for each name from a set known at start (nodes, refusal codes), with an optional
/// second label from a closed set.
#[derive(Debug, Clone)]
pub struct CounterByName(IntCounterVec);

/// One gauge for each name from a set known at start.
#[derive(Debug, Clone)]
pub struct GaugeByName(IntGaugeVec);

impl Counter {
    pub fn increment(&self) {
        self.0.inc();
    }

    pub(crate) fn add(&self, count: u64) {
        self.0.inc_by(count);
    }
}

impl Gauge {
    /// Sets the value. One above `i64::MAX` is reported as `i64::MAX`.
    pub fn set(&self, value: impl TryInto<i64>) {
        self.0.set(saturating_i64(value));
    }
}

impl DurationGauge {
    pub fn set(&self, duration: Duration) {
        self.0.set(duration.as_secs_f64());
    }
}

impl DurationGaugeByName {
    /// Sets a duration. One that is unknown is not a number, so that a chart has a gap.
    pub fn set(&self, name: &str, duration: Option<Duration>) {
        let seconds = duration.map_or(f64::NAN, |it| it.as_secs_f64());
        self.0.with_label_values(&[name]).set(seconds);
    }
}

impl Timer {
    pub fn observe(&self, duration: Duration) {
        self.0.observe(duration.as_secs_f64());
    }
}

impl<L: Label> CounterByEnum<L> {
    pub fn increment(&self, label: L) {
        self.0.with_label_values(&[label.as_str()]).inc();
    }
}

impl<L: Label> GaugeByEnum<L> {
    /// The value of this label; zero before it was set.
    pub fn get(&self, label: L) -> u64 {
        let value = self.0.with_label_values(&[label.as_str()]).get();
        u64::try_from(value).unwrap_or_default()
    }

    pub fn set(&self, label: L, value: u64) {
        let series = self.0.with_label_values(&[label.as_str()]);
        series.set(saturating_i64(value));
    }
}

impl CounterByName {
    /// Adds one under `name`, which must be in the set given at start.
    pub fn increment(&self, name: &str) {
        self.0.with_label_values(&[name]).inc();
    }

    pub fn increment_with<L: Label>(&self, name: &str, label: L) {
        self.0.with_label_values(&[name, label.as_str()]).inc();
    }
}

impl GaugeByName {
    pub fn set(&self, name: &str, value: impl TryInto<i64>) {
        self.0.with_label_values(&[name]).set(saturating_i64(value));
    }

    pub fn clear(&self) {
        self.0.reset();
    }

    pub fn set_pair(&self, first: &str, second: &str, value: impl TryInto<i64>) {
        let series = self.0.with_label_values(&[first, second]);
        series.set(saturating_i64(value));
    }
}

impl Builder<'_> {
    pub(crate) fn counter(self) -> Result<Counter> {
        self.register(IntCounter::with_opts).map(Counter)
    }

    pub(crate) fn gauge(self) -> Result<Gauge> {
        self.register(IntGauge::with_opts).map(Gauge)
    }

    pub(crate) fn duration_gauge(self) -> Result<DurationGauge> {
        self.register(FloatGauge::with_opts).map(DurationGauge)
    }

    pub(crate) fn named_duration_gauge(self, label: &str) -> Result<DurationGaugeByName> {
        let family = self.register(|options| GaugeVec::new(options, &[label]));
        family.map(DurationGaugeByName)
    }

    pub(crate) fn timer(self) -> Result<Timer> {
        let histogram = self.register(|options| {
            Histogram::with_opts(HistogramOpts::from(options).buckets(BUCKET_SECONDS.to_vec()))
        });
        histogram.map(Timer)
    }

    pub(crate) fn counter_by<L: Label>(self, label: &str) -> Result<CounterByEnum<L>> {
        let CounterByName(family) = self.named_counter(label, &L::names())?;
        Ok(CounterByEnum(family, PhantomData))
    }

    pub(crate) fn gauge_by<L: Label>(self, label: &str) -> Result<GaugeByEnum<L>> {
        let GaugeByName(family) = self.named_gauge(label, &L::names())?;
        Ok(GaugeByEnum(family, PhantomData))
    }

    pub(crate) fn named_counter(self, label: &str, values: &[&str]) -> Result<CounterByName> {
        let family = self.register(|options| IntCounterVec::new(options, &[label]))?;
        for value in values {
            family.with_label_values(&[value]);
        }
        Ok(CounterByName(family))
    }

    pub(crate) fn named_counter_by<L: Label>(
        self,
        labels: [&str; 2],
        values: &[&str],
    ) -> Result<CounterByName> {
        let family = self.register(|options| IntCounterVec::new(options, &labels))?;
        for value in values {
            for label in L::names() {
                family.with_label_values(&[value, label]);
            }
        }
        Ok(CounterByName(family))
    }

    pub(crate) fn named_gauge(self, label: &str, values: &[&str]) -> Result<GaugeByName> {
        let GaugeByName(family) = self.empty_gauge(&[label])?;
        for value in values {
            family.with_label_values(&[value]);
        }
        Ok(GaugeByName(family))
    }

    /// A gauge whose labels' values become known later; it has no series until then.
    pub(crate) fn empty_gauge(self, labels: &[&str]) -> Result<GaugeByName> {
        let family = self.register(|options| IntGaugeVec::new(options, labels));
        family.map(GaugeByName)
    }

    fn register<C: Collector + Clone + 'static>(
        self,
        make: impl FnOnce(Opts) -> Result<C>,
    ) -> Result<C> {
        let metric = make(self.options)?;
        self.registry.register(Box::new(metric.clone()))?;
        Ok(metric)
    }
}

fn saturating_i64(value: impl TryInto<i64>) -> i64 {
    value.try_into().unwrap_or(i64::MAX)
}

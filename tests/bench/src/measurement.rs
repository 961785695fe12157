//! The measurements at one load, over all rounds, and the figures derived from them.

use std::collections::BTreeMap;
use std::time::Duration;

use ::tests::usage::Usage;
use hdrhistogram::Histogram;

use super::generator::{ClientMeasurements, Sample};

/// The longest latency that the histogram distinguishes, in microseconds.
const MAX_LATENCY_US: u64 = 60_000_000;

/// One load, measured once or several times.
#[derive(Debug, Default)]
pub(super) struct Measurement {
    /// Number of clients that sent at the same time.
    pub(super) clients: usize,
    /// Every answered request. Times continue from one round to the next.
    pub(super) samples: Vec<Sample>,
    /// Total length of all rounds.
    pub(super) length: Duration,
    /// Requests answered within that time. The last answers of each round arrive after it.
    answers_in_time: usize,
    /// Processor time of all nodes together.
    processor: Duration,
    /// Processor time of the load generator.
    generator: Duration,
    /// Memory of each node at the end.
    pub(super) resident_kib: Vec<u64>,
    /// How often the leader changed.
    pub(super) leader_changes: u64,
    /// How often requests had to be sent again, by reason.
    pub(super) retries: BTreeMap<&'static str, u64>,
    /// Number of answers that were checked afterwards, including those of the warm-up.
    pub(super) checked_answers: usize,
    /// Whether the prepared requests were used up before the end.
    pub(super) ended_early: bool,
}

impl Measurement {
    pub(super) fn new(clients: usize, measurements: ClientMeasurements, length: Duration) -> Self {
        let length = measurements.ran_out_at.unwrap_or(length);
        let answers_in_time = measurements
            .samples
            .iter()
            .filter(|sample| sample.answered_at <= length)
            .count();
        Self {
            clients,
            length,
            answers_in_time,
            samples: measurements.samples,
            retries: measurements.retries,
            ended_early: measurements.ran_out_at.is_some(),
            ..Self::default()
        }
    }

    /// Adds the processor time between two readings. In each list the generator comes first, then
    /// the nodes.
    pub(super) fn add_usage(&mut self, before: &[Usage], after: &[Usage]) {
        let cpu_times = before.iter().zip(after);
        let mut cpu_times =
            cpu_times.map(|(before, after)| after.cpu_time.saturating_sub(before.cpu_time));
        self.generator += cpu_times.next().unwrap_or_default();
        self.processor += cpu_times.sum::<Duration>();
        self.resident_kib = after
            .iter()
            .skip(1)
            .map(|usage| usage.resident_kib)
            .collect();
    }

    /// Adds another round at the same load.
    pub(super) fn append(&mut self, round: Self) {
        let later = |sample: Sample| Sample {
            answered_at: sample.answered_at + self.length,
            ..sample
        };
        self.samples.extend(round.samples.into_iter().map(later));
        self.clients = round.clients;
        self.length += round.length;
        self.answers_in_time += round.answers_in_time;
        self.processor += round.processor;
        self.generator += round.generator;
        self.resident_kib = round.resident_kib;
        self.leader_changes += round.leader_changes;
        for (reason, count) in round.retries {
            *self.retries.entry(reason).or_default() += count;
        }
        self.checked_answers += round.checked_answers;
        self.ended_early |= round.ended_early;
    }

    /// Requests that were answered.
    pub(super) fn answers(&self) -> usize {
        self.samples.len()
    }

    pub(super) fn per_second(&self) -> f64 {
        rate_per_second(self.answers_in_time, self.length)
    }

    /// Processor time of all nodes together for each request.
    pub(super) fn cpu_per_request(&self) -> Duration {
        time_per_request(self.processor, self.answers())
    }

    pub(super) fn generator_cpu_per_request(&self) -> Duration {
        time_per_request(self.generator, self.answers())
    }

    /// The latency percentiles for these shares, from 0 to 1.
    pub(super) fn latencies<const N: usize>(&self, shares: [f64; N]) -> [Duration; N] {
        quantiles(self.samples.iter().map(|sample| sample.latency), shares)
    }
}

/// Percentiles of these times, to three significant digits.
pub(super) fn quantiles<const N: usize>(
    times: impl Iterator<Item = Duration>,
    shares: [f64; N],
) -> [Duration; N] {
    let Ok(mut histogram) = Histogram::<u64>::new_with_bounds(1, MAX_LATENCY_US, 3) else {
        return [Duration::ZERO; N];
    };
    for time in times {
        histogram.saturating_record(u64::try_from(time.as_micros()).unwrap_or(MAX_LATENCY_US));
    }
    shares.map(|share| Duration::from_micros(histogram.value_at_quantile(share)))
}

fn rate_per_second(count: usize, length: Duration) -> f64 {
    let count = u32::try_from(count).unwrap_or(u32::MAX);
    f64::from(count) / length.as_secs_f64().max(f64::MIN_POSITIVE)
}

fn time_per_request(time: Duration, count: usize) -> Duration {
    time / u32::try_from(count).unwrap_or(u32::MAX).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// One round of one second, with three answers in time and one late.
    fn round() -> Measurement {
        let sample = |(at, elapsed)| Sample {
            answered_at: ms(at),
            latency: ms(elapsed),
        };
        let measurements = ClientMeasurements {
            samples: [(100, 1), (200, 2), (900, 3), (1100, 200)]
                .map(sample)
                .to_vec(),
            ..ClientMeasurements::default()
        };
        let mut round = Measurement::new(2, measurements, ms(1000));
        let usage = |processor| Usage {
            cpu_time: ms(processor),
            resident_kib: 7,
        };
        round.add_usage(
            &[usage(0), usage(10), usage(10)],
            &[usage(4), usage(20), usage(30)],
        );
        round
    }

    #[test]
    fn throughput_counts_what_was_answered_in_time_and_latency_everything() {
        let round = round();
        assert!((round.per_second() - 3.0).abs() < 1e-9);
        assert_eq!(round.latencies([0.5]), [ms(2)]);
        let [longest] = round.latencies([1.0]);
        assert!(longest >= ms(200) && longest < ms(201));
        assert_eq!(
            (round.cpu_per_request(), round.generator_cpu_per_request()),
            (ms(30) / 4, ms(1))
        );
        assert_eq!(round.resident_kib, [7, 7]);
    }

    #[test]
    fn rounds_add_up() {
        let mut merged = Measurement::default();
        merged.append(round());
        merged.append(round());
        assert_eq!((merged.answers(), merged.length), (8, ms(2000)));
        assert!((merged.per_second() - 3.0).abs() < 1e-9);
        assert_eq!(
            merged.samples.last().map(|sample| sample.answered_at),
            Some(ms(2100))
        );
        assert_eq!(merged.cpu_per_request(), ms(30) / 4);
    }
}

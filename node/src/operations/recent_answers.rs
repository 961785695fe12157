//! Counts this node's answers to notes over the last minute. Metrics only have totals since the start.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use parking_lot::Mutex;
use proto::v1::node_activity::{self, Refusals};

const WINDOW_SECONDS: u64 = 60;

/// The answers of each second that had any, the oldest first. All times are measured since the start of the process.
#[derive(Debug, Default)]
pub(crate) struct RecentAnswers(Mutex<VecDeque<SecondBucket>>);

#[derive(Debug, Default)]
struct SecondBucket {
    second: u64,
    receipts: u64,
    longest_wait: Duration,
    refusals: BTreeMap<&'static str, u64>,
    unanswered: u64,
}

impl RecentAnswers {
    pub(crate) fn add_receipt(&self, now: Duration, wait_time: Duration) {
        self.add(now, |bucket| {
            bucket.receipts += 1;
            bucket.longest_wait = bucket.longest_wait.max(wait_time);
        });
    }

    pub(crate) fn add_refusal(&self, now: Duration, code: &'static str) {
        self.add(now, |bucket| *bucket.refusals.entry(code).or_default() += 1);
    }

    pub(crate) fn add_unanswered(&self, now: Duration) {
        self.add(now, |bucket| bucket.unanswered += 1);
    }

    pub(crate) fn sum(&self, now: Duration) -> node_activity::LastMinute {
        let mut sum = node_activity::LastMinute::default();
        let mut refusals = BTreeMap::<_, u64>::new();
        for bucket in self.0.lock().iter().filter(|it| it.is_recent(now)) {
            let longest_wait_ms =
                u64::try_from(bucket.longest_wait.as_millis()).unwrap_or(u64::MAX);
            sum.receipts += bucket.receipts;
            sum.longest_wait_ms = sum.longest_wait_ms.max(longest_wait_ms);
            sum.unanswered += bucket.unanswered;
            for (code, count) in &bucket.refusals {
                *refusals.entry(*code).or_default() += count;
            }
        }
        let refusals = refusals.into_iter().map(|(code, count)| Refusals {
            code: code.to_owned(),
            count,
        });
        sum.refusals = refusals.collect();
        sum
    }

    fn add(&self, now: Duration, update: impl FnOnce(&mut SecondBucket)) {
        let mut buckets = self.0.lock();
        let second = now.as_secs();
        if buckets.back().is_none_or(|last| last.second < second) {
            buckets.retain(|bucket| bucket.is_recent(now));
            buckets.push_back(SecondBucket {
                second,
                ..SecondBucket::default()
            });
        }
        if let Some(bucket) = buckets.back_mut() {
            update(bucket);
        }
    }
}

impl SecondBucket {
    fn is_recent(&self, now: Duration) -> bool {
        now.as_secs().saturating_sub(self.second) < WINDOW_SECONDS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sum_forgets_answers_after_a_minute() {
        let answers = RecentAnswers::default();
        let at = Duration::from_secs;
        answers.add_receipt(at(1), Duration::from_millis(900));
        answers.add_refusal(at(1), "stale");
        answers.add_receipt(at(30), Duration::from_millis(7));
        answers.add_refusal(at(30), "stale");
        answers.add_unanswered(at(31));
        let figures = |now| {
            let sum = answers.sum(at(now));
            let refused: u64 = sum.refusals.iter().map(|it| it.count).sum();
            (sum.receipts, sum.longest_wait_ms, refused, sum.unanswered)
        };
        assert_eq!(figures(60), (2, 900, 2, 1));
        assert_eq!(figures(61), (1, 7, 1, 1));
        assert_eq!(figures(91), (0, 0, 0, 0));
    }
}

//! What earlier polls have seen. It is kept in memory only.

use std::collections::{BTreeMap, VecDeque};

use crate::members::contact::Reach;
use crate::members::outage::Outage;
use jiff::tz::TimeZone;

use crate::health::observation::Observation;
use crate::health::summary::ChartMinute;

pub(crate) const CHART_MINUTES: u64 = 60;

#[derive(Debug, Default)]
pub(crate) struct History {
    pub(crate) title: String,
    pub(crate) is_rehearsal: bool,
    zone: Option<TimeZone>,
    /// The oldest first. The newest is still changing.
    pub(crate) minutes: VecDeque<ChartMinute>,
    pub(crate) last_answers: BTreeMap<String, LastAnswer>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct LastAnswer {
    pub(crate) unix_seconds: u64,
    pub(crate) was_leader: bool,
    pub(crate) missed_polls: u64,
    /// An idle node tells none, so the last figure is kept.
    pub(crate) flush_microseconds: Option<u64>,
}

impl History {
    pub(crate) fn add(&mut self, observation: &Observation) {
        if let Some(activity) = observation.newest_activity() {
            self.title.clone_from(&activity.title);
            self.zone = TimeZone::get(&activity.time_zone).ok();
        }
        if observation.view.responding().next().is_some() {
            self.is_rehearsal = observation.view.statuses().any(|it| it.rehearsal);
        }
        let stopped_nodes = self.record_answers(observation);
        let start = observation.now - observation.now % 60;
        self.minutes
            .retain(|it| it.start <= start && start - it.start < CHART_MINUTES * 60);
        let old_minute = self.minutes.pop_back_if(|it| it.start == start);
        let stopped_earlier = old_minute.map_or_default(|it| it.stopped_nodes);
        let answers = observation.answer_counts();
        let with_receipts = answers.as_ref().filter(|it| it.receipts > 0);
        let outage_ms =
            Outage::detect(&observation.view).map(|it| it.seconds.saturating_mul(1_000));
        self.minutes.push_back(ChartMinute {
            start,
            receipts: answers.as_ref().map(|it| it.receipts),
            longest_wait_ms: with_receipts.map(|it| it.longest_wait_ms).max(outage_ms),
            stopped_nodes: [stopped_earlier, stopped_nodes].concat(),
        });
    }

    /// The election's time zone, or else this machine's.
    pub(crate) fn zone(&self) -> TimeZone {
        self.zone.clone().unwrap_or_else(TimeZone::system)
    }

    /// Returns the nodes that have stopped answering since the last poll.
    fn record_answers(&mut self, observation: &Observation) -> Vec<String> {
        let mut stopped_nodes = Vec::new();
        for contact in observation.contacts() {
            let name = contact.name();
            if let Reach::Responds(node) = contact.reach {
                let activity = observation.activities.get(node.index);
                let flush = activity.and_then(|it| Some(it.as_ref()?.flush_microseconds));
                let previous = self.last_answers.get(name);
                let last_flush = previous.and_then(|it| it.flush_microseconds);
                let last_answer = LastAnswer {
                    unix_seconds: observation.now,
                    was_leader: node.status.is_leader(),
                    missed_polls: 0,
                    flush_microseconds: flush.filter(|it| *it > 0).or(last_flush),
                };
                self.last_answers.insert(name.to_owned(), last_answer);
            } else if let Some(last_answer) = self.last_answers.get_mut(name) {
                last_answer.missed_polls = last_answer.missed_polls.saturating_add(1);
                stopped_nodes.extend((last_answer.missed_polls == 1).then(|| name.to_owned()));
            }
        }
        stopped_nodes
    }
}

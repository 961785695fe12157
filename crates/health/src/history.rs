//! What earlier looks have seen. It is kept in memory only.

use std::collections::{BTreeMap, VecDeque};

use admin::members::outage::Outage;
use jiff::tz::TimeZone;

use crate::health::Minute;
use crate::look::Look;

/// The length of the charts.
pub(crate) const MINUTES: u64 = 60;

#[derive(Debug, Default)]
pub(crate) struct History {
    pub(crate) title: String,
    pub(crate) is_rehearsal: bool,
    zone: Option<TimeZone>,
    /// The oldest first. The newest is still changing.
    pub(crate) minutes: VecDeque<Minute>,
    pub(crate) heard: BTreeMap<String, Heard>,
}

/// A node's last answer.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Heard {
    pub(crate) unix_seconds: u64,
    pub(crate) was_leader: bool,
    /// The number of looks since then.
    pub(crate) silent_looks: u64,
    /// An idle node tells none, so the last figure is kept.
    pub(crate) flush_microseconds: Option<u64>,
}

impl History {
    pub(crate) fn add(&mut self, look: &Look) {
        if let Some(activity) = look.newest_activity() {
            self.title.clone_from(&activity.title);
            self.zone = TimeZone::get(&activity.time_zone).ok();
        }
        if look.view.seen().next().is_some() {
            self.is_rehearsal = look.view.seen().any(|seen| seen.says.rehearsal);
        }
        let stopped = self.note_answers(look);
        let begins = look.now - look.now % 60;
        self.minutes
            .retain(|it| it.begins <= begins && begins - it.begins < MINUTES * 60);
        let earlier = self.minutes.pop_back_if(|it| it.begins == begins);
        let answers = look.last_minute();
        let ended = answers.as_ref().filter(|it| it.receipts > 0);
        let open = Outage::of(&look.view).map(|it| it.seconds().saturating_mul(1_000));
        self.minutes.push_back(Minute {
            begins,
            receipts: answers.as_ref().map(|it| it.receipts),
            longest_wait_ms: ended.map(|it| it.longest_wait_ms).max(open),
            stopped: [earlier.map(|it| it.stopped).unwrap_or_default(), stopped].concat(),
        });
    }

    /// The election's time zone, or else this machine's.
    pub(crate) fn zone(&self) -> TimeZone {
        self.zone.clone().unwrap_or_else(TimeZone::system)
    }

    /// Returns the nodes that have stopped answering since the last look.
    fn note_answers(&mut self, look: &Look) -> Vec<String> {
        let mut stopped = Vec::new();
        for (node, (_, status)) in look.nodes.iter().zip(&look.view.nodes) {
            if let Ok(status) = status {
                let flush = node.activity.as_ref().map(|it| it.flush_microseconds);
                let earlier = self
                    .heard
                    .get(&node.name)
                    .and_then(|it| it.flush_microseconds);
                let heard = Heard {
                    unix_seconds: look.now,
                    was_leader: status.role == "leader",
                    silent_looks: 0,
                    flush_microseconds: flush.filter(|it| *it > 0).or(earlier),
                };
                self.heard.insert(node.name.clone(), heard);
            } else if let Some(heard) = self.heard.get_mut(&node.name) {
                heard.silent_looks = heard.silent_looks.saturating_add(1);
                stopped.extend((heard.silent_looks == 1).then(|| node.name.clone()));
            }
        }
        stopped
    }
}

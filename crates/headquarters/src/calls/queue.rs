//! The order of calls. There are two lanes, so that callers without a precinct's code do not delay chairs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::queue::ItemId;
use crate::state::counts::{EndedItems, ItemCounts, PLANNED_CALL_LENGTH};
use crate::state::item::{Caller, Item, ItemContent};
use crate::state::person::PersonNumber;

/// One of this many turns is for callers without a code, even while chairs wait. A chair who has lost her code
/// therefore gets through.
const TURN_CYCLE: u32 = 10;

/// How many calls the planned length counts for in the average. The first calls to end are the short ones, so their
/// average alone would be too low.
const PLANNED_WEIGHT: u32 = 100;

/// The open calls of a lane, and how long its ended calls took.
#[derive(Debug, Default)]
struct Lane {
    /// The waiting calls by the time of their first request, each with the earliest time at which it can be taken.
    waiting: BTreeMap<(Duration, ItemId), Duration>,
    /// The calls that people work on, each with the time at which it was taken.
    taken: BTreeMap<ItemId, Duration>,
    ended: EndedItems,
}

/// The open calls. It has no clock: callers pass all times, as the time since a fixed moment.
#[derive(Debug, Default)]
pub(crate) struct CallQueue {
    chairs: Lane,
    others: Lane,
    turns: u32,
}

impl CallQueue {
    /// The calls among these items. If the person who took a call is not `present`, the call waits again.
    pub(crate) fn of_items<'a>(
        items: impl IntoIterator<Item = &'a Item>,
        counts: &ItemCounts,
        present: &BTreeSet<PersonNumber>,
    ) -> Self {
        let [chairs, others, ..] = counts.ended.map(|ended| Lane {
            ended,
            ..Lane::default()
        });
        let mut queue = Self {
            chairs,
            others,
            turns: counts.turns,
        };
        for item in items {
            let ItemContent::Call { lane, .. } = item.content else {
                continue;
            };
            let lane = queue.lane_mut(lane);
            if let Some(holder) = item.holder.filter(|_| item.is_being_worked_on(present)) {
                let since = Duration::from_millis(holder.since);
                lane.taken.insert(item.id, since);
            } else {
                let place = (Duration::from_millis(item.arrived_at), item.id);
                let not_before = Duration::from_millis(item.not_before);
                lane.waiting.insert(place, not_before);
            }
        }
        queue
    }

    /// Takes the next call for a free station. No other station gets it.
    pub(crate) fn take_next(&mut self, at: Duration) -> Option<ItemId> {
        let is_others_turn = self.turns % TURN_CYCLE == TURN_CYCLE - 1;
        let lanes = if is_others_turn {
            [&mut self.others, &mut self.chairs]
        } else {
            [&mut self.chairs, &mut self.others]
        };
        let call = lanes.into_iter().find_map(|lane| lane.take_first_due(at))?;
        self.turns = self.turns.wrapping_add(1);
        Some(call)
    }

    /// The waiting calls of chairs, in their order.
    pub(crate) fn waiting_chairs(&self) -> impl Iterator<Item = ItemId> {
        self.chairs.waiting.keys().map(|(_, call)| *call)
    }

    /// The expected wait of a chair, by the number of chairs ahead of her, if the number of busy stations stays the
    /// same.
    pub(crate) fn chair_wait_by_place(&self, at: Duration) -> impl Fn(usize) -> Option<Duration> {
        let chair_length = self.chairs.average_length();
        let other_length = self.others.average_length();
        let waiting_others = u32::try_from(self.others.waiting.len()).unwrap_or(u32::MAX);
        // The stations become free one after the other, and again after each call that they take meanwhile.
        let mut free_in: Vec<Duration> = self.chairs.times_left(at).collect();
        free_in.extend(self.others.times_left(at));
        free_in.sort_unstable();
        let stations = u32::try_from(free_in.len()).unwrap_or(u32::MAX);
        move |calls_ahead: usize| {
            let chairs = u32::try_from(calls_ahead).unwrap_or(u32::MAX);
            // Of ten turns, nine go to chairs and one to another caller.
            let others = waiting_others.min(chairs / (TURN_CYCLE - 1));
            let chair_time = chair_length.saturating_mul(chairs);
            let total_time = chair_time.saturating_add(other_length.saturating_mul(others));
            let turns = chairs.saturating_add(others);
            let length = total_time.checked_div(turns).unwrap_or_default();
            let rounds = turns.checked_div(stations)?;
            let first_free = free_in.get(usize::try_from(turns.checked_rem(stations)?).ok()?)?;
            Some(first_free.saturating_add(length.saturating_mul(rounds)))
        }
    }

    fn lane_mut(&mut self, lane: Caller) -> &mut Lane {
        match lane {
            Caller::Chair => &mut self.chairs,
            Caller::Other => &mut self.others,
        }
    }
}

impl Lane {
    fn take_first_due(&mut self, at: Duration) -> Option<ItemId> {
        let mut due_calls = self
            .waiting
            .extract_if(.., |_, not_before| *not_before <= at);
        let ((_, call), _) = due_calls.next()?;
        self.taken.insert(call, at);
        Some(call)
    }

    /// How much longer each taken call will take. A call that has exceeded the average length may end at any moment.
    fn times_left(&self, at: Duration) -> impl Iterator<Item = Duration> {
        let length = self.average_length();
        let elapsed_times = self.taken.values().map(move |it| at.saturating_sub(*it));
        elapsed_times.map(move |elapsed| length.saturating_sub(elapsed))
    }

    /// The average length of its calls. Until many have ended, it is close to the planned length.
    fn average_length(&self) -> Duration {
        let planned_time = PLANNED_CALL_LENGTH.saturating_mul(PLANNED_WEIGHT);
        let calls = self.ended.items.saturating_add(PLANNED_WEIGHT);
        let total = Duration::from_millis(self.ended.worked_ms).saturating_add(planned_time);
        total.checked_div(calls).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;

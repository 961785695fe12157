//! The order of calls. There are two lanes, so that callers without a precinct's code do not delay chairs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::queue::ItemId;
use crate::state::counts::ItemCounts;
use crate::state::item::{Caller, Item, ItemContent};
use crate::state::person::PersonNumber;

/// One of this many turns is for callers without a code, even while chairs wait. A chair who has lost her code
/// therefore gets through.
const TURN_CYCLE: u32 = 10;

/// How many calls the planned length counts for in the average. The first calls to end are the short ones, so their
/// average alone would be too low.
const PLANNED_WEIGHT: u32 = 100;

/// A place in a lane. Calls are sorted by the time of their first request.
type Position = (Duration, ItemId);

/// The waiting calls of a lane, and how long its ended calls took.
#[derive(Debug, Clone, Default)]
struct LaneState {
    /// The waiting calls, each with the earliest time at which it can be taken.
    calls: BTreeMap<Position, Duration>,
    ended_calls: u32,
    total_time: Duration,
}

#[derive(Debug, Clone, Copy)]
struct TakenCall {
    lane: Caller,
    since: Duration,
}

#[derive(Debug, Clone, Default)]
pub struct CallQueue {
    chairs: LaneState,
    others: LaneState,
    waiting: BTreeMap<ItemId, (Caller, Position)>,
    taken: BTreeMap<ItemId, TakenCall>,
    turns: u32,
}

impl CallQueue {
    /// An empty queue that continues after earlier calls.
    fn restore(counts: &ItemCounts) -> Self {
        let [chairs, others, ..] = counts.ended.map(|ended_items| LaneState {
            calls: BTreeMap::new(),
            ended_calls: ended_items.items,
            total_time: Duration::from_millis(ended_items.worked_ms),
        });
        Self {
            chairs,
            others,
            turns: counts.turns,
            ..Self::default()
        }
    }

    /// The calls among these items. If the person who took a call is not `present`, the call waits again.
    pub(crate) fn of_items<'a>(
        items: impl IntoIterator<Item = &'a Item>,
        counts: &ItemCounts,
        present: &BTreeSet<PersonNumber>,
    ) -> Self {
        let mut queue = Self::restore(counts);
        for item in items {
            let ItemContent::Call { lane, .. } = item.content else {
                continue;
            };
            if let Some(holder) = item.holder.filter(|_| item.is_being_worked_on(present)) {
                queue.add_taken(item.id, lane, Duration::from_millis(holder.since));
            } else {
                let waiting_since = Duration::from_millis(item.arrived_at);
                let not_before = Duration::from_millis(item.not_before);
                queue.add_waiting(item.id, lane, waiting_since, not_before);
            }
        }
        queue
    }

    /// Adds a new call that waits, and that cannot be taken before `not_before`.
    pub fn add_waiting(
        &mut self,
        call: ItemId,
        lane: Caller,
        since: Duration,
        not_before: Duration,
    ) {
        let position = (since, call);
        self.waiting.insert(call, (lane, position));
        self.lane_mut(lane).calls.insert(position, not_before);
    }

    pub fn add_taken(&mut self, call: ItemId, lane: Caller, since: Duration) {
        self.taken.insert(call, TakenCall { lane, since });
    }

    /// Adds a call. If it already waits, it moves to `lane` and keeps the place of its first request.
    pub fn request(&mut self, call: ItemId, lane: Caller, at: Duration) {
        if self.taken.contains_key(&call) {
            return;
        }
        let requested_at = self.remove(call).unwrap_or(at);
        self.add_waiting(call, lane, requested_at, at);
    }

    /// Takes the next call for a free station. No other station gets it.
    pub fn take_next(&mut self, at: Duration) -> Option<ItemId> {
        let is_others_turn = self.turns % TURN_CYCLE == TURN_CYCLE - 1;
        let lanes = if is_others_turn {
            [Caller::Other, Caller::Chair]
        } else {
            [Caller::Chair, Caller::Other]
        };
        let (lane, (_, call)) = lanes
            .into_iter()
            .find_map(|lane| Some((lane, self.lane(lane).first_due(at)?)))?;
        self.remove(call);
        self.turns = self.turns.wrapping_add(1);
        self.add_taken(call, lane, at);
        Some(call)
    }

    pub fn finish(&mut self, call: ItemId, at: Duration) {
        if let Some(TakenCall { lane, since }) = self.taken.remove(&call) {
            let lane = self.lane_mut(lane);
            lane.ended_calls = lane.ended_calls.saturating_add(1);
            lane.total_time = lane.total_time.saturating_add(at.saturating_sub(since));
        }
    }

    /// Removes a waiting call. Returns the time of its first request.
    pub fn remove(&mut self, call: ItemId) -> Option<Duration> {
        let (lane, position) = self.waiting.remove(&call)?;
        self.lane_mut(lane).calls.remove(&position);
        let (requested_at, _) = position;
        Some(requested_at)
    }

    /// The waiting calls of a lane, in their order.
    pub fn waiting_calls(&self, lane: Caller) -> impl Iterator<Item = ItemId> {
        self.lane(lane).calls.keys().map(|(_, call)| *call)
    }

    /// The expected wait of a chair, by the number of chairs ahead of her, if the number of busy stations stays the
    /// same.
    pub fn chair_wait_by_place(
        &self,
        at: Duration,
        planned_length: Duration,
    ) -> impl Fn(usize) -> Option<Duration> {
        let chair_length = self.chairs.average_length(planned_length);
        let other_length = self.others.average_length(planned_length);
        let waiting_others = u32::try_from(self.others.calls.len()).unwrap_or(u32::MAX);
        // The stations become free one after the other, and again after each call that they take meanwhile.
        let time_left = |taken_call| self.time_left(taken_call, at, planned_length);
        let mut free_in: Vec<Duration> = self.taken.values().map(time_left).collect();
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

    /// How much longer a call will take. A call that has exceeded the average length may end at any moment.
    fn time_left(&self, call: &TakenCall, at: Duration, planned_length: Duration) -> Duration {
        let length = self.lane(call.lane).average_length(planned_length);
        length.saturating_sub(at.saturating_sub(call.since))
    }

    fn lane(&self, lane: Caller) -> &LaneState {
        match lane {
            Caller::Chair => &self.chairs,
            Caller::Other => &self.others,
        }
    }

    fn lane_mut(&mut self, lane: Caller) -> &mut LaneState {
        match lane {
            Caller::Chair => &mut self.chairs,
            Caller::Other => &mut self.others,
        }
    }
}

impl LaneState {
    /// The first call that can be taken now.
    fn first_due(&self, at: Duration) -> Option<Position> {
        let mut calls = self.calls.iter();
        let (position, _) = calls.find(|(_, not_before)| **not_before <= at)?;
        Some(*position)
    }

    /// The average length of its calls. Until many have ended, it is close to the planned length.
    fn average_length(&self, planned_length: Duration) -> Duration {
        let planned_length = planned_length.saturating_mul(PLANNED_WEIGHT);
        let calls = self.ended_calls.saturating_add(PLANNED_WEIGHT);
        let total = self.total_time.saturating_add(planned_length);
        total.checked_div(calls).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    fn queue(calls: impl IntoIterator<Item = (u64, Caller)>) -> CallQueue {
        let mut queue = CallQueue::default();
        for (number, lane) in calls {
            queue.request(ItemId(number), lane, at(number));
        }
        queue
    }

    fn calls_ahead(queue: &CallQueue, lane: Caller, call: ItemId) -> Option<usize> {
        queue.waiting_calls(lane).position(|it| it == call)
    }

    #[test]
    fn a_call_is_given_to_one_station() {
        let mut queue = queue((0..5).map(|number| (number, Caller::Chair)));
        let taken_calls: Vec<_> = (0..7).map(|_| queue.take_next(at(9))).collect();
        let each = (0..5).map(|number| Some(ItemId(number)));
        assert_eq!(taken_calls, each.chain([None, None]).collect::<Vec<_>>());
    }

    #[test]
    fn a_caller_who_is_called_back_keeps_the_place() {
        let mut queue = CallQueue::default();
        let first = ItemId(0);
        queue.add_waiting(first, Caller::Chair, at(0), at(60));
        queue.add_waiting(ItemId(1), Caller::Chair, at(1), at(1));
        assert_eq!(queue.take_next(at(20)), Some(ItemId(1)));
        assert_eq!(calls_ahead(&queue, Caller::Chair, first), Some(0));
        assert_eq!(queue.take_next(at(60)), Some(first));
    }

    /// A chair who has lost her code waits longer, but not forever. With her code, she gets the place of her first
    /// request.
    #[test]
    fn callers_without_a_code_get_one_turn_in_ten() {
        let chairs = (0..40).map(|number| (number, Caller::Chair));
        let others = (100..140).map(|number| (number, Caller::Other));
        let mut queue = queue(chairs.chain(others));
        let taken_calls = (0..20).filter_map(|_| queue.take_next(at(200)));
        let others: Vec<_> = taken_calls.filter(|call| call.0 >= 100).collect();
        assert_eq!(others, [ItemId(100), ItemId(101)]);

        let chair_without_code = ItemId(130);
        assert_eq!(
            calls_ahead(&queue, Caller::Other, chair_without_code),
            Some(28)
        );
        queue.request(chair_without_code, Caller::Chair, at(210));
        // Eighteen of the forty chairs were taken.
        assert_eq!(
            calls_ahead(&queue, Caller::Chair, chair_without_code),
            Some(22)
        );
    }

    /// A restored queue returns the same calls in the same order, and forecasts the same waits.
    #[test]
    fn a_queue_goes_on_where_it_stood() {
        let lanes = [Caller::Other, Caller::Chair, Caller::Chair];
        let calls = (0..30).zip(lanes.into_iter().cycle());
        let mut original = queue(calls.clone());
        let taken_calls: Vec<_> = (0..12)
            .map(|_| original.take_next(at(50)).unwrap())
            .collect();
        let counts = ItemCounts {
            turns: 12,
            ..ItemCounts::default()
        };
        let mut after = CallQueue::restore(&counts);
        for (number, lane) in calls {
            if taken_calls.contains(&ItemId(number)) {
                after.add_taken(ItemId(number), lane, at(50));
            } else {
                after.add_waiting(ItemId(number), lane, at(number), at(number));
            }
        }
        let wait_of_last = |queue: &CallQueue| {
            let ahead_count = calls_ahead(queue, Caller::Chair, ItemId(29));
            ahead_count.and_then(queue.chair_wait_by_place(at(60), Duration::from_mins(8)))
        };
        assert!(wait_of_last(&original).is_some());
        assert_eq!(wait_of_last(&original), wait_of_last(&after));
        for _ in 0..18 {
            assert_eq!(original.take_next(at(60)), after.take_next(at(60)));
        }
    }

    #[test]
    fn a_caller_who_hangs_up_is_not_called() {
        let mut queue = queue([(0, Caller::Chair), (1, Caller::Chair)]);
        assert_eq!(queue.remove(ItemId(0)), Some(at(0)));
        assert_eq!(queue.take_next(at(5)), Some(ItemId(1)));
        assert_eq!(queue.remove(ItemId(1)), None);
        queue.finish(ItemId(1), at(6));
        assert_eq!(queue.take_next(at(7)), None);
    }
}

//! Simulates a night of calls with the real queue.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU32;
use std::time::Duration;

use crate::hotline::queue::CallQueue;
use crate::queue::ItemId;
use crate::state::item::Caller;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Call {
    pub at: Duration,
    pub lane: Caller,
    pub length: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServedCall {
    /// Its id, which is its index in the simulated calls.
    pub id: ItemId,
    pub call: Call,
    pub waited: Duration,
}

/// Simulates `calls` with this many stations until all have ended. Returns them in the order in which they were
/// taken. For each call that has to wait, `on_wait` gets the queue at the moment when the call comes.
pub fn simulate(
    calls: &[Call],
    stations: NonZeroU32,
    mut on_wait: impl FnMut(&CallQueue, ItemId, Duration),
) -> Vec<ServedCall> {
    let mut upcoming_calls: Vec<(ItemId, Call)> =
        (0..).map(ItemId).zip(calls.iter().copied()).collect();
    upcoming_calls.sort_by_key(|(_, call)| call.at);
    let mut upcoming_calls = upcoming_calls.into_iter().peekable();
    let stations = usize::try_from(stations.get()).unwrap_or(usize::MAX);
    let mut queue = CallQueue::default();
    let mut active_calls: BTreeSet<(Duration, ItemId)> = BTreeSet::new();
    let mut waiting_calls = BTreeMap::new();
    let mut served_calls = Vec::with_capacity(calls.len());
    loop {
        let next_end = active_calls.first().map(|(end, _)| *end);
        let next_arrival = upcoming_calls.peek().map(|(_, call)| call.at);
        let Some(now) = next_end.into_iter().chain(next_arrival).min() else {
            return served_calls;
        };
        while let Some((end, call)) = active_calls.first().copied().filter(|(end, _)| *end <= now) {
            active_calls.remove(&(end, call));
            queue.finish(call, end);
        }
        let mut arrived_calls = Vec::new();
        while let Some((id, call)) = upcoming_calls.next_if(|(_, call)| call.at <= now) {
            queue.request(id, call.lane, now);
            waiting_calls.insert(id, call);
            arrived_calls.push(id);
        }
        while active_calls.len() < stations
            && let Some(id) = queue.take_next(now)
            && let Some(call) = waiting_calls.remove(&id)
        {
            active_calls.insert((now.saturating_add(call.length), id));
            let waited = now.saturating_sub(call.at);
            served_calls.push(ServedCall { id, call, waited });
        }
        arrived_calls.retain(|id| waiting_calls.contains_key(id));
        for id in arrived_calls {
            on_wait(&queue, id, now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn minutes(number: u64) -> Duration {
        Duration::from_mins(number)
    }

    /// Calls of four to twelve minutes that come within an hour, most of them in its middle.
    fn peaked_hour(number: u32) -> Vec<Call> {
        let mut state = 88_172_645_463_325_252_u64;
        let mut random = |bound: u64| {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            state % bound
        };
        let calls = (0..number).map(|_| Call {
            at: Duration::from_secs(random(1_800) + random(1_800)),
            lane: Caller::Chair,
            length: Duration::from_secs(240 + random(480)),
        });
        calls.collect()
    }

    fn stations(number: u32) -> NonZeroU32 {
        NonZeroU32::new(number).unwrap()
    }

    fn chairs_p95_wait(served: &[ServedCall]) -> Duration {
        let chairs = served.iter().filter(|one| one.call.lane == Caller::Chair);
        let mut waits: Vec<Duration> = chairs.map(|one| one.waited).collect();
        waits.sort_unstable();
        waits[waits.len() * 95 / 100]
    }

    /// 1,765 calls within one hour. The forecast of each caller's wait is off by at most a fifth, or by half a call.
    #[test]
    fn callers_are_told_the_truth() {
        for number in [24, 50, 90] {
            let mut told_wait = BTreeMap::new();
            let served = simulate(&peaked_hour(1_765), stations(number), |queue, id, at| {
                let position = queue.waiting_calls(Caller::Chair).position(|it| it == id);
                let wait = position.and_then(queue.chair_wait_by_place(at, minutes(8)));
                told_wait.insert(id, wait.unwrap());
            });
            assert_eq!(served.len(), 1_765);
            let mut max_error_percent = 0;
            for one in &served {
                let told_wait = told_wait.get(&one.id).copied().unwrap_or_default();
                let error = told_wait.abs_diff(one.waited);
                assert!(
                    error <= minutes(4).max(one.waited / 5),
                    "{number}: told {told_wait:?}, {one:?}"
                );
                if one.waited >= minutes(20) {
                    max_error_percent =
                        max_error_percent.max(error.as_secs() * 100 / one.waited.as_secs());
                }
            }
            println!(
                "figures {{\"calls\":1765,\"stations\":{number},\"told_off_by_percent\":{max_error_percent}}}"
            );
        }
    }

    /// For each chair there are ten junk callers. Operators recognise each of them within twenty seconds.
    #[test]
    fn junk_keeps_no_chair_waiting() {
        let chairs = peaked_hour(600);
        let junk = peaked_hour(6_000).into_iter().map(|call| Call {
            lane: Caller::Other,
            length: Duration::from_secs(20),
            ..call
        });
        let clogged: Vec<Call> = chairs.iter().copied().chain(junk).collect();
        let without_junk = chairs_p95_wait(&simulate(&chairs, stations(17), |_, _, _| ()));
        let with_junk = chairs_p95_wait(&simulate(&clogged, stations(17), |_, _, _| ()));
        assert!(
            with_junk < without_junk + without_junk / 5,
            "{without_junk:?}, with junk {with_junk:?}"
        );
        println!(
            "figures {{\"junk_for_each_call\":10,\"waited_seconds\":{},\"with_junk\":{}}}",
            without_junk.as_secs(),
            with_junk.as_secs()
        );
    }
}

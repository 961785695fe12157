//! The order of calls, and simulated nights with it.

use super::*;
use crate::state::item::Holder;

const fn at(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn queue(calls: impl IntoIterator<Item = (u64, Caller)>) -> CallQueue {
    let mut queue = CallQueue::default();
    for (number, lane) in calls {
        let place = (at(number), ItemId(number));
        queue.lane_mut(lane).waiting.insert(place, at(number));
    }
    queue
}

fn chairs_ahead(queue: &CallQueue, call: ItemId) -> Option<usize> {
    queue.waiting_chairs().position(|it| it == call)
}

/// Ends a call that was taken, and counts it as the state does.
fn finish(queue: &mut CallQueue, call: ItemId, end: Duration) {
    for lane in [&mut queue.chairs, &mut queue.others] {
        if let Some(since) = lane.taken.remove(&call) {
            lane.ended.items += 1;
            lane.ended.worked_ms += u64::try_from(end.saturating_sub(since).as_millis()).unwrap();
        }
    }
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
    queue.chairs.waiting.insert((at(0), first), at(60));
    queue.chairs.waiting.insert((at(1), ItemId(1)), at(1));
    assert_eq!(queue.take_next(at(20)), Some(ItemId(1)));
    assert_eq!(chairs_ahead(&queue, first), Some(0));
    assert_eq!(queue.take_next(at(60)), Some(first));
}

/// A chair who has lost her code waits longer, but not forever.
#[test]
fn callers_without_a_code_get_one_turn_in_ten() {
    let chairs = (0..40).map(|number| (number, Caller::Chair));
    let others = (100..140).map(|number| (number, Caller::Other));
    let mut queue = queue(chairs.chain(others));
    let taken_calls = (0..20).filter_map(|_| queue.take_next(at(200)));
    let others: Vec<_> = taken_calls.filter(|call| call.0 >= 100).collect();
    assert_eq!(others, [ItemId(100), ItemId(101)]);

    assert_eq!(queue.waiting_chairs().count(), 22);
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
    let person = PersonNumber(1);
    let items = calls.map(|(number, lane)| {
        let id = ItemId(number);
        let content = ItemContent::call(String::new(), String::new(), lane);
        let since = 50_000;
        Item {
            holder: taken_calls
                .contains(&id)
                .then_some(Holder { person, since }),
            ..Item::new(id, number * 1_000, content, None)
        }
    });
    let items: Vec<Item> = items.collect();
    let mut after = CallQueue::of_items(&items, &counts, &BTreeSet::from([person]));
    let wait_of_last = |queue: &CallQueue| {
        chairs_ahead(queue, ItemId(29)).and_then(queue.chair_wait_by_place(at(60)))
    };
    assert!(wait_of_last(&original).is_some());
    assert_eq!(wait_of_last(&original), wait_of_last(&after));
    for _ in 0..18 {
        assert_eq!(original.take_next(at(60)), after.take_next(at(60)));
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Call {
    at: Duration,
    lane: Caller,
    length: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ServedCall {
    /// Its id, which is its index in the simulated calls.
    id: ItemId,
    call: Call,
    waited: Duration,
}

/// Simulates `calls` with this many stations until all have ended. Returns them in the order in which they were
/// taken. For each call that has to wait, `on_wait` gets the queue at the moment when the call comes.
fn simulate(
    calls: &[Call],
    stations: usize,
    mut on_wait: impl FnMut(&CallQueue, ItemId, Duration),
) -> Vec<ServedCall> {
    let mut upcoming_calls: Vec<(ItemId, Call)> =
        (0..).map(ItemId).zip(calls.iter().copied()).collect();
    upcoming_calls.sort_by_key(|(_, call)| call.at);
    let mut upcoming_calls = upcoming_calls.into_iter().peekable();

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
            finish(&mut queue, call, end);
        }
        let mut arrived_calls = Vec::new();
        while let Some((id, call)) = upcoming_calls.next_if(|(_, call)| call.at <= now) {
            queue.lane_mut(call.lane).waiting.insert((now, id), now);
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
        let served = simulate(&peaked_hour(1_765), number, |queue, id, at| {
            let position = queue.waiting_chairs().position(|it| it == id);
            let wait = position.and_then(queue.chair_wait_by_place(at));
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
    let without_junk = chairs_p95_wait(&simulate(&chairs, 17, |_, _, _| ()));
    let with_junk = chairs_p95_wait(&simulate(&clogged, 17, |_, _, _| ()));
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

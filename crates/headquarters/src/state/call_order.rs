//! The order in which calls are taken: builds a [`hotline::Queue`] from the open items.

use std::collections::BTreeSet;
use std::time::Duration;

use hotline::{CallId, CallState, CallStatistics, Lane, SavedCall};

use crate::state::counts::{EndedItems, ItemCounts};
use crate::state::item::{Caller, Item, ItemContent};
use crate::state::person::PersonNumber;

/// The assumed length of a call, until enough calls have ended to compute it.
pub(crate) const PLANNED_CALL_LENGTH: Duration = Duration::from_mins(8);

/// Builds the queue. If the person who took a call is not `present`, the call waits again.
pub(crate) fn queue<'a>(
    items: impl IntoIterator<Item = &'a Item>,
    counts: &ItemCounts,
    present: &BTreeSet<PersonNumber>,
) -> hotline::Queue {
    let calls = items.into_iter().filter_map(|item| {
        let ItemContent::Call { lane, .. } = &item.content else {
            return None;
        };
        let state = match item.holder.filter(|_| item.is_being_worked_on(present)) {
            Some(holder) => CallState::Taken {
                since: Duration::from_millis(holder.since),
            },
            None => CallState::Waiting {
                not_before: Duration::from_millis(item.not_before),
            },
        };
        Some(SavedCall {
            id: CallId(item.id.0),
            lane: lane_of(*lane),
            requested_at: Duration::from_millis(item.arrived_at),
            state,
        })
    });
    let [chair_calls, other_calls, ..] = counts.ended;
    let history = CallStatistics {
        turns: counts.turns,
        chairs: count_and_duration(chair_calls),
        others: count_and_duration(other_calls),
    };
    hotline::Queue::restore(calls, history)
}

const fn lane_of(caller: Caller) -> Lane {
    match caller {
        Caller::Chair => Lane::Chair,
        Caller::Other => Lane::Other,
    }
}

const fn count_and_duration(totals: EndedItems) -> (u32, Duration) {
    (totals.items, Duration::from_millis(totals.worked_ms))
}

//! The order in which calls are taken: builds a [`crate::hotline::CallQueue`] from the open items.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::hotline;
use crate::hotline::{CallId, CallStatistics, Lane};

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
) -> hotline::CallQueue {
    let [chair_calls, other_calls, ..] = counts.ended;
    let mut queue = hotline::CallQueue::restore(CallStatistics {
        taken_calls: counts.turns,
        chair_calls: count_and_duration(chair_calls),
        other_calls: count_and_duration(other_calls),
    });
    for item in items {
        let ItemContent::Call { lane, .. } = &item.content else {
            continue;
        };
        let lane = match lane {
            Caller::Chair => Lane::Chair,
            Caller::Other => Lane::Other,
        };
        let id = CallId(item.id.0);
        if let Some(holder) = item.holder.filter(|_| item.is_being_worked_on(present)) {
            queue.add_taken(id, lane, Duration::from_millis(holder.since));
        } else {
            let since = Duration::from_millis(item.arrived_at);
            queue.add_waiting(id, lane, since, Duration::from_millis(item.not_before));
        }
    }
    queue
}

const fn count_and_duration(totals: EndedItems) -> (u32, Duration) {
    (totals.items, Duration::from_millis(totals.worked_ms))
}

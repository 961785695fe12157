//! Watches the cluster during a run: shows the progress, records outages, and says when to cause one.

use std::cell::Cell;
use std::time::Duration;

use admin::members::View;
use admin::members::checkup::restartable_nodes;
use caucus::count_with_noun;
use cluster_client::CliResult;
use drill::{Event, Step};
use headquarters::Queue;

use crate::chairs::Chairs;
use crate::drill_folder::{Drill, JournalWriter};
use crate::play::DrillNarrator;
use crate::words::format_clock;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

const PROGRESS_INTERVAL: Duration = Duration::from_secs(15);

/// A step that has no answer after this time is shown as waiting.
pub(crate) const SLOW_STEP_TIME: Duration = Duration::from_secs(10);

pub(crate) struct DrillMonitor<'a> {
    pub(crate) drill: &'a Drill,
    pub(crate) chairs: &'a Chairs<'a>,
    pub(crate) writer: &'a JournalWriter,
    pub(crate) steps: &'a [Step<'a>],
    pub(crate) steps_done: Cell<usize>,
}

impl DrillMonitor<'_> {
    /// Returns only if the journal cannot be written.
    pub(crate) async fn run(&self, narrator: impl DrillNarrator) -> CliResult<()> {
        let mut last_poll = self.writer.now();
        let mut next_progress_at = Duration::ZERO;
        let mut last_event = None;
        loop {
            let view = View::fetch(self.chairs.client.connections()).await;
            let silent = view.silent_addresses();
            let unreachable: Vec<String> = silent.map(|(at, _)| at.to_string()).collect();
            let leader = view.leader().ok().map(|leader| leader.address.to_string());
            let now = self.writer.now();
            let event = Event::Nodes {
                leader,
                unreachable: unreachable.clone(),
            };
            if let Some(instruction) = self.outage_instruction(&unreachable, last_poll..now).await {
                narrator.instruct(&instruction);
            }
            // An unchanged entry saves the drill's clock, so that the next run knows how long reports have waited.
            self.writer.write(event.clone())?;
            if now >= next_progress_at || last_event.as_ref() != Some(&event) {
                narrator.say(&self.progress(now, &unreachable).await);
                next_progress_at = now + PROGRESS_INTERVAL;
            }
            last_poll = now;
            last_event = Some(event);
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// What the drill's leader must do within this time.
    async fn outage_instruction(
        &self,
        unreachable: &[String],
        time: std::ops::Range<Duration>,
    ) -> Option<String> {
        let saved = &self.drill.saved_plan;
        let (off_time, on_time) = saved.outage.then(|| saved.plan.planned_outage())?;
        if time.contains(&off_time) {
            let view = &View::fetch_with_self_test(self.chairs.client.connections()).await;
            return Some(match (view.leader(), restartable_nodes(view)) {
                (Ok(leader), stoppable) if stoppable.contains(&leader.status.node) => format!(
                    "Switch off the leading node now: {} at {}",
                    leader.status.node, leader.address
                ),
                _ => {
                    "Switch off no node: the cluster cannot spare one now. `tally doctor` says why"
                        .to_owned()
                }
            });
        }
        (time.contains(&on_time) && !unreachable.is_empty())
            .then(|| format!("Switch it on again now: {}", unreachable.join(", ")))
    }

    async fn progress(&self, now: Duration, unreachable: &[String]) -> String {
        let steps_done = self.steps_done.get();
        let length = self.drill.saved_plan.plan.duration();
        let mut parts = vec![format!(
            "{:>5} of {}  {:>3} % sent",
            format_clock(now),
            format_clock(length),
            100 * steps_done / self.steps.len().max(1)
        )];
        let due_count = self
            .steps
            .partition_point(|it| it.at + SLOW_STEP_TIME < now);
        let overdue_count = due_count.saturating_sub(steps_done);
        parts.extend((overdue_count > 0).then(|| format!("{overdue_count} without an answer")));
        if let Ok(Ok(desk)) =
            tokio::time::timeout(POLL_INTERVAL, self.chairs.headquarters.desk(None)).await
        {
            let counts = [
                (Queue::Calls, "call"),
                (Queue::Photos, "photograph"),
                (Queue::Review, "review"),
            ]
            .map(|(queue, noun)| {
                let queue = desk.queues.iter().find(|it| it.queue == queue);
                count_with_noun(queue.map_or(0, |it| it.waiting + it.held), noun)
            });
            parts.push(format!("open at the desks: {}", counts.join(", ")));
        }
        for node in unreachable {
            parts.push(format!("{node} does not respond"));
        }
        parts.join("; ")
    }
}

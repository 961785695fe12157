//! Keeps the [`Timeline`] up to date. Each request continues reading the log where the last one ended.

use std::ops::ControlFlow;
use std::sync::Arc;

use ledger::{Fault, Tables, View};
use tlog::LeafIndex;
use tokio::sync::Mutex;

use super::timeline::Timeline;
use crate::cosigning::checkpoints::{cosign_time, log_if_unreadable};
use crate::{Core, ReadError};

/// The number of leaves in one read of the state. Other reads can run between two such reads.
const LEAVES_PER_READ: u64 = 20_000;

/// The part of the log that was read.
#[derive(Debug, Default)]
pub(crate) struct TimelineReader(Mutex<Timeline>);

impl TimelineReader {
    /// The timeline up to the newest published checkpoint.
    pub(crate) async fn read(&self, core: &Arc<Core>) -> Result<Timeline, ReadError> {
        let mut timeline = self.0.lock().await;
        loop {
            let mut next = timeline.clone();
            let lookup = core.read_low_priority(move |core, view| {
                let flow = read_more(core, view, &mut next)?;
                Ok((next, flow))
            });
            let (next, flow) = lookup.await?;
            *timeline = next;
            if flow.is_break() {
                return Ok(timeline.clone());
            }
        }
    }
}

/// Continues reading from one published checkpoint to the next. The checkpoints show when their leaves were recorded.
/// It breaks when it has reached the newest checkpoint.
fn read_more<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    timeline: &mut Timeline,
) -> Result<ControlFlow<()>, Fault> {
    let start = timeline.size.get();
    let applied = view.tree_size()?;
    while timeline.size.get().saturating_sub(start) < LEAVES_PER_READ {
        let next = LeafIndex::new(timeline.size.get());
        let signed = log_if_unreadable(core.disk.checkpoints.covering(next));
        // A checkpoint may arrive from a peer before this node has applied its last leaves.
        let Some(signed) = signed.filter(|signed| signed.checkpoint().size <= applied) else {
            return Ok(ControlFlow::Break(()));
        };
        timeline.advance(view, signed.checkpoint().size, cosign_time(&signed))?;
    }
    Ok(ControlFlow::Continue(()))
}

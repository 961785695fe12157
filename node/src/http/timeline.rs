//! `GET /v1/timeline`: the course of the night. Each request continues reading the log where the last one ended.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use ledger::{Fault, Tables, View};
use merkle::LeafIndex;
use tokio::sync::Mutex;

use super::Shared;
use super::packed::Packed;
use super::problem::Problem;
use crate::cosigning::checkpoints::cosigned_at;
use crate::figures::newest::Newest;
use crate::figures::timeline;
use crate::{Core, ReadError};

/// The largest age of a response.
const FRESH_ENOUGH: Duration = Duration::from_secs(10);

/// The number of leaves in one read of the state. Other reads can run between two such reads.
const AT_ONCE: u64 = 20_000;

/// The part of the log that was read, and the last response.
#[derive(Debug, Default)]
pub(super) struct Timeline {
    read: Mutex<timeline::Timeline>,
    newest: Newest<(), Packed>,
}

/// `GET /v1/timeline`
pub(super) async fn timeline(
    State(Shared { core, timeline, .. }): State<Shared>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let size = core.applied_size().get();
    let newest = timeline
        .newest
        .get((), size, FRESH_ENOUGH, async || timeline.make(&core).await);
    Ok(newest.await?.answer(&headers))
}

impl Timeline {
    async fn make(&self, core: &Arc<Core>) -> Result<(u64, Packed), Problem> {
        let read = self.read(core).await?;
        let told = Packed::read(core, move |_, view| {
            Ok((read.size().get(), read.told(view)?))
        });
        told.await
    }

    /// The timeline up to the newest published checkpoint.
    pub(super) async fn read(&self, core: &Arc<Core>) -> Result<timeline::Timeline, ReadError> {
        let mut read = self.read.lock().await;
        loop {
            let mut next = read.clone();
            let reading = core.read_for_caller(move |core, view| {
                let reached = go_on(core, view, &mut next)?;
                Ok((next, reached))
            });
            let (next, reached) = reading.await?;
            *read = next;
            if reached.is_break() {
                return Ok(read.clone());
            }
        }
    }
}

/// Continues reading from one published checkpoint to the next. The checkpoints show when their leaves were recorded.
/// It breaks when it has reached the newest checkpoint.
fn go_on<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    timeline: &mut timeline::Timeline,
) -> Result<ControlFlow<()>, Fault> {
    let (begun, applied) = (timeline.size().get(), view.tree_size()?);
    while timeline.size().get().saturating_sub(begun) < AT_ONCE {
        let next = LeafIndex::new(timeline.size().get());
        let signed = core
            .disk
            .checkpoints
            .covering(next)
            .unwrap_or_else(|error| {
                tracing::error!(%error, "the published checkpoints cannot be read");
                None
            });
        // A checkpoint may arrive from a peer before this node has applied its last leaves.
        let Some(signed) = signed.filter(|signed| signed.checkpoint().size <= applied) else {
            return Ok(ControlFlow::Break(()));
        };
        timeline.read(view, signed.checkpoint().size, cosigned_at(&signed))?;
    }
    Ok(ControlFlow::Continue(()))
}

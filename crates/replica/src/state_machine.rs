//! The state machine: applies committed log entries to the state, then answers the callers.
//!
//! It has no rules of its own: the ledger judges commands, and headquarters handles its own. A step
//! takes a chunk of committed entries and applies each on top of the changes of those before it. It
//! passes all changes, together with the position, to one commit. Callers and watchers are told
//! only after that.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use tokio::time::Instant;

use ledger::{Overlay, RuleLevel, Tables, View};
use tlog::Hash;

use crate::config::{BlockingExecutor, Observer, ReplicaConfig};
use crate::interfaces::{Image, Log, State};
use crate::recent_digests::RecentDigests;
use crate::trace::Event;
use crate::types::{
    Entry, LogId, Payload, Reply, Snapshot, SnapshotMeta, StoredMembership, TypeConfig,
};
use crate::watermark::{AppliedPosition, DurableWatermark};
use crate::{codec, wire};

/// openraft's state machine over the [`State`] interface.
#[derive(Debug)]
pub(crate) struct StateMachine<S> {
    state: Arc<S>,
    watermark: Arc<DurableWatermark>,
    pub(crate) digests: Arc<RecentDigests>,
    blocking: BlockingExecutor,
    observer: Arc<dyn Observer>,
    max_entries: usize,
    announce_delay: Duration,
}

/// Consensus over this machine.
pub(crate) type Raft<S> = openraft::Raft<TypeConfig, StateMachine<S>>;

struct Step {
    replies: Vec<Reply>,
    /// Log index and tree size after each entry.
    sizes: Vec<(u64, u64)>,
    /// Log index and digest of the state after each entry.
    digests: Vec<(u64, Hash)>,
}

impl<S: State> StateMachine<S> {
    pub(crate) fn new(
        state: Arc<S>,
        watermark: Arc<DurableWatermark>,
        config: &ReplicaConfig,
    ) -> Self {
        Self {
            state,
            watermark,
            digests: Arc::default(),
            blocking: config.executor,
            observer: Arc::clone(&config.observer),
            max_entries: config.max_apply_entries.max(1),
            announce_delay: config.announce_delay,
        }
    }

    async fn run_step(&self, chunk: Vec<EntryResponder<TypeConfig>>) -> io::Result<()> {
        let (entries, responders): (Vec<_>, Vec<_>) = chunk.into_iter().unzip();
        let started = Instant::now();
        let count = entries.len();
        let state = Arc::clone(&self.state);
        let step = self.blocking.run(move || apply(&*state, entries)).await?;
        // The state now has the whole step. If the process crashes before it answers, the client
        // sends the same bytes again and gets the same leaf.
        self.digests.extend(step.digests);
        let last = step.sizes.last().copied();
        if let Some((index, size)) = last {
            self.observer.on_event(&Event::Applied { index, size });
        }
        if !self.announce_delay.is_zero() {
            tokio::time::sleep(self.announce_delay).await;
        }
        self.watermark.record_applied(&step.sizes);
        let mut has_answered = false;
        for (responder, reply) in responders.into_iter().zip(step.replies) {
            if let Some(responder) = responder {
                responder.send(reply);
                has_answered = true;
            }
        }
        if let (true, Some((index, _))) = (has_answered, last) {
            self.observer.on_event(&Event::Answered { index });
        }
        self.observer.on_applied(count, started.elapsed());
        Ok(())
    }
}

/// Applies a whole log up to `last_index` to an empty state, as a node does that rebuilds its state.
pub async fn replay(log: &impl Log, state: &impl State, last_index: u64) -> io::Result<()> {
    let range = 0..last_index.saturating_add(1);
    let records = log.read(range, usize::MAX).await?.into_iter();
    let entries: Result<_, _> = records
        .map(|it| wire::entry_from_bytes(it.payload))
        .collect();
    apply(state, entries.map_err(io::Error::other)?).map(drop)
}

/// Applies `entries` in order and commits them in one step.
fn apply<S: State>(state: &S, entries: Vec<Entry>) -> io::Result<Step> {
    let mut applied = last_applied(state)?;
    let mut overlay = Overlay::new(state);
    let mut replies = Vec::with_capacity(entries.len());
    let mut sizes = Vec::with_capacity(entries.len());
    let mut digests = Vec::with_capacity(entries.len());
    for Entry { log_id, payload } in entries {
        replies.push(match payload {
            Payload::Blank => Reply::Nothing,
            Payload::Membership(membership) => {
                applied.last_membership = StoredMembership::new(Some(log_id), membership);
                Reply::Nothing
            }
            Payload::Normal(bytes) => {
                // A command that this version cannot read stops the node. If the node skipped it,
                // its state would differ from that of newer nodes.
                let entry = codec::decode_entry(bytes.0).map_err(io::Error::other)?;
                let (outcome, changes) =
                    ledger::apply(&overlay, &entry.command).map_err(io::Error::other)?;
                overlay.absorb(changes);
                if let Some(level) = entry.rule_level {
                    overlay.absorb(raise_rule_level(&overlay, level)?);
                }
                match entry.headquarters {
                    None => Reply::Outcome(outcome),
                    Some(json) => {
                        let (answer, changes) =
                            headquarters::apply(&overlay, &json).map_err(io::Error::other)?;
                        overlay.absorb(changes);
                        Reply::Headquarters(answer)
                    }
                }
            }
        });
        applied.last_log_id = Some(log_id);
        sizes.push((log_id.index, tree_size(&overlay)?));
        digests.push((log_id.index, side_digest(&overlay)?));
    }
    let changes = overlay.into_changes();
    state.commit(changes, wire::applied_to_bytes(&applied))?;
    Ok(Step {
        replies,
        sizes,
        digests,
    })
}

/// The changes that make later entries follow the rules of `level`.
fn raise_rule_level(tables: &impl Tables, level: RuleLevel) -> io::Result<ledger::Changes> {
    if level > RuleLevel::NEWEST {
        // With older rules, this node's state would differ from that of the others.
        return Err(io::Error::other(format!(
            "the cluster uses rule level {level} and this release knows {}: install the release \
             that the other nodes run",
            RuleLevel::NEWEST
        )));
    }
    ledger::raise_rule_level(tables, level).map_err(io::Error::other)
}

/// The last log entry that `state` has applied, and the membership at that point.
pub(crate) fn last_applied<S: State>(state: &S) -> io::Result<SnapshotMeta> {
    read_position(state.applied()?)
}

pub(crate) fn read_position(applied_label: Option<Bytes>) -> io::Result<SnapshotMeta> {
    let Some(bytes) = applied_label else {
        return Ok(SnapshotMeta::default());
    };
    wire::applied_from_bytes(bytes).map_err(|unreadable| {
        let what = format!("cannot read the state's position: {unreadable}");
        io::Error::new(io::ErrorKind::InvalidData, what)
    })
}

pub(crate) fn applied_position<S: State>(state: &S) -> io::Result<AppliedPosition> {
    let applied = last_applied(state)?;
    Ok(AppliedPosition {
        log_index: applied.last_log_id.map(|log_id| log_id.index),
        tree_size: tree_size(state)?,
    })
}

fn tree_size(tables: &impl Tables) -> io::Result<u64> {
    let size = View::new(tables).tree_size().map_err(io::Error::other)?;
    Ok(size.get())
}

fn side_digest(tables: &impl Tables) -> io::Result<Hash> {
    View::new(tables).side_digest().map_err(io::Error::other)
}

fn snapshot_of<I: Image>(image: I) -> io::Result<Snapshot<I>> {
    Ok(Snapshot {
        meta: read_position(image.applied())?,
        snapshot: image,
    })
}

impl<S: State> RaftStateMachine<TypeConfig> for StateMachine<S> {
    type SnapshotData = S::Image;
    type SnapshotBuilder = SnapshotWriter<S>;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let applied = last_applied(&*self.state)?;
        Ok((applied.last_log_id, applied.last_membership))
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + Send,
    {
        let mut chunks = entries.ready_chunks(self.max_entries);
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.into_iter().collect::<io::Result<Vec<_>>>()?;
            self.run_step(chunk).await?;
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotWriter<S> {
        SnapshotWriter {
            state: Arc::clone(&self.state),
            watermark: Arc::clone(&self.watermark),
            blocking: self.blocking,
            observer: Arc::clone(&self.observer),
        }
    }

    async fn install_snapshot(&mut self, _meta: &SnapshotMeta, image: S::Image) -> io::Result<()> {
        // `_meta` was read from `image.applied()`: a received image is checked against it before
        // openraft gets the image.
        let state = Arc::clone(&self.state);
        let installing = self.blocking.run(move || {
            state.install(image)?;
            applied_position(&*state)
        });
        let position = installing.await?;
        if let Some(index) = position.log_index {
            let size = position.tree_size;
            self.observer.on_event(&Event::Installed { index, size });
        }
        self.watermark.record_installed(position);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot<S::Image>>> {
        let state = Arc::clone(&self.state);
        let image = self.blocking.run(move || state.image()).await?;
        image.map(snapshot_of).transpose()
    }
}

/// Makes a snapshot while applying goes on.
#[derive(Debug)]
pub(crate) struct SnapshotWriter<S> {
    state: Arc<S>,
    watermark: Arc<DurableWatermark>,
    blocking: BlockingExecutor,
    observer: Arc<dyn Observer>,
}

impl<S: State> RaftSnapshotBuilder<TypeConfig> for SnapshotWriter<S> {
    type SnapshotData = S::Image;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot<S::Image>> {
        let state = Arc::clone(&self.state);
        let image = self.blocking.run(move || state.make_image()).await?;
        let snapshot = snapshot_of(image)?;
        if let Some(LogId { index, .. }) = snapshot.meta.last_log_id {
            // The copy may contain a step that is committed but not yet announced.
            self.watermark.until_applied(index).await;
            self.observer.on_event(&Event::Snapshot { index });
        }
        Ok(snapshot)
    }
}

#[cfg(test)]
mod tests {
    use parking_lot::Mutex;

    use futures::FutureExt;

    use super::*;
    use crate::tests::sim::disk::SimDisk;
    use crate::types::LeaderId;

    #[derive(Default)]
    struct EventRecorder(Mutex<Vec<Event>>);

    impl Observer for EventRecorder {
        fn on_applied(&self, _entries: usize, _took: Duration) {}

        fn on_event(&self, event: &Event) {
            self.0.lock().push(*event);
        }
    }

    /// With threads, a snapshot can be made after the commit of a step and before its announcement.
    #[tokio::test]
    async fn a_snapshot_is_told_after_what_it_contains() {
        let recorder = Arc::new(EventRecorder::default());
        let mut config = ReplicaConfig::new(1, 1);
        config.executor = BlockingExecutor::InPlace;
        config.observer = Arc::<EventRecorder>::clone(&recorder);
        let state = Arc::new(SimDisk::new(1, 0..1).open_state());
        let watermark = Arc::new(DurableWatermark::new(AppliedPosition::default(), None));
        let mut machine = StateMachine::new(Arc::clone(&state), Arc::clone(&watermark), &config);
        let leader = LeaderId {
            term: 1,
            node_id: 1,
        };
        let entry = Entry {
            log_id: LogId::new(leader, 1),
            payload: Payload::Blank,
        };
        let step = apply(&*state, vec![entry]).unwrap();

        let mut writer = machine.get_snapshot_builder().await;
        let mut building = writer.build_snapshot().boxed();
        assert!((&mut building).now_or_never().is_none());
        assert!(recorder.0.lock().is_empty());

        watermark.record_applied(&step.sizes);
        building.await.unwrap();
        let events = recorder.0.lock();
        assert!(matches!(events[..], [Event::Snapshot { index: 1 }]));
    }
}

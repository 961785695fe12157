//! Finds out from the other nodes whether a data directory is an old copy, such as a provider's snapshot.
//!
//! Each node remembers what the others have signed and stored, and tells them. A directory that has less has gone back.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use proto::raft::GossipResponse;
use replica::ReplicaStatus;
use replica::rocks::RocksLog;
use store::TailState;
use tlog::{SignedCheckpoint, TreeSize, VerifierKey};

use crate::NodeError;
use crate::cosigning::checkpoints::Checkpoints;
use crate::directory::open::Disk;

/// How many published checkpoints are searched for the signature of a node that starts.
const MAX_SEARCHED: usize = 10_000;

/// What the other nodes had, by their ordinals. It outlasts a change of leader, but not this process.
#[derive(Debug, Default)]
pub(crate) struct PeerRecords(Mutex<BTreeMap<u64, PeerRecord>>);

#[derive(Debug, Default)]
struct PeerRecord {
    /// The largest tree head with its cosignature.
    signed: Option<SignedCheckpoint>,
    /// The last committed entry that it has acknowledged. No leader removes such an entry.
    stored_index: u64,
}

impl PeerRecords {
    pub(crate) fn record_signed(&self, peer: u64, signed: &SignedCheckpoint) {
        let mut records = self.0.lock();
        let largest = &mut records.entry(peer).or_default().signed;
        if largest.as_ref().map(|it| it.checkpoint().size) < Some(signed.checkpoint().size) {
            *largest = Some(signed.clone());
        }
    }

    /// Records the newest published checkpoint with a line of `key`. This node may have restarted since it came.
    pub(crate) fn record_newest_signature(
        &self,
        peer: u64,
        key: &VerifierKey,
        checkpoints: &Checkpoints,
    ) {
        let checkpoint_below = |size: u64| {
            let size = TreeSize::new(size.checked_sub(1)?);
            checkpoints.newest_within(size).ok()?
        };
        let newest_first = std::iter::successors(checkpoint_below(u64::MAX), |it| {
            checkpoint_below(it.checkpoint().size.get())
        });
        let mut searched = newest_first.take(MAX_SEARCHED);
        if let Some(signed) = searched.find(|it| it.line_of(key).is_some()) {
            self.record_signed(peer, &signed);
        }
    }

    /// Records what the followers have acknowledged, if this node leads.
    pub(crate) fn record_acknowledged(&self, status: &ReplicaStatus) {
        let mut records = self.0.lock();
        for (peer, matched_index) in &status.matched_indexes {
            let record = records.entry(*peer).or_default();
            let acknowledged_index = status.committed_index.min(*matched_index).unwrap_or(0);
            record.stored_index = record.stored_index.max(acknowledged_index);
        }
    }

    pub(crate) fn fill_response(&self, peer: u64, answer: &mut GossipResponse) {
        if let Some(record) = self.0.lock().get(&peer) {
            let signed = record.signed.as_ref().map(SignedCheckpoint::to_bytes);
            answer.caller_signed = signed.unwrap_or_default().into();
            answer.caller_stored = record.stored_index;
        }
    }
}

/// Why a directory seems to be an old copy.
#[derive(Debug)]
pub(crate) enum StaleEvidence {
    /// Its own signature proves it, so the directory is marked for good.
    OwnSignature(String),
    /// One node says so. That ends this process, and marks nothing.
    Unproven(NodeError),
}

/// Why the answer of the node with the ordinal `peer` shows that this directory is an old copy; `None` if it does not.
///
/// No signature proves what a node has stored. Ask only until a leader has confirmed this node's state, so that one
/// faulty node cannot end a running one.
pub(crate) fn detect(disk: &Disk, peer: u64, answer: &GossipResponse) -> Option<StaleEvidence> {
    let Disk { cosigner, log, .. } = disk;
    let key = cosigner.verifier();
    let last_signed = cosigner.last_signed_size();
    if let Ok(signed) = SignedCheckpoint::parse(&answer.caller_signed)
        && let (head, Some(line)) = (signed.checkpoint(), signed.line_of(key))
        && last_signed < head.size
        && key.signs_checkpoint(head, line)
    {
        return Some(StaleEvidence::OwnSignature(lost_signature_reason(
            head.size,
            last_signed,
        )));
    }
    // A torn log may lack acknowledged entries too, and gets them again before it votes.
    let own_end = replica::last_stored_index(&RocksLog::new(Arc::clone(log)), &*disk.state).ok()?;
    let acknowledged_index = answer.caller_stored;
    (log.tail_state() == TailState::Clean && own_end < acknowledged_index).then(|| {
        StaleEvidence::Unproven(NodeError::Identity {
            what: format!(
                "this data directory is an old copy, says the node with the ordinal {peer}: it has acknowledged log \
                 entry {acknowledged_index}, and its log ends at {own_end}"
            ),
            advice: "if this machine was restored, replace the node with `tally cluster replace`; if not, the other \
                     node is wrong: stop that one, start this one, and replace that one",
        })
    })
}

/// The reason if a node has signed more than its files record. It writes to disk what it signs before it signs it.
pub(crate) fn lost_signature_reason(signed_size: TreeSize, last_signed: TreeSize) -> String {
    format!("it has signed a tree of {signed_size} leaves and remembers one of {last_signed}")
}

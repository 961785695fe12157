//! A connection to a node that counts lost calls and, if requested, changes one byte of each
//! snapshot.

use std::sync::atomic::Ordering;

use bytes::Bytes;
use futures::stream::{BoxStream, StreamExt};
use proto::raft::snapshot_frame::Frame;
use proto::raft::{self};
use replica::interfaces::{AppendResponses, Peer, PeerFailure, SnapshotFrames};

use crate::host_state::HostState;
use crate::large_loss::LargeMessageLoss;
use crate::sim::has_mutant;
use crate::sim::net::SimPeer;

pub struct FaultyPeer {
    /// The simulated connection below.
    pub inner: SimPeer,
    /// The host of the sending node, with the switch for the damage and the counters.
    pub host: HostState,
    /// The loss of large messages on this connection.
    pub large_message_loss: LargeMessageLoss,
}

impl FaultyPeer {
    /// Makes a call, and counts it if no answer arrives, even if the caller gives up first.
    async fn count_if_lost<T>(
        &self,
        call_future: impl Future<Output = Result<T, PeerFailure>>,
    ) -> Result<T, PeerFailure> {
        let mut call = Call {
            host: &self.host,
            answered: false,
        };
        let result = call_future.await;
        call.answered = result.is_ok();
        result
    }
}

struct Call<'a> {
    host: &'a HostState,
    answered: bool,
}

impl Drop for Call<'_> {
    fn drop(&mut self) {
        let lost = (!self.answered).into();
        self.host.failed_calls.fetch_add(lost, Ordering::Relaxed);
    }
}

impl Peer for FaultyPeer {
    async fn append(
        &self,
        requests: BoxStream<'static, raft::AppendRequest>,
    ) -> Result<AppendResponses, PeerFailure> {
        let host = self.host.clone();
        let requests = self.large_message_loss.until_first_loss(requests);
        let answers = self.count_if_lost(self.inner.append(requests)).await?;
        let answers = answers.inspect(move |answer| {
            host.failed_calls
                .fetch_add(answer.is_err().into(), Ordering::Relaxed);
        });
        Ok(answers.boxed())
    }

    async fn vote(&self, request: raft::VoteRequest) -> Result<raft::VoteResponse, PeerFailure> {
        self.count_if_lost(self.inner.vote(request)).await
    }

    async fn pre_vote(
        &self,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, PeerFailure> {
        if has_mutant("no-pre-vote") {
            return Ok(raft::VoteResponse {
                vote: request.vote,
                granted: true,
                last_log_id: request.last_log_id,
            });
        }
        self.count_if_lost(self.inner.pre_vote(request)).await
    }

    async fn snapshot(
        &self,
        frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> Result<raft::SnapshotResponse, PeerFailure> {
        let host = self.host.clone();
        let mut is_leaf_table = false;
        let mut sent = Vec::new();
        let frames = frames.map(move |mut frame| {
            // Only leaves are damaged. Other tables have short values, and their damage could be
            // detected without the hash.
            if let Some(Frame::File(file)) = &frame.frame {
                is_leaf_table = file.name == ledger::Table::Leaf.name();
                sent.clear();
            }
            if let Some(Frame::Chunk(chunk)) = &mut frame.frame
                && host.damages_snapshots.load(Ordering::Relaxed) > 0
                && is_leaf_table
                && chunk.len() > 200
            {
                // The changed byte is near the end of the chunk, inside a row's value, so that the
                // rows can still be read.
                let mut bytes = chunk.to_vec();
                let at = bytes.len() - 3;
                bytes[at] ^= 1;
                *chunk = Bytes::from(bytes);
                host.damaged_chunks.fetch_add(1, Ordering::Relaxed);
            }
            // With this mutant, the damage is not detected by the file's hash.
            match &mut frame.frame {
                Some(Frame::Chunk(chunk)) => sent.extend_from_slice(chunk),
                Some(Frame::FileEnd(end)) if has_mutant("snapshot-without-hash") => {
                    end.sha256 = Bytes::copy_from_slice(tlog::sha256(&sent).as_bytes());
                }
                _ => {}
            }
            frame
        });
        let frames = self.large_message_loss.until_first_loss(frames.boxed());
        self.count_if_lost(self.inner.snapshot(frames)).await
    }

    async fn transfer_leader(
        &self,
        request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, PeerFailure> {
        self.inner.transfer_leader(request).await
    }

    async fn probe(&self, report: raft::LinkReport) -> Result<raft::LinkReport, PeerFailure> {
        let mut report = if has_mutant("small-probes") {
            report
        } else {
            self.large_message_loss.deliver_or_hang(report).await
        };
        report.torn_log &= !has_mutant("tear-not-reported");
        let mut answer = self.inner.probe(report).await?;
        answer.torn_log &= !has_mutant("tear-not-reported");
        Ok(answer)
    }

    async fn fetch_snapshot(
        &self,
        request: raft::FetchSnapshotRequest,
    ) -> Result<SnapshotFrames, PeerFailure> {
        self.count_if_lost(self.inner.fetch_snapshot(request)).await
    }
}

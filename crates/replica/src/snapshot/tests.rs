//! Sends a snapshot and receives it, whole and with every kind of damage.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::{self, StreamExt};

use ledger::{Changes, Row, Table};
use proto::raft::snapshot_frame::Frame;
use proto::raft::{FileEnd, SnapshotEnd, SnapshotFrame};

use super::{
    CHUNK_BYTES, ErrorSlot, ReceivedSnapshot, check_fetched_header, check_sent_header, frames,
    header, receive,
};
use crate::config::BlockingExecutor;
use crate::error::RefusedMessage;
use crate::interfaces::State;
use crate::membership::PeerNode;
use crate::tests::sim::disk::{SimDisk, SimImage, SimState};
use crate::types::{LeaderId, LogId, Membership, SnapshotMeta, StoredMembership, Vote};
use crate::wire;

const LEADER: u64 = 2;

fn log_id_at(term: u64, index: u64) -> LogId {
    let node_id = LEADER;
    LogId::new(LeaderId { term, node_id }, index)
}

fn meta() -> SnapshotMeta {
    let node = PeerNode {
        name: "n2".to_owned(),
        peer_address: "n2:7000".to_owned(),
        api_address: "n2:443".to_owned(),
        incarnation: String::new(),
    };
    let nodes = BTreeMap::from([(LEADER, node)]);
    let membership = Membership::new(vec![[LEADER].into()], nodes);
    SnapshotMeta {
        last_log_id: Some(log_id_at(3, 40)),
        last_membership: StoredMembership::new(Some(log_id_at(1, 0)), membership.unwrap()),
    }
}

/// A state with a table that takes several chunks, one that takes part of one, and empty ones.
fn state() -> SimState {
    let state = SimDisk::new(1, 0..1).open_state();
    let row = |table, number: u32, length: usize| Row {
        table,
        key: number.to_be_bytes().to_vec(),
        value: Some(vec![number.to_le_bytes()[0]; length].into()),
    };
    let mut rows: Vec<Row> = (0..5)
        .map(|number| row(Table::File, number, 70_000))
        .collect();
    rows.push(row(Table::Leaf, 0, 900));
    let applied = wire::applied_to_bytes(&meta());
    state.commit(Changes { rows }, applied).unwrap();
    state
}

async fn frames_of(state: &SimState) -> Vec<SnapshotFrame> {
    let image = state.make_image().unwrap();
    let header = header(Some(&Vote::new_committed(3, LEADER)), &meta());
    let failure = ErrorSlot::default();
    let frames = frames(
        header,
        image,
        BlockingExecutor::InPlace,
        Arc::clone(&failure),
    );
    let frames = frames.collect().await;
    assert!(failure.lock().is_none());
    frames
}

async fn receive_frames(
    frames: Vec<SnapshotFrame>,
    committed: Option<LogId>,
) -> Result<ReceivedSnapshot<Vote, SimImage>, RefusedMessage> {
    let state = Arc::new(SimDisk::new(2, 0..1).open_state());
    let frames = stream::iter(frames.into_iter().map(Ok::<_, RefusedMessage>));
    let check = |header| check_sent_header(header, LEADER, committed);
    receive(state, BlockingExecutor::InPlace, frames, check).await
}

#[tokio::test]
async fn a_snapshot_arrives_as_it_was_sent() {
    let leader = state();
    let frames = frames_of(&leader).await;
    let chunks = frames.iter().filter_map(|frame| match &frame.frame {
        Some(Frame::Chunk(chunk)) => Some(chunk.len()),
        _ => None,
    });
    assert_eq!(chunks.max(), Some(CHUNK_BYTES));
    let received = receive_frames(frames, None).await.unwrap();
    assert_eq!(received.meta, meta());
    let follower = SimDisk::new(3, 0..1).open_state();
    follower.install(received.image).unwrap();
    assert_eq!(follower.rows(), leader.rows());
    assert_eq!(follower.applied().unwrap(), leader.applied().unwrap());
}

/// Each change to the frames, by name; all of them leave a stream that is well-formed protobuf.
type Damage = (&'static str, fn(&mut Vec<SnapshotFrame>));

fn frame(frame: Frame) -> SnapshotFrame {
    SnapshotFrame { frame: Some(frame) }
}

fn frame_index(frames: &[SnapshotFrame], is_wanted: fn(&Frame) -> bool) -> usize {
    let is_wanted = |frame: &SnapshotFrame| frame.frame.as_ref().is_some_and(is_wanted);
    frames.iter().position(is_wanted).unwrap()
}

fn first_chunk(frames: &[SnapshotFrame]) -> usize {
    frame_index(frames, |frame| matches!(frame, Frame::Chunk(_)))
}

fn rename_file(frames: &mut [SnapshotFrame], name: &str) {
    let index = frame_index(frames, |frame| matches!(frame, Frame::File(_)));
    if let Some(Frame::File(file)) = &mut frames[index].frame {
        file.name = name.to_owned();
    }
}

const DAMAGES: [Damage; 16] = [
    ("one bit", |frames| {
        let index = first_chunk(frames);
        if let Some(Frame::Chunk(chunk)) = &mut frames[index].frame {
            let mut bytes = chunk.to_vec();
            bytes[0] ^= 1;
            *chunk = bytes.into();
        }
    }),
    ("a chunk lost", |frames| {
        frames.remove(first_chunk(frames));
    }),
    ("a chunk twice", |frames| {
        let index = first_chunk(frames);
        frames.insert(index, frames[index].clone());
    }),
    ("two frames exchanged", |frames| {
        let index = first_chunk(frames);
        frames.swap(index, index - 1);
    }),
    ("a chunk of nothing", |frames| {
        let index = first_chunk(frames);
        frames.insert(index, frame(Frame::Chunk(Bytes::new())));
    }),
    ("another hash", |frames| {
        let index = frame_index(frames, |frame| matches!(frame, Frame::FileEnd(_)));
        let sha256 = Bytes::from_static(&[0; 32]);
        frames[index] = frame(Frame::FileEnd(FileEnd { sha256 }));
    }),
    ("no header", |frames| {
        frames.remove(0);
    }),
    ("two headers", |frames| frames.insert(1, frames[0].clone())),
    ("no end", |frames| {
        frames.pop();
    }),
    ("a file too few", |frames| {
        *frames.last_mut().unwrap() = frame(Frame::End(SnapshotEnd { files: 3 }));
    }),
    ("an empty frame", |frames| frames[3].frame = None),
    ("a path upwards", |frames| rename_file(frames, "../CURRENT")),
    ("an absolute path", |frames| {
        rename_file(frames, "/etc/passwd");
    }),
    ("a hidden file", |frames| rename_file(frames, ".profile")),
    ("a file name twice", |frames| {
        let second = frames
            .iter()
            .filter_map(|frame| match &frame.frame {
                Some(Frame::File(file)) => Some(file.name.clone()),
                _ => None,
            })
            .nth(1)
            .unwrap();
        rename_file(frames, &second);
    }),
    ("another position than its own", |frames| {
        if let Some(Frame::Header(header)) = &mut frames[0].frame {
            header.last_log_id = Some(wire::encode_log_id(log_id_at(3, 39)));
        }
    }),
];

#[tokio::test]
async fn a_damaged_snapshot_is_refused() {
    let frames = frames_of(&state()).await;
    for (what, damage) in DAMAGES {
        let mut frames = frames.clone();
        damage(&mut frames);
        assert!(receive_frames(frames, None).await.is_err(), "{what}");
    }
}

#[tokio::test]
async fn a_snapshot_that_no_leader_would_send_is_refused() {
    let frames = frames_of(&state()).await;
    let votes = [
        ("a candidate's", Vote::new(3, LEADER)),
        ("another node's", Vote::new_committed(3, 1)),
        ("an earlier leader's", Vote::new_committed(2, LEADER)),
    ];
    for (what, vote) in votes {
        let mut frames = frames.clone();
        frames[0] = frame(Frame::Header(header(Some(&vote), &meta())));
        assert!(receive_frames(frames, None).await.is_err(), "{what}");
    }
    // Committed here: entry 41 of an earlier term, which the snapshot's entry 40 cannot precede.
    assert!(
        receive_frames(frames, Some(log_id_at(2, 41)))
            .await
            .is_err()
    );
}

#[test]
fn a_snapshot_that_was_fetched_has_to_go_on_from_what_was_purged() {
    let fetched = |last_purged| check_fetched_header(header(None, &meta()), last_purged);
    for last_purged in [log_id_at(3, 40), log_id_at(3, 39), log_id_at(2, 39)] {
        let (last, found) = fetched(last_purged).unwrap();
        assert_eq!((last, found), (log_id_at(3, 40), meta()), "{last_purged}");
    }
    // It ends too early; another entry 40 is committed here; one of a later term before it.
    for last_purged in [
        log_id_at(3, 41),
        log_id_at(2, 40),
        log_id_at(4, 40),
        log_id_at(4, 39),
    ] {
        assert!(fetched(last_purged).is_err(), "{last_purged}");
    }
}

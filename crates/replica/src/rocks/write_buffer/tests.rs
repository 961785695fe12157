//! Readers, images and the next start see commits that were not written at once.

use std::ops::ControlFlow;

use bytes::Bytes;
use ledger::{Changes, Memory, Row, Table, Tables};
use store::DataDir;

use crate::interfaces::{Image as _, State};
use crate::rocks::RocksState;

/// A table that is not cached, one that is cached for reads by key, one for both, and one for scans.
const TABLES: [Table; 4] = [
    Table::Leaf,
    Table::TreeNode,
    Table::OtherRecord,
    Table::Trail,
];

const KEYS: [&[u8]; 5] = [b"a", b"aa", b"ab", b"b", b"ba"];

/// The commit with this number. Over 60 commits, each row is written, kept and deleted in turn.
fn changes(number: u8) -> Changes {
    let keys = TABLES.map(|table| KEYS.map(|key| (table, key)));
    let rows = keys.into_iter().flatten().zip(2..);
    let rows = rows.filter(|(_, period)| number.is_multiple_of(*period));
    let rows = rows.map(|((table, key), period)| Row {
        table,
        key: key.to_vec(),
        value: (number / period % 3 != 2).then(|| vec![number].into()),
    });
    Changes {
        rows: rows.collect(),
    }
}

fn commit(state: &RocksState, number: u8) {
    let label = Bytes::from(vec![number]);
    state.commit(changes(number), label).unwrap();
}

/// Everything that reads and scans show.
fn visible_rows(tables: &impl Tables) -> Vec<String> {
    let mut visited_rows = Vec::new();
    for (table, key) in TABLES.map(|table| KEYS.map(|key| (table, key))).concat() {
        visited_rows.push(format!("{:?}", tables.read(table, key)));
        let mut visit = |key: &[u8], value: &[u8]| {
            visited_rows.push(format!("{key:?} {value:?}"));
            ControlFlow::Continue(())
        };
        tables.scan(table, key, &mut visit).unwrap();
    }
    visited_rows
}

#[test]
fn readers_see_the_same_rows_before_and_after_a_write() {
    let folder = tempfile::tempdir().unwrap();
    let state = RocksState::open(&DataDir::lock(folder.path()).unwrap()).unwrap();
    let mut expected = Memory::new();
    for number in 0..60 {
        state.read_snapshot(|earlier| {
            commit(&state, number);
            if number.is_multiple_of(7) {
                state.write_pending().unwrap();
            }
            assert_eq!(
                visible_rows(earlier),
                visible_rows(&expected),
                "before {number}"
            );
        });
        expected.absorb(changes(number));
        assert_eq!(
            visible_rows(&state),
            visible_rows(&expected),
            "after {number}"
        );
        assert_eq!(state.applied().unwrap().unwrap(), [number][..]);
    }
}

#[test]
fn a_commit_during_a_write_waits_for_the_next() {
    let write_buffer = super::WriteBuffer::default();
    write_buffer.add(changes(0), Bytes::from_static(b"first"));
    let mut labels = Vec::new();
    for _ in 0..3 {
        let written = write_buffer.write(|_rows, label| {
            if labels.is_empty() {
                write_buffer.add(changes(2), Bytes::from_static(b"second"));
            }
            labels.push(label.to_vec());
            Ok::<_, ()>(())
        });
        written.unwrap();
    }
    assert_eq!(labels, [&b"first"[..], b"second"]);
}

#[test]
fn an_image_and_a_closed_state_have_every_commit() {
    let folder = tempfile::tempdir().unwrap();
    let directory = DataDir::lock(folder.path()).unwrap();
    let state = RocksState::open(&directory).unwrap();
    commit(&state, 0);
    assert_eq!(state.database().get("replica", b"applied").unwrap(), None);
    assert_eq!(state.make_image().unwrap().applied().unwrap(), [0][..]);

    commit(&state, 6);
    let before = visible_rows(&state);
    drop(state);
    assert_eq!(visible_rows(&RocksState::open(&directory).unwrap()), before);
}

//! Checks a state that came from another node before this node signs for it.
//!
//! A snapshot replaces the whole database. This node then computes roots from the sender's data, whether they are right
//! or wrong. Before the next cosignature, the leaves are therefore replayed through the ledger's rules and compared
//! with every table. The root is compared with the newest published checkpoint. The part of the state that has no
//! leaves is compared with the other nodes' state by `gossip`.

use std::sync::{Arc, Weak};

use ledger::View;
use parking_lot::Mutex;
use replica::rocks::RocksState;
use store::StateDb;
use tlog::SignedCheckpoint;

use crate::cosigning::tree_heads::own_root;

/// The database that was checked last.
#[derive(Debug)]
pub(crate) struct SnapshotCheck(Mutex<Weak<StateDb>>);

impl SnapshotCheck {
    pub(crate) fn new(state: &RocksState) -> Self {
        Self(Mutex::new(Arc::downgrade(&state.database())))
    }

    /// Checks the state, unless it was checked before. Returns the reason if it is wrong. This takes as long as
    /// replaying all leaves, once for each snapshot.
    pub(crate) fn check(
        &self,
        state: &RocksState,
        published: Option<&SignedCheckpoint>,
    ) -> Result<(), String> {
        let current = Arc::downgrade(&state.database());
        let mut last_checked = self.0.lock();
        if last_checked.ptr_eq(&current) {
            return Ok(());
        }
        tracing::info!("checking a state that came as a snapshot");
        state.read_snapshot(|tables| {
            ledger::check(tables).map_err(|error| error.to_string())?;
            let Some(published) = published.map(SignedCheckpoint::checkpoint) else {
                return Ok(());
            };
            let root =
                own_root(&View::new(tables), published.size).map_err(|fault| fault.to_string())?;
            match root {
                Some(root) if root != published.root => Err(format!(
                    "its root at size {} is not the published one",
                    published.size
                )),
                Some(_) | None => Ok(()),
            }
        })?;
        let database = state.database();
        if current.ptr_eq(&Arc::downgrade(&database)) {
            database.set_check_passed().map_err(|it| it.to_string())?;
        }
        *last_checked = current;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use bytes::Bytes;
    use ledger::{Changes, Command, Row, Table, UnixMillis};
    use replica::interfaces::{Image, IncomingImage, State};
    use store::DataDir;
    use testkit::Fixture;
    use tlog::{EMPTY_ROOT, TreeSize};

    use super::*;

    fn open(folder: &Path) -> RocksState {
        RocksState::open(&DataDir::lock(folder).unwrap()).unwrap()
    }

    /// A state with the manifest and one report, and the rows in `extra_rows`.
    fn sender_state(folder: &Path, fixture: &Fixture, extra_rows: Vec<Row>) -> RocksState {
        let state = open(folder);
        let report = fixture.first_report_note(&fixture.night.reports[0]);
        let now = UnixMillis::new(1);
        for command in [
            Command::manifest(now, fixture.manifest_note.bytes(), fixture.files.clone()),
            Command::note(now, report.bytes()),
        ] {
            let (_outcome, changes) = ledger::apply(&state, &command).unwrap();
            state.commit(changes, Bytes::from_static(b"1")).unwrap();
        }
        state
            .commit(Changes { rows: extra_rows }, Bytes::from_static(b"2"))
            .unwrap();
        state
    }

    fn send(from: &RocksState, to: &RocksState) {
        let image = from.make_image().unwrap();
        let mut incoming = to.receive().unwrap();
        for file in image.files().unwrap() {
            incoming.create(&file.name).unwrap();
            let length = usize::try_from(file.size_bytes).unwrap();
            incoming
                .write(&image.read(&file.name, 0, length).unwrap())
                .unwrap();
        }
        to.install(incoming.finish(image.applied().unwrap()).unwrap())
            .unwrap();
    }

    /// Sends a state to an empty node, and returns that node's verdict before it signs.
    fn verdict(
        extra_rows: Vec<Row>,
        published: impl Fn(&Fixture) -> Option<SignedCheckpoint>,
    ) -> Result<(), String> {
        let fixture = Fixture::small();
        let receiver_folder = tempfile::tempdir().unwrap();
        let other_folder = tempfile::tempdir().unwrap();
        let receiver = open(receiver_folder.path());
        let snapshot_check = SnapshotCheck::new(&receiver);
        send(
            &sender_state(other_folder.path(), &fixture, extra_rows),
            &receiver,
        );
        assert!(!receiver.database().has_passed_check());
        let verdict = snapshot_check.check(&receiver, published(&fixture).as_ref());
        // A start in between would check it as well.
        assert_eq!(receiver.database().has_passed_check(), verdict.is_ok());
        // Once checked, it is not checked again.
        assert!(verdict.is_err() || snapshot_check.check(&receiver, None).is_ok());
        verdict
    }

    #[test]
    fn a_sound_snapshot_is_believed() {
        verdict(Vec::new(), |_| None).unwrap();
    }

    #[test]
    fn a_snapshot_with_a_total_that_the_leaves_do_not_give_is_not() {
        let key = Fixture::small()
            .parsed_manifest
            .header
            .election
            .to_string()
            .into_bytes();
        for table in [Table::CountyTotal, Table::UnitStatus, Table::Voucher] {
            let row = Row {
                table,
                key: key.clone(),
                value: Some(vec![1].into()),
            };
            verdict(vec![row], |_| None).unwrap_err();
        }
    }

    #[test]
    fn a_snapshot_with_another_root_than_the_published_one_is_not() {
        let published =
            |fixture: &Fixture| Some(fixture.checkpoint(TreeSize::new(2), EMPTY_ROOT, &[1, 2]));
        let reason = verdict(Vec::new(), published).unwrap_err();
        assert_eq!(reason, "its root at size 2 is not the published one");
    }
}

//! Keeps the roster in memory until a county or unit changes. The results are computed again for every report, and
//! reading thousands of lines would take most of that time.

use std::sync::Arc;

use caucus::Roster;
use parking_lot::Mutex;

use super::cache::CommitCount;

/// The roster that was read last, with the last commit that changed it.
#[derive(Debug, Default)]
pub(super) struct RosterCache(Mutex<Option<(CommitCount, Arc<Roster>)>>);

impl RosterCache {
    /// The kept roster, if this commit was the last that changed it.
    pub(super) fn get(&self, last_change: CommitCount) -> Option<Arc<Roster>> {
        let cached = self.0.lock();
        let (commits, roster) = cached.as_ref()?;
        (*commits == last_change).then(|| Arc::clone(roster))
    }

    pub(super) fn put(&self, last_change: CommitCount, roster: Arc<Roster>) {
        *self.0.lock() = Some((last_change, roster));
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use ledger::{Changes, Command, Row, Table, UnixMillis, View};
    use store::DataDir;
    use testkit::Fixture;

    use super::*;
    use crate::interfaces::State;
    use crate::rocks::RocksState;

    #[test]
    fn it_is_read_again_when_a_unit_changes_and_not_before() {
        let folder = tempfile::tempdir().unwrap();
        let state = RocksState::open(&DataDir::lock(folder.path()).unwrap()).unwrap();
        let commit = |changes| state.commit(changes, Bytes::from_static(b"1")).unwrap();
        let roster = || state.read_snapshot(|tables| View::new(tables).shared_roster());
        assert_eq!(roster(), Ok(None));

        let fixture = Fixture::small();
        let report = fixture.first_report_note(&fixture.night.reports[0]);
        let now = UnixMillis::new(1);
        let apply = |command| {
            let (_, changes) = ledger::apply(&state, &command).unwrap();
            commit(changes);
        };
        apply(Command::manifest(
            now,
            fixture.manifest_note.bytes(),
            fixture.files.clone(),
        ));
        let first = roster().unwrap().unwrap();
        apply(Command::note(now, report.bytes()));
        assert!(Arc::ptr_eq(&first, &roster().unwrap().unwrap()));

        let unit = first.units().next().unwrap();
        let deletion = Row {
            table: Table::Unit,
            key: unit.id.as_str().as_bytes().to_vec(),
            value: None,
        };
        let before = state.read_snapshot(|tables| {
            commit(Changes {
                rows: vec![deletion],
            });
            View::new(tables).shared_roster()
        });
        let after = roster().unwrap().unwrap();
        assert_eq!(before.unwrap().unwrap().unit_count(), first.unit_count());
        assert_eq!(after.unit_count(), first.unit_count() - 1);
        assert_eq!(after.unit(&unit.id), None);
    }
}

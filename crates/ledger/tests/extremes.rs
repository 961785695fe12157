//! The largest figures that a sheet may state: they are recorded and added up, and the log can still be read.

#[cfg(test)]
mod tests {
    use core::cell::Cell;

    use caucus::{MAX_WRITTEN_COUNT, UnitId};
    use ledger::{Fault, Memory, Table, Tables, Value, View, Visit, apply};
    use receipt::Leaf;
    use receipt::leaf::{Close, StatedReason};

    use crate::common::CheckedNight;
    use crate::common::election::{Election, note_command};

    /// Several chairs report the largest allowed number. The statewide sums are larger than any number that a sheet may
    /// state, and the totals leaf must still state them.
    #[test]
    fn totals_above_what_a_sheet_may_state_can_be_read_again() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        for (id, unit) in [("a", "P-1"), ("b", "P-2"), ("c", "S-1"), ("d", "S-3")] {
            let report = election.report(id, unit, &[MAX_WRITTEN_COUNT]);
            assert_eq!(night.apply(&note_command(&report)).name(), "recorded");
        }
        let close = Leaf::Close(Close {
            header: election.header("close"),
            reason: StatedReason::parse("the night is over").unwrap(),
        });
        let close = election.sign(&close, &["publisher1", "publisher2"]);
        assert_eq!(night.apply(&note_command(&close)).name(), "applied");
        let view = View::new(&night.state);
        let last = view.tree_size().unwrap().last_leaf().unwrap();
        let entry = view.leaf(last).unwrap().unwrap();
        let (leaf, note) = Leaf::parse_entry(&entry).unwrap();
        let Leaf::Totals(totals) = leaf else {
            panic!("no totals: {leaf:?}");
        };
        assert!(note.is_none(), "totals have no signature");
        let largest = totals.rows.iter().map(|row| row.numbers[0]).max();
        assert_eq!(largest, Some(4 * MAX_WRITTEN_COUNT));
    }

    /// A state in memory that counts the rows that scans of one table visit.
    struct ScanCounter<'a>(&'a Memory, Cell<usize>, Table);

    impl Tables for ScanCounter<'_> {
        fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
            self.0.read(table, key)
        }

        fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
            self.0.scan(table, prefix, &mut |key, value| {
                if table == self.2 {
                    self.1.set(self.1.get() + 1);
                }
                visit(key, value)
            })
        }
    }

    /// The trail has 256 leaves in a block, and both sizes are at the same place in theirs.
    #[test]
    fn recent_trail_reads_as_many_rows_whatever_came_before() {
        let election = Election::new("night");
        let mut state = CheckedNight::of(&election).state;
        let unit = UnitId::parse("P-1").unwrap();
        let mut previous_hash = None;
        let mut scanned_counts = Vec::new();
        for seq in 1..=300 + 512 {
            let mut report = election.submission(&format!("{seq}"), "P-1", &[50, 30, seq]);
            report.seq = seq;
            report.supersedes = previous_hash;
            let note = election.sign(&report.into(), &["P-1/a"]);
            previous_hash = Some(note.leaf_hash());
            let (_, changes) = apply(&state, &note_command(&note)).unwrap();
            state.absorb(changes);
            if seq % 512 == 300 {
                let counter = ScanCounter(&state, Cell::new(0), Table::Trail);
                let end = tlog::LeafIndex::new(View::new(&state).tree_size().unwrap().get());
                let recent = View::new(&counter).recent_trail(&unit, end, 100).unwrap();
                let whole = View::new(&state).trail(&unit).unwrap();
                assert_eq!(whole.len(), usize::try_from(seq).unwrap());
                assert_eq!(recent, whole[whole.len() - 100..]);
                scanned_counts.push(counter.1.get());
            }
        }
        assert!(
            scanned_counts[0] > 0 && scanned_counts[1] <= scanned_counts[0] + 256,
            "{scanned_counts:?}"
        );
    }

    /// A long chain that one key sends from its end does not make later commands slower.
    #[test]
    fn predecessors_that_arrived_late_are_not_looked_at_again() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        let mut chain = Vec::new();
        let mut previous_hash = None;
        for seq in 1..=40 {
            let mut report = election.submission(&format!("{seq}"), "P-1", &[50, 30, seq]);
            report.seq = seq;
            report.supersedes = previous_hash;
            let note = election.sign(&report.into(), &["P-1/a"]);
            previous_hash = Some(note.leaf_hash());
            chain.push(note);
        }
        let last_report = chain.pop().unwrap();
        for (position, note) in chain.iter().rev().enumerate() {
            let counter = ScanCounter(&night.state, Cell::new(0), Table::OtherRecord);
            let (outcome, changes) = apply(&counter, &note_command(note)).unwrap();
            let expected = if position == 0 {
                "recorded"
            } else {
                "superseded"
            };
            assert_eq!(outcome.name(), expected);
            assert_eq!(counter.1.get(), 0, "report {position}");
            night.state.absorb(changes);
        }
        assert_eq!(night.apply(&note_command(&last_report)).name(), "corrected");
        let unit = UnitId::parse("P-1").unwrap();
        let view = View::new(&night.state).unit(&unit).unwrap().unwrap();
        assert_eq!(view.other_records.len(), 38, "they are recorded, too");
        assert!(
            view.other_records
                .is_sorted_by_key(|rival| rival.leaf.index)
        );
    }
}

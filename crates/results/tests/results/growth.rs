//! Results read no rows that they do not need. A large election's rows do not all fit into a node's cache.

use std::cell::Cell;

use ledger::{Fault, Memory, Table, Tables, Value, View, Visit};
use results::Visibility;
use results::canvass::Canvass;
use results::page::Colours;

use crate::poll::{Poll, result_of};

#[test]
fn colours_read_no_leaves_after_every_candidate_has_one() {
    let mut poll = Poll::new();
    let update = |view: &View<'_, ReadCounter<'_>>| Colours::default().update(view).unwrap();
    let reads_before = count_reads(&poll, Table::UnitChange, update);
    poll.report("p2", 900, [900, 0, 0]);
    assert_eq!(count_reads(&poll, Table::UnitChange, update), reads_before);
}

#[test]
fn canvass_reads_no_keys_of_reports_without_paper() {
    let mut poll = Poll::new();
    let read = |view: &View<'_, ReadCounter<'_>>| {
        Canvass::read(view, &result_of(view, Visibility::Everything)).unwrap();
    };
    let reads_before = count_reads(&poll, Table::Key, read);
    poll.report("p2", 900, [900, 0, 0]);
    assert_eq!(count_reads(&poll, Table::Key, read), reads_before);
}

fn count_reads(poll: &Poll, table: Table, read: impl Fn(&View<'_, ReadCounter<'_>>)) -> usize {
    let counter = ReadCounter {
        state: &poll.state,
        table,
        reads: Cell::new(0),
    };
    read(&View::new(&counter));
    counter.reads.get()
}

/// Counts the reads of single rows of one table.
struct ReadCounter<'a> {
    state: &'a Memory,
    table: Table,
    reads: Cell<usize>,
}

impl Tables for ReadCounter<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let count = usize::from(table == self.table);
        self.reads.update(|reads| reads + count);
        self.state.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.state.scan(table, prefix, visit)
    }
}

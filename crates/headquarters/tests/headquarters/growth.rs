//! Work that comes once for each precinct or volunteer does not read the rows of all the others.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use headquarters::{Command, DeskAction, DeskReply, Headquarters, Role};
use ledger::{CachedValue, Fault, Memory, Table, Tables, Value, Visit};
use receipt::Leaf;
use receipt::leaf::{Gate, Scope, StatedReason};
use tlog::Hash;

use crate::chairs::{apply_list, listed_chair};
use crate::room::{Room, session};

#[test]
fn call_chairs_reads_open_items_once() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    (0..3).for_each(|index| room.request_call(index));
    let call_chairs = |count: usize| {
        let units = (0..count).map(|index| room.unit(index).to_string());
        let units = units.clone().chain(units).collect();
        Command::Act {
            session: session(1),
            act: DeskAction::CallChairs { units },
        }
    };
    let [few, many] = [4, 10].map(call_chairs);
    let [few_rows, many_rows] = [&few, &many].map(|command| {
        let tables = ScanCounter::new(&room.state, Cache::default());
        let bytes = serde_json::to_vec(command).unwrap();
        let (answer, _) = headquarters::apply(&tables, &bytes).unwrap();
        assert!(matches!(answer, DeskReply::Done { item: Some(_) }));
        tables.rows.get()
    });
    assert_eq!(few_rows, many_rows);
    room.apply(&many);
    assert_eq!(room.view().open_items().unwrap().len(), 10);
}

#[test]
fn is_listed_person_in_reads_lists_again_only_after_a_change() {
    for chair_count in [2, 10] {
        let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
        let now = room.now;
        let mut chairs: Vec<_> = (0..chair_count)
            .map(|index| listed_chair(&room, index, "515 555 0100", None))
            .collect();
        apply_list(&mut room, now, chairs.clone());
        let leaf = Leaf::Hold(Gate {
            header: room.fixture.header("hold"),
            scope: Scope::All,
            reason: StatedReason::parse("Zoltan Quibble has asked").unwrap(),
        });
        let is_listed = |tables: &ScanCounter<'_>| {
            let answer = Headquarters::new(tables, 0).reason_names_person(&leaf);
            (answer.unwrap(), tables.rows.take())
        };
        let tables = ScanCounter::new(&room.state, Cache::default());
        let (is_found, rows) = is_listed(&tables);
        assert!(!is_found && rows >= chair_count);
        assert_eq!(is_listed(&tables), (false, 0));

        let cache = tables.cache;
        "Zoltan Quibble".clone_into(&mut chairs[0].people[0].name);
        apply_list(&mut room, now, chairs);
        let tables = ScanCounter::new(&room.state, cache);
        assert!(is_listed(&tables).0 && is_listed(&tables).0);
    }
}

type Cache = RefCell<BTreeMap<Hash, CachedValue>>;

/// A state with the cache of a node. It counts the rows of headquarters that scans visit.
struct ScanCounter<'a> {
    state: &'a Memory,
    cache: Cache,
    rows: Cell<usize>,
}

impl<'a> ScanCounter<'a> {
    const fn new(state: &'a Memory, cache: Cache) -> Self {
        let rows = Cell::new(0);
        Self { state, cache, rows }
    }
}

impl Tables for ScanCounter<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.state.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.state.scan(table, prefix, &mut |key, value| {
            self.rows
                .update(|rows| rows + usize::from(table == Table::Side));
            visit(key, value)
        })
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.cache.borrow().get(hash).cloned()
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        let parsed = CachedValue::clone(parsed);
        self.cache.borrow_mut().insert(*hash, parsed);
    }
}

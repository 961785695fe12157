//! A headquarters for tests, with its own state, a clock that tests set, and people who act.

use std::cell::Cell;
use std::collections::BTreeMap;

use caucus::{Slot, UnitId};
use headquarters::{
    ChairRequest, ChairRequestKind, Command, DeskAction, DeskReply, Headquarters, Item, ItemView,
    ListedCard, ListedPerson, PersonNumber, Queue, Refusal, Role, SecretHash, Signable, Staff,
    text_to_sign,
};
use ledger::{Fault, Memory, Outcome, RuleLevel, Table, Tables, UnixMillis, Value, Visit};
use receipt::Leaf;
use testkit::{Fixture, Person};
use tlog::{LeafHash, SignedNote, SignerKey, b64};

use crate::row_counter::{Cache, RowCounter};

const START_MS: u64 = 1_580_774_400_000;

pub(crate) struct Room {
    pub(crate) fixture: Fixture,
    pub(crate) state: Memory,
    pub(crate) now: u64,
    pub(crate) cache: Cache,
    /// How many rows of headquarters the last command has read with that cache.
    pub(crate) rows_read: usize,
}

/// The figures of a sheet, named as on a page.
pub(crate) fn figures(cells: &[(&str, u64)]) -> BTreeMap<String, String> {
    let cells = cells.iter();
    cells
        .map(|(name, count)| ((*name).to_owned(), count.to_string()))
        .collect()
}

impl Room {
    /// A room with these people. The code of each card is its number, and the cards are unproven.
    pub(crate) fn at_first_rule_level(people: &[(u32, Role)]) -> Self {
        let mut room = Self::empty();
        let people = people.iter().map(|(number, role)| {
            let hash = SecretHash::of_card(&number.to_string());
            listed_person(*number, *role, ListedCard::Code(hash))
        });
        assert_eq!(
            room.apply_staff(people.collect()),
            DeskReply::Done { item: None }
        );
        room
    }

    /// A room without people, under the rules of the first release.
    pub(crate) fn empty() -> Self {
        let fixture = Fixture::small();
        let mut room = Self {
            fixture,
            state: Memory::new(),
            now: START_MS,
            cache: Cache::default(),
            rows_read: 0,
        };
        let note = room.fixture.manifest_note.bytes().to_vec();
        let files = room.fixture.files.clone();
        let manifest = ledger::Command::manifest(UnixMillis::new(START_MS), note, files);
        let (_, changes) = ledger::apply(&room.state, &manifest).unwrap();
        room.state.absorb(changes);
        room
    }

    /// A room with these people, under the newest rules.
    pub(crate) fn at_newest_rule_level(people: &[(u32, Role)]) -> Self {
        let mut room = Self::at_first_rule_level(people);
        room.raise_rule_level();
        room
    }

    pub(crate) fn apply_staff(&mut self, people: Vec<ListedPerson>) -> DeskReply {
        self.apply_staff_at(None, people)
    }

    /// Applies a registrar's list with this time.
    pub(crate) fn apply_staff_at(
        &mut self,
        time: Option<u64>,
        people: Vec<ListedPerson>,
    ) -> DeskReply {
        let note = self.staff_note(time, people);
        self.apply(&Command::Staff { note })
    }

    /// The signed note of such a list.
    pub(crate) fn staff_note(&self, time: Option<u64>, people: Vec<ListedPerson>) -> String {
        let registrar = Person::Staff(receipt::leaf::Role::Registrar, 1);
        let staff = Staff {
            election: self.fixture.election.to_string(),
            genesis: b64::encode_hash(&self.fixture.genesis()),
            time,
            people,
        };
        signed(&staff, &self.fixture.key(&registrar))
    }

    /// Applies a command as a node does. For the ledger, the entry of the log is an empty note. The result must be the
    /// same with and without a cache.
    pub(crate) fn apply(&mut self, command: &Command) -> DeskReply {
        let entry = ledger::Command::note(UnixMillis::new(self.now), Vec::new());
        let (_, changes) = ledger::apply(&self.state, &entry).unwrap();
        self.state.absorb(changes);
        let bytes = serde_json::to_vec(command).unwrap();
        let (answer, changes) = headquarters::apply(&self.state, &bytes).unwrap();
        // Earlier levels have no index.
        if RuleLevel::TASKS_FOLLOW_LOG.is_active(&self.state).unwrap() {
            let tables = RowCounter::new(&self.state, &self.cache);
            let (cached_answer, cached_changes) = headquarters::apply(&tables, &bytes).unwrap();
            assert_eq!(cached_answer, answer);
            assert_eq!(cached_changes, changes);
            self.rows_read = tables.total();
        }
        self.state.absorb(changes);
        answer
    }

    /// How many rows the scans of a command visit.
    pub(crate) fn rows_scanned(&self, command: &Command) -> usize {
        struct Counting<'a>(&'a Memory, Cell<usize>);
        impl Tables for Counting<'_> {
            fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
                self.0.read(table, key)
            }
            fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
                self.0.scan(table, prefix, &mut |key, value| {
                    self.1.set(self.1.get() + 1);
                    visit(key, value)
                })
            }
        }
        let counting = Counting(&self.state, Cell::new(0));
        let bytes = serde_json::to_vec(command).unwrap();
        let (answer, _) = headquarters::apply(&counting, &bytes).unwrap();
        assert_eq!(answer, DeskReply::Done { item: None });
        counting.1.get()
    }

    /// A node's refusal of a command before it proposes it, if its clock shows this time.
    pub(crate) fn find_refusal(&self, clock: u64, command: &Command) -> Option<Refusal> {
        let bytes = serde_json::to_vec(command).unwrap();
        headquarters::find_refusal(&self.state, clock, &bytes).unwrap()
    }

    /// Records a report by the chair of a precinct. Returns the hash of its leaf.
    pub(crate) fn record_report(&mut self, unit_index: usize) -> String {
        let note = self
            .fixture
            .first_report_note(&self.fixture.night.reports[unit_index].clone());
        let leaf = tlog::leaf_hash(note.bytes()).to_hex();
        let entry = ledger::Command::note(UnixMillis::new(self.now), note.bytes().to_vec());
        let (_, changes) = ledger::apply(&self.state, &entry).unwrap();
        self.state.absorb(changes);
        leaf
    }

    /// Changes to the newest rules.
    pub(crate) fn raise_rule_level(&mut self) {
        let changes = ledger::raise_rule_level(&self.state, RuleLevel::NEWEST).unwrap();
        self.state.absorb(changes);
    }

    /// Records a leaf that these people have signed.
    pub(crate) fn record(&mut self, leaf: &Leaf, signers: &[Person]) -> LeafHash {
        let note = self.fixture.sign(leaf, signers).bytes().to_vec();
        let entry = ledger::Command::note(UnixMillis::new(self.now), note);
        let (outcome, changes) = ledger::apply(&self.state, &entry).unwrap();
        self.state.absorb(changes);
        let Outcome::Recorded { leaf, .. } = outcome else {
            panic!("{outcome:?}");
        };
        leaf.hash
    }

    /// Every row of headquarters, as one text.
    pub(crate) fn rows_text(&self) -> String {
        let rows = self.state.rows(Table::Side);
        let rows = rows.filter(|(key, _)| key.starts_with(b"work/"));
        let texts = rows.map(|(key, value)| {
            let key = String::from_utf8_lossy(key);
            let value = String::from_utf8_lossy(value);
            format!("{key} {value}\n")
        });
        texts.collect()
    }

    pub(crate) fn advance_seconds(&mut self, seconds: u64) {
        self.now += seconds * 1_000;
    }

    pub(crate) fn view(&self) -> Headquarters<'_, Memory> {
        Headquarters::new(&self.state, self.now)
    }

    pub(crate) fn sign_in_with(&mut self, card: u32, pin: &str, station: &str) -> DeskReply {
        let card_code = card.to_string();
        self.apply(&Command::SignIn {
            card: SecretHash::of_card(&card_code),
            pin: SecretHash::of_pin(&card_code, pin),
            session: session(card),
            station: station.to_owned(),
        })
    }

    pub(crate) fn sign_in(&mut self, card: u32) {
        let answer = self.sign_in_with(card, "1234", "desk");
        assert_eq!(answer, DeskReply::Done { item: None });
    }

    /// Carries out an act of a person, in the session of the person's card.
    pub(crate) fn act(&mut self, person: u32, act: DeskAction) -> DeskReply {
        self.apply(&Command::Act {
            session: session(person),
            act,
        })
    }

    /// Takes the next item of a queue and returns it.
    pub(crate) fn take_next(&mut self, person: u32, queue: Queue) -> Option<ItemView> {
        match self.act(person, DeskAction::Next { queue: Some(queue) }) {
            DeskReply::Done { item: None } => None,
            DeskReply::Done { item: Some(_) } => self.item_of(person),
            DeskReply::Refused(refusal) => panic!("{refusal}"),
        }
    }

    pub(crate) fn ended_items(&self) -> Vec<Item> {
        let rows = self.state.rows(Table::Side);
        let ended = rows.filter(|(key, _)| key.starts_with(b"work/ended/"));
        ended
            .map(|(_, item)| serde_json::from_slice(item).unwrap())
            .collect()
    }

    pub(crate) fn item_of(&self, person: u32) -> Option<ItemView> {
        self.view().current_item_of(PersonNumber(person)).unwrap()
    }

    pub(crate) fn unit(&self, index: usize) -> UnitId {
        self.fixture.night.reports[index].unit.clone()
    }

    pub(crate) fn request(
        &self,
        unit_index: usize,
        request_kind: ChairRequestKind,
    ) -> ChairRequest {
        ChairRequest {
            election: self.fixture.election.to_string(),
            genesis: b64::encode_hash(&self.fixture.genesis()),
            unit: self.unit(unit_index).to_string(),
            time: self.now / 1_000,
            wish: request_kind,
        }
    }

    /// Sends a request of a precinct's chair.
    pub(crate) fn send_wish(
        &mut self,
        unit_index: usize,
        request_kind: ChairRequestKind,
    ) -> DeskReply {
        let request = self.request(unit_index, request_kind);
        let chair = self
            .fixture
            .key(&Person::Unit(self.unit(unit_index), Slot::A));
        let note = signed(&request, &chair);
        self.apply(&Command::Chair { note })
    }

    /// A precinct's chair asks to be called.
    pub(crate) fn request_call(&mut self, unit_index: usize) {
        let request_kind = ChairRequestKind::Call {
            phone: format!("515 555 {unit_index:04}"),
            caller: "Ana Núñez".to_owned(),
        };
        assert!(matches!(
            self.send_wish(unit_index, request_kind),
            DeskReply::Done { item: Some(_) }
        ));
    }
}

pub(crate) fn listed_person(number: u32, role: Role, card: ListedCard) -> ListedPerson {
    ListedPerson {
        number: PersonNumber(number),
        name: format!("Person {number}"),
        role,
        card,
        signing: None,
    }
}

pub(crate) fn session(person: u32) -> SecretHash {
    SecretHash::of_session(&format!("session {person}"))
}

pub(crate) fn signed(payload: &impl Signable, key: &SignerKey) -> String {
    signed_by(payload, std::slice::from_ref(key))
}

pub(crate) fn signed_by(payload: &impl Signable, keys: &[SignerKey]) -> String {
    let text = text_to_sign(payload);
    let lines = keys.iter().map(|key| key.sign(&text));
    let note = SignedNote::assemble(&text, lines.collect()).unwrap();
    String::from_utf8(note.bytes().to_vec()).unwrap()
}

pub(crate) fn refusal_of(answer: DeskReply) -> Refusal {
    match answer {
        DeskReply::Refused(refusal) => refusal,
        DeskReply::Done { item } => panic!("done: {item:?}"),
    }
}

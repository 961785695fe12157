//! Typed access to this crate's rows, including the changes of the current command.

use std::collections::BTreeSet;
use std::marker::PhantomData;
use std::ops::ControlFlow;

use ledger::{Changes, Fault, Overlay, Row, RuleLevel, Table, Tables, View};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::queue::ItemId;
use crate::state::counts::ItemCounts;
use crate::state::item::{DisplaySettings, Holder, Item};
use crate::state::person::{AdmissionRequest, Person, PersonNumber, Session};
use crate::state::secret::SecretHash;

/// A kind of rows: the prefix of their keys and the type of their values. A module that defines the type also defines
/// the kind.
pub(crate) struct RowKind<V>(&'static str, PhantomData<V>);

impl<V> RowKind<V> {
    pub(crate) const fn new(prefix: &'static str) -> Self {
        Self(prefix, PhantomData)
    }

    pub(crate) fn full_key(self, key: &str) -> String {
        format!("{}{key}", self.0)
    }
}

impl<V: DeserializeOwned> RowKind<V> {
    /// The value that a change writes, if its row is of this kind.
    pub(super) fn value_in(self, row: &Row) -> Result<Option<V>, Fault> {
        let is_of_kind = row.key.starts_with(self.0.as_bytes());
        let bytes = row.value.as_deref().filter(|_| is_of_kind);
        bytes.map(decode).transpose()
    }
}

impl<V> Clone for RowKind<V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<V> Copy for RowKind<V> {}

pub(crate) const PEOPLE: RowKind<Person> = RowKind::new("work/person/");
/// The number of a card's owner, by the hash of the card's code.
pub(crate) const OWNERS_BY_CARD: RowKind<PersonNumber> = RowKind::new("work/card/");
/// The number of a card's owner, by the card's public key.
pub(crate) const OWNERS_BY_CARD_KEY: RowKind<PersonNumber> = RowKind::new("work/card-key/");
pub(crate) const SESSIONS: RowKind<Session> = RowKind::new("work/session/");
pub(crate) const ADMISSION_REQUESTS: RowKind<AdmissionRequest> = RowKind::new("work/door/");
pub(crate) const OPEN_ITEMS: RowKind<Item> = RowKind::new("work/open/");
pub(crate) const TAKEN_ITEM: RowKind<ItemId> = RowKind::new("work/taken/");
/// The last item that a supervisor has assigned to a person.
pub(crate) const RESERVED_ITEM: RowKind<ItemId> = RowKind::new("work/given/");
/// The item of the second person who listens to a call, by the call.
pub(crate) const LISTEN_ITEMS: RowKind<ItemId> = RowKind::new("work/listener/");
pub(crate) const ENDED_ITEMS: RowKind<Item> = RowKind::new("work/ended/");
/// The item that was made from a request or a message, by the hash of its source.
pub(crate) const ITEM_BY_REQUEST_HASH: RowKind<ItemId> = RowKind::new("work/source/");
pub(crate) const IMAGES: RowKind<KnownImage> = RowKind::new("work/image/");
/// Addresses whose earlier message became a report.
pub(crate) const KNOWN_SENDERS: RowKind<bool> = RowKind::new("work/sender/");
pub(crate) const ITEM_COUNTS: RowKind<ItemCounts> = RowKind::new("work/counts");
/// The number of commands that have changed what desks show.
pub(crate) const CHANGE_COUNT: RowKind<u64> = RowKind::new("work/changes");
pub(crate) const DELETIONS: RowKind<Deletions> = RowKind::new("work/forgotten");

const KEY_PREFIX: &str = "work/";

/// An announced image. Nodes accept only the bytes of announced images.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownImage {
    /// SHA-256 of its bytes, in base64.
    pub hash: String,
    pub bytes: u64,
    /// Whether a majority of the nodes has stored it.
    pub stored: bool,
    /// The precinct or sender whose limit it counts towards. None for images that came before there were limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Its display settings, as last saved.
    #[serde(default)]
    pub shown: DisplaySettings,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deletions {
    pub times: u64,
    /// When the last one was, in Unix milliseconds.
    pub at: u64,
}

/// The rows, including the changes of the current command.
#[derive(Debug)]
pub(crate) struct Rows<'a, T> {
    pub(crate) overlay: Overlay<'a, T>,
    /// The time of the command or, when only reading, the current time, in Unix milliseconds.
    pub(crate) now: u64,
    /// The numbers of the items that the current command has written. The index does not have them yet.
    written_items: BTreeSet<u64>,
}

impl<'a, T: Tables> Rows<'a, T> {
    pub(crate) fn new(tables: &'a T, now: u64) -> Self {
        Self {
            overlay: Overlay::new(tables),
            now,
            written_items: BTreeSet::new(),
        }
    }

    pub(crate) fn ledger(&self) -> View<'_, Overlay<'a, T>> {
        View::new(&self.overlay)
    }

    pub(crate) fn has_rule_level(&self, level: RuleLevel) -> Result<bool, Fault> {
        level.is_active(&self.overlay)
    }

    pub(crate) fn has_sign_in_limits(&self) -> Result<bool, Fault> {
        self.has_rule_level(RuleLevel::SESSION_AND_PIN_LIMITS)
    }

    pub(crate) fn into_changes(self) -> Changes {
        self.overlay.into_changes()
    }

    pub(crate) fn item_counts(&self) -> Result<ItemCounts, Fault> {
        Ok(self.get(ITEM_COUNTS, "")?.unwrap_or_default())
    }

    pub(crate) fn put_item_counts(&mut self, counts: &ItemCounts) {
        self.put(ITEM_COUNTS, "", counts);
    }

    pub(crate) fn person(&self, number: PersonNumber) -> Result<Option<Person>, Fault> {
        self.get(PEOPLE, &person_key(number))
    }

    pub(crate) fn name_of(&self, number: Option<PersonNumber>) -> Result<Option<String>, Fault> {
        let person = number.map_or(Ok(None), |number| self.person(number))?;
        Ok(person.map(|person| person.name))
    }

    pub(crate) fn put_person(&mut self, person: &Person) {
        self.put(PEOPLE, &person_key(person.number), person);
    }

    pub(crate) fn session(&self, session: &SecretHash) -> Result<Option<Session>, Fault> {
        self.get(SESSIONS, session.as_str())
    }

    pub(crate) fn put_session(&mut self, hash: &SecretHash, session: &Session) {
        self.put(SESSIONS, hash.as_str(), session);
    }

    pub(crate) fn remove_sessions_of(&mut self, person: PersonNumber) -> Result<(), Fault> {
        self.remove_sessions(|_, session| Ok(session.person == person))
    }

    pub(crate) fn remove_sessions(
        &mut self,
        is_over: impl Fn(&Self, &Session) -> Result<bool, Fault>,
    ) -> Result<(), Fault> {
        for (hash, session) in self.entries(SESSIONS)? {
            if is_over(self, &session)? {
                self.remove(SESSIONS, &hash);
            }
        }
        Ok(())
    }

    /// Whether a majority of the nodes has stored an image.
    pub(crate) fn is_image_stored(&self, image: &str) -> Result<bool, Fault> {
        Ok(self.get(IMAGES, image)?.is_some_and(|it| it.stored))
    }

    pub(crate) fn put_image(&mut self, image: &KnownImage) {
        self.put(IMAGES, &image.hash, image);
    }

    pub(crate) fn find_open_item(&self, id: ItemId) -> Result<Option<Item>, Fault> {
        self.get(OPEN_ITEMS, &item_key(id))
    }

    pub(crate) fn put_item(&mut self, item: &Item) {
        self.written_items.insert(item.id.0);
        self.put(OPEN_ITEMS, &item_key(item.id), item);
    }

    /// The item that this person works on: the one taken last, unless it has ended, was put back or has gone to
    /// somebody else.
    pub(crate) fn current_item(&self, person: PersonNumber) -> Result<Option<Item>, Fault> {
        let item = self.open_item_at(TAKEN_ITEM, &person_key(person))?;
        Ok(item.filter(|item| item.is_worked_on_by(person)))
    }

    pub(crate) fn set_holder(&mut self, item: &mut Item, to: Holder) {
        item.holder = Some(to);
        self.put_item(item);
        self.put(TAKEN_ITEM, &person_key(to.person), &item.id);
    }

    /// The item that a supervisor has assigned to this person, if it still waits.
    pub(crate) fn reserved_item(&self, person: PersonNumber) -> Result<Option<Item>, Fault> {
        let item = self.open_item_at(RESERVED_ITEM, &person_key(person))?;
        let waiting_item = item.filter(|item| item.holder.is_none());
        Ok(waiting_item.filter(|item| item.reserved_for(self.now) == Some(person)))
    }

    pub(crate) fn reserve_for(&mut self, item: &mut Item, to: Holder) {
        item.reservation = Some(to);
        self.put_item(item);
        self.put(RESERVED_ITEM, &person_key(to.person), &item.id);
    }

    /// The item of the second person who listens to a call.
    pub(crate) fn listen_item_of(&self, call: ItemId) -> Result<Option<Item>, Fault> {
        self.open_item_at(LISTEN_ITEMS, &item_key(call))
    }

    fn open_item_at(&self, kind: RowKind<ItemId>, key: &str) -> Result<Option<Item>, Fault> {
        let id = self.get(kind, key)?;
        id.map_or(Ok(None), |id| self.find_open_item(id))
    }

    pub(crate) fn put_ended_item(&mut self, item: &Item) {
        let key = item_key(item.id);
        self.remove(OPEN_ITEMS, &key);
        self.written_items.insert(item.id.0);
        self.put(ENDED_ITEMS, &key, item);
    }

    /// Adds a command's changes, and counts it unless it has only kept a session alive.
    pub(crate) fn add_changes_and_bump_version(&mut self, changes: Changes) -> Result<(), Fault> {
        let change_count = self.get(CHANGE_COUNT, "")?.unwrap_or(0);
        let sessions = SESSIONS.full_key("");
        let is_session = |row: &Row| row.key.starts_with(sessions.as_bytes());
        let is_visible_change = !changes.rows.iter().all(is_session);
        self.overlay.absorb(changes);
        if is_visible_change && self.has_rule_level(RuleLevel::TASKS_FOLLOW_LOG)? {
            self.put(CHANGE_COUNT, "", &change_count.wrapping_add(1));
        }
        Ok(())
    }

    pub(crate) fn remove_all_but(&mut self, kept_rows: &BTreeSet<String>) -> Result<(), Fault> {
        let keys = self.scan(KEY_PREFIX, |key, _| Ok(Some(key.to_owned())))?;
        for key in keys.iter().filter(|key| !kept_rows.contains(*key)) {
            self.write(key, None);
        }
        Ok(())
    }

    pub(crate) fn get<V: DeserializeOwned>(
        &self,
        kind: RowKind<V>,
        key: &str,
    ) -> Result<Option<V>, Fault> {
        let key = kind.full_key(key);
        let bytes = self.overlay.read(Table::Side, key.as_bytes())?;
        bytes.map(|bytes| decode(&bytes)).transpose()
    }

    pub(crate) fn all<V: DeserializeOwned>(&self, kind: RowKind<V>) -> Result<Vec<V>, Fault> {
        self.with_prefix(kind, "")
    }

    /// The rows of a kind whose keys begin with `prefix`.
    pub(crate) fn with_prefix<V: DeserializeOwned>(
        &self,
        kind: RowKind<V>,
        prefix: &str,
    ) -> Result<Vec<V>, Fault> {
        self.scan(&kind.full_key(prefix), |_, value| decode(value).map(Some))
    }

    pub(crate) fn entries<V: DeserializeOwned>(
        &self,
        kind: RowKind<V>,
    ) -> Result<Vec<(String, V)>, Fault> {
        self.scan(kind.0, |key, value| {
            let key = key.strip_prefix(kind.0).unwrap_or_default();
            Ok(Some((key.to_owned(), decode(value)?)))
        })
    }

    /// The items of a precinct or a photograph, or the messages with a note, in the order of their numbers. Other rows
    /// may be among them. Without an index, only the rows that have `text` in their JSON are decoded.
    pub(crate) fn rows_mentioning<V: DeserializeOwned>(
        &self,
        kind: RowKind<V>,
        text: &str,
    ) -> Result<Vec<V>, Fault> {
        if let Some(numbers) = self.read_index(|index| index.numbers_with(text))? {
            let keys = numbers.union(&self.written_items).copied().map(number_key);
            let rows = keys.filter_map(|key| self.get(kind, &key).transpose());
            return rows.collect();
        }
        let quoted = serde_json::Value::from(text).to_string();
        let escaped = quoted.trim_matches('"');
        self.scan(kind.0, |_, value| match str::from_utf8(value) {
            Ok(json) if !json.contains(escaped) => Ok(None),
            Ok(_) | Err(_) => decode(value).map(Some),
        })
    }

    fn scan<R>(
        &self,
        prefix: &str,
        read: impl Fn(&str, &[u8]) -> Result<Option<R>, Fault>,
    ) -> Result<Vec<R>, Fault> {
        let mut rows = Vec::new();
        self.overlay
            .scan(Table::Side, prefix.as_bytes(), &mut |key, value| {
                rows.extend(read(&String::from_utf8_lossy(key), value).transpose());
                ControlFlow::Continue(())
            })?;
        rows.into_iter().collect()
    }

    pub(crate) fn put<V: Serialize>(&mut self, kind: RowKind<V>, key: &str, value: &V) {
        // Serialising cannot fail: rows consist of numbers, texts and maps with texts as keys.
        let value = serde_json::to_vec(value).unwrap_or_default();
        self.write(&kind.full_key(key), Some(value));
    }

    pub(crate) fn remove<V>(&mut self, kind: RowKind<V>, key: &str) {
        self.write(&kind.full_key(key), None);
    }

    fn write(&mut self, key: &str, value: Option<Vec<u8>>) {
        let row = Row {
            table: Table::Side,
            key: key.as_bytes().to_vec(),
            value: value.map(Into::into),
        };
        self.overlay.absorb(Changes { rows: vec![row] });
    }
}

fn decode<V: DeserializeOwned>(bytes: &[u8]) -> Result<V, Fault> {
    serde_json::from_slice(bytes).map_err(|_| Fault::Corrupt {
        table: Table::Side,
        what: "a row of headquarters' work",
    })
}

fn person_key(number: PersonNumber) -> String {
    format!("{:010}", number.0)
}

pub(crate) fn item_key(id: ItemId) -> String {
    number_key(id.0)
}

pub(crate) fn number_key(number: u64) -> String {
    format!("{number:020}")
}

//! A leaf's bytes and everything that can be computed from them alone: the parsed content, the hashes, and the known
//! keys that signed them. This needs no state, so it runs once, beforehand, and on many threads;
//! [`apply_examined`](crate::apply_examined()) then needs the state alone.
//!
//! An [`ExaminedNote`] can only be made from the bytes that it describes. A signature counts as verified only if the
//! strict rule accepted it here.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{Refusal, UnitId};
use receipt::leaf::{Leaf, LeafKind};
use tlog::{Hash, KeyError, KeyId, LeafHash, NoteError, SignatureLine, SignedNote, VerifierKey};

use crate::tables::{Tables, parse_cached};

/// The result of parsing bytes as a note and verifying the signatures of known keys. The bytes may be no note.
#[derive(Debug)]
pub struct ExaminedNote {
    hash: LeafHash,
    pub(crate) content: Result<Box<ParsedNote>, UnreadableNote>,
}

/// A note of a known type, and the known keys whose signatures of it verify.
#[derive(Debug)]
pub(crate) struct ParsedNote {
    pub(crate) note: SignedNote,
    pub(crate) leaf: Arc<Leaf>,
    pub(crate) leaf_hash: LeafHash,
    pub(crate) text_hash: Hash,
    // INVARIANT: one entry for each signature line, in their order. `Some` is the text of the examined key that made
    // that line's signature.
    verified_keys: Vec<Option<Arc<str>>>,
    /// The keys that were known when it was examined.
    pub(crate) known_keys: KnownKeys,
}

/// Bytes that are not a note of any type: step 1 of the order of refusals.
#[derive(Debug)]
pub(crate) struct UnreadableNote {
    bytes: Vec<u8>,
    pub(crate) refusal: Refusal,
}

impl ExaminedNote {
    /// Reads the bytes and verifies the signatures of known keys. [`apply_examined`](crate::apply_examined())
    /// verifies the others.
    pub fn of(bytes: &[u8], known_keys: &KnownKeys) -> Self {
        Self::read(bytes, known_keys, |_, note| parse_leaf(note).map(Arc::new))
    }

    /// As [`ExaminedNote::of`] without known keys, but uses the tables' cache of parsed notes.
    pub(crate) fn from_cache<T: Tables>(tables: &T, bytes: &[u8]) -> Self {
        Self::read(bytes, &KnownKeys::none(), |hash, note| {
            parse_cached(tables, hash.as_hash(), || parse_leaf(note))
        })
    }

    fn read(
        bytes: &[u8],
        known_keys: &KnownKeys,
        parse_content: impl FnOnce(&LeafHash, &SignedNote) -> Result<Arc<Leaf>, Refusal>,
    ) -> Self {
        let hash = tlog::leaf_hash(bytes);
        let content = parse_note(bytes).and_then(|note| Ok((parse_content(&hash, &note)?, note)));
        let content = match content {
            Ok((leaf, note)) => Ok(Box::new(ParsedNote {
                leaf,
                leaf_hash: hash,
                text_hash: note.text_hash(),
                verified_keys: known_keys.verified_keys(&note),
                known_keys: known_keys.clone(),
                note,
            })),
            Err(refusal) => Err(UnreadableNote {
                bytes: bytes.to_vec(),
                refusal,
            }),
        };
        Self { hash, content }
    }

    pub const fn leaf_hash(&self) -> &LeafHash {
        &self.hash
    }

    pub fn unit(&self) -> Option<&UnitId> {
        self.content.as_ref().ok()?.leaf.unit()
    }

    pub fn bytes(&self) -> &[u8] {
        match &self.content {
            Ok(parsed) => parsed.note.bytes(),
            Err(unreadable) => &unreadable.bytes,
        }
    }
}

impl ParsedNote {
    /// The note's signature lines, each with the key that was found to have made it, as the state writes that key.
    /// `None` means that the line was not verified yet.
    pub(crate) fn lines(&self) -> impl Iterator<Item = (&SignatureLine, Option<&str>)> {
        let verified_keys = self.verified_keys.iter().map(Option::as_deref);
        self.note.signatures().iter().zip(verified_keys)
    }
}

/// Keys that are expected to sign, looked up by the key id in a signature line or by their text. Whether a key may
/// sign something is decided by the state.
///
/// [`VerifierKey::parse`] has examined every one of them here.
#[derive(Debug, Clone, Default)]
pub struct KnownKeys(Arc<Vec<KnownKey>>);

// INVARIANT: `KnownKeys` has these in ascending order of their ids.
#[derive(Debug, Clone)]
struct KnownKey {
    key: VerifierKey,
    /// The key's canonical text, as the state stores it.
    vkey: Arc<str>,
}

impl KnownKeys {
    /// No keys: every signature is verified when the note is applied.
    pub fn none() -> Self {
        Self::default()
    }

    /// Examines keys, given as texts, and leaves out invalid ones. The rules report those where they are used.
    pub fn from_vkeys<T: AsRef<str>>(vkeys: impl IntoIterator<Item = T>) -> Self {
        let vkeys: Vec<T> = vkeys.into_iter().collect();
        let vkeys: Vec<&str> = vkeys.iter().map(AsRef::as_ref).collect();
        let keys = VerifierKey::parse_all(&vkeys).into_iter().flatten();
        Self::sorted(keys.map(|key| KnownKey {
            vkey: key.to_string().into(),
            key,
        }))
    }

    /// The keys of all parts, which several threads may have examined.
    pub fn join(parts: Vec<Self>) -> Self {
        let parts = parts.into_iter();
        Self::sorted(parts.flat_map(|part| Arc::unwrap_or_clone(part.0)))
    }

    fn sorted(keys: impl Iterator<Item = KnownKey>) -> Self {
        let mut keys: Vec<KnownKey> = keys.collect();
        keys.sort_by_cached_key(|it| it.key.id());
        Self(Arc::new(keys))
    }

    /// The key with this text, if it was examined already.
    pub fn by_vkey(&self, vkey: &str) -> Option<&VerifierKey> {
        let id = KeyId::parse(vkey.split('+').nth(1)?)?;
        let known = self.with_id(id).find(|it| *it.vkey == *vkey);
        known.map(|it| &it.key)
    }

    /// The key with each text, or the reason why it may not be enrolled.
    pub(crate) fn get_or_parse_all(&self, vkeys: &[&str]) -> Vec<Result<VerifierKey, KeyError>> {
        let known_keys = vkeys.iter().map(|vkey| self.by_vkey(vkey).cloned().map(Ok));
        let known_keys: Option<Vec<_>> = known_keys.collect();
        known_keys.unwrap_or_else(|| VerifierKey::parse_all(vkeys))
    }

    fn with_id(&self, id: KeyId) -> impl Iterator<Item = &KnownKey> {
        let first = self.0.partition_point(|it| it.key.id() < id);
        let from_first = self.0.iter().skip(first);
        from_first.take_while(move |it| it.key.id() == id)
    }

    fn verified_keys(&self, note: &SignedNote) -> Vec<Option<Arc<str>>> {
        let lines = note.signatures().iter();
        lines.map(|line| self.signer(note.text(), line)).collect()
    }

    fn signer(&self, text: &str, line: &SignatureLine) -> Option<Arc<str>> {
        let mut candidates = self.with_id(line.id);
        let signer = candidates.find(|it| it.key.verifies(text, line));
        signer.map(|it| Arc::clone(&it.vkey))
    }
}

/// The first half of step 1 of the order of refusals: parses a signed note.
fn parse_note(bytes: &[u8]) -> Result<SignedNote, Refusal> {
    SignedNote::parse_within(bytes, LeafKind::limits(bytes)).map_err(|error| match error {
        NoteError::TooLarge { bytes, limit } => {
            let [bytes, limit] = [bytes, limit].map(|it| u64::try_from(it).unwrap_or(u64::MAX));
            Refusal::TooLarge { bytes, limit }
        }
        NoteError::Malformed { line, what } => Refusal::Malformed {
            line,
            what: String::from(what),
        },
    })
}

/// The second half of step 1: parses the content of a known type.
fn parse_leaf(note: &SignedNote) -> Result<Leaf, Refusal> {
    Leaf::parse(note).map_err(|malformed| Refusal::Malformed {
        line: malformed.line,
        what: malformed.what,
    })
}

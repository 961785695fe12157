//! Signed requests: a registrar's list of people, a chair's request, and a chair's question about the state of her
//! call.
//!
//! ```text
//! precinct-tally/staff/v1 LF      precinct-tally/request/v1 LF      precinct-tally/call/v1 LF
//! JSON of Staff LF                JSON of ChairRequest LF           JSON of CallQuestion LF
//! ```
//! The JSON is one line of ASCII, with other characters escaped. No leaf has any of these first lines, so a request and
//! a leaf cannot be mistaken for each other. The signature covers exactly these bytes. Texts that people sign at desks
//! have the same form ([`proof`](crate::people::proof)).

use std::collections::BTreeSet;
use std::fmt::Write as _;

use caucus::UnitId;
use ledger::{Fault, Tables};
use receipt::leaf::Role as KeyRole;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tlog::{SignedNote, VerifierKey, b64};

use crate::answer::{CommandError, Refusal};
use crate::command::ImageInfo;
use crate::state::person::{PersonNumber, Role};
use crate::state::rows::Rows;
use crate::state::secret::SecretHash;

/// A text to sign. Its JSON names its election, in `election` and `genesis`.
pub trait Signable: Serialize + DeserializeOwned {
    const FIRST_LINE: &'static str;
}

/// The election of a text: the hash of its first manifest in base64.
#[derive(Deserialize)]
struct TargetElection {
    genesis: String,
}

/// A list of people at headquarters. A person who is listed again gets the new card, and the old one is disabled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Staff {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// When it was signed, in Unix milliseconds. A list never replaces a later one. Lists of earlier releases have no
    /// time and count as older than all lists with one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<u64>,
    /// The people.
    pub people: Vec<ListedPerson>,
}

/// A person on the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListedPerson {
    /// The number on the card.
    pub number: PersonNumber,
    /// The name.
    pub name: String,
    /// What the person may do.
    pub role: Role,
    /// The card.
    #[serde(flatten)]
    pub card: ListedCard,
    /// The [`DeskKey`](crate::DeskKey) in which the card vouches for its signing key
    /// ([`signing_key`](crate::signing_key)).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signing: Option<String>,
}

/// How a list identifies a card.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub enum ListedCard {
    /// `"card"`: the hash of its code, on lists of earlier releases. To sign in, its owner sends the code to a node.
    #[serde(rename = "card")]
    Code(SecretHash),
    /// `"key"`: its public key ([`card_key`](crate::card_key)). To sign in, its owner signs with the card's key.
    #[serde(rename = "key")]
    Key(String),
}

/// A chair's request to headquarters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChairRequest {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// Her precinct.
    pub unit: String,
    /// When she asked, in Unix seconds by her clock. It distinguishes two equal requests.
    pub time: u64,
    /// The request.
    pub wish: ChairRequestKind,
}

/// What a chair requests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Wish"))]
#[serde(rename_all = "snake_case")]
pub enum ChairRequestKind {
    /// She wants to be called.
    Call {
        /// The phone number.
        phone: String,
        /// The name of the person who will answer.
        caller: String,
    },
    /// She no longer wants to be called.
    NoCall,
    /// Photographs of her sheet are to be read.
    Photo {
        /// The images, which are uploaded afterwards.
        images: Vec<ImageInfo>,
    },
    /// She wants an answer to a question, on her page or by telephone.
    #[serde(rename = "answer")]
    Question {
        /// The question.
        question: String,
    },
    /// No request: her page reports that her card was opened, and her progress.
    Progress {
        /// Whether she has practised.
        practised: bool,
        /// The number of the last message that she has read; 0 for none.
        read: u64,
    },
}

/// A chair's question about the state of her call. Only she is told that she waits for one. This is not a command and
/// changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CallQuestion {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// Her precinct.
    pub unit: String,
}

impl Signable for Staff {
    const FIRST_LINE: &'static str = "precinct-tally/staff/v1";
}

impl Signable for ChairRequest {
    const FIRST_LINE: &'static str = "precinct-tally/request/v1";
}

impl Signable for CallQuestion {
    const FIRST_LINE: &'static str = "precinct-tally/call/v1";
}

pub fn text_to_sign<S: Signable>(payload: &S) -> String {
    let json = serde_json::to_string(payload).unwrap_or_default();
    let mut text = format!("{}\n", S::FIRST_LINE);
    for character in json.chars() {
        if character.is_ascii() {
            text.push(character);
        } else {
            for code_unit in character.encode_utf16(&mut [0; 2]) {
                // Writing to a string does not fail.
                let _ = write!(text, "\\u{code_unit:04x}");
            }
        }
    }
    text.push('\n');
    text
}

pub fn parse_signed_text<S: Signable>(text: &str) -> Option<S> {
    read_json::<S, S>(text)
}

fn read_json<S: Signable, V: DeserializeOwned>(text: &str) -> Option<V> {
    let json = text.strip_prefix(S::FIRST_LINE)?.strip_prefix('\n')?;
    serde_json::from_str(json).ok()
}

impl<T: Tables> Rows<'_, T> {
    /// Reads a note that at least `min_signers` registrars have signed.
    pub(crate) fn verify_registrars<S: Signable>(
        &self,
        note: &str,
        min_signers: usize,
    ) -> Result<S, CommandError> {
        // A long list comes in many notes, and a large election has many keys. So only the signers' keys are read.
        let signed_note = SignedNote::parse(note.as_bytes()).ok();
        let mut keys = Vec::new();
        for line in signed_note.iter().flat_map(SignedNote::signatures) {
            let name = line.name.as_str();
            keys.extend(self.ledger().keys_named(KeyRole::Registrar, name)?);
        }
        let (payload, _) = self.verify_signers(note, min_signers, |_| Ok(keys))?;
        Ok(payload)
    }

    /// Reads a note that a key of the unit in it has signed.
    pub(crate) fn verify_chair<S: Signable>(
        &self,
        note: &str,
        unit: impl Fn(&S) -> &str,
    ) -> Result<S, CommandError> {
        let (payload, _) =
            self.verify_signers(note, 1, |payload| match UnitId::parse(unit(payload)) {
                Ok(unit) => self.ledger().keys_of_unit(&unit),
                Err(_) => Ok(Vec::new()),
            })?;
        Ok(payload)
    }

    /// Reads a note that at least `min_signers` people have signed with these keys, and counts these people. The keys come
    /// from the state, which contains only valid ones.
    pub(crate) fn verify_signers<S: Signable>(
        &self,
        note: &str,
        min_signers: usize,
        keys: impl FnOnce(&S) -> Result<Vec<String>, Fault>,
    ) -> Result<(S, usize), CommandError> {
        let Some((note, payload)) = parse_note::<S>(note) else {
            return Err(Refusal::malformed("this is not a request of this kind").into());
        };
        let target = read_json::<S, TargetElection>(note.text());
        if self.genesis()? != target.map(|target| target.genesis) {
            return Err(Refusal::malformed("this was signed for another election").into());
        }
        // Signers are counted by name, because a person may have several keys. Earlier releases named keys `/desk/`.
        let signers: BTreeSet<String> = keys(&payload)?
            .iter()
            .filter_map(|key| VerifierKey::parse_unchecked(key).ok())
            .filter(|key| has_signed(key, &note))
            .map(|key| key.name().as_str().replace("/desk/", "/person/"))
            .collect();
        if signers.len() < min_signers {
            return Err(Refusal::BadSignature.into());
        }
        Ok((payload, signers.len()))
    }

    /// The hash of the election's first manifest, in base64.
    pub(crate) fn genesis(&self) -> Result<Option<String>, Fault> {
        Ok(self.ledger().genesis()?.as_ref().map(b64::encode_hash))
    }
}

pub(crate) fn has_signed(key: &VerifierKey, note: &SignedNote) -> bool {
    let mut lines = note.signatures().iter();
    lines.any(|line| key.verifies(note.text(), line))
}

pub(crate) fn parse_note<S: Signable>(note: &str) -> Option<(SignedNote, S)> {
    let note = SignedNote::parse(note.as_bytes()).ok()?;
    let payload = parse_signed_text(note.text())?;
    Some((note, payload))
}

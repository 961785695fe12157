//! Proofs that people at headquarters make with keys, so that no node can act for them. They prove who owns a card, a
//! session and a browser's signing key.
//!
//! ```text
//! key      made of                                                     its public half is named in
//! card     SHA-256("tally-headquarters/card-key" NUL code) as seed     the registrars' list (Staff)
//! signing  SHA-256("tally-headquarters/signing-key" NUL code) as seed  DeskKey, and an enrolment in the ledger
//! session  32 random bytes, drawn by the browser or program            NewSession
//!
//! first line of the text       JSON in the second   signed by
//! precinct-tally/session/v1    NewSession           the card; or a security key, whose challenge is the text's SHA-256
//! precinct-tally/act/v1        SessionAct           the session
//! precinct-tally/desk-key/v1   DeskKey              the card
//! ```
//! All keys are Ed25519. Signed notes write them as `tally-headquarters/card+…` and `tally-headquarters/session+…`. A
//! signing key is named after its owner, `<election>/person/<number>`. The code is hashed as it is printed, with its
//! hyphens. `tests/headquarters/vectors.json` has examples for other languages.
//!
//! Nodes require these proofs from the rule change [`ProvenActs`](ledger::RuleLevel::PROVEN_DESK_ACTIONS) on. People whose card
//! was listed only by its hash continue without them. Any node could act for these people, so they are displayed as
//! unproven.

use caucus::ElectionId;
use receipt::VoucherCode;
use serde::{Deserialize, Serialize};
use tlog::{KeyName, SignerKey, VerifierKey, sha256};

use crate::command::{Command, DeskAction};
use crate::signed_requests::{Signable, has_signed, parse_note, parse_signed_text};
use crate::state::person::PersonNumber;
use crate::state::secret::SecretHash;

pub fn card_key(code: &VoucherCode) -> SignerKey {
    let seed = sha256(format!("tally-headquarters/card-key\0{code}").as_bytes());
    named_key("tally-headquarters/card", *seed.as_bytes())
}

/// The key with which the card's owner signs reports, reviews and publications. It is the same in every browser.
/// Anybody who has the code has the key, so nodes refuse it once a supervisor has disabled the card
/// ([`Headquarters::refuses_key`](crate::Headquarters::refuses_key)).
pub fn signing_key(code: &VoucherCode, election: &ElectionId, number: PersonNumber) -> SignerKey {
    let seed = sha256(format!("tally-headquarters/signing-key\0{code}").as_bytes());
    named_key(&format!("{election}/person/{}", number.0), *seed.as_bytes())
}

/// The key of a session, made of 32 random bytes.
pub fn session_key(seed: [u8; 32]) -> SignerKey {
    named_key("tally-headquarters/session", seed)
}

#[expect(
    clippy::expect_used,
    reason = "the names above are in the grammar of names, as an election's id is"
)]
fn named_key(name: &str, seed: [u8; 32]) -> SignerKey {
    SignerKey::from_seed(KeyName::parse(name).expect("a name"), seed)
}

/// A request to begin a session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NewSession {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// When it was signed, in Unix milliseconds by the nodes' clocks: [`Desk::time`](crate::Desk::time).
    pub time: u64,
    /// The hash of the session's token. A session that has ended never begins again.
    pub session: SecretHash,
    /// The public key that verifies the acts in it.
    pub key: String,
    /// Name of the desk or tablet.
    pub station: String,
    /// How the person signs in.
    pub with: SignInWith,
}

/// How a person signs in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SignInWith {
    /// A card and its PIN.
    Card {
        /// The card's public key.
        key: String,
        /// Hash of the PIN together with the card's code.
        pin: SecretHash,
    },
    /// A security key.
    SecurityKey {
        /// The key's owner.
        person: PersonNumber,
    },
}

/// An act in a session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SessionAct {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// The session.
    pub session: SecretHash,
    /// The act's number. Each act of a session has a higher number than those before it, except that acts in flight at
    /// the same time can overtake each other. An act that comes again gets the same answer and changes nothing.
    pub number: u64,
    /// The act.
    pub act: DeskAction,
}

/// A card's statement that a browser's signing key belongs to the card's owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DeskKey {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// The signing key's public half.
    pub vkey: String,
}

impl Command {
    /// The session and the act of a person who is signed in, as the command states them. No signature is verified.
    pub fn session_act(&self) -> Option<(SecretHash, DeskAction)> {
        if let Self::Act { session, act } = self {
            Some((session.clone(), act.clone()))
        } else if let Self::ProvenAct { note } = self {
            parse_note::<SessionAct>(note).map(|(_, payload)| (payload.session, payload.act))
        } else {
            None
        }
    }
}

impl NewSession {
    /// The session that a proven sign-in asks for. No signature is verified.
    pub fn of(command: &Command) -> Option<Self> {
        if let Command::ProvenSignIn { note } = command {
            parse_note(note).map(|(_, payload)| payload)
        } else if let Command::SecurityKeySignIn { text, .. } = command {
            parse_signed_text(text)
        } else {
            None
        }
    }
}

impl DeskKey {
    /// Whether `note` vouches for the key `vkey` and is signed by the card with the public key `card`.
    pub fn is_vouched(note: &str, genesis: &str, vkey: &str, card: &str) -> bool {
        parse_note::<Self>(note).is_some_and(|(note, payload)| {
            let card = VerifierKey::parse(card);
            payload.genesis == genesis
                && payload.vkey == vkey
                && card.is_ok_and(|card| has_signed(&card, &note))
        })
    }
}

impl Signable for NewSession {
    const FIRST_LINE: &'static str = "precinct-tally/session/v1";
}

impl Signable for SessionAct {
    const FIRST_LINE: &'static str = "precinct-tally/act/v1";
}

impl Signable for DeskKey {
    const FIRST_LINE: &'static str = "precinct-tally/desk-key/v1";
}

//! The JSON types between the nodes and the desks: what a desk displays and what it requests.

use serde::{Deserialize, Serialize};

use crate::chairs::messages::MessageView;
use crate::chairs::phone_list::ChairView;
use crate::command::DeskAction;
use crate::proposals::ProposalView;
use crate::queries::{AdmissionRequestView, DecisionView, PersonView, QueueView};
use crate::queue::{ItemId, Queue};
use crate::state::person::{PersonNumber, Role};
use crate::state::secret::SecretHash;
use crate::state::security_key::{AddedKey, KeyAssertion};
use crate::views::card_holders::CardHolders;
use crate::views::item_view::ItemView;
use crate::views::open_items::OpenItem;

/// The state that a desk displays.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Desk {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// Whether this is a rehearsal.
    pub rehearsal: bool,
    /// Whether an embargo lasts. People then need a key in force to read figures.
    #[serde(default)]
    pub embargoed: bool,
    /// The nodes' time in Unix milliseconds. None from releases that don't accept proofs.
    #[serde(default)]
    pub time: Option<u64>,
    /// Whether the nodes check proofs, so that new cards may have keys.
    #[serde(default)]
    pub proofs: bool,
    /// The signed-in person.
    pub me: Option<Me>,
    /// The queues.
    pub queues: Vec<QueueView>,
    /// For how many seconds nobody has fetched mail. None if there is no mailbox.
    pub mailbox_silent_seconds: Option<u64>,
    /// The item that the person works on.
    pub item: Option<ItemView>,
    /// The item that a supervisor has assigned to the person, who gets it next.
    #[serde(default)]
    pub given: Option<OpenItem>,
    /// Everybody at headquarters. Only for supervisors.
    pub stations: Vec<PersonView>,
    /// Desks that wait for admission. Only for supervisors.
    pub doors: Vec<AdmissionRequestView>,
    /// Signing keys that two registrars must enrol. Only for callers who have proved to be a registrar.
    pub offered: Vec<Offer>,
    /// For registrars: the card numbers in use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cards: Option<CardHolders>,
    /// The item that the request has created or taken.
    pub made: Option<ItemId>,
    /// Acts that wait for a second publisher. Only for publishers.
    #[serde(default)]
    pub proposals: Vec<ProposalView>,
    /// For reviewers and supervisors: the names of the precincts whose first report came after the certification and
    /// waits for a decision, by their ids.
    #[serde(default)]
    pub uncounted: std::collections::BTreeMap<String, String>,
    /// For the same people: the names of the precincts that have a dispute without an answer.
    #[serde(default)]
    pub disputed: std::collections::BTreeMap<String, String>,
    /// For the same people: the names of the precincts with a recanvass or recount that was not adopted, and is open.
    #[serde(default)]
    pub recounted: std::collections::BTreeMap<String, String>,
    /// For the same people: the names of the precincts in which a report has replaced the figures of a call without a
    /// code by others.
    #[serde(default)]
    pub replaced_calls: std::collections::BTreeMap<String, String>,
    /// For signed-in people: a text that changes whenever the log or headquarters' work does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// When all personal data was deleted, if it was.
    #[serde(default)]
    pub forgotten: Option<NodeDeletion>,
    /// Why it cannot be deleted yet, as a sentence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub still_open: Option<String>,
}

/// The chairs, for people at headquarters who may have to call them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Chairs"))]
pub struct ChairsOverview {
    /// Every precinct with its chair.
    pub chairs: Vec<ChairView>,
    /// Messages to many chairs, the newest first.
    pub messages: Vec<MessageView>,
}

/// The deletion of all personal data, as carried out by one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Forgotten"))]
pub struct NodeDeletion {
    /// The node's id in the manifest.
    pub node: String,
    /// How many deletions there were.
    pub times: u64,
    /// When the last one was, in Unix milliseconds.
    pub at: u64,
    /// Whether the data is also gone from all files in the node's data directory.
    pub is_off_disk: bool,
}

/// A signing key that two registrars must enrol.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Offer {
    /// The number on the card.
    pub number: PersonNumber,
    /// The owner's name.
    pub name: String,
    /// The owner's role.
    pub role: Role,
    /// The key's public half.
    pub vkey: String,
    /// The supervisor's decision to admit the person. None for people on a registrar's list.
    #[serde(default)]
    pub admission: Option<DecisionView>,
    /// The public key of the person's card. None for unproven cards and for people without a card.
    #[serde(default)]
    pub card: Option<String>,
    /// The [`DeskKey`](crate::DeskKey) in which the card vouches for the key.
    #[serde(default)]
    pub vouched: Option<String>,
}

/// The signed-in person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Me {
    /// The number on the card.
    pub number: PersonNumber,
    /// The name.
    pub name: String,
    /// The person's role.
    pub role: Role,
    /// The queue to which a supervisor has assigned the person.
    pub queue: Option<Queue>,
    /// The supervisor's decision to do so. None once the person has taken an item.
    #[serde(default)]
    pub sent: Option<DecisionView>,
    /// Name of the desk or tablet.
    pub station: String,
    /// How many items the person has ended.
    pub ended: u32,
    /// Whether acts in this session are signed with its key.
    #[serde(default)]
    pub proven: bool,
    /// The signing keys that the person's browsers have made.
    pub keys: Vec<OfferedKey>,
    /// Whether the person has a card to sign in with.
    #[serde(default)]
    pub has_card: bool,
    /// The security keys that the person has added.
    #[serde(default)]
    pub security_keys: Vec<SecurityKeyView>,
}

/// A security key, with what its owner needs to recognise it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SecurityKey"))]
pub struct SecurityKeyView {
    /// The credential id of the key, in base64.
    pub id: String,
    /// The host name at which it works.
    #[serde(default)]
    pub site: String,
    /// When it was added, in Unix milliseconds.
    pub added: Option<u64>,
    /// Name of the desk at which it was added.
    pub station: Option<String>,
}

/// A signing key that was made in a browser.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OfferedKey {
    /// Its public half.
    pub vkey: String,
    /// Whether two registrars have enrolled it.
    pub in_force: bool,
    /// Whether the person's card vouches for it.
    #[serde(default)]
    pub vouched: bool,
}

/// Requests of desks. Cards, PINs and sessions are secrets; the log only contains their hashes.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[expect(
    missing_debug_implementations,
    reason = "it holds secrets, which are not to be printed"
)]
pub enum DeskRequest {
    /// A person signs in with a card.
    SignIn {
        /// The code on the card.
        card: String,
        /// At least four digits. The first sign-in with a card sets the PIN.
        pin: String,
        /// At least 22 random characters, generated by the browser.
        session: String,
        /// Name of the desk or tablet.
        station: String,
    },
    /// A desk without a card asks a supervisor for admission.
    Knock {
        /// At least 22 random characters, generated by the browser.
        session: String,
        /// Name of the desk or tablet.
        station: String,
        /// Name of the person at the desk.
        name: String,
        /// Three to eight digits, which the desk's screen displays.
        code: String,
        /// The public key of the session, which verifies the acts in it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<String>,
    },
    /// Before signing in with a card, asks for its owner and whether its PIN is set.
    Card {
        /// Its public key.
        key: String,
        /// The hash of its code, which identifies a card without a key.
        card: SecretHash,
    },
    /// Looks up the code that a caller reads out.
    FindCode {
        /// The part of the code that was typed so far.
        code: String,
        /// The precinct, if it is known.
        #[serde(default)]
        unit: Option<String>,
    },
    /// Asks for a challenge for a security key.
    Challenge {
        /// The number on the card of the key's owner. None when adding a key.
        number: Option<PersonNumber>,
    },
    /// Adds a security key.
    AddKey(AddedKey),
    /// Signs in with a security key.
    Touch {
        /// The number on the card.
        number: PersonNumber,
        /// The key's signature.
        touch: KeyAssertion,
        /// At least 22 random characters, generated by the browser.
        session: String,
        /// Name of the desk or tablet.
        station: String,
    },
    /// A registrar's list of people.
    Staff {
        /// The signed note.
        note: String,
    },
    /// A registrar's saved list, after a recovery. Cards whose keys the log has revoked stay out of use too.
    RestoreStaff {
        /// The signed note.
        note: String,
        /// The numbers of its cards that stay out of use.
        lost: Vec<PersonNumber>,
    },
    /// Two registrars have all personal data deleted.
    Forget {
        /// The signed note.
        note: String,
    },
    /// A copy of a sheet is released to the public or withdrawn.
    Scan {
        /// The signed note.
        note: String,
    },
    /// A part of the chairs' phone list.
    Chairs {
        /// The signed note.
        note: String,
    },
    /// A chair's request.
    Chair {
        /// The signed note.
        note: String,
    },
    /// A person signs in with a card whose code stays in the browser.
    ProvenSignIn {
        /// A [`NewSession`](crate::NewSession), signed with the card's key.
        note: String,
        /// The hash of the card's code, which identifies a card without a key.
        card: SecretHash,
    },
    /// A person signs in with a security key.
    ProvenTouch {
        /// The text of a [`NewSession`](crate::NewSession), whose SHA-256 was the challenge.
        text: String,
        /// The security key's signature.
        touch: KeyAssertion,
    },
    /// An act in a session that began with a proof.
    ProvenAct {
        /// A [`SessionAct`](crate::SessionAct), signed with the session's key.
        note: String,
    },
    /// An act in a session that began without a proof.
    Act(DeskAction),
}

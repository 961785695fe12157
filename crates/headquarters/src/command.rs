//! Commands for headquarters. Each command is one entry of the log.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use tlog::{b64, sha256};

use crate::queue::{ItemId, Queue};
use crate::state::item::{DisplaySettings, Ending};
use crate::state::person::{PersonNumber, Role};
use crate::state::secret::SecretHash;
use crate::state::security_key::KeyAssertion;

/// A command, with the identity of its author.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// A registrar lists the people who work here: a signed [`Staff`](crate::Staff).
    Staff { note: String },
    /// A saved [`Staff`](crate::Staff) is sent again after a recovery.
    RestoreStaff {
        note: String,
        /// The numbers of its cards that stay out of use.
        lost: Vec<PersonNumber>,
    },
    /// A person signs in with a card. The first sign-in sets the card's PIN.
    SignIn {
        card: SecretHash,
        /// Hash of the PIN together with the card's code.
        pin: SecretHash,
        session: SecretHash,
        /// Name of the desk or tablet, as its users call it.
        station: String,
    },
    /// A person signs in with a card and proves possession of its key.
    ProvenSignIn {
        /// A [`NewSession`](crate::NewSession), signed with the card's key.
        note: String,
    },
    /// A person signs in with a security key, which has signed the SHA-256 of `text`.
    #[serde(rename = "proven_touch")]
    SecurityKeySignIn {
        /// The text of a [`NewSession`](crate::NewSession).
        text: String,
        touch: KeyAssertion,
    },
    /// A person signs in with a security key that one node has checked. This is enough for people whose card is
    /// unproven.
    #[serde(rename = "vouched")]
    VouchedSignIn {
        person: PersonNumber,
        session: SecretHash,
        station: String,
    },
    /// A desk without a card asks a supervisor for admission.
    #[serde(rename = "knock")]
    AskAdmission {
        /// The session that begins on admission.
        session: SecretHash,
        station: String,
        name: String,
        /// The code that the person tells the supervisor.
        code: String,
        /// The public key of the session, which verifies the acts in it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<String>,
        /// Hash of the caller's address. It limits how many waiting places one address can take.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        source: Option<SecretHash>,
    },
    /// Two registrars have all personal data deleted: a signed [`Forget`](crate::Forget).
    Forget { note: String },
    /// A copy of a sheet is released to the public or withdrawn: a signed [`ScanRelease`](crate::ScanRelease).
    Scan { note: String },
    /// A registrar lists the chairs' phone numbers: a signed [`ChairList`](crate::ChairList).
    Chairs { note: String },
    /// A request from a chair: a signed [`ChairRequest`](crate::ChairRequest).
    Chair { note: String },
    /// A majority of the nodes has an image on disk.
    #[serde(rename = "stored")]
    ImageStored {
        /// Its SHA-256, in base64.
        image: String,
    },
    /// An act in a session that began with a proof.
    ProvenAct {
        /// A [`SessionAct`](crate::SessionAct), signed with the session's key.
        note: String,
    },
    /// An act in a session that began without a proof.
    Act {
        session: SecretHash,
        act: DeskAction,
    },
}

/// What a signed-in person can do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Act"))]
#[serde(rename_all = "snake_case")]
pub enum DeskAction {
    /// Keeps the session alive.
    Stay,
    /// Signs out. The person's item goes back to its queue.
    SignOut,
    /// Offers a signing key that was made in this browser. Two registrars must enrol it.
    OfferKey {
        /// Its public half.
        vkey: String,
        /// A [`DeskKey`](crate::DeskKey) in which the person's card vouches for the key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        card: Option<String>,
    },
    /// Adds a security key for signing in.
    AddSecurityKey {
        /// The credential, as stored by the node that checked it.
        credential: String,
    },
    /// A person whom a supervisor has admitted without a card gets a card that the browser has generated, to sign in
    /// again after a pause.
    TakeCard {
        /// Its public key ([`card_key`](crate::card_key)).
        key: String,
        /// Hash of the PIN together with the card's code.
        pin: SecretHash,
    },
    /// Removes one security key, for example a lost one.
    RemoveSecurityKey {
        /// The credential id of the key, in base64.
        id: String,
    },
    /// Takes the next item of a queue. Without a queue, it is the person's own queue.
    Next {
        /// The queue.
        queue: Option<Queue>,
    },
    /// Starts the review of a unit that the ledger has put under review, unless somebody else reviews it already.
    Review {
        /// The unit.
        unit: String,
    },
    /// Adds a call that came by telephone.
    PutIn(NewCall),
    /// Creates an item for the call on this person's telephone now.
    TakeCall,
    /// Records the code that a caller has read out, which proves her precinct. The author has checked it.
    Identify {
        /// The call.
        item: ItemId,
        /// The precinct.
        unit: String,
        /// All 18 symbols of the code.
        code: String,
    },
    /// Records the caller's name and number.
    Reach {
        /// The call.
        item: ItemId,
        /// Name and number.
        contact: Contact,
    },
    /// Adds a note for the next person who works on the item.
    AddNote {
        /// The item.
        item: ItemId,
        /// The note.
        text: String,
    },
    /// Adds a message from the mailbox.
    Mail(Mail),
    /// Saves what was typed so far.
    Keep {
        /// The item.
        item: ItemId,
        /// The cells as they were typed.
        cells: BTreeMap<String, String>,
    },
    /// Sets the precinct of an item.
    Place {
        /// The item.
        item: ItemId,
        /// The precinct.
        unit: String,
    },
    /// Reports that a photograph shows another sheet. That sheet becomes an item of its own.
    AnotherSheet {
        /// The photograph.
        item: ItemId,
    },
    /// Changes how an image is displayed to everybody from now on.
    Adjust {
        /// The item of the image.
        item: ItemId,
        /// Index of the image in the item, from 0.
        image: usize,
        /// The new display settings.
        #[serde(flatten)]
        shown: DisplaySettings,
    },
    /// Submits the figures of the whole sheet.
    Read {
        /// The item.
        item: ItemId,
        /// Every figure by its name. Two readings agree if these are equal.
        figures: BTreeMap<String, String>,
        /// The report with these figures, signed by the reader. A second reader adds a signature.
        note: Option<String>,
    },
    /// Asks for a second person who listens while the figures are read back.
    Listen {
        /// The call.
        item: ItemId,
    },
    /// Adds calls to chairs to the queue, except for chairs who already wait for a call.
    CallChairs {
        /// Their precincts.
        units: Vec<String>,
    },
    /// Sends a message to chairs. Supervisors can write to many; a person who works on a chair's question can write to
    /// her.
    TellChairs {
        /// A [`ChairMessage`](crate::ChairMessage), signed with the key with which its author signs reports.
        note: String,
    },
    /// Asks the chair about an item.
    Ask {
        /// The item.
        item: ItemId,
        /// The question.
        question: String,
        /// The names of the illegible figures.
        #[serde(default)]
        cells: Vec<String>,
        /// Whether the author releases the item until the answer comes.
        #[serde(default)]
        waits: bool,
    },
    /// Records the chair's answer.
    Answer {
        /// The call.
        item: ItemId,
        /// The item that waits for the answer.
        about: ItemId,
        /// The figures that she was asked for.
        figures: BTreeMap<String, String>,
        /// Anything else that she said.
        said: String,
    },
    /// Submits a signed review that needs a second reviewer.
    Countersign {
        /// The item.
        item: ItemId,
        /// The note with the first signature.
        note: String,
    },
    /// Disagrees with another reviewer's decision. The item must then be decided again.
    Disagree {
        /// The item.
        item: ItemId,
        /// The reason.
        why: String,
    },
    /// Puts the item off. It keeps its place in the queue.
    Later {
        /// The item.
        item: ItemId,
        /// After how many minutes it can be taken again.
        minutes: u32,
    },
    /// Hands the item to a supervisor.
    HandOver {
        /// The item.
        item: ItemId,
        /// The reason.
        why: String,
    },
    /// Ends the item.
    End {
        /// The item.
        item: ItemId,
        /// The outcome.
        ending: Ending,
    },
    /// Reopens an item that this person ended by mistake, unless it led to a leaf. Also takes back an item that this
    /// person has left for others.
    Reopen {
        /// The item.
        item: ItemId,
    },
    /// A publisher has signed an act that needs a second publisher's signature.
    Propose {
        /// The note with the first signature.
        note: String,
    },
    /// A publisher drops an act that waits for a second signature.
    DropProposal {
        /// The id of the proposal.
        id: String,
    },
    /// A supervisor admits a desk without a card.
    Admit {
        /// The code on its screen.
        code: String,
        /// The person's role.
        role: Role,
        /// The session's public key, as the supervisor's page displayed it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<String>,
    },
    /// A supervisor moves people to a queue.
    Assign {
        /// The people.
        people: Vec<PersonNumber>,
        /// The new queue.
        queue: Queue,
    },
    /// A supervisor takes a waiting item, even if it was handed over or assigned to somebody.
    Open {
        /// The item.
        item: ItemId,
    },
    /// A supervisor assigns a waiting item to a person, who gets it next.
    Give {
        /// The item.
        item: ItemId,
        /// The person.
        person: PersonNumber,
    },
    /// Adds a comment on a precinct for everybody at headquarters.
    Comment {
        /// The precinct.
        unit: String,
        /// The comment.
        text: String,
    },
    /// A supervisor unlocks a card that was locked after wrong PINs.
    Unlock {
        /// The card's owner.
        person: PersonNumber,
    },
    /// A supervisor disables a card. All its sessions end.
    Dismiss {
        /// The card's owner.
        person: PersonNumber,
    },
}

/// The caller's name and number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Contact {
    /// The number.
    pub phone: String,
    /// The name.
    pub caller: String,
}

/// A call that an operator puts into the queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NewCall {
    /// The number to call back.
    pub phone: String,
    /// The caller's name.
    pub caller: String,
    /// The precinct, if the call is about one.
    pub unit: Option<String>,
    /// One of the codes from the precinct's sealed card. It puts the call among those of chairs, apart from prank
    /// calls.
    pub voucher: Option<String>,
}

/// A parsed message from the mailbox.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Mail {
    /// SHA-256 of the whole message. A message that is fetched twice becomes one item.
    pub hash: String,
    /// The sender, as given in the message.
    pub sender: String,
    /// The subject, as given in the message.
    pub subject: String,
    /// The precinct that it is probably from.
    pub unit: Option<String>,
    /// The body text.
    #[serde(default)]
    pub text: String,
    /// Its images.
    pub images: Vec<ImageInfo>,
    /// What the message contained that is not displayed, and why: one sentence each.
    pub remarks: Vec<String>,
}

/// An image of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "ScanCopy"))]
pub struct ImageInfo {
    /// SHA-256 of its bytes, in base64.
    pub hash: String,
    /// Its media type.
    pub media_type: String,
    /// Size in bytes.
    pub bytes: u64,
}

impl ImageInfo {
    pub fn of(media_type: &str, bytes: &[u8]) -> Self {
        Self {
            hash: b64::encode_hash(&sha256(bytes)),
            media_type: media_type.to_owned(),
            bytes: u64::try_from(bytes.len()).unwrap_or(u64::MAX),
        }
    }
}

//! The people who work at headquarters: a card for each, and the lists with which a registrar makes the
//! cards valid.

use cluster_client::random::Random;
use headquarters::{
    DeskKey, DeskRequest, ListedCard, ListedPerson, PersonNumber, Role, SecretHash, Staff,
    card_key, signing_key,
};
use receipt::leaf::{Enrol, KeyPurpose, StatedReason};
use receipt::{Election, Header, Leaf, VoucherCode};
use tlog::{NoteError, SignerKey, VerifierKey, b64};

use super::{sign_as_lists, sign_note};

/// A person's card. Its code is a secret until the person has signed in with it and chosen a PIN.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Card {
    pub number: PersonNumber,
    pub name: String,
    pub role: Role,
    /// The code that is typed or scanned.
    pub code: VoucherCode,
}

impl Card {
    pub fn new(number: u32, name: String, role: Role, random: &mut impl Random) -> Self {
        Self {
            number: PersonNumber(number),
            name,
            role,
            code: VoucherCode::from_bytes(random.array()),
        }
    }

    /// The key with which the person signs; `None` for programs, which sign nothing.
    pub fn signing_key(&self, election: &Election) -> Option<SignerKey> {
        match self.role {
            Role::Mailbox => None,
            Role::Operator | Role::Reviewer | Role::Supervisor | Role::Publisher => {
                Some(signing_key(&self.code, election.id(), self.number))
            }
        }
    }

    fn entry(&self, card: ListedCard) -> ListedPerson {
        ListedPerson {
            number: self.number,
            name: self.name.clone(),
            role: self.role,
            card,
            signing: None,
        }
    }

    /// The card's entry, with its keys. The card's own key signs the one that signs for the person.
    fn entry_with_keys(&self, election: &Election) -> Result<ListedPerson, NoteError> {
        let own_key = card_key(&self.code);
        let certify_key = |key: SignerKey| {
            let desk_key = DeskKey {
                election: election.id().to_string(),
                genesis: b64::encode_hash(election.genesis()),
                vkey: key.verifier().to_string(),
            };
            sign_note(&desk_key, &own_key)
        };
        let signing_key = self.signing_key(election).map(certify_key).transpose()?;
        Ok(ListedPerson {
            signing: signing_key,
            ..self.entry(ListedCard::Key(own_key.verifier().to_string()))
        })
    }
}

/// The lists that make these cards valid, signed by a registrar, as many as are needed. The cards'
/// holders sign in with the code, and nodes of all releases accept such lists. Without cards, the list is
/// empty and proves that a registrar asks.
pub fn lists_with_codes(
    election: &Election,
    cards: &[Card],
    registrar: &SignerKey,
) -> Result<Vec<DeskRequest>, NoteError> {
    let entries = cards.iter().map(|card| {
        let hash = SecretHash::of_card(&card.code.to_string());
        card.entry(ListedCard::Code(hash))
    });
    signed_lists(election, entries.collect(), None, registrar)
}

/// The same for cards that their holders prove without sending the code. `time` is the nodes' time in
/// Unix milliseconds ([`Desk::time`](headquarters::Desk::time)). The nodes accept such lists if
/// [`Desk::proofs`](headquarters::Desk::proofs) says so.
pub fn lists_with_keys(
    election: &Election,
    cards: &[Card],
    time: u64,
    registrar: &SignerKey,
) -> Result<Vec<DeskRequest>, NoteError> {
    let entries = cards.iter().map(|card| card.entry_with_keys(election));
    let entries = entries.collect::<Result<_, _>>()?;
    signed_lists(election, entries, Some(time), registrar)
}

/// The act with which two registrars admit the signing key of a person with this role.
#[expect(clippy::expect_used, reason = "the reason is one printable line")]
pub fn enrolment_leaf(header: Header, role: Role, key: VerifierKey) -> Leaf {
    let reason = StatedReason::parse("has a card of headquarters for this night");
    Leaf::Enrol(Enrol {
        header,
        purpose: KeyPurpose::Role(role.signs_as()),
        key,
        replaces: None,
        reason: reason.expect("a reason"),
    })
}

fn signed_lists(
    election: &Election,
    people: Vec<ListedPerson>,
    time: Option<u64>,
    registrar: &SignerKey,
) -> Result<Vec<DeskRequest>, NoteError> {
    let make_list = |people| Staff {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        time,
        people,
    };
    let notes = sign_as_lists(people, make_list, registrar)?.into_iter();
    Ok(notes.map(|note| DeskRequest::Staff { note }).collect())
}

//! Headquarters in a simulation: an operator types the figures of a chair on the telephone. Every keystroke is a log
//! entry that changes the state and adds no leaf.

use std::collections::BTreeMap;
use std::time::Duration;

use caucus::Slot;
use headquarters::{
    ChairRequest, ChairRequestKind, Command, DeskAction, DeskReply, ItemId, ListedCard,
    ListedPerson, PersonNumber, Queue, Role, SecretHash, Signable, Staff, text_to_sign,
};
use testkit::{Person, Random};
use tlog::{SignedNote, SignerKey, b64};
use tokio::time::sleep;

use crate::chairs::SharedClientState;
use crate::wire::{self, Request};

/// The longest pause between two keystrokes, in milliseconds.
const PAUSE_MS: u64 = 60;

/// The secret of the operator's card and browser.
const SECRET: &str = "desk";

/// Works until the run is over.
pub async fn run_operator(clients: SharedClientState) -> Result<(), Box<dyn std::error::Error>> {
    let mut generator = Random::new(clients.seed * 43);
    while !clients.is_over()
        && !clients
            .observed
            .lock()
            .unwrap()
            .receipted_notes
            .contains(&0)
    {
        sleep(Duration::from_millis(10)).await;
    }
    let mut item = None;
    let mut is_signed_in = false;
    while !clients.is_over() {
        sleep(Duration::from_millis(generator.below(PAUSE_MS))).await;
        let Some(assignment) = item else {
            // Answers may be lost, so each of these commands is repeated until it is answered. It may take effect
            // twice.
            if !is_signed_in {
                is_signed_in = enrol_and_sign_in(&clients).await;
            } else if ask(&clients, &call_request(&clients)).await.is_some() {
                item = take_next_call(&clients).await;
            }
            continue;
        };
        let count = generator.below(400).to_string();
        let cells = BTreeMap::from([("attendees".to_owned(), count)]);
        match ask(
            &clients,
            &act(DeskAction::Keep {
                item: assignment,
                cells,
            }),
        )
        .await
        {
            Some(DeskReply::Done { .. }) => clients.observed.lock().unwrap().keystrokes += 1,
            Some(DeskReply::Refused(_)) => item = None,
            None => {}
        }
    }
    Ok(())
}

/// Lists the only person at headquarters and signs her in. Returns whether both commands were answered.
async fn enrol_and_sign_in(clients: &SharedClientState) -> bool {
    let fixture = &clients.stage.fixture;
    let staff = Staff {
        election: fixture.election.to_string(),
        genesis: b64::encode_hash(&fixture.genesis()),
        time: None,
        people: vec![ListedPerson {
            number: PersonNumber(1),
            name: "Ana".to_owned(),
            role: Role::Operator,
            card: ListedCard::Code(SecretHash::of_card(SECRET)),
            signing: None,
        }],
    };
    let registrar = fixture.key(&Person::Staff(receipt::leaf::Role::Registrar, 1));
    let note = signed(&staff, &registrar);
    let sign_in = Command::SignIn {
        card: SecretHash::of_card(SECRET),
        pin: SecretHash::of_pin(SECRET, "1234"),
        session: SecretHash::of_session(SECRET),
        station: "desk".to_owned(),
    };
    ask(clients, &Command::Staff { note }).await.is_some() && ask(clients, &sign_in).await.is_some()
}

/// A request for a call from the chair of the first precinct.
fn call_request(clients: &SharedClientState) -> Command {
    let fixture = &clients.stage.fixture;
    let unit = &fixture.night.reports[0].unit;
    let request = ChairRequest {
        election: fixture.election.to_string(),
        genesis: b64::encode_hash(&fixture.genesis()),
        unit: unit.to_string(),
        time: clients.hosts[0].clock_ms() / 1_000,
        wish: ChairRequestKind::Call {
            phone: "515 555 0100".to_owned(),
            caller: "the chair".to_owned(),
        },
    };
    let chair = fixture.key(&Person::Unit(unit.clone(), Slot::A));
    let note = signed(&request, &chair);
    Command::Chair { note }
}

async fn take_next_call(clients: &SharedClientState) -> Option<ItemId> {
    let queue = Some(Queue::Calls);
    match ask(clients, &act(DeskAction::Next { queue })).await? {
        DeskReply::Done { item } => item,
        DeskReply::Refused(_) => None,
    }
}

fn act(act: DeskAction) -> Command {
    let session = SecretHash::of_session(SECRET);
    Command::Act { session, act }
}

/// Sends a command to one node after the other. Only the leader has an answer.
async fn ask(clients: &SharedClientState, command: &Command) -> Option<DeskReply> {
    let request = Request {
        desk_command: serde_json::to_vec(command).unwrap(),
        ..Request::default()
    };
    for node in clients.stage.ordinals() {
        let answer = wire::ask(node, &request, Duration::from_millis(400)).await;
        let answer = answer.ok().map(|answer| answer.desk_reply);
        if let Some(reply) = answer.filter(|reply| !reply.is_empty()) {
            return Some(serde_json::from_slice(&reply).unwrap());
        }
    }
    None
}

fn signed<S: Signable>(content: &S, key: &SignerKey) -> String {
    let text = text_to_sign(content);
    let line = key.sign(&text);
    let note = SignedNote::assemble(&text, vec![line]).unwrap();
    String::from_utf8(note.bytes().to_vec()).unwrap()
}

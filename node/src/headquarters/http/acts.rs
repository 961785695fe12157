//! Actions at the desks of headquarters. They all use one address.

use std::sync::Arc;
use std::time::Instant;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{Extensions, HeaderMap, StatusCode};
use headquarters::{
    AddedKey, CodeLookup, Command, DeskAction, DeskReply, DeskRequest, KeyAssertion, KeyStatus,
    NewSession, Person, PersonNumber, Refusal, SecretHash, SecurityKey, parse_signed_text,
};
use receipt::VoucherCode;
use serde::Serialize;

use super::desk::{CallerKind, desk_response};
use super::refusal::refusal_response;
use super::{access_log, desk_user, sign_in};
use crate::Core;
use crate::consensus::read_barrier;
use crate::front::claim::session_hash;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::front::{Caller, networks};
use crate::headquarters::work;
use crate::telemetry::{DeskAccess, Lane};

/// The minimum length of a session: 128 random bits in base64.
const MIN_SESSION_CHARS: usize = 22;

const MIN_PIN_DIGITS: usize = 4;

/// The challenge for a security key, and the keys that a person has added. All are in base64.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct KeyChallenge {
    challenge: String,
    credentials: Vec<String>,
}

/// `POST /v1/headquarters/acts`
pub(crate) async fn act(
    State(core): State<Arc<Core>>,
    extensions: Extensions,
    headers: HeaderMap,
    body: Bytes,
) -> Reply {
    let request: DeskRequest = serde_json::from_slice(&body)
        .map_err(|error| Problem::invalid(format!("the request must be JSON: {error}")))?;
    if !is_signed(&request) {
        networks::check(&core.config.desks, &extensions)?;
    }
    if let DeskRequest::Card { key, card } = request {
        return Ok(match sign_in::look_up_card(&core, key, card).await? {
            Some(card) => response::json(&card),
            None => refusal_response(&Refusal::UnknownCard),
        });
    }
    if let DeskRequest::FindCode { code, unit } = request {
        return find_code(&core, &headers, code, unit).await;
    }
    if let DeskRequest::SignIn { card, pin, .. } = &request
        && sign_in::is_trivial_first_pin(&core, card, pin).await?
    {
        return Ok(refusal_response(&Refusal::TrivialPin));
    }
    if let DeskRequest::Challenge { number } = request {
        return new_challenge(&core, number).await;
    }
    if let DeskRequest::Scan { note } = &request
        && has_retired_card(&core, note).await?
    {
        let what = "a card that signed this is out of use; sign again with another".to_owned();
        return Ok(refusal_response(&Refusal::Malformed { what }));
    }
    // Registrars see the keys that wait for them, because their signature is checked together with the request.
    let caller_kind = if matches!(request, DeskRequest::Staff { .. }) {
        CallerKind::Registrar
    } else {
        CallerKind::Volunteer
    };
    let mut command = to_command(&core, request, &headers).await?;
    let session = session_of(&command, &headers);
    let caller = Caller::from_extensions(&extensions);
    if let Command::AskAdmission { source, .. } = &mut command {
        // The state limits how many waiting desks one source can have.
        *source = Some(SecretHash::of_source_address(&caller.source.to_string()));
    }
    match execute(&core, command).await? {
        DeskReply::Done { item } => {
            if caller.lane == Lane::Desk {
                core.admission.record_authenticity(&caller, true);
            }
            desk_response(&core, session, caller_kind, item).await
        }
        DeskReply::Refused(refusal) => {
            if refusal == Refusal::BadSignature {
                core.admission.record_authenticity(&caller, false);
            }
            Ok(refusal_response(&refusal))
        }
    }
}

/// Brings a command to its answer, and logs who got access. A person whose key was revoked can only leave, or offer
/// another key. One registrar can make a card, so a card must be admitted before it removes a waiting emergency stop.
async fn execute(core: &Arc<Core>, command: Command) -> Result<DeskReply, Problem> {
    let mut author = None;
    if let Some((session, act)) = command.session_act()
        && let Some((person, key_status)) = desk_user::person_and_key_status(core, session).await?
    {
        let needs_valid_key = !matches!(
            act,
            DeskAction::Stay | DeskAction::SignOut | DeskAction::OfferKey { .. }
        );
        if needs_valid_key && key_status == KeyStatus::Revoked {
            return Ok(DeskReply::Refused(Refusal::Dismissed));
        }
        if matches!(act, DeskAction::DropProposal { .. }) && key_status != KeyStatus::InForce {
            return Ok(DeskReply::Refused(Refusal::NotYours));
        }
        author = Some(person.number);
    }
    let answer = work::submit(core, &command).await?;
    if matches!(answer, DeskReply::Done { .. }) {
        // The leader has recorded the action. This waits until this node has applied it as well, so that the answer
        // shows it.
        let _ = read_barrier::wait(core).await;
    }
    access_log::log_command(core, command, &answer, author).await;
    Ok(answer)
}

/// Looks up the code that a chair reads out on the telephone.
async fn find_code(
    core: &Arc<Core>,
    headers: &HeaderMap,
    code: String,
    unit: Option<String>,
) -> Reply {
    let person = desk_user::signed_in_person(core, headers).await?;
    person.ok_or(Refusal::SignedOut)?;
    let found = work::read(core, move |hq| hq.find_code(&code, unit.as_deref()));
    Ok(match found.await? {
        Ok(found) => response::json(&CodeLookup { found }),
        Err(refusal) => refusal_response(&refusal),
    })
}

/// Whether a card that is out of use has signed a note. The ledger still lists the keys of such cards.
async fn has_retired_card(core: &Arc<Core>, note: &str) -> Result<bool, Problem> {
    let Ok(note) = tlog::SignedNote::parse(note.as_bytes()) else {
        return Ok(false);
    };
    Ok(work::read(core, move |hq| hq.refuses_signer(&note)).await?)
}

/// Whether registrars, publishers or chairs sign these requests. Signed requests are accepted from every network.
const fn is_signed(request: &DeskRequest) -> bool {
    matches!(
        request,
        DeskRequest::Staff { .. }
            | DeskRequest::RestoreStaff { .. }
            | DeskRequest::Forget { .. }
            | DeskRequest::Scan { .. }
            | DeskRequest::Chairs { .. }
            | DeskRequest::Chair { .. }
    )
}

async fn new_challenge(core: &Arc<Core>, number: Option<PersonNumber>) -> Reply {
    let credentials = match number {
        Some(number) => security_keys(core, number).await?,
        None => Vec::new(),
    };
    let challenge = core.api.challenges.new_challenge(Instant::now());
    let response = KeyChallenge {
        challenge: challenge.ok_or_else(|| Problem::unavailable("try again in a minute"))?,
        credentials: credentials.into_iter().map(|key| key.id).collect(),
    };
    Ok(response::json(&response))
}

async fn security_keys(
    core: &Arc<Core>,
    number: PersonNumber,
) -> Result<Vec<SecurityKey>, Problem> {
    let person = work::read(core, move |hq| hq.person(number)).await?;
    let keys = person.iter().flat_map(Person::parsed_security_keys);
    Ok(keys.collect())
}

/// The command for the log, with hashes instead of secrets.
async fn to_command(
    core: &Arc<Core>,
    request: DeskRequest,
    headers: &HeaderMap,
) -> Result<Command, Problem> {
    Ok(match request {
        DeskRequest::SignIn {
            card,
            pin,
            session,
            station,
        } => pin_sign_in(&card, &pin, &session, station)?,
        DeskRequest::ProvenSignIn { note, card } => sign_in::with_card(core, note, card).await?,
        DeskRequest::ProvenTouch { text, touch } => {
            parse_signed_text::<NewSession>(&text).ok_or(Refusal::BadSignature)?;
            Command::SecurityKeySignIn { text, touch }
        }
        DeskRequest::Touch {
            number,
            touch,
            session,
            station,
        } => {
            check_security_key(core, number, &touch).await?;
            Command::VouchedSignIn {
                person: number,
                session: hash_new_session(&session)?,
                station,
            }
        }
        DeskRequest::Knock {
            session,
            station,
            name,
            code,
            key,
        } => Command::AskAdmission {
            session: hash_new_session(&session)?,
            station,
            name,
            code,
            key,
            source: None,
        },
        DeskRequest::AddKey(key) => session_command(headers, add_key_action(core, &key)?)?,
        // Security keys can only be added with [`DeskRequest::AddKey`], because a node must check them first.
        DeskRequest::Act(DeskAction::AddSecurityKey { .. })
        | DeskRequest::Card { .. }
        | DeskRequest::FindCode { .. }
        | DeskRequest::Challenge { .. } => {
            return Err(Problem::invalid("a security key is added by touching it"));
        }
        DeskRequest::Act(act) => session_command(headers, act)?,
        DeskRequest::ProvenAct { note } => Command::ProvenAct { note },
        DeskRequest::Staff { note } => Command::Staff { note },
        DeskRequest::RestoreStaff { note, lost } => Command::RestoreStaff { note, lost },
        DeskRequest::Forget { note } => Command::Forget { note },
        DeskRequest::Scan { note } => Command::Scan { note },
        DeskRequest::Chairs { note } => Command::Chairs { note },
        DeskRequest::Chair { note } => Command::Chair { note },
    })
}

fn add_key_action(core: &Core, new_key: &AddedKey) -> Result<DeskAction, Problem> {
    let key = core.api.challenges.accept_key(new_key, Instant::now());
    let key = key.ok_or_else(security_key_error)?;
    let credential = serde_json::to_string(&key).unwrap_or_default();
    Ok(DeskAction::AddSecurityKey { credential })
}

/// The session that a command starts or continues.
fn session_of(command: &Command, headers: &HeaderMap) -> Option<SecretHash> {
    match command {
        Command::SignIn { session, .. }
        | Command::VouchedSignIn { session, .. }
        | Command::AskAdmission { session, .. } => Some(session.clone()),
        Command::ProvenSignIn { .. } | Command::SecurityKeySignIn { .. } => {
            NewSession::of(command).map(|it| it.session)
        }
        Command::Act { .. } | Command::ProvenAct { .. } | Command::Scan { .. } => {
            session_hash(headers)
        }
        Command::Staff { .. }
        | Command::RestoreStaff { .. }
        | Command::Forget { .. }
        | Command::Chairs { .. }
        | Command::Chair { .. }
        | Command::ImageStored { .. } => None,
    }
}

/// Refuses a sign-in unless one of the person's security keys has answered a challenge.
async fn check_security_key(
    core: &Arc<Core>,
    number: PersonNumber,
    assertion: &KeyAssertion,
) -> Result<(), Problem> {
    let keys = security_keys(core, number).await?;
    let challenges = &core.api.challenges;
    let has_answered = |key| challenges.verify_assertion(assertion, key, Instant::now());
    let mut named_keys = keys.iter().filter(|it| it.id == assertion.id);
    if named_keys.any(has_answered) {
        return Ok(());
    }
    let reason = Some(Refusal::BadSignature.code());
    access_log::log_event(core, DeskAccess::Refused, Some(number), reason, None);
    Err(security_key_error())
}

fn security_key_error() -> Problem {
    let message = "the security key has not answered as it should; try it once more";
    Problem::new(StatusCode::FORBIDDEN, message)
}

fn session_command(headers: &HeaderMap, act: DeskAction) -> Result<Command, Problem> {
    let session = session_hash(headers).ok_or(Refusal::SignedOut)?;
    Ok(Command::Act { session, act })
}

fn hash_new_session(text: &str) -> Result<SecretHash, Problem> {
    let is_long_enough = text.len() >= MIN_SESSION_CHARS;
    let session = is_long_enough.then(|| SecretHash::of_session(text));
    session.ok_or_else(|| Problem::invalid("a session is at least 22 random characters"))
}

/// The command for signing in with the code of a card and a PIN.
fn pin_sign_in(card: &str, pin: &str, session: &str, station: String) -> Result<Command, Problem> {
    let misread = |error| Problem::invalid(format!("the code of the card was misread: {error}"));
    let card = VoucherCode::parse(card).map_err(misread)?.to_string();
    if pin.len() < MIN_PIN_DIGITS || !pin.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(Problem::invalid("a PIN has at least four digits"));
    }
    Ok(Command::SignIn {
        card: SecretHash::of_card(&card),
        pin: SecretHash::of_pin(&card, pin),
        session: hash_new_session(session)?,
        station,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_secret_that_is_typed_goes_into_the_log() {
        let card = VoucherCode::from_bytes([7; 10]).to_string();
        let session = "a random session of a tab";
        let command =
            pin_sign_in(&card.to_lowercase(), "5831", session, "desk 4".to_owned()).unwrap();
        let logged = serde_json::to_string(&command).unwrap();
        for secret in [card.as_str(), "5831", "a random session"] {
            assert!(!logged.contains(secret), "{logged}");
        }
        assert!(logged.contains("desk 4"));
    }

    #[test]
    fn a_misread_card_and_a_short_pin_are_said() {
        let card = VoucherCode::from_bytes([7; 10]).to_string();
        for (card, pin) in [("ABCD", "5831"), (card.as_str(), "58"), (&card, "12a4")] {
            let session = "a random session of a tab";
            let refused = pin_sign_in(card, pin, session, String::new());
            assert!(refused.is_err(), "{card} {pin}");
        }
    }
}

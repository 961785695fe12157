//! Prepares a proven sign-in for the log. If the registrars have listed the card's key, the note is recorded unchanged.
//! Otherwise the card is identified by the hash of its code, as for cards of earlier releases.

use std::sync::Arc;

use headquarters::{
    Command, NewSession, PersonNumber, Refusal, Role, SecretHash, SignInWith, is_trivial_pin,
    parse_signed_text,
};
use receipt::VoucherCode;
use serde::Serialize;
use tlog::SignedNote;

use crate::Core;
use crate::consensus::read_barrier;
use crate::front::problem::Problem;
use crate::headquarters::work;

pub(super) async fn with_card(
    core: &Arc<Core>,
    note: String,
    card: SecretHash,
) -> Result<Command, Problem> {
    let signed = SignedNote::parse(note.as_bytes());
    let signed = signed.map_err(|error| Problem::invalid(error.to_string()))?;
    let sign_in = parse_signed_text::<NewSession>(signed.text()).ok_or(Refusal::BadSignature)?;
    let SignInWith::Card { key, pin } = sign_in.with else {
        return Err(Problem::invalid("this sign-in names no card"));
    };
    if is_card_listed(core, &key).await? {
        return Ok(Command::ProvenSignIn { note });
    }
    Ok(Command::SignIn {
        card,
        pin,
        session: sign_in.session,
        station: sign_in.station,
    })
}

/// Whether a registrar has listed a card with this key. If not, this node first catches up with the cluster.
async fn is_card_listed(core: &Arc<Core>, key: &str) -> Result<bool, Problem> {
    let lookup = || {
        let key = key.to_owned();
        work::read(core, move |hq| hq.knows_card_key(&key))
    };
    if lookup().await? {
        return Ok(true);
    }
    let _ = read_barrier::wait(core).await;
    Ok(lookup().await?)
}

/// The owner of a card that is used to sign in.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct KnownCard {
    #[cfg_attr(test, schemars(with = "u32"))]
    number: PersonNumber,
    name: String,
    /// Whether the owner has already chosen a PIN.
    has_pin: bool,
}

/// Looks up a card by its public key, or by the hash of its code.
pub(super) async fn look_up_card(
    core: &Arc<Core>,
    key: String,
    card: SecretHash,
) -> Result<Option<KnownCard>, Problem> {
    let person = work::read(core, move |hq| hq.card_holder(Some(&key), &card)).await?;
    Ok(person.map(|person| KnownCard {
        number: person.number,
        has_pin: person.has_pin(),
        name: person.name,
    }))
}

/// Whether a person chooses a PIN that is easy to guess. Programs are exempt: they keep their card in a file and need
/// not remember a PIN.
pub(super) async fn is_trivial_first_pin(
    core: &Arc<Core>,
    code: &str,
    pin: &str,
) -> Result<bool, Problem> {
    let Ok(code) = VoucherCode::parse(code) else {
        return Ok(false);
    };
    let card = SecretHash::of_card(&code.to_string());
    let person = work::read(core, move |hq| hq.card_holder(None, &card)).await?;
    Ok(person.is_some_and(|person| {
        person.role != Role::Mailbox && !person.has_pin() && is_trivial_pin(pin, person.number)
    }))
}

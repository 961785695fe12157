//! `tally headquarters admit`: two registrars admit the signing keys of the people at headquarters.

use admin::desks::{DeskClient, DeskError, enrolment_leaf, lists_with_codes, offers};
use clap::Args;
use headquarters::{DeskKey, Offer, PersonNumber, Role};
use receipt::{Election, Leaf};
use serde::Serialize;
use tlog::{KeyName, VerifierKey, b64};

use super::desk_failure;
use crate::cli::shared::send::SendResult;
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, Rows, SignerFlags, SigningSession, warn,
};

/// Admit the signing keys of everybody who has signed in; two registrars sign once for all keys.
#[derive(Debug, Args)]
#[command(after_help = "\
If you run `tally headquarters cards` with two registrars' keys, it admits the card holders in
advance. Use this command for cards that one registrar made, and for people whom a supervisor
admitted without a card. Their signatures do not count until two registrars have admitted their
keys. The command shows the keys that a majority of the nodes has, each with the person, the role
and the proof. It asks once and writes one act for each key into the log. Run it again when more
people have signed in.

If the person's card has signed a key, no node can replace it. For other keys, compare the key's
id with the person at the desk.

Example:
  tally headquarters admit --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Admit {
    #[command(flatten)]
    signers: SignerFlags,
}

/// A person whose key two registrars admit.
pub(super) struct Enrolment {
    /// The number on the card, and the person's name.
    pub(super) label: String,
    /// Only `admit` lists the people.
    pub(super) person: Option<PersonJson>,
    pub(super) leaf: Leaf,
}

#[derive(Serialize)]
struct AdmittedJson {
    people: Vec<PersonJson>,
}

#[derive(Serialize)]
pub(super) struct PersonJson {
    number: u32,
    name: String,
    role: Role,
    key_id: String,
    /// The supervisor who admitted the person. `None` for people on a registrar's list.
    admitted_by: Option<String>,
    /// Whether the person's card has signed the key.
    vouched: bool,
}

impl Admit {
    pub(super) async fn run(self: Box<Self>, output: Output) -> CliResult {
        let desks = self.signers.options.remote.network.desk_client()?;
        let session = self.signers.open(output).await?;
        let mut enrolments = Vec::new();
        for offer in fetch_offered_keys(&desks, &session).await? {
            let Some(enrolment) = enrolment_for(&session, offer)? else {
                continue;
            };
            let effect = session.effect_of(&enrolment.leaf).await;
            if let Some(refusal) = effect.map(|it| it.refusal).filter(|it| !it.is_empty()) {
                let label = &enrolment.label;
                warn(&format!("skipped: {label} needs a new card: {refusal}"));
                continue;
            }
            session.explain(&Rows::of(&enrolment.person).text());
            session.print_leaf(&enrolment.leaf);
            enrolments.push(enrolment);
        }
        if !enrolments.is_empty() {
            session.confirm(&format!("Admit {} keys?", enrolments.len()))?;
        }
        let (people, exit) = match send(&session, enrolments).await? {
            SendOutcome::Finished { people, exit } => (people, exit),
            SendOutcome::Stopped(result) => return result.print(output),
        };
        let headline = match people.len() {
            0 => "there are no new keys".to_owned(),
            1 => "1 key can sign from now on".to_owned(),
            keys => format!("{keys} keys can sign from now on"),
        };
        let result = AdmittedJson { people };
        output.print_result("tally.headquarters-admitted/v1", &result, || headline)?;
        Ok(exit)
    }
}

pub(super) enum SendOutcome {
    /// All were sent. `people` are those whose keys can sign now; `exit` tells whether the nodes refused any.
    Finished { people: Vec<PersonJson>, exit: Exit },
    /// The cluster stopped responding.
    Stopped(Box<SendResult>),
}

pub(super) async fn send(
    session: &SigningSession,
    enrolments: Vec<Enrolment>,
) -> CliResult<SendOutcome> {
    let mut people = Vec::with_capacity(enrolments.len());
    let mut exit = Exit::Done;
    for enrolment in enrolments {
        match session.sign_and_send(&enrolment.leaf).await? {
            // If the nodes refuse one key, continue with the others.
            Some(result) if result.refusal.is_some() => {
                warn(&format!("{}: {}", enrolment.label, result.message));
                exit = result.exit;
            }
            Some(result) if result.exit != Exit::Done => {
                return Ok(SendOutcome::Stopped(Box::new(result)));
            }
            Some(_) | None => people.extend(enrolment.person),
        }
    }
    Ok(SendOutcome::Finished { people, exit })
}

/// Makes the leaf that admits an offered key; `None` if the key has another person's name.
fn enrolment_for(session: &SigningSession, offer: Offer) -> CliResult<Option<Enrolment>> {
    let key = VerifierKey::parse(&offer.vkey)
        .or_fail(Exit::Refused, "a key that was offered is not valid")?;
    let label = format!("{} {}", offer.number.0, offer.name);
    if !is_named_after(key.name(), &session.election, offer.number) {
        // Such a key would count as another person's.
        let why = format!("whose key has the name `{}`", key.name());
        warn(&format!("skipped: {label}, {why}"));
        return Ok(None);
    }
    let has_card_signature = is_signed_by_card(&offer, &session.election);
    if !has_card_signature {
        warn(&format!(
            "{label}: no card has signed this key, so compare its id at the desk"
        ));
    }
    let person = Some(PersonJson {
        number: offer.number.0,
        name: offer.name,
        role: offer.role,
        key_id: key.id().to_string(),
        admitted_by: offer.admission.map(|supervisor| supervisor.name),
        vouched: has_card_signature,
    });
    let leaf = enrolment_leaf(session.new_header(), offer.role, key);
    Ok(Some(Enrolment {
        label,
        person,
        leaf,
    }))
}

/// The new keys that a majority of the nodes agrees on. Warns about the others and skips them.
async fn fetch_offered_keys(desks: &DeskClient, session: &SigningSession) -> CliResult<Vec<Offer>> {
    let registrar = session.first_key()?;
    // An empty list changes nothing; its signature proves that a registrar asks.
    let empty_staff_lists = lists_with_codes(&session.election, &[], registrar)
        .or_fail(Exit::Usage, "this cannot be signed")?;
    let mut answers = Vec::new();
    let mut refusal = None;
    for request in &empty_staff_lists {
        for answer in desks.ask_each(request).await {
            match answer {
                Ok(state) => answers.push(state),
                Err(error) => refusal = Some(error),
            }
        }
    }
    let nodes = session.election.latest_version().manifest().nodes.len();
    let majority = nodes / 2 + 1;
    if answers.len() < majority {
        if let Some(error @ DeskError::Refused { .. }) = refusal {
            let what = "headquarters did not list the new keys";
            return Err(desk_failure(what, &error));
        }
        let count = answers.len();
        let what = format!("only {count} of {nodes} nodes listed the new keys");
        return Err(CliError::new(Exit::NoAnswer, what)
            .why("a majority must agree, because a single node could show false keys")
            .advise("give all nodes in --nodes, and start those that are down"));
    }
    let node_offers: Vec<Vec<Offer>> = answers.into_iter().map(|state| state.offered).collect();
    let (majority_offers, minority_offers) = offers::split_by_majority(&node_offers, majority);
    for (offer, node_count) in minority_offers {
        warn(&format!(
            "skipped: {} {}, because only {node_count} of {nodes} nodes list this key",
            offer.number.0, offer.name
        ));
    }
    Ok(majority_offers)
}

/// Whether a key has the name from which nodes identify its owner.
pub(super) fn is_named_after(key: &KeyName, election: &Election, number: PersonNumber) -> bool {
    let names = ["person", "desk"].map(|kind| format!("{}/{kind}/{}", election.id(), number.0));
    names.iter().any(|name| key.as_str() == name)
}

fn is_signed_by_card(offer: &Offer, election: &Election) -> bool {
    let genesis = b64::encode_hash(election.genesis());
    let proof = offer.vouched.as_ref().zip(offer.card.as_ref());
    proof.is_some_and(|(note, card)| DeskKey::is_vouched(note, &genesis, &offer.vkey, card))
}

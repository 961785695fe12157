//! The cards of a rehearsal's headquarters. Their codes are kept, so that the same cards work after a reset.

use std::path::Path;

use admin::desks::{Card, DeskClient, desk_failure, enrolment_leaf, lists_with_keys};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use cluster_client::retry::Delivery;
use cluster_client::{CliError, CliResult, Client, Exit, OrFail, chair};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use headquarters::{PersonNumber, Role};
use import::people::read_people;
use receipt::VoucherCode;
use serde::{Deserialize, Serialize};
use tlog::SignerKey;

use super::Rehearsal;
use crate::notes::no_receipt_failure;
use crate::units::read_key;

const FAILED: &str = "headquarters' cards do not work";

/// Enrolments that are sent together share the nodes' flushes and cosignatures.
const MAX_IN_FLIGHT: usize = 32;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedCard {
    number: PersonNumber,
    name: String,
    role: Role,
    code: String,
}

/// Tally has written the list, so nothing in it needs a warning.
pub(super) fn new_cards(list: &Path) -> CliResult<Vec<SavedCard>> {
    let people = (1..).zip(read_people(list, |_| {})?);
    let saved_cards = people
        .map(|(number, person)| Card::new(number, person.name, person.role, &mut SystemRandom))
        .map(|card| SavedCard {
            number: card.number,
            name: card.name,
            role: card.role,
            code: card.code.to_string(),
        });
    Ok(saved_cards.collect())
}

impl Rehearsal {
    pub fn cards(&self) -> CliResult<Vec<Card>> {
        let card = |saved_card: &SavedCard| {
            Ok(Card {
                number: saved_card.number,
                name: saved_card.name.clone(),
                role: saved_card.role,
                code: VoucherCode::parse(&saved_card.code)
                    .or_fail(Exit::Usage, "a code in `rehearsal.toml` is damaged")?,
            })
        };
        self.settings.cards.iter().map(card).collect()
    }

    /// Lets the cards' holders sign in and sign.
    pub(super) async fn activate_cards(
        &self,
        client: &Client,
        desks: &DeskClient,
    ) -> CliResult<()> {
        let cards = self.cards()?;
        let first = read_key(&self.key_file("registrar", 1))?;
        let second = read_key(&self.key_file("registrar", 2))?;
        let time = desks.time_for_card_proofs().await.ok_or_else(|| {
            CliError::new(Exit::NoAnswer, FAILED)
                .advise("check that `tally` and `tally-node` have the same --version, and run the command again")
        })?;
        let lists = lists_with_keys(&self.election, &cards, time, &first);
        for list in lists.or_fail(Exit::Failed, FAILED)? {
            let answer = desks.ask(None, &list).await;
            answer.map_err(|error| desk_failure(FAILED, &error))?;
        }
        stream::iter(&cards)
            .map(|card| enrol(client, card, [&first, &second]))
            .buffer_unordered(MAX_IN_FLIGHT)
            .try_collect::<()>()
            .await
    }
}

/// The act needs no outbox: after an interruption, the next start begins with an empty log.
async fn enrol(client: &Client, card: &Card, registrars: [&SignerKey; 2]) -> CliResult<()> {
    let election = client.election();
    let Some(key) = card.signing_key(election) else {
        return Ok(());
    };
    let header = chair::new_header(election, &mut SystemRandom, SystemClock::start().unix());
    let leaf = enrolment_leaf(header, card.role, key.verifier().clone());
    let note = chair::sign(&leaf, &registrars).or_fail(Exit::Failed, FAILED)?;
    match client.submit_signed(&note).await {
        Delivery::Receipted(_) => Ok(()),
        Delivery::Refused { refusal, .. } => {
            Err(CliError::new(Exit::Refused, FAILED).why(refusal.message))
        }
        Delivery::NoReceiptYet(status) => Err(no_receipt_failure(FAILED, &status)),
    }
}

//! The cards of a rehearsal's headquarters. Their codes are kept, so that the same cards work after a reset.

use std::path::Path;

use admin::desks::{Card, lists_with_keys};
use receipt::VoucherCode;

use super::rehearsal::{Rehearsal, SavedCard};
use crate::cli::block_on;
use crate::cli::headquarters::cards::{cards_for_list, fetch_time_for_card_proofs};
use crate::cli::headquarters::desk_failure;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, Passphrases};

/// The acts that admit the cards stay out of the user's outbox.
pub(super) const OUTBOX: &str = "nodes/outbox";

pub(super) fn new_cards(list: &Path) -> CliResult<Vec<SavedCard>> {
    let saved = cards_for_list(list)?.into_iter().map(|card| SavedCard {
        number: card.number,
        name: card.name,
        role: card.role,
        code: card.code.to_string(),
    });
    Ok(saved.collect())
}

pub(super) fn cards(rehearsal: &Rehearsal) -> CliResult<Vec<Card>> {
    let card = |saved: &SavedCard| {
        Ok(Card {
            number: saved.number,
            name: saved.name.clone(),
            role: saved.role,
            code: VoucherCode::parse(&saved.code)
                .or_fail(Exit::Usage, "a code in `rehearsal.toml` is damaged")?,
        })
    };
    rehearsal.settings.cards.iter().map(card).collect()
}

/// Lets the cards' holders sign in and sign.
pub(super) fn activate_cards(output: Output, rehearsal: &Rehearsal) -> CliResult<()> {
    let cluster = rehearsal.cluster();
    let key = |number| rehearsal.key_file("registrar", number);
    let registrar = Passphrases::default().signer(output, &key(1))?;
    block_on(async {
        let message = "headquarters' cards do not work";
        let desks = cluster.network()?.desk_client()?;
        let time = fetch_time_for_card_proofs(&desks).await.ok_or_else(|| {
            CliError::new(Exit::NoAnswer, message)
                .advise("check that `tally` and `tally-node` have the same --version, and run the command again")
        })?;
        let staff_requests =
            lists_with_keys(&rehearsal.election, &cards(rehearsal)?, time, &registrar);
        for request in staff_requests.or_fail(Exit::Failed, message)? {
            let answer = desks.ask(None, &request).await;
            answer.map_err(|error| desk_failure(message, &error))?;
        }
        Ok(())
    })?;
    cluster
        .step("headquarters admit --yes")
        .options("--key", [key(1), key(2)])
        .option("--outbox", rehearsal.folder.path(OUTBOX))
        .run(output)
}

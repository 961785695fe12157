//! `tally revoke`: revokes a key.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use headquarters::PersonNumber;
use receipt::Leaf;
use receipt::leaf::{Earlier, KeyPurpose, KeyReference, Role};
use tlog::KeyId;

use super::admit::is_named_after;
use super::key::lookup;
use crate::cli::shared::{
    ActArgs, CliError, CliResult, ReasonFlag, SigningSession, file_io, key_card, warn,
};

/// Revoke a key, so that it can no longer sign; two registrars sign.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("which").required(true).args(["verifier", "card_number", "key_id"])))]
#[command(after_help = "\
The log keeps what the key has signed. Use --doubt if the key was stolen, not only lost: the
precincts that it signed for then come under review. Their figures stay in the totals and on the
results page, until `tally hold` withholds them or `tally void` takes them out.

For a lost card of headquarters, first tell a supervisor to take it out of use: the nodes then
refuse it at once. Revoke its key afterwards, so that the log also says so. After a new card,
--card-number revokes the old one.

Examples:
  tally revoke --card-number 7 --reason 'card lost' --key registrar-1.key --key registrar-2.key
  tally revoke --verifier P-0001.pub --reason 'key card stolen' --doubt \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Revoke {
    /// A file with the public key.
    #[arg(long, value_name = "FILE")]
    verifier: Option<PathBuf>,
    /// The number on a card of headquarters, whose key is revoked.
    #[arg(long, value_name = "NUMBER")]
    card_number: Option<u32>,
    /// The key's id, as a card or a message shows it.
    #[arg(long, value_name = "ID", value_parser = key_card::parse_id)]
    key_id: Option<KeyId>,
    /// Also put earlier acts of the key in doubt.
    #[arg(long)]
    doubt: bool,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Revoke {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let key = match (&self.verifier, self.key_id) {
            (Some(file), _) => KeyReference::from(&file_io::read_verifier(file)?),
            (None, Some(id)) => key_with_id(session, id).await?,
            (None, None) => {
                key_of_card(session, PersonNumber(self.card_number.unwrap_or_default())).await?
            }
        };
        Ok(Leaf::Revoke(receipt::leaf::Revoke {
            key,
            header: session.new_header(),
            earlier: if self.doubt {
                Earlier::Doubt
            } else {
                Earlier::Stand
            },
            reason: self.why.reason,
        }))
    }
}

/// The oldest valid signing key of a card's holder.
async fn key_of_card(session: &SigningSession, number: PersonNumber) -> CliResult<KeyReference> {
    let leaves = lookup::fetch_leaves(session.output, session.connections.as_ref()).await;
    let roles = [Role::Operator, Role::Reviewer, Role::Publisher];
    let keys =
        roles.map(|role| lookup::current_keys(&session.election, &leaves, &KeyPurpose::Role(role)));
    let is_of_card = |key: &KeyReference| is_named_after(&key.name, &session.election, number);
    let mut keys: Vec<KeyReference> = keys.into_iter().flatten().filter(is_of_card).collect();
    keys.sort_by_key(|key| {
        let is_enrolment =
            |leaf: &Leaf| matches!(leaf, Leaf::Enrol(it) if KeyReference::from(&it.key) == *key);
        leaves.iter().position(is_enrolment)
    });
    let mut keys = keys.into_iter();
    let number = number.0;
    let oldest = keys.next().ok_or_else(|| {
        let what = format!("card {number} has no key that can sign");
        CliError::usage(what).advise("check the number on the card; the key may be revoked already")
    })?;
    if keys.next().is_none() {
        let is_revoked = |leaf: &Leaf| matches!(leaf, Leaf::Revoke(it) if is_of_card(&it.key));
        let remark = if leaves.iter().any(is_revoked) {
            "; an earlier card of this number is revoked already"
        } else {
            ""
        };
        warn(&format!(
            "this is the newest card with the number {number}, so its holder needs a new one{remark}"
        ));
    }
    Ok(oldest)
}

async fn key_with_id(session: &SigningSession, id: KeyId) -> CliResult<KeyReference> {
    let leaves = lookup::fetch_leaves(session.output, session.connections.as_ref()).await;
    let mut keys = lookup::known_keys(&session.election, &leaves);
    keys.retain(|key| key.id == id);
    match keys.split_first() {
        Some((key, others)) if others.iter().all(|other| other == key) => Ok(key.clone()),
        Some(_) => Err(CliError::usage(format!("several keys have the id {id}"))
            .advise("give the public key with --verifier FILE")),
        None => Err(CliError::usage(format!("no key has the id {id}"))
            .advise("check the id, or give the public key with --verifier FILE")),
    }
}

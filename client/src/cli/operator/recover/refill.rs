//! `tally recover refill`: sends again what receipts and outboxes still have, except what people must decide anew.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use client_core::Client;
use client_core::retry::Delivery;
use note::SignedNote;
use receipt::Leaf;
use serde_json::json;

use super::list;
use crate::cli::shared::args::{Patience, Remote};
use crate::cli::shared::trust::VerifiedElection;
use crate::cli::shared::{Exit, Failure, OrFail, Outcome, Output, effect, files, trust};

/// Send reports and acts again that receipts prove to be lost, in their original order.
#[derive(Debug, Args)]
#[command(after_help = "\
They are sent with the same bytes, so run this before chairs report again. If one is already in
the log, it only gets a new receipt. Old receipts are not changed. Then the command sends the
reports and second entries in the outboxes that never got a receipt (`*.note`), also unchanged.

It publishes and certifies nothing, and sends no other act without a receipt, because its signers
may have changed their minds. It lists those acts under \"sign again\", and then ends with 4.

Example:
  tally recover refill --receipts outbox campaign-a --bundle bundle --out again")]
pub(crate) struct Refill {
    /// Receipts, or folders with receipts (`*.receipt`) and with signed reports that have none (`*.note`).
    #[arg(long, value_name = "PATH", num_args = 1.., required = true)]
    receipts: Vec<PathBuf>,
    /// The folder for the new receipts.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    patience: Patience,
    #[command(flatten)]
    remote: Remote,
}

/// A note that the log may lack.
struct Found {
    /// Where it comes from, in words.
    name: String,
    note: SignedNote,
    has_receipt: bool,
}

impl Refill {
    pub(super) async fn refill(self, output: Output) -> Outcome {
        files::make_folder(&self.out)?;
        let (opened, connections, _) =
            trust::open_for_sending(output, &self.remote, &self.out).await?;
        let connections = connections.ok_or_else(|| {
            Failure::new(Exit::Usage, "no nodes were given").now("give --nodes and --ca")
        })?;
        let client = Client::new(connections, Arc::clone(&opened.election))
            .with_schedule(self.patience.schedule());
        let (mut sent, mut not_sent, mut sign_again) = (0_usize, Vec::new(), Vec::new());
        for found in self.notes(&opened, output)? {
            let name = &found.name;
            if let Some(leaf) = found.to_sign_again() {
                // An act without a receipt may be in the log all the same.
                let effect = effect::fetch(client.connections(), &leaf.text()).await;
                if !effect.is_some_and(|it| it.recorded) {
                    sign_again.push(format!("{name}: {}", in_words(&leaf)));
                }
                continue;
            }
            match again(&client, &found.note, &self.out).await? {
                None => sent = sent.saturating_add(1),
                Some(why) => not_sent.push(format!("{name}: {why}")),
            }
        }
        let refilled = json!({ "sent": sent, "not_sent": not_sent, "sign_again": sign_again });
        output.result("tally.refilled/v1", &refilled, || {
            let mut lines = vec![format!("{sent} notes are in the log again")];
            lines.extend(not_sent.iter().cloned());
            if !sign_again.is_empty() {
                lines.push("not sent; sign again what is still right:".to_owned());
                lines.extend(sign_again.iter().map(|act| format!("  {act}")));
            }
            lines.join("\n")
        })?;
        Ok(Exit::Refused.unless(not_sent.is_empty() && sign_again.is_empty()))
    }

    /// The notes in order: first those that receipts prove to be lost, then those without a receipt.
    fn notes(&self, opened: &VerifiedElection, output: Output) -> Outcome<Vec<Found>> {
        let mut receipts = list::handed_in(&self.receipts, &opened.election, output)?;
        // `start` cannot restore an amendment that depends on another lost act, such as a void.
        let amendments = opened.bundle.lost_amendments(&opened.election).into_iter();
        receipts.extend(amendments.map(|it| (it.index().get(), it)));
        let lost = receipts.values().filter(|receipt| receipt.lost().is_some());
        let receipted = lost.filter_map(|receipt| {
            Some(Found {
                name: format!("leaf {} of the old log", receipt.index()),
                // Totals are calculated again by the nodes, so only signed notes are sent.
                note: SignedNote::parse(receipt.entry()).ok()?,
                has_receipt: true,
            })
        });
        let waiting = list::waiting_notes(&self.receipts)?.into_iter();
        let waiting = waiting.map(|(file, note)| Found {
            name: format!("`{}`", file.display()),
            note,
            has_receipt: false,
        });
        Ok(receipted.chain(waiting).collect())
    }
}

impl Found {
    /// The act, if only its signers can say whether it is still wanted.
    fn to_sign_again(&self) -> Option<Leaf> {
        let leaf = Leaf::parse(&self.note).ok()?;
        let is_sent = if self.has_receipt {
            !matches!(leaf, Leaf::Publish(_)) && !certifies(&leaf)
        } else {
            matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_))
        };
        (!is_sent).then_some(leaf)
    }
}

fn certifies(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Close(close) if close.certified().is_some())
}

fn in_words(leaf: &Leaf) -> String {
    if certifies(leaf) {
        return "the certification; the results are not certified until publishers close and certify again".to_owned();
    }
    let scope = effect::gate(leaf).map(|gate| gate.scope.to_string());
    let about = scope.or_else(|| leaf.unit().map(ToString::to_string));
    let about = about.map(|it| format!(" of {it}")).unwrap_or_default();
    format!("{}{about}", leaf.kind())
}

/// Sends a note again and saves its receipt. Returns the reason if there is no receipt.
async fn again(client: &Client, note: &SignedNote, out: &Path) -> Outcome<Option<String>> {
    match client.submit_signed(note).await {
        Delivery::Receipted(again) => {
            let file = out.join(format!("{}.receipt", again.receipt.code()));
            std::fs::write(&file, again.receipt.to_bytes()).or_unwritable(&file)?;
            Ok(None)
        }
        Delivery::Refused { refusal, .. } => Ok(Some(refusal.message)),
        Delivery::NotYet(_) => Ok(Some(
            "no receipt in time; run this command again".to_owned(),
        )),
    }
}

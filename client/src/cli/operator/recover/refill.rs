//! `tally recover refill`: sends again what receipts and outboxes still have, except what people must decide anew.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use client_core::Client;
use client_core::retry::Delivery;
use note::SignedNote;
use receipt::Leaf;
use serde::Serialize;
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
With safeguards, what followed a lost certification is sent only after a new one, except holds.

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
        let night = effect::night(client.connections()).await;
        let is_certified = night.is_some_and(|it| it.certification != "none");
        let needs_certification =
            opened.election.latest().rules().has_safeguards() && !is_certified;
        let (mut refilled, mut is_guarded) = (Refilled::default(), false);
        for found in self.notes(&opened, output)? {
            let leaf = Leaf::parse(&found.note).ok();
            let about = leaf.as_ref().map(|it| format!(": {}", in_words(it)));
            let name = format!("{}{}", found.name, about.unwrap_or_default());
            let kept = leaf.and_then(|leaf| {
                let list = if found.needs_new_signatures(&leaf) {
                    is_guarded |= needs_certification && found.has_receipt && certifies(&leaf);
                    &mut refilled.sign_again
                } else if is_guarded && !matches!(leaf, Leaf::Hold(_)) {
                    // Before a new certification, one chair's late report would change the certified figures.
                    &mut refilled.after_certification
                } else {
                    return None;
                };
                Some((leaf, list))
            });
            if let Some((leaf, list)) = kept {
                // The note may be in the log all the same.
                let effect = effect::fetch(client.connections(), &leaf.text()).await;
                list.extend((!effect.is_some_and(|it| it.recorded)).then_some(name));
            } else if let Some(why) = again(&client, &found.note, &self.out).await? {
                refilled.not_sent.push(format!("{name}: {why}"));
            } else {
                refilled.sent = refilled.sent.saturating_add(1);
            }
        }
        output.result("tally.refilled/v1", &json!(refilled), || refilled.words())?;
        Ok(Exit::Refused.unless(refilled.not_sent.is_empty() && refilled.sign_again.is_empty()))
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
    /// Whether only its signers can say that the act is still wanted.
    fn needs_new_signatures(&self, leaf: &Leaf) -> bool {
        if self.has_receipt {
            matches!(leaf, Leaf::Publish(_)) || certifies(leaf)
        } else {
            !matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_))
        }
    }
}

#[derive(Default, Serialize)]
struct Refilled {
    sent: usize,
    not_sent: Vec<String>,
    sign_again: Vec<String>,
    after_certification: Vec<String>,
}

impl Refilled {
    fn words(&self) -> String {
        let mut lines = vec![format!("{} notes are in the log again", self.sent)];
        for (heading, list) in [
            ("not in the log again:", &self.not_sent),
            (
                "not sent; sign again what is still right:",
                &self.sign_again,
            ),
            (
                "not sent yet, because they followed the certification; certify again, then repeat this command:",
                &self.after_certification,
            ),
        ] {
            lines.extend((!list.is_empty()).then(|| heading.to_owned()));
            lines.extend(list.iter().map(|act| format!("  {act}")));
        }
        lines.join("\n")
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

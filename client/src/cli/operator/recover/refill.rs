//! `tally recover refill`: sends again what receipts and outboxes still have, except what people must decide anew.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use caucus::UnitId;
use clap::Args;
use client_core::Client;
use client_core::answer::Effect;
use client_core::retry::Delivery;
use note::SignedNote;
use proto::v1::NightState;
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
With safeguards, reports that followed a lost certification are sent only after a new one, and so
are their reviews. Withhold the results meanwhile if those reviews had changed them.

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
        let has_safeguards = opened.election.latest().rules().has_safeguards();
        let night = effect::night(client.connections()).await;
        let mut sorter = Sorter {
            night: night.unwrap_or_default(),
            has_safeguards,
            late_units: None,
        };
        let mut refilled = Refilled::default();
        for found in self.notes(&opened, output)? {
            let leaf = Leaf::parse(&found.note).ok();
            let about = leaf.as_ref().map(|it| format!(": {}", in_words(it)));
            let name = format!("{}{}", found.name, about.unwrap_or_default());
            let fate = leaf.as_ref().map(|it| sorter.fate(it, found.has_receipt));
            let list = match fate.unwrap_or(Fate::Send) {
                Fate::Done => continue,
                Fate::SignAgain => &mut refilled.sign_again,
                Fate::AfterCertification => &mut refilled.after_certification,
                Fate::Send => {
                    let sent = again(&client, &found.note, &self.out).await?;
                    refilled.add(name, sent, has_safeguards);
                    continue;
                }
            };
            // The note may be in the log all the same.
            let effect = effect::fetch(client.connections(), found.note.text()).await;
            list.extend((!effect.is_some_and(|it| it.recorded)).then_some(name));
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

enum Fate {
    Send,
    /// Only its signers can say whether the act is still wanted.
    SignAgain,
    /// Before a new certification, one chair's late report would change the certified figures.
    AfterCertification,
    /// The state is already what the act asked for.
    Done,
}

/// Decides about the notes in their old order.
struct Sorter {
    night: NightState,
    has_safeguards: bool,
    /// After a lost certification: the units whose reports are kept back.
    late_units: Option<BTreeSet<UnitId>>,
}

impl Sorter {
    fn fate(&mut self, leaf: &Leaf, has_receipt: bool) -> Fate {
        let night = &self.night;
        let shows_all = night.published > 0 && night.published == night.reported;
        if !has_receipt && !matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_)) {
            Fate::SignAgain
        } else if certifies(leaf) && night.certification == "certified"
            || matches!(leaf, Leaf::Publish(_)) && shows_all
        {
            Fate::Done
        } else if certifies(leaf) || matches!(leaf, Leaf::Publish(_)) {
            if certifies(leaf) && self.has_safeguards && night.certification != "corrected" {
                self.late_units.get_or_insert_default();
            }
            Fate::SignAgain
        } else if self.is_late(leaf) {
            Fate::AfterCertification
        } else {
            Fate::Send
        }
    }

    /// Whether this is a late report, or may refer to one. A new count has its own figures.
    fn is_late(&mut self, leaf: &Leaf) -> bool {
        let (Some(units), Some(unit)) = (&mut self.late_units, leaf.unit()) else {
            return false;
        };
        if matches!(leaf, Leaf::Submission(_)) {
            units.insert(unit.clone());
        }
        units.contains(unit) && !matches!(leaf, Leaf::Recanvass(_) | Leaf::Recount(_))
    }
}

#[derive(Default, Serialize)]
struct Refilled {
    sent: usize,
    not_sent: Vec<String>,
    sign_again: Vec<String>,
    after_certification: Vec<String>,
    /// With safeguards, the corrections that have replaced figures.
    corrections: Vec<String>,
}

impl Refilled {
    fn add(&mut self, name: String, sent: Result<Effect, String>, has_safeguards: bool) {
        match sent {
            Ok(effect) => {
                self.sent = self.sent.saturating_add(1);
                let is_doubted = has_safeguards && effect == Effect::Corrected;
                self.corrections.extend(is_doubted.then_some(name));
            }
            Err(why) => self.not_sent.push(format!("{name}: {why}")),
        }
    }

    fn words(&self) -> String {
        let mut lines = vec![format!("{} notes are in the log again", self.sent)];
        for (heading, list) in [
            (
                "these corrections count now, but waited for reviewers if a confirmation before them is lost; compare them with the paper:",
                &self.corrections,
            ),
            ("not in the log again:", &self.not_sent),
            (
                "not sent; sign again the acts that you still want:",
                &self.sign_again,
            ),
            (
                "kept back by this command, because they followed the certification; certify again, then repeat this command:",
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
        return "the certification; publishers compare today's totals with those that they certified, then close and certify again".to_owned();
    }
    let scope = effect::gate(leaf).map(|gate| gate.scope.to_string());
    let about = scope.or_else(|| leaf.unit().map(ToString::to_string));
    let about = about.map(|it| format!(" of {it}")).unwrap_or_default();
    format!("{}{about}", leaf.kind())
}

/// Sends a note again and saves its receipt. Returns what recording it did, or why there is no receipt.
async fn again(client: &Client, note: &SignedNote, out: &Path) -> Outcome<Result<Effect, String>> {
    match client.submit_signed(note).await {
        Delivery::Receipted(again) => {
            let file = out.join(format!("{}.receipt", again.receipt.code()));
            std::fs::write(&file, again.receipt.to_bytes()).or_unwritable(&file)?;
            Ok(Ok(again.effect))
        }
        Delivery::Refused { refusal, .. } => Ok(Err(refusal.message)),
        Delivery::NotYet(_) => Ok(Err("no receipt in time; run this command again".to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refilled_names_a_correction_that_counts_only_with_safeguards() {
        for has_safeguards in [true, false] {
            let mut refilled = Refilled::default();
            refilled.add("leaf 7".to_owned(), Ok(Effect::Recorded), has_safeguards);
            refilled.add("leaf 9".to_owned(), Ok(Effect::Corrected), has_safeguards);
            let words = refilled.words();
            assert!(words.starts_with("2 notes") && !words.contains("leaf 7"));
            assert_eq!(words.contains("leaf 9"), has_safeguards);
        }
    }
}

//! Saves a signed note in the outbox, sends it, and reports the outcome. Every command that signs ends here.

use std::path::Path;

use caucus::{Refusal, UnitId};
use cluster_client::Client;
use cluster_client::answer::{Effect, Head, NodeRefusal};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::disk::Directory;
use cluster_client::outbox::{EntryName, Error as OutboxError, Outbox, UnprovenRecord};
use cluster_client::retry::{Delivery, DeliveryReceipt, NoReceiptYet};
use proto::v1::{Exception, NightState};
use receipt::Leaf;
use receipt::leaf::Signers;
use serde::Serialize;
use tlog::SignedNote;

use super::rival::{self, RivalStatus};
use super::{CliError, CliResult, Exit, OrFail, Output, RetryFlag, sorted_keys};

/// The outcome of a signed note. As JSON it is the result of `submit`, `correct`, `outbox send` and the acts of
/// headquarters.
#[derive(Debug, Default, Serialize)]
pub(crate) struct SendResult {
    #[serde(rename = "entry")]
    pub(crate) outbox_name: String,
    act: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    note: Option<String>,
    #[serde(flatten)]
    claimed_record: Option<ClaimedRecord>,
    /// `None` if the note was held back.
    #[serde(flatten)]
    outcome: Option<Outcome>,
    /// How many of the acts for narrower scopes were recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) by_name: Option<usize>,
    #[serde(flatten)]
    pub(super) state_after: Option<StateAfterAct>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) findings: Vec<FindingJson>,
    /// `receipted`, `recorded`, `refused` or `waiting`.
    #[serde(skip)]
    pub(crate) state: &'static str,
    #[serde(skip)]
    pub(crate) message: String,
    #[serde(skip)]
    pub(crate) exit: Exit,
    #[serde(skip)]
    pub(crate) refusal: Option<NodeRefusal>,
    /// The unit's current report, if this report contradicts it.
    #[serde(skip)]
    pub(crate) contradicted_report: Option<Head>,
}

/// What a node says about a note that has no receipt yet.
#[derive(Debug, Serialize)]
struct ClaimedRecord {
    effect: Effect,
    leaf_index: u64,
    leaf_hash: String,
}

#[derive(Debug, Serialize)]
#[serde(tag = "state", rename_all = "lowercase")]
enum Outcome {
    Receipted {
        effect: Effect,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        same_figures: bool,
        leaf_index: u64,
        leaf_hash: String,
        code: String,
        receipt: Option<String>,
        attempts: u32,
        cosigned_by: Vec<String>,
    },
    Refused {
        #[serde(skip_serializing_if = "Option::is_none")]
        leaf_index: Option<u64>,
        #[serde(serialize_with = "sorted_keys")]
        refusal: NodeRefusal,
        attempts: u32,
    },
    Recorded {
        attempts: u32,
    },
    Waiting {
        attempts: u32,
    },
}

#[derive(Debug, Serialize)]
pub(super) struct StateAfterAct {
    #[serde(serialize_with = "sorted_keys")]
    pub(super) night: Option<NightState>,
    #[serde(serialize_with = "sorted_keys")]
    pub(super) exceptions: Vec<Exception>,
}

#[derive(Debug, Serialize)]
pub(crate) struct FindingJson {
    pub(crate) code: &'static str,
    pub(crate) sentence: String,
}

impl SendResult {
    /// A note that is saved in the outbox but not sent yet.
    pub(crate) fn unsent(outbox: &Outbox<Directory>, name: &EntryName, note: &SignedNote) -> Self {
        let leaf = Leaf::parse(note).ok();
        let leaf = leaf.as_ref();
        let file = outbox.disk().path().join(format!("{name}.note"));
        SendResult {
            outbox_name: name.to_string(),
            act: leaf.map(|leaf| leaf.kind().to_string()),
            unit: leaf.and_then(Leaf::unit).map(UnitId::to_string),
            note: file.to_str().map(str::to_owned),
            state: "waiting",
            message: format!("Not sent yet. It is safe here: {}", file.display()),
            exit: Exit::NoAnswer,
            ..SendResult::default()
        }
    }

    /// Marks a note that has neither a receipt nor a refusal.
    pub(super) fn with_attempts(mut self, attempts: u32) -> SendResult {
        self.outcome = Some(match self.claimed_record {
            Some(_) => Outcome::Recorded { attempts },
            None => Outcome::Waiting { attempts },
        });
        self
    }

    pub(crate) fn add_line(&mut self, line: &str) {
        self.message = format!("{}\n{line}", self.message);
    }

    pub(crate) fn print(&self, output: Output) -> CliResult {
        output.print_result("tally.sent/v1", self, || self.message.clone())?;
        Ok(self.exit)
    }
}

pub(crate) fn entry_name(note: &SignedNote) -> CliResult<EntryName> {
    let leaf = Leaf::parse(note).or_fail(Exit::Usage, "this is no report or act of an election")?;
    let unit = leaf.unit().map(ToString::to_string);
    let subject = unit.unwrap_or_else(|| leaf.kind().to_string());
    let name = leaf.header().map(|it| EntryName::new(&subject, &it.id));
    name.ok_or_else(|| CliError::usage("totals are never signed"))
}

/// How many copies of one text with different signatures the outbox keeps. It is more than any act needs.
const MAX_COPIES: u32 = 32;

/// Saves a note to disk, which must happen before it is sent. If the outbox has the same text with other signatures,
/// both are kept.
pub(crate) fn save(outbox: &Outbox<Directory>, note: &SignedNote) -> CliResult<EntryName> {
    let base_name = entry_name(note)?;
    let mut name = base_name.clone();
    let mut copies: u32 = 1;
    loop {
        match outbox.store(&name, note.bytes()) {
            Ok(()) => return Ok(name),
            Err(OutboxError::NameTaken(_))
                if copies < MAX_COPIES && has_same_text(outbox, &name, note) =>
            {
                copies = copies.saturating_add(1);
                name = base_name.signed_anew(copies);
            }
            Err(error) => {
                let what = "it could not be saved in the outbox, so it was not sent";
                return Err(CliError::new(Exit::Failed, what)
                    .caused_by(&error)
                    .advise("make room or give another folder with --outbox DIR, and try again"));
            }
        }
    }
}

fn has_same_text(outbox: &Outbox<Directory>, name: &EntryName, note: &SignedNote) -> bool {
    let saved = outbox.note(name).ok().flatten();
    saved.is_some_and(|bytes| SignedNote::parse(&bytes).is_ok_and(|it| it.text() == note.text()))
}

/// Sends a saved note and saves the outcome beside it.
pub(crate) async fn deliver(
    outbox: &Outbox<Directory>,
    client: &Client,
    name: &EntryName,
    note: &SignedNote,
    retry: RetryFlag,
) -> CliResult<SendResult> {
    let client = client.clone().with_schedule(retry.schedule());
    let connections = client.connections();
    let result = SendResult::unsent(outbox, name, note);
    match client.submit_signed(note).await {
        Delivery::Receipted(delivery) => {
            // The receipt has been verified. The note is delivered once the receipt is saved.
            outbox.store_receipt(name, &delivery.bytes)?;
            let rival_status = rival::fetch_status(&client, &delivery).await;
            let path = outbox.disk().path().join(format!("{name}.receipt"));
            let mut result = receipted_result(result, &path, &delivery, rival_status);
            if client.election().latest_version().rules().has_embargo()
                && delivery.effect != Effect::Trial
                && delivery.receipt.leaf().unit().is_some()
            {
                let comparison =
                    rival::compare_second_entry(&client, delivery.receipt.leaf()).await;
                result.message.extend(comparison);
                let night = connections.night_state().await;
                if !night.is_ok_and(|night| !night.embargoed) {
                    result.add_line("The receipt contains what you signed. Share it only once the embargo has ended.");
                }
            }
            Ok(result)
        }
        Delivery::Refused { refusal, node } => {
            outbox.mark_refused(name, &refusal)?;
            Ok(refused_result(result, refusal, note, node, connections))
        }
        Delivery::NoReceiptYet(not_yet) => {
            if let Some((effect, leaf)) = not_yet.claimed_record {
                let recorded = UnprovenRecord {
                    leaf_index: leaf.index.get(),
                    effect,
                };
                outbox.mark_recorded(name, &recorded)?;
            }
            Ok(pending_result(result, &not_yet, connections))
        }
    }
}

fn receipted_result(
    result: SendResult,
    path: &Path,
    delivery: &DeliveryReceipt<receipt::Receipt>,
    rival_status: Option<RivalStatus>,
) -> SendResult {
    let proof = &delivery.receipt;
    let plain_verdict = verdict(delivery.effect, proof.leaf().unit().is_some());
    let (exit, verdict) = rival_status.map_or(plain_verdict, RivalStatus::exit_and_headline);
    // A rival stays a rival, even if the node only answers that it is already recorded.
    let effect = match rival_status {
        Some(RivalStatus::Rival) => Effect::Rival,
        Some(_) | None => delivery.effect,
    };
    let paper_hint = if matches!(proof.leaf(), Leaf::Submission(_)) && effect != Effect::Trial {
        "   write it on the paper sheet"
    } else {
        ""
    };
    let code = proof.code();
    let file = path.display();
    let nodes = proof.cosigners().iter().map(|it| it.id.as_str().to_owned());
    let is_contradiction = effect == Effect::Rival && exit == Exit::Conflict;
    SendResult {
        message: format!("{verdict}\n  code     {code}{paper_hint}\n  receipt  {file}"),
        outcome: Some(Outcome::Receipted {
            effect,
            same_figures: rival_status == Some(RivalStatus::SameFigures),
            leaf_index: proof.index().get(),
            leaf_hash: proof.leaf_hash().to_hex(),
            code: code.to_string(),
            receipt: path.to_str().map(str::to_owned),
            attempts: delivery.attempts,
            cosigned_by: nodes.collect(),
        }),
        state: "receipted",
        exit,
        contradicted_report: delivery.head.filter(|_| is_contradiction),
        ..result
    }
}

/// The exit and first line if no other report counts for the unit.
const fn verdict(effect: Effect, has_unit: bool) -> (Exit, &'static str) {
    match (effect, has_unit) {
        (Effect::Recorded, true) => (Exit::Done, "Received."),
        (Effect::Recorded, false) | (Effect::Applied, _) => (Exit::Done, "Recorded."),
        (Effect::Corrected, _) => (Exit::Done, "Received: it replaces the previous report."),
        (Effect::AlreadyRecorded | Effect::Repeated, _) => {
            (Exit::Done, "Received before: this is the same report.")
        }
        (Effect::Superseded, _) => (
            Exit::Done,
            "Received late: a correction has already replaced it.",
        ),
        (Effect::Rival, _) => RivalStatus::Rival.exit_and_headline(),
        (Effect::Trial, _) => (
            Exit::Conflict,
            "Received as a trial: it does not count, because it was signed before the day of the election.\n\
             On the night, send the real figures with the same command. If these are real, check this computer's date and call headquarters.",
        ),
        (Effect::Stray, _) => (
            Exit::Conflict,
            "Received, but this precinct was closed, meets with another or is the test line: it does not count. Call headquarters.",
        ),
    }
}

/// The nodes' advice about a revoked key is meant for chairs.
fn advice_for_headquarters(refusal: &NodeRefusal, note: &SignedNote) -> Option<String> {
    let leaf = Leaf::parse(note).ok()?;
    let Signers::Role { role, .. } = leaf.signers() else {
        return None;
    };
    // In an enrolment, the revoked key may also be the one to enrol.
    if refusal.code != Refusal::RevokedKey.code() || matches!(leaf, Leaf::Enrol(_)) {
        return None;
    }
    let lines = note.signatures().iter();
    let names: Vec<String> = lines.map(|line| format!("`{}`", line.name)).collect();
    Some(format!(
        "the key {} is no longer in force; have another {role} sign, or ask two registrars to run `tally enrol`",
        names.join(" or ")
    ))
}

fn refused_result(
    result: SendResult,
    refusal: NodeRefusal,
    note: &SignedNote,
    node: usize,
    connections: &Connections,
) -> SendResult {
    let node = node_name(connections, node);
    let advice = advice_for_headquarters(&refusal, note).unwrap_or_else(|| refusal.advice.clone());
    let suffix = match connections.addresses().count() {
        0 | 1 => "",
        _ => " and most of the others",
    };
    SendResult {
        message: format!(
            "Refused ({}): {}\n  now: {advice}\n  answered by {node}{suffix}; it stays in the outbox",
            refusal.code, refusal.message,
        ),
        outcome: Some(Outcome::Refused {
            leaf_index: refusal.leaf_index,
            refusal: refusal.clone(),
            attempts: 0,
        }),
        state: "refused",
        exit: Exit::Refused,
        refusal: Some(refusal),
        ..result
    }
}

fn pending_result(
    mut result: SendResult,
    not_yet: &NoReceiptYet,
    connections: &Connections,
) -> SendResult {
    if let Some((effect, leaf)) = &not_yet.claimed_record {
        result.state = "recorded";
        result.claimed_record = Some(ClaimedRecord {
            effect: *effect,
            leaf_index: leaf.index.get(),
            leaf_hash: leaf.hash.to_hex(),
        });
        let news = "Recorded, but too few nodes have confirmed it for a receipt.";
        result.message = format!("{news}\n{}", result.message);
    }
    for (node, error) in &not_yet.failures {
        result.add_line(&format!("  {}: {error}", node_name(connections, *node)));
    }
    result.add_line("Try again with `tally outbox send`; sending twice is harmless.");
    result.with_attempts(not_yet.attempts)
}

fn node_name(connections: &Connections, node: usize) -> &str {
    let address = connections.address(node);
    address.map_or("a node", NodeAddress::as_str)
}

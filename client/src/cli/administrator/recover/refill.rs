//! `tally recover refill`: sends again what receipts, outboxes and other copies of the log still have, except what people
//! must decide anew.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use admin::auditor::log::fetch::fetch_log;
use caucus::UnitId;
use clap::Args;
use cluster_client::Client;
use cluster_client::answer::Effect;
use cluster_client::connection::{self, Connections};
use cluster_client::retry::Delivery;
use receipt::{Election, Leaf};
use serde::Serialize;
use tlog::SignedNote;

use super::blocking_acts;
use super::lost_notes::{NoteSources, ParsedNote, is_canary};
use crate::cli::shared::args::{NetworkAndBundleFlags, RetryFlag};
use crate::cli::shared::{CliError, CliResult, Exit, Output, ReadKeyFlag, effect, file_io, trust};

/// Send reports and acts again that the log has lost, in their original order.
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("given").args(["receipts", "logs"]).multiple(true).required(true))]
#[command(after_help = "\
They are sent with the same bytes, and none is recorded twice. Old receipts are not changed. Then
the command sends the reports and second entries in the outboxes that never got a receipt (`*.note`).
`tally recover start` does the same before the nodes take new reports, which is safer.

It publishes and certifies nothing, and sends no other act without a receipt, because its signers
may have changed their minds. It lists those acts under \"sign again\". With safeguards, reports that
followed a lost certification are sent only after a new one, and reviewers must decide about them
again. Withhold the results meanwhile if their lost reviews had changed them.

It ends with 4 if it has left out an act, or if a result may differ from the one in the lost log.

Example:
  tally recover refill --receipts outbox campaign-a --bundle bundle --out again")]
pub(crate) struct ResendLost {
    #[command(flatten)]
    sources: NoteSources,
    /// The folder for the new receipts.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl ResendLost {
    pub(super) async fn run(self, output: Output) -> CliResult {
        file_io::make_folder(&self.out)?;
        let (opened, connections, _) =
            trust::open_for_sending(output, &self.remote, &self.out).await?;
        let connections = connections.ok_or_else(|| {
            CliError::usage("no nodes were given").advise("give --nodes and --ca")
        })?;
        let connections = self.reader.add_to(output, connections)?;
        let connections = connections.with_patience(self.retry.schedule().budget);
        let log = longest_log(&connections).await;
        let recovered_len = recovered_size(&opened.election);
        let current_log = (log.as_deref().unwrap_or_default(), recovered_len);
        let notes = self.sources.read_notes(&opened, current_log, output)?;
        let client = Client::new(connections, Arc::clone(&opened.election))
            .with_schedule(self.retry.schedule());
        let refill_summary = send(&client, &notes, log.as_deref(), &self.out).await?;
        output.result("tally.refilled/v1", &refill_summary, || {
            refill_summary.text()
        })?;
        Ok(refill_summary.exit())
    }
}

/// The leaves of the node that has the most; `None` if no node sends them, as under an embargo.
pub(super) async fn longest_log(connections: &Connections) -> Option<Vec<Vec<u8>>> {
    let nodes = 0..connections.addresses().count();
    let logs = futures::future::join_all(nodes.map(|node| fetch_log(connections, node)));
    logs.await.into_iter().flatten().max_by_key(Vec::len)
}

/// How many leaves the newest recovery has taken from its copy; zero if there was none.
fn recovered_size(election: &Election) -> usize {
    let mut versions = election.versions().iter().rev();
    let recovered = versions.find_map(|it| it.manifest().recovered_prefix.as_ref());
    recovered.map_or(0, |it| usize::try_from(it.size.get()).unwrap_or(usize::MAX))
}

/// Sends the notes in their order, and saves the new receipts in `folder`. `log` has the leaves before the first of them.
pub(super) async fn send(
    client: &Client,
    notes: &[ParsedNote],
    log: Option<&[Vec<u8>]>,
    folder: &Path,
) -> CliResult<RefillSummary> {
    let connections = client.connections();
    let election = client.election();
    let newer = log.map(|log| newer_notes(log, notes, election));
    let mut triage = Triage {
        connections,
        has_safeguards: election.latest().rules().has_safeguards(),
        is_certified_again: newer.iter().flatten().any(|it| certifies(&it.leaf)),
        late_units: None,
    };
    let was_certified = triage.is_certified().await;
    let was_certified = was_certified
        .map_err(|error| trust::no_answer("check whether the results are certified", &error))?;
    let in_log: HashSet<&[u8]> = log.into_iter().flatten().map(Vec::as_slice).collect();
    let mut summary = RefillSummary::default();
    for lost in notes {
        let name = describe_note(lost);
        match triage.decide(lost).await {
            Ok(Decision::Done) => {}
            Ok(Decision::SignAgain) => summary.sign_again.push(name),
            Ok(Decision::AfterCertification) => summary.after_certification.push(name),
            Ok(Decision::Send) => match resend(client, &lost.note, &in_log, folder).await? {
                Ok(effect) => summary.add(lost, effect, newer.as_deref(), election),
                Err(why) => summary.not_sent.push(format!("{name}: {why}")),
            },
            // What becomes of the later notes depends on this one.
            Err(error) => {
                let line = format!("{name}, and all after it: {error}");
                summary.not_checked.push(line);
                break;
            }
        }
    }
    match triage.is_certified().await {
        Ok(is_certified) => summary.changes_certified = was_certified && !is_certified,
        Err(error) if was_certified => summary.not_checked.push(format!(
            "whether the certified results have changed: {error}"
        )),
        Err(_) => {}
    }
    Ok(summary)
}

/// The notes that the log has taken since the loss, without those that were sent again.
fn newer_notes(log: &[Vec<u8>], lost: &[ParsedNote], election: &Election) -> Vec<ParsedNote> {
    let start = match recovered_size(election) {
        0 => lost.iter().filter_map(|it| it.old_index).min(),
        recovered_len => u64::try_from(recovered_len).ok(),
    };
    let lost: HashSet<&[u8]> = lost.iter().map(|it| it.note.bytes()).collect();
    let newer = (0..).zip(log).filter(|(index, entry)| {
        start.is_some_and(|start| *index >= start) && !lost.contains(entry.as_slice())
    });
    let note = |(index, entry): (u64, &Vec<u8>)| {
        ParsedNote::new(format!("leaf {index}"), entry, Some(index))
    };
    newer.filter_map(note).collect()
}

enum Decision {
    Send,
    /// Only its signers can say whether the act is still wanted.
    SignAgain,
    /// Before a new certification, one chair's late report would change the certified figures.
    AfterCertification,
    /// The state is already what the act asked for.
    Done,
}

/// Decides about the notes in their old order, each by the state after the one before.
struct Triage<'c> {
    connections: &'c Connections,
    has_safeguards: bool,
    /// Whether publishers have certified since the loss. The copy's own certification is older than a lost one.
    is_certified_again: bool,
    /// After a lost certification: the units whose reports are kept back.
    late_units: Option<BTreeSet<UnitId>>,
}

impl Triage<'_> {
    async fn decide(&mut self, lost: &ParsedNote) -> Result<Decision, connection::Error> {
        let leaf = &lost.leaf;
        let decision = if lost.old_index.is_none()
            && !matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_))
        {
            Decision::SignAgain
        } else if certifies(leaf) {
            let certification = self.connections.night_state().await?.certification;
            if self.is_certified_again && certification == "certified" {
                return Ok(Decision::Done);
            }
            if self.has_safeguards && !["certified", "corrected"].contains(&certification.as_str())
            {
                self.late_units.get_or_insert_default();
            }
            Decision::SignAgain
        } else if matches!(leaf, Leaf::Publish(_)) {
            let night = self.connections.night_state().await?;
            if night.published > 0 && night.published == night.reported {
                return Ok(Decision::Done);
            }
            Decision::SignAgain
        } else if self.is_late(leaf) {
            Decision::AfterCertification
        } else {
            return Ok(Decision::Send);
        };
        // The note may be in the log all the same. An embargo may hide that, and then the note is listed.
        match self.connections.effect_of(lost.note.text()).await {
            Ok(effect) if effect.recorded => Ok(Decision::Done),
            Err(error) if error.embargo_notice().is_none() => Err(error),
            Ok(_) | Err(_) => Ok(decision),
        }
    }

    async fn is_certified(&self) -> Result<bool, connection::Error> {
        Ok(self.connections.night_state().await?.certification == "certified")
    }

    /// Whether this is a late report, or may refer to one. A new count has its own figures.
    fn is_late(&mut self, leaf: &Leaf) -> bool {
        let (Some(units), Some(unit)) = (&mut self.late_units, leaf.unit()) else {
            return false;
        };
        if matches!(leaf, Leaf::Submission(_)) {
            units.insert(unit.clone());
        }
        units.contains(unit)
            && !matches!(
                leaf,
                Leaf::Recanvass(_) | Leaf::Recount(_) | Leaf::CellCorrection(_)
            )
    }
}

/// What a refill has done, and what people must look at.
#[derive(Default, Serialize)]
pub(super) struct RefillSummary {
    sent: usize,
    /// How many of them the log lacked until now.
    recorded: usize,
    /// The last recorded leaf of the old log before which some leaves were not handed in.
    gap_before: Option<u64>,
    not_sent: Vec<String>,
    not_checked: Vec<String>,
    sign_again: Vec<String>,
    after_certification: Vec<String>,
    /// With safeguards, the corrections that have replaced figures, although a confirmation may be missing.
    corrections: Vec<String>,
    /// The reports that do not count, because another history has another report of their unit.
    rivals: Vec<String>,
    /// The new notes that a lost act would have stopped.
    #[serde(rename = "unguarded")]
    not_blocked: Vec<String>,
    /// Whether the results were certified before, and have changed.
    changes_certified: bool,
}

impl RefillSummary {
    /// `newer` is `None` if the log cannot be read.
    fn add(
        &mut self,
        lost: &ParsedNote,
        effect: Effect,
        newer: Option<&[ParsedNote]>,
        election: &Election,
    ) {
        let name = describe_note(lost);
        let is_new = !matches!(effect, Effect::AlreadyRecorded | Effect::Trial);
        let adds_to_sent = is_new || lost.follows_recovered_copy || lost.old_index.is_none();
        self.sent = self.sent.saturating_add(adds_to_sent.into());
        if is_new {
            self.recorded = self.recorded.saturating_add(1);
            let after_gap = lost.old_index.filter(|_| lost.follows_gap);
            self.gap_before = self.gap_before.max(after_gap);
        }
        if !is_new || is_canary(&lost.leaf, election) {
            return;
        }
        let has_safeguards = election.latest().rules().has_safeguards();
        if effect == Effect::Corrected && lost.follows_gap && has_safeguards {
            self.corrections.push(name.clone());
        }
        let mut new_notes = newer.into_iter().flatten();
        let is_contested =
            !lost.follows_recovered_copy || new_notes.any(|it| it.leaf.unit() == lost.leaf.unit());
        if matches!(effect, Effect::Rival | Effect::Stray) && is_contested {
            self.rivals.push(name.clone());
        }
        if newer.is_none() && blocking_acts::can_block(&lost.leaf) {
            let line = format!(
                "not checked for {name}: no node sends the log; under an embargo give --read-key"
            );
            self.not_blocked.push(line);
        }
        for new in newer.into_iter().flatten() {
            if blocking_acts::would_block(&lost.leaf, new, election) {
                self.not_blocked
                    .push(format!("{}; stopped by {name}", describe_note(new)));
            }
        }
    }

    fn sections(&self) -> [(&'static str, &[String]); 7] {
        [
            (
                "not checked, because no node has answered; run `tally recover refill` again, and look at `tally results`:",
                &self.not_checked,
            ),
            (
                "these came while an act was lost that would have stopped them; reviewers must check them against the paper:",
                &self.not_blocked,
            ),
            (
                "these corrections count now, but waited for reviewers if a confirmation before them is lost; compare them with the paper:",
                &self.corrections,
            ),
            (
                "these are in the log, but another report counts for their precincts; reviewers must decide:",
                &self.rivals,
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
        ]
    }

    pub(super) fn exit(&self) -> Exit {
        let is_complete = self.sections().iter().all(|(_, list)| list.is_empty());
        Exit::Refused.or_done_if(is_complete && !self.changes_certified)
    }

    /// As [`Self::exit`], but acts that their signers must sign again are expected: every recovery leaves some.
    pub(super) fn exit_ignoring_sign_again(self) -> Exit {
        let sign_again = Vec::new();
        Self { sign_again, ..self }.exit()
    }

    pub(super) fn text(&self) -> String {
        let recorded = self.recorded;
        let mut lines = vec![format!("lost notes that were recorded now: {recorded}")];
        lines.extend(self.gap_before.map(|leaf| {
            format!(
                "this command got no receipt for some leaves before leaf {leaf} of the old log; ask the chairs of all \
                 precincts without a report"
            )
        }));
        let changed = "the certified results have changed; publishers must check them, then close and certify again";
        lines.extend(self.changes_certified.then(|| changed.to_owned()));
        for (heading, list) in self.sections() {
            lines.extend((!list.is_empty()).then(|| heading.to_owned()));
            lines.extend(list.iter().map(|act| format!("  {act}")));
        }
        lines.join("\n")
    }
}

fn describe_note(note: &ParsedNote) -> String {
    format!("{}: {}", note.source_name, describe_leaf(&note.leaf))
}

fn certifies(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Close(close) if close.certified_totals().is_some())
}

fn describe_leaf(leaf: &Leaf) -> String {
    if certifies(leaf) {
        return "the certification; publishers compare today's totals with those that they certified, then close and certify again".to_owned();
    }
    let scope = effect::as_publish_or_hold(leaf).map(|gate| gate.scope.to_string());
    let subject = scope.or_else(|| leaf.unit().map(ToString::to_string));
    let subject = subject.map_or_default(|it| format!(" of {it}"));
    format!("{}{subject}", leaf.kind())
}

/// Sends a note again and saves its receipt. Returns what recording it did, or why there is no receipt.
async fn resend(
    client: &Client,
    note: &SignedNote,
    in_log: &HashSet<&[u8]>,
    out: &Path,
) -> CliResult<Result<Effect, String>> {
    let is_new = !in_log.contains(note.bytes());
    match client
        .clone()
        .sending_new_notes(is_new)
        .submit_signed(note)
        .await
    {
        Delivery::Receipted(receipted) => {
            let file = out.join(format!("{}.receipt", receipted.receipt.code()));
            file_io::replace(&file, &receipted.receipt.to_bytes())?;
            // If an attempt without an answer has recorded a report that is not current, people must look at it.
            let is_own_retry = is_new && receipted.attempts > 1;
            Ok(Ok(
                if is_own_retry && receipted.effect == Effect::AlreadyRecorded {
                    Effect::Rival
                } else {
                    receipted.effect
                },
            ))
        }
        Delivery::Refused { refusal, .. } => Ok(Err(refusal.message)),
        Delivery::NotYet(_) => Ok(Err("no receipt in time; run this command again".to_owned())),
    }
}

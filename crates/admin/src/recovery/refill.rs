//! Sends again what receipts, outboxes and other copies of the log still have, except what people must decide anew.

use std::collections::{BTreeSet, HashSet};
use std::fmt;
use std::path::Path;

use caucus::UnitId;
use cluster_client::answer::Effect;
use cluster_client::connection::{self, Connections};
use cluster_client::retry::Delivery;
use cluster_client::{CliError, CliResult, Client, Exit, Narrator, file_io};
use proto::convert::words::Certification;
use receipt::leaf::{KeyReference, Scope};
use receipt::{Bundle, Election, Leaf, Receipt};
use serde::Serialize;
use tlog::SignedNote;

use super::GAP_ADVICE;
use super::lost_notes::{ParsedNote, SurvivingData, certifies, is_canary};
use crate::auditor::log::fetch::fetch_log;

/// The cluster before the first note is sent again.
#[derive(Debug)]
pub struct Refill {
    client: Client,
    /// The leaves of the node that has the most; `None` if no node sends them, as under an embargo.
    pub(super) longest_log: Option<Vec<Vec<u8>>>,
    was_certified: bool,
}

/// What a refill has done, and one line for each note that people must look at.
#[derive(Debug, Default, Serialize)]
pub struct RefillSummary {
    pub sent: usize,
    /// How many of them the log lacked until now.
    pub recorded: usize,
    /// The last recorded leaf of the old log before which some leaves were not handed in.
    pub gap_before: Option<u64>,
    /// The nodes have refused these.
    pub not_sent: Vec<String>,
    /// No node has answered about these.
    pub not_checked: Vec<String>,
    /// Only their signers can say whether these acts are still wanted.
    pub sign_again: Vec<String>,
    /// Before a new certification, one chair's late report would change the certified figures.
    pub after_certification: Vec<String>,
    /// With safeguards, corrections that have replaced figures, although a confirmation may be missing.
    pub corrections: Vec<String>,
    /// These reports do not count, because another history has other reports of their units.
    pub rivals: Vec<String>,
    /// New notes that a lost act would have stopped, or may have.
    #[serde(rename = "unguarded")]
    pub not_blocked: Vec<String>,
    /// Whether the results were certified before, and have changed.
    pub changes_certified: bool,
    /// Whether a note got no answer, so that it and the later ones may be missing.
    #[serde(skip)]
    has_stopped: bool,
}

impl Refill {
    pub async fn begin(client: Client) -> Result<Self, connection::Error> {
        let connections = client.connections();
        let nodes = 0..connections.addresses().count();
        let logs = futures::future::join_all(nodes.map(|node| fetch_log(connections, node)));
        let longest_log = logs.await.into_iter().flatten().max_by_key(Vec::len);
        let was_certified = connections.certification().await? == Certification::Certified;
        Ok(Self {
            client,
            longest_log,
            was_certified,
        })
    }

    /// Sends the lost notes in their order, and saves the new receipts in `output_folder`.
    /// `name` names a note for the reader.
    pub async fn run(
        &self,
        bundle: &Bundle,
        surviving_data: &SurvivingData,
        output_folder: &Path,
        narrator: impl Narrator,
        name: impl Fn(&ParsedNote) -> String,
    ) -> CliResult<RefillSummary> {
        let election = self.client.election();
        let log = self.longest_log.as_deref().unwrap_or_default();
        let notes =
            surviving_data.read_notes(bundle, election, log, recovered_size(election), narrator)?;
        self.send(notes, output_folder, name).await
    }

    pub(super) async fn send(
        &self,
        notes: Vec<ParsedNote>,
        output_folder: &Path,
        name: impl Fn(&ParsedNote) -> String,
    ) -> CliResult<RefillSummary> {
        let connections = self.client.connections();
        let election = self.client.election();
        let log = self.longest_log.as_deref();
        let newer = log.map(|log| newer_notes(log, &notes, election));
        let mut triage = Triage {
            connections,
            has_safeguards: election.latest_version().rules().has_safeguards(),
            is_certified_again: newer.iter().flatten().any(|it| certifies(&it.leaf)),
            late_units: None,
        };
        let in_log: HashSet<&[u8]> = log.into_iter().flatten().map(Vec::as_slice).collect();
        let mut summary = RefillSummary::default();
        for lost in notes {
            match triage.decide(&lost).await {
                Ok(Decision::Done) => {}
                Ok(Decision::SignAgain) => summary.sign_again.push(name(&lost)),
                Ok(Decision::KeepBack) => summary.after_certification.push(name(&lost)),
                Ok(Decision::Send) => {
                    match resend(&self.client, &lost.note, &in_log, output_folder).await? {
                        Delivery::Receipted(it) => {
                            summary.add(&lost, it.effect, newer.as_deref(), election, &name);
                        }
                        Delivery::Refused { refusal, .. } => {
                            let why = refusal.message;
                            summary.not_sent.push(format!("{}: {why}", name(&lost)));
                        }
                        Delivery::NoReceiptYet(_) => {
                            summary.stop_at(&name(&lost), "no receipt in time");
                        }
                    }
                }
                Err(error) => summary.stop_at(&name(&lost), &error.to_string()),
            }
            // What becomes of the later notes depends on this one.
            if summary.has_stopped {
                break;
            }
        }
        if self.was_certified {
            match connections.certification().await {
                Ok(now) => summary.changes_certified = now != Certification::Certified,
                Err(error) => {
                    let line = format!("whether the certified results have changed: {error}");
                    summary.not_checked.push(line);
                }
            }
        }
        Ok(summary)
    }
}

impl RefillSummary {
    /// Whether people have nothing to look at.
    pub fn is_complete(&self) -> bool {
        self.sections().iter().all(|(_, list)| list.is_empty()) && !self.changes_certified
    }

    /// Fails unless every note got an answer. Only then may the nodes take new notes.
    pub(super) fn expect_all_answered(&self) -> CliResult<()> {
        if !self.has_stopped {
            return Ok(());
        }
        let what = "lost entries may still be missing, so the nodes take no new report yet";
        let advice = "check the nodes with `tally status`, and run this command again; it continues where it stopped";
        Err(CliError::new(Exit::NoAnswer, what).advise(advice))
    }

    fn sections(&self) -> [(&'static str, &[String]); 7] {
        [
            (
                "not checked, because no node has answered; run this command again, and look at `tally results`:",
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

    fn stop_at(&mut self, note_name: &str, why: &str) {
        let line = format!("{note_name}, and all after it: {why}");
        self.not_checked.push(line);
        self.has_stopped = true;
    }

    /// `newer` is `None` if the log cannot be read.
    fn add(
        &mut self,
        lost_note: &ParsedNote,
        effect: Effect,
        newer: Option<&[ParsedNote]>,
        election: &Election,
        name: impl Fn(&ParsedNote) -> String,
    ) {
        let is_new = !matches!(effect, Effect::AlreadyRecorded | Effect::Trial);
        let adds_to_sent =
            is_new || lost_note.follows_recovered_copy || lost_note.old_index.is_none();
        self.sent = self.sent.saturating_add(adds_to_sent.into());
        if is_new {
            self.recorded = self.recorded.saturating_add(1);
            let after_gap = lost_note.old_index.filter(|_| lost_note.follows_gap);
            self.gap_before = self.gap_before.max(after_gap);
        }
        if !is_new || is_canary(&lost_note.leaf, election) {
            return;
        }
        let lost_name = name(lost_note);
        let has_safeguards = election.latest_version().rules().has_safeguards();
        if effect == Effect::Corrected && lost_note.follows_gap && has_safeguards {
            self.corrections.push(lost_name.clone());
        }
        let mut new_notes = newer.into_iter().flatten();
        let is_contested = !lost_note.follows_recovered_copy
            || new_notes.any(|it| it.leaf.unit() == lost_note.leaf.unit());
        if matches!(effect, Effect::Rival | Effect::Stray) && is_contested {
            self.rivals.push(lost_name.clone());
        }
        let can_block =
            matches!(lost_note.leaf, Leaf::Revoke(_) | Leaf::Hold(_)) || confirms(&lost_note.leaf);
        if newer.is_none() && can_block {
            self.not_blocked.push(format!(
                "not checked for {lost_name}: no node sends the log; under an embargo give --read-key"
            ));
        }
        for new in newer.into_iter().flatten() {
            if would_block(&lost_note.leaf, new, election) {
                let line = format!("{}; stopped by {lost_name}", name(new));
                self.not_blocked.push(line);
            }
        }
    }
}

impl fmt::Display for RefillSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let recorded = self.recorded;
        let mut lines = vec![format!("lost entries that were recorded now: {recorded}")];
        lines.extend(self.gap_before.map(|_| GAP_ADVICE.to_owned()));
        let changed = "the certified results have changed; publishers must check them, then close and certify again";
        lines.extend(self.changes_certified.then(|| changed.to_owned()));
        for (heading, list) in self.sections() {
            lines.extend((!list.is_empty()).then(|| heading.to_owned()));
            lines.extend(list.iter().map(|act| format!("  {act}")));
        }
        f.write_str(&lines.join("\n"))
    }
}

/// How many leaves the newest recovery has taken from its copy; zero if there was none.
fn recovered_size(election: &Election) -> usize {
    let mut versions = election.versions().iter().rev();
    let recovered_prefix = versions.find_map(|it| it.manifest().recovered_prefix.as_ref());
    recovered_prefix.map_or(0, |it| usize::try_from(it.size.get()).unwrap_or(usize::MAX))
}

/// The notes that the log has taken since the loss, without those that were sent again.
fn newer_notes(log: &[Vec<u8>], lost_notes: &[ParsedNote], election: &Election) -> Vec<ParsedNote> {
    let start = match recovered_size(election) {
        0 => lost_notes.iter().filter_map(|it| it.old_index).min(),
        recovered_len => u64::try_from(recovered_len).ok(),
    };
    let lost_notes: HashSet<&[u8]> = lost_notes.iter().map(|it| it.note.bytes()).collect();
    let newer = (0..).zip(log).filter(|(index, entry)| {
        start.is_some_and(|start| *index >= start) && !lost_notes.contains(entry.as_slice())
    });
    let note = |(index, entry): (u64, &Vec<u8>)| {
        ParsedNote::new(format!("leaf {index}"), entry, Some(index))
    };
    newer.filter_map(note).collect()
}

enum Decision {
    Send,
    SignAgain,
    /// It followed a lost certification.
    KeepBack,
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
    async fn decide(&mut self, lost_note: &ParsedNote) -> Result<Decision, connection::Error> {
        let leaf = &lost_note.leaf;
        let decision = if lost_note.old_index.is_none()
            && !matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_))
        {
            Decision::SignAgain
        } else if certifies(leaf) {
            let certification = self.connections.certification().await?;
            if self.is_certified_again && certification == Certification::Certified {
                return Ok(Decision::Done);
            }
            if self.has_safeguards && certification == Certification::Uncertified {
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
            Decision::KeepBack
        } else {
            return Ok(Decision::Send);
        };
        // The note may be in the log all the same. An embargo may hide that, and then the note is listed.
        match self.connections.effect_of(lost_note.note.text()).await {
            Ok(effect) if effect.recorded => Ok(Decision::Done),
            Err(error) if error.embargo_notice().is_none() => Err(error),
            Ok(_) | Err(_) => Ok(decision),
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
        units.contains(unit)
            && !matches!(
                leaf,
                Leaf::Recanvass(_) | Leaf::Recount(_) | Leaf::CellCorrection(_)
            )
    }
}

/// Sends a note again and saves its receipt.
async fn resend(
    client: &Client,
    note: &SignedNote,
    in_log: &HashSet<&[u8]>,
    output_folder: &Path,
) -> CliResult<Delivery<Receipt>> {
    let is_new = !in_log.contains(note.bytes());
    let client = client.clone().sending_new_notes(is_new);
    let mut delivery = client.submit_signed(note).await;
    if let Delivery::Receipted(delivered) = &mut delivery {
        let file = output_folder.join(format!("{}.receipt", delivered.receipt.code()));
        file_io::replace(&file, &delivered.receipt.to_bytes())?;
        // If an attempt without an answer has recorded a report that is not current, people must look at it.
        let is_own_retry = is_new && delivered.attempts > 1;
        if is_own_retry && delivered.effect == Effect::AlreadyRecorded {
            delivered.effect = Effect::Rival;
        }
    }
    Ok(delivery)
}

/// Whether the lost note `lost_act` would have stopped `new_note`, which was recorded while it was missing.
fn would_block(lost_act: &Leaf, new_note: &ParsedNote, election: &Election) -> bool {
    if let Leaf::Revoke(revoke) = lost_act {
        let mut signers = new_note.note.signatures().iter();
        return signers.any(|line| KeyReference::of_line(line) == revoke.key);
    }
    let Leaf::Submission(report) = &new_note.leaf else {
        return false;
    };
    if let Leaf::Hold(hold) = lost_act {
        let roster = election.latest_version().roster();
        let unit = roster.unit(&report.unit);
        let is_covered = match &hold.scope {
            Scope::All => true,
            Scope::County(id) => unit.is_some_and(|it| roster.is_in_county(it, id)),
            Scope::Unit(id) => report.unit == *id,
        };
        return is_covered && !is_canary(&new_note.leaf, election);
    }
    let is_correction = lost_act.unit() == Some(&report.unit) && report.supersedes.is_some();
    confirms(lost_act) && is_correction && election.latest_version().rules().has_safeguards()
}

/// Whether an act can confirm a unit's figures.
const fn confirms(leaf: &Leaf) -> bool {
    matches!(
        leaf,
        Leaf::Attest(_)
            | Leaf::Review(_)
            | Leaf::Recanvass(_)
            | Leaf::Recount(_)
            | Leaf::CellCorrection(_)
    )
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::sync::Arc;
    use std::time::Duration;

    use cluster_client::connection::NodeAddress;
    use cluster_client::retry::RetrySchedule;
    use testkit::Fixture;
    use tlog::UnixSeconds;

    use super::*;
    use crate::certificate::CertificateAuthority;

    #[tokio::test]
    async fn send_stops_at_a_note_without_an_answer_and_forbids_the_opening() {
        let fixture = Fixture::small();
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let mute_node = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = NodeAddress::parse(&mute_node.local_addr().unwrap().to_string()).unwrap();
        let now = UnixSeconds::new(1_700_000_000);
        let authority = CertificateAuthority::new(&fixture.election, now).unwrap();
        let ca_pem = authority.certificate_and_key().certificate.as_bytes();
        let connections = Connections::open(&[address], ca_pem).unwrap();
        let schedule = RetrySchedule {
            time_limit: Duration::from_millis(20),
            ..RetrySchedule::default()
        };
        let refill = Refill {
            client: Client::new(connections, Arc::new(election)).with_schedule(schedule),
            longest_log: None,
            was_certified: false,
        };
        let reports = (1..=2_u64).zip(&fixture.night.reports);
        let notes = reports.filter_map(|(index, report)| {
            let note = fixture.first_report_note(report);
            ParsedNote::new(format!("report {index}"), note.bytes(), Some(index))
        });
        let output_folder = tempfile::tempdir().unwrap();
        let name = |note: &ParsedNote| note.source_name.clone();

        let sending = refill.send(notes.collect(), output_folder.path(), name);
        let summary = Box::pin(sending).await.unwrap();

        let expected = "report 1, and all after it: no receipt in time";
        assert_eq!(summary.not_checked, [expected]);
        assert!(summary.not_sent.is_empty() && !summary.is_complete());
        let failure = summary.expect_all_answered().unwrap_err();
        assert_eq!(failure.exit, Exit::NoAnswer);
    }
}

//! Chairs who report. Each note is signed, kept in an outbox on disk, and sent until its receipt verifies, as `tally
//! submit` does it.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};
use caucus::{SubmissionId, UnitId, Worksheet};
use cluster_client::answer::{Effect, Head, NodeRefusal};
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::disk::Directory;
use cluster_client::outbox::{EntryName, Outbox};
use cluster_client::random::Random;
use cluster_client::retry::{Delivery, RetrySchedule};
use cluster_client::{Client, chair};
use receipt::leaf::{Evidence, Gate, Scope, StatedReason};
use receipt::{Header, Leaf, Receipt};
use rehearsal::deliver;
use tlog::{LeafHash, NoteError, SignedNote, SignerKey, UnixSeconds, sha256};

/// A schedule with retries that outlast a change of leader.
pub const PATIENT_RETRIES: RetrySchedule = RetrySchedule {
    time_limit: Duration::from_secs(30),
    cosignature_wait: Duration::from_secs(2),
    hedge_delay: Duration::from_millis(700),
    first_pause: Duration::from_millis(10),
    longest_pause: Duration::from_millis(40),
};

/// The contents of a report, without its header.
#[derive(Debug, Clone)]
pub struct Report {
    pub unit: UnitId,
    /// 1 for the first report of a unit; a correction has the number of the current report plus 1.
    pub seq: u64,
    /// The current report, if this one corrects it.
    pub supersedes: Option<LeafHash>,
    pub worksheet: Worksheet,
    /// Photographs of the sheet, by hash.
    pub evidence: Vec<Evidence>,
}

impl Report {
    pub fn first(unit: UnitId, worksheet: Worksheet) -> Report {
        Report {
            unit,
            seq: 1,
            supersedes: None,
            worksheet,
            evidence: Vec::new(),
        }
    }

    pub fn sign(self, header: Header, key: &SignerKey) -> Result<SignedNote, NoteError> {
        let mut submission = chair::first_report(header, &self.unit, self.worksheet);
        submission.seq = self.seq;
        submission.supersedes = self.supersedes;
        submission.figures.evidence = self.evidence;
        chair::sign(&Leaf::from(submission), &[key])
    }
}

/// The connections, clock and outbox that all chairs share.
#[derive(Debug)]
pub struct ChairClient {
    /// Connections and the election.
    pub inner: Client,
    /// The clock for the times of sending and receiving.
    pub clock: SystemClock,
    /// The folder for notes and receipts.
    pub outbox: Outbox<Directory>,
    /// The claimed time of every note. It is fixed, so that signing a report again gives the same note.
    time: UnixSeconds,
}

#[derive(Debug, Clone)]
pub struct ReceiptedNote {
    /// The effect of recording it, as the node reported it.
    pub effect: Effect,
    pub receipt: Receipt,
    /// The unit's current report, as the node reported it.
    pub head: Option<Head>,
    /// When it was first sent, by the shared clock.
    pub sent_at: Duration,
    /// When the receipt was verified.
    pub receipted_at: Duration,
}

#[derive(Debug)]
pub enum SendResult {
    /// Recorded, with a verified receipt.
    Receipted(Box<ReceiptedNote>),
    /// Not recorded.
    Refused(NodeRefusal),
}

impl SendResult {
    /// The receipt, or an error if the note was refused.
    pub fn expect_receipt(self) -> anyhow::Result<ReceiptedNote> {
        match self {
            Self::Receipted(receipted) => Ok(*receipted),
            Self::Refused(refusal) => {
                bail!("refused ({}): {}", refusal.code, refusal.message)
            }
        }
    }

    /// The refusal, or an error if the note was recorded.
    pub fn expect_refusal(self) -> anyhow::Result<NodeRefusal> {
        match self {
            Self::Receipted(receipted) => {
                bail!("recorded as leaf {}", receipted.receipt.index().get())
            }
            Self::Refused(refusal) => Ok(refusal),
        }
    }
}

impl ChairClient {
    pub fn open(client: Client, folder: &Path) -> anyhow::Result<Self> {
        std::fs::create_dir_all(folder)?;
        let outbox = Outbox::new(Directory::open(folder)?);
        let clock = SystemClock::start();
        Ok(Self {
            inner: client.with_schedule(PATIENT_RETRIES),
            time: clock.unix(),
            clock,
            outbox,
        })
    }

    /// Signs a chair's report. The id is derived from `seed`, the unit and the sequence number, so that a night can be
    /// repeated.
    pub fn sign(&self, report: Report, key: &SignerKey, seed: u64) -> anyhow::Result<SignedNote> {
        let mut ids = Ids {
            seed,
            unit: report.unit.clone(),
            seq: report.seq,
        };
        let header = chair::new_header(self.inner.election(), &mut ids, self.time);
        Ok(report.sign(header, key)?)
    }

    /// Releases all results, starting with the first report. Two publishers sign.
    pub async fn publish_all(&self, publishers: &[SignerKey]) -> anyhow::Result<ReceiptedNote> {
        let mut ids = Ids {
            seed: 0,
            unit: UnitId::parse("publish").context("a token")?,
            seq: 1,
        };
        let leaf = Leaf::Publish(Gate {
            header: chair::new_header(self.inner.election(), &mut ids, self.time),
            scope: Scope::All,
            reason: StatedReason::parse("results are shown as they come in").context("a reason")?,
        });
        let keys: Vec<&SignerKey> = publishers.iter().collect();
        self.send(&chair::sign(&leaf, &keys)?)
            .await?
            .expect_receipt()
    }

    /// Keeps a signed note in the outbox, sends it, verifies its receipt and keeps the receipt.
    pub async fn send(&self, note: &SignedNote) -> anyhow::Result<SendResult> {
        let name = name_of(note)?;
        self.outbox.store(&name, note.bytes())?;
        let sent_at = self.clock.monotonic();
        match deliver(&self.inner, &self.outbox, &name, note).await? {
            Delivery::Receipted(delivered) => Ok(SendResult::Receipted(Box::new(ReceiptedNote {
                effect: delivered.effect,
                receipt: delivered.receipt,
                head: delivered.head,
                sent_at,
                receipted_at: self.clock.monotonic(),
            }))),
            Delivery::Refused { refusal, .. } => Ok(SendResult::Refused(refusal)),
            Delivery::NoReceiptYet(pending) => {
                let troubles: Vec<String> =
                    pending.failures.values().map(ToString::to_string).collect();
                bail!(
                    "`{name}` has no receipt yet; it is safe in the outbox ({})",
                    troubles.join("; ")
                )
            }
        }
    }
}

fn name_of(note: &SignedNote) -> anyhow::Result<EntryName> {
    let leaf = Leaf::parse(note).map_err(|error| anyhow::anyhow!("the note: {error}"))?;
    let subject = leaf
        .unit()
        .map_or_else(|| "act".to_owned(), ToString::to_string);
    let header = leaf
        .header()
        .context("this leaf is derived and cannot be sent")?;
    Ok(EntryName::new(&subject, &header.id))
}

/// Derives one id: the first half of a hash over the seed, the unit and the sequence number.
struct Ids {
    seed: u64,
    unit: UnitId,
    seq: u64,
}

impl Random for Ids {
    fn fill(&mut self, bytes: &mut [u8]) {
        let hash = sha256(format!("{} {} {}", self.seed, self.unit, self.seq).as_bytes());
        for (byte, hash_byte) in bytes.iter_mut().zip(hash.as_bytes().iter().cycle()) {
            *byte = *hash_byte;
        }
    }
}

/// An id that repeats one byte, for notes written in tests.
pub fn submission_id(byte: u8) -> SubmissionId {
    SubmissionId::from_bytes([byte; 16])
}

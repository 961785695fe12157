//! Plays steps at their times. The steps of one unit keep their order.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use admin::desks::{DeskClient, DeskError, chair_request, desk_failure};
use caucus::UnitId;
use cluster_client::answer::Effect;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::disk::Directory;
use cluster_client::outbox::{EntryName, Outbox};
use cluster_client::retry::Delivery;
use cluster_client::{CliError, CliResult, Client, Exit, OrFail, chair};
use drill::{Action, Step};
use futures::channel::oneshot;
use futures::{Stream, StreamExt as _, stream};
use headquarters::{ChairRequestKind, ImageInfo};
use receipt::Receipt;
use tlog::{SignedNote, SignerKey, leaf_hash};

use crate::notes::{LastReport, deliver, id_source, leaf_of, next_seq, no_receipt_failure};
use crate::photograph::{Album, JPEG};

/// What an error says. A refusal by the nodes is an answer, not an error.
const STOPPED: &str = "the drill has stopped";

/// The chairs and secretaries of many units.
#[derive(Debug)]
pub struct Chairs<'a> {
    /// Sends reports, and retries by its schedule.
    pub client: Client,
    /// Takes photographs and requests for a call.
    pub headquarters: DeskClient,
    /// How long a request to the desks is retried.
    pub retry_timeout: Duration,
    /// Has every note before it is sent.
    pub outbox: Outbox<Directory>,
    /// The chair's and the secretary's key of each unit.
    pub keys: BTreeMap<&'a UnitId, [&'a SignerKey; 2]>,
    /// The photographs. A unit's reports name hers as evidence.
    pub album: Album,
    /// Gives the ids of notes. With the same seed, a later run finds them in the outbox.
    pub id_seed: u64,
    /// The clock for all waiting and measuring.
    pub clock: SystemClock,
}

/// When steps are played.
#[derive(Debug, Clone)]
pub struct Pace {
    /// The drill's time when the chairs' clock started. With [`Duration::MAX`] every step is due at once.
    pub elapsed: Duration,
    /// The numbers of the steps that an earlier run has finished.
    pub finished_steps: BTreeSet<usize>,
    /// The most steps that wait for an answer at one time.
    pub max_in_flight: usize,
}

#[derive(Debug)]
pub struct PlayedStep<'p> {
    pub step: Step<'p>,
    pub answer: StepReply,
    /// The clock at the first attempt.
    pub sent_at: Duration,
    pub answered_at: Duration,
}

#[derive(Debug)]
pub enum StepReply {
    /// They recorded a note, and its receipt is valid.
    Receipted(Effect, Box<Receipt>),
    /// The step is done, and has no receipt.
    Done,
    Refused(String),
}

impl Chairs<'_> {
    /// Plays steps, which are in the order of their times, and yields them in the order of their answers. The caller
    /// stops at the first error.
    pub fn play<'p>(
        &self,
        steps: Vec<Step<'p>>,
        pace: &Pace,
    ) -> impl Stream<Item = CliResult<PlayedStep<'p>>> {
        let due_steps = stream::iter(steps).then(async |step| {
            let due_at = step.at.saturating_sub(pace.elapsed);
            let wait = due_at.saturating_sub(self.clock.monotonic());
            if !wait.is_zero() {
                self.clock.sleep(wait).await;
            }
            step
        });
        let mut turns: BTreeMap<&UnitId, oneshot::Receiver<LastReport>> = BTreeMap::new();
        let playing = due_steps.map(move |step| {
            let (end_turn, next_turn) = oneshot::channel();
            let turn = turns.insert(step.unit, next_turn);
            async move {
                let mut last_report = match turn {
                    Some(turn) => turn.await.ok()?,
                    None => None,
                };
                let played_step = self.play_step(step, &mut last_report, pace).await;
                if played_step.is_ok() {
                    let _ = end_turn.send(last_report);
                }
                played_step.transpose()
            }
        });
        playing
            .buffer_unordered(pace.max_in_flight)
            .filter_map(std::future::ready)
    }

    async fn play_step<'p>(
        &self,
        step: Step<'p>,
        last_report: &mut LastReport,
        pace: &Pace,
    ) -> CliResult<Option<PlayedStep<'p>>> {
        let note = self.saved_note(step, *last_report)?;
        if let (Action::Report(_), Some((_, note))) = (step.action, &note) {
            *last_report = Some((next_seq(*last_report), leaf_hash(note.bytes())));
        }
        if pace.finished_steps.contains(&step.number) {
            return Ok(None);
        }
        let sent_at = self.clock.monotonic();
        let answer = match note {
            Some((name, note)) => {
                let delivery = deliver(&self.client, &self.outbox, &name, &note).await;
                match delivery.or_fail(Exit::Failed, STOPPED)? {
                    Delivery::Receipted(it) => StepReply::Receipted(it.effect, it.receipt.into()),
                    Delivery::Refused { refusal, .. } => StepReply::Refused(refusal.message),
                    Delivery::NoReceiptYet(status) => {
                        return Err(no_receipt_failure(STOPPED, &status));
                    }
                }
            }
            None => self.send_request(step).await?,
        };
        Ok(Some(PlayedStep {
            step,
            answer,
            sent_at,
            answered_at: self.clock.monotonic(),
        }))
    }

    /// The step's note from the outbox. It is signed and saved only once, because a second text would be a rival.
    fn saved_note(
        &self,
        step: Step<'_>,
        last_report: LastReport,
    ) -> CliResult<Option<(EntryName, SignedNote)>> {
        let mut id_source = id_source(self.id_seed, step);
        let header = chair::new_header(self.client.election(), &mut id_source, self.clock.unix());
        let name = EntryName::new(step.unit.as_str(), &header.id);
        if let Some(saved_note) = self.outbox.note(&name).or_fail(Exit::Failed, STOPPED)? {
            let note = SignedNote::parse(&saved_note).or_fail(Exit::Failed, STOPPED)?;
            return Ok(Some((name, note)));
        }
        let Some(leaf) = leaf_of(step, header, last_report, self.album.evidence(step.unit)?) else {
            return Ok(None);
        };
        let [chair_key, secretary_key] = self.keys_of(step.unit)?;
        let key = if matches!(step.action, Action::SecondEntry(_)) {
            secretary_key
        } else {
            chair_key
        };
        let note = chair::sign(&leaf, &[key]).or_fail(Exit::Failed, STOPPED)?;
        self.outbox
            .store(&name, note.bytes())
            .or_fail(Exit::Failed, STOPPED)?;
        Ok(Some((name, note)))
    }

    /// Sends a request to headquarters. The nodes recognise one that is sent again.
    async fn send_request(&self, step: Step<'_>) -> CliResult<StepReply> {
        let pictures = self.album.read(step.unit)?;
        let describe = |picture: &Vec<u8>| ImageInfo::of(JPEG, picture);
        let request_kind = match step.action {
            Action::Photograph => ChairRequestKind::Photo {
                images: pictures.iter().map(describe).collect(),
            },
            Action::Call(player) => ChairRequestKind::Call {
                phone: player.phone.clone(),
                caller: player.name.clone(),
            },
            Action::Silence | Action::Report(_) | Action::SecondEntry(_) => {
                return Ok(StepReply::Done);
            }
        };
        let now = self.clock.unix();
        let [chair_key, _] = self.keys_of(step.unit)?;
        let election = self.client.election();
        let signed_request = chair_request(election, step.unit, request_kind, now, chair_key)
            .or_fail(Exit::Failed, STOPPED)?;
        let attempt = async || {
            self.headquarters.ask(None, &signed_request).await?;
            for picture in &pictures {
                self.headquarters.send_image(picture).await?;
            }
            Ok(())
        };
        let deadline = self.clock.monotonic() + self.retry_timeout;
        loop {
            match attempt().await {
                Ok(()) => return Ok(StepReply::Done),
                Err(DeskError::Refused { message, .. }) => return Ok(StepReply::Refused(message)),
                Err(error) if self.clock.monotonic() > deadline => {
                    return Err(desk_failure(STOPPED, &error));
                }
                Err(DeskError::Unavailable(_)) => {}
            }
        }
    }

    fn keys_of(&self, unit: &UnitId) -> CliResult<[&SignerKey; 2]> {
        self.keys.get(unit).copied().ok_or_else(|| {
            CliError::new(Exit::Failed, STOPPED).why(format!("the keys of `{unit}` are missing"))
        })
    }
}

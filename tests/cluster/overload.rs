//! Chairs report while other clients send ten times as many junk requests: notes with broken signatures under the names
//! of valid keys, notes of unknown keys, and reads.
//!
//! Everything runs on one machine, including the generator of the junk, so the nodes and the generator share its cores.
//! The junk therefore comes at a fixed rate, ten times the rate of the reports without junk, whether it is answered or
//! not. The promise is that receipts of a release build take at most twice as long. Only such a build with
//! `TALLY_NIGHTLY` asserts that. Other runs assert what does not depend on the machine.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::{Context, ensure};
use cluster_client::chair;
use cluster_client::random::SeededRandom;
use futures::stream::{FuturesUnordered, StreamExt};
use proto::v1;
use proto::v1::submissions_client::SubmissionsClient;
use tests::chairs::Report;
use tests::figures;
use tests::metrics::metric;
use tests::stage::Stage;
use tlog::{KeyName, LeafHash, SignerKey, UnixSeconds};
use tokio::time::Instant;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};
use tonic_prost::ProstCodec;

/// Number of chairs. Each corrects the figures of its own unit repeatedly.
const CHAIRS: usize = 8;
/// Pause of a chair between a receipt and its next report.
const CHAIR_PAUSE: Duration = Duration::from_millis(60);
/// Length of each of the two phases in seconds, in the normal test run and with `TALLY_NIGHTLY`.
const PHASE: (usize, usize) = (4, 20);
/// Interval between two batches of junk.
const TICK: Duration = Duration::from_millis(20);
/// Number of notes of unknown keys sent at once from one address. This exceeds the node's limits for one source.
const BURST: usize = 300;
/// The most junk requests that wait for an answer.
const MAX_UNANSWERED: usize = 1_000;
/// Number of addresses that send junk.
const SOURCES: u8 = 8;
/// The allowed factor between the 99th percentiles of the latency with and without junk: in the normal test run, and
/// with `TALLY_NIGHTLY`. In a development build, the nodes and the generator saturate two cores.
const FACTOR: (usize, usize) = (10, if cfg!(debug_assertions) { 10 } else { 2 });
/// Additional time that the normal test run allows for a busy machine, in milliseconds.
const EXTRA_MS: (usize, usize) = (1_000, 0);
/// The most that a node's memory may grow under junk, in MiB.
const GROWTH_MIB: u64 = 64;

#[derive(Debug, Default)]
pub(crate) struct Phase {
    /// Times from sending to the verified receipt, sorted.
    times: Vec<Duration>,
    elapsed: Duration,
}

impl Phase {
    pub(crate) fn percentile(&self, percent: usize) -> Duration {
        let rank = (self.times.len() * percent).div_ceil(100).max(1);
        self.times[rank - 1]
    }

    pub(crate) fn per_second(&self) -> u64 {
        u64::try_from(self.times.len()).unwrap() * 1_000
            / u64::try_from(self.elapsed.as_millis()).unwrap().max(1)
    }
}

/// The chairs, with the current report of each unit.
pub(crate) struct Chairs<'s> {
    stage: &'s Stage,
    heads: Vec<(u64, Option<LeafHash>)>,
}

impl<'s> Chairs<'s> {
    pub(crate) fn new(stage: &'s Stage) -> Self {
        let heads = vec![(0, None); CHAIRS];
        Self { stage, heads }
    }

    /// Lets all chairs report for this time.
    pub(crate) async fn report(&mut self, duration: Duration) -> anyhow::Result<Phase> {
        let started = Instant::now();
        let stage = self.stage;
        let mut working: FuturesUnordered<_> = self
            .heads
            .iter_mut()
            .enumerate()
            .map(|(number, head)| chair(stage, number, head, started + duration))
            .collect();
        let mut phase = Phase::default();
        while let Some(times) = working.next().await {
            phase.times.extend(times?);
        }
        phase.elapsed = started.elapsed();
        phase.times.sort_unstable();
        Ok(phase)
    }

    /// Number of reports sent since the beginning.
    pub(crate) fn sent(&self) -> u64 {
        self.heads.iter().map(|(seq, _)| seq).sum()
    }
}

async fn chair(
    stage: &Stage,
    number: usize,
    (seq, supersedes): &mut (u64, Option<LeafHash>),
    until: Instant,
) -> anyhow::Result<Vec<Duration>> {
    let (unit, sheet) = stage.unit(number)?;
    let (_, other_sheet) = stage.unit(number + CHAIRS)?;
    let key = stage.chair_key(&unit)?;
    let mut times = Vec::new();
    while Instant::now() < until {
        *seq += 1;
        let sheet = if *seq % 2 == 1 { &sheet } else { &other_sheet };
        let mut report = Report::first(unit.clone(), sheet.clone());
        report.seq = *seq;
        report.supersedes = *supersedes;
        let note = stage.client.sign(report, key, 23)?;
        let receipted = stage.client.send(&note).await?.expect_receipt()?;
        times.push(receipted.receipted_at.saturating_sub(receipted.sent_at));
        *supersedes = Some(LeafHash::from_hash(
            *receipted.receipt.leaf_hash().as_hash(),
        ));
        tokio::time::sleep(CHAIR_PAUSE).await;
    }
    Ok(times)
}

/// The answers to the junk, by kind.
#[derive(Debug, Default)]
struct Answers {
    sent: AtomicUsize,
    rejected: AtomicUsize,
    refused: AtomicUsize,
    read: AtomicUsize,
    recorded: AtomicUsize,
    other: AtomicUsize,
    unsent: AtomicUsize,
}

impl Answers {
    fn count(&self, answer: Result<JunkOutcome, tonic::Status>) {
        let counter = match answer {
            Ok(JunkOutcome::Refused) => &self.refused,
            Ok(JunkOutcome::Read) => &self.read,
            Ok(JunkOutcome::Recorded) => &self.recorded,
            Err(status) if status.code() == tonic::Code::ResourceExhausted => {
                // A caller that is turned away must be told when to retry.
                if status.metadata().contains_key("grpc-retry-pushback-ms") {
                    &self.rejected
                } else {
                    &self.other
                }
            }
            Err(_) => &self.other,
        };
        counter.fetch_add(1, Ordering::Relaxed);
    }
}

enum JunkOutcome {
    Refused,
    Read,
    Recorded,
}

/// Junk notes, created in advance so that their creation does not affect the measurement.
struct Junk {
    broken: Vec<bytes::Bytes>,
    unknown: Vec<bytes::Bytes>,
}

impl Junk {
    fn make(stage: &Stage) -> anyhow::Result<Self> {
        let mut junk = Self {
            broken: Vec::new(),
            unknown: Vec::new(),
        };
        for n in 0..32 {
            let (unit, sheet) = stage.unit(2 * CHAIRS + n)?;
            let mut random = SeededRandom::new(u64::try_from(n)?);
            let header = chair::new_header(
                stage.client.inner.election(),
                &mut random,
                UnixSeconds::new(1),
            );
            let report = || Report::first(unit.clone(), sheet.clone());
            // Signed by the unit's chair, then changed by one character.
            let note = report().sign(header.clone(), stage.chair_key(&unit)?)?;
            let text = String::from_utf8(note.bytes().to_vec())?;
            let changed = text.replacen("time 1\n", "time 2\n", 1);
            ensure!(changed != text, "no time in the note:\n{text}");
            junk.broken.push(changed.into_bytes().into());
            let name = KeyName::parse(&format!("nobody-{n}")).context("a name")?;
            let stranger = SignerKey::from_seed(name, [u8::try_from(n)?; 32]);
            let note = report().sign(header, &stranger)?;
            junk.unknown.push(note.bytes().to_vec().into());
        }
        Ok(junk)
    }
}

/// Connects to a node from a separate loopback address.
fn channel(stage: &Stage, node: usize, from: u8) -> anyhow::Result<Channel> {
    let authority = std::fs::read(&stage.cluster.paths.ca_file)?;
    let api = stage.cluster.keyed_election.plan.nodes[node].api_address;
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(authority));
    let local_address = IpAddr::V4(Ipv4Addr::new(127, 0, 1, from));
    Ok(Endpoint::from_shared(format!("https://{api}"))?
        .tls_config(tls)?
        .local_address(Some(local_address))
        .connect_lazy())
}

/// Sends `rate` junk requests a second until told to stop, whether they are answered or not.
async fn flood(
    channels: Vec<Channel>,
    junk: Arc<Junk>,
    rate: u64,
    stop: &AtomicBool,
    answers: &Arc<Answers>,
) {
    let mut tick = tokio::time::interval(TICK);
    let portion = usize::try_from(rate * u64::try_from(TICK.as_millis()).unwrap() / 1_000).unwrap();
    let permits = Arc::new(tokio::sync::Semaphore::new(MAX_UNANSWERED));
    let mut n = 0;
    while !stop.load(Ordering::Relaxed) {
        tick.tick().await;
        for _ in 0..portion.max(1) {
            n += 1;
            let Ok(permit) = Arc::clone(&permits).try_acquire_owned() else {
                answers.unsent.fetch_add(1, Ordering::Relaxed);
                continue;
            };
            answers.sent.fetch_add(1, Ordering::Relaxed);
            let channel = channels[n % channels.len()].clone();
            let junk = Arc::clone(&junk);
            let answers = Arc::clone(answers);
            tokio::spawn(async move {
                answers.count(send_junk(channel, &junk, n).await);
                drop(permit);
            });
        }
    }
    let _all = permits
        .acquire_many(u32::try_from(MAX_UNANSWERED).unwrap())
        .await;
}

/// Sends one junk request. Of five requests, two have a broken signature, one has an unknown key, and two are reads.
async fn send_junk(channel: Channel, junk: &Junk, n: usize) -> Result<JunkOutcome, tonic::Status> {
    let submit = |notes: &[bytes::Bytes]| v1::SubmitRequest {
        note: notes[n % notes.len()].clone(),
        wait_ms: 1_000,
    };
    match n % 5 {
        0 | 1 => send_note(channel, submit(&junk.broken)).await,
        2 => send_note(channel, submit(&junk.unknown)).await,
        3 => {
            let request = v1::GetResultsRequest {
                units: true,
                local: true,
                unreleased: true,
                ..v1::GetResultsRequest::default()
            };
            call_undecoded(channel, "/tally.v1.Results/GetResults", request).await
        }
        _ => {
            let request = v1::GetEntriesRequest { from: 0, limit: 16 };
            call_undecoded(channel, "/tally.v1.Transparency/GetEntries", request).await
        }
    }
}

/// Sends a request and ignores the fields of the answer, so that decoding them takes no processor time.
async fn call_undecoded<Question>(
    channel: Channel,
    path: &'static str,
    question: Question,
) -> Result<JunkOutcome, tonic::Status>
where
    Question: prost::Message + 'static,
{
    let mut calls = tonic::client::Grpc::new(channel).max_decoding_message_size(16 << 20);
    let ready = calls.ready().await;
    ready.map_err(|error| tonic::Status::unavailable(error.to_string()))?;
    let path = PathAndQuery::from_static(path);
    let codec = ProstCodec::<Question, ()>::default();
    let answer = calls.unary(tonic::Request::new(question), path, codec);
    answer.await.map(|_| JunkOutcome::Read)
}

async fn send_note(
    channel: Channel,
    request: v1::SubmitRequest,
) -> Result<JunkOutcome, tonic::Status> {
    let answer = SubmissionsClient::new(channel).submit(request).await?;
    Ok(match answer.into_inner().result {
        Some(v1::submit_response::Result::Refused(_)) => JunkOutcome::Refused,
        Some(_) | None => JunkOutcome::Recorded,
    })
}

/// The largest resident memory of any node, in MiB.
async fn memory_mib(stage: &Stage) -> anyhow::Result<u64> {
    let mut maximum = 0;
    for ordinal in stage.cluster.ordinals() {
        maximum = maximum.max(metric(stage, ordinal, "process_resident_memory_bytes").await?);
    }
    Ok(maximum >> 20)
}

async fn terms(stage: &Stage) -> Vec<u64> {
    let all = async || {
        let statuses = stage.cluster.statuses().await.into_iter();
        statuses
            .map(|status| status.map(|status| status.term))
            .collect()
    };
    let wait = stage
        .cluster
        .wait("every node's term", Duration::from_secs(20), all);
    wait.await.unwrap()
}

/// The measurements of both phases and of the burst after them.
struct Measurements {
    quiet: Phase,
    flooded: Phase,
    flood: Arc<Answers>,
    burst: Answers,
    memory_mib: (u64, u64),
    terms: (Vec<u64>, Vec<u64>),
}

/// With junk, chairs get their receipts almost as fast as without it. The nodes' memory does not grow, and there is no
/// election. No junk note becomes a leaf.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_times_as_much_junk_does_not_keep_chairs_waiting() {
    let stage = Stage::prepare_stable_leader(64)
        .unwrap()
        .start()
        .await
        .unwrap();
    let junk = Arc::new(Junk::make(&stage).unwrap());
    let mut chairs = Chairs::new(&stage);
    // The first reports also open the connections.
    chairs.report(Duration::from_secs(1)).await.unwrap();
    let measurements = both_phases(&stage, &mut chairs, &junk).await;
    measurements.print();
    measurements.check();
    // Every leaf except the manifest is a chair's report.
    let leaves = 1 + chairs.sent();
    let statuses = stage.cluster.wait_for_same_tree(leaves).await.unwrap();
    assert_eq!(statuses[0].tree_size, leaves);
}

async fn both_phases(stage: &Stage, chairs: &mut Chairs<'_>, junk: &Arc<Junk>) -> Measurements {
    let phase = u64::try_from(figures::usual_or_nightly(PHASE.0, PHASE.1)).unwrap();
    let phase = Duration::from_secs(phase);
    let quiet = chairs.report(phase).await.unwrap();
    let before = memory_mib(stage).await.unwrap();
    let terms_before = terms(stage).await;
    let channels = (0..3)
        .flat_map(|node| (1..=SOURCES).map(move |from| (node, from)))
        .map(|(node, from)| channel(stage, node, from).unwrap())
        .collect();
    let stop = AtomicBool::new(false);
    let answers = Arc::new(Answers::default());
    let rate = quiet.per_second().max(1) * 10;
    let flood_future = flood(channels, Arc::clone(junk), rate, &stop, &answers);
    let report_future = async {
        let flooded = chairs.report(phase).await;
        let memory_during = memory_mib(stage).await;
        stop.store(true, Ordering::Relaxed);
        (flooded.unwrap(), memory_during.unwrap())
    };
    let ((), (flooded, memory_during)) = tokio::join!(flood_future, report_future);
    let terms_after = terms(stage).await;
    Measurements {
        quiet,
        flooded,
        flood: answers,
        burst: burst(stage, junk).await,
        memory_mib: (before, memory_during),
        terms: (terms_before, terms_after),
    }
}

/// Sends notes of unknown keys all at once from one address.
async fn burst(stage: &Stage, junk: &Junk) -> Answers {
    let answers = Answers::default();
    let stranger = channel(stage, 0, SOURCES + 1).unwrap();
    let all_at_once = (0..BURST).map(|n| {
        let note = junk.unknown[n % junk.unknown.len()].clone();
        let wait_ms = 1_000;
        send_note(stranger.clone(), v1::SubmitRequest { note, wait_ms })
    });
    for answer in futures::future::join_all(all_at_once).await {
        answers.count(answer);
    }
    answers
}

fn count_of(counter: &AtomicUsize) -> usize {
    counter.load(Ordering::Relaxed)
}

fn ms(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap()
}

impl Measurements {
    fn print(&self) {
        let quiet = &self.quiet;
        let flooded = &self.flooded;
        let flood = &self.flood;
        let slower = ms(flooded.percentile(99)) * 100 / ms(quiet.percentile(99)).max(1);
        let sent = u64::try_from(count_of(&flood.sent)).unwrap();
        let figures = serde_json::json!({
            "scenario": "overload",
            "chairs": CHAIRS,
            "reports_per_second_quiet": quiet.per_second(),
            "reports_per_second_flooded": flooded.per_second(),
            "receipt_quiet_p50_ms": ms(quiet.percentile(50)),
            "receipt_quiet_p99_ms": ms(quiet.percentile(99)),
            "receipt_flooded_p50_ms": ms(flooded.percentile(50)),
            "receipt_flooded_p99_ms": ms(flooded.percentile(99)),
            "p99_in_percent_of_quiet": slower,
            "junk_sent": sent,
            "junk_per_second": sent * 1_000 / ms(flooded.elapsed).max(1),
            "junk_not_sent": count_of(&flood.unsent),
            "junk_turned_away": count_of(&flood.rejected),
            "junk_refused": count_of(&flood.refused),
            "junk_read": count_of(&flood.read),
            "junk_other": count_of(&flood.other),
            "burst_turned_away": count_of(&self.burst.rejected),
            "memory_quiet_mib": self.memory_mib.0,
            "memory_flooded_mib": self.memory_mib.1,
            "terms": format!("{:?} {:?}", self.terms.0, self.terms.1),
        });
        println!("figures {figures}");
    }

    fn check(&self) {
        let quiet = self.quiet.percentile(99);
        let flooded = self.flooded.percentile(99);
        assert!(
            count_of(&self.flood.sent) > 5 * self.flooded.times.len(),
            "too little junk"
        );
        // How much of the flood is refused depends on its rate, and so on the machine.
        assert!(
            count_of(&self.burst.rejected) > BURST / 2,
            "no limit was reached: {:?}",
            self.burst
        );
        assert_eq!(
            count_of(&self.burst.recorded) + count_of(&self.flood.recorded),
            0
        );
        assert_eq!(self.terms.0, self.terms.1);
        let factor = u32::try_from(figures::usual_or_nightly(FACTOR.0, FACTOR.1)).unwrap();
        let extra_ms = u64::try_from(figures::usual_or_nightly(EXTRA_MS.0, EXTRA_MS.1)).unwrap();
        let (before, memory_during) = self.memory_mib;
        assert!(
            memory_during <= before + GROWTH_MIB,
            "{before} MiB became {memory_during}"
        );
        assert!(
            flooded <= quiet * factor + Duration::from_millis(extra_ms),
            "p99 {quiet:?} became {flooded:?}"
        );
    }
}

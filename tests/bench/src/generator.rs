//! The load generator: clients that write one record after the other, and their measurements. It is independent of
//! Tally and etcd; the same code measures both.
//!
//! In a closed loop, a client sends its next request when the previous one is answered. In an open loop, requests are
//! due at a fixed rate, and the next free client takes the next one. Latency counts from the moment when a request was
//! due. A pause of the cluster therefore shows in the latency of every request that it delayed (no coordinated
//! omission).

use std::cell::Cell;
use std::collections::BTreeMap;
use std::iter::{Cycle, Skip};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fmt, slice};

use anyhow::{Context, bail, ensure};
use futures::future::try_join_all;
use tokio::sync::Semaphore;
use tonic::transport::Channel;
use tonic::{Code, Status};

/// Pause before a request that was not accepted is sent again.
const PAUSE: Duration = Duration::from_millis(10);

/// The last answers may arrive this long after the end of a run.
const GRACE_PERIOD: Duration = Duration::from_secs(30);

/// Clients that write the first records. A node limits how many notes one source may have in progress before one of
/// them was authentic.
pub(super) const FIRST_CLIENTS: usize = 16;

/// A value that is written repeatedly, each write replacing the previous one: the report of a unit, or the value of a
/// key.
pub(super) trait Record: Send + 'static {
    /// Prepares requests until `count` are ready.
    fn prepare(&mut self, count: usize) -> anyhow::Result<()>;

    /// Sends the next request and waits for its answer.
    async fn write(&mut self, channel: Channel) -> anyhow::Result<RequestResult>;

    /// Checks the answers received since the last call. Returns how many there were.
    fn check(&mut self) -> anyhow::Result<usize>;
}

/// How a request ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RequestResult {
    Done,
    /// The request must be sent again, for this reason.
    Retry(&'static str),
    /// No request was sent, because all prepared ones are used up.
    NothingLeft,
}

impl RequestResult {
    /// Classifies a failed call. If the node is busy or has no leader, the request is sent again. Any other error ends
    /// the run.
    pub(super) fn from_error(status: Status) -> anyhow::Result<Self> {
        if status.code() == Code::ResourceExhausted {
            Ok(Self::Retry("busy"))
        } else if status.code() == Code::Unavailable {
            Ok(Self::Retry("unavailable"))
        } else {
            Err(status).context("a request failed")
        }
    }
}

/// When requests are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    /// Each client sends its next request when it has the answer to the previous one.
    Closed,
    /// This many requests a minute are due in total, whatever the answers do.
    Open { per_minute: u32 },
}

/// The clients, their pace and the length of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LoadSettings {
    /// Number of clients that send at the same time.
    pub(super) clients: usize,
    pub(super) pace: Pace,
    pub(super) length: Duration,
}

impl fmt::Display for LoadSettings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.pace, self.clients) {
            (Pace::Closed, 1) => formatter.write_str("1 client"),
            (Pace::Closed, clients) => write!(formatter, "{clients} clients"),
            (Pace::Open { per_minute }, _) if per_minute.is_multiple_of(60) => {
                write!(formatter, "{} a second due", per_minute / 60)
            }
            (Pace::Open { per_minute }, _) => write!(formatter, "{per_minute} a minute due"),
        }
    }
}

/// One answered request.
#[derive(Debug, Clone, Copy)]
pub(super) struct Sample {
    /// When the answer arrived, from the beginning of the run.
    pub(super) answered_at: Duration,
    /// Latency, from the moment when the request was due.
    pub(super) latency: Duration,
}

#[derive(Debug, Default)]
pub(super) struct ClientMeasurements {
    /// Every answered request.
    pub(super) samples: Vec<Sample>,
    /// How often requests had to be sent again, by reason.
    pub(super) retries: BTreeMap<&'static str, u64>,
    /// When the prepared requests were used up, if they were.
    pub(super) ran_out_at: Option<Duration>,
}

impl ClientMeasurements {
    fn combine<R>(clients: Vec<Client<'_, R>>) -> Self {
        let mut measurements = Self::default();
        for client in clients {
            measurements.samples.extend(client.measurements.samples);
            for (reason, count) in client.measurements.retries {
                *measurements.retries.entry(reason).or_default() += count;
            }
        }
        measurements
    }
}

/// Runs the load. Each client writes its share of the records in turn. Waits for the last answers.
pub(super) async fn run<R: Record>(
    records: &mut [R],
    connections: &[Channel],
    load: LoadSettings,
) -> anyhow::Result<ClientMeasurements> {
    ensure!(records.len() >= load.clients, "fewer records than clients");
    let schedule = Schedule::start(load.pace, load.length);
    let mut clients = assign_records(records, connections, load.clients);
    let workers = clients.iter_mut().map(|client| client.work(&schedule));
    let workers = tokio::time::timeout(load.length + GRACE_PERIOD, try_join_all(workers));
    workers
        .await
        .context("a request was not answered in 30 s")??;
    Ok(ClientMeasurements {
        ran_out_at: schedule.ended_early.get(),
        ..ClientMeasurements::combine(clients)
    })
}

/// Lets this many clients write every record once.
pub(super) async fn write_each_once<R: Record>(
    records: &mut [R],
    connections: &[Channel],
    clients: usize,
) -> anyhow::Result<ClientMeasurements> {
    let mut clients = assign_records(records, connections, clients);
    let started = Instant::now();
    let writes = clients.iter_mut();
    try_join_all(writes.map(|client| client.write_each_once(started))).await?;
    Ok(ClientMeasurements::combine(clients))
}

/// A client. It sends a request when the previous one is answered.
struct Client<'r, R> {
    records: &'r mut [R],
    /// Every request uses the next connection, which leads to another node.
    connections: Skip<Cycle<slice::Iter<'r, Channel>>>,
    measurements: ClientMeasurements,
}

/// Divides the records among this many clients, as evenly as possible.
fn assign_records<'r, R>(
    mut records: &'r mut [R],
    connections: &'r [Channel],
    clients: usize,
) -> Vec<Client<'r, R>> {
    let shares = (0..clients).map(|number| {
        let all = std::mem::take(&mut records);
        let (own_share, others) = all.split_at_mut(all.len() / (clients - number));
        records = others;
        Client {
            records: own_share,
            connections: connections.iter().cycle().skip(number),
            measurements: ClientMeasurements::default(),
        }
    });
    shares.collect()
}

impl<R: Record> Client<'_, R> {
    async fn work(&mut self, schedule: &Schedule) -> anyhow::Result<()> {
        loop {
            for record in &mut *self.records {
                let Some(due_at) = schedule.next().await? else {
                    return Ok(());
                };
                match write(record, &mut self.connections, &mut self.measurements).await? {
                    WriteResult::Done => {}
                    WriteResult::NothingLeft => {
                        schedule.end_early();
                        return Ok(());
                    }
                }
                let at = schedule.started.elapsed();
                let elapsed = at.saturating_sub(due_at);
                self.measurements.samples.push(Sample {
                    answered_at: at,
                    latency: elapsed,
                });
            }
        }
    }

    /// Each record is due when the previous one has been written.
    async fn write_each_once(&mut self, started: Instant) -> anyhow::Result<()> {
        for record in &mut *self.records {
            record.prepare(1)?;
            let due_at = started.elapsed();
            write(record, &mut self.connections, &mut self.measurements).await?;
            let at = started.elapsed();
            let elapsed = at.saturating_sub(due_at);
            self.measurements.samples.push(Sample {
                answered_at: at,
                latency: elapsed,
            });
        }
        Ok(())
    }
}

/// Whether a record was written.
enum WriteResult {
    Done,
    NothingLeft,
}

/// Writes a record, and repeats the request until it succeeds.
async fn write<'c, R: Record>(
    record: &mut R,
    connections: &mut impl Iterator<Item = &'c Channel>,
    measurements: &mut ClientMeasurements,
) -> anyhow::Result<WriteResult> {
    for connection in connections {
        match record.write(connection.clone()).await? {
            RequestResult::Done => return Ok(WriteResult::Done),
            RequestResult::NothingLeft => return Ok(WriteResult::NothingLeft),
            RequestResult::Retry(reason) => {
                *measurements.retries.entry(reason).or_default() += 1;
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
    bail!("there are no connections")
}

/// Decides when requests are due, until the run is over.
struct Schedule {
    started: Instant,
    length: Duration,
    open: Option<OpenLoop>,
    ended_early: Cell<Option<Duration>>,
}

/// The schedule of an open loop.
struct OpenLoop {
    per_minute: u32,
    count: u32,
    next: Cell<u32>,
    /// Has one permit for each request that is due.
    due: Arc<Semaphore>,
}

impl Schedule {
    fn start(pace: Pace, length: Duration) -> Self {
        let started = Instant::now();
        let open = match pace {
            Pace::Closed => None,
            Pace::Open { per_minute } => Some(OpenLoop::start(per_minute, started, length)),
        };
        Self {
            started,
            length,
            open,
            ended_early: Cell::new(None),
        }
    }

    /// Waits until a request is due. Returns the time when it was due, or `None` at the end of the run.
    async fn next(&self) -> anyhow::Result<Option<Duration>> {
        if self.ended_early.get().is_some() {
            return Ok(None);
        }
        if let Some(open) = &self.open {
            return open.next().await;
        }
        let now = self.started.elapsed();
        Ok((now < self.length).then_some(now))
    }

    fn end_early(&self) {
        let now = self.started.elapsed();
        let earlier = self.ended_early.get();
        self.ended_early.set(Some(earlier.unwrap_or(now)));
    }
}

impl OpenLoop {
    /// A separate thread keeps the time, because the runtime's timers have a resolution of a millisecond.
    fn start(per_minute: u32, started: Instant, length: Duration) -> Self {
        let count = (0..).take_while(|index| due_time(*index, per_minute) < length);
        let count = u32::try_from(count.count()).unwrap_or(u32::MAX);
        let permits = Arc::new(Semaphore::new(0));
        let timer_permits = Arc::clone(&permits);
        std::thread::spawn(move || {
            for index in 0..count {
                let wait = due_time(index, per_minute).saturating_sub(started.elapsed());
                std::thread::sleep(wait);
                timer_permits.add_permits(1);
            }
        });
        Self {
            per_minute,
            count,
            next: Cell::new(0),
            due: permits,
        }
    }

    /// Every request is sent, even if a client becomes free long after it was due.
    async fn next(&self) -> anyhow::Result<Option<Duration>> {
        let index = self.next.get();
        if index >= self.count {
            return Ok(None);
        }
        self.next.set(index + 1);
        self.due.acquire().await?.forget();
        Ok(Some(due_time(index, self.per_minute)))
    }
}

/// When the request with this number is due.
fn due_time(index: u32, per_minute: u32) -> Duration {
    Duration::from_mins(index.into()) / per_minute.max(1)
}

#[cfg(test)]
mod tests {
    use tonic::transport::Endpoint;

    use super::*;

    /// Answers immediately, except for one long pause.
    struct PausingRecord {
        answered: usize,
        pause: Duration,
    }

    impl Record for PausingRecord {
        fn prepare(&mut self, _count: usize) -> anyhow::Result<()> {
            Ok(())
        }

        async fn write(&mut self, _channel: Channel) -> anyhow::Result<RequestResult> {
            self.answered += 1;
            if self.answered == 50 {
                tokio::time::sleep(self.pause).await;
            }
            Ok(RequestResult::Done)
        }

        fn check(&mut self) -> anyhow::Result<usize> {
            Ok(self.answered)
        }
    }

    fn unused_connections() -> [Channel; 1] {
        [Endpoint::from_static("http://127.0.0.1:1").connect_lazy()]
    }

    /// 500 requests are due within half a second, and one pause lasts 200 ms. About 200 requests are due during the
    /// pause, and 100 of them wait for more than half of it.
    #[tokio::test]
    async fn a_pause_is_in_the_latency_of_every_request_that_was_due_in_it() {
        let pause = Duration::from_millis(200);
        let mut records = [PausingRecord { answered: 0, pause }];
        let load = LoadSettings {
            clients: 1,
            pace: Pace::Open { per_minute: 60_000 },
            length: Duration::from_millis(500),
        };
        let measurements = run(&mut records, &unused_connections(), load)
            .await
            .unwrap();
        assert_eq!(measurements.samples.len(), 500);
        let late = measurements
            .samples
            .iter()
            .filter(|sample| sample.latency >= pause / 2);
        assert!(late.count() >= 95);
    }

    #[tokio::test]
    async fn every_record_has_one_client() {
        let mut records = [1, 2, 3, 4, 5, 6, 7, 8];
        let connections = unused_connections();
        let shares = assign_records(&mut records, &connections, 3);
        let records: Vec<&[i32]> = shares.iter().map(|client| &*client.records).collect();
        assert_eq!(records, [&[1, 2][..], &[3, 4, 5], &[6, 7, 8]]);
    }

    #[test]
    fn requests_are_due_at_even_distances() {
        assert_eq!(due_time(0, 180), Duration::ZERO);
        assert_eq!(due_time(3, 180), Duration::from_secs(1));
        assert_eq!(due_time(1, 240), Duration::from_millis(250));
    }
}

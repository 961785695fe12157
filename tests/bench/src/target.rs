//! A cluster under measurement, Tally's or etcd's: it is warmed up, put under load, and its resource use is read.

use std::time::Duration;

use anyhow::Context;
use tests::usage::Usage;
use tonic::transport::Channel;

use super::generator::{self, FIRST_CLIENTS, LoadSettings, Record};
use super::measurement::Measurement;
use super::report::System;

/// How long clients send before a measurement.
const WARM_UP_SECONDS: u16 = 2;

/// Requests prepared for a warm-up: more than this machine answers in that time.
const WARM_UP_REQUESTS: usize = 24_000;
const WARM_UP_PER_CLIENT: usize = 6_000;

/// Requests prepared for a measurement, as a multiple of the rate that the warm-up had.
const RESERVE_FACTOR: usize = 2;

/// The processes of a cluster, and its term.
pub(super) trait Nodes {
    /// The system that they belong to.
    const SYSTEM: System;

    /// The records that are written to them.
    type Record: Record;

    /// Their process ids.
    fn processes(&self) -> anyhow::Result<Vec<u32>>;

    /// The consensus term. It increases with every change of the leader.
    async fn term(&self) -> anyhow::Result<u64>;
}

/// A cluster with connections and the records that are written over them.
#[derive(Debug)]
pub(super) struct Target<N: Nodes> {
    nodes: N,
    connections: Vec<Channel>,
    records: Vec<N::Record>,
}

impl<N: Nodes> Target<N> {
    /// Writes every record for the first time.
    pub(super) async fn begin(
        nodes: N,
        connections: Vec<Channel>,
        mut records: Vec<N::Record>,
    ) -> anyhow::Result<Self> {
        generator::write_each_once(&mut records, &connections, FIRST_CLIENTS).await?;
        Ok(Self {
            nodes,
            connections,
            records,
        })
    }

    pub(super) const fn nodes(&self) -> &N {
        &self.nodes
    }

    /// Warms up with this load, and then measures it.
    pub(super) async fn measure(&mut self, load: LoadSettings) -> anyhow::Result<Measurement> {
        let warm_up = LoadSettings {
            length: Duration::from_secs(WARM_UP_SECONDS.into()),
            ..load
        };
        let request_count = WARM_UP_REQUESTS.min(load.clients * WARM_UP_PER_CLIENT);
        let warmed_up = self.run(warm_up, request_count).await?;
        let per_second = warmed_up.answers() / usize::from(WARM_UP_SECONDS);
        let expected = per_second * usize::try_from(load.length.as_secs())?;
        let mut measurement = self
            .run(load, request_count.max(expected * RESERVE_FACTOR))
            .await?;
        measurement.checked_answers += warmed_up.checked_answers;
        Ok(measurement)
    }

    /// Runs the load once. Requests are prepared before it and answers are checked after it, so that neither affects
    /// the measurement.
    async fn run(
        &mut self,
        load: LoadSettings,
        request_count: usize,
    ) -> anyhow::Result<Measurement> {
        let per_record = request_count.div_ceil(self.records.len());
        self.for_each_record(move |record| record.prepare(per_record).map(|()| 0))
            .await?;
        let term = self.nodes.term().await?;
        let before = self.usage()?;
        let measurements = generator::run(&mut self.records, &self.connections, load).await?;
        let after = self.usage()?;
        let new_terms = self.nodes.term().await?.saturating_sub(term);
        let mut measurement = Measurement::new(load.clients, measurements, load.length);
        measurement.add_usage(&before, &after);
        measurement.leader_changes = new_terms;
        measurement.checked_answers = self.for_each_record(Record::check).await?;
        Ok(measurement)
    }

    /// The resource use of the generator, then of each node.
    fn usage(&self) -> anyhow::Result<Vec<Usage>> {
        let mut processes = vec![std::process::id()];
        processes.extend(self.nodes.processes()?);
        processes.into_iter().map(Usage::of).collect()
    }

    /// Runs `work` for every record on all cores, and returns the sum of the results. The connections stay alive in the
    /// meantime.
    async fn for_each_record(
        &mut self,
        work: impl Fn(&mut N::Record) -> anyhow::Result<usize> + Sync + Send + 'static,
    ) -> anyhow::Result<usize> {
        let mut records = std::mem::take(&mut self.records);
        let task = tokio::task::spawn_blocking(move || {
            let sum = on_all_cores(&mut records, work)?;
            anyhow::Ok((records, sum))
        });
        let (records, sum) = task.await.context("wait for the records")??;
        self.records = records;
        Ok(sum)
    }
}

fn on_all_cores<R: Record>(
    records: &mut [R],
    work: impl Fn(&mut R) -> anyhow::Result<usize> + Sync,
) -> anyhow::Result<usize> {
    let cores = std::thread::available_parallelism()?.get();
    let part = records.len().div_ceil(cores).max(1);
    std::thread::scope(|scope| {
        let work = &work;
        let parts = records.chunks_mut(part).map(|part| {
            scope.spawn(move || part.iter_mut().map(work).sum::<anyhow::Result<usize>>())
        });
        let parts: Vec<_> = parts.collect();
        let results = parts.into_iter().map(|part| {
            part.join()
                .unwrap_or_else(|_panic| anyhow::bail!("a thread of the generator has panicked"))
        });
        results.sum()
    })
}

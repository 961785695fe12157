//! The chairs of the night. Each sends one report at her own time, with the delivery of `tally submit`: it chooses the
//! first node by the report's hash, and asks the next one if that fails or is slow. Tally and etcd differ only in the
//! [`Courier`], so their clients have the same deadlines and pauses.

use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use cluster_client::clock::SystemClock;
use cluster_client::random::{Random, SeededRandom};
use cluster_client::retry::{Courier, Delivery, RetrySchedule, SlowNodes, deliver};
use futures::stream::{FuturesUnordered, TryStreamExt};
use tokio::time::{Instant, sleep_until};

/// One report that was answered.
#[derive(Debug)]
pub(super) struct Exchange {
    /// The report's position in the night's list.
    pub(super) report_index: usize,
    /// When it was due, from the start of the night.
    pub(super) due_at: Duration,
    /// The time from then to its answer.
    pub(super) latency: Duration,
    /// The index of the node that answered.
    pub(super) node: usize,
    pub(super) attempts: u32,
    pub(super) receipt: Vec<u8>,
}

/// Sends every note at a random time within `length`. The times are the same in every run.
pub(super) async fn send_all(
    courier: &impl Courier,
    notes: &[Bytes],
    length: Duration,
) -> anyhow::Result<Vec<Exchange>> {
    let start = Instant::now();
    let mut random = SeededRandom::new(1);
    let chairs = notes.iter().enumerate().map(|(report, note)| {
        let mut fraction = [0; 4];
        random.fill(&mut fraction);
        let due_at = length * u32::from_be_bytes(fraction) / u32::MAX;
        async move {
            sleep_until(start + due_at).await;
            let clock = SystemClock::start();
            let schedule = RetrySchedule::default();
            let slow_nodes = SlowNodes::default();
            // Receipts are verified after the night, so that this takes no processor time from the nodes.
            let delivery = deliver(courier, &clock, &schedule, &slow_nodes, note, |_| Ok(()));
            match delivery.await {
                Delivery::Receipted(answer) => Ok(Exchange {
                    report_index: report,
                    due_at,
                    latency: start.elapsed().saturating_sub(due_at),
                    node: answer.node_index,
                    attempts: answer.attempts,
                    receipt: answer.bytes,
                }),
                failure @ (Delivery::Refused { .. } | Delivery::NoReceiptYet(_)) => {
                    bail!("{failure:?}")
                }
            }
        }
    });
    let chairs: FuturesUnordered<_> = chairs.collect();
    chairs.try_collect().await.context("a report got no answer")
}

//! One node's host: the parts that survive its crashes, and counters for the checks.

use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use node::cosigning::cosigner::ChecksummedFile;
use prost::Message as _;
use proto::raft;
use replica::Replica;
use replica::interfaces::MetaKey;
use replica::trace::Event;

use crate::sim::disk::{SimDisk, SimState};

/// A file of the cosigner. As with the real one, a write is atomic and on disk when it returns.
#[derive(Clone, Debug, Default)]
pub struct SimFile(Arc<Mutex<Option<String>>>);

impl SimFile {
    pub fn remove(&self) {
        *self.0.lock().unwrap() = None;
    }

    pub fn text(&self) -> Option<String> {
        self.0.lock().unwrap().clone()
    }
}

impl ChecksummedFile for SimFile {
    fn read_checksummed(&self) -> Result<Option<String>, store::Error> {
        Ok(self.text())
    }

    fn replace_checksummed(&self, text: &str) -> Result<(), store::Error> {
        *self.0.lock().unwrap() = Some(text.to_owned());
        Ok(())
    }

    fn remove_checksummed(&self) -> Result<(), store::Error> {
        *self.0.lock().unwrap() = None;
        Ok(())
    }
}

#[derive(Clone, Copy, Debug)]
pub enum HostCommand {
    /// Transfer leadership to another node.
    HandOver,
    /// Make a snapshot now.
    Snapshot,
}

/// A line of the trace: microseconds, node, incarnation and event.
pub type TracedEvent = (u64, u64, u64, Event);

/// The events of all nodes, in order.
pub type Trace = Arc<Mutex<Vec<TracedEvent>>>;

/// The host of one node. The disk and the files survive the host's crashes.
#[derive(Clone)]
pub struct HostState {
    pub ordinal: u64,
    pub disk: SimDisk,
    /// The cosigner's files: the last signed tree, and the reason if it has stopped.
    pub cosigner_files: (SimFile, SimFile),
    pub running_replica: Arc<Mutex<Option<Replica<SimState>>>>,
    pub start_count: Arc<AtomicU64>,
    /// The reason why the node has exited by itself.
    pub exit_reason: Arc<Mutex<Option<String>>>,
    /// Waiting orders, and the signal for new ones.
    pub orders: Arc<(Mutex<Vec<HostCommand>>, tokio::sync::Notify)>,
    /// Error of its clock in seconds.
    pub clock_skew_seconds: Arc<AtomicI64>,
    /// Whether it starts no cosigning round.
    pub skips_cosigning: Arc<AtomicBool>,
    /// Whether it proposes no note.
    pub skips_proposals: Arc<AtomicBool>,
    /// Size and root of every tree that it has cosigned.
    pub cosigned_trees: Arc<Mutex<Vec<(u64, Vec<u8>)>>>,
    /// Number of starts that were refused because its disk is not the admitted one.
    pub refused_starts: Arc<AtomicU64>,
    /// Number of snapshots that it fetched because its state was lost.
    pub fetched_snapshots: Arc<AtomicU64>,
    /// Number of damaged chunks in snapshots that it sent.
    pub damaged_chunks: Arc<AtomicU64>,
    /// Whether the snapshots that it sends are damaged now.
    pub damages_snapshots: Arc<AtomicU64>,
    /// Number of large messages of its calls that were lost.
    pub lost_large_messages: Arc<AtomicU64>,
    /// Number of requests to cosign that arrived while its clock was wrong.
    pub skewed_requests: Arc<AtomicU64>,
    /// Number of failed calls to other nodes.
    pub failed_calls: Arc<AtomicU64>,
    /// Number of checks whether its disk has what the node reported as stored.
    pub disk_checks: Arc<AtomicU64>,
    /// Descriptions of data that it reported as stored and that was not on its disk.
    pub disk_violations: Arc<Mutex<Vec<String>>>,
    /// Number of comparisons of its state with another node's.
    pub comparisons: Arc<AtomicU64>,
    /// Descriptions of differing states that it found.
    pub state_differences: Arc<Mutex<Vec<String>>>,
    pub trace: Trace,
}

impl HostState {
    pub fn new(ordinal: u64, disk: SimDisk, lines: Trace) -> Self {
        Self {
            ordinal,
            disk,
            cosigner_files: Default::default(),
            running_replica: Arc::default(),
            start_count: Arc::default(),
            exit_reason: Arc::default(),
            orders: Arc::default(),
            clock_skew_seconds: Arc::default(),
            skips_cosigning: Arc::default(),
            skips_proposals: Arc::default(),
            cosigned_trees: Arc::default(),
            refused_starts: Arc::default(),
            fetched_snapshots: Arc::default(),
            damaged_chunks: Arc::default(),
            damages_snapshots: Arc::default(),
            lost_large_messages: Arc::default(),
            skewed_requests: Arc::default(),
            failed_calls: Arc::default(),
            disk_checks: Arc::default(),
            disk_violations: Arc::default(),
            comparisons: Arc::default(),
            state_differences: Arc::default(),
            trace: lines,
        }
    }

    pub fn replica(&self) -> Option<Replica<SimState>> {
        self.running_replica.lock().unwrap().clone()
    }

    /// Sends an order to the node.
    pub fn send_command(&self, order: HostCommand) {
        let (waiting_orders, order_signal) = &*self.orders;
        waiting_orders.lock().unwrap().push(order);
        order_signal.notify_one();
    }

    /// Records a check of the node's disk. `passed` tells whether a power cut would leave the data
    /// that the node has just reported as stored.
    pub fn record_disk_check(&self, passed: bool, what: impl FnOnce() -> String) {
        self.disk_checks.fetch_add(1, Ordering::Relaxed);
        if !passed {
            let what = format!(
                "at {} µs node {} {}, but a power cut would lose it",
                now_micros(),
                self.ordinal,
                what()
            );
            self.disk_violations.lock().unwrap().push(what);
        }
    }

    /// The term and the candidate of the vote on the disk.
    pub fn durable_vote(&self) -> Option<(u64, u64)> {
        let vote = self.disk.durable_meta(MetaKey::Vote)?;
        let leader = raft::Vote::decode(vote).unwrap().leader?;
        Some((leader.term, leader.node))
    }

    /// The node's clock, in milliseconds.
    pub fn clock_ms(&self) -> u64 {
        let now = FIRST_MOMENT_MS as i64 + now_micros() as i64 / 1_000;
        (now + self.clock_skew_seconds.load(Ordering::Relaxed) * 1_000) as u64
    }
}

/// The time of day at the start of every simulation, in Unix milliseconds.
const FIRST_MOMENT_MS: u64 = 1_580_776_200_000;

/// Virtual microseconds since the start of the run, the same on every host.
pub fn now_micros() -> u64 {
    turmoil::sim_elapsed().map_or(0, |elapsed| elapsed.as_micros() as u64)
}

/// Writes the trace of one incarnation. For events that report something as stored, it checks the
/// disk.
pub struct Tracer {
    pub host: HostState,
    pub incarnation: u64,
}

impl replica::Observer for Tracer {
    fn on_applied(&self, _entries: usize, _took: std::time::Duration) {}

    fn on_event(&self, event: &Event) {
        let host = &self.host;
        if let Event::Flushed { index, .. } = *event {
            host.record_disk_check(host.disk.highest_written() >= Some(index), || {
                format!("reports its log as flushed up to {index}")
            });
        }
        if let Event::Voted { term, node, .. } = *event {
            host.record_disk_check(host.durable_vote() >= Some((term, node)), || {
                format!("reports its vote for {node} in term {term} as flushed")
            });
        }
        let line = (now_micros(), host.ordinal, self.incarnation, *event);
        host.trace.lock().unwrap().push(line);
    }
}

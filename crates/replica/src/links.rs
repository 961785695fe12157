//! Finds broken links between the members, and carries their complaints about a leader (`leader_watchdog.rs`).
//!
//! Heartbeats are small and travel one way, so they can pass while reports do not. Every node therefore
//! sends every other member a large probe each second and gets a large answer (`probes.rs`). Both carry
//! what the sender knows about its own links. [`LinkMap`] judges these reports. If it says that a node
//! is cut off or deposed, and that the others can do without it, [`Inbound`](crate::Inbound) refuses that
//! node's entries and its requests for votes. To Raft this is packet loss, so it is always safe.

mod map;
mod probes;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

pub use self::map::LinkMap;
pub(crate) use self::probes::{own_link_report, run};
use crate::config::ReplicaConfig;
use crate::flush_times::FlushTimes;
use crate::link_report::{LinkReport, WatchdogStatus};
use crate::torn_log::TornLogRecovery;
use crate::types::Membership;

/// A link is broken after this many probes in a row have failed. Probes are counted instead of seconds,
/// so that a node that was suspended does not blame the others when it continues.
const MAX_FAILURES: u32 = 3;

/// This node's record of its links, and the reports of the others.
#[derive(Debug)]
pub(crate) struct Links {
    ordinal: u64,
    period: Duration,
    pub(crate) disk_flushes: Arc<FlushTimes>,
    torn_log: Arc<TornLogRecovery>,
    state: Mutex<LinkState>,
    map: watch::Sender<Arc<LinkMap>>,
    /// Wakes the probes before their time.
    wakeup: watch::Sender<()>,
    last_append: Mutex<Instant>,
}

#[derive(Debug, Default)]
struct LinkState {
    membership: Membership,
    /// How many probes in a row have failed, for each member whose last probe did.
    failures: BTreeMap<u64, u32>,
    /// How long the last probe took, for each member that has answered it.
    round_trips: BTreeMap<u64, Duration>,
    /// The last report of each node, and when it came.
    peer_reports: BTreeMap<u64, (LinkReport, Instant)>,
    /// What this node has last said about its work, and when.
    watchdog: Option<(WatchdogStatus, Instant)>,
    is_drained: bool,
}

impl Links {
    pub(crate) fn new(
        config: &ReplicaConfig,
        disk_flushes: Arc<FlushTimes>,
        torn_log: Arc<TornLogRecovery>,
    ) -> Self {
        Self {
            ordinal: config.ordinal,
            period: config.probe_period,
            disk_flushes,
            torn_log,
            state: Mutex::default(),
            map: watch::Sender::default(),
            wakeup: watch::Sender::default(),
            last_append: Mutex::new(Instant::now()),
        }
    }

    /// The links as they were after the last probe, sent or received.
    pub(crate) fn link_map(&self) -> Arc<LinkMap> {
        Arc::clone(&self.map.borrow())
    }

    /// Whether this node refuses the entries of `node` and its requests for votes.
    pub(crate) fn should_not_lead(&self, node: u64) -> bool {
        self.map.borrow().should_not_lead(node)
    }

    /// When a leader's last entries or heartbeat came.
    pub(crate) fn last_append_at(&self) -> Instant {
        *self.last_append.lock()
    }

    pub(crate) fn record_append(&self) {
        *self.last_append.lock() = Instant::now();
    }

    pub(crate) fn record_probe(&self, node: u64, report: LinkReport) {
        self.update(|state| {
            state.peer_reports.insert(node, (report, Instant::now()));
        });
        // The node may have been restarted or repaired.
        if self.is_unreached(node) {
            self.wakeup.send_replace(());
        }
    }

    /// Tells the others about this node's work. If no such call follows in time, the threads that do the work have
    /// stopped, and this node counts as unfit.
    pub(crate) fn set_watchdog_status(&self, watchdog: WatchdogStatus) {
        self.update(|state| state.watchdog = Some((watchdog, Instant::now())));
    }

    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.update(|state| state.is_drained = is_drained);
    }

    /// Waits at most one period for `node` to say that it is fit. An order to resume may have just reached it.
    pub(crate) async fn wait_until_can_lead(&self, node: u64) {
        let mut map = self.map.subscribe();
        drop(timeout(self.period, map.wait_for(|map| map.can_lead(node))).await);
    }

    pub(crate) fn round_trip(&self, node: u64) -> Option<Duration> {
        self.state.lock().round_trips.get(&node).copied()
    }

    fn record_answer(&self, node: u64, report: LinkReport, round_trip: Duration) {
        self.update(|state| {
            state.round_trips.insert(node, round_trip);
            state.failures.remove(&node);
            state.peer_reports.insert(node, (report, Instant::now()));
        });
    }

    fn record_failure(&self, node: u64) {
        self.update(|state| {
            state.round_trips.remove(&node);
            let failures = state.failures.entry(node).or_default();
            *failures = failures.saturating_add(1);
        });
    }

    fn set_membership(&self, membership: &Membership) {
        self.update(|state| {
            let is_member = |node: &u64| membership.get_node(node).is_some();
            state.failures.retain(|node, _| is_member(node));
            state.membership = membership.clone();
        });
    }

    fn is_unreached(&self, node: u64) -> bool {
        let map = self.map.borrow();
        let own_report = map.link_report(self.ordinal);
        own_report.is_some_and(|own_report| own_report.unreached.contains(&node))
    }

    /// Changes the record and judges it again.
    fn update(&self, change: impl FnOnce(&mut LinkState)) {
        let mut state = self.state.lock();
        change(&mut state);
        let max_age = self.period.saturating_mul(MAX_FAILURES);
        let peer_reports = &mut state.peer_reports;
        peer_reports.retain(|_, (_, at)| at.elapsed() < max_age);
        let reports = peer_reports.iter().map(|(id, (it, _))| (*id, it.clone()));
        let mut reports: BTreeMap<_, _> = reports.collect();
        reports.insert(self.ordinal, self.own_report(&state));
        let voters = state.membership.get_joint_config().clone();
        let map = Arc::new(LinkMap::new(voters, reports));
        let old_map = self.map.send_replace(Arc::clone(&map));
        let summary = |map: &LinkMap| {
            let own_report = map.link_report(self.ordinal).cloned().unwrap_or_default();
            (
                own_report.unreached,
                own_report.unreached_by,
                own_report.unable_to_vote,
                own_report.watchdog,
            )
        };
        if summary(&old_map) != summary(&map) {
            self.wakeup.send_replace(());
        }
    }

    fn own_report(&self, state: &LinkState) -> LinkReport {
        let unreached_nodes = state.failures.iter().filter(|(_, it)| **it >= MAX_FAILURES);
        let peer_reports = state.peer_reports.iter();
        let unable_to_vote = peer_reports.clone().filter(|(_, (it, _))| !it.can_vote());
        let unreached_by = peer_reports.filter(|(_, (it, _))| it.unreached.contains(&self.ordinal));
        let mut watchdog = match state.watchdog {
            Some((_, at)) if at.elapsed() > self.period.saturating_mul(2) => WatchdogStatus {
                cannot_lead: true,
                ..WatchdogStatus::default()
            },
            watchdog => watchdog.map_or_default(|(watchdog, _)| watchdog),
        };
        watchdog.cannot_lead |= state.is_drained;
        LinkReport {
            watchdog,
            unable_to_vote: unable_to_vote.map(|(node, _)| *node).collect(),
            unreached: unreached_nodes.map(|(node, _)| *node).collect(),
            unreached_by: unreached_by.map(|(node, _)| *node).collect(),
            has_torn_log: self.torn_log.is_torn(),
            flush_time: self.disk_flushes.current_delay(),
            vote: None,
        }
    }
}

//! The faults, and how each is caused.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;

use replica::Role;
use testkit::Random;

use crate::cluster::Cluster;
use crate::conditions::Condition;
use crate::host_state::{HostCommand, HostState};
use crate::replacement::Replacement;
use crate::torn;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultKind {
    /// The leader loses power.
    CrashLeader,
    /// A follower loses power.
    CrashFollower,
    /// All nodes lose power at once.
    CrashAll,
    /// A node loses power for a moment.
    Bounce,
    /// The leader is cut off from all others.
    IsolateLeader,
    /// A follower is cut off from all others.
    IsolateFollower,
    /// Two nodes cannot reach each other.
    Partition,
    /// One node cannot reach another, but the reverse direction works.
    OneWay,
    /// Five nodes are connected only through one of them. Either they form two halves, or the
    /// leader is alone on its side and a node of the other side is cut off.
    Bridge,
    /// Nodes are cut off one by one, and reconnected in another order.
    Swizzle,
    /// Messages between two nodes are delayed, and then all arrive.
    DelayMessages,
    /// The fsyncs of one node take very long.
    SlowDisk,
    /// An fsync of one node fails. The node exits and starts again.
    DiskError,
    /// A node starts again with an empty disk and its old name.
    Wipe,
    /// The leader transfers its leadership.
    HandOver,
    /// Every node makes a snapshot and removes the log entries that it covers.
    Snapshot,
    /// A node's clock is set wrong.
    ClockStep,
    /// Snapshots are damaged during the transfer while a node that needs one comes back.
    DamagedSnapshot,
    /// A node loses power and its state, and its log lacks the first entries.
    StateLost,
    /// A node loses power and the last write of its log, which it may have acknowledged.
    TornLog,
    /// A node loses its disk, and the spare replaces it.
    ReplaceDead,
    /// The spare replaces a node that runs until the end of the replacement.
    ReplaceLive,
    /// Large messages to and from one node are lost. It is the leader at least half of the time.
    LargeMessageLoss,
    /// The leader passes its probes, and starts no cosigning round.
    NoRounds,
    /// The leader passes its probes, and proposes no note.
    NoProposals,
}

impl FaultKind {
    pub const ALL: [Self; 25] = [
        Self::CrashLeader,
        Self::CrashFollower,
        Self::CrashAll,
        Self::Bounce,
        Self::IsolateLeader,
        Self::IsolateFollower,
        Self::Partition,
        Self::OneWay,
        Self::Bridge,
        Self::Swizzle,
        Self::DelayMessages,
        Self::SlowDisk,
        Self::DiskError,
        Self::Wipe,
        Self::HandOver,
        Self::Snapshot,
        Self::ClockStep,
        Self::DamagedSnapshot,
        Self::StateLost,
        Self::TornLog,
        Self::ReplaceDead,
        Self::ReplaceLive,
        Self::LargeMessageLoss,
        Self::NoRounds,
        Self::NoProposals,
    ];

    /// Whether it begins the replacement of a node.
    pub const fn replaces_node(self) -> bool {
        matches!(self, Self::ReplaceDead | Self::ReplaceLive)
    }

    /// Whether it can occur more than once in a run.
    pub const fn can_repeat(self) -> bool {
        !self.replaces_node() && !matches!(self, Self::Wipe)
    }

    /// Whether the cluster's service is checked during it, if it is the only fault (`fault_schedule.rs`).
    pub const fn is_judged_alone(self) -> bool {
        self.stalls_leader()
            || matches!(
                self,
                Self::IsolateFollower | Self::Bridge | Self::LargeMessageLoss
            )
    }

    /// Whether only the missing checkpoints show it.
    pub const fn stalls_leader(self) -> bool {
        matches!(self, Self::NoRounds | Self::NoProposals)
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::CrashLeader => "crash_leader",
            Self::CrashFollower => "crash_follower",
            Self::CrashAll => "crash_all",
            Self::Bounce => "bounce",
            Self::IsolateLeader => "isolate_leader",
            Self::IsolateFollower => "isolate_follower",
            Self::Partition => "partition",
            Self::OneWay => "one_way",
            Self::Bridge => "bridge",
            Self::Swizzle => "swizzle",
            Self::DelayMessages => "hold",
            Self::SlowDisk => "slow_disk",
            Self::DiskError => "disk_error",
            Self::Wipe => "wipe",
            Self::HandOver => "hand_over",
            Self::Snapshot => "snapshot",
            Self::ClockStep => "clock_step",
            Self::DamagedSnapshot => "damaged_snapshot",
            Self::StateLost => "state_lost",
            Self::TornLog => "torn_log",
            Self::ReplaceDead => "replace_dead",
            Self::ReplaceLive => "replace_live",
            Self::LargeMessageLoss => "large_loss",
            Self::NoRounds => "no_rounds",
            Self::NoProposals => "no_proposals",
        }
    }

    /// The shortest and the longest duration, in milliseconds.
    pub const fn duration_range_ms(self) -> (u64, u64) {
        match self {
            Self::Bounce => (5, 20),
            Self::Bridge | Self::LargeMessageLoss => (2_500, 3_000),
            Self::NoRounds | Self::NoProposals => (4_000, 4_500),
            Self::IsolateFollower => (400, 1_400),
            Self::DamagedSnapshot => (1_000, 1_800),
            Self::CrashLeader
            | Self::CrashFollower
            | Self::CrashAll
            | Self::IsolateLeader
            | Self::Partition
            | Self::OneWay
            | Self::Swizzle
            | Self::DelayMessages
            | Self::SlowDisk
            | Self::DiskError
            | Self::Wipe
            | Self::HandOver
            | Self::Snapshot
            | Self::ClockStep
            | Self::StateLost
            | Self::TornLog
            | Self::ReplaceDead
            | Self::ReplaceLive => (200, 1_100),
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Fault {
    pub kind: FaultKind,
    /// When it starts, in milliseconds.
    pub start_ms: u64,
    /// When it is removed, in milliseconds.
    pub end_ms: u64,
}

/// Number of faults by kind.
pub type Counts = BTreeMap<&'static str, u64>;

/// Causes a fault. Returns the conditions that last until its end, or `None` if there is no suitable
/// node yet.
pub fn inject(
    cluster: &mut Cluster,
    kind: FaultKind,
    generator: &mut Random,
) -> Option<Vec<Condition>> {
    let conditions = match kind {
        FaultKind::CrashLeader => crash(cluster.leader()?, cluster),
        FaultKind::CrashFollower => crash(cluster.random_follower(generator)?, cluster),
        FaultKind::CrashAll => {
            let nodes = cluster.running_members().into_iter();
            nodes.flat_map(|node| crash(node, cluster)).collect()
        }
        FaultKind::Bounce => {
            let node = cluster.random_node(generator)?;
            cluster.crash(node);
            cluster.restart(node);
            Vec::new()
        }
        FaultKind::IsolateLeader => isolate(cluster, cluster.leader()?),
        FaultKind::IsolateFollower => isolate(cluster, cluster.random_follower(generator)?),
        FaultKind::DamagedSnapshot => {
            let node = cluster.random_follower(generator)?;
            cluster.set_snapshot_damage(true);
            isolate(cluster, node)
        }
        FaultKind::Partition => {
            let (one, other) = cluster.random_pair(generator)?;
            separate(one, &[other])
        }
        FaultKind::OneWay => {
            let (from, to) = cluster.random_pair(generator)?;
            vec![Condition::Cut(from, to)]
        }
        FaultKind::Bridge => bridge(cluster, cluster.leader()?, generator),
        FaultKind::Swizzle => {
            let order = cluster.shuffled_members(generator).into_iter();
            let some_nodes = order.take(1 + generator.below(cluster.plan.node_count) as usize);
            some_nodes.flat_map(|node| isolate(cluster, node)).collect()
        }
        FaultKind::DelayMessages => {
            let (one, other) = cluster.random_pair(generator)?;
            vec![Condition::Delay(one, other)]
        }
        FaultKind::LargeMessageLoss => vec![Condition::LargeMessageLoss(
            cluster.random_pair(generator)?.0,
        )],
        FaultKind::NoRounds => vec![Condition::NoRounds(cluster.leader()?)],
        FaultKind::NoProposals => vec![Condition::NoProposals(cluster.leader()?)],
        FaultKind::SlowDisk => vec![Condition::SlowDisk(cluster.random_node(generator)?)],
        FaultKind::DiskError => {
            let node = cluster.random_node(generator)?;
            cluster.disk(node).fail_next_fsync();
            vec![Condition::StaysDown(node)]
        }
        FaultKind::Wipe => {
            let is_settled = cluster.replacement != Replacement::UnderWay;
            let is_follower = |node| is_settled && !is_leader(cluster, node);
            cluster.wipe(cluster.pick_to_damage(generator, is_follower)?);
            Vec::new()
        }
        FaultKind::HandOver => {
            cluster
                .host(cluster.leader()?)
                .send_command(HostCommand::HandOver);
            Vec::new()
        }
        FaultKind::Snapshot => {
            for node in cluster.running_members() {
                cluster.host(node).send_command(HostCommand::Snapshot);
            }
            Vec::new()
        }
        FaultKind::ClockStep => {
            let node = cluster.random_node(generator)?;
            let step = [-3_600, -5, 45, 7_200, 31_536_000][(node % 5) as usize];
            vec![Condition::WrongClock(node, step)]
        }
        FaultKind::StateLost => {
            let node = cluster.pick_to_damage(generator, |node| cluster.disk(node).has_purged())?;
            cluster.lose_state(node);
            vec![Condition::StaysDown(node)]
        }
        FaultKind::TornLog => {
            let node = cluster.pick_to_damage(generator, |_| true)?;
            torn::tear(cluster, node);
            vec![Condition::StaysDown(node)]
        }
        FaultKind::ReplaceDead => {
            let old = cluster.plan.replaced_node;
            cluster.wipe(old.filter(|_| cluster.survives_more_damage())?);
            cluster.replacement = Replacement::UnderWay;
            Vec::new()
        }
        FaultKind::ReplaceLive => {
            cluster.replacement = Replacement::UnderWay;
            Vec::new()
        }
    };
    Some(conditions)
}

fn crash(node: u64, cluster: &mut Cluster) -> Vec<Condition> {
    cluster.crash(node);
    vec![Condition::StaysDown(node)]
}

/// Cuts a node off from all other hosts of nodes.
fn isolate(cluster: &Cluster, node: u64) -> Vec<Condition> {
    let others = cluster.stage.ordinals().filter(|other| *other != node);
    separate(node, &others.collect::<Vec<_>>())
}

/// Cuts the links between a node and others, in both directions.
fn separate(node: u64, others: &[u64]) -> Vec<Condition> {
    let both_ways = |other: &u64| [Condition::Cut(node, *other), Condition::Cut(*other, node)];
    others.iter().flat_map(both_ways).collect()
}

/// Connects the leader's side and the other side only through one node.
fn bridge(cluster: &Cluster, leader: u64, generator: &mut Random) -> Vec<Condition> {
    let mut others = cluster.shuffled_members(generator);
    others.retain(|node| *node != leader);
    let leaders_neighbour = others[1];
    let far_side = &others[2..];
    let mut conditions = separate(leader, far_side);
    if generator.below(2) == 0 {
        // Without the middle node neither side has a majority, and the leader has none even with
        // it.
        conditions.extend(isolate(cluster, leaders_neighbour));
    } else {
        conditions.extend(separate(leaders_neighbour, far_side));
    }
    conditions
}

/// The counter that shows the effect of this kind of fault, for the run so far.
pub fn effect_count(cluster: &Cluster, kind: FaultKind) -> u64 {
    let sum = |counter: fn(&HostState) -> u64| cluster.hosts.iter().map(counter).sum::<u64>();
    let events = |name: &str| {
        let lines = cluster.hosts[0].trace.lock().unwrap();
        lines
            .iter()
            .filter(|(.., event)| event.name() == name)
            .count() as u64
    };
    match kind {
        FaultKind::CrashLeader
        | FaultKind::CrashFollower
        | FaultKind::CrashAll
        | FaultKind::Bounce => sum(|host| host.start_count.load(Relaxed)),
        FaultKind::IsolateLeader
        | FaultKind::IsolateFollower
        | FaultKind::Partition
        | FaultKind::OneWay
        | FaultKind::Bridge
        | FaultKind::Swizzle
        | FaultKind::DelayMessages => sum(|host| host.failed_calls.load(Relaxed)),
        FaultKind::SlowDisk => sum(|host| host.disk.slow_fsyncs()),
        FaultKind::DiskError => sum(|host| host.disk.failed_fsyncs()),
        FaultKind::Wipe => sum(|host| host.refused_starts.load(Relaxed)),
        FaultKind::HandOver | FaultKind::NoRounds | FaultKind::NoProposals => events("leads"),
        FaultKind::Snapshot => events("snapshot"),
        FaultKind::ClockStep => sum(|host| host.skewed_requests.load(Relaxed)),
        FaultKind::DamagedSnapshot => sum(|host| host.damaged_chunks.load(Relaxed)),
        FaultKind::StateLost => sum(|host| host.fetched_snapshots.load(Relaxed)),
        FaultKind::TornLog => cluster
            .tears
            .iter()
            .filter(|tear| tear.lost_flushed_write)
            .count() as u64,
        FaultKind::ReplaceDead | FaultKind::ReplaceLive => {
            u64::from(cluster.replacement == Replacement::Complete)
        }
        FaultKind::LargeMessageLoss => sum(|host| host.lost_large_messages.load(Relaxed)),
    }
}

pub fn is_leader(cluster: &Cluster, node: u64) -> bool {
    let replica = cluster.host(node).replica();
    replica.is_some_and(|replica| replica.status().role == Role::Leader)
}

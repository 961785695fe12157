//! The faults, and how each is caused and removed.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;

use replica::Role;

use crate::cluster::Cluster;
use crate::place::{Order, Place};
use crate::sim::generator::Generator;
use crate::sim::net::host;

/// A kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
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
    Hold,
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
}

impl Kind {
    /// All kinds.
    pub const ALL: [Self; 19] = [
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
        Self::Hold,
        Self::SlowDisk,
        Self::DiskError,
        Self::Wipe,
        Self::HandOver,
        Self::Snapshot,
        Self::ClockStep,
        Self::DamagedSnapshot,
        Self::StateLost,
    ];

    /// The name in the figures.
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
            Self::Hold => "hold",
            Self::SlowDisk => "slow_disk",
            Self::DiskError => "disk_error",
            Self::Wipe => "wipe",
            Self::HandOver => "hand_over",
            Self::Snapshot => "snapshot",
            Self::ClockStep => "clock_step",
            Self::DamagedSnapshot => "damaged_snapshot",
            Self::StateLost => "state_lost",
        }
    }

    /// The shortest and the longest duration, in milliseconds.
    pub const fn lasts(self) -> (u64, u64) {
        match self {
            Self::Bounce => (5, 20),
            Self::Bridge => (2_500, 3_000),
            Self::IsolateFollower => (400, 1_400),
            Self::DamagedSnapshot => (1_000, 1_800),
            Self::CrashLeader
            | Self::CrashFollower
            | Self::CrashAll
            | Self::IsolateLeader
            | Self::Partition
            | Self::OneWay
            | Self::Swizzle
            | Self::Hold
            | Self::SlowDisk
            | Self::DiskError
            | Self::Wipe
            | Self::HandOver
            | Self::Snapshot
            | Self::ClockStep
            | Self::StateLost => (200, 1_100),
        }
    }
}

/// One fault of a plan.
#[derive(Clone, Copy, Debug)]
pub struct Fault {
    /// Its kind.
    pub kind: Kind,
    /// When it starts, in milliseconds.
    pub at: u64,
    /// When it is removed, in milliseconds.
    pub until: u64,
}

/// Number of faults by kind.
pub type Counts = BTreeMap<&'static str, u64>;

/// Causes a fault. Returns false if there is no suitable node yet.
pub fn strike(cluster: &mut Cluster, kind: Kind, generator: &mut Generator) -> bool {
    match kind {
        Kind::CrashLeader => on(cluster.leader(), |node| cluster.crash(node)),
        Kind::CrashFollower => on(cluster.follower(generator), |node| cluster.crash(node)),
        Kind::CrashAll => {
            for node in cluster.up() {
                cluster.crash(node);
            }
            true
        }
        Kind::Bounce => {
            let node = cluster.anyone(generator);
            on(node, |node| {
                cluster.crash(node);
                cluster.restart(node);
            })
        }
        Kind::IsolateLeader => on(cluster.leader(), |node| cluster.isolate(node)),
        Kind::IsolateFollower | Kind::DamagedSnapshot => on(cluster.follower(generator), |node| {
            if kind == Kind::DamagedSnapshot {
                cluster.damage_snapshots(true);
            }
            cluster.isolate(node);
        }),
        Kind::Partition => on(cluster.pair(generator), |(one, other)| {
            cluster.sim.partition(host(one), host(other));
        }),
        Kind::OneWay => on(cluster.pair(generator), |(one, other)| {
            cluster.sim.partition_oneway(host(one), host(other));
        }),
        Kind::Bridge => on(cluster.leader(), |leader| {
            bridge(cluster, leader, generator);
        }),
        Kind::Swizzle => {
            let order = cluster.shuffled(generator);
            let few = 1 + generator.below(cluster.plan.nodes);
            for node in order.into_iter().take(few as usize) {
                cluster.isolate(node);
            }
            true
        }
        Kind::Hold => on(cluster.pair(generator), |(one, other)| {
            cluster.sim.hold(host(one), host(other));
        }),
        Kind::SlowDisk => on(cluster.anyone(generator), |node| {
            cluster.disk(node).slow(30);
        }),
        Kind::DiskError => on(cluster.anyone(generator), |node| cluster.disk(node).fail()),
        Kind::Wipe => on(cluster.follower(generator), |node| cluster.wipe(node)),
        Kind::HandOver => on(cluster.leader(), |node| {
            cluster.place(node).order(Order::HandOver);
        }),
        Kind::Snapshot => {
            for node in cluster.up() {
                cluster.place(node).order(Order::Snapshot);
            }
            true
        }
        Kind::ClockStep => on(cluster.anyone(generator), |node| {
            let step = [-3_600, -5, 45, 7_200, 31_536_000][luck_of(node)];
            let skew = &cluster.place(node).skew;
            skew.store(step, Relaxed);
        }),
        Kind::StateLost => on(cluster.forgetful(generator), |node| {
            cluster.lose_state(node);
        }),
    }
}

/// Connects the leader's side and the other side only through one node.
fn bridge(cluster: &mut Cluster, leader: u64, generator: &mut Generator) {
    let mut others = cluster.shuffled(generator);
    others.retain(|node| *node != leader);
    let rest = others.split_off(1);
    let beside = rest[0];
    for other in &rest[1..] {
        cluster.sim.partition(host(leader), host(*other));
    }
    if generator.below(2) == 0 {
        // Without the middle node neither side has a majority, and the leader has none even with
        // it.
        cluster.isolate(beside);
    } else {
        for other in &rest[1..] {
            cluster.sim.partition(host(beside), host(*other));
        }
    }
}

fn luck_of(node: u64) -> usize {
    (node % 5) as usize
}

fn on<T>(target: Option<T>, act: impl FnOnce(T)) -> bool {
    target.map(act).is_some()
}

/// The counter that shows the effect of this kind of fault, for the run so far.
pub fn trace(cluster: &Cluster, kind: Kind) -> u64 {
    let sum = |of: fn(&Place) -> u64| cluster.places.iter().map(of).sum::<u64>();
    let events = |name: &str| {
        let lines = cluster.places[0].lines.lock().unwrap();
        lines.iter().filter(|line| line.3.name() == name).count() as u64
    };
    match kind {
        Kind::CrashLeader | Kind::CrashFollower | Kind::CrashAll | Kind::Bounce => {
            sum(|place| place.starts.load(Relaxed))
        }
        Kind::IsolateLeader
        | Kind::IsolateFollower
        | Kind::Partition
        | Kind::OneWay
        | Kind::Bridge
        | Kind::Swizzle
        | Kind::Hold => sum(|place| place.broken.load(Relaxed)),
        Kind::SlowDisk => sum(|place| place.disk.slow_fsyncs()),
        Kind::DiskError => sum(|place| place.disk.failures()),
        Kind::Wipe => sum(|place| place.turned_away.load(Relaxed)),
        Kind::HandOver => events("leads"),
        Kind::Snapshot => events("snapshot"),
        Kind::ClockStep => sum(|place| place.skewed.load(Relaxed)),
        Kind::DamagedSnapshot => sum(|place| place.damaged.load(Relaxed)),
        Kind::StateLost => sum(|place| place.fetched.load(Relaxed)),
    }
}

/// Removes all faults: cuts, crashes, slow disks and wrong clocks.
pub fn relieve(cluster: &mut Cluster, generator: &mut Generator) {
    cluster.heal(generator);
}

/// Whether a node leads.
pub fn leads(cluster: &Cluster, node: u64) -> bool {
    let replica = cluster.place(node).replica();
    replica.is_some_and(|replica| replica.status().role == Role::Leader)
}

//! Derives one or two faults from a seed, and decides whether receipts must come while they last.
//!
//! A fault names a place, not a node. Place 0 is the leader at the start of the draw, and the followers come after it.
//! A draw therefore means the same in any cluster, and can be repeated alone.

use std::fmt;
use std::time::Duration;

use testkit::Random;

use super::packets::PacketLoss;

/// The faults that are in force at the same time.
#[derive(Debug, Clone, Copy)]
pub(super) struct Draw {
    pub(super) seed: u64,
    pub(super) number: u64,
    pub(super) nodes: u64,
    pub(super) first: Fault,
    /// The second fault, and the pause before it.
    pub(super) second: Option<(Duration, Fault)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Fault {
    /// The node's position at the start of the draw: 0 is the leader, and the followers come after it.
    pub(super) place: usize,
    pub(super) kind: Kind,
}

/// What happens to a node. It lasts until the repair, unless its description says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Kill,
    /// SIGTERM.
    Stop,
    /// The node is killed and started again at once.
    Restart,
    Suspend,
    /// The node runs for a tenth of the time.
    Starve,
    /// A power cut leaves a damaged write at the end of the Raft log. The machine boots again at once.
    TornLog,
    /// The node is lost for good, and administrators replace it with a spare.
    Replace,
    /// The machine goes back to a snapshot. The node must refuse it, and is then replaced.
    Restore,
    /// No flush and no write returns.
    StalledDisk,
    /// Flushes fail, which ends the node.
    FailingDisk,
    /// Each flush takes this many milliseconds.
    SlowDisk(i64),
    /// The same on every member.
    SlowDisks(i64),
    /// The clock is this many hours ahead.
    WrongClock(i64),
    /// The links to the other nodes lose 30 % of their packets.
    Lossy,
    Drop(PacketLoss),
}

impl Draw {
    pub(super) fn new(seed: u64, number: u64, nodes: u64) -> Self {
        let mut random = Random::fork(seed, &format!("draw {number}"));
        let first = Fault::draw(&mut random, nodes);
        let single = Self {
            seed,
            number,
            nodes,
            first,
            second: None,
        };
        if random.chance_per_mille(250) {
            return single;
        }
        let pause = Duration::from_millis(*random.pick(&[0, 100, 1_000, 3_200]).unwrap());
        // Most pairs leave no majority of three nodes, and would not test progress.
        let needs_majority = random.chance_per_mille(500);
        loop {
            let second = Fault::draw(&mut random, nodes);
            let pair = Self {
                second: Some((pause, second)),
                ..single
            };
            if first.allows(second) && (pair.keeps_majority() || !needs_majority) {
                return pair;
            }
        }
    }

    pub(super) fn needs_spare(&self) -> bool {
        let is_lost = |fault: Fault| [Kind::Replace, Kind::Restore].contains(&fault.kind);
        self.faults().any(is_lost)
    }

    /// Whether a majority of the nodes work, and each of them can exchange large messages with all the others of that
    /// majority.
    pub(super) fn keeps_majority(&self) -> bool {
        let nodes = usize::try_from(self.nodes).unwrap();
        (0..1_u32 << nodes).any(|bits| {
            let group: Vec<usize> = (0..nodes).filter(|at| (bits >> at) & 1 == 1).collect();
            group.len() > nodes / 2 && !self.faults().any(|fault| fault.disables(&group))
        })
    }

    fn faults(&self) -> impl Iterator<Item = Fault> {
        std::iter::once(self.first).chain(self.second.map(|(_, fault)| fault))
    }
}

impl fmt::Display for Draw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}, draw {}: ", self.seed, self.number)?;
        write!(f, "{:?} at place {}", self.first.kind, self.first.place)?;
        if let Some((pause, Fault { place, kind })) = self.second {
            write!(f, ", after {pause:?} {kind:?} at place {place}")?;
        }
        Ok(())
    }
}

impl Fault {
    fn draw(random: &mut Random, nodes: u64) -> Self {
        let follower = random.between(1, nodes - 1);
        let place = if random.chance_per_mille(500) {
            0
        } else {
            follower
        };
        let peer = (place + random.between(1, nodes - 1)) % nodes;
        let [place, peer] = [place, peer].map(|place| usize::try_from(place).unwrap());
        let flush_ms = *random.pick(&[150, 700]).unwrap();
        let kinds = [
            (14, Kind::Drop(PacketLoss::draw(random, peer))),
            (1, Kind::Drop(PacketLoss::CUT)),
            (1, Kind::Lossy),
            (2, Kind::Kill),
            (1, Kind::Stop),
            (2, Kind::Restart),
            (1, Kind::Suspend),
            (1, Kind::Starve),
            (2, Kind::TornLog),
            (2, Kind::Replace),
            (2, Kind::Restore),
            (1, Kind::StalledDisk),
            (1, Kind::FailingDisk),
            (1, Kind::SlowDisk(flush_ms)),
            (1, Kind::SlowDisks(flush_ms)),
            (
                2,
                Kind::WrongClock(*random.pick(&[-24, -1, 1, 24]).unwrap()),
            ),
        ];
        let chosen = random
            .weighted_index(&kinds.map(|(weight, _)| weight))
            .unwrap();
        let (_, kind) = kinds[chosen];
        Self { place, kind }
    }

    /// Whether `second` may follow this fault.
    fn allows(self, second: Self) -> bool {
        match (self.kind, second.kind) {
            // Two torn logs need a decision by an operator. Two wrong clocks of three are the cluster's time.
            // Administrators replace one node at a time. After another fault, no running node may know a snapshot to be
            // old.
            (Kind::TornLog, Kind::TornLog)
            | (Kind::WrongClock(_), Kind::WrongClock(_))
            | (Kind::Replace | Kind::Restore, Kind::Replace)
            | (_, Kind::Restore) => false,
            (Kind::Drop(_), _) => true,
            _ => self.place != second.place,
        }
    }

    /// Whether the nodes at these places may be unable to give receipts by themselves.
    fn disables(self, group: &[usize]) -> bool {
        let has_node = group.contains(&self.place);
        match self.kind {
            Kind::Restart | Kind::SlowDisk(_) | Kind::SlowDisks(_) => false,
            Kind::Drop(PacketLoss { ports, peer, .. }) => {
                has_node
                    && (ports.affects_clients() || peer.is_none_or(|peer| group.contains(&peer)))
            }
            Kind::Kill
            | Kind::Stop
            | Kind::Suspend
            | Kind::Starve
            | Kind::TornLog
            | Kind::Replace
            | Kind::Restore
            | Kind::StalledDisk
            | Kind::FailingDisk
            | Kind::WrongClock(_)
            | Kind::Lossy => has_node,
        }
    }
}

#[test]
fn leaves_majority_needs_working_nodes_with_working_links() {
    let check = |nodes, [first, second]: [(usize, Kind); 2]| {
        let fault = |(place, kind)| Fault { place, kind };
        let draw = Draw {
            first: fault(first),
            second: Some((Duration::ZERO, fault(second))),
            ..Draw::new(0, 0, nodes)
        };
        draw.keeps_majority()
    };
    let link_to = |peer| {
        Kind::Drop(PacketLoss {
            peer: Some(peer),
            ..PacketLoss::LARGE_PACKETS
        })
    };
    assert!(!check(3, [(0, Kind::Kill), (1, Kind::Suspend)]));
    assert!(check(5, [(0, Kind::Kill), (1, Kind::Suspend)]));
    assert!(check(3, [(0, Kind::Kill), (1, Kind::SlowDisks(700))]));
    assert!(check(3, [(0, link_to(1)), (1, Kind::Kill)]));
    assert!(!check(3, [(0, link_to(1)), (2, Kind::Kill)]));
    assert!(check(3, [(0, link_to(1)), (1, link_to(2))]));
}

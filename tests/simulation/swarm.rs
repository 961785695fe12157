//! Derives the settings of a run from its seed: the size of the cluster, the load and the faults.
//! Many runs that each omit some faults find more defects than runs that have all of them.

use std::ops::Range;
use std::time::Duration;

use replica::{BlockingExecutor, ReplicaConfig};
use testkit::Random;

use crate::nemesis::{Fault, FaultKind};
use crate::sim::has_mutant;

/// The settings of a run.
#[derive(Clone, Debug)]
pub struct Plan {
    pub seed: u64,
    pub node_count: u64,
    pub unit_count: u64,
    /// Every node's settings.
    pub config: ReplicaConfig,
    /// How long an fsync takes, in microseconds.
    pub fsync_micros: Range<u64>,
    /// The longest delay of a message.
    pub latency: Duration,
    /// Probability that a message is lost with its connection, in millionths.
    pub loss_millionths: u64,
    pub chair_count: u64,
    /// Pause between two notes of one chair, in milliseconds.
    pub pause_ms: u64,
    /// How many of a thousand deliveries are interrupted by a power cut of the laptop.
    pub laptop_cuts_per_mille: u64,
    /// The kinds of faults in this run.
    pub fault_kinds: Vec<FaultKind>,
    /// The node that the spare replaces, if one of the kinds is a replacement.
    pub replaced_node: Option<u64>,
    /// The faults, in the order of their starts.
    pub faults: Vec<Fault>,
    /// When all faults are removed, in milliseconds.
    pub heal_at_ms: u64,
}

/// The number of units in every run, and the approximate number of their notes.
const UNITS: u64 = 48;
const NOTES: u64 = 82;

/// Longer than any run.
const NEVER: Duration = Duration::from_hours(1);

/// The earliest time of a fault. Before that, the nodes elect a leader and the election is founded.
const FIRST_FAULT_MS: u64 = 1_200;

/// How long a snapshot may take.
pub const SNAPSHOT_DEADLINE_MS: u64 = 700;

/// Number of kinds of faults in a run.
const KINDS: usize = 4;

/// Number of groups of overlapping faults in a run.
const GROUPS: usize = 6;

/// Derives the settings from a seed.
pub fn plan(seed: u64) -> Plan {
    let mut generator = Random::new(seed ^ 0x0074_616c_6c79);
    let first = first_fault_kind(seed);
    let mut nodes = [3, 3, 5][generator.below(3) as usize];
    if first == FaultKind::Bridge {
        nodes = 5;
    }
    let mut config = ReplicaConfig::new(0, seed);
    config.executor = BlockingExecutor::InPlace;
    let (heartbeat, min, max) = [
        (40, 120, 160),
        (40, 120, 160),
        (30, 100, 150),
        (60, 200, 300),
    ][generator.below(4) as usize];
    config.heartbeat_period = Duration::from_millis(heartbeat);
    config.election_min = Duration::from_millis(min);
    config.election_max = Duration::from_millis(max);
    config.quorum_loss_probe_interval = Some(config.election_max * 3);
    config.max_apply_entries = [1, 4, 128][generator.below(3) as usize];
    config.max_request_entries = [1, 64, 1_024][generator.below(3) as usize];
    config.entries_per_snapshot = [15, 60, 5_000][generator.below(3) as usize];
    config.announce_delay = Duration::from_micros([0, 600, 2_000][generator.below(3) as usize]);
    config.proposal_deadline = Duration::from_secs(1);
    config.membership_deadline = Duration::from_secs(1);
    config.transfer_deadline = Duration::from_secs(1);
    config.vote_deadline = Duration::from_secs(1);
    // With the shorter periods, most faults last long enough to break a link.
    config.probe_period = Duration::from_millis([200, 400, 1_000][generator.below(3) as usize]);
    if has_mutant("no-probe") {
        config.quorum_loss_probe_interval = None;
    }
    if has_mutant("append-without-deadline") {
        config.append_stall_timeout = NEVER;
    }
    // In the simulation, data lost on a cut connection is not sent again, unlike in a real network.
    // A short deadline replaces such a connection.
    config.snapshot_deadline = Duration::from_millis(SNAPSHOT_DEADLINE_MS);
    let fsync_micros = [50..200, 400..1_500, 3_000..9_000][generator.below(3) as usize].clone();
    let latency = Duration::from_micros([300, 1_000, 4_000][generator.below(3) as usize]);
    let mut kinds = vec![first];
    while kinds.len() < KINDS {
        let kind = FaultKind::ALL[generator.below(FaultKind::ALL.len() as u64) as usize];
        let needs_second_spare =
            kind.replaces_node() && kinds.iter().any(|kind| kind.replaces_node());
        if !kinds.contains(&kind)
            && !needs_second_spare
            && (kind != FaultKind::Bridge || nodes == 5)
        {
            kinds.push(kind);
        }
    }
    if kinds.contains(&FaultKind::DamagedSnapshot) || kinds.contains(&FaultKind::StateLost) {
        // A small value, so that nodes that were cut off for a second or have lost their state need
        // a snapshot.
        config.entries_per_snapshot = 5;
    }
    let needs_probes =
        kinds.contains(&FaultKind::LargeMessageLoss) || kinds.contains(&FaultKind::TornLog);
    if kinds.iter().any(|kind| kind.stalls_leader()) {
        // A leader gets four periods for a checkpoint.
        config.probe_period = Duration::from_millis(200);
    } else if first == FaultKind::Bridge && !needs_probes {
        // No link breaks in time, so the leader's silence alone must end the blockade.
        config.probe_period = Duration::from_secs(5);
    }
    config.keep_entries = config.entries_per_snapshot;
    // Without this draw, the seeds in seeds.txt would give other runs.
    generator.below(2);
    let replaces = kinds.iter().any(|kind| kind.replaces_node());
    let replaced = replaces.then(|| 1 + generator.below(nodes));
    let (faults, end_ms) = faults(&kinds, &mut generator);
    let chairs = 3 + generator.below(4);
    Plan {
        seed,
        node_count: nodes,
        unit_count: UNITS,
        config,
        fsync_micros,
        latency,
        loss_millionths: [0, 0, 20, 100][generator.below(4) as usize],
        chair_count: chairs,
        // The pause is chosen so that chairs report as long as there are faults.
        pause_ms: (end_ms * chairs / NOTES).saturating_sub(60).max(40),
        laptop_cuts_per_mille: [0, 60][generator.below(2) as usize],
        fault_kinds: kinds,
        replaced_node: replaced,
        faults,
        heal_at_ms: end_ms,
    }
}

/// The first kind of fault of a run. It rotates with the seeds, so that each occurs regularly.
pub const fn first_fault_kind(seed: u64) -> FaultKind {
    FaultKind::ALL[(seed % FaultKind::ALL.len() as u64) as usize]
}

/// Draws groups of faults, with a pause after each group. A group has a main fault, and up to two more
/// that start during it. Returns the faults and the end of the last pause.
fn faults(kinds: &[FaultKind], generator: &mut Random) -> (Vec<Fault>, u64) {
    let repeating: Vec<FaultKind> = kinds.iter().copied().filter(|it| it.can_repeat()).collect();
    let any = |generator: &mut Random| repeating[generator.below(repeating.len() as u64) as usize];
    // Each kind is a main fault once, then any of them.
    let mut mains: Vec<(FaultKind, bool)> =
        kinds.iter().map(|it| (*it, it.is_judged_alone())).collect();
    mains.resize_with(GROUPS, || (any(generator), false));
    // The disk is emptied last, so that the missing node does not affect the other groups.
    mains.sort_by_key(|(kind, _)| *kind == FaultKind::Wipe);
    let mut faults = Vec::new();
    let mut at = FIRST_FAULT_MS;
    for (kind, is_alone) in mains {
        let main = fault(kind, at, generator);
        let mut group = vec![main];
        let extra_faults = if is_alone {
            0
        } else {
            [0, 1, 1, 2][generator.below(4) as usize]
        };
        for _ in 0..extra_faults {
            let kind = any(generator);
            let at = at + generator.below(main.end_ms - at);
            // Beside an emptied disk, three nodes cannot recover from another loss of data.
            if main.kind != FaultKind::Wipe
                || !matches!(kind, FaultKind::TornLog | FaultKind::StateLost)
            {
                group.push(fault(kind, at, generator));
            }
        }
        group.sort_by_key(|fault| fault.start_ms);
        at = group.iter().map(|fault| fault.end_ms).max().unwrap() + 250 + generator.below(500);
        faults.extend(group);
    }
    (faults, at)
}

fn fault(kind: FaultKind, at: u64, generator: &mut Random) -> Fault {
    let (short, long) = kind.duration_range_ms();
    let until = at + short + generator.below(long - short);
    Fault {
        kind,
        start_ms: at,
        end_ms: until,
    }
}

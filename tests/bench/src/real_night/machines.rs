//! Three machines in different buildings: their links take time, and so do their disks.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use tests::net::Network;
use tests::net::link::Link;

/// A round trip between two nodes. Clients reach every node without a delay.
pub(super) const ROUND_TRIP_MS: u64 = 40;
pub(super) const ROUND_TRIP: Duration = Duration::from_millis(ROUND_TRIP_MS);

/// One `fsync` or `fdatasync`.
pub(super) const FLUSH: Duration = Duration::from_millis(5);

pub(super) const NODES: u64 = 3;

/// How a leader ends.
#[derive(Debug, Clone, Copy)]
pub(super) enum LeaderFailure {
    /// Its process ends, and its machine resets and refuses connections.
    Killed,
    /// Its machine sends no more packets, as after a power cut.
    Silent,
}

impl LeaderFailure {
    /// Call this before the node is killed.
    pub(super) fn prepare(self, network: &Network, ordinal: u64) {
        if matches!(self, Self::Silent) {
            // Party 0 has the clients.
            network.set_both(0, ordinal, Link::CUT);
            network.isolate(ordinal);
        }
    }
}

/// Opens a network with the delays between all nodes.
pub(super) fn network() -> anyhow::Result<Arc<Network>> {
    let network = Network::open(NODES, 1);
    let network = network.context("make network namespaces, which needs root and `ip`")?;
    for ordinal in 1..=NODES {
        for other in ordinal + 1..=NODES {
            network.set_both(ordinal, other, Link::slow(ROUND_TRIP / 2));
        }
    }
    Ok(Arc::new(network))
}

/// Compiles `slow_flush.c` into `folder`. Returns the words to put before a command whose flushes take [`FLUSH`].
pub(super) fn slow_disk_prefix(folder: &Path) -> anyhow::Result<[String; 2]> {
    let source = folder.join("slow_flush.c");
    let program = folder.join("slow_flush");
    std::fs::write(&source, include_str!("slow_flush.c"))?;
    let mut compiler = Command::new("cc");
    compiler.args(["-O1", "-Wall", "-pthread", "-o"]);
    let status = compiler.arg(&program).arg(&source).status();
    let status = status.context("run the C compiler `cc`")?;
    ensure!(status.success(), "`slow_flush.c` does not compile");
    Ok([program.display().to_string(), FLUSH.as_micros().to_string()])
}

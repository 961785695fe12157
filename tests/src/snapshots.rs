//! Copies of the nodes' data directories, as a provider's snapshots make them.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::ensure;
use rustix::process::Signal;

use crate::cluster::Cluster;

/// Copies the data in a node's folder. Its process must be frozen or gone.
pub fn take(node_folder: &Path) -> anyhow::Result<()> {
    // A signal stops the threads only after a moment.
    std::thread::sleep(Duration::from_millis(100));
    let mut copy = Command::new("cp");
    copy.args(["-a", "data", "snapshot"])
        .current_dir(node_folder);
    ensure!(copy.status()?.success(), "the copy has failed");
    Ok(())
}

/// Replaces the data in a node's folder by that copy.
pub fn put_back(node_folder: &Path) -> anyhow::Result<()> {
    fs::remove_dir_all(node_folder.join("data"))?;
    Ok(fs::rename(
        node_folder.join("snapshot"),
        node_folder.join("data"),
    )?)
}

impl Cluster {
    /// Copies the data of these running nodes at one moment.
    pub fn snapshot_disks(&self, nodes: &[u64]) -> anyhow::Result<()> {
        let signal = |signal| {
            let mut nodes = nodes.iter();
            nodes.try_for_each(|node| self.with_process(*node, |it| it.signal(signal)))
        };
        signal(Signal::STOP)?;
        nodes
            .iter()
            .try_for_each(|node| take(&self.node_folder(*node)?))?;
        signal(Signal::CONT)
    }

    /// Kills these nodes, and starts them on their snapshots.
    pub async fn restore_disks(&self, nodes: &[u64]) -> anyhow::Result<()> {
        for node in nodes {
            self.kill(*node).await?;
            put_back(&self.node_folder(*node)?)?;
        }
        nodes.iter().try_for_each(|node| self.start_node(*node))
    }
}

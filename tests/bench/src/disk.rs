//! The disk that the nodes write to: whether it is a real disk, and how long it takes to write durably.

use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context;

use super::measurement::quantiles;

/// `f_type` of statfs(2) for tmpfs, a file system in memory.
const TMPFS: u64 = 0x0102_1994;

/// Number of timed writes.
const WRITES: usize = 200;
const BLOCK: [u8; 4096] = [7; 4096];

/// The file system of a folder.
#[derive(Debug, Clone, Copy)]
pub(super) struct Disk {
    /// Whether the folder is in memory. Writes then don't wait for a disk.
    pub(super) in_memory: bool,
    /// The 50th and the 99th percentile of the time to write 4 KiB and call `fdatasync`, without other load.
    pub(super) sync_times: [Duration; 2],
}

impl Disk {
    pub(super) fn of(folder: &Path) -> anyhow::Result<Self> {
        let system = rustix::fs::statfs(folder).context("read the type of the file system")?;
        let mut file = File::create(folder.join("sync"))?;
        let mut times = Vec::new();
        for _ in 0..WRITES {
            file.write_all(&BLOCK)?;
            let started = Instant::now();
            file.sync_data()?;
            times.push(started.elapsed());
        }
        Ok(Self {
            in_memory: u64::try_from(system.f_type)? == TMPFS,
            sync_times: quantiles(times.into_iter(), [0.5, 0.99]),
        })
    }
}

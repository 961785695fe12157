//! Looks into a running node from outside: its threads, open files, connections and memory.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use tests::net::PEER_PORT;
use tokio::time::sleep;

/// The bit of SIGUSR2 in a mask of signals.
const SIGUSR2: u64 = 1 << 11;

/// A process, by its folder in `/proc`.
pub(super) struct ProcessInspector {
    folder: PathBuf,
}

/// Which end has opened a connection between two nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Opener {
    ThisNode,
    OtherNode,
}

impl ProcessInspector {
    pub(super) fn new(id: u32) -> Self {
        let folder = PathBuf::from(format!("/proc/{id}"));
        Self { folder }
    }

    /// The ids of the threads by their name, the oldest first.
    pub(super) fn threads(&self) -> anyhow::Result<BTreeMap<String, Vec<i32>>> {
        let mut threads = BTreeMap::<_, Vec<_>>::new();
        for entry in fs::read_dir(self.folder.join("task"))?.flatten() {
            // An idle thread may end meanwhile.
            if let Ok(name) = fs::read_to_string(entry.path().join("comm")) {
                let id = entry.file_name().to_string_lossy().parse()?;
                threads.entry(name.trim().to_owned()).or_default().push(id);
            }
        }
        Ok(threads)
    }

    /// Whether a thread is in its handler of SIGUSR2.
    pub(super) fn is_stopped(&self, thread: i32) -> bool {
        let status = fs::read_to_string(self.folder.join(format!("task/{thread}/status")));
        let status = status.unwrap_or_default();
        let mask = status.lines().find_map(|it| it.strip_prefix("SigBlk:\t"));
        let mask = mask.and_then(|mask| u64::from_str_radix(mask, 16).ok());
        mask.is_some_and(|mask| mask & SIGUSR2 != 0)
    }

    /// A part of the path for each kind of file that is open within a second. The files of one database are one kind.
    pub(super) async fn kinds_of_files(&self) -> anyhow::Result<BTreeSet<String>> {
        let mut kinds = BTreeSet::new();
        for _ in 0..500 {
            for entry in fs::read_dir(self.folder.join("fd"))?.flatten() {
                let path = fs::read_link(entry.path()).unwrap_or_default();
                kinds.extend(path.is_file().then(|| file_kind(&path.to_string_lossy())));
            }
            sleep(Duration::from_millis(2)).await;
        }
        Ok(kinds)
    }

    /// For each other node, the filters of `ss` for the connections with it, the busiest first.
    pub(super) async fn connections(&self, opener: Opener) -> anyhow::Result<Vec<Vec<String>>> {
        let before = self.traffic(opener)?;
        sleep(Duration::from_secs(1)).await;
        let mut ranked: Vec<_> = self.traffic(opener)?.into_iter().collect();
        ranked.sort_by_key(|(ends, bytes)| Reverse(bytes - before.get(ends).unwrap_or(&0)));
        let mut by_node = BTreeMap::<_, Vec<_>>::new();
        for ((local_address, other), _) in ranked {
            let (host, _) = other.split_once(':').context("an address")?;
            let filter = format!("src {local_address} dst {other}");
            by_node.entry(host.to_owned()).or_default().push(filter);
        }
        Ok(by_node.into_values().collect())
    }

    pub(super) fn reset(&self, connection: &str) -> anyhow::Result<()> {
        let closed = self.ss(&format!("-HtK {connection}"))?;
        ensure!(!closed.is_empty(), "`ss` has not reset `{connection}`");
        Ok(())
    }

    /// Changes one bit of `value` wherever the process has it. Returns the number of places.
    ///
    /// A thread that has not stopped yet may copy the value to memory that a pass has left behind. So passes are repeated.
    pub(super) fn flip_bit(&self, value: &[u8; 32]) -> anyhow::Result<usize> {
        const MAX_PASSES: usize = 10;
        let mut flips = 0;
        for _ in 0..MAX_PASSES {
            match self.flip_bit_once(value)? {
                0 => break,
                found => flips += found,
            }
        }
        Ok(flips)
    }

    fn flip_bit_once(&self, value: &[u8; 32]) -> anyhow::Result<usize> {
        let mut options = File::options();
        let memory = options
            .read(true)
            .write(true)
            .open(self.folder.join("mem"))?;
        let mut flips = 0;
        for line in fs::read_to_string(self.folder.join("maps"))?.lines() {
            let [range, "rw-p", _, _, "0", ..] = line.split(' ').collect::<Vec<_>>()[..] else {
                continue;
            };
            let (start, end) = range.split_once('-').context("a range")?;
            let start = u64::from_str_radix(start, 16)?;
            let mut bytes = vec![0; usize::try_from(u64::from_str_radix(end, 16)? - start)?];
            // A range may be freed at any time, so reads and writes may fail.
            drop(memory.read_exact_at(&mut bytes, start));
            for offset in memchr::memmem::find_iter(&bytes, value) {
                let address = start + u64::try_from(offset)?;
                flips += usize::from(memory.write_all_at(&[value[0] ^ 1], address).is_ok());
            }
        }
        Ok(flips)
    }

    /// The bytes that each connection has sent and received, by its two ends.
    fn traffic(&self, opener: Opener) -> anyhow::Result<BTreeMap<(String, String), u64>> {
        let end = match opener {
            Opener::ThisNode => "dport",
            Opener::OtherNode => "sport",
        };
        let lines = self.ss(&format!("-HtinO state established {end} = :{PEER_PORT}"))?;
        let connections = lines.lines().map(|line| {
            let words: Vec<&str> = line.split_whitespace().collect();
            let counts = words.iter().filter_map(|it| it.strip_prefix("bytes_"));
            let counts = counts.filter_map(|it| it.split_once(':')?.1.parse::<u64>().ok());
            ((words[2].to_owned(), words[3].to_owned()), counts.sum())
        });
        Ok(connections.collect())
    }

    /// Runs `ss` in the node's network namespace.
    fn ss(&self, words: &str) -> anyhow::Result<String> {
        let mut command = Command::new("nsenter");
        command.arg(format!("--net={}/ns/net", self.folder.display()));
        let output = command.arg("ss").args(words.split(' ')).output()?;
        ensure!(output.status.success(), "`ss {words}`: {output:?}");
        Ok(String::from_utf8(output.stdout)?)
    }
}

fn file_kind(path: &str) -> String {
    match path.split_once("/data/") {
        Some((_, rest)) => {
            let first = rest.split_inclusive('/').next().unwrap_or(rest);
            format!("/data/{first}")
        }
        None => format!("/{}", path.rsplit('/').next().unwrap_or(path)),
    }
}

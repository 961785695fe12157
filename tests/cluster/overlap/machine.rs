//! One node's machine: its process, disk and clock. It restarts the process as the systemd unit does.

use std::cell::{Cell, RefCell};
use std::fs::{self, File};
use std::io::Write as _;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use rustix::process::{Pid, Signal, kill_process};
use tests::process::ChildProcess;
use tests::programs;
use tests::snapshots;
use tests::trace::Line;
use tokio::time::{sleep, timeout};

use super::deadline::WAIT_LIMIT;
use super::inside::ProcessInspector;
use crate::switched::compile;

/// The sources in `faults/` of the libraries that every node preloads.
const LIBRARIES: [&str; 2] = ["machine", "stall"];

/// The exit code of a node that finds its own state inconsistent.
const STATE_INCONSISTENT: i32 = 70;
/// The exit code of a node whose disk has failed.
const DISK_FAILED: i32 = 74;
/// The exit code of a node with a torn log that reaches too few others.
const LOG_TORN: i32 = 75;
/// The exit code of a node whose data are inconsistent or an old copy. Its service does not start it again.
const MUST_NOT_RUN: i32 = 78;

/// The fields of `struct settings` in `faults/machine.c`, by their offsets.
const CLOCK_AHEAD_SECONDS: u64 = 0;
const FLUSH_MS: u64 = 8;
const FLUSHES_FAIL: u64 = 16;
const STOPPED_THREAD: u64 = 24;
const HANGING_CALLS: u64 = 32;
const HANGING_PATH: u64 = 40;
const NO_FAULTS: [u8; 296] = [0; 296];

/// A record of RocksDB's write-ahead log: a checksum, a length, a type, and bytes that do not fit the checksum. RocksDB
/// would silently drop a record that is only too short.
const TORN_WRITE: &[u8] = b"\x01\x02\x03\x04\x15\x00\x01the power failed here";

pub(super) struct Machine {
    /// Has the node's output, its trace, and the files that control the libraries.
    folder: PathBuf,
    /// Has the node's configuration and data.
    node_folder: PathBuf,
    prefix: Vec<String>,
    fault_settings: File,
    process: RefCell<Option<ChildProcess>>,
    /// Whether the process is started whenever it does not run.
    is_enabled: Cell<bool>,
    is_starved: Cell<bool>,
    /// The exit code that the latest fault may cause.
    expected_exit: Cell<Option<i32>>,
    power_cuts: Cell<usize>,
    has_flipped_bit: Cell<bool>,
}

/// Compiles the libraries for all machines into `folder`.
pub(super) fn compile_libraries(folder: &Path) {
    for name in LIBRARIES {
        compile(&format!("{name}.c"), &folder.join(format!("{name}.so")));
    }
}

impl Machine {
    /// Prepares a machine in a new folder below `parent`, which has the libraries. `prefix` enters its namespace.
    pub(super) fn prepare(
        parent: &Path,
        node_folder: PathBuf,
        mut prefix: Vec<String>,
        settings: &str,
    ) -> anyhow::Result<Self> {
        let folder = parent.join(node_folder.file_name().context("a node's folder")?);
        fs::create_dir(&folder)?;
        let libraries = LIBRARIES.map(|name| format!("{}/{name}.so", parent.display()));
        prefix.extend([
            "env".to_owned(),
            format!("LD_PRELOAD={}", libraries.join(":")),
            format!("TALLY_FAULT_MACHINE={}", folder.display()),
            format!("TALLY_FAULT_SWITCH={}/stall", folder.display()),
        ]);
        let trace = format!("[log]\ntrace = \"{}/trace.jsonl\"", folder.display());
        let config = node_folder.join("node.toml");
        append(&config, format!("{settings}\n{trace}\n").as_bytes())?;
        let machine = Self {
            fault_settings: File::create(folder.join("settings"))?,
            folder,
            node_folder,
            prefix,
            process: RefCell::default(),
            is_enabled: Cell::default(),
            is_starved: Cell::default(),
            expected_exit: Cell::default(),
            power_cuts: Cell::default(),
            has_flipped_bit: Cell::default(),
        };
        machine.fault_settings.write_all_at(&NO_FAULTS, 0)?;
        fs::write(machine.folder.join("trace.jsonl"), "")?;
        machine.write_boot_id()?;
        Ok(machine)
    }

    /// Keeps the process running while it is enabled. Returns only if the process ends without a reason.
    pub(super) async fn supervise(&self) -> anyhow::Result<()> {
        loop {
            self.restart_if_ended()?;
            if self.is_starved.get() {
                self.signal(Signal::STOP)?;
                sleep(Duration::from_millis(450)).await;
                self.signal(Signal::CONT)?;
            }
            sleep(Duration::from_millis(50)).await;
        }
    }

    fn restart_if_ended(&self) -> anyhow::Result<()> {
        let mut process = self.process.borrow_mut();
        if let Some(child) = process.as_mut()
            && let Some(status) = child.exit_status()?
        {
            let expected = self.expected_exit.get();
            // A flipped bit can end the node at any moment, and can reach the disk before that.
            let has_noticed_bit = self.has_flipped_bit.get()
                && matches!(status.code(), Some(STATE_INCONSISTENT | MUST_NOT_RUN));
            let is_expected = expected.is_some() && status.code() == expected;
            ensure!(
                is_expected || has_noticed_bit,
                "{}: {status}",
                self.folder.display()
            );
            if status.code() == Some(MUST_NOT_RUN) {
                self.is_enabled.set(false);
            }
            *process = None;
        }
        if process.is_none() && self.is_enabled.get() {
            let program = programs::path("tally-node")?;
            let config = self.node_folder.join("node.toml");
            let log = self.folder.join("node.log");
            *process = Some(ChildProcess::start(&self.prefix, &program, &config, &log)?);
        }
        Ok(())
    }

    pub(super) fn start(&self) {
        self.is_enabled.set(true);
    }

    pub(super) async fn kill(&self) -> anyhow::Result<()> {
        self.is_enabled.set(false);
        match self.process.take() {
            Some(process) => process.kill().await,
            None => Ok(()),
        }
    }

    pub(super) fn stop(&self) -> anyhow::Result<()> {
        self.is_enabled.set(false);
        self.expected_exit.set(Some(0));
        self.signal(Signal::TERM)
    }

    pub(super) fn suspend(&self) -> anyhow::Result<()> {
        self.signal(Signal::STOP)
    }

    pub(super) fn starve(&self) {
        self.is_starved.set(true);
    }

    /// Kills the node in the middle of a write to its log. A node accepts such a log only after a new boot.
    pub(super) async fn cut_power(&self) -> anyhow::Result<()> {
        self.kill().await?;
        let files = fs::read_dir(self.node_folder.join("data/log"))?;
        let files = files.filter_map(|entry| Some(entry.ok()?.path()));
        let logs =
            files.filter(|path| path.extension().is_some_and(|extension| extension == "log"));
        append(&logs.max().context("no write-ahead log")?, TORN_WRITE)?;
        self.expected_exit.set(Some(LOG_TORN));
        self.power_cuts.set(self.power_cuts.get() + 1);
        self.write_boot_id()
    }

    pub(super) fn take_snapshot(&self) -> anyhow::Result<()> {
        self.signal(Signal::STOP)?;
        snapshots::take(&self.node_folder)?;
        self.signal(Signal::CONT)
    }

    /// Starts the node once on its snapshot, and demands that it ends.
    pub(super) async fn expect_snapshot_refused(&self) -> anyhow::Result<()> {
        self.kill().await?;
        snapshots::put_back(&self.node_folder)?;
        self.expected_exit.set(Some(MUST_NOT_RUN));
        self.start();
        self.restart_if_ended()?;
        self.is_enabled.set(false);
        let exit_wait = async {
            while self.process.borrow().is_some() {
                sleep(Duration::from_millis(50)).await;
            }
        };
        timeout(WAIT_LIMIT, exit_wait)
            .await
            .context("the node runs on its snapshot")
    }

    pub(super) fn stall_disk(&self) -> anyhow::Result<()> {
        Ok(fs::write(self.folder.join("stall"), "/data")?)
    }

    pub(super) fn fail_disk(&self) -> anyhow::Result<()> {
        self.is_enabled.set(false);
        self.expected_exit.set(Some(DISK_FAILED));
        self.set(FLUSHES_FAIL, 1)
    }

    pub(super) fn slow_disk(&self, flush_ms: i64) -> anyhow::Result<()> {
        self.set(FLUSH_MS, flush_ms)
    }

    pub(super) fn shift_clock(&self, hours: i64) -> anyhow::Result<()> {
        self.set(CLOCK_AHEAD_SECONDS, hours * 3_600)
    }

    /// Lets these calls wait, on every file whose path contains `path`.
    pub(super) fn hang_file_calls(&self, calls: i64, path: &str) -> anyhow::Result<()> {
        self.fault_settings
            .write_all_at(path.as_bytes(), HANGING_PATH)?;
        self.set(HANGING_CALLS, calls)
    }

    /// Stops one thread. Linux prefers the thread whose id a signal is sent to.
    pub(super) fn stop_thread(&self, thread: i32) -> anyhow::Result<()> {
        self.set(STOPPED_THREAD, thread.into())?;
        let thread = Pid::from_raw(thread).context("a thread's id")?;
        Ok(kill_process(thread, Signal::USR2)?)
    }

    /// Flips a bit of `hash` in the node's memory. A development build compares its cached rows with their bytes. If
    /// only one of them has changed, it restarts with the right tree. So the node is suspended meanwhile.
    pub(super) fn flip_bit(&self, hash: &[u8; 32]) -> anyhow::Result<()> {
        self.has_flipped_bit.set(true);
        self.suspend()?;
        let flips = self.inspector()?.flip_bit(hash);
        self.signal(Signal::CONT)?;
        ensure!(flips? > 0, "the node's memory lacks the hash");
        Ok(())
    }

    pub(super) fn inspector(&self) -> anyhow::Result<ProcessInspector> {
        let id = self.process.borrow().as_ref().and_then(ChildProcess::id);
        Ok(ProcessInspector::new(id.context("the node does not run")?))
    }

    /// Ends every fault, and starts the node if it does not run.
    pub(super) fn repair(&self) -> anyhow::Result<()> {
        self.fault_settings.write_all_at(&NO_FAULTS, 0)?;
        let stall = self.folder.join("stall");
        if stall.exists() {
            fs::remove_file(stall)?;
        }
        self.is_starved.set(false);
        self.start();
        self.signal(Signal::CONT)
    }

    /// From now on, any exit of the node fails the test.
    pub(super) fn expect_no_exit(&self) {
        self.expected_exit.set(None);
    }

    /// The complete lines of the node's trace so far.
    pub(super) fn trace(&self) -> anyhow::Result<Vec<Line>> {
        let text = fs::read_to_string(self.folder.join("trace.jsonl"))?;
        let (complete, _) = text.rsplit_once('\n').unwrap_or_default();
        let lines = complete.lines().map(Line::parse);
        Ok(lines.collect::<Result<_, _>>()?)
    }

    pub(super) fn output(&self) -> anyhow::Result<String> {
        Ok(fs::read_to_string(self.folder.join("node.log"))?)
    }

    /// The node must not have panicked, and must have noticed every torn log.
    pub(super) fn check_output(&self) -> anyhow::Result<()> {
        let log = self.folder.join("node.log");
        let output = self.output()?;
        let log = log.display();
        let is_excused =
            |line: &str| self.has_flipped_bit.get() && line.contains("ledger/src/value.rs");
        let mut panics = output.lines().filter(|line| line.contains("panicked at"));
        ensure!(panics.all(is_excused), "`{log}` has a panic");
        let notice_count = output.matches("a power cut tore the log").count();
        let cuts = self.power_cuts.get();
        ensure!(
            notice_count >= cuts,
            "`{log}` has {notice_count} of {cuts} torn logs"
        );
        Ok(())
    }

    fn write_boot_id(&self) -> anyhow::Result<()> {
        let id = format!("boot-{}\n", self.power_cuts.get());
        Ok(fs::write(self.folder.join("boot_id"), id)?)
    }

    fn set(&self, offset: u64, value: i64) -> anyhow::Result<()> {
        Ok(self
            .fault_settings
            .write_all_at(&value.to_ne_bytes(), offset)?)
    }

    fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let process = self.process.borrow();
        process
            .as_ref()
            .map_or(Ok(()), |child| child.signal(signal))
    }
}

fn append(file: &Path, bytes: &[u8]) -> std::io::Result<()> {
    File::options().append(true).open(file)?.write_all(bytes)
}

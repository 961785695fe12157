//! Runs lines of a shell in one night's folder, and measures the time and the peak memory of each.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use rustix::process::{Pid, Signal, kill_process_group, test_kill_process_group};
use tests::process::ChildProcess;
use tokio::process::Command;

use super::figures::Wait;

/// It has the output of the last line.
const LOG: &str = "line.log";

/// A command that needs more is stopped, before the machine ends another process.
const MAX_KIB: u64 = 4 << 20;

/// The peak is read so often. What a command allocates in its last interval is missed.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(4);

/// A killed process still counts as running until its new parent has noticed, which some containers never do.
const END_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug)]
pub(super) struct Workplace {
    folder: PathBuf,
    limit: Duration,
    variables: BTreeMap<String, String>,
}

impl Workplace {
    pub(super) fn new(folder: &Path, limit: Duration) -> anyhow::Result<Self> {
        Ok(Self {
            folder: folder.canonicalize()?,
            limit,
            variables: BTreeMap::new(),
        })
    }

    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    pub(super) const fn limit(&self) -> Duration {
        self.limit
    }

    pub(super) fn read(&self, file: &str) -> anyhow::Result<String> {
        let text = fs::read_to_string(self.folder.join(file));
        text.with_context(|| format!("read `{file}`"))
    }

    pub(super) fn set_variable(&mut self, name: &str, value: &str) {
        self.variables.insert(name.to_owned(), value.to_owned());
    }

    /// Gives later commands the variables that this file exports.
    pub(super) fn load_variables(&mut self, file: &str) -> anyhow::Result<()> {
        let text = self.read(file)?;
        for line in text.lines().filter_map(|line| line.strip_prefix("export ")) {
            if let Some((name, value)) = line.split_once('=') {
                self.set_variable(name, value.trim_matches('\''));
            }
        }
        Ok(())
    }

    pub(super) fn variable(&self, name: &str) -> anyhow::Result<&str> {
        let value = self.variables.get(name).map(String::as_str);
        value.with_context(|| format!("the rehearsal has no {name}"))
    }

    /// Times a command until it ends. If it prints `awaited_text` first, it is killed with the processes that it has
    /// started.
    pub(super) async fn time_command(
        &self,
        line: &str,
        awaited_text: Option<&str>,
    ) -> anyhow::Result<Wait> {
        // The command takes over the shell's process, whose memory is read.
        self.measure(&format!("exec {line}"), awaited_text).await
    }

    /// Runs a line that must succeed.
    pub(super) async fn run_untimed(&self, line: &str) -> anyhow::Result<()> {
        let wait = self.measure(line, None).await?;
        if wait.is_failure() {
            bail!("`{line}`: {wait}");
        }
        Ok(())
    }

    /// Replaces the variables and the commands in a text.
    pub(super) async fn expand(&self, text: &str) -> anyhow::Result<String> {
        self.run_untimed(&format!("printf %s \"{text}\"")).await?;
        self.read(LOG)
    }

    async fn measure(&self, line: &str, awaited_text: Option<&str>) -> anyhow::Result<Wait> {
        let log = self.folder.join(LOG);
        fs::write(&log, "")?;
        let printed = || fs::read_to_string(&log).unwrap_or_default();
        let started = Instant::now();
        let process = ChildProcess::spawn(self.command(line), &log)?;
        let id = process.id().context("the command has no process")?;
        let mut group = ProcessGroup(i32::try_from(id).ok().and_then(Pid::from_raw));
        let mut exit = pin!(process.wait_for_exit());
        let mut kib = 0;
        loop {
            kib = kib.max(peak_kib(id).unwrap_or(0));
            let status = tokio::time::timeout(SAMPLE_INTERVAL, &mut exit).await.ok();
            let time = started.elapsed();
            if let Some(status) = status.transpose()? {
                // Its id is free for other processes now.
                group.0 = None;
                // `doctor` finds that the readers' address is closed, which only `tally rehearse` serves.
                if status.success() || line == "exec tally doctor" && status.code() == Some(5) {
                    return Ok(Wait::Done { time, kib });
                }
                return Ok(Wait::Failed(format!("{status}\n{}", printed())));
            }
            if awaited_text.is_some_and(|text| printed().contains(text)) {
                group.end(exit).await?;
                return Ok(Wait::Done { time, kib });
            }
            if time > self.limit || kib > MAX_KIB {
                group.end(exit).await?;
                return Ok(Wait::OverLimit { time, kib });
            }
        }
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", line]);
        // The caller's variables may name a real election.
        for (name, _) in std::env::vars_os() {
            if name.to_string_lossy().starts_with("TALLY_") {
                command.env_remove(name);
            }
        }
        command.envs(&self.variables);
        command.current_dir(&self.folder).process_group(0);
        command
    }
}

/// A running command and its children. Dropping it kills them.
struct ProcessGroup(Option<Pid>);

impl ProcessGroup {
    /// Kills the processes, and waits until their ports and files are free.
    async fn end<T>(self, exit: impl Future<Output = T>) -> anyhow::Result<()> {
        let group = self.0.context("the command has no process")?;
        drop(self);
        exit.await;
        let deadline = Instant::now() + END_TIMEOUT;
        while test_kill_process_group(group).is_ok() && Instant::now() < deadline {
            tokio::time::sleep(SAMPLE_INTERVAL).await;
        }
        Ok(())
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        if let Some(group) = self.0 {
            // It fails only if they have ended already.
            let _ = kill_process_group(group, Signal::KILL);
        }
    }
}

/// The most memory that a process has had in RAM (`VmHWM` of proc(5)). `None` if it has ended.
pub(super) fn peak_kib(process: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|it| it.strip_prefix("VmHWM:"))?;
    line.trim().trim_end_matches("kB").trim().parse().ok()
}

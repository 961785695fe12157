//! Runs commands in one night's folder, and keeps the time and the peak memory of each.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::time::{Duration, Instant};

use anyhow::Context;
use rustix::process::{Pid, Signal, kill_process_group};
use tests::process::ChildProcess;
use tokio::process::Command;

use super::figures::Wait;
use crate::say;

/// A command that needs more is stopped, before the machine ends another process.
const MAX_KIB: u64 = 4 << 20;

/// The peak is read so often. What a command allocates in its last interval is missed.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(4);

#[derive(Debug)]
pub(super) struct Workplace {
    folder: PathBuf,
    limit: Duration,
    variables: BTreeMap<String, String>,
    waits: Vec<(String, Wait)>,
}

impl Workplace {
    pub(super) fn new(folder: &Path, limit: Duration) -> anyhow::Result<Self> {
        Ok(Self {
            folder: folder.canonicalize()?,
            limit,
            variables: BTreeMap::new(),
            waits: Vec::new(),
        })
    }

    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    pub(super) const fn limit(&self) -> Duration {
        self.limit
    }

    /// Gives later commands the variables that this file exports.
    pub(super) fn load_variables(&mut self, file: &str) -> anyhow::Result<()> {
        let text = fs::read_to_string(self.folder.join(file));
        let text = text.with_context(|| format!("read `{file}`"))?;
        for line in text.lines().filter_map(|line| line.strip_prefix("export ")) {
            if let Some((name, value)) = line.split_once('=') {
                let value = value.trim_matches('\'').to_owned();
                self.variables.insert(name.to_owned(), value);
            }
        }
        Ok(())
    }

    pub(super) fn variable(&self, name: &str) -> anyhow::Result<&str> {
        let value = self.variables.get(name).map(String::as_str);
        value.with_context(|| format!("the rehearsal has no {name}"))
    }

    pub(super) fn add(&mut self, name: &str, wait: Wait) {
        say(&format!("  {name}: {wait}"));
        self.waits.push((name.to_owned(), wait));
    }

    pub(super) fn into_waits(self) -> Vec<(String, Wait)> {
        self.waits
    }

    /// Times a command until it ends. Spaces separate its arguments.
    pub(super) async fn time(
        &mut self,
        name: &str,
        program: &Path,
        arguments: &str,
    ) -> anyhow::Result<()> {
        let wait = self.measure(program, arguments, None).await?;
        self.add(name, wait);
        Ok(())
    }

    /// Times a command until it prints `text`, and then kills it with the processes that it has started.
    pub(super) async fn time_until(
        &mut self,
        name: &str,
        program: &Path,
        arguments: &str,
        text: &str,
    ) -> anyhow::Result<()> {
        let wait = self.measure(program, arguments, Some(text)).await?;
        self.add(name, wait);
        Ok(())
    }

    async fn measure(
        &self,
        program: &Path,
        arguments: &str,
        awaited_text: Option<&str>,
    ) -> anyhow::Result<Wait> {
        let log = self.folder.join(format!("{}.log", self.waits.len()));
        let printed = || fs::read_to_string(&log).unwrap_or_default();
        let started = Instant::now();
        let process = ChildProcess::spawn(self.command(program, arguments), &log)?;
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
                if status.success() || arguments == "doctor" && status.code() == Some(5) {
                    return Ok(Wait::Done { time, kib });
                }
                return Ok(Wait::Failed(format!("{status}\n{}", printed())));
            }
            if awaited_text.is_some_and(|text| printed().contains(text)) {
                return Ok(Wait::Done { time, kib });
            }
            if time > self.limit || kib > MAX_KIB {
                return Ok(Wait::Stopped { time, kib });
            }
        }
    }

    fn command(&self, program: &Path, arguments: &str) -> Command {
        let is_script = program.extension().is_some_and(|it| it == "mjs");
        let mut command = Command::new(if is_script {
            Path::new("node")
        } else {
            program
        });
        command.args(is_script.then_some(program));
        command.args(arguments.split(' '));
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

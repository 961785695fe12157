//! A process of a cluster on this machine. It can be started, signalled, killed and measured, whatever the program
//! does.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};

use anyhow::{Context, ensure};
use rustix::io::retry_on_intr;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};
use tokio::process::{Child, Command};

use crate::usage::Usage;

/// A running node or other program. Dropping it kills the process.
#[derive(Debug)]
pub struct ChildProcess {
    child: Child,
    log: PathBuf,
}

impl ChildProcess {
    /// Starts `binary --config <config>`. `prefix` is a command that executes the one after it, or empty. The output is
    /// appended to `log`.
    pub fn start(
        prefix: &[String],
        binary: &Path,
        config: &Path,
        log: &Path,
    ) -> anyhow::Result<Self> {
        let mut command = match prefix.split_first() {
            None => Command::new(binary),
            Some((first, rest)) => {
                let mut command = Command::new(first);
                command.args(rest).arg(binary);
                command
            }
        };
        command.arg("--config").arg(config);
        Self::spawn(command, log)
    }

    /// Starts any command. Its output is appended to `log`.
    pub fn spawn(mut command: Command, log: &Path) -> anyhow::Result<Self> {
        let output = File::options()
            .create(true)
            .append(true)
            .open(log)
            .with_context(|| format!("open `{}`", log.display()))?;
        let child = command
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .kill_on_drop(true)
            .spawn()
            .with_context(|| format!("start `{}`", command.as_std().get_program().display()))?;
        Ok(Self {
            child,
            log: log.to_path_buf(),
        })
    }

    /// The process id, while it runs.
    pub fn id(&self) -> Option<u32> {
        self.child.id()
    }

    /// Sends SIGKILL, so that the process cannot write anything more.
    pub async fn kill(mut self) -> anyhow::Result<()> {
        self.child.kill().await.context("kill the node")
    }

    /// Sends SIGTERM, then waits for the process to end.
    pub async fn stop(mut self) -> anyhow::Result<ExitStatus> {
        self.signal(Signal::TERM)?;
        self.child.wait().await.context("wait for the node")
    }

    /// Waits for the process to end by itself.
    pub async fn wait_for_exit(mut self) -> anyhow::Result<ExitStatus> {
        self.child.wait().await.context("wait for the node")
    }

    /// The exit status if the process has ended.
    pub fn exit_status(&mut self) -> anyhow::Result<Option<ExitStatus>> {
        Ok(self.child.try_wait()?)
    }

    /// Sends `signal` to the process. After SIGSTOP it waits until every thread has stopped, because on a busy machine
    /// the others still answer requests while one thread waits to receive the signal.
    pub fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let pid = self.pid()?;
        kill_process(pid, signal).context("signal the node")?;
        if signal == Signal::STOP {
            let changes = WaitIdOptions::STOPPED | WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
            retry_on_intr(|| waitid(WaitId::Pid(pid), changes))
                .context("wait for the node to stop")?;
        }
        Ok(())
    }

    /// Memory in RAM, in KiB (`VmRSS` of proc(5)).
    pub fn resident_kib(&self) -> anyhow::Result<u64> {
        let id = self.child.id().context("the node has ended")?;
        Ok(Usage::of(id)?.resident_kib)
    }

    /// The output of the process so far, including earlier runs with the same log file.
    pub fn printed(&self) -> anyhow::Result<String> {
        Ok(fs::read_to_string(&self.log)?)
    }

    /// Lets the process continue after this program ends, and returns its id.
    pub fn leave_running(self) -> anyhow::Result<u32> {
        let id = self.child.id().context("the node has ended")?;
        // Dropping the handle would kill the process.
        std::mem::forget(self);
        Ok(id)
    }

    fn pid(&self) -> anyhow::Result<Pid> {
        let id = self.child.id().context("the node has ended")?;
        let pid = i32::try_from(id).ok().and_then(Pid::from_raw);
        ensure!(pid.is_some(), "{id} is no process id");
        pid.context("no process id")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn signal_returns_after_the_process_has_stopped() {
        let mut sleep = Command::new("sleep");
        sleep.arg("60");
        let process = ChildProcess::spawn(sleep, Path::new("/dev/null")).unwrap();
        let status_file = format!("/proc/{}/status", process.id().unwrap());
        for _round in 0..200 {
            process.signal(Signal::STOP).unwrap();
            let status = fs::read_to_string(&status_file).unwrap();
            assert!(status.contains("(stopped)"), "{status}");
            process.signal(Signal::CONT).unwrap();
        }
    }
}

//! Runs machines that boot Debian, as containers of `systemd-nspawn` on a bridge in a network namespace.
//!
//! `host.sh` starts them in its own namespaces, which end with it. It ends with the test, even if the test is killed.

use std::fs::{self, File};
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

/// A machine must boot within this time. It takes 2 s on two idle cores.
const BOOT: Duration = Duration::from_mins(1);

/// The home of the machines' administrator.
const HOME: &str = "/root";

/// The network of the machines. Dropping it ends and removes all of them.
#[derive(Debug)]
pub(crate) struct Host {
    process: Child,
    folder: PathBuf,
}

impl Host {
    /// Prepares the network.
    pub(crate) fn open() -> Self {
        let output = Command::new(crate::root().join("ops/dev/machine.sh"))
            .stderr(Stdio::inherit())
            .output()
            .unwrap();
        assert!(output.status.success(), "the root file system is not made");
        let root = String::from_utf8(output.stdout).unwrap();
        let folder = tempfile::Builder::new().prefix("tally-machines-").tempdir();
        let folder = folder.unwrap().keep();
        let log = File::create(folder.join("host.log")).unwrap();
        let process = Command::new("unshare")
            .args([
                "--mount",
                "--net",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc",
            ])
            .arg("bash")
            .arg(crate::root().join("tests/machines/host.sh"))
            .args([Path::new(root.trim()), &folder])
            .stdin(Stdio::piped())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            // Signals to the test must not end it before it has removed the machines.
            .process_group(0)
            .spawn()
            .unwrap();
        Self { process, folder }
    }

    /// Boots a machine, `n1` to `n5`, `desk`, `outside` or `cache`, from the bare root file system. A machine whose power
    /// was cut keeps its disk.
    pub(crate) fn boot(&self, name: &'static str) -> Machine {
        self.order("boot", name);
        let folder = self.folder.join(name);
        let machine = Machine { name, folder };
        machine.wait_until_up(None);
        machine
    }

    /// Destroys a machine with its disk. The next `boot` with this name starts a bare machine.
    pub(crate) fn destroy(&self, machine: Machine) {
        let name = machine.name;
        machine.cut_power();
        self.order("wipe", name);
    }

    /// Delays a machine's packets by 10 ms in each direction. A round trip between two such machines takes 40 ms.
    pub(crate) fn delay_packets(&self, machine: &Machine) {
        self.order("delay", machine.name);
    }

    fn order(&self, order: &str, name: &str) {
        let mut orders = self.process.stdin.as_ref().unwrap();
        writeln!(orders, "{order} {name}").unwrap();
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        drop(self.process.stdin.take());
        self.process.wait().unwrap();
    }
}

#[derive(Debug)]
pub(crate) struct Machine {
    name: &'static str,
    folder: PathBuf,
}

impl Machine {
    /// Runs lines of bash as root, and returns what they print. The test fails if one of them fails.
    pub(crate) fn run(&self, script: &str) -> String {
        let output = self.try_run(script);
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        if !output.status.success() {
            let stderr = String::from_utf8_lossy(&output.stderr);
            panic!("{}: {script}\n{printed}{stderr}", self.name);
        }
        printed
    }

    /// Runs lines of bash as root, and accepts any exit code.
    pub(crate) fn try_run(&self, script: &str) -> Output {
        let mut command = self.enter().expect("the machine does not run");
        let script = format!("cd\n{script}");
        command
            .args(["bash", "-eu", "-o", "pipefail", "-c", &script])
            .output()
            .unwrap()
    }

    /// A command of this computer that uses the machine's network, with a name server on its loopback.
    pub(crate) fn command_in_network(&self, program: &str) -> Command {
        self.write("resolv.conf", "nameserver 127.0.0.1\n");
        let systemd_pid = self.first_process().unwrap().as_raw_nonzero().to_string();
        let resolver = self.folder.join("changes/root/resolv.conf");
        let mut command = Command::new("nsenter");
        command
            .args([
                "--target",
                &systemd_pid,
                "--net",
                "unshare",
                "--mount",
                "sh",
                "-c",
            ])
            .arg(r#"mount --bind "$0" /etc/resolv.conf && exec "$@""#)
            .arg(resolver)
            .arg(program)
            .env_clear()
            .envs(std::env::vars().filter(|(name, _)| ["PATH", "HOME"].contains(&name.as_str())));
        command
    }

    /// Copies a file of this computer to `path` on the machine. Relative paths start in the administrator's home, where
    /// scripts run as well.
    pub(crate) fn copy(&self, file: &Path, path: &str) {
        fs::copy(file, self.path(path)).unwrap();
    }

    pub(crate) fn write(&self, path: &str, text: &str) {
        fs::write(self.path(path), text).unwrap();
    }

    /// Reboots the machine in an orderly way.
    pub(crate) fn reboot(&self) {
        let before = self.first_process();
        self.run("systemctl reboot");
        self.wait_until_up(before);
    }

    /// Ends the machine immediately, like a power cut. `Host::boot` boots it again.
    pub(crate) fn cut_power(self) {
        let first = self.first_process().expect("the machine does not run");
        kill_process(first, Signal::KILL).unwrap();
        let has_ended = || self.first_process().is_none();
        assert!(wait_until(BOOT, has_ended), "{} does not end", self.name);
    }

    /// The last lines that the machine logged.
    pub(crate) fn journal(&self) -> String {
        let journal = self.enter().map(|mut command| {
            let read = command
                .args(["journalctl", "--no-pager", "--lines=60"])
                .output();
            String::from_utf8_lossy(&read.unwrap().stdout).into_owned()
        });
        journal.unwrap_or_else(|| {
            let console = self.folder.with_extension("log");
            fs::read_to_string(console).unwrap_or_default()
        })
    }

    fn wait_until_up(&self, before: Option<Pid>) {
        let is_up = || {
            let is_new = self
                .first_process()
                .is_some_and(|first| Some(first) != before);
            let reply = self.enter().filter(|_| is_new).map(|mut command| {
                command
                    .args(["systemctl", "is-system-running", "--wait"])
                    .output()
                    .unwrap()
            });
            // In the state `degraded` a service has failed. That is for the test to check.
            let states = [b"running".as_slice(), b"degraded"];
            reply.is_some_and(|output| states.contains(&output.stdout.trim_ascii()))
        };
        assert!(
            wait_until(BOOT, is_up),
            "{} does not boot:\n{}",
            self.name,
            self.journal()
        );
    }

    /// The path of a machine's file on this computer.
    fn path(&self, path: &str) -> PathBuf {
        let first = self.first_process().expect("the machine does not run");
        let path = Path::new(HOME).join(path);
        PathBuf::from(format!(
            "/proc/{}/root{}",
            first.as_raw_nonzero(),
            path.display()
        ))
    }

    /// The process id of the machine's systemd on this computer.
    fn first_process(&self) -> Option<Pid> {
        let group = self.folder.parent()?.file_name()?.to_str()?;
        ["unified/", ""].into_iter().find_map(|hierarchy| {
            let name = self.name;
            let group = format!("/sys/fs/cgroup/{hierarchy}{group}/{name}/payload/init.scope");
            let processes = fs::read_to_string(Path::new(&group).join("cgroup.procs")).ok()?;
            Pid::from_raw(processes.lines().next()?.parse().ok()?)
        })
    }

    /// A command that runs its arguments on the machine.
    fn enter(&self) -> Option<Command> {
        let target = self.first_process()?.as_raw_nonzero().to_string();
        let mut command = Command::new("nsenter");
        command
            .args([
                "--target", &target, "--mount", "--uts", "--ipc", "--net", "--pid",
            ])
            .args(["--cgroup", "--root", "--wd"])
            .env_clear()
            .envs([("HOME", "/root"), ("LANG", "C.UTF-8")])
            .env(
                "PATH",
                "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            )
            .stdin(Stdio::null());
        Some(command)
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("The journal of {}:\n{}", self.name, self.journal());
        }
    }
}

/// Waits for a condition. Returns false if it is not true in time.
pub(crate) fn wait_until(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let started = Instant::now();
    while !condition() {
        if started.elapsed() > limit {
            return false;
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    true
}

//! Runs commands as root on a machine, through the system's `ssh`. Host keys and passwords stay its own questions.

use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Duration;

use cluster_client::shell;
use tempfile::TempDir;

const SSH_FAILED: i32 = 255;

/// A login may print a greeting, so an answer begins after this line.
const ANSWER_MARK: &str = "# answer\n";

/// A file for a machine: its name and its content.
pub(super) type SentFile = (String, Vec<u8>);

/// One connection, which all commands share. It ends when it is dropped.
#[derive(Debug)]
pub struct Ssh {
    destination: String,
    is_root: bool,
    is_interactive: bool,
    sockets: TempDir,
}

/// Why a command has failed, with the last lines that it printed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub enum SshError {
    Connection(String),
    Command(String),
}

impl From<io::Error> for SshError {
    fn from(error: io::Error) -> Self {
        Self::Connection(format!("cannot run `ssh`: {error}"))
    }
}

impl Ssh {
    pub(super) fn new(user: &str, host: &str, is_interactive: bool) -> Result<Self, SshError> {
        Ok(Self {
            destination: format!("{user}@{host}"),
            is_root: user == "root",
            is_interactive,
            // The path of a socket must be short.
            sockets: tempfile::Builder::new()
                .prefix("tally-")
                .tempdir_in("/tmp")?,
        })
    }

    /// Runs lines of bash, and returns what they print.
    pub(super) fn run(&self, script: &str) -> Result<Vec<u8>, SshError> {
        let mut answer = wait_for(self.start(&format!("printf '{ANSWER_MARK}'\n{script}"))?)?;
        let mut windows = answer.windows(ANSWER_MARK.len());
        let found = windows.position(|it| it == ANSWER_MARK.as_bytes());
        let mark_offset = found.ok_or_else(|| SshError::Command("it gave no answer".to_owned()))?;
        Ok(answer.split_off(mark_offset.saturating_add(ANSWER_MARK.len())))
    }

    /// Copies the files to the machine, and runs `prepare-machine` with them.
    pub(super) fn run_prepare_script(&self, files: &[SentFile]) -> Result<(), SshError> {
        let mut child = self.start(include_str!("receive.sh"))?;
        if let Some(mut input) = child.stdin.take() {
            let sent = files.iter().try_for_each(|(name, bytes)| {
                writeln!(input, "{} {name}", bytes.len())?;
                input.write_all(bytes)
            });
            // If the script has ended early, its exit code and its message say why.
            let _ = sent.and_then(|()| writeln!(input, "end"));
        }
        wait_for(child).map(drop)
    }

    /// Starts `inspect.sh`, and returns the text of the machine's facts.
    pub(super) fn inspect(&self, arguments: &[String]) -> Result<(String, Prober), SshError> {
        let words: Vec<String> = arguments.iter().map(|it| shell::quote_word(it)).collect();
        let script = format!("set -- {}\n{}", words.join(" "), include_str!("inspect.sh"));
        let mut child = self.start(&script)?;
        let stdout = child.stdout.take();
        let stdout = stdout.ok_or_else(|| io::Error::from(io::ErrorKind::BrokenPipe))?;
        let mut answers = BufReader::new(stdout);
        let mut facts = String::new();
        for line in (&mut answers).lines() {
            match line?.as_str() {
                // A user's shell may print a greeting first.
                "# facts" => facts.clear(),
                "# end" => return Ok((facts, Prober { child, answers })),
                line => facts.extend([line, "\n"]),
            }
        }
        // A cloud image that refuses a user says so on its standard output.
        match wait_for(child) {
            Err(SshError::Command(message)) => Err(SshError::Command(facts + &message)),
            Err(error @ SshError::Connection(_)) => Err(error),
            Ok(_) => Err(SshError::Command(facts)),
        }
    }

    /// Forwards a free port of this computer to a port that only the machine itself can reach.
    pub fn tunnel(&self, port: u16) -> Result<SocketAddr, SshError> {
        // The shared connection may have ended during a question.
        wait_for(self.start("true")?)?;
        let local = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let ports = format!("{local}:127.0.0.1:{port}");
        wait_for(self.command(&["-O", "forward", "-L", &ports]).spawn()?)?;
        Ok(local)
    }

    fn start(&self, script: &str) -> io::Result<Child> {
        let sudo = if self.is_root { "" } else { "sudo -n " };
        let line = format!("{sudo}bash -c '{}'", script.replace('\'', r"'\''"));
        self.command(&[]).arg(line).spawn()
    }

    fn command(&self, options: &[&str]) -> Command {
        let socket_path = shell::quote_path(self.sockets.path().join("ssh"));
        let batch = if self.is_interactive { "no" } else { "yes" };
        let settings: [&str; 6] = [
            &format!("ControlPath={socket_path}"),
            &format!("BatchMode={batch}"),
            "ControlMaster=auto",
            "ControlPersist=120",
            "ConnectTimeout=10",
            "ServerAliveInterval=10",
        ];
        let mut command = Command::new("ssh");
        // A wrong AAAA record must not hide the machine's other faults.
        command.args(["-4", "-T"]).args(options);
        command.args(settings.into_iter().flat_map(|setting| ["-o", setting]));
        command.args(["--", &self.destination]);
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }
}

impl Drop for Ssh {
    fn drop(&mut self) {
        // Without this, the connection ends by itself when it is idle.
        let _ = self.command(&["-O", "exit"]).output();
    }
}

/// A machine that listens on its ports, and tries those of others. It stops when this is dropped.
pub(super) struct Prober {
    child: Child,
    answers: BufReader<ChildStdout>,
}

impl Prober {
    /// How long the machine takes to open a connection, or why it cannot.
    pub(super) fn round_trip(&mut self, address: Ipv4Addr, port: u16) -> Result<Duration, String> {
        let mut answer = String::new();
        if let Some(input) = &mut self.child.stdin {
            let written = writeln!(input, "{address} {port}");
            let bytes_read = written.and_then(|()| self.answers.read_line(&mut answer));
            bytes_read.map_err(|error| error.to_string())?;
        }
        let micros = answer.trim().parse().map_err(|_| answer.trim().to_owned());
        micros.map(Duration::from_micros)
    }
}

impl Drop for Prober {
    fn drop(&mut self) {
        // Waiting closes the script's input. Port 80 must be free before nginx starts.
        let _ = self.child.wait();
    }
}

fn wait_for(child: Child) -> Result<Vec<u8>, SshError> {
    let output = child.wait_with_output()?;
    let message = String::from_utf8_lossy(&output.stderr).trim().to_owned();
    match output.status.code() {
        Some(0) => Ok(output.stdout),
        Some(SSH_FAILED) | None => Err(SshError::Connection(message)),
        Some(_) => Err(SshError::Command(message)),
    }
}

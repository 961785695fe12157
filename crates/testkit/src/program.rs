//! Runs a program as people do, and keeps what it answered.

use std::ffi::OsStr;
use std::io::{self, Write as _};
use std::path::Path;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

/// The variables that stand for flags of `tally`. A developer's shell may have them set for another election.
const FLAG_VARIABLES: &str = "TALLY_BACKUPS TALLY_BUNDLE TALLY_CA TALLY_FINGERPRINT TALLY_KEY TALLY_LISTEN \
    TALLY_NODES TALLY_OUTBOX TALLY_PAGES TALLY_PROMETHEUS TALLY_READERS TALLY_READ_KEY \
    TALLY_REHEARSAL_LISTEN TALLY_SECOND_PAGES TALLY_STATE";

/// A call of a program. It inherits none of the variables that stand for flags of `tally`, and its input is empty.
#[derive(Debug)]
#[must_use]
pub struct Program(Command);

impl Program {
    /// The program at `path`, without arguments.
    pub fn new(path: impl AsRef<OsStr>) -> Self {
        let mut command = Command::new(path);
        for name in FLAG_VARIABLES.split_whitespace() {
            command.env_remove(name);
        }
        command.stdin(Stdio::null());
        Self(command)
    }

    /// Adds the words of a line. Every space ends a word: there are no quotes.
    pub fn arg_line(self, line: &str) -> Self {
        self.args(line.split_whitespace())
    }

    pub fn arg(self, word: impl AsRef<OsStr>) -> Self {
        self.args([word])
    }

    pub fn args(mut self, words: impl IntoIterator<Item: AsRef<OsStr>>) -> Self {
        self.0.args(words);
        self
    }

    /// Sets the working folder.
    pub fn folder(mut self, folder: impl AsRef<Path>) -> Self {
        self.0.current_dir(folder);
        self
    }

    /// Sets a variable of the environment.
    pub fn variable(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.0.env(name, value);
        self
    }

    pub fn without_variable(mut self, name: &str) -> Self {
        self.0.env_remove(name);
        self
    }

    /// Removes all variables, including `HOME`, `PATH` and those that were set so far.
    pub fn without_variables(mut self) -> Self {
        self.0.env_clear();
        self
    }

    /// Gives the program a short text on its standard input.
    pub fn input(mut self, text: &str) -> Self {
        // The program has not started, so the text must fit into the smallest pipe that Linux makes.
        assert!(text.len() <= 4096, "the input is too long for a pipe");
        let (reader, mut writer) = io::pipe().expect("a pipe");
        writer.write_all(text.as_bytes()).expect("room in the pipe");
        self.0.stdin(reader);
        self
    }

    /// Runs the program, and blocks this thread until it ends.
    pub fn run(mut self) -> ProgramOutput {
        ProgramOutput::from_output(format!("{:?}", self.0), self.0.output())
    }

    /// Runs the program while other tasks go on. If the future is dropped, the program is killed.
    pub async fn run_async(self) -> ProgramOutput {
        let command_text = format!("{:?}", self.0);
        let mut command = tokio::process::Command::from(self.0);
        ProgramOutput::from_output(command_text, command.kill_on_drop(true).output().await)
    }

    /// The command, for a test that starts the program and lets it run.
    pub fn into_command(self) -> Command {
        self.0
    }
}

/// What a program answered. A program that does not start, is killed or prints no UTF-8 fails the test instead.
#[derive(Debug, Clone)]
pub struct ProgramOutput {
    command: String,
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
    /// The last line of the standard output, or null if that line is not JSON.
    pub json: Value,
}

#[expect(clippy::panic, reason = "these are the assertions of tests")]
impl ProgramOutput {
    fn from_output(command: String, output: io::Result<Output>) -> Self {
        let output = output.unwrap_or_else(|error| panic!("failed to start {command}: {error}"));
        let Some(code) = output.status.code() else {
            panic!("{command} was killed: {output:?}");
        };
        let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| {
            String::from_utf8(bytes).unwrap_or_else(|error| panic!("{command}: {error}"))
        });
        let last_line = stdout.lines().last().unwrap_or_default();
        let json = serde_json::from_str(last_line).unwrap_or_default();
        Self {
            command,
            code,
            stdout,
            stderr,
            json,
        }
    }

    /// Asserts the exit code.
    #[track_caller]
    #[expect(
        clippy::return_self_not_must_use,
        reason = "the assertion alone is of use"
    )]
    pub fn exits(self, code: i32) -> Self {
        if self.code != code {
            self.fail(&format!("the exit code {code}"));
        }
        self
    }

    /// The messages and then the result, as a terminal shows them.
    pub fn printed(&self) -> String {
        format!("{}{}", self.stderr, self.stdout)
    }

    /// Asserts that the standard output is one JSON value and nothing else, and returns it.
    #[track_caller]
    pub fn only_json(&self) -> Value {
        let Ok(json) = serde_json::from_str(&self.stdout) else {
            self.fail("one JSON value");
        };
        json
    }

    /// A number of [`json`](Self::json), which must be there.
    #[track_caller]
    pub fn json_number(&self, name: &str) -> u64 {
        let Some(number) = self.json.get(name).and_then(Value::as_u64) else {
            self.fail(&format!("a number `{name}`"));
        };
        number
    }

    /// A list of [`json`](Self::json), or an empty one if it is missing.
    pub fn json_list(&self, name: &str) -> &[Value] {
        let list = self.json.get(name).and_then(Value::as_array);
        list.map_or(&[], Vec::as_slice)
    }

    #[track_caller]
    fn fail(&self, expected: &str) -> ! {
        let command = &self.command;
        let code = self.code;
        let printed = self.printed();
        panic!("expected {expected} from {command}\nIt ended with {code} and printed:\n{printed}");
    }
}

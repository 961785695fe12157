//! How a command has ended, also if a signal or the test has stopped it.

use std::io::{BufRead as _, BufReader};
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Output, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use testkit::Program;

pub(crate) struct CommandEnd {
    /// As in a shell: after a signal, its number plus 128.
    pub(crate) code: i32,
    /// The messages and then the result.
    pub(crate) printed: String,
}

impl CommandEnd {
    pub(crate) fn of(program: Program) -> Self {
        Self::from_output(&program.into_command().output().unwrap())
    }

    /// Presses Ctrl-C after the first line of a command with `--json`. The code is 1 if that line is an error.
    pub(crate) fn of_first_result(program: Program) -> Self {
        let mut command = program.into_command();
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut stdout = BufReader::new(child.stdout.take().unwrap());
        let mut line = String::new();
        if stdout.read_line(&mut line).unwrap() > 0 {
            kill_process(Pid::from_child(&child), Signal::INT).unwrap();
        }
        let mut outcome = Self::from_output(&child.wait_with_output().unwrap());
        if let Ok(result) = serde_json::from_str::<Value>(&line) {
            outcome.code = i32::from(result["schema"] == "tally.error/v1");
            // With a line for each field, a field that differs does not hide the others.
            line = format!("{result:#}").replace(',', "");
        }
        outcome.printed.push_str(&line);
        outcome
    }

    fn from_output(output: &Output) -> Self {
        let signal_code = output.status.signal().map(|signal| 128 + signal);
        let printed = [output.stderr.as_slice(), output.stdout.as_slice()].concat();
        Self {
            code: output.status.code().or(signal_code).unwrap(),
            printed: String::from_utf8_lossy(&printed).into_owned(),
        }
    }
}

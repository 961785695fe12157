//! The exit codes that scripts can rely on. `tally --help` lists them too.

use std::process::ExitCode;

use serde::Serialize;

/// How a command ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(into = "u8")]
pub(crate) enum Exit {
    #[default]
    Done,
    /// The command failed; the message says why.
    Failed,
    /// The command line, a file given to it or the sheet is wrong; nothing was sent.
    Usage,
    /// No node could be reached, or none answered in time. The signed report stays in the outbox.
    NoAnswer,
    /// The cluster refused the report or act.
    Refused,
    /// The cluster answers, but is not healthy.
    Unhealthy,
    /// Recorded as a rival: a report with other figures counts for the unit.
    Conflict,
    /// A receipt, bundle or log is not valid.
    Invalid,
    /// Data needed to verify it was missing; it may still be valid.
    CannotVerify,
    /// Stopped at a question.
    Interrupted,
}

impl Exit {
    /// [`Exit::Done`] if `is_ok`, else this exit.
    pub(crate) const fn or_done_if(self, is_ok: bool) -> Exit {
        if is_ok { Exit::Done } else { self }
    }
}

impl From<Exit> for u8 {
    fn from(exit: Exit) -> u8 {
        match exit {
            Exit::Done => 0,
            Exit::Failed => 1,
            Exit::Usage => 2,
            Exit::NoAnswer => 3,
            Exit::Refused => 4,
            Exit::Unhealthy => 5,
            Exit::Conflict => 6,
            Exit::Invalid => 10,
            Exit::CannotVerify => 11,
            Exit::Interrupted => 130,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> ExitCode {
        ExitCode::from(u8::from(exit))
    }
}

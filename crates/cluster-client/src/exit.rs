//! The exit codes that scripts can rely on. `tally help` lists them too.

use std::process::ExitCode;

use serde::Serialize;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(into = "u8")]
#[repr(u8)]
pub enum Exit {
    #[default]
    Done = 0,
    Failed = 1,
    /// The command line, a file given to it or the sheet is wrong; nothing was sent.
    Usage = 2,
    /// No node could be reached, or none answered in time. The signed report stays in the outbox.
    NoAnswer = 3,
    /// The cluster refused the report or act.
    Refused = 4,
    /// The cluster answers, but is not healthy.
    Unhealthy = 5,
    /// Recorded as a rival: a report with other figures counts for the unit.
    Conflict = 6,
    /// A receipt, bundle or log is not valid.
    Invalid = 10,
    /// Data needed to verify it was missing; it may still be valid.
    CannotVerify = 11,
    /// Stopped at a question.
    Interrupted = 130,
}

impl Exit {
    #[must_use]
    pub const fn or_done_if(self, is_ok: bool) -> Exit {
        if is_ok { Exit::Done } else { self }
    }

    /// The first of `order` that is among `exits`, or else [`Exit::Done`].
    pub fn most_urgent(order: &[Exit], exits: impl Iterator<Item = Exit>) -> Exit {
        let exits: Vec<Exit> = exits.collect();
        Exit::first_failure(order.iter().copied().filter(|it| exits.contains(it)))
    }

    pub fn first_failure(exits: impl IntoIterator<Item = Exit>) -> Exit {
        let failure = exits.into_iter().find(|exit| *exit != Exit::Done);
        failure.unwrap_or(Exit::Done)
    }
}

impl From<Exit> for u8 {
    #[expect(clippy::as_conversions, reason = "the discriminants are the codes")]
    fn from(exit: Exit) -> u8 {
        exit as u8
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> ExitCode {
        ExitCode::from(u8::from(exit))
    }
}

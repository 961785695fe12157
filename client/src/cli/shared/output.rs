//! Writes results to standard output, messages to standard error, and JSON with a named schema.
//!
//! Output can contain names and reasons that other people wrote. Every control character in them is printed as its
//! number, so that it cannot control the terminal.

use std::fmt::Display;
use std::io::{self, IsTerminal, Write};

pub(crate) use caucus::count_with_noun;
use files::printable;
use files::printable::journal::{self, Priority};
use serde::ser::Error as _;
use serde::{Serialize, Serializer};

use super::{CliError, CliResult, Exit, OrFail};

/// Prints a command's results and messages.
#[derive(Debug, Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each setting is independent")]
pub(crate) struct Output {
    /// Print results as one line of JSON instead of text.
    pub(crate) json: bool,
    /// Print no messages.
    pub(crate) quiet: bool,
    /// Print no progress either. Only the user asks for this: a quiet step of another command still shows its progress.
    pub(crate) hides_progress: bool,
    /// Print no result, because the command is a step of another one.
    pub(crate) is_nested_command: bool,
}

#[derive(Serialize)]
struct WithSchema<'a, T> {
    schema: &'a str,
    #[serde(flatten)]
    value: &'a T,
}

#[derive(Serialize)]
pub(crate) struct FileList<'a, T> {
    pub(crate) files: &'a [T],
}

impl Output {
    /// Prints a command's result, as JSON under `schema` or as text. Returns [`Exit::Done`].
    ///
    /// A path that is not UTF-8 cannot be serialized. [`std::path::Path::to_str`] makes it `null` instead.
    pub(crate) fn print_result<T: Serialize>(
        self,
        schema: &str,
        value: &T,
        text: impl FnOnce() -> String,
    ) -> CliResult {
        if self.is_nested_command {
            return Ok(Exit::Done);
        }
        if !self.json {
            return print(&printable::text(&text()));
        }
        let line = serde_json::to_string(&WithSchema { schema, value })
            .or_fail(Exit::Failed, "cannot write JSON")?;
        print(&printable::json(&line))
    }

    pub(crate) fn print_files(self, files: &[String]) -> CliResult {
        self.print_result("tally.files/v1", &FileList { files }, || files.join("\n"))
    }

    pub(crate) const fn with_quiet(self, quiet: bool) -> Output {
        Output { quiet, ..self }
    }

    /// Prints a message about progress to standard error.
    pub(crate) fn say(self, text: &str) {
        if !self.quiet && !self.json {
            let _ = writeln!(anstream::stderr().lock(), "{}", printable::text(text));
        }
    }

    pub(crate) fn print_failure(self, failure: &CliError) {
        if self.json {
            let _ = self.print_result("tally.error/v1", failure, String::new);
        } else {
            print_diagnostic(Priority::Error, &failure.to_string());
        }
    }

    pub(crate) fn can_ask(self) -> bool {
        !self.json && io::stdin().is_terminal() && io::stderr().is_terminal()
    }

    /// The failure after a question that was not answered with yes. `advice` is shown if there is
    /// no terminal. A person who has said no is not told how to skip the question.
    pub(crate) fn declined_failure(self, what: impl Into<String>, advice: &str) -> CliError {
        let failure = CliError::new(Exit::Interrupted, what);
        if self.can_ask() {
            failure
        } else {
            failure.advise(advice)
        }
    }

    /// Asks a yes-or-no question. Without a terminal the answer is no.
    pub(crate) fn ask_yes_no(self, question: &str) -> CliResult<bool> {
        self.ask_with_default(question, false)
    }

    /// Like [`Self::ask_yes_no`], but Enter alone answers `default`.
    pub(crate) fn ask_with_default(self, question: &str, default: bool) -> CliResult<bool> {
        if !self.can_ask() {
            return Ok(false);
        }
        let answer = dialoguer::Confirm::new()
            .with_prompt(printable::text(question))
            .default(default)
            // Otherwise the Enter after `y` would answer the next question.
            .wait_for_newline(true)
            .interact_opt()
            .map_err(unanswered_failure)?;
        Ok(answer.unwrap_or(false))
    }
}

impl cluster_client::Narrator for Output {
    fn say(self, text: &str) {
        Output::say(self, text);
    }

    fn warn(self, text: &str) {
        warn(text);
    }
}

/// For `serialize_with`: writes the keys of all objects in a field in alphabetical order, as earlier releases did.
pub(crate) fn sorted_keys<S: Serializer>(
    value: &impl Serialize,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let value = serde_json::to_value(value).map_err(S::Error::custom)?;
    value.serialize(serializer)
}

/// `join` for iterators.
pub(crate) trait Joined: Iterator<Item: Display> + Sized {
    fn joined(self, separator: &str) -> String {
        files::text::joined(self, separator)
    }
}

impl<I: Iterator<Item: Display>> Joined for I {}

/// Asks until `parse` accepts the answer.
pub(crate) fn ask_text<T, E: Display>(
    question: &str,
    parse: impl Fn(&str) -> Result<T, E>,
) -> CliResult<T> {
    let parse = |text: &str| parse(text.trim()).map_err(|why| why.to_string());
    let text = dialoguer::Input::<String>::new()
        .with_prompt(question)
        .validate_with(|text: &String| parse(text).map(drop))
        .interact_text()
        .map_err(unanswered_failure)?;
    parse(&text).map_err(CliError::usage)
}

pub(crate) fn unanswered_failure(error: dialoguer::Error) -> CliError {
    CliError::new(Exit::Interrupted, "no answer to the question").caused_by(&io::Error::from(error))
}

/// A hash from a node in hexadecimal; empty if the bytes are no hash.
pub(crate) fn hex(hash: &[u8]) -> String {
    tlog::Hash::from_slice(hash).map_or_else(String::new, |hash| hash.to_hex())
}

/// Prints lines to standard output. Control characters are replaced only on a terminal, so files and programs get the
/// exact text. An empty text prints nothing.
pub(crate) fn print(text: &str) -> CliResult {
    let escaped = io::stdout().is_terminal().then(|| printable::text(text));
    let text = escaped.as_deref().unwrap_or(text);
    let newline = if text.is_empty() || text.ends_with('\n') {
        ""
    } else {
        "\n"
    };
    print_bytes(format!("{text}{newline}").as_bytes())
}

/// Writes bytes to standard output. A reader that has stopped reading is not an error.
pub(crate) fn print_bytes(bytes: &[u8]) -> CliResult {
    let mut stdout = anstream::stdout().lock();
    match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
        // The reader closed the pipe early, as in `tally results | head`. That is not an error.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(Exit::Done),
        written => written
            .map(|()| Exit::Done)
            .or_fail(Exit::Failed, "cannot write to standard output"),
    }
}

/// Prints a warning, also with `--quiet`.
pub(crate) fn warn(text: &str) {
    print_diagnostic(Priority::Warning, &format!("warning: {text}"));
}

/// Prints lines to standard error. In the system journal each line has its priority.
fn print_diagnostic(priority: Priority, text: &str) {
    let text = printable::text(text);
    let journal_text = journal::is_journal(&io::stderr()).then(|| priority.prefix_lines(&text));
    let text = journal_text.as_deref().unwrap_or(&text);
    let _ = writeln!(anstream::stderr().lock(), "{text}");
}

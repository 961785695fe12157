//! The questions that shape an election. Each takes its default as an argument, and Enter, `--yes` and a script all
//! get that value. So the three cannot give different elections.

use dialoguer::{Confirm, Input, MultiSelect, Select};

use super::{CliError, CliResult, Exit, OrFail as _, Output};

const NO_ANSWER: &str = "stopped at a question; nothing was written";

/// Asks the person at the terminal, or takes the default.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Dialogue {
    output: Output,
    takes_defaults: bool,
}

impl Dialogue {
    pub(crate) fn new(output: Output, yes: bool) -> Self {
        Self {
            output,
            takes_defaults: yes || !output.can_ask(),
        }
    }

    /// Asks until `parse` accepts the answer. A `preset` from an option or an earlier run is the answer. A question
    /// without a default is asked even with `--yes`; without a terminal, its answer is empty.
    pub(crate) fn ask_text<T>(
        self,
        preset: Option<String>,
        question: &str,
        default: Option<&str>,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> CliResult<T> {
        let is_skipped = !self.output.can_ask() || default.is_some() && self.takes_defaults;
        let preset = preset.or_else(|| is_skipped.then(String::new));
        let default = default.unwrap_or_default();
        let question = match default {
            "" => question.to_owned(),
            default => format!("{question} [{default}]"),
        };
        ask_or_parse(preset, &question, |text| {
            parse(if text.is_empty() { default } else { text })
        })
    }

    /// Asks for yes or no. The default is yes.
    pub(crate) fn confirm(self, question: &str) -> CliResult<bool> {
        if self.takes_defaults {
            return Ok(true);
        }
        Confirm::new()
            .with_prompt(question)
            .default(true)
            .wait_for_newline(true)
            .interact()
            .or_fail(Exit::Interrupted, NO_ANSWER)
    }

    pub(crate) fn select(self, question: &str, items: &[&str], default: usize) -> CliResult<usize> {
        if self.takes_defaults {
            return Ok(default);
        }
        let select = Select::new().with_prompt(question).items(items);
        let index = select.default(default).interact();
        index.or_fail(Exit::Interrupted, NO_ANSWER)
    }

    /// Asks for the indexes of some items. The default is all of them.
    pub(crate) fn select_many(self, question: &str, items: &[&str]) -> CliResult<Vec<usize>> {
        if self.takes_defaults {
            return Ok((0..items.len()).collect());
        }
        MultiSelect::new()
            .with_prompt(question)
            .items_checked(items.iter().map(|it| (it, true)))
            .interact()
            .or_fail(Exit::Interrupted, NO_ANSWER)
    }

    /// Asks what Tally must not guess. Without an answer it fails, and lists the option for each choice.
    pub(crate) fn require_choice<T>(
        self,
        question: &str,
        choices: Vec<Alternative<T>>,
    ) -> CliResult<T> {
        let width = choices.iter().map(|it| it.flag.len()).max().unwrap_or(0);
        let line = |it: &Alternative<T>| format!("{:width$}  {}", it.flag, it.meaning);
        let lines: Vec<String> = choices.iter().map(line).collect();
        if self.output.can_ask() {
            let numbered = |(number, line)| format!("\n  {number}. {line}");
            let choices: String = (1_u32..).zip(&lines).map(numbered).collect();
            let output = self.output.with_quiet(false);
            output.say(&format!("{question}{choices}"));
        }
        let index = self.ask_text(None, "Its number (Enter alone stops)", None, |text| {
            let index = (1..=lines.len()).position(|number| number.to_string() == text);
            if index.is_none() && !text.is_empty() {
                return Err("write a number from the list".to_owned());
            }
            Ok(index)
        })?;
        let chosen = index.and_then(|index| choices.into_iter().nth(index));
        chosen.map(|it| it.value).ok_or_else(|| {
            CliError::usage("a question has no default; nothing was written")
                .why(question)
                .advise(format!("give one of these options:\n{}", lines.join("\n")))
        })
    }
}

pub(crate) struct Alternative<T> {
    pub(crate) value: T,
    /// The option that gives this answer, such as `--night vote`.
    pub(crate) flag: String,
    pub(crate) meaning: String,
}

/// Parses the known text. Without one, asks until the answer can be parsed.
pub(crate) fn ask_or_parse<T>(
    preset: Option<String>,
    question: &str,
    parse: impl Fn(&str) -> Result<T, String>,
) -> CliResult<T> {
    let text = match preset {
        Some(text) => text,
        None => Input::<String>::new()
            .with_prompt(question)
            .allow_empty(true)
            .validate_with(|input: &String| parse(input.trim()).map(drop))
            .interact_text()
            .or_fail(Exit::Interrupted, NO_ANSWER)?,
    };
    parse(text.trim()).map_err(|why| match text.as_str() {
        "" => bad_answer(why),
        text => bad_answer(format!("`{text}`: {why}")),
    })
}

pub(crate) fn bad_answer(why: String) -> CliError {
    CliError::usage("an answer cannot be used; nothing was changed").why(why)
}

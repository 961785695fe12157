//! Shows which columns of a list were guessed to have which meaning, and asks a person to confirm them.

use import::table::GuessedColumns;

use super::{CliError, CliResult, Exit, Output, table};

pub(crate) fn show(guess: &GuessedColumns, output: Output) {
    output.say(&table(["what", "column", "first row"], guess.found.clone()));
    if !guess.unused_names.is_empty() {
        output.say(&format!("not used: {}", guess.unused_names.join(", ")));
    }
}

/// Continues only if a person confirms the columns.
pub(crate) fn confirm(guess: &GuessedColumns, output: Output) -> CliResult<()> {
    if output.can_ask() {
        if output.ask_with_default("Are these the right columns?", true)? {
            return Ok(());
        }
        let advice = "name the right column with --column WHAT=HEADER; use `--column WHAT=` if there is none";
        return Err(CliError::new(Exit::Interrupted, "nothing was written").advise(advice));
    }
    let columns = guess.found.iter().filter(|[_, column, _]| column != "-");
    let guesses =
        columns.map(|[what, column, cell]| format!("{what} is `{column}`, such as `{cell}`"));
    let what = "the columns were guessed and must be confirmed";
    let advice = "repeat the command with --yes if this is right; --column WHAT=HEADER corrects it";
    Err(CliError::usage(what).why_each(guesses).advise(advice))
}

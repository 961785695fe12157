//! Shows which columns of a list were guessed to have which meaning, and asks a person to confirm them.

use std::path::Path;

use ceremony::import::{ColumnKind, Columns, Problem};
use release::Table;

use super::{Exit, Failure, Outcome, Output, table};

/// The guessed meaning of each column.
pub(crate) struct GuessedColumns {
    /// The meaning, the column's name, and its value in the first row.
    found: Vec<[String; 3]>,
    unused: Vec<String>,
}

impl GuessedColumns {
    pub(crate) fn of(table: &Table, columns: &Columns, kinds: &[ColumnKind]) -> Self {
        let first = table.rows().next();
        let found = kinds.iter().map(|kind| {
            let place = columns.place(*kind);
            let name = place.and_then(|place| table.header().get(place));
            let cell = place.and_then(|place| Some(first?.cell(place)));
            let cell = cell.map(|cell| if kind.is_private() { "(private)" } else { cell });
            [
                kind.to_string(),
                name.map_or("-", String::as_str).to_owned(),
                cell.unwrap_or_default().to_owned(),
            ]
        });
        let used = |place: usize| kinds.iter().any(|kind| columns.place(*kind) == Some(place));
        let unused = table.header().iter().enumerate();
        let unused = unused.filter(|(place, name)| !used(*place) && !name.is_empty());
        Self {
            found: found.collect(),
            unused: unused.map(|(_, name)| name.clone()).collect(),
        }
    }

    pub(crate) fn show(&self, output: Output) {
        output.say(&table(["what", "column", "first row"], self.found.clone()));
        if !self.unused.is_empty() {
            output.say(&format!("not used: {}", self.unused.join(", ")));
        }
    }

    /// Continues only if a person confirms the columns.
    pub(crate) fn confirm(&self, output: Output) -> Outcome<()> {
        if output.can_ask() {
            if output.ask("Are these the right columns?")? {
                return Ok(());
            }
            return Err(Failure::new(Exit::Interrupted, "nothing was written").now(
                "name the right column with --column WHAT=HEADER; use `--column WHAT=` if there is none",
            ));
        }
        let found = self.found.iter().filter(|[_, column, _]| column != "-");
        let guesses =
            found.map(|[what, column, cell]| format!("{what} is `{column}`, such as `{cell}`"));
        let what = "the columns were guessed and must be confirmed";
        let failure = Failure::new(Exit::Usage, what).why_each(guesses);
        Err(failure.now(
            "repeat the command with --yes if this is right; --column WHAT=HEADER corrects it",
        ))
    }
}

/// How many problems of a list are named.
const NAMED: usize = 8;

/// The failure for a list with lines that cannot be used; `consequence` says what was not done.
pub(crate) fn unusable(list: &Path, problems: &[Problem], consequence: &str) -> Failure {
    let (count, list) = (problems.len(), list.display());
    let lines = if count == 1 { "line" } else { "lines" };
    let what = format!("`{list}` has {count} {lines} that cannot be used; {consequence}");
    let more = (count > NAMED).then(|| format!("and {} more", count.saturating_sub(NAMED)));
    Failure::new(Exit::Usage, what)
        .why_each(problems.iter().take(NAMED))
        .why_each(more)
}

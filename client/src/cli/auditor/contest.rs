//! `--contest`, and what people are told about the contests that they do not see.

use clap::Args;
use cluster_client::connection::{Connections, Error};
use cluster_client::request::Request;
use proto::v1::ContestName;

use crate::cli::shared::{CliError, CliResult, Joined, trust};

/// The choice of a contest.
#[derive(Debug, Args)]
pub(crate) struct ContestFlag {
    /// The id or name of a contest, if the election has several. By default the first.
    #[arg(long, value_name = "ID")]
    contest: Option<String>,
}

impl ContestFlag {
    pub(crate) fn id(&self) -> String {
        self.contest.clone().unwrap_or_default()
    }

    /// Names the contest that is shown and lists the others. `None` if the user has chosen it or there are no others.
    pub(crate) fn hint(&self, shown_id: &str, others: &[ContestName]) -> Option<String> {
        if self.contest.is_some() || shown_id.is_empty() {
            return None;
        }
        let width = others.iter().map(|it| it.id.len()).max()?;
        let row = |ContestName { id, name }: &ContestName| format!("  {id:width$}  {name}");
        let rows = others.iter().map(row).joined("\n");
        Some(format!(
            "This is the contest `{shown_id}`. For another one, add --contest ID:\n{rows}"
        ))
    }

    pub(crate) fn with_hint(&self, text: String, shown_id: &str, others: &[ContestName]) -> String {
        match self.hint(shown_id, others) {
            Some(hint) => format!("{text}\n\n{hint}"),
            None => text,
        }
    }
}

pub(super) async fn ask<R: Request>(
    connections: &Connections,
    action: &str,
    request: &R,
) -> CliResult<R::Answer> {
    let answer = connections.ask_any(request).await;
    answer.map_err(|error| no_answer(action, &error))
}

/// Like [`trust::no_answer_failure`], but a wrong contest is an error in the command line.
pub(crate) fn no_answer(action: &str, error: &Error) -> CliError {
    match error.unknown_name() {
        Some(why) => CliError::usage(format!("cannot {action}"))
            .why(why)
            .advise("give another id or name with --contest, or leave the option out"),
        None => trust::no_answer_failure(action, error),
    }
}

//! `--contest`, and what people are told about the contests that they do not see.

use clap::Args;
use cluster_client::answer::NodeFailure;
use cluster_client::connection::Error;
use proto::v1::ContestName;

use crate::cli::shared::{CliError, trust};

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
        let others = others.iter();
        let others: Vec<String> = others
            .map(|ContestName { id, name }| format!("  {id:width$}  {name}"))
            .collect();
        Some(format!(
            "This is the contest `{shown_id}`. For another one, add --contest ID:\n{}",
            others.join("\n")
        ))
    }

    pub(crate) fn with_hint(&self, text: String, shown_id: &str, others: &[ContestName]) -> String {
        match self.hint(shown_id, others) {
            Some(hint) => format!("{text}\n\n{hint}"),
            None => text,
        }
    }
}

/// How a node begins its answer if the contest does not exist, or does not have the unit.
const REFUSAL_TEXTS: [&str; 2] = ["the election has no contest `", "the contest `"];

/// Like [`trust::no_answer`], but a wrong contest is an error in the command line.
pub(crate) fn no_answer(action: &str, error: &Error) -> CliError {
    let Error::AllFailed(errors) = error else {
        return trust::no_answer(action, error);
    };
    for (_, node_error) in errors {
        if let NodeFailure::Misbehaved(why) = node_error
            && REFUSAL_TEXTS.iter().any(|start| why.starts_with(start))
        {
            return CliError::usage(format!("cannot {action}"))
                .why(why)
                .advise("give another id or name with --contest, or leave the option out");
        }
    }
    trust::no_answer(action, error)
}

//! The public list of what the authority has changed since it signed the election.

use caucus::AppliedEdit;
use ledger::{Fault, Tables, View};
use serde::Serialize;

/// A corrected name, title or telephone number, or an added candidate.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageEdit"))]
pub(super) struct ListedEdit {
    leaf: u64,
    /// When the authority signed it, in Unix seconds.
    time: u64,
    /// `add` for an added candidate, or what was corrected: `group`, `county`, `unit`, `title` or `telephone`.
    kind: &'static str,
    /// The id of the candidate, county or unit.
    id: Option<String>,
    /// The text before, if there was one.
    before: Option<String>,
    after: String,
    reason: String,
}

/// All edits, those of the newest amendment first.
pub(super) fn read<T: Tables>(view: &View<'_, T>) -> Result<Vec<ListedEdit>, Fault> {
    let mut listed = Vec::new();
    for amend in view.amendments()?.into_iter().rev() {
        for AppliedEdit { edit, before } in amend.edits {
            listed.push(ListedEdit {
                leaf: amend.leaf.index.get(),
                time: amend.claimed.get(),
                kind: edit.subject().word(),
                id: edit.subject().id().map(str::to_owned),
                before,
                after: edit.text().to_owned(),
                reason: amend.reason.to_string(),
            });
        }
    }
    Ok(listed)
}

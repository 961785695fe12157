//! The public list of what the authority has changed since it signed the election, and of withdrawals and rulings.

use std::cmp::Reverse;

use caucus::{ContestId, EditSubject, ElectionRules, GroupId, SheetRules};
use ledger::{Fault, Tables, View};
use serde::Serialize;
use tlog::LeafIndex;

use crate::{ContestResult, ElectionResult, Visibility};

/// A corrected name, title or telephone number, or a candidate who was added or has withdrawn.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageEdit"))]
pub(super) struct ListedEdit {
    leaf: u64,
    /// When it was signed, in Unix seconds.
    time: u64,
    /// `add`, `withdraw` or `ruling` for a candidate, or what was corrected: `group`, `contest`, `county`, `unit`,
    /// `title`, `telephone`, or a unit's `district`.
    kind: &'static str,
    /// The id of the candidate, contest, county or unit.
    id: Option<String>,
    /// The name of the candidate's contest, if the election has several.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<String>,
    /// The name of the precinct that has moved to another district.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit_name: Option<String>,
    /// The text before, if there was one.
    before: Option<String>,
    after: String,
    reason: String,
}

/// All edits, those of the newest amendment first. The view of one contest leaves out those of the others.
pub(super) fn read<T: Tables>(view: &View<'_, T>) -> Result<Vec<ListedEdit>, Fault> {
    let mut entries = Vec::new();
    let selected_contest = view.contest();
    let Some(rules) = view.of_contest(None).shared_rules()? else {
        return Ok(entries);
    };
    let roster = view.of_contest(None).shared_roster()?;
    for amend in view.amendments()?.into_iter().rev() {
        for applied in amend.edits {
            let edit = applied.edit;
            let (contest, renames_contest) = contest_of(&rules, edit.subject()).unzip();
            if contest.is_some() && selected_contest.is_some() && contest != selected_contest {
                continue;
            }
            let renames_contest = renames_contest.unwrap_or_default();
            let heading = contest.and_then(|id| rules.contest_rules(id)?.contest_heading());
            let heading = heading.filter(|_| !renames_contest);
            let unit_name = match (edit.subject(), &roster) {
                (EditSubject::District(id), Some(roster)) => {
                    roster.unit(id).map(|it| it.name.clone())
                }
                _ => None,
            };
            let word = edit.subject().word();
            entries.push(ListedEdit {
                leaf: amend.leaf.index.get(),
                time: amend.signed_at.get(),
                kind: if renames_contest { "contest" } else { word },
                id: edit.subject().id().map(str::to_owned),
                contest_name: heading.map(|it| it.name.clone()),
                unit_name,
                before: applied.replaced_text,
                after: edit.text().to_owned(),
                reason: amend.reason.to_string(),
            });
        }
    }
    let withdrawals = view.withdrawals()?;
    entries.extend(of_candidates(view, &rules, "withdraw", withdrawals)?);
    let winners = ruling_winners(view)?;
    entries.extend(of_candidates(view, &rules, "ruling", winners)?);
    entries.sort_by_key(|it| Reverse(it.leaf));
    Ok(entries)
}

/// The candidates to whom a ruling in effect gives something. While a precinct is unpublished, that could give away its
/// figures.
fn ruling_winners<T: Tables>(view: &View<'_, T>) -> Result<Vec<(GroupId, LeafIndex)>, Fault> {
    let mut winners = Vec::new();
    for contest_view in view.contest_views()? {
        let mut rulings = contest_view.rulings()?;
        if !rulings.is_empty()
            && let Some(result) = ElectionResult::read(&contest_view, Visibility::Released)?
            && let Some(ranking) = result.only_contest().and_then(ContestResult::ranking)
            && result.progress.unpublished == 0
        {
            rulings.retain(|(_, ruling)| ranking.follows(ruling));
            for (leaf, ruling) in rulings {
                let ids = ruling.shares.keys();
                winners.extend(ids.map(|id| (result.rules.group_in_report(id), leaf)));
            }
        }
    }
    Ok(winners)
}

/// The entries for leaves that are about one candidate each. The ids are those of reports.
fn of_candidates<T: Tables>(
    view: &View<'_, T>,
    rules: &ElectionRules,
    kind: &'static str,
    acts: Vec<(GroupId, LeafIndex)>,
) -> Result<Vec<ListedEdit>, Fault> {
    let mut entries = Vec::new();
    let selected_contest = view.contest();
    for (row_id, leaf) in acts {
        let contest = contest_of(rules, &EditSubject::Group(row_id.clone())).map(|(id, _)| id);
        let contest_rules = rules.rules_of(contest);
        let contest_rules =
            contest_rules.filter(|_| selected_contest.is_none() || selected_contest == contest);
        let Some((contest_rules, group)) =
            contest_rules.and_then(|it| Some((it, it.group(&it.group_in_contest(&row_id)?)?)))
        else {
            continue;
        };
        let change = view.leaf_changes_from(leaf, 1)?.pop();
        let signed_at = change.and_then(|it| it.signed_at);
        let reason = view.public_reason_of(leaf)?;
        entries.push(ListedEdit {
            leaf: leaf.get(),
            time: signed_at.unwrap_or_default().get(),
            kind,
            id: Some(row_id.to_string()),
            contest_name: contest_rules.contest_heading().map(|it| it.name.clone()),
            unit_name: None,
            before: None,
            after: group.name.clone(),
            reason: reason.map_or_default(|it| it.to_string()),
        });
    }
    Ok(entries)
}

/// The contest that an edit is about, and whether it renames the contest itself.
fn contest_of(rules: &SheetRules, subject: &EditSubject) -> Option<(ContestId, bool)> {
    match subject {
        EditSubject::Group(row_id) | EditSubject::NewGroup(row_id) => {
            let (contest, group) = ContestId::parse_row(row_id).filter(|_| rules.has_contests())?;
            Some((contest, group.is_none()))
        }
        EditSubject::County(_)
        | EditSubject::District(_)
        | EditSubject::Telephone
        | EditSubject::Title
        | EditSubject::Unit(_) => None,
    }
}

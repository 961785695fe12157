//! What people must see before they certify: the outcome by a log that this computer has verified, the changes that
//! cards have made, and how many precincts agree with paper.

use admin::auditor::log::folder::Folder;
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::{verify_and_read, verify_failure};
use ledger::{Fault, LeafChange, Tables, UnitChange, UnitEvent, View};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use receipt::Leaf;
use receipt::leaf::TotalsRef;
use results::canvass::Canvass;
use results::{ElectionResult, Summary, Visibility};
use tlog::{LeafIndex, leaf_hash};

use crate::cli::auditor::canvass::summary_text;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, OrFail, SigningSession, Wording, describe,
};

/// Verifies the whole log, which must have these totals. Returns what it says.
pub(super) fn verify_and_describe(
    session: &SigningSession,
    folder: &Folder,
    totals: &TotalsRef,
) -> CliResult<String> {
    let failure = |error| verify_failure(folder.path(), &error);
    let (bundle, election) =
        folder_bundle::open_reusing(folder, &session.election).map_err(failure)?;
    let text = verify_and_read(folder, &bundle, &election, |verified, state| {
        let view = View::new(state);
        if view.leaf(totals.index)?.map(|it| leaf_hash(&it)) != Some(totals.hash) {
            return Ok(None);
        }
        let heading = format!(
            "This computer has verified all {} entries of the log, which most nodes have signed. By them:",
            verified.size
        );
        // This parses all leaves on all cores, and the state keeps them for the canvass.
        let card_changes = card_change_lines(&view)?;
        let Some(result) = ElectionResult::read(&view, Visibility::Everything)? else {
            return Ok(None);
        };
        let outcomes = result.announcements().map(|it| format!("  {}", it.text()));
        let canvass = Some(Canvass::read(&view, &result)?).filter(|it| it.has_paper);
        let lines = [heading]
            .into_iter()
            .chain(outcomes)
            .chain(unreported_line(&result))
            .chain(card_changes)
            .chain(canvass.as_ref().map(summary_text));
        Ok::<_, Fault>(Some(lines.joined("\n")))
    });
    let text = text.map_err(failure)?;
    text.or_fail(Exit::Failed, "cannot read the log")?.ok_or_else(|| {
        CliError::invalid("the log that most nodes have signed lacks these totals; nothing was signed")
            .advise("try again; if it stays so, leave the first node out of --nodes, and tell the administrators")
    })
}

fn unreported_line(summary: &Summary) -> Option<String> {
    const MAX_NAMED: usize = 30;
    let missing = summary.precincts().filter(|it| !it.has_reported());
    let names = missing.map(|it| format!("{} ({})", it.unit.name, it.unit.id));
    let list = describe::abridged_list(names.collect::<Vec<_>>(), MAX_NAMED)?;
    Some(format!("Precincts without a report: {list}."))
}

/// A line for each time that headquarters' cards gave or accepted figures, or that any card replaced some.
fn card_change_lines<T: Tables + Sync>(view: &View<'_, T>) -> Result<Vec<String>, Fault> {
    let lines_of_leaf = |index: u64| -> Result<Vec<String>, Fault> {
        let mut lines = Vec::new();
        for leaf_change in view.leaf_changes_from(LeafIndex::new(index), 1)? {
            for change in &leaf_change.units {
                lines.extend(change_text(view, &leaf_change, change)?);
            }
        }
        Ok(lines)
    };
    let leaves = (0..view.tree_size()?.get()).into_par_iter();
    let lines_by_leaf: Result<Vec<Vec<String>>, Fault> = leaves.map(lines_of_leaf).collect();
    let mut lines = lines_by_leaf?.concat();
    let heading = match lines.len() {
        0 => "No card has changed a report.",
        _ => "Cards have made these changes. Compare them with the signed paper:",
    };
    lines.insert(0, heading.to_owned());
    Ok(lines)
}

fn change_text<T: Tables>(
    view: &View<'_, T>,
    leaf_change: &LeafChange,
    change: &UnitChange,
) -> Result<Option<String>, Fault> {
    let signers = leaf_change.signers.iter();
    let cards: Vec<&str> = signers.filter_map(ledger::card_number).collect();
    let figures = |head: Option<_>| head.map_or(Ok(None), |head| view.figures_of(&head));
    let before = change.before.head;
    let after = change.after.head;
    let is_accepted = change.events.contains(&UnitEvent::Accepted);
    let is_listed = match cards.as_slice() {
        [] => {
            before.is_some() && before != after && leaf_change.kind == receipt::LeafKind::Submission
        }
        _ => before != after || is_accepted,
    };
    if !is_listed {
        return Ok(None);
    }
    let (Some(rules), Some(unit), Some(after)) = (
        view.shared_rules()?,
        view.unit(&change.unit)?,
        figures(after)?,
    ) else {
        return Ok(None);
    };
    let rules = rules.of_unit(&unit.unit);
    let before = figures(before)?;
    let wording = Wording::from_rules(rules);
    let cells = after.cells().iter().filter_map(|(cell, new)| {
        let name = describe::cell(rules, cell, &wording);
        match before.as_ref().map(|it| it.get(cell).unwrap_or(&0)) {
            None => (*new > 0).then(|| format!("{name} {new}")),
            Some(old) => (old != new).then(|| format!("{name} from {old} to {new}")),
        }
    });
    let cells = cells.joined("; ");
    let entry = view.leaf(leaf_change.leaf.index)?.unwrap_or_default();
    let action = match Leaf::parse_entry(&entry) {
        _ if cells.is_empty() && cards.is_empty() => return Ok(None),
        _ if cells.is_empty() => "kept the figures",
        Ok((Leaf::Submission(it), _)) if it.is_call_without_code() => {
            "by telephone, WITHOUT A CODE: "
        }
        Ok((Leaf::Submission(_), _)) => "reported: ",
        _ => "decided: ",
    };
    let signed_by = match cards.as_slice() {
        [] => "the precinct's card or a key file".to_owned(),
        numbers => format!("card {}", numbers.join(" and card ")),
    };
    let caucus::Unit { name, id, .. } = unit.unit;
    Ok(Some(format!(
        "  {name} ({id}), {signed_by}, {action}{cells}"
    )))
}

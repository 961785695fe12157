//! Finds the reports of a live election that were recorded before it opened, and are no trials. They count,
//! so people must see them before they publish or certify.

use ledger::{Fault, Head, Tables, View};
use proto::v1::EarlyReport;
use tlog::{LeafIndex, UnixSeconds};

use crate::Core;

/// The current reports from before the election opened. Sheets of zeros, such as the canary's, are left out.
pub(super) fn find<T: Tables>(core: &Core, view: &View<'_, T>) -> Result<Vec<EarlyReport>, Fault> {
    let size = view.tree_size()?;
    let active = core.manifests.at_size(view, size)?;
    let active = active.filter(|active| !active.is_rehearsal());
    let (Some(active), Some(roster)) = (active, view.shared_roster()?) else {
        return Ok(Vec::new());
    };
    let opens = active.manifest.opens_at;
    // Publishers who opened the night have seen the reports before it.
    if view.opening_time()?.is_some_and(|opening| opening < opens) {
        return Ok(Vec::new());
    }
    let checkpoints = &core.disk.checkpoints;
    let size_at_opening = checkpoints.first_size_since(opens).unwrap_or(size);
    let mut early_reports = Vec::new();
    for unit in roster.units() {
        let report = view.head(&unit.id)?;
        let Some(report) = report.filter(|report| report.index.get() < size_at_opening.get())
        else {
            continue;
        };
        // After a recovery or a snapshot this node lacks the older checkpoints. Only the signer's time is left then.
        let cosign_time = checkpoints.leaf_cosigned_at(report.index);
        let times = [cosign_time, claimed_time(view, report.index)?];
        if let Some(time) = times.into_iter().flatten().find(|time| *time < opens)
            && has_figures(view, &report)?
        {
            early_reports.push(EarlyReport {
                unit: unit.id.to_string(),
                name: unit.name.clone(),
                time: time.get(),
            });
        }
    }
    Ok(early_reports)
}

/// When a leaf was signed, as its signer states it.
pub(super) fn claimed_time<T: Tables>(
    view: &View<'_, T>,
    leaf: LeafIndex,
) -> Result<Option<UnixSeconds>, Fault> {
    let change = view.leaf_changes_from(leaf, 1)?.pop();
    Ok(change.and_then(|change| change.signed_at))
}

fn has_figures<T: Tables>(view: &View<'_, T>, report: &Head) -> Result<bool, Fault> {
    let sheet = view.figures_of(report)?;
    Ok(sheet.is_some_and(|sheet| !sheet.is_zero()))
}

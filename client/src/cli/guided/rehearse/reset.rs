//! Empties the log of a rehearsal, and keeps every printed card valid.

use cluster_client::disk::files_with_extension;
use rehearsal::PLAYED_FILE;

use super::drill::DRILL_FOLDER;
use super::rehearsal::{Rehearsal, START_STEP};
use super::staff;
use crate::cli::guided::changes;
use crate::cli::shared::{CliResult, Exit, OrFail, Output, warn};

/// Deletes the nodes' data. Of the outbox only the acts on which printed cards depend remain, without their receipts.
pub(super) fn clear_log(output: Output, rehearsal: &mut Rehearsal) -> CliResult<()> {
    if rehearsal.has_started() {
        let acts = changes::read_acts_to_keep(&rehearsal.folder)?.into_iter();
        rehearsal.settings.kept_acts = acts.map(|(name, _)| name).collect();
        rehearsal.save()?;
        output.say("deleting all reports and decisions; people at headquarters choose a new PIN");
        output.say("cards from `tally headquarters cards` work again after `tally headquarters restore --lists FILE`");
    }
    let folder = &rehearsal.folder;
    let settings = &rehearsal.settings;
    folder.mark_undone(START_STEP)?;
    for file in folder.list("outbox") {
        let name = file.strip_suffix(".note");
        let is_kept = |kept: &String| Some(kept.as_str()) == name;
        if !settings.kept_acts.iter().any(is_kept) {
            folder.remove(&format!("outbox/{file}"))?;
        }
    }
    for file in
        files_with_extension(&folder.path("bundle"), "receipt").or_unreadable(folder.root())?
    {
        std::fs::remove_file(&file).or_unwritable(&file)?;
    }
    for node in settings.ports.node_plans() {
        folder.remove(&format!("nodes/{}/data", node.id))?;
    }
    folder.remove(DRILL_FOLDER)?;
    folder.remove(&format!("chairs/{PLAYED_FILE}"))?;
    folder.remove(staff::OUTBOX)
}

/// Sends the acts that [`clear_log`] has kept to the new log.
pub(super) fn resend_acts_after_reset(output: Output, rehearsal: &Rehearsal) -> CliResult<()> {
    if rehearsal.settings.kept_acts.is_empty() {
        return Ok(());
    }
    output.say("keeping amendments, added precincts and replacement cards");
    for name in &rehearsal.settings.kept_acts {
        let step = rehearsal.cluster().step("outbox send --yes").operand(name);
        let step = step.option("--outbox", rehearsal.folder.path("outbox"));
        match step.run(output) {
            Err(failure) if failure.exit == Exit::Refused => {
                warn(&format!(
                    "the nodes refused `{name}`; `tally outbox list` says why"
                ));
            }
            sent => sent?,
        }
    }
    rehearsal.cluster().fetch_bundle(output)
}

//! Compares a recovering version with its copy of the log. The version lists the people whom the log has admitted, so
//! without the copy a signer cannot tell them from keys that an administrator has added.

use std::path::{Path, PathBuf};

use admin::auditor::log::folder::Folder;
use jiff::tz::TimeZone;
use receipt::{Leaf, Manifest, RecoveredPrefix};

use crate::cli::auditor::log::time_zone;
use crate::cli::shared::time::in_words;
use crate::cli::shared::{CliError, CliResult};

/// What the version changes. The copy is in `copy_flag`, or else around one of the bundles.
pub(super) fn changes(
    (previous, next): (&Manifest, &Manifest),
    copy_flag: Option<&Path>,
    bundles: &[PathBuf],
) -> CliResult<Vec<String>> {
    let Some(recovery) = &next.recovered_prefix else {
        return Ok(setup::differences(previous, next));
    };
    let read = |folder: PathBuf| recovered_leaves(&folder, recovery).map(|leaves| (folder, leaves));
    let copy = match copy_flag {
        Some(folder) => Some(read(folder.to_owned()).ok_or_else(|| {
            let folder = folder.display();
            let what = format!("`{folder}` is not the copy that this version recovers");
            CliError::invalid(what).advise("do not sign; ask the administrator for that copy")
        })?),
        None => bundles.iter().find_map(|bundle| read(bundle.join(".."))),
    };
    let Some((folder, leaves)) = copy else {
        let mut lines = setup::differences(previous, next);
        let warning = "WARNING: it is not checked whether the log has admitted the added keys; give its copy with --from";
        lines.extend((previous.keys != next.keys).then(|| warning.to_owned()));
        return Ok(lines);
    };
    let restored = Manifest {
        keys: setup::restored_keys(previous, &leaves),
        ..previous.clone()
    };
    let mut lines = setup::differences(&restored, next);
    let times = leaves
        .iter()
        .filter_map(|it| Some(Leaf::parse_entry(it).ok()?.0.header()?.time));
    let zone = time_zone::from_folder(&folder).unwrap_or(TimeZone::UTC);
    let newest = times.max().map(|time| in_words(time, &zone));
    lines.extend(newest.map(|time| format!("the copy's newest entry was signed {time}")));
    for person in next.keys.iter().filter(|it| !previous.keys.contains(it)) {
        let role = person.role;
        let name = person.key.name();
        lines.push(if restored.keys.contains(person) {
            format!("{role} {name} is restored: the log had admitted this key")
        } else {
            format!("WARNING: {role} {name} is NEW: the log never admitted this key; sign only if you know who has it")
        });
    }
    Ok(lines)
}

/// The leaves of a folder, if they are the recovered ones.
fn recovered_leaves(folder: &Path, recovery: &RecoveredPrefix) -> Option<Vec<Vec<u8>>> {
    let leaves = Folder::at(folder).leaves().ok()?;
    (admin::recovery::root_of(&leaves) == recovery.root).then_some(leaves)
}

//! The list of units that a drill has begun to play. It lies beside the chairs' keys, which all drills share. The log
//! cannot tell: a unit whose call or photograph still waits has no report.

use std::collections::BTreeSet;
use std::path::Path;

use caucus::UnitId;

use crate::cli::guided::folder::Folder;
use crate::cli::shared::warn;

pub(in crate::cli::guided) const PLAYED: &str = "played-by-drills.txt";

pub(super) fn read(chairs: &Path) -> BTreeSet<UnitId> {
    let text = Folder::at(chairs).read(PLAYED).unwrap_or_default();
    text.lines().flat_map(UnitId::parse).collect()
}

/// Only warns on failure, because the keys may be on a disk that cannot be written.
pub(super) fn add<'u>(chairs: &Path, units: impl Iterator<Item = &'u UnitId>) {
    let mut all = read(chairs);
    all.extend(units.cloned());
    let lines: Vec<&str> = all.iter().map(UnitId::as_str).collect();
    if let Err(failure) = Folder::at(chairs).write(PLAYED, lines.join("\n") + "\n") {
        warn(&format!(
            "{}, so a later drill may take this one's unfinished precincts",
            failure.what
        ));
    }
}

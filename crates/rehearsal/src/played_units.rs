//! The list of units that a drill has begun to play. It lies beside the chairs' keys, which all drills share. The log
//! cannot tell: a unit whose call or photograph still waits has no report.

use std::collections::BTreeSet;
use std::path::Path;

use caucus::UnitId;
use cluster_client::disk::read_input;
use files::text;
use files::whole::{self, Access};

use crate::error::{FolderError, unwritable};

pub const PLAYED_FILE: &str = "played-by-drills.txt";

/// The units in the list of the folder `keys_folder`. There are none if it cannot be read.
pub(crate) fn read(keys_folder: &Path) -> BTreeSet<UnitId> {
    let bytes = read_input(&keys_folder.join(PLAYED_FILE)).ok().flatten();
    let text = text::decode(&bytes.unwrap_or_default()).unwrap_or_default();
    text.lines().flat_map(UnitId::parse).collect()
}

pub fn mark_played<'u>(
    keys_folder: &Path,
    units: impl Iterator<Item = &'u UnitId>,
) -> Result<(), FolderError> {
    let mut played = read(keys_folder);
    played.extend(units.cloned());
    let lines: Vec<&str> = played.iter().map(UnitId::as_str).collect();
    let path = keys_folder.join(PLAYED_FILE);
    let text = lines.join("\n") + "\n";
    whole::replace(&path, text.as_bytes(), Access::Owner).map_err(unwritable(&path))
}

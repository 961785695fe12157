//! Reads, checks and compares the published results of earlier nights.
//!
//! ```text
//! precincts.csv   precinct_id, county, county_fips, congressional_district, kind, code, …, name, delegates, …, published_batch_utc
//! counties.csv    county, county_fips, congressional_district, …, county_convention_delegates, state_delegates, …
//! snapshots/…     precinct_id, county, code, candidate, first_alignment, final_alignment, sde, [attendees]
//! ```
//!
//! [`RosterFiles`] reads the first two files, and [`Snapshot`] reads one of the third. A [`Series`] is all snapshots in
//! the order of their numbers, with what each adds and changes. Columns are found by name and can have any order.
//! Columns that are not named above are ignored.
//!
//! A release contains less than a chair reports, so [`InferredSheets`] infers the rest. Attendance was never published. It is
//! inferred as the total of a unit's first alignment, or of the final one if the first is empty. If a satellite's
//! published equivalents imply another head count, that one is used. Delegates were published only as equivalents, so
//! the nearest whole number of delegates is used. Coin tosses were not published at all, so sheets with ties lack their
//! records.
//!
//! Other nights were simple counts. [`NightCount`] reads the files that remain of them.
//!
//! This module does not judge sheets; `caucus` does. It calculates with no floating-point numbers.

mod audit;
mod night_count;
mod pools;
mod published;
mod roster_files;
mod series;
mod sheets;
mod snapshot;

use std::path::{Path, PathBuf};

use crate::TableError;
pub use audit::{Audit, ExactSdes, FindingSubject, LocatedFinding, MatchRate, ReproducedAwards};
pub use night_count::{CountSnapshot, NightCount, has_vote_files, is_vote_file};
pub use published::PublishedUnit;
pub use roster_files::RosterFiles;
pub use series::{Series, Step, snapshot_files};
pub use sheets::InferredSheets;
pub use snapshot::{Arrival, Equivalents, Snapshot, arrivals};

/// Everything in a folder, in any order.
fn paths_in(folder: &Path) -> Result<Vec<PathBuf>, TableError> {
    let paths = std::fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|source| TableError::Unreadable {
        path: folder.display().to_string(),
        source,
    })
}

fn stem_of(file: &Path) -> String {
    let name = file.file_stem().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

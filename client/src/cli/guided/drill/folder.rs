//! Opens the folder of a drill.

use std::path::Path;

use receipt::Fingerprint;
use rehearsal::{Drill, PLAN_FILE, SavedPlan};

use crate::cli::shared::{Advise, CliError, CliResult, OrFail, file_io};

/// Fails if the plan is for another election.
pub(in crate::cli::guided) fn open_drill(folder: &Path, election: Fingerprint) -> CliResult<Drill> {
    let path = folder.join(PLAN_FILE);
    let parsed =
        file_io::read(&path).and_then(|bytes| serde_json::from_slice(&bytes).or_unreadable(&path));
    let saved: SavedPlan = parsed.advise("give a folder that `tally drill plan` wrote")?;
    if saved.fingerprint != election.to_string() {
        let why = format!(
            "its fingerprint is {}, and the bundle's is {election}",
            saved.fingerprint
        );
        return Err(
            CliError::usage("the drill was planned for another election")
                .why(why)
                .advise("source the `tally.env` of that rehearsal, or make a new plan"),
        );
    }
    let folder = folder.to_owned();
    Ok(Drill { folder, saved })
}

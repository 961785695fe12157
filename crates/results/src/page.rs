//! What the results page shows, as small documents. Nodes serve them, caches keep them, and archives store them.
//!
//! They contain only published figures, so anybody may keep a copy. The test line is in none of them.
//!
//! With contests, the view chooses one of them, or the whole election. Candidates are ranked only within
//! their contest. A precinct's document always has its whole sheet.
//!
//! ```text
//! Contests      each contest with its precincts and its leader
//! Totals        the first screen: candidates, their totals, and how many precincts are in
//! Counties      the same for each county and each pool of satellites
//! Precincts     the name, state and leader of every unit, for lists and the search
//! Precinct      one unit with its sheet, its findings, its story and the signed notes behind it
//! Corrections   changes of recorded figures and of names, the newest first
//! Disputes      all disputes with their answers, and all reviews
//! ```

mod colours;
mod contests;
mod corrections;
mod data_sets;
mod disputes;
mod edits;
mod headline;
mod precinct;
mod precincts;
mod story;
mod totals;

pub use colours::Colours;
pub use contests::Contests;
pub use corrections::{Change, CorrectionLog, Corrections};
pub use disputes::{
    AboutUnit, DisputeLog, DisputedCell, Disputes, ListedDispute, ListedReview, SignedAct,
};
pub use precinct::{Precinct, Scan};
pub use precincts::Precincts;
pub use story::{Story, StoryCell, StoryEvent};
pub use totals::{Counties, Totals};

pub use crate::map::{CountyMap, NoMap};
pub use crate::names::area_name;

use caucus::Standing;
use ledger::Release;

/// `silent`, `unpublished`, or the standing of a published unit.
const fn state_word(standing: Standing, release: Release) -> &'static str {
    match (standing, release) {
        (Standing::NotReported, _) | (_, Release::Released) => standing.as_str(),
        (_, Release::Withheld) => "unpublished",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn openapi_file_describes_the_page() {
        let schemas = xtask::openapi::response_schemas(|generator| {
            generator.subschema_for::<(Totals, Counties, Precincts, Precinct, Corrections)>();
            generator.subschema_for::<(Disputes, Contests)>();
        });
        xtask::openapi::compare_schemas(schemas).unwrap();
    }
}

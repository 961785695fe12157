//! The part of a publication that the document has.

use caucus::Roster;

use crate::Format;
use crate::fault::{Difference, ExportFault};
use crate::publication::Publication;

/// The publication without the test line, which a consumer would take for a county with precincts. Withdrawn answers
/// lose their mark, because the standard has it only for candidates.
pub(crate) fn subset(publication: &Publication) -> Result<Publication, ExportFault> {
    let (full_roster, mut subset) = (&publication.roster, publication.clone());
    let counties = full_roster
        .counties()
        .filter(|it| !full_roster.is_test_county(it));
    let roster = Roster::new(counties.cloned(), full_roster.precincts().cloned())
        .map_err(|what| ExportFault::of_file(Format::Nist, Difference::Broken(what)))?;
    subset.units.retain(|row| roster.unit(&row.unit).is_some());
    for results in subset.results.values_mut() {
        results.counties.retain(|id, _| roster.county(id).is_some());
    }
    for question in publication.rules.parts().filter(|it| it.is_question()) {
        let withdrawn = &mut subset.withdrawn;
        withdrawn
            .retain(|id| publication.rules.has_contests() && question.part_group(id).is_none());
    }
    Ok(Publication { roster, ..subset })
}

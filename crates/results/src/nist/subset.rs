//! The part of a publication that the document has.

use crate::publication::Publication;

/// The publication without the test line, which a consumer would take for a county with precincts. Withdrawn answers
/// lose their mark, because the standard has it only for candidates.
pub(crate) fn subset(publication: &Publication) -> Publication {
    let mut subset = publication.clone();
    let roster = publication.roster.without_test_line();
    subset.units.retain(|row| roster.unit(&row.unit).is_some());
    for results in subset.results.values_mut() {
        results.counties.retain(|id, _| roster.county(id).is_some());
    }
    for question in publication.rules.parts().filter(|it| it.is_question()) {
        let withdrawn = &mut subset.withdrawn;
        withdrawn
            .retain(|id| publication.rules.has_contests() && question.part_group(id).is_none());
    }
    Publication { roster, ..subset }
}

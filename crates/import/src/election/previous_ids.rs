//! Gives the precincts of a corrected list the ids that they have in an earlier roster.

use std::collections::BTreeSet;

use caucus::{Roster, Unit, UnitId};
use files::text::words;

use super::Problem;
use super::ids::{code_as_id, generate_id, hashed_id, precinct_ids};
use super::precinct::Precinct;
use super::unit_index::UnitIndex;

/// The id of every precinct, in the order of the list. A precinct is recognised by two of its county, name and code.
/// A new one never gets the id of an earlier one, because cards with that id may exist.
pub(super) fn reuse_ids(
    precincts: &[Precinct],
    previous: &Roster,
) -> Result<Vec<UnitId>, Vec<Problem>> {
    let first_import_ids = precinct_ids(precincts)?;
    let earlier_ids = match_earlier_ids(precincts, &UnitIndex::new(previous));
    let mut pairs = precincts.iter().zip(&earlier_ids);
    let earlier_ids_are_codes =
        pairs.any(|(precinct, id)| id.is_some_and(|id| id.as_str() == precinct.code));
    let used_ids = previous.units().map(|unit| unit.id.as_str().to_lowercase());
    let mut used_ids: BTreeSet<String> = used_ids.collect();
    let mut unused_id = |precinct: &Precinct, first_import_id| {
        let code = code_as_id(&precinct.code).filter(|_| earlier_ids_are_codes);
        let id_from_name = generate_id(precinct);
        let hashed_id = hashed_id(precinct);
        let mut ids = [code, id_from_name, Some(first_import_id), hashed_id]
            .into_iter()
            .flatten();
        ids.find(|id| used_ids.insert(id.as_str().to_lowercase())).ok_or_else(|| {
            let what = "its id belongs to another precinct of the earlier roster; give it another code";
            vec![Problem::new(precinct.line, what)]
        })
    };
    let rows = precincts.iter().zip(earlier_ids).zip(first_import_ids);
    rows.map(|((precinct, earlier_id), first_import_id)| {
        earlier_id.map_or_else(|| unused_id(precinct, first_import_id), |id| Ok(id.clone()))
    })
    .collect()
}

/// What a row has in common with an earlier precinct, the strongest first. The name comes before the code, because a
/// code may only count rows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum MatchKind {
    Everything,
    CountyAndName,
    CountyAndCode,
    NameAndCode,
}

fn match_earlier_ids<'a>(
    precincts: &[Precinct],
    unit_index: &UnitIndex<'a>,
) -> Vec<Option<&'a UnitId>> {
    let mut pairs: Vec<(MatchKind, usize, &Unit)> = Vec::new();
    for (row, precinct) in precincts.iter().enumerate() {
        let name_matches = unit_index.by_name(precinct);
        if let [unit] = *name_matches {
            pairs.push((MatchKind::CountyAndName, row, unit));
        }
        for unit in unit_index.by_id(precinct) {
            if name_matches.contains(&unit) {
                pairs.push((MatchKind::Everything, row, unit));
            } else if unit_index.in_county(unit, &precinct.county) {
                pairs.push((MatchKind::CountyAndCode, row, unit));
            } else if words(&unit.name) == words(&precinct.name) {
                pairs.push((MatchKind::NameAndCode, row, unit));
            }
        }
    }
    pairs.sort_by_key(|(kind, ..)| *kind);
    let mut earlier_ids = vec![None; precincts.len()];
    let mut used_ids = BTreeSet::new();
    for (_, row, unit) in pairs {
        if let Some(id @ None) = earlier_ids.get_mut(row)
            && used_ids.insert(&unit.id)
        {
            *id = Some(&unit.id);
        }
    }
    earlier_ids
}

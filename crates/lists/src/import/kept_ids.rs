//! Gives the precincts of a corrected list the ids that they have in an earlier roster.

use std::collections::BTreeSet;

use caucus::{Roster, Unit, UnitId};
use text::words;

use super::Problem;
use super::ids::{ids, made, numbered, usable};
use super::places::Places;
use super::precinct::Precinct;

/// The id of every precinct, in the order of the list. A precinct is recognised by two of its county, name and code.
/// A new one never gets the id of an earlier one, because cards with that id may exist.
pub(super) fn kept_ids(
    precincts: &[Precinct],
    earlier: &Roster,
) -> Result<Vec<UnitId>, Vec<Problem>> {
    let fresh = ids(precincts)?;
    let kept = recognised(precincts, &Places::of(earlier));
    let has_codes = precincts
        .iter()
        .zip(&kept)
        .any(|(precinct, id)| id.is_some_and(|id| id.as_str() == precinct.code));
    let mut taken: BTreeSet<String> = earlier
        .units()
        .map(|unit| unit.id.as_str().to_lowercase())
        .collect();
    let mut new_id = |precinct: &Precinct, fresh| {
        let code = usable(&precinct.code).filter(|_| has_codes);
        let mut ids = [code, made(precinct), Some(fresh), numbered(precinct)]
            .into_iter()
            .flatten();
        ids.find(|id| taken.insert(id.as_str().to_lowercase())).ok_or_else(|| {
            let what = "its id belongs to another precinct of the earlier roster; give it another code";
            vec![Problem::new(precinct.line, what)]
        })
    };
    let rows = precincts.iter().zip(kept).zip(fresh);
    rows.map(|((precinct, kept), fresh)| kept.cloned().map_or_else(|| new_id(precinct, fresh), Ok))
        .collect()
}

/// What a row has in common with an earlier precinct, the strongest first. The name comes before the code, because a
/// code may only count rows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Common {
    Everything,
    CountyAndName,
    CountyAndCode,
    NameAndCode,
}

fn recognised<'a>(precincts: &[Precinct], places: &Places<'a>) -> Vec<Option<&'a UnitId>> {
    let mut pairs: Vec<(Common, usize, &Unit)> = Vec::new();
    for (row, precinct) in precincts.iter().enumerate() {
        let named = places.by_name(precinct);
        if let [unit] = *named {
            pairs.push((Common::CountyAndName, row, unit));
        }
        for unit in places.by_id(precinct) {
            if named.contains(&unit) {
                pairs.push((Common::Everything, row, unit));
            } else if places.is_in(unit, &precinct.county) {
                pairs.push((Common::CountyAndCode, row, unit));
            } else if words(&unit.name) == words(&precinct.name) {
                pairs.push((Common::NameAndCode, row, unit));
            }
        }
    }
    pairs.sort_by_key(|(common, ..)| *common);
    let (mut kept, mut taken) = (vec![None; precincts.len()], BTreeSet::new());
    for (_, row, unit) in pairs {
        if let Some(id @ None) = kept.get_mut(row)
            && taken.insert(&unit.id)
        {
            *id = Some(&unit.id);
        }
    }
    kept
}

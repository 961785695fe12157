//! Who leads on some sheets. No verdict depends on this.

use caucus::{Basis, Group, Results, Standing, Unit, Worksheet};

use super::records::Records;
use crate::sheets::votes;

/// The names of the candidates in first place: several in a tie, none without a vote.
pub(super) fn leaders(records: &Records, sheets: &[(&Unit, &Worksheet)]) -> Vec<String> {
    let rules = &records.rules;
    let total = |group: &Group| votes(rules, sheets.iter().map(|(_, sheet)| *sheet), &group.id);
    let candidates: Vec<&Group> = rules
        .groups()
        .iter()
        .filter(|group| !group.id.is_write_ins() && total(group) > 0)
        .collect();
    if rules.award().is_none() {
        return first_by(&candidates, total);
    }
    // Delegates of different counties differ in worth.
    let counted = sheets
        .iter()
        .map(|(unit, sheet)| (*unit, *sheet, Standing::Received));
    let Ok(results) = Results::of(Basis::Reported, rules, &records.roster, counted) else {
        return Vec::new();
    };
    first_by(&candidates, |group| {
        let row = results
            .statewide
            .iter()
            .find(|row| row.group.as_ref() == Some(&group.id));
        row.map(|row| &row.sde)
    })
}

fn first_by<K: Ord>(candidates: &[&Group], key: impl Fn(&Group) -> K) -> Vec<String> {
    let most = candidates.iter().map(|group| key(group)).max();
    let first = candidates.iter().filter(|group| Some(key(group)) == most);
    first.map(|group| group.name.clone()).collect()
}

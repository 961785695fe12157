//! Warns of names that printed papers cannot show.

use caucus::{ElectionRules, Roster, count_with_noun};
pub(crate) use import::names::{card_name_fault, find_fault, parse_roster, parse_rules};
use print::pdf;

/// Warns of the names of precincts and counties that the printed font lacks.
pub(crate) fn warn_of_unprintable_roster(roster: &Roster) {
    let units = roster.units().map(|unit| unit.name.as_str());
    let counties = roster.counties().map(|county| county.name.as_str());
    let mut names = units.chain(counties).filter(|name| is_unprintable(name));
    if let Some(first) = names.next() {
        super::warn(&format!(
            "the printed font lacks letters of {}, such as `{first}`: cards leave these names out, and sheets show `?` and the \
             id; to have them printed, write them in Latin, Greek or Cyrillic letters before the election is signed",
            count_with_noun(names.count().saturating_add(1), "name")
        ));
    }
}

fn is_unprintable(name: &str) -> bool {
    !name.is_ascii() && !pdf::unprintable_chars(name).is_empty()
}

/// Warns of the names in these rules that printed papers cannot show.
pub(crate) fn warn_of_unprintable_rules(rules: &ElectionRules) {
    let groups = rules.contests_in_order().flat_map(|it| it.groups());
    let names = super::contests::headings(rules).map(|it| it.name.as_str());
    let names = names.chain(groups.map(|it| it.name.as_str()));
    let names: Vec<&str> = names.filter(|name| is_unprintable(name)).collect();
    if !names.is_empty() {
        super::warn(&format!(
            "the printed font lacks letters of `{}`: screens show them, but sheets show `?` and the id, and the statement \
             shows their numbers; a name can also have Latin, Greek or Cyrillic letters beside them",
            names.join("`, `")
        ));
    }
}

//! Warns of names that printed papers cannot show.

use caucus::{Roster, Rules, counted};
pub(crate) use lists::names::{fault, print_fault, roster, rules};

/// Warns of the names of precincts and counties that the printed font lacks.
pub(crate) fn warn_of_unprintable(roster: &Roster) {
    let units = roster.units().map(|unit| unit.name.as_str());
    let counties = roster.counties().map(|county| county.name.as_str());
    let mut names = units
        .chain(counties)
        .filter(|name| !name.is_ascii() && !pdf::unprintable(name).is_empty());
    if let Some(first) = names.next() {
        super::warn(&format!(
            "the printed font lacks letters of {}, such as `{first}`: cards leave these names out, and sheets show `?` and the \
             id; to have them printed, write them in Latin, Greek or Cyrillic letters before the election is signed",
            counted(names.count().saturating_add(1), "name")
        ));
    }
}

/// Warns of the names in these rules that printed papers cannot show.
pub(crate) fn warn_of_missing_letters(rules: &Rules) {
    let groups = rules
        .parts()
        .flat_map(Rules::groups)
        .map(|it| it.name.as_str());
    let contests = rules
        .parts()
        .filter_map(Rules::contest)
        .map(|it| it.name.as_str());
    let names = contests
        .chain(groups)
        .filter(|name| !name.is_ascii() && !pdf::unprintable(name).is_empty());
    let names: Vec<&str> = names.collect();
    if !names.is_empty() {
        super::warn(&format!(
            "the printed font lacks letters of `{}`: screens show them, but sheets show `?` and the id, and the statement \
             shows their numbers; a name can also have Latin, Greek or Cyrillic letters beside them",
            names.join("`, `")
        ));
    }
}

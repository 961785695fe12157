//! The words that a drill's pages and messages share.

use std::time::Duration;

use caucus::{Roster, Unit};
use drill::score::Task;

/// The drill's clock as minutes and seconds, such as `7:05`.
pub fn format_clock(time: Duration) -> String {
    format!("{}:{:02}", time.as_secs() / 60, time.as_secs() % 60)
}

/// A unit's name with that of its county, because many precincts share a name.
pub(crate) fn unit_label(roster: &Roster, unit: &Unit) -> String {
    match roster.county_of(unit) {
        Some(county) => format!("{}, {}", unit.name, county.name),
        None => unit.name.clone(),
    }
}

/// The [label](unit_label) of the unit with this id, or the id if the roster lacks it.
pub(crate) fn label_of(roster: &Roster, id: &str) -> String {
    let unit = id.parse().ok().and_then(|id| roster.unit(&id));
    unit.map_or_else(|| id.to_owned(), |unit| unit_label(roster, unit))
}

pub(crate) const fn task_label(task: Task) -> &'static str {
    match task {
        Task::Planted(mistake) => mistake.as_str(),
        Task::Call => "Reports by telephone",
        Task::Photograph => "Reports by photograph",
    }
}

/// The first few items, and how many more there are.
pub(crate) fn first_few(items: &[String]) -> String {
    match items.split_at_checked(3) {
        Some((first, rest)) if !rest.is_empty() => {
            format!("{}; and {} more", first.join("; "), rest.len())
        }
        Some(_) | None => items.join("; "),
    }
}

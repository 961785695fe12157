//! The places that values are about, and their names in files.

use std::fmt;

use caucus::words;

words! {
    pub(crate) Level {
        Document "publication",
        State "state",
        District "district",
        County "county",
        Pool "pool",
        /// A precinct or satellite.
        Unit "unit",
        /// A part of the national delegation.
        NationalDelegates "national",
        Group "group",
        /// One of several contests, and the units that have it.
        Contest "contest",
    }
}

/// The place that a value is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PlaceId<'a> {
    pub(crate) level: Level,
    /// Its id within its level. Empty if there is only one such place.
    pub(crate) id: &'a str,
}

impl Level {
    pub(crate) const fn with_id(self, id: &str) -> PlaceId<'_> {
        PlaceId { level: self, id }
    }
}

impl PlaceId<'_> {
    pub(crate) const DOCUMENT: Self = Level::Document.with_id("");
    pub(crate) const STATE: Self = Level::State.with_id("");
}

impl fmt::Display for PlaceId<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.id {
            "" => write!(f, "the {}", self.level),
            id => write!(f, "{} {id}", self.level),
        }
    }
}

/// The place that a file names with this level and id.
pub(crate) fn place_of<'a>(level: &str, id: &'a str) -> Option<PlaceId<'a>> {
    let level = match level {
        "precinct" | "satellite" | "unit" => Level::Unit,
        "state" => return id.is_empty().then_some(PlaceId::STATE),
        "district" => Level::District,
        "county" => Level::County,
        "pool" => Level::Pool,
        "national" => Level::NationalDelegates,
        _ => return None,
    };
    Some(level.with_id(id))
}

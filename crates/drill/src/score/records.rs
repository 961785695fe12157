//! What the verified log says about each unit.

use std::collections::BTreeMap;

use caucus::{ElectionRules, Roster, Standing, UnitId, Worksheet};

/// The state of an election, without any sum.
#[derive(Debug, Clone)]
pub struct Records {
    pub rules: ElectionRules,
    pub roster: Roster,
    pub units: BTreeMap<UnitId, UnitRecord>,
}

#[derive(Debug, Clone)]
pub struct UnitRecord {
    /// Whether publishers show its figures.
    pub is_published: bool,
    /// Its state after each leaf about it, the oldest first.
    pub versions: Vec<UnitVersion>,
}

/// A unit's state after one leaf.
#[derive(Debug, Clone)]
pub struct UnitVersion {
    pub leaf: u64,
    /// The time in the leaf's note, in Unix seconds.
    pub time: u64,
    /// The figures that counted.
    pub figures: Option<Worksheet>,
    pub standing: Standing,
}

impl UnitRecord {
    pub fn current_figures(&self) -> Option<&Worksheet> {
        self.versions.last()?.figures.as_ref()
    }
}

//! The incremental feed: the changes since a leaf of the log, and the current row of each changed unit.
//!
//! ```text
//! schema        "precinct-tally/feed/v1"
//! election mode
//! contest contest_name   only if the election has several contests: the one whose units and figures are shown
//! from next     the page covers the leaves from `from` on, up to but not including `next`; request
//!               `next` to continue
//! log           { size, root }: the log whose figures are shown; the feed ends if `next` is its size
//! rows          [{ unit, changes: [{ leaf, kind, time }], now }]
//! time          when the leaf was signed, by its signers' clock, in Unix seconds
//! now           the unit's row of the JSON snapshot; null if the roster no longer has the unit
//! ```
//!
//! A row shows the *current* state of its unit, not its state after each leaf. A consumer that replaces its
//! unit by `now` ends with the snapshot's figures, whichever pages it has read, and however often. `changes`
//! lists what happened in between; a correction is listed as a correction.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{PoolId, UnitId, words};
use serde::Serialize;
use tlog::LeafIndex;

use crate::json;
use crate::publication::Publication;

pub const SCHEMA: &str = "precinct-tally/feed/v1";

words! {
    /// How a leaf changed a unit.
    pub ChangeKind {
        Report "report",
        /// A later sheet of the unit.
        Correction "correction",
        /// Its current report was withdrawn, because it was sent for the wrong unit.
        Void "void",
        /// A review took the figures of another report.
        Take "take",
        /// Figures of a recanvass or recount were adopted.
        Adopt "adopt",
        /// A contradicting report was recorded in addition to the current one.
        Rival "rival",
        /// A second entry agrees with it, or its findings were settled.
        Verified "verified",
        /// It was put under review.
        Held "held",
        /// It is no longer verified or under review.
        Received "received",
        Disputed "disputed",
        Answered "answered",
        Recanvassed "recanvassed",
        Recounted "recounted",
        Released "released",
        Withheld "withheld",
        /// The attendance of its pool changed, and with it the worth of its delegates (R9).
        PoolMoved "pool_moved",
        /// It was added to the roster or removed, or its number of delegates changed.
        Roster "roster",
    }
}

/// One change of one unit, from the ledger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoggedChange {
    pub leaf: LeafIndex,
    pub unit: UnitId,
    pub kind: ChangeKind,
    /// When the leaf was signed, according to its signers, in Unix seconds.
    pub time: u64,
}

impl ChangeKind {
    /// Whether the published attendance of the unit may have changed, and with it the worth of all sites in
    /// its pool. A withheld site does not count in what is published.
    const fn changes_pool(self) -> bool {
        match self {
            Self::Report
            | Self::Correction
            | Self::Void
            | Self::Take
            | Self::Adopt
            | Self::Released
            | Self::Withheld
            | Self::Roster => true,
            Self::Rival
            | Self::Verified
            | Self::Held
            | Self::Received
            | Self::Disputed
            | Self::Answered
            | Self::Recanvassed
            | Self::Recounted
            | Self::PoolMoved => false,
        }
    }
}

/// The JSON page for `changes`, which must all come from leaves from `from` on and before `next`. The publication's log
/// must contain at least these leaves.
pub fn page(
    publication: &Publication,
    changes: &[LoggedChange],
    from: LeafIndex,
    next: LeafIndex,
) -> Result<Vec<u8>, serde_json::Error> {
    let units = &publication.units;
    let current_row = |id: &UnitId| {
        let row = units.get(units.binary_search_by(|row| row.unit.cmp(id)).ok()?)?;
        let unit = publication.roster.unit(id)?;
        Some(json::unit_json(publication, unit, row))
    };
    let change = |(leaf, kind, time): UnitChange| Change {
        leaf: leaf.get(),
        kind: kind.as_str(),
        time,
    };
    let rows = changes_by_unit(publication, changes).into_iter();
    let rows = rows.map(|(unit, changes)| RowJson {
        unit: unit.as_str(),
        changes: changes.into_iter().map(change).collect(),
        now: current_row(unit),
    });
    let contest = publication.rules.contest_heading();
    serde_json::to_vec(&PageJson {
        schema: SCHEMA,
        election: publication.election.as_str(),
        contest: contest.map(|it| it.id.as_str()),
        contest_name: contest.map(|it| it.name.as_str()),
        mode: publication.mode.as_str(),
        from: from.get(),
        next: next.get(),
        log: json::log_json(publication.log_head),
        rows: rows.collect(),
    })
}

/// A leaf, what it did to a unit, and when it was signed.
type UnitChange = (LeafIndex, ChangeKind, u64);

/// The changes of each unit, with those of its pool.
fn changes_by_unit<'a>(
    publication: &'a Publication,
    changes: &'a [LoggedChange],
) -> BTreeMap<&'a UnitId, BTreeSet<UnitChange>> {
    let mut units: BTreeMap<&UnitId, BTreeSet<UnitChange>> = BTreeMap::new();
    for change in changes {
        let unit_changes = units.entry(&change.unit).or_default();
        unit_changes.insert((change.leaf, change.kind, change.time));
    }
    let pools = changed_pools(publication, changes);
    if pools.is_empty() {
        return units;
    }
    for unit in publication.roster.units() {
        let Some(leaves) = unit.pool().and_then(|pool| pools.get(pool)) else {
            continue;
        };
        let unit_changes = units.entry(&unit.id).or_default();
        for (leaf, time) in leaves {
            let mut logged_changes = unit_changes.iter();
            if !logged_changes.any(|(other, kind, _)| other == leaf && kind.changes_pool()) {
                unit_changes.insert((*leaf, ChangeKind::PoolMoved, *time));
            }
        }
    }
    units
}

/// The pools whose attendance changed, with the leaves that changed it. A site that is no longer in the
/// roster may have been in any pool.
fn changed_pools<'a>(
    publication: &'a Publication,
    changes: &[LoggedChange],
) -> BTreeMap<&'a PoolId, Vec<(LeafIndex, u64)>> {
    let mut pool_changes: BTreeMap<&PoolId, Vec<(LeafIndex, u64)>> = BTreeMap::new();
    for change in changes.iter().filter(|change| change.kind.changes_pool()) {
        let unit = publication.roster.unit(&change.unit);
        for pool in publication.rules.pools() {
            if unit.is_none_or(|unit| unit.pool() == Some(&pool.id)) {
                let leaf = (change.leaf, change.time);
                pool_changes.entry(&pool.id).or_default().push(leaf);
            }
        }
    }
    pool_changes
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedPage"))]
struct PageJson<'a> {
    schema: &'static str,
    election: &'a str,
    /// If the election has several contests: the id of the one that is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<&'a str>,
    /// The name of that contest.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<&'a str>,
    /// `live` or `rehearsal`.
    mode: &'static str,
    /// The first leaf that the page covers.
    from: u64,
    /// The cursor of the next page. The feed has no more changes if it equals `log.size`.
    next: u64,
    /// The log whose figures are shown.
    log: json::Log,
    rows: Vec<RowJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedRow"))]
struct RowJson<'a> {
    unit: &'a str,
    changes: Vec<Change>,
    /// The current state of the unit, not that after each change. `None` if the roster no longer has it.
    now: Option<json::Unit<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "FeedChange"))]
struct Change {
    leaf: u64,
    /// How the leaf changed the unit, such as `report`, `correction`, `void` or `released`.
    kind: &'static str,
    /// When the leaf was signed, by its signers' clock, in Unix seconds.
    time: u64,
}

#[cfg(test)]
mod tests {
    #[test]
    fn openapi_file_describes_the_feed() {
        let schemas = xtask::openapi::response_schemas(|generator| {
            generator.subschema_for::<super::PageJson<'_>>();
        });
        xtask::openapi::compare_schemas(schemas).unwrap();
    }
}

//! Infers the attendance of a pool from the published equivalents of its sites.
//!
//! One delegate of a site is worth `worth * A / (pool attendance * D)` (R9), where A is the site's head
//! count and D follows from A. The pool's attendance was never published, but the figures of all its
//! sites were divided by it. The inferred attendance is the number with which most sites' first
//! alignments reproduce their published figures.

use std::collections::BTreeMap;

use caucus::{DelegateWorth, People, Pool, PoolId, Roster, SheetRules, UnitKind};

use super::{PublishedUnit, Snapshot};

/// The attendance of every pool that has a site in the snapshot.
pub(crate) fn infer_attendance(
    rules: &SheetRules,
    roster: &Roster,
    snapshot: &Snapshot,
) -> BTreeMap<PoolId, People> {
    let pools = sites_by_pool(roster, snapshot).into_iter();
    let attendances = pools.filter_map(|(id, sites)| {
        let sites: Vec<&PublishedUnit> = sites.into_iter().flatten().collect();
        let attendance = best_attendance(rules, rules.pool(id)?, &sites);
        (!sites.is_empty()).then(|| (id.clone(), People::of_sum(attendance)))
    });
    attendances.collect()
}

/// The figures of each pool's sites; `None` for a site that the snapshot does not show.
pub(crate) fn sites_by_pool<'a>(
    roster: &'a Roster,
    snapshot: &'a Snapshot,
) -> BTreeMap<&'a PoolId, Vec<Option<&'a PublishedUnit>>> {
    let mut sites: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for unit in roster.units() {
        if let UnitKind::Satellite { pool } = &unit.kind {
            let published_unit = snapshot.units.get(&unit.id);
            sites.entry(pool).or_default().push(published_unit);
        }
    }
    sites
}

/// The number by which most sites' figures were divided. If several numbers explain as many sites, it is
/// the one nearest to the counted heads.
fn best_attendance(rules: &SheetRules, pool: &Pool, sites: &[&PublishedUnit]) -> u64 {
    let head_counts = sites.iter().map(|site| site.head_count().get());
    let head_count = head_counts.fold(0, u64::saturating_add);
    // Attendance and first alignment differ by a few percent. The search covers 20 percent in both
    // directions.
    let radius = head_count / 5;
    let mut best_count = 0;
    let mut best_attendance = head_count;
    for distance in 0..=radius {
        let below = head_count.saturating_sub(distance);
        let above = head_count.saturating_add(distance);
        for attendance in [below, above] {
            let is_explained = |site: &&&PublishedUnit| fits_site(rules, pool, attendance, site);
            let count = sites.iter().filter(is_explained).count();
            if count > best_count {
                best_count = count;
                best_attendance = attendance;
            }
        }
    }
    best_attendance
}

/// Whether a pool of `attendance` people explains every figure of a site.
fn fits_site(rules: &SheetRules, pool: &Pool, attendance: u64, site: &PublishedUnit) -> bool {
    let worth = delegate_worth(rules, pool, attendance, site);
    let mut cells = site.cells.values();
    worth.is_some_and(|it| cells.all(|cell| it.exact_delegates(cell.sde).is_some()))
}

/// The worth of one delegate of a site, in a pool of `attendance` people.
pub(crate) fn delegate_worth(
    rules: &SheetRules,
    pool: &Pool,
    attendance: u64,
    site: &PublishedUnit,
) -> Option<DelegateWorth> {
    let attendees = site.head_count();
    let delegates = rules.satellite_delegates(attendees).get();
    DelegateWorth::new([pool.worth.get(), attendees.get()], [attendance, delegates])
}

//! Infers the attendance of a pool from the published equivalents of its sites.
//!
//! One delegate of a site is worth `worth * A / (pool attendance * D)` (R9), where A is the site's head
//! count and D follows from A. The pool's attendance was never published, but the figures of all its
//! sites were divided by it. The inferred attendance is the number with which most sites' first
//! alignments reproduce their published figures.

use std::collections::BTreeMap;

use caucus::{DelegateWorth, Kind, People, Pool, PoolId, Roster, Rules};

use crate::published::PublishedUnit;
use crate::snapshot::Snapshot;

/// The attendance of every pool that has a site in the snapshot.
pub(crate) fn infer_attendance(
    rules: &Rules,
    roster: &Roster,
    snapshot: &Snapshot,
) -> BTreeMap<PoolId, People> {
    let mut sites: BTreeMap<&PoolId, Vec<&PublishedUnit>> = BTreeMap::new();
    for (id, published) in &snapshot.units {
        match roster.unit(id).map(|unit| &unit.kind) {
            Some(Kind::Satellite { pool }) => sites.entry(pool).or_default().push(published),
            Some(Kind::Precinct { .. }) | None => {}
        }
    }
    let pool_attendance = |(id, sites): (&PoolId, Vec<&PublishedUnit>)| {
        let attendance = best_attendance(rules, rules.pool(id)?, &sites);
        Some((id.clone(), People::of_sum(attendance)))
    };
    sites.into_iter().filter_map(pool_attendance).collect()
}

/// The number by which most sites' figures were divided. If several numbers explain as many sites, it is
/// the one nearest to the counted heads.
fn best_attendance(rules: &Rules, pool: &Pool, sites: &[&PublishedUnit]) -> u64 {
    let head_counts = sites.iter().map(|site| site.head_count().get());
    let head_count = head_counts.fold(0, u64::saturating_add);
    // Attendance and first alignment differ by a few percent. The search covers 20 percent in both
    // directions.
    let radius = head_count / 5;
    let mut best = (0, head_count);
    for distance in 0..=radius {
        for attendance in [
            head_count.saturating_sub(distance),
            head_count.saturating_add(distance),
        ] {
            let is_explained = |site: &&&PublishedUnit| fits_site(rules, pool, attendance, site);
            let count = sites.iter().filter(is_explained).count();
            if count > best.0 {
                best = (count, attendance);
            }
        }
    }
    best.1
}

/// Whether a pool of `attendance` people explains every figure of a site.
fn fits_site(rules: &Rules, pool: &Pool, attendance: u64, site: &PublishedUnit) -> bool {
    let attendees = site.head_count();
    let delegates = rules.satellite_delegates(attendees).get();
    let numerator = [pool.worth.get(), attendees.get()];
    let delegate_worth = DelegateWorth::new(numerator, [attendance, delegates]);
    let is_exact = |it: DelegateWorth, sde| it.exactly(sde).is_some();
    delegate_worth.is_some_and(|it| site.cells.values().all(|cell| is_exact(it, cell.sde)))
}

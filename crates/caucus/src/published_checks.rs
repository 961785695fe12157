//! Checks published figures: the rows of units and pools, and the changes between two releases.
//!
//! A release contains less than a sheet. Its state delegate equivalents are rounded to four decimals, so they are read
//! and compared as whole ten-thousandths, without floating point. A difference that rounding can explain is not a
//! finding. A precinct's delegates follow from its county's ratio (R10). A satellite's follow from its attendance and
//! that of its pool (R9), neither of which was ever published.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::alignment::Reported;
use crate::column::{Cell, ColumnId};
use crate::delegate_worth::{DelegateWorth, RoundedScore};
use crate::finding::{Finding, FindingCode};
use crate::id::GroupId;
use crate::quantity::{Delegates, MAX_DELEGATES, People};
use crate::roster::County;
use crate::rules::{Pool, SheetRules};

/// The largest attendance that is tried as an explanation of a site's worth. The largest site of 2020 had fewer than
/// three hundred people.
const MAX_ATTENDEES: u64 = 1000;

/// One group's figures in a published row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PublishedFigure {
    pub first: People,
    /// People in the final alignment.
    pub last: People,
    /// The worth of the group's delegates.
    pub sde: RoundedScore,
}

/// A published row: of a unit or of a pool.
pub type PublishedRow = BTreeMap<GroupId, PublishedFigure>;

/// The explanation of a satellite's published row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SiteExplanation {
    /// The worth follows from the people counted.
    AsCounted { delegates: Reported },
    /// The worth follows from an earlier attendance of its pool, not from the current one.
    EarlierPoolAttendance {
        delegates: Reported,
        /// The earlier attendance of the pool.
        pool_attendees: People,
        current_attendees: People,
    },
    /// The worth follows from another attendance than the first alignment's total.
    OtherAttendance {
        delegates: Reported,
        /// The attendance that it follows from. If there are several, this is the nearest one with the right sum of
        /// delegates, or else the nearest one.
        attendees: People,
        /// The first alignment's total.
        counted: People,
    },
    /// The worth follows from no attendance.
    NoAttendanceFits,
}

/// A finding if a unit is published as reported but all its figures are 0. In a release this can mean that no voter came
/// or that nothing arrived.
pub fn empty_row_finding(row: &PublishedRow) -> Option<Finding> {
    let is_zero = |figure: &PublishedFigure| *figure == PublishedFigure::default();
    row.values().all(is_zero).then(|| {
        let cells = alloc::vec![Cell::total(ColumnId::ATTENDEES)];
        let detail = String::from("published as reported, and every figure is 0");
        Finding::new(FindingCode::EmptySheet, cells, detail)
    })
}

/// The delegates that explain a precinct's row. For each group this is the whole number whose worth (R10) is nearest to
/// the published one, and it must be within a hundredth of a delegate.
pub fn explain_precinct(county: &County, row: &PublishedRow) -> Result<Reported, Finding> {
    let (state_delegates, convention_delegates) = county.worth_ratio();
    let worth = DelegateWorth::new([state_delegates, 1], [convention_delegates, 1]);
    let mut delegates = BTreeMap::new();
    let mut cells = Vec::new();
    let mut mismatches = Vec::new();
    for (group, figure) in row {
        let count = if figure.sde == RoundedScore::default() {
            Some(Delegates::ZERO)
        } else {
            worth.and_then(|worth| worth.nearest_if_close(figure.sde))
        };
        if let Some(count) = count {
            delegates.insert(group.clone(), count);
        } else {
            cells.push(Cell::of(ColumnId::SDE, group));
            mismatches.push(alloc::format!("{group} {}", figure.sde));
        }
    }
    if cells.is_empty() {
        return Ok(Reported::new(delegates));
    }
    let mismatches = mismatches.join(", ");
    let detail = alloc::format!(
        "{mismatches}; one delegate is worth {state_delegates}/{convention_delegates}"
    );
    Err(Finding::new(FindingCode::SdeNotMultiple, cells, detail))
}

/// Explains a satellite's row. Its pool has `pool_attendees` now, and had those of `earlier` before something in it was
/// corrected.
///
/// More likely explanations are tried first: the people counted, then an earlier attendance of the pool, then another
/// attendance of the site.
pub fn explain_site(
    rules: &SheetRules,
    pool: &Pool,
    pool_attendees: People,
    earlier: &[People],
    row: &PublishedRow,
) -> SiteExplanation {
    let explain = |attendees, pool_size| infer_delegates(rules, pool, attendees, pool_size, row);
    let counted_people = People::sum(row.values().map(|figure| figure.first));
    if let Some(delegates) = explain(counted_people, pool_attendees) {
        return SiteExplanation::AsCounted { delegates };
    }
    for pool_size in earlier {
        if let Some(delegates) = explain(counted_people, *pool_size) {
            return SiteExplanation::EarlierPoolAttendance {
                delegates,
                pool_attendees: *pool_size,
                current_attendees: pool_attendees,
            };
        }
    }
    let mut nearest: Vec<People> = (1..=MAX_ATTENDEES).filter_map(People::new).collect();
    nearest.sort_by_key(|attendees| attendees.get().abs_diff(counted_people.get()));
    let mut fallback = None;
    for attendees in nearest {
        let Some(delegates) = explain(attendees, pool_attendees) else {
            continue;
        };
        let is_right_sum = delegates.total() == rules.satellite_delegates(attendees);
        let site = SiteExplanation::OtherAttendance {
            delegates,
            attendees,
            counted: counted_people,
        };
        if is_right_sum {
            return site;
        }
        fallback.get_or_insert(site);
    }
    fallback.unwrap_or(SiteExplanation::NoAttendanceFits)
}

/// The delegates whose worth rounds to exactly these decimals at a site of `attendees` in a pool of `pool_size` (R9). `None`
/// if there are none for some cell.
fn infer_delegates(
    rules: &SheetRules,
    pool: &Pool,
    attendees: People,
    pool_size: People,
    row: &PublishedRow,
) -> Option<Reported> {
    let to_elect = rules.satellite_delegates(attendees).get();
    let numer = [pool.worth.get(), attendees.get()];
    let worth = DelegateWorth::new(numer, [pool_size.get(), to_elect]);
    let mut delegates = BTreeMap::new();
    for (group, figure) in row {
        let count = if figure.sde == RoundedScore::default() {
            Delegates::ZERO
        } else {
            worth?.exact_delegates(figure.sde)?
        };
        if count.get() > MAX_DELEGATES {
            return None;
        }
        delegates.insert(group.clone(), count);
    }
    Some(Reported::new(delegates))
}

impl SiteExplanation {
    /// Delegates by group, if the row could be explained.
    pub const fn delegates(&self) -> Option<&Reported> {
        match self {
            Self::AsCounted { delegates }
            | Self::EarlierPoolAttendance { delegates, .. }
            | Self::OtherAttendance { delegates, .. } => Some(delegates),
            Self::NoAttendanceFits => None,
        }
    }

    /// The finding about the row, if something is wrong with it.
    pub fn finding(&self) -> Option<Finding> {
        let column = || alloc::vec![Cell::total(ColumnId::SDE)];
        match self {
            Self::AsCounted { .. } => None,
            Self::EarlierPoolAttendance {
                pool_attendees,
                current_attendees: now,
                ..
            } => Some(Finding::new(
                FindingCode::StalePoolShare,
                column(),
                alloc::format!("as of {pool_attendees} people in the pool, there are {now}"),
            )),
            Self::OtherAttendance {
                attendees, counted, ..
            } => Some(Finding::new(
                FindingCode::SatelliteAttendance,
                alloc::vec![
                    Cell::total(ColumnId::ATTENDEES),
                    Cell::total(ColumnId::FIRST)
                ],
                alloc::format!("worth as of {attendees} people, first {counted}"),
            )),
            Self::NoAttendanceFits => Some(Finding::new(
                FindingCode::SdeNotMultiple,
                column(),
                String::from("no head count and no delegates are worth what was published"),
            )),
        }
    }
}

/// Compares the worth of all sites of a pool with the pool's. There is no finding if no voter came to any of them. Call
/// this only if every site of the pool is published.
pub fn pool_total_finding<'a>(
    pool: &Pool,
    sites: impl IntoIterator<Item = &'a PublishedRow>,
) -> Option<Finding> {
    let mut sum = RoundedScore::default();
    let mut rounded_cells = 0_u64;
    for figure in sites.into_iter().flat_map(BTreeMap::values) {
        let sde = figure.sde.ten_thousandths;
        sum.ten_thousandths = sum.ten_thousandths.saturating_add(sde);
        rounded_cells = rounded_cells.saturating_add(u64::from(sde > 0));
    }
    let worth = RoundedScore::of_fraction(u128::from(pool.worth.get()), 1)?;
    // Rounding explains half a ten-thousandth for every cell, and for the total.
    let deviation = sum.ten_thousandths.abs_diff(worth.ten_thousandths);
    if rounded_cells == 0 || deviation.saturating_mul(2) <= rounded_cells.saturating_add(1) {
        return None;
    }
    let detail = alloc::format!(
        "the sites of {} add up to {sum}, the pool is worth {}",
        pool.id,
        pool.worth
    );
    let cells = alloc::vec![Cell::total(ColumnId::SDE)];
    Some(Finding::new(FindingCode::PoolTotalDiffers, cells, detail))
}

/// Compares a unit's row in a later release with its row in an earlier one.
pub fn changed_after_publication(earlier: &PublishedRow, later: &PublishedRow) -> Option<Finding> {
    let mut groups: Vec<&GroupId> = earlier.keys().chain(later.keys()).collect();
    groups.sort();
    groups.dedup();
    let mut cells = Vec::new();
    let mut details = Vec::new();
    for group in groups {
        let [old, new] = [earlier, later].map(|row| row.get(group).copied().unwrap_or_default());
        let mut add = |column, old: &dyn fmt::Display, new: &dyn fmt::Display| {
            let cell = Cell::of(column, group);
            details.push(alloc::format!("{cell}: {old}, now {new}"));
            cells.push(cell);
        };
        if old.first != new.first {
            add(ColumnId::FIRST, &old.first, &new.first);
        }
        if old.last != new.last {
            add(ColumnId::FINAL, &old.last, &new.last);
        }
        if old.sde != new.sde {
            add(ColumnId::SDE, &old.sde, &new.sde);
        }
    }
    let code = FindingCode::ChangedAfterPublication;
    (!cells.is_empty()).then(|| Finding::new(code, cells, details.join("; ")))
}

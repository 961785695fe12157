//! The published sheets, taken from the results that any reader can fetch.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Cell, ColumnId, ContestRules, ElectionRules, GroupId, Pool, PoolId, Roster, Standing, Unit,
    UnitId, UnitKind, Worksheet,
};
use proto::v1::{GroupResult, UnitResult};

/// What a campaign's figures are compared with.
#[derive(Debug)]
pub struct PublishedSheets {
    pub rules: ElectionRules,
    /// The units, with those that were added or enlarged on the night.
    pub roster: Roster,
    /// The published figures. Results have no games of chance, so these sheets have none.
    pub sheets: BTreeMap<UnitId, Worksheet>,
    /// The units that have reported and are not published.
    pub withheld: BTreeSet<UnitId>,
    /// The people at the withheld sites of each pool. They lower the worth of its published sites.
    pub(super) withheld_attendance: BTreeMap<PoolId, u64>,
    pub(super) under_review: BTreeSet<UnitId>,
    pub(super) withdrawn: Vec<GroupId>,
}

impl PublishedSheets {
    /// Reads the rows of a node's results. `added_units` has the units that the roster lacks. The error says what does not fit.
    pub fn of(
        rules: &ElectionRules,
        roster: &Roster,
        added_units: Vec<Unit>,
        rows: &[UnitResult],
    ) -> Result<Self, String> {
        let units = roster.units().cloned().chain(added_units);
        let mut units: BTreeMap<String, Unit> =
            units.map(|unit| (unit.id.to_string(), unit)).collect();
        let mut sheets = BTreeMap::new();
        let mut withheld = BTreeSet::new();
        let mut under_review = BTreeSet::new();
        for row in rows {
            let mismatch = || format!("the results of `{}` do not fit the election", row.unit);
            let unit = units.get_mut(&row.unit).ok_or_else(mismatch)?;
            if !row.released {
                withheld.insert(unit.id.clone());
                continue;
            }
            if row.standing == Standing::UnderReview.as_str() {
                under_review.insert(unit.id.clone());
            }
            // A merge raises the number of delegates.
            if let (UnitKind::Precinct { size, .. }, 1..) = (&mut unit.kind, row.elects) {
                *size = Some(row.elects);
            }
            let groups = row.groups.iter().rev().map(|it| (it.group.as_str(), it));
            let groups: BTreeMap<&str, &GroupResult> = groups.collect();
            let with_figure =
                |cell: Cell| published_figure(row, &groups, &cell).map(|it| (cell, it));
            let cells: Option<Vec<_>> = rules.of_unit(unit).cells().map(with_figure).collect();
            let cells = cells.ok_or_else(mismatch)?;
            sheets.insert(unit.id.clone(), Worksheet::new(cells, Vec::new()));
        }
        let withheld_attendance = rules.pools().iter().filter_map(|pool| {
            let kind = UnitKind::Satellite {
                pool: pool.id.clone(),
            };
            let is_site =
                |row: &&UnitResult| units.get(&row.unit).is_some_and(|it| it.kind == kind);
            let sites = rows.iter().filter(is_site);
            let total = sites.clone().find_map(|site| pool_attendance(pool, site))?;
            let remaining = sites.fold(total, |rest, site| rest.saturating_sub(site.attendees));
            Some((pool.id.clone(), remaining))
        });
        Ok(Self {
            withheld_attendance: withheld_attendance.collect(),
            rules: rules.clone(),
            roster: Roster::new(roster.sections().cloned(), units.into_values())?,
            sheets,
            withheld,
            under_review,
            withdrawn: Vec::new(),
        })
    }

    /// Marks the candidates who have withdrawn, by their ids in the results.
    #[must_use]
    pub fn with_withdrawn(mut self, ids: &[String]) -> Self {
        self.withdrawn = ids.iter().flat_map(|id| GroupId::parse(id)).collect();
        self
    }

    #[must_use]
    pub fn for_contest(&self, contest: &ContestRules) -> Self {
        let roster = self.roster.of_contest(&self.rules, contest);
        let sheets = self.sheets.iter();
        let sheets =
            sheets.filter_map(|(id, sheet)| Some((id.clone(), sheet.of_contest(contest)?)));
        let withheld = self.withheld.iter().filter(|id| roster.unit(id).is_some());
        let withdrawn = self.withdrawn.iter();
        let withdrawn = withdrawn.filter_map(|id| contest.group_in_contest(id));
        let heading = contest.contest_heading();
        let contest_rules = heading.and_then(|it| self.rules.with_only_contest(it.id));
        Self {
            rules: contest_rules.unwrap_or_else(|| self.rules.clone()),
            sheets: sheets.collect(),
            withheld: withheld.cloned().collect(),
            withheld_attendance: self.withheld_attendance.clone(),
            under_review: self.under_review.clone(),
            withdrawn: withdrawn.collect(),
            roster,
        }
    }

    pub(super) fn unit_sheets(&self) -> impl Iterator<Item = (&Unit, &Worksheet)> {
        let sheets = self.sheets.iter();
        sheets.filter_map(|(id, sheet)| Some((self.roster.unit(id)?, sheet)))
    }
}

/// The attendance of a whole pool, from the published worth of one site's delegates. It reverses [`caucus::Score::satellite`].
fn pool_attendance(pool: &Pool, site: &UnitResult) -> Option<u64> {
    let row = site.groups.iter().find(|row| row.delegates > 0)?;
    let (numerator, denominator) = row.sde_exact.split_once('/')?;
    let factors = [pool.worth.get(), site.attendees, row.delegates];
    let product = factors
        .into_iter()
        .try_fold(denominator.parse().ok()?, u64::checked_mul)?;
    product.checked_div(site.elects.checked_mul(numerator.parse().ok()?)?)
}

/// The form of Iowa 2020 has fields of its own; every other form has its numbers by column.
fn published_figure(
    unit: &UnitResult,
    groups: &BTreeMap<&str, &GroupResult>,
    cell: &Cell,
) -> Option<u64> {
    if cell.column == ColumnId::ATTENDEES {
        return Some(unit.attendees);
    }
    let group = cell.group.as_ref().map_or("", GroupId::as_str);
    let row = *groups.get(group)?;
    let field = match cell.column {
        ColumnId::FIRST => Some(row.first_alignment),
        ColumnId::FINAL => Some(row.final_alignment),
        ColumnId::DELEGATES => Some(row.delegates),
        _ => None,
    };
    row.numbers.get(cell.column.as_str()).copied().or(field)
}

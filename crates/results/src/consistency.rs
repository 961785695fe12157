//! Checks that a publication is consistent, before anything is written.
//!
//! The ledger sums the results while reports arrive. Here they are summed again from the units in the same
//! publication. People and delegates are whole numbers and equivalents are exact fractions, so the sums must
//! be exactly equal.

use std::collections::{BTreeMap, HashMap};

use caucus::{Basis, ColumnId, GroupId, Score, SheetRules, Standing};

use crate::Format;
use crate::areas::{Area, area_rows, areas, areas_of};
use crate::expected::{Column, Field};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, PlaceId};
use crate::publication::{Figures, Publication, ShownReport};

/// The sums of one group in one area, or of the room.
#[derive(Default)]
struct Sum {
    numbers: Vec<u128>,
    sde: Score,
}

type Sums<'a> = HashMap<(PlaceId<'a>, Basis), BTreeMap<Option<&'a GroupId>, Sum>>;

/// The rows of an area: one for each group, and in a count one for the room. A whole election with contests has
/// none for the room.
fn row_layouts(rules: &SheetRules) -> impl Iterator<Item = (Option<&GroupId>, &[caucus::Column])> {
    let form = rules.form();
    let groups = rules.groups().iter();
    let has_sheet_wide_row =
        rules.award().is_none() && !rules.has_contests() && !form.room_columns().is_empty();
    groups
        .map(|group| (Some(&group.id), form.group_columns()))
        .chain(has_sheet_wide_row.then(|| (None, form.room_columns())))
}

/// Returns the first contradiction.
pub(crate) fn check(publication: &Publication, format: Format) -> Result<(), ExportFault> {
    let roster = publication.roster.units().map(|unit| &unit.id);
    if !publication.units.iter().map(|row| &row.unit).eq(roster) {
        let what = "the rows are not the units of the roster, ascending".to_owned();
        return Err(ExportFault::of_file(format, Difference::Inconsistent(what)));
    }
    for row in &publication.units {
        let is_silent = matches!(row.report, ShownReport::NotReported);
        if is_silent != (row.standing == Standing::NotReported) {
            let place = Level::Unit.with_id(row.unit.as_str());
            let what = "a unit is silent if and only if it has no current report";
            let what = Difference::Inconsistent(what.to_owned());
            return Err(Column::Field(Field::Standing).fault(format, place, what));
        }
    }
    let sums = sums(publication);
    let areas = areas(publication);
    for basis in Basis::ALL {
        for area in &areas {
            check_area_sum(publication, format, basis, (area, &areas), &sums)?;
        }
    }
    Ok(())
}

/// The released units added up, by area, basis and group.
fn sums(publication: &Publication) -> Sums<'_> {
    let mut sums = Sums::new();
    for (unit, row) in publication.unit_rows() {
        let Some(figures) = row.report.figures() else {
            continue;
        };
        let rules = publication.rules.of_unit(unit);
        for place in areas_of(publication, unit) {
            let is_direct_area = place == publication.county_or_pool_of(unit)
                || Some(place) == publication.section_district_of(unit);
            for basis in Basis::ALL {
                let is_counted = match basis {
                    Basis::Reported => true,
                    Basis::Recomputed => publication.rules.award().is_some(),
                    Basis::Verified => row.standing == Standing::Confirmed,
                };
                if is_counted {
                    add_figures(rules, &mut sums, (place, is_direct_area), basis, figures);
                }
            }
        }
    }
    sums
}

fn add_figures<'a>(
    rules: &'a SheetRules,
    sums: &mut Sums<'a>,
    (place, is_direct_area): (PlaceId<'a>, bool),
    basis: Basis,
    figures: &Figures,
) {
    let area_sums = sums.entry((place, basis)).or_default();
    for (group, columns) in row_layouts(rules) {
        let sum = area_sums.entry(group).or_default();
        sum.numbers.resize(columns.len(), 0);
        for (sum, column) in sum.numbers.iter_mut().zip(columns) {
            let number = figures.number(rules, basis, column.id, group);
            *sum += u128::from(number);
        }
        let sde = match basis {
            Basis::Reported | Basis::Verified => &figures.sde,
            Basis::Recomputed => &figures.recomputed_sde,
        };
        // An area that has the unit's whole county or pool takes the equivalents from there. Most cells are 0.
        let sde = group.and_then(|group| sde.get(group));
        if let Some(sde) = sde.filter(|sde| is_direct_area && **sde != Score::zero()) {
            sum.sde = sum.sde.plus(sde);
        }
    }
}

fn check_area_sum(
    publication: &Publication,
    format: Format,
    basis: Basis,
    (area, areas): (&Area<'_>, &[Area<'_>]),
    sums: &Sums<'_>,
) -> Result<(), ExportFault> {
    let place = area.place;
    let listed_rows = area_rows(publication, basis, place).unwrap_or_default();
    let rules = &publication.rules;
    let listed_groups = listed_rows.iter().map(|row| row.group.as_ref());
    let has_all_groups = listed_groups.eq(row_layouts(rules).map(|(group, _)| group));
    // With contests an area has only the groups of its own.
    let has_contest_groups =
        rules.has_contests() && listed_rows.is_sorted_by(|one, next| one.group < next.group);
    if !listed_rows.is_empty() && !has_all_groups && !has_contest_groups {
        let column = Column::Field(Field::Units);
        let what = format!("the {basis} rows are not those of the groups, ascending");
        return Err(column.fault(format, place, Difference::Inconsistent(what)));
    }
    for (group, columns) in row_layouts(rules) {
        let row = listed_rows.iter().find(|row| row.group.as_ref() == group);
        let sum = sums.get(&(place, basis)).and_then(|it| it.get(&group));
        let children = areas.iter().filter(|child| child.is_child_of(place));
        let children = children.filter_map(|child| area_rows(publication, basis, child.place));
        let group_rows = children.flatten().filter(|row| row.group.as_ref() == group);
        let sdes = group_rows.map(|row| &row.sde);
        let summed_sde: Score = sdes.chain(sum.map(|sum| &sum.sde)).cloned().sum();
        let name = group.map_or("", GroupId::as_str);
        for (position, column) in columns.iter().enumerate() {
            let listed_number = row.and_then(|row| row.numbers.get(position));
            let listed_number = listed_number.copied().unwrap_or(0);
            let summed_number = sum.and_then(|sum| sum.numbers.get(position));
            let summed_number = summed_number.copied().unwrap_or(0);
            if u128::from(listed_number) != summed_number {
                let column = Column::Cell(basis, column.id, name);
                let what = format!(
                    "`{listed_number}` is listed, but its units add up to `{summed_number}`"
                );
                return Err(column.fault(format, place, Difference::Inconsistent(what)));
            }
        }
        // Only the ledger decides which attendance gives the worth of a site on this basis.
        if (basis, place.level) == (Basis::Verified, Level::Pool) {
            continue;
        }
        let listed_sde = row.map_or_else(Score::zero, |row| row.sde.clone());
        if listed_sde != summed_sde {
            let column = Column::Cell(basis, ColumnId::SDE, name);
            let listed_sde = listed_sde.fraction_text();
            let summed_sde = summed_sde.fraction_text();
            let what = format!("`{listed_sde}` is listed, but its parts add up to `{summed_sde}`");
            return Err(column.fault(format, place, Difference::Inconsistent(what)));
        }
    }
    Ok(())
}

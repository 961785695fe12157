//! Finds the cells that differ, and orders them by their effect.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use caucus::{Cell, Difference, Line, Ranking, TotalsError, Unit, Worksheet};

use super::{ClaimedFigures, PublishedSheets, UnitImpact};

/// A campaign's figures beside the published ones.
#[derive(Debug, Default)]
pub struct Comparison<'a> {
    pub unit_count: usize,
    pub cell_count: usize,
    /// The units that differ: the largest effect first, then the largest difference.
    pub differing_units: Vec<DifferingUnit<'a>>,
    /// The campaign's units that have reported and are not published.
    pub withheld_units: Vec<&'a Unit>,
    /// The campaign's units that have no current report.
    pub unreported_units: Vec<&'a Unit>,
    /// The ranking of the published sheets, and the one if all of the campaign's differing figures counted.
    pub rankings: [Option<Ranking>; 2],
}

/// A unit in which the campaign has other figures.
#[derive(Debug)]
pub struct DifferingUnit<'a> {
    pub unit: &'a Unit,
    /// `head` is published, `other` is the campaign's. Cells that rank the candidates come first, then larger differences.
    pub cells: Vec<Difference>,
    /// What these cells would change together.
    pub effect: UnitImpact,
    /// Whether the sheet with these cells cannot be right.
    pub(super) is_in_doubt: bool,
}

impl<'a> Comparison<'a> {
    /// Compares every stated cell of every published unit. Fails only if sums are too large.
    pub fn of(
        claimed: &ClaimedFigures,
        published: &'a PublishedSheets,
    ) -> Result<Self, TotalsError> {
        let mut comparison = Self::default();
        let units = published.roster.units();
        let stated_units = units.filter_map(|unit| Some((unit, claimed.units.get(&unit.id)?)));
        for (unit, cells) in stated_units {
            match published.sheets.get(&unit.id) {
                Some(sheet) => {
                    comparison.unit_count += 1;
                    comparison.cell_count += cells.len();
                    let differing_unit = DifferingUnit::new(published, unit, sheet, cells)?;
                    comparison.differing_units.extend(differing_unit);
                }
                None if published.withheld.contains(&unit.id) => {
                    comparison.withheld_units.push(unit);
                }
                None => comparison.unreported_units.push(unit),
            }
        }
        let claimed_ranking = published.ranking(&comparison.differing_units)?;
        let rankings = [published.ranking(&[])?, claimed_ranking];
        let last_seat_pair = rankings.first().and_then(|it| last_seat_pair(it.as_ref()?));
        comparison.differing_units.sort_by_cached_key(|it| {
            let at_last_seat = last_seat_pair.map(|pair| it.effect.total_shift_of(pair));
            let largest_difference = it.cells.iter().map(difference_size).max();
            let margin_change = it.effect.margin_change.clone();
            Reverse((at_last_seat, margin_change, largest_difference))
        });
        comparison.rankings = rankings;
        Ok(comparison)
    }

    /// The national delegates that the campaign's figures would move, as a sentence.
    pub(crate) fn delegate_moves_text(&self) -> Option<String> {
        let [Some(before), Some(after)] = &self.rankings else {
            return None;
        };
        Some(after.delegate_moves(before)?.to_string())
    }
}

/// The two candidates on both sides of the last of several seats.
fn last_seat_pair(ranking: &Ranking) -> Option<&[Line]> {
    let seats = usize::from(ranking.method().seats());
    let pair = ranking.candidates().get(seats - 1..=seats);
    pair.filter(|_| seats > 1)
}

impl<'a> DifferingUnit<'a> {
    fn new(
        published: &PublishedSheets,
        unit: &'a Unit,
        sheet: &Worksheet,
        stated_cells: &BTreeMap<Cell, u64>,
    ) -> Result<Option<Self>, TotalsError> {
        let differences = stated_cells.iter().filter_map(|(cell, &claimed_figure)| {
            let published_figure = *sheet.get(cell)?;
            (published_figure != claimed_figure).then(|| Difference {
                cell: cell.clone(),
                head_figure: published_figure,
                other_figure: claimed_figure,
            })
        });
        let mut cells: Vec<Difference> = differences.collect();
        if cells.is_empty() {
            return Ok(None);
        }
        let result_columns = published.rules.form().result_sum();
        let is_ranking_cell = |cell: &Cell| result_columns.columns().any(|it| it == cell.column);
        cells.sort_by_key(|it| Reverse((is_ranking_cell(&it.cell), difference_size(it))));
        let claimed_cells = cells.iter().map(|it| (it.cell.clone(), it.other_figure));
        let effect = UnitImpact::new(published, unit, sheet, sheet.clone().with(claimed_cells))?;
        let sheets = [sheet, &effect.resulting_sheet];
        Ok(Some(Self {
            is_in_doubt: published.is_claim_in_doubt(unit, sheets, stated_cells),
            unit,
            cells,
            effect,
        }))
    }
}

const fn difference_size(difference: &Difference) -> u64 {
    difference.head_figure.abs_diff(difference.other_figure)
}

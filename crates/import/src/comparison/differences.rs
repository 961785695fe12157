//! Finds the cells that differ, and orders them by their effect.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use caucus::{Cell, Difference, Line, Ranking, TotalsError, Unit, Worksheet};

use super::counts::ClaimedFigures;
use super::effect::{UnitImpact, ranking};
use super::published::PublishedSheets;

/// A campaign's figures beside the published ones.
#[derive(Debug)]
pub struct Comparison<'a> {
    /// How many units were compared.
    pub unit_count: usize,
    /// How many cells were compared.
    pub cell_count: usize,
    /// The units that differ: the largest effect first, then the largest difference.
    pub differing: Vec<DifferingUnit<'a>>,
    /// The campaign's units that have reported and are not published.
    pub withheld: Vec<&'a Unit>,
    /// The campaign's units that have no current report.
    pub unreported: Vec<&'a Unit>,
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
}

impl<'a> Comparison<'a> {
    /// Compares every stated cell of every published unit. Fails only if sums are too large.
    pub fn of(
        claimed: &ClaimedFigures,
        published: &'a PublishedSheets,
    ) -> Result<Self, TotalsError> {
        let mut cell_counts = Vec::new();
        let mut differing = Vec::new();
        let mut withheld = Vec::new();
        let mut unreported = Vec::new();
        let units = published.roster.units();
        let stated_units = units.filter_map(|unit| Some((unit, claimed.units.get(&unit.id)?)));
        for (unit, cells) in stated_units {
            match published.sheets.get(&unit.id) {
                Some(sheet) => {
                    cell_counts.push(cells.len());
                    differing.extend(DifferingUnit::new(published, unit, sheet, cells)?);
                }
                None if published.withheld.contains(&unit.id) => withheld.push(unit),
                None => unreported.push(unit),
            }
        }
        let rankings = rankings(published, &differing)?;
        let last_seat_pair = rankings.first().and_then(|it| last_seat_pair(it.as_ref()?));
        differing.sort_by_cached_key(|it| {
            let at_last_seat = last_seat_pair.map(|pair| it.effect.total_shift_of(pair));
            let largest_difference = it.cells.iter().map(difference_size).max();
            Reverse((
                at_last_seat,
                it.effect.margin_change.clone(),
                largest_difference,
            ))
        });
        Ok(Self {
            unit_count: cell_counts.len(),
            cell_count: cell_counts.iter().sum(),
            rankings,
            differing,
            withheld,
            unreported,
        })
    }

    /// The national delegates that the campaign's figures would move, as a sentence.
    pub(crate) fn delegate_moves(&self) -> Option<String> {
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

/// The ranking of the published sheets, and the one with the campaign's figures.
fn rankings(
    published: &PublishedSheets,
    differing: &[DifferingUnit<'_>],
) -> Result<[Option<Ranking>; 2], TotalsError> {
    let claimed = differing
        .iter()
        .map(|it| (&it.unit.id, &it.effect.resulting_sheet));
    let claimed: BTreeMap<_, _> = claimed.collect();
    let mut sheets: Vec<_> = published.unit_sheets().collect();
    let published_ranking = ranking(published, &sheets)?;
    for (unit, sheet) in &mut sheets {
        *sheet = claimed.get(&unit.id).unwrap_or(sheet);
    }
    Ok([published_ranking, ranking(published, &sheets)?])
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
        let claimed = cells.iter().map(|it| (it.cell.clone(), it.other_figure));
        let effect = UnitImpact::new(published, unit, sheet, sheet.clone().with(claimed))?;
        Ok(Some(Self {
            unit,
            cells,
            effect,
        }))
    }
}

const fn difference_size(difference: &Difference) -> u64 {
    difference.head_figure.abs_diff(difference.other_figure)
}

//! Seven campaigns have copied all 1,765 sheets of a night, with a slip in one figure of twenty.

use std::collections::BTreeSet;

use caucus::{Cell, UnitId};
use import::comparison::{Comparison, PublishedSheets, cell_name};
use results::page::area_name;
use testkit::{Night, NightKind, NightSize, Random};

use super::{counts, snapshot, unit_result};

/// Cells with the published figure and the campaign's.
type Mistakes = BTreeSet<(UnitId, Cell, u64, u64)>;

#[test]
fn comparison_lists_exactly_the_planted_cells_in_iowa() {
    check(NightKind::Iowa2020, &[0, 1]);
}

#[test]
fn comparison_lists_exactly_the_planted_cells_in_nevada() {
    check(NightKind::Nevada2020, &[2, 3]);
}

#[test]
fn comparison_lists_exactly_the_planted_cells_in_a_vote() {
    check(NightKind::Count, &[4, 5, 6]);
}

fn check(night_kind: NightKind, seeds: &[u64]) {
    let night = Night::generate_of_kind(night_kind, 50, &NightSize::iowa_2020());
    let rows: Vec<_> = night
        .reports
        .iter()
        .map(|it| unit_result(&night.rules, &it.unit, &it.worksheet))
        .collect();
    let results = snapshot(rows);
    let published = PublishedSheets::of(&night.rules, &night.roster, Vec::new(), &results).unwrap();
    for &seed in seeds {
        let (file, planted_mistakes) = copy_with_slips(&night, seed);
        let comparison = Comparison::of(&counts(&published, &file), &published).unwrap();
        let listed_mistakes = comparison.differing_units.iter().flat_map(|unit| {
            unit.cells.iter().map(|it| {
                (
                    unit.unit.id.clone(),
                    it.cell.clone(),
                    it.head_figure,
                    it.other_figure,
                )
            })
        });
        let listed_mistakes: Mistakes = listed_mistakes.collect();
        assert_eq!(
            listed_mistakes
                .symmetric_difference(&planted_mistakes)
                .next(),
            None,
            "file {seed}"
        );
        assert_eq!(comparison.unit_count, 1765);
        assert!(planted_mistakes.len() * 25 > comparison.cell_count);
    }
}

/// Each file has its own order of columns. Every second one has names instead of ids.
fn copy_with_slips(night: &Night, seed: u64) -> (String, Mistakes) {
    let mut random = Random::new(seed);
    let mut mistakes = Mistakes::new();
    let has_ids = seed.is_multiple_of(2);
    let mut cells: Vec<Cell> = night.rules.cells().collect();
    random.shuffle(&mut cells);
    let mut table = csv::WriterBuilder::new()
        .delimiter(if has_ids { b',' } else { b';' })
        .from_writer(Vec::new());
    let names = cells.iter().map(|cell| {
        if has_ids {
            cell.to_string()
        } else {
            cell_name(&night.rules, cell)
        }
    });
    table
        .write_record(
            ["County", "Precinct"]
                .map(str::to_owned)
                .into_iter()
                .chain(names),
        )
        .unwrap();
    for report in &night.reports {
        let unit = night.unit(report);
        table
            .write_field(area_name(&night.roster, &night.rules, unit))
            .unwrap();
        table
            .write_field(if has_ids {
                unit.id.as_str()
            } else {
                &unit.name
            })
            .unwrap();
        let figures = cells.iter().map(|cell| {
            let right = *report.worksheet.get(cell).unwrap();
            if !random.chance_per_mille(50) {
                return right.to_string();
            }
            let wrong = right ^ random.between(1, 15);
            mistakes.insert((unit.id.clone(), cell.clone(), right, wrong));
            wrong.to_string()
        });
        table.write_record(figures).unwrap();
    }
    (
        String::from_utf8(table.into_inner().unwrap()).unwrap(),
        mistakes,
    )
}

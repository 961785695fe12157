//! Contradictions like those of chairs and operators in 2020, put into a sheet on purpose.

use std::ops::RangeBounds;

use caucus::{
    Cell, ColumnId, ElectionRules, Finding, Severity, SheetRules, Unit, Worksheet, findings,
};

use crate::random::Random;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Slip {
    PeopleJoined,
    /// A locked group has fewer people than it had.
    GroupShrank,
    /// A delegate goes to a group that is not viable.
    NonviableAwarded,
    OneTooMany,
    OneTooFew,
    /// A delegate goes from one viable group to another.
    WrongSplit,
    /// A group's final count is in another group's row.
    WrongRow,
    FirstColumnMissing,
    DelegatesMissing,
    /// In a count: a number of the room has two digits too many.
    WrongTotal,
}

/// How often each occurred among 1,765 units, roughly.
const FREQUENCIES: [(Slip, u64); 9] = [
    (Slip::PeopleJoined, 83),
    (Slip::GroupShrank, 30),
    (Slip::NonviableAwarded, 31),
    (Slip::OneTooMany, 23),
    (Slip::OneTooFew, 22),
    (Slip::WrongSplit, 43),
    (Slip::WrongRow, 4),
    (Slip::FirstColumnMissing, 1),
    (Slip::DelegatesMissing, 1),
];

/// Tries mistakes until one contradicts the rules on this sheet, and returns it. The sheet of an empty room
/// cannot have such a mistake and stays unchanged.
pub fn plant_slip(
    random: &mut Random,
    rules: &ElectionRules,
    unit: &Unit,
    worksheet: &mut Worksheet,
) -> Option<Slip> {
    if rules.form().column(ColumnId::ATTENDEES).is_none() {
        return plant_slip_without_alignments(random, rules, worksheet);
    }
    let weights = FREQUENCIES.map(|(_, weight)| weight);
    for _ in 0..40 {
        let index = random.weighted_index(&weights)?;
        let (slip, _) = FREQUENCIES.get(index)?;
        let mut cells = worksheet.cells().to_vec();
        apply(*slip, &mut cells, random);
        let wrong_sheet = worksheet.clone().with(cells);
        if first_error(unit, rules, &wrong_sheet).is_some() {
            *worksheet = wrong_sheet;
            return Some(*slip);
        }
    }
    None
}

/// The first finding that puts a sheet under review.
pub fn first_error(unit: &Unit, rules: &ElectionRules, worksheet: &Worksheet) -> Option<Finding> {
    findings(unit, rules, worksheet)
        .into_iter()
        .find(|finding| finding.severity() == Severity::Error)
}

/// Outside Iowa: one delegate too many, or in a count a number with two digits too many.
fn plant_slip_without_alignments(
    random: &mut Random,
    rules: &SheetRules,
    worksheet: &mut Worksheet,
) -> Option<Slip> {
    let (slip, cell, number) = if rules.award().is_some() {
        let delegates = rules.form().result_sum().columns().next()?;
        let awards = worksheet.column(delegates).iter();
        let awards: Vec<_> = awards.filter(|(_, number)| *number > 0).cloned().collect();
        let (cell, number) = random.pick(&awards)?.clone();
        (Slip::OneTooMany, cell, number + 1)
    } else {
        let total_column = rules.form().room_columns().first()?.id;
        let number = worksheet.number(total_column, None) * 100 + random.below(100) + 1;
        (Slip::WrongTotal, Cell::total(total_column), number)
    };
    *worksheet = worksheet.clone().with([(cell, number)]);
    Some(slip)
}

/// Makes a mistake in the cells of a sheet with Iowa's form.
fn apply(slip: Slip, cells: &mut [(Cell, u64)], random: &mut Random) {
    const FINAL: ColumnId = ColumnId::FINAL;
    const DELEGATES: ColumnId = ColumnId::DELEGATES;
    match slip {
        Slip::PeopleJoined => {
            let cell = pick_cell(cells, FINAL, random, 1..);
            edit_cell(cell, |count| count + random.between(1, 9));
        }
        Slip::GroupShrank => {
            let cell = pick_cell(cells, FINAL, random, 2..);
            edit_cell(cell, |count| count - random.between(1, count.min(6)));
        }
        Slip::NonviableAwarded => {
            edit_cell(pick_cell(cells, DELEGATES, random, 1..), |it| it - 1);
            edit_cell(pick_cell(cells, DELEGATES, random, 0..=0), |it| it + 1);
        }
        Slip::OneTooMany => edit_cell(pick_cell(cells, DELEGATES, random, 1..), |it| it + 1),
        Slip::OneTooFew => edit_cell(pick_cell(cells, DELEGATES, random, 1..), |it| it - 1),
        Slip::WrongSplit => {
            edit_cell(pick_cell(cells, DELEGATES, random, 2..), |it| it - 1);
            edit_cell(pick_cell(cells, DELEGATES, random, 1..), |it| it + 1);
        }
        Slip::WrongRow => {
            let moved_people = pick_cell(cells, FINAL, random, 1..).map_or(0, std::mem::take);
            edit_cell(pick_cell(cells, FINAL, random, 0..=0), |it| {
                it + moved_people
            });
        }
        Slip::FirstColumnMissing => numbers_in(cells, ColumnId::FIRST).for_each(|it| *it = 0),
        Slip::DelegatesMissing => numbers_in(cells, DELEGATES).for_each(|it| *it = 0),
        Slip::WrongTotal => {}
    }
}

fn numbers_in(cells: &mut [(Cell, u64)], column: ColumnId) -> impl Iterator<Item = &mut u64> {
    let cells = cells.iter_mut();
    cells.filter_map(move |(cell, number)| (cell.column == column).then_some(number))
}

/// A random cell of a column, among those whose number is in `range`.
fn pick_cell<'a>(
    cells: &'a mut [(Cell, u64)],
    column: ColumnId,
    random: &mut Random,
    range: impl RangeBounds<u64>,
) -> Option<&'a mut u64> {
    let mut numbers: Vec<&mut u64> = numbers_in(cells, column).collect();
    numbers.retain(|number| range.contains(&**number));
    let index = random.index(numbers.len());
    numbers.into_iter().nth(index)
}

fn edit_cell(cell: Option<&mut u64>, change: impl FnOnce(u64) -> u64) {
    if let Some(cell) = cell {
        *cell = change(*cell);
    }
}

//! Turns a sheet on which every voter has marked one name into that of a contest with several marks, or of a split one.

use caucus::{Cell, ContestRules, Unit, Worksheet};

use super::true_sheets::Generator;

impl Generator<'_> {
    /// The sheet of one contest, with its further marks and only those voters who have the contest.
    pub(super) fn apply_marks_and_split(
        &mut self,
        unit: &Unit,
        part: &ContestRules,
        mut sheet: Worksheet,
    ) -> Worksheet {
        if part.is_split_in(unit) {
            let parts = self.rules.of_unit(unit).contests_in_order();
            let split_count = parts.filter(|it| it.is_split_in(unit)).count();
            let divisor = u64::try_from(split_count).unwrap_or(u64::MAX).max(2);
            let percent = self.random.between(70, 100);
            let mut scaled_cells = sheet.cells().to_vec();
            scaled_cells.retain(|(cell, _)| part.cell_in_report(cell).group.is_some());
            for (_, number) in &mut scaled_cells {
                *number = *number * percent / 100 / divisor;
            }
            sheet = sheet.with(scaled_cells);
        }
        let column = part.form().result_sum().columns().next();
        let Some(column) = column.filter(|_| part.method().marks_per_ballot() > 1) else {
            return sheet;
        };
        let extra = self.extra_marks(part, &sheet);
        let cells = part.groups().iter().zip(extra).map(|(group, marks)| {
            let number = sheet.number(column, Some(&group.id)) + marks;
            (Cell::of(column, &group.id), number)
        });
        let cells: Vec<_> = cells.collect();
        sheet.with(cells)
    }

    /// For each group, the marks that it gets from voters whose first mark is another group's.
    fn extra_marks(&mut self, part: &ContestRules, sheet: &Worksheet) -> Vec<u64> {
        let strengths = self.strengths_in(part);
        let group_strengths = part.groups().iter().map(|it| {
            let strength = strengths.get(&it.id).filter(|_| !it.id.is_abstention());
            strength.copied().unwrap_or(0)
        });
        let strengths: Vec<u64> = group_strengths.collect();
        let mut extra = vec![0; strengths.len()];
        let groups = part.groups().iter().enumerate();
        for (first_mark, group) in groups.filter(|(_, it)| !it.id.is_abstention()) {
            for _ in 0..sheet.sum_of_group(part.form().result_sum(), &group.id) {
                let mut weights = strengths.clone();
                let mut last_mark = first_mark;
                let max_marks = part.method().marks_per_ballot();
                for _ in 1..self.random.between(1, max_marks.into()) {
                    weights.get_mut(last_mark).map(std::mem::take);
                    let Some(next) = self.random.weighted_index(&weights) else {
                        break;
                    };
                    if let Some(marks) = extra.get_mut(next) {
                        *marks += 1;
                    }
                    last_mark = next;
                }
            }
        }
        extra
    }
}

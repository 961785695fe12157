//! The true sheets of a drill: generated, or completed from a spreadsheet.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Cell, ContestId, ContestRules, ElectionRules, People, SheetFingerprints, SheetRules, Unit,
    Worksheet,
};

use super::award_sheet::to_worksheet;
use super::checks::satisfy_checks;
use super::race::{SeatRace, is_candidate};
use super::room_simulation::{CandidateStrengths, cast_votes, simulate_caucus};
use super::slips::first_error;
use crate::random::Random;

/// How many sheets are drawn for a unit before the generator gives up.
const ATTEMPTS: usize = 40;

/// Each person is simulated, so a room's size needs a limit.
const MAX_TURNOUT: u64 = 2_000;

#[derive(Debug, thiserror::Error)]
#[error("none of {ATTEMPTS} sheets for `{unit}` passed the checks; the last failed with {finding}")]
pub struct Unsatisfiable {
    unit: String,
    finding: String,
}

/// A sheet without errors for each unit. In a count, the last seat and the threshold of each contest are close.
pub fn generate(
    seed: u64,
    rules: &ElectionRules,
    units: Vec<Unit>,
) -> Result<Vec<(Unit, Worksheet)>, Unsatisfiable> {
    let mut random = Random::fork(seed, "sheets");
    let part_strengths = |part| (contest_of(part), draw_strengths(&mut random, part));
    let strengths = rules.contests_in_order().map(part_strengths).collect();
    let mut generator = Generator {
        random,
        rules,
        strengths,
        used_digests: BTreeSet::new(),
    };
    let sheets = units
        .into_iter()
        .map(|unit| generator.sheet(&unit).map(|sheet| (unit, sheet)));
    let mut sheets = sheets.collect::<Result<Vec<_>, _>>()?;
    if rules.award().is_none() {
        for race in SeatRace::all(rules, &sheets) {
            race.narrow_margin(&mut sheets);
            race.approach_threshold(&mut sheets);
        }
    }
    Ok(sheets)
}

/// A whole sheet with the given cells. A missing number of the room follows from the rules; any other missing cell is 0.
/// With contests the rules must be those of the sheet's unit.
pub fn complete_sheet(rules: &ElectionRules, known_cells: &BTreeMap<Cell, u64>) -> Worksheet {
    if !rules.has_contests() {
        return complete_part(rules, known_cells);
    }
    let complete_contest = |part: &ContestRules, known_cells: &BTreeMap<Cell, u64>| {
        let cells = known_cells.iter();
        let part_cells =
            cells.filter_map(|(cell, number)| Some((part.cell_in_contest(cell)?, *number)));
        complete_part(part, &part_cells.collect())
    };
    // The room must be large enough for every contest.
    let mut with_shared = known_cells.clone();
    for part in rules.contests_in_order() {
        for (cell, number) in shared_cells(part, &complete_contest(part, known_cells)) {
            let largest = with_shared.entry(cell).or_default();
            *largest = number.max(*largest);
        }
    }
    let parts = rules.contests_in_order();
    let cells = parts.flat_map(|part| whole_cells(part, &complete_contest(part, &with_shared)));
    Worksheet::new(cells, Vec::new())
}

fn complete_part(rules: &SheetRules, known_cells: &BTreeMap<Cell, u64>) -> Worksheet {
    let zeros = rules.cells().map(|cell| (cell, 0));
    let mut sheet = Worksheet::new(zeros.chain(known_cells.clone()), Vec::new());
    let is_free = |cell: &Cell| cell.group.is_none() && !known_cells.contains_key(cell);
    let free_cells: Vec<Cell> = rules.cells().filter(is_free).collect();
    if let Some(award) = rules.award() {
        let inputs = award.inputs();
        let first = sheet.total(&inputs.first);
        let attendees = sheet.total(&inputs.attendees);
        let missing = first.saturating_sub(attendees);
        let cells = inputs.attendees.columns().map(Cell::total);
        let cell = cells.filter(|cell| free_cells.contains(cell)).last();
        sheet = sheet.with(cell.map(|cell| (cell, missing)));
    }
    satisfy_checks(&mut Random::new(0), rules, sheet, &free_cells)
}

/// Candidates get a random rank, and each is weaker than the one before. All other lines get few votes.
fn draw_strengths(random: &mut Random, rules: &ContestRules) -> CandidateStrengths {
    let mut groups: Vec<_> = rules.groups().iter().map(|it| it.id.clone()).collect();
    random.shuffle(&mut groups);
    let mut strength = 1_000;
    let weighted_groups = groups.into_iter().map(|group| {
        if !is_candidate(rules, &group) {
            return (group, 25);
        }
        strength = strength * random.between(55, 95) / 100 + 1;
        (group, strength)
    });
    weighted_groups.collect()
}

fn contest_of(part: &ContestRules) -> Option<ContestId> {
    part.contest_heading().map(|contest| contest.id)
}

pub(super) struct Generator<'r> {
    pub(super) random: Random,
    pub(super) rules: &'r ElectionRules,
    strengths: BTreeMap<Option<ContestId>, CandidateStrengths>,
    used_digests: BTreeSet<String>,
}

impl Generator<'_> {
    /// Avoids another unit's counts, which would start a review, and games of chance, which photographs do not show.
    fn sheet(&mut self, unit: &Unit) -> Result<Worksheet, Unsatisfiable> {
        let mut fallback = None;
        let mut finding = String::new();
        for _ in 0..ATTEMPTS {
            let mut sheet = self.draw(unit);
            let ties = std::mem::take(&mut sheet.ties);
            if let Some(error) = first_error(unit, self.rules, &sheet) {
                finding = format!("{}: {}", error.code, error.detail);
            } else if ties.is_empty()
                && SheetFingerprints::of(self.rules.of_unit(unit), &sheet)
                    .whole
                    .is_none_or(|digest| self.used_digests.insert(digest))
            {
                return Ok(sheet);
            } else {
                fallback = Some(sheet);
            }
        }
        fallback.ok_or_else(|| Unsatisfiable {
            unit: unit.id.to_string(),
            finding,
        })
    }

    fn draw(&mut self, unit: &Unit) -> Worksheet {
        let people = self.turnout(unit);
        let rules = self.rules.of_unit(unit);
        let first = rules.first_contest();
        let first_sheet = self.draw_part(unit, first, people, &[]);
        let common_cells = shared_cells(first, &first_sheet);
        let mut cells = whole_cells(
            first,
            &self.apply_marks_and_split(unit, first, first_sheet.clone()),
        );
        for part in rules.contests_in_order().skip(1) {
            // Some people skip a contest, if the form allows that.
            let fewer_people = People::of_sum(people.get() - self.random.below(people.get() / 15));
            let drawn_sheet = [fewer_people, people].into_iter().find_map(|people| {
                let sheet = self.draw_part(unit, part, people, &common_cells);
                caucus::contest_findings(unit, part, &sheet)
                    .is_empty()
                    .then_some(sheet)
            });
            let sheet = drawn_sheet.unwrap_or_else(|| derive_sheet(part, &first_sheet));
            cells.extend(whole_cells(
                part,
                &self.apply_marks_and_split(unit, part, sheet),
            ));
        }
        Worksheet::new(cells, first_sheet.ties)
    }

    pub(super) fn strengths_in(&self, part: &ContestRules) -> CandidateStrengths {
        let strengths = self.strengths.get(&contest_of(part));
        strengths.cloned().unwrap_or_default()
    }

    /// The sheet of one contest. `common_cells` has the numbers that an earlier contest has fixed.
    fn draw_part(
        &mut self,
        unit: &Unit,
        rules: &ContestRules,
        people: People,
        common_cells: &[(Cell, u64)],
    ) -> Worksheet {
        let strengths = &self.strengths_in(rules);
        let votes = if rules.award().is_some() {
            let alignments = simulate_caucus(&mut self.random, rules, strengths, unit, people);
            let percent_early = self.random.below(70);
            to_worksheet(rules, &alignments, |number| number * percent_early / 100)
        } else {
            self.draw_votes(rules, strengths, people)
                .with(common_cells.iter().cloned())
        };
        let free_cells: Vec<Cell> = rules.cells().filter(|it| votes.get(it).is_none()).collect();
        let fillers = free_cells
            .iter()
            .map(|cell| (cell.clone(), self.random.below(people.get() / 30)));
        let sheet = votes.with(fillers);
        satisfy_checks(&mut self.random, rules, sheet, &free_cells)
    }

    fn turnout(&mut self, unit: &Unit) -> People {
        let people = match (unit.delegates_or_voters(), self.rules.award()) {
            (Some(delegates), Some(_)) => {
                let max = delegates.saturating_mul(20).clamp(40, MAX_TURNOUT);
                self.random.between(max / 4, max)
            }
            (Some(voters), None) => {
                let max = voters.div_ceil(3).min(MAX_TURNOUT);
                self.random.between(max.div_ceil(4), max)
            }
            (None, _) => self.random.between(15, 150),
        };
        People::of_sum(people)
    }

    /// Each group's votes, spread over the columns of the result.
    fn draw_votes(
        &mut self,
        rules: &SheetRules,
        strengths: &CandidateStrengths,
        people: People,
    ) -> Worksheet {
        let mut cells = Vec::new();
        for (group, mut rest) in cast_votes(&mut self.random, rules, strengths, people) {
            let mut columns = rules.form().result_sum().columns().peekable();
            while let Some(column) = columns.next() {
                let share = columns.peek().map_or(rest, |_| self.random.below(rest));
                rest -= share;
                cells.push((Cell::of(column, &group), share));
            }
        }
        Worksheet::new(cells, Vec::new())
    }
}

fn whole_cells(part: &ContestRules, sheet: &Worksheet) -> Vec<(Cell, u64)> {
    let cells = sheet.cells().iter();
    cells
        .map(|(cell, number)| (part.cell_in_report(cell), *number))
        .collect()
}

/// The numbers of the room, which all contests share.
fn shared_cells(part: &ContestRules, sheet: &Worksheet) -> Vec<(Cell, u64)> {
    let mut cells = whole_cells(part, sheet);
    cells.retain(|(cell, _)| cell.group.is_none());
    cells
}

/// A sheet of `part` with the room and the column totals of `model`, the sheet of another contest. Each candidate's row is a
/// sum of the model's rows, so it passes the same checks.
fn derive_sheet(part: &ContestRules, model: &Worksheet) -> Worksheet {
    let initial_cells = part.cells().map(|cell| {
        let number = model.get(&cell).filter(|_| cell.group.is_none());
        (cell, number.copied().unwrap_or_default())
    });
    let mut cells: BTreeMap<Cell, u64> = initial_cells.collect();
    let mut candidates: Vec<_> = part.groups().iter().collect();
    if candidates.iter().any(|it| is_candidate(part, &it.id)) {
        candidates.retain(|it| is_candidate(part, &it.id));
    }
    for column in part.form().group_columns() {
        let groups = candidates.iter().cycle();
        for ((_, number), group) in model.column(column.id).iter().zip(groups) {
            *cells.entry(Cell::of(column.id, &group.id)).or_default() += number;
        }
    }
    Worksheet::new(cells, Vec::new())
}

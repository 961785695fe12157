//! The checks of a single sheet.
//!
//! Checks that need several sheets (the same figures for two units) are in `cross.rs`. Those of published results (a
//! worth that is no multiple of the county's ratio) are in `published.rs`.

mod checks;
mod districts;
mod given;

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::Peekable;

use crate::alignment::Alignments;
use crate::column::{Cell, ColumnId};
use crate::count::{Delegates, People};
use crate::delegates::{Award, delegates_to_elect, unsettled};
use crate::finding::{Finding, FindingCode};
use crate::id::GroupId;
use crate::roster::Unit;
use crate::rules::{AwardRules, Rules};
use crate::viability::{Threshold, threshold};
use crate::worksheet::Worksheet;

/// All findings about one sheet, in the order of [`FindingCode::ALL`] by topic.
///
/// A sheet of a unit where nobody came and every cell is zero has no findings: it is an explicit zero.
/// With contests each one is checked by itself, in the order of the paper, and then the split ones together.
pub fn findings(unit: &Unit, rules: &Rules, worksheet: &Worksheet) -> Vec<Finding> {
    if rules.has_contests() {
        let sheet = rules.of_unit(unit);
        let each = sheet
            .parts()
            .flat_map(|part| of_part(unit, part, worksheet));
        return each
            .chain(districts::together(unit, sheet, worksheet))
            .collect();
    }
    let mut found = match rules.award() {
        Some(_) => of_award(unit, rules, &Alignments::of(rules, worksheet)),
        None => checks::of_count(unit, rules, worksheet),
    };
    checks::broken(unit, rules, worksheet, &mut found);
    found
}

/// The findings about one contest, with the cells of the whole sheet. Their figures begin with the contest's name.
fn of_part(unit: &Unit, part: &Rules, whole: &Worksheet) -> Vec<Finding> {
    let (Some(contest), Some(worksheet)) = (part.contest(), whole.part(part)) else {
        return Vec::new();
    };
    let found = findings(unit, part, &worksheet).into_iter();
    let found = found.map(|finding| {
        let cells = finding.cells.iter().map(|cell| part.whole_cell(cell));
        let figures = alloc::format!("{}: {}", contest.name, finding.figures);
        Finding::new(finding.code, cells.collect(), figures)
    });
    found.collect()
}

/// The findings about the arithmetic of an award.
fn of_award(unit: &Unit, rules: &Rules, read: &Alignments) -> Vec<Finding> {
    let planned = delegates_to_elect(rules, unit, read.attendees);
    let award = unsettled(rules, unit, read);
    let threshold = threshold(rules, planned, read.attendees);
    let each_gets_one = rules.award().is_some_and(AwardRules::gives_each_one);
    let rows = rows(rules, read);
    let elect = match threshold {
        Threshold::AtLeast { people, .. } if each_gets_one => {
            planned.max(Delegates::of_sum(viable(&rows, people, |row| row.last)))
        }
        Threshold::AtLeast { .. } | Threshold::WholeRoom => planned,
    };
    let sheet = SheetFacts {
        unit,
        read,
        rows,
        elect,
        each_gets_one,
        threshold,
        first: read.first.total(),
        last: read.last.total(),
        given: read.reported.total(),
        award,
    };
    let mut found = Vec::new();
    sheet.missing(&mut found);
    sheet.totals(&mut found);
    if let Threshold::AtLeast { people, .. } = sheet.threshold {
        sheet.swapped(people, &mut found);
        sheet.alignment(people, &mut found);
        if sheet.given > Delegates::ZERO {
            sheet.sums(&mut found);
            sheet.split(people, &mut found);
        }
    } else {
        sheet.single(&mut found);
    }
    sheet.chance(&mut found);
    found
}

/// A sheet with the values that most checks need. Texts are made only for findings, because this runs for every sheet
/// that is recorded and nearly all of them have none.
struct SheetFacts<'a> {
    unit: &'a Unit,
    read: &'a Alignments,
    rows: Vec<Row<'a>>,
    /// The planned number, or more if each viable group gets one.
    elect: Delegates,
    each_gets_one: bool,
    threshold: Threshold,
    first: People,
    last: People,
    given: Delegates,
    /// The rules' award before any game of chance.
    award: Award,
}

/// One group's row.
#[derive(Clone, Copy)]
struct Row<'a> {
    group: &'a GroupId,
    first: People,
    last: People,
    given: Delegates,
}

fn viable(rows: &[Row<'_>], people: People, size: impl Fn(&Row<'_>) -> People) -> u64 {
    let count = rows.iter().filter(|row| size(row) >= people).count();
    u64::try_from(count).unwrap_or(u64::MAX)
}

/// The rows of all groups. Rules and columns ascend by group, so one pass over all four is enough.
fn rows<'a>(rules: &'a Rules, read: &Alignments) -> Vec<Row<'a>> {
    let mut first = read.first.iter().peekable();
    let mut last = read.last.iter().peekable();
    let mut given = read.reported.iter().peekable();
    let row = |id| Row {
        group: id,
        first: next(&mut first, id),
        last: next(&mut last, id),
        given: next(&mut given, id),
    };
    rules
        .groups()
        .iter()
        .map(|group| &group.id)
        .map(row)
        .collect()
}

/// Advances a column to this group and returns its count. 0 if the column does not list the group.
fn next<'a, T: Default>(
    column: &mut Peekable<impl Iterator<Item = (&'a GroupId, T)>>,
    id: &GroupId,
) -> T {
    while column.next_if(|(group, _)| *group < id).is_some() {}
    let here = column.next_if(|(group, _)| *group == id);
    here.map_or_else(T::default, |(_, count)| count)
}

fn cells(columns: &[ColumnId], group: &GroupId) -> Vec<Cell> {
    columns
        .iter()
        .map(|column| Cell::of(*column, group))
        .collect()
}

fn whole(code: FindingCode, column: ColumnId, figures: String) -> Finding {
    Finding::new(code, alloc::vec![Cell::total(column)], figures)
}

impl SheetFacts<'_> {
    /// Groups viable at the first or at the final alignment.
    fn viable(&self, people: People, size: impl Fn(&Row<'_>) -> People) -> u64 {
        viable(&self.rows, people, size)
    }

    fn missing(&self, found: &mut Vec<Finding>) {
        let (first, last) = (self.first > People::ZERO, self.last > People::ZERO);
        let given = self.given > Delegates::ZERO;
        let mut note = |code, column| {
            let figures = alloc::format!(
                "attendees {}, first {}, final {}, delegates {}",
                self.read.attendees,
                self.first,
                self.last,
                self.given
            );
            found.push(whole(code, column, figures));
        };
        match (first, last, given) {
            (false, false, false) if self.read.attendees > People::ZERO => {
                note(FindingCode::EmptyRow, ColumnId::ATTENDEES);
            }
            (false, true, _) => note(FindingCode::FirstMissing, ColumnId::FIRST),
            (true, false, _) => note(FindingCode::FinalMissing, ColumnId::FINAL),
            (false, false, _) | (true, true, _) => {}
        }
        if last && !given {
            note(FindingCode::SdeMissing, ColumnId::DELEGATES);
        }
    }

    fn totals(&self, found: &mut Vec<Finding>) {
        let attendees = self.read.attendees;
        let (first, last) = (self.first, self.last);
        let mut against = |code, column, total: People| {
            let figures = alloc::format!("{column} {total}, attendees {attendees}");
            found.push(whole(code, column, figures));
        };
        if first > attendees {
            against(FindingCode::FirstAboveAttendance, ColumnId::FIRST, first);
        }
        if last > attendees {
            against(FindingCode::FinalAboveAttendance, ColumnId::FINAL, last);
        }
        if first < attendees && first > People::ZERO {
            against(FindingCode::FirstBelowAttendance, ColumnId::FIRST, first);
        }
        // A missing column is reported above, and the comparisons below need both columns.
        if first == People::ZERO || last == People::ZERO {
            return;
        }
        let note = |code| {
            let figures = alloc::format!("first {first}, final {last}");
            whole(code, ColumnId::FINAL, figures)
        };
        if last > first {
            found.push(note(FindingCode::FinalAboveFirst));
        }
        // Different totals are reported only if the sheet is complete.
        if last != first && self.given > Delegates::ZERO {
            found.push(Finding::totals_differ(first, last));
        }
        // Both are sums of one sheet, so ten times either stays within 128 bits.
        if u128::from(last.get()).saturating_mul(10) < u128::from(first.get()).saturating_mul(9) {
            found.push(note(FindingCode::DropOverTenth));
        }
    }

    /// One group's people are in another group's row: a viable group vanishes, and a group that had nobody has at least
    /// as many people.
    fn swapped(&self, people: People, found: &mut Vec<Finding>) {
        let gone = |row: &&Row<'_>| row.first >= people && row.last == People::ZERO;
        for from in self.rows.iter().filter(gone) {
            let appeared = |row: &&Row<'_>| row.first == People::ZERO && row.last >= from.first;
            let Some(into) = self.rows.iter().find(appeared) else {
                continue;
            };
            let mut places = cells(&[ColumnId::FIRST, ColumnId::FINAL], from.group);
            places.extend(cells(&[ColumnId::FIRST, ColumnId::FINAL], into.group));
            let figures = alloc::format!(
                "{} {} to 0, {} 0 to {}",
                from.group,
                from.first,
                into.group,
                into.last
            );
            found.push(Finding::new(FindingCode::ColumnSwap, places, figures));
        }
    }

    fn alignment(&self, people: People, found: &mut Vec<Finding>) {
        if self.last == People::ZERO {
            return;
        }
        // With more viable groups than delegates the smallest must realign, and may shrink (R4).
        let locked = self.each_gets_one || self.viable(people, |row| row.first) <= self.elect.get();
        for row in &self.rows {
            let Row {
                group, first, last, ..
            } = row;
            let mut note = |code| {
                let places = cells(&[ColumnId::FIRST, ColumnId::FINAL], group);
                let figures = alloc::format!("first {first}, final {last}, needed {people}");
                found.push(Finding::new(code, places, figures));
            };
            if locked && *first >= people && last < first {
                note(FindingCode::ViableLostVotes);
                if *last == People::ZERO {
                    note(FindingCode::ViableToZero);
                }
            }
            // If the whole first column is missing, no group grew from zero.
            if self.first > People::ZERO && *first == People::ZERO && *last >= people {
                note(FindingCode::ZeroToViable);
            }
            if *last > People::ZERO && *last < people {
                note(FindingCode::NonviableRemainder);
            }
        }
        let viable = self.viable(people, |row| row.last);
        let code = if viable > self.elect.get() {
            FindingCode::MoreGroupsThanDelegates
        } else if viable == 0 {
            FindingCode::NoViableGroup
        } else {
            return;
        };
        let figures = alloc::format!("{viable} viable, {} delegates, needed {people}", self.elect);
        found.push(whole(code, ColumnId::FINAL, figures));
    }
}

//! The checks of a single sheet.
//!
//! Checks that need several sheets (the same figures for two units) are in `cross_checks.rs`. Those of published
//! results (a worth that is no multiple of the county's ratio) are in `published_checks.rs`.

mod count_checks;
mod delegate_checks;
mod split_contests;

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::Peekable;

use crate::alignment::Alignments;
use crate::column::{Cell, ColumnId};
use crate::delegates::{Award, award_before_ties, delegates_to_elect};
use crate::finding::{Finding, FindingCode};
use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::roster::Unit;
use crate::rules::{ContestRules, ElectionRules, SheetRules};
use crate::viability::{Threshold, threshold};
use crate::worksheet::Worksheet;

/// All findings about one sheet, in the order of [`FindingCode::ALL`] by topic.
///
/// A sheet of a unit where no voter came and every cell is zero has no findings: it is an explicit zero.
/// With contests each one is checked by itself, in the order of the paper, and then the split ones together.
pub fn findings(unit: &Unit, rules: &ElectionRules, worksheet: &Worksheet) -> Vec<Finding> {
    if let Some(contest) = rules.only_contest() {
        return contest_findings(unit, contest, worksheet);
    }
    let unit_rules = rules.of_unit(unit);
    let parts = unit_rules.contests_in_order();
    let findings = parts.flat_map(|part| part_findings(unit, part, worksheet));
    let across_parts = split_contests::split_findings(unit, unit_rules, worksheet);
    findings.chain(across_parts).collect()
}

/// As [`findings`], for the sheet of one contest.
pub fn contest_findings(unit: &Unit, rules: &ContestRules, worksheet: &Worksheet) -> Vec<Finding> {
    let mut findings = match rules.award() {
        Some(_) => award_findings(unit, rules, &Alignments::of(rules, worksheet)),
        None => count_checks::plain_vote_findings(unit, rules, worksheet),
    };
    count_checks::check_form(unit, rules, worksheet, &mut findings);
    findings
}

/// The findings about one contest, with the cells of the whole sheet. Their figures begin with the contest's name.
fn part_findings(unit: &Unit, part: &ContestRules, sheet: &Worksheet) -> Vec<Finding> {
    let (Some(contest), Some(worksheet)) = (part.contest_heading(), sheet.of_contest(part)) else {
        return Vec::new();
    };
    let findings = contest_findings(unit, part, &worksheet).into_iter();
    let findings = findings.map(|finding| {
        let cells = finding.cells.iter().map(|cell| part.cell_in_report(cell));
        let detail = alloc::format!("{}: {}", contest.name, finding.detail);
        Finding::new(finding.code, cells.collect(), detail)
    });
    findings.collect()
}

fn award_findings(unit: &Unit, rules: &SheetRules, counts: &Alignments) -> Vec<Finding> {
    let planned_delegates = delegates_to_elect(rules, unit, counts.attendees);
    let computed_award = award_before_ties(rules, unit, counts);
    let threshold = threshold(rules, planned_delegates, counts.attendees);
    let each_gets_one = rules.guarantees_one_delegate();
    let rows = group_rows(rules, counts);
    let seats = match threshold {
        Threshold::AtLeast { people, .. } if each_gets_one => {
            let viable = count_viable(&rows, people, |row| row.final_size);
            planned_delegates.max(Delegates::of_sum(viable))
        }
        Threshold::AtLeast { .. } | Threshold::WholeRoom => planned_delegates,
    };
    let facts = SheetFacts {
        unit,
        counts,
        rows,
        seats,
        each_gets_one,
        threshold,
        first_total: counts.first.total(),
        final_total: counts.last.total(),
        reported_total: counts.reported_delegates.total(),
        computed_award,
    };
    let mut findings = Vec::new();
    facts.check_missing(&mut findings);
    facts.check_totals(&mut findings);
    if let Threshold::AtLeast { people, .. } = facts.threshold {
        facts.check_swaps(people, &mut findings);
        facts.check_alignment(people, &mut findings);
        if facts.reported_total > Delegates::ZERO {
            facts.check_delegate_total(&mut findings);
            facts.check_distribution(people, &mut findings);
        }
    } else {
        facts.check_single_delegate(&mut findings);
    }
    facts.check_games_of_chance(&mut findings);
    findings
}

/// A sheet with the values that most checks need. Texts are made only for findings, because this runs for every sheet
/// that is recorded and nearly all of them have none.
struct SheetFacts<'a> {
    unit: &'a Unit,
    counts: &'a Alignments,
    rows: Vec<Row<'a>>,
    /// The planned number, or more if each viable group gets one.
    seats: Delegates,
    each_gets_one: bool,
    threshold: Threshold,
    first_total: People,
    final_total: People,
    reported_total: Delegates,
    /// The rules' award before any game of chance.
    computed_award: Award,
}

#[derive(Clone, Copy)]
struct Row<'a> {
    group: &'a GroupId,
    first_size: People,
    final_size: People,
    reported: Delegates,
}

fn count_viable(rows: &[Row<'_>], needed_people: People, size: impl Fn(&Row<'_>) -> People) -> u64 {
    let count = rows.iter().filter(|row| size(row) >= needed_people).count();
    u64::try_from(count).unwrap_or(u64::MAX)
}

/// The rows of all groups. Rules and columns ascend by group, so one pass over all four is enough.
fn group_rows<'a>(rules: &'a SheetRules, counts: &Alignments) -> Vec<Row<'a>> {
    let mut first = counts.first.iter().peekable();
    let mut last = counts.last.iter().peekable();
    let mut reported_delegates = counts.reported_delegates.iter().peekable();
    let row = |id| Row {
        group: id,
        first_size: advance_to(&mut first, id),
        final_size: advance_to(&mut last, id),
        reported: advance_to(&mut reported_delegates, id),
    };
    rules.groups().iter().map(|it| &it.id).map(row).collect()
}

/// Advances a column to this group and returns its count. 0 if the column does not list the group.
fn advance_to<'a, T: Default>(
    column: &mut Peekable<impl Iterator<Item = (&'a GroupId, T)>>,
    id: &GroupId,
) -> T {
    while column.next_if(|(group, _)| *group < id).is_some() {}
    let cell = column.next_if(|(group, _)| *group == id);
    cell.map_or_else(T::default, |(_, count)| count)
}

fn alignment_cells(group: &GroupId) -> Vec<Cell> {
    let columns = [ColumnId::FIRST, ColumnId::FINAL];
    columns.map(|column| Cell::of(column, group)).into()
}

fn column_finding(code: FindingCode, column: ColumnId, detail: String) -> Finding {
    Finding::new(code, alloc::vec![Cell::total(column)], detail)
}

impl SheetFacts<'_> {
    fn check_missing(&self, findings: &mut Vec<Finding>) {
        let has_first = self.first_total > People::ZERO;
        let has_final = self.final_total > People::ZERO;
        let has_delegates = self.reported_total > Delegates::ZERO;
        let mut report = |code, column| {
            let detail = alloc::format!(
                "attendees {}, first {}, final {}, delegates {}",
                self.counts.attendees,
                self.first_total,
                self.final_total,
                self.reported_total
            );
            findings.push(column_finding(code, column, detail));
        };
        match (has_first, has_final, has_delegates) {
            (false, false, false) if self.counts.attendees > People::ZERO => {
                report(FindingCode::EmptySheet, ColumnId::ATTENDEES);
            }
            (false, true, _) => report(FindingCode::FirstMissing, ColumnId::FIRST),
            (true, false, _) => report(FindingCode::FinalMissing, ColumnId::FINAL),
            (false, false, _) | (true, true, _) => {}
        }
        if has_final && !has_delegates {
            report(FindingCode::DelegatesMissing, ColumnId::DELEGATES);
        }
    }

    fn check_totals(&self, findings: &mut Vec<Finding>) {
        let attendees = self.counts.attendees;
        let first = self.first_total;
        let last = self.final_total;
        let mut compare = |code, column, total: People| {
            let detail = alloc::format!("{column} {total}, attendees {attendees}");
            findings.push(column_finding(code, column, detail));
        };
        if first > attendees {
            compare(FindingCode::FirstAboveAttendance, ColumnId::FIRST, first);
        }
        if last > attendees {
            compare(FindingCode::FinalAboveAttendance, ColumnId::FINAL, last);
        }
        if first < attendees && first > People::ZERO {
            compare(FindingCode::FirstBelowAttendance, ColumnId::FIRST, first);
        }
        // A missing column is reported above, and the comparisons below need both columns.
        if first == People::ZERO || last == People::ZERO {
            return;
        }
        let report = |code| {
            let detail = alloc::format!("first {first}, final {last}");
            column_finding(code, ColumnId::FINAL, detail)
        };
        if last > first {
            findings.push(report(FindingCode::FinalAboveFirst));
        }
        // Different totals are reported only if the sheet is complete.
        if last != first && self.reported_total > Delegates::ZERO {
            findings.push(Finding::totals_differ(first, last));
        }
        // Both are sums of one sheet, so ten times either stays within 128 bits.
        if u128::from(last.get()).saturating_mul(10) < u128::from(first.get()).saturating_mul(9) {
            findings.push(report(FindingCode::DropOverTenth));
        }
    }

    /// One group's people are in another group's row: a viable group vanishes, and a group that had nobody has at least
    /// as many people.
    fn check_swaps(&self, needed_people: People, findings: &mut Vec<Finding>) {
        let has_vanished =
            |row: &&Row<'_>| row.first_size >= needed_people && row.final_size == People::ZERO;
        for source in self.rows.iter().filter(has_vanished) {
            let has_appeared = |row: &&Row<'_>| {
                row.first_size == People::ZERO && row.final_size >= source.first_size
            };
            let Some(target) = self.rows.iter().find(has_appeared) else {
                continue;
            };
            let mut cells = alignment_cells(source.group);
            cells.extend(alignment_cells(target.group));
            let detail = alloc::format!(
                "{} {} to 0, {} 0 to {}",
                source.group,
                source.first_size,
                target.group,
                target.final_size
            );
            findings.push(Finding::new(FindingCode::ColumnSwap, cells, detail));
        }
    }

    fn check_alignment(&self, needed_people: People, findings: &mut Vec<Finding>) {
        if self.final_total == People::ZERO {
            return;
        }
        // With more viable groups than delegates the smallest must realign, and may shrink (R4).
        let is_locked = self.each_gets_one
            || count_viable(&self.rows, needed_people, |row| row.first_size) <= self.seats.get();
        for row in &self.rows {
            let group = row.group;
            let first = row.first_size;
            let last = row.final_size;
            let mut report = |code| {
                let cells = alignment_cells(group);
                let detail = alloc::format!("first {first}, final {last}, needed {needed_people}");
                findings.push(Finding::new(code, cells, detail));
            };
            if is_locked && first >= needed_people && last < first {
                report(FindingCode::ViableLostVotes);
                if last == People::ZERO {
                    report(FindingCode::ViableToZero);
                }
            }
            // If the whole first column is missing, no group grew from zero.
            if self.first_total > People::ZERO && first == People::ZERO && last >= needed_people {
                report(FindingCode::ZeroToViable);
            }
            if last > People::ZERO && last < needed_people {
                report(FindingCode::NonviableRemainder);
            }
        }
        let viable = count_viable(&self.rows, needed_people, |row| row.final_size);
        let code = if viable > self.seats.get() {
            FindingCode::MoreGroupsThanDelegates
        } else if viable == 0 {
            FindingCode::NoViableGroup
        } else {
            return;
        };
        let seats = self.seats;
        let detail = alloc::format!("{viable} viable, {seats} delegates, needed {needed_people}");
        findings.push(column_finding(code, ColumnId::FINAL, detail));
    }
}

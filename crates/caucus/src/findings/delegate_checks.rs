//! The checks of the delegates that each group was given (R4 to R8).

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Row, SheetFacts, column_finding, count_viable};
use crate::award_steps::StepLog;
use crate::column::{Cell, ColumnId};
use crate::delegates::{Award, settle_ties};
use crate::finding::{Finding, FindingCode, NOT_RECORDED};
use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::roster::UnitKind;
use crate::tie::Tie;
use crate::viability::Threshold;

impl SheetFacts<'_> {
    pub(super) fn check_delegate_total(&self, findings: &mut Vec<Finding>) {
        let code = match self.reported_total.cmp(&self.seats) {
            core::cmp::Ordering::Greater => FindingCode::OverAwarded,
            core::cmp::Ordering::Less => FindingCode::UnderAwarded,
            core::cmp::Ordering::Equal => return,
        };
        let detail = alloc::format!("{} given, {} to elect", self.reported_total, self.seats);
        findings.push(column_finding(code, ColumnId::DELEGATES, detail));
    }

    /// Checks the delegates of each group. Call this only if at least one delegate was given.
    pub(super) fn check_distribution(&self, needed_people: People, findings: &mut Vec<Finding>) {
        let before = findings.len();
        let viable = count_viable(&self.rows, needed_people, |row| row.final_size);
        for row in &self.rows {
            let mut report = |code| {
                let cells = award_cells(row.group);
                let size = row.final_size;
                let count = row.reported;
                let detail =
                    alloc::format!("final {size}, needed {needed_people}, {count} delegates");
                findings.push(Finding::new(code, cells, detail));
            };
            let has_delegate = row.reported > Delegates::ZERO;
            if has_delegate && row.final_size < needed_people {
                report(FindingCode::NonviableAwarded);
                // If no group reached the threshold, its rounding is not the cause.
                if viable > 0 && self.is_one_short(row.final_size) {
                    report(FindingCode::ThresholdRoundedDown);
                }
                if row.final_size == People::ZERO {
                    report(FindingCode::AwardWithoutVotes);
                }
            }
            if viable <= self.seats.get() && row.final_size >= needed_people && !has_delegate {
                report(FindingCode::ViableUnrewarded);
            }
        }
        let are_groups_right = findings.len() == before;
        self.check_inversions(needed_people, findings);
        if self.computed_award.permits(&self.counts.reported_delegates) {
            return;
        }
        if are_groups_right && self.reported_total == self.seats {
            let code = FindingCode::WrongDistribution;
            findings.push(column_finding(code, ColumnId::DELEGATES, self.award_diff()));
        }
        let code = match &self.unit.kind {
            UnitKind::Precinct { .. } => FindingCode::InvalidAward,
            UnitKind::Satellite { .. } => FindingCode::InvalidSatelliteAward,
        };
        findings.push(column_finding(code, ColumnId::DELEGATES, self.award_diff()));
    }

    /// Whether this size is the threshold's share rounded down, and that is not enough.
    fn is_one_short(&self, size: People) -> bool {
        let Threshold::AtLeast { people, share } = self.threshold else {
            return false;
        };
        let attendees = u128::from(self.counts.attendees.get());
        let exact = attendees.saturating_mul(u128::from(share.numerator()));
        let floor = exact.checked_div(u128::from(share.denominator()));
        size < people && size > People::ZERO && floor == Some(u128::from(size.get()))
    }

    /// A larger viable group has fewer delegates than a smaller viable one. No game of chance can lead to this.
    fn check_inversions(&self, needed_people: People, findings: &mut Vec<Finding>) {
        let viable = || {
            self.rows
                .iter()
                .filter(move |row| row.final_size >= needed_people)
        };
        for larger in viable() {
            let is_favoured = |row: &&Row<'_>| {
                row.final_size < larger.final_size && row.reported > larger.reported
            };
            let Some(smaller) = viable().find(is_favoured) else {
                continue;
            };
            let mut cells = award_cells(larger.group);
            cells.extend(award_cells(smaller.group));
            let detail = alloc::format!(
                "{} of {} people has {}, {} of {} people has {}",
                larger.group,
                larger.final_size,
                larger.reported,
                smaller.group,
                smaller.final_size,
                smaller.reported
            );
            findings.push(Finding::new(FindingCode::OrderInversion, cells, detail));
        }
    }

    /// The reported award and that of the rules, as text.
    fn award_diff(&self) -> String {
        let reported_text = format_counts(self.counts.reported_delegates.iter());
        let describe = |awards: &BTreeMap<GroupId, Delegates>| {
            format_counts(awards.iter().map(|(group, count)| (group, *count)))
        };
        let expected = match self.settled_award() {
            Award::Settled { by_group: awards } => describe(&awards),
            Award::TieToBreak(tie) => alloc::format!(
                "{} and a game of chance ({}) for {} of {}",
                describe(&tie.awarded_so_far),
                tie.kind,
                tie.prizes,
                tie.groups.len()
            ),
            Award::OneDelegate { .. } => String::from("one delegate by the whole room"),
            Award::NobodyViable { .. } | Award::NoAttendees => String::from("none"),
        };
        alloc::format!("reported {reported_text}; by the rules {expected}")
    }

    /// R8: the room decides, so a delegate for another group than the largest is only a warning.
    pub(super) fn check_single_delegate(&self, findings: &mut Vec<Finding>) {
        if self.reported_total > self.seats {
            self.check_delegate_total(findings);
        }
        let max = self.rows.iter().map(|row| row.final_size).max();
        let max = max.unwrap_or_default();
        for row in self.rows.iter().filter(|it| it.reported > Delegates::ZERO) {
            let mut report = |code| {
                let cells = award_cells(row.group);
                let detail = alloc::format!("final {}, the largest has {max}", row.final_size);
                findings.push(Finding::new(code, cells, detail));
            };
            if row.final_size == People::ZERO {
                report(FindingCode::AwardWithoutVotes);
            }
            if row.final_size < max {
                report(FindingCode::SingleDelegateNotTop);
            }
        }
    }

    /// R7a: a game of chance decides. The finding is also made if the sheet records the game, and then includes the
    /// record.
    pub(super) fn check_games_of_chance(&self, findings: &mut Vec<Finding>) {
        let (groups, prize, recorded) = match &self.computed_award {
            Award::TieToBreak(tie) => {
                let prize = alloc::format!("{} ({})", tie.prizes, tie.kind);
                let award = self.settled_award();
                (&tie.groups, prize, matches!(award, Award::Settled { .. }))
            }
            // The room may settle an equal vote in any way, but the sheet should record how it did.
            Award::OneDelegate { largest } if largest.len() > 1 => {
                let prize = String::from("the only delegate");
                (largest, prize, !self.counts.ties.is_empty())
            }
            Award::OneDelegate { .. }
            | Award::Settled { .. }
            | Award::NobodyViable { .. }
            | Award::NoAttendees => return,
        };
        let recorded = if recorded {
            self.ties_text()
        } else {
            String::from(NOT_RECORDED)
        };
        let cells = groups.iter().flat_map(award_cells);
        let detail = alloc::format!("{} groups tied for {prize}: {recorded}", groups.len());
        let code = FindingCode::GameOfChance;
        findings.push(Finding::new(code, cells.collect(), detail));
    }

    fn settled_award(&self) -> Award {
        let award = self.computed_award.clone();
        settle_ties(award, self.counts, &mut StepLog::discarding())
    }

    fn ties_text(&self) -> String {
        let describe = |tie: &Tie| alloc::format!("{} by {}", tie.settled_for(), tie.chance());
        let texts: Vec<String> = self.counts.ties.iter().map(describe).collect();
        alloc::format!("settled for {}", texts.join(", "))
    }
}

fn award_cells(group: &GroupId) -> Vec<Cell> {
    let columns = [ColumnId::FINAL, ColumnId::DELEGATES];
    columns.map(|column| Cell::of(column, group)).into()
}

/// The groups that have any: `biden 2, sanders 1`.
fn format_counts<'a>(pairs: impl Iterator<Item = (&'a GroupId, Delegates)>) -> String {
    let pairs: Vec<String> = pairs
        .filter(|(_, count)| *count > Delegates::ZERO)
        .map(|(group, count)| alloc::format!("{group} {count}"))
        .collect();
    pairs.join(", ")
}

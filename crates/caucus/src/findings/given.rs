//! The checks of the delegates that each group was given (R4 to R8).

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Row, SheetFacts, cells, whole};
use crate::column::ColumnId;
use crate::count::{Delegates, People};
use crate::delegates::{Award, settled};
use crate::finding::{Finding, FindingCode, NOT_RECORDED};
use crate::id::GroupId;
use crate::roster::Kind;
use crate::tie::Tie;
use crate::viability::Threshold;

impl SheetFacts<'_> {
    pub(super) fn sums(&self, found: &mut Vec<Finding>) {
        let code = match self.given.cmp(&self.elect) {
            core::cmp::Ordering::Greater => FindingCode::OverAwarded,
            core::cmp::Ordering::Less => FindingCode::UnderAwarded,
            core::cmp::Ordering::Equal => return,
        };
        let figures = alloc::format!("{} given, {} to elect", self.given, self.elect);
        found.push(whole(code, ColumnId::DELEGATES, figures));
    }

    /// Checks the delegates of each group. Call this only if at least one delegate was given.
    pub(super) fn split(&self, people: People, found: &mut Vec<Finding>) {
        let before = found.len();
        let viable = self.viable(people, |row| row.last);
        for row in &self.rows {
            let mut note = |code| {
                let places = cells(&[ColumnId::FINAL, ColumnId::DELEGATES], row.group);
                let Row { last, given, .. } = row;
                let figures = alloc::format!("final {last}, needed {people}, {given} delegates");
                found.push(Finding::new(code, places, figures));
            };
            let awarded = row.given > Delegates::ZERO;
            if awarded && row.last < people {
                note(FindingCode::NonviableAwarded);
                // If no group reached the threshold, its rounding is not the cause.
                if viable > 0 && self.one_short(row.last) {
                    note(FindingCode::ThresholdRoundedDown);
                }
                if row.last == People::ZERO {
                    note(FindingCode::AwardWithoutVotes);
                }
            }
            if viable <= self.elect.get() && row.last >= people && !awarded {
                note(FindingCode::ViableUnrewarded);
            }
        }
        let right_groups = found.len() == before;
        self.inverted(people, found);
        if self.award.permits(&self.read.reported) {
            return;
        }
        if right_groups && self.given == self.elect {
            let code = FindingCode::Distribution;
            found.push(whole(code, ColumnId::DELEGATES, self.expected()));
        }
        let code = match &self.unit.kind {
            Kind::Precinct { .. } => FindingCode::Allocation,
            Kind::Satellite { .. } => FindingCode::SatelliteAllocation,
        };
        found.push(whole(code, ColumnId::DELEGATES, self.expected()));
    }

    /// Whether this size is the threshold's share rounded down, and that is not enough.
    fn one_short(&self, size: People) -> bool {
        let Threshold::AtLeast { people, share } = self.threshold else {
            return false;
        };
        let room = u128::from(self.read.attendees.get());
        let exact = room.saturating_mul(u128::from(share.numerator()));
        let down = exact.checked_div(u128::from(share.denominator()));
        size < people && size > People::ZERO && down == Some(u128::from(size.get()))
    }

    /// A larger viable group has fewer delegates than a smaller viable one. No game of chance can lead to this.
    fn inverted(&self, people: People, found: &mut Vec<Finding>) {
        let viable = || self.rows.iter().filter(move |row| row.last >= people);
        for larger in viable() {
            let favoured = |row: &&Row<'_>| row.last < larger.last && row.given > larger.given;
            let Some(smaller) = viable().find(favoured) else {
                continue;
            };
            let mut places = cells(&[ColumnId::FINAL, ColumnId::DELEGATES], larger.group);
            places.extend(cells(
                &[ColumnId::FINAL, ColumnId::DELEGATES],
                smaller.group,
            ));
            let figures = alloc::format!(
                "{} of {} people has {}, {} of {} people has {}",
                larger.group,
                larger.last,
                larger.given,
                smaller.group,
                smaller.last,
                smaller.given
            );
            found.push(Finding::new(FindingCode::OrderInversion, places, figures));
        }
    }

    /// The reported award and that of the rules, as text.
    fn expected(&self) -> String {
        let reported = list(self.read.reported.iter());
        let pairs = |by: &BTreeMap<GroupId, Delegates>| {
            list(by.iter().map(|(group, count)| (group, *count)))
        };
        let rules = match settled(self.award.clone(), self.read) {
            Award::Settled { by, .. } => pairs(&by),
            Award::TieToBreak(tie) => alloc::format!(
                "{} and a game of chance ({}) for {} of {}",
                pairs(&tie.so_far),
                tie.kind,
                tie.prizes,
                tie.groups.len()
            ),
            Award::OneDelegate { .. } => String::from("one delegate by the whole room"),
            Award::NobodyViable { .. } | Award::Nothing => String::from("none"),
        };
        alloc::format!("reported {reported}; by the rules {rules}")
    }

    /// R8: the room decides, so a delegate for another group than the largest is only a warning.
    pub(super) fn single(&self, found: &mut Vec<Finding>) {
        if self.given > self.elect {
            self.sums(found);
        }
        let most = self.rows.iter().map(|row| row.last).max();
        let most = most.unwrap_or_default();
        for row in self.rows.iter().filter(|row| row.given > Delegates::ZERO) {
            let mut note = |code| {
                let places = cells(&[ColumnId::FINAL, ColumnId::DELEGATES], row.group);
                let figures = alloc::format!("final {}, the largest has {most}", row.last);
                found.push(Finding::new(code, places, figures));
            };
            if row.last == People::ZERO {
                note(FindingCode::AwardWithoutVotes);
            }
            if row.last < most {
                note(FindingCode::SingleDelegateNotTop);
            }
        }
    }

    /// R7a: a game of chance decides. The finding is also made if the sheet records the game, and then includes the
    /// record.
    pub(super) fn chance(&self, found: &mut Vec<Finding>) {
        let (groups, prize, recorded) = match &self.award {
            Award::TieToBreak(tie) => {
                let prize = alloc::format!("{} ({})", tie.prizes, tie.kind);
                let recorded = match settled(self.award.clone(), self.read) {
                    Award::Settled { .. } => true,
                    Award::TieToBreak(_)
                    | Award::OneDelegate { .. }
                    | Award::NobodyViable { .. }
                    | Award::Nothing => false,
                };
                (&tie.groups, prize, recorded)
            }
            // The room may settle an equal vote in any way, but the sheet should record how it did.
            Award::OneDelegate { largest } if largest.len() > 1 => {
                let prize = String::from("the only delegate");
                (largest, prize, !self.read.ties.is_empty())
            }
            Award::OneDelegate { .. }
            | Award::Settled { .. }
            | Award::NobodyViable { .. }
            | Award::Nothing => return,
        };
        let recorded = if recorded {
            self.settled_for()
        } else {
            String::from(NOT_RECORDED)
        };
        let places = groups
            .iter()
            .flat_map(|group| cells(&[ColumnId::FINAL, ColumnId::DELEGATES], group));
        let figures = alloc::format!("{} groups tied for {prize}: {recorded}", groups.len());
        let code = FindingCode::GameOfChance;
        found.push(Finding::new(code, places.collect(), figures));
    }

    fn settled_for(&self) -> String {
        let one = |tie: &Tie| alloc::format!("{} by {}", tie.settled_for(), tie.by());
        let all: Vec<String> = self.read.ties.iter().map(one).collect();
        alloc::format!("settled for {}", all.join(", "))
    }
}

/// The groups that have any: `biden 2, sanders 1`.
fn list<'a>(pairs: impl Iterator<Item = (&'a GroupId, Delegates)>) -> String {
    let pairs: Vec<String> = pairs
        .filter(|(_, count)| *count > Delegates::ZERO)
        .map(|(group, count)| alloc::format!("{group} {count}"))
        .collect();
    pairs.join(", ")
}

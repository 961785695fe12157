//! What the method of a count means for its sheets and sums: the base of its threshold, the ballots behind its votes,
//! and its words for people.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::column::ColumnId;
use crate::form::Sum;
use crate::id::GroupId;
use crate::results::ResultRow;
use crate::roster::Unit;
use crate::rules::{Base, ContestRules};
use crate::worksheet::Worksheet;

/// The two numbers whose difference is the base of a threshold. They stay apart, because the difference of an impossible
/// sheet can be negative.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct BaseTerms {
    pub(crate) gross: u64,
    pub(crate) deducted: u64,
}

impl BaseTerms {
    pub(crate) const fn net(self) -> u64 {
        self.gross.saturating_sub(self.deducted)
    }

    pub(crate) const fn with(self, sheet: Self) -> Self {
        Self {
            gross: self.gross.saturating_add(sheet.gross),
            deducted: self.deducted.saturating_add(sheet.deducted),
        }
    }

    pub(crate) const fn without(self, sheet: Self) -> Self {
        Self {
            gross: self.gross.saturating_sub(sheet.gross),
            deducted: self.deducted.saturating_sub(sheet.deducted),
        }
    }
}

impl ContestRules {
    /// Whether only some voters of this unit have this contest.
    pub fn is_split_in(&self, unit: &Unit) -> bool {
        self.is_split_on(unit.sheet_id())
    }

    /// The seats and the threshold of this count, for people: `2 seats, vote for up to 2`. Empty for the default.
    pub fn method_in_words(&self) -> Vec<String> {
        let method = self.method();
        let seats = method.seats();
        let marks = method.marks_per_ballot();
        let threshold = method.threshold();
        let seats_text = match (seats, marks) {
            (1, _) => None,
            (_, 1) => Some(format!("{seats} seats, vote for 1")),
            _ => Some(format!("{seats} seats, vote for up to {marks}")),
        };
        let subject = match self.answer_in_favour() {
            Some(answer) => format!("“{}”", answer.name),
            None => "a winner".to_string(),
        };
        let base = self.base_name();
        let threshold_text =
            threshold.map(|it| format!("{subject} needs {} of {base}", it.in_words()));
        seats_text.into_iter().chain(threshold_text).collect()
    }

    /// What the base of the threshold counts: `votes`, `ballots`, `ballots with a vote`, or the names of its columns.
    pub fn base_name(&self) -> String {
        let threshold = self.method().threshold();
        let Some(Base::Room(column, deducted_column)) = threshold.map(|it| it.base) else {
            return "votes".to_string();
        };
        let name = |id| self.form().column(id).map(|it| it.name.to_lowercase());
        let deducted = deducted_column.as_ref().map(ColumnId::as_str);
        match (column.as_str(), deducted) {
            ("ballots", None) => "ballots".to_string(),
            ("ballots", Some("rejected")) => "ballots with a vote".to_string(),
            _ => {
                let names = [column].into_iter().chain(deducted_column).filter_map(name);
                names.collect::<Vec<_>>().join(" less ")
            }
        }
    }

    /// What one sheet of this count adds to the base of its threshold.
    pub fn threshold_base_of(&self, sheet: &Worksheet) -> u64 {
        self.base_terms_of(sheet).net()
    }

    /// Whether the base of this count's threshold is a number of the room, such as the ballots.
    pub fn threshold_counts_ballots(&self) -> bool {
        let threshold = self.method().for_ranking().threshold();
        threshold.is_some_and(|it| it.base != Base::Votes)
    }

    /// Whether a sheet would add more ballots to the base than people may vote there. No finding checks that.
    pub fn has_more_ballots_than_voters(&self, unit: &Unit, sheet: &Worksheet) -> bool {
        let ballots = self.base_terms_of(sheet).gross;
        let voters = unit.delegates_or_voters();
        self.threshold_counts_ballots() && voters.is_some_and(|voters| ballots > voters)
    }

    /// The ballots that a sheet counts and gives to no line. If a figure is too low, they may be its votes.
    pub(crate) fn ballots_without_votes(&self, unit: &Unit, sheet: &Worksheet) -> u64 {
        let [ballots, rejected] = ["ballots", "rejected"].map(|name| {
            let column = ColumnId::parse(name).filter(|it| self.has_total_of(*it));
            column.map_or(0, |it| sheet.number(it, None))
        });
        let voters = unit.delegates_or_voters().filter(|it| *it > 0);
        let explained = sheet
            .total(self.form().result_sum())
            .saturating_add(rejected);
        ballots
            .min(voters.unwrap_or(ballots))
            .saturating_sub(explained)
    }

    pub(crate) fn base_terms_of(&self, sheet: &Worksheet) -> BaseTerms {
        let votes = |group: &_| sheet.sum_of_group(self.form().result_sum(), group);
        self.base_terms(votes, |column| sheet.number(column, None))
    }

    /// The base in an area's sums.
    pub(crate) fn base_terms_in(&self, rows: &[ResultRow]) -> BaseTerms {
        let row = |group: Option<&_>| rows.iter().find(|it| it.group.as_ref() == group);
        let room_total = |column| {
            let mut numbers = self.form().room_columns().iter().zip(&row(None)?.numbers);
            numbers.find_map(|(it, number)| (it.id == column).then_some(*number))
        };
        self.base_terms(
            |group| row(Some(group)).map_or(0, |it| it.sde.floor()),
            |column| room_total(column).unwrap_or(0),
        )
    }

    fn base_terms(
        &self,
        votes: impl Fn(&GroupId) -> u64,
        room_total: impl Fn(ColumnId) -> u64,
    ) -> BaseTerms {
        let threshold = self.method().threshold();
        let (gross, deducted) = match threshold.map(|it| it.base) {
            None => (0, 0),
            Some(Base::Room(column, deducted)) => {
                (room_total(column), deducted.map_or(0, &room_total))
            }
            Some(Base::Votes) => {
                let groups = self.groups().iter().filter(|it| !it.id.is_abstention());
                let counts = groups.map(|it| votes(&it.id));
                (counts.fold(0, u64::saturating_add), 0)
            }
        };
        BaseTerms { gross, deducted }
    }

    /// The fewest ballots that can carry a sheet's votes in these columns. No ballot marks a candidate twice.
    pub(crate) fn min_ballots(&self, sheet: &Worksheet, votes: &Sum) -> u64 {
        let total = sheet.total(votes);
        if self.method().marks_per_ballot() == 1 {
            return total;
        }
        let groups = self.groups().iter().filter(|it| !it.id.is_write_ins());
        let per_group = groups.map(|group| sheet.sum_of_group(votes, &group.id));
        let full_ballots = total.div_ceil(self.method().marks_per_ballot().into());
        per_group.fold(full_ballots, u64::max)
    }
}

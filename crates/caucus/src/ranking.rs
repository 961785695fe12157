//! The order of the groups of one count, and its first place. Every screen and file takes both from here.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::id::GroupId;
use crate::results::ResultRow;
use crate::roster::Unit;
use crate::rules::Rules;
use crate::sde::Sde;

/// The groups of one count in one area, the best first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ranking {
    // INVARIANT: the lines that can lead come first. Both parts descend by total, then follow the paper.
    lines: Vec<Line>,
    pub(crate) measure: Measure,
    being_checked: Vec<Unit>,
    pub(crate) omits_reports: bool,
}

/// One group in a ranking.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Line {
    /// The group.
    pub group: GroupId,
    /// Its whole name.
    pub name: String,
    /// Its position on the paper, from 0.
    pub place: usize,
    /// Its votes, or its state delegate equivalents.
    pub total: Sde,
    /// Whether it is first.
    pub seat: Seat,
    /// Whether it has withdrawn. It keeps its place.
    pub withdrawn: bool,
}

/// Whether a line is first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Seat {
    /// It is first alone.
    In,
    /// It shares first place.
    Tied,
    /// It is behind, or has no vote.
    Out,
    /// Write-ins and abstentions never lead.
    Never,
}

/// What the totals count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Measure {
    Delegates,
    Votes,
    Answers,
}

impl Ranking {
    /// Ranks an area's rows by their results, in which the test line is worth nothing. `None` for rules with several
    /// contests, whose rows must not be compared.
    pub fn of(part: &Rules, rows: &[ResultRow], withdrawn: &[GroupId]) -> Option<Self> {
        Self::by(part, rows, withdrawn, |row| row.sde.clone())
    }

    /// As [`Self::of`], by another number of the rows, such as the people of the first alignment.
    pub fn by_number(
        part: &Rules,
        rows: &[ResultRow],
        number: impl Fn(&ResultRow) -> u64,
    ) -> Option<Self> {
        Self::by(part, rows, &[], |row| Sde::of_number(number(row)))
    }

    fn by(
        part: &Rules,
        rows: &[ResultRow],
        withdrawn: &[GroupId],
        total: impl Fn(&ResultRow) -> Sde,
    ) -> Option<Self> {
        if part.has_contests() {
            return None;
        }
        let lines = part.groups().iter().enumerate().map(|(place, group)| {
            let row = rows.iter().find(|it| it.group.as_ref() == Some(&group.id));
            Line {
                group: group.id.clone(),
                name: group.name.clone(),
                place,
                total: row.map(&total).unwrap_or_default(),
                seat: Seat::Never,
                withdrawn: withdrawn.contains(&group.id),
            }
        });
        let measure = match part.award() {
            Some(_) => Measure::Delegates,
            None if part.is_question() => Measure::Answers,
            None => Measure::Votes,
        };
        Some(Self {
            lines: seated(lines.collect()),
            measure,
            being_checked: Vec::new(),
            omits_reports: false,
        })
    }

    /// Takes sheets that are in the totals and cannot be right, each with its [worth](crate::unit_sdes). If first place
    /// differs without them, the headline names no leader.
    #[must_use]
    pub fn doubting<'s>(
        mut self,
        sheets: impl IntoIterator<Item = (&'s Unit, &'s BTreeMap<GroupId, Sde>)>,
    ) -> Self {
        let (mut rest, mut units) = (self.lines.clone(), Vec::new());
        for (unit, worth) in sheets {
            units.push(unit.clone());
            for line in &mut rest {
                if let Some(part) = worth.get(&line.group) {
                    line.total = line.total.minus(part).unwrap_or_default();
                }
            }
        }
        let place = |line: &Line| line.place;
        let rest = seated(rest);
        let without = first_place(&rest).iter().map(place);
        let is_opposed = self.candidates().len() > 1;
        if is_opposed && !without.eq(self.first().0.iter().map(place)) {
            self.being_checked = units;
        }
        self
    }

    /// Says whether the totals leave out reports that are not published. The headline must not deny those.
    #[must_use]
    pub const fn omitting_reports(mut self, omits_reports: bool) -> Self {
        self.omits_reports = omits_reports;
        self
    }

    /// All groups: the largest total first, equal ones as on the paper, write-ins and abstentions last.
    pub fn lines(&self) -> &[Line] {
        &self.lines
    }

    /// The lines that can lead.
    pub fn candidates(&self) -> &[Line] {
        leading(&self.lines, |line| line.seat != Seat::Never)
    }

    /// First place, and the distance between the two best candidates. It has several lines in a tie, and none without a
    /// vote.
    pub fn first(&self) -> (&[Line], Sde) {
        let margin = match self.candidates() {
            [] => Sde::zero(),
            [only] => only.total.clone(),
            [first, second, ..] => first.total.minus(&second.total).unwrap_or_default(),
        };
        (first_place(&self.lines), margin)
    }

    /// The precincts whose impossible sheets decide first place, see [`Self::doubting`].
    pub fn being_checked(&self) -> &[Unit] {
        &self.being_checked
    }
}

fn seated(mut lines: Vec<Line>) -> Vec<Line> {
    lines.sort_by(|one, other| {
        let by_role = other.group.can_lead().cmp(&one.group.can_lead());
        let by_total = by_role.then_with(|| other.total.cmp(&one.total));
        by_total.then(one.place.cmp(&other.place))
    });
    let most = lines.first().map(|it| it.total.clone()).unwrap_or_default();
    let is_first = |line: &Line| line.group.can_lead() && line.total == most && most > Sde::zero();
    let is_shared = lines.get(1).is_some_and(is_first);
    for line in &mut lines {
        line.seat = match (is_first(line), is_shared) {
            (true, false) => Seat::In,
            (true, true) => Seat::Tied,
            (false, _) if line.group.can_lead() => Seat::Out,
            (false, _) => Seat::Never,
        };
    }
    lines
}

fn first_place(lines: &[Line]) -> &[Line] {
    leading(lines, |line| matches!(line.seat, Seat::In | Seat::Tied))
}

fn leading(lines: &[Line], is_wanted: impl Fn(&Line) -> bool) -> &[Line] {
    let count = lines.iter().take_while(|line| is_wanted(line)).count();
    lines.get(..count).unwrap_or_default()
}

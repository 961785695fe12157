//! The steps of an award, each a sentence that a chair can read aloud.
//!
//! Parts of a delegate are written as fractions of the attendance (51/106). All parts of one award have this
//! denominator, so that listeners can compare them.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt::{self, Formatter};

use crate::count::{Delegates, People};
use crate::id::GroupId;
use crate::rules::{Half, Rounding};
use crate::tie::{Chance, TieKind};
use crate::viability::Threshold;

/// One step of an award, in the order it was taken.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// How many people a group needed (R2).
    Needed {
        threshold: Threshold,
        /// How it was rounded.
        rounding: Rounding,
        /// The attendance it was taken from.
        attendees: People,
    },
    /// There are more viable groups than delegates (R4).
    TooManyGroups {
        /// How many groups are viable.
        viable: u64,
        /// How many delegates there are.
        elect: Delegates,
    },
    /// A viable group had to go because it is the smallest (R4).
    Merged { group: GroupId, size: People },
    /// A viable group's own share and what it was rounded to (R5).
    Rounded {
        group: GroupId,
        size: People,
        elect: Delegates,
        /// The attendance that size times delegates is divided by.
        below: People,
        /// How exactly a half is rounded.
        half: Half,
        /// The rounded number, at least 1.
        to: Delegates,
    },
    /// The rounded numbers do not add up to the delegates to elect.
    Given { given: Delegates, elect: Delegates },
    /// A group gave one delegate up because too many were given (R6).
    Reduced {
        group: GroupId,
        /// How much more than its share it had.
        over: Part,
        /// The delegates that it has now.
        to: Delegates,
    },
    /// A group was given one more because too few were given (R7).
    Raised {
        group: GroupId,
        /// How much less than its share it had.
        under: Part,
        /// The delegates that it has now.
        to: Delegates,
    },
    /// Groups have equal claims, and a game of chance is due (R7a).
    Tied {
        /// What it is about.
        kind: TieKind,
        /// The groups, ascending.
        groups: Vec<GroupId>,
        /// How many of them win, lose or must realign.
        prizes: u64,
    },
    /// A game of chance was settled for this group (R7a).
    Settled {
        /// What it was about.
        kind: TieKind,
        group: GroupId,
        /// How it was played.
        by: Chance,
    },
}

/// A part of a delegate, as a fraction of the attendance. It is negative if a group that must give one up has less than
/// its share, or if a group that is given one has more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    /// The numerator.
    pub above: i128,
    /// The attendance.
    pub below: People,
}

/// `numer / denom` as text: the fraction, and its whole part with the rest.
struct MixedFraction {
    numer: u128,
    denom: u128,
}

impl MixedFraction {
    fn whole(&self) -> u128 {
        self.numer.checked_div(self.denom).unwrap_or_default()
    }

    fn remainder(&self) -> u128 {
        self.numer.checked_rem(self.denom).unwrap_or_default()
    }
}

impl fmt::Display for MixedFraction {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.numer, self.denom)?;
        match (self.whole(), self.remainder()) {
            (whole, 0) => write!(f, ", which is {whole}"),
            (0, _) => f.write_str(", which is less than 1"),
            (whole, remainder) => write!(f, ", which is {whole} and {remainder}/{}", self.denom),
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Needed {
                threshold,
                rounding,
                attendees,
            } => write_needed(f, *threshold, *rounding, *attendees),
            Self::TooManyGroups { viable, elect } => write!(
                f,
                "{viable} groups are viable and there are {elect} delegates: the smallest must realign, and the others get one each"
            ),
            Self::Merged { group, size } => {
                let people = people_text(*size);
                write!(f, "{group} with {people} is the smallest and must realign")
            }
            Self::Rounded {
                group,
                size,
                elect,
                below,
                half,
                to,
            } => write_rounded(f, group, [size.get(), elect.get(), below.get()], *half, *to),
            Self::Given { given, elect } => write_sums(f, *given, *elect),
            Self::Reduced { group, over, to } => write_reduced(f, group, *over, *to),
            Self::Raised { group, under, to } => write_raised(f, group, *under, *to),
            Self::Tied {
                kind,
                groups,
                prizes,
            } => write_tied(f, *kind, groups, *prizes),
            Self::Settled { kind, group, by } => {
                f.write_str(match by {
                    Chance::Coin => "a coin was tossed",
                    Chance::Straws => "straws were drawn",
                    Chance::Cards => "cards were drawn",
                })?;
                match kind {
                    TieKind::Award => write!(f, ": {group} is given one more"),
                    TieKind::Reduce => write!(f, ": {group} gives one up"),
                    TieKind::Merge => write!(f, ": {group} must realign"),
                }
            }
        }
    }
}

fn write_sums(f: &mut Formatter<'_>, given: Delegates, elect: Delegates) -> fmt::Result {
    let gap = given.get().abs_diff(elect.get());
    let comparison = if given < elect { "few" } else { "many" };
    write!(
        f,
        "together that is {given}, and there are {elect} to give: {gap} too {comparison}"
    )
}

fn write_reduced(f: &mut Formatter<'_>, group: &GroupId, over: Part, to: Delegates) -> fmt::Result {
    let comparison = if over.above < 0 { "less" } else { "more" };
    let share = ShareDifference(over);
    write!(
        f,
        "{group} has {share}, and no group that may give one up has {comparison}: it gives one up and has {to}"
    )
}

fn write_raised(f: &mut Formatter<'_>, group: &GroupId, under: Part, to: Delegates) -> fmt::Result {
    let share = ShareDifference(Part {
        above: under.above.saturating_neg(),
        below: under.below,
    });
    let comparison = if under.above > 0 {
        "lacks more"
    } else {
        "has less"
    };
    write!(
        f,
        "{group} has {share}, and no group {comparison}: it is given one more and has {to}"
    )
}

fn write_tied(
    f: &mut Formatter<'_>,
    kind: TieKind,
    groups: &[GroupId],
    prizes: u64,
) -> fmt::Result {
    let names = join_groups(groups);
    write!(f, "{names} are exactly equal here: chance decides which ")?;
    match (kind, prizes) {
        (TieKind::Award, 1) => f.write_str("one of them is given one more"),
        (TieKind::Award, n) => write!(f, "{n} of them are given one more"),
        (TieKind::Reduce, 1) => f.write_str("one of them gives one up"),
        (TieKind::Reduce, n) => write!(f, "{n} of them give one up"),
        (TieKind::Merge, 1) => f.write_str("one of them must realign"),
        (TieKind::Merge, n) => write!(f, "{n} of them must realign"),
    }
}

fn write_needed(
    f: &mut Formatter<'_>,
    threshold: Threshold,
    rounding: Rounding,
    attendees: People,
) -> fmt::Result {
    let Threshold::AtLeast { people, share } = threshold else {
        return f.write_str("no groups are formed");
    };
    let exact = MixedFraction {
        numer: u128::from(attendees.get()).saturating_mul(u128::from(share.numerator())),
        denom: u128::from(share.denominator()),
    };
    let attendees_text = people_text(attendees);
    write!(f, "a group needs {share} of {attendees_text}: {exact}")?;
    let threshold_is_floor = exact.whole() == u128::from(people.get());
    match rounding {
        Rounding::Up if exact.remainder() > 0 => write!(f, ", rounded up to {people}"),
        Rounding::Down if exact.remainder() > 0 && threshold_is_floor => {
            write!(f, ", rounded down to {people}")
        }
        Rounding::Up | Rounding::Down if threshold_is_floor => Ok(()),
        Rounding::Up | Rounding::Down => write!(f, ", but at least {people}"),
    }
}

/// Explains how a group's share was rounded.
fn write_rounded(
    f: &mut Formatter<'_>,
    group: &GroupId,
    [size, elect, denom]: [u64; 3],
    half: Half,
    to: Delegates,
) -> fmt::Result {
    let share = MixedFraction {
        numer: u128::from(size).saturating_mul(u128::from(elect)),
        denom: u128::from(denom),
    };
    write!(f, "{group} has {}: ", people_text(People::of_sum(size)))?;
    write!(f, "{size} x {elect} / {denom} = {share}")?;
    if share.remainder() == 0 && share.whole() == u128::from(to.get()) {
        return Ok(());
    }
    if share.whole() > u128::from(to.get()) {
        return write!(f, "; more than all there are, so it counts as {to}");
    }
    let vs_half = share.remainder().saturating_mul(2).cmp(&share.denom);
    let (why, is_up) = match (vs_half, half) {
        (Ordering::Greater, _) => ("more than a half is rounded up", true),
        (Ordering::Less, _) => ("less than a half is rounded down", false),
        (Ordering::Equal, Half::Up) => ("exactly a half is rounded up", true),
        (Ordering::Equal, Half::Down) => ("exactly a half is rounded down", false),
    };
    if share.whole() == 0 && !is_up {
        write!(f, "; {why}, but a viable group gets at least {to}")
    } else {
        write!(f, "; {why}, to {to}")
    }
}

/// How much a group has more or less than its share: `51/106 less than its share`.
struct ShareDifference(Part);

impl fmt::Display for ShareDifference {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Part {
            above: numer,
            below: denom,
        } = self.0;
        let part = numer.unsigned_abs();
        match numer.cmp(&0) {
            Ordering::Equal => f.write_str("exactly its share"),
            Ordering::Greater => write!(f, "{part}/{denom} more than its share"),
            Ordering::Less => write!(f, "{part}/{denom} less than its share"),
        }
    }
}

/// `1 person`, `16 people`.
pub(crate) fn people_text(people: People) -> String {
    crate::counted_as(people.get(), "person", "people")
}

/// `biden`, `biden and sanders`, `biden, sanders and warren`.
pub(crate) fn join_groups(groups: &[GroupId]) -> String {
    let names: Vec<String> = groups.iter().map(|id| id.as_str().into()).collect();
    crate::phrases::listed(&names, "and")
}

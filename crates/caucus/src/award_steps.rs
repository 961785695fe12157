//! The steps of an award, each a sentence that a chair can read aloud.
//!
//! Parts of a delegate are written as fractions of the attendance (51/106). All parts of one award have this
//! denominator, so that listeners can compare them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::rules::{HalfRounding, Rounding, Share};
use crate::tie::{Chance, Tie, TieKind};

/// The steps of an award, in the order they were taken. `None` if the caller does not need them: writing them takes
/// longer than the award.
pub(crate) struct StepLog(Option<Vec<String>>);

impl StepLog {
    pub(crate) const fn recording() -> Self {
        Self(Some(Vec::new()))
    }

    pub(crate) const fn discarding() -> Self {
        Self(None)
    }

    pub(crate) fn add(&mut self, step: impl FnOnce() -> String) {
        if let Some(steps) = &mut self.0 {
            steps.push(step());
        }
    }

    pub(crate) fn into_steps(self) -> Vec<String> {
        self.0.unwrap_or_default()
    }
}

/// How many people a group needs (R2).
pub(crate) fn threshold_text(
    people: People,
    share: Share,
    rounding: Rounding,
    attendees: People,
) -> String {
    let exact = MixedFraction {
        numer: u128::from(attendees.get()).saturating_mul(u128::from(share.numerator())),
        denom: u128::from(share.denominator()),
    };
    let room = people_text(attendees);
    let start = format!("a group needs {share} of {room}: {exact}");
    let threshold_is_floor = exact.whole() == u128::from(people.get());
    match rounding {
        Rounding::Up if exact.remainder() > 0 => format!("{start}, rounded up to {people}"),
        Rounding::Down if exact.remainder() > 0 && threshold_is_floor => {
            format!("{start}, rounded down to {people}")
        }
        Rounding::Up | Rounding::Down if threshold_is_floor => start,
        Rounding::Up | Rounding::Down => format!("{start}, but at least {people}"),
    }
}

/// There are more viable groups than delegates (R4).
pub(crate) fn too_many_groups(viable: u64, to_elect: Delegates) -> String {
    format!(
        "{viable} groups are viable and there are {to_elect} delegates: the smallest must realign, and the others get one each"
    )
}

/// A viable group must go because it is the smallest (R4).
pub(crate) fn merge_text(group: &GroupId, size: People) -> String {
    let people = people_text(size);
    format!("{group} with {people} is the smallest and must realign")
}

/// A viable group's own share, and how it was rounded `to` a number of at least 1 (R5).
pub(crate) fn rounding_text(
    group: &GroupId,
    size: People,
    to_elect: Delegates,
    attendees: People,
    half: HalfRounding,
    to: Delegates,
) -> String {
    let share = MixedFraction {
        numer: u128::from(size.get()).saturating_mul(u128::from(to_elect.get())),
        denom: u128::from(attendees.get()),
    };
    let people = people_text(size);
    let start = format!("{group} has {people}: {size} x {to_elect} / {attendees} = {share}");
    if share.remainder() == 0 && share.whole() == u128::from(to.get()) {
        return start;
    }
    if share.whole() > u128::from(to.get()) {
        return format!("{start}; more than all there are, so it counts as {to}");
    }
    let vs_half = share.remainder().saturating_mul(2).cmp(&share.denom);
    let (why, is_up) = match (vs_half, half) {
        (Ordering::Greater, _) => ("more than a half is rounded up", true),
        (Ordering::Less, _) => ("less than a half is rounded down", false),
        (Ordering::Equal, HalfRounding::Up) => ("exactly a half is rounded up", true),
        (Ordering::Equal, HalfRounding::Down) => ("exactly a half is rounded down", false),
    };
    if share.whole() == 0 && !is_up {
        format!("{start}; {why}, but a viable group gets at least {to}")
    } else {
        format!("{start}; {why}, to {to}")
    }
}

/// The rounded numbers do not add up to the delegates to elect.
pub(crate) fn wrong_sum(awarded: Delegates, to_elect: Delegates) -> String {
    let gap = awarded.get().abs_diff(to_elect.get());
    let comparison = if awarded < to_elect { "few" } else { "many" };
    format!("together that is {awarded}, and there are {to_elect} to give: {gap} too {comparison}")
}

/// A group gives one delegate up (R6). It had `excess / attendees` more than its share, which may be negative.
pub(crate) fn loss_text(group: &GroupId, excess: i128, attendees: People, to: Delegates) -> String {
    let share = share_difference(excess, attendees);
    let comparison = if excess < 0 { "less" } else { "more" };
    format!(
        "{group} has {share}, and no group that may give one up has {comparison}: it gives one up and has {to}"
    )
}

/// A group is given one more delegate (R7). It had `shortfall / attendees` less than its share, which may be negative.
pub(crate) fn gain_text(
    group: &GroupId,
    shortfall: i128,
    attendees: People,
    to: Delegates,
) -> String {
    let share = share_difference(shortfall.saturating_neg(), attendees);
    let comparison = if shortfall > 0 {
        "lacks more"
    } else {
        "has less"
    };
    format!("{group} has {share}, and no group {comparison}: it is given one more and has {to}")
}

/// Groups have equal claims, and a game of chance is due (R7a).
pub(crate) fn tie_text(kind: TieKind, groups: &[GroupId], prizes: u64) -> String {
    let groups = join_groups(groups);
    let start = format!("{groups} are exactly equal here: chance decides which");
    match (kind, prizes) {
        (TieKind::Award, 1) => format!("{start} one of them is given one more"),
        (TieKind::Award, _) => format!("{start} {prizes} of them are given one more"),
        (TieKind::Reduce, 1) => format!("{start} one of them gives one up"),
        (TieKind::Reduce, _) => format!("{start} {prizes} of them give one up"),
        (TieKind::Merge, 1) => format!("{start} one of them must realign"),
        (TieKind::Merge, _) => format!("{start} {prizes} of them must realign"),
    }
}

/// A game of chance was settled (R7a).
pub(crate) fn chance_text(record: &Tie) -> String {
    let game = match record.chance() {
        Chance::Coin => "a coin was tossed",
        Chance::Straws => "straws were drawn",
        Chance::Cards => "cards were drawn",
    };
    let group = record.settled_for();
    match record.kind() {
        TieKind::Award => format!("{game}: {group} is given one more"),
        TieKind::Reduce => format!("{game}: {group} gives one up"),
        TieKind::Merge => format!("{game}: {group} must realign"),
    }
}

/// How much a group has more or less than its share: `51/106 less than its share`.
fn share_difference(difference: i128, attendees: People) -> String {
    let part = difference.unsigned_abs();
    match difference.cmp(&0) {
        Ordering::Equal => "exactly its share".into(),
        Ordering::Greater => format!("{part}/{attendees} more than its share"),
        Ordering::Less => format!("{part}/{attendees} less than its share"),
    }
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
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.numer, self.denom)?;
        match (self.whole(), self.remainder()) {
            (whole, 0) => write!(f, ", which is {whole}"),
            (0, _) => f.write_str(", which is less than 1"),
            (whole, remainder) => write!(f, ", which is {whole} and {remainder}/{}", self.denom),
        }
    }
}

/// `1 person`, `16 people`.
pub(crate) fn people_text(people: People) -> String {
    crate::count_with_plural(people.get(), "person", "people")
}

/// `biden`, `biden and sanders`, `biden, sanders and warren`.
pub(crate) fn join_groups(groups: &[GroupId]) -> String {
    let names: Vec<String> = groups.iter().map(|id| id.as_str().into()).collect();
    crate::phrases::list_in_words(&names, "and")
}

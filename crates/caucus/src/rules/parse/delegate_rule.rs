//! Reading the lines that say how a count divides national delegates.

use alloc::format;
use alloc::vec::Vec;

use super::{method, optional, parse_delegate_count, read_districts, required};
use crate::line_reader::{LineError, Lines};
use crate::quantity::{Delegates, MAX_DELEGATES};
use crate::rules::{Base, ContestRules, DelegateRounding, DelegateRule, Method};
use crate::sde::Score;

/// Reads the `delegates` lines, if they come next.
pub(super) fn read(lines: &mut Lines<'_>) -> Result<Option<DelegateRule>, LineError> {
    if lines.peek_after("delegates").is_none() {
        return Ok(None);
    }
    let count_hint = "a number of delegates";
    let share_hint = "`more-than` or `at-least`, and a share";
    let parse_seats = |text: &str| parse_delegate_count(Some(text)).ok();
    let parse_share = |text: &str| method::parse_bound(text, Base::Votes);
    let what = "`largest-fraction`, `up-from-top`, `most-votes` or `most-votes-by-part`";
    Ok(Some(DelegateRule {
        districts: read_districts(lines, "delegates district")?,
        at_large: required(lines, "delegates at-large", count_hint, Delegates::parse)?,
        party_leaders: optional(lines, "delegates leaders", count_hint, parse_seats)?
            .unwrap_or_default(),
        threshold: optional(lines, "delegates qualify", share_hint, parse_share)?,
        takes_all_share: optional(lines, "delegates all", share_hint, parse_share)?,
        lowers_threshold: has_clause(lines, "delegates otherwise", "half-of-leader")?,
        passes_on_withdrawn: has_clause(lines, "delegates withdrawn", "passed-on")?,
        rounding: required(lines, "delegates rounding", what, DelegateRounding::parse)?,
        never_winning: Vec::new(),
    }))
}

/// Reads an optional line that has only one form.
fn has_clause(lines: &mut Lines<'_>, keyword: &str, word: &str) -> Result<bool, LineError> {
    let parse = |text: &str| (text == word).then_some(());
    Ok(optional(lines, keyword, &format!("`{word}`"), parse)?.is_some())
}

/// Why a count cannot have its delegates.
pub(super) fn why_invalid(part: &ContestRules) -> Option<&'static str> {
    let delegate_rule = part.delegate_rule_of_count()?;
    let mut districts = delegate_rule.districts.iter();
    let has_state = districts.any(|(id, _)| id.is_statewide());
    Some(if part.award().is_some() {
        "a caucus with alignments divides its national delegates by its own rules"
    } else if part.method().is_partial_count() {
        "a count with only a part of the votes cannot divide delegates"
    } else if part.method() != Method::default() || part.is_question() {
        "a vote that divides delegates has no `seats` and no `needs`, and is no question; for the share that a \
         candidate needs, give a `delegate threshold`"
    } else if !(1..=MAX_DELEGATES).contains(&delegate_rule.total().get()) {
        "a vote divides 1 to 10000 delegates"
    } else if delegate_rule.lowers_threshold && delegate_rule.threshold.is_none() {
        "only a rule with a threshold can lower it"
    } else if has_state && delegate_rule.districts.len() > 1 {
        "the state is one district or has several, but not both"
    } else if delegate_rule
        .takes_all_share
        .is_some_and(|it| it.is_reached(&Score::of_number(1), &Score::of_number(2)))
    {
        "two candidates could reach the share that takes all delegates; it must be more than half"
    } else {
        return None;
    })
}

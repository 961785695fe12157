//! The check across split contests that stand in one pair of brackets. No voter has two of them, so together they have
//! no more ballots than the room.

use alloc::string::String;
use alloc::vec::Vec;

use super::checks::Side;
use crate::column::Cell;
use crate::finding::{Finding, FindingCode};
use crate::form::{Check, Weight};
use crate::phrases::listed;
use crate::roster::Unit;
use crate::rules::Rules;
use crate::worksheet::Worksheet;

/// The findings about a unit's whole sheet, whose rules these are.
pub(super) fn together(unit: &Unit, rules: &Rules, whole: &Worksheet) -> Vec<Finding> {
    let checks = rules
        .form()
        .checks()
        .iter()
        .filter(|it| it.weight == Weight::Must);
    let is_of_room = |id| rules.form().room().iter().any(|it| it.id == id);
    let checks = checks
        .filter(|it| it.right.columns().all(is_of_room) && !it.left.columns().any(is_of_room));
    let brackets = rules.brackets().into_iter().filter(|parts| parts.len() > 1);
    let found = brackets.flat_map(|parts| {
        checks
            .clone()
            .filter_map(move |it| of(unit, rules, &parts, it, whole))
    });
    found.collect()
}

fn of(
    unit: &Unit,
    rules: &Rules,
    parts: &[&Rules],
    check: &Check,
    whole: &Worksheet,
) -> Option<Finding> {
    let least =
        |part: &&Rules| Some(Side::of_sheet(unit, part, &whole.part(part)?, &check.left).least);
    let each: Vec<u64> = parts.iter().filter_map(least).collect();
    let (all, room) = (
        each.iter().copied().fold(0, u64::saturating_add),
        whole.total(&check.right),
    );
    // A contest that is too large alone has its own finding.
    if all <= room || each.iter().any(|ballots| *ballots > room) {
        return None;
    }
    let names: Vec<String> = parts
        .iter()
        .filter_map(|it| Some(it.contest()?.name.clone()))
        .collect();
    let figures = alloc::format!(
        "{} together: {} need at least {all} ballots, {} {room}: the first must not be larger",
        listed(&names, "and"),
        rules.form().names(&check.left),
        rules.form().names(&check.right)
    );
    let own = parts.iter().flat_map(|part| {
        check
            .left
            .columns()
            .map(|id| part.whole_cell(&Cell::total(id)))
    });
    let cells = own.chain(check.right.columns().map(Cell::total));
    Some(Finding::new(FindingCode::Must, cells.collect(), figures))
}

//! One key does not undo what other people have done about a precinct, nor a difference that they must decide about.

use alloc::vec::Vec;

use caucus::{Refusal, UnitId};
use receipt::Leaf;
use receipt::leaf::{Channel, Decision, KeyReference, Review};

use crate::person_keys::{is_same_holder, is_same_person};
use crate::rows::{self, MAX_RIVALS};
use crate::rule_level::RuleLevel;
use crate::second_entry::{attested_figures, differs_from, signers_of_leaf};
use crate::tables::{ApplyError, Fault, Tables};

/// Refuses an operator's entry if she has sent too many for this unit, or if her paper entry differs from the current
/// figures. Any new entry would replace it, and end the review.
pub(crate) fn check_operator_entry<T: Tables>(
    tables: &T,
    unit: &UnitId,
    key: &KeyReference,
) -> Result<(), ApplyError> {
    if !RuleLevel::OVERRIDE_LIMITS.is_active_with_safeguards(tables)? {
        return Ok(());
    }
    let is_this_operator = |signer: &KeyReference| is_same_person(signer, key);
    let mut entry_count = 0_usize;
    let mut paper_entry = None;
    for index in rows::unit_trail(tables, unit)? {
        if let Leaf::Attest(entry) = &*rows::parsed_leaf(tables, index)?
            && signers_of_leaf(tables, index)?.iter().any(is_this_operator)
        {
            entry_count = entry_count.saturating_add(1);
            paper_entry = paper_entry.max((entry.channel == Channel::Paper).then_some(index));
        }
    }
    let differs = match (paper_entry, rows::status(tables, unit)?.head) {
        (Some(paper_entry), Some(head)) => differs_from(
            &attested_figures(tables, paper_entry)?,
            &rows::head_figures(tables, &head)?,
        ),
        (None, _) | (_, None) => false,
    };
    if differs || entry_count >= MAX_RIVALS {
        return Err(Refusal::TooManyRecords.into());
    }
    Ok(())
}

/// Whether a review could overturn two people. One reviewer decides only between two people who differ, about a precinct
/// that was never confirmed, and while the night is open.
pub(crate) fn may_overturn_two_people<T: Tables>(
    tables: &T,
    review: &Review,
) -> Result<bool, Fault> {
    if !settles_figures(review) || !RuleLevel::OVERRIDE_LIMITS.is_active_with_safeguards(tables)? {
        return Ok(false);
    }
    let mut people: Vec<KeyReference> = Vec::new();
    for index in rows::unit_trail(tables, &review.unit)? {
        let leaf = rows::parsed_leaf(tables, index)?;
        if leaf.unit() != Some(&review.unit) || matches!(*leaf, Leaf::Dispute(_)) {
            continue;
        }
        if rows::is_confirmed_after(tables, &review.unit, index)? {
            return Ok(true);
        }
        let signers = signers_of_leaf(tables, index)?;
        if matches!(*leaf, Leaf::Review(_)) && signers.len() == 1 {
            continue;
        }
        for signer in signers {
            if !people.iter().any(|it| is_same_person(it, &signer)) {
                people.push(signer);
            }
        }
    }
    Ok(people.len() > 2 || rows::FIRST_CLOSE.get(tables)?.is_some())
}

/// Whether an act takes or accepts figures of a precinct for which one of its signers has entered figures in another role.
pub(crate) fn reviews_own_entry<'k, T: Tables>(
    tables: &T,
    act: &Leaf,
    mut reviewers: impl Iterator<Item = &'k KeyReference>,
) -> Result<bool, Fault> {
    let Leaf::Review(review) = act else {
        return Ok(false);
    };
    if !settles_figures(review) || !RuleLevel::KEY_HOLDERS.is_in_rule_file(tables)? {
        return Ok(false);
    }
    let mut typists = Vec::new();
    for index in rows::unit_trail(tables, &review.unit)? {
        let leaf = rows::parsed_leaf(tables, index)?;
        if matches!(*leaf, Leaf::Attest(_) | Leaf::Submission(_)) && leaf.unit() == act.unit() {
            typists.extend(signers_of_leaf(tables, index)?);
        }
    }
    Ok(reviewers.any(|reviewer| typists.iter().any(|it| is_same_holder(it, reviewer))))
}

/// Whether a review settles which figures count.
pub(crate) const fn settles_figures(review: &Review) -> bool {
    matches!(review.decision, Decision::Accept | Decision::Take(_))
}

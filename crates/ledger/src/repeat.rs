//! A chair who gets no receipt sends her figures again at the second address, and both reports may arrive. The second
//! one says nothing new, so it is recorded beside the head and is never compared with it.

use receipt::leaf::{Leaf, Submission};
use tlog::LeafHash;

use crate::outcome::Effect;
use crate::rows::{self, HeadRow, MAX_RIVALS, RecordSet, RecordStanding, Signer};
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};
use crate::{second_entry, staleness};

/// The effect of a report that repeats one of its chair's own. That report counts now, or one that she or reviewers
/// have signed after the repeat has replaced it. `None` for any other report.
pub(crate) fn effect_of<T: Tables>(
    tables: &T,
    report: &Submission,
    signers: &[Signer],
    head: &HeadRow,
) -> Result<Option<Effect>, Fault> {
    // Each repeat overtakes a waiting decision, so their number is limited.
    let record_set = RecordSet::Superseded(report.unit.clone());
    if report.channel.is_some()
        || !RuleLevel::REPEAT_IS_NO_RIVAL.is_in_rule_file(tables)?
        || rows::OTHER_RECORDS.with_prefix(tables, &record_set)?.len() >= MAX_RIVALS
    {
        return Ok(None);
    }
    let is_older = Some(report.header.time) <= staleness::signed_at(tables, head.leaf.index)?;
    for index in rows::unit_trail(tables, &report.unit)?.into_iter().rev() {
        let is_head = index == head.leaf.index;
        if let Leaf::Submission(earlier) = &*rows::parsed_leaf(tables, index)?
            && (is_head || is_older && index < head.leaf.index)
            && earlier.unit == report.unit
            && earlier.figures.worksheet == report.figures.worksheet
            && second_entry::keys_of(signers).eq(&second_entry::signers_of_leaf(tables, index)?)
        {
            return Ok(Some(if is_head {
                Effect::Repeated
            } else {
                Effect::Superseded
            }));
        }
    }
    Ok(None)
}

/// Whether the report with this hash is a repeat of the head. Her phone may know only that one.
pub(crate) fn is_repeat_of_head<T: Tables>(
    tables: &T,
    report: &Submission,
    hash: &LeafHash,
    head: &HeadRow,
) -> Result<bool, Fault> {
    let index = rows::LEAF_BY_HASH.get(tables, hash)?;
    let Some(index) = index.filter(|it| *it > head.leaf.index) else {
        return Ok(false);
    };
    let row =
        rows::OTHER_RECORDS.get(tables, &(RecordSet::Superseded(report.unit.clone()), index))?;
    Ok(row.is_some_and(|it| it.standing == RecordStanding::Repeat))
}

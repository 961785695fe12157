//! What the signers of an act had seen, and whether a later leaf has overtaken the act.
//!
//! An act [names](receipt::Header::name_leaf) the newest leaf that its first signer was shown. Offline signers name none.
//! They count as having seen the leaves that were signed and recorded before their time. If the rule file names level 5,
//! they have seen no hold, barrier or recovery, because their clock may be ahead.
//!
//! ```text
//! a publish                        is overtaken by a hold in force, and by a recovery
//! a certification                  is overtaken by a recovery
//! accept, take, void, adopt,       are overtaken by a record of the unit: a report, a second entry,
//! correct, the publish of a unit   a review, a void, a correction or a count
//! a call without a code, an        are too, from level 5
//! answer, a report's refusal
//! ```
//! From [`RuleLevel::BARRIERS`] on, an act's [barrier](crate::barriers) overtakes it too. A dispute is no record, so that
//! an observer cannot delay a decision.

use alloc::vec::Vec;
use core::time::Duration;

use caucus::{Refusal, UnitId};
use receipt::Leaf;
use receipt::leaf::{Decision, Scope, YesNo};
use tlog::{LeafHash, LeafIndex, UnixSeconds};

use crate::override_limits::settles_figures;
use crate::rows::{self, Release};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::{barriers, certification};

/// How far the clock of the publishers who close the night may be behind, and still date the close.
const SLOW_CLOCK_SECONDS: u64 = 300;

/// How much of the log the signers of an act had seen.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SignerKnowledge {
    /// The leaf that the act's id names.
    pub(crate) named_leaf: Option<LeafIndex>,
    time: UnixSeconds,
}

impl SignerKnowledge {
    pub(crate) fn of_act<T: Tables>(tables: &T, act: &Leaf) -> Result<Self, Fault> {
        let Some(header) = act.header() else {
            let named_leaf = None;
            let time = UnixSeconds::new(0);
            return Ok(Self { named_leaf, time });
        };
        let matches = rows::LEAF_BY_HASH.scan(tables, header.named_leaf_prefix(), 1)?;
        Ok(Self {
            named_leaf: matches.first().map(|(_, index)| *index),
            time: header.time,
        })
    }

    pub(crate) fn has_seen<T: Tables>(self, tables: &T, leaf: LeafIndex) -> Result<bool, Fault> {
        if let Some(named_leaf) = self.named_leaf {
            return Ok(leaf <= named_leaf);
        }
        Ok(
            signed_at(tables, leaf)?.is_some_and(|time| time < self.time)
                && recorded_at(tables, leaf)? <= Some(self.time),
        )
    }

    /// What counts for holds, barriers and recoveries.
    fn for_barriers<T: Tables>(self, tables: &T) -> Result<Self, Fault> {
        let has_seen_none =
            self.named_leaf.is_none() && RuleLevel::BARRIERS_IGNORE_TIME.is_in_rule_file(tables)?;
        let named_leaf = self
            .named_leaf
            .or_else(|| has_seen_none.then_some(LeafIndex::new(0)));
        Ok(Self { named_leaf, ..self })
    }

    /// As [`Self::has_seen`]. Released programs name no leaf for some acts that have a barrier. So neither the same
    /// second nor a fast clock of the barrier's signers counts against them.
    fn has_seen_barrier<T: Tables>(self, tables: &T, barrier: LeafIndex) -> Result<bool, Fault> {
        if let Some(named_leaf) = self.named_leaf {
            return Ok(barrier <= named_leaf);
        }
        Ok(recorded_at(tables, barrier)?.or(signed_at(tables, barrier)?) <= Some(self.time))
    }

    /// As [`Self::has_seen`]. A leaf that was lost and sent again follows the recovery, although it is older.
    fn has_seen_recovery<T: Tables>(self, tables: &T, recovery: LeafIndex) -> Result<bool, Fault> {
        let Some(named_leaf) = self.named_leaf.filter(|named_leaf| *named_leaf > recovery) else {
            return self.has_seen(tables, recovery);
        };
        Ok(signed_at(tables, named_leaf)?.max(Some(self.time)) > signed_at(tables, recovery)?)
    }
}

/// Refuses an act that a later leaf has overtaken, and a certification that is dated before its totals. Without
/// safeguards only a recovery overtakes.
pub(crate) fn check<T: Tables>(tables: &T, act: &Leaf) -> Result<(), ApplyError> {
    // Reports are the most frequent notes, and nothing overtakes them.
    let is_stale = if matches!(act, Leaf::Submission(it) if !it.is_call_without_code()) {
        false
    } else if rows::has_safeguards(tables)? {
        overtaking_leaf(tables, act)?.is_some() || is_dated_before_totals(tables, act)?
    } else {
        RuleLevel::RECOVERY_ENDS_ACTS.is_active(tables)?
            && overtaking_recovery(tables, act)?.is_some()
    };
    if is_stale {
        return Err(Refusal::Stale.into());
    }
    Ok(())
}

/// The newest recovery, if a publish or a certification was signed before it. The lost log may have replaced the act.
fn overtaking_recovery<T: Tables>(tables: &T, act: &Leaf) -> Result<Option<LeafIndex>, Fault> {
    let certifies = matches!(act, Leaf::Close(close) if close.certified_totals().is_some());
    if (matches!(act, Leaf::Publish(_))
        || certifies && RuleLevel::RECOVERY_ENDS_ACTS.is_active(tables)?)
        && let Some(recovery) = newest_recovery(tables)?
        && !SignerKnowledge::of_act(tables, act)?
            .for_barriers(tables)?
            .has_seen_recovery(tables, recovery)?
    {
        return Ok(Some(recovery));
    }
    Ok(None)
}

/// Whether a certification's time precedes the act that has written its totals.
pub(crate) fn is_dated_before_totals<T: Tables>(tables: &T, act: &Leaf) -> Result<bool, Fault> {
    let Leaf::Close(close) = act else {
        return Ok(false);
    };
    let end = rows::next_index(tables)?;
    let Some(totals) = close.certified_totals() else {
        return Ok(false);
    };
    if !RuleLevel::BARRIERS.is_active_with_safeguards(tables)?
        || !certification::has_totals(tables, &totals, end)?
    {
        return Ok(false);
    }
    let totals_act = LeafIndex::new(totals.index.get().saturating_sub(1));
    let mut earliest = signed_at(tables, totals_act)?.unwrap_or_default().get();
    if let Some(recorded_seconds) = recorded_at(tables, totals_act)?.map(UnixSeconds::get) {
        earliest = earliest.clamp(
            recorded_seconds.saturating_sub(SLOW_CLOCK_SECONDS),
            recorded_seconds,
        );
    }
    Ok(close.header.time.get() < earliest)
}

/// The newest leaf that has overtaken an act.
pub(crate) fn overtaking_leaf<T: Tables>(
    tables: &T,
    act: &Leaf,
) -> Result<Option<LeafIndex>, Fault> {
    let knowledge = SignerKnowledge::of_act(tables, act)?;
    let barrier_knowledge = knowledge.for_barriers(tables)?;
    let mut newest = overtaking_recovery(tables, act)?;
    if RuleLevel::BARRIERS.is_active_with_safeguards(tables)?
        && let Some(barrier) = barriers::newest_for(tables, act)?
        && !barrier_knowledge.has_seen_barrier(tables, barrier)?
    {
        newest = newest.max(Some(barrier));
    }
    if let Leaf::Publish(_) = act {
        for (_, row) in rows::GATES.all(tables)? {
            if row.release == Release::Withheld && !barrier_knowledge.has_seen(tables, row.leaf)? {
                newest = newest.max(Some(row.leaf));
            }
        }
    }
    if let Some(unit) = &decided_unit(tables, act)? {
        let mut newest_seen = knowledge.named_leaf;
        for hash in quoted_leaves(act) {
            newest_seen = newest_seen.max(rows::LEAF_BY_HASH.get(tables, &hash)?);
        }
        for leaf in records_after(tables, unit, newest_seen)? {
            if !knowledge.has_seen(tables, leaf)? {
                newest = newest.max(Some(leaf));
            }
        }
    }
    Ok(newest)
}

/// The leaf that a new act must name, if it is signed together with the same act for the scopes `other_scopes`.
pub(crate) fn leaf_to_name<T: Tables>(
    tables: &T,
    act: &Leaf,
    other_scopes: &[Scope],
) -> Result<LeafIndex, Fault> {
    let mut newest = newest_recovery(tables)?.max(barriers::newest_for(tables, act)?);
    let unit_id = decided_unit(tables, act)?;
    let mut units: Vec<&UnitId> = unit_id.iter().collect();
    if let Leaf::Publish(_) | Leaf::Hold(_) = act {
        let gates = rows::GATES.all(tables)?.into_iter();
        newest = newest.max(gates.map(|(_, row)| row.leaf).max());
    }
    if let Leaf::Publish(_) = act {
        units.extend(other_scopes.iter().filter_map(unit_of));
    }
    for unit in units {
        newest = newest.max(records_after(tables, unit, newest)?.pop());
    }
    Ok(newest.unwrap_or(LeafIndex::new(0)))
}

/// The unit whose records an act settles or vouches for.
fn decided_unit<T: Tables>(tables: &T, act: &Leaf) -> Result<Option<UnitId>, Fault> {
    let more_go_stale = RuleLevel::MORE_ACTS_GO_STALE.is_active(tables)?;
    let decides = match act {
        Leaf::Review(review) => settles_figures(review),
        // If no figures count, a count that is not adopted refuses the records so far.
        Leaf::Recanvass(count) | Leaf::Recount(count) => {
            count.adopt == YesNo::Yes
                || more_go_stale && rows::status(tables, &count.unit)?.head.is_none()
        }
        Leaf::Submission(report) => more_go_stale && report.is_call_without_code(),
        Leaf::Void(_) | Leaf::CellCorrection(_) => true,
        Leaf::Publish(gate) => return Ok(unit_of(&gate.scope).cloned()),
        Leaf::Answer(answer) => {
            let dispute = rows::LEAF_BY_HASH
                .get(tables, &answer.to)?
                .filter(|_| more_go_stale);
            let dispute = dispute
                .map(|index| rows::parsed_leaf(tables, index))
                .transpose()?;
            return Ok(dispute.and_then(|it| it.unit().cloned()));
        }
        Leaf::Manifest(_)
        | Leaf::Activate(_)
        | Leaf::Attest(_)
        | Leaf::Dispute(_)
        | Leaf::Hold(_)
        | Leaf::Enrol(_)
        | Leaf::Revoke(_)
        | Leaf::Vouchers(_)
        | Leaf::Roster(_)
        | Leaf::Close(_)
        | Leaf::Totals(_)
        | Leaf::Ruling(_)
        | Leaf::Amend(_) => false,
    };
    Ok(act.unit().filter(|_| decides).cloned())
}

const fn unit_of(scope: &Scope) -> Option<&UnitId> {
    match scope {
        Scope::Unit(unit) => Some(unit),
        Scope::All | Scope::County(_) => None,
    }
}

/// The leaves whose hashes an act contains. Its signers have seen them, so no times are compared.
fn quoted_leaves(act: &Leaf) -> Vec<LeafHash> {
    let mut hashes = Vec::new();
    if let Leaf::Void(void) = act {
        hashes.push(void.of);
    } else if let Leaf::CellCorrection(correction) = act {
        hashes.push(correction.of);
    } else if let Leaf::Submission(call) = act {
        hashes.extend(call.supersedes);
    } else if let Leaf::Review(review) = act {
        hashes.push(review.of);
        if let Decision::Take(taken_hash) = review.decision {
            hashes.push(taken_hash);
        }
    }
    hashes
}

/// The records of a unit that follow the leaf `after`, ascending.
fn records_after<T: Tables>(
    tables: &T,
    unit: &UnitId,
    after: Option<LeafIndex>,
) -> Result<Vec<LeafIndex>, Fault> {
    let mut records = Vec::new();
    for index in rows::unit_trail(tables, unit)? {
        if Some(index) > after {
            let leaf = rows::parsed_leaf(tables, index)?;
            if leaf.unit() == Some(unit) && !matches!(*leaf, Leaf::Dispute(_)) {
                records.push(index);
            }
        }
    }
    Ok(records)
}

pub(crate) fn newest_recovery<T: Tables>(tables: &T) -> Result<Option<LeafIndex>, Fault> {
    for (_, row) in rows::MANIFESTS.all(tables)?.into_iter().skip(1).rev() {
        let leaf = rows::parsed_leaf(tables, row.index)?;
        if leaf
            .manifest()
            .is_some_and(|it| it.recovered_prefix.is_some())
        {
            return Ok(Some(row.index));
        }
    }
    Ok(None)
}

/// The nodes' time when a leaf was recorded. It is unknown for leaves from before the rule level, and for recovered ones.
fn recorded_at<T: Tables>(tables: &T, leaf: LeafIndex) -> Result<Option<UnixSeconds>, Fault> {
    let time = rows::RECORDED_AT.get(tables, &leaf)?;
    Ok(time.map(|time| UnixSeconds::new(Duration::from_millis(time.get()).as_secs())))
}

/// The time that a leaf's signers state. Totals have none.
pub(crate) fn signed_at<T: Tables>(
    tables: &T,
    leaf: LeafIndex,
) -> Result<Option<UnixSeconds>, Fault> {
    Ok(rows::parsed_leaf(tables, leaf)?.header().map(|it| it.time))
}

//! The replicated state that has no leaves: the last time, the times of leaves, the rule level, and the authentic notes
//! that were refused. Nothing here can change a published number.
//!
//! A refused note is kept as evidence: two texts with one id, or a second use of a voucher, mean that a key or a
//! voucher is shared or stolen. The last [`KEPT_REFUSALS_PER_KEY`] notes of each key are kept, so that one key cannot displace
//! another's. All refused notes are counted by reason.

use alloc::string::ToString;

use caucus::Refusal;

use crate::changes::Changes;
use crate::command::UnixMillis;
use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::{self, RefusedRow};
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};
use crate::transaction::Transaction;

/// How many refused notes of one key are kept. With a note's 8,192 bytes a key costs 128 KiB at
/// most.
pub const KEPT_REFUSALS_PER_KEY: u64 = 16;

/// Records the latest time, which never goes back. It decides nothing.
pub(crate) fn advance_time<T: Tables>(
    txn: &mut Transaction<'_, T>,
    time: UnixMillis,
) -> Result<(), Fault> {
    if time > rows::LATEST_COMMAND_TIME.get(txn)?.unwrap_or_default() {
        txn.set(rows::LATEST_COMMAND_TIME, time);
    }
    Ok(())
}

/// Records when a note became a leaf. The time that its signers state may be that of a wrong clock, or long ago.
pub(crate) fn record_leaf_time<T: Tables>(
    txn: &mut Transaction<'_, T>,
    time: UnixMillis,
    outcome: &Outcome,
) -> Result<(), Fault> {
    if let Some(leaf) = outcome.leaf()
        && RuleLevel::BARRIERS.is_active_with_safeguards(txn)?
    {
        txn.put(rows::RECORDED_AT, &leaf.index, time);
    }
    Ok(())
}

/// Applies the rules of `level` from the next entry on. A level never goes down.
pub fn raise_rule_level<T: Tables>(tables: &T, level: RuleLevel) -> Result<Changes, Fault> {
    let mut txn = Transaction::new(tables);
    if level.get() > rows::rule_level(tables)? {
        txn.set(rows::RULE_LEVEL, level.get().into());
    }
    txn.update_side_digest()?;
    Ok(txn.into_changes())
}

/// Counts a refused note of known signers and keeps it, unless it is the one kept last.
pub(crate) fn record_refusal<T: Tables>(
    txn: &mut Transaction<'_, T>,
    time: UnixMillis,
    act: &AuthenticAct,
    refusal: &Refusal,
) -> Result<(), Fault> {
    let code = refusal.code().to_string();
    let count = rows::REFUSALS_BY_CODE.get(txn, &code)?.unwrap_or(0);
    txn.put(rows::REFUSALS_BY_CODE, &code, count.saturating_add(1));
    let Some(signer) = act.signers.first() else {
        return Ok(());
    };
    let refusal_count = rows::REFUSALS_BY_KEY.get(txn, &signer.key)?.unwrap_or(0);
    let row = RefusedRow {
        time: time.max(rows::LATEST_COMMAND_TIME.get(txn)?.unwrap_or_default()),
        refusal_code: code,
        note: act.note.bytes().to_vec(),
    };
    if let Some(last) = refusal_count.checked_sub(1)
        && rows::REFUSED_NOTES
            .get(txn, &(signer.key.clone(), ring_position(last)))?
            .is_some_and(|last_row| last_row.note == row.note)
    {
        return Ok(());
    }
    let key = (signer.key.clone(), ring_position(refusal_count));
    txn.put(rows::REFUSED_NOTES, &key, row);
    let refusal_count = refusal_count.saturating_add(1);
    txn.put(rows::REFUSALS_BY_KEY, &signer.key, refusal_count);
    Ok(())
}

/// The position in the ring buffer that keeps a key's n-th refused note.
fn ring_position(number: u64) -> u8 {
    u8::try_from(number.checked_rem(KEPT_REFUSALS_PER_KEY).unwrap_or(0)).unwrap_or(0)
}

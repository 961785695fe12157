//! Refusals that stored logs depend on. They decided which entries became leaves, so they must never change.

use alloc::string::ToString as _;

use caucus::{ColumnId, Refusal};
use receipt::Leaf;
use receipt::leaf::{KeyPurpose, LeafKind, Role, RosterEdit};

use crate::rows;
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};

/// The refusal of a note whose kind starts at a higher level.
///
/// At [`RuleLevel::FIRST`], [`apply()`](crate::apply()) accepts every kind, because auditors and recoveries replay
/// leaves at that level. So a node must ask this before it proposes a new note.
pub fn rule_level_refusal<T: Tables>(tables: &T, note: &[u8]) -> Result<Option<Refusal>, Fault> {
    let level = if LeafKind::Amend.is_heading_of(note) {
        RuleLevel::AMENDMENTS
    } else if LeafKind::Vouchers.is_heading_of(note) {
        RuleLevel::ADDED_VOUCHERS
    } else if LeafKind::CellCorrection.is_heading_of(note) {
        RuleLevel::CELL_CORRECTIONS
    } else if LeafKind::Ruling.is_heading_of(note) {
        RuleLevel::RULINGS
    } else {
        return Ok(None);
    };
    Ok((!level.is_active(tables)?).then_some(Refusal::NeedsUpgrade { level: level.get() }))
}

/// A refusal as all nodes at the current level know it. Its code is a part of the state that they compare.
pub(crate) fn compatible_refusal<T: Tables>(
    tables: &T,
    refusal: Refusal,
) -> Result<Refusal, Fault> {
    Ok(match refusal.code() {
        _ if RuleLevel::DISTINCT_REFUSAL_CODES.is_active(tables)? => refusal,
        "too_many_signers" | "key_files_only" => Refusal::WrongRole,
        "not_in_election" | "needs_upgrade" | "key_in_use" | "second_key" | "sum_too_large" => {
            Refusal::Malformed {
                line: 1,
                what: refusal.to_string(),
            }
        }
        _ => refusal,
    })
}

/// Why a note does not belong in this election, if it uses lines that only another kind of election has.
pub(crate) fn unsupported_syntax<T: Tables>(
    tables: &T,
    leaf: &Leaf,
) -> Result<Option<&'static str>, Fault> {
    if !leaf.fits_first_release()
        && let Some(rules) = rows::rules(tables)?
        && rules.form().column(ColumnId::ATTENDEES).is_some()
    {
        return Ok(Some("this election uses the sheets of Iowa 2020"));
    }
    if let Leaf::Roster(change) = leaf
        && let RosterEdit::Add(unit) = &change.edit
        && unit.sheet_id().is_some()
        && !rows::rules(tables)?.is_some_and(|rules| rules.has_contests())
    {
        return Ok(Some("all precincts of this election have the same sheet"));
    }
    Ok(None)
}

/// The refusal of a leaf that names a reader in an election without an embargo.
pub(crate) fn reader_role_refusal<T: Tables>(
    tables: &T,
    leaf: &Leaf,
) -> Result<Option<Refusal>, Fault> {
    let manifest = leaf.manifest();
    let listed_key = manifest.and_then(|it| it.keys_of(Role::Reader).next());
    let enrols_reader =
        matches!(leaf, Leaf::Enrol(enrol) if enrol.purpose == KeyPurpose::Role(Role::Reader));
    let is_misplaced = (listed_key.is_some() || enrols_reader)
        && rows::rules(tables)?.is_some_and(|it| !it.has_embargo());
    Ok(is_misplaced.then(|| Refusal::NotInElection {
        what: "only an election with an embargo has readers".into(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Memory, raise_rule_level};

    #[test]
    fn premature_refuses_vouchers_below_their_level() {
        let mut state = Memory::new();
        for (level, is_early) in [(1, true), (2, false)] {
            state.absorb(raise_rule_level(&state, RuleLevel::new(level)).unwrap());
            let refusal = rule_level_refusal(&state, b"precinct-tally/vouchers/v1\n").unwrap();
            assert_eq!(refusal.is_some(), is_early);
        }
    }
}

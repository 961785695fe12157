//! Checks that apply to every type of note: steps 1 to 7 of the order of refusals. From step 7 on the note is
//! authentic, and refused notes are kept.
//!
//! ```text
//! 1  too_large, malformed, not_in_election, needs_upgrade
//! 2  its text is a leaf already: the outcome names that leaf, even if the key was revoked since
//!    private_data: refused before step 7, so that no node keeps the note
//! 3  wrong_election (before the first manifest: no_manifest)
//! 4  unknown_unit
//! 5  unknown_key, wrong_role, too_many_signers, key_files_only, too_few_signers, revoked_key
//! 6  bad_signature
//! 7  id_reuse
//! ```
//! Steps 8 to 11 differ by type. Each type's own file has them.

use alloc::boxed::Box;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{Refusal, SubmissionId, UnitId};
use receipt::Manifest;
use receipt::leaf::{KeyPurpose, KeyReference, Leaf, Scope};
use tlog::{Hash, KeyId, KeyName, LeafHash, LeafIndex, SignatureLine, SignedNote, b64};

use crate::examined::{ExaminedNote, KnownKeys, ParsedNote};
use crate::old_rules::{
    compatible_refusal, reader_role_refusal, rule_level_refusal, unsupported_syntax,
};
use crate::outcome::{Effect, Outcome};
use crate::rows::{self, MAX_RIVALS, OtherRecordRow, Signer};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::{contact_details, signers};

/// A note that is signed by active keys of the roles that its type requires.
#[derive(Debug)]
pub(crate) struct AuthenticAct {
    pub(crate) note: SignedNote,
    pub(crate) leaf: Arc<Leaf>,
    pub(crate) leaf_hash: LeafHash,
    pub(crate) text_hash: Hash,
    /// The note's id. A signer uses each id once.
    pub(crate) id: SubmissionId,
    /// Who signed, in the note's order: at least one.
    pub(crate) signers: Vec<Signer>,
    /// Keys that were examined before.
    pub(crate) known_keys: KnownKeys,
}

impl AuthenticAct {
    /// Refuses the act if one of its signers has signed [`MAX_RIVALS`] of these records.
    pub(crate) fn check_rival_limit(
        &self,
        records: &[(LeafIndex, OtherRecordRow)],
    ) -> Result<(), Refusal> {
        for signer in &self.signers {
            let has_signed =
                |row: &OtherRecordRow| row.signers.iter().any(|it| it.key == signer.key);
            if records.iter().filter(|(_, row)| has_signed(row)).count() >= MAX_RIVALS {
                return Err(Refusal::TooManyRecords);
            }
        }
        Ok(())
    }
}

/// The result of the checks that all types share.
#[derive(Debug)]
pub(crate) enum Admission {
    /// It passed. The checks of its type come next.
    Authentic(Box<AuthenticAct>),
    /// The outcome is known already: its text is a leaf, or a check refused it.
    Decided(Outcome),
}

/// Runs the checks that all types of notes share.
pub(crate) fn admit<T: Tables>(
    tables: &T,
    examined_note: ExaminedNote,
) -> Result<Admission, Fault> {
    let refuse = |refusal, head| {
        let refusal = compatible_refusal(tables, refusal)?;
        Ok(Admission::Decided(Outcome::Refused { refusal, head }))
    };
    let parsed = match examined_note.content {
        Ok(parsed) => *parsed,
        Err(unreadable) => return refuse(unreadable.refusal, None),
    };
    if let Some(what) = unsupported_syntax(tables, &parsed.leaf)? {
        let what = what.into();
        return refuse(Refusal::NotInElection { what }, None);
    }
    if let Some(refusal) = rule_level_refusal(tables, parsed.note.bytes())?
        && rows::rule_level(tables)? != RuleLevel::FIRST.get()
    {
        return refuse(refusal, None);
    }
    if let Some(refusal) = reader_role_refusal(tables, &parsed.leaf)? {
        return refuse(refusal, None);
    }
    let unit = subject_unit(&parsed.leaf).cloned();
    let head = || rows::head_of(tables, unit.as_ref());
    if let Some(leaf) = rows::leaf_by_text(tables, &parsed.text_hash)? {
        let effect = Effect::AlreadyRecorded;
        let head = head()?;
        return Ok(Admission::Decided(Outcome::Recorded { effect, leaf, head }));
    }
    if let Some(refusal) = contact_details::refusal(tables, &parsed.leaf)? {
        return refuse(refusal, None);
    }
    match authenticate(tables, parsed) {
        Ok(act) => Ok(Admission::Authentic(Box::new(act))),
        Err(ApplyError::Refused(refusal)) => refuse(refusal, head()?),
        Err(ApplyError::Fault(fault)) => Err(fault),
    }
}

/// The unit that a note is about. It must exist.
pub(crate) fn subject_unit(leaf: &Leaf) -> Option<&UnitId> {
    if let Leaf::Enrol(enrol) = leaf
        && let KeyPurpose::Slot { unit, .. } = &enrol.purpose
    {
        return Some(unit);
    }
    if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf
        && let Scope::Unit(unit) = &gate.scope
    {
        return Some(unit);
    }
    leaf.unit()
}

/// Step 7: an id belongs to the one text for which its signer used it first.
pub(crate) fn check_id_unused<T: Tables>(tables: &T, act: &AuthenticAct) -> Result<(), ApplyError> {
    for signer in &act.signers {
        let id = (signer.key.clone(), act.id);
        if rows::USED_NOTE_IDS.has(tables, &id)? {
            return Err(Refusal::IdReuse.into());
        }
    }
    Ok(())
}

/// Steps 3 to 6.
fn authenticate<T: Tables>(tables: &T, parsed: ParsedNote) -> Result<AuthenticAct, ApplyError> {
    let first_manifest = check_election(tables, &parsed.leaf)?;
    check_unit(tables, &parsed.leaf)?;
    let signers = signers::check(tables, &parsed, first_manifest)?;
    // Totals have no header, and were refused with step 1.
    let id = parsed.leaf.header().ok_or(Refusal::WrongRole)?.id;
    Ok(AuthenticAct {
        note: parsed.note,
        leaf: parsed.leaf,
        leaf_hash: parsed.leaf_hash,
        text_hash: parsed.text_hash,
        id,
        signers,
        known_keys: parsed.known_keys,
    })
}

/// Steps 3 and 4 for an act without signers, which then gets an invented one. Only for previews.
pub(crate) fn admit_unsigned<T: Tables>(
    tables: &T,
    leaf: &Leaf,
) -> Result<AuthenticAct, ApplyError> {
    if let Some(refusal) =
        rule_level_refusal(tables, leaf.text().as_bytes())?.or(reader_role_refusal(tables, leaf)?)
    {
        return Err(refusal.into());
    }
    if let Some(refusal) = contact_details::refusal(tables, leaf)? {
        return Err(refusal.into());
    }
    check_election(tables, leaf)?;
    check_unit(tables, leaf)?;
    let line = SignatureLine {
        name: KeyName::parse("preview").map_err(|_| Refusal::UnknownKey)?,
        id: KeyId::from_bytes([0; 4]),
        body: alloc::vec![0; 64],
    };
    let signer = Signer {
        key: KeyReference::of_line(&line),
        slot: None,
    };
    let note = SignedNote::assemble(&leaf.text(), alloc::vec![line]);
    let note = note.map_err(|error| Refusal::Malformed {
        line: 1,
        what: error.to_string(),
    })?;
    Ok(AuthenticAct {
        leaf_hash: tlog::leaf_hash(note.bytes()),
        text_hash: note.text_hash(),
        note,
        id: leaf.header().ok_or(Refusal::WrongRole)?.id,
        leaf: Arc::new(leaf.clone()),
        signers: alloc::vec![signer],
        known_keys: KnownKeys::none(),
    })
}

fn check_unit<T: Tables>(tables: &T, leaf: &Leaf) -> Result<(), ApplyError> {
    match subject_unit(leaf) {
        Some(unit) if !rows::is_known_unit(tables, unit)? => {
            Err(Refusal::UnknownUnit { unit: unit.clone() }.into())
        }
        Some(_) | None => Ok(()),
    }
}

/// Checks that a note belongs to this election. Returns the manifest if the note is the first one, which creates the
/// election.
fn check_election<'l, T: Tables>(
    tables: &T,
    leaf: &'l Leaf,
) -> Result<Option<&'l Manifest>, ApplyError> {
    let (Some(election), Some(genesis)) = (rows::ELECTION.get(tables)?, rows::GENESIS.get(tables)?)
    else {
        let first_manifest = leaf.manifest().filter(|manifest| manifest.version == 1);
        return Ok(Some(first_manifest.ok_or(Refusal::NoManifest)?));
    };
    let header = leaf.header().ok_or(Refusal::WrongRole)?;
    if header.election != election {
        let expected = election.to_string();
        let found = header.election.to_string();
        return Err(Refusal::WrongElection { expected, found }.into());
    }
    if header.genesis != Some(genesis) {
        // A rehearsal or another instance can have the same name. Only the genesis differs.
        let describe = |hash| alloc::format!("{election}, genesis {}", b64::encode_hash(hash));
        let expected = describe(&genesis);
        let found = header.genesis.as_ref();
        let found = found.map_or_else(|| "-".to_string(), describe);
        return Err(Refusal::WrongElection { expected, found }.into());
    }
    Ok(None)
}

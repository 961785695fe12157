//! Who may read what under an embargo. Nodes enforce it; nothing in the state is encrypted.

use caucus::{LocalTime, Slot, UnitId};
use receipt::leaf::{KeyPurpose, KeyReference, Role, StatedReason};
use receipt::{Leaf, ReadRequest};
use tlog::{LeafIndex, SignedNote, UnixSeconds};

use super::View;
use crate::rows::{self, GrantState, Release};
use crate::tables::{Fault, Tables};
use crate::{embargo, second_entry};

/// The figures that a caller may read, from least to most.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReadAccess {
    Nothing,
    Unit(UnitId),
    Everything,
}

impl ReadAccess {
    pub fn allows_unit(&self, unit: &UnitId) -> bool {
        match self {
            Self::Nothing => false,
            Self::Unit(own_unit) => own_unit == unit,
            Self::Everything => true,
        }
    }

    /// Whether the caller may read this leaf. Leaves about keys and names are public, because verifiers need them. The
    /// reasons of other acts may quote figures.
    pub fn allows_leaf(&self, leaf: &Leaf) -> bool {
        let is_public = matches!(
            leaf,
            Leaf::Manifest(_)
                | Leaf::Activate(_)
                | Leaf::Amend(_)
                | Leaf::Enrol(_)
                | Leaf::Revoke(_)
                | Leaf::Roster(_)
                | Leaf::Vouchers(_)
        );
        is_public
            || *self == Self::Everything
            || leaf.unit().is_some_and(|unit| self.allows_unit(unit))
    }
}

impl<T: Tables> View<'_, T> {
    /// Whether the public may read only published figures, and not the log.
    pub fn is_embargoed(&self) -> Result<bool, Fault> {
        embargo::is_in_force(self.tables)
    }

    /// Whether an embargo is in force, and nothing has been published yet.
    pub fn awaits_first_publication(&self) -> Result<bool, Fault> {
        if !self.is_embargoed()? {
            return Ok(false);
        }
        let gates = rows::GATES.all(self.tables)?;
        Ok(!gates.into_iter().any(|(_, gate)| gate.was_released()))
    }

    /// Whether an embargo is in force that allows no files, and no publish of a part.
    pub fn is_wholly_embargoed(&self) -> Result<bool, Fault> {
        Ok(self.is_embargoed()? && !embargo::can_return(self.tables)?)
    }

    /// When the rules expect the first publication. `None` without a time, and once it has happened.
    pub fn planned_release_time(&self) -> Result<Option<LocalTime>, Fault> {
        if !self.awaits_first_publication()? {
            return Ok(None);
        }
        let rules = rows::rules(self.tables)?;
        Ok(rules.and_then(|rules| rules.planned_release().cloned()))
    }

    /// As [`View::reason_of`], for public documents. Under an embargo a reason may quote unpublished figures. So they give
    /// only reasons about published units, and that of the hold which has closed an open log.
    pub fn public_reason_of(&self, index: LeafIndex) -> Result<Option<StatedReason>, Fault> {
        let reason = self.reason_of(index)?;
        if reason.is_none() || !self.is_embargoed()? || self.is_about_published_unit(index)? {
            return Ok(reason);
        }
        let closing_hold = embargo::EMBARGOING_HOLD.get(self.tables)?;
        let closing_reason = closing_hold.map(|hold| self.reason_of(hold)).transpose()?;
        Ok(reason.filter(|reason| closing_reason.flatten().as_ref() == Some(reason)))
    }

    /// Whether a caller may read a unit's records. Those of a published unit are public.
    pub fn may_read_unit(&self, access: &ReadAccess, unit: &UnitId) -> Result<bool, Fault> {
        Ok(access.allows_unit(unit) || self.release_of(unit)? == Some(Release::Released))
    }

    pub fn may_read(&self, access: &ReadAccess, index: LeafIndex) -> Result<bool, Fault> {
        Ok(*access == ReadAccess::Everything
            || access.allows_leaf(&*rows::parsed_leaf(self.tables, index)?)
            || self.is_about_published_unit(index)?)
    }

    fn is_about_published_unit(&self, index: LeafIndex) -> Result<bool, Fault> {
        let leaf = rows::parsed_leaf(self.tables, index)?;
        // An answer names no unit, but its dispute does.
        if let Leaf::Answer(answer) = &*leaf
            && let Some(dispute) = self.leaf_by_hash(&answer.to)?
        {
            return self.is_about_published_unit(dispute);
        }
        leaf.unit().map_or(Ok(false), |unit| {
            self.may_read_unit(&ReadAccess::Nothing, unit)
        })
    }

    /// What a signed [`ReadRequest`] allows at the time `now`. `None` if its signature is not valid.
    pub fn read_access(
        &self,
        note: &SignedNote,
        now: UnixSeconds,
    ) -> Result<Option<ReadAccess>, Fault> {
        let (Ok(request), [line]) = (ReadRequest::parse(note.text()), note.signatures()) else {
            return Ok(Some(ReadAccess::Nothing));
        };
        let is_valid = request.is_valid_at(now)
            && request.header.genesis == self.genesis()?
            && Some(request.header.election) == rows::ELECTION.get(self.tables)?;
        let key = KeyReference::of_line(line);
        let row = rows::KEYS.get_shared(self.tables, &key)?;
        let Some(row) = row.filter(|row| is_valid && row.is_in_force()) else {
            return Ok(Some(ReadAccess::Nothing));
        };
        let verifier = row.vkey.verifier_key();
        if !verifier.is_ok_and(|verifier| self.tables.accepts(verifier, note.text(), line)) {
            return Ok(None);
        }
        let mut access = ReadAccess::Nothing;
        for grant in row.grants.iter().filter(|it| it.state != GrantState::Ended) {
            access = access.max(self.access_of_place(&key, &grant.purpose)?);
        }
        Ok(Some(access))
    }

    fn access_of_place(&self, key: &KeyReference, place: &KeyPurpose) -> Result<ReadAccess, Fault> {
        Ok(match place {
            // A second entry is independent only if the secretary has not seen the first.
            KeyPurpose::Slot {
                unit,
                slot: Slot::S,
            } if !self.has_full_entry(unit, key)? => ReadAccess::Nothing,
            KeyPurpose::Slot { unit, .. } => ReadAccess::Unit(unit.clone()),
            KeyPurpose::Role(Role::Authority | Role::Observer) => ReadAccess::Nothing,
            KeyPurpose::Role(
                Role::Admin
                | Role::Operator
                | Role::Publisher
                | Role::Reader
                | Role::Registrar
                | Role::Reviewer,
            ) => ReadAccess::Everything,
        })
    }

    /// Whether a key's newest entry for a unit states enough to confirm a report.
    fn has_full_entry(&self, unit: &UnitId, key: &KeyReference) -> Result<bool, Fault> {
        let (Some(entry), Some(unit), Some(rules)) = (
            rows::ATTESTS.get(self.tables, &(unit.clone(), key.clone()))?,
            rows::known_unit(self.tables, unit)?,
            rows::rules(self.tables)?,
        ) else {
            return Ok(false);
        };
        let figures = second_entry::attested_figures(self.tables, entry.leaf)?;
        Ok(second_entry::can_confirm(&figures, &unit, &rules))
    }
}

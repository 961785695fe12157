//! Acts of publishers that wait for a second publisher. Headquarters stores the note with the first signature. The
//! second publisher checks what the act changes, adds a signature and submits the note to the ledger. Only the ledger
//! decides whether it is valid.

use ledger::{Fault, RuleLevel, Tables};
use receipt::Leaf;
use serde::{Deserialize, Serialize};
use tlog::{Hash, SignedNote, VerifierKey, sha256};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::old_rules;
use crate::people::staff::Actor;
use crate::queries::Headquarters;
use crate::signed_requests::has_signed;
use crate::state::person::{Decision, PersonNumber, Role};
use crate::state::rows::{RowKind, Rows};

/// Notes of publishers that wait for a second signature, by the hashes of their texts.
pub(crate) const PROPOSALS: RowKind<Proposal> = RowKind::new("work/proposal/");

/// Most notes that may wait at the same time. Withholding everything takes one for each scope that was published by name.
const MAX_PROPOSALS: usize = 2_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Proposal {
    /// The SHA-256 of the note's text, as hex digits.
    pub(crate) id: String,
    pub(crate) decision: Decision,
    pub(crate) note: String,
}

/// A proposal, as displayed to publishers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Proposal"))]
pub struct ProposalView {
    /// The SHA-256 of the note's text, as hex digits.
    pub id: String,
    /// The number of the publisher who has signed it.
    pub number: PersonNumber,
    /// The publisher's name.
    pub name: String,
    /// When, in Unix milliseconds.
    pub at: u64,
    /// The note.
    pub note: String,
}

impl<T: Tables> Actor<'_, '_, T> {
    /// Stores a note for a second publisher.
    pub(crate) fn propose(&mut self, note: String) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Publisher)?;
        let parsed_note = SignedNote::parse(note.as_bytes());
        let parsed_note = parsed_note.map_err(|error| Refusal::malformed(error.to_string()))?;
        let leaf =
            Leaf::parse(&parsed_note).map_err(|error| Refusal::malformed(error.to_string()))?;
        if !matches!(leaf, Leaf::Publish(_) | Leaf::Hold(_) | Leaf::Close(_)) {
            return Err(Refusal::malformed("publishers do not sign this").into());
        }
        let keys = self.person.keys.iter().map(|key| VerifierKey::parse(key));
        if !keys.flatten().any(|key| has_signed(&key, &parsed_note)) {
            return Err(Refusal::BadSignature.into());
        }
        let mut waiting_count = 0_usize;
        for proposal in self.rows.all(PROPOSALS)? {
            if self.rows.is_recorded(&proposal)? {
                self.rows.remove(PROPOSALS, &proposal.id);
            } else {
                waiting_count = waiting_count.saturating_add(1);
            }
        }
        let max = if self
            .rows
            .has_rule_level(RuleLevel::PROPOSAL_FOR_EACH_SCOPE)?
        {
            MAX_PROPOSALS
        } else {
            old_rules::MAX_PROPOSALS
        };
        if waiting_count >= max {
            return Err(Refusal::malformed("too many acts wait; sign or drop some first").into());
        }
        let id = sha256(parsed_note.text().as_bytes()).to_hex();
        let proposal = Proposal {
            id: id.clone(),
            decision: self.decision_now(),
            note,
        };
        self.rows.put(PROPOSALS, &id, &proposal);
        Ok(DeskReply::DONE)
    }

    /// Drops a waiting note. Any publisher may do this, because no publisher must sign it.
    pub(crate) fn drop_proposal(&mut self, id: &str) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Publisher)?;
        if self.rows.get(PROPOSALS, id)?.is_none() {
            return Err(Refusal::NoItem.into());
        }
        self.rows.remove(PROPOSALS, id);
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Headquarters<'_, T> {
    /// Acts of publishers that wait for a second signature, the oldest first.
    pub fn proposals(&self) -> Result<Vec<ProposalView>, Fault> {
        let mut views = Vec::new();
        for proposal in self.rows.all(PROPOSALS)? {
            if !self.rows.is_recorded(&proposal)? {
                let Decision { by, at } = proposal.decision;
                views.push(ProposalView {
                    id: proposal.id,
                    number: by,
                    name: self.rows.name_of(Some(by))?.unwrap_or_default(),
                    at,
                    note: proposal.note,
                });
            }
        }
        views.sort_by_key(|proposal| proposal.at);
        Ok(views)
    }
}

impl<T: Tables> Rows<'_, T> {
    fn is_recorded(&self, proposal: &Proposal) -> Result<bool, Fault> {
        match Hash::from_hex(&proposal.id) {
            Some(hash) => Ok(self.ledger().leaf_by_text(&hash)?.is_some()),
            None => Ok(false),
        }
    }
}

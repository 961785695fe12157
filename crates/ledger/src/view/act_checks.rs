//! What the ledger asks of an act that is not recorded yet: its signers, and the leaves that they must have seen.

use receipt::Leaf;
use receipt::leaf::Scope;
use tlog::LeafIndex;

use super::View;
use crate::outcome::LeafRef;
use crate::rule_level::RuleLevel;
use crate::staleness::{self, SignerKnowledge};
use crate::tables::{Fault, Tables};
use crate::{rows, signers};

impl<T: Tables> View<'_, T> {
    pub fn has_safeguards(&self) -> Result<bool, Fault> {
        rows::has_safeguards(self.tables)
    }

    /// How many people must sign an act now.
    pub fn signers_needed(&self, act: &Leaf) -> Result<u32, Fault> {
        signers::min_signers(self.tables, act.signers(), act)
    }

    /// Whether only key holders certify in this election, with their files.
    pub fn key_holders_certify(&self) -> Result<bool, Fault> {
        RuleLevel::KEY_HOLDERS.is_in_rule_file(self.tables)
    }

    /// Whether headquarters' cards cannot sign an act now.
    pub fn needs_key_files(&self, act: &Leaf) -> Result<bool, Fault> {
        signers::needs_key_files(self.tables, act)
    }

    /// The leaf that a new act must [name](Leaf::naming_seen_leaf). A publish or hold can be signed together with the same act
    /// for the scopes `other_scopes`; all of them name this leaf. There must be a manifest.
    pub fn leaf_to_name(&self, act: &Leaf, other_scopes: &[Scope]) -> Result<LeafRef, Fault> {
        let index = staleness::leaf_to_name(self.tables, act, other_scopes)?;
        rows::leaf_ref(self.tables, index)
    }

    /// The leaf that an act's id names, if the log has it.
    pub fn leaf_named_by(&self, act: &Leaf) -> Result<Option<LeafIndex>, Fault> {
        Ok(SignerKnowledge::of_act(self.tables, act)?.named_leaf)
    }

    /// Whether the signers of an act had seen a leaf: by the leaf that the act names, or else by the signed times.
    pub fn signers_have_seen(&self, act: &Leaf, leaf: LeafIndex) -> Result<bool, Fault> {
        SignerKnowledge::of_act(self.tables, act)?.has_seen(self.tables, leaf)
    }

    /// The newest leaf that the signers of an act should have seen, and had not, such as a hold or a certification. With
    /// safeguards the act is then refused as stale.
    pub fn overtaking_leaf(&self, act: &Leaf) -> Result<Option<LeafIndex>, Fault> {
        staleness::overtaking_leaf(self.tables, act)
    }

    /// Whether a certification is refused as stale, because its time precedes its totals.
    pub fn is_dated_before_totals(&self, act: &Leaf) -> Result<bool, Fault> {
        staleness::is_dated_before_totals(self.tables, act)
    }
}

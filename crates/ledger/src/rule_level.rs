//! The rule level: which rules apply to an entry of the log.
//!
//! If a release changes a rule for entries, the change must start at the same entry on every node. That entry raises
//! the level. It is written once every member supports the level; earlier entries keep the old rules. A node of an
//! earlier release reads the entry as an empty note, refuses it and goes on.
//!
//! The level is not in the tree, and auditors replay the leaves at level 0. So a change may refuse notes that were
//! accepted before, but must not give a leaf another meaning, unless the election's rule file names the level.

use crate::rows;
use crate::tables::{Fault, Tables};

/// A set of rules. Each level includes all changes of the lower ones.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, derive_more::Display,
)]
pub struct RuleLevel(u32);

impl RuleLevel {
    /// The rules of the first release.
    pub const FIRST: Self = Self(0);

    /// Acts of people at headquarters carry a proof that every node checks.
    pub const PROVEN_DESK_ACTIONS: Self = Self(1);
    /// One person counts as one signer, however many keys sign.
    pub const ONE_PERSON_ONE_SIGNER: Self = Self(1);
    /// Headquarters: idle sessions end, wrong PINs lock a card for a time, and people must have entered their PIN
    /// recently to decide about people and keys.
    pub const SESSION_AND_PIN_LIMITS: Self = Self(1);
    /// Headquarters calls an item recorded only if the log has the leaf.
    pub const RECORDED_LEAF_EXISTS: Self = Self(1);
    /// Headquarters limits photographs for each precinct and sender, and shows those of known senders first.
    pub const PHOTOGRAPH_LIMITS: Self = Self(1);
    /// Headquarters: two people enter a call's figures one after the other, and the entries are kept until a report is
    /// recorded.
    pub const SEPARATE_ENTRIES: Self = Self(1);
    /// Headquarters: a picture may show several sheets, the chair is asked about illegible figures, readers settle
    /// their differences, and every unit under review is given to reviewers.
    pub const SETTLED_READINGS: Self = Self(1);
    /// Headquarters: supervisors open items and assign them, moving several people does not empty a queue, and people
    /// can comment on precincts.
    pub const SUPERVISION: Self = Self(1);
    /// Headquarters keeps enough proposals of publishers to withhold every county and precinct by name.
    pub const PROPOSAL_FOR_EACH_SCOPE: Self = Self(2);
    /// Headquarters gives an operator a call that lacks only her signature before all others.
    pub const SIGNATURES_FIRST: Self = Self(2);
    /// The authority corrects names and adds groups with leaves of the kind `amend`.
    pub const AMENDMENTS: Self = Self(2);
    /// Registrars give an added unit telephone codes with a leaf of the kind `vouchers`.
    pub const ADDED_VOUCHERS: Self = Self(2);
    /// With safeguards, a certification or a hold ends the acts that were signed before it.
    pub const BARRIERS: Self = Self(3);

    /// With safeguards, an operator cannot replace her differing paper entry, and one reviewer cannot overturn two people.
    pub const OVERRIDE_LIMITS: Self = Self(3);

    /// Headquarters: a dispute is a task, a correction ends its question, and desks learn of each change.
    pub const TASKS_FOLLOW_LOG: Self = Self(3);

    /// The reason of an act has no telephone number and no mail address.
    pub(crate) const NO_CONTACTS_IN_REASONS: Self = Self(5);

    /// A recovery ends the certifications that were signed before it. Without safeguards it now ends publications too.
    pub(crate) const RECOVERY_ENDS_ACTS: Self = Self(4);

    /// If the rule file names it: figures that reviewers choose settle the records and disputes that they had seen.
    pub(crate) const DECISIONS_SETTLE: Self = Self(4);

    /// If the rule file names it: only key files sign a certification and the decisions after it, and one holder's
    /// roles count as one person.
    pub(crate) const KEY_HOLDERS: Self = Self(4);

    /// If the rule file names it: two reviewers can record a call without a code.
    pub(crate) const CALLS_WITHOUT_CODE: Self = Self(4);

    /// If the rule file names it: parts can be published during an embargo, and a hold of everything brings it back.
    pub(crate) const EMBARGO_RETURNS: Self = Self(5);

    /// If the rule file names it: a report from long before a live election opens is a trial, and does not count.
    pub const TRIALS: Self = Self(5);

    /// If the rule file names it: an act's time proves nothing about holds, barriers and recoveries.
    pub const BARRIERS_IGNORE_TIME: Self = Self(5);

    /// If the rule file names it: a hold ends the publications within its scope, and a recovery ends all.
    pub(crate) const PUBLICATIONS_END: Self = Self(5);

    /// Reviewers change single cells with leaves of the kind `correction`.
    pub const CELL_CORRECTIONS: Self = Self(5);

    /// The authority records the party's decisions with leaves of the kind `ruling`.
    pub(crate) const RULINGS: Self = Self(5);

    /// A later record also overtakes a call without a code, an answer, and the refusal of a report.
    pub(crate) const MORE_ACTS_GO_STALE: Self = Self(5);

    /// Refusals have their own codes, instead of `malformed` and `wrong_role`.
    pub(crate) const DISTINCT_REFUSAL_CODES: Self = Self(5);

    /// Headquarters: a count that was not adopted is a task.
    pub const RECOUNTS_ARE_TASKS: Self = Self(5);

    /// Headquarters: a chair's report ends her reminder, and a blank call ends when its operator leaves it.
    pub const NEEDLESS_CALLS_END: Self = Self(5);

    /// Headquarters: signing out ends all of a person's sessions at that desk.
    pub const SIGN_OUT_ENDS_SESSIONS: Self = Self(5);

    /// Headquarters: a chair's question stays until a volunteer has had it on her screen.
    pub const QUESTIONS_STAY: Self = Self(5);

    /// Headquarters: figures that an operator has taken over in a call do not return to the person who typed them.
    pub const CALL_DRAFTS_CHANGE_OWNER: Self = Self(5);

    /// Headquarters: a review has the photograph from which a supervisor has begun it.
    pub const REVIEWS_KEEP_PHOTOGRAPHS: Self = Self(5);

    /// Headquarters: a photograph that one person has read comes first.
    pub const SECOND_READINGS_FIRST: Self = Self(5);

    /// Headquarters: a person who is admitted again under her name is the same person.
    pub const READMISSION_KEEPS_PERSON: Self = Self(5);

    /// No move changes what is shown, and a message goes to a whole county. If the rule file names it: so does a
    /// publication or hold.
    pub const WHOLE_COUNTIES: Self = Self(5);

    /// If the rule file names it: only with the paper does a recanvass confirm the figures of a call without a code.
    pub(crate) const CALLS_NEED_PAPER: Self = Self(5);

    /// If the rule file names it: a chair's repeat of her own figures is no rival.
    pub(crate) const REPEAT_IS_NO_RIVAL: Self = Self(5);

    /// Headquarters: a saved list of staff can come back without its lost cards.
    pub const STAFF_WITHOUT_LOST_CARDS: Self = Self(5);

    /// The level of 1.3.0, the oldest release that may run in one cluster with this build.
    pub const OLDEST_PEER: Self = Self(4);

    /// The highest level that this build supports. New clusters start with it.
    pub const NEWEST: Self = Self(5);

    pub const fn new(level: u32) -> Self {
        Self(level)
    }

    pub const fn get(self) -> u32 {
        self.0
    }

    /// Whether the rules of this level apply to the next entry.
    pub fn is_active<T: Tables>(self, tables: &T) -> Result<bool, Fault> {
        Ok(rows::rule_level(tables)? >= self.0)
    }

    /// Whether the election's rule file names this level, or a higher one.
    pub fn is_in_rule_file<T: Tables>(self, tables: &T) -> Result<bool, Fault> {
        Ok(rows::rules(tables)?.is_some_and(|rules| rules.rule_level() >= self.0))
    }

    /// As [`Self::is_active`], for a rule that only elections with safeguards have.
    pub(crate) fn is_active_with_safeguards<T: Tables>(self, tables: &T) -> Result<bool, Fault> {
        Ok(self.is_active(tables)? && rows::has_safeguards(tables)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Memory, View, raise_rule_level};

    #[test]
    fn level_holds_once_it_is_reached() {
        let mut state = Memory::new();
        let later = RuleLevel::new(7);
        for (level, is_active) in [(6, false), (7, true), (8, true)] {
            state.absorb(raise_rule_level(&state, RuleLevel::new(level)).unwrap());
            assert_eq!(later.is_active(&state).unwrap(), is_active, "level {level}");
        }
    }

    #[test]
    fn a_change_holds_from_its_level_on_and_a_level_never_goes_down() {
        let mut state = Memory::new();
        let is_active = |state: &Memory| RuleLevel::ONE_PERSON_ONE_SIGNER.is_active(state).unwrap();
        assert!(!is_active(&state));
        state.absorb(raise_rule_level(&state, RuleLevel::NEWEST).unwrap());
        assert!(is_active(&state));
        let digest = View::new(&state).side_digest().unwrap();
        assert_ne!(digest, crate::EMPTY_DIGEST, "nodes compare their levels");

        assert!(
            raise_rule_level(&state, RuleLevel::FIRST)
                .unwrap()
                .is_empty()
        );
        assert_eq!(View::new(&state).rule_level().unwrap(), RuleLevel::NEWEST);
    }
}

//! Shared parts of the ledger's tests: a made-up election, and a state that is checked at every step.

pub(crate) mod election;
pub(crate) mod random_acts;
pub(crate) mod script;
pub(crate) mod second_verifier;
pub(crate) mod timed;

use ledger::{
    Command, Effect, Memory, Outcome, RowSource, RuleLevel, Table, apply, check, check_results,
    raise_rule_level,
};

use election::Election;

/// A state in memory. Its invariants are checked after every command, and a refused command must not change it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct CheckedNight {
    pub(crate) state: Memory,
}

impl CheckedNight {
    /// The state before the first command.
    pub(crate) fn empty() -> Self {
        Self {
            state: Memory::new(),
        }
    }

    /// The state after the first manifest.
    pub(crate) fn of(election: &Election) -> Self {
        let mut night = Self::empty();
        let outcome = night.apply(&election.first_command());
        assert!(outcome.effect() == Some(Effect::Applied), "{outcome:?}");
        night
    }

    /// Applies the rules of this level from the next command on.
    pub(crate) fn raise_level(&mut self, level: RuleLevel) {
        let changes = raise_rule_level(&self.state, level).unwrap();
        self.state.absorb(changes);
    }

    /// Applies a command and checks everything.
    pub(crate) fn apply(&mut self, command: &Command) -> Outcome {
        let outcome = self.apply_unchecked(command);
        for checked in [check(&self.state), check_results(&self.state)] {
            if let Err(broken) = checked {
                panic!("after {outcome:?}: {broken}");
            }
        }
        outcome
    }

    /// Applies a command. If it is refused or known already, every row derived from leaves must stay the same.
    pub(crate) fn apply_unchecked(&mut self, command: &Command) -> Outcome {
        let before = leaf_rows(&self.state);
        let (outcome, changes) = apply(&self.state, command).unwrap();
        self.state.absorb(changes);
        if matches!(outcome.effect(), None | Some(Effect::AlreadyRecorded)) {
            assert_eq!(
                leaf_rows(&self.state),
                before,
                "{outcome:?} changed something"
            );
        }
        outcome
    }
}

/// Every row derived from leaves.
pub(crate) fn leaf_rows(state: &Memory) -> Vec<(Table, Vec<u8>, Vec<u8>)> {
    let tables = Table::ALL
        .iter()
        .filter(|table| table.row_source() == RowSource::Leaves);
    tables
        .flat_map(|table| {
            state
                .rows(*table)
                .map(|(key, value)| (*table, key.to_vec(), value.to_vec()))
        })
        .collect()
}

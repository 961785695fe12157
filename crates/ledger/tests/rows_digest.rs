//! Nodes of different versions compare their states, so the same commands must give the same rows in every version.

#[cfg(test)]
mod tests {
    use crate::common::random_acts::{CommandBuilder, actions};
    use ledger::{Memory, Table, apply};
    use proptest::strategy::{Strategy, ValueTree};
    use proptest::test_runner::TestRunner;

    /// If only the generator of the nights has changed, record the new digest.
    const DIGEST: &str = "9jEiSR2/I6Tqso6mtyH5JI0oF+p4OiDnKvoWydTer04=";

    #[test]
    fn apply_writes_the_recorded_rows_for_40_nights() {
        let mut runner = TestRunner::deterministic();
        let mut night_digests = Vec::new();
        for _ in 0..40 {
            let actions = actions().new_tree(&mut runner).unwrap().current();
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut state = Memory::new();
            let mut bytes = Vec::new();
            for command in &commands {
                let (_, changes) = apply(&state, command).unwrap();
                state.absorb(changes);
                // Add every row of the state after every command.
                for table in Table::ALL {
                    for (key, value) in state.rows(*table) {
                        bytes.push(table.id());
                        bytes.extend(key);
                        bytes.push(0xff);
                        bytes.extend(value);
                    }
                }
            }
            night_digests.extend_from_slice(tlog::sha256(&bytes).as_bytes());
        }
        assert_eq!(
            tlog::b64::encode_hash(&tlog::sha256(&night_digests)),
            DIGEST
        );
    }
}

//! Prints a digest of all rows that 400 random nights write, to compare it before and after a change.
#[cfg(test)]
mod common;
#[cfg(test)]
mod tests {
    use crate::common::cast::{Cast, actions};
    use ledger::{Memory, Table, apply};
    use proptest::strategy::{Strategy, ValueTree};
    use proptest::test_runner::TestRunner;

    #[test]
    fn digest_of_all_rows() {
        let mut runner = TestRunner::deterministic();
        let mut all = Vec::new();
        let mut counts = std::collections::BTreeMap::new();
        for _ in 0..400 {
            let actions = actions().new_tree(&mut runner).unwrap().current();
            let (_, commands) = Cast::new().play(&actions);
            let mut state = Memory::new();
            let mut bytes = Vec::new();
            for command in &commands {
                let (_, changes) = apply(&state, command).unwrap();
                state.absorb(changes);
                // Add every row of the state after every command.
                for table in Table::ALL {
                    for (key, value) in state.rows(*table) {
                        *counts.entry(*table).or_insert(0_u64) += 1;
                        bytes.push(table.id());
                        bytes.extend(key);
                        bytes.push(0xff);
                        bytes.extend(value);
                    }
                }
            }
            all.extend_from_slice(merkle::sha256(&bytes).as_bytes());
        }
        println!("{counts:?}");
        println!("ALL ROWS {:?}", merkle::sha256(&all));
    }
}

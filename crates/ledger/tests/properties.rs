//! Properties of every sequence of commands, one test each.

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use caucus::{Basis, Slot};
    use ledger::{
        Changes, Command, Effect, ExaminedNote, KnownKeys, LeafRef, Memory, Overlay, Replay,
        ReplayError, RowSource, Table, UnixMillis, View, apply, check, replay,
    };
    use proptest::prelude::*;
    use receipt::{Leaf, ShortCode};
    use tlog::{Hash, LeafIndex, TreeSize};

    use crate::common::election::Election;
    use crate::common::random_acts::{Action, CommandBuilder, actions};
    use crate::common::{CheckedNight, leaf_rows};

    fn leaves(state: &Memory) -> Vec<Vec<u8>> {
        state
            .rows(Table::Leaf)
            .map(|(_, leaf)| leaf.to_vec())
            .collect()
    }

    /// The people of the manifest, and every chair of the roll.
    fn keys_of(election: &Election) -> KnownKeys {
        let people = election
            .manifest
            .keys
            .iter()
            .map(|person| person.key.to_string());
        let units = election.roster.units().flat_map(|unit| {
            let slots = Slot::ALL.iter();
            slots.map(|slot| format!("{}/{slot}", unit.id))
        });
        let chairs = units.map(|key_name| election.key(&key_name).verifier().to_string());
        KnownKeys::from_vkeys(people.chain(chairs))
    }

    fn replay_with_keys(
        leaves: &[Vec<u8>],
        election: &Election,
        keys: &Arc<KnownKeys>,
    ) -> Result<Memory, ReplayError> {
        let mut replay = Replay::new(&election.files, Memory::new());
        for leaf in leaves {
            replay.push_examined(ExaminedNote::of(leaf, keys))?;
        }
        replay.finish()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        /// After every command all invariants hold, time does not go back, and every leaf stays the same.
        #[test]
        fn invariants_hold_after_every_command(actions in actions()) {
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in commands {
                let before = leaves(&night.state);
                let time = View::new(&night.state).latest_command_time().unwrap();
                night.apply(&command);
                let after = leaves(&night.state);
                prop_assert_eq!(&after[..before.len()], &before[..]);
                prop_assert!(View::new(&night.state).latest_command_time().unwrap() >= time);
            }
        }

        /// Commands applied in batches on an overlay write the same rows as the same commands one by one.
        #[test]
        fn a_batch_is_its_commands_one_by_one(actions in actions(), batch_size in 1_usize..8) {
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut one_by_one = Memory::new();
            let mut outcomes = Vec::new();
            for command in &commands {
                let (outcome, changes) = apply(&one_by_one, command).unwrap();
                one_by_one.absorb(changes);
                outcomes.push(outcome);
            }
            let mut batched = Memory::new();
            let mut batch_outcomes = Vec::new();
            for batch in commands.chunks(batch_size) {
                let mut overlay = Overlay::new(&batched);
                for command in batch {
                    let (outcome, changes) = apply(&overlay, command).unwrap();
                    overlay.absorb(changes);
                    batch_outcomes.push(outcome);
                }
                let changes = overlay.into_changes();
                prop_assert!(are_in_order(&changes));
                batched.absorb(changes);
            }
            prop_assert_eq!(outcomes, batch_outcomes);
            prop_assert_eq!(one_by_one, batched);
        }

        /// The leaves and the manifest's files alone give the same rows, digests and totals.
        #[test]
        fn replay_gives_the_same_state(actions in actions()) {
            let (election, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let replayed = replay(leaves(&night.state), &election.files).unwrap();
            prop_assert_eq!(leaf_rows(&replayed), leaf_rows(&night.state));
            let (ours, theirs) = (View::new(&night.state), View::new(&replayed));
            let size = ours.tree_size().unwrap();
            prop_assert_eq!(ours.leaf_digest(size).unwrap(), theirs.leaf_digest(size).unwrap());
            for basis in Basis::ALL {
                prop_assert_eq!(ours.totals(basis).unwrap(), theirs.totals(basis).unwrap());
                prop_assert_eq!(ours.results(basis).unwrap(), theirs.results(basis).unwrap());
            }
        }

        /// Leaves that were examined beforehand, with all keys known, give the same state as without known keys. A leaf
        /// with a changed signature is refused in the same way.
        #[test]
        fn examining_beforehand_gives_the_same_state(
            actions in actions(),
            leaf_choice in any::<prop::sample::Index>(),
        ) {
            let (election, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let mut leaves = leaves(&night.state);
            let keys = Arc::new(keys_of(&election));
            let replayed = replay_with_keys(&leaves, &election, &keys).unwrap();
            prop_assert_eq!(leaf_rows(&replayed), leaf_rows(&night.state));
            let leaf_index = leaf_choice.index(leaves.len());
            let offset = leaves[leaf_index].len() - 20;
            leaves[leaf_index][offset] = if leaves[leaf_index][offset] == b'A' { b'B' } else { b'A' };
            let refused = replay_with_keys(&leaves, &election, &keys).unwrap_err();
            prop_assert_eq!(refused, replay(&leaves, &election.files).unwrap_err());
        }

        /// Every leaf is found by its short code, and every complete subtree by its level and index. Beyond the tree
        /// nothing is found.
        #[test]
        fn leaves_and_subtrees_are_found(actions in actions()) {
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let view = View::new(&night.state);
            let mut level_hashes: Vec<Hash> = Vec::new();
            for (index, leaf) in (0..).zip(leaves(&night.state)) {
                let hash = tlog::leaf_hash(&leaf);
                let found = view.leaves_by_code(&ShortCode::of_leaf(&hash)).unwrap();
                prop_assert_eq!(found, [LeafRef { index: LeafIndex::new(index), hash }]);
                level_hashes.push(*hash.as_hash());
            }
            let unknown_hash = tlog::leaf_hash(b"nobody sent this");
            prop_assert_eq!(view.leaves_by_code(&ShortCode::of_leaf(&unknown_hash)).unwrap(), []);
            for level in 0..8 {
                for (index, hash) in (0..).zip(&level_hashes) {
                    prop_assert_eq!(view.subtree_hash(level, index).unwrap(), Some(*hash));
                }
                let beyond = u64::try_from(level_hashes.len()).unwrap();
                prop_assert_eq!(view.subtree_hash(level, beyond).unwrap(), None);
                let (pairs, _) = level_hashes.as_chunks::<2>();
                level_hashes = pairs.iter().map(|[left, right]| tlog::node_hash(left, right)).collect();
            }
        }

        /// If a leaf is missing, replay fails or gives another root.
        #[test]
        fn replay_notices_another_history(actions in actions(), leaf_index in any::<prop::sample::Index>()) {
            let (election, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let mut leaves = leaves(&night.state);
            prop_assume!(leaves.len() > 1);
            let leaf_index = 1 + leaf_index.index(leaves.len() - 1);
            leaves.remove(leaf_index);
            let root = View::new(&night.state).root().unwrap();
            if let Ok(other) = replay(&leaves, &election.files) {
                prop_assert_ne!(View::new(&other).root().unwrap(), root);
            }
        }

        /// Reports of different units are independent: in any order they give the same heads, standings and totals.
        #[test]
        fn order_of_units_is_irrelevant(actions in actions(), seed in any::<u64>()) {
            let only_reports: Vec<Action> = actions
                .into_iter()
                .filter(|action| matches!(action, Action::Report { .. } | Action::Attest { .. }))
                .collect();
            let (election, commands) = CommandBuilder::new().into_commands(&only_reports);
            let unit_of = |command: &Command| {
                let ledger::CommandBody::Note { bytes } = &command.body else { return None };
                Leaf::parse_entry(bytes).ok()?.0.unit().cloned()
            };
            // Reorder the units, but keep the order of commands within each unit.
            let mut reordered = commands.clone();
            reordered.sort_by_key(|command| {
                unit_of(command).map(|unit| {
                    tlog::sha256(format!("{seed} {unit}").as_bytes())
                })
            });
            let (mut one, mut other) = (CheckedNight::empty(), CheckedNight::empty());
            for command in &commands {
                one.apply_unchecked(command);
            }
            for command in &reordered {
                other.apply_unchecked(command);
            }
            let (one, other) = (View::new(&one.state), View::new(&other.state));
            for basis in Basis::ALL {
                prop_assert_eq!(one.totals(basis).unwrap(), other.totals(basis).unwrap());
            }
            prop_assert_eq!(one.unit_counts().unwrap(), other.unit_counts().unwrap());
            for unit in election.roster.units() {
                let (one, other) =
                    (one.unit(&unit.id).unwrap().unwrap(), other.unit(&unit.id).unwrap().unwrap());
                prop_assert_eq!(one.standing, other.standing);
                prop_assert_eq!(one.review_codes, other.review_codes);
                prop_assert_eq!(one.worksheet, other.worksheet);
                prop_assert_eq!(one.head.map(|head| head.hash), other.head.map(|head| head.hash));
            }
        }

        /// Every leaf has a valid proof in every later tree, and every tree extends every earlier one.
        #[test]
        fn proofs_hold_at_every_size(actions in actions()) {
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let view = View::new(&night.state);
            let last = view.tree_size().unwrap();
            for size in (1..=last.get()).map(TreeSize::new) {
                let root = view.root_at(size).unwrap().unwrap();
                let consistency = view.consistency_proof(size, last).unwrap();
                prop_assert!(consistency.verify(size, last, &root, &view.root().unwrap()).is_ok());
                for index in (0..size.get()).map(LeafIndex::new) {
                    let leaf = tlog::leaf_hash(&view.leaf(index).unwrap().unwrap());
                    let proof = view.inclusion_proof(index, size).unwrap();
                    prop_assert!(proof.verify(index, size, leaf, &root).is_ok());
                }
            }
            prop_assert!(view.root_at(TreeSize::new(last.get() + 1)).unwrap().is_none());
        }

        /// If any row is changed or removed, an invariant is violated.
        #[test]
        fn no_row_can_be_touched_unnoticed(
            actions in actions(),
            table in any::<prop::sample::Index>(),
            row_index in any::<prop::sample::Index>(),
            byte in any::<prop::sample::Index>(),
        ) {
            let (_, commands) = CommandBuilder::new().into_commands(&actions);
            let mut night = CheckedNight::empty();
            for command in &commands {
                night.apply_unchecked(command);
            }
            let tables: Vec<Table> = Table::ALL
                .iter()
                .copied()
                .filter(|table| table.row_source() == RowSource::Leaves)
                .filter(|table| night.state.rows(*table).next().is_some())
                .collect();
            let table = tables[table.index(tables.len())];
            let rows: Vec<_> = night.state.rows(table).collect();
            let (key, value) = rows[row_index.index(rows.len())];
            let (key, mut value) = (key.to_vec(), value.to_vec());
            let mut without_row = night.state.clone();
            without_row.absorb(row_change(table, key.clone(), None));
            prop_assert!(check(&without_row).is_err(), "nothing noticed a missing row of `{table}`");
            if !value.is_empty() {
                let byte = byte.index(value.len());
                value[byte] ^= 1;
                let mut touched = night.state.clone();
                touched.absorb(row_change(table, key, Some(value)));
                prop_assert!(check(&touched).is_err(), "nothing noticed a changed row of `{table}`");
            }
        }
    }

    fn row_change(table: Table, key: Vec<u8>, value: Option<Vec<u8>>) -> Changes {
        Changes {
            rows: vec![ledger::Row {
                table,
                key,
                value: value.map(Into::into),
            }],
        }
    }

    fn are_in_order(changes: &Changes) -> bool {
        changes
            .rows
            .is_sorted_by(|a, b| (a.table, &a.key) < (b.table, &b.key))
    }

    /// The side digest depends on time and refused notes, and no other row does.
    #[test]
    fn the_side_digest_covers_what_has_no_leaf() {
        let election = Election::new("night");
        let note = election.report("a", "P-1", &[50, 30, 20]);
        let mut early = CheckedNight::of(&election);
        let mut late = CheckedNight::of(&election);
        let digest = |night: &CheckedNight| View::new(&night.state).side_digest().unwrap();
        assert_eq!(digest(&early), digest(&late));
        early.apply(&Command::note(UnixMillis::new(10), note.bytes()));
        late.apply(&Command::note(UnixMillis::new(20), note.bytes()));
        assert_ne!(digest(&early), digest(&late));
        assert_eq!(leaf_rows(&early.state), leaf_rows(&late.state));
        // An earlier time is not recorded.
        let before = digest(&late);
        let outcome = late.apply(&Command::note(UnixMillis::new(5), note.bytes()));
        assert_eq!(outcome.effect(), Some(Effect::AlreadyRecorded));
        assert_eq!(digest(&late), before);
    }

    /// Nodes compare these digests, so the bytes of a state must not change unnoticed.
    #[test]
    fn the_digests_of_a_fixed_night_are_these() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        for (id, unit) in [("a", "P-1"), ("b", "S-1"), ("c", "P-4")] {
            night.apply(&Command::note(
                UnixMillis::new(9),
                election.report(id, unit, &[40, 40, 20]).bytes(),
            ));
        }
        let view = View::new(&night.state);
        let digest = view
            .leaf_digest(view.tree_size().unwrap())
            .unwrap()
            .unwrap();
        assert_eq!(
            (
                digest.to_hex().as_str(),
                view.side_digest().unwrap().to_hex().as_str()
            ),
            (
                "d3f4dfd3d3e8bdba6c9e8f40eca731d25c60fad41d31c68148bc50794077d5e8",
                "cf2fc050039fa3e02e067aa8df8d5e7a3903b9347cc41613c10d1e5745bba57a"
            )
        );
    }
}

//! Later manifest versions: only their differences take effect, and changes by other leaves persist.

#[cfg(test)]
mod tests {
    use caucus::{Slot, UnitId};
    use ledger::{Command, Outcome, ReplayError, Table, View, replay};
    use receipt::leaf::{
        Activate, Close, Earlier, Enrol, KeyPurpose, KeyReference, Revoke, Role, StatedReason,
    };
    use receipt::{CountedFile, Leaf, Manifest, Policy, RecoveredPrefix, VersionStart};
    use tlog::{LeafIndex, TreeSize};

    use crate::common::CheckedNight;
    use crate::common::election::{Election, node_line, note_command, note_id, voucher};

    fn reason() -> StatedReason {
        StatedReason::parse("for the test").unwrap()
    }

    /// A version after the first, with another id.
    fn next_version(election: &Election, before: &Manifest) -> Manifest {
        let mut manifest = before.clone();
        manifest.version = before.version + 1;
        manifest.previous_hash = Some(tlog::sha256(before.text().as_bytes()));
        manifest.header.genesis = Some(election.genesis());
        manifest.header.id = note_id(&format!("version {}", manifest.version));
        manifest
    }

    fn add_file(election: &mut Election, text: String) -> tlog::Hash {
        let hash = tlog::sha256(text.as_bytes());
        election.files.insert(hash, text.into_bytes());
        hash
    }

    fn add_policies(election: &mut Election, manifest: &mut Manifest) {
        manifest.receipt_policy_hash =
            add_file(election, Policy::of_receipt_level(manifest).to_string());
        manifest.final_policy_hash = add_file(election, Policy::final_policy_file(manifest));
    }

    fn assert_applied(night: &mut CheckedNight, command: &Command) {
        let outcome = night.apply(command);
        assert_eq!(outcome.name(), "applied", "{outcome:?}");
    }

    fn refusal_code(night: &mut CheckedNight, command: &Command) -> &'static str {
        let outcome = night.apply(command);
        let Outcome::Refused { refusal, .. } = outcome else {
            panic!("not refused: {outcome:?}");
        };
        refusal.code()
    }

    fn revoke(election: &Election, key: &str) -> Command {
        let key = election.key(key);
        let leaf = Leaf::Revoke(Revoke {
            header: election.header(&format!("revoke {}", key.verifier())),
            key: KeyReference {
                name: key.verifier().name().clone(),
                id: key.verifier().id(),
            },
            earlier: Earlier::Stand,
            reason: reason(),
        });
        note_command(&election.sign(&leaf, &["registrar1", "registrar2"]))
    }

    /// The first version with these changes: operator3 is replaced by operator4, P-4 has another chair's key, and P-5
    /// has another first voucher.
    fn second_version(election: &mut Election) -> Manifest {
        let mut second = next_version(election, &election.manifest);
        let removed_key = election.key("operator3").verifier().clone();
        second.keys.retain(|person| person.key != removed_key);
        let key = election.key("operator4").verifier().clone();
        second.keys.push(receipt::PersonKey {
            role: Role::Operator,
            key,
        });
        second
            .keys
            .sort_by_key(|person| format!("{} {}", person.role, person.key));
        let roll = String::from_utf8(election.files[&second.roll.hash].clone()).unwrap();
        let old = election.key("P-4/a");
        let new = election.key("P-4/a/2");
        let unit = UnitId::parse("P-5").unwrap();
        let hash_of = |number| tlog::b64::encode_hash(&voucher(number).hash(&unit));
        let mut lines: Vec<String> = roll
            .replace(&old.verifier().to_string(), &new.verifier().to_string())
            .replace(&hash_of(1), &hash_of(5))
            .lines()
            .map(str::to_string)
            .collect();
        lines.sort();
        let hash = add_file(election, lines.join("\n") + "\n");
        second.roll = CountedFile {
            count: second.roll.count,
            hash,
        };
        second
    }

    fn enrol(election: &Election, unit: &str, key: &str) -> Command {
        let leaf = Leaf::Enrol(Enrol {
            header: election.header(&format!("enrol {key}")),
            purpose: KeyPurpose::Slot {
                unit: UnitId::parse(unit).unwrap(),
                slot: Slot::A,
            },
            key: election.key(key).verifier().clone(),
            replaces: None,
            reason: reason(),
        });
        note_command(&election.sign(&leaf, &["registrar1", "registrar2"]))
    }

    #[test]
    fn later_version_keeps_the_changes_of_leaves() {
        let mut election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        assert_applied(&mut night, &revoke(&election, "P-1/a"));
        assert_applied(&mut night, &revoke(&election, "operator1"));
        assert_applied(&mut night, &enrol(&election, "P-2", "P-2/a/2"));
        let second = second_version(&mut election);
        assert_applied(
            &mut night,
            &election.manifest_command(&second, &["A1", "A2"]),
        );
        let report_by = |unit: &str, key: &str| {
            let submission = election.submission(key, unit, &[50, 30, 20]);
            note_command(&election.sign(&submission.into(), &[key]))
        };
        assert_eq!(
            refusal_code(&mut night, &report_by("P-1", "P-1/a")),
            "revoked_key"
        );
        assert_eq!(night.apply(&report_by("P-2", "P-2/a/2")).name(), "recorded");
        let view = View::new(&night.state);
        let leaf = view.manifests().unwrap()[1].index.get();
        let version_at = |size| {
            let manifest = view.manifest_at(TreeSize::new(size)).unwrap();
            manifest.map(|manifest| manifest.version)
        };
        assert_eq!(
            (
                version_at(0),
                version_at(1),
                version_at(leaf),
                version_at(leaf + 1)
            ),
            (None, Some(1), Some(1), Some(2))
        );
    }

    #[test]
    fn later_version_applies_its_differences() {
        let mut election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        let second = second_version(&mut election);
        assert_applied(
            &mut night,
            &election.manifest_command(&second, &["A1", "A2"]),
        );
        let report_by = |key: &str| {
            let submission = election.submission(key, "P-4", &[50, 30, 20]);
            note_command(&election.sign(&submission.into(), &[key]))
        };
        assert_eq!(refusal_code(&mut night, &report_by("P-4/a")), "revoked_key");
        assert_eq!(night.apply(&report_by("P-4/a/2")).name(), "recorded");
        let by_phone = |id: &str, number, operators: [&str; 2]| {
            let mut submission = election.submission(id, "P-5", &[5, 5]);
            submission.channel = Some(receipt::leaf::Channel::Phone);
            submission.voucher = Some(voucher(number));
            note_command(&election.sign(&submission.into(), &operators))
        };
        let by_removed_key = by_phone("a", 5, ["operator2", "operator3"]);
        assert_eq!(refusal_code(&mut night, &by_removed_key), "revoked_key");
        let old_voucher = by_phone("b", 1, ["operator2", "operator4"]);
        assert_eq!(refusal_code(&mut night, &old_voucher), "voucher_unknown");
        let new_voucher = by_phone("c", 5, ["operator2", "operator4"]);
        assert_eq!(night.apply(&new_voucher).name(), "recorded");
    }

    /// A key that was enrolled on the night, or revoked, does not become a second signer if a later version lists it
    /// under another name.
    #[test]
    fn a_later_version_gives_no_second_name_to_a_key() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        let leaf = Leaf::Enrol(Enrol {
            header: election.header("enrol operator4"),
            purpose: KeyPurpose::Role(Role::Operator),
            key: election.key("operator4").verifier().clone(),
            replaces: None,
            reason: reason(),
        });
        let registrars = ["registrar1", "registrar2"];
        assert_applied(
            &mut night,
            &note_command(&election.sign(&leaf, &registrars)),
        );
        assert_applied(&mut night, &revoke(&election, "operator1"));
        let version_with_key = |word: &str, name: &str| {
            let mut second = next_version(&election, &election.manifest);
            let removed_key = election.key("operator1").verifier().clone();
            second.keys.retain(|person| person.key != removed_key);
            let name = tlog::KeyName::parse(&format!("night/hq/{name}")).unwrap();
            let key = tlog::SignerKey::from_seed(name, election.key(word).seed());
            second.keys.push(receipt::PersonKey {
                role: Role::Operator,
                key: key.verifier().clone(),
            });
            second
                .keys
                .sort_by_key(|person| format!("{} {}", person.role, person.key));
            election.manifest_command(&second, &["A1", "A2"])
        };
        for word in ["operator1", "operator4"] {
            let renamed = version_with_key(word, "another");
            assert_eq!(refusal_code(&mut night, &renamed), "bad_manifest", "{word}");
        }
        assert_applied(&mut night, &version_with_key("operator4", "operator4"));
    }

    /// A used voucher stays used, even if one version leaves it out and the next lists it again.
    #[test]
    fn a_used_voucher_does_not_come_back_with_a_later_version() {
        let mut election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        let by_phone = |election: &Election, id: &str| {
            let mut submission = election.submission(id, "P-5", &[5, 5]);
            submission.channel = Some(receipt::leaf::Channel::Phone);
            submission.voucher = Some(voucher(1));
            note_command(&election.sign(&submission.into(), &["operator1", "operator2"]))
        };
        assert_eq!(night.apply(&by_phone(&election, "a")).name(), "recorded");
        let second = second_version(&mut election);
        let mut third = next_version(&election, &second);
        third.roll = election.manifest.roll;
        for version in [&second, &third] {
            assert_applied(
                &mut night,
                &election.manifest_command(version, &["A1", "A2"]),
            );
        }
        assert_eq!(
            refusal_code(&mut night, &by_phone(&election, "b")),
            "voucher_used"
        );
    }

    #[test]
    fn a_successor_replaces_a_node_only_after_it_was_activated() {
        let mut election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        let mut successor = next_version(&election, &election.manifest);
        successor.takes_effect = VersionStart::OnceActivated;
        successor.nodes[2] = successor.spares.remove(0);
        add_policies(&mut election, &mut successor);
        let version = election.manifest_command(&successor, &["A1", "A2"]);
        assert_eq!(refusal_code(&mut night, &version), "not_activated");
        let activate = Leaf::Activate(Activate {
            header: election.header("activate"),
            manifest: tlog::sha256(successor.text().as_bytes()),
            reason: reason(),
        });
        assert_applied(
            &mut night,
            &note_command(&election.sign(&activate, &["admin1", "admin2"])),
        );
        assert_applied(&mut night, &version);
        // An ordinal is never reused for another node.
        let mut third = next_version(&election, &successor);
        third.takes_effect = VersionStart::WithItsLeaf;
        let mut line = node_line(&third.origin, 9);
        line.ordinal = 3;
        third.spares = vec![line];
        assert_eq!(
            refusal_code(
                &mut night,
                &election.manifest_command(&third, &["A1", "A2"])
            ),
            "bad_manifest"
        );
    }

    #[test]
    fn a_recovered_log_goes_on_where_its_manifest_says() {
        let mut election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        night.apply(&note_command(&election.report("a", "P-1", &[50, 30, 20])));
        let (size, root) = {
            let view = View::new(&night.state);
            (view.tree_size().unwrap(), view.root().unwrap())
        };
        let mut version = next_version(&election, &election.manifest);
        let origin = version.origin.clone();
        version.origin = tlog::Origin::parse_election("tally.example/night/r2").unwrap();
        version.nodes = (5..=7)
            .map(|ordinal| node_line(&version.origin, ordinal))
            .collect();
        version.spares = Vec::new();
        add_policies(&mut election, &mut version);
        let recovered = |size: u64, root| {
            Some(RecoveredPrefix {
                origin: origin.clone(),
                size: TreeSize::new(size),
                root,
            })
        };
        assert_eq!(
            refusal_code(
                &mut night,
                &election.manifest_command(&version, &["A1", "A2"])
            ),
            "bad_manifest"
        );
        for wrong in [
            recovered(size.get() + 1, root),
            recovered(size.get(), tlog::sha256(b"another root")),
        ] {
            version.recovered_prefix = wrong;
            let command = election.manifest_command(&version, &["A1", "A2"]);
            assert_eq!(refusal_code(&mut night, &command), "bad_manifest");
        }
        version.recovered_prefix = recovered(size.get(), root);
        assert_applied(
            &mut night,
            &election.manifest_command(&version, &["A1", "A2"]),
        );
        // The chairs' keys stay valid, because the genesis is the same.
        let report = election.report("b", "P-2", &[10, 20, 30]);
        assert_eq!(night.apply(&note_command(&report)).name(), "recorded");
    }

    #[test]
    fn recovery_restores_amendments_and_makes_an_earlier_publish_stale() {
        let mut election = Election::with_safeguards("night");
        let mut night = CheckedNight::of(&election);
        let first_hash = View::new(&night.state).leaf(LeafIndex::new(0)).unwrap();
        let first_hash = tlog::leaf_hash(&first_hash.unwrap());
        let act = |kind: &str, line: &str, signers: [&str; 2]| {
            let header = election.header(line);
            let text = format!("precinct-tally/{kind}/v1\n{header}{line}\nreason test\n");
            election.sign(
                &Leaf::parse_text(&text)
                    .unwrap()
                    .naming_seen_leaf(&first_hash),
                &signers,
            )
        };
        let old_publish = act("publish", "scope all", ["publisher1", "publisher2"]);
        let amendment = act("amend", "edit add ames Ann Ames", ["A1", "A2"]);
        let forged = act(
            "amend",
            "edit add best Bo Best",
            ["publisher1", "publisher2"],
        );
        let view = View::new(&night.state);
        let mut version = next_version(&election, &election.manifest);
        version.recovered_prefix = Some(RecoveredPrefix {
            origin: version.origin.clone(),
            size: view.tree_size().unwrap(),
            root: view.root().unwrap(),
        });
        version.origin = tlog::Origin::parse_election("tally.example/night/r2").unwrap();
        version.nodes = (5..=7).map(|it| node_line(&version.origin, it)).collect();
        version.spares = Vec::new();
        add_policies(&mut election, &mut version);
        for note in [&amendment, &forged] {
            add_file(
                &mut election,
                String::from_utf8(note.bytes().to_vec()).unwrap(),
            );
        }
        assert_applied(
            &mut night,
            &election.manifest_command(&version, &["A1", "A2"]),
        );

        let view = View::new(&night.state);
        assert_eq!(view.tree_size().unwrap().get(), 3);
        let restored = view.leaf(LeafIndex::new(2)).unwrap().unwrap();
        assert_eq!(restored, amendment.bytes());
        assert_eq!(
            refusal_code(&mut night, &note_command(&old_publish)),
            "stale"
        );
    }

    /// Replay does not trust a totals leaf: its bytes must equal the derived ones.
    #[test]
    fn replay_compares_derived_leaves_and_misses_files() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        night.apply(&note_command(&election.report("a", "P-1", &[50, 30, 20])));
        let close = Leaf::Close(Close {
            header: election.header("close"),
            reason: reason(),
        });
        assert_applied(
            &mut night,
            &note_command(&election.sign(&close, &["publisher1", "publisher2"])),
        );
        let leaves: Vec<Vec<u8>> = night
            .state
            .rows(Table::Leaf)
            .map(|(_, leaf)| leaf.to_vec())
            .collect();
        assert_eq!(leaves.len(), 4);
        let failed_at = |leaves: &[Vec<u8>], files| match replay(leaves, files) {
            Err(ReplayError::Leaf { index, .. }) => Some(index),
            Ok(_) | Err(ReplayError::Fault(_)) => None,
        };
        assert_eq!(failed_at(&leaves, &election.files), None);
        let text = String::from_utf8(leaves[3].clone()).unwrap();
        let mut altered_leaves = leaves.clone();
        altered_leaves[3] = text.replacen(" 50 ", " 51 ", 1).into_bytes();
        assert_ne!(altered_leaves, leaves, "the totals show the figures");
        assert_eq!(failed_at(&altered_leaves, &election.files), Some(3));
        assert_eq!(failed_at(&leaves[..3], &election.files), Some(3));
        altered_leaves = leaves.clone();
        altered_leaves.remove(2);
        assert_eq!(failed_at(&altered_leaves, &election.files), Some(2));
        let mut files = election.files.clone();
        files.remove(&election.manifest.roster.hash);
        assert_eq!(failed_at(&leaves, &files), Some(0));
        let view = View::new(&night.state);
        assert_eq!(view.first_close().unwrap(), Some(LeafIndex::new(2)));
    }
}

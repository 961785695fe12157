//! Tests which bundles open as an election.

use receipt::leaf::Role;
use receipt::{
    Bundle, BundleError, Election, Fingerprint, Manifest, Policy, RecoveredPrefix, VersionStart,
};
use tlog::{Origin, SignedCheckpoint, TreeSize, sha256};

use crate::fixture::{
    Log, ORIGIN, ROSTER, bundle, election, files, genesis, log_key_of, manifest, next_version,
    node_cosignature, node_line, person_key, roll, sign, sign_checkpoint, sign_manifest, slot_key,
    with_policies,
};

const NEW_ORIGIN: &str = "tally.example/caucus-2028-ia/r2";

fn open(bundle: &Bundle) -> Result<Election, BundleError> {
    Election::open(bundle, Fingerprint::of(genesis()))
}

fn assert_does_not_follow(bundle: &Bundle, why: &str) {
    match open(bundle) {
        Err(BundleError::DoesNotFollow { what, .. }) => assert!(what.contains(why), "{what}"),
        other => panic!("expected {why:?}, got {other:?}"),
    }
}

/// Version 2: node n2 is replaced by the spare n4.
fn with_n2_replaced() -> Manifest {
    let mut second = next_version(&manifest());
    let spare = second.spares.pop().unwrap();
    second.nodes.remove(1);
    second.nodes.push(spare);
    second.takes_effect = VersionStart::OnceActivated;
    with_policies(second)
}

/// Version 2 on a new log that continues from the first 5 leaves of the old one.
fn recovery_manifest() -> Manifest {
    let mut second = next_version(&manifest());
    second.recovered_prefix = Some(RecoveredPrefix {
        origin: Origin::parse_election(ORIGIN).unwrap(),
        size: TreeSize::new(5),
        root: sha256(b"root"),
    });
    second.origin = Origin::parse_election(NEW_ORIGIN).unwrap();
    second.nodes = (11..=13)
        .map(|n| node_line(NEW_ORIGIN, n, &format!("r{n}")))
        .collect();
    second.spares.clear();
    with_policies(second)
}

#[test]
fn a_bundle_opens_with_its_hash_or_its_code() {
    let bundle = bundle(&[(&manifest(), None)]);
    let whole = Fingerprint::of(genesis());
    for pinned in [
        whole,
        Fingerprint::parse(&whole.short_code().to_string()).unwrap(),
    ] {
        let election = Election::open(&bundle, pinned).unwrap();
        assert_eq!(election.genesis(), &genesis());
        assert_eq!(election.latest_version().roster().unit_count(), 2);
    }
    let other = Election::open(&bundle, Fingerprint::of(sha256(b"another")));
    assert!(matches!(other, Err(BundleError::NotPinned { .. })));
}

#[test]
fn the_order_of_files_and_versions_does_not_matter() {
    let first = manifest();
    let second = with_n2_replaced();
    let mut unsorted: Vec<Vec<u8>> = files(&[&first, &second]).into_values().collect();
    unsorted.insert(3, sign_manifest(&second).bytes().to_vec());
    unsorted.push(sign_manifest(&first).bytes().to_vec());
    unsorted.push(b"a letter that nobody asked for\n".to_vec());
    let election = open(&Bundle::from_files(unsorted)).unwrap();
    assert_eq!(election.versions().len(), 2);
    assert_eq!(
        election.latest_version().manifest().version,
        1,
        "nothing proves that version 2 is in force"
    );
}

#[test]
fn every_file_must_be_there_and_be_what_it_should() {
    let whole = bundle(&[(&manifest(), None)]);
    for hash in whole.files.keys() {
        let mut partial_bundle = whole.clone();
        partial_bundle.files.remove(hash);
        assert!(matches!(
            open(&partial_bundle),
            Err(BundleError::MissingFile { .. })
        ));
        let mut changed = whole.clone();
        changed.files.insert(*hash, b"changed".to_vec());
        assert_eq!(open(&changed).unwrap_err(), BundleError::WrongHash);
    }
    assert_eq!(
        open(&Bundle::default()).unwrap_err(),
        BundleError::NoManifest
    );
}

/// Opens an election whose first manifest was changed, with these additional files.
fn open_changed(
    change: impl FnOnce(&mut Manifest),
    more: &[String],
) -> Result<Election, BundleError> {
    let mut first = manifest();
    change(&mut first);
    let mut bundle = bundle(&[(&first, None)]);
    for file in more {
        bundle
            .files
            .insert(sha256(file.as_bytes()), file.clone().into_bytes());
    }
    Election::open(&bundle, Fingerprint::of(first.genesis()))
}

#[test]
fn the_policy_files_are_the_quorums_that_follow_from_the_manifest() {
    let mut weaker = manifest();
    weaker.nodes.pop();
    for wrong in [
        Policy::of_receipt_level(&weaker).to_string(),
        Policy::final_policy_file(&manifest()),
        Policy::of_receipt_level(&manifest())
            .to_string()
            .replace("group nodes 2", "group nodes 1"),
    ] {
        let opened = open_changed(
            |manifest| manifest.receipt_policy_hash = sha256(wrong.as_bytes()),
            std::slice::from_ref(&wrong),
        );
        assert!(
            matches!(
                opened,
                Err(BundleError::BadFile {
                    what: "receipt policy",
                    ..
                })
            ),
            "{wrong}"
        );
    }
    let receipt_policy_text = Policy::of_receipt_level(&manifest()).to_string();
    let opened = open_changed(
        |manifest| manifest.final_policy_hash = sha256(receipt_policy_text.as_bytes()),
        std::slice::from_ref(&receipt_policy_text),
    );
    assert!(matches!(
        opened,
        Err(BundleError::BadFile {
            what: "final policy",
            ..
        })
    ));
    // Comments and white space do not change a policy.
    let commented =
        format!("# majority\n\n{}", Policy::of_receipt_level(&manifest())).replace(' ', "\t");
    let commented = commented.replace("#\t", "# ");
    let opened = open_changed(
        |manifest| manifest.receipt_policy_hash = sha256(commented.as_bytes()),
        std::slice::from_ref(&commented),
    );
    assert!(opened.is_ok(), "{opened:?}");
}

#[test]
fn without_an_outside_witness_nothing_is_ever_final() {
    let mut unwitnessed = manifest();
    unwitnessed.witnesses.clear();
    let unwitnessed = with_policies(unwitnessed);
    let file = Policy::final_policy_file(&unwitnessed);
    let policy = Policy::parse(&file).unwrap();
    let quorums = file.lines().filter(|line| line.starts_with("quorum "));
    assert_eq!(quorums.count(), 1, "{file}");
    // Every program that reads the file must refuse: all nodes together are not enough.
    let nodes = unwitnessed.nodes.iter().map(|node| node.id.as_str());
    assert!(!policy.quorum_met(&nodes.collect()), "{file}");
    let last_witness = policy.witnesses().last().unwrap();
    assert_eq!(
        last_witness.key.public_bytes(),
        sha256(b"tally/nobody 0").as_bytes()
    );
    let election = Election::open(
        &bundle(&[(&unwitnessed, None)]),
        Fingerprint::of(unwitnessed.genesis()),
    )
    .unwrap();
    assert!(election.latest_version().final_policy().is_none());
}

/// Earlier releases wrote a file that ends before its quorum. Manifests refer to it by its hash.
#[test]
fn a_final_policy_without_a_quorum_is_still_read_where_no_witness_is_named() {
    let mut unwitnessed = manifest();
    unwitnessed.witnesses.clear();
    let mut unwitnessed = with_policies(unwitnessed);
    let current_file = Policy::final_policy_file(&unwitnessed);
    let (nodes, _) = current_file.split_once('#').unwrap();
    let legacy_file =
        format!("{nodes}# no outside witness is named, so nothing reaches final level\n");
    unwitnessed.final_policy_hash = sha256(legacy_file.as_bytes());
    let mut legacy_bundle = bundle(&[(&unwitnessed, None)]);
    let other = legacy_bundle
        .files
        .insert(unwitnessed.final_policy_hash, legacy_file.into_bytes());
    assert_eq!(other, None);
    let election = Election::open(&legacy_bundle, Fingerprint::of(unwitnessed.genesis())).unwrap();
    assert!(election.latest_version().final_policy().is_none());
    // A file that is cut off elsewhere is refused.
    unwitnessed.final_policy_hash = sha256(nodes.as_bytes());
    let mut cut_bundle = bundle(&[(&unwitnessed, None)]);
    let cut = nodes.as_bytes().to_vec();
    cut_bundle.files.insert(unwitnessed.final_policy_hash, cut);
    assert!(Election::open(&cut_bundle, Fingerprint::of(unwitnessed.genesis())).is_err());
}

#[test]
fn counts_and_names_in_the_files_are_held_against_the_manifest() {
    let assert_bad_file = |opened: Result<Election, BundleError>, file: &str| match opened {
        Err(BundleError::BadFile { what, .. }) => assert_eq!(what, file),
        other => panic!("{file}: {other:?}"),
    };
    assert_bad_file(
        open_changed(|manifest| manifest.roster.count = 3, &[]),
        "roster",
    );
    assert_bad_file(
        open_changed(|manifest| manifest.roll.count = 5, &[]),
        "roll",
    );
    let with_roll = |file: String| {
        let count = u64::try_from(file.lines().count()).unwrap();
        open_changed(
            |manifest| {
                manifest.roll = receipt::CountedFile {
                    count,
                    hash: sha256(file.as_bytes()),
                };
            },
            std::slice::from_ref(&file),
        )
    };
    assert!(with_roll(roll()).is_ok());
    // A key under another unit's name; a unit that is not in the roster; one key for two slots.
    assert_bad_file(
        with_roll(format!("P-1 a {}\n", slot_key("P-2", "a").verifier())),
        "roll",
    );
    assert_bad_file(
        with_roll(format!("P-9 a {}\n", slot_key("P-9", "a").verifier())),
        "roll",
    );
    let [name_a, name_b] = ["a", "b"].map(|slot| slot_key("P-1", slot).verifier().name().clone());
    let seed = slot_key("P-1", "a").seed();
    let [a, b] = [name_a, name_b].map(|name| tlog::SignerKey::from_seed(name, seed));
    assert_bad_file(
        with_roll(format!("P-1 a {}\nP-1 b {}\n", a.verifier(), b.verifier())),
        "roll",
    );
    let roster = ROSTER
        .replace("Second", "2nd")
        .replace("roster/v1", "roster/v2");
    let opened = open_changed(
        |manifest| manifest.roster.hash = sha256(roster.as_bytes()),
        std::slice::from_ref(&roster),
    );
    assert_bad_file(opened, "roster");
}

#[test]
fn version_2_is_signed_by_the_authority_of_version_1() {
    let mut second = next_version(&manifest());
    // The new version names a new authority, which may not sign this version yet.
    let new_key = person_key(Role::Authority, 7).verifier().clone();
    second.keys.retain(|person| person.role != Role::Authority);
    second.keys.push(receipt::PersonKey {
        role: Role::Authority,
        key: new_key.clone(),
    });
    second
        .keys
        .sort_by_key(|person| format!("{} {}", person.role, person.key));
    second.authority = receipt::Authority {
        threshold: 1,
        names: vec![new_key.name().clone()],
    };
    let mut bundle = bundle(&[(&manifest(), None), (&second, Some(7))]);
    assert_eq!(
        open(&bundle).unwrap().latest_version().manifest().version,
        2
    );
    bundle.manifests[1].note = sign(&second.text(), &[person_key(Role::Authority, 7)]);
    assert!(matches!(
        open(&bundle),
        Err(BundleError::NotEndorsed { version: 2, .. })
    ));
}

#[test]
fn a_version_follows_from_the_one_before_it() {
    let first = manifest();
    let bundle_with = |change: fn(&mut Manifest), leaf: Option<u64>| {
        let mut second = next_version(&manifest());
        change(&mut second);
        let second = with_policies(second);
        bundle(&[(&manifest(), None), (&second, leaf)])
    };
    assert!(open(&bundle_with(|_| {}, Some(7))).is_ok());
    assert_does_not_follow(
        &bundle_with(|it| it.version = 3, Some(7)),
        "number is not one more",
    );
    assert_does_not_follow(
        &bundle_with(|it| it.previous_hash = Some(sha256(b"x")), Some(7)),
        "not in the bundle",
    );
    assert_does_not_follow(
        &bundle_with(|it| it.header.genesis = Some(sha256(b"x")), Some(7)),
        "another election",
    );
    assert_does_not_follow(
        &bundle_with(|it| it.kind = receipt::ElectionKind::Rehearsal, Some(7)),
        "rehearsal",
    );
    assert_does_not_follow(&bundle_with(|_| {}, Some(0)), "leaf");
    let third = next_version(&next_version(&first));
    let bundle = bundle(&[
        (&first, None),
        (&next_version(&first), None),
        (&third, Some(9)),
    ]);
    assert_does_not_follow(&bundle, "the version before it is not");
}

/// Several versions that were signed before the night may follow the same one. In one log only one of them
/// can be in force, so a bundle that states a leaf for a second one is refused.
#[test]
fn of_two_successors_one_is_in_force() {
    let mut other = next_version(&manifest());
    other.takes_effect = VersionStart::OnceActivated;
    let one = with_n2_replaced();
    let other = with_policies(other);
    let bundle_of_both = |leaf| bundle(&[(&manifest(), None), (&one, Some(7)), (&other, leaf)]);
    assert!(
        open(&bundle_of_both(None)).is_ok(),
        "one waits for its activation"
    );
    assert_does_not_follow(&bundle_of_both(Some(9)), "follows the same one");
}

#[test]
fn ordinals_and_ids_are_never_used_again() {
    let bundle_with = |change: fn(&mut Manifest)| {
        let mut second = next_version(&manifest());
        change(&mut second);
        bundle(&[(&manifest(), None), (&with_policies(second), Some(7))])
    };
    // Node 2 leaves, and another machine takes its ordinal, or its name.
    assert_does_not_follow(
        &bundle_with(|it| it.nodes[1] = node_line(ORIGIN, 2, "n9")),
        "reuses an ordinal, id or key",
    );
    assert_does_not_follow(
        &bundle_with(|it| {
            it.nodes.remove(1);
            it.nodes.push(node_line(ORIGIN, 9, "n2"));
        }),
        "reuses an ordinal, id or key",
    );
    let bundle = bundle(&[(&manifest(), None), (&with_n2_replaced(), Some(7))]);
    assert!(open(&bundle).is_ok(), "a spare keeps its own line");
}

#[test]
fn the_version_in_force_is_the_one_at_the_checkpoints_size() {
    let bundle = bundle(&[(&manifest(), None), (&with_n2_replaced(), Some(7))]);
    let election = open(&bundle).unwrap();
    let origin = Origin::parse_election(ORIGIN).unwrap();
    let version_at = |size| {
        election
            .version_in_force(&origin, TreeSize::new(size))
            .unwrap()
            .manifest()
            .version
    };
    assert_eq!(
        [version_at(1), version_at(7), version_at(8), version_at(100)],
        [1, 1, 2, 2]
    );
    assert!(election.version_in_force(&origin, TreeSize::ZERO).is_none());
    let stranger = Origin::parse_election("tally.example/other").unwrap();
    assert!(
        election
            .version_in_force(&stranger, TreeSize::new(9))
            .is_none()
    );
}

#[test]
fn a_recovered_log_goes_on_under_a_new_name_and_the_old_receipts_stay_good() {
    let second = recovery_manifest();
    let election = open(&bundle(&[(&manifest(), None), (&second, None)])).unwrap();
    assert_eq!(election.latest_version().manifest().version, 2);
    let (old, new) = [ORIGIN, NEW_ORIGIN]
        .map(|text| Origin::parse_election(text).unwrap())
        .into();
    let version_at = |origin: &Origin, size| {
        election
            .version_in_force(origin, TreeSize::new(size))
            .map(|version| version.manifest().version)
    };
    assert_eq!(version_at(&old, 100), Some(1));
    assert_eq!(version_at(&new, 6), Some(2));
    assert_eq!(
        version_at(&new, 5),
        None,
        "nothing smaller is ever signed under the new name"
    );
    assert!(
        crate::fixture::receipt()
            .verify(&election)
            .receipt()
            .is_some()
    );

    let mut elsewhere = recovery_manifest();
    elsewhere.recovered_prefix.as_mut().unwrap().origin = Origin::parse_election("x/y").unwrap();
    assert_does_not_follow(
        &bundle(&[(&manifest(), None), (&elsewhere, None)]),
        "another log",
    );
    let mut renamed = next_version(&manifest());
    renamed.origin = Origin::parse_election(NEW_ORIGIN).unwrap();
    renamed.nodes = recovery_manifest().nodes;
    renamed.spares.clear();
    let renamed = bundle(&[(&manifest(), None), (&with_policies(renamed), Some(5))]);
    assert_does_not_follow(&renamed, "only a recovery");
}

/// The old log had 8 leaves, and the new one continues from 5. A receipt of leaf 7 is still valid and says
/// that its report must be sent again. A receipt of leaf 1 does not say that.
#[test]
fn a_receipt_proves_what_a_recovery_lost() {
    let election = open(&bundle(&[
        (&manifest(), None),
        (&recovery_manifest(), None),
    ]))
    .unwrap();
    let mut log = Log::with_entry(b"another leaf", 7);
    log.push(crate::fixture::report().bytes());
    let late = log.receipt(7, sign_checkpoint(&log.checkpoint(ORIGIN), &["n1", "n2"]));
    let verification = late.verify(&election);
    let lost = verification.receipt().unwrap().lost_in_recovery().unwrap();
    assert_eq!(lost.size, TreeSize::new(5));
    assert!(verification.summary().contains("LOST SINCE"));
    let early = crate::fixture::receipt().verify(&election);
    assert_eq!(early.receipt().unwrap().lost_in_recovery(), None);
}

/// A leaf that the new log took over was signed under the versions of the old log.
#[test]
fn under_a_recovered_log_an_old_leafs_author_is_known_by_the_old_roll() {
    let mut second = recovery_manifest();
    second.roll = empty_roll();
    let mut bundle = bundle(&[(&manifest(), None), (&second, None)]);
    bundle.files.insert(second.roll.hash, Vec::new());
    let election = open(&bundle).unwrap();
    let log = Log::with_entry(crate::fixture::report().bytes(), 6);
    let checkpoint = log.checkpoint(NEW_ORIGIN);
    let line = log_key_of(NEW_ORIGIN, "r11").sign(&checkpoint.text());
    let nodes = ["r11", "r12"].map(|node| node_cosignature(&checkpoint, node));
    let signed = nodes
        .into_iter()
        .fold(SignedCheckpoint::new(checkpoint, line), |signed, line| {
            signed.with_line(line)
        });
    let verification = log.receipt(1, signed).verify(&election);
    let verified = verification.receipt().unwrap();
    assert!(matches!(verified.author(), receipt::Author::Known(people) if people.len() == 1));
}

fn empty_roll() -> receipt::CountedFile {
    receipt::CountedFile {
        count: 0,
        hash: sha256(b""),
    }
}

#[test]
fn a_version_that_was_lost_with_the_majority_stays_known_and_is_not_the_latest() {
    let lost = with_n2_replaced();
    let mut second = recovery_manifest();
    second.lost_versions = vec![sha256(lost.text().as_bytes())];
    let bundle = bundle(&[(&manifest(), None), (&lost, Some(7)), (&second, None)]);
    let election = open(&bundle).unwrap();
    assert_eq!(
        election.latest_version().manifest().origin.as_str(),
        NEW_ORIGIN
    );
    let old = Origin::parse_election(ORIGIN).unwrap();
    let version = election.version_in_force(&old, TreeSize::new(8)).unwrap();
    assert_eq!(version.hash(), &sha256(lost.text().as_bytes()));
}

#[test]
fn a_manifests_own_receipt_places_it() {
    let first = manifest();
    let log = Log::with_entry(crate::fixture::report().bytes(), 9);
    let checkpoint = log.checkpoint(ORIGIN);
    let good = log
        .receipt(0, sign_checkpoint(&checkpoint, &["n1", "n2"]))
        .to_bytes();
    let report_receipt = log
        .receipt(1, sign_checkpoint(&checkpoint, &["n1", "n2"]))
        .to_bytes();
    let one_node_receipt = log
        .receipt(0, sign_checkpoint(&checkpoint, &["n1"]))
        .to_bytes();
    for (receipt, is_valid) in [
        (good, true),
        (report_receipt, false),
        (one_node_receipt, false),
    ] {
        let mut bundle = bundle(&[(&first, None)]);
        bundle.manifests[0].receipt = Some(receipt);
        assert_eq!(open(&bundle).is_ok(), is_valid, "{:?}", open(&bundle).err());
    }
    assert_eq!(election().versions().len(), 1);
}

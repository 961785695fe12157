//! Receipts of an election made from a seed, compared with stored files.
//!
//! ```text
//! tests/golden/           an election as this version makes it; the test compares every byte
//! tests/second-release/   an election of the second release, whose seed gave chairs other keys
//! tests/cmd/receipt.in/   an election of the first release: each node has its own log key, and the policy
//!                         for final results has no quorum; the tests of commands use it too
//! ```
//! `UPDATE_GOLDEN=1 cargo test night::golden` rewrites the first folder. Before that, copy the
//! files of a released version to a folder of their own, which is only read.

use std::path::{Path, PathBuf};

use admin::auditor;
use ledger::View;
use receipt::{Election, Fingerprint, UnverifiedReceipt, Verdict};
use tlog::LeafIndex;

use crate::night::fixture::night;

/// The fingerprints of the stored elections.
const FIRST_RELEASE: &str = "FAPA-QM7F-ERB2-6SK6-T6";
const SECOND_RELEASE: &str = "EYB4-KQDV-7BR2-T3G6-DH1T-N401-RNA8-JM4P-MJ";

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests")
        .join(name)
}

/// Compares a file with the stored one.
fn check(name: &str, bytes: &[u8]) {
    let path = folder("golden").join(name);
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, bytes).unwrap();
    }
    let stored_bytes =
        std::fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    assert!(
        stored_bytes == bytes,
        "{name} differs from the file that is generated now"
    );
}

/// The same bytes, with the first occurrence of `from` replaced.
fn tampered(bytes: &[u8], from: &str, to: &str) -> Vec<u8> {
    let text = String::from_utf8(bytes.to_vec()).unwrap();
    assert!(text.contains(from), "{from}");
    text.replacen(from, to, 1).into_bytes()
}

#[test]
fn receipts_of_a_seeded_night_are_what_they_were() {
    let mut night = night();
    let first = night.signed_report(0, 40);
    night.record(&first, &[0, 1]);
    let second = night.signed_report(1, 25);
    let valid_receipt = night.record(&second, &[0, 2]);
    let third = night.signed_report(2, 30);
    let one_signer_receipt = night.record(&third, &[1]);
    let verdict = |receipt: &UnverifiedReceipt| receipt.verify(&night.election).verdict;
    assert!(
        matches!(verdict(&valid_receipt), Verdict::Recorded(_)),
        "{:?}",
        verdict(&valid_receipt)
    );
    assert_eq!(valid_receipt.index(), LeafIndex::new(2));
    assert_eq!(
        verdict(&one_signer_receipt),
        Verdict::TooFewCosigners { need: 2, got: 1 }
    );
    check("good.receipt", &valid_receipt.to_bytes());
    check("lonely.receipt", &one_signer_receipt.to_bytes());
    check(
        "moved.receipt",
        &tampered(&valid_receipt.to_bytes(), "index 2", "index 1"),
    );
    let entry = tlog::b64::encode(valid_receipt.entry());
    let figures = tampered(
        valid_receipt.entry(),
        "votes 2 biden 25",
        "votes 2 biden 52",
    );
    let figures = tlog::b64::encode(figures);
    check(
        "figures.receipt",
        &tampered(&valid_receipt.to_bytes(), &entry, &figures),
    );
    check("torn.receipt", &valid_receipt.to_bytes()[..200]);
    check(
        "bundle/manifest-1.note",
        night.keyed_election.manifest_note.bytes(),
    );
    check(
        "bundle/roster.txt",
        night.keyed_election.files.roster.as_bytes(),
    );
    check(
        "bundle/rules.txt",
        night.keyed_election.files.rules.as_bytes(),
    );
    check(
        "bundle/roll.txt",
        night.keyed_election.files.roll.as_bytes(),
    );
    check(
        "bundle/policy.receipt.txt",
        night.keyed_election.files.receipt_policy.as_bytes(),
    );
    check(
        "bundle/policy.final.txt",
        night.keyed_election.files.final_policy.as_bytes(),
    );
}

#[test]
fn a_kept_bundle_and_a_kept_receipt_are_still_read() {
    let released = |text| Fingerprint::parse(text).unwrap();
    for (name, pinned, one_log_key) in [
        ("golden", night().keyed_election.fingerprint, true),
        ("second-release", released(SECOND_RELEASE), true),
        ("cmd/receipt.in", released(FIRST_RELEASE), false),
    ] {
        let bundle = cluster_client::bundle::read_folder(&folder(name).join("bundle")).unwrap();
        let election = Election::open(&bundle, pinned).unwrap();
        let log_key = election.latest_version().manifest().log_key();
        assert_eq!(log_key.is_some(), one_log_key, "{name}");
        for (file, expected) in [
            ("good", true),
            ("lonely", false),
            ("moved", false),
            ("figures", false),
        ] {
            let stored_bytes = std::fs::read(folder(name).join(format!("{file}.receipt"))).unwrap();
            let receipt = UnverifiedReceipt::parse(&stored_bytes).unwrap();
            let is_valid = receipt.verify(&election).receipt().is_some();
            assert_eq!(is_valid, expected, "{name}/{file}");
            assert_eq!(receipt.to_bytes(), stored_bytes);
        }
    }
}

/// A bundle is unchanged after it was written to a folder and converted to its wire form.
#[test]
fn a_bundle_survives_folder_and_wire() {
    let night = night();
    let folder = tempfile::tempdir().unwrap();
    cluster_client::bundle::write_folder(&night.keyed_election.bundle, folder.path()).unwrap();
    let read = cluster_client::bundle::read_folder(folder.path()).unwrap();
    assert_eq!(read.files, night.keyed_election.bundle.files);
    let round_tripped =
        cluster_client::bundle::from_wire(cluster_client::bundle::to_wire(&read)).unwrap();
    assert_eq!(round_tripped.files, read.files);
    assert!(Election::open(&round_tripped, night.keyed_election.fingerprint).is_ok());
}

/// The state recomputed from the leaves and the bundle equals the original one.
#[test]
fn the_leaves_alone_lead_to_the_same_state() {
    let mut night = night();
    for unit_index in 0..5 {
        let note = night.signed_report(unit_index, 10 + i64::try_from(unit_index).unwrap());
        night.record(&note, &[0, 1]);
    }
    let view = View::new(&night.state);
    let entries: Vec<Vec<u8>> = (0..6)
        .map(|index| view.leaf(LeafIndex::new(index)).unwrap().unwrap())
        .collect();
    let recomputed_state =
        auditor::log::fetch::recompute(&night.keyed_election.bundle, &entries).unwrap();
    let recomputed = View::new(&recomputed_state);
    assert_eq!(recomputed.root().unwrap(), view.root().unwrap());
    for basis in caucus::Basis::ALL {
        assert_eq!(
            recomputed.totals(basis).unwrap(),
            view.totals(basis).unwrap()
        );
    }
    let mut changed = entries;
    changed[3].reverse();
    assert!(auditor::log::fetch::recompute(&night.keyed_election.bundle, &changed).is_err());
}

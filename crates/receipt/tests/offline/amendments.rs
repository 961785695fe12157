//! Tests the grammar of amendments, and which of their receipts change a bundle's names.

use receipt::leaf::{Leaf, Role};
use receipt::{Bundle, Election, Fingerprint, RecoveredPrefix};
use tlog::{Origin, TreeSize, sha256};

use crate::fixture::{
    Log, ORIGIN, bundle, genesis, manifest, next_version, node_line, person_key, sign,
    sign_checkpoint, with_policies,
};
use crate::samples::sample_header;

fn text(edits: &str) -> String {
    format!(
        "precinct-tally/amend/v1\n{}{edits}reason misspelt\n",
        sample_header()
    )
}

/// The name of P-1 in a bundle with the receipts of two amendments, which these people signed and these nodes cosigned.
fn name_after(bundle: Bundle, role: Role, signer_count: u8, nodes: &[&str]) -> String {
    first_name(&amended_election(bundle, role, signer_count, nodes))
}

fn amended_election(mut bundle: Bundle, role: Role, signer_count: u8, nodes: &[&str]) -> Election {
    let keys: Vec<_> = (1..=signer_count)
        .map(|number| person_key(role, number))
        .collect();
    let mut log = Log::with_entry(sign(&text("edit unit P-1 Chapel\n"), &keys).bytes(), 2);
    log.push(sign(&text("edit unit P-1 Pe%C3%B1a\n"), &keys).bytes());
    let receipts = [2, 1].map(|index| {
        log.receipt(index, sign_checkpoint(&log.checkpoint(ORIGIN), nodes))
            .to_bytes()
    });
    bundle.files.extend(Bundle::from_files(receipts).files);
    Election::open(&bundle, Fingerprint::of(genesis())).unwrap()
}

fn first_name(election: &Election) -> String {
    let first = election.latest_version().roster().units().next();
    first.unwrap().name.clone()
}

#[test]
fn open_applies_only_amendments_that_the_authority_signed_and_the_nodes_recorded() {
    for (role, signer_count, nodes, expected) in [
        (Role::Authority, 2, &["n1", "n2"][..], "Peña"),
        (Role::Authority, 1, &["n1", "n2"], "First church"),
        (Role::Authority, 2, &["n1"], "First church"),
        (Role::Registrar, 2, &["n1", "n2"], "First church"),
    ] {
        let name = name_after(bundle(&[(&manifest(), None)]), role, signer_count, nodes);
        assert_eq!(name, expected, "{signer_count} {role} {nodes:?}");
    }
}

#[test]
fn open_reusing_takes_no_amendment_and_no_missing_file_from_the_known_election() {
    let mut original = bundle(&[(&manifest(), None)]);
    let known = amended_election(original.clone(), Role::Authority, 2, &["n1", "n2"]);
    let fingerprint = Fingerprint::of(genesis());
    let reopened = Election::open_reusing(&original, fingerprint, Some(&known)).unwrap();
    assert_eq!(first_name(&reopened), "First church");

    original.files.remove(&manifest().roll.hash).unwrap();
    assert!(Election::open_reusing(&original, fingerprint, Some(&known)).is_err());
}

#[test]
fn open_leaves_out_an_amendment_that_a_recovery_lost() {
    let first = manifest();
    let origin = format!("{ORIGIN}/r2");
    let mut second = next_version(&first);
    second.origin = Origin::parse(&origin).unwrap();
    second.nodes = vec![node_line(&origin, 11, "r11")];
    second.spares.clear();
    second.recovered_prefix = Some(RecoveredPrefix {
        origin: first.origin.clone(),
        size: TreeSize::new(2),
        root: sha256(b"root"),
    });
    let bundle = bundle(&[(&first, None), (&with_policies(second), None)]);
    assert_eq!(
        name_after(bundle, Role::Authority, 2, &["n1", "n2"]),
        "Chapel"
    );
}

/// The second verifier reads the same cases.
#[test]
fn parse_text_accepts_one_form_of_each_edit() {
    for case in include_str!("edits.txt").lines() {
        let (verdict, edits) = case.split_once(':').unwrap();
        let read = Leaf::parse_text(&text(&edits.replace('|', "\n")));
        assert_eq!(read.is_ok(), verdict == "valid", "{case}");
    }
}

//! Tests the rules within one manifest.

use caucus::{ElectionRules, LineError};
use receipt::leaf::Role;
use receipt::{Leaf, Manifest, NotEndorsed};
use tlog::{KeyName, SignerKey};

use crate::fixture::{
    ORIGIN, cosigner, genesis, log_key, manifest, next_version, node_line, person_key, sign,
    sign_manifest, slot_key,
};

fn parse_changed(change: impl FnOnce(&mut Manifest)) -> Result<Leaf, LineError> {
    let mut changed = manifest();
    change(&mut changed);
    Leaf::parse_text(&changed.text())
}

fn assert_refused(why: &str, change: impl FnOnce(&mut Manifest)) {
    let malformed = parse_changed(change).expect_err(why);
    assert!(
        malformed.what.contains(why),
        "expected {why:?}, got: {malformed}"
    );
}

#[test]
fn nothing_stands_twice() {
    assert_refused("must ascend", |manifest| manifest.nodes[1].ordinal = 1);
    assert_refused("ordinal 3 is listed twice", |manifest| {
        manifest.spares[0].ordinal = 3;
    });
    assert_refused("the id `n1` is listed twice", |manifest| {
        manifest.spares[0] = node_line(ORIGIN, 4, "n1");
    });
    assert_refused("the id `n1` is listed twice", |manifest| {
        manifest.witnesses[0].id = manifest.nodes[0].id.clone();
    });
    assert_refused("must ascend", |manifest| {
        let duplicate_key = manifest.keys[0].clone();
        manifest.keys.insert(0, duplicate_key);
    });
    assert_refused("is listed twice", |manifest| {
        let key = manifest.keys_of(Role::Admin).next().unwrap().clone();
        manifest.keys.push(receipt::PersonKey {
            role: Role::Reviewer,
            key,
        });
        manifest
            .keys
            .sort_by_key(|person| format!("{} {}", person.role, person.key));
    });
}

#[test]
fn a_nodes_two_keys_are_two_keys_with_their_own_names() {
    assert_refused("is listed twice", |manifest| {
        let seed = cosigner("n1").seed();
        let log = SignerKey::from_seed(KeyName::parse(ORIGIN).unwrap(), seed);
        manifest.nodes[0].log_key = log.verifier().clone();
    });
    assert_refused("the log key must be named", |manifest| {
        manifest.nodes[0].log_key = slot_key("P-1", "a").verifier().clone();
    });
    assert_refused("the cosigner key must be named", |manifest| {
        manifest.nodes[0].cosigner = cosigner("n9").verifier().clone();
    });
    assert_refused("expected `node ", |manifest| {
        manifest.nodes[0].cosigner = log_key("n1").verifier().clone();
    });
    assert_refused("expected `node ", |manifest| {
        manifest.nodes[0].log_key = cosigner("n1").verifier().clone();
    });
    assert_refused("an outside witness has a node's name", |manifest| {
        manifest.witnesses[0].key = cosigner("w1").verifier().clone();
    });
    assert_refused("expected `key ", |manifest| {
        manifest.keys[0].key = cosigner("n9").verifier().clone();
    });
}

#[test]
fn ordinals_are_1_to_63_and_ids_are_host_names() {
    assert_refused("expected `node ", |manifest| manifest.nodes[0].ordinal = 0);
    assert_refused("expected `spare ", |manifest| {
        manifest.spares[0].ordinal = 64;
    });
    assert!(parse_changed(|manifest| manifest.spares[0].ordinal = 63).is_ok());
    for id in [
        "",
        "N1",
        "n_1",
        "-n",
        "nodes",
        "outside",
        "final",
        "none",
        &"n".repeat(33),
    ] {
        assert!(receipt::NodeId::parse(id).is_none(), "{id:?}");
    }
}

#[test]
fn every_role_has_as_many_keys_as_its_acts_need() {
    for role in Role::ALL {
        let without_one = parse_changed(|manifest| {
            let position = manifest
                .keys
                .iter()
                .position(|person| person.role == role)
                .unwrap();
            let removed_key = manifest.keys.remove(position);
            manifest
                .authority
                .names
                .retain(|name| name != removed_key.key.name());
        });
        // The manifest has three keys of the authority, of which one may go. Observers and readers are optional.
        let may_go = matches!(role, Role::Authority | Role::Observer | Role::Reader);
        assert_eq!(without_one.is_ok(), may_go, "{role}");
    }
}

#[test]
fn the_authority_is_its_own_keys() {
    assert_refused("the threshold is above", |manifest| {
        manifest.authority.threshold = 4;
    });
    assert_refused("expected `authority", |manifest| {
        manifest.authority.threshold = 0;
    });
    assert_refused("expected `authority", |manifest| {
        manifest.authority.names.reverse();
    });
    assert_refused("the names are not those", |manifest| {
        manifest.authority.names.pop();
    });
}

#[test]
fn version_1_begins_and_every_other_follows() {
    assert_refused("only version 1 has `genesis -`", |manifest| {
        manifest.header.genesis = Some(genesis());
    });
    assert_refused("only version 1 has `previous -`", |manifest| {
        manifest.previous_hash = Some(genesis());
    });
    assert_refused("version 1 is no successor", |manifest| {
        manifest.takes_effect = receipt::VersionStart::OnceActivated;
    });
    assert_refused("only version 1 has `genesis -`", |manifest| {
        *manifest = next_version(manifest);
        manifest.header.genesis = None;
    });
    assert_refused("only version 1 has `previous -`", |manifest| {
        *manifest = next_version(manifest);
        manifest.previous_hash = None;
    });
    assert_refused("`lost` belongs to a recovered log", |manifest| {
        *manifest = next_version(manifest);
        manifest.lost_versions = vec![genesis()];
    });
    assert_refused("closes before", |manifest| {
        (manifest.opens_at, manifest.closes_at) = (manifest.closes_at, manifest.opens_at);
    });
}

#[test]
fn a_manifest_without_nodes_is_none() {
    assert_refused("at least one node", |manifest| manifest.nodes.clear());
    assert_refused("more nodes and witnesses", |manifest| {
        manifest.spares.clear();
        manifest.nodes = (1..=31)
            .map(|n| node_line(ORIGIN, n, &format!("n{n}")))
            .collect();
    });
}

/// Receipt level needs a majority of n nodes. Two quorums of final level share one node more than may lie.
#[test]
fn quorums_are_counted_over_the_node_lines() {
    for (nodes, receipt, final_level) in [
        (1, 1, 1),
        (2, 2, 2),
        (3, 2, 3),
        (4, 3, 3),
        (5, 3, 4),
        (7, 4, 5),
    ] {
        let mut manifest = manifest();
        manifest.nodes = (1..=nodes)
            .map(|n| node_line(ORIGIN, n, &format!("n{n}")))
            .collect();
        assert_eq!(manifest.receipt_quorum(), receipt, "{nodes} nodes");
        assert_eq!(manifest.final_quorum(), final_level, "{nodes} nodes");
    }
}

#[test]
fn a_manifest_is_endorsed_by_enough_of_the_authority_and_nobody_else() {
    let manifest = manifest();
    assert_eq!(
        manifest.check_endorsement(&sign_manifest(&manifest)),
        Ok(())
    );
    let text = manifest.text();
    let [one, two] = [1, 2].map(|number| person_key(Role::Authority, number));
    let signed_by_one = sign(&text, &[one]);
    assert_eq!(
        manifest.check_endorsement(&signed_by_one),
        Err(NotEndorsed::TooFew { need: 2, got: 1 })
    );
    let one = person_key(Role::Authority, 1);
    let stranger = sign(&text, &[one, two, person_key(Role::Registrar, 1)]);
    assert!(matches!(
        manifest.check_endorsement(&stranger),
        Err(NotEndorsed::UnknownKey { .. })
    ));
    let other = manifest_with_other_times();
    let moved =
        tlog::SignedNote::assemble(&text, sign_manifest(&other).signatures().to_vec()).unwrap();
    assert!(matches!(
        manifest.check_endorsement(&moved),
        Err(NotEndorsed::BadSignature { .. })
    ));
}

fn manifest_with_other_times() -> Manifest {
    let mut other = manifest();
    other.closes_at = other.opens_at;
    other
}

#[test]
fn genesis_is_the_hash_of_version_1_for_ever() {
    let first = manifest();
    assert_eq!(first.genesis(), tlog::sha256(first.text().as_bytes()));
    assert_eq!(next_version(&first).genesis(), first.genesis());
    assert_eq!(
        next_version(&next_version(&first)).genesis(),
        first.genesis()
    );
    assert_eq!(
        first.rules_hash,
        tlog::sha256(ElectionRules::iowa_2020().to_string().as_bytes())
    );
}

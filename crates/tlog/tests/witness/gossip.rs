//! What a node remembers of signed heads, and the evidence that it makes from them.

use tlog::witness::gossip::{
    Comparison, Contradiction, Gossip, Heads, MAX_HEADS_PER_SIGNER, MajorityStatus, NodeKeys,
};
use tlog::{
    Checkpoint, CosignerKey, Hash, KeyName, Origin, SignedCheckpoint, SignerKey, TreeSize,
    UnixSeconds, VerifierKey, sha256,
};

use std::collections::BTreeMap;
use std::time::Duration;

use crate::evidence::{EvidenceError, parse_evidence};

const ORIGIN: &str = "tally.example/split";

fn origin() -> Origin {
    Origin::parse(ORIGIN).unwrap()
}

fn cosigner(node: u8) -> CosignerKey {
    let name = KeyName::parse(&format!("{ORIGIN}/n{node}")).unwrap();
    CosignerKey::from_seed(name, [node; 32])
}

fn log_key(node: u8) -> SignerKey {
    SignerKey::from_seed(origin().key_name().clone(), [100 + node; 32])
}

fn nodes() -> Vec<NodeKeys> {
    (1..=3)
        .map(|node| NodeKeys {
            ordinal: node.into(),
            log_key: log_key(node).verifier().clone(),
            cosigner: cosigner(node).verifier().clone(),
        })
        .collect()
}

fn keys() -> Vec<VerifierKey> {
    let nodes = nodes().into_iter();
    nodes
        .flat_map(|node| [node.log_key, node.cosigner])
        .collect()
}

fn root(name: &str) -> Hash {
    sha256(name.as_bytes())
}

/// A head cosigned by these nodes.
fn head(size: u64, name: &str, signers: &[u8]) -> SignedCheckpoint {
    let checkpoint = Checkpoint {
        origin: origin(),
        size: TreeSize::new(size),
        root: root(name),
    };
    let mut lines = signers
        .iter()
        .map(|node| cosigner(*node).cosign(&checkpoint, UnixSeconds::new(9)));
    let first = lines.next().unwrap();
    lines.fold(
        SignedCheckpoint::new(checkpoint.clone(), first),
        SignedCheckpoint::with_line,
    )
}

fn accused_names(found: &Contradiction) -> Vec<String> {
    let names = found.double_signers().iter();
    names.map(|key| key.name().to_string()).collect()
}

#[test]
fn two_heads_above_the_own_tree_name_who_signed_both() {
    let mut heads = Heads::new(origin());
    let first = heads
        .receive(&keys(), None, &head(9, "x", &[1, 2]))
        .unwrap();
    assert_eq!((first.with_own_tree, first.contradiction), (None, None));
    let second = heads
        .receive(&keys(), None, &head(9, "y", &[3, 1]))
        .unwrap();
    let found = second.contradiction.unwrap();
    assert_eq!(accused_names(&found), [format!("{ORIGIN}/n1")]);
    assert!(heads.equivocators().contains(cosigner(1).verifier()));
    assert_eq!(heads.equivocators().len(), 1);
}

/// First a head with a single signer arrives, later the published one. The contradiction that
/// identifies more keys is reported.
#[test]
fn the_heaviest_contradiction_is_told() {
    let mut heads = Heads::new(origin());
    for known_head in [head(9, "y", &[3]), head(9, "y", &[1, 3])] {
        heads.receive(&keys(), None, &known_head).unwrap();
    }
    let own_head = head(9, "y", &[3]);
    let comparison = heads.receive(&keys(), Some(&own_head), &head(9, "x", &[1, 2]));
    let comparison = comparison.unwrap();
    assert_eq!(comparison.with_own_tree, Some(Comparison::Differs));
    assert_eq!(
        accused_names(&comparison.contradiction.unwrap()),
        [format!("{ORIGIN}/n1")]
    );
}

#[test]
fn a_log_key_that_signed_two_roots_is_named_too() {
    let signed = |name| {
        let head = head(9, name, &[2]);
        let line = log_key(1).sign(&head.checkpoint().text());
        head.with_line(line)
    };
    let found = Contradiction::between(&keys(), &signed("x"), &signed("y")).unwrap();
    assert!(found.double_signers().contains(log_key(1).verifier()));
    assert_eq!(found.double_signers().len(), 2);
}

/// All nodes have the log's own key, the honest ones as well. Two roots signed with it accuse no
/// node and make no peer count as different. The liar is identified by the key with which it
/// cosigned both.
#[test]
fn the_logs_own_key_accuses_nobody() {
    let mut nodes = nodes();
    for node in &mut nodes {
        node.log_key = log_key(0).verifier().clone();
    }
    let keys: Vec<_> = nodes
        .iter()
        .flat_map(|node| [node.log_key.clone(), node.cosigner.clone()])
        .collect();
    let by_log = |name, signers| {
        let head = head(9, name, signers);
        let line = log_key(0).sign(&head.checkpoint().text());
        head.with_line(line)
    };
    let found = Contradiction::between(&keys, &by_log("x", &[2]), &by_log("y", &[3])).unwrap();
    assert_eq!(accused_names(&found), [""; 0]);
    let found =
        Contradiction::between(&keys, &by_log("x", &[1, 2]), &by_log("y", &[1, 3])).unwrap();
    assert_eq!(accused_names(&found), [format!("{ORIGIN}/n1")]);

    let checkpoint = head(9, "y", &[1]).checkpoint().clone();
    let line = log_key(0).sign(&checkpoint.text());
    let lone_head = SignedCheckpoint::new(checkpoint, line);
    let mut gossip = Gossip::new(2, origin());
    let now = Duration::from_secs(7);
    let own_head = by_log("x", &[2]);
    assert!(!gossip.is_contradicted());
    let comparison = gossip
        .receive_head(&nodes, Some(&own_head), &lone_head, now)
        .unwrap();
    assert!(gossip.is_contradicted());
    assert_eq!(comparison.with_own_tree, Some(Comparison::Differs));
    assert!(nodes.iter().all(|node| !gossip.is_equivocator(node)));
    // A node that has the key lies, so a majority must actually agree. No majority has outvoted
    // this node.
    assert_eq!(gossip.majority_status(3, now), MajorityStatus::InDoubt);
    gossip.record_exchange(3, &BTreeMap::new(), Some(Comparison::Agrees), now);
    assert_eq!(gossip.majority_status(3, now), MajorityStatus::Sound);
}

#[test]
fn gossip_accuses_no_node_by_an_invalid_line() {
    let own_head = head(9, "x", &[1, 2]);
    let theirs = head(9, "y", &[3]);
    // n1's line of one tree under the other one's text.
    let borrowed = own_head.line_of(cosigner(1).verifier()).unwrap().clone();
    let forged = theirs.with_line(borrowed);
    let found = Contradiction::between(&keys(), &own_head, &forged).unwrap();
    assert_eq!(accused_names(&found), [""; 0]);
    assert_eq!(found.notes().1.lines().len(), 1);

    let mut heads = Heads::new(origin());
    let stranger = head(9, "x", &[7]);
    assert_eq!(heads.receive(&keys(), None, &stranger), None);
    let mut elsewhere = Heads::new(Origin::parse("tally.example/other").unwrap());
    assert_eq!(elsewhere.receive(&keys(), None, &own_head), None);
}

#[test]
fn equal_heads_and_heads_of_two_sizes_do_not_contradict_each_other() {
    for other in [head(9, "x", &[1, 3]), head(10, "y", &[1, 3])] {
        let one = head(9, "x", &[1, 2]);
        assert_eq!(Contradiction::between(&keys(), &one, &other), None);
    }
}

#[test]
fn a_head_is_compared_once_the_own_tree_reaches_it() {
    let mut gossip = Gossip::new(3, origin());
    let nodes = nodes();
    let now = Duration::from_secs(7);
    let distant_head = head(9, "x", &[1, 2]);
    gossip
        .receive_head(&nodes, None, &distant_head, now)
        .unwrap();
    assert_eq!(gossip.comparable_heads(TreeSize::new(8)), []);
    let comparable = gossip.comparable_heads(TreeSize::new(9));
    assert_eq!(comparable, [distant_head]);
    assert_eq!(gossip.majority_status(3, now), MajorityStatus::Sound);
    let own_head = head(9, "y", &[3]);
    let comparison = gossip
        .receive_head(&nodes, Some(&own_head), &comparable[0], now)
        .unwrap();
    assert_eq!(comparison.with_own_tree, Some(Comparison::Differs));
    assert_eq!(gossip.comparable_heads(TreeSize::new(99)), []);
    // Two nodes signed another root than this node's own.
    assert_eq!(gossip.majority_status(3, now), MajorityStatus::Outvoted);
}

#[test]
fn a_flood_drives_out_its_own_signers_heads_only() {
    let mut heads = Heads::new(origin());
    heads.receive(&keys(), None, &head(5, "x", &[2])).unwrap();
    let limit = u64::try_from(MAX_HEADS_PER_SIGNER).unwrap();
    for size in 5..=5 + limit {
        heads
            .receive(&keys(), None, &head(size, "f", &[1]))
            .unwrap();
    }
    let comparable = heads.comparable_at(TreeSize::new(5));
    assert_eq!(comparable, [head(5, "x", &[2])]);
    assert_eq!(
        heads.comparable_at(TreeSize::new(u64::MAX)).len(),
        MAX_HEADS_PER_SIGNER + 1
    );
}

#[test]
fn evidence_reads_back_with_the_public_keys_and_no_changed_byte_does() {
    let one = head(9, "x", &[1, 2]);
    let other = head(9, "y", &[1, 3]);
    let found = Contradiction::between(&keys(), &one, &other).unwrap();
    let text = found.to_text();
    assert!(text.contains(&format!("both {}\n", cosigner(1).verifier())));
    assert_eq!(parse_evidence(&text, &keys()), Ok(found));
    for at in 0..text.len() {
        let mut bytes = text.clone().into_bytes();
        bytes[at] ^= 1;
        if let Ok(changed) = String::from_utf8(bytes) {
            assert!(parse_evidence(&changed, &keys()).is_err(), "{at}");
        }
        if let Some((torn, _)) = text.split_at_checked(at) {
            assert!(parse_evidence(torn, &keys()).is_err());
        }
    }
    let others: Vec<_> = keys().into_iter().skip(2).collect();
    assert_eq!(
        parse_evidence(&text, &others),
        Err(EvidenceError::NotProven)
    );
    assert_eq!(
        parse_evidence("tally-split-view/v2\n", &keys()),
        Err(EvidenceError::Version)
    );
}

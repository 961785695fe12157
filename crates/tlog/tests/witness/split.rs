//! Simulates three nodes and a clock. A leader that replicates one history to one follower and
//! another history to the other gets a majority of cosignatures for both, which consensus cannot
//! prevent. The gossip, with one round a second and without the leader, must detect that within two
//! seconds and identify the leader. If every node is honest, none may ever be accused, however many
//! messages are late or lost.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::rc::Rc;
use std::time::Duration;

use proptest::prelude::*;
use tlog::witness::LastSigned;
use tlog::witness::gate::{Clocks, Decision, OwnRoots, ProposedHead, decide_cosigning};
use tlog::witness::gossip::{
    Comparison, Contradiction, Gossip, MajorityStatus, NodeKeys, TreePrefix,
};
use tlog::{
    Checkpoint, CosignerKey, Hash, KeyName, LeafHash, Nodes, Origin, SignatureLine,
    SignedCheckpoint, SignerKey, TreeSize, UnixSeconds, VerifierKey, leaf_hash, node_hash,
    prove_consistency, root_at,
};

use crate::evidence::parse_evidence;

const ORIGIN: &str = "tally.example/split";

/// The time between two rounds of gossip, and how soon a split view must be detected.
const PERIOD: u64 = 1_000;
const DETECTION_MS: u64 = 2_000;

/// How long the followers then receive nothing from each other: longer than what they received
/// counts.
const SILENCE: u64 = 7_000;

/// Leaves in the largest tree.
const LEAVES: usize = 256;

fn origin() -> Origin {
    Origin::parse(ORIGIN).unwrap()
}

/// A history that departs from the common one after `fork` leaves.
struct History {
    leaves: Vec<LeafHash>,
    roots: Vec<Hash>,
}

impl History {
    fn new(name: &str, fork: usize) -> Rc<Self> {
        let leaf = |leaf| {
            let name = if leaf < fork { "both" } else { name };
            leaf_hash(format!("{name} {leaf}").as_bytes())
        };
        let mut history = Self {
            leaves: (0..LEAVES).map(leaf).collect(),
            roots: Vec::new(),
        };
        let roots = (0..=LEAVES).map(|leaves| root_at(&history, size(leaves)).unwrap());
        history.roots = roots.collect();
        Rc::new(history)
    }
}

impl Nodes for History {
    type Error = Infallible;

    fn node(&self, level: u8, index: u64) -> Result<Hash, Infallible> {
        if level == 0 {
            let leaf = self.leaves[usize::try_from(index).unwrap()];
            return Ok(*leaf.as_hash());
        }
        let left = self.node(level - 1, 2 * index)?;
        let right = self.node(level - 1, 2 * index + 1)?;
        Ok(node_hash(&left, &right))
    }
}

fn size(leaves: usize) -> TreeSize {
    TreeSize::new(u64::try_from(leaves).unwrap())
}

fn to_leaf_count(size: TreeSize) -> usize {
    usize::try_from(size.get()).unwrap()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LogKeys {
    /// Every node has the log's key.
    Shared,
    /// Each node has its own, as in older elections.
    PerNode,
}

struct NodeSigners {
    log: SignerKey,
    cosigner: CosignerKey,
}

impl NodeSigners {
    fn of(ordinal: u64, log_keys: LogKeys) -> Self {
        let seed = u8::try_from(ordinal).unwrap();
        let name = KeyName::parse(&format!("{ORIGIN}/n{ordinal}")).unwrap();
        let log = match log_keys {
            LogKeys::Shared => 100,
            LogKeys::PerNode => 100 + seed,
        };
        Self {
            log: SignerKey::from_seed(origin().key_name().clone(), [log; 32]),
            cosigner: CosignerKey::from_seed(name, [seed; 32]),
        }
    }
}

fn manifest_nodes(log_keys: LogKeys) -> Vec<NodeKeys> {
    let line = |ordinal| {
        let signers = NodeSigners::of(ordinal, log_keys);
        NodeKeys {
            ordinal,
            log_key: signers.log.verifier().clone(),
            cosigner: signers.cosigner.verifier().clone(),
        }
    };
    (1..=3).map(line).collect()
}

/// An honest node, whose decisions are all made by the shipped code.
struct Node {
    ordinal: u64,
    log_keys: LogKeys,
    signers: NodeSigners,
    history: Rc<History>,
    leaf_count: usize,
    last: Option<(LastSigned, SignedCheckpoint)>,
    published: BTreeMap<TreeSize, SignedCheckpoint>,
    gossip: Gossip,
    stopped: bool,
    /// Evidence with the time at which it was found.
    evidence: Vec<(u64, String)>,
}

impl Node {
    fn new(ordinal: u64, log_keys: LogKeys, history: Rc<History>) -> Self {
        Self {
            ordinal,
            log_keys,
            signers: NodeSigners::of(ordinal, log_keys),
            history,
            leaf_count: 0,
            last: None,
            published: BTreeMap::new(),
            gossip: Gossip::new(ordinal, origin()),
            stopped: false,
            evidence: Vec::new(),
        }
    }

    fn root(&self, size: TreeSize) -> Option<Hash> {
        (to_leaf_count(size) <= self.leaf_count).then(|| self.history.roots[to_leaf_count(size)])
    }

    fn may_sign(&self, now: u64) -> bool {
        !self.stopped
            && self.gossip.majority_status(3, Duration::from_millis(now)) == MajorityStatus::Sound
    }

    fn cosign(&mut self, checkpoint: &Checkpoint, now: u64) -> Option<SignatureLine> {
        if !self.may_sign(now) {
            return None;
        }
        let proposal = ProposedHead {
            size: checkpoint.size,
            root: checkpoint.root,
        };
        let own_roots = OwnRoots {
            at_requested_size: self.root(proposal.size),
            at_signed_size: self
                .last
                .as_ref()
                .and_then(|(last, _)| self.root(last.size)),
        };
        let seconds = UnixSeconds::new(now / 1_000);
        let clocks = Clocks {
            own: seconds,
            median: seconds,
        };
        let last = self.last.as_ref().map(|(last, _)| last);
        match decide_cosigning(last, &proposal, &own_roots, &clocks) {
            Decision::Sign { state } => {
                let line = self.signers.cosigner.cosign(checkpoint, state.time);
                let signed = SignedCheckpoint::new(checkpoint.clone(), line.clone());
                self.last = Some((state, signed));
                Some(line)
            }
            Decision::NotYet | Decision::RequesterBehind { .. } | Decision::ClockAhead { .. } => {
                None
            }
            decision @ (Decision::Mismatch { .. } | Decision::OwnTreeRewritten { .. }) => {
                panic!("the node would stop cosigning: {decision:?}")
            }
        }
    }

    /// This node's own head, with the lines published for it.
    fn own_head(&self, size: TreeSize) -> Option<SignedCheckpoint> {
        let checkpoint = Checkpoint {
            origin: origin(),
            size,
            root: self.root(size)?,
        };
        let line = self.signers.log.sign(&checkpoint.text());
        let published = self.published.get(&size);
        let same_head = published.filter(|known_head| *known_head.checkpoint() == checkpoint);
        let lines = same_head.map_or_default(SignedCheckpoint::lines);
        let own_head = SignedCheckpoint::new(checkpoint, line);
        Some(
            lines
                .iter()
                .cloned()
                .fold(own_head, SignedCheckpoint::with_line),
        )
    }

    /// Compares a head of another tree with this node's newest published one.
    fn find_contradiction(&self, head: &SignedCheckpoint) -> Option<Contradiction> {
        let from = head.checkpoint().size;
        let (to, larger) = self.published.last_key_value()?;
        let proof = prove_consistency(self.history.as_ref(), from, *to).ok()?;
        let root = self.root(from)?;
        Contradiction::across_sizes(
            &keys(self.log_keys),
            head,
            TreePrefix { root, proof },
            larger,
        )
    }

    /// The heads that it sends to another node: the last one it signed, and the newest published
    /// one.
    fn heads_to_send(&self) -> Vec<SignedCheckpoint> {
        let published = self.published.last_key_value();
        let signed = self.last.iter().map(|(_, signed)| signed);
        signed
            .chain(published.map(|(_, signed)| signed))
            .cloned()
            .collect()
    }

    fn receive_heads(&mut self, from: u64, heads: Vec<SignedCheckpoint>, now: u64) {
        let comparable = self.gossip.comparable_heads(size(self.leaf_count));
        let at = Duration::from_millis(now);
        for head in heads.into_iter().chain(comparable) {
            let own = self.own_head(head.checkpoint().size);
            let comparison =
                self.gossip
                    .receive_head(&manifest_nodes(self.log_keys), own.as_ref(), &head, at);
            let Some(comparison) = comparison else {
                continue;
            };
            let peer = NodeSigners::of(from, self.log_keys).cosigner;
            if let Some(own) = comparison
                .with_own_tree
                .filter(|_| comparison.signers.contains(peer.verifier()))
            {
                self.gossip
                    .record_exchange(from, &BTreeMap::new(), Some(own), at);
            }
            if comparison.with_own_tree == Some(Comparison::Differs)
                && self.gossip.majority_status(3, at) == MajorityStatus::Outvoted
            {
                self.stopped = true;
            }
            if comparison.with_own_tree == Some(Comparison::Differs)
                && let Some(found) = self.find_contradiction(&head)
            {
                self.gossip
                    .record_contradiction(&manifest_nodes(self.log_keys), &found);
                self.evidence.push((now, found.to_text()));
            }
            if let Some(found) = comparison.contradiction {
                self.evidence.push((now, found.to_text()));
            }
        }
    }
}

/// A checkpoint that node 1 proposes as leader, with its own lines, and the follower's if it signs.
fn cosign_round(
    root: Hash,
    tree_size: TreeSize,
    follower: &mut Node,
    now: u64,
) -> SignedCheckpoint {
    let checkpoint = Checkpoint {
        origin: origin(),
        size: tree_size,
        root,
    };
    let leader = NodeSigners::of(1, follower.log_keys);
    let signed = SignedCheckpoint::new(checkpoint.clone(), leader.log.sign(&checkpoint.text()));
    let time = UnixSeconds::new(now / 1_000);
    let signed = signed.with_line(leader.cosigner.cosign(&checkpoint, time));
    let line = follower.cosign(&checkpoint, now);
    line.into_iter().fold(signed, SignedCheckpoint::with_line)
}

fn cosigner_count(signed: &SignedCheckpoint) -> usize {
    let nodes = manifest_nodes(LogKeys::Shared);
    let signed_by = |node: &&NodeKeys| signed.line_of(&node.cosigner).is_some();
    nodes.iter().filter(signed_by).count()
}

/// The result of a whole run.
struct Split {
    began: u64,
    nodes: [Node; 2],
}

/// The sizes at which node 1 has the branches cosigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sizes {
    /// Both at every size.
    Same,
    /// One at even sizes and one at odd ones, so that it never signs two roots of one size.
    Alternating,
}

/// Node 1 leads, honestly up to `fork` leaves and with two histories from then on. A leaf is added
/// to each branch every `pace` milliseconds, followed by a round. Each follower gossips at its own
/// point of the second, and a message takes `delay`. Two seconds into the split, the leader cuts
/// the followers off from each other.
fn equivocate(
    fork: usize,
    pace: u64,
    gossip_offsets: [u64; 2],
    delay: u64,
    sizes: Sizes,
    log_keys: LogKeys,
) -> Split {
    let branches = [History::new("x", fork), History::new("y", fork)];
    let mut nodes = [
        Node::new(2, log_keys, Rc::clone(&branches[0])),
        Node::new(3, log_keys, Rc::clone(&branches[1])),
    ];
    let began = pace * u64::try_from(fork + 1).unwrap();
    let mut messages: Vec<(u64, usize, Vec<SignedCheckpoint>)> = Vec::new();
    for now in 0..began + DETECTION_MS + SILENCE {
        let leaf_count = usize::try_from(now / pace).unwrap();
        if now % pace == 0 && (1..=LEAVES).contains(&leaf_count) {
            for (parity, (node, branch)) in nodes.iter_mut().zip(&branches).enumerate() {
                node.leaf_count = leaf_count;
                if sizes == Sizes::Alternating && leaf_count % 2 != parity {
                    continue;
                }
                let signed = cosign_round(branch.roots[leaf_count], size(leaf_count), node, now);
                if cosigner_count(&signed) >= 2 {
                    node.published.insert(size(leaf_count), signed);
                }
            }
        }
        for (from, offset) in gossip_offsets.into_iter().enumerate() {
            if now % PERIOD == offset && now < began + DETECTION_MS {
                let to = 1 - from;
                messages.push((now + delay, to, nodes[from].heads_to_send()));
                // The other answers with its own heads.
                let answer = nodes[to].heads_to_send();
                messages.push((now + 2 * delay, from, answer));
            }
        }
        let (arrived, on_the_way) = messages.into_iter().partition(|(at, _, _)| *at <= now);
        messages = on_the_way;
        let arrived: Vec<(u64, usize, Vec<SignedCheckpoint>)> = arrived;
        for (_, to, heads) in arrived {
            let from = nodes[1 - to].ordinal;
            nodes[to].receive_heads(from, heads, now);
        }
    }
    Split { began, nodes }
}

fn keys(log_keys: LogKeys) -> Vec<VerifierKey> {
    let nodes = manifest_nodes(log_keys).into_iter();
    nodes
        .flat_map(|node| [node.log_key, node.cosigner])
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// The leader gets its two majorities. Within two seconds an honest node must have evidence
    /// that verifies with public keys alone and accuses only the leader. From then on neither
    /// honest node may sign, so neither branch gets another receipt, even once the two are cut off
    /// from each other.
    #[test]
    fn a_leader_that_shows_two_histories_is_named_within_two_seconds(
        fork in 0..6_usize,
        pace in 60..400_u64,
        gossip_offsets in [0..PERIOD, 0..PERIOD],
        delay in 0..200_u64,
        sizes in prop_oneof![Just(Sizes::Same), Just(Sizes::Alternating)],
        log_keys in prop_oneof![Just(LogKeys::Shared), Just(LogKeys::PerNode)],
    ) {
        let split = equivocate(fork, pace, gossip_offsets, delay, sizes, log_keys);
        let published = |node: &Node| node.published.last_key_value().map_or(0, |(size, _)| size.get());
        let shared = u64::try_from(fork).unwrap();
        let forked = split.nodes.iter().all(|node| published(node) > shared);
        if sizes == Sizes::Alternating && !forked {
            // The split was detected before the second history had a receipt.
            return Ok(());
        }
        prop_assert!(forked, "consensus alone does not prevent it");
        // All nodes have the log's own key, so it would accuse honest ones, too.
        let leader = NodeSigners::of(1, log_keys);
        let accused = |key: &VerifierKey| {
            key == leader.cosigner.verifier()
                || log_keys == LogKeys::PerNode && key == leader.log.verifier()
        };
        let mut named_at = None;
        for (found_at, text) in split.nodes.iter().flat_map(|node| &node.evidence) {
            let proof = parse_evidence(text, &keys(log_keys)).unwrap();
            for key in proof.double_signers() {
                prop_assert!(accused(key), "{key} is honest");
            }
            if !proof.double_signers().is_empty() {
                named_at = named_at.into_iter().chain([*found_at]).min();
            }
        }
        let named_at = named_at.expect("the leader is named");
        prop_assert!(named_at <= split.began + DETECTION_MS, "named {named_at}, began {}", split.began);
        let end = split.began + DETECTION_MS + SILENCE;
        for node in &split.nodes {
            prop_assert!(!node.may_sign(end), "node {} signs on", node.ordinal);
            let newest = published(node);
            let max_size = (split.began + DETECTION_MS) / pace;
            prop_assert!(newest <= max_size, "receipts went on after it was found out");
        }
    }

    /// Three honest nodes, one of them the leader, with entries and gossip late or lost: nothing is
    /// found, and no node stops.
    #[test]
    fn honest_nodes_are_never_accused(
        steps in proptest::collection::vec((0..3_usize, 0..3_usize, 0..4_usize, any::<bool>()), 1..120),
        log_keys in prop_oneof![Just(LogKeys::Shared), Just(LogKeys::PerNode)],
    ) {
        let tree = History::new("both", LEAVES);
        let mut nodes = [1, 2, 3].map(|ordinal| Node::new(ordinal, log_keys, Rc::clone(&tree)));
        let mut waiting: Vec<(usize, usize, Vec<SignedCheckpoint>)> = Vec::new();
        for (step, (one, other, new_leaves, lost)) in steps.into_iter().enumerate() {
            let now = 300 * u64::try_from(step).unwrap();
            let node = &mut nodes[one];
            node.leaf_count = (node.leaf_count + new_leaves).min(LEAVES);
            let leaf_count = node.leaf_count;
            let checkpoint = Checkpoint { origin: origin(), size: size(leaf_count), root: tree.roots[leaf_count] };
            if new_leaves > 0 {
                let line = nodes[one].signers.log.sign(&checkpoint.text());
                let lines: Vec<_> =
                    nodes.iter_mut().filter_map(|node| node.cosign(&checkpoint, now)).collect();
                let signed = lines
                    .into_iter()
                    .fold(SignedCheckpoint::new(checkpoint, line), SignedCheckpoint::with_line);
                if cosigner_count(&signed) >= 2 {
                    nodes[other].published.insert(size(leaf_count), signed);
                }
            }
            if one != other && !lost {
                waiting.push((one, other, nodes[one].heads_to_send()));
            }
            // The newest message sometimes overtakes the older ones.
            if step % 3 != 0 && let Some((from, to, heads)) = waiting.pop() {
                let from = nodes[from].ordinal;
                nodes[to].receive_heads(from, heads, now);
            }
            for node in &nodes {
                prop_assert_eq!(&node.evidence, &[]);
                prop_assert!(node.may_sign(now));
            }
        }
    }
}

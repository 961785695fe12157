//! A night in memory: an election generated from a seed, and the ledger that a cluster would have.

use caucus::{ElectionId, ElectionRules, RawRow, RawWorksheet, Roster, Unit};
use cluster_client::chair;
use cluster_client::random::SeededRandom;
use ledger::{Command, CommandBody, Effect, Memory, Outcome, UnixMillis, View, apply};
use receipt::{Election, ElectionKind, UnverifiedReceipt};
use setup::{KeyedElection, NodePlan, Plan, make, small_roster};
use tlog::{
    Checkpoint, Hash, LeafIndex, Origin, SignedCheckpoint, SignedNote, TreeSize, UnixSeconds,
};

pub(crate) const OPENS: u64 = 1_706_576_400;

/// The ledger of a cluster without nodes. It records notes as a node would.
pub(crate) struct LedgerNight {
    pub(crate) keyed_election: KeyedElection,
    pub(crate) election: Election,
    pub(crate) state: Memory,
    random: SeededRandom,
}

/// The night whose receipts are stored under `cmd/`.
pub(crate) fn night() -> LedgerNight {
    night_with_seed(2028)
}

/// The same night with keys from this seed.
pub(crate) fn night_with_seed(seed: u64) -> LedgerNight {
    let rules = ElectionRules::iowa_2020();
    night_with(seed, small_roster(9, &rules).unwrap(), rules)
}

/// A night with these units and rules.
pub(crate) fn night_with(seed: u64, roster: Roster, rules: ElectionRules) -> LedgerNight {
    let plan = Plan {
        election: ElectionId::parse("golden").unwrap(),
        origin: Origin::parse_election("tally.example/golden").unwrap(),
        kind: ElectionKind::Rehearsal,
        roster,
        rules,
        nodes: NodePlan::on_loopback(3, 7100).unwrap(),
        opens: UnixSeconds::new(OPENS),
        closes: UnixSeconds::new(OPENS + 21_600),
        vouchers_per_unit: 1,
        witnesses: Vec::new(),
    };
    let mut random = SeededRandom::new(seed);
    let setup = make(plan, &mut random, UnixSeconds::new(OPENS - 86_400)).unwrap();
    let election = Election::open(&setup.bundle, setup.fingerprint).unwrap();
    let mut night = LedgerNight {
        keyed_election: setup,
        election,
        state: Memory::new(),
        random,
    };
    let files = night
        .keyed_election
        .bundle
        .files
        .values()
        .cloned()
        .collect();
    let note = night.keyed_election.manifest_note.bytes().to_vec();
    let outcome = night.apply(CommandBody::Manifest { note, files });
    assert!(outcome.effect() == Some(Effect::Applied), "{outcome:?}");
    night
}

impl LedgerNight {
    pub(crate) fn apply(&mut self, act: CommandBody) -> Outcome {
        let command = Command {
            at: UnixMillis::new(OPENS * 1_000),
            body: act,
        };
        let (outcome, changes) = apply(&self.state, &command).unwrap();
        self.state.absorb(changes);
        outcome
    }

    pub(crate) fn unit(&self, index: usize) -> Unit {
        self.election
            .latest_version()
            .roster()
            .units()
            .nth(index)
            .unwrap()
            .clone()
    }

    /// The report of a unit with `people` people in each of two groups.
    pub(crate) fn signed_report(&mut self, unit_index: usize, people: i64) -> SignedNote {
        let unit = self.unit(unit_index);
        let rules = self.election.latest_version().rules();
        let row = |count: i64| {
            let delegates = i64::from(count > 0);
            let cells = [("first", count), ("final", count), ("delegates", delegates)];
            RawRow::from(cells.map(|(column, number)| (column.to_owned(), number)))
        };
        let rows = rules.groups().iter().map(|group| {
            let is_viable = matches!(group.id.as_str(), "biden" | "warren");
            (
                group.id.to_string(),
                row(if is_viable { people } else { 0 }),
            )
        });
        let raw = RawWorksheet {
            unit: unit.id.to_string(),
            room: RawRow::from([("attendees".to_owned(), people * 2)]),
            groups: rows.collect(),
            ties: Vec::new(),
        };
        let worksheet = raw.check(&unit, rules).unwrap();
        let now = UnixSeconds::new(OPENS + 60);
        let header = chair::new_header(&self.election, &mut self.random, now);
        let key = &self.keyed_election.units[&unit.id].chair;
        let report = chair::first_report(header, &unit.id, worksheet);
        chair::sign(&report.into(), &[key]).unwrap()
    }

    /// Records a note. Returns its receipt, cosigned by these nodes.
    pub(crate) fn record(&mut self, note: &SignedNote, cosigners: &[usize]) -> UnverifiedReceipt {
        let bytes = note.bytes().to_vec();
        let outcome = self.apply(CommandBody::Note { bytes });
        assert!(matches!(outcome, Outcome::Recorded { .. }), "{outcome:?}");
        self.receipt(outcome.leaf().unwrap().index, cosigners)
    }

    /// The receipt of a leaf with the newest root, cosigned by these nodes.
    pub(crate) fn receipt(&self, leaf: LeafIndex, cosigners: &[usize]) -> UnverifiedReceipt {
        let view = View::new(&self.state);
        let size = view.tree_size().unwrap();
        let root = view.root().unwrap();
        let proof = view.inclusion_proof(leaf, size).unwrap();
        let signed = self.checkpoint(size, root, cosigners);
        UnverifiedReceipt::build(view.leaf(leaf).unwrap().unwrap(), leaf, proof, signed)
    }

    /// The head of a tree, cosigned by these nodes.
    pub(crate) fn checkpoint(
        &self,
        size: TreeSize,
        root: Hash,
        cosigners: &[usize],
    ) -> SignedCheckpoint {
        let origin = self.keyed_election.plan.origin.clone();
        let checkpoint = Checkpoint { origin, size, root };
        let log = self.keyed_election.nodes[cosigners[0]]
            .log_key
            .sign(&checkpoint.text());
        let mut signed = SignedCheckpoint::new(checkpoint.clone(), log);
        for node in cosigners {
            let time = UnixSeconds::new(OPENS + 61);
            signed = signed.with_line(
                self.keyed_election.nodes[*node]
                    .cosigner
                    .cosign(&checkpoint, time),
            );
        }
        signed
    }
}

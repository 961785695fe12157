//! A live election with the newest rules, whose acts are signed at chosen times.

use ledger::{Memory, Outcome, RuleLevel, View};
use receipt::leaf::{Attest, Channel, Header};
use receipt::{ElectionKind, Leaf, Policy, RecoveredPrefix};
use tlog::{LeafIndex, SignedNote, UnixSeconds, sha256};

use crate::common::CheckedNight;
use crate::common::election::{Election, node_line, note_command};

pub(crate) const PUBLISHERS: [&str; 2] = ["publisher1", "publisher2"];
pub(crate) const HOUR: i64 = 3600;
pub(crate) const DAY: i64 = 24 * HOUR;

pub(crate) struct TimedNight {
    pub(crate) election: Election,
    pub(crate) night: CheckedNight,
    /// The signers' clock, in seconds after the opening.
    pub(crate) seconds_since_opening: i64,
    note_count: u32,
}

impl TimedNight {
    pub(crate) fn new(kind: ElectionKind, level: u32) -> Self {
        let template = Election::with_safeguards("night");
        let rules = template.rules.to_string();
        let rules = rules.replace("safeguards\n", &format!("safeguards\nlevel {level}\n"));
        let rules = caucus::ElectionRules::parse(&rules).unwrap();
        let mut election = Election::with_rules("night", rules, &template.roster.to_string());
        election.manifest.kind = kind;
        let mut night = CheckedNight::of(&election);
        night.raise_level(RuleLevel::NEWEST);
        Self::of(election, night)
    }

    pub(crate) const fn of(election: Election, night: CheckedNight) -> Self {
        Self {
            election,
            night,
            seconds_since_opening: 0,
            note_count: 0,
        }
    }

    pub(crate) fn view(&self) -> View<'_, Memory> {
        View::new(&self.night.state)
    }

    pub(crate) fn header(&mut self) -> Header {
        self.note_count += 1;
        let opens = self.election.manifest.opens_at.get();
        Header {
            time: UnixSeconds::new(opens.saturating_add_signed(self.seconds_since_opening)),
            ..self.election.header(&format!("note {}", self.note_count))
        }
    }

    /// The name of the effect, or the code of the refusal.
    pub(crate) fn send(&mut self, note: &SignedNote) -> &'static str {
        match self.night.apply(&note_command(note)) {
            Outcome::Refused { refusal, .. } => refusal.code(),
            recorded @ Outcome::Recorded { .. } => recorded.name(),
        }
    }

    /// The key of a chair signs a first report, and that of a secretary a second entry.
    pub(crate) fn sign_sheet(&mut self, key: &str, counts: &[u64]) -> SignedNote {
        let (unit, slot) = key.split_once('/').unwrap();
        let mut report = self.election.submission("sheet", unit, counts);
        report.header = self.header();
        let leaf = match slot {
            "s" => Leaf::Attest(Box::new(Attest {
                figures: report.figures.to_attested(),
                header: report.header,
                unit: report.unit,
                channel: Channel::Room,
            })),
            _ => report.into(),
        };
        self.election.sign(&leaf, &[key])
    }

    pub(crate) fn send_sheet(&mut self, key: &str, counts: &[u64]) -> &'static str {
        let note = self.sign_sheet(key, counts);
        self.send(&note)
    }

    /// An act that names no leaf.
    pub(crate) fn offline_act(&mut self, kind: &str, lines: &str) -> Leaf {
        let header = self.header();
        Leaf::parse_text(&format!("precinct-tally/{kind}/v1\n{header}{lines}\n")).unwrap()
    }

    pub(crate) fn act(&mut self, kind: &str, lines: &str, signers: &[&str]) -> &'static str {
        let leaf = self.offline_act(kind, lines);
        let named_leaf = self.view().leaf_to_name(&leaf, &[]).unwrap();
        let note = self
            .election
            .sign(&leaf.naming_seen_leaf(&named_leaf.hash), signers);
        self.send(&note)
    }

    pub(crate) fn set_gate(&mut self, kind: &str, scope: &str) {
        let lines = format!("scope {scope}\nreason test");
        assert_eq!(
            self.act(kind, &lines, &PUBLISHERS),
            "applied",
            "{kind} {scope}"
        );
    }

    pub(crate) fn certify(&mut self) {
        assert_eq!(self.act("close", "reason test", &PUBLISHERS), "applied");
        let totals = self.view().newest_totals().unwrap().unwrap();
        let hash = tlog::b64::encode_hash(totals.hash.as_hash());
        let reason = format!("reason certified totals {} {hash}", totals.index);
        assert_eq!(self.act("close", &reason, &PUBLISHERS), "applied");
    }

    /// Continues the log as it is under a new origin.
    pub(crate) fn recover(&mut self) {
        let header = self.header();
        let view = self.view();
        let size = view.tree_size().unwrap();
        let root = view.root().unwrap();
        let mut manifest = view.manifest_at(size).unwrap().unwrap();
        manifest.previous_hash = Some(sha256(manifest.text().as_bytes()));
        manifest.version += 1;
        manifest.header = header;
        let new_origin = tlog::Origin::parse_election("tally.example/night/r2").unwrap();
        let origin = std::mem::replace(&mut manifest.origin, new_origin);
        manifest.recovered_prefix = Some(RecoveredPrefix { origin, size, root });
        manifest.nodes = (5..=7).map(|it| node_line(&manifest.origin, it)).collect();
        manifest.spares = Vec::new();
        let policies = [
            Policy::of_receipt_level(&manifest).to_string(),
            Policy::final_policy_file(&manifest),
        ];
        [manifest.receipt_policy_hash, manifest.final_policy_hash] = policies.map(|text| {
            let hash = sha256(text.as_bytes());
            self.election.files.insert(hash, text.into_bytes());
            hash
        });
        let command = self.election.manifest_command(&manifest, &["A1", "A2"]);
        assert_eq!(self.night.apply(&command).name(), "applied");
    }

    pub(crate) fn leaves(&self) -> Vec<Vec<u8>> {
        let indexes = (0..self.view().tree_size().unwrap().get()).map(LeafIndex::new);
        indexes
            .map(|it| self.view().leaf(it).unwrap().unwrap())
            .collect()
    }
}

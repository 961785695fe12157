//! Signs every note of a night and applies it in memory.

use std::collections::BTreeMap;

use caucus::{Basis, Results, Standing, UnitId, Worksheet};
use cluster_client::chair;
use cluster_client::random::{Random as _, SeededRandom};
use ledger::{Command, Memory, Outcome, UnixMillis, View, apply};
use receipt::{Bundle, Header, Leaf};
use tlog::{LeafHash, LeafIndex, SignedNote, SignerKey, UnixSeconds};

use super::{Error, Keys};

#[derive(Debug, Clone)]
pub struct AppliedNote {
    /// A few words that describe it.
    pub description: &'static str,
    pub unit: Option<UnitId>,
    pub note: SignedNote,
    pub outcome: Outcome,
}

/// Signs and applies one note after the other.
#[derive(Debug)]
pub struct Replayer<'a> {
    pub keys: &'a Keys,
    bundle: &'a Bundle,
    random: SeededRandom,
    time: UnixSeconds,
    memory: Memory,
    notes: Vec<AppliedNote>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize)]
pub struct Standings {
    /// Units without a head.
    pub silent: u64,
    /// Units with a head that are neither verified nor under review.
    pub received: u64,
    pub verified: u64,
    pub held: u64,
    /// Units under review, by reason.
    pub held_for: BTreeMap<String, u64>,
}

impl<'a> Replayer<'a> {
    /// Opens a desk whose log begins with the election's manifest. The same seed and keys sign the same
    /// notes.
    pub fn open(
        keys: &'a Keys,
        bundle: &'a Bundle,
        seed: u64,
        time: UnixSeconds,
    ) -> Result<Replayer<'a>, Error> {
        let mut replayer = Replayer {
            keys,
            bundle,
            random: SeededRandom::new(seed),
            time,
            memory: Memory::new(),
            notes: Vec::new(),
        };
        for manifest in &bundle.manifests {
            let files = bundle.files.values().cloned().collect();
            let command = Command::manifest(replayer.now(), manifest.note.bytes(), files);
            replayer.apply("a manifest", None, &command)?;
        }
        Ok(replayer)
    }

    pub fn view(&self) -> View<'_, Memory> {
        View::new(&self.memory)
    }

    /// Every note that was recorded so far, without the manifest, in order.
    pub fn notes(&self) -> &[AppliedNote] {
        &self.notes
    }

    /// Signs the leaf that `leaf` makes from a header, applies it and stores the note.
    pub fn record(
        &mut self,
        what: &'static str,
        signers: &[&SignerKey],
        make_leaf: impl FnOnce(Header) -> Leaf,
    ) -> Result<(), Error> {
        let header = Header {
            election: self.keys.election.clone(),
            genesis: Some(self.keys.genesis),
            id: caucus::SubmissionId::from_bytes(self.random.id()),
            time: self.time,
        };
        let leaf = make_leaf(header);
        let note = chair::sign(&leaf, signers)?;
        self.record_note(what, leaf.unit().cloned(), note)
    }

    /// Applies a note, which may have been applied before.
    pub fn record_note(
        &mut self,
        what: &'static str,
        unit: Option<UnitId>,
        note: SignedNote,
    ) -> Result<(), Error> {
        let command = Command::note(self.now(), note.bytes());
        let outcome = self.apply(what, unit.as_ref(), &command)?;
        self.notes.push(AppliedNote {
            description: what,
            unit,
            note,
            outcome,
        });
        Ok(())
    }

    pub fn head(&self, unit: &UnitId) -> Result<Option<(LeafHash, u64)>, Error> {
        let current_report = self.view().head(unit)?;
        Ok(current_report.map(|report| (report.hash, report.seq)))
    }

    /// The figures that count for a unit now.
    pub fn sheet(&self, unit: &UnitId) -> Result<Option<Worksheet>, Error> {
        let unit = self.view().unit(unit)?;
        Ok(unit.and_then(|unit| unit.worksheet))
    }

    pub fn standings(&self) -> Result<Standings, Error> {
        let mut standings = Standings::default();
        let view = self.view();
        for unit in view.units()? {
            let Some(unit) = view.unit(&unit.id)? else {
                continue;
            };
            let count = match unit.standing {
                Standing::NotReported => &mut standings.silent,
                Standing::ReportedOnce => &mut standings.received,
                Standing::Confirmed => &mut standings.verified,
                Standing::UnderReview => &mut standings.held,
            };
            *count = count.saturating_add(1);
            for code in unit.review_codes {
                let count = standings.held_for.entry(code.to_string()).or_default();
                *count = count.saturating_add(1);
            }
        }
        Ok(standings)
    }

    pub fn results(&self) -> Result<Option<Results>, Error> {
        Ok(self.view().results(Basis::Reported)?)
    }

    /// The results after every leaf was applied again from the first.
    pub fn recomputed_results(&self) -> Result<Option<Results>, Error> {
        let view = self.view();
        let mut leaves = Vec::new();
        for index in 0..view.tree_size()?.get() {
            leaves.extend(view.leaf(LeafIndex::new(index))?);
        }
        let state = ledger::replay(leaves, &self.bundle.files)?;
        Ok(View::new(&state).results(Basis::Reported)?)
    }

    fn apply(
        &mut self,
        what: &'static str,
        unit: Option<&UnitId>,
        command: &Command,
    ) -> Result<Outcome, Error> {
        let (outcome, changes) = apply(&self.memory, command)?;
        if let Outcome::Refused { refusal, .. } = outcome {
            return Err(Error::Refused {
                what,
                about: unit.map_or_else(|| "the contest".to_owned(), ToString::to_string),
                refusal,
            });
        }
        self.memory.absorb(changes);
        Ok(outcome)
    }

    fn now(&self) -> UnixMillis {
        UnixMillis::new(self.time.get().saturating_mul(1000))
    }
}

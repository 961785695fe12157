//! Whole nights with several contests, played against a ledger in memory and read from its exports.

#![cfg(test)]

mod files;
mod hawaii_2018;
mod iowa_2018;
mod straw_polls;

use std::collections::BTreeMap;

use caucus::{ContestId, UnitId, Worksheet};
use ledger::{Command, CommandBody, Memory, Outcome, UnitView, UnixMillis, View};
use receipt::Leaf;
use receipt::leaf::{Gate, Role, Scope, StatedReason};
use results::{Download, ElectionResult, Issuer, Moment, Publication, PublicationInfo, Visibility};
use testkit::{Fixture, Night, Person};
use tlog::{LeafHash, SignedNote};

/// An election whose results are published as they come in.
struct Ledger {
    fixture: Fixture,
    state: Memory,
    /// The sequence number and hash of each unit's current report.
    heads: BTreeMap<UnitId, (u64, LeafHash)>,
}

impl Ledger {
    /// Records the night's reports.
    fn of(night: Night) -> Self {
        let fixture = Fixture::new(night, 3, 1);
        let memory =
            ledger::replay([fixture.manifest_note.bytes()], &fixture.bundle().files).unwrap();
        let publish = Leaf::Publish(Gate {
            header: fixture.header("show"),
            scope: Scope::All,
            reason: StatedReason::parse("show").unwrap(),
        });
        let publish = fixture.sign(&publish, &[1, 2].map(|n| Person::Staff(Role::Publisher, n)));
        let mut ledger = Self {
            fixture,
            state: memory,
            heads: BTreeMap::new(),
        };
        assert!(ledger.apply(&publish).leaf().is_some());
        for report in ledger.fixture.night.reports.clone() {
            let outcome = ledger.report(&report.unit, report.worksheet);
            assert!(outcome.leaf().is_some(), "{outcome:?}");
        }
        ledger
    }

    /// Sends a unit's first report, or a correction.
    fn report(&mut self, unit: &UnitId, sheet: Worksheet) -> Outcome {
        let head = self.heads.get(unit).copied();
        let seq = head.map_or(1, |(seq, _)| seq + 1);
        let note = self
            .fixture
            .report_note(unit, sheet, seq, head.map(|(_, hash)| hash));
        let outcome = self.apply(&note);
        if outcome.leaf().is_some() {
            self.heads.insert(unit.clone(), (seq, note.leaf_hash()));
        }
        outcome
    }

    fn apply(&mut self, note: &SignedNote) -> Outcome {
        let bytes = note.bytes().to_vec();
        let command = Command {
            at: UnixMillis::new(1),
            body: CommandBody::Note { bytes },
        };
        let (outcome, changes) = ledger::apply(&self.state, &command).unwrap();
        self.state.absorb(changes);
        outcome
    }

    fn whole(&self) -> View<'_, Memory> {
        View::new(&self.state)
    }

    fn contest(&self, id: &str) -> View<'_, Memory> {
        self.whole().of_contest(Some(ContestId::parse(id).unwrap()))
    }

    fn result_of(&self, contest: &str) -> ElectionResult {
        let result = ElectionResult::read(&self.contest(contest), Visibility::Released);
        result.unwrap().unwrap()
    }

    fn unit(&self, id: &str) -> UnitView {
        self.whole().unit(&id.parse().unwrap()).unwrap().unwrap()
    }
}

/// The file that a node offers for this view.
fn export_file(view: &View<'_, Memory>, download: Download) -> Vec<u8> {
    let generated = Moment::parse("2028-01-31T21:00:00Z").unwrap();
    let [name, abbreviation, state, build] = ["x"; 4].map(str::to_owned);
    let info = PublicationInfo {
        issuer: Issuer {
            name,
            abbreviation,
            state,
        },
        day: generated.utc_day(),
        generated_at: generated,
        build,
    };
    let publication = Publication::of(view, info).unwrap().unwrap();
    download.write_checked(&publication).unwrap()
}

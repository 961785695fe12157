//! Tests that a consumer of the feed gets the figures of the snapshot.

use std::collections::BTreeMap;

use caucus::{Standing, UnitKind};
use proptest::prelude::*;
use results::feed::{self, ChangeKind, LoggedChange};
use results::{Format, Publication, write_checked};
use serde_json::{Value, json};
use testkit::Night;
use tlog::{LeafIndex, TreeSize};

use crate::common::{UnitStage, publication};

/// A consumer, which keeps the last row of each unit.
#[derive(Default)]
struct Consumer {
    units: BTreeMap<String, Value>,
    next: u64,
}

impl Consumer {
    fn apply(&mut self, page: &[u8]) {
        let page: Value = serde_json::from_slice(page).unwrap();
        assert_eq!(page["from"], self.next);
        for row in page["rows"].as_array().unwrap() {
            let unit = row["unit"].as_str().unwrap().to_owned();
            if row["now"].is_null() {
                self.units.remove(&unit);
            } else {
                self.units.insert(unit, row["now"].clone());
            }
        }
        self.next = page["next"].as_u64().unwrap();
    }

    /// Compares with a snapshot. A unit that was on no page must be silent.
    fn assert_matches(&self, snapshot: &Publication) {
        let bytes = write_checked(Format::Json, snapshot).unwrap();
        let json: Value = serde_json::from_slice(&bytes).unwrap();
        for row in json["units"].as_array().unwrap() {
            match self.units.get(row["unit"].as_str().unwrap()) {
                Some(now) => assert_eq!(now, row),
                None => assert_eq!(row["published"], "silent"),
            }
        }
    }
}

/// Applies one leaf to a unit of the night.
fn step(stage: &mut UnitStage, act: u8) -> Option<ChangeKind> {
    let (next, kind) = match (*stage, act % 6) {
        (UnitStage::NotReported, _) => (
            UnitStage::Released(Standing::ReportedOnce),
            ChangeKind::Report,
        ),
        (UnitStage::Released(_), 0) => (
            UnitStage::Released(Standing::Confirmed),
            ChangeKind::Verified,
        ),
        (UnitStage::Released(_), 1) => {
            (UnitStage::Released(Standing::UnderReview), ChangeKind::Held)
        }
        (UnitStage::Released(standing), 2) => (UnitStage::Withheld(standing), ChangeKind::Withheld),
        (UnitStage::Withheld(standing), 0..=2) => {
            (UnitStage::Released(standing), ChangeKind::Released)
        }
        (_, 3) => (UnitStage::NotReported, ChangeKind::Void),
        _ => return None,
    };
    *stage = next;
    Some(kind)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(60))]

    /// This must be true however the pages are cut, and even if the log grows while a page is made.
    #[test]
    fn a_client_that_applies_the_pages_has_the_figures_of_the_snapshot(
        acts in proptest::collection::vec((any::<proptest::sample::Index>(), any::<u8>(), 0..4_u8), 1..60),
    ) {
        // Enough units for a pool with more than one site.
        let night = Night::small(45);
        let mut stages = vec![UnitStage::NotReported; night.reports.len()];
        let mut changes: Vec<LoggedChange> = Vec::new();
        let mut consumer = Consumer::default();
        for (which, act, pull) in acts {
            let position = which.index(stages.len());
            let leaf = LeafIndex::new(u64::try_from(changes.len()).unwrap());
            if let Some(kind) = step(&mut stages[position], act) {
                let unit = night.reports[position].unit.clone();
                changes.push(LoggedChange {
                    leaf,
                    unit,
                    kind,
                    time: 0,
                });
            }
            if pull == 0 {
                pull_page(&night, &stages, &changes, &mut consumer, 7);
            }
        }
        while consumer.next < u64::try_from(changes.len()).unwrap() {
            pull_page(&night, &stages, &changes, &mut consumer, 7);
        }
        consumer.assert_matches(&snapshot(&night, &stages, changes.len()));
    }
}

fn snapshot(night: &Night, stages: &[UnitStage], leaves: usize) -> Publication {
    let mut publication = publication(night, |position| stages[position]);
    publication.log_head.size = TreeSize::new(u64::try_from(leaves).unwrap());
    publication
}

/// Reads the next page, with at most `limit` leaves and the current figures.
fn pull_page(
    night: &Night,
    stages: &[UnitStage],
    changes: &[LoggedChange],
    consumer: &mut Consumer,
    limit: usize,
) {
    let from = usize::try_from(consumer.next).unwrap();
    let next = (from + limit).min(changes.len());
    let publication = snapshot(night, stages, changes.len());
    let index = |at: usize| LeafIndex::new(u64::try_from(at).unwrap());
    let page = feed::page(&publication, &changes[from..next], index(from), index(next));
    consumer.apply(&page.unwrap());
}

#[test]
fn a_correction_is_told_as_a_correction_and_moves_its_whole_pool() {
    let night = Night::small(45);
    let publication = publication(&night, |_| UnitStage::Released(Standing::ReportedOnce));
    let satellites: Vec<_> = publication
        .roster
        .units()
        .filter(|unit| matches!(unit.kind, UnitKind::Satellite { .. }))
        .collect();
    let site = satellites[0];
    let change = LoggedChange {
        leaf: LeafIndex::new(9),
        unit: site.id.clone(),
        kind: ChangeKind::Correction,
        time: 1_580_786_100,
    };
    let page = feed::page(
        &publication,
        &[change],
        LeafIndex::new(9),
        LeafIndex::new(10),
    );
    let page: Value = serde_json::from_slice(&page.unwrap()).unwrap();
    let rows = page["rows"].as_array().unwrap();
    for row in rows {
        let kind = if row["unit"] == site.id.as_str() {
            "correction"
        } else {
            "pool_moved"
        };
        let change = json!({ "leaf": 9, "kind": kind, "time": 1_580_786_100 });
        assert_eq!(row["changes"], json!([change]));
        assert_eq!(row["now"]["published"], "released");
    }
    let pool_size = satellites
        .iter()
        .filter(|unit| unit.kind == site.kind)
        .count();
    assert_eq!(rows.len(), pool_size);
}

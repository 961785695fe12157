//! Scores of a plan that is played against a ledger in memory.

use caucus::{ContestId, County, Roster, Slot, Standing, Unit};
use drill::score::{DrillScore, MissState, ReceiptsCheck, Records, Task, TotalsCheck, Verdict};
use drill::{Action, Event, Journal, JournalEntry, Mistake, Plan, StepResult};
use ledger::{Memory, View};
use receipt::Leaf;
use receipt::leaf::{Gate, Role, Scope, StatedReason};
use rehearsal::{leaf_of, read_records};
use results::{Format, Issuer, Moment, Publication, PublicationInfo};
use testkit::{Fixture, Night, NightKind, NightSize, Person};

use super::{generated_sheets, plan_of};

/// A drill with nobody at headquarters. All is published but one unit.
struct PlayedDrill {
    plan: Plan,
    journal: Journal,
    state: Memory,
    records: Records,
}

impl PlayedDrill {
    fn of(night_kind: NightKind) -> Self {
        Self::of_night(Night::generate_of_kind(
            night_kind,
            1,
            &NightSize::with_units(90),
        ))
    }

    fn of_night(night: Night) -> Self {
        let fixture = Fixture::new(night, 3, 1);
        let Night { rules, roster, .. } = &fixture.night;
        let plan = plan_of(1, rules, &generated_sheets(1, rules, roster), true);
        let gate = |words, scope| Gate {
            header: fixture.header(words),
            scope,
            reason: StatedReason::parse(words).unwrap(),
        };
        let acts = [
            Leaf::Publish(gate("show", Scope::All)),
            Leaf::Hold(gate("hide", Scope::Unit(plan.units[0].unit.id.clone()))),
        ];
        let mut notes = vec![fixture.manifest_note.clone()];
        let mut journal = Journal::default();
        let mut heads = std::collections::BTreeMap::new();
        for step in plan.steps() {
            let leaf = leaf_of(
                step,
                fixture.header(&step.number.to_string()),
                heads.get(step.unit).copied(),
                Vec::new(),
            );
            let is_report = matches!(step.action, Action::Report(_));
            let slot = if is_report { Slot::A } else { Slot::S };
            let note =
                leaf.map(|leaf| fixture.sign(&leaf, &[Person::Unit(step.unit.clone(), slot)]));
            heads.extend(note.as_ref().map(|note| (step.unit, (1, note.leaf_hash()))));
            let leaf = note.is_some().then(|| notes.len().try_into().unwrap());
            journal
                .0
                .push(entry(0, step_event(step.number, step.unit.as_str(), leaf)));
            notes.extend(note);
        }
        let mut state = ledger::replay(
            notes.iter().map(tlog::SignedNote::bytes),
            &fixture.bundle().files,
        )
        .unwrap();
        for act in acts {
            let bytes = fixture
                .sign(&act, &[1, 2].map(|n| Person::Staff(Role::Publisher, n)))
                .bytes()
                .to_vec();
            let command = ledger::Command {
                at: ledger::UnixMillis::new(1),
                body: ledger::CommandBody::Note { bytes },
            };
            let (outcome, changes) = ledger::apply(&state, &command).unwrap();
            assert!(outcome.leaf().is_some(), "{outcome:?}");
            state.absorb(changes);
        }
        let records = read_records(&View::new(&state)).unwrap().unwrap();
        Self {
            plan,
            journal,
            state,
            records,
        }
    }

    fn score(&self) -> DrillScore {
        DrillScore::compute(
            &self.plan,
            &self.journal,
            &self.records,
            ReceiptsCheck::default(),
            None,
        )
    }

    fn export(&self, contest: Option<ContestId>) -> String {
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
        let publication = Publication::of(&View::new(&self.state).of_contest(contest), info)
            .unwrap()
            .unwrap();
        String::from_utf8(results::write_checked(Format::CsvTidy, &publication).unwrap()).unwrap()
    }
}

fn entry(at_ms: u64, event: Event) -> JournalEntry {
    JournalEntry {
        at_ms,
        time: 0,
        event,
    }
}

fn step_event(number: usize, unit: &str, leaf: Option<u64>) -> Event {
    Event::Step(StepResult {
        number,
        unit: unit.to_owned(),
        action: String::new(),
        took_ms: 1,
        leaf,
        refusal: None,
    })
}

const NIGHT_KINDS: [NightKind; 3] = [NightKind::Iowa2020, NightKind::Nevada2020, NightKind::Count];

#[test]
fn score_without_headquarters_has_all_contradictions_flagged_and_only_corrections_repaired() {
    for night_kind in NIGHT_KINDS {
        let score = PlayedDrill::of(night_kind).score();
        assert_eq!(
            (score.system, score.headquarters),
            (Verdict::Passed, Verdict::Failed)
        );
        assert_eq!(score.kinds.len(), 8);
        assert_eq!(score.kinds[0].flagged, Some(score.kinds[0].planted));
        for row in &score.kinds {
            let expected = if row.kind == Task::Planted(Mistake::Correction) {
                row.planted
            } else {
                0
            };
            assert_eq!(row.repaired, expected, "{row:?}");
        }
        assert_eq!(
            score.misses.len(),
            score
                .kinds
                .iter()
                .map(|row| row.planted - row.repaired)
                .sum::<usize>()
        );
    }
}

#[test]
fn score_counts_a_wait_from_when_the_step_was_due_unless_it_was_sent_earlier() {
    let mut drill = PlayedDrill::of(NightKind::Count);
    assert_eq!(drill.score().receipt_longest_ms, Some(1));
    // Each step has its answer 27 seconds late, but only 1 ms after the last run has sent it.
    for (entry, step) in drill.journal.0.iter_mut().zip(drill.plan.steps()) {
        entry.at_ms = u64::try_from(step.at.as_millis()).unwrap() + 27_000;
    }
    let score = drill.score();
    let waits = [score.receipt_p99_ms, score.receipt_longest_ms];
    assert_eq!(waits, [Some(27_000); 2]);
}

#[test]
fn score_fails_the_system_for_an_unflagged_contradiction() {
    let mut drill = PlayedDrill::of(NightKind::Count);
    let wrong_unit = drill
        .plan
        .units
        .iter()
        .find(|it| it.mistake == Some(Mistake::Contradiction));
    let unit = &wrong_unit.unwrap().unit.id;
    for version in &mut drill.records.units.get_mut(unit).unwrap().versions {
        version.standing = Standing::ReportedOnce;
    }
    let score = drill.score();
    assert_eq!(score.system, Verdict::Failed);
    assert_eq!(score.unflagged_contradictions, [unit.as_str()]);
    assert!(
        score
            .misses
            .iter()
            .any(|miss| miss.unit == unit.as_str() && miss.state == MissState::Unnoticed)
    );
}

#[test]
fn score_of_an_unfinished_drill_passes_nothing_and_names_no_later_mistake() {
    let mut drill = PlayedDrill::of(NightKind::Count);
    drill.journal.0.truncate(1);
    let score = drill.score();
    assert_eq!(
        (score.system, score.headquarters, score.units),
        (Verdict::Unfinished, Verdict::Unfinished, 1)
    );
    assert!(
        score
            .misses
            .iter()
            .all(|miss| miss.unit == drill.plan.units[0].unit.id.as_str())
    );
}

/// Adds a test line that has the published figures of a precinct.
fn add_test_line(records: &mut Records) {
    let county = County::parse_line("county canary - 0 - Test line").unwrap();
    let unit = Unit::parse_line("unit canary precinct canary - Test line").unwrap();
    let mut all_records = records.units.values();
    let shown_record = all_records.find(|it| it.is_published && it.current_figures().is_some());
    let record = shown_record.unwrap().clone();
    records.units.insert(unit.id.clone(), record);
    let counties = records.roster.sections().cloned().chain([county]);
    let roster = Roster::new(counties, records.roster.units().cloned().chain([unit]));
    records.roster = roster.unwrap();
}

#[test]
fn totals_check_finds_missing_sums_and_a_withheld_unit_that_counts() {
    for night_kind in NIGHT_KINDS {
        let mut drill = PlayedDrill::of(night_kind);
        let export = drill.export(None);
        let differences = |records: &Records, csv: &str| {
            TotalsCheck::for_contest(records, None, csv.as_bytes()).differences
        };
        add_test_line(&mut drill.records);
        assert_eq!(differences(&drill.records, &export), [""; 0]);
        for level in [",state,", ",county,"] {
            assert!(!differences(&drill.records, &export.replace(level, ",other,")).is_empty());
        }
        assert!(!differences(&drill.records, "").is_empty());
        let shown_record =
            drill.records.units.iter_mut().find(|(id, it)| {
                !id.is_canary() && it.is_published && it.current_figures().is_some()
            });
        shown_record.unwrap().1.is_published = false;
        assert!(!differences(&drill.records, &export).is_empty());
    }
}

#[test]
fn score_with_contests_checks_the_totals_and_the_leader_of_each() {
    let mut drill = PlayedDrill::of_night(super::contests::night());
    assert_eq!(drill.score().system, Verdict::Passed);
    let ids = ["governor", "house12", "house13", "levy"].map(ContestId::parse);
    let exports = ids.map(|id| drill.export(id));
    let wrong_totals = |records: &Records| {
        let checks = ids.iter().zip(&exports);
        let checks = checks.map(|(id, csv)| TotalsCheck::for_contest(records, *id, csv.as_bytes()));
        checks.reduce(TotalsCheck::merge).unwrap().differences
    };
    assert_eq!(wrong_totals(&drill.records), [""; 0]);

    let before = drill.score().contests;
    let loser = if before[3].current_leaders == ["No"] {
        "Yes"
    } else {
        "No"
    };
    let row = format!("levy.{}", loser.to_lowercase()).parse().unwrap();
    let cell = caucus::Cell::of(caucus::ColumnId::parse("votes").unwrap(), &row);
    let mut units = drill.records.units.values_mut();
    let unit = units.find(|it| it.is_published && it.current_figures().is_some());
    let figures = &mut unit.unwrap().versions.last_mut().unwrap().figures;
    *figures = figures.take().map(|sheet| sheet.with([(cell, 900_000)]));
    let after = drill.score().contests;
    assert_eq!(after[..3], before[..3]);
    assert_eq!(after[3].current_leaders, [loser]);
    assert_eq!(after[3].true_leaders, before[3].true_leaders);
    let wrong = wrong_totals(&drill.records);
    assert_eq!(wrong.len(), 2, "{wrong:?}");
    assert!(
        wrong
            .iter()
            .all(|it| it.starts_with("Shall the library levy"))
    );
}

#[test]
fn outages_tell_the_leader_from_a_follower_and_list_short_ones_apart() {
    let nodes = |leader: &str, down: &str| Event::Nodes {
        leader: Some(leader.to_owned()),
        unreachable: down.split_whitespace().map(str::to_owned).collect(),
    };
    let events = [
        nodes("a", ""),
        nodes("b", "a"),
        step_event(0, "x", Some(1)),
        step_event(1, "x", None),
        nodes("b", "a"),
        nodes("b", "c"),
        nodes("b", "a c"),
    ];
    let journal = Journal(
        (0..)
            .zip(events)
            .map(|(at, event)| entry(at * 10_000, event))
            .collect(),
    );
    let (outages, short_outages) = journal.outages();
    let short_outages: Vec<_> = short_outages.iter().map(|it| it.from_ms).collect();
    assert_eq!(short_outages, [60_000]);
    let summaries: Vec<_> = outages
        .iter()
        .map(|it| {
            (
                it.node.as_str(),
                it.was_leader,
                it.from_ms,
                it.to_ms,
                it.receipts,
            )
        })
        .collect();
    assert_eq!(
        summaries,
        [
            ("a", true, 10_000, Some(50_000), 1),
            ("c", false, 50_000, None, 0)
        ]
    );
}

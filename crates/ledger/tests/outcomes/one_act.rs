//! What one act may change. These checks compare the state before it with the state after it.

use std::collections::BTreeSet;

use caucus::{Cell, Standing};
use ledger::{Memory, Release, UnitView, View};
use receipt::Leaf;
use receipt::leaf::{Channel, Scope};
use tlog::LeafIndex;

use super::checks::Check;
use super::settled::{self, Entry};

const UNITS: [&str; 5] = ["A", "B", "C", "D", "E"];

/// The checks that the newest act fails. `log` ends with that act, and `level` is that of the nodes.
pub(super) fn check(
    act: &Leaf,
    log: &[Entry],
    before: &View<'_, Memory>,
    after: &View<'_, Memory>,
    level: u32,
) -> Vec<(Check, String)> {
    let mut failures = check_settlements(after, log);
    failures.extend(check_ruling(act, before, after));
    let is_new_election = after.rules().unwrap().unwrap().rule_level() >= 5;
    let roster = after.roster().unwrap().unwrap();
    for id in UNITS.map(|it| it.parse().unwrap()) {
        let (Some(old), Some(new)) = (before.unit(&id).unwrap(), after.unit(&id).unwrap()) else {
            continue;
        };
        let is_about_unit = act.unit() == Some(&id);
        let failed_check = match act {
            Leaf::Amend(_) if level >= 5 => {
                (old.release != new.release).then_some(Check::MoveShowsNothing)
            }
            Leaf::Hold(hold) if is_new_election && roster.unit(&id).is_some() => {
                let name = |section| roster.section(section).unwrap().name.split(" (").next();
                let is_inside = matches!(&hold.scope, Scope::County(county) if new.unit.section().map(name) == Some(name(county)));
                (is_inside && new.release == Release::Released).then_some(Check::HoldCoversCounty)
            }
            Leaf::Submission(call)
                if is_about_unit && call.is_call_without_code() && level >= 5 =>
            {
                let is_older = old.head.is_some_and(|it| call.supersedes != Some(it.hash));
                (is_older && old.head != new.head).then_some(Check::OlderCallReplacesNothing)
            }
            Leaf::Submission(report) if is_about_unit && is_new_election => {
                let is_repeat = old.head.is_some_and(|it| {
                    is_same_report(after, it.index, after.tree_size().unwrap().get() - 1)
                });
                (is_repeat && report.channel.is_none() && open_rivals(&new) > open_rivals(&old))
                    .then_some(Check::RepeatIsNoRival)
            }
            Leaf::CellCorrection(_) if is_about_unit => {
                let was_call = old
                    .head
                    .is_some_and(|it| before.is_call_without_code(&it).unwrap());
                let has_paper = old.attests.iter().any(|it| matches!(leaf(after, it.leaf), Leaf::Attest(it) if it.channel == Channel::Paper));
                let is_only_record = old.standing == Standing::ReportedOnce
                    && old.attests.is_empty()
                    && old.other_records.is_empty()
                    && !was_call;
                ((was_call && !has_paper || is_only_record) && new.standing == Standing::Confirmed)
                    .then_some(Check::CorrectionConfirmsNothing)
            }
            _ => None,
        };
        let breaks_call_rule =
            is_new_election && mistreats_call(act, log, (&old, &new), roster.unit(&id).is_some());
        let failed_check =
            failed_check.or_else(|| breaks_call_rule.then_some(Check::CallStaysACall));
        failures.extend(failed_check.map(|check| (check, format!("precinct {id}"))));
    }
    failures
}

fn check_ruling(
    act: &Leaf,
    before: &View<'_, Memory>,
    after: &View<'_, Memory>,
) -> Option<(Check, String)> {
    let is_changed = matches!(act, Leaf::Ruling(_))
        && before.certification().unwrap() != after.certification().unwrap();
    is_changed.then(|| (Check::RulingCorrectsNothing, "the certification".to_owned()))
}

/// Whether the act confirms figures that rest on a call, or lets them outrank a signed report.
fn mistreats_call(
    act: &Leaf,
    log: &[Entry],
    (old, new): (&UnitView, &UnitView),
    is_listed: bool,
) -> bool {
    let id = &new.unit.id;
    let mut unit_entries: Vec<&Entry> =
        log.iter().filter(|it| it.leaf.unit() == Some(id)).collect();
    // A call after a certification does not count, so reviewers adopt it as they would without any report.
    let follows_certification =
        has_certification(log.iter().take_while(|it| it.leaf.unit() != Some(id)));
    let is_confirmed = rests_on_a_call(&unit_entries)
        && !follows_certification
        && new.standing == Standing::Confirmed;
    unit_entries.pop();
    let is_ignored = act.unit() == Some(id)
        && rests_on_a_call(&unit_entries)
        && matches!(act, Leaf::Submission(it) if it.channel.is_none())
        && new.other_records.len() > old.other_records.len()
        && is_listed
        && !has_certification(log.iter());
    is_confirmed || is_ignored
}

/// Whether a precinct's leaves are calls without a code, disputes, and changes by reviewers who have no paper.
fn rests_on_a_call(unit_entries: &[&Entry]) -> bool {
    let is_call =
        |it: &&Entry| matches!(&it.leaf, Leaf::Submission(it) if it.is_call_without_code());
    let is_change = |it: &&Entry| {
        matches!(
            it.leaf,
            Leaf::Dispute(_) | Leaf::CellCorrection(_) | Leaf::Recanvass(_)
        )
    };
    unit_entries.first().is_some_and(is_call)
        && unit_entries.iter().all(|it| is_call(it) || is_change(it))
}

fn has_certification<'a>(mut entries: impl Iterator<Item = &'a Entry>) -> bool {
    entries.any(
        |it| matches!(&it.leaf, Leaf::Close(it) if it.reason.as_str().starts_with("certified")),
    )
}

fn open_rivals(unit: &UnitView) -> usize {
    let standings = unit.other_records.iter().map(|it| it.standing);
    standings
        .filter(|it| {
            [
                ledger::RecordStanding::Agrees,
                ledger::RecordStanding::Differs,
            ]
            .contains(it)
        })
        .count()
}

fn is_same_report(view: &View<'_, Memory>, head: LeafIndex, newest: u64) -> bool {
    let [one, other] = [head, LeafIndex::new(newest)].map(|index| entry(view, index));
    matches!(one.leaf, Leaf::Submission(_))
        && one.signers == other.signers
        && one.leaf.worksheet() == other.leaf.worksheet()
}

/// Compares the ledger's settlements in each contest with the manual's.
fn check_settlements(view: &View<'_, Memory>, log: &[Entry]) -> Vec<(Check, String)> {
    let mut failures = Vec::new();
    for contest in view.contest_views().unwrap() {
        let rules = contest.rules().unwrap().unwrap();
        for record in contest.contrary_records().unwrap() {
            let index = usize::try_from(record.leaf.get()).unwrap();
            let (Some(current_sheet), Some(stated)) =
                (&record.current_sheet, stated_cells(&log[index].leaf))
            else {
                continue;
            };
            let differing = stated.into_iter().filter(|(cell, it)| {
                current_sheet.get(cell).unwrap_or(&0) != it && rules.cell_in_contest(cell).is_some()
            });
            let differing: Vec<Cell> = differing
                .map(|(cell, _)| cell)
                .collect::<BTreeSet<_>>()
                .into_iter()
                .collect();
            if settled::is_settled(log, index, &differing)
                .is_some_and(|it| it != record.settled_by.is_some())
            {
                failures.push((Check::SettledAsTheManualSays, format!("{record:?}")));
            }
        }
    }
    failures
}

fn stated_cells(leaf: &Leaf) -> Option<Vec<(Cell, u64)>> {
    match leaf {
        Leaf::Dispute(it) => Some(
            it.cells
                .iter()
                .map(|it| (it.cell.clone(), it.claimed))
                .collect(),
        ),
        _ => Some(leaf.worksheet()?.cells().to_vec()),
    }
}

fn leaf(view: &View<'_, Memory>, index: LeafIndex) -> Leaf {
    Leaf::parse_entry(&view.leaf(index).unwrap().unwrap())
        .unwrap()
        .0
}

pub(super) fn entry(view: &View<'_, Memory>, index: LeafIndex) -> Entry {
    let bytes = view.leaf(index).unwrap().unwrap();
    let (leaf, note) = Leaf::parse_entry(&bytes).unwrap();
    let changes = view.unit_changes(index).unwrap();
    let change = changes.iter().find(|it| Some(&it.unit) == leaf.unit());
    let heads = change.map_or([None; 2], |it| [it.before.head, it.after.head]);
    let signatures = note.iter().flat_map(tlog::SignedNote::signatures);
    Entry {
        counted_sheets: heads
            .map(|head| Some((head?.index.get(), view.figures_of(&head?).unwrap()?))),
        signers: signatures.map(|it| it.name.to_string()).collect(),
        hash: tlog::leaf_hash(&bytes),
        leaf,
    }
}

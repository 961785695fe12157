//! Compares the log with the plan and the journal, and gives two verdicts: for the system and for headquarters.

mod leaders;
mod totals;
mod unit;

use std::collections::BTreeMap;

use caucus::{ElectionRules, Roster, Standing, UnitId, Worksheet};
use serde::Serialize;

pub use self::leaders::{ContestDelegates, ContestLeaders};
pub use self::totals::TotalsCheck;
use self::unit::StartedUnit;
pub use self::unit::{Miss, MissState, Task};
use crate::journal::{Journal, Outage, StepResult};
use crate::plan::{Mistake, Plan};

/// What the verified log says about each unit, without any sum.
#[derive(Debug, Clone)]
pub struct Records {
    pub rules: ElectionRules,
    pub roster: Roster,
    pub units: BTreeMap<UnitId, UnitRecord>,
}

#[derive(Debug, Clone)]
pub struct UnitRecord {
    /// Whether publishers show its figures.
    pub is_published: bool,
    /// Its state after each leaf about it, the oldest first.
    pub versions: Vec<UnitVersion>,
}

/// A unit's state after one leaf.
#[derive(Debug, Clone)]
pub struct UnitVersion {
    pub leaf: u64,
    /// The time in the leaf's note, in Unix seconds.
    pub time: u64,
    /// The figures that counted.
    pub figures: Option<Worksheet>,
    pub standing: Standing,
}

impl UnitRecord {
    pub fn current_figures(&self) -> Option<&Worksheet> {
        self.versions.last()?.figures.as_ref()
    }
}

/// The result of a drill so far. It names no volunteer.
#[derive(Debug, Clone, Serialize)]
pub struct DrillScore {
    /// Whether receipts, flags and published totals are right.
    pub system: Verdict,
    /// Whether every unit has its true figures.
    pub headquarters: Verdict,
    /// The units whose part has begun.
    pub units: usize,
    /// The units of the plan that others have reported, or that have left the roster.
    pub left_out: usize,
    /// The steps that were not played yet.
    pub steps_to_come: usize,
    pub receipts: ReceiptsCheck,
    /// The time within which 99 of 100 receipts came, counted from when each step was due.
    pub receipt_p99_ms: Option<u64>,
    pub receipt_longest_ms: Option<u64>,
    pub refused: Vec<StepResult>,
    pub outages: Vec<Outage>,
    /// Those that were too short to test anything.
    pub short_outages: Vec<Outage>,
    /// Units whose contradiction did not start a review at once.
    pub unflagged_contradictions: Vec<String>,
    /// `None` if there was no export to check.
    pub totals: Option<TotalsCheck>,
    /// Headquarters' work, by kind.
    pub kinds: Vec<TaskScore>,
    /// Units that came under review without a planted mistake.
    pub flagged_without_mistake: usize,
    /// Units with true figures that are still under review.
    pub right_but_under_review: usize,
    /// The units that are wrong or missing, the most harmful first.
    pub misses: Vec<Miss>,
    /// Who leads on the true sheets of the played units. With contests, in the first one.
    pub true_leaders: Vec<String>,
    /// Who leads on their current reports.
    pub current_leaders: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub contests: Vec<ContestLeaders>,
    /// The national delegates of each count that has any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub delegates: Vec<ContestDelegates>,
}

caucus::words! {
    #[derive(Serialize)]
    #[serde(rename_all = "snake_case")]
    pub Verdict {
        /// All steps were played, and nothing is wrong.
        Passed "PASSED",
        Failed "NOT PASSED",
        /// Steps are still to come.
        Unfinished "NOT FINISHED",
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct ReceiptsCheck {
    /// How many are valid and name a leaf of the log.
    pub verified: usize,
    /// A sentence for each other one.
    pub problems: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TaskScore {
    pub kind: Task,
    /// Its units.
    pub planted: usize,
    /// Those that came under review; `None` if no review is expected.
    pub flagged: Option<usize>,
    /// Those whose current figures are the true ones.
    pub repaired: usize,
    /// The time within which half of the repairs were made.
    pub median_seconds: Option<u64>,
}

impl DrillScore {
    /// Scores the steps that the journal has. `records` must not be older than the journal.
    pub fn compute(
        plan: &Plan,
        journal: &Journal,
        records: &Records,
        receipts: ReceiptsCheck,
        totals: Option<TotalsCheck>,
    ) -> Self {
        let ended_steps = journal.ended_steps();
        let left_out = journal.left_out_units();
        let units = played_units(plan, journal, records);
        let results = ended_steps.values().map(|(_, step)| *step);
        let waits = journal.receipt_waits_ms(plan);
        let count = |predicate: fn(&StartedUnit<'_>) -> bool| {
            units.iter().filter(|unit| predicate(unit)).count()
        };
        let mut true_sheets = Vec::new();
        let mut reports = Vec::new();
        for StartedUnit { plan, record, .. } in &units {
            true_sheets.push((&plan.unit, &plan.paper));
            reports.extend(record.current_figures().map(|sheet| (&plan.unit, sheet)));
        }
        let (outages, short_outages) = journal.outages();
        let refused_steps = results.filter(|step| step.refusal.is_some());
        let ids = plan.units.iter().map(|it| &it.unit.id);
        let unflagged_units = units.iter().filter(|unit| unit.escaped_review());
        let unflagged_ids = unflagged_units.map(|it| it.plan.unit.id.to_string());
        let first_contest = records.rules.first_contest();
        let mut score = Self {
            system: Verdict::Unfinished,
            headquarters: Verdict::Unfinished,
            units: units.len(),
            left_out: ids
                .filter(|id| left_out.contains(id.as_str()) || !records.units.contains_key(id))
                .count(),
            steps_to_come: journal.steps_to_come(plan).len(),
            receipts,
            receipt_longest_ms: waits.iter().copied().max(),
            receipt_p99_ms: percentile(waits, 99),
            refused: refused_steps.cloned().collect(),
            outages,
            short_outages,
            unflagged_contradictions: unflagged_ids.collect(),
            totals,
            kinds: by_task(&units),
            flagged_without_mistake: count(|it| {
                it.plan.mistake.is_none() && it.was_ever_under_review()
            }),
            right_but_under_review: count(|it| it.is_under_review() && it.miss().is_none()),
            misses: units.iter().filter_map(StartedUnit::miss).collect(),
            true_leaders: records.leader_names(first_contest, &true_sheets),
            current_leaders: records.leader_names(first_contest, &reports),
            contests: ContestLeaders::all(records, &true_sheets, &reports),
            delegates: ContestDelegates::all(records, &true_sheets, &reports),
        };
        score.misses.sort_by_key(|miss| miss.state);
        score.set_verdicts();
        score
    }

    fn set_verdicts(&mut self) {
        if self.steps_to_come == 0 && self.units > 0 {
            self.system = Verdict::Passed;
            self.headquarters = if self.misses.is_empty() {
                Verdict::Passed
            } else {
                Verdict::Failed
            };
        }
        let is_right = self.receipts.problems.is_empty()
            && self.refused.is_empty()
            && self.unflagged_contradictions.is_empty()
            && self.totals.iter().all(|it| it.differences.is_empty());
        if !is_right {
            self.system = Verdict::Failed;
        }
    }
}

fn played_units<'a>(
    plan: &'a Plan,
    journal: &Journal,
    records: &'a Records,
) -> Vec<StartedUnit<'a>> {
    let mut first_steps = BTreeMap::new();
    for (time, step) in journal.ended_steps().into_values() {
        let unit = step.unit.as_str();
        first_steps.entry(unit).or_insert((time, step.leaf));
    }
    let units = plan.units.iter().filter_map(|it| {
        let (started_at, first_report_leaf) = *first_steps.get(it.unit.id.as_str())?;
        Some(StartedUnit {
            plan: it,
            record: records.units.get(&it.unit.id)?,
            started_at,
            first_report_leaf,
        })
    });
    units.collect()
}

fn by_task(units: &[StartedUnit<'_>]) -> Vec<TaskScore> {
    let planted_tasks = Mistake::ALL.map(Task::Planted).into_iter();
    let tasks = planted_tasks.chain([Task::Call, Task::Photograph]);
    let scores = tasks.map(|kind| {
        let units_of_kind = || units.iter().filter(|unit| unit.task() == Some(kind));
        let repairs = units_of_kind().filter_map(StartedUnit::repair_seconds);
        let repairs: Vec<u64> = repairs.collect();
        let needs_review = matches!(kind, Task::Planted(mistake) if mistake.needs_review());
        let flagged_units = units_of_kind().filter(|unit| unit.was_ever_under_review());
        TaskScore {
            kind,
            planted: units_of_kind().count(),
            flagged: needs_review.then(|| flagged_units.count()),
            repaired: repairs.len(),
            median_seconds: percentile(repairs, 50),
        }
    });
    scores.filter(|score| score.planted > 0).collect()
}

/// The smallest value that this share of the values does not exceed.
fn percentile(mut values: Vec<u64>, percent: usize) -> Option<u64> {
    values.sort_unstable();
    let index = (values.len() * percent).div_ceil(100).checked_sub(1)?;
    values.get(index).copied()
}

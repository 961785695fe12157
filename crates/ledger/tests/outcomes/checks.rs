//! What must be true of the outputs after every act.

use std::collections::BTreeMap;

use caucus::{Basis, Cell, Ranking, Results, Standing, UnitId, Winners, Worksheet};
use ledger::{Memory as State, RosterStatus, View};
use receipt::Leaf;
use results::{Summary, Visibility};
use serde_json::{Value, json};
use tlog::LeafIndex;

use super::night::RandomNight;
use super::outputs::{self, Outputs};

/// The states that a run counts, ascending.
pub(super) const STATES: [&str; 8] = [
    "certified",
    "changed outcome",
    "delegates in doubt",
    "final",
    "safe despite open records",
    "state",
    "statement",
    "unchanged outcome",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Check {
    /// Page, JSON, press file and NIST's file have the same outcome.
    OutputsAgree,
    DelegatesAgree,
    StatementAgrees,
    /// Every later output names the outcome that was certified.
    CertifiedOutcomeStays,
    RecoveryEndsCertification,
    /// If no open precinct can change an outcome, no choice of open records does.
    OpenRecordsChangeNothing,
    RemovalSettlesRecords,
    SettledAsTheManualSays,
    MoveShowsNothing,
    HoldCoversCounty,
    OlderCallReplacesNothing,
    CorrectionConfirmsNothing,
    /// Nothing but the paper confirms the figures of a call without a code, and the chair's report replaces them.
    CallStaysACall,
    RepeatIsNoRival,
}

/// The outcome of each contest at each certification, by the certification's leaf and time.
#[derive(Default)]
pub(super) struct CertifiedOutcomes(BTreeMap<(LeafIndex, u64), Vec<CertifiedContest>>);

struct CertifiedContest {
    title: String,
    winners: Winners,
    names: Vec<String>,
}

type Claim = (UnitId, Vec<(Cell, u64)>);

impl CertifiedOutcomes {
    /// The checks that fail, each with what it has seen.
    #[expect(clippy::too_many_lines, reason = "one list of all checks")]
    pub(super) fn check(
        &mut self,
        night: &RandomNight,
        outputs: &[Outputs],
        counts: &mut BTreeMap<&str, usize>,
    ) -> Vec<(Check, String)> {
        let view = night.view();
        let mut failures = Vec::new();
        let mut count_state = |state, applies: bool| {
            if applies {
                *counts.entry(state).or_default() += 1;
            }
        };
        let mut expect_equal = |check, one: Value, other: Value| {
            failures.extend((one != other).then(|| (check, format!("{one} is not {other}"))));
        };
        let certification = view
            .certification()
            .unwrap()
            .map(|it| (it.leaf, it.signed_at.get()));
        let mut printed = Vec::new();
        if let Some((Leaf::Close(close), signing_step)) = &night.newest_note
            && close.certified_totals().is_some()
        {
            // Below level 4 the certification of a lost log can be sent again. It names the totals of that log.
            let is_of_lost_log = *signing_step < night.recovery_step;
            expect_equal(
                Check::RecoveryEndsCertification,
                json!(is_of_lost_log && night.rule_level >= 4),
                json!(false),
            );
            let new_certification = certification.filter(|_| !is_of_lost_log);
            self.0
                .extend(new_certification.map(|it| (it, certified_now(&view))));
            printed = outputs::statement(&view);
        }
        let records = view.contrary_records().unwrap().into_iter();
        let claims = records
            .filter(|it| it.settled_by.is_none())
            .map(|it| (it.unit.id, it.cells));
        let claims: Vec<Claim> = claims.collect();
        let certified_contests = certification.and_then(|it| self.0.get(&it));
        for (position, (contest, it)) in view
            .contest_views()
            .unwrap()
            .iter()
            .zip(outputs)
            .enumerate()
        {
            let outcome = &it.json["outcome"];
            let page = &it.page["whole"]["announcement"];
            let title = page["sentences"][0]["text"].as_str().unwrap_or_default();
            let outcome_stage = outcome["stage"].as_str().unwrap();
            let groups = it.page["groups"].as_array().unwrap();
            count_state("state", true);
            count_state("certified", outcome_stage == "certified");
            count_state("final", outcome["is_final"] == true);
            count_state(
                "delegates in doubt",
                outcome["text"]
                    .as_str()
                    .unwrap()
                    .contains("No delegates yet"),
            );
            for (check, one, other) in compared_pairs(it) {
                expect_equal(check, one, other);
            }
            if let Some(printed) = printed
                .get(position)
                .filter(|_| outcome_stage == "certified" && !title.is_empty())
            {
                count_state("statement", true);
                expect_equal(Check::StatementAgrees, json!(printed.title), json!(title));
                for row in &printed.rows {
                    let group = groups
                        .iter()
                        .find(|it| row[""].replace(" (withdrawn)", "") == it["name"])
                        .unwrap();
                    let delegates = row.get("Delegates").map_or(0, |it| it.parse().unwrap());
                    let is_elected = outcome["elected"]
                        .as_array()
                        .unwrap()
                        .contains(&group["id"]);
                    let in_statement = json!([
                        row["Share"].replace(['%', '-'], ""),
                        delegates,
                        row["Remark"] == "Elected"
                    ]);
                    expect_equal(
                        Check::StatementAgrees,
                        in_statement,
                        json!([group["share"], group["national"], is_elected]),
                    );
                }
            }
            let ranking = Summary::read(contest, Visibility::Released)
                .unwrap()
                .unwrap()
                .ranking()
                .unwrap();
            if let Some(certified) = certified_contests
                .map(|it| &it[position])
                .filter(|_| outcome_stage != "counting" && !title.is_empty())
            {
                let is_current = (&certified.winners, &certified.names)
                    == (&ranking.winners(), &seated_names(&ranking));
                count_state(
                    if is_current {
                        "unchanged outcome"
                    } else {
                        "changed outcome"
                    },
                    outcome_stage == "corrected",
                );
                let is_marked = page["correction"].is_array();
                expect_equal(
                    Check::CertifiedOutcomeStays,
                    json!([is_marked, title]),
                    json!([!is_current, title]),
                );
                if !is_current {
                    let announced = json!([
                        title,
                        outcome["elected"],
                        outcome["passed"],
                        outcome["is_final"]
                    ]);
                    expect_equal(
                        Check::CertifiedOutcomeStays,
                        announced,
                        json!([certified.title, [], null, false]),
                    );
                }
            }
            if outcome["can_change"] == false && it.page["whole"]["progress"]["unpublished"] == 0 {
                count_state("safe despite open records", !claims.is_empty());
                let current_winners = winners_with(contest, &[]);
                for subset_bits in 1..1_usize << claims.len().min(5) {
                    let chosen = claims
                        .iter()
                        .enumerate()
                        .filter(|(at, _)| subset_bits >> at & 1 == 1);
                    let chosen: Vec<&Claim> = chosen.map(|(_, it)| it).collect();
                    let changing_claims = (winners_with(contest, &chosen) != current_winners)
                        .then(|| format!("{chosen:?}"));
                    expect_equal(
                        Check::OpenRecordsChangeNothing,
                        json!(changing_claims),
                        Value::Null,
                    );
                }
            }
        }
        for record in view.contrary_records().unwrap() {
            if let RosterStatus::Closed { by } | RosterStatus::Merged { by, .. } =
                view.unit(&record.unit.id).unwrap().unwrap().roster_status
            {
                let is_left_open = record.leaf < by && record.settled_by.is_none();
                expect_equal(
                    Check::RemovalSettlesRecords,
                    json!(is_left_open),
                    json!(false),
                );
            }
        }
        failures
    }
}

/// Pairs of values that two outputs must have alike.
fn compared_pairs(it: &Outputs) -> Vec<(Check, Value, Value)> {
    let outcome = &it.json["outcome"];
    let page = &it.page["whole"]["announcement"];
    let mut names: Vec<&str> = outcome["elected_names"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(Value::as_str)
        .collect();
    let in_press = json!([
        it.press_total_row["Outcome"],
        it.press_total_row["Elected"],
        it.press_total_row["Final"] == "Yes"
    ]);
    let mut pairs = vec![(
        Check::OutputsAgree,
        in_press,
        json!([outcome["text"], names.join("; "), outcome["is_final"]]),
    )];
    // NIST's file has the order of the paper.
    let mut in_nist = it.nist_winners.clone();
    names.sort_unstable();
    in_nist.sort();
    pairs.push((Check::OutputsAgree, json!(in_nist), json!(names)));
    // The page says nothing while no precinct is published.
    for field in ["stage", "elected", "passed", "is_final", "can_change"]
        .into_iter()
        .filter(|_| !page.is_null())
    {
        pairs.push((
            Check::OutputsAgree,
            page[field].clone(),
            outcome[field].clone(),
        ));
    }
    for group in it.page["groups"].as_array().unwrap() {
        let rows = it.json["national"]["reported"]
            .as_array()
            .into_iter()
            .flatten();
        let rows = rows.filter(|row| row["group"] == group["id"]);
        let in_json: u64 = rows.map(|row| row["delegates"].as_u64().unwrap()).sum();
        let in_press = it.press_total_row.get(&format!(
            "{}, National delegates",
            group["name"].as_str().unwrap()
        ));
        let in_press = in_press.map_or(in_json, |it| it.parse().unwrap_or(0));
        pairs.push((
            Check::DelegatesAgree,
            json!([in_json, in_press]),
            json!([group["national"], group["national"]]),
        ));
    }
    pairs
}

fn certified_now(view: &View<'_, State>) -> Vec<CertifiedContest> {
    let summaries = Summary::of_contests(view, Visibility::Everything).unwrap();
    let rankings = summaries.iter().map(|it| it.ranking().unwrap());
    let certified = rankings.map(|it| CertifiedContest {
        title: it.certified_title()[0].to_string(),
        winners: it.winners(),
        names: seated_names(&it),
    });
    certified.collect()
}

/// The names of those who have a seat or a delegate.
fn seated_names(ranking: &Ranking) -> Vec<String> {
    let delegates = ranking.delegates();
    let is_in_doubt = ranking.winners().is_in_doubt;
    let lines = ranking.lines().iter().filter(|line| {
        let has_delegate = delegates
            .as_ref()
            .is_some_and(|it| it.seats_of(&line.group).get() > 0);
        !is_in_doubt && (has_delegate || ["in", "tied"].contains(&line.seat.as_str()))
    });
    let mut names: Vec<String> = lines.map(|it| it.name.clone()).collect();
    names.sort();
    names
}

/// The outcome if these claims were right, from the sheets alone.
fn winners_with(view: &View<'_, State>, claims: &[&Claim]) -> Winners {
    let rules = view.rules().unwrap().unwrap();
    let whole_view = view.of_contest(None);
    let roster = whole_view.roster().unwrap().unwrap();
    let units = ["A", "B", "C", "D", "E"].into_iter();
    let units = units.filter_map(|id| whole_view.unit(&id.parse().unwrap()).unwrap());
    let sheets = units.filter_map(|it| {
        let own_claims = claims.iter().filter(|(id, _)| *id == it.unit.id);
        let sheet = it
            .worksheet
            .unwrap_or_else(|| Worksheet::new([], Vec::new()));
        let sheet = sheet.with(own_claims.flat_map(|(_, cells)| cells.clone()));
        let sheet = sheet
            .of_contest(&rules)
            .filter(|it| !it.cells().is_empty())?;
        Some((it.unit, sheet.with_missing_groups(&rules)))
    });
    let sheets: Vec<_> = sheets.collect();
    let sheets = sheets
        .iter()
        .map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
    let results = Results::of(Basis::Reported, &rules, &roster, sheets).unwrap();
    let ranking = Ranking::of_contest(
        (rules.first_contest(), &roster),
        &results,
        &[],
        std::iter::empty(),
    );
    ranking.winners()
}

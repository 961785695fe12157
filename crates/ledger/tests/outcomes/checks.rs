//! What must be true of the outputs after every act.

use std::collections::BTreeMap;

use caucus::{Ranking, UnitId, Winners};
use ledger::{Memory as State, RosterStatus, View};
use receipt::Leaf;
use results::ContestResult;
use serde_json::{Value, json};
use tlog::LeafIndex;

use super::delegates::{self, items};
use super::figures::{Claim, ContestFigures, ranking_of_sheets};
use super::night::RandomNight;
use super::outputs::{self, Outputs};

/// The states that a run counts, ascending.
pub(super) const STATES: [&str; 10] = [
    "certified",
    "changed outcome",
    "delegates in doubt",
    "final",
    "safe despite open records",
    "settled by a ruling",
    "state",
    "statement",
    "statement of delegates",
    "unchanged outcome",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Check {
    /// Page, JSON, press file and NIST's file have the same outcome.
    OutputsAgree,
    /// They have the same table of delegates, and it adds up to their totals.
    DelegatesAgree,
    StatementAgrees,
    /// A delegate stands only if it is the candidate's with and without the sheets in doubt.
    DoubtIsSound,
    RulingSettlesQuestion,
    RulingCorrectsNothing,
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

/// A certification's leaf and time.
type CertificationKey = (LeafIndex, u64);

#[derive(Default)]
pub(super) struct CertifiedOutcomes {
    /// Those of each contest at each certification.
    figures: BTreeMap<CertificationKey, Vec<ContestFigures>>,
    /// The tables of delegates that statements have printed.
    printed_parts: BTreeMap<StatementKey, Value>,
}

/// While these stay and the result is certified, a contest's table of delegates must stay as it was printed.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StatementKey {
    position: usize,
    certification: Option<CertificationKey>,
    recovery_step: u64,
    ruling_count: usize,
    doubtful_units: Vec<UnitId>,
}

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
        let certification = view.certification().unwrap();
        let completes_certification = certification.is_some_and(|it| !it.has_changed_since)
            && matches!(night.newest_note, Some((Leaf::Ruling(_), _)));
        let printed = completes_certification.then(|| outputs::statement(&view));
        let mut printed = printed.unwrap_or_default();
        let certification = certification.map(|it| (it.leaf, it.signed_at.get()));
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
            self.figures
                .extend(new_certification.map(|it| (it, ContestFigures::read_all(&view))));
            printed = outputs::statement(&view);
        }
        let records = view.contrary_records().unwrap().into_iter();
        let claims = records
            .filter(|it| it.settled_by.is_none())
            .map(|it| (it.unit.id, it.cells));
        let claims: Vec<Claim> = claims.collect();
        let certified_contests = certification.and_then(|it| self.figures.get(&it));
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
                items(&it.page["delegates"]).any(|part| part["being_checked"] != 0),
            );
            count_state("settled by a ruling", is_settled_by_ruling(&it.contest));
            for (check, one, other) in compared_pairs(it) {
                expect_equal(check, one, other);
            }
            let is_sound = delegates::is_doubt_sound(contest, &it.contest);
            expect_equal(Check::DoubtIsSound, json!(is_sound), json!(true));
            let is_ignored = is_ruling_ignored(night, &it.contest);
            expect_equal(
                Check::RulingSettlesQuestion,
                json!(is_ignored),
                json!(false),
            );
            let statement_key = StatementKey {
                position,
                certification,
                recovery_step: night.recovery_step,
                ruling_count: it.contest.decisions.rulings.len(),
                doubtful_units: it
                    .contest
                    .doubtful_units()
                    .map(|it| it.id.clone())
                    .collect(),
            };
            if let Some(printed) = printed
                .get(position)
                .filter(|_| outcome_stage == "certified" && !title.is_empty())
            {
                count_state("statement", true);
                count_state("statement of delegates", !printed.delegate_parts.is_empty());
                self.printed_parts
                    .insert(statement_key.clone(), json!(printed.delegate_parts));
                expect_equal(Check::StatementAgrees, json!(printed.title), json!(title));
                for row in &printed.rows {
                    let group = groups
                        .iter()
                        .find(|it| row[""].replace(" (withdrawn)", "") == it["name"])
                        .unwrap();
                    let delegates = row.get("Delegates").filter(|it| *it != "?");
                    let delegates =
                        delegates.map_or(0, |it| it.trim_end_matches('+').parse().unwrap());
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
            let printed_parts = self.printed_parts.get(&statement_key);
            if let Some(parts) = printed_parts.filter(|_| outcome_stage == "certified") {
                let on_page = delegates::parts_as_printed(&it.page);
                expect_equal(Check::StatementAgrees, parts.clone(), on_page);
            }
            if let Some(certified) = certified_contests
                .map(|it| &it[position])
                .filter(|_| outcome_stage != "counting" && !title.is_empty())
            {
                let ranking = it.contest.ranking().unwrap();
                let certified = certified.ranking(&it.contest.decisions.rulings);
                let is_current = certified.winners() == ranking.winners()
                    && seated_names(&certified) == seated_names(ranking);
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
                    let certified_title = certified.certified_title(ranking)[0].to_string();
                    let announced = json!([
                        title,
                        outcome["elected"],
                        outcome["passed"],
                        outcome["is_final"]
                    ]);
                    expect_equal(
                        Check::CertifiedOutcomeStays,
                        announced,
                        json!([certified_title, [], null, false]),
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
    let total_row = &it.press_rows[0];
    let in_press = json!([
        total_row["Outcome"],
        total_row["Elected"],
        total_row["Final"] == "Yes"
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
        let in_press = total_row.get(&format!(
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
    pairs.extend(delegates::table_pairs(it));
    pairs
}

/// Whether the newest act is a ruling in this contest whose question is still open.
fn is_ruling_ignored(night: &RandomNight, contest: &ContestResult) -> bool {
    let Some((Leaf::Ruling(leaf), _)) = &night.newest_note else {
        return false;
    };
    let questions = contest.ranking().map_or_default(Ranking::party_questions);
    leaf.contest == contest.id()
        && contest.progress.unpublished == 0
        && questions.contains(&leaf.ruling.question())
}

fn is_settled_by_ruling(contest: &ContestResult) -> bool {
    let has_rulings = !contest.decisions.rulings.is_empty();
    let ranking = contest.ranking().filter(|_| has_rulings);
    let sentences = ranking.map_or_default(Ranking::final_sentences);
    let mut kinds = sentences.iter().map(|it| it.kind);
    kinds.any(|it| ["national_ruled", "tie_broken"].contains(&it))
}

/// The names of those who have a seat or a delegate.
fn seated_names(ranking: &Ranking) -> Vec<String> {
    let delegates = ranking.delegates();
    let is_in_doubt = ranking.winners().is_in_doubt;
    let lines = ranking.lines().iter().filter(|line| {
        let has_delegate = delegates.is_some_and(|it| it.seats_of(&line.group).get() > 0);
        !is_in_doubt && (has_delegate || ["in", "tied"].contains(&line.seat.as_str()))
    });
    let mut names: Vec<String> = lines.map(|it| it.name.clone()).collect();
    names.sort();
    names
}

/// The outcome if these claims were right, from the sheets alone.
fn winners_with(view: &View<'_, State>, claims: &[&Claim]) -> Winners {
    ranking_of_sheets(view, claims, |_| true).winners()
}

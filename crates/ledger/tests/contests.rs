//! Elections with several contests. `CheckedNight` replays the leaves and checks all sums after every command.

use std::fmt::Write as _;
use std::sync::Arc;

use caucus::{Basis, ContestId, ElectionRules, FindingCode, UnitId, Worksheet};
use ledger::{Memory, Outcome, RuleLevel, UnitView, View, apply};
use receipt::leaf::{Figures, Leaf, Submission};
use results::{ElectionResult, Summary, Visibility};
use tlog::LeafIndex;

use crate::common::CheckedNight;
use crate::common::election::{Election, note_command};

const FORM: &str = "\
precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Rejected
column votes Votes
result votes
must votes + rejected = ballots
contest governor Governor
group ash Ash
group elm Elm
";

const MORE_CONTESTS: &str = "\
contest house12 House 12
group fir Fir
group oak Oak
contest dues Dues
group no No
group yes Yes
sheet s12 governor house12
sheet s13 governor dues
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county C1 - - - Alder
county C2 - - - Birch
unit P-1 precinct C1/s12 - One
unit P-2 precinct C1/s13 - Two
unit P-3 precinct C2/s13 - Three
unit P-4 precinct C2/s13 - Four
";

/// Ballots; two groups and the rejected ballots of each contest.
type Numbers = [u64; 7];
const VALID: Numbers = [57, 16, 36, 5, 20, 30, 7];

struct ContestsStage {
    election: Election,
    night: CheckedNight,
}

impl ContestsStage {
    fn new() -> Self {
        Self::of(&format!("{FORM}{MORE_CONTESTS}"), ROSTER)
    }

    fn of(rules: &str, roster: &str) -> Self {
        let election = Election::with_rules("polls", ElectionRules::parse(rules).unwrap(), roster);
        let mut night = CheckedNight::of(&election);
        night.raise_level(RuleLevel::NEWEST);
        Self { election, night }
    }

    /// The view of a contest, or for `""` of the whole election.
    fn view(&self, contest: &str) -> View<'_, Memory> {
        View::new(&self.night.state).of_contest(ContestId::parse(contest))
    }

    fn unit(&self, contest: &str, id: &str) -> Option<UnitView> {
        let id = UnitId::parse(id).unwrap();
        self.view(contest).unit(&id).unwrap()
    }

    /// The name of the effect, or the code of the refusal.
    fn send(&mut self, leaf: &Leaf, signers: &[&str]) -> &'static str {
        match self
            .night
            .apply(&note_command(&self.election.sign(leaf, signers)))
        {
            Outcome::Refused { refusal, .. } => refusal.code(),
            recorded @ Outcome::Recorded { .. } => recorded.name(),
        }
    }

    fn act(&mut self, kind: &str, lines: &str) -> &'static str {
        let header = self.election.header(&format!("{kind} {lines}"));
        let text = format!("precinct-tally/{kind}/v1\n{header}{lines}\nreason test\n");
        let signers = match kind {
            "amend" | "ruling" => ["A1", "A2"],
            "roster" => ["registrar1", "registrar2"],
            _ => ["publisher1", "publisher2"],
        };
        self.send(&Leaf::parse_text(&text).unwrap(), &signers)
    }

    fn close(&mut self, reason: &str) {
        let header = self.election.header(reason);
        let text = format!("precinct-tally/close/v1\n{header}reason {reason}\n");
        let leaf = Leaf::parse_text(&text).unwrap();
        assert_eq!(self.send(&leaf, &["publisher1", "publisher2"]), "applied");
    }

    /// A report for `unit` with the cells that the unit `template_unit` had in the manifest.
    fn draft(&self, unit: &str, template_unit: &str, numbers: Numbers) -> Leaf {
        let head = self.unit("", unit).unwrap().head;
        let template_unit = self
            .election
            .roster
            .unit(&template_unit.parse().unwrap())
            .unwrap();
        let cells = self.election.rules.of_unit(template_unit).cells();
        let report = Submission {
            header: self
                .election
                .header(&format!("{unit} {template_unit:?} {numbers:?}")),
            unit: unit.parse().unwrap(),
            seq: head.map_or(1, |head| head.seq + 1),
            supersedes: head.map(|head| head.hash),
            channel: None,
            voucher: None,
            figures: Figures {
                worksheet: Worksheet::new(cells.zip(numbers), Vec::new()),
                evidence: Vec::new(),
            },
        };
        report.into()
    }

    fn report_like(&mut self, unit: &str, template_unit: &str, numbers: Numbers) -> &'static str {
        self.send(
            &self.draft(unit, template_unit, numbers),
            &[&format!("{unit}/a")],
        )
    }

    fn report(&mut self, unit: &str, numbers: Numbers) -> &'static str {
        self.report_like(unit, unit, numbers)
    }

    /// The numbers of all rows, the room's last.
    fn totals(&self, contest: &str) -> Vec<u64> {
        let results = self.view(contest).results(Basis::Reported).unwrap();
        let rows = results.unwrap().statewide.into_iter();
        rows.flat_map(|row| row.numbers).collect()
    }
}

#[test]
fn report_counts_in_the_contests_of_its_sheet_and_a_correction_moves_no_other() {
    let mut stage = ContestsStage::new();
    assert_eq!(stage.report("P-1", VALID), "recorded");
    assert_eq!(stage.report("P-2", [10, 1, 9, 0, 4, 5, 1]), "recorded");
    assert_eq!(stage.totals("governor"), [17, 45, 67, 5]);
    assert_eq!(stage.totals("dues"), [4, 5, 10, 1]);
    assert_eq!(stage.report("P-2", [10, 1, 9, 0, 5, 4, 1]), "corrected");
    assert_eq!(stage.totals("governor"), [17, 45, 67, 5]);
    assert_eq!(stage.totals("house12"), [20, 30, 57, 7]);
    assert_eq!(stage.totals(""), [5, 4, 17, 45, 20, 30]);
    assert_eq!(stage.view("dues").units().unwrap().len(), 3);
    assert_eq!(stage.view("dues").unit_counts().unwrap().reported, 1);
    assert_eq!(stage.unit("dues", "P-1"), None);
}

#[test]
fn report_with_the_cells_of_another_sheet_is_refused_also_for_a_closed_unit() {
    let mut stage = ContestsStage::new();
    assert_eq!(stage.report_like("P-1", "P-2", VALID), "wrong_groups");
    assert_eq!(stage.act("roster", "close unit P-3"), "applied");
    assert_eq!(stage.report_like("P-3", "P-1", VALID), "wrong_groups");
    assert_eq!(stage.report("P-3", VALID), "stray");
}

#[test]
fn error_in_one_contest_puts_the_unit_under_review_in_all_of_its_contests() {
    let mut stage = ContestsStage::new();
    stage.report("P-2", [57, 16, 36, 5, 21, 30, 7]);
    stage.report("P-3", [5, 2, 3, 0, 0, 0, 5]);
    let under_review_counts =
        ["", "governor", "dues", "house12"].map(|id| stage.view(id).unit_counts().unwrap().held);
    assert_eq!(under_review_counts, [1, 1, 1, 0]);
    let findings_in = |contest, unit| {
        let findings = stage.unit(contest, unit).unwrap().findings.into_iter();
        let findings = findings.map(|it| (it.finding.code, it.finding.cells.len()));
        findings.collect::<Vec<_>>()
    };
    assert_eq!(
        findings_in("dues", "P-2"),
        [(FindingCode::RequiredSumDiffers, 3)]
    );
    assert_eq!(
        findings_in("governor", "P-2"),
        [(FindingCode::RequiredSumDiffers, 0)]
    );
    assert_eq!(findings_in("dues", "P-3"), [(FindingCode::NoVotes, 1)]);
    assert_eq!(findings_in("governor", "P-3"), []);
}

#[test]
fn released_results_of_each_contest_follow_the_gates_of_its_units() {
    let mut stage = ContestsStage::new();
    stage.report("P-1", VALID);
    stage.report("P-2", [10, 1, 9, 0, 4, 5, 1]);
    stage.report("P-3", [20, 8, 12, 0, 11, 9, 0]);
    assert_eq!(stage.act("publish", "scope county C1"), "applied");
    assert_eq!(stage.act("hold", "scope unit P-2"), "applied");
    assert_eq!(stage.act("publish", "scope unit P-3"), "applied");
    let released = |contest| {
        let view = stage.view(contest);
        let released = view.released_results(Basis::Reported).unwrap().unwrap();
        let rows = released.statewide.iter();
        let numbers: Vec<u64> = rows.flat_map(|row| row.numbers.clone()).collect();
        let summary = Summary::read(&view, Visibility::Released).unwrap();
        let progress = summary.unwrap().progress;
        (progress.included_count(), progress.units, numbers)
    };
    assert_eq!(released("dues"), (1, 3, vec![11, 9, 20, 0]));
    assert_eq!(released("house12"), (1, 1, vec![20, 30, 57, 7]));
    assert_eq!(released(""), (2, 4, vec![11, 9, 24, 48, 20, 30]));
}

#[test]
fn totals_leaf_has_all_groups_and_the_hash_of_each_contests_rows() {
    let mut stage = ContestsStage::new();
    stage.report("P-1", VALID);
    stage.act("publish", "scope all");
    let view = stage.view("");
    let entry = view.leaf(LeafIndex::new(3)).unwrap().unwrap();
    let genesis = tlog::b64::encode_hash(&stage.election.genesis());
    let start = format!("election polls\ngenesis {genesis}\nof 2\n");
    let file = format!(
        "precinct-tally/results/v1\n{start}\
         contest governor\nstate ash 16 16/1\nstate elm 36 36/1\nstate - 57 5\n\
         county C1 ash 16 16/1\ncounty C1 elm 36 36/1\ncounty C1 - 57 5\n\
         contest house12\nstate fir 20 20/1\nstate oak 30 30/1\nstate - 57 7\n\
         county C1 fir 20 20/1\ncounty C1 oak 30 30/1\ncounty C1 - 57 7\n\
         contest dues\nstate no 0 0/1\nstate yes 0 0/1\n"
    );
    let hash = tlog::b64::encode_hash(&tlog::sha256(file.as_bytes()));
    assert_eq!(
        String::from_utf8(entry).unwrap(),
        format!(
            "precinct-tally/totals/v1\n{start}row dues.no 0 0/1\nrow dues.yes 0 0/1\n\
             row governor.ash 16 16/1\nrow governor.elm 36 36/1\n\
             row house12.fir 20 20/1\nrow house12.oak 30 30/1\nresults {hash}\n"
        )
    );
    let totals = view.newest_totals().unwrap().unwrap();
    assert!(view.are_totals_current(&totals).unwrap());
    stage.report("P-1", [57, 16, 36, 5, 21, 29, 7]);
    assert!(!stage.view("").are_totals_current(&totals).unwrap());
}

#[test]
fn roster_changes_keep_each_precinct_on_one_sheet() {
    let mut stage = ContestsStage::new();
    for (change, outcome) in [
        ("add unit P-5 precinct C1 - Five", "bad_amendment"),
        ("add unit P-5 precinct C1/s99 - Five", "bad_amendment"),
        ("add unit P-5 precinct C1/s12 - Five", "applied"),
        ("merge P-5 P-2 0", "bad_amendment"),
        ("merge P-4 P-3 0", "applied"),
        ("withdraw house12.oak", "applied"),
    ] {
        assert_eq!(stage.act("roster", change), outcome, "{change}");
    }
    assert_eq!(stage.report("P-3", VALID), "recorded");
    assert_eq!(stage.view("house12").units().unwrap().len(), 2);
    let withdrawn = |contest| stage.view(contest).withdrawn_groups().unwrap();
    assert_eq!(withdrawn("house12"), ["oak".parse().unwrap()]);
    assert_eq!(withdrawn("dues"), []);
}

#[test]
fn roster_add_with_a_sheet_leaves_no_trace_in_an_election_without_contests() {
    let rules =
        "precinct-tally/rules/v1\ntitle Poll\ncolumn votes Votes\nresult votes\ngroup a A\n";
    let mut stage = ContestsStage::of(rules, &ROSTER.replace("/s12", "").replace("/s13", ""));
    assert_eq!(
        stage.act("roster", "add unit P-5 precinct C1/s12 - Five"),
        "not_in_election"
    );
    assert_eq!(stage.view("").refusal_counts().unwrap(), []);
}

#[test]
fn added_candidate_is_missed_only_on_sheets_with_her_contest() {
    let mut stage = ContestsStage::new();
    assert_eq!(
        stage.act("amend", "edit add house12.beech Beech"),
        "applied"
    );
    stage.report("P-1", VALID);
    stage.report("P-2", VALID);
    assert_eq!(
        stage.unit("", "P-1").unwrap().review_codes,
        [FindingCode::MissingGroup]
    );
    assert_eq!(stage.unit("", "P-2").unwrap().review_codes, []);
    assert_eq!(stage.totals("house12"), [0, 20, 30, 57, 7]);
}

#[test]
fn memory_parses_the_rules_once_and_follows_an_amendment() {
    let mut stage = ContestsStage::new();
    let rules = |stage: &ContestsStage| stage.view("").shared_rules().unwrap().unwrap();
    assert!(Arc::ptr_eq(&rules(&stage), &rules(&stage)));
    stage.act("amend", "edit group dues Fees");
    assert!(rules(&stage).to_string().contains("contest dues Fees\n"));
}

#[test]
fn report_writes_as_much_with_100_contests_as_with_2() {
    let row_sizes = |contests: usize| {
        let mut rules = FORM.to_owned();
        let mut sheets = String::new();
        for number in 1..contests {
            write!(
                rules,
                "contest d{number:02} District {number}\ngroup a A\ngroup b B\n"
            )
            .unwrap();
            writeln!(sheets, "sheet s{number:02} governor d{number:02}").unwrap();
        }
        let roster = ROSTER.replace("/s12", "/s01").replace("/s13", "/s01");
        let stage = ContestsStage::of(&(rules + &sheets), &roster);
        let note = stage
            .election
            .sign(&stage.draft("P-1", "P-1", VALID), &["P-1/a"]);
        let (_, changes) = apply(&stage.night.state, &note_command(&note)).unwrap();
        let rows = changes.rows.iter();
        rows.map(|row| row.value.as_ref().map(|value| value.len()))
            .collect::<Vec<_>>()
    };
    assert_eq!(row_sizes(100), row_sizes(2));
}

const PRESIDENT: &str = "\
contest president President
delegates at-large 3
delegates rounding largest-fraction
group fir Fir
group oak Oak
";

const SEAT_TIE: &str = "contest governor\npart seats\namong ash\namong elm";
const DELEGATE_TIE: &str = "contest president\npart at-large\namong fir\namong oak";

/// One precinct has reported a tie in both contests.
fn tied_stage() -> ContestsStage {
    let roster = "precinct-tally/roster/v1\ncounty C1 - - - Alder\nunit P-1 precinct C1 - One\n";
    let mut stage = ContestsStage::of(&format!("{FORM}{PRESIDENT}"), roster);
    assert_eq!(stage.report("P-1", [47, 21, 21, 5, 20, 20, 7]), "recorded");
    assert_eq!(stage.act("publish", "scope all"), "applied");
    stage
}

#[test]
fn first_ruling_makes_a_certified_tie_final_and_a_second_changes_nothing() {
    let mut stage = tied_stage();
    stage.close("over");
    let totals = stage.view("").newest_totals().unwrap().unwrap();
    stage.close(totals.reason().as_str());
    // Whether each contest is final, who is governor, and Oak's delegates.
    let outcome = |stage: &ContestsStage| {
        let result = ElectionResult::read(&stage.view(""), Visibility::Released);
        let result = result.unwrap().unwrap();
        let announcements: Vec<_> = result.announcements().collect();
        let delegates = announcements[1].ranking.delegates().unwrap();
        (
            [announcements[0].is_final, announcements[1].is_final],
            announcements[0].elected.concat(),
            delegates.seats_of(&"oak".parse().unwrap()).get(),
        )
    };
    for (tie, share, is_final, governor, delegates) in [
        (DELEGATE_TIE, "oak 2", [false, false], "", 1),
        (SEAT_TIE, "elm 1", [true, false], "elm", 1),
        (DELEGATE_TIE, "oak 1", [true, true], "elm", 2),
        (SEAT_TIE, "ash 1", [true, true], "elm", 2),
        (DELEGATE_TIE, "fir 1", [true, true], "elm", 2),
    ] {
        assert_eq!(
            stage.act("ruling", &format!("{tie}\ngive {share}")),
            "applied"
        );
        assert_eq!(
            outcome(&stage),
            (is_final, governor.to_owned(), delegates),
            "{share}"
        );
    }
}

#[test]
fn ruling_needs_its_level_a_closed_night_the_authority_and_a_possible_question() {
    let mut stage = tied_stage();
    let valid = format!("{SEAT_TIE}\ngive elm 1");
    assert_eq!(stage.act("ruling", &valid), "bad_amendment");
    stage.close("over");
    for lines in [
        valid.replace("contest governor\n", ""),
        valid.replace("governor", "mayor"),
        valid.replace("give elm 1", "give elm 2"),
        valid.replace("among ash\n", ""),
        valid.replace("seats", "at-large"),
        format!("{DELEGATE_TIE}\ngive elm 1"),
    ] {
        assert_eq!(stage.act("ruling", &lines), "bad_amendment", "{lines}");
    }
    let header = stage.election.header("ruling");
    let text = format!("precinct-tally/ruling/v1\n{header}{valid}\nreason test\n");
    let leaf = Leaf::parse_text(&text).unwrap();
    assert!(!ledger::ReadAccess::Nothing.allows_leaf(&leaf));
    assert_eq!(
        stage.send(&leaf, &["publisher1", "publisher2"]),
        "wrong_role"
    );
    assert_eq!(stage.send(&leaf, &["A1"]), "too_few_signers");
    assert_eq!(stage.send(&leaf, &["A1", "A2"]), "applied");

    let mut older = CheckedNight::of(&stage.election);
    older.raise_level(RuleLevel::new(4));
    let refusal = ledger::rule_level_refusal(&older.state, text.as_bytes()).unwrap();
    assert_eq!(refusal, Some(caucus::Refusal::NeedsUpgrade { level: 5 }));
}

//! The authority's amendments. `CheckedNight` replays the leaves and checks all sums after every command.

use caucus::{Cell, FindingCode, GroupId, Refusal, Standing, UnitId};
use ledger::{
    Memory, Outcome, Preview, RuleLevel, UnitView, View, as_if_signed, rule_level_refusal,
};
use receipt::leaf::{Attest, Channel, Leaf, StatedReason, Submission};

use crate::common::CheckedNight;
use crate::common::election::{Election, note_command, note_id};

const ROSTER: &str = "\
precinct-tally/roster/v1
county C1 51 7 4 Adair
county canary 1 0 - Test line
unit P-1 precinct C1 4 Adair 1
unit canary precinct canary 1 Test line
";

/// Her id sorts before all others, so every row of the sums moves.
const ADD_AMES: &str = "edit add ames Ann Ames";

struct AmendmentStage {
    election: Election,
    night: CheckedNight,
}

impl AmendmentStage {
    fn at_level(level: RuleLevel) -> Self {
        let election = Election::with_roster("amended", ROSTER);
        let mut night = CheckedNight::of(&election);
        night.raise_level(level);
        Self { election, night }
    }

    fn view(&self) -> View<'_, Memory> {
        View::new(&self.night.state)
    }

    fn unit(&self, id: &str) -> UnitView {
        self.view()
            .unit(&UnitId::parse(id).unwrap())
            .unwrap()
            .unwrap()
    }

    fn leaf(&self, kind: &str, lines: &str) -> Leaf {
        let header = self.election.header(lines);
        Leaf::parse_text(&format!(
            "precinct-tally/{kind}/v1\n{header}{lines}\nreason test\n"
        ))
        .unwrap()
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

    fn amend(&mut self, edits: &str) -> &'static str {
        self.send(&self.leaf("amend", edits), &["A1", "A3"])
    }

    /// The next report of a unit, with the groups of the manifest.
    fn draft(&self, unit: &str, counts: &[u64]) -> Submission {
        let head = self.unit(unit).head;
        let seq = head.map_or(1, |head| head.seq + 1);
        Submission {
            seq,
            supersedes: head.map(|head| head.hash),
            ..self
                .election
                .submission(&format!("{unit} {seq}"), unit, counts)
        }
    }

    fn report(&mut self, report: Submission) -> &'static str {
        let chair = format!("{}/a", report.unit);
        self.send(&report.into(), &[&chair])
    }
}

#[test]
fn amend_needs_the_threshold_of_the_authority() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    let leaf = stage.leaf("amend", "edit title Other");
    assert_eq!(stage.send(&leaf, &["A1"]), "too_few_signers");
    assert_eq!(
        stage.send(&leaf, &["registrar1", "registrar2"]),
        "wrong_role"
    );
    assert_eq!(stage.send(&leaf, &["A2", "A3"]), "applied");
    assert_eq!(stage.view().rules().unwrap().unwrap().title(), "Other");
}

#[test]
fn certification_is_corrected_by_a_name_but_not_by_the_telephone_or_the_test_line() {
    let publishers = ["publisher1", "publisher2"];
    for edit in [
        "edit group yang Andy Yang",
        "edit title Other",
        "edit unit P-1 Mill",
    ] {
        let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
        let close = |stage: &AmendmentStage, reason: StatedReason| {
            let text = format!(
                "precinct-tally/close/v1\n{}",
                stage.election.header(&reason.to_string())
            );
            Leaf::parse_text(&format!("{text}reason {reason}\n")).unwrap()
        };
        let plain_reason = stage.leaf("amend", edit).reason().unwrap().clone();
        assert_eq!(
            stage.send(&close(&stage, plain_reason), &publishers),
            "applied"
        );
        let totals = stage.view().newest_totals().unwrap().unwrap();
        assert_eq!(
            stage.send(&close(&stage, totals.reason()), &publishers),
            "applied"
        );
        let is_corrected = |stage: &AmendmentStage| {
            stage
                .view()
                .certification()
                .unwrap()
                .unwrap()
                .has_changed_since
        };
        assert_eq!(stage.amend("edit telephone 515 555 0100"), "applied");
        assert_eq!(
            stage.report(stage.draft("canary", &[500, 0, 0])),
            "recorded"
        );
        assert!(!is_corrected(&stage) && stage.view().are_totals_current(&totals).unwrap());
        assert_eq!(stage.amend(edit), "applied");
        assert!(is_corrected(&stage), "{edit}");
    }
}

#[test]
fn amend_starts_at_its_rule_level_and_is_replayed_at_the_first() {
    for (level, is_early, outcome) in [
        (0, true, "applied"),
        (1, true, "malformed"),
        (2, false, "applied"),
    ] {
        let mut stage = AmendmentStage::at_level(RuleLevel::new(level));
        let leaf = stage.leaf("amend", ADD_AMES);
        let state = &stage.night.state;
        assert_eq!(
            rule_level_refusal(state, leaf.text().as_bytes()).unwrap(),
            is_early.then_some(Refusal::NeedsUpgrade { level: 2 })
        );
        assert_eq!(
            matches!(as_if_signed(state, &leaf), Ok(Preview::Refused(_))),
            is_early
        );
        assert_eq!(stage.amend(ADD_AMES), outcome, "{level}");
    }
}

#[test]
fn amend_gives_no_candidate_the_name_of_another() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    for (edits, outcome) in [
        ("edit group yang Joe Biden", "bad_amendment"),
        ("edit add joe JOE  BIDEN.", "bad_amendment"),
        ("edit add biden Jill Biden", "bad_amendment"),
        ("edit group biden Joe Biden", "bad_amendment"),
        ("edit group nobody Somebody", "bad_amendment"),
        ("edit title Other\nedit unit P-9 Nowhere", "bad_amendment"),
        (
            "edit group biden Joseph Biden\nedit group yang Joe Biden",
            "bad_amendment",
        ),
        ("edit group biden Joseph Biden", "applied"),
        ("edit group yang Joe Biden", "bad_amendment"),
        ("edit group biden Joe Biden", "applied"),
    ] {
        assert_eq!(stage.amend(edits), outcome, "{edits}");
    }
    assert_eq!(stage.view().edits().unwrap().len(), 2);
}

#[test]
fn amend_adds_a_candidate_only_while_no_precinct_has_a_report() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    assert_eq!(stage.report(stage.draft("canary", &[3])), "recorded");
    assert_eq!(stage.amend(ADD_AMES), "applied");
    assert_eq!(stage.report(stage.draft("canary", &[])), "corrected");
    assert_eq!(stage.unit("canary").standing, Standing::ReportedOnce);

    assert_eq!(stage.report(stage.draft("P-1", &[16, 24])), "recorded");
    assert_eq!(stage.amend("edit add best Bo Best"), "bad_amendment");
    assert_eq!(
        stage.amend("edit county C1 Adams\nedit unit P-1 Pe%C3%B1a"),
        "applied"
    );
    assert_eq!(stage.unit("P-1").unit.name, "Peña");

    let head = tlog::b64::encode_hash(stage.unit("P-1").head.unwrap().hash.as_hash());
    let void = stage.leaf("void", &format!("unit P-1\nof {head}"));
    assert_eq!(stage.send(&void, &["registrar1", "registrar2"]), "applied");
    assert_eq!(stage.amend("edit add best Bo Best"), "applied");
}

#[test]
fn report_without_an_added_candidate_is_under_review_until_it_is_corrected() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    assert_eq!(stage.amend(ADD_AMES), "applied");
    let incomplete = stage.draft("P-1", &[16, 24]);
    let second_entry = Leaf::Attest(Box::new(Attest {
        header: incomplete.header.clone(),
        unit: incomplete.unit.clone(),
        channel: Channel::Room,
        figures: incomplete.figures.to_attested(),
    }));
    assert_eq!(stage.report(incomplete), "recorded");
    assert_eq!(stage.send(&second_entry, &["P-1/s"]), "applied");
    assert_eq!(stage.unit("P-1").review_codes, [FindingCode::MissingGroup]);

    let mut complete_report = stage.draft("P-1", &[]);
    complete_report.figures.worksheet = stage.unit("P-1").worksheet.unwrap();
    assert_eq!(stage.report(complete_report), "corrected");
    // The second entry lacks the row too, so it verifies nothing.
    assert_eq!(stage.unit("P-1").standing, Standing::ReportedOnce);
}

#[test]
fn report_without_a_candidate_of_the_manifest_is_refused() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    assert_eq!(stage.amend(ADD_AMES), "applied");
    let mut report = stage.draft("P-1", &[16, 24]);
    let yang = GroupId::parse("yang").ok();
    let cells = report.figures.worksheet.cells().iter();
    let cells = cells
        .filter(|(Cell { group, .. }, _)| *group != yang)
        .cloned();
    report.figures.worksheet = caucus::Worksheet::new(cells, Vec::new());
    assert_eq!(stage.report(report), "wrong_groups");
}

#[test]
fn successor_that_was_signed_before_an_amendment_applies_and_keeps_it() {
    let mut stage = AmendmentStage::at_level(RuleLevel::NEWEST);
    let mut successor = stage.election.manifest.clone();
    successor.version = 2;
    successor.takes_effect = receipt::VersionStart::OnceActivated;
    successor.previous_hash = Some(stage.election.genesis());
    successor.header.genesis = successor.previous_hash;
    successor.header.id = note_id("successor");
    assert_eq!(stage.amend(ADD_AMES), "applied");

    let hash = tlog::b64::encode_hash(&tlog::sha256(successor.text().as_bytes()));
    let activate = stage.leaf("activate", &format!("manifest {hash}"));
    assert_eq!(stage.send(&activate, &["admin1", "admin2"]), "applied");
    let signed = stage.election.manifest_command(&successor, &["A1", "A2"]);
    assert_eq!(stage.night.apply(&signed).name(), "applied");
    assert_eq!(
        stage.view().rules().unwrap().unwrap().groups()[0].name,
        "Ann Ames"
    );
}

#[test]
fn precinct_moves_to_another_district_until_it_reports() {
    const DISTRICTS: &str = "precinct-tally/roster/v1\ncounty C1 - - 1 Alder\ncounty C2 - - 2 Birch\n\
        unit A precinct C1 40 Library\nunit B precinct C1 40 Mill\nunit C precinct C2 40 Depot\n";
    let stage_with = |level: &str| {
        let rules = format!(
            "precinct-tally/rules/v1\ntitle Night\nsafeguards\n{level}column votes Votes\nresult votes\n\
             delegates district 1 3\ndelegates district 2 3\ndelegates at-large 0\ndelegates rounding most-votes-by-part\n\
             group ash Ash\ngroup elm Elm\n"
        );
        let election = Election::with_rules(
            "moved",
            caucus::ElectionRules::parse(&rules).unwrap(),
            DISTRICTS,
        );
        let mut night = CheckedNight::of(&election);
        night.raise_level(RuleLevel::NEWEST);
        AmendmentStage { election, night }
    };
    assert_eq!(stage_with("").amend("edit district B 2"), "bad_amendment");

    let mut stage = stage_with("level 4\n");
    for impossible in ["B 1", "B 3", "Z 2"] {
        assert_eq!(
            stage.amend(&format!("edit district {impossible}")),
            "bad_amendment"
        );
    }
    assert_eq!(stage.amend("edit district B 2"), "applied");
    let roster = stage.view().roster().unwrap().unwrap().to_string();
    assert!(
        roster
            .contains("county C1 - - 1 Alder (district 1)\ncounty C1.2 - - 2 Alder (district 2)\n"),
        "{roster}"
    );
    assert!(
        roster.contains("unit B precinct C1.2 40 Mill\n"),
        "{roster}"
    );
    let mut report = stage.draft("B", &[]);
    let rules = stage.view().rules().unwrap().unwrap();
    report.figures.worksheet = caucus::Worksheet::new(rules.cells().zip([9, 1]), Vec::new());
    stage.report(report);
    assert!(stage.unit("B").head.is_some());
    assert_eq!(stage.amend("edit district B 1"), "bad_amendment");
}

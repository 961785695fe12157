//! Corrections, calls without a code, repeats and copies in a new election with two contests and a split county.

use caucus::{ElectionRules, FindingCode, Standing};
use ledger::{Release, RuleLevel, UnitView};
use tlog::{SignedNote, b64};

use crate::common::CheckedNight;
use crate::common::election::Election;
use crate::common::timed::TimedNight;

const RULES: &str = "precinct-tally/rules/v1\ntitle Night\nsafeguards\nlevel 5\nroom ballots Ballots\ncolumn votes Votes\n\
    result votes\nmust votes <= ballots\ncontest gov Governor\ngroup ash Ash\ngroup elm Elm\ncontest levy Levy\n\
    group no No\ngroup yes Yes\n";
const ROSTER: &str = "precinct-tally/roster/v1\ncounty alder - - 1 Alder\ncounty birch - - 2 Birch\n\
    unit A precinct alder - Library\nunit B precinct alder - Mill\nunit C precinct birch - Depot\n";
const REVIEWERS: [&str; 2] = ["reviewer1", "reviewer2"];

fn night_with(rules: &str) -> TimedNight {
    let election = Election::with_rules("night", ElectionRules::parse(rules).unwrap(), ROSTER);
    let mut night = CheckedNight::of(&election);
    night.raise_level(RuleLevel::NEWEST);
    TimedNight::of(election, night)
}

/// A sheet with 100 ballots.
fn cells([ash, elm, no]: [u64; 3]) -> String {
    format!(
        "cell ballots - 100\ncell votes gov.ash {ash}\ncell votes gov.elm {elm}\ncell votes levy.no {no}\ncell votes levy.yes 30"
    )
}

fn unit(night: &TimedNight, id: &str) -> UnitView {
    night.view().unit(&id.parse().unwrap()).unwrap().unwrap()
}

/// The next report of precinct A, as signed now.
fn sign_report(
    night: &mut TimedNight,
    channel: &str,
    votes: [u64; 3],
    signers: &[&str],
) -> SignedNote {
    let head = unit(night, "A").head;
    let seq = head.map_or(1, |it| it.seq + 1);
    let supersedes = head.map_or_else(|| "-".to_owned(), |it| b64::encode_hash(it.hash.as_hash()));
    night.seconds_since_opening += 10;
    let leaf = night.offline_act(
        "submission",
        &format!(
            "unit A\nseq {seq}\nsupersedes {supersedes}\n{channel}{}",
            cells(votes)
        ),
    );
    night.election.sign(&leaf, signers)
}

fn send_report(night: &mut TimedNight, votes: [u64; 3]) -> &'static str {
    let note = sign_report(night, "", votes, &["A/a"]);
    night.send(&note)
}

fn act_on_head(night: &mut TimedNight, kind: &str, lines: &str, signers: &[&str]) -> &'static str {
    let report_hash = b64::encode_hash(unit(night, "A").head.unwrap().hash.as_hash());
    night.act(
        kind,
        &format!("unit A\nof {report_hash}\n{lines}\nreason test"),
        signers,
    )
}

fn correct(night: &mut TimedNight, old_cells: &str, votes: [u64; 3]) -> &'static str {
    act_on_head(
        night,
        "correction",
        &format!("was votes {old_cells}\n{}", cells(votes)),
        &REVIEWERS,
    )
}

fn open_records(night: &TimedNight) -> Vec<String> {
    let records = night
        .view()
        .open_records_of(&unit(night, "A").unit)
        .unwrap();
    records
        .iter()
        .map(|it| format!("{} {}", it.kind, it.cells.len()))
        .collect()
}

#[test]
fn correction_of_the_levy_settles_nothing_about_the_governor() {
    let mut night = night_with(RULES);
    send_report(&mut night, [60, 40, 20]);
    night.act(
        "recount",
        &format!("unit A\n{}\nadopt no\nreason test", cells([40, 60, 20])),
        &REVIEWERS,
    );
    night.act(
        "attest",
        &format!("unit A\nchannel room\n{}", cells([25, 40, 20])),
        &["A/s"],
    );
    act_on_head(
        &mut night,
        "dispute",
        "cell votes levy.no 21",
        &["observer1"],
    );
    assert_eq!(
        correct(&mut night, "levy.no 19", [60, 40, 21]),
        "wrong_cells"
    );
    assert_eq!(
        correct(&mut night, "levy.no 20", [59, 40, 21]),
        "wrong_cells"
    );
    assert_eq!(correct(&mut night, "levy.no 20", [60, 40, 21]), "applied");
    assert_eq!(open_records(&night), ["recount 2", "second entry 1"]);
    assert_eq!(unit(&night, "A").review_codes, [FindingCode::AttestDiffers]);
    assert_eq!(night.view().units_with_open_recounts().unwrap().len(), 1);

    assert_eq!(correct(&mut night, "gov.ash 60", [25, 40, 21]), "applied");
    assert_eq!(open_records(&night), ["recount 1"]);
    assert_eq!(unit(&night, "A").standing, Standing::Confirmed);
}

#[test]
fn correction_keeps_an_accepted_error_only_in_another_contest() {
    let mut night = night_with(RULES);
    send_report(&mut night, [70, 40, 20]);
    act_on_head(
        &mut night,
        "review",
        "decision accept\nfinding E_must",
        &REVIEWERS,
    );
    for (old_cells, votes, standing) in [
        ("levy.no 20", [70, 40, 21], Standing::Confirmed),
        ("gov.ash 70", [60, 40, 21], Standing::Confirmed),
        ("levy.no 21", [60, 40, 71], Standing::UnderReview),
    ] {
        assert_eq!(correct(&mut night, old_cells, votes), "applied");
        assert_eq!(unit(&night, "A").standing, standing, "{old_cells}");
    }
}

#[test]
fn call_without_a_code_is_checked_for_its_age_and_stays_unconfirmed() {
    let mut night = night_with(RULES);
    let old = sign_report(&mut night, "channel phone\n", [10, 90, 20], &REVIEWERS);
    let new = sign_report(&mut night, "channel phone\n", [60, 40, 20], &REVIEWERS);
    assert_eq!([night.send(&new), night.send(&old)], ["recorded", "stale"]);
    assert_eq!(correct(&mut night, "levy.no 20", [60, 40, 21]), "applied");
    let recanvass = format!("unit A\n{}\nadopt yes\nreason test", cells([61, 39, 21]));
    assert_eq!(night.act("recanvass", &recanvass, &REVIEWERS), "applied");
    assert_eq!(unit(&night, "A").standing, Standing::ReportedOnce);
    assert_eq!(send_report(&mut night, [30, 35, 20]), "recorded");
    assert_eq!(
        night.view().replaced_call_units().unwrap(),
        ["A".parse().unwrap()]
    );
}

#[test]
fn repeat_is_no_rival_before_or_after_a_correction() {
    let mut night = night_with(RULES);
    let [first, second, late] =
        [(); 3].map(|()| sign_report(&mut night, "", [60, 40, 20], &["A/a"]));
    assert_eq!(
        [night.send(&first), night.send(&second)],
        ["recorded", "repeated"]
    );
    // Her phone has only the receipt of the repeat.
    let repeat = b64::encode_hash(second.leaf_hash().as_hash());
    night.seconds_since_opening += 10;
    let lines = format!(
        "unit A\nseq 2\nsupersedes {repeat}\n{}",
        cells([59, 41, 20])
    );
    assert_eq!(night.act("submission", &lines, &["A/a"]), "corrected");
    assert_eq!(night.send(&late), "superseded");
    assert_eq!(unit(&night, "A").standing, Standing::ReportedOnce);
    assert!(open_records(&night).is_empty());

    // Signed after the correction, the old figures contradict it.
    night.seconds_since_opening += 10;
    let lines = format!("unit A\nseq 1\nsupersedes -\n{}", cells([60, 40, 20]));
    assert_eq!(night.act("submission", &lines, &["A/a"]), "rival");
}

#[test]
fn copy_of_a_single_contest_is_reviewed_unless_chance_explains_it() {
    let single = RULES
        .replace("contest gov Governor\n", "")
        .replace("contest levy Levy\ngroup no No\ngroup yes Yes\n", "");
    for (level, [ash, elm], standing) in [
        ("level 5", [6672, 2259], Standing::UnderReview),
        ("level 5", [105, 130], Standing::ReportedOnce),
        ("level 4", [6672, 2259], Standing::ReportedOnce),
    ] {
        let mut night = night_with(&single.replace("level 5", level));
        for id in ["A", "C"] {
            let lines = format!(
                "unit {id}\nseq 1\nsupersedes -\ncell ballots - 9000\ncell votes ash {ash}\ncell votes elm {elm}"
            );
            night.act("submission", &lines, &[&format!("{id}/a")]);
        }
        assert_eq!(unit(&night, "C").standing, standing, "{level} {ash}");
    }
}

#[test]
fn move_keeps_a_precinct_in_its_countys_hold() {
    let move_mill = |night: &mut TimedNight| {
        night.act("amend", "edit district B 2\nreason test", &["A1", "A2"])
    };
    for (level, outcome) in [("level 5", "applied"), ("level 4", "bad_amendment")] {
        let mut night = night_with(&RULES.replace("level 5", level));
        night.set_gate("publish", "all");
        night.set_gate("hold", "county alder");
        assert_eq!(move_mill(&mut night), outcome);
        assert_eq!(unit(&night, "B").release, Release::Withheld);
    }
    let mut night = night_with(RULES);
    move_mill(&mut night);
    for (kind, release) in [("publish", Release::Released), ("hold", Release::Withheld)] {
        night.set_gate(kind, "county alder");
        assert_eq!(["A", "B"].map(|id| unit(&night, id).release), [release; 2]);
    }
}

#[test]
fn correction_of_few_cells_leaves_a_copy_under_review() {
    let mut night = night_with(RULES);
    send_report(&mut night, [60, 40, 20]);
    let copy = format!("unit B\nseq 1\nsupersedes -\n{}", cells([60, 40, 20]));
    night.act("submission", &copy, &["B/a"]);
    let accept = "decision accept\nfinding E_duplicate_row";
    act_on_head(&mut night, "review", accept, &REVIEWERS);
    for (old_cells, votes, standing) in [
        ("levy.no 20", [60, 40, 21], Standing::UnderReview),
        ("gov.ash 60", [59, 40, 21], Standing::UnderReview),
        ("gov.elm 40", [59, 41, 21], Standing::ReportedOnce),
    ] {
        assert_eq!(correct(&mut night, old_cells, votes), "applied");
        let standings = ["A", "B"].map(|id| unit(&night, id).standing);
        assert_eq!(standings, [Standing::Confirmed, standing], "{old_cells}");
    }
}

#[test]
fn correction_of_the_levy_gives_no_figure_for_an_added_candidate() {
    let mut night = night_with(RULES);
    night.act("amend", "edit add gov.oak Oak\nreason test", &["A1", "A2"]);
    send_report(&mut night, [50, 40, 20]);
    for (old_cells, oak, review_codes) in [
        ("levy.no 20", 0, vec![FindingCode::MissingGroup]),
        ("gov.oak 0", 5, Vec::new()),
    ] {
        let sheet = cells([50, 40, 21]).replace(
            "cell votes levy.no",
            &format!("cell votes gov.oak {oak}\ncell votes levy.no"),
        );
        let lines = format!("was votes {old_cells}\n{sheet}");
        assert_eq!(
            act_on_head(&mut night, "correction", &lines, &REVIEWERS),
            "applied"
        );
        assert_eq!(unit(&night, "A").review_codes, review_codes);
    }
}

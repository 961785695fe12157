//! The words and the data of an outcome through the stages of a night, on the page and in the files.

use caucus::{ElectionRules, FindingCode, Roster, Worksheet};
use receipt::Leaf;
use receipt::leaf::{Close, Decision, Earlier, Revoke, Role, Scope};
use results::page::Counties;
use results::{Download, Format};
use serde_json::{Value, json};
use testkit::Person;

use crate::poll::{Poll, reason, unit_id};

pub(crate) const BASE_RULES: &str = "precinct-tally/rules/v1\ntitle Poll\nroom ballots Ballots\nroom rejected Blank\n\
    column votes Votes\nresult votes\nmust votes + rejected = ballots\n";
pub(crate) const RACE: &str = "group park Jo Park\ngroup ruiz Ana Ruiz\n";
const LEVY: &str = "needs at-least 2/3 of votes\ngroup no No\ngroup yes Yes\n";

const ROSTER: &str = "\
precinct-tally/roster/v1
county canary - 0 - Test line
county gila - - - Gila
county yuma - - - Yuma
unit canary precinct canary - Test line
unit depot precinct yuma 50 Depot
unit hall precinct yuma 50 Hall
unit library precinct gila 1000 Library
";

pub(crate) fn published_poll(contest_rules: &str) -> Poll {
    published_poll_with(ElectionRules::parse(&format!("{BASE_RULES}{contest_rules}")).unwrap())
}

pub(crate) fn published_poll_with(rules: ElectionRules) -> Poll {
    let mut poll = Poll::empty(rules, Roster::parse(ROSTER).unwrap());
    poll.set_gate(Leaf::Publish, Scope::All);
    poll
}

/// The ballots, the blank ones, and the votes.
pub(crate) fn sheet(poll: &Poll, numbers: &[u64]) -> Worksheet {
    Worksheet::new(
        poll.fixture
            .night
            .rules
            .cells()
            .zip(numbers.iter().copied()),
        Vec::new(),
    )
}

pub(crate) fn report(poll: &mut Poll, unit: &str, [first, second]: [u64; 2]) {
    poll.submit(unit, sheet(poll, &[first + second, 0, first, second]));
}

pub(crate) fn certify(poll: &mut Poll) {
    let close = |poll: &Poll, reason| {
        Leaf::Close(Close {
            header: poll.header(),
            reason,
        })
    };
    poll.record_by_role(&close(poll, reason("all is in")), Role::Publisher);
    let totals = poll.view().newest_totals().unwrap().unwrap();
    poll.record_by_role(&close(poll, totals.reason()), Role::Publisher);
}

fn revoke(poll: &mut Poll, role: Role) {
    let key = poll.fixture.key(&Person::Staff(role, 1));
    let revoke = Revoke {
        header: poll.header(),
        key: key.verifier().into(),
        earlier: Earlier::Doubt,
        reason: reason("it was stolen"),
    };
    poll.record_by_role(&Leaf::Revoke(revoke), Role::Registrar);
}

pub(crate) fn outcome_text(poll: &Poll) -> String {
    let result = poll.released();
    let outcomes: Vec<_> = result.announcements().collect();
    outcomes[0].text()
}

pub(crate) fn file(poll: &Poll, format: Format) -> Value {
    serde_json::from_str(&poll.file(Download::Data(format))).unwrap()
}

/// The status, the elected, whether it has passed, whether that is final, and whether it can change.
pub(crate) fn outcome_fields(poll: &Poll) -> Value {
    let file = file(poll, Format::Json);
    let it = &file["outcome"];
    assert_eq!(it["text"], outcome_text(poll));
    assert_eq!(
        it["elected"],
        poll.totals()["whole"]["announcement"]["elected"]
    );
    json!([
        file["result_status"],
        it["elected"],
        it["passed"],
        it["is_final"],
        it["can_change"]
    ])
}

#[test]
fn question_passes_so_far_then_fails_and_a_correction_stands_beside_that() {
    let mut poll = published_poll(LEVY);
    report(&mut poll, "library", [30, 70]);
    let so_far = "Passing so far. 70 of 100 votes are “Yes” (70.0%). It needs at least two thirds, which is 67.";
    assert_eq!(
        outcome_text(&poll),
        format!("{so_far} The 2 missing precincts can change this.")
    );
    assert_eq!(
        outcome_fields(&poll),
        json!(["unofficial", [], null, false, true])
    );

    report(&mut poll, "depot", [40, 10]);
    report(&mut poll, "hall", [0, 50]);
    certify(&mut poll);
    let failed =
        "Failed. 130 of 200 votes were “Yes” (65.0%). It needed at least two thirds, which is 134.";
    assert_eq!(outcome_text(&poll), failed);
    assert_eq!(
        outcome_fields(&poll),
        json!(["certified", [], false, true, false])
    );
    let counties = json!(Counties::new(&poll.released()));
    let support = |at: usize| &counties["counties"][at]["support"];
    assert_eq!(
        support(0),
        &json!({"reaches": true, "share": "70.0", "points": 3})
    );
    assert_eq!(
        support(1),
        &json!({"reaches": false, "share": "60.0", "points": 7})
    );

    poll.adopt("depot", sheet(&poll, &[50, 0, 39, 11]));
    assert!(
        outcome_text(&poll)
            .ends_with("The corrections since the certification do not change this outcome.")
    );
    assert_eq!(
        outcome_fields(&poll),
        json!(["corrected", [], false, false, false])
    );
    poll.adopt("depot", sheet(&poll, &[50, 0, 10, 40]));
    let corrected = "Certified: Failed. A correction in Depot gives another outcome, which is not certified. It would pass.";
    assert!(
        outcome_text(&poll).starts_with(corrected),
        "{}",
        outcome_text(&poll)
    );
    assert_eq!(
        outcome_fields(&poll),
        json!(["corrected", [], null, false, false])
    );
}

#[test]
fn files_name_the_winner_and_count_precincts_without_the_test_line() {
    let mut poll = published_poll(RACE);
    report(&mut poll, "library", [30, 70]);
    report(&mut poll, "depot", [20, 10]);
    assert!(
        !poll
            .file(Download::Data(Format::Nist))
            .contains("PostElectionStatus")
    );
    certify(&mut poll);
    let wins = "Ana Ruiz wins. Ana Ruiz has the most votes, 30 more than Jo Park. The missing precinct could still change this.";
    assert_eq!(
        (outcome_text(&poll).as_str(), outcome_fields(&poll)),
        (wins, json!(["certified", ["ruiz"], null, false, true]))
    );

    let areas = &file(&poll, Format::Json)["areas"];
    let state = [
        "units",
        "precincts_total",
        "precincts_reported",
        "precincts_percent_reported",
    ]
    .map(|it| &areas[0][it]);
    assert_eq!(json!(state), json!([3, 3, 2, 66.66]));
    assert_eq!(areas[1]["fips_code"], "04007");
    let candidates = &file(&poll, Format::Nist)["Election"][0]["Candidate"];
    assert_eq!(
        json!([0, 1].map(|at| &candidates[at]["PostElectionStatus"])),
        json!([null, "winner"])
    );
    for (download, end) in [
        (Download::Press, ",Ana Ruiz,,No"),
        (Download::Data(Format::CsvTidy), ",Ana Ruiz,,false"),
        (Download::Data(Format::CsvWide), ",Ana Ruiz,,false"),
    ] {
        let table = poll.file(download);
        assert!(
            table
                .lines()
                .nth(1)
                .unwrap()
                .ends_with(&format!("\"{wins}\"{end}")),
            "{table}"
        );
        assert!(table.contains(",04027,"));
    }
}

#[test]
fn corrected_headline_names_the_first_place_if_no_delegate_moves() {
    let mut poll = published_poll(&format!(
        "delegates at-large 4\ndelegates rounding largest-fraction\n{RACE}"
    ));
    report(&mut poll, "library", [100, 114]);
    report(&mut poll, "depot", [5, 5]);
    report(&mut poll, "hall", [5, 5]);
    certify(&mut poll);
    assert_eq!(
        outcome_text(&poll),
        "Delegates: Ana Ruiz 2, Jo Park 2. Ana Ruiz has the most votes, 14 more than Jo Park."
    );

    poll.adopt("library", sheet(&poll, &[220, 0, 120, 100]));
    assert_eq!(
        outcome_text(&poll),
        "Ana Ruiz was certified first. A correction in Library gives another outcome, which is not certified. \
         It puts Jo Park first instead of Ana Ruiz. No delegate moves. Jo Park leads Ana Ruiz by 20 votes."
    );
    assert_eq!(
        outcome_fields(&poll),
        json!(["corrected", [], null, false, false])
    );
    let title = &poll.totals()["whole"]["announcement"]["sentences"][0];
    assert_eq!(
        json!([title["kind"], title["names"]]),
        json!(["certified_first", ["Ana Ruiz"]])
    );

    poll.adopt("library", sheet(&poll, &[220, 0, 160, 60]));
    let text = outcome_text(&poll);
    assert!(
        text.starts_with("Certified: Delegates: Ana Ruiz 2, Jo Park 2.")
            && text.contains("instead of Ana Ruiz. 1 delegate moves from Ana Ruiz to Jo Park."),
        "{text}"
    );
}

#[test]
fn partial_count_never_says_that_its_outcome_is_safe() {
    let mut poll = published_poll(&format!("partial\n{RACE}"));
    report(&mut poll, "library", [0, 400]);
    let caveat = "This count does not decide the contest.";
    assert_eq!(
        outcome_text(&poll),
        format!("Ana Ruiz leads Jo Park by 400 votes. {caveat}")
    );
    certify(&mut poll);
    assert!(outcome_text(&poll).starts_with("Most votes in this count: Ana Ruiz."));
    assert!(outcome_text(&poll).ends_with(caveat));
    assert_eq!(
        outcome_fields(&poll),
        json!(["certified", [], null, false, false])
    );
}

#[test]
fn certified_race_is_final_only_with_a_winner() {
    for (park, elected, is_final) in [(19, json!(["ruiz"]), true), (20, json!([]), false)] {
        let mut poll = published_poll(RACE);
        report(&mut poll, "library", [park, 20]);
        report(&mut poll, "depot", [5, 5]);
        report(&mut poll, "hall", [5, 5]);
        certify(&mut poll);
        assert_eq!(
            outcome_fields(&poll),
            json!(["certified", elected, null, is_final, false])
        );
    }
}

#[test]
fn nist_keeps_a_threshold_that_its_words_would_lose() {
    let poll = published_poll(
        "seats 2\nneeds more-than 1/2 of ballots - rejected\ngroup park Jo Park\ngroup ruiz Ana Ruiz\n",
    );
    let contest = &file(&poll, Format::Nist)["Election"][0]["Contest"][0];
    assert_eq!(contest["VoteVariation"], "other");
    let rule = "2 seats, vote for up to 2; a winner needs more than half of ballots with a vote";
    assert_eq!(contest["OtherVoteVariation"], rule);
}

#[test]
fn hold_hides_the_certified_and_the_corrected_outcome() {
    let mut poll = published_poll(RACE);
    report(&mut poll, "library", [30, 170]);
    report(&mut poll, "depot", [20, 10]);
    certify(&mut poll);
    poll.set_gate(Leaf::Hold, Scope::Unit(unit_id("library")));
    for status in ["unofficial", "corrected"] {
        assert_eq!(
            outcome_text(&poll),
            "The certified outcome is not shown here. These figures leave out precincts that are not published."
        );
        assert_eq!(
            outcome_fields(&poll),
            json!([status, [], null, false, true])
        );
        poll.adopt("library", sheet(&poll, &[200, 0, 170, 30]));
    }
}

#[test]
fn changed_outcome_or_stolen_key_ends_certified_although_no_figure_changes() {
    for (depot, status) in [([900, 10], "corrected"), ([10, 900], "certified")] {
        let mut poll = published_poll(RACE);
        report(&mut poll, "library", [30, 70]);
        report(&mut poll, "depot", depot);
        certify(&mut poll);
        poll.review(
            "depot",
            Decision::Accept,
            &[FindingCode::MoreVotesThanVoters],
        );
        assert_eq!(outcome_fields(&poll)[0], status);
        certify(&mut poll);
        assert_eq!(outcome_fields(&poll)[0], "certified");
        revoke(&mut poll, Role::Reviewer);
        assert_eq!(outcome_fields(&poll)[0], status);
        revoke(&mut poll, Role::Publisher);
        assert_eq!(
            outcome_fields(&poll),
            json!(["unofficial", [], null, false, true])
        );
        assert!(outcome_text(&poll).contains("one of its keys was revoked as stolen"));
    }
}

#[test]
fn impossible_ballots_move_no_threshold() {
    for (base, library, depot) in [
        ("ballots - rejected", [1000, 0, 550, 450], [40, 400, 20, 20]),
        ("ballots", [1000, 0, 400, 600], [400, 360, 20, 20]),
    ] {
        let mut poll = published_poll(&format!(
            "needs more-than 1/2 of {base}\ngroup no No\ngroup yes Yes\n"
        ));
        poll.submit("library", sheet(&poll, &library));
        poll.submit("depot", sheet(&poll, &depot));
        assert!(
            outcome_text(&poll)
                .starts_with("No leader yet: 1 precinct is being checked. The figures of Depot")
        );
        poll.review("depot", Decision::Hold, &[]);
        let mut finding_codes = poll
            .view()
            .unit(&unit_id("depot"))
            .unwrap()
            .unwrap()
            .review_codes;
        finding_codes.sort_by_key(|it| it.as_str());
        poll.review("depot", Decision::Accept, &finding_codes);
        assert!(
            outcome_text(&poll).contains("ing so far"),
            "{}",
            outcome_text(&poll)
        );
    }
}

//! What settles a record that differs from the figures that count, and what an open one leaves in doubt.

use caucus::{ElectionRules, FindingCode, Standing};
use ledger::{Command, UnixMillis};
use receipt::Leaf;
use receipt::leaf::{
    Answer, Attest, Channel, Decision, Figures, NewCount, Role, RosterChange, RosterEdit, YesNo,
};
use results::Visibility;
use results::page::Story;
use testkit::Person;
use tlog::LeafHash;

use crate::announcement::{
    BASE_RULES, RACE, outcome_fields, outcome_text, published_poll, published_poll_with, report,
    sheet,
};
use crate::poll::{Poll, reason, unit_id};

fn records(poll: &Poll) -> Vec<String> {
    let all = poll.view().contrary_records().unwrap().into_iter();
    all.map(|it| format!("{} {} {}", it.unit.id, it.kind, it.settled_by.is_some()))
        .collect()
}

fn figures(poll: &Poll, [park, ruiz]: [u64; 2]) -> Figures {
    Figures {
        worksheet: sheet(poll, &[park + ruiz, 0, park, ruiz]),
        evidence: Vec::new(),
    }
}

/// An observer claims this number for Jo Park.
fn dispute(poll: &mut Poll, unit: &str, claimed: u64) -> LeafHash {
    let cell = poll.fixture.night.rules.cells().nth(2).unwrap();
    poll.dispute(unit, cell, claimed)
}

fn uphold(poll: &mut Poll, dispute_hash: LeafHash) {
    let answer = Answer {
        header: poll.header(),
        to: dispute_hash,
        upheld: YesNo::Yes,
        reason: reason("it is so"),
    };
    poll.record_by_role(&Leaf::Answer(answer), Role::Reviewer);
}

fn count_without_adopting(poll: &mut Poll, unit: &str, votes: [u64; 2]) {
    let count = NewCount {
        header: poll.header(),
        unit: unit_id(unit),
        figures: figures(poll, votes),
        adopt: YesNo::No,
        reason: reason("cards counted"),
    };
    poll.record_by_role(&Leaf::Recount(Box::new(count)), Role::Reviewer);
}

fn type_paper(poll: &mut Poll, unit: &str, votes: [u64; 2]) {
    let attest = Attest {
        header: poll.header(),
        unit: unit_id(unit),
        channel: Channel::Paper,
        figures: figures(poll, votes).to_attested(),
    };
    let operator = [Person::Staff(Role::Operator, 1)];
    poll.record_signed_by(&Leaf::Attest(Box::new(attest)), &operator);
}

fn close_unit(poll: &mut Poll, unit: &str) {
    let close = RosterChange {
        header: poll.header(),
        edit: RosterEdit::Close(unit_id(unit)),
        reason: reason("flooded"),
    };
    poll.record_by_role(&Leaf::Roster(close), Role::Registrar);
}

#[test]
fn contrary_records_keep_an_outcome_open_until_they_are_settled() {
    let mut poll = published_poll(RACE);
    report(&mut poll, "library", [45, 50]);
    report(&mut poll, "library", [40, 60]);
    report(&mut poll, "depot", [20, 21]);
    close_unit(&mut poll, "hall");
    assert_eq!(outcome_fields(&poll)[4], false);

    let dispute_hash = dispute(&mut poll, "library", 80);
    uphold(&mut poll, dispute_hash);
    count_without_adopting(&mut poll, "depot", [41, 0]);
    let open = [
        "depot recount false",
        "library report true",
        "library upheld dispute false",
    ];
    assert_eq!(records(&poll), open);
    assert!(
        outcome_text(&poll).ends_with("The 2 precincts with other signed figures can change this.")
    );
    let canvass = poll.canvass(Visibility::Everything);
    assert!(
        canvass
            .lead
            .outlook
            .ends_with("precincts with other signed figures could change the outcome.")
    );

    poll.adopt("depot", sheet(&poll, &[41, 0, 20, 21]));
    poll.adopt("library", sheet(&poll, &[100, 0, 40, 60]));
    assert_eq!(records(&poll), open.map(|it| it.replace("false", "true")));
    assert_eq!(outcome_fields(&poll)[4], false);
    report(&mut poll, "hall", [0, 5]);
    assert_eq!(
        outcome_fields(&poll)[4],
        false,
        "5 votes cannot close a gap of 21"
    );
    let note = poll.fixture.report_note(
        &unit_id("hall"),
        sheet(&poll, &[50, 0, 45, 5]),
        2,
        Some(poll.head("depot")),
    );
    poll.apply(&Command::note(UnixMillis::new(2), note.bytes()));
    assert_eq!(
        records(&poll)[1..3],
        ["hall report of a closed precinct false"; 2]
    );
    assert_eq!(outcome_fields(&poll)[4], true);

    for figures in [[0, 5], [45, 5]] {
        count_without_adopting(&mut poll, "hall", figures);
    }
    assert!(records(&poll).iter().all(|it| it.ends_with("true")));
    assert_eq!(outcome_fields(&poll)[4], false);
}

#[test]
fn disputes_put_a_lead_in_doubt_only_by_their_own_figures_but_together() {
    let mut poll = published_poll(RACE);
    report(&mut poll, "library", [40, 60]);
    report(&mut poll, "depot", [20, 20]);
    report(&mut poll, "hall", [20, 20]);
    dispute(&mut poll, "library", 55);
    assert_eq!(
        outcome_fields(&poll)[4],
        false,
        "15 votes cannot close a gap of 20"
    );
    dispute(&mut poll, "depot", 25);
    assert_eq!(outcome_fields(&poll)[4], true);
}

#[test]
fn adopted_figures_are_confirmed_and_uphold_their_dispute_only_in_a_new_election() {
    let rules = ElectionRules::parse(&format!("{BASE_RULES}{RACE}")).unwrap();
    for (rules, standing, answer) in [
        (rules.clone().with_safeguards(), Standing::UnderReview, None),
        (
            rules.with_newest_safeguards(),
            Standing::Confirmed,
            Some(YesNo::Yes),
        ),
    ] {
        let mut poll = published_poll_with(rules);
        report(&mut poll, "library", [40, 60]);
        type_paper(&mut poll, "library", [40, 60]);
        dispute(&mut poll, "library", 80);
        dispute(&mut poll, "library", 90);
        poll.adopt("library", figures(&poll, [80, 60]).worksheet);
        let unit = poll.view().unit(&unit_id("library")).unwrap().unwrap();
        let answers = unit.disputes.iter().map(|it| it.answer.map(|it| it.1));
        assert_eq!(
            (unit.standing, answers.collect()),
            (standing, vec![answer, None])
        );
    }
}

#[test]
fn story_compares_an_entry_with_the_next_report_and_says_when_reviewers_keep_it() {
    let mut poll = published_poll(RACE);
    poll.adopt("library", figures(&poll, [1, 1]).worksheet);
    poll.void("library");
    type_paper(&mut poll, "library", [40, 60]);
    report(&mut poll, "library", [40, 60]);
    type_paper(&mut poll, "library", [60, 40]);
    poll.review("library", Decision::Accept, &[FindingCode::AttestDiffers]);
    let view = poll.view();
    let unit = unit_id("library");
    let story = Story::read(&view, &view.unit(&unit).unwrap().unwrap()).unwrap();
    let kinds: Vec<&str> = story.events.iter().map(|it| it.kind).collect();
    assert_eq!(kinds[2..], ["agrees", "reported", "differs", "kept"]);
}

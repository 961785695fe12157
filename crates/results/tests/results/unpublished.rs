//! Public documents do not depend on unpublished figures. A search for the figures themselves would miss a leader's name
//! or a "cannot change" that follows from them.

use caucus::{Cell, ColumnId, CountyId, ElectionRules, GroupId, Roster};
use ledger::{Release, View};
use receipt::Leaf;
use receipt::leaf::Scope;
use results::page::{
    Colours, Contests, CorrectionLog, Counties, DisputeLog, Precinct, Precincts, Totals,
};
use results::{Download, Format, Visibility};
use serde_json::json;
use tlog::LeafIndex;

use crate::announcement::certify;
use crate::poll::{Poll, result_of, unit_id};

const RULES: &str = "precinct-tally/rules/v1\ntitle Poll\nembargo\nsafeguards\nlevel 5\nroom ballots Ballots\n\
    column votes Votes\nresult votes\nmust votes = ballots\ndelegates at-large 7\ndelegates rounding up-from-top\n\
    group ames Ann Ames\ngroup park Jo Park\ngroup ruiz Ana Ruiz\n";

const ROSTER: &str = "precinct-tally/roster/v1\ncounty alder - - - Alder\ncounty birch - - - Birch\n\
    unit depot precinct birch 900 Depot\nunit hall precinct birch 900 Hall\n\
    unit library precinct alder 900 Library\nunit mill precinct alder 900 Mill\n";

/// The public documents after each step of a night, in which Birch has these votes and is never shown with them.
fn run_night(secret_votes: [u64; 3]) -> Vec<(&'static str, String)> {
    let mut poll = Poll::empty(
        ElectionRules::parse(RULES).unwrap(),
        Roster::parse(ROSTER).unwrap(),
    );
    let mut documents = Vec::new();
    let mut record_step = |poll: &Poll, name| {
        check_previews(poll);
        documents.extend(public_documents(poll).map(|text| (name, text)));
    };
    let report =
        |poll: &mut Poll, unit, votes: [u64; 3]| poll.report(unit, votes.iter().sum(), votes);
    let alder = || Scope::County(CountyId::parse("alder").unwrap());

    report(&mut poll, "library", [50, 40, 10]);
    report(&mut poll, "depot", secret_votes);
    record_step(&poll, "before publishing");
    poll.set_gate(Leaf::Publish, alder());
    record_step(&poll, "with one county");
    report(&mut poll, "hall", secret_votes.map(|votes| votes + 1));
    report(&mut poll, "depot", secret_votes.map(|votes| votes + 2));
    report(&mut poll, "mill", [5, 4, 1]);
    report(&mut poll, "library", [51, 40, 10]);
    let cell = Cell::of(
        ColumnId::parse("votes").unwrap(),
        &GroupId::parse("park").unwrap(),
    );
    poll.dispute("hall", cell, secret_votes[1] + 9);
    record_step(&poll, "after corrections and a dispute");
    certify(&mut poll);
    record_step(&poll, "certified");
    poll.adopt(
        "depot",
        poll.sheet(
            secret_votes.iter().sum(),
            [secret_votes[2], secret_votes[0], secret_votes[1]],
        ),
    );
    record_step(&poll, "corrected");
    poll.set_gate(Leaf::Hold, Scope::All);
    poll.set_gate(Leaf::Hold, alder());
    record_step(&poll, "withheld");
    documents
}

/// The act of a preview is no leaf. A node that cannot read its state ends, so no preview may look for that leaf.
fn check_previews(poll: &Poll) {
    let county = Scope::County(CountyId::parse("birch").unwrap());
    for scope in [Scope::All, county, Scope::Unit(unit_id("depot"))] {
        for release in [Release::Released, Release::Withheld] {
            let state = ledger::as_if_gates_set(&poll.state, [&scope], release).unwrap();
            let view = View::new(&state);
            let mut totals = Totals::for_publishers(&result_of(&view, Visibility::Released));
            totals.add_hold_reasons(&view).unwrap();
            Precinct::read(&view, &unit_id("depot")).unwrap();
        }
    }
}

/// Every document and file that needs no key, without its hashes.
fn public_documents(poll: &Poll) -> impl Iterator<Item = String> {
    let view = poll.view();
    let mut colours = Colours::default();
    colours.update(&view).unwrap();
    let size = view.tree_size().unwrap().get();
    let mut corrections = CorrectionLog::default();
    for leaf in (0..size).map(LeafIndex::new) {
        for change in view.unit_changes(leaf).unwrap() {
            corrections.add(&view, (leaf, 0), &change).unwrap();
        }
    }
    let result = poll.released();
    let disputes = DisputeLog::read(&view).unwrap();
    let pages = [
        json!(Totals::new(&result, &colours)),
        json!(Contests::new(&result, &colours)),
        json!(Counties::new(&result)),
        json!(Precincts::read(&view, &result).unwrap()),
        json!(corrections.newest(&view, usize::MAX).unwrap()),
        json!(disputes.list(&view, Visibility::Released).unwrap()),
        json!(
            ["depot", "hall", "library"].map(|unit| Precinct::read(&view, &unit_id(unit)).unwrap())
        ),
    ];
    let downloads = Format::ALL
        .map(Download::Data)
        .into_iter()
        .chain([Download::Press]);
    let mut texts: Vec<_> = downloads.map(|download| poll.file(download)).collect();
    texts.extend(pages.map(|page| page.to_string()));
    texts.push(poll.feed());
    texts.into_iter().map(|text| without_hashes(&text))
}

/// Hashes and signatures cover a random id, so no figure follows from them.
fn without_hashes(text: &str) -> String {
    let words = text.split_inclusive(|character: char| {
        !character.is_ascii_alphanumeric() && !"+/=".contains(character)
    });
    words.filter(|word| word.len() < 40).collect()
}

#[test]
fn public_documents_are_the_same_whatever_the_unpublished_figures() {
    let first = run_night([300, 20, 7]);
    assert!(
        first
            .iter()
            .any(|(_, text)| text.contains("Ann Ames leads"))
    );
    for secret in [[1, 2, 3], [4, 700, 0], [0, 90, 90]] {
        for ((step, one), (_, other)) in first.iter().zip(run_night(secret)) {
            assert_eq!(*one, other, "{step}, with {secret:?}");
        }
    }
}

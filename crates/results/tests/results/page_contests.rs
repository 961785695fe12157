//! The documents of the results page for an election with several contests.

use caucus::{Cell, ColumnId, ContestId, CountyId, ElectionRules, GroupId, Roster, Worksheet};
use ledger::{Memory, View};
use receipt::Leaf;
use receipt::leaf::{ClaimedCell, Close, Dispute, Role, RosterChange, RosterEdit, Scope};
use results::Visibility;
use results::page::{Colours, Contests, CorrectionLog, Counties, DisputeLog, Precinct, Totals};
use serde_json::{Value, json};
use testkit::Person;
use tlog::LeafIndex;

use crate::poll::{Poll, reason, result_of, unit_id};

const RULES: &str = "\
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
group write-ins Write-ins
contest house House
group fir Fir
group oak Oak
contest dues Raise the dues?
group no No
group yes Yes
sheet east governor house
sheet west governor dues
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county alder - - - Alder
county birch - - - Birch
county canary - 0 - Test line
unit a1 precinct alder/east - Alder 1
unit a2 precinct alder/west - Alder 2
unit b1 precinct birch/west - Birch 1
unit b2 precinct birch/west - Birch 2
unit canary precinct canary/east - Test line
";

/// Ballots, then for each contest the votes and the rejected ballots.
fn sheet(poll: &Poll, unit: &str, numbers: [u64; 8]) -> Worksheet {
    let night = &poll.fixture.night;
    let rules = night
        .rules
        .of_unit(night.roster.unit(&unit_id(unit)).unwrap());
    Worksheet::new(rules.cells().zip(numbers), Vec::new())
}

fn report(poll: &mut Poll, unit: &str, numbers: [u64; 8]) {
    poll.submit(unit, sheet(poll, unit, numbers));
}

/// Birch 2 has not reported, and nothing is published.
fn unpublished_poll() -> Poll {
    let mut poll = Poll::empty(
        ElectionRules::parse(RULES).unwrap(),
        Roster::parse(ROSTER).unwrap(),
    );
    report(&mut poll, "canary", [0; 8]);
    report(&mut poll, "a1", [100, 10, 20, 69, 1, 49, 49, 2]);
    report(&mut poll, "a2", [50, 5, 6, 39, 0, 30, 17, 3]);
    report(&mut poll, "b1", [80, 40, 10, 30, 0, 10, 66, 4]);
    poll
}

fn published_poll() -> Poll {
    let mut poll = unpublished_poll();
    poll.set_gate(Leaf::Publish, Scope::All);
    poll
}

/// The view of a contest, or for `""` of the whole election.
fn view<'p>(poll: &'p Poll, contest: &str) -> View<'p, Memory> {
    poll.view().of_contest(ContestId::parse(contest))
}

fn colours(poll: &Poll) -> Colours {
    let mut colours = Colours::default();
    colours.update(&poll.view()).unwrap();
    colours
}

fn totals(poll: &Poll, contest: &str) -> Value {
    let result = result_of(&view(poll, contest), Visibility::Released);
    json!(Totals::new(&result, &colours(poll)))
}

fn contests(poll: &Poll) -> Value {
    json!(Contests::new(&poll.released(), &colours(poll)))["contests"].take()
}

/// These fields of each entry of a list.
fn pick(list: &Value, fields: &[&str]) -> Value {
    let entries = list.as_array().unwrap().iter();
    let picked = |entry: &Value| -> Value { fields.iter().map(|it| entry[it].clone()).collect() };
    entries.map(picked).collect()
}

fn leaders(poll: &Poll) -> Value {
    let fields = ["id", "released_precincts", "precincts", "leader", "tied"];
    pick(&contests(poll), &fields)
}

#[test]
fn contests_name_leaders_and_ties_without_write_ins_or_the_canary() {
    let poll = published_poll();
    let expected = json!([
        ["governor", 3, 4, "ash", []],
        ["house", 1, 1, null, ["fir", "oak"]],
        ["dues", 2, 3, "yes", []]
    ]);
    assert_eq!(leaders(&poll), expected);
    let votes = pick(
        &contests(&poll)[0]["candidates"],
        &["id", "votes", "colour"],
    );
    let expected = json!([["ash", 55, 1], ["elm", 36, 0], ["write-ins", 138, null]]);
    assert_eq!(votes, expected);
    assert_eq!(contests(&Poll::new()), json!([]));
}

#[test]
fn contests_have_no_leader_without_a_vote_for_a_candidate() {
    let mut poll = published_poll();
    poll.set_gate(Leaf::Hold, Scope::All);
    report(&mut poll, "a1", [9, 0, 0, 9, 0, 0, 0, 9]);
    poll.set_gate(Leaf::Publish, Scope::Unit(unit_id("a1")));
    let expected = json!([
        ["governor", 1, 4, null, []],
        ["house", 1, 1, null, []],
        ["dues", 0, 3, null, []]
    ]);
    assert_eq!(leaders(&poll), expected);
}

#[test]
fn contests_have_only_published_figures() {
    let mut poll = unpublished_poll();
    let dues = pick(
        &contests(&poll)[2]["candidates"],
        &["id", "votes", "colour"],
    );
    assert_eq!(dues, json!([["no", 0, null], ["yes", 0, null]]));
    poll.set_gate(Leaf::Publish, Scope::All);
    let birch = CountyId::parse("birch").unwrap();
    poll.set_gate(Leaf::Hold, Scope::County(birch));
    assert_eq!(leaders(&poll)[0], json!(["governor", 2, 4, "elm", []]));
    assert_eq!(leaders(&poll)[2], json!(["dues", 1, 3, "no", []]));
    let holds = |contest| pick(&totals(&poll, contest)["withheld"], &["name", "units"]);
    assert_eq!(holds("dues"), json!([["Birch", 1]]));
    assert_eq!(holds("house"), json!([["Birch", 0]]));
}

#[test]
fn impossible_figures_mark_only_their_own_contest() {
    let mut poll = published_poll();
    report(&mut poll, "b2", [10, 5, 5, 0, 0, 1, 2, 500]);
    let impossible_counts = pick(&contests(&poll), &["impossible"]);
    assert_eq!(impossible_counts, json!([[0], [0], [1]]));
    for (contest, units) in [("", 1), ("governor", 0), ("dues", 1)] {
        let progress = &totals(&poll, contest)["whole"]["progress"];
        assert_eq!(progress["impossible"], units, "{contest}");
        assert_eq!(progress["under_review"], 1, "{contest}");
    }
}

#[test]
fn totals_of_a_contest_count_only_its_precincts_and_its_cells() {
    let mut poll = published_poll();
    report(&mut poll, "b2", [10, 5, 5, 0, 0, 1, 2, 500]);
    let dues = totals(&poll, "dues");
    assert_eq!(dues["contest_name"], "Raise the dues?");
    assert_eq!(dues["whole"]["progress"]["units"], 3);
    assert_eq!(dues["whole"]["values"], json!([[41], [85]]));
    let room = pick(&dues["room"], &["name", "value", "impossible"]);
    assert_eq!(
        room,
        json!([["Ballots cast", 140, 10], ["Rejected", 507, 500]])
    );
    let groups = pick(&dues["groups"], &["id", "colour"]);
    assert_eq!(groups, json!([["no", 0], ["yes", 1]]));
}

#[test]
fn documents_of_the_whole_election_rank_nobody_across_contests() {
    let poll = published_poll();
    let whole = totals(&poll, "");
    assert_eq!(
        [&whole["groups"], &whole["whole"]["values"]],
        [&json!([]); 2]
    );
    assert_eq!(whole["contests"], contests(&poll));
    assert_eq!(whole["whole"]["progress"]["units"], 4);
    let counties = json!(Counties::new(&poll.released()));
    let expected = json!([
        [[], ["dues", "governor", "house"]],
        [[], ["dues", "governor"]]
    ]);
    assert_eq!(
        pick(&counties["counties"], &["values", "contests"]),
        expected
    );
    let preview = json!(Totals::for_publishers(&poll.released()));
    assert_eq!(
        preview["each_contest"][1]["whole"]["values"],
        json!([[49], [49]])
    );
}

#[test]
fn documents_without_contests_have_no_new_field() {
    let poll = Poll::new();
    let view = poll.view();
    let documents = json!([
        Totals::for_publishers(&poll.released()),
        Counties::new(&poll.released()),
        Precinct::read(&view, &unit_id("d1")).unwrap()
    ]);
    assert!(!documents.to_string().contains("contest"), "{documents}");
}

#[test]
fn precinct_has_all_contests_of_its_sheet_and_no_other() {
    let poll = published_poll();
    let precinct = json!(Precinct::read(&view(&poll, "governor"), &unit_id("a1")).unwrap());
    assert_eq!(precinct["contests"], json!(["Governor", "House"]));
    assert_eq!(precinct["sheet"]["numbers"]["house.oak votes"], 49);
    assert_eq!(precinct["sheet"]["numbers"]["house rejected"], 2);
    assert!(!precinct["sheet"]["rules"].to_string().contains("dues"));
}

#[test]
fn corrections_of_a_contest_leave_out_the_others() {
    let mut poll = published_poll();
    let leaf = LeafIndex::new(poll.view().tree_size().unwrap().get());
    report(&mut poll, "a1", [100, 10, 20, 69, 1, 49, 50, 1]);
    let mut log = CorrectionLog::default();
    for change in poll.view().unit_changes(leaf).unwrap() {
        log.add(&poll.view(), (leaf, 0), &change).unwrap();
    }
    let list = |poll: &Poll, contest| json!(log.newest(&view(poll, contest), 9).unwrap());
    let cells = |contest| {
        pick(
            &list(&poll, contest)["changes"][0]["cells"],
            &["group", "after"],
        )
    };
    assert_eq!(cells(""), json!([["House: Oak", 50], ["House", 1]]));
    assert_eq!(cells("house"), json!([["Oak", 50], ["", 1]]));
    let counts =
        |poll: &Poll| ["governor", "house", "dues"].map(|it| list(poll, it)["total"].take());
    assert_eq!(counts(&poll), [0, 1, 0]);
    poll.set_gate(Leaf::Hold, Scope::All);
    assert_eq!(counts(&poll), [1, 1, 0]);
}

fn change_roster(poll: &mut Poll, roster_edit: RosterEdit) {
    let header = poll.header();
    let reason = reason("by letter");
    let change = RosterChange {
        header,
        edit: roster_edit,
        reason,
    };
    poll.record_by_role(&Leaf::Roster(change), Role::Registrar);
}

#[test]
fn corrections_list_everything_that_changes_a_result_after_the_close() {
    let mut poll = published_poll();
    let header = poll.header();
    let reason = reason("the night is over");
    poll.record_by_role(&Leaf::Close(Close { header, reason }), Role::Publisher);
    report(&mut poll, "b2", [9, 9, 0, 0, 0, 4, 5, 0]);
    poll.void("a2");
    change_roster(&mut poll, RosterEdit::Close(unit_id("a2")));
    change_roster(
        &mut poll,
        RosterEdit::Withdraw(GroupId::parse("house.oak").unwrap()),
    );
    let mut log = CorrectionLog::default();
    for leaf in (0..poll.view().tree_size().unwrap().get()).map(LeafIndex::new) {
        for change in poll.view().unit_changes(leaf).unwrap() {
            log.add(&poll.view(), (leaf, 0), &change).unwrap();
        }
    }
    let list = |contest| json!(log.newest(&view(&poll, contest), 9).unwrap());
    let governor = list("governor");
    assert_eq!(
        pick(&governor["changes"], &["name", "kind"]),
        json!([
            ["Alder 2", "roster"],
            ["Alder 2", "void"],
            ["Birch 2", "report"]
        ])
    );
    let cells = pick(
        &governor["changes"][2]["cells"],
        &["group", "before", "after"],
    );
    assert_eq!(cells, json!([["", 0, 9], ["Ash", 0, 9]]));
    let edits = |contest| {
        pick(
            &list(contest)["edits"],
            &["kind", "contest_name", "after", "reason"],
        )
    };
    assert_eq!(
        edits(""),
        json!([["withdraw", "House", "Oak", "by letter"]])
    );
    assert_eq!((edits("house"), edits("governor")), (edits(""), json!([])));
}

#[test]
fn disputes_of_a_contest_leave_out_the_others() {
    let mut poll = published_poll();
    let rejected = ColumnId::parse("rejected").unwrap();
    let dispute = Dispute {
        header: poll.header(),
        unit: unit_id("a1"),
        of: poll.head("a1"),
        cells: vec![ClaimedCell {
            cell: Cell::of(rejected, &GroupId::parse("house").unwrap()),
            claimed: 1,
        }],
        reason: reason("one ballot is valid"),
    };
    poll.record_signed_by(&Leaf::Dispute(dispute), &[Person::Staff(Role::Observer, 1)]);
    let log = DisputeLog::read(&poll.view()).unwrap();
    let list = |contest| {
        log.list(&view(&poll, contest), Visibility::Released)
            .unwrap()
    };
    let counts = ["", "governor", "house", "dues"].map(|it| list(it).disputes.len());
    assert_eq!(counts, [1, 0, 1, 0]);
    let cell = &list("house").disputes[0].cells[0];
    assert_eq!(
        (cell.group.as_str(), cell.reported, cell.now),
        ("House", 2, Some(2))
    );
}

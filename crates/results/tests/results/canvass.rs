//! The state of each unit's paper, and the canvass that follows from it.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use caucus::{Basis, Cell, ColumnId, ElectionRules, FindingCode, GroupId, Roster, Worksheet};
use ledger::PaperState::{self, Agrees, Differs, Missing, OnlyPaper, Overruled, Photograph};
use receipt::Leaf;
use receipt::leaf::{
    Attest, Channel, Decision, Earlier, Evidence, Figures, MediaType, Revoke, Role, Scope,
    Submission,
};
use results::Visibility;
use results::canvass::{Canvass, PaperStates};
use results::page::Precinct;
use serde_json::json;
use testkit::{Person, shared_data};
use tlog::{LeafHash, LeafIndex};

use crate::poll::{Poll, reason, result_of, unit_id};

/// The votes that Polk 1 has reported, and others.
const REPORTED: [u64; 3] = [7, 5, 0];
const SWAPPED: [u64; 3] = [5, 7, 0];

impl Poll {
    fn attest(
        &mut self,
        unit: &str,
        (channel, operator): (Channel, u8),
        worksheet: Worksheet<Option<u64>>,
    ) -> LeafHash {
        let evidence = Vec::new();
        let attest = Attest {
            header: self.header(),
            unit: unit_id(unit),
            channel,
            figures: Figures {
                worksheet,
                evidence,
            },
        };
        self.record_signed_by(
            &Leaf::Attest(Box::new(attest)),
            &[Person::Staff(Role::Operator, operator)],
        )
    }

    fn type_votes(
        &mut self,
        unit: &str,
        channel_and_operator: (Channel, u8),
        votes: [u64; 3],
    ) -> LeafHash {
        self.attest(
            unit,
            channel_and_operator,
            all_legible(&self.sheet(votes.iter().sum(), votes)),
        )
    }

    /// Two operators enter a report from paper.
    fn enter_report(&mut self, unit: &str, votes: [u64; 3]) {
        let scan = Evidence {
            hash: tlog::sha256(b"scan"),
            media_type: MediaType::parse("image/jpeg").unwrap(),
            byte_count: 4,
        };
        let figures = Figures {
            worksheet: self.sheet(12, votes),
            evidence: vec![scan],
        };
        let report = Submission {
            header: self.header(),
            unit: unit_id(unit),
            seq: 1,
            supersedes: None,
            channel: Some(Channel::Paper),
            voucher: None,
            figures,
        };
        self.record_by_role(&report.into(), Role::Operator);
    }

    fn revoke_with_doubt(&mut self, role: Role) {
        let key = self.fixture.key(&Person::Staff(role, 1));
        let revoke = Revoke {
            header: self.header(),
            key: key.verifier().into(),
            earlier: Earlier::Doubt,
            reason: reason("stolen"),
        };
        self.record_by_role(&Leaf::Revoke(revoke), Role::Registrar);
    }

    pub(crate) fn canvass(&self, visibility: Visibility) -> Canvass {
        let view = self.view();
        Canvass::read(&view, &result_of(&view, visibility)).unwrap()
    }

    fn outlook(&self) -> String {
        self.canvass(Visibility::Released).lead.outlook
    }
}

fn all_legible(sheet: &Worksheet) -> Worksheet<Option<u64>> {
    let cells = sheet.cells().iter().cloned();
    Worksheet::new(cells.map(|(cell, it)| (cell, Some(it))), Vec::new())
}

#[derive(Debug, Clone, Copy)]
enum Step {
    /// By the operator with this number.
    SecondEntry(Channel, u8, [u64; 3]),
    IllegibleEntry,
    OperatorReport([u64; 3]),
    Report([u64; 3]),
    Adopt([u64; 3]),
    Accept(FindingCode),
    RevokeWithDoubt(Role),
    Void,
}

/// Compares the unit's state after each step, in the canvass and in states that were kept up to date.
fn check_steps(unit: &str, steps: &[(Step, PaperState)]) {
    let mut poll = Poll::new();
    let mut states = PaperStates::default();
    states.update(&poll.view()).unwrap();
    for &(step, expected) in steps {
        match step {
            Step::SecondEntry(channel, operator, votes) => {
                _ = poll.type_votes(unit, (channel, operator), votes);
            }
            Step::IllegibleEntry => {
                let sheet = all_legible(&poll.sheet(12, REPORTED)).with([(votes_of("ames"), None)]);
                poll.attest(unit, (Channel::Paper, 1), sheet);
            }
            Step::OperatorReport(votes) => poll.enter_report(unit, votes),
            Step::Report(votes) => poll.report(unit, 12, votes),
            Step::Adopt(votes) => poll.adopt(unit, poll.sheet(12, votes)),
            Step::Accept(code) => poll.review(unit, Decision::Accept, &[code]),
            Step::RevokeWithDoubt(role) => poll.revoke_with_doubt(role),
            Step::Void => poll.void(unit),
        }
        let canvass = poll.canvass(Visibility::Released);
        let listed = canvass.units.iter().find(|it| it.unit == unit).unwrap();
        states.update(&poll.view()).unwrap();
        assert_eq!(
            [listed.paper, states.state_of(&unit_id(unit))],
            [expected; 2],
            "{step:?}"
        );
        assert_eq!(states.counts(), canvass.has_paper.then_some(canvass.counts));
    }
}

#[test]
fn paper_agrees_only_with_a_complete_paper_record_of_a_trusted_key() {
    let steps = [
        (Step::SecondEntry(Channel::Phone, 3, REPORTED), Missing),
        (Step::Adopt(REPORTED), Missing),
        (Step::IllegibleEntry, Missing),
        (Step::SecondEntry(Channel::Photo, 2, SWAPPED), Missing),
        (Step::SecondEntry(Channel::Photo, 2, REPORTED), Photograph),
        (Step::SecondEntry(Channel::Paper, 1, REPORTED), Agrees),
        (Step::SecondEntry(Channel::Photo, 1, REPORTED), Agrees),
        (Step::RevokeWithDoubt(Role::Operator), Photograph),
        (Step::Void, Missing),
    ];
    check_steps("p1", &steps);
}

#[test]
fn paper_is_overruled_only_by_a_later_review_of_trusted_keys() {
    let accept = Step::Accept(FindingCode::AttestDiffers);
    let steps = [
        (Step::SecondEntry(Channel::Paper, 1, SWAPPED), Differs),
        (accept, Overruled),
        (Step::SecondEntry(Channel::Phone, 3, SWAPPED), Overruled),
        (Step::SecondEntry(Channel::Paper, 2, SWAPPED), Differs),
        (accept, Overruled),
        (Step::RevokeWithDoubt(Role::Reviewer), Differs),
    ];
    check_steps("p1", &steps);
}

#[test]
fn paper_follows_corrections_and_voids() {
    let steps = [
        (Step::SecondEntry(Channel::Paper, 1, SWAPPED), OnlyPaper),
        (Step::Report([6, 6, 0]), Differs),
        (Step::Report(SWAPPED), Agrees),
        (Step::SecondEntry(Channel::Paper, 2, REPORTED), Differs),
        (Step::SecondEntry(Channel::Paper, 2, SWAPPED), Agrees),
        (Step::Void, OnlyPaper),
        (Step::Adopt(SWAPPED), Agrees),
    ];
    check_steps("p2", &steps);
}

#[test]
fn paper_counts_reports_that_operators_entered() {
    check_steps(
        "p2",
        &[
            (Step::OperatorReport(SWAPPED), Agrees),
            (Step::Void, Missing),
        ],
    );
    check_steps("p1", &[(Step::OperatorReport(REPORTED), Agrees)]);
    let accept = Step::Accept(FindingCode::RivalDiffers);
    check_steps(
        "p1",
        &[
            (Step::OperatorReport(SWAPPED), Differs),
            (accept, Overruled),
        ],
    );
}

#[test]
fn canvass_gives_the_reason_of_a_hold_while_it_lasts() {
    let mut poll = Poll::new();
    let reasons = |poll: &Poll| {
        let units = poll.canvass(Visibility::Everything).units.into_iter();
        units.filter_map(|it| it.reason).count()
    };
    poll.review("p1", Decision::Hold, &[]);
    assert_eq!(reasons(&poll), 1);
    poll.review("p1", Decision::Accept, &[FindingCode::HeldByReview]);
    assert_eq!(reasons(&poll), 0);
}

#[test]
fn canvass_has_no_margin_and_no_reason_of_withheld_units() {
    let mut poll = Poll::new();
    poll.type_votes("p1", (Channel::Paper, 1), SWAPPED);
    poll.review("p1", Decision::Accept, &[FindingCode::AttestDiffers]);
    let reasons = |poll: &Poll| {
        let page = Precinct::read(&poll.view(), &unit_id("p1")).unwrap();
        let public = json!([page, poll.canvass(Visibility::Released)]).to_string();
        public.matches(r#"reason":"the cards say 7"#).count()
    };
    assert_eq!(reasons(&poll), 3);
    let before = poll.canvass(Visibility::Released);
    assert_eq!(before.lead.margin.as_deref(), Some("16"));
    poll.set_gate(Leaf::Hold, Scope::Unit(unit_id("p1")));
    assert_eq!(reasons(&poll), 0);
    assert_eq!(
        poll.outlook(),
        "José Núñez leads Ann Ames by 18 votes. Write-ins have more votes than José Núñez. They are not counted by name. \
         The missing paper sheets and unpublished precinct could change the outcome."
    );
    poll.set_gate(Leaf::Hold, Scope::All);
    assert_eq!(poll.outlook(), "No figures are published.");
    let everything = poll.canvass(Visibility::Everything);
    assert_eq!(
        (everything.lead, everything.units),
        (before.lead, before.units)
    );
}

#[test]
fn canvass_table_keeps_names_text_and_leaves_out_the_canary() {
    let mut poll = Poll::new();
    poll.type_votes("p2", (Channel::Paper, 1), SWAPPED);
    let expected = "\u{feff}county,unit,name,paper,entry,reason\r\n\
        Doña Ana,d1,'=Peñasco,missing,,\r\nDoña Ana,d2,Precinct 1-2,missing,,\r\n\
        Polk,p1,Polk 1,missing,,\r\nPolk,p2,Polk 2,only-paper,7,\r\n";
    assert_eq!(
        poll.canvass(Visibility::Released).to_csv().unwrap(),
        expected
    );
}

fn votes_of(group: &str) -> Cell {
    Cell::of(
        ColumnId::parse("votes").unwrap(),
        &GroupId::parse(&group.to_lowercase()).unwrap(),
    )
}

/// A published count of votes alone. Each unit has its number of voters, or `-`.
fn poll_with<'u>(groups: &[&str], units: impl IntoIterator<Item = (&'u str, &'u str)>) -> Poll {
    let mut rules =
        "precinct-tally/rules/v1\ntitle Vote\ncolumn votes Votes\nresult votes\n".to_owned();
    for name in groups {
        writeln!(rules, "group {} {name}", name.to_lowercase()).unwrap();
    }
    let mut roster = "precinct-tally/roster/v1\ncounty all - - - All\n".to_owned();
    for (unit, voters) in units {
        writeln!(roster, "unit {unit} precinct all {voters} {unit}").unwrap();
    }
    let mut poll = Poll::empty(
        ElectionRules::parse(&rules).unwrap(),
        Roster::parse(&roster).unwrap(),
    );
    poll.set_gate(Leaf::Publish, Scope::All);
    poll
}

fn sheet_of_two(ada: u64, ben: u64) -> Worksheet {
    Worksheet::new([(votes_of("ada"), ada), (votes_of("ben"), ben)], Vec::new())
}

#[test]
fn canvass_keeps_a_voided_unit_open_by_its_number_of_voters() {
    for (voters, verdict) in [
        ("1033", "cannot change the outcome."),
        ("1034", "could change the outcome."),
        (
            "-",
            "could change the outcome. The number of voters is unknown for 1 open precinct, so there is no limit.",
        ),
    ] {
        let mut poll = poll_with(&["Ada", "Ben"], [("a", "-"), ("b", voters)]);
        poll.submit("a", sheet_of_two(1_100, 66));
        poll.attest(
            "a",
            (Channel::Paper, 1),
            all_legible(&sheet_of_two(1_100, 66)),
        );
        poll.submit("b", sheet_of_two(3, 9));
        poll.void("b");
        let summary = poll.canvass(Visibility::Released).summary;
        assert_eq!(summary, "1 of 2 precincts agrees with paper. 1 is missing.");
        assert_eq!(
            poll.outlook(),
            format!("Ada leads Ben by 1,034 votes. The missing paper sheet {verdict}")
        );
    }
}

#[test]
fn canvass_names_what_is_open_in_a_tie() {
    let mut poll = poll_with(&["Ada", "Ben"], [("a", "20")]);
    assert_eq!(poll.outlook(), "No precinct has reported.");
    poll.submit("a", sheet_of_two(5, 5));
    let tied = |rest| format!("Ada and Ben are tied. {rest}.");
    poll.attest("a", (Channel::Photo, 1), all_legible(&sheet_of_two(5, 5)));
    assert_eq!(
        poll.outlook(),
        tied("The unchecked precinct could change the outcome")
    );
    poll.attest("a", (Channel::Paper, 1), all_legible(&sheet_of_two(5, 5)));
    assert_eq!(poll.outlook(), tied("No open question can change that"));
    poll.review("a", Decision::Ask, &[]);
    assert_eq!(
        poll.outlook(),
        tied("The open review could change the outcome")
    );
}

/// The votes of each table in one count of Potosí.
fn potosi_sheets(count: &str) -> BTreeMap<String, Worksheet> {
    let folder = shared_data("nights/bo-2019-potosi").unwrap();
    let mut file = csv::Reader::from_path(folder.join(format!("votes-{count}.csv"))).unwrap();
    let mut tables: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for row in file.records().map(Result::unwrap) {
        let cells = tables.entry(row[1].to_owned()).or_default();
        cells.push((votes_of(&row[3]), row[4].parse().unwrap()));
    }
    let sheet = |(unit, cells)| (unit, Worksheet::new(cells, Vec::new()));
    tables.into_iter().map(sheet).collect()
}

#[test]
#[ignore = "needs the shared data"]
fn canvass_turns_the_quick_count_of_potosi_into_the_official_count() {
    let parties = [
        "21F", "Blancos", "CC", "FPV", "MAS", "MNR", "MTS", "PAN-BOL", "PDC", "UCS",
    ];
    let official = potosi_sheets("computo-20191025");
    let mut poll = poll_with(&parties, official.keys().map(|unit| (unit.as_str(), "-")));
    for (unit, sheet) in potosi_sheets("trep-20191021-1829") {
        poll.submit(&unit, sheet);
    }
    for (unit, sheet) in &official {
        poll.attest(unit, (Channel::Paper, 1), all_legible(sheet));
    }
    let canvass = poll.canvass(Visibility::Released);
    assert_eq!(
        canvass.summary,
        "2,118 of 2,338 precincts agree with paper. 58 differ. 162 have paper and no report."
    );
    for unit in canvass.units.iter().filter(|unit| unit.paper != Agrees) {
        let entry = poll.view().leaf(LeafIndex::new(unit.entry.unwrap()));
        let entry = entry.unwrap().unwrap();
        if unit.paper == Differs {
            poll.review(&unit.unit, Decision::Take(tlog::leaf_hash(&entry)), &[]);
        } else {
            let (paper, _) = Leaf::parse_entry(&entry).unwrap();
            poll.adopt(&unit.unit, paper.worksheet().unwrap());
        }
    }
    let canvass = poll.canvass(Visibility::Released);
    assert_eq!(
        canvass.summary,
        "2,338 of 2,338 precincts agree with paper."
    );
    assert_eq!(
        canvass.lead.outlook,
        "MAS leads CC by 60,177 votes. No open question can change that."
    );
    let results = poll.view().results(Basis::Reported).unwrap().unwrap();
    let votes = ["mas", "cc"].map(|party| {
        let mut rows = results.statewide.iter();
        rows.find(|row| row.group == votes_of(party).group)
            .unwrap()
            .numbers[0]
    });
    assert_eq!(votes, [179_874, 119_697]);
}

#[test]
fn canvass_decides_each_contest_by_its_own_precincts() {
    let night = testkit::Night::straw_polls();
    let mut poll = Poll::empty(night.rules.clone(), night.roster.clone());
    for report in &night.reports {
        let unit = report.unit.as_str();
        poll.submit(unit, report.worksheet.clone());
        // Cedar has no precinct of house district 13.
        if !unit.starts_with("cedar") {
            poll.attest(unit, (Channel::Paper, 1), all_legible(&report.worksheet));
        }
    }
    let canvass = poll.canvass(Visibility::Everything);
    let contests = canvass.contests.iter();
    let contests = contests.map(|it| (it.contest.as_str(), it.counts.missing, it.lead.decided));
    let expected = [
        ("governor", 4, false),
        ("house12", 4, false),
        ("house13", 0, true),
        ("levy", 4, false),
    ];
    assert_eq!(contests.collect::<Vec<_>>(), expected);
    assert_eq!(canvass.contests[2].lead.leaders, ["Pine"]);
    assert_eq!((canvass.counts.units, canvass.counts.missing), (12, 4));
    assert_eq!(
        canvass.lead.outlook,
        "Unchecked paper or open questions could change the outcome of 3 of 4 contests."
    );
    let unpublished = poll.canvass(Visibility::Released).contests;
    assert!(unpublished.iter().all(|it| it.lead.leaders.is_empty()));
}

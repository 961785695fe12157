//! `tally statement` on generated logs. The tests read its PDF with `pdftotext`.

use std::fmt::Write as _;

use caucus::{Edit, EditSubject, ElectionRules, GroupId, Roster, UnitId, Worksheet};
use ledger::{Memory, Replay, View};
use receipt::leaf::{
    Amend, Attest, Channel, ClaimedCell, Close, Decision, Dispute, Figures, Gate, Review, Role,
    RosterChange, RosterEdit, Scope, StatedReason, Void,
};
use receipt::{Bundle, Header, Leaf, ShortCode};
use tempfile::TempDir;
use testkit::{Fixture, Night, Person, Program};
use tlog::{EntryBundle, LeafHash, LeafIndex, SignedNote, TreeSize};

use super::made::{self, Writer};
use crate::tally;

const RULES: &str = "precinct-tally/rules/v1\ntitle Iowa Republican caucuses, generated\ncolumn votes Votes\n\
    result votes\ngroup paul Paul\ngroup romney Romney\ngroup santorum Santorum\n";

/// The votes of Paul, Romney and Santorum.
type Votes = [u64; 3];

/// The precincts whose forms were lost in Iowa in 2012.
const LOST: [(&str, &str); 8] = [
    ("cerro-gordo", "Mason City Ward 2, Precinct 3"),
    ("emmet", "Estherville Ward 2"),
    ("franklin", "Geneva-Reeve"),
    ("lee", "Fort Madison 4A"),
    ("lee", "Fort Madison 4B"),
    ("lee", "Franklin-Cedar-Marion"),
    ("lee", "Washington-Green Bay-Denmark"),
    ("pocahontas", "Center-South Roosevelt-North Lincoln"),
];

#[test]
fn statement_of_iowa_2012_names_corrected_and_lost_precincts() {
    // The party's totals of the night and of the certification. The precincts' figures are generated.
    const NIGHT: Votes = [26_219, 30_015, 30_007];
    const CERTIFIED: Votes = [26_036, 29_805, 29_839];
    let share = |totals: Votes, parts: u64, part: u64| totals.map(|it| (it + part) / parts);
    let (fixture, bundle) = election(1_774);
    let mut log = Log::new(&fixture, &bundle);
    // The eight lost precincts have all of the difference, except one vote too many in each of 131 others.
    let lost = [0, 1, 2].map(|it| NIGHT[it] - CERTIFIED[it] - if it == 1 { 131 } else { 0 });
    for unit in 0..8 {
        log.report(unit, share(lost, 8, unit));
    }
    let paper = |unit: u64| share(CERTIFIED, 1_766, unit - 8);
    for unit in 8..1_774 {
        let [paul, romney, santorum] = paper(unit);
        log.report(unit, [paul, romney + u64::from(unit < 139), santorum]);
    }
    log.close(reason("the night is over"));
    let result = results::ElectionResult::read(&log.view(), results::Visibility::Everything);
    let canvass = results::canvass::Canvass::read(&log.view(), &result.unwrap().unwrap());
    assert!(
        canvass
            .unwrap()
            .lead
            .outlook
            .starts_with("Romney leads Santorum by 8 votes.")
    );
    for unit in 8..1_774 {
        let entry = log.attest_paper(unit, paper(unit));
        if unit < 139 {
            log.take(unit, entry);
        }
    }
    (0..8).for_each(|unit| log.void(unit));
    let code = log.certify();

    let copy = log.copy_cosigned_by(&[1, 2]);
    assert_eq!(statement(&copy, "UTC").0, 0);
    let text = text_of(&copy);
    for expected in [
        "Santorum wins No report from 8 of 1,774 precincts Santorum has the most votes, 34 more than Romney. The 8 missing precincts could still change this.",
        "1,766 sheets agree with the figures. 8 precincts are not checked against paper. That paper could change the outcome.",
        "139 signed records differ from the figures that count. Each was corrected or overruled.",
        "Candidate Votes Share Santorum 29,839 34.8% Elected Romney 29,805 34.8% Paul 26,036 30.4%",
        "Polk 29,839 29,805 26,036 Total 29,839 29,805 26,036",
        "Report, entry 9 Romney: 17 (16) A review took another record on February",
        "Report voided: 8 Cerro Gordo: Mason City Ward 2, Precinct 3; Emmet: Estherville Ward 2;",
        &format!("Certification {code}"),
    ] {
        assert!(text.contains(expected), "{expected} in {text}");
    }
    assert_eq!(
        text.matches("Reviewers gave Polk: Ward other figures.")
            .count(),
        131
    );
    assert!(text.contains("This changed the outcome.") && !text.contains("By precinct"));
    std::fs::remove_file(copy.path().join("statement.pdf")).unwrap();
    assert_eq!(statement_with(&copy, "--precincts").0, 0);
    assert_eq!(text_of(&copy).matches("Polk: Ward* ").count(), 131);
    assert!(!text.contains("DRAFT"));
}

#[test]
fn statement_says_what_came_later_and_names_the_one_that_it_replaces() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    log.report(0, [1, 2, 3]);
    log.dispute(0);
    log.close(reason("the night is over"));
    let code = log.certify();
    let first = log.copy_cosigned_by(&[1, 2]);
    assert_eq!(statement(&first, "America/Chicago").0, 0);
    assert_eq!(statement(&first, "UTC").0, 0, "the same file again");
    assert!(text_of(&first).contains("Paul: 7 (1) NOT SETTLED. It has no answer."));

    log.attest_paper(0, [1, 2, 3]);
    let later = log.copy_cosigned_by(&[2, 3]);
    let (exit, output) = statement(&later, "Asia/Tokyo");
    assert!(
        exit == 0 && output.contains("Now:\nPaper sheets: 1 of 9"),
        "{output}"
    );
    let reprint = text_of(&later);
    assert!(reprint.contains("Recorded since, and not in this statement: second entry for"));
    assert!(!reprint.contains("CORRECTED SINCE"));

    log.report(1, [4, 9, 6]);
    let changed = log.copy_cosigned_by(&[1, 3]);
    let (exit, output) = statement(&changed, "UTC");
    assert!(
        exit == 1 && output.contains("Corrected since certification"),
        "{output}"
    );
    let text = text_of(&changed);
    assert_eq!(
        text.matches("CORRECTED SINCE").count(),
        text.matches("Page ").count()
    );
    assert!(
        text.contains("OUT OF DATE: Santorum wins")
            && text.contains("Romney leads Santorum by 2 votes.")
    );
    std::fs::write(changed.path().join("statement.pdf"), pdf_of(&first)).unwrap();
    assert_eq!(statement(&changed, "UTC").0, 1);
    assert!(pdf_of(&changed) == pdf_of(&first));

    log.certify();
    let second_copy = log.copy_cosigned_by(&[1, 2]);
    assert_eq!(statement(&second_copy, "UTC").0, 0);
    let text = text_of(&second_copy);
    assert!(
        text.contains(&format!("(code {code}). The outcome has changed since.")),
        "{text}"
    );
    assert!(text.contains("Emmet: Estherville Ward 2 reported. This changed the outcome."));
}

#[test]
fn statement_keeps_changes_of_closed_precinct_and_warns_of_later_dispute() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    log.report(0, [1, 2, 3]);
    log.report(1, [4, 5, 6]);
    log.close(reason("the night is over"));
    log.void(1);
    log.act(Role::Registrar, 2, |header| {
        Leaf::Roster(RosterChange {
            header,
            edit: RosterEdit::Close(id(1)),
            reason: reason("it did not meet"),
        })
    });
    log.certify();
    let copy = log.copy_cosigned_by(&[1, 2]);
    let warning = "lacks what was recorded after the certification";
    assert!(!statement(&copy, "UTC").1.contains(warning));
    assert!(
        text_of(&copy)
            .contains("The report of Emmet: Estherville Ward 2 was voided. No outcome changed.")
    );

    log.dispute(0);
    assert!(
        statement(&log.copy_cosigned_by(&[1, 2]), "UTC")
            .1
            .contains(warning)
    );
}

#[test]
fn statement_has_times_in_zone_of_flag_or_archive() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    log.certify();
    let [unknown, archived, flagged] = [(); 3].map(|()| log.copy_cosigned_by(&[1, 2]));
    let (exit, output) = statement(&unknown, "Asia/Tokyo");
    assert!(exit == 0 && output.contains("give --time-zone"), "{output}");
    assert!(text_of(&unknown).contains("(UTC)"));

    std::fs::write(archived.path().join("time-zone"), "America/Chicago\n").unwrap();
    assert_eq!(statement_with(&archived, "--paper a4").0, 0);
    let text = text_of(&archived);
    let flags = "--time-zone America/Chicago --paper a4";
    assert!(text.contains(flags) && !text.contains("UTC"), "{text}");
    let signed = i64::try_from(fixture.header("any").time.get()).unwrap();
    let signed = jiff::Timestamp::from_second(signed).unwrap();
    let signed = signed.in_tz("America/Chicago").unwrap();
    let signed = signed.strftime("Certified as of %A, %B %-d, %Y, %-I:%M %p");
    assert!(text.contains(&signed.to_string()), "{text}");

    std::fs::write(flagged.path().join("time-zone"), "Asia/Tokyo\n").unwrap();
    assert_eq!(statement_with(&flagged, "--time-zone Iowa").0, 2);
    assert_eq!(statement_with(&flagged, flags).0, 0);
    assert!(pdf_of(&flagged) == pdf_of(&archived));
}

#[test]
fn statement_says_that_it_was_made_without_readers() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    log.certify();
    for (flags, expects_sentence) in [("", true), ("--readers https://results.example", false)] {
        let (exit, output) = statement_with(&log.copy_cosigned_by(&[1, 2]), flags);
        assert_eq!(
            (exit, output.contains("without --readers")),
            (0, expects_sentence),
            "{output}"
        );
    }
}

#[test]
fn statement_gives_current_status_and_lists_amendments() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    let check = |log: &Log<'_>, exit: i32, official: &str| {
        let copy = log.copy_cosigned_by(&[1, 2]);
        let (actual_exit, output) = statement_with(&copy, "--time-zone UTC --json");
        let mut values = serde_json::Deserializer::from_str(&output).into_iter();
        let value: serde_json::Value = values.next().unwrap().unwrap();
        assert_eq!(
            (actual_exit, value["official"].as_str()),
            (exit, Some(official))
        );
        text_of(&copy)
    };
    log.report(0, [1, 2, 5]);
    check(&log, 0, "unofficial");
    log.certify();
    let certified = check(&log, 0, "withheld");
    assert!(certified.contains("Santorum wins"));
    log.act(Role::Publisher, 2, |header| {
        let scope = Scope::All;
        let reason = reason("all is in");
        Leaf::Publish(Gate {
            header,
            scope,
            reason,
        })
    });
    assert_eq!(check(&log, 0, "certified"), certified);

    let group = |id| GroupId::parse(id).unwrap();
    log.act(Role::Authority, 2, |header| {
        let edits = vec![Edit::new(EditSubject::Group(group("paul")), "Ron Paul").unwrap()];
        let reason = reason("the whole name");
        Leaf::Amend(Amend {
            header,
            edits,
            reason,
        })
    });
    assert!(check(&log, 1, "corrected").contains("The corrections change no outcome."));
    log.certify();
    log.act(Role::Registrar, 2, |header| {
        Leaf::Roster(RosterChange {
            header,
            edit: RosterEdit::Withdraw(group("santorum")),
            reason: reason("by letter"),
        })
    });
    check(&log, 1, "corrected");
    log.certify();
    let text = check(&log, 0, "certified");
    for expected in [
        "Nobody is elected No report from 8 of 9 precincts Santorum (withdrawn) would be elected.",
        "For the publishers to fill in by hand",
        "Santorum (withdrawn) 5 62.5% Not settled Romney 2 25.0% Ron Paul 1 12.5%",
        "“Paul” becomes “Ron Paul”: “the whole name”",
        "Santorum withdrew: “by letter”. This changed the outcome.",
    ] {
        assert!(text.contains(expected), "{expected} in {text}");
    }
}

#[test]
fn statement_says_draft_on_every_page_unless_its_totals_are_certified() {
    let (fixture, bundle) = election(90);
    let mut log = Log::new(&fixture, &bundle);
    log.close(reason("the night is over"));
    let uncertified = log.copy_cosigned_by(&[1, 2]);
    // A report arrives while the publishers sign.
    log.report(0, [1, 2, 3]);
    log.close(log.view().newest_totals().unwrap().unwrap().reason());
    for (copy, exit) in [(uncertified, 0), (log.copy_cosigned_by(&[1, 2]), 1)] {
        assert_eq!(statement(&copy, "UTC").0, exit);
        let text = text_of(&copy);
        let pages = text.matches("Page ").count();
        assert!(pages > 1 && text.matches("REHEARSAL, DRAFT").count() == pages);
        assert!(!text.contains("signature of"));
    }
}

#[test]
fn statement_refuses_changed_leaf_and_keeps_other_file() {
    let (fixture, bundle) = election(9);
    let mut log = Log::new(&fixture, &bundle);
    log.report(0, [1, 2, 777]);
    let copy = log.copy_cosigned_by(&[1, 2]);
    let out = copy.path().join("statement.pdf");
    std::fs::write(&out, "an earlier statement").unwrap();
    assert_eq!(statement(&copy, "UTC").0, 2);
    assert_eq!(pdf_of(&copy), b"an earlier statement");
    std::fs::remove_file(&out).unwrap();

    let file = copy
        .path()
        .join(EntryBundle::all_of(TreeSize::new(2))[0].path());
    let mut bytes = std::fs::read(&file).unwrap();
    let offset = bytes.windows(5).position(|it| it == b" 777\n").unwrap();
    bytes[offset + 1] = b'8';
    std::fs::write(file, bytes).unwrap();
    assert_eq!(statement(&copy, "UTC").0, 10);
    assert!(!out.exists());
}

#[test]
fn statement_and_verify_show_each_contest_with_its_own_precincts() {
    let fixture = Fixture::new(Night::straw_polls(), 3, 7);
    let bundle = fixture.bundle();
    let mut log = Log::new(&fixture, &bundle);
    log.close(reason("the night is over"));
    // Only the four precincts of Alder report. Birch has the fifth of house district 13.
    let reports = fixture.night.reports.iter();
    for report in reports.filter(|it| it.unit.as_str().starts_with("alder")) {
        log.push(&fixture.first_report_note(report));
    }
    log.certify();
    let first = log.copy_cosigned_by(&[1, 2]);
    let second = log.copy_cosigned_by(&[2, 3]);
    assert_eq!(statement(&first, "UTC").0, 0);
    assert_eq!(statement(&second, "Asia/Tokyo").0, 0);
    assert!(pdf_of(&first) == pdf_of(&second));
    let text = text_of(&first);
    for expected in [
        "Governor Ash wins No report from 8 of 12 precincts Ash has the most votes, 216 more than Elm. The 8 missing precincts could still change this.",
        "House district 12 No votes were reported",
        "Pine wins No report from 1 of 5 precincts Pine has the most votes, 231 more than Yew. The missing precinct could still change this.",
        "4 of 12 precincts have reported: 0 confirmed, 4 reported once, 0 under review.",
        "Pine 697 59.9% Elected Yew 466 40.1% 4 of 5 precincts with this contest have reported.",
        "Answer Votes Share Yes",
        "Precinct Pine Yew Ballots cast Blank or rejected Alder: Northfield 1 337 226 570 7",
    ] {
        assert!(text.contains(expected), "{expected} in {text}");
    }
    let (exit, output) = run(
        tally().without_variables().arg_line("log verify --from ."),
        &first,
    );
    let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
    let table = "House district 13 (house13) candidate Votes Pine 697 Yew 466";
    assert!(exit == 11 && output.contains(table), "{output}");
}

#[test]
fn statement_explains_delegates_that_can_rise() {
    let rule = "delegates at-large 5\ndelegates rounding largest-fraction\ngroup paul";
    let (fixture, bundle) = election_with_rules(&RULES.replace("group paul", rule), 2);
    let mut log = Log::new(&fixture, &bundle);
    for (unit, votes, is_tied) in [(0, [0, 5, 5], true), (1, [0, 0, 3], false)] {
        log.report(unit, votes);
        let copy = log.copy_cosigned_by(&[1, 2]);
        statement(&copy, "UTC");
        let text = text_of(&copy);
        let marks = ["2+", "with + can rise"].map(|it| text.contains(it));
        assert_eq!(marks, [is_tied; 2], "{text}");
    }
}

fn election(units: u64) -> (Fixture, Bundle) {
    election_with_rules(RULES, units)
}

fn election_with_rules(rules: &str, units: u64) -> (Fixture, Bundle) {
    let mut roster = "precinct-tally/roster/v1\n".to_owned();
    for name in [
        "Cerro Gordo",
        "Emmet",
        "Franklin",
        "Lee",
        "Pocahontas",
        "Polk",
    ] {
        let id = name.to_lowercase().replace(' ', "-");
        writeln!(roster, "county {id} - - - {name}").unwrap();
    }
    let places = LOST.into_iter().chain(std::iter::repeat(("polk", "Ward")));
    for (unit, (county, name)) in (0..units).zip(places) {
        writeln!(roster, "unit {} precinct {county} - {name}", id(unit)).unwrap();
    }
    let night = Night {
        rules: ElectionRules::parse(rules).unwrap(),
        roster: Roster::parse(&roster).unwrap(),
        reports: Vec::new(),
        ..Night::small(1)
    };
    let fixture = Fixture::new(night, 3, 7);
    let bundle = fixture.bundle();
    (fixture, bundle)
}

fn id(unit: u64) -> UnitId {
    UnitId::parse(&format!("P{unit:04}")).unwrap()
}

fn reason(text: &str) -> StatedReason {
    StatedReason::parse(text).unwrap()
}

/// Runs the command in a copy of the log, and returns its exit code and its output.
fn statement(copy: &TempDir, zone: &str) -> (i32, String) {
    let tally = tally().without_variables().variable("TZ", zone);
    run(tally.arg_line("statement --from ."), copy)
}

fn statement_with(copy: &TempDir, flags: &str) -> (i32, String) {
    let tally = tally().without_variables().arg_line("statement --from .");
    run(tally.arg_line(flags), copy)
}

fn pdf_of(copy: &TempDir) -> Vec<u8> {
    std::fs::read(copy.path().join("statement.pdf")).unwrap()
}

fn text_of(copy: &TempDir) -> String {
    let (_, text) = run(
        Program::new("pdftotext").arg_line("-raw statement.pdf -"),
        copy,
    );
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn run(program: Program, copy: &TempDir) -> (i32, String) {
    let answer = program.folder(copy).run();
    (answer.code, answer.stdout + &answer.stderr)
}

/// A log that grows by the ledger's rules.
struct Log<'f> {
    fixture: &'f Fixture,
    replay: Replay<'f, Memory>,
}

impl<'f> Log<'f> {
    fn new(fixture: &'f Fixture, bundle: &'f Bundle) -> Self {
        let replay = Replay::new(&bundle.files, Memory::new());
        let mut log = Self { fixture, replay };
        log.push(&fixture.manifest_note);
        log
    }

    fn view(&self) -> View<'_, Memory> {
        View::new(self.replay.state())
    }

    fn size(&self) -> u64 {
        self.view().tree_size().unwrap().get()
    }

    fn push(&mut self, note: &SignedNote) -> LeafHash {
        let next = LeafIndex::new(self.size() + 1);
        self.replay.push(note.bytes()).unwrap();
        if let Some(totals) = self.view().leaf(next).unwrap() {
            self.replay.push(&totals).unwrap();
        }
        note.leaf_hash()
    }

    fn act(&mut self, role: Role, signer_count: u8, leaf: impl FnOnce(Header) -> Leaf) -> LeafHash {
        let leaf = leaf(self.fixture.header(&self.size().to_string()));
        let signers: Vec<Person> = (1..=signer_count)
            .map(|it| Person::Staff(role, it))
            .collect();
        self.push(&self.fixture.sign(&leaf, &signers))
    }

    fn sheet(&self, votes: Votes) -> Worksheet {
        Worksheet::new(self.fixture.night.rules.cells().zip(votes), Vec::new())
    }

    fn unit_and_head(&self, unit: u64) -> (UnitId, LeafHash) {
        (id(unit), self.view().head(&id(unit)).unwrap().unwrap().hash)
    }

    fn report(&mut self, unit: u64, votes: Votes) {
        self.push(
            &self
                .fixture
                .report_note(&id(unit), self.sheet(votes), 1, None),
        );
    }

    fn attest_paper(&mut self, unit: u64, votes: Votes) -> LeafHash {
        let figures = Figures {
            worksheet: self.sheet(votes),
            evidence: Vec::new(),
        };
        self.act(Role::Operator, 1, |header| {
            Leaf::Attest(Box::new(Attest {
                header,
                unit: id(unit),
                channel: Channel::Paper,
                figures: figures.to_attested(),
            }))
        })
    }

    fn take(&mut self, unit: u64, entry: LeafHash) {
        let (unit, head_hash) = self.unit_and_head(unit);
        self.act(Role::Reviewer, 2, |header| {
            Leaf::Review(Review {
                header,
                unit,
                of: head_hash,
                decision: Decision::Take(entry),
                findings: Vec::new(),
                reason: reason("the paper is right"),
            })
        });
    }

    fn void(&mut self, unit: u64) {
        let (unit, head_hash) = self.unit_and_head(unit);
        self.act(Role::Registrar, 2, |header| {
            Leaf::Void(Void {
                header,
                unit,
                of: head_hash,
                reason: reason("the form was lost"),
            })
        });
    }

    fn dispute(&mut self, unit: u64) {
        let (unit, head_hash) = self.unit_and_head(unit);
        let cell = self.fixture.night.rules.cells().next().unwrap();
        self.act(Role::Observer, 1, |header| {
            Leaf::Dispute(Dispute {
                header,
                unit,
                of: head_hash,
                cells: vec![ClaimedCell { cell, claimed: 7 }],
                reason: reason("our captain counted more"),
            })
        });
    }

    fn close(&mut self, reason: StatedReason) -> LeafHash {
        self.act(Role::Publisher, 2, |header| {
            Leaf::Close(Close { header, reason })
        })
    }

    fn certify(&mut self) -> ShortCode {
        self.close(reason("the canvass is over"));
        let totals = self.view().newest_totals().unwrap().unwrap();
        ShortCode::of_leaf(&self.close(totals.reason()))
    }

    fn copy_cosigned_by(&self, cosigners: &[u64]) -> TempDir {
        let folder = tempfile::tempdir().unwrap();
        let mut writer = Writer::at(folder.path());
        for leaf in (0..self.size()).map(LeafIndex::new) {
            writer.push(&self.view().leaf(leaf).unwrap().unwrap());
        }
        let fixture = self.fixture;
        writer.finish_as(
            fixture,
            cosigners,
            &fixture.bundle(),
            &made::election(fixture),
        );
        folder
    }
}

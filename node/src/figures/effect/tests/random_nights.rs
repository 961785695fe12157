//! After each act of a random night, `tally compare` and the act's preview say what the result says.

use std::collections::BTreeSet;

use caucus::{Cell, ColumnId, ElectionRules, Ranking, Roster, Slot, Unit, Worksheet};
use import::comparison::PublishedSheets;
use ledger::{Command, Release, RuleLevel, UnitView, UnixMillis, View};
use proto::v1::ActEffect;
use receipt::Leaf;
use receipt::leaf::{Attest, Channel, Figures, Gate, NewCount, Role, Scope, Submission, YesNo};
use results::{ContestResult, ElectionResult, Visibility};
use testkit::{Fixture, Night, Person, Random};

use super::PreviewedNight;
use crate::figures::{Detail, snapshot, summary};

const NIGHTS_PER_ELECTION: u64 = 4;
const DRAWN_ACT_COUNT: usize = 12;

const FORM: &str =
    "room ballots Ballots\ncolumn votes Votes\nresult votes\nmust votes <= ballots\n";
const CANDIDATES: &str = "group ash Ash\ngroup elm Elm\ngroup yew Yew\n";

const DELEGATES: &str = "\
delegates district 1 3
delegates district 2 2
delegates at-large 4
delegates qualify at-least 15/100
delegates rounding largest-fraction
";

const PASSING_ON: &str = "\
delegates at-large 12
delegates qualify at-least 15/100
delegates withdrawn passed-on
delegates rounding largest-fraction
";

const CONTESTS: &str = "\
contest gov Governor
delegates at-large 5
delegates rounding largest-fraction
group ash Ash
group elm Elm
contest west West
seats 2
group bay Bay
group box Box
group ivy Ivy
sheet one gov
sheet two gov west
";

const CAUCUS: &str = "\
viability 1 whole-room
viability 2 1/4
viability 3 1/6
viability 4 15/100
rounding up
half up
satellite 1 4
satellite 21 5
pool P 2 2 Satellites
group ash Ash
group elm Elm
group yew Yew
national district 1 3
national district 2 2
national at-large 4
national leaders 0
national share 15/100
";

const COUNT_ROSTER: &str = "\
county C1 - - 1 Alder
county C2 - - 2 Birch
unit A precinct C1 40 Library
unit B precinct C1 40 Mill
unit C precinct C2 40 Depot
unit D precinct C2 40 Hall
";

const CAUCUS_ROSTER: &str = "\
county C1 7 3 1 Alder
county C2 5 2 2 Birch
unit A precinct C1 4 Library
unit B precinct C2 3 Mill
unit C satellite P Depot
unit D satellite P Hall
";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Act {
    Report,
    SecondEntry,
    Accept,
    Recanvass,
    Void,
    Withdraw,
    Hold,
    Publish,
    PublishAll,
    Close,
    Certify,
    BreakTie,
}

const DRAWN_ACTS: [Act; 10] = [
    Act::Report,
    Act::Report,
    Act::SecondEntry,
    Act::Accept,
    Act::Accept,
    Act::Recanvass,
    Act::Void,
    Act::Withdraw,
    Act::Hold,
    Act::Publish,
];

const LAST_ACTS: [Act; 3] = [Act::Close, Act::Certify, Act::BreakTie];

#[test]
fn comparison_and_previews_agree_with_the_result_after_every_act() {
    let with_sheets = COUNT_ROSTER
        .replace("C1 40", "C1/one 40")
        .replace("C2 40", "C2/two 40");
    let threshold = "needs more-than 1/3 of ballots\n";
    let elections = [
        (format!("{FORM}{threshold}{CANDIDATES}"), COUNT_ROSTER),
        (format!("{FORM}{DELEGATES}{CANDIDATES}"), COUNT_ROSTER),
        (format!("{FORM}{CONTESTS}"), with_sheets.as_str()),
        (CAUCUS.to_owned(), CAUCUS_ROSTER),
        (format!("{FORM}{PASSING_ON}{CANDIDATES}"), COUNT_ROSTER),
    ];
    let mut recorded_acts = BTreeSet::new();
    let mut states = BTreeSet::new();
    for (rules, roster) in &elections {
        for seed in 0..NIGHTS_PER_ELECTION {
            let mut night = RandomNight::new(rules, roster, seed);
            for (act, unit) in night.draw_acts() {
                if let Some(has_moved) = night.play(act, &unit) {
                    recorded_acts.insert(act);
                    states.extend((has_moved && act == Act::Withdraw).then_some("passed on"));
                    states.extend(night.check_comparison());
                }
            }
        }
    }
    // An act that is never recorded, or a state that is never reached, would check nothing.
    let acts = DRAWN_ACTS.into_iter().chain(LAST_ACTS);
    let acts: BTreeSet<Act> = acts.chain([Act::PublishAll]).collect();
    assert_eq!(recorded_acts, acts);
    assert_eq!(
        Vec::from_iter(states),
        [
            "accepted",
            "in doubt",
            "passed on",
            "ruled",
            "too many ballots",
            "withheld site"
        ]
    );
}

#[test]
fn close_names_a_merge_after_a_void_until_the_remaining_precinct_reports_again() {
    let mut night = RandomNight::new(&format!("{FORM}{CANDIDATES}"), COUNT_ROSTER, 0);
    let roster = &night.previewed.fixture.night.roster;
    let units: Vec<Unit> = roster.units().cloned().collect();
    for (act, position) in [(Act::Report, 0), (Act::Report, 1), (Act::Void, 1)] {
        night.play(act, &units[position]).unwrap();
    }
    let header = night.previewed.gate(Scope::All).header;
    let text = format!("precinct-tally/roster/v1\n{header}merge B A 80\nreason a test\n");
    let merge = night
        .previewed
        .with_last_seen(Leaf::parse_text(&text).unwrap());
    night.record(&merge, &two(Role::Registrar)).unwrap();
    let open_merges = |night: &mut RandomNight| {
        let close = night.previewed.close_leaf(None);
        let close = night.previewed.with_last_seen(close);
        let mut warnings = night.previewed.effect(&close).warnings.into_iter();
        warnings
            .find(|it| it.code == "merges_open")
            .map(|it| it.names)
    };
    assert_eq!(open_merges(&mut night).unwrap(), ["Mill -> Library"]);
    night.is_tied = false;
    night.play(Act::Recanvass, &units[0]).unwrap();
    assert_eq!(open_merges(&mut night), None);
}

struct RandomNight {
    previewed: PreviewedNight,
    random: Random,
    /// Whether every sheet is a tie, so that the party must rule.
    is_tied: bool,
    sheet_count: u64,
    /// The seed and the acts so far, for the message of a failure.
    history: String,
}

impl RandomNight {
    fn new(rules: &str, roster: &str, seed: u64) -> Self {
        let text = format!("precinct-tally/rules/v1\ntitle Night\nsafeguards\nlevel 5\n{rules}");
        let night = Night {
            rules: ElectionRules::parse(&text).unwrap(),
            roster: Roster::parse(&format!("precinct-tally/roster/v1\n{roster}")).unwrap(),
            reports: Vec::new(),
            correction_batches: Vec::new(),
            unsupported_events: Vec::new(),
            published_units: std::collections::BTreeMap::new(),
        };
        let mut previewed = PreviewedNight::of(Fixture::new(night, 3, seed));
        let raised = ledger::raise_rule_level(&previewed.state, RuleLevel::NEWEST);
        previewed.state.absorb(raised.unwrap());
        Self {
            previewed,
            random: Random::fork(seed, rules),
            is_tied: seed.is_multiple_of(4),
            sheet_count: 0,
            history: format!("{rules}seed {seed}"),
        }
    }

    /// All units report, and the last is withheld. After the drawn acts everything is published and certified.
    fn draw_acts(&mut self) -> Vec<(Act, Unit)> {
        let roster = &self.previewed.fixture.night.roster;
        let units: Vec<Unit> = roster.units().cloned().collect();
        let last = units.last().unwrap();
        let mut acts = vec![(Act::PublishAll, last.clone())];
        acts.extend(units.iter().map(|it| (Act::Report, it.clone())));
        acts.push((Act::Hold, last.clone()));
        for _ in 0..DRAWN_ACT_COUNT {
            let act = *self.random.pick(&DRAWN_ACTS).unwrap();
            acts.push((act, self.random.pick(&units).unwrap().clone()));
        }
        acts.extend(units.iter().map(|it| (Act::Publish, it.clone())));
        acts.extend(LAST_ACTS.map(|act| (act, last.clone())));
        acts
    }

    fn view(&self) -> View<'_, ledger::Memory> {
        View::new(&self.previewed.state)
    }

    fn result(&self, visibility: Visibility) -> ElectionResult {
        let result = ElectionResult::read(&self.view(), visibility);
        result.unwrap().unwrap()
    }

    /// Records an act, and checks its preview. Returns whether it has moved a delegate; `None` if the act does not suit
    /// the unit, or is refused.
    fn play(&mut self, act: Act, unit: &Unit) -> Option<bool> {
        let unit = self.view().unit(&unit.id).unwrap().unwrap();
        let (leaf, signers) = match act {
            Act::Report | Act::SecondEntry | Act::Recanvass => self.act_with_figures(act, &unit),
            Act::Accept
            | Act::Void
            | Act::Withdraw
            | Act::Hold
            | Act::Publish
            | Act::PublishAll
            | Act::Close
            | Act::Certify
            | Act::BreakTie => self.act_without_figures(act, &unit)?,
        };
        let newest_leaf = self.view().leaf_to_name(&leaf, &[]).unwrap();
        let leaf = leaf.naming_seen_leaf(&newest_leaf.hash);
        let has_preview = !matches!(act, Act::Report | Act::SecondEntry);
        let preview = has_preview.then(|| self.previewed.effect(&leaf));
        let before = self.result(Visibility::Everything);

        self.record(&leaf, &signers)?;
        self.history = format!("{}, {act:?} {}", self.history, unit.unit.id);

        let has_moved = preview
            .as_ref()
            .is_some_and(|it| self.check_moves(it, &before));
        if let Some(preview) = preview {
            let is_public = matches!(act, Act::Hold | Act::Publish | Act::PublishAll);
            let result = self.result(if is_public {
                Visibility::Released
            } else {
                Visibility::Everything
            });
            let is_about_sheet = matches!(act, Act::Accept | Act::Recanvass | Act::Void);
            let contests = result.contests();
            let contests =
                contests.filter(|it| !is_about_sheet || it.roster.unit(&unit.unit.id).is_some());
            let contests = contests
                .filter(|it| !matches!(&leaf, Leaf::Ruling(ruling) if ruling.contest != it.id()));
            let is_unchanged = |it: &ContestResult| {
                let mut earlier = before.contests();
                earlier.any(|old| summary::outcome(old) == summary::outcome(it))
            };
            let contests = contests.filter(|it| act != Act::Withdraw || !is_unchanged(it));
            let summaries: Vec<_> = contests.map(|it| summary::of_contest(it)).collect();
            assert_eq!(preview.summaries, summaries, "{}", self.history);
        }
        Some(has_moved)
    }

    /// `None` if the act is refused.
    fn record(&mut self, leaf: &Leaf, signers: &[Person]) -> Option<()> {
        let note = self.previewed.fixture.sign(leaf, signers);
        let now = UnixMillis::new(1_000 * leaf.header().unwrap().time.get());
        let size = self.view().tree_size().unwrap();
        let command = Command::note(now, note.bytes());
        let (_, changes) = ledger::apply(&self.previewed.state, &command).unwrap();
        self.previewed.state.absorb(changes);
        (self.view().tree_size().unwrap() != size).then_some(())
    }

    /// The preview has each candidate whose delegates have changed since `before`. Returns whether there is one.
    fn check_moves(&self, preview: &ActEffect, before: &ElectionResult) -> bool {
        let after = self.result(Visibility::Everything);
        let mut moves = Vec::new();
        for (old, new) in before.contests().zip(after.contests()) {
            let sides = [old, new].map(|it| it.ranking().and_then(Ranking::counted_delegates));
            for group in new.contest_rules.groups() {
                let sides = sides.each_ref().map(Option::as_ref);
                moves.push(sides.map(|side| side.map_or(0, |it| it.seats_of(&group.id).get())));
            }
        }
        let totals = preview.totals.iter();
        let named = totals.map(|it| [it.national_before, it.national_after]);
        let named: Vec<_> = named.filter(|[old, new]| old != new).collect();
        moves.retain(|[old, new]| old != new);
        assert_eq!(named, moves, "{}", self.history);
        let contests = before.contests().chain(after.contests());
        let mut delegates = contests.filter_map(|it| it.ranking()?.delegates());
        if !named.is_empty() && delegates.any(|it| it.seats_in_doubt().get() > 0) {
            let mut totals = preview.totals.iter();
            assert!(
                totals.any(|it| it.counts_doubtful_sheets),
                "{}",
                self.history
            );
        }
        !moves.is_empty()
    }

    /// Returns the names of the states that it has checked.
    fn check_comparison(&self) -> Vec<&'static str> {
        let result = self.result(Visibility::Released);
        let rows = result.read_rows(&self.view()).unwrap();
        let mut message = snapshot::encode(&result, Detail::Statewide);
        snapshot::add_units(&mut message, &result, &rows);
        let Night { rules, roster, .. } = &self.previewed.fixture.night;
        let published = PublishedSheets::of(rules, roster, Vec::new(), &message).unwrap();
        let outcome = |it: &Ranking| {
            let delegates = [it.delegates().cloned(), it.counted_delegates()];
            (it.headline_text(), it.winners(), delegates)
        };
        let mut states = Vec::new();
        for (contest, terms) in result.contests().zip(&message.terms) {
            let rebuilt = published.for_contest(&contest.contest_rules).ranking(&[]);
            let rebuilt = rebuilt.unwrap().unwrap();
            let expected = outcome(contest.ranking().unwrap());
            assert_eq!(outcome(&rebuilt), expected, "{}", self.history);
            assert_eq!(terms.ranking.as_ref().unwrap().headline, expected.0);
            states.extend(states_of(contest));
        }
        let is_site_withheld = published.withheld.iter().any(|it| it.as_str() == "D");
        let shares_pool = is_site_withheld && !message.pool_attendees.is_empty();
        states.extend(shares_pool.then_some("withheld site"));
        states
    }

    fn act_with_figures(&mut self, act: Act, view: &UnitView) -> (Leaf, Vec<Person>) {
        let Gate { header, reason, .. } = self.previewed.gate(Scope::All);
        let unit = view.unit.id.clone();
        let figures = Figures {
            worksheet: self.draw_sheet(&view.unit),
            evidence: Vec::new(),
        };
        if act == Act::Recanvass {
            let count = NewCount {
                header,
                unit,
                figures,
                adopt: YesNo::Yes,
                reason,
            };
            (Leaf::Recanvass(Box::new(count)), two(Role::Reviewer))
        } else if act == Act::SecondEntry {
            let secretary = Person::Unit(unit.clone(), Slot::S);
            let entry = Attest {
                header,
                unit,
                channel: Channel::Room,
                figures: figures.to_attested(),
            };
            (Leaf::Attest(Box::new(entry)), vec![secretary])
        } else {
            let chair = Person::Unit(unit.clone(), Slot::A);
            let report = Submission {
                header,
                unit,
                seq: view.head.map_or(1, |it| it.seq + 1),
                supersedes: view.head.map(|it| it.hash),
                channel: None,
                voucher: None,
                figures,
            };
            (Leaf::from(report), vec![chair])
        }
    }

    fn act_without_figures(&mut self, act: Act, view: &UnitView) -> Option<(Leaf, Vec<Person>)> {
        let id = &view.unit.id;
        let head = view
            .head
            .map(|it| tlog::b64::encode_hash(it.hash.as_hash()));
        let head_lines = head.map(|hash| format!("unit {id}\nof {hash}\n"));
        let mut reason = "a test".to_owned();
        let (kind, lines, role) = match act {
            Act::Accept if !view.review_codes.is_empty() => {
                let codes = view.review_codes.iter();
                let mut findings: Vec<_> = codes.map(|it| format!("finding {it}\n")).collect();
                findings.sort();
                let lines = head_lines? + "decision accept\n" + &findings.concat();
                ("review", lines, Role::Reviewer)
            }
            Act::Void => ("void", head_lines?, Role::Registrar),
            Act::Withdraw => {
                let groups = self.previewed.fixture.night.rules.groups();
                let lines = format!("withdraw {}\n", self.random.pick(groups)?.id);
                ("roster", lines, Role::Registrar)
            }
            Act::Hold => ("hold", format!("scope unit {id}\n"), Role::Publisher),
            Act::Publish if view.release == Release::Withheld => {
                ("publish", format!("scope unit {id}\n"), Role::Publisher)
            }
            Act::PublishAll => ("publish", "scope all\n".to_owned(), Role::Publisher),
            Act::Close => ("close", String::new(), Role::Publisher),
            Act::Certify => {
                reason = self.view().newest_totals().unwrap()?.reason().to_string();
                ("close", String::new(), Role::Publisher)
            }
            Act::BreakTie => {
                let result = self.result(Visibility::Everything);
                let lines = result.contests().find_map(|it| ruling_lines(it))?;
                ("ruling", lines, Role::Authority)
            }
            Act::Accept | Act::Publish | Act::Report | Act::SecondEntry | Act::Recanvass => {
                return None;
            }
        };
        let header = self.previewed.gate(Scope::All).header;
        let text = format!("precinct-tally/{kind}/v1\n{header}{lines}reason {reason}\n");
        Some((Leaf::parse_text(&text).unwrap(), two(role)))
    }

    /// Of four sheets, one has too many ballots or attendees, and one has a typing error in another cell.
    fn draw_sheet(&mut self, unit: &Unit) -> Worksheet {
        let rules = self.previewed.fixture.night.rules.of_unit(unit);
        let cells: Vec<Cell> = rules.cells().collect();
        let highest = if self.is_tied { 1 } else { 6 };
        let numbers = cells.iter().cloned();
        let numbers = numbers.map(|cell| (cell, self.random.between(1, highest)));
        let mut sheet = Worksheet::new(numbers, Vec::new());
        let room = Cell::total(rules.form().room_columns()[0].id);
        if rules.award().is_some() {
            let people = sheet.column(ColumnId::FINAL).to_vec();
            let attendees = people.iter().map(|(_, count)| count).sum();
            let first = people.into_iter().map(|(mut cell, count)| {
                cell.column = ColumnId::FIRST;
                (cell, count)
            });
            sheet = sheet.with(first.chain([(room.clone(), attendees)]));
            let award = caucus::recompute_award(rules, unit, &sheet).by_group;
            let ids = rules.groups().iter().map(|it| &it.id);
            let delegates = ids.map(|id| (Cell::of(ColumnId::DELEGATES, id), award.get(id).get()));
            sheet = sheet.with(delegates);
        } else {
            let ballots = sheet.total(rules.form().result_sum());
            sheet = sheet.with([(room.clone(), ballots)]);
        }
        self.sheet_count += 1;
        let mistyped_cell = match self.sheet_count % 4 {
            1 if !self.is_tied => Some(room),
            2 if !self.is_tied => self.random.pick(&cells).cloned(),
            _ => None,
        };
        sheet.with(mistyped_cell.map(|cell| (cell, self.random.between(41, 60))))
    }
}

/// The lines of a ruling that breaks the contest's first tie for the first candidates.
fn ruling_lines(contest: &ContestResult) -> Option<String> {
    let mut questions = contest.ranking()?.party_questions().into_iter();
    let tie = questions.find(|it| it.among.len() > 1)?;
    let winners = tie.among.iter().take(usize::try_from(tie.count).unwrap());
    let mut lines = Vec::from_iter(contest.id().map(|id| format!("contest {id}\n")));
    lines.push(format!("part {}\n", tie.part));
    lines.extend(tie.among.iter().map(|id| format!("among {id}\n")));
    lines.extend(winners.map(|id| format!("give {id} 1\n")));
    Some(lines.concat())
}

fn states_of(contest: &ContestResult) -> Vec<&'static str> {
    let mut states = Vec::new();
    for precinct in contest.precincts() {
        let is_in_doubt = contest.doubtful_units().any(|it| it.id == precinct.unit.id);
        states.extend(match (precinct.is_impossible, is_in_doubt) {
            (true, true) => Some("in doubt"),
            (true, false) => Some("accepted"),
            (false, true) => Some("too many ballots"),
            (false, false) => None,
        });
    }
    states.extend(contest.decisions.rulings.first().map(|_| "ruled"));
    states
}

fn two(role: Role) -> Vec<Person> {
    vec![Person::Staff(role, 1), Person::Staff(role, 2)]
}

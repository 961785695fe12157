//! A preview equals the state after the same act was signed and applied.

mod random_nights;

use caucus::{Cell, ColumnId, CountyId, GroupId, UnitKind, Worksheet};
use ledger::{Command, Memory, Outcome, UnixMillis};
use receipt::leaf::{Close, Earlier, Figures, Gate, NewCount, Review, Revoke, StatedReason, Void};
use testkit::{Fixture, Person};

use super::*;

struct PreviewedNight {
    fixture: Fixture,
    state: Memory,
    act_count: u32,
}

impl PreviewedNight {
    /// All twenty units have reported.
    fn all_reported() -> Self {
        Self::of(Fixture::small())
    }

    fn of(fixture: Fixture) -> Self {
        let mut state = Memory::new();
        let now = UnixMillis::new(1);
        let manifest = Command::manifest(now, fixture.manifest_note.bytes(), fixture.files.clone());
        let reports = fixture.night.reports.iter();
        let reports = reports.map(|it| Command::note(now, fixture.first_report_note(it).bytes()));
        for command in once(manifest).chain(reports) {
            state.absorb(ledger::apply(&state, &command).unwrap().1);
        }
        let act_count = 0;
        Self {
            fixture,
            state,
            act_count,
        }
    }

    fn gate(&mut self, scope: Scope) -> Gate {
        self.act_count += 1;
        Gate {
            header: self.fixture.header(&self.act_count.to_string()),
            scope,
            reason: StatedReason::parse("a test").unwrap(),
        }
    }

    fn close_leaf(&mut self, reason: Option<StatedReason>) -> Leaf {
        let gate = self.gate(Scope::All);
        let header = gate.header;
        let reason = reason.unwrap_or(gate.reason);
        Leaf::Close(Close { header, reason })
    }

    fn void_leaf(&mut self, unit: &UnitId) -> Leaf {
        let Gate { header, reason, .. } = self.gate(Scope::All);
        let head_hash = View::new(&self.state).head(unit).unwrap().unwrap().hash;
        let unit = unit.clone();
        Leaf::Void(Void {
            header,
            unit,
            of: head_hash,
            reason,
        })
    }

    fn node_facts(&self) -> NodeFacts<'static> {
        NodeFacts {
            now: self.fixture.header("now").time,
            early_reports: Vec::new(),
            recorded_at: &|_| None,
        }
    }

    fn effect(&self, leaf: &Leaf) -> ActEffect {
        self.effect_with(leaf, false, false)
    }

    fn effect_with(&self, leaf: &Leaf, with_exceptions: bool, is_unsigned: bool) -> ActEffect {
        let query = EffectQuery {
            leaf: Some(leaf.clone()),
            with_exceptions,
            is_unsigned,
            ..EffectQuery::default()
        };
        compute(&self.state, &query, &self.node_facts()).unwrap()
    }

    /// An act as a client signs it: it names the leaf that the node asks for.
    fn with_last_seen(&self, leaf: Leaf) -> Leaf {
        let known_leaf = tlog::Hash::from_hex(&self.effect_with(&leaf, true, true).acts[0].leaf);
        leaf.naming_seen_leaf(&tlog::LeafHash::from_hash(known_leaf.unwrap()))
    }

    /// Signs and applies an act, and returns its preview.
    fn sign_and_apply(&mut self, leaf: &Leaf, role: Role) -> ActEffect {
        let preview = self.effect(leaf);
        let note = self
            .fixture
            .sign(leaf, &[Person::Staff(role, 1), Person::Staff(role, 2)]);
        let command = Command::note(UnixMillis::new(2), note.bytes());
        let (outcome, changes) = ledger::apply(&self.state, &command).unwrap();
        assert!(matches!(outcome, Outcome::Recorded { .. }), "{outcome:?}");
        self.state.absorb(changes);
        let afterwards = self.effect(leaf);
        assert!(afterwards.recorded && !preview.recorded);
        assert_eq!(afterwards.before, preview.after);
        preview
    }

    fn publish(&mut self, scope: Scope) -> ActEffect {
        let leaf = Leaf::Publish(self.gate(scope));
        self.sign_and_apply(&leaf, Role::Publisher)
    }

    fn hold(&mut self, scope: Scope) -> ActEffect {
        let leaf = Leaf::Hold(self.gate(scope));
        self.sign_and_apply(&leaf, Role::Publisher)
    }

    fn precinct(&self) -> (UnitId, CountyId) {
        let found = self
            .fixture
            .night
            .roster
            .units()
            .find_map(|unit| match &unit.kind {
                UnitKind::Precinct { county, .. } => Some((unit.id.clone(), county.clone())),
                UnitKind::Satellite { .. } => None,
            });
        found.unwrap()
    }
}

fn published_after(effect: &ActEffect) -> u64 {
    effect.after.as_ref().unwrap().published
}

fn codes(effect: &ActEffect) -> Vec<&str> {
    effect.warnings.iter().map(|it| it.code.as_str()).collect()
}

fn scopes(effect: &ActEffect) -> Vec<(&str, u64)> {
    let exceptions = effect.exceptions.iter();
    exceptions
        .map(|it| (it.scope.as_str(), it.reported))
        .collect()
}

#[test]
fn hold_of_all_names_what_stays_public() {
    let mut night = PreviewedNight::all_reported();
    let (unit, county) = night.precinct();
    let county_count = published_after(&night.publish(Scope::County(county.clone())));
    night.publish(Scope::Unit(unit.clone()));
    let effect = night.hold(Scope::All);
    let county_scope = format!("county {county}");
    let unit_scope = format!("unit {unit}");
    assert_eq!(
        scopes(&effect),
        [(&*county_scope, county_count - 1), (&*unit_scope, 1)]
    );
    assert_eq!(published_after(&effect), county_count);

    assert_eq!(
        scopes(&night.hold(Scope::County(county))),
        [(&*unit_scope, 1)]
    );
    let last = night.hold(Scope::Unit(unit));
    assert_eq!((scopes(&last), published_after(&last)), (vec![], 0));
    assert_eq!(scopes(&night.publish(Scope::All)).len(), 2);
}

#[test]
fn effect_names_the_later_act_that_an_old_one_would_undo() {
    let mut night = PreviewedNight::all_reported();
    let (_, county) = night.precinct();
    let in_county = night.gate(Scope::County(county));
    let gate_for_all = night.gate(Scope::All);
    let signed_at = gate_for_all.header.time.get();
    let is_undo = |night: &PreviewedNight, leaf: Leaf, record_time: u64| {
        let recorded_at = |_| Some(UnixSeconds::new(record_time));
        let undone = leaf_to_undo(&View::new(&night.state), &leaf, &recorded_at);
        undone.unwrap().is_some()
    };
    night.hold(Scope::All);
    assert!(is_undo(&night, Leaf::Publish(in_county.clone()), signed_at));
    assert!(!is_undo(
        &night,
        Leaf::Publish(in_county.clone()),
        signed_at - 1
    ));
    night.publish(Scope::All);
    assert!(is_undo(&night, Leaf::Hold(gate_for_all), signed_at + 1));
    assert!(!is_undo(&night, Leaf::Hold(in_county), signed_at + 1));

    let Gate { header, reason, .. } = night.gate(Scope::All);
    let signed_at = header.time.get();
    let (unit, _) = night.precinct();
    let recanvass = Leaf::Recanvass(Box::new(NewCount {
        header,
        unit,
        figures: Figures {
            worksheet: Worksheet::new([], Vec::new()),
            evidence: Vec::new(),
        },
        adopt: YesNo::Yes,
        reason,
    }));
    assert!(is_undo(&night, recanvass.clone(), signed_at + 1));
    assert!(!is_undo(&night, recanvass, signed_at));
}

#[test]
fn effect_names_the_later_rival_that_an_acceptance_would_settle() {
    let mut night = PreviewedNight::all_reported();
    let mut report = night.fixture.night.reports[0].clone();
    let head = View::new(&night.state).head(&report.unit).unwrap().unwrap();
    let Gate { header, reason, .. } = night.gate(Scope::All);
    let signed_at = header.time;
    let later = UnixSeconds::new(header.time.get() + 1);
    let acceptance = Leaf::Review(Review {
        header,
        unit: report.unit.clone(),
        of: head.hash,
        decision: Decision::Accept,
        findings: Vec::new(),
        reason,
    });
    let recorded_at = |index| {
        Some(if index == head.index {
            signed_at
        } else {
            later
        })
    };
    let find_undone_leaf =
        |night: &PreviewedNight| leaf_to_undo(&View::new(&night.state), &acceptance, &recorded_at);
    assert_eq!(find_undone_leaf(&night).unwrap(), None);

    report.worksheet = night.fixture.night.reports[1].worksheet.clone();
    let Ok(Leaf::Submission(mut rival)) = Leaf::parse(&night.fixture.first_report_note(&report))
    else {
        panic!("no report");
    };
    rival.header = night.fixture.header("rival");
    let chair = Person::Unit(report.unit, caucus::Slot::A);
    let note = night.fixture.sign(&Leaf::Submission(rival), &[chair]);
    let command = Command::note(UnixMillis::new(2), note.bytes());
    let (_, changes) = ledger::apply(&night.state, &command).unwrap();
    night.state.absorb(changes);
    assert_eq!(find_undone_leaf(&night).unwrap().unwrap().1, later);
}

#[test]
fn certification_closes_an_open_night_and_is_outdated_by_a_changed_figure() {
    let mut night = PreviewedNight::all_reported();
    night.publish(Scope::All);
    let totals = View::new(&night.state).newest_totals().unwrap().unwrap();
    let certify = night.close_leaf(Some(totals.reason()));
    let effect = night.effect(&certify);
    let before = effect.before.unwrap();
    let after = effect.after.unwrap();
    assert!(!effect.totals_outdated && !before.closed && after.closed);
    assert_eq!(after.certification, "certified");

    let (unit, _) = night.precinct();
    let void = night.void_leaf(&unit);
    let voided = night.sign_and_apply(&void, Role::Registrar);
    assert_eq!(voided.units[0].standing_after, "silent");
    assert!(night.effect(&certify).totals_outdated);
    assert_eq!(codes(&night.effect(&certify)), ["totals_outdated"]);

    let close = night.close_leaf(None);
    night.sign_and_apply(&close, Role::Publisher);
    let view = View::new(&night.state);
    let newest = view.newest_totals().unwrap().unwrap();
    assert!(
        view.are_totals_current(&newest).unwrap() && !view.are_totals_current(&totals).unwrap()
    );
}

#[test]
fn effect_has_the_refusal_of_an_act_that_comes_too_late() {
    let mut night = PreviewedNight::all_reported();
    let (unit, _) = night.precinct();
    let first = night.void_leaf(&unit);
    let second = night.void_leaf(&unit);
    night.sign_and_apply(&first, Role::Registrar);
    let effect = night.effect(&second);
    assert_eq!(codes(&effect), ["refused"]);
    assert_eq!(effect.before, effect.after);
}

#[test]
fn effect_of_a_void_has_the_totals_and_the_headline() {
    let mut night = PreviewedNight::all_reported();
    let (unit, _) = night.precinct();
    let void = night.void_leaf(&unit);
    let effect = night.sign_and_apply(&void, Role::Registrar);
    let after = ElectionResult::read(&View::new(&night.state), Visibility::Everything);
    let after = after.unwrap().unwrap();
    let ranking = after.only_contest().unwrap().ranking().unwrap();
    let headline = ranking.headline_text();
    assert!(!effect.totals.is_empty());
    assert_eq!(
        effect.summaries[0].ranking.as_ref().unwrap().headline,
        headline
    );
}

#[test]
fn headline_of_a_hold_of_all_does_not_deny_the_reports() {
    let mut night = PreviewedNight::all_reported();
    let effect = night.hold(Scope::All);
    let ranking = effect.summaries[0].ranking.as_ref().unwrap();
    assert_eq!(ranking.headline, "No votes are published.");
}

#[test]
fn effect_of_a_correction_has_the_totals_and_the_broken_rules() {
    let mut night = PreviewedNight::all_reported();
    let (unit, _) = night.precinct();
    let sheet = View::new(&night.state).unit(&unit).unwrap().unwrap();
    let sheet = sheet.worksheet.unwrap();
    let mistyped_cell = Cell::of(ColumnId::DELEGATES, &GroupId::parse("yang").unwrap());
    let cells = sheet
        .cells()
        .iter()
        .filter(|(cell, _)| *cell != mistyped_cell)
        .cloned();
    let corrected = Worksheet::new(cells.chain([(mistyped_cell.clone(), 430)]), Vec::new());
    let Gate { header, reason, .. } = night.gate(Scope::All);
    let effect = night.effect(&Leaf::Recanvass(Box::new(NewCount {
        header,
        unit,
        figures: Figures {
            worksheet: corrected,
            evidence: Vec::new(),
        },
        adopt: YesNo::Yes,
        reason,
    })));
    let yang = effect
        .totals
        .iter()
        .find(|it| it.name == "Andrew Yang")
        .unwrap();
    assert!(yang.before != yang.after && yang.national_after > yang.national_before);
    assert_eq!(effect.leads[0].after, ["Andrew Yang"]);
    let is_over_awarded = |rule: &String| rule.starts_with("E_over_awarded");
    assert!(
        effect.broken_rules.iter().any(is_over_awarded),
        "{effect:?}"
    );
    assert_eq!(
        codes(&effect),
        ["breaks_rule", "changes_leader", "under_review_for"]
    );
    assert!(effect.broken_rules[0].starts_with(&effect.warnings[2].names[0]));
    let findings = effect.warnings[0].findings.iter();
    let texts: Vec<_> = findings.map(|it| it.for_headquarters.clone()).collect();
    assert_eq!(texts, effect.broken_rules);
}

#[test]
fn effect_ranks_candidates_within_each_contest() {
    let mut night = PreviewedNight::of(Fixture::new(testkit::Night::straw_polls(), 3, 1));
    let unit = UnitId::parse("alder-001").unwrap();
    let leads = |effect: &ActEffect| -> Vec<String> {
        let leads = effect.leads.iter();
        leads
            .map(|it| format!("{}>{}", it.before.concat(), it.after.concat()))
            .collect()
    };
    let effect = night.publish(Scope::Unit(unit.clone()));
    let levy = ">Shall the library levy be renewed?: Yes";
    assert_eq!(
        leads(&effect),
        [">Governor: Ash", ">House district 13: Pine", levy]
    );
    let first = &effect.totals[0];
    assert_eq!(
        [&first.name, &first.before, &first.after],
        ["Governor: Ash", "0", "291"]
    );
    let close = night.close_leaf(None);
    let effect = night.effect(&close);
    assert_eq!((effect.totals.len(), effect.leads.len()), (8, 4));

    let sheet = View::new(&night.state)
        .unit(&unit)
        .unwrap()
        .unwrap()
        .worksheet
        .unwrap();
    let yew = Cell::of(
        ColumnId::parse("votes").unwrap(),
        &GroupId::parse("house13.yew").unwrap(),
    );
    let Gate { header, reason, .. } = night.gate(Scope::All);
    let effect = night.effect(&Leaf::Recanvass(Box::new(NewCount {
        header,
        unit,
        figures: Figures {
            worksheet: sheet.with([(yew, 600)]),
            evidence: Vec::new(),
        },
        adopt: YesNo::Yes,
        reason,
    })));
    assert_eq!(effect.totals.len(), 1);
    assert_eq!(
        leads(&effect),
        ["House district 13: Pine>House district 13: Yew"; 2]
    );
}

#[test]
fn hold_with_named_lists_the_widest_act_first_and_covers_all() {
    let mut night = PreviewedNight::all_reported();
    let (unit, county) = night.precinct();
    night.publish(Scope::Unit(unit.clone()));
    let early_hold = Leaf::Hold(night.gate(Scope::All));
    let early_hold = night.with_last_seen(early_hold);
    night.publish(Scope::County(county.clone()));

    let hold = Leaf::Hold(night.gate(Scope::All));
    let effect = night.effect_with(&hold, true, true);
    let acts: Vec<&str> = effect.acts.iter().map(|it| it.scope.as_str()).collect();
    assert_eq!(
        acts,
        ["all", &format!("county {county}"), &format!("unit {unit}")]
    );
    assert_eq!((published_after(&effect), effect.signers), (0, 2));
    assert_eq!(codes(&effect), ["hold_not_secret"]);

    // The first signer of this one has not seen the county's release.
    let effect = night.effect_with(&early_hold, true, false);
    assert_eq!(effect.acts.len(), 2);
    assert_eq!(codes(&effect), ["stays_public", "hold_not_secret"]);
}

#[test]
fn publish_that_names_a_leaf_is_overtaken_by_a_hold_without_safeguards_too() {
    let mut night = PreviewedNight::all_reported();
    let without_last_seen = Leaf::Publish(night.gate(Scope::All));
    let with_last_seen = night.with_last_seen(without_last_seen.clone());
    assert_eq!(codes(&night.effect(&with_last_seen)), [""; 0]);
    night.hold(Scope::All);
    let effect = night.effect(&with_last_seen);
    assert!(codes(&effect) == ["overtaken"] && effect.warnings[0].forbids_signing());
    assert_eq!(codes(&night.effect(&without_last_seen)), ["may_undo"]);
    assert_eq!(
        codes(&night.effect_with(&without_last_seen, false, true)),
        [""; 0]
    );
}

#[test]
fn publish_without_a_named_leaf_is_warned_of_a_clock_that_is_ahead() {
    let mut night = PreviewedNight::all_reported();
    let mut gate = night.gate(Scope::All);
    gate.header.time = UnixSeconds::new(gate.header.time.get() + 3600);
    let publish = Leaf::Publish(gate);
    assert_eq!(codes(&night.effect(&publish)), ["signed_ahead"]);
    assert_eq!(
        codes(&night.effect(&night.with_last_seen(publish))),
        [""; 0]
    );
}

#[test]
fn certification_lists_open_work_and_later_acts_say_what_they_do_to_it() {
    let mut night = PreviewedNight::all_reported();
    let (unit, _) = night.precinct();
    let void = night.void_leaf(&unit);
    night.sign_and_apply(&void, Role::Registrar);
    night.hold(Scope::All);
    let totals = View::new(&night.state).newest_totals().unwrap().unwrap();
    let certify = night.close_leaf(Some(totals.reason()));
    let effect = night.sign_and_apply(&certify, Role::Publisher);
    let counts = effect
        .warnings
        .iter()
        .map(|it| (it.code.as_str(), it.count));
    let counts: Vec<_> = counts.collect();
    for expected in [("closes_night", 0), ("withheld", 19), ("unreported", 1)] {
        assert!(counts.contains(&expected), "{counts:?}");
    }

    night.publish(Scope::All);
    let hold = Leaf::Hold(night.gate(Scope::All));
    assert_eq!(
        codes(&night.effect_with(&hold, true, true)),
        ["hides_certified", "hold_not_secret"]
    );
    let mut others = night.fixture.night.reports.iter().map(|it| it.unit.clone());
    let other = others.rfind(|it| *it != unit).unwrap();
    let void = night.void_leaf(&other);
    assert!(codes(&night.effect(&void)).contains(&"changes_certified"));
}

#[test]
fn close_names_the_reports_that_came_after_the_first_close() {
    let mut fixture = Fixture::small();
    let report = fixture.night.reports.remove(0);
    let mut night = PreviewedNight::of(fixture);
    let close = night.close_leaf(None);
    let first = night.sign_and_apply(&close, Role::Publisher);
    assert!(!codes(&first).contains(&"late_reports"));

    let note = night.fixture.first_report_note(&report);
    let command = Command::note(UnixMillis::new(3), note.bytes());
    let (_, changes) = ledger::apply(&night.state, &command).unwrap();
    night.state.absorb(changes);
    let second_close = night.close_leaf(None);
    let mut warnings = night.effect(&second_close).warnings.into_iter();
    let late_warning = warnings.find(|it| it.code == "late_reports").unwrap();
    let unit = night.fixture.night.roster.unit(&report.unit).unwrap();
    assert_eq!(late_warning.names, [unit.name.as_str()]);
}

impl PreviewedNight {
    /// Records a rival of the first report, with the figures of this report. Returns the review that takes it.
    fn record_rival_to_take(&mut self, source: usize) -> Leaf {
        let mut report = self.fixture.night.reports[0].clone();
        report.worksheet = self.fixture.night.reports[source].worksheet.clone();
        let Ok(Leaf::Submission(mut rival)) = Leaf::parse(&self.fixture.first_report_note(&report))
        else {
            panic!("no report");
        };
        rival.header = self.fixture.header("rival");
        let chair = Person::Unit(report.unit.clone(), caucus::Slot::A);
        let note = self.fixture.sign(&Leaf::Submission(rival), &[chair]);
        let command = Command::note(UnixMillis::new(2), note.bytes());
        let (_, changes) = ledger::apply(&self.state, &command).unwrap();
        self.state.absorb(changes);
        let unit = View::new(&self.state).unit(&report.unit).unwrap().unwrap();
        let Gate { header, reason, .. } = self.gate(Scope::All);
        Leaf::Review(Review {
            header,
            unit: report.unit,
            of: unit.head.unwrap().hash,
            decision: Decision::Take(unit.other_records[0].leaf.hash),
            findings: Vec::new(),
            reason,
        })
    }
}

#[test]
fn taking_a_record_warns_only_if_it_has_the_same_figures() {
    for (source, expects_warning) in [(0, true), (1, false)] {
        let mut night = PreviewedNight::all_reported();
        let take = night.record_rival_to_take(source);
        let effect = night.effect(&take);
        assert_eq!(
            codes(&effect).contains(&"takes_same_figures"),
            expects_warning,
            "{effect:?}"
        );
    }
}

#[test]
fn close_names_an_earlier_report_that_reviewers_took_after_the_first_close() {
    let mut night = PreviewedNight::all_reported();
    let take = night.record_rival_to_take(1);
    let close = night.close_leaf(None);
    night.sign_and_apply(&close, Role::Publisher);
    let unit = View::new(&night.state)
        .unit(take.unit().unwrap())
        .unwrap()
        .unwrap();
    night.sign_and_apply(&take, Role::Reviewer);
    let second_close = night.close_leaf(None);
    let mut warnings = night.effect(&second_close).warnings.into_iter();
    let late_warning = warnings.find(|it| it.code == "late_reports").unwrap();
    assert_eq!(late_warning.names, [unit.unit.name]);
}

#[test]
fn desks_have_a_text_for_every_code() {
    let texts = include_str!("../../../../client/web/src/desk/act-warnings/en.ts");
    let lacks_text =
        |code: &&proto::warning::Code| !texts.contains(&format!("\n    {}: ", code.as_str()));
    let missing: Vec<_> = proto::warning::Code::ALL
        .iter()
        .filter(lacks_text)
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// A state with the caches of a node, which counts the rows of precincts that are read.
struct CachingTables<'a> {
    state: &'a Memory,
    cache: std::cell::RefCell<std::collections::BTreeMap<tlog::Hash, CachedValue>>,
    unit_rows: std::cell::Cell<usize>,
}

impl CachingTables<'_> {
    fn count(&self, table: ledger::Table) {
        if [ledger::Table::Unit, ledger::Table::UnitStatus].contains(&table) {
            self.unit_rows.update(|rows| rows + 1);
        }
    }
}

impl Tables for CachingTables<'_> {
    fn read(&self, table: ledger::Table, key: &[u8]) -> Result<Option<ledger::Value>, Fault> {
        self.count(table);
        self.state.read(table, key)
    }

    fn scan(
        &self,
        table: ledger::Table,
        prefix: &[u8],
        visit: ledger::Visit<'_>,
    ) -> Result<(), Fault> {
        self.count(table);
        self.state.scan(table, prefix, visit)
    }

    fn recall(&self, hash: &tlog::Hash) -> Option<CachedValue> {
        self.cache.borrow().get(hash).cloned()
    }

    fn remember(&self, hash: &tlog::Hash, parsed: &CachedValue) {
        self.cache.borrow_mut().insert(*hash, Arc::clone(parsed));
    }
}

#[test]
fn compute_reads_no_precinct_for_a_second_enrolment() {
    let mut night = PreviewedNight::all_reported();
    let [first, second] = [8, 9].map(|number| {
        let key = night.fixture.key(&Person::Staff(Role::Operator, number));
        let Gate { header, reason, .. } = night.gate(Scope::All);
        Leaf::Enrol(Enrol {
            header,
            purpose: receipt::leaf::KeyPurpose::Role(Role::Operator),
            key: key.verifier().clone(),
            replaces: None,
            reason,
        })
    });
    let tables = CachingTables {
        state: &night.state,
        cache: std::cell::RefCell::default(),
        unit_rows: std::cell::Cell::new(0),
    };
    let node = night.node_facts();
    let [(_, first_rows), (effect, second_rows)] = [&first, &second].map(|leaf| {
        let query = EffectQuery {
            leaf: Some(leaf.clone()),
            ..EffectQuery::default()
        };
        (
            compute(&tables, &query, &node).unwrap(),
            tables.unit_rows.take(),
        )
    });
    assert!(first_rows >= 20);
    assert_eq!(second_rows, 0);
    assert_ne!(effect.before, effect.after);
    assert_eq!(night.sign_and_apply(&second, Role::Registrar), effect);
}

#[test]
fn effect_warns_of_signer_whose_key_is_revoked() {
    let mut night = PreviewedNight::all_reported();
    let publisher = Person::Staff(Role::Publisher, 1);
    let key = KeyReference::from(night.fixture.key(&publisher).verifier());
    let request = GetEffectRequest {
        text: night.close_leaf(None).text(),
        signers: vec![format!("{} {}", key.name, key.id)],
        ..GetEffectRequest::default()
    };
    let query = EffectQuery::parse(&request).unwrap();
    let node = night.node_facts();
    let is_refused = |state: &Memory| {
        let effect = compute(state, &query, &node).unwrap();
        codes(&effect).contains(&"refused")
    };
    assert!(!is_refused(&night.state));
    let Gate { header, reason, .. } = night.gate(Scope::All);
    let revoke = Leaf::Revoke(Revoke {
        header,
        key,
        earlier: Earlier::Stand,
        reason,
    });
    night.sign_and_apply(&revoke, Role::Registrar);
    assert!(is_refused(&night.state));
}

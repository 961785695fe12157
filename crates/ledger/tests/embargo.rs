//! The embargo: when it ends, and what each key reads until then.

use caucus::{Basis, LocalTime, Refusal, Standing, UnitId};
use ledger::{Memory, Outcome, ReadAccess, Release, View, as_if_gates_set};
use receipt::leaf::{Attest, Channel, KeyReference, Leaf, Role, Scope};
use receipt::{PersonKey, ReadRequest};
use tlog::{LeafIndex, SignedNote, UnixSeconds, sha256};

use crate::common::CheckedNight;
use crate::common::election::{Election, note_command};

const PUBLISHERS: [&str; 2] = ["publisher1", "publisher2"];
const REGISTRARS: [&str; 2] = ["registrar1", "registrar2"];

struct EmbargoStage {
    election: Election,
    night: CheckedNight,
}

impl EmbargoStage {
    fn of(election: Election) -> Self {
        let night = CheckedNight::of(&election);
        Self { election, night }
    }

    fn embargoed() -> Self {
        Self::embargoed_from(Election::new("embargoed"))
    }

    fn with_newest_rules() -> Self {
        let mut election = Election::new("new");
        election.rules = election.rules.with_newest_safeguards();
        Self::embargoed_from(election)
    }

    fn embargoed_from(mut election: Election) -> Self {
        let time = LocalTime::parse("2028-01-31T21:00-06:00").unwrap();
        election.rules = election.rules.with_first_results(time).with_embargo();
        let file = election.rules.to_string().into_bytes();
        election.manifest.rules_hash = sha256(&file);
        election.files.insert(election.manifest.rules_hash, file);
        Self::of(election)
    }

    fn view(&self) -> View<'_, Memory> {
        View::new(&self.night.state)
    }

    /// The name of the effect, or the code of the refusal.
    fn act(&mut self, kind: &str, lines: &str, signers: &[&str]) -> &'static str {
        let header = self
            .election
            .header(&format!("{kind} {}", self.view().tree_size().unwrap()));
        let text = format!("precinct-tally/{kind}/v1\n{header}{lines}\nreason test\n");
        let mut leaf = Leaf::parse_text(&text).unwrap();
        if self.election.rules.rule_level() > 0 {
            let newest_leaf = self.view().leaf_to_name(&leaf, &[]).unwrap();
            leaf = leaf.naming_seen_leaf(&newest_leaf.hash);
        }
        let note = self.election.sign(&leaf, signers);
        match self.night.apply(&note_command(&note)) {
            Outcome::Refused { refusal, .. } => refusal.code(),
            recorded @ Outcome::Recorded { .. } => recorded.name(),
        }
    }

    /// The secretary of P-1 enters these counts.
    fn enter(&mut self, id: &str, counts: &[u64]) -> Outcome {
        let entry = self.election.submission(id, "P-1", counts);
        let second_entry = Leaf::Attest(Box::new(Attest {
            figures: entry.figures.to_attested(),
            header: entry.header,
            unit: entry.unit,
            channel: Channel::Room,
        }));
        let note = self.election.sign(&second_entry, &["P-1/s"]);
        self.night.apply(&note_command(&note))
    }

    fn enrol_reader(&mut self) -> &'static str {
        let key = self.election.key("reader1");
        self.act(
            "enrol",
            &format!("role reader\nvkey {}", key.verifier()),
            &REGISTRARS,
        )
    }

    fn access_with_edit(&self, key: &str, change: fn(&mut ReadRequest)) -> ReadAccess {
        let mut request = ReadRequest::new(self.election.header("read"));
        let now = request.header.time;
        change(&mut request);
        let text = request.to_string();
        let note = SignedNote::assemble(&text, vec![self.election.key(key).sign(&text)]);
        self.view()
            .read_access(&note.unwrap(), now)
            .unwrap()
            .unwrap()
    }

    fn access_of(&self, key: &str) -> ReadAccess {
        self.access_with_edit(key, |_| {})
    }
}

#[test]
fn older_embargo_ends_only_with_a_publish_of_all_and_never_returns() {
    let mut stage = EmbargoStage::embargoed();
    for (kind, scope, outcome, is_in_force) in [
        ("publish", "county C1", "embargoed", true),
        ("publish", "unit P-1", "embargoed", true),
        ("hold", "all", "applied", true),
        ("publish", "all", "applied", false),
        ("hold", "all", "applied", false),
        ("hold", "all", "applied", false),
        ("publish", "county C1", "applied", false),
    ] {
        assert_eq!(
            stage.act(kind, &format!("scope {scope}"), &PUBLISHERS),
            outcome
        );
        assert_eq!(
            stage.view().is_embargoed(),
            Ok(is_in_force),
            "{kind} {scope}"
        );
        let preview =
            as_if_gates_set(&stage.night.state, [&Scope::All], Release::Withheld).unwrap();
        assert_eq!(View::new(&preview).is_embargoed(), Ok(is_in_force));
    }
}

#[test]
fn embargo_of_level_5_is_in_force_while_everything_is_not_published() {
    let mut stage = EmbargoStage::with_newest_rules();
    let unit = UnitId::parse("P-1").unwrap();
    for (kind, scope, outcome, is_in_force, is_unit_public) in [
        ("publish", "unit S-1", "embargoed", true, false),
        ("publish", "county C1", "applied", true, true),
        ("hold", "unit P-1", "applied", true, false),
        ("publish", "unit P-1", "applied", true, true),
        ("publish", "all", "applied", false, true),
        ("publish", "unit S-1", "applied", false, true),
        ("hold", "all", "applied", true, false),
        ("hold", "unit P-1", "applied", true, false),
        ("publish", "all", "applied", false, false),
    ] {
        let answer = stage.act(kind, &format!("scope {scope}"), &PUBLISHERS);
        let view = stage.view();
        let may_read = view.may_read_unit(&ReadAccess::Nothing, &unit).unwrap();
        assert_eq!(
            (answer, view.is_embargoed().unwrap(), may_read),
            (outcome, is_in_force, is_unit_public),
            "{kind} {scope}"
        );
    }
}

#[test]
fn secretary_replaces_only_an_entry_from_after_the_first_opening() {
    for (is_open, standing) in [(false, Standing::UnderReview), (true, Standing::Confirmed)] {
        let mut stage = EmbargoStage::with_newest_rules();
        let report = stage.election.report("a", "P-1", &[16, 24]);
        stage.night.apply(&note_command(&report));
        if is_open {
            stage.act("publish", "scope all", &PUBLISHERS);
        }
        stage.enter("slip", &[61, 24]);
        stage.act("publish", "scope all", &PUBLISHERS);
        stage.enter("mended", &[16, 24]);
        let unit = stage.view().unit(&UnitId::parse("P-1").unwrap());
        assert_eq!(unit.unwrap().unwrap().standing, standing);
    }
}

#[test]
fn amendment_keeps_the_embargo() {
    let mut stage = EmbargoStage::embargoed();
    assert_eq!(
        stage.act("amend", "edit add ames Ann Ames", &["A1", "A2"]),
        "applied"
    );
    assert_eq!(stage.view().is_embargoed(), Ok(true));
}

#[test]
fn reach_of_follows_the_place_of_the_key() {
    let mut stage = EmbargoStage::embargoed();
    let own_unit_access = ReadAccess::Unit(UnitId::parse("P-1").unwrap());
    for (keys, access) in [
        (
            "admin1 operator1 publisher1 registrar1 reviewer1",
            &ReadAccess::Everything,
        ),
        ("P-1/a P-1/b", &own_unit_access),
        ("P-1/s observer1 A1 reader1", &ReadAccess::Nothing),
    ] {
        keys.split(' ')
            .for_each(|key| assert_eq!(stage.access_of(key), *access, "{key}"));
    }
    stage.enter("second", &[16, 24]);
    assert_eq!(stage.access_of("P-1/s"), own_unit_access);

    assert_eq!(stage.enrol_reader(), "applied");
    assert_eq!(stage.access_of("reader1"), ReadAccess::Everything);
    assert_eq!(
        stage.act("hold", "scope all", &["reader1", "publisher1"]),
        "wrong_role"
    );
    let key = KeyReference::from(stage.election.key("reader1").verifier());
    stage.act("revoke", &format!("key {key}\nearlier stand"), &REGISTRARS);
    assert_eq!(stage.access_of("reader1"), ReadAccess::Nothing);
}

#[test]
fn reach_of_refuses_other_times_and_elections() {
    let stage = EmbargoStage::embargoed();
    let changes: [fn(&mut ReadRequest); 5] = [
        |it| it.expires_at = it.header.time,
        |it| it.expires_at = UnixSeconds::new(it.expires_at.get() + 1),
        |it| it.header.time = UnixSeconds::new(it.header.time.get() + 61),
        |it| it.header.genesis = Some(sha256(b"a rehearsal")),
        |it| it.header.genesis = None,
    ];
    for change in changes {
        assert_eq!(
            stage.access_with_edit("admin1", change),
            ReadAccess::Nothing
        );
    }
}

#[test]
fn reader_without_an_embargo_is_refused_without_a_trace() {
    let mut stage = EmbargoStage::of(Election::new("open"));
    assert_eq!(stage.enrol_reader(), "malformed");
    assert_eq!(stage.view().refusal_counts(), Ok(Vec::new()));

    let role = Role::Reader;
    let key = stage.election.key("reader1").verifier().clone();
    stage.election.manifest.keys.push(PersonKey { role, key });
    stage.election.manifest.keys.sort_by_key(|it| it.role);
    let outcome = CheckedNight::empty().apply(&stage.election.first_command());
    assert!(
        matches!(outcome, Outcome::Refused { refusal, .. } if refusal.to_string().contains("has readers"))
    );
}

#[test]
fn totals_under_an_embargo_cannot_be_guessed_with_safeguards() {
    for (election, is_salted) in [
        (Election::new("open"), false),
        (Election::with_safeguards("guarded"), true),
    ] {
        let mut stage = EmbargoStage::embargoed_from(election);
        let report = stage.election.report("a", "P-1", &[16, 24]);
        stage.night.apply(&note_command(&report));
        assert_eq!(stage.act("hold", "scope all", &PUBLISHERS), "applied");
        let view = stage.view();
        let act_index = LeafIndex::new(2);
        let results = view.results(Basis::Reported).unwrap().unwrap();
        let id = &stage.election.id;
        let genesis = stage.election.genesis();
        let act = view.leaf(act_index).unwrap().unwrap();
        let totals = view.leaf(LeafIndex::new(3)).unwrap().unwrap();
        let totals = String::from_utf8(totals).unwrap();
        let has_hash_of =
            |file: String| totals.contains(&tlog::b64::encode_hash(&sha256(file.as_bytes())));
        let rules = view.rules().unwrap().unwrap();
        let contests = [(rules.first_contest(), results)];
        let guessed = ledger::results_file((id, &genesis), act_index, None, &contests);
        let salted = ledger::results_file((id, &genesis), act_index, Some(&act), &contests);
        assert_eq!(
            (has_hash_of(guessed), has_hash_of(salted)),
            (!is_salted, is_salted)
        );
    }
}

#[test]
fn secretary_may_mend_a_slip_before_the_report_and_has_sixteen_entries() {
    let mut stage = EmbargoStage::embargoed_from(Election::with_safeguards("guarded"));
    stage.enter("slip", &[61, 24]);
    stage.enter("mended", &[16, 24]);
    let report = stage.election.report("a", "P-1", &[16, 24]);
    stage.night.apply(&note_command(&report));
    let unit = stage.view().unit(&UnitId::parse("P-1").unwrap());
    assert_eq!(unit.unwrap().unwrap().standing, Standing::Confirmed);

    for number in 3..=16 {
        assert_eq!(
            stage.enter(&format!("{number}"), &[number]).name(),
            "applied"
        );
    }
    let refused = stage.enter("17", &[17]);
    assert!(matches!(
        refused,
        Outcome::Refused {
            refusal: Refusal::TooManyRecords,
            ..
        }
    ));
}

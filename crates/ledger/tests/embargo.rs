//! The embargo: when it ends, and what each key reads until then.

use caucus::{LocalTime, UnitId};
use ledger::{Memory, Outcome, Reach, Release, View, as_if_decided};
use note::{SignedNote, UnixSeconds};
use receipt::leaf::{Attest, Channel, KeyReference, Leaf, Role, Scope};
use receipt::{PersonKey, ReadRequest};

use crate::common::Night;
use crate::common::election::{Election, command};

const PUBLISHERS: [&str; 2] = ["publisher1", "publisher2"];
const REGISTRARS: [&str; 2] = ["registrar1", "registrar2"];

struct Stage {
    election: Election,
    night: Night,
}

impl Stage {
    fn of(election: Election) -> Self {
        let night = Night::of(&election);
        Self { election, night }
    }

    fn embargoed() -> Self {
        let mut election = Election::new("embargoed");
        let time = LocalTime::parse("2028-01-31T21:00-06:00").unwrap();
        election.rules = election
            .rules
            .with_first_results(time)
            .with_embargo()
            .unwrap();
        let file = election.rules.to_string().into_bytes();
        election.manifest.rules = merkle::sha256(&file);
        election.files.insert(election.manifest.rules, file);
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
        let note = self
            .election
            .sign(&Leaf::parse_text(&text).unwrap(), signers);
        match self.night.apply(&command(&note)) {
            Outcome::Refused { refusal, .. } => refusal.code(),
            recorded @ Outcome::Recorded { .. } => recorded.name(),
        }
    }

    fn enrol_reader(&mut self) -> &'static str {
        let key = self.election.key("reader1");
        self.act(
            "enrol",
            &format!("role reader\nvkey {}", key.verifier()),
            &REGISTRARS,
        )
    }

    fn reach_after(&self, key: &str, change: fn(&mut ReadRequest)) -> Reach {
        let mut request = ReadRequest::new(self.election.header("read"));
        let now = request.header.time;
        change(&mut request);
        let text = request.to_string();
        let note = SignedNote::assemble(&text, vec![self.election.key(key).sign(&text)]);
        self.view().reach_of(&note.unwrap(), now).unwrap().unwrap()
    }

    fn reach(&self, key: &str) -> Reach {
        self.reach_after(key, |_| {})
    }
}

#[test]
fn embargo_ends_only_with_a_publish_of_all_and_never_returns() {
    let mut stage = Stage::embargoed();
    for (kind, scope, outcome, lasts) in [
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
        assert_eq!(stage.view().is_embargoed(), Ok(lasts), "{kind} {scope}");
        let preview = as_if_decided(&stage.night.state, &Scope::All, Release::Withheld).unwrap();
        assert_eq!(View::new(&preview).is_embargoed(), Ok(lasts));
    }
}

#[test]
fn amendment_keeps_the_embargo() {
    let mut stage = Stage::embargoed();
    assert_eq!(
        stage.act("amend", "edit add ames Ann Ames", &["A1", "A2"]),
        "applied"
    );
    assert_eq!(stage.view().is_embargoed(), Ok(true));
}

#[test]
fn reach_of_follows_the_place_of_the_key() {
    let mut stage = Stage::embargoed();
    let own = Reach::Unit(UnitId::parse("P-1").unwrap());
    for (keys, reach) in [
        (
            "admin1 operator1 publisher1 registrar1 reviewer1",
            &Reach::Everything,
        ),
        ("P-1/a P-1/b", &own),
        ("P-1/s observer1 A1 reader1", &Reach::Nothing),
    ] {
        keys.split(' ')
            .for_each(|key| assert_eq!(stage.reach(key), *reach, "{key}"));
    }
    let entry = stage.election.submission("second", "P-1", &[16, 24]);
    let second = Leaf::Attest(Box::new(Attest {
        figures: entry.figures.attested(),
        header: entry.header,
        unit: entry.unit,
        channel: Channel::Room,
    }));
    stage
        .night
        .apply(&command(&stage.election.sign(&second, &["P-1/s"])));
    assert_eq!(stage.reach("P-1/s"), own);

    assert_eq!(stage.enrol_reader(), "applied");
    assert_eq!(stage.reach("reader1"), Reach::Everything);
    assert_eq!(
        stage.act("hold", "scope all", &["reader1", "publisher1"]),
        "wrong_role"
    );
    let key = KeyReference::from(stage.election.key("reader1").verifier());
    stage.act("revoke", &format!("key {key}\nearlier stand"), &REGISTRARS);
    assert_eq!(stage.reach("reader1"), Reach::Nothing);
}

#[test]
fn reach_of_refuses_other_times_and_elections() {
    let stage = Stage::embargoed();
    let changes: [fn(&mut ReadRequest); 5] = [
        |it| it.until = it.header.time,
        |it| it.until = UnixSeconds::new(it.until.get() + 1),
        |it| it.header.time = UnixSeconds::new(it.header.time.get() + 61),
        |it| it.header.genesis = Some(merkle::sha256(b"a rehearsal")),
        |it| it.header.genesis = None,
    ];
    for change in changes {
        assert_eq!(stage.reach_after("admin1", change), Reach::Nothing);
    }
}

#[test]
fn reader_without_an_embargo_is_refused_without_a_trace() {
    let mut stage = Stage::of(Election::new("open"));
    assert_eq!(stage.enrol_reader(), "malformed");
    assert_eq!(stage.view().refused_counts(), Ok(Vec::new()));

    let (role, key) = (
        Role::Reader,
        stage.election.key("reader1").verifier().clone(),
    );
    stage.election.manifest.keys.push(PersonKey { role, key });
    stage.election.manifest.keys.sort_by_key(|it| it.role);
    let first = Night::empty().apply(&stage.election.begin());
    assert!(
        matches!(first, Outcome::Refused { refusal, .. } if refusal.to_string().contains("has readers"))
    );
}

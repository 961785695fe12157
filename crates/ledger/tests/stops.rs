//! With rule level 5, neither a recovery nor a fast clock lifts a hold.

use ledger::Release;
use receipt::ElectionKind::Live;
use receipt::leaf::KeyReference;

use crate::common::timed::{DAY, PUBLISHERS, TimedNight};

const SCOPES: [&str; 3] = ["all", "county C1", "unit P-1"];

fn is_published(night: &TimedNight, unit: &str) -> bool {
    night.view().release_of(&unit.parse().unwrap()).unwrap() == Some(Release::Released)
}

#[test]
fn recovery_ends_every_publication_and_keeps_every_hold() {
    let acts = [None, Some("publish"), Some("hold")];
    for number in 0..27 {
        let acts = [acts[number % 3], acts[number / 3 % 3], acts[number / 9]];
        let mut night = TimedNight::new(Live, 5);
        night.send_sheet("P-1/a", &[50, 30, 20]);
        for (kind, scope) in acts.iter().zip(SCOPES) {
            kind.inspect(|kind| night.set_gate(kind, scope));
        }
        night.recover();
        let roster = night.election.roster.clone();
        assert!(
            roster
                .units()
                .all(|it| !is_published(&night, it.id.as_str())),
            "{acts:?}"
        );
        night.set_gate("publish", "all");
        let is_held_by_name = acts[1..].contains(&Some("hold"));
        assert_eq!(is_published(&night, "P-1"), !is_held_by_name, "{acts:?}");
    }
}

/// The recovering version does not list enrolled keys, because those of a large headquarters would not fit.
#[test]
fn recovery_keeps_an_enrolled_key_and_the_end_of_the_one_that_it_replaced() {
    let mut night = TimedNight::new(Live, 5);
    let new_key = night.election.key("publisher9").verifier().clone();
    let old_key = KeyReference::from(night.election.key("publisher2").verifier());
    let lines = format!("role publisher\nvkey {new_key}\nreplaces {old_key}\nreason ill");
    let registrars = ["registrar1", "registrar2"];
    assert_eq!(night.act("enrol", &lines, &registrars), "applied");
    night.recover();
    let lines = "scope all\nreason test";
    assert_eq!(night.act("publish", lines, &PUBLISHERS), "revoked_key");
    let publishers = ["publisher1", "publisher9"];
    assert_eq!(night.act("publish", lines, &publishers), "applied");
}

#[test]
fn hold_ends_the_publications_within_it_and_one_publication_brings_them_back() {
    for (at, wider) in SCOPES.iter().enumerate() {
        for narrower in &SCOPES[at..] {
            let mut night = TimedNight::new(Live, 5);
            night.send_sheet("P-1/a", &[50, 30, 20]);
            night.set_gate("publish", narrower);
            night.set_gate("hold", wider);
            assert!(!is_published(&night, "P-1"), "{narrower} in {wider}");
            night.set_gate("publish", wider);
            assert!(is_published(&night, "P-1"), "{narrower} in {wider}");
        }
    }
}

#[test]
fn recovery_keeps_the_certification_and_the_publication_of_older_elections() {
    for level in [4, 5] {
        let mut night = TimedNight::new(Live, level);
        night.send_sheet("P-1/a", &[50, 30, 20]);
        night.set_gate("publish", "all");
        night.certify();
        let state = |night: &TimedNight| {
            let view = night.view();
            (
                view.certification().unwrap().unwrap(),
                view.newest_totals().unwrap(),
            )
        };
        let before = state(&night);
        night.recover();
        assert_eq!(state(&night), before);
        assert_eq!(is_published(&night, "P-1"), level == 4);
    }
}

#[test]
fn act_without_a_leaf_has_seen_no_stop_whatever_its_time() {
    type Stop = fn(&mut TimedNight);
    let publish = ("publish", "scope all\nreason test", PUBLISHERS);
    let close_unit = (
        "roster",
        "close unit P-2\nreason test",
        ["registrar1", "registrar2"],
    );
    let lifted_hold: Stop = |night| {
        night.set_gate("hold", "unit P-1");
        night.set_gate("publish", "unit P-1");
    };
    let cases: [(Stop, _, bool); 5] = [
        (|_| {}, publish, false),
        (|night| night.set_gate("hold", "all"), publish, true),
        (lifted_hold, publish, true),
        (TimedNight::recover, publish, true),
        (TimedNight::certify, close_unit, true),
    ];
    for (number, (stop, (kind, lines, signers), is_stopped)) in cases.into_iter().enumerate() {
        for level in [4, 5] {
            let mut night = TimedNight::new(Live, level);
            night.seconds_since_opening = DAY;
            let act = night.offline_act(kind, lines);
            let act = night.election.sign(&act, &signers);
            night.seconds_since_opening = 0;
            stop(&mut night);
            let expected = if is_stopped && level == 5 {
                "stale"
            } else {
                "applied"
            };
            assert_eq!(night.send(&act), expected, "case {number}, level {level}");
        }
    }
}

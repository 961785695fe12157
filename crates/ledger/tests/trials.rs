//! Trials never count by themselves and block nothing. Publishers open a night whose date is wrong.

use caucus::Standing;
use receipt::ElectionKind::{Live, Rehearsal};

use crate::common::timed::{DAY, HOUR, PUBLISHERS, TimedNight};

const INVENTED: [u64; 3] = [10, 20, 70];
const REAL: [u64; 3] = [50, 30, 20];
const OPEN_NIGHT_LINES: &str = "scope all\nreason the night is open";

fn standing(night: &TimedNight, unit: &str) -> Standing {
    night.view().standing(&unit.parse().unwrap()).unwrap()
}

#[test]
fn trial_needs_a_live_election_of_level_five_and_twelve_hours() {
    for (kind, level, time, key, effect) in [
        (Live, 5, -12 * HOUR - 1, "P-1/a", "trial"),
        (Live, 5, -12 * HOUR - 1, "P-1/s", "trial"),
        (Live, 5, -12 * HOUR, "P-1/a", "recorded"),
        (Live, 4, -14 * DAY, "P-1/a", "recorded"),
        (Rehearsal, 5, -14 * DAY, "P-1/a", "recorded"),
        (Live, 5, -14 * DAY, "canary/a", "recorded"),
    ] {
        let mut night = TimedNight::new(kind, level);
        night.seconds_since_opening = time;
        let counts = if key == "canary/a" { [0; 3] } else { REAL };
        assert_eq!(
            night.send_sheet(key, &counts),
            effect,
            "{kind:?} {level} {time} {key}"
        );
    }
}

#[test]
fn trials_of_every_card_leave_the_true_report_first() {
    let mut night = TimedNight::new(Live, 5);
    night.seconds_since_opening = -14 * DAY;
    let delayed = night.sign_sheet("P-1/a", &INVENTED);
    for key in ["P-1/a", "P-1/b", "P-1/s"] {
        let trial = night.sign_sheet(key, &INVENTED);
        assert_eq!([night.send(&trial), night.send(&trial)], ["trial"; 2]);
    }
    while night.send_sheet("P-1/s", &INVENTED) == "trial" {}
    for kind in ["publish", "hold", "publish"] {
        night.set_gate(kind, "all");
        assert_eq!(night.send_sheet("P-1/a", &INVENTED), "trial");
    }
    assert_eq!(standing(&night, "P-1"), Standing::NotReported);

    night.seconds_since_opening = HOUR;
    assert_eq!(night.send_sheet("P-1/a", &REAL), "recorded");
    assert_eq!(night.send(&delayed), "trial");
    assert_eq!(night.send_sheet("P-1/s", &REAL), "applied");
    assert_eq!(standing(&night, "P-1"), Standing::Confirmed);
    assert_eq!(night.view().contrary_records().unwrap(), []);
}

#[test]
fn opening_the_night_counts_the_newest_trials_of_that_day() {
    let mut night = TimedNight::new(Live, 5);
    night.seconds_since_opening = -30 * DAY;
    let delayed = night.sign_sheet("P-2/a", &INVENTED);
    night.send_sheet("P-2/a", &INVENTED);
    night.seconds_since_opening = -7 * DAY;
    night.send_sheet("P-1/a", &INVENTED);
    let report = night.sign_sheet("P-1/a", &REAL);
    night.send(&report);
    night.send_sheet("P-1/s", &REAL);
    let now = night.header().time;
    let waiting = night.view().units_with_recent_trials(now).unwrap();
    assert_eq!(
        waiting.iter().map(|it| it.id.as_str()).collect::<Vec<_>>(),
        ["P-1"]
    );

    night.seconds_since_opening += HOUR;
    assert_eq!(
        night.act("publish", OPEN_NIGHT_LINES, &PUBLISHERS),
        "applied"
    );
    assert_eq!(standing(&night, "P-1"), Standing::NotReported);
    assert_eq!(night.act("hold", OPEN_NIGHT_LINES, &PUBLISHERS), "applied");
    assert_eq!(standing(&night, "P-1"), Standing::Confirmed);
    assert_eq!(night.send(&report), "already_recorded");
    assert_eq!(night.send(&delayed), "trial");
    assert_eq!(standing(&night, "P-2"), Standing::NotReported);
    assert_eq!(night.view().contrary_records().unwrap(), []);
    night.recover();
    assert_eq!(night.send_sheet("P-2/a", &[60, 20, 20]), "recorded");
}

#[test]
fn replay_refuses_a_trial_that_is_there_twice() {
    let mut night = TimedNight::new(Live, 5);
    night.seconds_since_opening = -DAY;
    night.send_sheet("P-1/a", &INVENTED);
    let mut leaves = night.leaves();
    assert!(ledger::replay(&leaves, &night.election.files).is_ok());
    leaves.push(leaves[1].clone());
    assert!(ledger::replay(&leaves, &night.election.files).is_err());
}

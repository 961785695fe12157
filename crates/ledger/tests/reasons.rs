//! No kind of act takes a telephone number or a mail address in its reason.

use caucus::Telephone;
use ledger::{Preview, RuleLevel, View, as_if_signed};
use receipt::leaf::{Leaf, LeafKind};
use tlog::{b64, sha256};

use crate::common::CheckedNight;
use crate::common::election::{Election, note_command};

const PUBLISHERS: [&str; 2] = ["publisher1", "publisher2"];

/// An act of this kind with this reason. `None` if the kind has no free text.
fn act(election: &Election, kind: LeafKind, reason: &str) -> Option<Leaf> {
    let hash = b64::encode_hash(&sha256(b"a leaf"));
    let key = election.key("operator9");
    let key = key.verifier();
    let lines = match kind {
        LeafKind::Manifest | LeafKind::Submission | LeafKind::Attest | LeafKind::Totals => {
            return None;
        }
        LeafKind::Activate => format!("manifest {hash}\n"),
        LeafKind::Review => format!("unit P-1\nof {hash}\ndecision hold\n"),
        LeafKind::Void => format!("unit P-1\nof {hash}\n"),
        LeafKind::Dispute => format!("unit P-1\nof {hash}\ncell attendees - 7\n"),
        LeafKind::Answer => format!("to {hash}\nupheld no\n"),
        LeafKind::Recanvass | LeafKind::Recount => {
            let figures = election.submission("a", "P-1", &[50, 30, 20]).figures;
            format!("unit P-1\n{figures}adopt no\n")
        }
        LeafKind::CellCorrection => {
            let figures = election.submission("a", "P-1", &[50, 30, 20]).figures;
            format!("unit P-1\nof {hash}\nwas attendees - 7\n{figures}")
        }
        LeafKind::Publish | LeafKind::Hold => "scope all\n".to_owned(),
        LeafKind::Enrol => format!("role operator\nvkey {key}\n"),
        LeafKind::Revoke => format!("key {} {}\nearlier stand\n", key.name(), key.id()),
        LeafKind::Roster => "close unit P-1\n".to_owned(),
        LeafKind::Close => String::new(),
        LeafKind::Vouchers => format!("unit P-1\nvoucher {hash}\n"),
        LeafKind::Amend => "edit title Another\n".to_owned(),
        LeafKind::Ruling => "part at-large\ngive Biden 1\n".to_owned(),
    };
    let header = election.header(&format!("{kind} {reason}"));
    let text = format!("precinct-tally/{kind}/v1\n{header}{lines}reason {reason}\n");
    Some(Leaf::parse_text(&text).unwrap())
}

fn night_at(level: RuleLevel) -> (Election, CheckedNight) {
    let mut election = Election::new("reasons");
    election.rules = election
        .rules
        .with_telephone(Telephone::parse("(515) 555-0100").unwrap());
    let file = election.rules.to_string().into_bytes();
    election.manifest.rules_hash = sha256(&file);
    election.files.insert(election.manifest.rules_hash, file);
    let mut night = CheckedNight::of(&election);
    night.raise_level(level);
    (election, night)
}

#[test]
fn every_act_with_contact_details_is_refused_before_the_log_and_in_its_preview() {
    let (election, night) = night_at(RuleLevel::NEWEST);
    for reason in ["called at 515-555-0142", "wrote to dana@example.org"] {
        for leaf in LeafKind::ALL
            .into_iter()
            .filter_map(|kind| act(&election, kind, reason))
        {
            let note = election.sign(&leaf, &PUBLISHERS);
            let screened = ledger::precheck(&night.state, &note_command(&note)).unwrap();
            let Some(ledger::Outcome::Refused { refusal, .. }) = screened else {
                panic!("{leaf}");
            };
            assert_eq!(refusal.code(), "private_data", "{leaf}");
            if let Preview::Refused(previewed) = as_if_signed(&night.state, &leaf).unwrap() {
                assert_eq!(previewed, refusal);
            } else {
                panic!("{leaf}");
            }
        }
    }
}

#[test]
fn public_number_of_headquarters_is_no_contact_detail() {
    let (election, mut night) = night_at(RuleLevel::NEWEST);
    for reason in ["call 515-555-0100", "call 555-0100", "call +1 515 555 0100"] {
        let hold = act(&election, LeafKind::Hold, reason).unwrap();
        let outcome = night.apply(&note_command(&election.sign(&hold, &PUBLISHERS)));
        assert!(outcome.leaf().is_some(), "{reason}: {outcome:?}");
    }
}

#[test]
fn act_from_before_the_level_stays_a_leaf() {
    let (election, mut night) = night_at(RuleLevel::new(4));
    let hold = act(&election, LeafKind::Hold, "call 515-555-0142").unwrap();
    let note = election.sign(&hold, &PUBLISHERS);
    assert!(night.apply(&note_command(&note)).leaf().is_some());
    let size = View::new(&night.state).tree_size().unwrap();
    night.raise_level(RuleLevel::NEWEST);
    assert!(night.apply(&note_command(&note)).leaf().is_some());
    assert_eq!(View::new(&night.state).tree_size().unwrap(), size);
}

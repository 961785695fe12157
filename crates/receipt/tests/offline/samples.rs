//! At least one leaf of every type, and of every form that a type has.

use std::sync::LazyLock;

use caucus::{
    Cell, Chance, ColumnId, ContestId, CountyId, Delegates, Edit, EditSubject, Part, Ruling, Slot,
    Tie, TieKind, Unit, Worksheet,
};
use receipt::leaf::{
    Activate, Amend, Answer, Attest, AttestedFigures, Channel, ClaimedCell, Close, Decision,
    DerivedTotals, Dispute, Earlier, Enrol, Evidence, Figures, FindingName, Gate, KeyPurpose,
    KeyReference, Leaf, MediaType, NewCount, PartyRuling, Review, Revoke, Role, RosterChange,
    RosterEdit, Scope, SdeText, StatedReason, Submission, TotalsRow, Void, Vouchers, YesNo,
};
use receipt::{Header, VoucherCode};
use tlog::{LeafHash, LeafIndex, sha256};

use crate::fixture::{
    genesis, groups, header, manifest, next_version, person_key, sheet, slot_key, submission, unit,
};

pub(crate) fn sample_header() -> Header {
    header(Some(genesis()))
}

fn some_leaf() -> LeafHash {
    tlog::leaf_hash(b"some leaf")
}

fn reason() -> StatedReason {
    StatedReason::parse("the clerk read the wrong line").unwrap()
}

fn figures() -> Figures {
    let mut worksheet = sheet();
    let [winner, _] = groups();
    worksheet.ties = vec![Tie::new(TieKind::Award, groups().into(), winner, Chance::Coin).unwrap()];
    let evidence = Evidence {
        hash: sha256(b"photo"),
        media_type: MediaType::parse("image/jpeg").unwrap(),
        byte_count: 1_048_576,
    };
    Figures {
        worksheet,
        evidence: vec![evidence],
    }
}

/// A sheet of another form than that of Iowa 2020.
fn count_figures() -> Figures {
    let [ballots, votes] = ["ballots", "votes"].map(|id| ColumnId::parse(id).unwrap());
    let [group, other] = groups().map(|group| Cell::of(votes, &group));
    let cells = [(Cell::total(ballots), 50), (group, 30), (other, 19)];
    Figures {
        worksheet: Worksheet::new(cells, Vec::new()),
        evidence: Vec::new(),
    }
}

fn new_count() -> NewCount {
    NewCount {
        header: sample_header(),
        unit: unit("P-1"),
        figures: figures(),
        adopt: YesNo::Yes,
        reason: reason(),
    }
}

fn gate(scope: Scope) -> Gate {
    Gate {
        header: sample_header(),
        scope,
        reason: reason(),
    }
}

fn roster_change(roster_edit: RosterEdit) -> Leaf {
    Leaf::Roster(RosterChange {
        header: sample_header(),
        edit: roster_edit,
        reason: reason(),
    })
}

fn key_reference() -> KeyReference {
    let key = slot_key("P-1", "a");
    KeyReference {
        name: key.verifier().name().clone(),
        id: key.verifier().id(),
    }
}

/// At least one leaf of every type, and of every form that a type has.
static EVERY_LEAF: LazyLock<Vec<Leaf>> = LazyLock::new(|| {
    let mut leaves = reports();
    leaves.extend(reviews_and_disputes());
    leaves.extend(administration());
    leaves.extend(keys());
    leaves.extend(roster_changes());
    leaves.extend(totals());
    leaves
});

pub(crate) fn every_leaf() -> &'static [Leaf] {
    &EVERY_LEAF
}

fn reports() -> Vec<Leaf> {
    let correction = Submission {
        seq: 2,
        supersedes: Some(some_leaf()),
        figures: figures(),
        ..submission("P-1")
    };
    let by_telephone = Submission {
        channel: Some(Channel::Phone),
        voucher: Some(VoucherCode::from_bytes([9; 10])),
        ..submission("P-2")
    };
    let by_photo = Submission {
        channel: Some(Channel::Photo),
        ..submission("P-2")
    };
    let count_report = Submission {
        figures: count_figures(),
        ..submission("P-1")
    };
    let mut illegible_figures = figures().to_attested();
    let cells = [
        Cell::total(ColumnId::ATTENDEES),
        Cell::of(ColumnId::FINAL, &groups()[0]),
    ];
    illegible_figures.worksheet = illegible_figures
        .worksheet
        .with(cells.map(|cell| (cell, None)));
    let attest = |channel, figures: AttestedFigures| {
        Leaf::Attest(Box::new(Attest {
            header: sample_header(),
            unit: unit("P-1"),
            channel,
            figures,
        }))
    };
    vec![
        submission("P-1").into(),
        correction.into(),
        by_telephone.into(),
        by_photo.into(),
        count_report.into(),
        attest(Channel::Room, figures().to_attested()),
        attest(Channel::Paper, illegible_figures),
        attest(Channel::Phone, count_figures().to_attested()),
        Leaf::CellCorrection(Box::new(receipt::leaf::CellCorrection {
            header: new_count().header,
            unit: unit("P-1"),
            of: tlog::leaf_hash(b"a report"),
            was: vec![(Cell::total(ColumnId::ATTENDEES), 7)],
            figures: new_count().figures,
            reason: reason(),
        })),
        Leaf::Recanvass(Box::new(new_count())),
        Leaf::Recount(Box::new(NewCount {
            adopt: YesNo::No,
            ..new_count()
        })),
    ]
}

fn reviews_and_disputes() -> Vec<Leaf> {
    let review = |decision, findings: &[&str]| {
        let findings = findings
            .iter()
            .map(|name| FindingName::parse(name).unwrap())
            .collect();
        Leaf::Review(Review {
            header: sample_header(),
            unit: unit("P-1"),
            of: some_leaf(),
            decision,
            findings,
            reason: reason(),
        })
    };
    let cells = vec![
        ClaimedCell {
            cell: Cell::total(ColumnId::ATTENDEES),
            claimed: 51,
        },
        ClaimedCell {
            cell: Cell::of(ColumnId::FIRST, &groups()[0]),
            claimed: 0,
        },
    ];
    let target_hash = some_leaf();
    vec![
        review(Decision::Accept, &["E_final_gt_first", "W_rounding"]),
        review(Decision::Ask, &[]),
        review(Decision::Hold, &["E_final_gt_first"]),
        review(Decision::Take(tlog::leaf_hash(b"rival")), &[]),
        Leaf::Void(Void {
            header: sample_header(),
            unit: unit("P-1"),
            of: target_hash,
            reason: reason(),
        }),
        Leaf::Dispute(Dispute {
            header: sample_header(),
            unit: unit("P-1"),
            of: target_hash,
            cells,
            reason: reason(),
        }),
        Leaf::Answer(Answer {
            header: sample_header(),
            to: target_hash,
            upheld: YesNo::Yes,
            reason: reason(),
        }),
    ]
}

fn administration() -> Vec<Leaf> {
    let mut successor = next_version(&manifest());
    successor.takes_effect = receipt::VersionStart::OnceActivated;
    let mut recovered = next_version(&manifest());
    recovered.recovered_prefix = Some(receipt::RecoveredPrefix {
        origin: tlog::Origin::parse_election("tally.example/before").unwrap(),
        size: tlog::TreeSize::new(9),
        root: sha256(b"root"),
    });
    recovered.lost_versions = vec![sha256(b"lost")];
    vec![
        manifest().into(),
        next_version(&manifest()).into(),
        successor.into(),
        recovered.into(),
        Leaf::Activate(Activate {
            header: sample_header(),
            manifest: sha256(b"m"),
            reason: reason(),
        }),
        Leaf::Publish(gate(Scope::All)),
        Leaf::Publish(gate(Scope::County(CountyId::parse("19").unwrap()))),
        Leaf::Hold(gate(Scope::Unit(unit("P-2")))),
        Leaf::Close(Close {
            header: sample_header(),
            reason: reason(),
        }),
        Leaf::Amend(Amend {
            header: sample_header(),
            edits: vec![
                Edit::new(EditSubject::Title, "A 100% straw poll").unwrap(),
                Edit::new(EditSubject::Unit(unit("P-2")), "Peñasco").unwrap(),
            ],
            reason: reason(),
        }),
        ruling(None, Part::Seats),
        ruling(
            ContestId::parse("president"),
            Part::parse("district 3").unwrap(),
        ),
    ]
}

fn ruling(contest: Option<ContestId>, part: Part) -> Leaf {
    let [winner, _] = groups();
    Leaf::Ruling(PartyRuling {
        header: sample_header(),
        contest,
        ruling: Ruling {
            part,
            among: groups().into(),
            shares: [(winner, 1)].into(),
        },
        reason: reason(),
    })
}

fn keys() -> Vec<Leaf> {
    let enrol = |key_purpose, key: &tlog::SignerKey, replaces| {
        let key = key.verifier().clone();
        Leaf::Enrol(Enrol {
            header: sample_header(),
            purpose: key_purpose,
            key,
            replaces,
            reason: reason(),
        })
    };
    let slot = KeyPurpose::Slot {
        unit: unit("P-1"),
        slot: Slot::A,
    };
    let earlier = Earlier::Doubt;
    vec![
        enrol(slot, &slot_key("P-1", "a"), Some(key_reference())),
        enrol(
            KeyPurpose::Role(Role::Operator),
            &person_key(Role::Operator, 9),
            None,
        ),
        Leaf::Vouchers(Vouchers {
            header: sample_header(),
            unit: unit("P-1"),
            hashes: [sha256(b"one code"), sha256(b"another code")].into(),
            reason: reason(),
        }),
        Leaf::Revoke(Revoke {
            header: sample_header(),
            key: key_reference(),
            earlier,
            reason: reason(),
        }),
    ]
}

fn roster_changes() -> Vec<Leaf> {
    let delegates = Delegates::new(12).unwrap();
    let [group, _] = groups();
    [
        RosterEdit::Add(Unit::parse_line("unit P-3 precinct 19 2 Third hall").unwrap()),
        RosterEdit::Add(Unit::parse_line("unit P-4 precinct 19 - Fourth hall").unwrap()),
        RosterEdit::Close(unit("P-2")),
        RosterEdit::Merge {
            from: unit("P-1"),
            into: unit("P-2"),
            delegates,
        },
        RosterEdit::Withdraw(group),
    ]
    .map(roster_change)
    .into()
}

/// The totals of an award, and of a count, which also has a row for the room.
fn totals() -> [Leaf; 2] {
    let [group, _] = groups();
    let row = |group, numbers: &[u64], sde: Option<&str>| TotalsRow {
        group,
        numbers: numbers.to_vec(),
        sde: sde.map(|text| SdeText::parse(text).unwrap()),
    };
    [
        vec![row(Some(group.clone()), &[30, 31, 3], Some("1/3"))],
        vec![
            row(Some(group), &[30], Some("30/1")),
            row(None, &[50, 1], None),
        ],
    ]
    .map(|rows| {
        Leaf::Totals(DerivedTotals {
            election: sample_header().election,
            genesis: genesis(),
            after_leaf: LeafIndex::new(12),
            rows,
            results_hash: sha256(b"results"),
        })
    })
}

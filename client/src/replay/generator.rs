//! The tools of the generated release. They provide units that no act has changed yet, and perform each
//! kind of act on a unit: they sign it with the keys that it needs and apply it at the desk.

use std::vec::IntoIter;

use caucus::{
    Cell, ColumnId, CountyId, FindingCode, Roster, Slot, Unit, UnitId, UnitKind, Worksheet,
};
use cluster_client::chair::first_report;
use receipt::leaf::{
    Attest, Channel, ClaimedCell, Decision, Dispute, Enrol, Evidence, Figures, FindingName, Gate,
    KeyPurpose, MediaType, NewCount, Review, Role, Scope, StatedReason, Submission, Void, YesNo,
};
use receipt::{Header, Leaf};
use tlog::{LeafHash, SignerKey, sha256};

use super::{Error, Replayer};

/// The replayer, and the units that no act has changed yet.
#[derive(Debug)]
pub(super) struct Generator<'d, 'k> {
    pub(super) replayer: &'d mut Replayer<'k>,
    pub(super) roster: &'d Roster,
    precincts: IntoIter<UnitId>,
    satellites: IntoIter<UnitId>,
}

impl<'d, 'k> Generator<'d, 'k> {
    /// Takes all units of `roster`, which must have reported, in an order that depends on the seed.
    pub(super) fn new(replayer: &'d mut Replayer<'k>, roster: &'d Roster, seed: u64) -> Self {
        let shuffled_units = |satellite: bool| {
            let is_wanted =
                |unit: &&Unit| matches!(unit.kind, UnitKind::Satellite { .. }) == satellite;
            let ids = roster.units().filter(is_wanted).map(|it| it.id.clone());
            let mut units: Vec<UnitId> = ids.collect();
            units.sort_by_cached_key(|unit| sha256(format!("{seed} {unit}").as_bytes()));
            units.into_iter()
        };
        Generator {
            roster,
            precincts: shuffled_units(false),
            satellites: shuffled_units(true),
            replayer,
        }
    }

    pub(super) fn next_precinct(&mut self) -> Result<UnitId, Error> {
        self.draw_unit(|generator| generator.precincts.next())
    }

    pub(super) fn next_satellite(&mut self) -> Result<UnitId, Error> {
        self.draw_unit(|generator| generator.satellites.next())
    }

    /// The next unit with more than 20 people in the final alignment.
    fn draw_unit(&mut self, draw: impl Fn(&mut Self) -> Option<UnitId>) -> Result<UnitId, Error> {
        loop {
            let unit = draw(self).ok_or(Error::UnsuitableNight)?;
            let sheet = self.replayer.sheet(&unit)?;
            if sheet.is_some_and(|sheet| {
                let counts = sheet.column(ColumnId::FINAL).iter();
                counts.fold(0_u64, |sum, (_, size)| sum.saturating_add(*size)) > 20
            }) {
                return Ok(unit);
            }
        }
    }

    pub(super) fn county_of(&self, unit: &UnitId) -> Option<CountyId> {
        self.roster.unit(unit)?.section().cloned()
    }

    pub(super) fn sheet(&self, unit: &UnitId) -> Result<Worksheet, Error> {
        self.replayer.sheet(unit)?.ok_or(Error::UnsuitableNight)
    }

    fn report_hash(&self, unit: &UnitId) -> Result<LeafHash, Error> {
        let (hash, _) = self.replayer.head(unit)?.ok_or(Error::UnsuitableNight)?;
        Ok(hash)
    }

    pub(super) fn changed_sheet(&self, unit: &UnitId) -> Result<Worksheet, Error> {
        Ok(with_extra_voter(&self.sheet(unit)?))
    }

    /// Records an act that two people of this role sign.
    pub(super) fn record_signed_by_two(
        &mut self,
        role: Role,
        what: &'static str,
        make_leaf: impl FnOnce(Header) -> Leaf,
    ) -> Result<(), Error> {
        let signers = self.replayer.keys.two_signers(role)?;
        self.replayer.record(what, &signers, make_leaf)
    }

    fn last_hash(&self) -> Result<LeafHash, Error> {
        let last_note = self.replayer.notes().last();
        let hash = last_note.and_then(|it| Some(it.outcome.leaf()?.hash));
        hash.ok_or(Error::UnsuitableNight)
    }

    pub(super) fn correct(&mut self, what: &'static str, unit: &UnitId) -> Result<(), Error> {
        let sheet = self.changed_sheet(unit)?;
        let key = &self.replayer.keys.unit_keys(unit)?.chair;
        self.submit(what, unit, &[key], sheet)
    }

    /// Submits a report that follows the unit's head, or is its first.
    pub(super) fn submit(
        &mut self,
        what: &'static str,
        unit: &UnitId,
        signers: &[&SignerKey],
        sheet: Worksheet,
    ) -> Result<(), Error> {
        let current_report = self.replayer.head(unit)?;
        self.replayer.record(what, signers, |header| {
            Leaf::from(Submission {
                seq: current_report.map_or(1, |(_, seq)| seq.saturating_add(1)),
                supersedes: current_report.map(|(hash, _)| hash),
                ..first_report(header, unit, sheet)
            })
        })
    }

    /// Two operators take a report by telephone and check the unit's voucher.
    pub(super) fn report_by_phone(
        &mut self,
        what: &'static str,
        unit: &UnitId,
        sheet: Worksheet,
    ) -> Result<(), Error> {
        let unit_keys = self.replayer.keys.unit_keys(unit)?;
        let voucher = unit_keys.vouchers.first().cloned();
        self.record_signed_by_two(Role::Operator, what, |header| {
            Leaf::from(Submission {
                channel: Some(Channel::Phone),
                voucher,
                ..first_report(header, unit, sheet)
            })
        })
    }

    /// Two operators enter other figures from the paper sheet.
    pub(super) fn report_by_paper(&mut self, unit: &UnitId) -> Result<LeafHash, Error> {
        let sheet = self.changed_sheet(unit)?;
        self.record_signed_by_two(Role::Operator, "other figures from paper", |header| {
            let mut report = first_report(header, unit, sheet);
            report.channel = Some(Channel::Paper);
            report.figures.evidence.extend(photo(unit));
            Leaf::from(report)
        })?;
        self.last_hash()
    }

    pub(super) fn attest(
        &mut self,
        what: &'static str,
        unit: &UnitId,
        key: &SignerKey,
        sheet: Worksheet,
    ) -> Result<(), Error> {
        self.replayer.record(what, &[key], |header| {
            Leaf::Attest(Box::new(Attest {
                header,
                unit: unit.clone(),
                channel: Channel::Photo,
                figures: figures(sheet).to_attested(),
            }))
        })
    }

    pub(super) fn accept_finding(&mut self, unit: &UnitId, code: FindingCode) -> Result<(), Error> {
        let findings = FindingName::parse(code.as_str()).into_iter().collect();
        self.review("accepted by a reviewer", unit, Decision::Accept, findings)
    }

    pub(super) fn review(
        &mut self,
        what: &'static str,
        unit: &UnitId,
        decision: Decision,
        findings: Vec<FindingName>,
    ) -> Result<(), Error> {
        let report_hash = self.report_hash(unit)?;
        let reviewer = self.replayer.keys.first_signer(Role::Reviewer)?;
        self.replayer.record(what, &[reviewer], |header| {
            Leaf::Review(Review {
                header,
                unit: unit.clone(),
                of: report_hash,
                decision,
                findings,
                reason: reason("compared with the photograph of the sheet"),
            })
        })
    }

    pub(super) fn void(&mut self, what: &'static str, unit: &UnitId) -> Result<(), Error> {
        let report_hash = self.report_hash(unit)?;
        self.record_signed_by_two(Role::Registrar, what, |header| {
            Leaf::Void(Void {
                header,
                unit: unit.clone(),
                of: report_hash,
                reason: reason("the sheet shows another unit"),
            })
        })
    }

    pub(super) fn dispute(&mut self, what: &'static str, unit: &UnitId) -> Result<LeafHash, Error> {
        let report_hash = self.report_hash(unit)?;
        let attendees = self.sheet(unit)?.number(ColumnId::ATTENDEES, None);
        let observer = self.replayer.keys.first_signer(Role::Observer)?;
        self.replayer.record(what, &[observer], |header| {
            Leaf::Dispute(Dispute {
                header,
                unit: unit.clone(),
                of: report_hash,
                cells: vec![ClaimedCell {
                    cell: Cell::total(ColumnId::ATTENDEES),
                    claimed: attendees.saturating_add(1),
                }],
                reason: reason("our captain counted one more"),
            })
        })?;
        self.last_hash()
    }

    pub(super) fn answer_dispute(&mut self, dispute: LeafHash, upheld: YesNo) -> Result<(), Error> {
        let reviewer = self.replayer.keys.first_signer(Role::Reviewer)?;
        self.replayer.record("an answer", &[reviewer], |header| {
            Leaf::Answer(receipt::leaf::Answer {
                header,
                to: dispute,
                upheld,
                reason: reason("compared with the sign-in list"),
            })
        })
    }

    pub(super) fn recount(
        &mut self,
        what: &'static str,
        unit: &UnitId,
        adopt: YesNo,
        make_leaf: impl Fn(Box<NewCount>) -> Leaf,
    ) -> Result<(), Error> {
        let sheet = self.changed_sheet(unit)?;
        self.record_signed_by_two(Role::Reviewer, what, |header| {
            make_leaf(Box::new(NewCount {
                header,
                unit: unit.clone(),
                figures: figures(sheet),
                adopt,
                reason: reason("counted again"),
            }))
        })
    }

    pub(super) fn enrol(&mut self, unit: &UnitId, key: &SignerKey) -> Result<(), Error> {
        self.record_signed_by_two(Role::Registrar, "a key enrolled", |header| {
            Leaf::Enrol(Enrol {
                header,
                purpose: KeyPurpose::Slot {
                    unit: unit.clone(),
                    slot: Slot::A,
                },
                key: key.verifier().clone(),
                replaces: None,
                reason: reason("the chair called back and was known"),
            })
        })
    }

    pub(super) fn publish_or_hold(
        &mut self,
        what: &'static str,
        scope: Scope,
        make_leaf: impl Fn(Gate) -> Leaf,
    ) -> Result<(), Error> {
        self.record_signed_by_two(Role::Publisher, what, |header| {
            make_leaf(Gate {
                header,
                scope,
                reason: reason("decided by the two on duty"),
            })
        })
    }
}

#[expect(
    clippy::expect_used,
    reason = "every reason here is a short line of printable characters"
)]
pub(super) fn reason(text: &str) -> StatedReason {
    StatedReason::parse(text).expect("every reason in this file is valid")
}

/// A sheet without photographs.
fn figures(worksheet: Worksheet) -> Figures {
    Figures {
        worksheet,
        evidence: Vec::new(),
    }
}

/// The sheet with one more person, who signed in and supported the largest group in both alignments.
fn with_extra_voter(sheet: &Worksheet) -> Worksheet {
    let counts = sheet.column(ColumnId::FINAL).iter();
    let largest = counts.max_by_key(|(_, size)| *size);
    let largest = largest.and_then(|(cell, _)| cell.group.clone());
    let cells = [
        (ColumnId::ATTENDEES, None),
        (ColumnId::FIRST, largest.clone()),
        (ColumnId::FINAL, largest),
    ];
    let cells = cells.into_iter().map(|(column, group)| {
        let count = sheet.number(column, group.as_ref());
        (Cell { column, group }, count.saturating_add(1))
    });
    sheet.clone().with(cells)
}

fn photo(unit: &UnitId) -> Option<Evidence> {
    Some(Evidence {
        hash: sha256(format!("photograph of the sheet of {unit}").as_bytes()),
        media_type: MediaType::parse("image/jpeg")?,
        byte_count: 1_048_576,
    })
}

//! Makes a seventh release, which was never published: it has every change that figures can undergo after
//! they were reported.
//!
//! A seed chooses the units. The acts are always the same, each on units of its own. Together they cover
//! every kind of leaf that can change a number, and every contradiction that the published releases
//! cannot show: a unit reported by two channels with different figures, one with the same figures, a
//! report under a wrong unit, one sent twice, and a late one.

use caucus::{ColumnId, Delegates, FindingCode, Roster, Unit, UnitId, UnitKind};
use receipt::Leaf;
use receipt::leaf::{
    Close, Decision, Earlier, KeyReference, Revoke, Role, RosterChange, RosterEdit, Scope, YesNo,
};
use tlog::{KeyName, SignerKey};

use super::generator::{Generator, reason};
use super::{Error, Replayer};

/// Records the generated release after the units of `roster` have reported.
pub fn record_generated_release(
    replayer: &mut Replayer<'_>,
    roster: &Roster,
    seed: u64,
) -> Result<(), Error> {
    let mut generator = Generator::new(replayer, roster, seed);
    generator.correct_reports()?;
    generator.send_second_entries()?;
    generator.review_reports()?;
    generator.void_wrong_report()?;
    generator.dispute_and_recount()?;
    generator.replace_keys()?;
    generator.add_site()?;
    generator.withdraw_group()?;
    generator.merge_precincts()?;
    generator.close_site()?;
    generator.publish_and_close()
}

impl Generator<'_, '_> {
    /// A chair corrects a precinct, and another chair a satellite, which changes its whole pool.
    fn correct_reports(&mut self) -> Result<(), Error> {
        for unit in [self.next_precinct()?, self.next_satellite()?] {
            self.correct("a correction", &unit)?;
        }
        Ok(())
    }

    /// The same unit by a second channel, with the same figures and with others.
    fn send_second_entries(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        self.report_by_phone("the same by telephone", &unit, self.sheet(&unit)?)?;
        let unit = self.next_precinct()?;
        let sheet = self.changed_sheet(&unit)?;
        self.report_by_phone("other figures by telephone", &unit, sheet)?;

        let unit = self.next_precinct()?;
        let operator = self.replayer.keys.first_signer(Role::Operator)?;
        let sheet = self.sheet(&unit)?;
        self.attest("a photograph keyed again", &unit, operator, sheet)?;
        let unit = self.next_precinct()?;
        let secretary = &self.replayer.keys.unit_keys(&unit)?.secretary;
        let sheet = self.sheet(&unit)?;
        self.attest("the secretary's record", &unit, secretary, sheet)?;
        // Another person's record differs, and headquarters decides that the chair is right.
        let unit = self.next_precinct()?;
        let sheet = self.changed_sheet(&unit)?;
        self.attest("another photograph", &unit, operator, sheet)?;
        self.accept_finding(&unit, FindingCode::AttestDiffers)
    }

    /// A reviewer accepts another record, asks a question, and puts a unit under review.
    fn review_reports(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        let rival = self.report_by_paper(&unit)?;
        self.review("a rival taken", &unit, Decision::Take(rival), Vec::new())?;
        let unit = self.next_precinct()?;
        self.review("a question", &unit, Decision::Ask, Vec::new())?;
        let unit = self.next_precinct()?;
        self.review("held by a reviewer", &unit, Decision::Hold, Vec::new())
    }

    /// A report under a wrong unit is voided and replaced by the right one, which is sent twice.
    fn void_wrong_report(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        let other_unit = self.next_precinct()?;
        let right_sheet = self.sheet(&unit)?;
        let wrong_sheet = self.sheet(&other_unit)?;
        let key = &self.replayer.keys.unit_keys(&unit)?.chair;
        self.submit("another unit's figures", &unit, &[key], wrong_sheet)?;
        self.void("reported under a wrong unit", &unit)?;
        self.submit("the right figures", &unit, &[key], right_sheet)?;
        if let Some(last) = self.replayer.notes().last().cloned() {
            self.replayer
                .record_note("the same note again", last.unit, last.note)?;
        }
        Ok(())
    }

    /// Disputes with and without effect, and recounts by the party.
    fn dispute_and_recount(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        self.dispute("a dispute left open", &unit)?;
        let unit = self.next_precinct()?;
        let dispute = self.dispute("a dispute", &unit)?;
        self.answer_dispute(dispute, YesNo::No)?;

        let unit = self.next_precinct()?;
        let dispute = self.dispute("a dispute", &unit)?;
        self.answer_dispute(dispute, YesNo::Yes)?;
        self.recount("a recanvass adopted", &unit, YesNo::Yes, Leaf::Recanvass)?;
        let unit = self.next_precinct()?;
        self.recount("a recanvass noted", &unit, YesNo::No, Leaf::Recanvass)?;
        let unit = self.next_precinct()?;
        self.recount("a recount adopted", &unit, YesNo::Yes, Leaf::Recount)
    }

    /// A sealed spare is used and the chair's key is enrolled again; another key was stolen.
    fn replace_keys(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        let keys = self.replayer.keys.unit_keys(&unit)?;
        let sheet = self.changed_sheet(&unit)?;
        self.submit("the spare key's report", &unit, &[&keys.spare], sheet)?;
        self.enrol(&unit, &keys.chair)?;

        let unit = self.next_precinct()?;
        let key = KeyReference::from(self.replayer.keys.unit_keys(&unit)?.chair.verifier());
        self.record_signed_by_two(Role::Registrar, "a stolen key", |header| {
            Leaf::Revoke(Revoke {
                header,
                key,
                earlier: Earlier::Doubt,
                reason: reason("the telephone with the key was stolen"),
            })
        })?;
        self.accept_finding(&unit, FindingCode::KeyDoubted)
    }

    /// Results are shown, and one county's are withheld. A published unit is corrected. A unit whose
    /// report was voided reports after the close.
    fn publish_and_close(&mut self) -> Result<(), Error> {
        let late_unit = self.next_precinct()?;
        let sheet = self.sheet(&late_unit)?;
        self.void("reported by a stranger", &late_unit)?;
        self.publish_or_hold("results shown", Scope::All, Leaf::Publish)?;
        let unit = self.next_precinct()?;
        self.correct("a correction after publication", &unit)?;
        if let Some(county) = self.county_of(&unit) {
            self.publish_or_hold("a county held back", Scope::County(county), Leaf::Hold)?;
        }
        self.record_signed_by_two(Role::Publisher, "the close", |header| {
            Leaf::Close(Close {
                header,
                reason: reason("all sites have reported but one"),
            })
        })?;
        let key = &self.replayer.keys.unit_keys(&late_unit)?.chair;
        self.submit("a late report", &late_unit, &[key], sheet)
    }

    /// A satellite opens, its chair gets a key, and it reports.
    fn add_site(&mut self) -> Result<(), Error> {
        let pool = self.roster.units().find_map(|unit| match &unit.kind {
            UnitKind::Satellite { pool } => Some((pool.clone(), unit.id.clone())),
            UnitKind::Precinct { .. } => None,
        });
        let (Some((pool, template)), Ok(id)) = (pool, UnitId::parse("sat-added")) else {
            return Err(Error::UnsuitableNight);
        };
        let site = Unit {
            id: id.clone(),
            kind: UnitKind::Satellite { pool },
            name: "A site added on the night".to_owned(),
        };
        self.edit_roster("a site added", RosterEdit::Add(site))?;
        let name = KeyName::parse(&format!("{}/{id}/a", self.replayer.keys.election));
        let name = name.map_err(|_| Error::UnsuitableNight)?;
        let key = SignerKey::from_seed(name, *b"the key of a site added at night");
        self.enrol(&id, &key)?;
        let sheet = self.sheet(&template)?;
        self.submit("the added site's report", &id, &[&key], sheet)
    }

    /// A group withdraws. From then on a precinct's cells of that group are flagged.
    fn withdraw_group(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        let sheet = self.sheet(&unit)?;
        let counts = sheet.column(ColumnId::FIRST).iter();
        let counts = counts.filter(|(_, size)| *size > 0);
        let smallest = counts.min_by_key(|(_, size)| *size);
        let group = smallest.and_then(|(cell, _)| cell.group.clone());
        let group = group.ok_or(Error::UnsuitableNight)?;
        self.edit_roster("a group withdrawn", RosterEdit::Withdraw(group))
    }

    /// Two precincts of one county meet as one.
    fn merge_precincts(&mut self) -> Result<(), Error> {
        let from = self.next_precinct()?;
        let county = self.county_of(&from);
        let into = loop {
            let into = self.next_precinct()?;
            if self.county_of(&into) == county {
                break into;
            }
        };
        let delegates_of = |unit: &UnitId| {
            let size = self.roster.unit(unit).and_then(Unit::delegates_or_voters);
            size.map_or(Delegates::ZERO, Delegates::of_sum)
        };
        let delegates = delegates_of(&from).checked_add(delegates_of(&into));
        let delegates = delegates.ok_or(Error::UnsuitableNight)?;
        self.void("met with another precinct", &from)?;
        let merge = RosterEdit::Merge {
            from,
            into,
            delegates,
        };
        self.edit_roster("two precincts merged", merge)
    }

    /// A site closes because no caucus was held there.
    fn close_site(&mut self) -> Result<(), Error> {
        let unit = self.next_precinct()?;
        self.void("nobody met there", &unit)?;
        self.edit_roster("a site closed", RosterEdit::Close(unit))
    }

    fn edit_roster(&mut self, what: &'static str, edit: RosterEdit) -> Result<(), Error> {
        self.record_signed_by_two(Role::Registrar, what, |header| {
            Leaf::Roster(RosterChange {
                header,
                edit,
                reason: reason("decided on the night"),
            })
        })
    }
}

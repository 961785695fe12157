//! Makes a seventh release, which was never published: it has every change that figures can undergo after
//! they were reported.
//!
//! A seed chooses the units. The acts are always the same, each on units of its own. Together they cover
//! every kind of leaf that can change a number, and every contradiction that the published releases
//! cannot show: a unit reported by two channels with different figures, one with the same figures, a
//! report under a wrong unit, one sent twice, and a late one.

use caucus::{FindingCode, Roster};
use receipt::Leaf;
use receipt::leaf::{Answered, Close, Decision, Earlier, KeyReference, Revoke, Role, Scope};

use super::night::{ActPlayer, Change, reason};
use super::sheets::one_more;
use super::{Desk, Error, amendments};

/// Records the generated release at a desk where the units of `roster` have reported.
pub fn seventh(desk: &mut Desk<'_>, roster: &Roster, seed: u64) -> Result<(), Error> {
    let mut night = ActPlayer::new(desk, roster, seed);
    night.corrections()?;
    night.second_records()?;
    night.reviews()?;
    night.wrong_units()?;
    night.counts_again()?;
    night.keys()?;
    amendments::all(&mut night)?;
    night.gates_and_the_end()
}

impl ActPlayer<'_, '_> {
    /// A chair corrects a precinct, and another chair a satellite, which changes its whole pool.
    fn corrections(&mut self) -> Result<(), Error> {
        for unit in [self.precinct()?, self.satellite()?] {
            self.correct("a correction", &unit)?;
        }
        Ok(())
    }

    /// The same unit by a second channel, with the same figures and with others.
    fn second_records(&mut self) -> Result<(), Error> {
        let unit = self.precinct()?;
        self.by_telephone("the same by telephone", &unit, Change::None)?;
        let unit = self.precinct()?;
        self.by_telephone("other figures by telephone", &unit, Change::OneMore)?;

        let unit = self.precinct()?;
        let operator = self.desk.keys.one(Role::Operator)?;
        self.attest("a photograph keyed again", &unit, operator, Change::None)?;
        let unit = self.precinct()?;
        let secretary = &self.desk.keys.unit(&unit)?.s;
        self.attest("the secretary's record", &unit, secretary, Change::None)?;
        // Another person's record differs, and headquarters decides that the chair is right.
        let unit = self.precinct()?;
        self.attest("another photograph", &unit, operator, Change::OneMore)?;
        self.accept(&unit, FindingCode::AttestDiffers)
    }

    /// A reviewer accepts another record, asks a question, and puts a unit under review.
    fn reviews(&mut self) -> Result<(), Error> {
        let unit = self.precinct()?;
        let rival = self.keyed_from_paper("other figures from paper", &unit)?;
        self.review("a rival taken", &unit, Decision::Take(rival), Vec::new())?;
        let unit = self.precinct()?;
        self.review("a question", &unit, Decision::Ask, Vec::new())?;
        let unit = self.precinct()?;
        self.review("held by a reviewer", &unit, Decision::Hold, Vec::new())
    }

    /// A report under a wrong unit is voided and replaced by the right one, which is sent twice.
    fn wrong_units(&mut self) -> Result<(), Error> {
        let (unit, other) = (self.precinct()?, self.precinct()?);
        let right = self.sheet(&unit)?;
        let wrong = self.sheet(&other)?;
        let key = &self.desk.keys.unit(&unit)?.a;
        self.submit("another unit's figures", &unit, &[key], wrong)?;
        self.void("reported under a wrong unit", &unit)?;
        self.submit("the right figures", &unit, &[key], right)?;
        let sent = self.desk.notes().last().cloned();
        if let Some(sent) = sent {
            self.desk
                .record_again("the same note again", sent.unit, sent.note)?;
        }
        Ok(())
    }

    /// Disputes with and without effect, and recounts by the party.
    fn counts_again(&mut self) -> Result<(), Error> {
        let unit = self.precinct()?;
        self.dispute("a dispute left open", &unit)?;
        let unit = self.precinct()?;
        let dispute = self.dispute("a dispute", &unit)?;
        self.answer(dispute, Answered::No)?;

        let unit = self.precinct()?;
        let dispute = self.dispute("a dispute", &unit)?;
        self.answer(dispute, Answered::Yes)?;
        self.count_again("a recanvass adopted", &unit, Answered::Yes, Leaf::Recanvass)?;
        let unit = self.precinct()?;
        self.count_again("a recanvass noted", &unit, Answered::No, Leaf::Recanvass)?;
        let unit = self.precinct()?;
        self.count_again("a recount adopted", &unit, Answered::Yes, Leaf::Recount)
    }

    /// A sealed spare is used and the chair's key is enrolled again; another key was stolen.
    fn keys(&mut self) -> Result<(), Error> {
        let unit = self.precinct()?;
        let keys = self.desk.keys.unit(&unit)?;
        let sheet = one_more(&self.sheet(&unit)?);
        self.submit("the spare key's report", &unit, &[&keys.b], sheet)?;
        self.enrol(&unit, &keys.a)?;

        let unit = self.precinct()?;
        let stolen = self.desk.keys.unit(&unit)?.a.verifier();
        let key = KeyReference {
            name: stolen.name().clone(),
            id: stolen.id(),
        };
        let registrars = self.desk.keys.two(Role::Registrar)?;
        self.desk.record("a stolen key", &registrars, |header| {
            Leaf::Revoke(Revoke {
                header,
                key,
                earlier: Earlier::Doubt,
                reason: reason("the telephone with the key was stolen"),
            })
        })?;
        self.accept(&unit, FindingCode::KeyDoubted)
    }

    /// Results are shown, and one county's are withheld. A published unit is corrected. A unit whose
    /// report was voided reports after the close.
    fn gates_and_the_end(&mut self) -> Result<(), Error> {
        let late = self.precinct()?;
        let sheet = self.sheet(&late)?;
        self.void("reported by a stranger", &late)?;
        self.gate("results shown", Scope::All, Leaf::Publish)?;
        let published = self.precinct()?;
        self.correct("a correction after publication", &published)?;
        if let Some(county) = self.county_of(&published) {
            self.gate("a county held back", Scope::County(county), Leaf::Hold)?;
        }
        let publishers = self.desk.keys.two(Role::Publisher)?;
        self.desk.record("the close", &publishers, |header| {
            Leaf::Close(Close {
                header,
                reason: reason("all sites have reported but one"),
            })
        })?;
        let key = &self.desk.keys.unit(&late)?.a;
        self.submit("a late report", &late, &[key], sheet)
    }
}

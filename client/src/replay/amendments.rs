//! The generated release's changes to the roster: a site opens, a group withdraws, two precincts meet as
//! one, a site closes.

use caucus::{ColumnId, Delegates, Kind, Unit, UnitId};
use note::{KeyName, SignerKey};
use receipt::Leaf;
use receipt::leaf::{Amendment, Role, RosterChange};

use super::Error;
use super::night::{ActPlayer, reason};

/// Makes every kind of amendment once.
pub(super) fn all(night: &mut ActPlayer<'_, '_>) -> Result<(), Error> {
    added(night)?;
    withdrawn(night)?;
    merged(night)?;
    closed(night)
}

/// A satellite opens, its chair gets a key, and it reports.
fn added(night: &mut ActPlayer<'_, '_>) -> Result<(), Error> {
    let pool = night.roster.units().find_map(|unit| match &unit.kind {
        Kind::Satellite { pool } => Some((pool.clone(), unit.id.clone())),
        Kind::Precinct { .. } => None,
    });
    let (Some((pool, model)), Ok(id)) = (pool, UnitId::parse("sat-added")) else {
        return Err(Error::TooSmall);
    };
    amend(
        night,
        "a site added",
        Amendment::Add(Unit {
            id: id.clone(),
            kind: Kind::Satellite { pool },
            name: "A site added on the night".to_owned(),
        }),
    )?;
    let name = KeyName::parse(&format!("{}/{id}/a", night.desk.keys.election));
    let key = SignerKey::from_seed(
        name.map_err(|_| Error::TooSmall)?,
        *b"the key of a site added at night",
    );
    night.enrol(&id, &key)?;
    let sheet = night.sheet(&model)?;
    night.submit("the added site's report", &id, &[&key], sheet)
}

/// A group withdraws. From then on a precinct's cells of that group are flagged.
fn withdrawn(night: &mut ActPlayer<'_, '_>) -> Result<(), Error> {
    let unit = night.precinct()?;
    let sheet = night.sheet(&unit)?;
    let first = sheet.column(ColumnId::FIRST).iter();
    let smallest = first
        .filter(|(_, size)| *size > 0)
        .min_by_key(|(_, size)| *size);
    let group = smallest.and_then(|(cell, _)| cell.group.clone());
    let group = group.ok_or(Error::TooSmall)?;
    amend(night, "a group withdrawn", Amendment::Withdraw(group))
}

/// Two precincts of one county meet as one.
fn merged(night: &mut ActPlayer<'_, '_>) -> Result<(), Error> {
    let from = night.precinct()?;
    let county = night.county_of(&from);
    let into = loop {
        let into = night.precinct()?;
        if night.county_of(&into) == county {
            break into;
        }
    };
    let elects = |unit: &UnitId| match night.roster.unit(unit).map(|unit| &unit.kind) {
        Some(Kind::Precinct { size, .. }) => Delegates::of_sum(size.unwrap_or(0)),
        Some(Kind::Satellite { .. }) | None => Delegates::ZERO,
    };
    let delegates = elects(&from).checked_add(elects(&into));
    let delegates = delegates.ok_or(Error::TooSmall)?;
    night.void("met with another precinct", &from)?;
    let merge = Amendment::Merge {
        from,
        into,
        delegates,
    };
    amend(night, "two precincts merged", merge)
}

/// A site closes because no caucus was held there.
fn closed(night: &mut ActPlayer<'_, '_>) -> Result<(), Error> {
    let unit = night.precinct()?;
    night.void("nobody met there", &unit)?;
    amend(night, "a site closed", Amendment::Close(unit))
}

fn amend(
    night: &mut ActPlayer<'_, '_>,
    what: &'static str,
    amendment: Amendment,
) -> Result<(), Error> {
    let registrars = night.desk.keys.two(Role::Registrar)?;
    night.desk.record(what, &registrars, |header| {
        Leaf::Roster(RosterChange {
            header,
            amendment,
            reason: reason("decided on the night"),
        })
    })?;
    Ok(())
}

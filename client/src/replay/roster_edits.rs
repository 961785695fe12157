//! The generated release's changes to the roster: a site opens, a group withdraws, two precincts meet as
//! one, a site closes.

use caucus::{ColumnId, Delegates, Unit, UnitId, UnitKind};
use receipt::Leaf;
use receipt::leaf::{Role, RosterChange, RosterEdit};
use tlog::{KeyName, SignerKey};

use super::Error;
use super::generator::{Generator, reason};

/// Makes every kind of amendment once.
pub(super) fn record_all(generator: &mut Generator<'_, '_>) -> Result<(), Error> {
    add_site(generator)?;
    withdraw_group(generator)?;
    merge_precincts(generator)?;
    close_site(generator)
}

/// A satellite opens, its chair gets a key, and it reports.
fn add_site(generator: &mut Generator<'_, '_>) -> Result<(), Error> {
    let pool = generator.roster.units().find_map(|unit| match &unit.kind {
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
    edit_roster(generator, "a site added", RosterEdit::Add(site))?;
    let name = KeyName::parse(&format!("{}/{id}/a", generator.replayer.keys.election));
    let name = name.map_err(|_| Error::UnsuitableNight)?;
    let key = SignerKey::from_seed(name, *b"the key of a site added at night");
    generator.enrol(&id, &key)?;
    let sheet = generator.sheet(&template)?;
    generator.submit("the added site's report", &id, &[&key], sheet)
}

/// A group withdraws. From then on a precinct's cells of that group are flagged.
fn withdraw_group(generator: &mut Generator<'_, '_>) -> Result<(), Error> {
    let unit = generator.next_precinct()?;
    let sheet = generator.sheet(&unit)?;
    let counts = sheet.column(ColumnId::FIRST).iter();
    let smallest = counts
        .filter(|(_, size)| *size > 0)
        .min_by_key(|(_, size)| *size);
    let group = smallest.and_then(|(cell, _)| cell.group.clone());
    let group = group.ok_or(Error::UnsuitableNight)?;
    edit_roster(generator, "a group withdrawn", RosterEdit::Withdraw(group))
}

/// Two precincts of one county meet as one.
fn merge_precincts(generator: &mut Generator<'_, '_>) -> Result<(), Error> {
    let from = generator.next_precinct()?;
    let county = generator.county_of(&from);
    let into = loop {
        let into = generator.next_precinct()?;
        if generator.county_of(&into) == county {
            break into;
        }
    };
    let delegates_of = |unit: &UnitId| match generator.roster.unit(unit).map(|unit| &unit.kind) {
        Some(UnitKind::Precinct { size, .. }) => Delegates::of_sum(size.unwrap_or(0)),
        Some(UnitKind::Satellite { .. }) | None => Delegates::ZERO,
    };
    let delegates = delegates_of(&from).checked_add(delegates_of(&into));
    let delegates = delegates.ok_or(Error::UnsuitableNight)?;
    generator.void("met with another precinct", &from)?;
    let merge = RosterEdit::Merge {
        from,
        into,
        delegates,
    };
    edit_roster(generator, "two precincts merged", merge)
}

/// A site closes because no caucus was held there.
fn close_site(generator: &mut Generator<'_, '_>) -> Result<(), Error> {
    let unit = generator.next_precinct()?;
    generator.void("nobody met there", &unit)?;
    edit_roster(generator, "a site closed", RosterEdit::Close(unit))
}

fn edit_roster(
    generator: &mut Generator<'_, '_>,
    what: &'static str,
    roster_edit: RosterEdit,
) -> Result<(), Error> {
    generator.record_as_two(Role::Registrar, what, |header| {
        Leaf::Roster(RosterChange {
            header,
            edit: roster_edit,
            reason: reason("decided on the night"),
        })
    })
}

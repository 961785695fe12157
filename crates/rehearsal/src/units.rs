//! Reads the chairs' keys, and decides which units a drill may play. It never reports over a real chair or another drill.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use caucus::{Roster, Unit, UnitId, count_with_noun};
use cluster_client::{Advise, CliError, CliResult, Narrator, OrFail, file_io};
use drill::{Plan, UnitPlan};
use files::whole::{self, Access};
use rayon::prelude::*;
use receipt::{Election, VoucherCode};
use setup::UnitKeys;
use tlog::SignerKey;

use crate::records::VerifiedLog;
use crate::words::{first_few, unit_label};

/// The list of units that a drill has begun to play. It lies beside the chairs' keys, which all drills share. The log
/// cannot tell: a unit whose call or photograph still waits has no report.
pub(crate) const PLAYED_FILE: &str = "played-by-drills.txt";

pub(crate) type TelephoneCodes = BTreeMap<UnitId, Vec<VoucherCode>>;

/// The units that have no report and no earlier drill, and whose valid cards are in the folder `chairs`.
pub(crate) fn playable_units(
    narrator: impl Narrator,
    log: &VerifiedLog<'_>,
    roster: &Roster,
    chairs: &Path,
) -> CliResult<BTreeSet<UnitId>> {
    const ADVICE: &str = "give this rehearsal's folder `sealed/chairs` with --chairs; after `tally rehearse` it is `chairs`";
    std::fs::read_dir(chairs)
        .or_unreadable(chairs)
        .advise(ADVICE)?;
    let played_units = read_played(chairs)?;
    let mut units: Vec<&Unit> = Vec::new();
    for unit in roster.units() {
        let id = &unit.id;
        if !id.is_canary() && !played_units.contains(id) && log.view.head(id)?.is_none() {
            units.push(unit);
        }
    }
    let have_cards = units.par_iter().map(|unit| {
        read_signing_keys(chairs, &unit.id).map_or(Ok(false), |keys| are_in_force(log, &keys))
    });
    let have_cards: Vec<_> = have_cards.collect();
    let mut playable = BTreeSet::new();
    let mut without_cards = Vec::new();
    for (unit, has_cards) in units.into_iter().zip(have_cards) {
        if has_cards? {
            playable.insert(unit.id.clone());
        } else {
            without_cards.push(unit_label(roster, unit));
        }
    }
    let message = format!(
        "`{}` lacks the valid cards of {}",
        chairs.display(),
        count_with_noun(without_cards.len(), "precinct")
    );
    match (without_cards.is_empty(), playable.is_empty()) {
        (true, _) => {}
        (false, true) => return Err(CliError::usage(message).advise(ADVICE)),
        (false, false) => narrator.warn(&format!(
            "{message}, which the drill leaves out: {}",
            first_few(&without_cards)
        )),
    }
    Ok(playable)
}

/// The unused telephone codes of each unit that has a player.
pub(crate) fn players_codes(
    log: &VerifiedLog<'_>,
    chairs: &Path,
    plan: &Plan,
) -> CliResult<TelephoneCodes> {
    let mut codes = TelephoneCodes::new();
    for UnitPlan { unit, .. } in plan.units.iter().filter(|it| it.player.is_some()) {
        for code in read_codes(chairs, &unit.id)? {
            let voucher = log.view.voucher(&unit.id, &code)?;
            if voucher.is_some_and(|it| it.used_by.is_none()) {
                codes.entry(unit.id.clone()).or_default().push(code);
            }
        }
    }
    Ok(codes)
}

/// The units of a plan that a run plays.
#[derive(Debug)]
pub struct UnitsOfRun {
    pub(crate) election: Arc<Election>,
    pub(crate) keys: BTreeMap<UnitId, [SignerKey; 2]>,
    /// The ids of the others.
    pub(crate) left_out_ids: Vec<String>,
}

/// Reads a unit's keys and telephone codes from the folder `chairs`.
pub fn read_unit_keys(chairs: &Path, unit: &UnitId) -> CliResult<UnitKeys> {
    let [chair, secretary] = read_signing_keys(chairs, unit)?;
    Ok(UnitKeys {
        chair,
        spare: read_key(&chairs.join(format!("{unit}.b.key")))?,
        secretary,
        vouchers: read_codes(chairs, unit)?,
    })
}

/// The keys with which a drill signs: the chair's and the secretary's.
pub(crate) fn read_signing_keys(chairs: &Path, unit: &UnitId) -> CliResult<[SignerKey; 2]> {
    let read = |extension: &str| read_key(&chairs.join(format!("{unit}.{extension}")));
    Ok([read("key")?, read("s.key")?])
}

fn read_codes(chairs: &Path, unit: &UnitId) -> CliResult<Vec<VoucherCode>> {
    let file = chairs.join(format!("{unit}.vouchers"));
    let text = file_io::read_text(&file)?;
    let codes: Result<_, _> = text.lines().map(VoucherCode::parse).collect();
    codes.or_unreadable(&file)
}

/// Reads an unencrypted key of a rehearsal or a development election.
pub fn read_key(file: &Path) -> CliResult<SignerKey> {
    SignerKey::from_secret_text(file_io::read_text(file)?.trim_end()).or_unreadable(file)
}

/// Whether the chair's and the secretary's key may still sign.
pub(crate) fn are_in_force(
    log: &VerifiedLog<'_>,
    [chair, secretary]: &[SignerKey; 2],
) -> CliResult<bool> {
    let is_in_force = |key: &tlog::VerifierKey| {
        let in_force = log.view.keys_in_force_named(key.name().as_str());
        in_force.map(|keys| keys.contains(&key.into()))
    };
    Ok(is_in_force(chair.verifier())? && is_in_force(secretary.verifier())?)
}

pub(crate) fn read_played(chairs: &Path) -> CliResult<BTreeSet<UnitId>> {
    let path = chairs.join(PLAYED_FILE);
    if !path.exists() {
        return Ok(BTreeSet::new());
    }
    let text = file_io::read_text(&path)?;
    Ok(text.lines().flat_map(UnitId::parse).collect())
}

pub(crate) fn mark_played<'u>(
    chairs: &Path,
    units: impl Iterator<Item = &'u UnitId>,
) -> CliResult<()> {
    let mut played_units = read_played(chairs)?;
    played_units.extend(units.cloned());
    let path = chairs.join(PLAYED_FILE);
    let text = files::text::joined(&played_units, "\n") + "\n";
    whole::replace(&path, text.as_bytes(), Access::Owner).or_unwritable(&path)
}

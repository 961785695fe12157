//! Reads the chairs' keys, and decides which units a drill may play. It never reports over a real chair or another drill.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use caucus::{Roster, UnitId, count_with_noun};
use cluster_client::{Advise, CliError, CliResult, Narrator, OrFail, file_io};
use files::whole::{self, Access};
use receipt::{Election, VoucherCode};
use setup::UnitKeys;
use tlog::SignerKey;

use crate::records::VerifiedLog;
use crate::words::{first_few, unit_label};

/// The list of units that a drill has begun to play. It lies beside the chairs' keys, which all drills share. The log
/// cannot tell: a unit whose call or photograph still waits has no report.
pub(crate) const PLAYED_FILE: &str = "played-by-drills.txt";

/// The unused telephone codes of each unit that can be played.
pub(crate) type TelephoneCodes = BTreeMap<UnitId, Vec<VoucherCode>>;

/// The units that have no report and no earlier drill, and whose valid cards are in the folder `chairs`.
pub(crate) fn playable_units(
    narrator: impl Narrator,
    log: &VerifiedLog<'_>,
    roster: &Roster,
    chairs: &Path,
) -> CliResult<TelephoneCodes> {
    const ADVICE: &str = "give this rehearsal's folder `sealed/chairs` with --chairs; after `tally rehearse` it is `chairs`";
    std::fs::read_dir(chairs)
        .or_unreadable(chairs)
        .advise(ADVICE)?;
    let mut playable = TelephoneCodes::new();
    let mut without_cards = Vec::new();
    let played_units = read_played(chairs)?;
    for unit in roster.units() {
        if unit.id.is_canary()
            || played_units.contains(&unit.id)
            || log.view.head(&unit.id)?.is_some()
        {
            continue;
        }
        match unused_codes(log, chairs, &unit.id)? {
            Some(codes) => {
                playable.insert(unit.id.clone(), codes);
            }
            None => without_cards.push(unit_label(roster, unit)),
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

/// `None` if the folder lacks the unit's valid cards.
fn unused_codes(
    log: &VerifiedLog<'_>,
    chairs: &Path,
    unit: &UnitId,
) -> CliResult<Option<Vec<VoucherCode>>> {
    let keys = match read_unit_keys(chairs, unit) {
        Ok(keys) if are_in_force(log, &keys)? => keys,
        Ok(_) | Err(_) => return Ok(None),
    };
    let mut codes = Vec::new();
    for code in keys.vouchers {
        let voucher = log.view.voucher(unit, &code)?;
        if voucher.is_some_and(|it| it.used_by.is_none()) {
            codes.push(code);
        }
    }
    Ok(Some(codes))
}

/// The units of a plan that a run plays.
#[derive(Debug)]
pub struct UnitsOfRun {
    pub(crate) election: Arc<Election>,
    pub(crate) keys: BTreeMap<UnitId, UnitKeys>,
    /// The ids of the others.
    pub(crate) left_out_ids: Vec<String>,
}

/// Reads a unit's keys and telephone codes from the folder `chairs`.
pub fn read_unit_keys(chairs: &Path, unit: &UnitId) -> CliResult<UnitKeys> {
    let file = |extension: &str| chairs.join(format!("{unit}.{extension}"));
    let key_a = read_key(&file("key"))?;
    let key_b = read_key(&file("b.key"))?;
    let key_s = read_key(&file("s.key"))?;
    let codes = file_io::read_text(&file("vouchers"))?;
    let vouchers: Result<_, _> = codes.lines().map(VoucherCode::parse).collect();
    let vouchers = vouchers.or_unreadable(&file("vouchers"))?;
    Ok(UnitKeys {
        chair: key_a,
        spare: key_b,
        secretary: key_s,
        vouchers,
    })
}

/// Reads an unencrypted key of a rehearsal or a development election.
pub fn read_key(file: &Path) -> CliResult<SignerKey> {
    SignerKey::from_secret_text(file_io::read_text(file)?.trim_end()).or_unreadable(file)
}

/// Whether the chair's and the secretary's key may still sign.
pub(crate) fn are_in_force(log: &VerifiedLog<'_>, keys: &UnitKeys) -> CliResult<bool> {
    let is_in_force = |key: &tlog::VerifierKey| {
        let in_force = log.view.keys_in_force_named(key.name().as_str());
        in_force.map(|keys| keys.contains(&key.into()))
    };
    Ok(is_in_force(keys.chair.verifier())? && is_in_force(keys.secretary.verifier())?)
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

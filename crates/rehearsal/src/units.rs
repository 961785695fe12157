//! Decides which units a drill may play, so that it never reports over a real chair or another drill.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use caucus::{Roster, UnitId, counted};
use cluster_client::{Advise, CliError, CliResult, Narrator, OrFail, file_io};
use drill::{Journal, Plan};
use files::whole::{self, Access};
use receipt::{Election, VoucherCode};
use setup::UnitKeys;

use crate::keys::read_unit_keys;
use crate::verified_log::VerifiedLog;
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
    let played = read_played(chairs)?;
    for unit in roster.units() {
        if unit.id.is_canary() || played.contains(&unit.id) || log.view.head(&unit.id)?.is_some() {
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
        counted(without_cards.len(), "precinct")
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

/// The units of a plan that a run plays, and the others.
#[derive(Debug)]
pub struct UnitsOfRun {
    pub(crate) election: Arc<Election>,
    pub(crate) keys: BTreeMap<UnitId, UnitKeys>,
    /// The ids of the others.
    pub(crate) left_out: Vec<String>,
}

impl UnitsOfRun {
    /// The first run leaves out the units that have got a report, new cards or another drill since the plan was made.
    /// Later runs leave out the same units.
    pub(crate) fn choose(
        log: &VerifiedLog<'_>,
        chairs: &Path,
        journal: &Journal,
        plan: &Plan,
    ) -> CliResult<Self> {
        let mut units = Self {
            election: Arc::new(log.election.clone()),
            keys: BTreeMap::new(),
            left_out: Vec::new(),
        };
        let played = read_played(chairs)?;
        let skipped = journal.left_out();
        for id in plan.units.iter().map(|it| &it.unit.id) {
            let keys = read_unit_keys(chairs, id)
                .advise("give the folder of the chairs' keys with --chairs DIR")?;
            let should_play = if journal.0.is_empty() {
                log.view.head(id)?.is_none() && !played.contains(id) && are_in_force(log, &keys)?
            } else {
                !skipped.contains(id.as_str())
            };
            if should_play {
                units.keys.insert(id.clone(), keys);
            } else {
                units.left_out.push(id.to_string());
            }
        }
        Ok(units)
    }
}

/// Whether the chair's and the secretary's key may still sign.
fn are_in_force(log: &VerifiedLog<'_>, keys: &UnitKeys) -> CliResult<bool> {
    let is_in_force = |key: &tlog::VerifierKey| {
        log.view
            .keys_in_force(key.name().as_str())
            .map(|keys| keys.contains(&key.into()))
    };
    Ok(is_in_force(keys.a.verifier())? && is_in_force(keys.s.verifier())?)
}

fn read_played(chairs: &Path) -> CliResult<BTreeSet<UnitId>> {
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
    let mut played = read_played(chairs)?;
    played.extend(units.cloned());
    let lines: Vec<&str> = played.iter().map(UnitId::as_str).collect();
    let path = chairs.join(PLAYED_FILE);
    let text = lines.join("\n") + "\n";
    whole::replace(&path, text.as_bytes(), Access::Owner).or_unwritable(&path)
}

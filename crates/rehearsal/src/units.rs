//! Decides which units a drill may play, so that it never reports over a real chair or another drill.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{Unit, UnitId};
use drill::Journal;
use ledger::{Fault, Tables, View};
use receipt::VoucherCode;
use setup::UnitKeys;

use crate::played_units;

/// The unused telephone codes of each unit that can be played.
pub type TelephoneCodes = BTreeMap<UnitId, Vec<VoucherCode>>;

/// The units that have no report and no earlier drill: first those with valid cards, then the ids of the others.
/// `keys_of` reads a unit's cards from the folder `keys_folder`.
pub fn playable_units(
    view: &View<'_, impl Tables>,
    keys_folder: &Path,
    keys_of: impl Fn(&UnitId) -> Option<UnitKeys>,
) -> Result<(TelephoneCodes, Vec<String>), Fault> {
    let mut playable = TelephoneCodes::new();
    let mut without_cards = Vec::new();
    let played = played_units::read(keys_folder);
    for Unit { id, .. } in view.units()? {
        if id.is_canary() || played.contains(&id) || view.head(&id)?.is_some() {
            continue;
        }
        match keys_of(&id) {
            Some(keys) if are_in_force(view, &keys)? => {
                let mut codes = Vec::new();
                for code in keys.vouchers {
                    let voucher = view.voucher(&id, &code)?;
                    if voucher.is_some_and(|it| it.used_by.is_none()) {
                        codes.push(code);
                    }
                }
                playable.insert(id, codes);
            }
            Some(_) | None => without_cards.push(id.to_string()),
        }
    }
    Ok((playable, without_cards))
}

/// The units of a plan that a run plays, and the others.
#[derive(Debug, Default)]
pub struct UnitsOfRun {
    pub keys: BTreeMap<UnitId, UnitKeys>,
    /// The ids of the others.
    pub left_out: Vec<String>,
}

impl UnitsOfRun {
    /// The first run leaves out the units that have got a report, new cards or another drill since the plan was made.
    /// Later runs leave out the same units.
    pub fn choose(
        view: &View<'_, impl Tables>,
        keys_folder: &Path,
        journal: &Journal,
        planned: Vec<(UnitId, UnitKeys)>,
    ) -> Result<Self, Fault> {
        let mut units = Self::default();
        let played = played_units::read(keys_folder);
        let skipped = journal.left_out();
        for (id, keys) in planned {
            let should_play = if journal.0.is_empty() {
                view.head(&id)?.is_none() && are_in_force(view, &keys)? && !played.contains(&id)
            } else {
                !skipped.contains(id.as_str())
            };
            if should_play {
                units.keys.insert(id, keys);
            } else {
                units.left_out.push(id.to_string());
            }
        }
        Ok(units)
    }
}

/// Whether the chair's and the secretary's key may still sign.
fn are_in_force(view: &View<'_, impl Tables>, keys: &UnitKeys) -> Result<bool, Fault> {
    let is_in_force = |key: &tlog::VerifierKey| {
        view.keys_in_force(key.name().as_str())
            .map(|keys| keys.contains(&key.into()))
    };
    Ok(is_in_force(keys.a.verifier())? && is_in_force(keys.s.verifier())?)
}

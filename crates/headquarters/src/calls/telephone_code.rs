//! Finds the voucher code that a chair dictates, and with it her precinct.

use std::collections::BTreeSet;

use caucus::UnitId;
use ledger::{Fault, Tables};
use receipt::VoucherCode;
use serde::{Deserialize, Serialize};

use crate::answer::Refusal;
use crate::queries::Headquarters;

/// How many pairs of a unit and a code one search may compare. This takes about 50 ms.
const MAX_COMPARISONS: usize = 1 << 17;

/// A voucher that matches the typed code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FoundCode {
    /// Its precinct.
    pub unit: String,
    /// The precinct's name.
    pub name: String,
    /// All 18 symbols.
    pub code: String,
    /// Whether a report has used it, so that the chair has to read out another one.
    pub used: bool,
}

impl<T: Tables> Headquarters<'_, T> {
    /// Finds the voucher that begins with `code_prefix`. None if there is no such voucher, or if more has to be typed. If the
    /// precinct is known, `unit` names it, and fewer symbols are enough.
    pub fn find_code(
        &self,
        code_prefix: &str,
        unit: Option<&str>,
    ) -> Result<Result<Option<FoundCode>, Refusal>, Fault> {
        let codes = match VoucherCode::beginning_with(code_prefix) {
            Ok(codes) => codes,
            Err(error) => return Ok(Err(Refusal::malformed(error.to_string()))),
        };
        let Ok(unit) = unit.map(UnitId::parse).transpose() else {
            return Ok(Ok(None));
        };
        let vouchers = self.rows.ledger().vouchers(unit.as_ref())?;
        let units: BTreeSet<UnitId> = vouchers.iter().map(|it| it.unit.clone()).collect();
        if units.len().saturating_mul(codes.len()) > MAX_COMPARISONS {
            return Ok(Ok(None));
        }
        let hashes: BTreeSet<_> = vouchers.iter().map(|voucher| voucher.hash).collect();
        let mut pairs = codes
            .iter()
            .flat_map(|code| units.iter().map(move |unit| (unit, code, code.hash(unit))));
        let Some((unit, code, hash)) = pairs.find(|(_, _, hash)| hashes.contains(hash)) else {
            return Ok(Ok(None));
        };
        let listed_unit = self.rows.ledger().unit_on_roster(unit)?;
        let mut matching = vouchers.iter().filter(|voucher| voucher.hash == hash);
        Ok(Ok(Some(FoundCode {
            unit: unit.to_string(),
            name: listed_unit.map_or_else(|| unit.to_string(), |unit| unit.name),
            code: code.to_string(),
            used: matching.any(|voucher| voucher.used_by.is_some()),
        })))
    }
}

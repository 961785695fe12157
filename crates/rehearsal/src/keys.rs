//! Reads the unencrypted keys of a rehearsal or a development election.

use std::path::Path;

use caucus::UnitId;
use cluster_client::{CliResult, OrFail, file_io};
use receipt::VoucherCode;
use setup::UnitKeys;
use tlog::SignerKey;

/// Reads a unit's keys and telephone codes from the folder `chairs`.
pub fn read_unit_keys(chairs: &Path, unit: &UnitId) -> CliResult<UnitKeys> {
    let file = |extension: &str| chairs.join(format!("{unit}.{extension}"));
    Ok(UnitKeys {
        a: read_key(&file("key"))?,
        b: read_key(&file("b.key"))?,
        s: read_key(&file("s.key"))?,
        vouchers: read_vouchers(&file("vouchers"))?,
    })
}

pub fn read_key(file: &Path) -> CliResult<SignerKey> {
    SignerKey::from_secret_text(file_io::read_text(file)?.trim_end()).or_unreadable(file)
}

fn read_vouchers(file: &Path) -> CliResult<Vec<VoucherCode>> {
    let parse = |line: &str| VoucherCode::parse(line).or_unreadable(file);
    file_io::read_text(file)?.lines().map(parse).collect()
}

//! A program that was written against the released libraries. `client/tests/released_paths.rs` imports all their paths.

mod verifier;

use std::process::ExitCode;

use anyhow::ensure;

use super::night::StoredNight;

/// The released program must accept a receipt of the night.
pub(super) fn check_released_program(night: &StoredNight) -> anyhow::Result<()> {
    let (receipts, bundle) = (night.receipts()?, night.path("election/bundle"));
    let code = verifier::run(&receipts[0], &bundle, &night.fingerprint);
    ensure!(
        code == ExitCode::SUCCESS,
        "the released program refuses `{}`",
        receipts[0].display()
    );
    Ok(())
}

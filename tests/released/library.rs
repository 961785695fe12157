//! Code that was written against the released libraries. If a public path is missing, these tests do not compile:
//! keep the old name as a deprecated alias.

mod verifier;

#[expect(
    unused_imports,
    deprecated,
    reason = "the imports only prove that the paths exist"
)]
mod paths {
    include!("gen/library_paths.rs");
}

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

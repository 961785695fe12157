//! Opens the election of a drill, and reads its verified log.

use admin::auditor::log::verify::{verify_and_read, verify_failure};
use ledger::View;
use receipt::{ElectionKind, Fingerprint};
use rehearsal::VerifiedLog;

use crate::cli::auditor::log::verify::LogSource;
use crate::cli::shared::{
    BundleFlags, CliError, CliResult, NetworkAndBundleFlags, Output, Progress, ReadKeyFlag, trust,
};

/// The fingerprint of the saved bundle, which must be that of a rehearsal. This connects to no node.
pub(super) fn expect_rehearsal(trust: &BundleFlags) -> CliResult<Fingerprint> {
    let election = trust::open_bundle(trust)?.election;
    if election.kind() == ElectionKind::Live {
        return Err(CliError::usage(format!(
            "`{}` is a live election; no node was contacted",
            election.id()
        ))
        .why("a drill sends invented reports, which would count")
        .advise("source the `tally.env` of a rehearsal, or run `tally rehearse --drill`"));
    }
    Ok(Fingerprint::of(*election.genesis()))
}

pub(in crate::cli::guided) const fn node_source(
    remote: NetworkAndBundleFlags,
    reader: ReadKeyFlag,
) -> LogSource {
    LogSource {
        from: None,
        remote,
        reader,
    }
}

/// Verifies the log as `tally log verify` does, and lets `inspect` look at it.
pub(in crate::cli::guided) async fn read<R>(
    output: Output,
    source: &LogSource,
    inspect: impl FnOnce(&VerifiedLog<'_>) -> CliResult<R>,
) -> CliResult<R> {
    let (folder, bundle, election) = &source.open(output).await?;
    let precincts = election.latest().roster().real_units().count();
    let progress = Progress::start(output, "verifying the log of", precincts, "precincts");
    verify_and_read(folder, bundle, election, |_, state| {
        drop(progress);
        inspect(&VerifiedLog {
            folder,
            bundle,
            election,
            view: View::new(state),
        })
    })
    .map_err(|error| verify_failure(folder.path(), &error))?
}

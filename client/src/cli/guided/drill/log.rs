//! Opens the election of a drill, and reads its verified log.

use std::path::Path;

use admin::auditor::log::folder::Folder;
use admin::auditor::log::verify::{State, verify_and_read};
use ledger::{Fault, View};
use receipt::{Bundle, Election, ElectionKind, Fingerprint};

use crate::cli::auditor::log::verify::{LogSource, election_of, verify_failure};
use crate::cli::shared::{
    BundleFlags, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, ReadKeyFlag,
    trust,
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

pub(super) struct VerifiedLog<'l> {
    pub(super) path: &'l Path,
    pub(super) bundle: &'l Bundle,
    pub(super) election: &'l Election,
    pub(super) view: View<'l, State<'l>>,
}

pub(super) fn node_source(remote: &NetworkAndBundleFlags, reader: &ReadKeyFlag) -> LogSource {
    LogSource {
        from: None,
        remote: remote.clone(),
        reader: reader.clone(),
    }
}

/// Verifies the log as `tally log verify` does, and lets `inspect` look at it.
pub(super) async fn read<R>(
    output: Output,
    source: &LogSource,
    inspect: impl FnOnce(&VerifiedLog<'_>) -> CliResult<R>,
) -> CliResult<R> {
    let verify = |path: &Path, trust: &BundleFlags| {
        let folder = Folder::at(path);
        let (bundle, election) = &election_of(&folder, trust)?;
        verify_and_read(&folder, bundle, election, |_, state| {
            inspect(&VerifiedLog {
                path,
                bundle,
                election,
                view: View::new(state),
            })
        })
        .map_err(|error| verify_failure(path, &error))?
    };
    source.read(output, verify).await
}

pub(super) const READ_ERROR: &str = "cannot read the log";

/// Something that every log with a manifest has.
pub(super) fn require_some<T>(result: Result<Option<T>, Fault>) -> CliResult<T> {
    result
        .or_fail(Exit::Failed, READ_ERROR)?
        .ok_or_else(|| CliError::new(Exit::CannotVerify, "the log is empty"))
}

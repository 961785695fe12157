//! Finds the log's sources, which are nodes or web servers with its files, and the bundle to verify it with.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use admin::auditor::log::archive::{ArchiveError, write_fork_evidence};
use admin::auditor::log::folder::Folder;
use admin::auditor::log::source::{LogLocation, WebSource};
use cluster_client::answer::NodeFailure;
use receipt::{Bundle, Election, Fingerprint};
use tempfile::TempDir;

use crate::cli::shared::args::{BundleFlags, NetworkFlags};
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, ReadKeyFlag, file_io, trust};

pub(super) fn is_web(from: &str) -> bool {
    from.starts_with("http://") || from.starts_with("https://")
}

/// The web servers at these addresses, or the nodes if no address was given. Only nodes get signed requests: a web
/// server could read the figures with them.
pub(in crate::cli) fn sources(
    output: Output,
    addresses: &[String],
    network: &NetworkFlags,
    reader: &ReadKeyFlag,
) -> CliResult<Vec<LogLocation>> {
    if addresses.is_empty() {
        return Ok(LogLocation::nodes(&reader.connect(output, network)?));
    }
    let servers = web_servers(addresses, network)?;
    Ok(servers.into_iter().map(LogLocation::Web).collect())
}

/// Connects to the web servers at these addresses. If `--ca` is given, it verifies their certificates.
pub(super) fn web_servers(
    addresses: &[String],
    network: &NetworkFlags,
) -> CliResult<Vec<WebSource>> {
    let ca_pem = network.ca.as_deref().map(file_io::read).transpose()?;
    let open = |address: &String| {
        WebSource::open(address, ca_pem.as_deref())
            .or_fail(Exit::Usage, "cannot set up the connection")
    };
    addresses.iter().map(open).collect()
}

/// The fingerprint to check a bundle against: the given one, else that of the bundle in `--bundle`, else that of the
/// archive's bundle.
pub(in crate::cli) fn expected_fingerprint(
    trust: &BundleFlags,
    archive: &Path,
) -> CliResult<Fingerprint> {
    if let Some(fingerprint) = trust::expected_fingerprint(trust)? {
        return Ok(fingerprint);
    }
    let bundle_folder = Folder::at(archive).bundle_path();
    if !bundle_folder.is_dir() {
        return Err(CliError::usage("no election to archive")
            .why("neither a fingerprint nor a bundle was given")
            .advise("give --fingerprint CODE, as it was published before the night"));
    }
    let opened = trust::open_at(&bundle_folder, None)?;
    Ok(Fingerprint::of(*opened.election.genesis()))
}

/// How to prove that a later manifest version took effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::cli) enum ActivationProof {
    ByReceipt,
    /// By the leaves, which are replayed after they were fetched. This also works for archives of earlier releases,
    /// whose receipts do not prove it.
    ByReplay,
}

/// The first bundle from these sources that is valid for the fingerprint.
pub(in crate::cli) async fn fetch_bundle(
    sources: &[LogLocation],
    fingerprint: Fingerprint,
    proof: ActivationProof,
) -> CliResult<(Bundle, Election)> {
    let mut failure = CliError::new(Exit::NoAnswer, "no source sent the election bundle");
    for source in sources {
        let bundle = match source.bundle().await {
            Ok(bundle) => bundle,
            Err(node_error) => {
                failure = failure.why(format!("{}: {node_error}", source.name()));
                continue;
            }
        };
        match Election::open(&bundle, fingerprint) {
            Ok(election) => {
                let (proven_bundle, election) = source.add_version_receipts(bundle, election).await;
                let election = match proof {
                    ActivationProof::ByReceipt => election,
                    ActivationProof::ByReplay => {
                        Election::open(&without_receipts(&proven_bundle), fingerprint)
                            .unwrap_or(election)
                    }
                };
                return Ok((proven_bundle, election));
            }
            Err(error) => {
                let source = source.name();
                failure.exit = Exit::Invalid;
                failure = failure
                    .why(format!("`{source}` serves another election: {error}"))
                    .advise("check the addresses and the fingerprint");
            }
        }
    }
    Err(failure)
}

/// The bundle without its receipts, so that each version takes effect at its stated leaf. The replay of the leaves
/// checks this.
fn without_receipts(bundle: &Bundle) -> Bundle {
    let mut copy = bundle.clone();
    for manifest in &mut copy.manifests {
        manifest.receipt = None;
    }
    copy
}

/// The failure if an archive was not written. If the log was forked, it saves both checkpoints as evidence.
pub(super) fn archive_failure(folder: &Folder, source: &str, error: &ArchiveError) -> CliError {
    let what = format!("the log of `{source}` was not archived");
    match error {
        ArchiveError::Source(NodeFailure::Misbehaved(_)) | ArchiveError::Checkpoint(_) => {
            CliError::invalid(what).caused_by(error)
        }
        ArchiveError::Source(trouble) => match trouble.embargo_notice() {
            Some(notice) => trust::embargo_failure("fetch the log", notice),
            None => CliError::new(Exit::NoAnswer, what).caused_by(error),
        },
        ArchiveError::File(_) => CliError::invalid(what)
            .caused_by(error)
            .advise("archive into an empty folder, and keep this one if you need its checkpoint"),
        ArchiveError::Forked(fork) => {
            let failure = CliError::invalid(what).caused_by(error);
            match write_fork_evidence(folder, fork) {
                Ok(file) => failure.advise(format!(
                    "both are signed: show `{}` to the party, the campaigns and the press",
                    file.display()
                )),
                Err(error) => failure.caused_by(&error),
            }
        }
        ArchiveError::Recovered { .. } => CliError::usage(what).caused_by(error),
        ArchiveError::Disk(_) | ArchiveError::Bundle(_) => {
            let what = format!("cannot copy the log into `{}`", folder.path().display());
            CliError::new(Exit::Failed, what)
                .caused_by(error)
                .advise("make room or allow writing there, and run the command again")
        }
    }
}

/// A new folder for temporary files, deleted when it is dropped. It may get a log under embargo, and a killed command
/// leaves it behind, so only its owner can open it.
pub(in crate::cli) fn temporary_folder() -> CliResult<TempDir> {
    let private = Permissions::from_mode(0o700);
    let folder = tempfile::Builder::new().permissions(private).tempdir();
    folder.or_fail(Exit::Failed, "cannot create a temporary folder")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_folder_is_closed_to_other_users() {
        let folder = temporary_folder().unwrap();
        let mode = folder.path().metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o700);
    }
}

//! Copies the log and its bundle from the first source that has them.

use std::cmp::Reverse;

use cluster_client::answer::NodeFailure;
use cluster_client::bundle::with_manifest_receipts;
use cluster_client::{CliError, CliResult, Exit, Narrator, embargo_failure};
use futures::future::join_all;
use receipt::{Bundle, Election, Fingerprint, ReceiptLevel};

use super::archive::{Archive, ArchiveError, ArchiveUpdate, valid_checkpoint, write_fork_evidence};
use super::folder::Folder;
use super::source::LogLocation;
use super::verify::verify_checkpoint;

/// How to prove that a later manifest version took effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ActivationProof {
    ByReceipt,
    /// By the leaves, which are replayed after they were fetched. This also works for archives of earlier releases,
    /// whose receipts do not prove it.
    ByReplay,
}

/// The first bundle from these sources that is valid for the fingerprint.
pub async fn fetch_bundle(
    sources: &[LogLocation],
    fingerprint: Fingerprint,
    proof: ActivationProof,
) -> CliResult<(Bundle, Election)> {
    fetch_bundle_reusing(sources, fingerprint, proof, None).await
}

async fn fetch_bundle_reusing(
    sources: &[LogLocation],
    fingerprint: Fingerprint,
    proof: ActivationProof,
    known: Option<&Election>,
) -> CliResult<(Bundle, Election)> {
    let mut failure = no_source_failure("the election bundle", sources);
    for source in sources {
        let bundle = match source.bundle().await {
            Ok(bundle) => bundle,
            Err(node_error) => {
                failure = failure.why(format!("{}: {node_error}", source.name()));
                continue;
            }
        };
        match Election::open_reusing(&bundle, fingerprint, known) {
            Ok(election) => {
                // Only nodes send the receipts of later versions apart from the bundle.
                let (bundle, election) = match source {
                    LogLocation::Node { connections, .. } => {
                        with_manifest_receipts(connections, bundle, election).await
                    }
                    LogLocation::Web(_) => (bundle, election),
                };
                // The first version needs no proof.
                if proof == ActivationProof::ByReplay && election.versions().len() > 1 {
                    let copy = without_receipts(&bundle);
                    let unproven = Election::open_reusing(&copy, fingerprint, Some(&election));
                    return Ok((bundle, unproven.unwrap_or(election)));
                }
                return Ok((bundle, election));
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

fn no_source_failure(subject: &str, sources: &[LogLocation]) -> CliError {
    let advice = if matches!(sources.first(), Some(LogLocation::Web(_))) {
        "check the address and that the server has the whole archive, then run the command again"
    } else {
        "run `tally status` to see what is wrong with the nodes, then run the command again"
    };
    CliError::new(Exit::NoAnswer, format!("no source sent {subject}")).advise(advice)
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

/// Continues the folder from the first source that responds.
pub async fn download(
    folder: Folder,
    sources: &[LogLocation],
    bundle: &Bundle,
    election: &Election,
) -> CliResult<Archive> {
    let mut archive = Archive::open(folder)?;
    let mut failure = no_source_failure("the log", sources);
    for source in sources {
        let name = source.name();
        match archive.update_from(source, election).await {
            Ok(ArchiveUpdate::Grown { .. } | ArchiveUpdate::NoNewLeaves { .. }) => {
                let written = archive.write_bundle(bundle, election);
                written.map_err(|error| archive_failure(archive.folder(), &name, &error))?;
                return Ok(archive);
            }
            Ok(ArchiveUpdate::NoCheckpoint) => {
                failure.exit = Exit::CannotVerify;
                failure = failure
                    .why(format!("{name}: no checkpoint yet"))
                    .advise("run the command again when the log has a checkpoint");
            }
            Err(error) => {
                let source_failure = archive_failure(archive.folder(), &name, &error);
                if source_failure.exit != Exit::NoAnswer {
                    return Err(source_failure);
                }
                failure = failure.why(format!("{name}: {error}"));
            }
        }
    }
    Err(failure)
}

/// Copies the log into memory from the source with the most leaves, because another may hold back the newest. Among
/// equal sizes the final level comes first.
pub async fn download_longest(
    narrator: impl Narrator,
    sources: &[LogLocation],
    election: &Election,
    proof: ActivationProof,
) -> CliResult<Archive> {
    let ranks = join_all(sources.iter().map(|source| rank(source, election))).await;
    let mut ranked_sources: Vec<_> = sources.iter().zip(ranks).collect();
    ranked_sources.sort_by_key(|(_, rank)| Reverse(*rank));
    let fingerprint = Fingerprint::of(*election.genesis());
    let mut failures: Vec<CliError> = Vec::new();
    for (source, _) in ranked_sources {
        let folder = Folder::in_memory(source.name());
        let source = std::slice::from_ref(source);
        // Its own bundle has every manifest version among its leaves.
        let archive = match fetch_bundle_reusing(source, fingerprint, proof, Some(election)).await {
            Ok((bundle, election)) => download(folder, source, &bundle, &election).await,
            Err(failure) => Err(failure),
        };
        match archive {
            Ok(archive) => {
                for failure in failures.iter().filter(|it| it.exit == Exit::Invalid) {
                    narrator.warn(&format!("{}: {}", failure.what, failure.why.join(": ")));
                }
                return Ok(archive);
            }
            Err(failure) => failures.push(failure),
        }
    }
    let failures = failures.into_iter();
    let failure = failures.reduce(|first, next| first.why_each(next.why));
    let mut failure = failure.unwrap_or_else(|| CliError::usage("no nodes were given"));
    failure.why.dedup();
    Err(failure)
}

/// The size of a source's checkpoint, and whether it is final. A source without a valid one is tried last.
async fn rank(source: &LogLocation, election: &Election) -> Option<(u64, bool)> {
    let (_, signed) = valid_checkpoint(source, election).await.ok()??;
    let level = verify_checkpoint(&signed, election).ok()?.level;
    Some((signed.checkpoint().size.get(), level == ReceiptLevel::Final))
}

/// The failure if an archive was not written. If the log was forked, it saves both checkpoints as evidence.
fn archive_failure(folder: &Folder, source: &str, error: &ArchiveError) -> CliError {
    let what = format!("the log of `{source}` was not archived");
    match error {
        ArchiveError::Source(NodeFailure::Misbehaved(_)) | ArchiveError::Checkpoint(_) => {
            CliError::invalid(what).caused_by(error)
        }
        ArchiveError::Source(source_failure) => match source_failure.embargo_notice() {
            Some(notice) => embargo_failure("fetch the log", notice),
            None => CliError::new(Exit::NoAnswer, what).caused_by(error),
        },
        ArchiveError::File(file) => CliError::new(file.exit(), what)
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

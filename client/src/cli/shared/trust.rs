//! Opens and verifies the election that the flags name.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_client::bundle::{self, FetchError};
use cluster_client::connection::{self, Connections};
use cluster_client::request::Request;
use cluster_client::{UPDATE_ADVICE, embargo_failure};
use receipt::leaf::UnknownKind;
use receipt::{Bundle, Election, Fingerprint, Leaf, UnverifiedReceipt};

use super::{
    Advise, BundleFlags, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, warn,
};

#[derive(Debug)]
pub(crate) struct VerifiedElection {
    pub(crate) bundle: Bundle,
    pub(crate) election: Arc<Election>,
}

pub(crate) fn open_bundle(flags: &BundleFlags) -> CliResult<VerifiedElection> {
    let folder = flags.bundle.as_ref().ok_or_else(|| {
        CliError::usage("no election bundle").advise(
            "give --bundle DIR or set TALLY_BUNDLE; `tally election bundle DIR` fetches one",
        )
    })?;
    open_at(folder, flags.fingerprint)
}

/// The fingerprint to check against: the given one, else that of the bundle in `--bundle`.
pub(crate) fn expected_fingerprint(flags: &BundleFlags) -> CliResult<Option<Fingerprint>> {
    if flags.fingerprint.is_some() || flags.bundle.is_none() {
        return Ok(flags.fingerprint);
    }
    let election = open_bundle(flags)?.election;
    Ok(Some(Fingerprint::of(*election.genesis())))
}

/// Opens the bundle in a folder. Without a fingerprint it is checked against its own first manifest.
pub(crate) fn open_at(
    folder: &Path,
    fingerprint: Option<Fingerprint>,
) -> CliResult<VerifiedElection> {
    let name = folder.display();
    let bundle = bundle::read_folder(folder)
        .or_fail(Exit::Usage, format!("cannot read the bundle in `{name}`"))
        .advise("`tally election bundle DIR` fetches one from a node")?;
    let expected = fingerprint
        .or_else(|| bundle_fingerprint(&bundle))
        .ok_or_else(|| CliError::usage(format!("there is no manifest in `{name}`")))?;
    let what = format!("the bundle in `{name}` is not valid");
    let election = Election::open(&bundle, expected)
        .or_fail(Exit::Invalid, what)
        .advise("compare the fingerprint with the one published; fetch the bundle again")?;
    let election = Arc::new(election);
    Ok(VerifiedElection { bundle, election })
}

pub(crate) fn bundle_fingerprint(bundle: &Bundle) -> Option<Fingerprint> {
    let first = bundle.manifests.iter().find(|version| {
        matches!(Leaf::parse(&version.note), Ok(Leaf::Manifest(manifest)) if manifest.version == 1)
    });
    first.map(|version| Fingerprint::of(version.note.text_hash()))
}

/// Opens the election for sending. It fetches the bundle from a node and checks it against the fingerprint. If no node
/// responds, it uses the saved bundle, so that a report can be signed and saved without a network. The flag says
/// whether a node responded.
pub(crate) async fn open_for_sending(
    output: Output,
    remote: &NetworkAndBundleFlags,
    outbox: &Path,
) -> CliResult<(VerifiedElection, Option<Connections>, bool)> {
    let network = &remote.network;
    let trust = &remote.bundle_flags;
    trust.warn_if_short_fingerprint(output);
    let saved = saved_bundle(trust, outbox)?;
    let expected = match (&saved, trust.fingerprint) {
        (_, Some(fingerprint)) => fingerprint,
        (Some(verified_election), None) => Fingerprint::of(*verified_election.election.genesis()),
        (None, None) => {
            return Err(CliError::usage("no election to report to")
                .why("neither a bundle nor a fingerprint was given")
                .advise("set TALLY_FINGERPRINT to the published code, or give --bundle DIR"));
        }
    };
    if network.nodes.is_empty()
        && let Some(verified_election) = saved
    {
        output.say("no nodes given: nothing will be sent");
        return Ok((verified_election, None, false));
    }
    let connections = network.connect()?;
    let known = saved.as_ref().map(|it| &*it.election);
    let fetched = bundle::fetch_reusing(&connections, expected, known).await;
    match (fetched, saved) {
        (Ok((bundle, election)), _) => {
            if has_room_for_reports(outbox, &bundle) {
                // The copy is for use without a network. An error is ignored, because the bundle can be fetched again.
                let _ = bundle::write_folder(&bundle, &cache_folder(outbox, &expected));
            }
            let election = Arc::new(election);
            let verified_election = VerifiedElection { bundle, election };
            Ok((verified_election, Some(connections), true))
        }
        (Err(error), Some(verified_election)) => {
            explain_fallback(output, &error);
            Ok((verified_election, Some(connections), false))
        }
        (Err(FetchError::NoAnswer(error)), None) => {
            Err(no_answer_failure("fetch the election bundle", &error))
        }
        (Err(error @ (FetchError::Malformed | FetchError::Untrusted(_))), None) => {
            let failure = CliError::invalid("the nodes serve another election; nothing was sent");
            Err(failure.caused_by(&error).advise(OTHER_ELECTION_ADVICE))
        }
    }
}

/// Whether reports and their receipts would still fit beside a copy of the bundle.
fn has_room_for_reports(outbox: &Path, bundle: &Bundle) -> bool {
    const RESERVED_BYTES: usize = 4 << 20;
    let required_bytes = RESERVED_BYTES + bundle.files.values().map(Vec::len).sum::<usize>();
    let free_bytes = rustix::fs::statvfs(outbox).map(|it| it.f_bavail.saturating_mul(it.f_frsize));
    !free_bytes.is_ok_and(|free| usize::try_from(free).is_ok_and(|free| free < required_bytes))
}

fn explain_fallback(output: Output, error: &FetchError) {
    match error {
        FetchError::NoAnswer(error) if awaits_init(error) => {
            warn(&format!("{NOT_STARTED}; {START_ADVICE}"));
        }
        FetchError::NoAnswer(error) if !error.is_other_election() => {
            output.say("not checked against the nodes' bundle, which no node has sent; using the saved one");
        }
        FetchError::NoAnswer(_) | FetchError::Malformed | FetchError::Untrusted(_) => {
            output.say("no node has the bundle of this election; using the saved one");
        }
    }
}

/// The folder of a fetched bundle. Its name has the short code, for either form of the fingerprint. The full
/// fingerprint is checked when the bundle is opened.
fn cache_folder(outbox: &Path, fingerprint: &Fingerprint) -> PathBuf {
    outbox.join(format!("bundle-{}", fingerprint.short_code()))
}

fn saved_bundle(flags: &BundleFlags, outbox: &Path) -> CliResult<Option<VerifiedElection>> {
    if flags.bundle.is_some() {
        return open_bundle(flags).map(Some);
    }
    let Some(fingerprint) = flags.fingerprint else {
        return Ok(None);
    };
    // A saved bundle may be damaged or incomplete; then it is fetched again.
    Ok(open_at(&cache_folder(outbox, &fingerprint), Some(fingerprint)).ok())
}

const OTHER_ELECTION_ADVICE: &str =
    "check the addresses and the fingerprint; if both are right, tell headquarters";
const NOT_STARTED: &str = "the nodes that were asked have no election";
const START_ADVICE: &str = "if the election has begun, ask another node; before that, an administrator must run `tally cluster init --key FILE`";

/// Whether every node has answered that it has no election.
fn awaits_init(error: &connection::Error) -> bool {
    matches!(error, connection::Error::AllFailed(errors)
        if errors.iter().all(|(_, node_error)| node_error.is_without_election()))
}

/// Asks any node. `action` says in the failure what could not be done.
pub(crate) async fn ask<R: Request>(
    connections: &Connections,
    action: &str,
    request: &R,
) -> CliResult<R::Answer> {
    let answer = connections.ask_any(request).await;
    answer.map_err(|error| no_answer_failure(action, &error))
}

/// The failure if no node gave an answer, with the reason of each node.
pub(crate) fn no_answer_failure(action: &str, error: &connection::Error) -> CliError {
    let connection::Error::AllFailed(errors) = error else {
        return CliError::new(Exit::NoAnswer, format!("cannot {action}")).caused_by(error);
    };
    if let Some(notice) = error.embargo_notice() {
        return embargo_failure(action, notice);
    }
    let causes = errors.iter().map(|(node, why)| format!("{node}: {why}"));
    if error.is_other_election() {
        let failure =
            CliError::invalid(format!("cannot {action}: the nodes serve another election"));
        return failure.why_each(causes).advise(OTHER_ELECTION_ADVICE);
    }
    let is_reachable = errors.iter().any(|(_, failure)| !failure.is_silence());
    let (reason, advice) = if awaits_init(error) {
        (NOT_STARTED, START_ADVICE)
    } else if is_reachable {
        let advice = "try again in a moment; if that does not help, `tally doctor` names the cause and the remedy";
        ("no node can answer at the moment", advice)
    } else {
        let advice =
            "check the addresses (TALLY_NODES), the certificate (TALLY_CA) and the network";
        ("no node answers", advice)
    };
    let mut failure = CliError::new(Exit::NoAnswer, format!("cannot {action}: {reason}"));
    failure.may_lack_majority = errors.iter().any(|(_, it)| it.is_transient());
    failure.why_each(causes).advise(advice)
}

/// The answer, or a warning that a check is missing because no node has answered. An embargo refuses such checks by design.
pub(crate) fn or_warn<T>(answer: Result<T, connection::Error>, question: &str) -> Option<T> {
    if let Err(error) = &answer
        && error.embargo_notice().is_none()
    {
        warn(&format!(
            "not checked {question}, because no node has answered"
        ));
    }
    answer.ok()
}

pub(crate) fn invalid_receipt(file: &Path, why: String) -> CliError {
    CliError::invalid(format!("the receipt `{}` is not valid", file.display()))
        .why(why)
        .advise(VERIFY_ADVICE)
}

pub(crate) const VERIFY_ADVICE: &str = "`tally receipt verify FILE` shows every check";

/// Fails if a receipt is for a leaf of a later release. Commands ask this before they call a receipt invalid.
pub(crate) fn require_known_leaf_kind(
    receipt: &UnverifiedReceipt,
    election: &Election,
) -> CliResult<()> {
    if let Some(kind) = UnknownKind::of(receipt.entry(), election.id(), election.genesis())
        && receipt.verify(election).needs_newer_program()
    {
        let failure = CliError::new(Exit::CannotVerify, "the receipt cannot be verified");
        let why = format!("its entry is of the kind `{kind}`, which this program does not know");
        return Err(failure.why(why).advise(UPDATE_ADVICE));
    }
    Ok(())
}

//! Finds the log's sources, which are nodes or web servers with its files, and the election to expect.

use std::path::Path;

use admin::auditor::log::archive::Archive;
use admin::auditor::log::download::download;
use admin::auditor::log::folder::{BUNDLE_FOLDER, Folder};
use admin::auditor::log::sizes::LogSizes;
use admin::auditor::log::source::{LogLocation, WebSource};
use receipt::{Bundle, Election, Fingerprint};

use crate::cli::shared::{
    BundleFlags, CliError, CliResult, Exit, NetworkFlags, OrFail, Output, Progress, ReadKeyFlag,
    file_io, trust, warn,
};

pub(super) fn is_web_address(from: &str) -> bool {
    from.starts_with("http://") || from.starts_with("https://")
}

/// The web servers at these addresses, or the nodes if no address was given. Only nodes get signed requests: a web
/// server could read the figures with them.
pub(super) fn sources(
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

/// Continues the folder from the node with the newest checkpoint, and warns unless a majority of the nodes knows no
/// later one. A web server has only a copy, so its log is taken as it is.
pub(super) async fn download_newest(
    folder: Folder,
    sources: &[LogLocation],
    bundle: &Bundle,
    election: &Election,
) -> CliResult<Archive> {
    let sizes = LogSizes::of_sources(sources, election).await;
    let mut sources = sources.to_vec();
    if let Some(sizes) = &sizes {
        sizes.sort_newest_first(&mut sources);
    }
    let archive = download(folder, &sources, bundle, election).await?;
    if let Some(why) = sizes.and_then(|it| it.why_not_newest(archive.tree().size())) {
        warn(&format!(
            "not checked whether this is the newest log: {why}"
        ));
    }
    Ok(archive)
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
    archive: Option<&Path>,
) -> CliResult<Fingerprint> {
    if let Some(fingerprint) = trust::expected_fingerprint(trust)? {
        return Ok(fingerprint);
    }
    let bundle_folder = archive.map(|it| it.join(BUNDLE_FOLDER));
    let Some(bundle_folder) = bundle_folder.filter(|it| it.is_dir()) else {
        return Err(CliError::usage("no election to archive")
            .why("neither a fingerprint nor a bundle was given")
            .advise("give --fingerprint CODE, as it was published before the night"));
    };
    let verified_election = trust::open_at(&bundle_folder, None)?;
    Ok(Fingerprint::of(*verified_election.election.genesis()))
}

/// Shows that a `step` with the whole log, such as `verifying`, is still running.
pub(in crate::cli) fn progress(output: Output, step: &str, election: &Election) -> Progress {
    let roster = election.latest_version().roster();
    Progress::for_precincts(output, &format!("{step} the log of"), roster)
}

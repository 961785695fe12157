//! `tally log archive`: writes the log and its bundle to a folder.

use std::path::{Path, PathBuf};

use admin::auditor::log::archive::{Archive as LogArchive, ArchiveUpdate};
use admin::auditor::log::folder::{Folder, RESULTS};
use admin::auditor::log::source::LogLocation;
use clap::Args;
use serde_json::json;

use super::results_page::PageError;
use super::source::{self, ActivationProof};
use super::{results_page, time_zone};
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::output::warn;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, Output, ReadKeyFlag, file_io};

/// Write the log, its bundle and the results page to a folder, or continue one.
#[derive(Debug, Args)]
#[command(after_help = "\
The folder has the newest checkpoint, the tree and the leaves as c2sp.org/tlog-tiles lays them
out, and the election bundle with a receipt for every manifest. Any web server can serve it
unchanged, and `tally log verify --from DIR` needs nothing else, even without the cluster.
Its index.html is the results page, with the published results as they follow from these leaves.
The second verifier recounts the folder with nothing but the fingerprint.

Run the command again to fetch new leaves or to continue after an interruption. If the log is not
the one in the folder, nothing is overwritten: the command saves both signed checkpoints in
DIR/evidence and ends with 10. It ends with 11 if there is no checkpoint yet.

Examples:
  tally log archive night-log --fingerprint CODE
  tally log archive copy --from http://mirror.example/night-log")]
pub(crate) struct Archive {
    /// The folder to write to.
    folder: PathBuf,
    /// A web server with the log's files. Without it the nodes are asked.
    #[arg(long, value_name = "URL")]
    from: Option<String>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl Archive {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let fingerprint = source::expected_fingerprint(&self.remote.trust, &self.folder)?;
        let addresses = self.from.as_slice();
        let sources = source::sources(output, addresses, &self.remote.network, &self.reader)?;
        let is_embargoed = self.reader.is_under_embargo(&self.remote.network).await;
        file_io::make_folder(&self.folder)?;
        let _lock = file_io::lock_folder(&self.folder)?;
        if is_embargoed {
            file_io::restrict_folder(&self.folder)?;
        }
        let proof = ActivationProof::ByReceipt;
        let (archive, old_size) = download_log(&self.folder, &sources, fingerprint, proof).await?;
        if let Some(zone) = time_zone::read(self.from.as_deref(), &self.remote.network).await {
            time_zone::write(&Folder::at(&self.folder), &zone).or_unwritable(&self.folder)?;
        }
        let has_page = write_page(&self.folder, fingerprint)?;
        if is_embargoed {
            warn(
                "the archive has all figures, and they are under embargo: only you can open the folder; keep it off web servers, and run this again after the release",
            );
        } else {
            file_io::unrestrict_folder(&self.folder)?;
        }
        let tree = archive.tree();
        let folder = self.folder.display().to_string();
        let leaves = tree.size().get();
        let new_leaves = leaves.saturating_sub(old_size);
        let root = tree.root_at(tree.size()).map(|root| root.to_hex());
        let value = json!({
            "folder": folder,
            "leaves": leaves,
            "new": new_leaves,
            "results_page": has_page,
            "root": root.unwrap_or_default(),
        });
        output.result("tally.log-archived/v1", &value, || {
            let summary = format!("{leaves} leaves in `{folder}`, {new_leaves} of them new");
            if !has_page || is_embargoed {
                return summary;
            }
            let advice = "put the folder on a web server";
            format!("{summary}\n`{folder}/index.html` is the results page; {advice}")
        })
    }
}

/// Whether the archive has a results page. The log is worth keeping even if this program cannot show its results.
fn write_page(path: &Path, fingerprint: receipt::Fingerprint) -> CliResult<bool> {
    let what = "the log was archived, but the results page was not renewed";
    match results_page::write(&Folder::at(path), fingerprint) {
        Ok(()) => Ok(true),
        Err(PageError::Write(error)) => Err(file_io::write_failure(what, &error)),
        Err(error) if path.join(RESULTS).exists() && !matches!(error, PageError::NotBuilt) => {
            Err(error).or_fail(Exit::Failed, what)
        }
        Err(error) => {
            warn(&format!("the archive has no results page: {error}"));
            Ok(false)
        }
    }
}

/// Continues the folder from the first source that responds. Also returns how many leaves it had before.
pub(in crate::cli) async fn download_log(
    path: &Path,
    sources: &[LogLocation],
    fingerprint: receipt::Fingerprint,
    proof: ActivationProof,
) -> CliResult<(LogArchive, u64)> {
    let folder = Folder::at(path);
    let (bundle, election) = source::fetch_bundle(sources, fingerprint, proof).await?;
    let mut archive = LogArchive::open(folder.clone())
        .or_fail(Exit::Invalid, format!("`{}` is damaged", path.display()))
        .advise("archive into an empty folder")?;
    let old_size = archive.tree().size().get();
    let mut failure = CliError::new(Exit::NoAnswer, "no source sent the log");
    for source in sources {
        match archive.follow(source, &election).await {
            Ok(ArchiveUpdate::Grown { .. } | ArchiveUpdate::Same { .. }) => {
                archive
                    .write_bundle(&bundle, &election)
                    .map_err(|error| source::archive_failure(&folder, &source.name(), &error))?;
                return Ok((archive, old_size));
            }
            Ok(ArchiveUpdate::NoCheckpoint) => {
                failure.exit = Exit::CannotVerify;
                failure = failure.why(format!("{}: no checkpoint yet", source.name()));
            }
            Err(error) => {
                let source_failure = source::archive_failure(&folder, &source.name(), &error);
                if source_failure.exit != Exit::NoAnswer {
                    return Err(source_failure);
                }
                failure = failure.why(format!("{}: {error}", source.name()));
            }
        }
    }
    Err(failure)
}

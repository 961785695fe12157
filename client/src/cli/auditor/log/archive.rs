//! `tally log archive`: writes the log and its bundle to a folder.

use std::path::PathBuf;

use admin::auditor::log::download::{ActivationProof, fetch_bundle};
use admin::auditor::log::folder::{Folder, RESULTS_FOLDER};
use admin::auditor::log::results_page::{self, PageError};
use admin::auditor::log::source::LogLocation;
use clap::Args;
use cluster_client::connection::LONG_PATIENCE;
use receipt::{Election, Fingerprint};
use serde::Serialize;

use super::{source, time_zone};
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::read_key::Embargo;
use crate::cli::shared::{CliResult, Exit, OrFail, Output, ReadKeyFlag, describe, file_io, warn};

const MAX_NAMED_FILES: usize = 10;

/// Write the log, its bundle and the results page to a folder, or continue one.
#[derive(Debug, Args)]
#[command(after_help = "\
The folder has the newest checkpoint, the tree and the leaves as c2sp.org/tlog-tiles lays them
out, and the election bundle with a receipt for every manifest. Any web server can serve it
unchanged, and `tally log verify --from DIR` needs nothing else, even without the cluster.
Its index.html is the results page, with the published results as they follow from these leaves.
The second verifier recounts the folder with nothing but the fingerprint.

Run the command again to fetch new leaves or to continue after an interruption. It names the files
that it had to repair. If the log is not the one in the folder, nothing is overwritten: the command
saves both signed checkpoints in DIR/evidence and ends with 10. It ends with 11 if there is no
checkpoint yet.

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

#[derive(Serialize)]
struct ArchivedLog {
    folder: String,
    leaves: u64,
    new: u64,
    results_page: bool,
    root: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    replaced: Vec<String>,
}

impl Archive {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let fingerprint =
            source::expected_fingerprint(&self.remote.bundle_flags, Some(&self.folder))?;
        let addresses = self.from.as_slice();
        let sources = source::sources(output, addresses, &self.remote.network, &self.reader)?;
        let embargo = self.embargo().await?;
        let is_new_folder = !self.folder.exists();
        file_io::make_folder(&self.folder)?;
        let _lock = file_io::lock_folder(&self.folder)?;
        let result = Box::pin(self.write(output, &sources, fingerprint, embargo)).await;
        if result.is_err() && is_new_folder {
            file_io::remove_empty_folder(&self.folder);
        }
        result
    }

    async fn write(
        &self,
        output: Output,
        sources: &[LogLocation],
        fingerprint: Fingerprint,
        embargo: Embargo,
    ) -> CliResult {
        if embargo != Embargo::Absent {
            file_io::restrict_folder(&self.folder)?;
        }
        let (bundle, election) =
            fetch_bundle(sources, fingerprint, ActivationProof::ByReceipt).await?;
        let progress = source::progress(output, "archiving", &election);
        let folder = Folder::at(&self.folder);
        let archive = source::download_newest(folder, sources, &bundle, &election).await?;
        if let Some(zone) = time_zone::read(self.from.as_deref(), &self.remote.network).await? {
            time_zone::write(archive.folder(), &zone).or_unwritable(&self.folder)?;
        }
        let has_page = write_page(archive.folder(), &election);
        drop(progress);
        let mut replaced_files = archive.repaired_files();
        // After a failure the old page is still there.
        replaced_files.retain(|file| has_page.is_ok() || !results_page::is_page_file(file));
        warn_of_replaced(&replaced_files);
        let has_page = has_page?;
        match embargo {
            Embargo::InForce => warn(
                "the archive has all figures, and they are under embargo: only you can open the folder; keep it off web servers, and run this again after the release",
            ),
            Embargo::NotChecked => warn(
                "not checked whether the embargo has ended, so only you can open the folder; run this again with --nodes",
            ),
            Embargo::Absent => file_io::unrestrict_folder(&self.folder)?,
        }
        let tree = archive.tree();
        let archived = ArchivedLog {
            folder: self.folder.display().to_string(),
            leaves: tree.size().get(),
            new: archive.new_leaf_count(),
            results_page: has_page,
            root: tree.root_at(tree.size()).map_or_default(|it| it.to_hex()),
            replaced: replaced_files,
        };
        output.print_result("tally.log-archived/v1", &archived, || {
            let folder = &archived.folder;
            let summary = format!(
                "{} entries in `{folder}`, {} of them new",
                archived.leaves, archived.new
            );
            if !has_page || embargo != Embargo::Absent {
                return summary;
            }
            let advice = "put the folder on a web server";
            format!("{summary}\n`{folder}/index.html` is the results page; {advice}")
        })
    }

    async fn embargo(&self) -> CliResult<Embargo> {
        let network = &self.remote.network;
        // A run without new leaves needs no key, and must not open what an earlier run has closed.
        let is_closed = file_io::is_restricted(&self.folder);
        let ask_nodes = || Embargo::ask(network, LONG_PATIENCE);
        match (&self.from, is_closed) {
            (None, true) => ask_nodes().await,
            (None, false) => self.reader.embargo(network).await,
            // A mirror can be copied while the cluster is off.
            (Some(_), true) => Ok(ask_nodes().await.unwrap_or(Embargo::NotChecked)),
            (Some(_), false) => Ok(self.reader.embargo_or_not_checked(network).await),
        }
    }
}

/// Whether the archive has a results page. Only a program that was built without the pages may succeed without one.
fn write_page(folder: &Folder, election: &Election) -> CliResult<bool> {
    let what = if folder.has_folder(RESULTS_FOLDER) {
        "the log was archived, but the results page was not renewed"
    } else {
        "the log was archived, but the results page was not written"
    };
    match results_page::write(folder, election) {
        Ok(()) => Ok(true),
        Err(PageError::Write(error)) => Err(file_io::write_failure(what, &error)),
        Err(error @ (PageError::Log(_) | PageError::State(_) | PageError::Table(_))) => {
            Err(error).or_fail(Exit::Failed, what)
        }
        Err(error @ PageError::NotBuilt) => {
            warn(&format!("the archive has no results page: {error}"));
            Ok(false)
        }
    }
}

fn warn_of_replaced(files: &[String]) {
    let names = files.iter().map(|file| format!("`{file}`")).collect();
    if let Some(names) = describe::abridged_list(names, MAX_NAMED_FILES) {
        warn(&format!(
            "these files were missing or differed from the log, and were replaced: {names}"
        ));
    }
}

//! `tally export`, `tally check-export` and `tally feed`: results in formats for other programs.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use cluster_client::agreement::Agreement;
use cluster_client::answer::NodeFailure;
use cluster_client::connection::{self, Connections};
use cluster_client::request::ExportFile;
use files::whole::Access;
use proto::v1;
use results::Download;
use serde::Serialize;

use super::contest::{self, ContestFlag};
use super::results::agreement_text;
use crate::cli::shared::output::{FileList, print_bytes};
use crate::cli::shared::read_key::Embargo;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, NetworkFlags, Output, Progress, ReadKeyFlag, file_io, hex,
    print, warn,
};

/// Fetch the published results as a file: CSV, JSON or NIST SP 1500-100.
#[derive(Debug, Args)]
#[command(after_help = "\
A node offers a file only after it has read it back and compared every figure. This command checks
the file's hash, and a NIST file also against the rules of its format. If the election has several
contests, a NIST file has all of them, and every other file has one.

Examples:
  tally export --format press --out results.csv
  tally export --format csv > results.csv
  tally export --format csv --all-contests --out results
  tally export --format nist --out results.json
  tally export --format json | jq '.units[0]'")]
pub(crate) struct ExportResults {
    /// The format.
    #[arg(long, value_enum)]
    format: Format,
    /// The file to write; it must not exist. Without it the file is printed to standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    contest: ContestFlag,
    /// Write one file for each contest into the folder given with --out, all from the same size of the log.
    #[arg(long, requires = "out", conflicts_with = "contest")]
    all_contests: bool,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A table for people and Excel: names, precincts, counties and the total.
    Press,
    /// A table with one figure in each row.
    Csv,
    /// A table with one precinct in each row.
    CsvWide,
    /// Tally's own JSON.
    Json,
    /// The common data format NIST SP 1500-100 version 2, as JSON.
    Nist,
}

/// Check a NIST results file for errors that the official schema does not find.
#[derive(Debug, Args)]
#[command(
    name = "check-export",
    after_help = "\
It finds invalid references, duplicate ids and cells, negative or invalid counts, `other` without a
description, wrong sums and invalid dates. The command ends with 10 if it finds an error.

Example:
  tally check-export results.json"
)]
pub(crate) struct CheckExport {
    /// The file.
    file: PathBuf,
}

/// Fetch the changes since a position in the log, as one JSON page in each line.
#[derive(Debug, Args)]
#[command(after_help = "\
Each page lists the precincts that changed, with their current figures and what happened to them,
such as a correction. The `next` field of a page is the cursor of the following page.

Examples:
  tally feed
  tally feed --cursor 812 | jq -c '.rows[] | [.unit, .changes]'")]
pub(crate) struct Feed {
    /// The first leaf to include; 0 for the whole night.
    #[arg(long, value_name = "LEAF", default_value_t = 0)]
    cursor: u64,
    /// Fetch only one page.
    #[arg(long)]
    one: bool,
    #[command(flatten)]
    contest: ContestFlag,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Serialize)]
struct ExportedFile<'a> {
    bytes: u64,
    confirmed_by_majority: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<&'a str>,
    file: String,
    media_type: &'a str,
    root: String,
    sha256: String,
    tree_size: u64,
}

#[derive(Serialize)]
struct CheckedExport<'a> {
    file: &'a str,
    holds: bool,
    problems: &'a [String],
}

impl Format {
    const fn to_download(self) -> Download {
        match self {
            Self::Press => Download::Press,
            Self::Csv => Download::Data(results::Format::CsvTidy),
            Self::CsvWide => Download::Data(results::Format::CsvWide),
            Self::Json => Download::Data(results::Format::Json),
            Self::Nist => Download::Data(results::Format::Nist),
        }
    }
}

impl ExportResults {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.reader.connect(output, &self.network)?;
        let request = v1::GetExportRequest {
            format: self.format.to_download().as_str().to_owned(),
            local: self.local,
            contest: self.contest.id(),
            all_contests: self.all_contests,
        };
        let mut fetch = Box::pin(download(&connections, &request));
        let (downloads, agreement, provenance) = tokio::select! {
            answer = &mut fetch => answer?,
            _progress = Box::pin(start_progress(output, &connections)) => fetch.await?,
        };
        for file in &downloads {
            self.check(output, file)?;
        }
        if matches!(agreement, Some(Agreement::NodesDiffer(..))) {
            let what = "the nodes make different files, so none was written";
            let advice = "`tally log verify` shows the true figures; --local takes one node's file";
            let failure = CliError::new(Exit::Unhealthy, what);
            return Err(failure.why(provenance).advise(advice));
        }
        let is_confirmed = matches!(agreement, Some(Agreement::Majority { .. }));
        let embargo = if self.local {
            self.reader.embargo_or_not_checked(&self.network).await
        } else {
            self.reader.embargo(&self.network).await?
        };
        if embargo == Embargo::InForce {
            warn("exports have only published figures; `tally results --unreleased` shows all");
        }
        if let (true, Some(folder)) = (self.all_contests, &self.out) {
            return save_all(output, folder, &downloads, (is_confirmed, &provenance));
        }
        let [(head, bytes)] = <[ExportFile; 1]>::try_from(downloads).map_err(|_| {
            CliError::new(Exit::NoAnswer, "the node sent several files instead of one")
        })?;
        if let Some(hint) = self.contest.hint(&head.contest, &head.other_contests) {
            output.say(&format!("{hint}\nFor all, add --all-contests --out DIR."));
        }
        let Some(path) = &self.out else {
            if !is_confirmed && !self.local {
                warn(&provenance);
            }
            if std::io::stdout().is_terminal() {
                return print(&String::from_utf8_lossy(&bytes));
            }
            return print_bytes(&bytes);
        };
        file_io::write_new(path, &bytes)?;
        let exported = ExportedFile::new(path, &head, is_confirmed);
        let text = || format!("{}\n{provenance}", exported.to_text());
        output.print_result("tally.exported/v1", &exported, text)
    }

    fn check(&self, output: Output, (head, bytes): &ExportFile) -> CliResult<()> {
        let hash = tlog::sha256(bytes);
        if hash.as_bytes().as_slice() != head.sha256.as_ref() {
            let what = "the file does not have the hash that the node sent";
            return Err(CliError::invalid(what)
                .why(format!("its hash is {}", hash.to_hex()))
                .advise("try again, or ask another node with --nodes"));
        }
        if self.format == Format::Nist
            && let Some(problem) = nist_problems(output, bytes).first()
        {
            let what = "the file breaks a rule of its format";
            return Err(CliError::invalid(what).why(problem.clone()));
        }
        Ok(())
    }
}

/// Writes the files under the names that the node gave them. It writes none if one of them exists.
fn save_all(
    output: Output,
    folder: &Path,
    downloads: &[ExportFile],
    (is_confirmed, provenance): (bool, &str),
) -> CliResult {
    let mut files = Vec::new();
    let mut exported = Vec::new();
    for (head, bytes) in downloads {
        // A name must not lead out of the folder.
        let name = Path::new(&head.file_name);
        if name.file_name() != Some(name.as_os_str()) {
            let what = format!("the node sent the file name `{}`", head.file_name);
            return Err(CliError::invalid(what).advise("ask another node with --nodes"));
        }
        let path = folder.join(name);
        file_io::expect_absent(&path, "give another folder with --out")?;
        files.push((name, bytes, Access::Everyone));
        exported.push(ExportedFile::new(&path, head, is_confirmed));
    }
    file_io::add_files(folder, files)?;
    let lines = exported.iter().map(ExportedFile::to_text).joined("\n");
    let text = || format!("{lines}\n{provenance}");
    let list = FileList { files: &exported };
    output.print_result("tally.exported-all/v1", &list, text)
}

impl<'a> ExportedFile<'a> {
    fn new(path: &Path, head: &'a v1::ExportHead, is_confirmed: bool) -> Self {
        let has_contest = !head.contest.is_empty();
        Self {
            bytes: head.bytes,
            confirmed_by_majority: is_confirmed,
            contest: has_contest.then_some(head.contest.as_str()),
            contest_name: has_contest.then_some(head.contest_name.as_str()),
            file: path.display().to_string(),
            media_type: &head.media_type,
            root: hex(&head.root),
            sha256: hex(&head.sha256),
            tree_size: head.tree_size,
        }
    }

    fn to_text(&self) -> String {
        let contest = self.contest_name.map_or_default(|it| format!(" ({it})"));
        let Self { file, sha256, .. } = self;
        format!("{file}{contest}: {} bytes, SHA-256 {sha256}", self.bytes)
    }
}

/// Fetches the files of a request, whether most nodes make the same, and a sentence that says so.
async fn download(
    connections: &Connections,
    request: &v1::GetExportRequest,
) -> CliResult<(Vec<ExportFile>, Option<Agreement>, String)> {
    let failure = |error: connection::Error| {
        unwritable_file(&error).unwrap_or_else(|| contest::no_answer("fetch the export", &error))
    };
    let (files, agreement, source) = if request.local {
        let answer = connections.ask_until_accepted(request, Ok).await;
        let (node, files) = answer.map_err(failure)?;
        (files, None, format!("says {node}"))
    } else {
        let (majority_answer, agreement) =
            connections.ask_majority(request).await.map_err(failure)?;
        let source = agreement_text(&agreement, &majority_answer.node);
        (majority_answer.answer, Some(agreement), source)
    };
    let provenance = format!("published results, {source}");
    Ok((files, agreement, provenance))
}

/// The failure if no node that answered could write the file. Another request would end the same way.
fn unwritable_file(error: &connection::Error) -> Option<CliError> {
    let connection::Error::AllFailed(failures) = error else {
        return None;
    };
    if !error.is_every_answer(|it| matches!(it, NodeFailure::Misbehaved(_))) {
        return None;
    }
    let what = "cannot fetch the export: the nodes answer, but none sent a valid file";
    let causes = failures.iter().map(|(node, why)| format!("{node}: {why}"));
    let advice = "choose another --format, and send this message to the developers";
    let failure = CliError::new(Exit::Failed, what);
    Some(failure.why_each(causes).advise(advice))
}

/// An export that is ready by then needs no request for the number of precincts.
const PROGRESS_DELAY: Duration = Duration::from_millis(250);

/// Shows that the nodes are still writing. If they do not answer, the export itself reports that.
async fn start_progress(output: Output, connections: &Connections) -> Option<Progress> {
    tokio::time::sleep(PROGRESS_DELAY).await;
    let night = connections.night_state().await.ok()?;
    let precincts = usize::try_from(night.units).ok()?;
    Some(Progress::start(output, "exporting", precincts, "precincts"))
}

fn nist_problems(output: Output, bytes: &[u8]) -> Vec<String> {
    let _progress = Progress::start(output, "checking", bytes.len().div_ceil(1_000), "kB");
    let problems = results::check_nist(bytes);
    problems.iter().map(ToString::to_string).collect()
}

/// Twenty contests in 1,765 precincts make a NIST file of 38 MB, and an election can have twenty times the precincts.
const LARGEST_EXPORT: u64 = 2 << 30;

impl CheckExport {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let bytes = file_io::read_up_to(&self.file, LARGEST_EXPORT)?;
        let problems = nist_problems(output, &bytes);
        let file = self.file.display().to_string();
        let is_valid = problems.is_empty();
        let checked = CheckedExport {
            file: &file,
            holds: is_valid,
            problems: &problems,
        };
        output.print_result("tally.export-checked/v1", &checked, || {
            if is_valid {
                return format!("{file}: no problems found");
            }
            let count = problems.len();
            let list = problems.join("\n  ");
            format!("{file}: {count} problems\n  {list}")
        })?;
        Ok(Exit::Invalid.or_done_if(is_valid))
    }
}

impl Feed {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = &self.reader.connect(output, &self.network)?;
        let mut cursor = self.cursor;
        loop {
            let request = v1::GetFeedRequest {
                cursor,
                limit: 0,
                contest: self.contest.id(),
            };
            let page = contest::ask(connections, "fetch the feed", &request).await?;
            print(&String::from_utf8_lossy(&page.page))?;
            if self.one || page.cursor >= page.tree_size || page.cursor <= cursor {
                output.say(&format!("the next cursor is {}", page.cursor));
                return Ok(Exit::Done);
            }
            cursor = page.cursor;
        }
    }
}

#[cfg(test)]
mod tests {
    use cluster_client::connection::NodeAddress;

    use super::*;

    #[test]
    fn unwritable_file_needs_every_node_that_answered() {
        let why = "the file failed its check and is not offered: it differs in `Votes`";
        let failed = || NodeFailure::Misbehaved(why.to_owned());
        let no_leader = NodeFailure::Unavailable("no leader".to_owned());
        for (failures, expected) in [
            ([failed(), failed()], Some(Exit::Failed)),
            ([failed(), NodeFailure::TimedOut], Some(Exit::Failed)),
            ([failed(), no_leader], None),
            ([NodeFailure::TimedOut, NodeFailure::TimedOut], None),
        ] {
            let failures = failures.map(|it| (NodeAddress::parse("h:1").unwrap(), it));
            let error = connection::Error::AllFailed(failures.into());
            assert_eq!(
                unwritable_file(&error).map(|it| it.exit),
                expected,
                "{error}"
            );
        }
    }
}

//! `tally export`, `tally check-export` and `tally feed`: results in formats for other programs.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use cluster_client::connection::{CallResult, Connections};
use files::whole::Access;
use proto::v1;
use results::Download;
use serde_json::{Value, json};
use tonic::Streaming;
use tonic::transport::Channel;

use super::contest::{self, ContestFlag};
use crate::cli::shared::agreement::Agreement;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::output::print_bytes;
use crate::cli::shared::{
    CliError, CliResult, Exit, Output, ReadKeyFlag, file_io, hex, print, warn, without_nulls,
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

/// A format of results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A table for people and Excel: names, precincts, counties and the total.
    Press,
    /// A table with one figure in each row.
    Csv,
    /// A table with one unit in each row.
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
Each page lists the units that changed, with their current figures and what happened to them, such
as a correction. The `next` field of a page is the cursor of the following page.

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

/// A file as a node has sent it.
pub(in crate::cli) type ExportFile = (v1::ExportHead, Vec<u8>);

impl ExportResults {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.reader.connect(output, &self.network)?;
        let request = v1::GetExportRequest {
            format: self.format.to_download().as_str().to_owned(),
            local: self.local,
            contest: self.contest.id(),
            all_contests: self.all_contests,
        };
        let (source, downloads) = download(&connections, request.clone()).await?;
        for file in &downloads {
            self.check(file)?;
        }
        let (is_confirmed, provenance) =
            confirm_with_nodes(&connections, &request, &source, &downloads).await;
        if self.reader.is_under_embargo(&self.network).await {
            warn("exports have only published figures; `tally results --unreleased` shows all");
        }
        if let (true, Some(folder)) = (self.all_contests, &self.out) {
            return save_all(output, folder, &downloads, (is_confirmed, &provenance));
        }
        let [(metadata, bytes)] = <[ExportFile; 1]>::try_from(downloads)
            .map_err(|_| incomplete_file("the node sent several files instead of one"))?;
        if let Some(hint) = self
            .contest
            .hint(&metadata.contest, &metadata.other_contests)
        {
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
        output.result(
            "tally.exported/v1",
            &file_json(path, &metadata, is_confirmed),
            || format!("{}\n{provenance}", file_text(path, &metadata)),
        )
    }

    fn check(&self, (metadata, bytes): &ExportFile) -> CliResult<()> {
        let hash = tlog::sha256(bytes);
        if hash.as_bytes().as_slice() != metadata.sha256.as_ref() {
            return Err(
                CliError::invalid("the file does not have the hash that the node sent")
                    .why(format!("its hash is {}", hash.to_hex()))
                    .advise("try again, or ask another node with --nodes"),
            );
        }
        if self.format == Format::Nist
            && let Some(problem) = results::check_nist(bytes).first()
        {
            return Err(
                CliError::invalid("the file breaks a rule of its format").why(problem.to_string())
            );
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
    let mut values = Vec::new();
    let mut lines = Vec::new();
    for (metadata, bytes) in downloads {
        // A name must not lead out of the folder.
        let name = Path::new(&metadata.file_name);
        if name.file_name() != Some(name.as_os_str()) {
            let what = format!("the node sent the file name `{}`", metadata.file_name);
            return Err(CliError::invalid(what).advise("ask another node with --nodes"));
        }
        let path = folder.join(name);
        file_io::expect_absent(&path, "give another folder with --out")?;
        files.push((name, bytes, Access::Everyone));
        values.push(file_json(&path, metadata, is_confirmed));
        lines.push(file_text(&path, metadata));
    }
    file_io::add_files(folder, files)?;
    let text = || format!("{}\n{provenance}", lines.join("\n"));
    output.result("tally.exported-all/v1", &json!({ "files": values }), text)
}

fn file_json(path: &Path, metadata: &v1::ExportHead, is_confirmed: bool) -> Value {
    let has_contest = !metadata.contest.is_empty();
    without_nulls(json!({
        "file": path.display().to_string(),
        "media_type": metadata.media_type,
        "bytes": metadata.bytes,
        "sha256": hex(&metadata.sha256),
        "tree_size": metadata.tree_size,
        "root": hex(&metadata.root),
        "confirmed_by_majority": is_confirmed,
        "contest": has_contest.then_some(&metadata.contest),
        "contest_name": has_contest.then_some(&metadata.contest_name),
    }))
}

fn file_text(path: &Path, metadata: &v1::ExportHead) -> String {
    let contest = match metadata.contest_name.as_str() {
        "" => String::new(),
        name => format!(" ({name})"),
    };
    let file = path.display();
    let bytes = metadata.bytes;
    let hash = hex(&metadata.sha256);
    format!("{file}{contest}: {bytes} bytes, SHA-256 {hash}")
}

/// Whether most nodes make the same files, and a sentence that says so.
async fn confirm_with_nodes(
    connections: &Connections,
    request: &v1::GetExportRequest,
    source: &str,
    downloads: &[ExportFile],
) -> (bool, String) {
    let ask = async |channel| {
        let stream = open_stream(connections, channel, request).await?;
        let files = read_files(stream.into_inner()).await?;
        Ok(tonic::Response::new(without_times(&files)))
    };
    let size = downloads.first().map_or(0, |(head, _)| head.tree_size);
    if request.local {
        return (false, format!("results at {size} leaves, says {source}"));
    }
    let expected = without_times(downloads);
    let agreement = Agreement::count(connections, ask, |it| it == expected).await;
    let text = format!("results at {size} leaves, {}", agreement.text(source));
    (agreement.is_majority(), text)
}

/// The files without their times, because each node states when it has made them.
fn without_times(files: &[ExportFile]) -> Vec<String> {
    let is_time = |part: &&str| {
        part.trim_end_matches(['"', ',', '\r', '\n'])
            .parse::<jiff::Timestamp>()
            .is_ok()
    };
    let texts = files.iter().map(|(_, bytes)| {
        let text = String::from_utf8_lossy(bytes);
        text.split_inclusive(['"', ',', '\r', '\n'])
            .filter(|it| !is_time(it))
            .collect()
    });
    texts.collect()
}

/// Fetches the files of a request from the first node that answers. There is at least one.
pub(in crate::cli) async fn download_all(
    connections: &Connections,
    request: v1::GetExportRequest,
) -> CliResult<Vec<ExportFile>> {
    Ok(download(connections, request).await?.1)
}

/// As [`download_all`], with the address of the node.
async fn download(
    connections: &Connections,
    request: v1::GetExportRequest,
) -> CliResult<(String, Vec<ExportFile>)> {
    let answer =
        connections.ask_any_file_from(|channel| open_stream(connections, channel, &request));
    let (source, stream) = answer
        .await
        .map_err(|error| contest::no_answer("fetch the export", &error))?;
    let downloads = read_files(stream)
        .await
        .map_err(|status| incomplete_file(status.message()))?;
    if downloads.is_empty() {
        return Err(incomplete_file("the node sent no file"));
    }
    Ok((source.to_string(), downloads))
}

async fn open_stream(
    connections: &Connections,
    channel: Channel,
    request: &v1::GetExportRequest,
) -> CallResult<Streaming<v1::ExportChunk>> {
    let mut client = v1::exports_client::ExportsClient::new(channel);
    client
        .get_export(connections.request(request.clone()))
        .await
}

async fn read_files(
    mut stream: Streaming<v1::ExportChunk>,
) -> Result<Vec<ExportFile>, tonic::Status> {
    let mut downloads: Vec<ExportFile> = Vec::new();
    while let Some(chunk) = stream.message().await? {
        downloads.extend(chunk.head.map(|metadata| (metadata, Vec::new())));
        if let Some((_, bytes)) = downloads.last_mut() {
            bytes.extend_from_slice(&chunk.data);
        }
    }
    Ok(downloads)
}

fn incomplete_file(why: &str) -> CliError {
    CliError::new(Exit::NoAnswer, "the file is incomplete").why(why)
}

impl CheckExport {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let bytes = file_io::read(&self.file)?;
        let problems = results::check_nist(&bytes);
        let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
        let file = self.file.display().to_string();
        let is_valid = problems.is_empty();
        let value = json!({ "file": file, "holds": is_valid, "problems": problems });
        output.result("tally.export-checked/v1", &value, || {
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
            let page = connections
                .ask_any_file(|channel| async {
                    v1::exports_client::ExportsClient::new(channel)
                        .max_decoding_message_size(MAX_PAGE_BYTES)
                        .get_feed(connections.request(request.clone()))
                        .await
                })
                .await
                .map_err(|error| contest::no_answer("fetch the feed", &error))?;
            print(&String::from_utf8_lossy(&page.page))?;
            if self.one || page.cursor >= page.tree_size || page.cursor <= cursor {
                output.say(&format!("the next cursor is {}", page.cursor));
                return Ok(Exit::Done);
            }
            cursor = page.cursor;
        }
    }
}

/// The largest page that the client reads. A page may list every unit.
const MAX_PAGE_BYTES: usize = 64 * 1024 * 1024;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contents_differ_by_a_figure_and_not_by_a_time() {
        let [first, later, other] = [("00", 7), ("01", 7), ("00", 8)].map(|(second, votes)| {
            let time = format!("2028-01-31T19:00:{second}Z");
            let text = format!("Ash,{votes},{time}\r\n{{\"generated\": \"{time}\"}}");
            without_times(&[(v1::ExportHead::default(), text.into_bytes())])
        });
        assert_eq!(first, later);
        assert_ne!(first, other);
    }
}

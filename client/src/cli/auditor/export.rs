//! `tally export`, `tally check-export` and `tally feed`: results in formats for other programs.

use std::io::IsTerminal as _;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use client_core::connection::Connections;
use export::Download;
use proto::v1;
use serde_json::json;

use crate::cli::shared::args::Network;
use crate::cli::shared::output::print_bytes;
use crate::cli::shared::{
    Exit, Failure, Outcome, Output, ReadKeyFlag, files, names, print, trust, warn,
};

/// Fetch the published results as a file: CSV, JSON or NIST SP 1500-100.
#[derive(Debug, Args)]
#[command(after_help = "\
A node offers a file only after it has read it back and compared every figure. This command checks
the file's hash, and a NIST file also against the rules of its format.

Examples:
  tally export --format press --out results.csv
  tally export --format csv > results.csv
  tally export --format nist --out results.json
  tally export --format json | jq '.units[0]'")]
pub(crate) struct ExportResults {
    /// The format.
    #[arg(long, value_enum)]
    format: Format,
    /// The file to write; it must not exist. Without it the file is printed to standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    network: Network,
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
    network: Network,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl Format {
    const fn of_export(self) -> Download {
        match self {
            Self::Press => Download::Press,
            Self::Csv => Download::Data(export::Format::CsvTidy),
            Self::CsvWide => Download::Data(export::Format::CsvWide),
            Self::Json => Download::Data(export::Format::Json),
            Self::Nist => Download::Data(export::Format::Nist),
        }
    }
}

impl ExportResults {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let connections = self.reader.connect(output, &self.network)?;
        let request = v1::GetExportRequest {
            format: self.format.of_export().as_str().to_owned(),
            local: self.local,
        };
        let (head, bytes) = download(&connections, request).await?;
        let found = merkle::sha256(&bytes);
        if found.as_bytes().as_slice() != head.sha256.as_ref() {
            return Err(Failure::new(
                Exit::Invalid,
                "the file does not have the hash that the node sent",
            )
            .why(format!("its hash is {}", found.to_hex()))
            .now("try again, or ask another node with --nodes"));
        }
        if self.format == Format::Nist
            && let Some(problem) = export::check_nist(&bytes).first()
        {
            return Err(
                Failure::new(Exit::Invalid, "the file breaks a rule of its format")
                    .why(problem.to_string()),
            );
        }
        if matches!(self.format, Format::Csv | Format::CsvWide) {
            names::warn_of_formulas(&String::from_utf8_lossy(&bytes));
        }
        if self.reader.reads_secrets(&self.network).await {
            warn(
                "exports have no figures until the embargo ends; `tally results --unreleased` shows them",
            );
        }
        let Some(path) = &self.out else {
            if std::io::stdout().is_terminal() {
                return print(&String::from_utf8_lossy(&bytes));
            }
            return print_bytes(&bytes);
        };
        files::write_new(path, &bytes)?;
        let file = path.display().to_string();
        let (bytes, leaves, hash) = (head.bytes, head.tree_size, found.to_hex());
        let root = merkle::Hash::from_slice(&head.root);
        let exported = json!({
            "file": file,
            "media_type": head.media_type,
            "bytes": bytes,
            "sha256": hash,
            "tree_size": leaves,
            "root": root.map_or_else(String::new, |root| root.to_hex()),
            "confirmed_by_majority": head.linearizable,
        });
        output.result("tally.exported/v1", &exported, || {
            let sure = if head.linearizable {
                "confirmed by a majority"
            } else {
                "from one node, not confirmed"
            };
            format!("{file}: {bytes} bytes, SHA-256 {hash}\nresults at {leaves} leaves, {sure}")
        })
    }
}

/// Fetches an export from the first node that answers.
pub(in crate::cli) async fn download(
    connections: &Connections,
    request: v1::GetExportRequest,
) -> Outcome<(v1::ExportHead, Vec<u8>)> {
    let mut stream = connections
        .any_file(|channel| async {
            v1::exports_client::ExportsClient::new(channel)
                .get_export(connections.request(request.clone()))
                .await
        })
        .await
        .map_err(|error| trust::no_answer("fetch the export", &error))?;
    let broken = |why: &str| Failure::new(Exit::NoAnswer, "the file is incomplete").why(why);
    let (mut head, mut bytes) = (None, Vec::new());
    while let Some(chunk) = stream
        .message()
        .await
        .map_err(|status| broken(status.message()))?
    {
        head = head.or(chunk.head);
        bytes.extend_from_slice(&chunk.data);
    }
    let head = head.ok_or_else(|| broken("the node sent no file"))?;
    Ok((head, bytes))
}

impl CheckExport {
    pub(crate) fn run(self, output: Output) -> Outcome {
        let bytes = files::read(&self.file)?;
        let problems = export::check_nist(&bytes);
        let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
        let (file, holds) = (self.file.display().to_string(), problems.is_empty());
        let judged = json!({ "file": file, "holds": holds, "problems": problems });
        output.result("tally.export-checked/v1", &judged, || {
            if holds {
                return format!("{file}: no problems found");
            }
            let (number, list) = (problems.len(), problems.join("\n  "));
            format!("{file}: {number} problems\n  {list}")
        })?;
        Ok(Exit::Invalid.unless(holds))
    }
}

impl Feed {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let connections = &self.reader.connect(output, &self.network)?;
        let mut cursor = self.cursor;
        loop {
            let request = v1::GetFeedRequest { cursor, limit: 0 };
            let page = connections
                .any_file(|channel| async move {
                    v1::exports_client::ExportsClient::new(channel)
                        .max_decoding_message_size(LARGEST)
                        .get_feed(connections.request(request))
                        .await
                })
                .await
                .map_err(|error| trust::no_answer("fetch the feed", &error))?;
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
const LARGEST: usize = 64 * 1024 * 1024;

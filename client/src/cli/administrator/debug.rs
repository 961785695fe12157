//! `tally debug`: collects data for support in one file.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::net::{IpAddr, ToSocketAddrs as _};
use std::path::{Path, PathBuf};

use admin::auditor::backup::tar_of_texts;
use admin::auditor::log::source::WebSource;
use admin::health;
use admin::members::View;
use admin::redaction::{Redaction, is_secret_name};
use clap::{Args, Subcommand};
use cluster_client::connection::NodeAddress;
use serde::Serialize;

use super::doctor;
use super::status::StatusReport;
use crate::cli::shared::{CliError, CliResult, Exit, NetworkFlags, OrFail, Output, file_io};

/// How much of a file is included. Only the end is used, because a log's last lines show what went wrong.
const MAX_FILE_BYTES: u64 = 16 * 1024 * 1024;

/// The pages of a node's operations address that are included.
const OPERATIONS_PAGES: [&str; 3] = ["metrics", "readyz?verbose", "version"];

/// Collect data that helps others to find a fault.
#[derive(Debug, Subcommand)]
pub(crate) enum DebugCommand {
    Bundle(DebugBundle),
}

/// Write the nodes' status, the results of `tally doctor`, and logs to one file, without secrets.
#[derive(Debug, Args)]
#[command(after_help = "\
The command removes keys, passwords, vouchers, codes of cards and the paths of links. It leaves
out files whose names say that they are secret. Addresses are replaced by numbers, except the
nodes' own. Only you can read the file. Check it before you pass it on: it is an ordinary tar
archive of text files.

Example:
  journalctl -u tally-node@n1 --since -2h > n1.log
  tally debug bundle --out night.tar --operations 127.0.0.1:7102 --add n1.log --add /etc/tally/n1/node.toml")]
pub(crate) struct DebugBundle {
    /// The file to write.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The operations address of a node, if you can reach it from here. Repeat it for each.
    #[arg(long, value_name = "HOST:PORT")]
    operations: Vec<NodeAddress>,
    /// A log or a configuration to include. Repeat it for each.
    #[arg(long, value_name = "FILE")]
    add: Vec<PathBuf>,
    #[command(flatten)]
    network: NetworkFlags,
}

#[derive(Serialize)]
struct WrittenBundle {
    file: String,
    holds: Vec<String>,
}

impl DebugBundle {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.network.connect()?;
        let view = View::fetch_with_self_test(&connections).await;
        let verdict = health::Verdict::of_nodes(&view);
        let status = pretty_json(&StatusReport::new(&view, &verdict, &verdict))?;
        let checkup = doctor::checkup(&self.network, &view, verdict, &[], true).await?;
        // If no node answers, there may be an embargo.
        let mut statuses = view.statuses();
        let is_embargoed = statuses.all(|it| it.embargo.is_some() || it.tree_size == 0);
        let mut texts = vec![
            ("doctor.json".to_owned(), pretty_json(&checkup)?),
            ("status.json".to_owned(), status),
        ];
        for address in &self.operations {
            for page in OPERATIONS_PAGES {
                let name = page.trim_end_matches("?verbose");
                let name = format!("nodes/{}/{name}.txt", safe_name(&address.to_string()));
                texts.push((name, fetch_page(address, page).await));
            }
        }
        for (number, path) in (1_usize..).zip(&self.add) {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let text = read_tail(path).or_unreadable(path)?;
            // A file such as `mailbox.secret` contains only the secret, which the redaction could
            // not recognise.
            let text = if is_secret_name(&name) {
                "left out, because the file's name says that it is secret\n".to_owned()
            } else if is_embargoed && has_log_entries(&text) {
                "left out, because it has entries of the log, which are under embargo\n".to_owned()
            } else {
                text
            };
            texts.push((format!("files/{number}-{}", safe_name(&name)), text));
        }
        let mut redaction = Redaction::keeping_addresses(self.node_addresses());
        for (_, text) in &mut texts {
            *text = redaction.apply(text);
        }
        let bytes = tar_of_texts(&texts)
            .ok_or_else(|| CliError::new(Exit::Failed, "a name is too long for the archive"))?;
        file_io::write_private(&self.out, &bytes)?;
        let json = WrittenBundle {
            file: self.out.display().to_string(),
            holds: texts.into_iter().map(|(name, _)| name).collect(),
        };
        output.print_result("tally.debug/v1", &json, || {
            let file = &json.file;
            let names = json.holds.join(", ");
            format!("`{file}` contains {names}.\nCheck it before you pass it on.")
        })
    }

    /// The IP addresses of the nodes, which are not redacted.
    fn node_addresses(&self) -> BTreeSet<IpAddr> {
        let addresses = self.network.nodes.iter().chain(&self.operations);
        let resolved = addresses.filter_map(|address| address.to_string().to_socket_addrs().ok());
        resolved.flatten().map(|address| address.ip()).collect()
    }
}

fn pretty_json(value: &impl Serialize) -> CliResult<String> {
    let text = serde_json::to_string_pretty(value);
    Ok(text.or_fail(Exit::Failed, "cannot write JSON")? + "\n")
}

/// Whether a text contains a receipt, or a note that may have figures.
fn has_log_entries(text: &str) -> bool {
    let kinds = [
        "submission",
        "attest",
        "review",
        "dispute",
        "recanvass",
        "recount",
        "correction",
        "totals",
    ];
    let has_note = |kind: &&str| text.contains(&format!("precinct-tally/{kind}/"));
    text.contains("c2sp.org/tlog-proof") || kinds.iter().any(has_note)
}

/// A page of a node's operations address, or the error, which can help too.
async fn fetch_page(address: &NodeAddress, page: &str) -> String {
    let web = match WebSource::open(&format!("http://{address}"), None) {
        Ok(web) => web,
        Err(error) => return format!("{error}\n"),
    };
    match web.get(page).await {
        Ok(Some(bytes)) => String::from_utf8_lossy(&bytes).into_owned(),
        Ok(None) => "there is no such page\n".to_owned(),
        Err(failure) => format!("{failure}\n"),
    }
}

/// The end of a file, beginning with a whole line.
fn read_tail(path: &Path) -> io::Result<String> {
    let mut file = File::open(path)?;
    let start = file.metadata()?.len().saturating_sub(MAX_FILE_BYTES);
    file.seek(SeekFrom::Start(start))?;
    let mut bytes = Vec::new();
    file.take(MAX_FILE_BYTES).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes).into_owned();
    Ok(match text.split_once('\n') {
        Some((_partial_line, rest)) if start > 0 => rest.to_owned(),
        Some(_) | None => text,
    })
}

/// A file name that is valid on every system and short enough for the archive.
fn safe_name(name: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
    let chars = name.chars().map(|c| if is_plain(c) { c } else { '_' });
    chars.take(60).collect()
}

//! `tally pages`: writes the pages as files, for a web server that no node controls.
//!
//! The chairs' page reads a chair's card. If a node served that page, it could serve a changed one and steal the key.
//! Pages from another server request only data from the nodes.

use std::path::{Path, PathBuf};

use admin::page_files::{exported_file, uncompressed_files};
use clap::{Args, Subcommand};
use cluster_client::connection::NodeAddress;
use files::whole::Access;
use serde::Serialize;

use crate::cli::shared::{CliError, CliResult, Exit, Output, file_io};

/// Write the pages as files, for a web server that no node controls.
#[derive(Debug, Subcommand)]
pub(crate) enum PagesCommand {
    Export(ExportPages),
}

/// Write the pages to a folder for a web server.
#[derive(Debug, Args)]
#[command(after_help = "\
Chairs then open a page from your server and not from a node, so that no node can serve a changed
page that steals the key of their card. The pages send reports to the given nodes; browsers must
accept the nodes' certificates. README.txt in the folder explains how to set up the web server.
Set its address in `api.pages` of each node's configuration.

Example:
  tally pages export /srv/report.example --nodes n1.example:443,n2.example:443,n3.example:443")]
pub(crate) struct ExportPages {
    /// The folder to write to; it must be new or empty.
    folder: PathBuf,
    /// The addresses of all nodes, as browsers reach them.
    #[arg(
        long,
        env = "TALLY_NODES",
        value_name = "HOST:PORT",
        value_delimiter = ',',
        required = true
    )]
    nodes: Vec<NodeAddress>,
}

#[derive(Serialize)]
struct ExportedJson<'a> {
    folder: &'a str,
    files: usize,
    nodes: &'a [String],
}

impl ExportPages {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let nodes = self.nodes.iter().map(|node| format!("https://{node}"));
        let nodes: Vec<String> = nodes.collect();
        file_io::expect_empty(&self.folder)?;
        let file_count = uncompressed_files().count();
        if file_count == 0 {
            return Err(
                CliError::new(Exit::Failed, "this program was built without the pages")
                    .advise("run `./ops/pages` in the checkout, then build `tally` again"),
            );
        }
        file_io::write_folder(&self.folder, Access::Everyone, |it| write_pages(it, &nodes))?;
        let folder = self.folder.display().to_string();
        let result = ExportedJson {
            folder: &folder,
            files: file_count,
            nodes: &nodes,
        };
        output.print_result("tally.pages-exported/v1", &result, || {
            format!(
                "{file_count} files in {folder}\n  next  {folder}/README.txt explains how to serve them"
            )
        })
    }
}

fn write_pages(folder: &Path, nodes: &[String]) -> CliResult<()> {
    for (name, file) in uncompressed_files() {
        let path = match &*name {
            "board.html" => folder.join("index.html"),
            name => folder.join(name),
        };
        file_io::write_inside(&path, exported_file(&name, &file, nodes))?;
    }
    file_io::write_inside(&folder.join("README.txt"), readme(nodes))
}

fn readme(nodes: &[String]) -> String {
    format!(
        "\
These are the pages of Tally, for a web server that no node controls. They send requests only to

  {}

Serve this folder at the root of its own address, over HTTPS with a certificate that every browser accepts.
`/report` is the file report.html, and so on. With nginx:

  server {{
    listen 443 ssl;
    server_name report.example;
    root /srv/report.example;
    location / {{ try_files $uri $uri.html $uri/index.html =404; }}
    add_header Strict-Transport-Security \"max-age=31536000\" always;
    add_header X-Content-Type-Options nosniff always;
    add_header X-Frame-Options DENY always;
  }}

Set the address in each node's node.toml:

  [api]
  pages = [\"https://report.example\"]

Print it on the cards: tally key cards --pages https://report.example
After an upgrade of the nodes, export the pages again.
",
        nodes.join("\n  ")
    )
}

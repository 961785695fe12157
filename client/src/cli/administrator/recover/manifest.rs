//! `tally recover manifest`: writes the manifest version that continues from a copy of a lost log.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use admin::recovery::root_of;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use cluster_client::shell;
use files::whole::Access;
use receipt::{NodeLine, ShortCode};
use serde::Serialize;
use setup::{PracticeNodes, recovery_version, write_unsigned};
use tlog::{Origin, sha256};

use crate::cli::authority::{parse_addresses, parse_origin, plan};
use crate::cli::block_on;
use crate::cli::shared::{BundleFlags, CliError, CliResult, Output, Passphrases, file_io};

/// Write the manifest version that continues from a copy of the log, with a new log name and new nodes.
#[derive(Debug, Args)]
#[command(after_help = "\
The command writes the unsigned text and its policy files. Carry the folder to the authority,
which signs `manifest.txt`. Then put the signed note and the policies into the bundle's folder.
Each new node's line comes from the keys that were made on it. Never use the old log name, old ids
or old keys again.

With --development, the command makes keys, certificates and configurations of the new nodes, and
signs with the authority's keys in that folder. Without --node, three nodes take free ports, two
of them serve the addresses on a rehearsal's cards, and tally.env in that folder names them.

Examples:
  tally recover manifest --from copy --origin tally.example/caucus/r2 --out recovery \\
      --line r11.line --line r12.line --line r13.line
  tally recover manifest --from copy --origin tally.example/caucus/r2 --out recovery \\
      --development rehearsal")]
pub(crate) struct WriteManifest {
    /// The longest valid copy of the log. Without it, only the first manifest is recovered.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    /// The new log's name.
    #[arg(long, value_parser = parse_origin)]
    origin: Origin,
    /// The folder to write to; it must be new.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// A file with a new node's line: `<ordinal> <id> <log vkey> <cosigner vkey>`.
    #[arg(
        long = "line",
        value_name = "FILE",
        required_unless_present = "development"
    )]
    lines: Vec<PathBuf>,
    /// The folder that `tally rehearse` or `tally election new --development` wrote.
    #[arg(long, value_name = "DIR", conflicts_with = "lines")]
    development: Option<PathBuf>,
    /// A new node's addresses for clients, peers and operations. Repeat it for each node [default: free ports].
    #[arg(long = "node", value_name = "IP:PORT,IP:PORT,IP:PORT", value_parser = parse_addresses, conflicts_with = "lines")]
    node: Vec<[SocketAddr; 3]>,
    #[command(flatten)]
    passphrases: Passphrases,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Serialize)]
struct ManifestJson {
    folder: String,
    version: u64,
    origin: String,
    size: usize,
    root: String,
    code: String,
    signed: bool,
    node_configs: Vec<String>,
}

impl WriteManifest {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let copy = super::open_copy(&self.trust, self.from.as_deref())?;
        let make_nodes =
            |folder| PracticeNodes::make(folder, &copy.election, &self.origin, &self.node);
        let practice = self.development.as_deref().map(make_nodes).transpose()?;
        let lines = match &practice {
            Some(nodes) => nodes.manifest_lines(),
            None => self.read_lines()?,
        };
        let origin = self.origin.clone();
        let random = &mut SystemRandom;
        let now = SystemClock::start().unix();
        let manifest = &recovery_version(&copy.election, &copy.leaves, origin, lines, random, now)?;
        plan::warn_of_separate_log_keys(manifest);
        file_io::expect_empty(&self.out)?;
        let configs = if let Some(nodes) = &practice {
            block_on(nodes.check_old_nodes(&copy, output))?;
            let key_files = nodes.authority_key_files(manifest);
            let keys = self.passphrases.open_signers(output, &key_files)?;
            nodes.write(&self.out, &copy, manifest, &keys)?
        } else {
            let write = |staging_folder: &Path| write_unsigned(staging_folder, manifest);
            file_io::write_folder(&self.out, Access::Everyone, write)?;
            Vec::new()
        };
        let json = ManifestJson {
            folder: self.out.display().to_string(),
            version: manifest.version,
            origin: manifest.origin.to_string(),
            size: copy.leaves.len(),
            root: tlog::b64::encode_hash(&root_of(&copy.leaves)),
            code: ShortCode::of(&sha256(manifest.text().as_bytes())).to_string(),
            signed: practice.is_some(),
            node_configs: configs.iter().map(|it| it.display().to_string()).collect(),
        };
        output.print_result("tally.recovery-manifest/v1", &json, || {
            let next = self.next_step();
            format!(
                "manifest {} recovers {} entries under {}, code {}\n{next}",
                json.version, json.size, json.origin, json.code
            )
        })
    }

    fn read_lines(&self) -> CliResult<Vec<NodeLine>> {
        self.lines.iter().map(|it| read_node_line(it)).collect()
    }

    fn next_step(&self) -> String {
        let signed = "signed with the authority's keys in that folder";
        match &self.development {
            None => "let the authority sign manifest.txt, then put the note and the policies into the bundle".to_owned(),
            Some(folder) if self.node.is_empty() => format!(
                "{signed}; stop the old nodes, run `. {}`, then `tally recover start` with `--run-nodes {}`",
                shell::quote_path(folder.join("tally.env")),
                shell::quote_path(&self.out)
            ),
            Some(_) => format!("{signed}; start the new nodes, then run `tally recover start`"),
        }
    }
}

fn read_node_line(file: &Path) -> CliResult<NodeLine> {
    let text = file_io::read_text(file)?;
    let line = text.trim_end();
    let line = line.strip_prefix("node ").unwrap_or(line);
    // Unlike a plan, this file must have the ordinal in plain digits.
    let ordinal = line.split(' ').next().and_then(caucus::parse_number);
    let node = ordinal.and_then(|_| plan::parse_node_line(line));
    node.ok_or_else(|| {
        CliError::usage(format!("`{}` is not a node's line", file.display())).advise(
            "it is `<ordinal> <id> <log vkey> <cosigner vkey>`, as `tally node keygen` printed it",
        )
    })
}

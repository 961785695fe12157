//! `tally recover manifest`: writes the manifest version that continues from a copy of a lost log.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use admin::certificate::{CertificateAndKey, CertificateAuthority};
use clap::Args;
use cluster_client::bundle;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use files::whole::Access;
use receipt::leaf::Role;
use receipt::{Election, Leaf, NodeLine, ShortCode};
use serde_json::json;
use setup::{
    DevCluster, NodeKeys, NodePlan, RecoveryVersion, make_log_key, make_node_keys,
    recovery_version, write_node,
};
use tlog::{Origin, SignedNote, sha256};

use crate::cli::authority::manifest::write_unsigned;
use crate::cli::authority::{parse_addresses, parse_origin, plan};
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::secrets::Passphrases;
use crate::cli::shared::trust::VerifiedElection;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, file_io};

/// Write the manifest version that continues from a copy of the log, with a new log name and new nodes.
#[derive(Debug, Args)]
#[command(after_help = "\
The command writes the unsigned text and its policy files. Carry the folder to the authority,
which signs `manifest.txt`. Then put the signed note and the policies into the bundle's folder.
Each new node's line comes from the keys that were made on it. Never use the old log name, old ids
or old keys again.

With --development, the command makes keys, certificates and configurations of the new nodes, and
signs with the authority's keys in that folder.

Examples:
  tally recover manifest --from copy --origin tally.example/caucus/r2 --out recovery \\
      --line r11.line --line r12.line --line r13.line
  tally recover manifest --from copy --origin tally.example/caucus/r2 --out recovery \\
      --development night --node 127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202 …")]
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
    /// The folder that `tally election new --development` wrote.
    #[arg(long, value_name = "DIR", conflicts_with = "lines", requires = "node")]
    development: Option<PathBuf>,
    /// A new node's addresses for clients, peers and operations. Repeat it for each node.
    #[arg(long = "node", value_name = "IP:PORT,IP:PORT,IP:PORT", value_parser = parse_addresses, conflicts_with = "lines")]
    node: Vec<[SocketAddr; 3]>,
    #[command(flatten)]
    passphrases: Passphrases,
    #[command(flatten)]
    trust: BundleFlags,
}

impl WriteManifest {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let (opened, leaves) = super::open_copy(&self.trust, self.from.as_deref())?;
        let election = &opened.election;
        let now = SystemClock::start().unix();
        let new_nodes = self.new_nodes(election)?;
        let nodes = if new_nodes.is_empty() {
            let lines = self.lines.iter().map(|file| read_node_line(file));
            lines.collect::<CliResult<Vec<_>>>()?
        } else {
            let keys = new_nodes.iter().map(|(_, keys)| keys);
            keys.map(NodeKeys::manifest_line).collect()
        };
        let origin = self.origin.clone();
        let what = "cannot write a version that continues this log";
        let draft = recovery_version(election, &leaves, origin, nodes, &mut SystemRandom, now)
            .or_fail(Exit::Usage, what)?;
        plan::warn_of_separate_log_keys(&draft.manifest);
        file_io::expect_empty(&self.out)?;
        file_io::write_folder(&self.out, Access::Everyone, |hidden| {
            write_unsigned(hidden, &draft.manifest, &draft.policies)?;
            let Some(development) = &self.development else {
                return Ok(());
            };
            let note = sign(output, &self.passphrases, development, &draft)?;
            write_signed(hidden, note, &opened, &draft)?;
            write_nodes(hidden, development, &opened, &new_nodes)
        })?;
        let config = |(plan, _): &(NodePlan, NodeKeys)| {
            let file = self.out.join(format!("nodes/{}/node.toml", plan.id));
            file.display().to_string()
        };
        let node_configs: Vec<String> = new_nodes.iter().map(config).collect();
        self.print_result(output, &draft, &node_configs)
    }

    /// Makes the keys of the new nodes, for development. Otherwise each node makes its own.
    fn new_nodes(&self, election: &Election) -> CliResult<Vec<(NodePlan, NodeKeys)>> {
        let manifests = election.versions().iter().map(receipt::Version::manifest);
        let lines = manifests.flat_map(|manifest| manifest.nodes.iter().chain(&manifest.spares));
        let max_ordinal = lines.map(|line| line.ordinal).max().unwrap_or(0);
        let random = &mut SystemRandom;
        let log_key = make_log_key(&self.origin, random);
        let mut new_nodes = Vec::new();
        for (addresses, ordinal) in self.node.iter().zip(max_ordinal.saturating_add(1)..) {
            let plan = NodePlan::numbered('r', ordinal, *addresses)
                .ok_or_else(|| CliError::usage("too many nodes for their ids"))?;
            let keys =
                make_node_keys(&log_key, &plan, random).or_fail(Exit::Usage, "cannot make keys")?;
            new_nodes.push((plan, keys));
        }
        Ok(new_nodes)
    }

    fn print_result(
        &self,
        output: Output,
        draft: &RecoveryVersion,
        node_configs: &[String],
    ) -> CliResult {
        let manifest = &draft.manifest;
        let Some(recovered) = &manifest.recovered_prefix else {
            return Err(CliError::new(Exit::Failed, "the version recovers nothing"));
        };
        let version = manifest.version;
        let origin = &manifest.origin;
        let size = recovered.size;
        let code = ShortCode::of(&sha256(manifest.text().as_bytes()));
        let is_signed = self.development.is_some();
        let json = json!({
            "folder": self.out.display().to_string(),
            "version": version,
            "origin": origin.to_string(),
            "size": size.get(),
            "root": tlog::b64::encode_hash(&recovered.root),
            "code": code.to_string(),
            "signed": is_signed,
            "node_configs": node_configs,
        });
        output.result("tally.recovery-manifest/v1", &json, || {
            let next = if is_signed {
                "signed with the authority's keys in that folder; start the new nodes, then run `tally recover start`"
            } else {
                "let the authority sign manifest.txt, then put the note and the policies into the bundle"
            };
            format!("manifest {version} recovers {size} leaves under {origin}, code {code}\n{next}")
        })
    }
}

fn write_signed(
    folder: &Path,
    note: SignedNote,
    opened: &VerifiedElection,
    draft: &RecoveryVersion,
) -> CliResult<()> {
    file_io::write_inside(&folder.join("manifest.note"), note.bytes())?;
    let mut full_bundle = opened.bundle.clone();
    full_bundle.manifests.push(receipt::BundledManifest {
        note,
        leaf: None,
        receipt: None,
    });
    for file in &draft.policies {
        let bytes = file.clone().into_bytes();
        full_bundle.files.insert(sha256(&bytes), bytes);
    }
    let folder = folder.join("bundle");
    bundle::write_folder(&full_bundle, &folder).or_unwritable(&folder)
}

fn write_nodes(
    folder: &Path,
    development: &Path,
    opened: &VerifiedElection,
    new_nodes: &[(NodePlan, NodeKeys)],
) -> CliResult<()> {
    let now = SystemClock::start().unix();
    let cluster = DevCluster {
        election: opened.election.id(),
        genesis: opened.election.genesis(),
        ca: &open_ca(development)?,
        witnesses: &[],
    };
    for (plan, keys) in new_nodes {
        let folder = folder.join("nodes").join(plan.id.as_str());
        write_node(&folder, &cluster, plan, keys, now)?;
    }
    Ok(())
}

/// Signs with as many of the authority's keys as its threshold requires.
fn sign(
    output: Output,
    passphrases: &Passphrases,
    development: &Path,
    draft: &RecoveryVersion,
) -> CliResult<SignedNote> {
    let folder = development.join("keys").join(Role::Authority.to_string());
    let text = draft.manifest.text();
    let threshold = usize::try_from(draft.manifest.authority.threshold).unwrap_or(usize::MAX);
    let mut lines = Vec::new();
    for number in 1..=threshold {
        let file = folder.join(format!("A{number}.key"));
        lines.push(passphrases.signer(output, &file)?.sign(&text));
    }
    let invalid = |error: String| CliError::usage("the version is not valid").why(error);
    let note = SignedNote::assemble(&text, lines).map_err(|error| invalid(error.to_string()))?;
    Leaf::parse(&note).map_err(|error| invalid(error.to_string()))?;
    Ok(note)
}

fn open_ca(development: &Path) -> CliResult<CertificateAuthority> {
    let pair = CertificateAndKey {
        certificate: file_io::read_text(&development.join("ca.crt"))?,
        key: file_io::read_text(&development.join("ca.key"))?,
    };
    CertificateAuthority::open(pair)
        .or_fail(Exit::Usage, "the certificate authority cannot be used")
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

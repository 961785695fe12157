//! `tally recover`: continues an election after a majority of the nodes was lost for good.
//!
//! The steps on the night:
//!
//! `list` shows the size of a copy of the log and its known missing leaves. `tally backup restore` unpacks a copy and
//! shows the same. If there is no copy, `rebuild` makes one from receipts.
//!
//! `manifest` writes the manifest version that names the copy, and the authority signs it. `start` sends it to new,
//! empty nodes, with the lost notes that are at hand. `retire` stops old nodes that come back. `refill` sends the notes
//! that are found later.

mod blocking_acts;
mod list;
mod lost_notes;
mod manifest;
mod rebuild;
mod refill;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use admin::auditor::log::folder::BUNDLE;
use admin::cluster;
use admin::desks::images_of;
use clap::{Args, Subcommand};
use cluster_client::clock::SystemClock;
use cluster_client::connection::{Connections, LONG_PATIENCE};
use cluster_client::{Client, bundle};
use receipt::{BundledManifest, Election, Fingerprint};
use serde_json::json;
use tlog::LeafIndex;

use self::refill::RefillSummary;
use super::admin_key::AdminKeyFlag;
use crate::cli::auditor::log::{self, root_of};
use crate::cli::block_on;
use crate::cli::headquarters::restore;
use crate::cli::shared::args::{BundleFlags, NetworkAndBundleFlags};
use crate::cli::shared::trust::VerifiedElection;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, OrFail, OutboxFolder, Output, file_io, trust, warn,
};
pub(crate) use list::{CopySummary, EvidenceFlags};

/// Continue from a copy of the log after a majority of the nodes was lost for good.
#[derive(Debug, Subcommand)]
pub(crate) enum RecoverCommand {
    List(list::ListMissing),
    Rebuild(rebuild::RebuildLog),
    Manifest(manifest::WriteManifest),
    Start(StartRecovery),
    Retire(RetireNodes),
    Refill(refill::ResendLost),
}

/// Start new, empty nodes with the recovered leaves and the manifest version that names them.
#[derive(Debug, Args)]
#[command(after_help = "\
The bundle must have the recovering version, signed by the authority. Every new node must run. If
the command is interrupted, run it again; it continues where it stopped. Amendments that the bundle
has and the copy lacks come into force again before any report.

It then does what `tally recover refill` does, with this computer's outbox and with --receipts and
--log. The nodes take no other report until it has ended, so a lost revocation or hold is in force
again first. It ends with 4 if a note was not recorded again or a result may differ; with --receipts
or --log also if an act must be signed again.

Nothing is published afterwards, if the rule file names level 5. Publishers sign again.

Example:
  tally recover start --from copy --bundle bundle --fingerprint CODE \\
      --nodes 10.0.1.1:7100,10.0.1.2:7100,10.0.1.3:7100 --ca ca.crt --key admin-1.key \\
      --receipts outboxes --out again")]
pub(crate) struct StartRecovery {
    /// The copy of the log that the recovering version names. Without it, only the first manifest is recovered.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    #[command(flatten)]
    sources: lost_notes::NoteSources,
    /// The folder for the new receipts [default: `recovered` in the outbox].
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    admin_key: AdminKeyFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    outbox: OutboxFolder,
}

/// Tell old nodes that their log continues on other nodes, so that they stop signing and accept nothing.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  tally recover retire --bundle bundle --nodes 10.0.0.3:7100 --ca ca.crt")]
pub(crate) struct RetireNodes {
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
}

impl RecoverCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            RecoverCommand::List(list) => list.run(output),
            RecoverCommand::Rebuild(rebuild) => rebuild.run(output),
            RecoverCommand::Manifest(manifest) => manifest.run(output),
            RecoverCommand::Start(start) => block_on(start.run(output)),
            RecoverCommand::Retire(retire) => block_on(retire.run(output)),
            RecoverCommand::Refill(refill) => block_on(refill.run(output)),
        }
    }
}

async fn publication_advice(connections: &Connections) -> &'static str {
    match connections.night_state().await {
        Ok(state) if state.published == 0 && !state.shows_reports => {
            "nothing is published; publishers check the results, then run `tally publish`"
        }
        Ok(_) => {
            "results are published as in the copy; if publishers have withheld any since, they must run `tally hold` again now"
        }
        Err(_) => "not checked which figures are published; look at the results page now",
    }
}

impl StartRecovery {
    async fn run(mut self, output: Output) -> CliResult {
        let has_only_outbox = self.sources.is_empty();
        self.sources.add_outbox(&self.outbox.folder()?);
        let (opened, leaves) = open_copy(&self.remote.trust, self.from.as_deref())?;
        let manifest = recovering_version(&opened)?;
        check_copy(manifest, &leaves)?;
        let key = self.admin_key.open(output)?;
        let connections = self.remote.network.connect()?.reading_with(&key);
        let connections = connections.with_patience(LONG_PATIENCE);
        let start = cluster::ClusterStart {
            connections: &connections,
            bundle: &opened.bundle,
            election: &opened.election,
            key: &key,
        };
        let refill_summary = self.recover(start, &opened, &leaves, output).await?;
        let mut amendments = 0_usize;
        for receipt in opened.bundle.lost_amendments(&opened.election) {
            match connections.effect_of(&receipt.leaf().text()).await {
                Ok(it) if it.recorded => amendments = amendments.saturating_add(1),
                Ok(it) => warn(&format!(
                    "the amendment in leaf {} of the old log is not in force again, so `tally recover refill` sends it: {}",
                    receipt.index(),
                    it.refusal
                )),
                Err(error) => {
                    trust::warn_not_checked("whether a lost amendment is in force again", &error);
                }
            }
        }
        let publication = publication_advice(&connections).await;
        // The photographs that are named by reports in the log.
        let photographs = images_of(&leaves).len();
        let origin = &manifest.origin;
        let leaves = leaves.len();
        let nodes = manifest.nodes.len();
        let json = json!({
            "origin": origin.to_string(),
            "leaves": leaves,
            "nodes": nodes,
            "photographs": photographs,
            "amendments": amendments,
            "refill": refill_summary,
        });
        output.result("tally.recovered/v1", &json, || {
            let headquarters = HEADQUARTERS_ADVICE.replace("{photographs}", &photographs.to_string());
            let amendments_line = (amendments > 0)
                .then(|| format!("lost amendments that are in force again: {amendments}\n"));
            let amendments_line = amendments_line.unwrap_or_default();
            let refill = refill_summary.text();
            format!("{origin} continues from {leaves} leaves on {nodes} nodes; {refill}\n{amendments_line}{publication}\n{headquarters}")
        })?;
        Ok(if has_only_outbox {
            refill_summary.exit_ignoring_sign_again()
        } else {
            refill_summary.exit()
        })
    }

    /// Gives the nodes the copy, and then the lost notes.
    async fn recover(
        &self,
        start: cluster::ClusterStart<'_>,
        opened: &VerifiedElection,
        leaves: &[Vec<u8>],
        output: Output,
    ) -> CliResult<RefillSummary> {
        let manifest = recovering_version(opened)?;
        let clock = SystemClock::start();
        let check = |step: Result<(), cluster::Error>| {
            step.or_fail(Exit::Unhealthy, "the log was not recovered")
                .advise("fix the problem and run this command again; it continues where it stopped")
        };
        let notes = self
            .sources
            .read_notes(opened, (leaves, leaves.len()), output)?;
        let outbox = self.outbox.folder()?;
        let out = &self.out.clone().unwrap_or_else(|| outbox.join("recovered"));
        file_io::make_folder(out)?;
        let hashes: Vec<_> = notes.iter().map(|it| it.note.leaf_hash()).collect();
        check(start.accept_only(manifest, &hashes, &clock).await)?;
        check(start.recover(manifest, leaves, &clock).await)?;
        let fingerprint = Fingerprint::of(*opened.election.genesis());
        let newest = bundle::fetch(start.connections, fingerprint).await;
        let (_, election) = newest.or_fail(Exit::NoAnswer, "no node sent the new bundle")?;
        let client = Client::new(start.connections.clone(), Arc::new(election));
        let log = refill::longest_log(start.connections).await;
        let refill_summary = refill::send(&client, &notes, log.as_deref(), out).await?;
        if let Some(log) = &log {
            restore::save_reported_photographs(&outbox, &opened.election, &images_of(log))?;
        }
        // An empty list lifts the restriction.
        check(start.accept_only(manifest, &[], &clock).await)?;
        Ok(refill_summary)
    }
}

/// The data that a recovered log does not have. Headquarters' data about people is not in the public log, so no backup
/// has it.
const HEADQUARTERS_ADVICE: &str = "\
headquarters has no data yet; restore it in this order:
  cards: `tally headquarters restore --lists cards.lists`, with the file that was written with the cards; it asks which are lost; without it, print \
new cards with the same numbers with `tally headquarters cards`
  mailed photographs: start the mailbox program; it brings every message again whose sheet is not in the log
  photographs from chairs' pages: `tally headquarters restore --images DIR --card-file mailbox.card`, with a copy of the folder \
`images` of any old node
  the {photographs} photographs that reports name: copy that folder into the data directory of each new node
this data is lost: waiting calls, unfinished sheets, readings without a second reader, security keys, and the admission of \
people without a card";

fn recovering_version(opened: &VerifiedElection) -> CliResult<&receipt::Manifest> {
    let versions = opened.election.versions().iter().rev();
    let mut manifests = versions.map(receipt::Version::manifest);
    manifests
        .find(|manifest| manifest.recovered_prefix.is_some())
        .ok_or_else(|| {
            CliError::usage("the bundle has no version that recovers a log").advise(
                "`tally recover manifest` writes it; let the authority sign it, and put it into the bundle's folder",
            )
        })
}

/// The nodes store the leaves before they can compare them with the version, so a wrong copy would spoil them.
fn check_copy(manifest: &receipt::Manifest, leaves: &[Vec<u8>]) -> CliResult<()> {
    match &manifest.recovered_prefix {
        Some(recovered) if recovered.root != root_of(leaves) => {
            let signed_size = recovered.size;
            let size = leaves.len();
            let what = "this is not the copy that the authority has signed";
            let why = format!(
                "that copy has {signed_size} leaves; this one has {size}, and another root"
            );
            Err(CliError::invalid(what).why(why).advise(
                "nothing was sent; give --from the folder that `tally recover manifest` got",
            ))
        }
        _ => Ok(()),
    }
}

impl RetireNodes {
    async fn run(self, output: Output) -> CliResult {
        let opened = trust::open_bundle(&self.remote.trust)?;
        recovering_version(&opened)?;
        let connections = self.remote.network.connect()?;
        let mut retired = Vec::new();
        let mut not_reached = Vec::new();
        for (address, answer) in cluster::retire_old_nodes(&connections, &opened.bundle).await {
            match answer {
                Ok(()) => retired.push(address.to_string()),
                Err(error) => not_reached.push(format!("{address}: {error}")),
            }
        }
        let answer = json!({ "retired": retired, "not_reached": not_reached });
        output.result("tally.retired/v1", &answer, || {
            let lines = retired.iter();
            let lines = lines.map(|node| format!("{node} no longer signs or accepts anything"));
            let failed = not_reached.iter();
            let failed = failed.map(|node| format!("not retired: {node}"));
            lines.chain(failed).collect::<Vec<_>>().join("\n")
        })?;
        Ok(Exit::NoAnswer.or_done_if(not_reached.is_empty()))
    }
}

/// The election to continue with, and the leaves of the copy. The copy also has the manifest versions that came into
/// force before the loss, with their leaves. A bundle from elsewhere may be older, so the two are combined.
pub(crate) fn open_copy(
    trust: &BundleFlags,
    copy: Option<&Path>,
) -> CliResult<(VerifiedElection, Vec<Vec<u8>>)> {
    let bundle_folder = copy.map(|copy| copy.join(BUNDLE));
    let bundle_folder = bundle_folder.filter(|folder| folder.is_dir());
    let bundle_trust = BundleFlags {
        bundle: trust.bundle.clone().or_else(|| bundle_folder.clone()),
        fingerprint: trust.fingerprint,
    };
    let mut opened = trust::open_bundle(&bundle_trust)?;
    let leaves = read_copy(copy, &opened)?;
    let Some(folder) = bundle_folder else {
        return Ok((opened, leaves));
    };
    let copy_bundle = bundle::read_folder(&folder).or_unreadable(&folder)?;
    opened.bundle.files.extend(copy_bundle.files);
    for bundled in copy_bundle.manifests {
        let is_same = |other: &BundledManifest| other.note.bytes() == bundled.note.bytes();
        if !opened.bundle.manifests.iter().any(is_same) {
            opened.bundle.manifests.push(bundled);
        }
    }
    let mut indexed_bundle = opened.bundle.clone();
    for bundled in &mut indexed_bundle.manifests {
        let index = leaves.iter().position(|leaf| leaf == bundled.note.bytes());
        if let Some(index) = index.and_then(|index| u64::try_from(index).ok()) {
            bundled.leaf = Some(LeafIndex::new(index));
            bundled.receipt = None;
        }
    }
    let fingerprint = Fingerprint::of(*opened.election.genesis());
    let election = Election::open(&indexed_bundle, fingerprint)
        .or_fail(Exit::Invalid, "the bundle does not fit the copy of the log")
        .advise("check the copy with `tally log verify --from DIR`, and use the bundle in it")?;
    opened.election = Arc::new(election);
    Ok((opened, leaves))
}

/// The leaves of the copy. Without a copy it is only the first manifest, with which every log begins.
fn read_copy(from: Option<&Path>, opened: &VerifiedElection) -> CliResult<Vec<Vec<u8>>> {
    if let Some(folder) = from {
        return log::read_leaves(folder);
    }
    let genesis = opened.election.genesis();
    let mut manifests = opened.bundle.manifests.iter();
    let first = manifests.find(|bundled| bundled.note.text_hash() == *genesis);
    let first = first.ok_or_else(|| {
        CliError::usage("the bundle has no first manifest")
            .advise("`tally election bundle DIR` fetches a complete one")
    })?;
    Ok(vec![first.note.bytes().to_vec()])
}

//! `tally recover`: continues an election after a majority of the nodes was lost for good. [`admin::recovery`] has the steps.

mod list;
mod manifest;
mod rebuild;
mod refill;

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::auditor::log::folder::BUNDLE_FOLDER;
use admin::cluster;
use admin::members::View;
use admin::recovery::{self, LogCopy, ParsedNote, Recovered, SurvivingData};
use clap::{Args, Subcommand};
use cluster_client::connection::{Connections, LONG_PATIENCE};
use serde::Serialize;

use self::refill::NoteSources;
use super::cluster::AdminKeyFlag;
use crate::cli::block_on;
use crate::cli::headquarters::restore;
use crate::cli::shared::{
    BundleFlags, CliResult, Exit, NetworkAndBundleFlags, OutboxFolder, Output, Progress, progress,
    trust,
};
pub(crate) use list::EvidenceFlags;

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
again first. If the nodes give no answer about a lost note, it ends with 3, and they stay closed
until you have run it again. It ends with 4 if a note was refused or a result may differ; with
--receipts or --log also if an act must be signed again.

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
    sources: NoteSources,
    /// The folder for the new receipts [default: `recovered` in the outbox].
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// To practise: first start the nodes that `tally recover manifest --development` wrote into this folder.
    #[arg(long, value_name = "DIR")]
    run_nodes: Option<PathBuf>,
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

impl StartRecovery {
    async fn run(self, output: Output) -> CliResult {
        let outbox = self.outbox.folder()?;
        let NoteSources { mut receipts, logs } = self.sources;
        let has_only_outbox = receipts.is_empty() && logs.is_empty();
        receipts.extend(outbox.is_dir().then(|| outbox.clone()));
        let sources = SurvivingData { receipts, logs };
        let copy = open_copy(&self.remote.bundle_flags, self.from.as_deref())?;
        let manifest = copy.continuing_version()?;
        let key = self.admin_key.open(output)?;
        let notes = copy.lost_notes(&sources, output)?;
        let connections = self.remote.network.connect()?.reading_with(&key);
        let connections = connections.with_patience(LONG_PATIENCE);
        if let Some(folder) = &self.run_nodes {
            setup::run_recovery_nodes(folder, manifest, &connections, output).await?;
        }
        let out = self.out.unwrap_or_else(|| outbox.join("recovered"));
        let roster = copy.election.latest_version().roster();
        let name = |note: &ParsedNote| refill::note_name(note, roster, output);
        let progress = show_progress(output, &connections, copy.leaves.len(), notes.len());
        let recovering = recovery::start(&copy, &connections, &key, notes, &out, output, name);
        let mut recovered = tokio::select! {
            result = Box::pin(recovering) => result?,
            never = Box::pin(progress) => match never {},
        };
        if let Some(hashes) = &recovered.reported_images {
            restore::save_reported_photographs(&outbox, &copy.election, hashes)?;
        }
        output.print_result("tally.recovered/v1", &recovered, || text(&recovered))?;
        if has_only_outbox {
            // Every recovery leaves some acts that their signers must sign again.
            recovered.refill.sign_again.clear();
        }
        Ok(refill::exit(&recovered.refill))
    }
}

const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Shows how the log of the new nodes grows: first by the copy, then by the lost entries.
async fn show_progress(
    output: Output,
    connections: &Connections,
    copy_size: usize,
    lost_count: usize,
) -> Infallible {
    if copy_size.max(lost_count) < progress::MIN_ITEMS {
        std::future::pending::<()>().await;
    }
    let mut import = Some(Progress::start(output, "restoring", copy_size, "entries"));
    let output = output.with_quiet(output.hides_progress);
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let view = View::fetch(connections).await;
        let Some(size) = view.statuses().map(|it| it.tree_size).max() else {
            continue;
        };
        let size = usize::try_from(size).unwrap_or(usize::MAX);
        // The recovering version follows the copy.
        if let Some(count) = size.checked_sub(copy_size.saturating_add(1)) {
            drop(import.take());
            // Amendments make the log grow too, and some lost acts are left to their signers.
            let count = count.min(lost_count);
            output.say(&format!(
                "sending lost entries again: {count} of {lost_count} recorded"
            ));
        } else if let Some(progress) = &import {
            progress.set_done(size);
        }
    }
}

fn text(recovered: &Recovered) -> String {
    let refill = &recovered.refill;
    let amendments = match recovered.amendments {
        0 => String::new(),
        count => format!("lost amendments that are in force again: {count}\n"),
    };
    format!(
        "{} continues from {} entries on {} nodes; {refill}\n{amendments}{}\n{HEADQUARTERS_ADVICE}",
        recovered.origin, recovered.leaves, recovered.nodes, recovered.publication
    )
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
  photographs that reports name: copy that folder into the data directory of each new node
this data is lost: waiting calls, unfinished sheets, readings without a second reader, security keys, and the admission of \
people without a card";

#[derive(Default, Serialize)]
struct RetiredJson {
    retired: Vec<String>,
    not_reached: Vec<String>,
}

impl RetireNodes {
    async fn run(self, output: Output) -> CliResult {
        let verified = trust::open_bundle(&self.remote.bundle_flags)?;
        recovery::recovering_version(&verified.election)?;
        let connections = self.remote.network.connect()?;
        let mut json = RetiredJson::default();
        for (address, answer) in cluster::retire_old_nodes(&connections, &verified.bundle).await {
            match answer {
                Ok(_) => json.retired.push(address.to_string()),
                Err(error) => json.not_reached.push(format!("{address}: {error}")),
            }
        }
        output.print_result("tally.retired/v1", &json, || {
            let lines = json.retired.iter();
            let lines = lines.map(|node| format!("{node} no longer signs or accepts anything"));
            let failed = json.not_reached.iter();
            let failed = failed.map(|node| format!("not retired: {node}"));
            lines.chain(failed).collect::<Vec<_>>().join("\n")
        })?;
        Ok(Exit::NoAnswer.or_done_if(json.not_reached.is_empty()))
    }
}

/// Opens a copy of the log. Without `--bundle`, the copy's own bundle counts.
pub(crate) fn open_copy(flags: &BundleFlags, folder: Option<&Path>) -> CliResult<LogCopy> {
    let own_bundle = folder.map(|it| it.join(BUNDLE_FOLDER));
    let own_bundle = own_bundle.filter(|it| it.is_dir());
    let verified = trust::open_bundle(&BundleFlags {
        bundle: flags.bundle.clone().or(own_bundle),
        fingerprint: flags.fingerprint,
    })?;
    LogCopy::open(verified.bundle, verified.election, folder)
}

//! `tally recover refill`: sends lost notes again, and lists what people must look at.

use std::path::PathBuf;
use std::sync::Arc;

use admin::recovery::{ParsedNote, Refill, RefillSummary, SurvivingData, certifies, describe};
use caucus::Roster;
use clap::Args;
use cluster_client::Client;
use receipt::Leaf;

use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, Output, ReadKeyFlag, RetryFlag, file_io,
    trust,
};

/// Send reports and acts again that the log has lost, in their original order.
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("given").args(["receipts", "logs"]).multiple(true).required(true))]
#[command(after_help = "\
They are sent with the same bytes, and none is recorded twice. Old receipts are not changed. Then
the command sends the reports and second entries in the outboxes that never got a receipt (`*.note`).
`tally recover start` does the same before the nodes take new reports, which is safer.

It publishes and certifies nothing, and sends no other act without a receipt, because its signers
may have changed their minds. It lists those acts under \"sign again\". With safeguards, reports that
followed a lost certification are sent only after a new one, and reviewers must decide about them
again. Withhold the results meanwhile if their lost reviews had changed them.

It ends with 4 if it has left out an act, or if a result may differ from the one in the lost log.

Example:
  tally recover refill --receipts outbox campaign-a --bundle bundle --out again")]
pub(crate) struct ResendLost {
    #[command(flatten)]
    sources: NoteSources,
    /// The folder for the new receipts.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Args)]
#[group(id = "sources", multiple = true)]
pub(super) struct NoteSources {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`) and waiting reports (`*.note`).
    #[arg(long, value_name = "PATH", num_args = 1..)]
    pub(super) receipts: Vec<PathBuf>,
    /// Copies of the log that have lost leaves, as `tally backup restore` unpacks them.
    #[arg(long = "log", value_name = "DIR", num_args = 1..)]
    pub(super) logs: Vec<PathBuf>,
}

impl ResendLost {
    pub(super) async fn run(self, output: Output) -> CliResult {
        file_io::make_folder(&self.out)?;
        let (verified, connections, _) =
            trust::open_for_sending(output, &self.remote, &self.out).await?;
        let connections = connections.ok_or_else(|| {
            CliError::usage("no nodes were given").advise("give --nodes and --ca")
        })?;
        let connections = self.reader.attach_to(output, connections)?;
        let connections = connections.with_patience(self.retry.schedule().time_limit);
        let client = Client::new(connections, Arc::clone(&verified.election))
            .with_schedule(self.retry.schedule());
        let refill = Refill::begin(client).await.map_err(|error| {
            trust::no_answer_failure("check whether the results are certified", &error)
        })?;
        let NoteSources { receipts, logs } = self.sources;
        let sources = SurvivingData { receipts, logs };
        let roster = verified.election.latest_version().roster();
        let name = |note: &ParsedNote| note_name(note, roster, output);
        let bundle = &verified.bundle;
        let summary = refill
            .run(bundle, &sources, &self.out, output, name)
            .await?;
        output.print_result("tally.refilled/v1", &summary, || summary.to_string())?;
        Ok(exit(&summary))
    }
}

pub(super) fn exit(summary: &RefillSummary) -> Exit {
    Exit::Refused.or_done_if(summary.is_complete())
}

/// JSON names a note by its leaf and ids; people get the names that they know.
pub(super) fn note_name(note: &ParsedNote, roster: &Roster, output: Output) -> String {
    let leaf = &note.leaf;
    let what = if certifies(leaf) {
        "the certification; publishers compare today's totals with those that they certified, then close and certify again".to_owned()
    } else if !output.json {
        describe(leaf, roster)
    } else if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf {
        format!("{} of {}", leaf.kind(), gate.scope)
    } else {
        let unit = leaf.unit().map_or_default(|it| format!(" of {it}"));
        format!("{}{unit}", leaf.kind())
    };
    // The source of a note without a receipt is its file.
    if output.json || note.old_index.is_none() {
        return format!("{}: {what}", note.source_name);
    }
    what
}

//! `tally trace`: shows the signed notes behind a unit's published figures, and their receipt.

mod display;
mod story;

use std::path::{Path, PathBuf};

use clap::Args;
use cluster_client::connection::{Connections, Error};
use cluster_client::verify_receipt;
use files::whole::Access;
use proto::v1;
use receipt::Election;
use serde::Serialize;

use super::contest;
use crate::cli::shared::leaf_name::{FoundReceipt, fetch_receipt};
use crate::cli::shared::read_key::Embargo;
use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, Output, ReadKeyFlag, Wording, file_io, trust,
    unit_name,
};

/// Show everything that is recorded for a precinct: figures, findings, award, notes and the receipt.
#[derive(Debug, Args)]
#[command(after_help = "\
If you give a bundle, the receipt of the current report is verified; otherwise it is only fetched,
and the output says so. `--save DIR` writes every note and the receipt as files.

Examples:
  tally trace P-0001
  tally trace P-0001 --save evidence
  tally trace P-0001 --json | jq '.findings[] | select(.state == \"open\")'")]
pub(crate) struct Trace {
    /// The precinct.
    unit: String,
    /// Show only the figures of this contest, if the election has several. By default all of the precinct.
    #[arg(long, value_name = "ID")]
    contest: Option<String>,
    /// Write the precinct's notes and the receipt of its current report to this folder.
    #[arg(long, value_name = "DIR")]
    save: Option<PathBuf>,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Debug, Serialize)]
struct TracedUnit {
    /// The node's answer, without the row that was moved to `unit`.
    #[serde(flatten)]
    wire: v1::UnitTrace,
    unit: v1::UnitResult,
    receipt: ReceiptState,
}

/// The state of the receipt for the current report.
#[derive(Debug, Serialize, derive_more::Display)]
#[serde(tag = "state", rename_all = "snake_case")]
enum ReceiptState {
    #[serde(rename = "nothing_stands")]
    #[display("none, because the precinct has no current report")]
    NoCurrentReport,
    #[display("not yet; the report is recorded, but too few nodes have cosigned")]
    Pending,
    #[display("fetched, but not verified; give --bundle DIR to verify it")]
    NotVerified,
    #[display("verified; code {code}, cosigned by {}", cosigned_by.join(", "))]
    Verified {
        code: String,
        cosigned_by: Vec<String>,
    },
    #[display("NOT VALID: {why}")]
    Invalid { why: String },
}

impl Trace {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let network = &self.remote.network;
        let flags = &self.remote.bundle_flags;
        let verified_election = flags.bundle.as_ref().map(|_| trust::open_bundle(flags));
        let verified_election = verified_election.transpose()?;
        let connections = self.reader.connect(output, network)?;
        let election = verified_election.as_ref().map(|it| it.election.as_ref());
        let mut wire = self.fetch(&connections, election).await?;
        let lookup = match &wire.head {
            Some(current_report) => {
                let leaf = v1::get_receipt_request::Leaf::LeafIndex(current_report.leaf_index);
                fetch_receipt(&connections, leaf, v1::Level::Receipt).await?
            }
            None => FoundReceipt::Unknown,
        };
        let receipt_state = check_receipt(&lookup, election, wire.head.as_ref());
        if let Some(folder) = &self.save {
            let embargo = if self.local {
                self.reader.embargo_or_not_checked(network).await
            } else {
                self.reader.embargo(network).await?
            };
            if embargo != Embargo::Absent {
                file_io::make_private_folder(folder)?;
            }
            save(folder, &wire, &lookup)?;
            output.say(&format!("saved in {}", folder.display()));
        }
        let is_invalid = matches!(receipt_state, ReceiptState::Invalid { .. });
        let trace = TracedUnit {
            // Units without a report also have a row.
            unit: wire.result.take().unwrap_or_default(),
            wire,
            receipt: receipt_state,
        };
        let rules = election.map(|it| it.latest_version().rules());
        let wording = rules.map_or_else(Wording::default, Wording::from_rules);
        let wording = wording.with_zone_of(network).await;
        let text = || trace.to_text(election, wording);
        output.print_result("tally.trace/v1", &trace, text)?;
        Ok(Exit::Invalid.or_done_if(!is_invalid))
    }

    async fn fetch(
        &self,
        connections: &Connections,
        election: Option<&Election>,
    ) -> CliResult<v1::UnitTrace> {
        let unit_id = election
            .and_then(|it| unit_name::unit_id(it.latest_version().roster(), &self.unit).ok());
        let request = v1::GetUnitRequest {
            unit: unit_id.map_or_else(|| self.unit.clone(), |it| it.to_string()),
            local: self.local,
            contest: self.contest.clone().unwrap_or_default(),
        };
        let answer = connections.ask_any(&request).await;
        answer.map_err(|error| trace_failure(&self.unit, &error))
    }
}

fn trace_failure(unit: &str, error: &Error) -> CliError {
    let action = format!("fetch the trace of `{unit}`");
    if error.unknown_name() != Some(proto::NO_SUCH_UNIT) {
        return contest::no_answer(&action, error);
    }
    CliError::new(Exit::NoAnswer, format!("cannot {action}"))
        .why("the election has no precinct with this id")
        .advise("give the id from its card, or a name that only this precinct has")
}

/// Verifies the receipt, and that it belongs to the leaf of the current report.
fn check_receipt(
    lookup: &FoundReceipt,
    election: Option<&Election>,
    current_report: Option<&v1::Head>,
) -> ReceiptState {
    let (unverified, current_report) = match (lookup, current_report) {
        (FoundReceipt::Unknown, _) | (_, None) => return ReceiptState::NoCurrentReport,
        (FoundReceipt::Pending(_), Some(_)) => return ReceiptState::Pending,
        (FoundReceipt::Receipt(receipt), Some(current_report)) => (receipt, current_report),
    };
    let Some(election) = election else {
        return ReceiptState::NotVerified;
    };
    match verify_receipt(unverified, election) {
        Ok(receipt) if *receipt.leaf_hash().as_bytes() == *current_report.leaf_hash => {
            let signers = receipt.cosigners().iter();
            ReceiptState::Verified {
                code: receipt.code().to_string(),
                cosigned_by: signers.map(|it| it.id.as_str().to_owned()).collect(),
            }
        }
        Ok(_) => ReceiptState::Invalid {
            why: "it is a receipt for another leaf".to_owned(),
        },
        Err(why) => ReceiptState::Invalid { why },
    }
}

fn save(folder: &Path, wire: &v1::UnitTrace, lookup: &FoundReceipt) -> CliResult<()> {
    let mut files = Vec::new();
    for entry in &wire.trail {
        let name = format!("{:07}-{}.note", entry.leaf_index, entry.r#type);
        files.push((name, entry.note.to_vec(), Access::Everyone));
    }
    if let (FoundReceipt::Receipt(receipt), Some(current_report)) = (lookup, &wire.head) {
        let name = format!("{:07}.receipt", current_report.leaf_index);
        files.push((name, receipt.to_bytes(), Access::Everyone));
    }
    file_io::add_files(folder, files)
}

//! `tally receipt current`: asks the cluster whether a receipt's report is still the unit's current report. A receipt
//! alone cannot prove that.

use std::path::PathBuf;

use clap::Args;
use cluster_client::connection::Connections;
use cluster_client::{bundle, leaf_index};
use receipt::{Election, LeafKind, Receipt};
use serde::Serialize;
use tlog::LeafHash;

use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, Output, ReadKeyFlag, current_report,
    describe, trust,
};

/// Ask the cluster whether a receipt's report still counts for its precinct.
#[derive(Debug, Args)]
#[command(after_help = "\
The receipt is verified first, offline. The answer of the node is not a proof; compare it with
another node or with the public log. The report is looked up by its hash. It is LOST if the current
log of a majority of the nodes lacks it. After a recovery it may have another number.

Exit codes: 0 if the report counts, 6 if it is lost or does not count, 3 if no majority says whether
the log has it.

Example:
  tally receipt current P-0001.receipt")]
pub(crate) struct Current {
    /// A receipt file.
    file: PathBuf,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Serialize)]
struct CurrentReportAnswer {
    unit: String,
    /// The leaf's number in the receipt.
    leaf_index: u64,
    /// The leaf's number in the current log, which differs after a recovery; `None` if the log does not have the leaf.
    current_leaf_index: Option<u64>,
    /// Whether the log has lost the leaf, even if it was sent again.
    lost: bool,
    #[serde(rename = "stands")]
    is_current: bool,
    #[serde(rename = "standing", skip_serializing_if = "Option::is_none")]
    unit_state: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    head_leaf_index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    head_seq: Option<u64>,
    #[serde(rename = "beside", skip_serializing_if = "Option::is_none")]
    relation_to_current: Option<String>,
    /// Only a report can be replaced.
    #[serde(skip)]
    is_report: bool,
}

impl Current {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let saved_election = trust::open_bundle(&self.remote.bundle_flags)?.election;
        let unverified = super::read_whole_receipt(&self.file)?;
        let advice = trust::VERIFY_ADVICE;
        let receipt = super::require_valid(&self.file, &unverified, &saved_election, advice)?;
        let unit = receipt.leaf().unit().ok_or_else(|| {
            let kind = receipt.leaf().kind();
            CliError::usage(format!("the {kind} of this receipt does not belong to a precinct"))
                .advise("give the receipt of an act for a precinct; the page /check says whether a certification is current")
        })?;
        let connections = self.reader.connect(output, &self.remote.network)?;
        // Only the newest bundle says which leaves a recovered log lacks.
        let newer_election = bundle::fetch_newer(&connections, &saved_election).await;
        let newer_election = newer_election.ok().flatten().map(|(_, election)| election);
        let election = newer_election.as_ref().unwrap_or(&saved_election);
        let index = receipt.index().get();
        let current_index = find_leaf_index(&connections, election, receipt.leaf_hash()).await?;
        let verification = unverified.verify(election);
        let loss = verification.receipt().and_then(Receipt::lost_in_recovery);
        let is_lost = loss.is_some() || current_index != Some(index);
        let report = match current_report::find(&connections, unit).await {
            Err(_) if current_index.is_none() => None,
            found => found?,
        };
        let current = report.as_ref();
        let is_current = current_index.zip(current).is_some_and(|(index, current)| {
            current.hash == receipt.leaf_hash() || current.figures_leaf == index
        });
        let mut records = current.into_iter().flat_map(|it| &it.other_records);
        let own_record = records.find(|record| Some(record.leaf_index) == current_index);
        let answer = CurrentReportAnswer {
            unit: unit.to_string(),
            leaf_index: index,
            current_leaf_index: current_index,
            lost: is_lost,
            is_current,
            unit_state: current.map(|current| current.standing.to_string()),
            head_leaf_index: current.map(|current| current.leaf_index),
            head_seq: current.map(|current| current.seq),
            relation_to_current: own_record.map(|record| record.standing.clone()),
            is_report: receipt.leaf().kind() == LeafKind::Submission,
        };
        let text = || answer.to_text(&describe::unit(election, unit));
        output.print_result("tally.receipt-current/v1", &answer, text)?;
        Ok(Exit::Conflict.or_done_if(is_current))
    }
}

/// The current number of a leaf; `None` if a majority confirms that the log lacks it.
async fn find_leaf_index(
    connections: &Connections,
    election: &Election,
    leaf: LeafHash,
) -> CliResult<Option<u64>> {
    let poll = leaf_index::ask_all(connections, leaf).await;
    let indices = || poll.answers.iter().map(|(_, it)| it.answer);
    let majority = connections.majority_size(election);
    let is_common = |index: &Option<u64>| indices().filter(|it| it == index).count() >= majority;
    indices().find(is_common).ok_or_else(|| {
        let failures = poll.failures.iter();
        let what = "could not check whether the log still has this report";
        CliError::new(Exit::NoAnswer, what)
            .why("no majority of the nodes gives one answer")
            .why_each(failures.map(|(node, why)| format!("{node}: {why}")))
            .advise("the receipt is valid: keep it, and try again in a moment")
    })
}

impl CurrentReportAnswer {
    fn to_text(&self, precinct: &str) -> String {
        if self.current_leaf_index.is_none() {
            return format!(
                "LOST: the log no longer has what this receipt records for {precinct}. The receipt proves that it had. Keep \
                 it, and call headquarters; `tally recover refill --receipts FILE --out DIR` sends it again"
            );
        }
        let loss_remark = ". The log had lost it, and has it again";
        let loss_remark = if self.lost { loss_remark } else { "" };
        if self.is_current {
            let state = describe::state_text(self.unit_state.as_deref().unwrap_or("received"));
            return format!("CURRENT: it counts for {precinct}, which is {state}{loss_remark}");
        }
        let status = match self.head_seq {
            Some(seq) if self.is_report => format!("REPLACED: report {seq} of {precinct} counts"),
            Some(seq) => format!("NOT A REPORT: report {seq} of {precinct} counts"),
            None => format!("NO REPORT counts for {precinct} now"),
        };
        let relation = self.relation_to_current.as_deref();
        let relation =
            relation.map_or_default(|it| format!(" as {}", describe::other_record_text(it)));
        format!("{status}; this one stays recorded{relation}{loss_remark}")
    }
}

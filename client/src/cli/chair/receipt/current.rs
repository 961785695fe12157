//! `tally receipt current`: asks the cluster whether a receipt's report is still the unit's current report. A receipt
//! alone cannot prove that.

use std::path::PathBuf;

use clap::Args;
use client_core::bundle;
use client_core::connection::Connections;
use merkle::LeafHash;
use proto::v1;
use receipt::LeafKind;
use serde::Serialize;

use crate::cli::shared::current_report::{self, CurrentReport};
use crate::cli::shared::leaf_name::{FoundReceipt, fetch_receipt, of_hash};
use crate::cli::shared::{Exit, Failure, Outcome, Output, ReadKeyFlag, Remote, describe, trust};

/// Ask the cluster whether a receipt's report still counts for its unit.
#[derive(Debug, Args)]
#[command(after_help = "\
The receipt is verified first, offline. The answer of the node is not a proof; compare it with
another node or with the public log. If the log was lost and recovered, the command also says
whether the report is in the recovered log, and under which number.

Exit codes: 0 if the report counts, 6 if another report or none counts for the unit.

Example:
  tally receipt current P-0001.receipt")]
pub(crate) struct Current {
    /// A receipt file.
    file: PathBuf,
    #[command(flatten)]
    remote: Remote,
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
    /// Whether the recovered log began without the leaf.
    lost: bool,
    stands: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    standing: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    head_leaf_index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    head_seq: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    beside: Option<String>,
    /// Only a report can be replaced.
    #[serde(skip)]
    is_report: bool,
}

impl Current {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let opened = trust::open_folder(&self.remote.trust)?;
        let unverified = super::whole(&self.file)?;
        let (_, receipt) = super::require_valid(&self.file, &unverified, &opened.election)?;
        let unit = receipt.leaf().unit().ok_or_else(|| {
            Failure::new(
                Exit::Usage,
                format!(
                    "the {} of this receipt does not belong to a unit",
                    receipt.leaf().kind()
                ),
            )
            .now("give the receipt of a report or of another act for a unit")
        })?;
        let connections = self.reader.connect(output, &self.remote.network)?;
        // Only the newest bundle says which leaves a recovered log lacks.
        let newer = bundle::fetch_newer(&connections, &opened.election).await;
        let newer = newer.ok().flatten().map(|(_, election)| election);
        let election = newer.as_ref().unwrap_or(&opened.election);
        let lost = unverified.verify(election).receipt().map_or_else(
            || receipt.lost().is_some(),
            |receipt| receipt.lost().is_some(),
        );
        let index = receipt.index().get();
        let current = if lost {
            place_of(&connections, receipt.leaf_hash()).await?
        } else {
            Some(index)
        };
        let standing = current_report::find(&connections, unit).await?;
        let head = standing.as_ref();
        let stands = head.is_some_and(|head| head.hash == receipt.leaf_hash());
        let beside = |head: &CurrentReport| {
            let mut beside = head.beside.iter();
            beside
                .find(|other| Some(other.leaf_index) == current)
                .map(|other| other.standing.clone())
        };
        let answer = CurrentReportAnswer {
            unit: unit.to_string(),
            leaf_index: index,
            current_leaf_index: current,
            lost,
            stands,
            standing: head.map(|head| head.word.clone()),
            head_leaf_index: head.map(|head| head.leaf_index),
            head_seq: head.map(|head| head.seq),
            beside: head.and_then(beside),
            is_report: receipt.leaf().kind() == LeafKind::Submission,
        };
        output.result("tally.receipt-current/v1", &answer, || answer.words())?;
        Ok(Exit::Conflict.unless(stands))
    }
}

/// The current number of a leaf; `None` if the log does not have it. A leaf that was sent again after a recovery has
/// another number.
async fn place_of(connections: &Connections, leaf: LeafHash) -> Outcome<Option<u64>> {
    let found = fetch_receipt(connections, of_hash(&leaf), v1::Level::Receipt).await?;
    Ok(match found {
        FoundReceipt::Receipt(receipt) => Some(receipt.index().get()),
        FoundReceipt::Pending(index) => Some(index),
        FoundReceipt::Unknown => None,
    })
}

impl CurrentReportAnswer {
    fn words(&self) -> String {
        let unit = &self.unit;
        let now = match (self.stands, self.head_leaf_index, self.head_seq) {
            (true, Some(head), _) => {
                let word = describe::standing(self.standing.as_deref().unwrap_or("received"));
                return format!(
                    "CURRENT: leaf {head} counts for {unit}; it is {word}{}",
                    self.was()
                );
            }
            (_, Some(head), Some(seq)) => {
                let verdict = if self.is_report {
                    "REPLACED"
                } else {
                    "NOT A REPORT"
                };
                format!("{verdict}: leaf {head}, report {seq} of the unit, counts for {unit}")
            }
            (_, _, _) => format!("NO REPORT counts for {unit} now"),
        };
        match self.current_leaf_index {
            Some(index) => {
                let beside = self.beside.as_deref().map(|how| format!(" ({how})"));
                let beside = beside.unwrap_or_default();
                format!("{now}; leaf {index} stays recorded{beside}{}", self.was())
            }
            None => format!(
                "{now}. LOST: leaf {} is not in the recovered log. The receipt proves it; `tally \
                 recover refill --receipts FILE` sends the report again",
                self.leaf_index
            ),
        }
    }

    /// The leaf's number in the lost log, if it differs.
    fn was(&self) -> String {
        if self.current_leaf_index == Some(self.leaf_index) && !self.lost {
            return String::new();
        }
        format!(". In the lost log it was leaf {}", self.leaf_index)
    }
}

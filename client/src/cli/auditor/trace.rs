//! `tally trace`: shows the signed notes behind a unit's published figures, and their receipt.

use std::path::{Path, PathBuf};

use clap::Args;
use client_core::connection::Connections;
use ledger::PaperState;
use proto::v1;
use receipt::{Election, Leaf};
use serde::Serialize;

use super::contest;
use super::results::has_figures;
use crate::cli::shared::args::Remote;
use crate::cli::shared::leaf_name::{FoundReceipt, fetch_receipt};
use crate::cli::shared::{
    Exit, OrFail, Outcome, Output, ReadKeyFlag, describe, files, table, trust,
};

/// Show everything that is recorded for a unit: figures, findings, award, notes and the receipt.
#[derive(Debug, Args)]
#[command(after_help = "\
If you give a bundle, the receipt of the current report is verified; otherwise it is only fetched,
and the output says so. `--save DIR` writes every note and the receipt as files.

Examples:
  tally trace P-0001
  tally trace P-0001 --save evidence
  tally trace P-0001 --json | jq '.findings[] | select(.state == \"open\")'")]
pub(crate) struct Trace {
    /// The unit.
    unit: String,
    /// Show only the figures of this contest, if the election has several. By default all of the unit.
    #[arg(long, value_name = "ID")]
    contest: Option<String>,
    /// Write the unit's notes and the receipt of its current report to this folder.
    #[arg(long, value_name = "DIR")]
    save: Option<PathBuf>,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    remote: Remote,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

/// A node's answer about the unit, and the state of the receipt.
#[derive(Debug, Serialize)]
struct TracedUnit {
    #[serde(flatten)]
    wire: v1::UnitTrace,
    unit: v1::UnitResult,
    receipt: ReceiptState,
}

/// The state of the receipt for the current report.
#[derive(Debug, Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
enum ReceiptState {
    /// The unit has no current report.
    NothingStands,
    /// The report is recorded, but too few nodes have cosigned yet.
    Pending,
    /// The receipt was fetched, but there was no bundle to verify it.
    NotVerified,
    /// The receipt is valid.
    Verified {
        code: String,
        cosigned_by: Vec<String>,
    },
    /// The receipt is not valid.
    Invalid { why: String },
}

impl Trace {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let opened = match &self.remote.trust.bundle {
            Some(_) => Some(trust::open_folder(&self.remote.trust)?),
            None => None,
        };
        let connections = self.reader.connect(output, &self.remote.network)?;
        let mut wire = self.fetch(&connections).await?;
        let found = match &wire.head {
            Some(head) => {
                let leaf = v1::get_receipt_request::Leaf::LeafIndex(head.leaf_index);
                fetch_receipt(&connections, leaf, v1::Level::Receipt).await?
            }
            None => FoundReceipt::Unknown,
        };
        let election = opened.as_ref().map(|opened| opened.election.as_ref());
        let checked = check(&found, election, wire.head.as_ref());
        if let Some(folder) = &self.save {
            if self.reader.reads_secrets(&self.remote.network).await {
                files::make_private_folder(folder)?;
            }
            save(folder, &wire, &found)?;
            output.say(&format!("saved in {}", folder.display()));
        }
        let exit = match &checked {
            ReceiptState::Invalid { .. } => Exit::Invalid,
            ReceiptState::NothingStands
            | ReceiptState::Pending
            | ReceiptState::NotVerified
            | ReceiptState::Verified { .. } => Exit::Done,
        };
        let traced = TracedUnit {
            // Units without a report also have a row.
            unit: wire.result.take().unwrap_or_default(),
            wire,
            receipt: checked,
        };
        output.result("tally.trace/v1", &traced, || traced.words())?;
        Ok(exit)
    }

    async fn fetch(&self, connections: &Connections) -> Outcome<v1::UnitTrace> {
        let request = v1::GetUnitRequest {
            unit: self.unit.clone(),
            local: self.local,
            contest: self.contest.clone().unwrap_or_default(),
        };
        let answer = connections.any(|channel| async {
            v1::trace_client::TraceClient::new(channel)
                .max_decoding_message_size(LARGEST)
                .get_unit(connections.request(request.clone()))
                .await
        });
        answer.await.map_err(|error| {
            contest::no_answer(&format!("fetch the trace of `{}`", self.unit), &error)
        })
    }
}

/// The largest answer that the client reads. It is enough for a long list of notes of the greatest length.
const LARGEST: usize = 16 * 1024 * 1024;

/// Verifies the receipt, and that it belongs to the leaf of the current report.
fn check(
    found: &FoundReceipt,
    election: Option<&Election>,
    head: Option<&v1::Head>,
) -> ReceiptState {
    let (unverified, head) = match (found, head) {
        (FoundReceipt::Unknown, _) | (_, None) => return ReceiptState::NothingStands,
        (FoundReceipt::Pending(_), Some(_)) => return ReceiptState::Pending,
        (FoundReceipt::Receipt(receipt), Some(head)) => (receipt, head),
    };
    let Some(election) = election else {
        return ReceiptState::NotVerified;
    };
    let verification = unverified.verify(election);
    match verification.receipt() {
        Some(receipt) if receipt.leaf_hash().as_bytes().as_slice() == head.leaf_hash.as_ref() => {
            ReceiptState::Verified {
                code: receipt.code().to_string(),
                cosigned_by: receipt
                    .signers()
                    .iter()
                    .map(|signer| signer.id.as_str().to_owned())
                    .collect(),
            }
        }
        Some(_) => ReceiptState::Invalid {
            why: "it is a receipt for another leaf".to_owned(),
        },
        None => ReceiptState::Invalid {
            why: verification.summary(),
        },
    }
}

/// Writes every note and the receipt to new files.
fn save(folder: &Path, wire: &v1::UnitTrace, found: &FoundReceipt) -> Outcome<()> {
    std::fs::create_dir_all(folder).or_fail(
        Exit::Failed,
        format!("cannot create the folder `{}`", folder.display()),
    )?;
    for entry in &wire.trail {
        let name = format!("{:07}-{}.note", entry.leaf_index, entry.r#type);
        files::write_new(&folder.join(name), &entry.note)?;
    }
    if let (FoundReceipt::Receipt(receipt), Some(head)) = (found, &wire.head) {
        let name = format!("{:07}.receipt", head.leaf_index);
        files::write_new(&folder.join(name), &receipt.to_bytes())?;
    }
    Ok(())
}

impl TracedUnit {
    fn words(&self) -> String {
        let wire = &self.wire;
        let finding = |finding: &v1::Finding| {
            let settled = finding
                .settled_by
                .map_or_else(String::new, |leaf| format!(" by leaf {leaf}"));
            format!(
                "{}{settled}: {} ({})",
                finding.state, finding.for_headquarters, finding.code
            )
        };
        let dispute = |dispute: &v1::Dispute| {
            format!(
                "leaf {} ({}): {}; {}",
                dispute.leaf_index,
                dispute.state,
                dispute.claims.join(", "),
                dispute.reason
            )
        };
        let counted = |count: &v1::CountedAgain| {
            let not = if count.adopted { "" } else { "not " };
            let groups = count
                .groups
                .iter()
                .filter(|row| has_figures(row))
                .map(short);
            let groups = groups.collect::<Vec<_>>().join(", ");
            let v1::CountedAgain {
                kind, leaf_index, ..
            } = count;
            format!("{kind} in leaf {leaf_index}, {not}adopted: {groups}")
        };
        let entry = |entry: &v1::TrailEntry| {
            format!(
                "leaf {} {} by {}: {}",
                entry.leaf_index,
                act_name(entry),
                if entry.signers.is_empty() {
                    "nobody (derived)".to_owned()
                } else {
                    entry.signers.join(", ")
                },
                entry.effects.join(", ")
            )
        };
        let parts = [
            Some(self.heading()),
            self.contests(),
            Some(self.figures()),
            section("The award, step by step", &wire.worked, String::clone),
            section("Findings", &wire.findings, finding),
            self.other_records(),
            self.paper(),
            section("Disputes", &wire.disputes, dispute),
            section("Counted again", &wire.counted_again, counted),
            section("Notes", &wire.trail, entry),
            Some(self.receipt.words()),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join("\n\n")
    }

    fn other_records(&self) -> Option<String> {
        let line = |it: &v1::Beside| match (it.leaf_index, it.standing.as_str()) {
            (leaf, "agrees" | "differs") if self.wire.head.is_none() => format!(
                "leaf {leaf}: a report that does not count; `tally recanvass --from {leaf} --adopt` shows it to two reviewers"
            ),
            (leaf, standing) => format!("leaf {leaf}: {standing}"),
        };
        section("Other reports and records", &self.wire.beside, line)
    }

    /// The contests on the unit's sheet, and which of them are shown.
    fn contests(&self) -> Option<String> {
        let title = match self.wire.contest.as_str() {
            "" => "Contests".to_owned(),
            id => format!("Contests; only the figures of `{id}` are shown"),
        };
        section(&title, &self.wire.contests, |contest| {
            format!("{}: {}", contest.id, contest.name)
        })
    }

    fn paper(&self) -> Option<String> {
        let state = PaperState::parse(&self.wire.paper)?;
        (state != PaperState::Missing).then(|| format!("Paper: {state}"))
    }

    fn heading(&self) -> String {
        let rehearsal = if self.wire.rehearsal {
            "REHEARSAL "
        } else {
            ""
        };
        let place = match (self.wire.county.as_str(), self.wire.pool.as_str()) {
            ("", pool) => format!("{} of pool {pool}", self.wire.kind),
            (county, _) => format!("{} of county {county}", self.wire.kind),
        };
        let gone = if self.wire.open {
            ""
        } else {
            "; no longer on the roster"
        };
        let released = if self.unit.released {
            "published"
        } else {
            "not published"
        };
        let marks = self.unit.marks.join(", ");
        let marks = if marks.is_empty() {
            marks
        } else {
            format!(", {marks}")
        };
        format!(
            "{rehearsal}{}  {} ({place}){gone}\n{}{marks}; {released}; log of {} leaves",
            self.unit.unit,
            self.unit.name,
            describe::standing(&self.unit.standing),
            self.wire.tree_size
        )
    }

    /// The sheet's figures, as reported and as recomputed.
    fn figures(&self) -> String {
        let unit = &self.unit;
        if unit.groups.is_empty() {
            return "this unit has no current report".to_owned();
        }
        if unit.groups.iter().any(|row| row.sde.is_empty()) {
            // The room first, then the groups.
            let (room, groups): (Vec<_>, Vec<_>) =
                unit.groups.iter().partition(|row| row.group.is_empty());
            // A contest's own row has numbers, but no result.
            let is_contest = |id: &str| self.wire.contests.iter().any(|it| it.id == id);
            let is_whole = self.wire.contest.is_empty();
            let groups = groups.into_iter();
            let groups =
                groups.filter(|row| has_figures(row) || is_whole && is_contest(&row.group));
            let rows = room.into_iter().chain(groups).map(counted);
            return format!(
                "Figures of leaf {} ({}, number {})\n  {}",
                self.wire.figures_leaf,
                self.wire.origin,
                unit.seq,
                rows.collect::<Vec<_>>().join("\n  ")
            );
        }
        let header = [
            "group",
            "first",
            "final",
            "delegates",
            "by the rules",
            "worth",
        ];
        let row = |row: &v1::GroupResult| {
            let by_rules = recomputed_delegates(unit, row);
            [
                row.group.clone(),
                row.first_alignment.to_string(),
                row.final_alignment.to_string(),
                row.delegates.to_string(),
                by_rules.map_or_else(|| "-".to_owned(), |count| count.to_string()),
                row.sde.clone(),
            ]
        };
        let rows = unit.groups.iter().filter(|row| has_figures(row)).map(row);
        let undecided = if unit.undecided > 0 {
            format!(
                "; {} undecided, because no game of chance or decision is recorded",
                unit.undecided
            )
        } else {
            String::new()
        };
        format!(
            "Figures of leaf {} ({}, number {}): {} people elect {}{undecided}\n{}",
            self.wire.figures_leaf,
            self.wire.origin,
            unit.seq,
            unit.attendees,
            unit.elects,
            table(header, rows)
        )
    }
}

impl ReceiptState {
    fn words(&self) -> String {
        match self {
            Self::NothingStands => {
                "Receipt: none, because the unit has no current report".to_owned()
            }
            Self::Pending => {
                "Receipt: not yet; the report is recorded, but too few nodes have cosigned"
                    .to_owned()
            }
            Self::NotVerified => {
                "Receipt: fetched, but not verified; give --bundle DIR to verify it".to_owned()
            }
            Self::Verified { code, cosigned_by } => format!(
                "Receipt: verified; code {code}, cosigned by {}",
                cosigned_by.join(", ")
            ),
            Self::Invalid { why } => format!("Receipt: NOT VALID: {why}"),
        }
    }
}

/// The name of a leaf's act. In the log a certification is a close that names totals.
fn act_name(entry: &v1::TrailEntry) -> &str {
    match Leaf::parse_entry(&entry.note) {
        Ok((Leaf::Close(close), _)) if close.certified().is_some() => "certification",
        Ok(_) | Err(_) => &entry.r#type,
    }
}

/// A title with one line for each item; `None` if there are no items.
fn section<T>(title: &str, items: &[T], line: impl Fn(&T) -> String) -> Option<String> {
    let lines: Vec<String> = items.iter().map(line).collect();
    (!lines.is_empty()).then(|| format!("{title}\n  {}", lines.join("\n  ")))
}

/// A row of counted votes, such as `romney: early 12, hall 17`. The row of the room has no name.
fn counted(row: &v1::GroupResult) -> String {
    let numbers = row.numbers.iter();
    let numbers: Vec<String> = numbers
        .map(|(id, number)| format!("{id} {number}"))
        .collect();
    let name = match row.group.as_str() {
        "" => String::new(),
        group => format!("{group}: "),
    };
    format!("{name}{}", numbers.join(", "))
}

/// `biden 12/15/2` for first alignment, final alignment and delegates, or `biden 12` for votes.
fn short(row: &v1::GroupResult) -> String {
    if row.sde.is_empty() {
        return format!("{} {}", row.group, row.result);
    }
    format!(
        "{} {}/{}/{}",
        row.group, row.first_alignment, row.final_alignment, row.delegates
    )
}

/// The group's delegates by the rules.
fn recomputed_delegates(unit: &v1::UnitResult, row: &v1::GroupResult) -> Option<u64> {
    let mut rows = unit.recomputed.iter();
    let found = rows.find(|other| other.group == row.group);
    found.map(|row| row.delegates)
}

//! `tally receipt upgrade` and `fetch`: fetch receipts from the cluster and verify them before they are written.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use cluster_client::connection::Connections;
use cluster_client::verify_receipt;
use proto::v1;
use receipt::{Election, Receipt, ReceiptLevel, ShortCode};
use serde::Serialize;
use tlog::{LeafHash, LeafIndex};

use super::missing::MissingSignatures;
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::leaf_name::{FoundReceipt, fetch_receipt, parse_hash, selector_for_hash};
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, Joined, OrFail, Output, ReadKeyFlag, file_io, trust,
};

/// Replace receipts by their final form when the cluster has it.
#[derive(Debug, Args)]
#[command(after_help = "\
A receipt proves that a majority of the nodes has stored the report. For the final form the strong
quorum and an outside witness have signed too, so that a leader alone cannot have written a second
history. The file is replaced only by a valid receipt for the same report at the same place in the
log. If the final form does not exist yet, the command lists the nodes and witnesses that have not
signed.

Exit codes: 0 if all receipts are final, 11 if one is not final yet.

Example:
  tally receipt upgrade outbox/*.receipt")]
pub(crate) struct UpgradeReceipt {
    /// Receipt files.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

/// Fetch the receipt of a report or act by its code, hash or number.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  tally receipt fetch G2HP-YXPC-V819-BHS9-FA --out P-0001.receipt
  tally receipt fetch 412 --level final --out 412.receipt")]
pub(crate) struct Fetch {
    /// Its code, its hash, or its number in the log.
    name: String,
    /// The level of proof.
    #[arg(long, value_enum, default_value_t = Level::Receipt)]
    level: Level,
    /// The file to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Level {
    /// A majority of the nodes has signed.
    Receipt,
    /// The strong quorum and an outside witness have signed too.
    Final,
}

#[derive(Serialize)]
struct UpgradedReceipts<'a> {
    #[serde(rename = "final")]
    upgraded: &'a [String],
    waiting: &'a [PendingReceipt],
}

#[derive(Serialize)]
struct PendingReceipt {
    file: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    missing: Option<MissingSignatures>,
    sentence: String,
}

#[derive(Serialize)]
struct FetchedReceipt {
    code: String,
    leaf_index: u64,
    level: String,
    receipt: String,
}

impl UpgradeReceipt {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let election = &trust::open_bundle(&self.remote.bundle_flags)?.election;
        let connections = self.reader.connect(output, &self.remote.network)?;
        let mut upgraded = Vec::new();
        let mut waiting = Vec::new();
        for file in &self.files {
            let unverified = super::read_whole_receipt(file)?;
            let advice = "`tally receipt verify FILE` names every check; nothing was replaced";
            let receipt = super::require_valid(file, &unverified, election, advice)?;
            match upgrade(&connections, election, file, &receipt).await? {
                None => upgraded.push(file.display().to_string()),
                Some(pending) => waiting.push(pending),
            }
        }
        let answer = UpgradedReceipts {
            upgraded: &upgraded,
            waiting: &waiting,
        };
        output.print_result("tally.receipts-upgraded/v1", &answer, || {
            let final_lines = upgraded.iter().map(|file| format!("final: {file}"));
            let line = |it: &PendingReceipt| format!("not yet: {}: {}", it.file, it.sentence);
            final_lines.chain(waiting.iter().map(line)).joined("\n")
        })?;
        Ok(Exit::CannotVerify.or_done_if(waiting.is_empty()))
    }
}

impl Fetch {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let election = &trust::open_bundle(&self.remote.bundle_flags)?.election;
        let connections = self.reader.connect(output, &self.remote.network)?;
        let selector = parse_leaf_name(&self.name)?;
        let (level, wire_level) = match self.level {
            Level::Receipt => (ReceiptLevel::Receipt, v1::Level::Receipt),
            Level::Final => (ReceiptLevel::Final, v1::Level::Final),
        };
        if self.level == Level::Final && election.latest_version().final_policy().is_none() {
            let failure = CliError::new(Exit::CannotVerify, NO_WITNESS);
            return Err(failure.advise("ask for --level receipt"));
        }
        let unverified = match fetch_receipt(&connections, selector.clone(), wire_level).await? {
            FoundReceipt::Receipt(unverified) => unverified,
            FoundReceipt::Pending(index) => {
                let index = LeafIndex::new(index);
                let missing =
                    MissingSignatures::fetch(&connections, election, index, level, None).await;
                return Err(pending_failure(level, &missing));
            }
            FoundReceipt::Unknown => {
                let what = format!("no node has an entry `{}`", self.name);
                return Err(CliError::usage(what).advise("ask for the code again, group by group"));
            }
        };
        trust::require_known_leaf_kind(&unverified, election)?;
        let receipt = verify_receipt(&unverified, election)
            .map_err(|why| CliError::invalid("a node sent a receipt that is not valid").why(why))?;
        if !is_receipt_of(&selector, &receipt) {
            return Err(CliError::invalid(OTHER_ENTRY));
        }
        if self.level == Level::Final && receipt.level() != ReceiptLevel::Final {
            return Err(CliError::invalid(NOT_FINAL));
        }
        file_io::write_figures(&self.out, &receipt.to_bytes(), election)?;
        let fetched = FetchedReceipt {
            code: receipt.code().to_string(),
            leaf_index: receipt.index().get(),
            level: receipt.level().to_string(),
            receipt: self.out.display().to_string(),
        };
        output.print_result("tally.receipt-fetched/v1", &fetched, || {
            let subject = super::subject(receipt.leaf(), election);
            format!(
                "the {subject} has the code {}, level {}\nwrote {}",
                fetched.code, fetched.level, fetched.receipt
            )
        })
    }
}

fn pending_failure(level: ReceiptLevel, missing: &MissingSignatures) -> CliError {
    let advice = match level {
        ReceiptLevel::Receipt => "it is recorded; try again in a moment",
        ReceiptLevel::Final => {
            "it is recorded; try again when they have signed, or use --level receipt"
        }
    };
    let what = format!("there is no receipt of level {level} yet");
    CliError::new(Exit::CannotVerify, what)
        .why(missing.to_text())
        .advise(advice)
}

const OTHER_ENTRY: &str = "a node sent the receipt of another entry";
const NOT_FINAL: &str = "a node sent a receipt that is not final";
const NO_WITNESS: &str = "the manifest names no outside witness, so no receipt can be final";

/// Replaces a receipt's file by its final form, unless it is final already. Returns the reason if it is not final yet.
async fn upgrade(
    connections: &Connections,
    election: &Election,
    file: &Path,
    old_receipt: &Receipt,
) -> CliResult<Option<PendingReceipt>> {
    let pending = |sentence: String, missing| {
        let file = file.display().to_string();
        Ok(Some(PendingReceipt {
            file,
            missing,
            sentence,
        }))
    };
    if old_receipt.level() == ReceiptLevel::Final {
        return Ok(None);
    }
    if election.latest_version().final_policy().is_none() {
        return pending(NO_WITNESS.to_owned(), None);
    }
    let selector = selector_for_hash(&old_receipt.leaf_hash());
    let FoundReceipt::Receipt(unverified) =
        fetch_receipt(connections, selector, v1::Level::Final).await?
    else {
        // The node may be behind the cluster. The given receipt proves that the leaf exists.
        let index = old_receipt.index();
        let level = ReceiptLevel::Final;
        let missing =
            MissingSignatures::fetch(connections, election, index, level, Some(old_receipt)).await;
        return pending(missing.to_text(), Some(missing));
    };
    let why = match verify_receipt(&unverified, election) {
        Err(why) => format!("a node sent a receipt that is not valid: {why}"),
        Ok(new) if new.entry() != old_receipt.entry() || new.index() != old_receipt.index() => {
            OTHER_ENTRY.to_owned()
        }
        Ok(new) if new.level() == ReceiptLevel::Final => {
            file_io::replace(file, &new.to_bytes())
                .advise("the old receipt is unchanged and still valid")?;
            return Ok(None);
        }
        Ok(_) => NOT_FINAL.to_owned(),
    };
    pending(why, None)
}

fn parse_leaf_name(text: &str) -> CliResult<v1::get_receipt_request::Leaf> {
    use v1::get_receipt_request::Leaf;
    if let Some(index) = caucus::parse_number(text) {
        return Ok(Leaf::LeafIndex(index));
    }
    if let Some(hash) = parse_hash(text) {
        return Ok(selector_for_hash(&LeafHash::from_hash(hash)));
    }
    ShortCode::parse(text)
        .map(|code| Leaf::Code(code.to_string()))
        .or_fail(Exit::Usage, "give the entry's code, hash or number")
}

fn is_receipt_of(selector: &v1::get_receipt_request::Leaf, receipt: &Receipt) -> bool {
    use v1::get_receipt_request::Leaf;
    match selector {
        Leaf::LeafIndex(index) => *index == receipt.index().get(),
        Leaf::LeafHash(hash) => **hash == *receipt.leaf_hash().as_bytes(),
        Leaf::Code(code) => *code == receipt.code().to_string(),
        Leaf::TextHash(_) => false,
    }
}

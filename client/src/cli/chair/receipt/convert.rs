//! `tally receipt convert`: writes a receipt in another form.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use cluster_client::form::{self, ReceiptForm};
use cluster_client::verify_receipt;
use receipt::UnverifiedReceipt;

use crate::cli::shared::{BundleFlags, CliError, CliResult, Exit, OrFail, print, trust};

/// Write a receipt in another form, with the same content.
#[derive(Debug, Args)]
#[command(after_help = "\
The JSON form is for programs; it has the same content as the file. The text of a QR code becomes a
complete receipt file again if you give the report in --note.

Examples:
  tally receipt convert P-0001.receipt --to json
  tally receipt convert P-0001.json --to file > P-0001.receipt
  tally receipt convert P-0001.qr --to file --note P-0001.note > P-0001.receipt")]
pub(crate) struct Convert {
    /// A receipt in any form; `-` reads standard input.
    file: PathBuf,
    /// The form to write.
    #[arg(long, value_enum)]
    to: TargetForm,
    /// The signed report, needed if the receipt is the text of a QR code.
    #[arg(long, value_name = "FILE")]
    note: Option<PathBuf>,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum TargetForm {
    /// The `.tlog-proof` file.
    File,
    /// One line of JSON.
    Json,
    /// The text of a QR code.
    Qr,
}

impl Convert {
    pub(crate) fn run(self) -> CliResult {
        let receipt = self.read_receipt()?;
        let text = match self.to {
            TargetForm::File => String::from_utf8_lossy(&receipt.to_bytes()).into_owned(),
            TargetForm::Json => {
                let election = trust::open_bundle(&self.trust)?.election;
                trust::require_known_leaf_kind(&receipt, &election)?;
                let valid = verify_receipt(&receipt, &election).map_err(|why| {
                    let what = "the receipt is not valid, so it has no level";
                    CliError::invalid(what).why(why)
                })?;
                form::to_json(&receipt, valid.level())
            }
            TargetForm::Qr => {
                let election = trust::open_bundle(&self.trust)?.election;
                super::qr::encode(&receipt, &election)?.0
            }
        };
        print(&text)
    }

    fn read_receipt(&self) -> CliResult<UnverifiedReceipt> {
        match (super::read_any_form(&self.file)?, &self.note) {
            (ReceiptForm::Whole(receipt), _) => Ok(receipt),
            (ReceiptForm::Compact(_), None) => Err(CliError::usage("a QR code has only the hash of its report")
                .advise("give the signed report with --note FILE; the outbox has every report that was sent")),
            (ReceiptForm::Compact(compact), Some(note)) => {
                let election = trust::open_bundle(&self.trust)?.election;
                compact
                    .expand(&election, super::read_note(note)?)
                    .or_fail(Exit::Invalid, "cannot make a receipt from the QR code")
            }
        }
    }
}

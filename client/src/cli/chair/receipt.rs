//! `tally receipt`: verifies receipts offline, shows every check, and converts receipts to other forms.

mod code;
mod convert;
mod current;
mod missing;
mod page;
mod plain_words;
mod qr;
mod upgrade;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use cluster_client::form::{self, FormError, ReceiptForm};
use cluster_client::text_repair::repair_text;
use cluster_client::verify_receipt;
use receipt::{CheckResult, Leaf, Receipt, UnverifiedReceipt, Verdict};
use serde::Serialize;

use self::plain_words::{CheckedReceipt, subject};
use crate::cli::block_on;
use crate::cli::shared::{
    BundleFlags, CliError, CliResult, Exit, Joined, Output, Progress, describe, file_io, trust,
};

/// Verify, show, convert, fetch and print receipts.
#[derive(Debug, Subcommand)]
pub(crate) enum ReceiptCommand {
    Verify(VerifyReceipts),
    Show(ShowReceipt),
    Qr(qr::Qr),
    Code(code::Code),
    Current(current::Current),
    Page(page::Page),
    Convert(convert::Convert),
    Upgrade(upgrade::UpgradeReceipt),
    Fetch(upgrade::Fetch),
}

/// Verify receipts offline and show every check.
#[derive(Debug, Args)]
#[command(after_help = "\
No network is used. A valid receipt proves that the report is in the log exactly as shown and that a
majority of the nodes had stored it on disk. It does not prove that the report still counts for the
precinct; `tally receipt current` asks the cluster for that.

Marks: \u{2713} passed, \u{2717} failed, \u{2013} not checked, and why.

Exit codes: 0 if all receipts are valid, 10 if one is not, 11 if one cannot be verified with this
bundle or was changed on its way, for example by a mail program. Changes that editors make to the
ends of lines and files are repaired. Without a fingerprint it ends with 11.

A receipt may be a file, JSON or the text of a QR code. With a QR code, give the report in --note.

Examples:
  tally receipt verify P-0001.receipt --bundle bundle --fingerprint CODE
  tally receipt verify receipts/*.receipt --bundle bundle --fingerprint CODE --quiet
  tally receipt verify scanned.qr --note P-0001.note --bundle bundle --fingerprint CODE")]
pub(crate) struct VerifyReceipts {
    /// Receipts in any form; `-` reads standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The signed report that belongs to a QR code.
    #[arg(long, value_name = "FILE")]
    note: Option<PathBuf>,
    #[command(flatten)]
    trust: BundleFlags,
}

/// Show the contents of a receipt without verifying it.
#[derive(Debug, Args)]
pub(crate) struct ShowReceipt {
    /// A receipt file (.tlog-proof); `-` reads standard input.
    file: PathBuf,
}

#[derive(Serialize)]
struct ReceiptVerdicts {
    #[serde(rename = "pinned")]
    has_fingerprint: bool,
    rehearsal: bool,
    receipts: Vec<ReceiptVerdict>,
}

#[derive(Default, Serialize)]
struct ReceiptVerdict {
    file: String,
    verdict: &'static str,
    sentence: String,
    checks: Vec<CheckRow>,
    ignored: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leaf_index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    level: Option<String>,
    /// Whether the log that continued after a recovery does not have the leaf.
    lost: bool,
    signers: Vec<String>,
    #[serde(skip)]
    exit: Exit,
    #[serde(skip)]
    figure_lines: String,
    /// The verdict on a screen, if it differs from `sentence`.
    #[serde(skip)]
    plain_sentence: Option<String>,
}

#[derive(Serialize)]
struct CheckRow {
    name: String,
    result: &'static str,
    sentence: String,
    #[serde(skip)]
    screen_line: String,
}

#[derive(Serialize)]
struct ShownReceipt {
    checkpoint: String,
    code: String,
    entry: String,
    kind: String,
    leaf_hash: String,
    leaf_index: u64,
    lines: usize,
    origin: String,
    tree_size: u64,
}

impl ReceiptCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            ReceiptCommand::Verify(verify) => verify.run(output),
            ReceiptCommand::Show(show) => show.run(output),
            ReceiptCommand::Qr(qr) => qr.run(output),
            ReceiptCommand::Code(code) => code.run(output),
            ReceiptCommand::Current(current) => block_on(current.run(output)),
            ReceiptCommand::Page(page) => page.run(output),
            ReceiptCommand::Convert(convert) => convert.run(),
            ReceiptCommand::Upgrade(upgrade) => block_on(upgrade.run(output)),
            ReceiptCommand::Fetch(fetch) => block_on(fetch.run(output)),
        }
    }
}

impl VerifyReceipts {
    fn run(self, output: Output) -> CliResult {
        self.trust.warn_if_short_fingerprint(output);
        let election = &trust::open_bundle(&self.trust)?.election;
        let note = self.note.as_deref().map(read_note).transpose()?;
        let verify_file = |file: &Path| -> CliResult<ReceiptVerdict> {
            let bytes = file_io::read(file)?;
            let result = ReceiptForm::read(&bytes).and_then(|parsed| {
                let (verification, entry) = match &parsed {
                    ReceiptForm::Whole(receipt) => {
                        (receipt.verify(election), Some(receipt.entry()))
                    }
                    ReceiptForm::Compact(compact) => {
                        (compact.verify(election, note.as_deref())?, note.as_deref())
                    }
                };
                let checked = CheckedReceipt {
                    verification: &verification,
                    code: parsed.short_code(),
                    entry,
                    election,
                };
                Ok(ReceiptVerdict::new(file, &checked))
            });
            Ok(result.unwrap_or_else(|error| ReceiptVerdict::unreadable(file, &bytes, &error)))
        };
        let progress = Progress::start(output, "verifying", self.files.len(), "receipts");
        let mut receipts = Vec::new();
        for file in &self.files {
            receipts.push(verify_file(file)?);
            progress.set_done(receipts.len());
        }
        drop(progress);
        let exits = receipts.iter().map(|it| it.exit);
        let exit = Exit::most_urgent(&[Exit::Invalid, Exit::CannotVerify], exits);
        let verdicts = ReceiptVerdicts {
            has_fingerprint: self.trust.fingerprint.is_some(),
            rehearsal: election.kind() == receipt::ElectionKind::Rehearsal,
            receipts,
        };
        output.print_result("tally.receipts-verified/v1", &verdicts, || {
            verdicts_text(&verdicts, election.genesis(), output.quiet)
        })?;
        if exit != Exit::Done {
            return Ok(exit);
        }
        Ok(self.trust.exit_after_check())
    }
}

impl ReceiptVerdict {
    fn new(file: &Path, checked: &CheckedReceipt<'_>) -> ReceiptVerdict {
        let verification = checked.verification;
        let (verdict, exit) = match &verification.verdict {
            Verdict::Recorded(_) | Verdict::RecordedHashOnly(_) => ("recorded", Exit::Done),
            Verdict::TooFewCosigners { .. } => ("not_yet_witnessed", Exit::CannotVerify),
            Verdict::NeedsNewerBundle { .. } if verification.needs_newer_program() => {
                ("needs_newer_program", Exit::CannotVerify)
            }
            Verdict::NeedsNewerBundle { .. } => ("needs_newer_bundle", Exit::CannotVerify),
            Verdict::Invalid(_) => ("invalid", Exit::Invalid),
        };
        let leaf = verification.receipt().map(Receipt::leaf);
        let check_row =
            |check: &receipt::Check| CheckRow::new(check, checked.check_text(check).as_deref());
        let result = ReceiptVerdict {
            file: file.display().to_string(),
            verdict,
            sentence: verification.summary(),
            checks: verification.checks.iter().map(check_row).collect(),
            ignored: verification.ignored_lines.clone(),
            unit: leaf.and_then(Leaf::unit).map(ToString::to_string),
            exit,
            figure_lines: leaf.map_or_default(|leaf| figures_text(leaf, checked.election)),
            plain_sentence: checked.verdict_text(),
            ..ReceiptVerdict::default()
        };
        let (index, level, signers, lost) = match &verification.verdict {
            Verdict::Recorded(it) => (
                it.index(),
                it.level(),
                it.cosigners(),
                it.lost_in_recovery(),
            ),
            Verdict::RecordedHashOnly(it) => (
                it.index,
                it.level,
                &*it.cosigners,
                it.lost_in_recovery.as_ref(),
            ),
            Verdict::TooFewCosigners { .. }
            | Verdict::NeedsNewerBundle { .. }
            | Verdict::Invalid(_) => return result,
        };
        ReceiptVerdict {
            leaf_index: Some(index.get()),
            code: Some(checked.code.to_string()),
            level: Some(level.to_string()),
            lost: lost.is_some(),
            signers: signers.iter().map(|item| item.id.to_string()).collect(),
            ..result
        }
    }

    fn unreadable(file: &Path, bytes: &[u8], error: &FormError) -> ReceiptVerdict {
        let (verdict, exit, sentence) = if form::looks_like_receipt(bytes) {
            let sentence = format!("CHANGED IN TRANSIT: {error}. {REFETCH_ADVICE}");
            ("changed", Exit::CannotVerify, sentence)
        } else {
            let sentence = format!("NOT A RECEIPT: {error}.");
            ("invalid", Exit::Invalid, sentence)
        };
        ReceiptVerdict {
            file: file.display().to_string(),
            verdict,
            sentence,
            exit,
            ..ReceiptVerdict::default()
        }
    }

    fn to_text(&self) -> String {
        let checks = self.checks.iter().map(|check| check.screen_line.clone());
        let ignored = self.ignored.iter().map(|line| format!("  \u{2013} {line}"));
        let figures = self.figure_lines.lines().map(|line| format!("    {line}"));
        let mut lines = vec![self.file.clone()];
        lines.extend(checks.chain(ignored).chain(figures));
        lines.push(self.last_line().to_owned());
        lines.join("\n")
    }

    fn last_line(&self) -> &str {
        self.plain_sentence.as_ref().unwrap_or(&self.sentence)
    }
}

impl CheckRow {
    fn new(check: &receipt::Check, plain_sentence: Option<&str>) -> CheckRow {
        let (result, mark) = match check.result {
            CheckResult::Passed => ("passed", '\u{2713}'),
            CheckResult::Failed(_) => ("failed", '\u{2717}'),
            CheckResult::NotChecked => ("not_checked", '\u{2013}'),
        };
        CheckRow {
            name: check.name.to_string(),
            result,
            sentence: check.sentence.clone(),
            screen_line: format!("  {mark} {}", plain_sentence.unwrap_or(&check.sentence)),
        }
    }
}

/// Advice for a receipt that was changed on its way. It is not forged, and the log still has it.
const REFETCH_ADVICE: &str = "Ask for the file again, in a ZIP archive if by mail, or fetch it \
                            from the log by its code: `tally receipt fetch CODE --out FILE`.";

fn read_any_form(file: &Path) -> CliResult<ReceiptForm> {
    let bytes = file_io::read(file)?;
    ReceiptForm::read(&bytes).map_err(|error| {
        let file = file.display();
        if form::looks_like_receipt(&bytes) {
            let what = format!("the receipt `{file}` was changed on its way");
            let failure = CliError::new(Exit::CannotVerify, what);
            failure.caused_by(&error).advise(REFETCH_ADVICE)
        } else {
            CliError::invalid(format!("`{file}` is not a receipt")).caused_by(&error)
        }
    })
}

fn read_note(file: &Path) -> CliResult<Vec<u8>> {
    Ok(repair_text(&file_io::read(file)?).into_owned())
}

/// Reads a receipt that includes its report.
fn read_whole_receipt(file: &Path) -> CliResult<UnverifiedReceipt> {
    if let ReceiptForm::Whole(receipt) = read_any_form(file)? {
        return Ok(receipt);
    }
    let file = file.display();
    let what = format!("`{file}` is the text of a QR code, without the report");
    let advice = "`tally receipt convert --to file --note FILE` makes a complete receipt from it";
    Err(CliError::usage(what).advise(advice))
}

fn require_valid(
    file: &Path,
    receipt: &UnverifiedReceipt,
    election: &receipt::Election,
    advice: &str,
) -> CliResult<Receipt> {
    trust::require_known_leaf_kind(receipt, election)?;
    verify_receipt(receipt, election).map_err(|it| trust::invalid_receipt(file, it).advise(advice))
}

/// The figures of a report, to compare with the paper sheet.
fn figures_text(leaf: &Leaf, election: &receipt::Election) -> String {
    let Leaf::Submission(submission) = leaf else {
        return String::new();
    };
    let roster = election.latest_version().roster();
    let rules = election.latest_version().rules();
    let unit = roster.unit(&submission.unit);
    unit.map_or_default(|unit| describe::sheet_summary(rules, unit, &submission.figures.worksheet))
}

fn verdicts_text(verdicts: &ReceiptVerdicts, genesis: &tlog::Hash, quiet: bool) -> String {
    if quiet {
        let line = |item: &ReceiptVerdict| format!("{}: {}", item.file, item.last_line());
        return verdicts.receipts.iter().map(line).joined("\n");
    }
    let fingerprint = receipt::Fingerprint::of(*genesis);
    let fingerprint_line = if verdicts.has_fingerprint {
        format!("\u{2713} The bundle has the fingerprint that you gave: {fingerprint}.")
    } else {
        format!(
            "\u{2013} No fingerprint was given, so the bundle itself was not checked: {fingerprint}.\n  \
             Compare this code with the published one."
        )
    };
    let rehearsal = "REHEARSAL: this receipt does not count for the live election.".to_owned();
    let receipts = verdicts.receipts.iter().map(ReceiptVerdict::to_text);
    let banner = verdicts.rehearsal.then_some(rehearsal);
    let heading = banner.into_iter().chain([fingerprint_line]);
    heading.chain(receipts).joined("\n\n")
}

impl ShowReceipt {
    fn run(self, output: Output) -> CliResult {
        let receipt = read_whole_receipt(&self.file)?;
        let checkpoint = receipt.checkpoint();
        let kind = Leaf::parse_entry(receipt.entry()).map(|(leaf, _)| leaf.kind().to_string());
        let shown = ShownReceipt {
            checkpoint: String::from_utf8_lossy(&checkpoint.to_bytes()).into_owned(),
            code: receipt.code().to_string(),
            entry: String::from_utf8_lossy(receipt.entry()).into_owned(),
            kind: kind.unwrap_or_else(|_| "unknown".to_owned()),
            leaf_hash: receipt.leaf_hash().to_hex(),
            leaf_index: receipt.index().get(),
            lines: checkpoint.lines().len(),
            origin: checkpoint.checkpoint().origin.to_string(),
            tree_size: checkpoint.checkpoint().size.get(),
        };
        output.say("this receipt was not verified; use `tally receipt verify`");
        output.print_result("tally.receipt/v1", &shown, || {
            format!(
                "code   {}\nleaf   {} of {} in {}\nhash   {}\n\n{}\n{}",
                shown.code,
                shown.leaf_index,
                shown.tree_size,
                shown.origin,
                shown.leaf_hash,
                shown.entry,
                shown.checkpoint
            )
        })
    }
}

//! `tally receipt qr`: prints a receipt as a QR code, without the report itself.

use std::path::PathBuf;

use clap::Args;
use qrcode::render::{svg, unicode};
use qrcode::{EcLevel, QrCode, Version};
use receipt::{CompactReceipt, Election, UnverifiedReceipt};
use serde::Serialize;

use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, Output, file_io, trust};

/// Print a receipt as a QR code, on the terminal or as an SVG file.
#[derive(Debug, Args)]
#[command(after_help = "\
The code has the receipt's hashes and signatures, and the hash of the report. To verify a scanned
code, use `tally receipt verify -`; add the signed report in --note to see its figures.

The code grows with the size of the log. If the terminal is too narrow, nothing is
drawn; use --svg instead.

Examples:
  tally receipt qr P-0001.receipt
  tally receipt qr P-0001.receipt --svg P-0001.svg
  tally receipt qr P-0001.receipt --text > P-0001.qr
  tally receipt verify P-0001.qr --note outbox/P-0001.note")]
pub(crate) struct Qr {
    /// A receipt file.
    file: PathBuf,
    /// Write an SVG picture to this file instead.
    #[arg(long, value_name = "FILE", conflicts_with = "text")]
    svg: Option<PathBuf>,
    /// Print the text of the code instead.
    #[arg(long)]
    text: bool,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Serialize)]
struct QrJson<'a> {
    modules: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    svg: Option<&'a str>,
    text: &'a str,
    version: i16,
}

/// The largest QR code version that people can scan from paper.
const MAX_QR_VERSION: i16 = 25;

/// The levels of error correction, highest first, so that a stained sheet can still be scanned.
const CORRECTION_LEVELS: [EcLevel; 3] = [EcLevel::Q, EcLevel::M, EcLevel::L];

impl Qr {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let verified_election = trust::open_bundle(&self.trust)?;
        let receipt = super::read_whole_receipt(&self.file)?;
        let (text, qr) = encode(&receipt, &verified_election.election)?;
        if let Some(file) = &self.svg {
            file_io::write_figures(file, to_svg(&qr).as_bytes(), &verified_election.election)?;
        }
        let will_draw = self.svg.is_none() && !self.text && !output.json;
        let qr = match terminal_columns().filter(|_| will_draw) {
            Some(columns) => fit_to_terminal(&text, qr, columns)?,
            None => qr,
        };
        let version = version_number(qr.version());
        let modules = qr.width();
        let svg = self.svg.as_ref().map(|file| file.display().to_string());
        output.say(&format!("version {version}, {modules} modules wide"));
        let value = QrJson {
            modules,
            svg: svg.as_deref(),
            text: &text,
            version,
        };
        output.print_result("tally.receipt-qr/v1", &value, || match &svg {
            Some(file) => format!("wrote {file}"),
            None if self.text => text.clone(),
            None => draw_on_terminal(&qr),
        })
    }
}

/// The text of a receipt's QR code, and the code with the highest error correction that fits.
pub(crate) fn encode(
    receipt: &UnverifiedReceipt,
    election: &Election,
) -> CliResult<(String, QrCode)> {
    let text = CompactReceipt::of(receipt, election)
        .or_fail(Exit::CannotVerify, "this receipt has no short form")
        .advise("`tally election bundle DIR` fetches the newest bundle")?
        .to_text();
    let encode_at = |level| {
        let qr = QrCode::with_error_correction_level(&text, level).ok()?;
        (version_number(qr.version()) <= MAX_QR_VERSION).then_some(qr)
    };
    let qr = CORRECTION_LEVELS.into_iter().find_map(encode_at);
    let qr = qr.ok_or_else(|| {
        let why = format!("{} characters in version {MAX_QR_VERSION}", text.len());
        CliError::new(Exit::Failed, "the receipt is too large for a QR code")
            .why(why)
            .advise("give people the file itself, or `tally receipt page`")
    })?;
    Ok((text, qr))
}

/// The code as an SVG picture with its quiet zone.
pub(crate) fn to_svg(qr: &QrCode) -> String {
    let mut renderer = qr.render::<svg::Color<'_>>();
    renderer.min_dimensions(320, 320).build()
}

/// A code that fits the terminal. If the code is too wide, it is made again with the lowest error correction, which is
/// enough on a screen. If it is still too wide, this fails, because a wrapped code cannot be scanned.
fn fit_to_terminal(text: &str, qr: QrCode, columns: usize) -> CliResult<QrCode> {
    if columns_needed(&qr) <= columns {
        return Ok(qr);
    }
    let qr = QrCode::with_error_correction_level(text, EcLevel::L).unwrap_or(qr);
    if columns_needed(&qr) <= columns {
        return Ok(qr);
    }
    let what = "the code is wider than this terminal";
    let why = format!("it takes {} columns of {columns}", columns_needed(&qr));
    let advice = "make the window wider, or write a picture with --svg FILE";
    Err(CliError::new(Exit::Failed, what).why(why).advise(advice))
}

fn draw_on_terminal(qr: &QrCode) -> String {
    // Light modules are drawn in the text colour, so the code is dark on light if the terminal's background is dark.
    qr.render::<unicode::Dense1x2>()
        .dark_color(unicode::Dense1x2::Light)
        .light_color(unicode::Dense1x2::Dark)
        .build()
}

/// The width of a code in columns, with its quiet zone of four modules on each side.
fn columns_needed(qr: &QrCode) -> usize {
    qr.width().saturating_add(8)
}

/// The width of the terminal on standard output; `None` if it is not a terminal.
fn terminal_columns() -> Option<usize> {
    let (columns, _) = terminal_size::terminal_size_of(std::io::stdout())?;
    Some(usize::from(columns.0))
}

fn version_number(version: Version) -> i16 {
    match version {
        Version::Normal(number) | Version::Micro(number) => number,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_fits_the_terminal_or_is_refused() {
        let text = "A".repeat(440);
        let fit_to_terminal = |columns| {
            let qr = QrCode::with_error_correction_level(&text, EcLevel::Q).unwrap();
            fit_to_terminal(&text, qr, columns)
        };
        for (columns, widest) in [(89, 89), (88, 69), (69, 69)] {
            let drawing = draw_on_terminal(&fit_to_terminal(columns).unwrap());
            assert!(
                drawing.lines().all(|line| line.chars().count() == widest),
                "{drawing}"
            );
        }
        let refused = fit_to_terminal(68).err().unwrap().to_string();
        assert!(
            refused.contains("69 columns of 68") && refused.contains("--svg"),
            "{refused}"
        );
    }
}

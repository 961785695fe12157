//! `tally receipt page`: writes a receipt as a page to print, for the wall of the room or for legal files.
//!
//! The page is one HTML file without external resources. It has the figures, the code in large letters, the QR code,
//! the checks, and the receipt file itself, so that the paper is enough to verify the receipt.

use std::path::PathBuf;

use clap::Args;
use files::printable;
use receipt::{Check, Election, ElectionKind, Receipt, ReceiptLevel};
use serde::Serialize;

use super::{figures_text, qr};
use crate::cli::shared::{BundleFlags, CliResult, Output, file_io, trust};

/// Verify a receipt and write it as a page to print.
#[derive(Debug, Args)]
#[command(after_help = "\
The page is one HTML file; print it from any browser, on A4 or Letter. It is written only for a
valid receipt.

Example:
  tally receipt page P-0001.receipt --out P-0001.html")]
pub(crate) struct Page {
    /// A receipt file.
    file: PathBuf,
    /// The HTML file to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Serialize)]
struct WrittenPage<'a> {
    code: String,
    page: &'a str,
}

impl Page {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let election = &trust::open_bundle(&self.trust)?.election;
        let unverified = super::read_whole_receipt(&self.file)?;
        let advice = "`tally receipt verify FILE` shows every check; no page was written";
        let receipt = super::require_valid(&self.file, &unverified, election, advice)?;
        let (_, qr_code) = qr::encode(&unverified, election)?;
        let checks = unverified.verify(election).checks;
        let html = html(election, &receipt, &checks, &qr::to_svg(&qr_code));
        file_io::write_figures(&self.out, html.as_bytes(), election)?;
        if election.latest_version().rules().has_embargo() {
            output.say("this election has an embargo; show the page only after its end");
        }
        let file = self.out.display().to_string();
        let value = WrittenPage {
            code: receipt.code().to_string(),
            page: &file,
        };
        output.print_result("tally.receipt-page/v1", &value, || format!("wrote {file}"))
    }
}

fn html(election: &Election, receipt: &Receipt, checks: &[Check], qr_svg: &str) -> String {
    let subject = super::subject(receipt.leaf(), election);
    let banner = match election.kind() {
        ElectionKind::Rehearsal => "<p class=\"rehearsal\">REHEARSAL: does not count</p>\n",
        ElectionKind::Live => "",
    };
    let level_text = match receipt.level() {
        ReceiptLevel::Receipt => "a majority of the nodes has stored it",
        ReceiptLevel::Final => "final: the strong quorum and an outside witness have signed it",
    };
    let item = |check: &Check| format!("<li>\u{2713} {}</li>\n", escape(&check.sentence));
    let checks: String = checks.iter().map(item).collect();
    let fingerprint = receipt::Fingerprint::of(*election.genesis());
    let file = String::from_utf8_lossy(&receipt.to_bytes()).into_owned();
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n\
         <title>Receipt {code}</title>\n<style>{STYLE}</style></head><body>\n{banner}\
         <h1>Receipt: {subject}</h1>\n\
         <p>Election <b>{id}</b>, fingerprint <b>{fingerprint}</b>; entry {index} of the log; {level_text}.</p>\n\
         <div class=\"top\"><div><p class=\"code\">{code}</p>\n<pre>{figures}</pre></div>\n{qr}</div>\n\
         <h2>What was checked</h2>\n<ul>\n{checks}</ul>\n\
         <p>This proves that the report was recorded. It does not prove that the report still counts for the precinct; only the log shows that.</p>\n\
         <h2>To check it again</h2>\n\
         <p>Scan the code, or copy the lines below into a file, and run <code>tally receipt verify FILE --bundle DIR</code> \
         with the election's bundle, whose fingerprint was published before the night.</p>\n\
         <pre class=\"file\">{file}</pre>\n</body></html>\n",
        code = receipt.code(),
        subject = escape(&subject),
        id = escape(election.id().as_str()),
        index = receipt.index(),
        figures = escape(&figures_text(receipt.leaf(), election)),
        qr = qr_svg.trim_start_matches(XML_PROLOG),
        file = escape(&file),
    )
}

/// An SVG inside HTML has no XML declaration.
const XML_PROLOG: &str = "<?xml version=\"1.0\" standalone=\"yes\"?>";

const STYLE: &str = "\
@page{margin:15mm}body{font:11pt/1.4 system-ui,sans-serif;max-width:180mm;margin:8mm auto;color:#000;background:#fff}\
h1{font-size:18pt;margin:0 0 3mm}h2{font-size:12pt;margin:6mm 0 2mm}.top{display:flex;gap:8mm;align-items:flex-start;flex-wrap:wrap}\
.top>div{flex:1 1 80mm}.top svg{width:62mm;height:62mm}.code{font:bold 18pt ui-monospace,monospace;letter-spacing:1px;margin:0 0 3mm}\
pre{font:9pt/1.35 ui-monospace,monospace;white-space:pre-wrap;margin:0}pre.file{font-size:6.5pt;overflow-wrap:anywhere}\
ul{padding-left:0;list-style:none;margin:0}.rehearsal{font:bold 22pt sans-serif;text-align:center;border:2pt solid #000;padding:2mm;margin:0 0 4mm}";

fn escape(text: &str) -> String {
    printable::text(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Units' names come from a file that people wrote, so they must be escaped.
    #[test]
    fn nothing_in_a_report_becomes_markup() {
        assert_eq!(
            escape("<b title=\"x\">R & D</b>"),
            "&lt;b title=&quot;x&quot;&gt;R &amp; D&lt;/b&gt;"
        );
        assert_eq!(escape("60 \u{202e}06"), "60 \\u{202e}06");
    }
}

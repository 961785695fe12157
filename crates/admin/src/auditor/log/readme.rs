//! Writes the two files of an archive that describe it for people. Nothing is derived from them, and they
//! prove nothing.

use std::io;

use receipt::{Election, ElectionKind, Fingerprint};
use tlog::Checkpoint;

use super::folder::{Folder, RESULTS_FOLDER};

pub(super) fn write(folder: &Folder, election: &Election, head: &Checkpoint) -> io::Result<()> {
    let rehearsal = match election.kind() {
        ElectionKind::Rehearsal => "REHEARSAL: ",
        ElectionKind::Live => "",
    };
    let title = format!("{rehearsal}the public log of {}", election.id());
    let fingerprint = Fingerprint::of(*election.genesis());
    let lines: [&str; 7] = [
        &format!("{} leaves of `{}`.", head.size, head.origin),
        "`checkpoint` is the newest tree head that enough nodes cosigned; `tile/` contains \
         the tree and the leaves in the form of c2sp.org/tlog-tiles; `bundle/` contains the \
         manifests with their receipts, the roster, the rules, the roll and the policies.",
        "Nothing else is needed to check every signature, every rule and every sum again: \
         copy this folder and run",
        &format!("    tally log verify --from DIR --fingerprint {fingerprint}"),
        "with the fingerprint that was published before the night, not the one above: \
         anyone who can change this folder can also change this page.",
        "Tally's second verifier needs only Node.js. It prints the totals of the log, and compares the files \
         `results.json` with them, but not the results page or the tables:",
        "    recount.mjs DIR --fingerprint CODE",
    ];
    let text = format!("{title}\n\n{}\n", lines.join("\n\n"));
    folder.write("README.txt", text.as_bytes())?;
    // With documents, this file is the results page, and a web server may be serving it.
    if !folder.has_folder(RESULTS_FOLDER) {
        folder.write("index.html", page(&title, &lines).as_bytes())?;
    }
    Ok(())
}

/// Names and codes contain no characters that are special in HTML.
fn page(title: &str, lines: &[&str]) -> String {
    let paragraphs = lines.iter().map(|line| match line.strip_prefix("    ") {
        Some(command) => format!("<pre>{command}</pre>\n"),
        None => format!("<p>{line}</p>\n"),
    });
    let paragraphs: String = paragraphs.collect();
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>{title}</title>\n\
         <h1>{title}</h1>\n{paragraphs}\
         <p><a href=\"checkpoint\">checkpoint</a>, <a href=\"README.txt\">README.txt</a></p>\n\
         </html>\n"
    )
}

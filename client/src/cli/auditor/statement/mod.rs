//! `tally statement`: the certified result as a PDF that depends only on the log's leaves up to the certification.

mod document;
mod lists;
mod totals;

use std::path::{Path, PathBuf};

use auditor::log::folder::Folder;
use auditor::log::verify::{State, verify_and_read};
use clap::Args;
use export::Shown;
use export::canvass::Canvass;
use ledger::{Certification, Fault, Memory, View};
use merkle::{Hash, TreeSize};
use serde_json::json;

use self::document::Document;
use super::canvass::two_lines;
use super::log::read_leaves;
use super::log::verify::{LogSource, election_of, refusal};
use crate::cli::shared::args::Trust;
use crate::cli::shared::output::warn;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{Exit, Failure, OrFail, Outcome, Output, files};

/// Print the certified result as a PDF that anybody can make again from the log.
#[derive(Debug, Args)]
#[command(after_help = "\
The command verifies the whole log, and prints the result as it was at the latest certification.
The same release and paper size give the same bytes from every copy of the log. Without a
certification, every page says DRAFT.

Exit codes: 1 if totals have changed since the certification (the PDF is still written), 10 if the
log is not valid, 11 if data to verify it is missing.

Examples:
  tally statement --out statement.pdf
  tally statement --from night-log --fingerprint CODE --out statement.pdf")]
pub(crate) struct Statement {
    /// The PDF to write. A file with other content is never replaced.
    #[arg(long, value_name = "FILE", default_value = "statement.pdf")]
    out: PathBuf,
    /// The size of the paper.
    #[arg(long, value_enum, default_value = "letter")]
    paper: PaperSize,
    #[command(flatten)]
    source: LogSource,
}

const UNREADABLE: &str = "cannot read the result from the log";

impl Statement {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let (extent, state) = self.source.read(output, replay).await?;
        let view = View::new(&state);
        let document = Document::read(&view).or_fail(Exit::Failed, UNREADABLE)?;
        let document =
            document.ok_or_else(|| Failure::new(Exit::CannotVerify, "the log is empty"))?;
        let statement = document.statement().or_fail(Exit::Failed, UNREADABLE)?;
        let pdf = statement.to_pdf(self.paper.into());
        let pdf = pdf.or_fail(Exit::Failed, "cannot draw the statement")?;
        if !std::fs::read(&self.out).is_ok_and(|there| there == pdf) {
            let advice = "it differs from this statement; give --out another name";
            files::expect_absent(&self.out, advice)?;
            files::write_new(&self.out, &pdf)?;
        }
        let is_corrected =
            extent.certification.is_some_and(|it| it.is_corrected) || document.is_outdated();
        let (file, hash) = (self.out.display(), merkle::sha256(&pdf).to_hex());
        let (summary, outlook) = (&document.canvass.summary, &document.canvass.lead.outlook);
        let mut value = json!({
            "file": file.to_string(),
            "sha256": hash,
            "leaves": extent.size.get(),
            "certified": extent.certification.is_some(),
            "corrected": is_corrected,
            "summary": summary,
            "outlook": outlook,
        });
        let contests = &document.canvass.contests;
        if let Some(fields) = value.as_object_mut().filter(|_| !contests.is_empty()) {
            fields.insert("contests".to_owned(), json!(contests));
        }
        output.result("tally.statement/v1", &value, || {
            let since = if is_corrected {
                "\nTotals have changed since the certification. For a current statement, close and certify again."
            } else {
                ""
            };
            let (status, canvass) = (document.status(), two_lines(&document.canvass));
            format!("{status}\n{canvass}\nwrote `{file}`, SHA-256 {hash}{since}")
        })?;
        if let Some(now) = extent.canvass.filter(|now| {
            let then = &document.canvass;
            now.units != then.units || now.lead != then.lead || now.contests != then.contests
        }) {
            warn(&format!(
                "the statement lacks what was recorded after the certification. Now: {} {}",
                now.summary, now.lead.outlook
            ));
        }
        Ok(Exit::Failed.unless(!is_corrected))
    }
}

/// The part of a log that a statement covers.
struct Extent {
    size: TreeSize,
    root: Option<Hash>,
    /// The latest certification, compared with the end of the log.
    certification: Option<Certification>,
    /// The canvass at the end of the log.
    canvass: Option<Canvass>,
}

impl Extent {
    fn read(view: &View<'_, State<'_>>) -> Result<Self, Fault> {
        let certification = view.certification()?;
        let size = match certification {
            // A certification is a close, which is always followed by a leaf with the totals.
            Some(it) => TreeSize::new(it.by.get().saturating_add(2)),
            None => view.tree_size()?,
        };
        Ok(Self {
            size,
            root: view.root_at(size)?,
            certification,
            canvass: Canvass::read(view, Shown::Everything)?,
        })
    }
}

/// Verifies the whole log, and returns the state at its latest certification, or else at its end.
fn replay(path: &Path, trust: &Trust) -> Outcome<(Extent, Memory)> {
    let folder = Folder::at(path);
    let (bundle, election) = election_of(&folder, trust)?;
    let extent = verify_and_read(&folder, &bundle, &election, |_, state| {
        Extent::read(&View::new(state))
    });
    let extent = extent
        .map_err(|error| refusal(path, &error))?
        .or_fail(Exit::Failed, UNREADABLE)?;
    let leaves = (0..extent.size.get()).zip(read_leaves(path)?);
    let state = ledger::replay(leaves.map(|(_, leaf)| leaf), &bundle.files);
    let state = state.or_fail(Exit::Invalid, UNREADABLE)?;
    if View::new(&state).root().ok() != extent.root {
        return Err(Failure::new(
            Exit::Invalid,
            "the log changed while it was read",
        ));
    }
    Ok((extent, state))
}

//! `tally statement`: the certified result as a PDF. A reprint also says what has happened since.

use std::path::PathBuf;

use admin::auditor::log::verify::{State, verify_failure, verify_with_certified};
use caucus::with_commas;
use clap::Args;
use files::dates::zone_name;
use jiff::tz::TimeZone;
use ledger::View;
use print::statement::{CoveredLog, Document};
use results::OfficialStatus;
use results::canvass::CanvassContest;
use serde::Serialize;

use super::canvass::summary_text;
use super::log::verify::{LATER_LEAVES_WARNING, LogSource};
use super::log::{source, time_zone};
use crate::cli::shared::card_addresses::ReadersFlag;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::zone_flag::parse_zone;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, OrFail, Output, Progress, file_io, names, warn,
};

/// Print the certified result as a PDF that anybody can make again from the log.
#[derive(Debug, Args)]
#[command(after_help = "\
The command verifies the whole log, and prints the result as it was at the latest certification.
The same version, time zone and options give the same bytes from every copy of the log. That
includes --readers; a statement's last page has its options. Without a certification, every page
says DRAFT.

Exit codes: 1 if a figure, a name, the roster, a withdrawal or an outcome has changed since the
certification (the PDF is written, and every page is marked), 10 if the log is not valid, 11 if data
to verify it is missing.

Examples:
  tally statement --out statement.pdf
  tally statement --from night-log --fingerprint CODE --out statement.pdf")]
pub(crate) struct PrintStatement {
    /// The PDF to write. A file with other content is never replaced.
    #[arg(long, value_name = "FILE", default_value = "statement.pdf")]
    out: PathBuf,
    /// The size of the paper.
    #[arg(long, value_enum, default_value = "letter")]
    paper: PaperSize,
    /// Print a table by precinct also if there are more than 100, in several counties.
    #[arg(long)]
    precincts: bool,
    /// The time zone, such as America/Chicago [default: that of the nodes or the archive].
    #[arg(long, value_name = "ZONE", value_parser = parse_zone)]
    time_zone: Option<TimeZone>,
    #[command(flatten)]
    readers: ReadersFlag,
    #[command(flatten)]
    source: LogSource,
}

const READ_ERROR: &str = "cannot read the result from the log";

const WITHOUT_READERS: &str = "made without --readers, so it differs from a statement that names the results site; to make \
    the same file as another person, give the options on their last page";

#[derive(Serialize)]
struct PrintedStatement<'d> {
    file: String,
    sha256: String,
    leaves: u64,
    certified: bool,
    corrected: bool,
    official: &'static str,
    time_zone: &'d str,
    summary: &'d str,
    outlook: &'d str,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    contests: &'d [CanvassContest],
}

impl PrintStatement {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let (folder, bundle, election) = self.source.open(output).await?;
        // An invalid log is reported before a missing zone.
        let zone = self.read_zone().await;
        let progress = source::progress(output, "verifying", &election);
        verify_with_certified(&folder, &bundle, &election, |latest, certified| {
            let (log, state) = self.covered_part(latest, certified)?;
            let zone = zone?.unwrap_or_else(|| {
                warn("the election's time zone is unknown, so times are in UTC: give --time-zone");
                TimeZone::UTC
            });
            self.draw_and_write(output, &log, state, &zone, progress)
        })
        .map_err(|error| verify_failure(folder.path(), &error))?
    }

    /// The progress goes on while the statement is drawn.
    fn draw_and_write(
        &self,
        output: Output,
        log: &CoveredLog,
        state: &State<'_>,
        zone: &TimeZone,
        progress: Progress,
    ) -> CliResult {
        let view = View::new(state);
        let document = Document::read(&view, log, zone).or_fail(Exit::Failed, READ_ERROR)?;
        let mut document = document.ok_or_else(|| CliError::new(Exit::Failed, READ_ERROR))?;
        document.lists_precincts = self.precincts;
        document.site_url = self.readers.address();
        let statement = document.statement(self.paper.into());
        let statement = statement.or_fail(Exit::Failed, READ_ERROR)?;
        let pdf = statement.to_pdf(self.paper.into());
        let pdf = pdf.or_fail(Exit::Failed, "cannot draw the statement")?;
        let reports = reports_text(document.progress());
        drop(progress);
        names::warn_of_unprintable_rules(&log.result.rules);
        let official = log.result.official;
        self.write(&pdf, log)?;
        let printed = PrintedStatement {
            file: self.out.display().to_string(),
            sha256: tlog::sha256(&pdf).to_hex(),
            leaves: log.size.get(),
            certified: official != OfficialStatus::Unofficial,
            corrected: official == OfficialStatus::Corrected,
            official: official.as_str(),
            time_zone: zone_name(zone),
            summary: &document.canvass.summary,
            outlook: &document.canvass.lead.outlook,
            contests: &document.canvass.contests,
        };
        output.print_result("tally.statement/v1", &printed, || {
            let PrintedStatement { file, sha256, .. } = &printed;
            let status_text = status_text(official, &document);
            let canvass = summary_text(&document.canvass);
            let heading = if log.later_records.is_empty() {
                ""
            } else {
                "At the certification:\n"
            };
            format!(
                "{status_text}\n{heading}{reports}\n{canvass}\nwrote `{file}`, SHA-256 {sha256}"
            )
        })?;
        if document.site_url.is_none() {
            output.say(WITHOUT_READERS);
        }
        warn_of_later_records(log, &document);
        warn_of_embargo(log);
        Ok(Exit::Failed.or_done_if(official != OfficialStatus::Corrected))
    }

    /// The log up to its latest certification, or else to its end, and the state there.
    fn covered_part<'s>(
        &self,
        latest: &'s State<'s>,
        certified: &'s [State<'s>],
    ) -> CliResult<(CoveredLog, &'s State<'s>)> {
        let view = View::new(latest);
        let log = CoveredLog::read(&view).or_fail(Exit::Failed, READ_ERROR)?;
        let log = log.ok_or_else(|| CliError::new(Exit::CannotVerify, "the log is empty"))?;
        let size = log.result.state.log_head.size;
        if self.source.has_later_leaves(size) {
            warn(LATER_LEAVES_WARNING);
        }
        let is_covered = |state: &&State<'_>| View::new(*state).root().ok() == log.root;
        let state = certified.iter().chain([latest]).find(is_covered);
        let state = state.ok_or_else(|| CliError::new(Exit::Failed, READ_ERROR))?;
        Ok((log, state))
    }

    fn write(&self, pdf: &[u8], log: &CoveredLog) -> CliResult<()> {
        let old_pdf = std::fs::read(&self.out).ok();
        if old_pdf.as_deref() == Some(pdf) {
            return Ok(());
        }
        if old_pdf.is_some() && log.result.official == OfficialStatus::Corrected {
            let what = format!(
                "Corrected since certification: `{}` is out of date, and was not replaced",
                self.out.display()
            );
            let advice = "for a statement that shows the correction, give --out another name; for a current one, close and certify again";
            return Err(CliError::new(Exit::Failed, what).advise(advice));
        }
        let advice = "it differs from this statement, perhaps only by the options on its last page; give --out another name";
        file_io::expect_absent(&self.out, advice)?;
        if log.result.state.is_embargoed {
            file_io::write_private(&self.out, pdf)
        } else {
            file_io::write_new(&self.out, pdf)
        }
    }

    /// The machine's own zone is never used, because the bytes would depend on it.
    async fn read_zone(&self) -> CliResult<Option<TimeZone>> {
        let LogSource { from, remote, .. } = &self.source;
        if let Some(zone) = &self.time_zone {
            return Ok(Some(zone.clone()));
        }
        let zone = time_zone::read(from.as_deref(), &remote.network).await;
        zone.advise("run the command again, or give --time-zone")
    }
}

/// How many precincts have a report, have none, and are under review.
fn reports_text(progress: results::Progress) -> String {
    format!(
        "Precincts: {} reported, {} without a report, {} under review.",
        with_commas(&progress.included_count()),
        with_commas(&progress.not_reported),
        with_commas(&progress.under_review)
    )
}

fn warn_of_embargo(log: &CoveredLog) {
    if log.result.state.is_embargoed {
        warn(
            "the statement has figures that are under embargo: only you can read the file; keep it off web servers",
        );
    }
}

fn warn_of_later_records(log: &CoveredLog, document: &Document<'_, State<'_>>) {
    let certified = &document.canvass;
    let latest = &log.canvass;
    if !log.later_records.is_empty()
        || latest.lead != certified.lead
        || latest.contests != certified.contests
    {
        warn(&format!(
            "the statement lacks what was recorded after the certification; `tally outlook` names it; certify again to include it. Now:\n{}",
            summary_text(latest)
        ));
    }
}

/// How official the results are at the end of the log, and what that means for the statement.
fn status_text(official: OfficialStatus, document: &Document<'_, State<'_>>) -> String {
    let status_text = document.status();
    if official == OfficialStatus::Certified {
        return status_text;
    }
    let advice = if official == OfficialStatus::Corrected {
        "\nA figure, a name, the roster, a withdrawal or an outcome has changed. For a current statement, close and certify again."
    } else {
        ""
    };
    format!("{official}.{advice}\nThe statement says: {status_text}")
}

//! `tally void`: voids a unit's current report, because it was sent for the wrong precinct.

use clap::Args;
use receipt::Leaf;

use crate::cli::shared::chosen_report::ChosenReport;
use crate::cli::shared::{ActArgs, CliResult, ReasonFlag, SigningSession, warn};

/// Void a precinct's current report that was sent for the wrong precinct; two registrars sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The log keeps the report. The precinct's oldest report with other signers takes its place. If there
is none, the precinct has not reported, and its chair's next report counts. After a certification
with safeguards, that report waits for reviewers.

Example:
  tally void P-0001 --reason 'sheet of P-0010, sent with the card of P-0001' \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Void {
    /// The precinct or satellite.
    unit: String,
    #[command(flatten)]
    report: ChosenReport,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Void {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = session.unit_id(&self.unit).await?;
        let (report_hash, current) = self.report.find(session, &unit).await?;
        let others = current.iter().flat_map(|report| &report.other_records);
        for entry in others.filter(|record| record.standing == "attests") {
            warn(&format!(
                "the second entry with the number {} stays; a new report that differs from it goes under review \
                 until its signer corrects it or reviewers decide",
                entry.leaf_index
            ));
        }
        Ok(Leaf::Void(receipt::leaf::Void {
            header: session.header(),
            unit,
            of: report_hash,
            reason: self.why.reason,
        }))
    }
}

//! `tally review` and `tally void`: decisions about a unit's current report.

use caucus::{Cell, FindingCode, UnitId};
use clap::{ArgGroup, Args};
use receipt::Leaf;
use receipt::leaf::{CellCorrection, ClaimedCell, Decision, Figures, FindingName};

use super::dispute::{check_claims, checked_cells, parse_cell};
use crate::cli::shared::current_report::{self, ChosenReport, CurrentReport};
use crate::cli::shared::leaf_name::{FoundLeaf, LeafName, parse_leaf_name};
use crate::cli::shared::{
    ActArgs, CliError, CliResult, ReasonFlag, SigningSession, describe, warn,
};

/// Decide about a precinct under review; one or two reviewers sign.
#[derive(Debug, Args)]
#[command(
    group = ArgGroup::new("decision").required(true).args(["accept", "take", "correct", "ask", "hold"]),
    after_help = "\
The command first fetches and shows the current report, and the decision names it. If the precinct's
figures change before the decision arrives, it is refused as stale.

Two reviewers sign if the figures are published. With safeguards, two also sign if the figures were
ever published, or the election has an embargo or a certification.

  --accept  settles findings for the current figures; `tally trace UNIT` shows their codes
  --take    the figures of another report or record become the precinct's
  --correct two reviewers change single figures; that upholds a dispute which claims them
  --ask     the precinct stays under review, and the reason is the question to its chair
  --hold    the precinct stays under review

Examples:
  tally review P-0001 --accept E_final_gt_first --reason 'paper says the same' --key reviewer-1.key
  tally review P-0001 --take 214 --reason 'photo shows 35, not 28' --key reviewer-1.key
  tally review P-0001 --take rival.receipt --reason 'the chair was called' --key reviewer-1.key
  tally review P-0001 --correct 'biden final 12' --reason 'see the paper' --key=reviewer-{1,2}.key
  tally review P-0001 --ask --reason 'is Warren 23 or 28 at the end?' --key reviewer-1.key"
)]
pub(crate) struct Review {
    /// The precinct or satellite.
    unit: String,
    /// Settle these findings for the current figures.
    #[arg(long, value_name = "CODE", num_args = 1.., value_delimiter = ',', value_parser = parse_code)]
    accept: Vec<FindingName>,
    /// Use the figures of this entry: its receipt, its hash, or its number in `tally trace`.
    #[arg(long, value_name = "ENTRY", value_parser = parse_leaf_name)]
    take: Option<LeafName>,
    /// A cell with its correct number, as in `tally dispute`. Repeat it for each cell.
    #[arg(long, value_name = "CELL", value_parser = parse_cell, conflicts_with = "about")]
    correct: Vec<ClaimedCell>,
    /// Ask the chair; the reason is the question.
    #[arg(long)]
    ask: bool,
    /// Keep the precinct under review.
    #[arg(long)]
    hold: bool,
    /// The codes of the findings that --take, --ask or --hold is about.
    #[arg(long, value_name = "CODE", num_args = 1.., value_delimiter = ',', value_parser = parse_code, conflicts_with = "accept")]
    about: Vec<FindingName>,
    #[command(flatten)]
    report: ChosenReport,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Review {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = session.unit_id(&self.unit).await?;
        let (report_hash, current) = self.report.find(session, &unit).await?;
        if !self.correct.is_empty() {
            let current = current.ok_or_else(|| {
                CliError::usage("a correction needs the current report")
                    .advise("give --nodes, and leave out --of")
            })?;
            let cells = checked_cells(session, &unit, self.correct)?;
            check_claims(&current, &cells)?;
            let worksheet = current.worksheet;
            let old_cell = |cell: &Cell| (cell.clone(), worksheet.get(cell).copied().unwrap_or(0));
            let old_cells = cells.iter().map(|it| old_cell(&it.cell));
            return Ok(Leaf::CellCorrection(Box::new(CellCorrection {
                header: session.new_header(),
                unit,
                of: report_hash,
                was: old_cells.collect(),
                figures: Figures {
                    worksheet: worksheet.with(cells.into_iter().map(|it| (it.cell, it.claimed))),
                    evidence: Vec::new(),
                },
                reason: self.why.reason,
            })));
        }
        let mut findings = self.accept;
        let decision = if !findings.is_empty() {
            Decision::Accept
        } else if let Some(name) = &self.take {
            let entry = name.find(session).await?;
            check_chosen_figures(session, &unit, &entry, current.as_ref())?;
            Decision::Take(entry.hash)
        } else if self.ask {
            Decision::Ask
        } else {
            Decision::Hold
        };
        findings.extend(self.about);
        findings.sort();
        findings.dedup();
        if let Some(current) = &current {
            warn_if_not_open(current, &findings);
        }
        Ok(Leaf::Review(receipt::leaf::Review {
            header: session.new_header(),
            unit,
            of: report_hash,
            decision,
            findings,
            reason: self.why.reason,
        }))
    }
}

fn check_chosen_figures(
    session: &SigningSession,
    unit: &UnitId,
    entry: &FoundLeaf,
    current: Option<&CurrentReport>,
) -> CliResult<()> {
    let Some(leaf) = &entry.leaf else {
        warn("the entry could not be checked, because neither a node nor a receipt was given");
        return Ok(());
    };
    let figures = leaf.worksheet();
    let no_figures = |why: String| {
        CliError::usage(format!("that entry has no figures for {unit}"))
            .why(why)
            .advise("give a rival report, or a second record without unreadable cells")
    };
    if leaf.unit() != Some(unit) {
        let owner = leaf.unit().map_or("no precinct", UnitId::as_str);
        return Err(no_figures(format!("that entry is about {owner}")));
    }
    let figures =
        figures.ok_or_else(|| no_figures(format!("that entry is of kind {}", leaf.kind())))?;
    let rules = session.rules();
    if let Some(listed_unit) = session.election.latest_version().roster().unit(unit) {
        let summary = describe::sheet_summary(rules, listed_unit, &figures);
        session.explain(&format!("New figures: {summary}"));
    }
    if let Some(current) = current {
        let changes = current_report::change_lines(rules, &current.worksheet, &figures);
        session.explain(&format!("changes:\n  {}", changes.join("\n  ")));
    }
    Ok(())
}

/// Warns about codes that are not open, because the nodes would refuse them.
fn warn_if_not_open(current: &CurrentReport, findings: &[FindingName]) {
    let open_findings = current.open_findings.iter();
    let codes: Vec<&str> = open_findings.map(|it| it.code.as_str()).collect();
    let open_codes = match codes.as_slice() {
        [] => "nothing".to_owned(),
        codes => codes.join(", "),
    };
    for code in findings.iter().map(FindingName::as_str) {
        if !codes.contains(&code) {
            warn(&format!(
                "`{code}` is not open for this precinct; open: {open_codes}"
            ));
        }
    }
}

/// Parses a finding's code. If only its upper and lower case is wrong, the error has the right spelling.
fn parse_code(text: &str) -> Result<FindingName, String> {
    let name = FindingName::parse(text).ok_or("a code is letters, digits and underscores")?;
    if FindingCode::parse(text).is_some() {
        return Ok(name);
    }
    let is_same = |code: &FindingCode| code.as_str().eq_ignore_ascii_case(text);
    match FindingCode::ALL.into_iter().find(is_same) {
        Some(code) => Err(format!("there is no code `{text}`; did you mean `{code}`?")),
        None => Err(format!(
            "there is no code `{text}`; `tally results --units` shows the codes of each precinct"
        )),
    }
}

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
        for entry in others.filter(|record| record.is_second_entry()) {
            warn(&format!(
                "the second entry with the number {} stays; a new report that differs from it goes under review \
                 until its signer corrects it or reviewers decide",
                entry.leaf_index
            ));
        }
        Ok(Leaf::Void(receipt::leaf::Void {
            header: session.new_header(),
            unit,
            of: report_hash,
            reason: self.why.reason,
        }))
    }
}

//! Turns the listed differences into disputes, one for each unit, and signs them after one question.
//!
//! A key repeats no claim that is still open, or that it has made about the same report. The log shows what was sent
//! from any computer, and the outbox what has not arrived yet.

use caucus::{Difference, Unit, UnitId, count_with_noun};
use cluster_client::connection::Connections;
use futures::future::try_join_all;
use import::comparison::Listing;
use receipt::Leaf;
use receipt::leaf::{ClaimedCell, Dispute, StatedReason};
use serde::Serialize;
use tlog::{SignedNote, leaf_hash};

use super::SCHEMA;
use crate::cli::shared::current_report::{self, CurrentReport};
use crate::cli::shared::send::SendResult;
use crate::cli::shared::{CliResult, Exit, OrFail, SigningSession, describe};

/// How many calls are under way at the same time. A node takes eight acts of one source at once.
const MAX_IN_FLIGHT: usize = 6;

#[derive(Serialize)]
struct DisputeFacts<'a> {
    #[serde(flatten)]
    listing: &'a Listing<'a>,
    disputes: Vec<DisputeJson<'a>>,
    cells_disputed_before: usize,
    cells_in_outbox: usize,
    units_changed: &'a [String],
}

#[derive(Serialize)]
struct DisputeJson<'a> {
    sent: Option<&'a SendResult>,
    text: String,
    unit: Option<&'a str>,
}

/// The disputes to sign, and the differences that get none.
#[derive(Default)]
struct Plan {
    disputes: Vec<Leaf>,
    /// How many cells the key has disputed in the log.
    repeated_cells: usize,
    /// How many cells it has disputed in notes that have not arrived.
    unsent_cells: usize,
    /// The units that were corrected or withheld since the comparison.
    changed_units: Vec<String>,
}

pub(super) async fn raise(
    session: &SigningSession,
    connections: &Connections,
    listing: &Listing<'_>,
    reason: &StatedReason,
) -> CliResult {
    let plan = Plan::make(session, connections, &listing.differences(), reason).await?;
    let first_dispute = plan.disputes.first();
    let signers = first_dispute.map(|leaf| session.check_signers(leaf, &[]));
    let signers = signers.transpose()?;
    let mut sections = vec![listing.text()];
    for leaf in &plan.disputes {
        sections.push(session.leaf_lines(leaf).join("\n"));
    }
    let preview = sections.join("\n\n") + "\n";
    let count_text = count_with_noun(plan.disputes.len(), "dispute");
    let mut results = Vec::new();
    let mut lines = match signers.map(|signers| signers.describe()) {
        None => vec![preview, "There is nothing new to dispute.".to_owned()],
        Some(signer) if session.options.dry_run => {
            let dry_run_text = format!(
                "{signer} would sign {count_text}; nothing was signed and nothing was sent"
            );
            vec![preview, dry_run_text]
        }
        Some(signer) => {
            session.explain(&preview);
            session.explain("A dispute is public and cannot be withdrawn. It changes no figure; a reviewer answers it.");
            session.confirm(&format!("Sign and send {count_text} as {signer}?"))?;
            results = send_all(session, &plan.disputes).await?;
            outcome_lines(session, &plan.disputes, &results)
        }
    };
    lines.extend(plan.remarks());
    let disputes = plan.disputes.iter().enumerate();
    let disputes = disputes.map(|(index, leaf)| DisputeJson {
        sent: results.get(index),
        text: leaf.text(),
        unit: leaf.unit().map(UnitId::as_str),
    });
    let facts = DisputeFacts {
        listing,
        disputes: disputes.collect(),
        cells_disputed_before: plan.repeated_cells,
        cells_in_outbox: plan.unsent_cells,
        units_changed: &plan.changed_units,
    };
    let text = || lines.join("\n");
    session.output.print_result(SCHEMA, &facts, text)?;
    let plan_exits = [
        Exit::NoAnswer.or_done_if(plan.unsent_cells == 0),
        Exit::Failed.or_done_if(plan.changed_units.is_empty()),
    ];
    let exits = results.iter().map(|it| it.exit);
    Ok(Exit::first_failure(exits.chain(plan_exits)))
}

impl Plan {
    async fn make(
        session: &SigningSession,
        connections: &Connections,
        differences: &[(&Unit, Vec<Difference>)],
        reason: &StatedReason,
    ) -> CliResult<Self> {
        let entries = session.outbox.list();
        let entries = entries.or_fail(Exit::Failed, "cannot read the outbox")?;
        let unsent = entries.iter().filter(|entry| entry.state.is_unfinished());
        let unsent: Vec<Dispute> = unsent
            .filter_map(|entry| own_dispute(session, &entry.note))
            .collect();
        let mut plan = Self::default();
        for units in differences.chunks(MAX_IN_FLIGHT) {
            let ids = units.iter().map(|(unit, _)| &unit.id);
            let reports = ids.map(|id| current_report::find(connections, id));
            for ((unit, cells), report) in units.iter().zip(try_join_all(reports).await?) {
                let Some(report) = report.filter(|report| is_unchanged(report, cells)) else {
                    plan.changed_units.push(unit.id.to_string());
                    continue;
                };
                let claims = cells.iter().map(|it| ClaimedCell {
                    cell: it.cell.clone(),
                    claimed: it.other_figure,
                });
                let dispute = Dispute {
                    header: session.new_header(),
                    unit: unit.id.clone(),
                    of: report.hash,
                    cells: claims.collect(),
                    reason: reason.clone(),
                };
                plan.add(dispute, &recorded_disputes(session, &report), &unsent);
            }
        }
        Ok(plan)
    }

    /// Adds a dispute without the claims that were made before.
    fn add(&mut self, mut dispute: Dispute, recorded: &[Dispute], unsent: &[Dispute]) {
        let Dispute { cells, of, .. } = &mut dispute;
        let repeated_cells = cells.extract_if(.., |claim| {
            recorded.iter().any(|it| it.cells.contains(claim))
        });
        self.repeated_cells = self.repeated_cells.saturating_add(repeated_cells.count());
        let unsent_cells = cells.extract_if(.., |claim| {
            let mut about_report = unsent.iter().filter(|it| it.of == *of);
            about_report.any(|it| it.cells.contains(claim))
        });
        self.unsent_cells = self.unsent_cells.saturating_add(unsent_cells.count());
        cells.sort_by(|one, other| one.cell.cmp(&other.cell));
        if !cells.is_empty() {
            self.disputes.push(Leaf::Dispute(dispute));
        }
    }

    fn remarks(&self) -> impl Iterator<Item = String> {
        let figures = |number: usize| (number > 0).then(|| count_with_noun(number, "figure"));
        let changed_units = Some(self.changed_units.join(", ")).filter(|units| !units.is_empty());
        [
            figures(self.repeated_cells).map(|it| format!("Left out: {it} that this key has disputed already.")),
            figures(self.unsent_cells).map(|it| format!("Left out: {it} in disputes that wait in the outbox. Run `tally outbox send`.")),
            changed_units.map(|it| format!("Left out, because their results have just changed: {it}. Run the command again.")),
        ]
        .into_iter()
        .flatten()
    }
}

fn is_unchanged(report: &CurrentReport, cells: &[Difference]) -> bool {
    let is_current = |it: &Difference| report.worksheet.get(&it.cell) == Some(&it.head_figure);
    report.is_published && cells.iter().all(is_current)
}

/// The key's disputes of a unit that are open, or about its current report.
fn recorded_disputes(session: &SigningSession, report: &CurrentReport) -> Vec<Dispute> {
    let is_answered = |note: &[u8]| {
        let mut leaves = report.signed_acts().map(Leaf::parse_entry);
        leaves.any(
            |leaf| matches!(leaf, Ok((Leaf::Answer(answer), _)) if answer.to == leaf_hash(note)),
        )
    };
    let open_dispute =
        |note| own_dispute(session, note).filter(|it| it.of == report.hash || !is_answered(note));
    report.signed_acts().filter_map(open_dispute).collect()
}

/// The dispute in a note, if the session's key has signed it. A key that replaces a lost one has the same name.
fn own_dispute(session: &SigningSession, note: &[u8]) -> Option<Dispute> {
    let note = SignedNote::parse(note).ok()?;
    let name = session.keys.first()?.verifier().name();
    let Leaf::Dispute(dispute) = Leaf::parse(&note).ok()? else {
        return None;
    };
    let is_own = note.signatures().iter().any(|line| line.name == *name);
    is_own.then_some(dispute)
}

/// Signs and sends the disputes in their order. It stops when a whole batch fails, because then the key or the cluster
/// is at fault.
async fn send_all(session: &SigningSession, disputes: &[Leaf]) -> CliResult<Vec<SendResult>> {
    let quiet_output = session.output.with_quiet(true);
    let count_text = count_with_noun(disputes.len(), "dispute");
    session.output.say(&format!("sending {count_text}"));
    let mut results = Vec::new();
    for leaves in disputes.chunks(MAX_IN_FLIGHT) {
        let sends = leaves.iter().map(|leaf| async {
            let note = session.sign(leaf, Vec::new())?;
            session.send_with_output(quiet_output, &note).await
        });
        let batch = try_join_all(sends).await?;
        let has_failed = batch.iter().all(|it| it.exit != Exit::Done);
        results.extend(batch);
        if has_failed {
            break;
        }
    }
    Ok(results)
}

fn outcome_lines(
    session: &SigningSession,
    disputes: &[Leaf],
    results: &[SendResult],
) -> Vec<String> {
    let mut lines = Vec::new();
    for (unit, result) in disputes.iter().filter_map(Leaf::unit).zip(results) {
        let unit = describe::unit(&session.election, unit);
        lines.push(format!("{unit}: {}", result.message));
    }
    let recorded = results.iter().filter(|it| it.exit == Exit::Done).count();
    lines.push(format!(
        "Recorded: {recorded} of {}. Answers appear on the results page, at /disputes.",
        count_with_noun(disputes.len(), "dispute")
    ));
    if results.len() < disputes.len() {
        let unsigned = count_with_noun(disputes.len().saturating_sub(results.len()), "dispute");
        lines.push(format!(
            "Not signed: {unsigned}. Fix the cause above, and run the command again."
        ));
    }
    lines
}

//! `tally dispute` and `tally answer`: a campaign disputes figures, and a reviewer answers.

use caucus::{Cell, Column, ColumnId, ElectionRules, GroupId, UnitId, parse_number};
use clap::Args;
use receipt::Leaf;
use receipt::leaf::{ClaimedCell, YesNo};

use crate::cli::shared::contests::headings;
use crate::cli::shared::current_report::{ChosenReport, CurrentReport};
use crate::cli::shared::leaf_name::{LeafName, parse_leaf_name};
use crate::cli::shared::{ActArgs, CliError, CliResult, Joined, ReasonFlag, SigningSession, warn};

/// Dispute figures of a precinct's current report; one observer signs.
#[derive(Debug, Args)]
#[command(after_help = "\
A cell is a candidate's id, a column (votes, first, final or delegates) and the correct number, or a
number of the room. `tally sheet` shows the ids. The dispute is public until a reviewer answers it.

Example:
  tally dispute P-0001 --cell 'levy.yes votes 210' --reason 'see the paper' --key observer-1.key
  tally dispute P-0001 --cell 'biden final 12' --cell 'warren final 31' \\
      --reason 'our captain signed the sheet with 12' --key observer-1.key
  tally dispute P-0001 --cell 'attendees 90' --reason 'sign-in book says 90' --key observer-1.key")]
pub(crate) struct Dispute {
    /// The precinct or satellite.
    unit: String,
    /// A cell with its correct number. Repeat it for each cell.
    #[arg(long = "cell", value_name = "CELL", required = true, value_parser = parse_cell)]
    cells: Vec<ClaimedCell>,
    #[command(flatten)]
    report: ChosenReport,
    #[command(flatten)]
    why: ReasonFlag,
}

/// Answer a dispute; one reviewer signs. Change figures with `tally review --correct`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  tally answer 231 --upheld no --reason 'sheet and photo say 35' --key reviewer-1.key
  tally answer dispute.receipt --upheld yes --reason 'see the paper' --key reviewer-1.key")]
pub(crate) struct AnswerDispute {
    /// The dispute: its receipt, its hash, or its number in `tally trace`.
    #[arg(value_name = "ENTRY", value_parser = parse_leaf_name)]
    dispute: LeafName,
    /// Whether the campaign was right: yes or no.
    #[arg(long, value_name = "YES|NO", value_parser = |text: &str| YesNo::parse(text).ok_or("yes or no"))]
    upheld: YesNo,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Dispute {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = session.unit_id(&self.unit).await?;
        let cells = checked_cells(session, &unit, self.cells)?;
        let (report_hash, current) = self.report.find(session, &unit).await?;
        if let Some(current) = &current {
            check_claims(current, &cells)?;
        }
        Ok(Leaf::Dispute(receipt::leaf::Dispute {
            header: session.new_header(),
            unit,
            of: report_hash,
            cells,
            reason: self.why.reason,
        }))
    }
}

impl ActArgs for AnswerDispute {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let entry = self.dispute.find(session).await?;
        match &entry.leaf {
            Some(leaf @ Leaf::Dispute(_)) => {
                session.explain(&session.leaf_lines(leaf).join("\n"));
            }
            Some(leaf) => {
                return Err(CliError::usage("that entry is not a dispute")
                    .why(format!("it is of kind {}", leaf.kind()))
                    .advise("give the dispute's number in the log, its hash or its receipt"));
            }
            None => warn(
                "the dispute could not be shown, because neither a node nor a receipt was given",
            ),
        }
        Ok(Leaf::Answer(receipt::leaf::Answer {
            header: session.new_header(),
            to: entry.hash,
            upheld: self.upheld,
            reason: self.why.reason,
        }))
    }
}

/// The cells in ascending order, if the unit's sheet has each.
pub(super) fn checked_cells(
    session: &SigningSession,
    unit: &UnitId,
    mut cells: Vec<ClaimedCell>,
) -> CliResult<Vec<ClaimedCell>> {
    let rules = session.rules();
    let rows = cells.iter().filter_map(|it| it.cell.group.as_ref());
    for group in rows.filter(|row| rules.row_name(row).is_none()) {
        session.check_group(group)?;
    }
    let listed_unit = session.roster().unit(unit);
    let rules = listed_unit.map_or(rules, |unit| rules.of_unit(unit));
    if let Some(claim) = cells.iter().find(|claim| !rules.has_cell(&claim.cell)) {
        return Err(unknown_cell(rules, &claim.cell));
    }
    cells.sort_by(|a, b| a.cell.cmp(&b.cell));
    Ok(cells)
}

fn unknown_cell(rules: &ElectionRules, cell: &Cell) -> CliError {
    let names = |columns: &[Column]| {
        let names = columns.iter().map(|column| format!("`{}`", column.id));
        names.joined(", ")
    };
    let form = rules.form();
    let group_columns = names(form.group_columns());
    let mut failure = CliError::usage(format!("the sheet has no cell `{cell}`"))
        .why(format!("each candidate has {group_columns}"))
        .advise("give a candidate, a column and a number; numbers of the room have no candidate");
    for (row, columns) in [
        ("the room", form.room_columns()),
        ("each contest", form.per_contest_columns()),
    ] {
        if !columns.is_empty() {
            failure = failure.why(format!("{row} has {}", names(columns)));
        }
    }
    if rules.has_contests() {
        let ids = headings(rules).map(|it| format!("`{}`", it.id));
        let ids = ids.joined(", ");
        failure = failure.why(format!("this precinct has the contests {ids}"));
    }
    failure
}

/// Refuses a claim that equals the current figure, because it must be a typing error.
pub(super) fn check_claims(current: &CurrentReport, cells: &[ClaimedCell]) -> CliResult<()> {
    let sheet = &current.worksheet;
    let is_unchanged = |claim: &&ClaimedCell| sheet.get(&claim.cell) == Some(&claim.claimed);
    if let Some(ClaimedCell { cell, claimed }) = cells.iter().find(is_unchanged) {
        return Err(CliError::usage(format!("{cell} is already {claimed}"))
            .advise("give only cells that should have another number"));
    }
    Ok(())
}

/// Parses `biden final 12` or `attendees 90`.
pub(super) fn parse_cell(text: &str) -> Result<ClaimedCell, String> {
    let syntax_error = || {
        format!(
            "`{text}` is not a cell: write a candidate, a column and a number, such as `biden final 12`, or `attendees 90`"
        )
    };
    let words: Vec<&str> = text.split_whitespace().collect();
    let (group, column, claimed) = match words.as_slice() {
        [column, number] => (None, column, number),
        [group, column, number] => {
            let group = GroupId::parse(group).map_err(|_| syntax_error())?;
            (Some(group), column, number)
        }
        [] | [_] | [_, _, _, _, ..] => return Err(syntax_error()),
    };
    let column = ColumnId::parse(column).ok_or_else(syntax_error)?;
    Ok(ClaimedCell {
        cell: Cell { column, group },
        claimed: parse_number(claimed).ok_or_else(syntax_error)?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_is_typed_as_it_is_spoken() {
        let parsed = parse_cell("biden final 12").unwrap();
        assert_eq!(
            (parsed.cell.column, parsed.claimed),
            (ColumnId::FINAL, 12),
            "{parsed:?}"
        );
        assert_eq!(parse_cell("attendees 90").unwrap().cell.group, None);
        for bad in ["", "biden", "biden final", "biden Final 12", "a first -1"] {
            assert!(parse_cell(bad).is_err(), "{bad}");
        }
    }
}

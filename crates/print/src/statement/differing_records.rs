//! The signed records that differ from the figures that count: their table, and what they would change.

use std::collections::{BTreeMap, BTreeSet};

use crate::pdf::statement::Block;
use caucus::{
    Cell, ElectionRules, SheetRules, UnitId, count_with_plural, list_in_words, with_commas,
};
use ledger::{ContraryRecord, Fault, RecordKind, Tables};
use receipt::Leaf;
use receipt::leaf::{Decision, LeafKind, YesNo};
use tlog::LeafIndex;

use crate::statement::source::{
    OutcomeChanges, StatementFacts, capitalise, closing_quote, ending_with_reason, outcome_change,
};

/// How many cells of a record are printed.
const MAX_CELLS: usize = 8;

#[derive(Debug)]
pub(crate) struct DifferingRecords {
    /// Each with what it alone would change.
    records: Vec<(ContraryRecord, OutcomeChanges)>,
    /// What the unsettled records would change together, or else alone.
    changed_by_unsettled: OutcomeChanges,
    /// The contests that all records would change together, or one alone.
    changed_by_any: BTreeSet<usize>,
}

impl DifferingRecords {
    pub(crate) fn read(source: &StatementFacts<'_, impl Tables>) -> Result<Self, Fault> {
        let contrary_records = source.view.contrary_records()?;
        let unsettled_records = contrary_records.iter().filter(|it| it.settled_by.is_none());
        let mut changed_by_unsettled = changed_contests(source, unsettled_records)?;
        let joint_changes = changed_contests(source, contrary_records.iter())?.into_keys();
        let mut changed_by_any: BTreeSet<_> = joint_changes.collect();
        let mut records = Vec::new();
        for record in contrary_records {
            let contest_changes = changed_contests(source, std::iter::once(&record))?;
            changed_by_any.extend(contest_changes.keys());
            if record.settled_by.is_none() {
                for (contest, moves) in contest_changes.clone() {
                    changed_by_unsettled.entry(contest).or_insert(moves);
                }
            }
            records.push((record, contest_changes));
        }
        Ok(Self {
            records,
            changed_by_unsettled,
            changed_by_any,
        })
    }

    pub(crate) fn units(&self) -> BTreeSet<&UnitId> {
        self.records.iter().map(|(it, _)| &it.unit.id).collect()
    }

    /// The sentences of the first page.
    pub(crate) fn summary(&self, source: &StatementFacts<'_, impl Tables>) -> String {
        if self.records.is_empty() {
            return "No signed record differs from the figures that count.".to_owned();
        }
        let count = with_commas(&self.records.len());
        let count_text = count_with_plural(count, "signed record differs", "signed records differ");
        let records = self.records.iter();
        let open_count = records.filter(|(it, _)| it.settled_by.is_none()).count();
        let state = match open_count {
            0 => "Each was corrected or overruled".to_owned(),
            count => count_with_plural(with_commas(&count), "is", "are") + " not settled",
        };
        let consequence = if !self.changed_by_unsettled.is_empty() {
            let outcome = source.change_phrase(&self.changed_by_unsettled, "");
            format!("If the unsettled figures are right, they change {outcome}")
        } else if open_count > 0 && source.contests.iter().any(|it| it.announcement.can_change) {
            "The result above says what can still change".to_owned()
        } else if !self.changed_by_any.is_empty() {
            let positions = self.changed_by_any.iter();
            let contests = positions.filter_map(|it| source.contests.get(*it));
            let outcome = source.outcome_phrase(&contests.collect::<Vec<_>>());
            format!("Figures that were corrected or overruled would have changed {outcome}")
        } else {
            "No outcome above would change if those figures were right".to_owned()
        };
        format!(
            "{count_text} from the figures that count. {state}. {consequence}. See the list after the totals."
        )
    }

    pub(crate) fn table(
        &self,
        source: &StatementFacts<'_, impl Tables>,
    ) -> Result<Vec<Block>, Fault> {
        let mut rows = Vec::new();
        for (record, contest_changes) in &self.records {
            let mut settlement = match record.settled_by {
                Some(leaf) => describe_settlement(source, record, leaf)?,
                None => format!("NOT SETTLED. {}", unsettled_text(source, record)?),
            };
            if !contest_changes.is_empty() {
                let outcome = source.change_phrase(contest_changes, "");
                settlement = format!("{settlement}\nThe record's figures would change {outcome}.");
            }
            let mut kind = capitalise(&record.kind.to_string());
            let leaf = source.view.parsed_leaf(record.leaf)?;
            if matches!(&*leaf, Leaf::Submission(it) if it.is_call_without_code()) {
                kind.push_str(" by telephone, without a code");
            }
            rows.push([
                source.unit_name(&record.unit),
                format!("{kind}, entry {}", record.leaf),
                describe_cells(&source.result.rules, record),
                settlement,
            ]);
        }
        let columns = [
            ("Precinct", 3),
            ("Record", 3),
            ("It says (what counts)", 5),
            ("Settled by", 6),
        ];
        let heading =
            Block::Heading("Signed records that differ from the figures that count".to_owned());
        Ok(if rows.is_empty() {
            Vec::new()
        } else {
            vec![heading, Block::text_table(columns, rows)]
        })
    }
}

/// What changes if all these records are right.
fn changed_contests<'r>(
    source: &StatementFacts<'_, impl Tables>,
    records: impl Iterator<Item = &'r ContraryRecord>,
) -> Result<OutcomeChanges, Fault> {
    let mut changes = OutcomeChanges::new();
    let records: Vec<_> = records.collect();
    for (position, contest) in source.contests.iter().enumerate() {
        if let Some(ranking) = contest.scenario.ranking_with(records.iter().copied())? {
            let current = &contest.announcement.ranking;
            changes.extend(outcome_change(position, current, &ranking));
        }
    }
    Ok(changes)
}

/// The differing cells, in the order of the paper.
fn describe_cells(rules: &ElectionRules, record: &ContraryRecord) -> String {
    let stated_cells: BTreeMap<&Cell, u64> =
        record.cells.iter().map(|(cell, it)| (cell, *it)).collect();
    let lines = rules.of_unit(&record.unit).cells().filter_map(|cell| {
        let claimed_text = with_commas(stated_cells.get(&cell)?);
        let counted_number = record.current_sheet.as_ref().and_then(|it| it.get(&cell));
        let counted_number = counted_number.map_or_else(|| "none".to_owned(), with_commas);
        let name = cell_name(rules, &cell);
        Some(format!("{name}: {claimed_text} ({counted_number})"))
    });
    let mut lines: Vec<String> = lines.take(MAX_CELLS).collect();
    let omitted_count = record.cells.len().saturating_sub(MAX_CELLS);
    lines.extend((omitted_count > 0).then(|| format!("and {omitted_count} more")));
    lines.join("\n")
}

fn cell_name(rules: &SheetRules, cell: &Cell) -> String {
    let form = rules.form();
    let column = form.column(cell.column);
    let name = column.map_or(cell.column.as_str(), |it| &it.name);
    let row = cell.group.as_ref().and_then(|id| rules.row_name(id));
    match (row, form.group_columns()) {
        (None, _) => name.to_owned(),
        (Some(row), [only]) if only.id == cell.column => row.to_owned(),
        (Some(row), _) => format!("{row}, {name}"),
    }
}

fn unsettled_text(
    source: &StatementFacts<'_, impl Tables>,
    record: &ContraryRecord,
) -> Result<String, Fault> {
    let state = match record.kind {
        RecordKind::UpheldDispute => "A reviewer upheld it, but the precinct was not corrected.",
        RecordKind::Dispute => "It has no answer.",
        RecordKind::Recanvass | RecordKind::Recount => {
            "Two reviewers recorded it, but did not adopt it."
        }
        RecordKind::OfClosedPrecinct => {
            "It came after the precinct was closed or merged, and does not count."
        }
        RecordKind::Report
        | RecordKind::Paper
        | RecordKind::SecondEntry
        | RecordKind::CellCorrection => "Reviewers have not decided.",
    };
    let reason = source.view.reason_of(record.leaf)?;
    let reason = reason.map(|it| format!(" Its reason: {}", closing_quote(&it)));
    Ok(state.to_owned() + &reason.unwrap_or_default())
}

/// Who has signed a leaf that settles a record, when, and why.
fn describe_settlement(
    source: &StatementFacts<'_, impl Tables>,
    record: &ContraryRecord,
    index: LeafIndex,
) -> Result<String, Fault> {
    let leaf = source.view.parsed_leaf(index)?;
    let unit_view = source.view.unit(&record.unit.id)?;
    let disputes = unit_view
        .iter()
        .flat_map(|it| it.disputes_answered_by(index));
    let disputes: Vec<String> = disputes
        .map(|it| format!("the dispute in entry {it}"))
        .collect();
    let upheld = list_in_words(&disputes, "and");
    let upheld_text = format!("Reviewers upheld {upheld}, and made a correction");
    let act = match (&*leaf, leaf.kind()) {
        (Leaf::CellCorrection(_), _) if disputes.is_empty() => "Reviewers made a correction",
        (Leaf::CellCorrection(_), _) => &upheld_text,
        (Leaf::Review(it), _) if it.decision == Decision::Accept => {
            "A review kept the figures that count"
        }
        (Leaf::Recanvass(it) | Leaf::Recount(it), _) if it.adopt == YesNo::No => {
            match record.current_sheet {
                Some(_) => "Reviewers counted again, and found the same figures",
                None => "Reviewers decided that it does not count",
            }
        }
        (_, LeafKind::Roster) => "The precinct was closed or merged",
        (_, LeafKind::Review) => "A review took another record",
        (_, LeafKind::Recount) => "A recount was adopted",
        (_, LeafKind::Recanvass) => "A recanvass was adopted",
        (_, LeafKind::Answer) => "The dispute was rejected",
        (_, LeafKind::Void) => "The report was voided",
        (_, LeafKind::Revoke) => "Its key was revoked as stolen",
        (_, LeafKind::Attest) => "Its signer replaced it",
        _ => "Another report replaced it",
    };
    let day = leaf
        .header()
        .map_or_default(|it| source.format_day(it.time));
    let reason = ending_with_reason(&leaf);
    let changes = source.view.leaf_changes_from(index, 1)?;
    let signers = changes.into_iter().flat_map(|it| it.signers);
    let signers = signers.map(|key| match ledger::card_number(&key) {
        Some(number) => format!("card {number}"),
        None => key.name.to_string(),
    });
    let signers = list_in_words(&signers.collect::<Vec<_>>(), "and");
    Ok(format!(
        "{act} on {day}{reason} Entry {index}, signed by {signers}."
    ))
}

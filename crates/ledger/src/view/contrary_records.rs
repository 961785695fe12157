//! The signed records whose figures differ from those that count. Each is open, or settled by one leaf. The warnings
//! before a certification, the outlook and the statement all use this list. It is derived and stored nowhere.
//!
//! ```text
//! every record               the revocation of its key as stolen; the closing or merging of its precinct
//! figures that counted       the leaf that replaced them
//! a report or second entry   a review that accepts other figures; its signer's next entry
//! a dispute                  its rejection
//! all but an open dispute    corrections of every cell in which it differs
//! an upheld dispute, a       a new count by reviewers, or a review that changes a cell in which it differed;
//! count that was not adopted a void cancels both
//! a record where no figures  a count by reviewers that is not adopted
//! count
//! ```

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{Cell, ElectionRules, FindingCode, OpenReason, SheetRules, Unit, UnitId, Worksheet};
use receipt::leaf::{Channel, Decision, Leaf, YesNo};
use tlog::LeafIndex;

use super::View;
use crate::rows::history::UnitEvent;
use crate::tables::{Fault, Tables};
use crate::{rows, second_entry};

caucus::words! {
    /// What a contrary record is, with the words that people read.
    pub RecordKind {
        Report "report",
        /// A record for a precinct that was closed or merged before.
        OfClosedPrecinct "report of a closed precinct",
        /// A second entry from the signed paper.
        Paper "paper sheet",
        SecondEntry "second entry",
        /// A dispute that is open or was rejected.
        Dispute "dispute",
        UpheldDispute "upheld dispute",
        Recanvass "recanvass",
        Recount "recount",
        CellCorrection "correction",
    }
}

/// A signed record whose figures differ from those that count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContraryRecord {
    /// Its precinct, which may have left the roster.
    pub unit: Unit,
    pub leaf: LeafIndex,
    pub kind: RecordKind,
    /// The cells that differ, with the numbers that it states. An open record lacks those that were corrected since.
    pub cells: Vec<(Cell, u64)>,
    /// The precinct's whole sheet that counts, if there is one.
    pub current_sheet: Option<Worksheet>,
    /// The leaf that has replaced, overruled or rejected it.
    pub settled_by: Option<LeafIndex>,
}

impl ContraryRecord {
    /// Its cells that belong to the contest with these rules.
    fn cells_in(&self, rules: &SheetRules) -> Vec<&Cell> {
        let cells = self.cells.iter().map(|(cell, _)| cell);
        Vec::from_iter(cells.filter(|it| rules.cell_in_contest(it).is_some()))
    }

    /// Whether it is a recanvass or recount that contradicts figures which count.
    pub const fn is_contrary_recount(&self) -> bool {
        matches!(self.kind, RecordKind::Recanvass | RecordKind::Recount)
            && self.current_sheet.is_some()
    }

    /// The precinct's whole sheet if this record were right. `rules` are those of the whole election.
    pub fn sheet_if_correct(&self, rules: &ElectionRules) -> Worksheet {
        let zeros = rules.of_unit(&self.unit).cells().map(|it| (it, 0));
        let sheet = self.current_sheet.clone();
        let sheet = sheet.unwrap_or_else(|| Worksheet::new(zeros, Vec::new()));
        sheet.with(self.cells.iter().cloned())
    }
}

/// A leaf about one unit.
struct Step {
    index: LeafIndex,
    leaf: Arc<Leaf>,
    /// The figures that counted before it and after it.
    figures: [Option<Worksheet>; 2],
    changes_head: bool,
    /// Whether it was sent after the unit had left the roster.
    is_stray: bool,
}

impl Step {
    /// Whether it puts other figures in place of the current ones. A correction must change one of these cells.
    fn replaces(&self, cells: &[&Cell]) -> bool {
        if let Leaf::CellCorrection(correction) = &*self.leaf {
            return correction.was.iter().any(|(cell, _)| cells.contains(&cell));
        }
        self.changes_head
    }

    /// A count by reviewers that leaves the unit without figures.
    fn is_rejection(&self) -> bool {
        matches!(&*self.leaf, Leaf::Recanvass(it) | Leaf::Recount(it) if it.adopt == YesNo::No)
            && self.figures[1].is_none()
    }

    /// Whether reviewers have decided about these claims here.
    fn decides(&self, claims: &[(Cell, u64)]) -> bool {
        if let (Leaf::Recanvass(count) | Leaf::Recount(count), [_, Some(after)]) =
            (&*self.leaf, &self.figures)
        {
            return second_entry::same_cells(&count.figures.worksheet, after);
        }
        let [Some(before), Some(after)] = &self.figures else {
            return false;
        };
        let differs = |(cell, claim): &&(Cell, u64)| before.get(cell) != Some(claim);
        let has_differed = claims.iter().any(|it| differs(&it));
        let mut cells = claims.iter().filter(|it| differs(it) || !has_differed);
        matches!(&*self.leaf, Leaf::Review(it) if matches!(it.decision, Decision::Take(_)))
            && cells.any(|(cell, _)| before.get(cell) != after.get(cell))
    }
}

impl<T: Tables> View<'_, T> {
    /// The contrary records of this view's contest, by precinct and then by leaf. The test line has none.
    pub fn contrary_records(&self) -> Result<Vec<ContraryRecord>, Fault> {
        let roster = self.shared_roster()?;
        let precincts = roster.iter().flat_map(|it| it.real_units());
        let mut units: Vec<Unit> = precincts.cloned().collect();
        for (_, removal) in rows::REMOVED_UNITS.all(self.tables)? {
            units.push(removal.unit()?);
        }
        units.sort_by(|one, other| one.id.cmp(&other.id));
        let mut records = Vec::new();
        for unit in &units {
            records.extend(self.contrary_records_of(unit)?);
        }
        Ok(records)
    }

    /// The precincts of this view's contest whose figures may change although they are neither missing nor under review.
    /// It reads only those with a dispute or a repeated count, and closed ones.
    pub fn unsettled_units(&self) -> Result<Vec<(Unit, OpenReason)>, Fault> {
        let mut units_to_check: BTreeMap<UnitId, bool> = BTreeMap::new();
        for ((unit, _), row) in rows::DISPUTES.all(self.tables)? {
            if row.answer.is_none_or(|(_, upheld)| upheld == YesNo::Yes) {
                *units_to_check.entry(unit).or_default() |= row.answer.is_none();
            }
        }
        let recounts = rows::RECOUNTS.all(self.tables)?.into_iter();
        let recounts = recounts.filter(|(_, row)| row.adopted != YesNo::Yes);
        for ((unit, _), _) in recounts {
            units_to_check.entry(unit).or_default();
        }
        let removals = rows::REMOVED_UNITS.all(self.tables)?.into_iter();
        units_to_check.extend(removals.map(|(unit, _)| (unit, false)));
        let mut unsettled_units = Vec::new();
        for (id, is_disputed) in units_to_check {
            let Some(unit) = rows::known_unit(self.tables, &id)? else {
                continue;
            };
            if !self.includes_unit(&unit)? || rows::is_test_line(self.tables, &unit)? {
                continue;
            }
            if is_disputed {
                unsettled_units.push((unit, OpenReason::Disputed));
            } else if !self.open_records_of(&unit)?.is_empty() {
                unsettled_units.push((unit, OpenReason::Contradicted));
            }
        }
        Ok(unsettled_units)
    }

    /// The precincts whose figures an open recanvass or recount contradicts, ascending by id.
    pub fn units_with_open_recounts(&self) -> Result<Vec<UnitId>, Fault> {
        let mut units: Vec<UnitId> = Vec::new();
        for ((id, _), row) in rows::RECOUNTS.all(self.tables)? {
            if row.adopted == YesNo::No
                && units.last() != Some(&id)
                && let Some(unit) = rows::UNITS.get(self.tables, &id)?
                && self
                    .open_records_of(&unit)?
                    .iter()
                    .any(ContraryRecord::is_contrary_recount)
            {
                units.push(id);
            }
        }
        Ok(units)
    }

    /// The corrections that have changed every cell in which a record differs from the `current` figures: their newest.
    pub(super) fn overruling_correction(
        &self,
        unit: &UnitId,
        (index, record): (LeafIndex, &Leaf),
        current: Option<&Worksheet>,
    ) -> Result<Option<LeafIndex>, Fault> {
        let (_, mut cells) = stated_cells(record).unwrap_or((RecordKind::Report, Vec::new()));
        cells.retain(|(cell, number)| current.and_then(|it| it.get(cell)) != Some(number));
        let corrected = self.corrected_cells(unit)?;
        Ok(corrected.overruling_leaf(index, cells.iter().map(|(cell, _)| cell)))
    }

    /// Those of [`Self::contrary_records_of`] that nothing has settled.
    pub fn open_records_of(&self, unit: &Unit) -> Result<Vec<ContraryRecord>, Fault> {
        let mut records = self.contrary_records_of(unit)?;
        records.retain(|it| it.settled_by.is_none());
        Ok(records)
    }

    /// The contrary records of one precinct that differ in this view's contest, the oldest first.
    pub fn contrary_records_of(&self, unit: &Unit) -> Result<Vec<ContraryRecord>, Fault> {
        let trail = rows::unit_trail(self.tables, &unit.id)?;
        let rules = self.shared_rules()?;
        let has_records = !trail.is_empty() && self.includes_unit(unit)?;
        let Some(rules) = rules.filter(|_| has_records) else {
            return Ok(Vec::new());
        };
        let current_sheet = self.figures_of_optional(self.head(&unit.id)?)?;
        let mut records = Vec::new();
        let mut steps = Vec::new();
        for leaf in trail.iter().copied() {
            let content = rows::parsed_leaf(self.tables, leaf)?;
            let claimed_cells = stated_cells(&content).filter(|_| content.unit() == Some(&unit.id));
            let Some((kind, claims)) = claimed_cells else {
                continue;
            };
            let sheet = current_sheet.as_ref();
            let number_of = |cell| sheet.and_then(|it| it.get(cell)).unwrap_or(&0);
            let cells = claims.iter().filter(|(cell, it)| it != number_of(cell));
            let cells: Vec<(Cell, u64)> = cells.cloned().collect();
            let is_in_contest = |(cell, _): &(Cell, u64)| rules.cell_in_contest(cell).is_some();
            if cells.iter().any(is_in_contest) {
                if steps.is_empty() {
                    steps = self.steps(&unit.id, &trail)?;
                }
                let mut record = ContraryRecord {
                    unit: unit.clone(),
                    leaf,
                    kind,
                    cells,
                    current_sheet: current_sheet.clone(),
                    settled_by: None,
                };
                self.find_settlement(&mut record, &claims, &steps, &rules)?;
                records.push(record);
            }
        }
        Ok(records)
    }

    fn steps(&self, unit: &UnitId, trail: &[LeafIndex]) -> Result<Vec<Step>, Fault> {
        let mut steps = Vec::new();
        for index in trail.iter().copied() {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            let changes = self.unit_changes(index)?;
            let change = changes.into_iter().find(|it| it.unit == *unit);
            if let Some(change) = change.filter(|_| leaf.unit() == Some(unit)) {
                let before = change.before.head;
                let after = change.after.head;
                steps.push(Step {
                    figures: [
                        self.figures_of_optional(before)?,
                        self.figures_of_optional(after)?,
                    ],
                    changes_head: before != after,
                    is_stray: change.events.contains(&UnitEvent::Stray),
                    index,
                    leaf,
                });
            }
        }
        Ok(steps)
    }

    /// Finds who has settled a record that makes these `claims`. An answer and a closed precinct also change its kind.
    fn find_settlement(
        &self,
        record: &mut ContraryRecord,
        claims: &[(Cell, u64)],
        steps: &[Step],
        rules: &SheetRules,
    ) -> Result<(), Fault> {
        let leaf = record.leaf;
        let unit = &record.unit.id;
        let (earlier, later) = steps.split_at(steps.partition_point(|it| it.index <= leaf));
        let Some((own_step, earlier)) = earlier.split_last() else {
            return Ok(());
        };
        let since_void = later.rsplit(|it| matches!(*it.leaf, Leaf::Void(_))).next();
        let decision = self.first_trusted(since_void.unwrap_or(&[]), |it| it.decides(claims))?;
        let corrected = self.corrected_cells(unit)?;
        let cells = record.cells_in(rules);
        let correction = corrected.overruling_leaf(leaf, cells.iter().copied());
        let decision = [decision, correction].into_iter().flatten().min();
        let next_change = later.iter().find(|it| it.replaces(&cells));
        let next_change = next_change.map(|it| it.index);
        let dispute_row = rows::DISPUTES.get(self.tables, &(unit.clone(), leaf))?;
        let rejection = match record.current_sheet {
            None => self.first_trusted(later, Step::is_rejection)?,
            Some(_) => None,
        };
        let has_same_sheet = |it: &Step| it.leaf.worksheet() == own_step.leaf.worksheet();
        let settled_by = match record.kind {
            _ if own_step.is_rejection()
                && record.current_sheet.is_none()
                && (own_step.is_stray || earlier.iter().any(has_same_sheet)) =>
            {
                Some(leaf)
            }
            _ if own_step.is_stray => {
                record.kind = RecordKind::OfClosedPrecinct;
                None
            }
            RecordKind::Dispute | RecordKind::UpheldDispute => {
                match dispute_row.and_then(|it| it.answer) {
                    Some((_, YesNo::Yes)) => {
                        record.kind = RecordKind::UpheldDispute;
                        decision
                    }
                    answer => answer.map(|(answer_leaf, _)| answer_leaf),
                }
            }
            RecordKind::CellCorrection => next_change,
            RecordKind::Recanvass | RecordKind::Recount if own_step.changes_head => next_change,
            RecordKind::Recanvass | RecordKind::Recount => decision,
            RecordKind::Report
            | RecordKind::Paper
            | RecordKind::SecondEntry
            | RecordKind::OfClosedPrecinct => {
                self.settlement_of_entry(record, later, next_change, correction)?
            }
        };
        let removal = rows::REMOVED_UNITS.get(self.tables, &record.unit.id)?;
        let removal = removal.map(|it| it.leaf).filter(|it| *it > leaf);
        let theft = self.theft_revocation_of_leaf(leaf)?;
        record.settled_by = theft.or(settled_by).or(rejection).or(removal);
        if record.settled_by.is_none() && record.kind != RecordKind::Dispute {
            record
                .cells
                .retain(|(cell, _)| corrected.overruled_by(leaf, cell).is_none());
        }
        Ok(())
    }

    /// The first of the wanted steps that no stolen key has signed.
    fn first_trusted(
        &self,
        steps: &[Step],
        is_wanted: impl Fn(&Step) -> bool,
    ) -> Result<Option<LeafIndex>, Fault> {
        for step in steps.iter().filter(|it| is_wanted(it)) {
            if self.theft_revocation_of_leaf(step.index)?.is_none() {
                return Ok(Some(step.index));
            }
        }
        Ok(None)
    }

    /// Who has settled a report or a second entry. While it is compared with the head, only a review can.
    fn settlement_of_entry(
        &self,
        record: &ContraryRecord,
        later: &[Step],
        next_change: Option<LeafIndex>,
        correction: Option<LeafIndex>,
    ) -> Result<Option<LeafIndex>, Fault> {
        let leaf = record.leaf;
        let unit = &record.unit.id;
        let status = rows::status(self.tables, unit)?;
        let head = status.head().map(|it| it.index);
        let code = if record.kind == RecordKind::Report {
            FindingCode::RivalDiffers
        } else {
            FindingCode::AttestDiffers
        };
        let rivals = rows::rivals(self.tables, unit)?.into_iter();
        let rivals = rivals.map(|(rival_leaf, _)| rival_leaf);
        let newest_entries = rows::attests(self.tables, unit)?.into_iter();
        let newest_entries = newest_entries.map(|(_, entry_leaf)| entry_leaf);
        if rivals.chain(newest_entries).any(|it| it == leaf) {
            let acceptance = self.acceptance_after(&status, code, leaf)?;
            return Ok(acceptance
                .or(correction)
                .or_else(|| head.filter(|_| !status.review_codes.contains(&code))));
        }
        let signers = second_entry::signers_of_leaf(self.tables, leaf)?;
        for entry in later {
            if matches!(*entry.leaf, Leaf::Attest(_))
                && code == FindingCode::AttestDiffers
                && second_entry::signers_of_leaf(self.tables, entry.index)? == signers
            {
                return Ok(Some(entry.index));
            }
        }
        Ok(next_change.or(head))
    }
}

/// The kind of a leaf with figures, and the numbers that it states.
fn stated_cells(leaf: &Leaf) -> Option<(RecordKind, Vec<(Cell, u64)>)> {
    if let Leaf::Dispute(dispute) = leaf {
        let cells = dispute.cells.iter().map(|it| (it.cell.clone(), it.claimed));
        return Some((RecordKind::Dispute, cells.collect()));
    }
    if let Leaf::CellCorrection(correction) = leaf {
        let sheet = &correction.figures.worksheet;
        let cells = correction.was.iter();
        let cells = cells.filter_map(|(cell, _)| Some((cell.clone(), *sheet.get(cell)?)));
        return Some((RecordKind::CellCorrection, cells.collect()));
    }
    if let Leaf::Attest(attest) = leaf {
        let kind = if attest.channel == Channel::Paper {
            RecordKind::Paper
        } else {
            RecordKind::SecondEntry
        };
        let cells = attest.figures.worksheet.cells().iter();
        let cells = cells.filter_map(|(cell, number)| Some((cell.clone(), (*number)?)));
        return Some((kind, cells.collect()));
    }
    let kind = if matches!(leaf, Leaf::Recanvass(_)) {
        RecordKind::Recanvass
    } else if matches!(leaf, Leaf::Recount(_)) {
        RecordKind::Recount
    } else {
        RecordKind::Report
    };
    Some((kind, leaf.worksheet()?.cells().to_vec()))
}

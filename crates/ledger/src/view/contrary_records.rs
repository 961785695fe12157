//! The signed records whose figures differ from those that count, and who has settled each. The warnings before a
//! certification, the outlook and the statement all use this list. It is derived and stored nowhere.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use caucus::{Cell, FindingCode, Kind, OpenReason, Rules, Unit, UnitId, Worksheet};
use merkle::LeafIndex;
use receipt::leaf::{Answered, Channel, Leaf};

use super::View;
use crate::rows::{self, StatusRow};
use crate::second_entry;
use crate::tables::{Fault, Tables};

/// What a contrary record is. `Display` gives the words that people read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecordKind {
    /// A report.
    Report,
    /// A record for a precinct that was closed or merged before.
    OfClosedPrecinct,
    /// A second entry from the signed paper.
    Paper,
    /// Any other second entry.
    SecondEntry,
    /// A dispute that is open or was rejected.
    Dispute,
    /// A dispute that was upheld.
    UpheldDispute,
    /// A recanvass.
    Recanvass,
    /// A recount.
    Recount,
}

impl core::fmt::Display for RecordKind {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(match self {
            Self::Report => "report",
            Self::OfClosedPrecinct => "report of a closed precinct",
            Self::Paper => "paper sheet",
            Self::SecondEntry => "second entry",
            Self::Dispute => "dispute",
            Self::UpheldDispute => "upheld dispute",
            Self::Recanvass => "recanvass",
            Self::Recount => "recount",
        })
    }
}

/// A signed record whose figures differ from those that count.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ContraryRecord {
    /// Its precinct, which may have left the roster.
    pub unit: Unit,
    /// Its leaf.
    pub leaf: LeafIndex,
    /// What it is.
    pub kind: RecordKind,
    /// The cells that differ, with the numbers that it states.
    pub cells: Vec<(Cell, u64)>,
    /// The precinct's whole sheet that counts, if there is one.
    pub counted: Option<Worksheet>,
    /// The leaf that has replaced, overruled or rejected it.
    pub settled_by: Option<LeafIndex>,
}

impl ContraryRecord {
    /// The precinct's whole sheet if this record were right. `rules` are those of the whole election.
    pub fn sheet_if_correct(&self, rules: &Rules) -> Worksheet {
        let zeros = rules.of_unit(&self.unit).cells().map(|it| (it, 0));
        let sheet = self.counted.clone();
        let sheet = sheet.unwrap_or_else(|| Worksheet::new(zeros, Vec::new()));
        sheet.with(self.cells.iter().cloned())
    }
}

/// What decides whether a unit's records are settled.
struct UnitHistory {
    status: StatusRow,
    /// The leaves that changed its head, and whether reviewers or registrars signed each.
    head_changes: Vec<(LeafIndex, bool)>,
    /// The reports and second entries that are compared with the head.
    compared_leaves: BTreeSet<LeafIndex>,
    /// The records that count nowhere, such as those sent after it was closed.
    strays: BTreeSet<LeafIndex>,
    /// Its second entries, the oldest first.
    second_entries: Vec<LeafIndex>,
}

impl<T: Tables> View<'_, T> {
    /// The contrary records of this view's contest, by precinct and then by leaf. The test line has none.
    pub fn contrary_records(&self) -> Result<Vec<ContraryRecord>, Fault> {
        let roster = self.shared_roster()?;
        let precincts = roster.iter().flat_map(|it| it.precincts());
        let mut units: Vec<Unit> = precincts.cloned().collect();
        for (_, removed) in rows::REMOVED_UNITS.all(self.tables)? {
            units.push(removed.unit()?);
        }
        units.sort_by(|one, other| one.id.cmp(&other.id));
        let mut records = Vec::new();
        for unit in &units {
            records.extend(self.contrary_records_of(unit)?);
        }
        Ok(records)
    }

    /// The precincts of this view's contest whose figures may change although they are neither missing nor under review.
    /// It reads only those with a dispute or a repeated count, and closed ones. In a count, a closed precinct gets the
    /// size of its largest record.
    pub fn unsettled_units(&self) -> Result<Vec<(Unit, OpenReason)>, Fault> {
        let mut open_units: BTreeMap<UnitId, bool> = BTreeMap::new();
        for ((unit, _), row) in rows::DISPUTES.all(self.tables)? {
            if row.answer.is_none_or(|(_, upheld)| upheld == Answered::Yes) {
                *open_units.entry(unit).or_default() |= row.answer.is_none();
            }
        }
        let recounts = rows::RECOUNTS.all(self.tables)?.into_iter();
        let recounts = recounts.filter(|(_, row)| row.adopted != Answered::Yes);
        let removed = rows::REMOVED_UNITS.all(self.tables)?.into_iter();
        let removed: BTreeSet<UnitId> = removed.map(|it| it.0).collect();
        for unit in recounts.map(|((unit, _), _)| unit).chain(removed.clone()) {
            open_units.entry(unit).or_default();
        }
        let Some(rules) = self.shared_rules()? else {
            return Ok(Vec::new());
        };
        let mut unsettled_units = Vec::new();
        for (id, is_disputed) in open_units {
            let Some(mut unit) = rows::known_unit(self.tables, &id)? else {
                continue;
            };
            if !self.includes_unit(&unit)? || rows::is_test_line(self.tables, &unit)? {
                continue;
            }
            let mut records = self.contrary_records_of(&unit)?;
            records.retain(|it| it.settled_by.is_none());
            if let Kind::Precinct { size, .. } = &mut unit.kind
                && removed.contains(&id)
                && rules.award().is_none()
            {
                let to_sheet = |it: &ContraryRecord| Worksheet::new(it.cells.clone(), Vec::new());
                let sheets = records.iter().filter_map(|it| to_sheet(it).part(&rules));
                *size = sheets
                    .map(|it| it.total(rules.form().result()).max(rules.base_of(&it)))
                    .max();
            }
            if is_disputed && !removed.contains(&id) {
                unsettled_units.push((unit, OpenReason::Disputed));
            } else if !records.is_empty() {
                unsettled_units.push((unit, OpenReason::Contradicted));
            }
        }
        Ok(unsettled_units)
    }

    /// The contrary records of one precinct that differ in this view's contest, the oldest first.
    pub fn contrary_records_of(&self, unit: &Unit) -> Result<Vec<ContraryRecord>, Fault> {
        let trail = rows::unit_trail(self.tables, &unit.id)?;
        let (Some(rules), true) = (self.shared_rules()?, self.includes_unit(unit)?) else {
            return Ok(Vec::new());
        };
        let current_report = self.head(&unit.id)?;
        let (mut records, current_sheet) = (Vec::new(), self.figures_of_optional(current_report)?);
        for leaf in &trail {
            let content = rows::parsed_leaf(self.tables, *leaf)?;
            let Some((kind, mut cells)) =
                stated_cells(&content).filter(|_| content.unit() == Some(&unit.id))
            else {
                continue;
            };
            cells.retain(|(cell, number)| {
                number
                    != current_sheet
                        .as_ref()
                        .and_then(|it| it.get(cell))
                        .unwrap_or(&0)
            });
            if cells.iter().any(|(it, _)| rules.part_cell(it).is_some()) {
                records.push(ContraryRecord {
                    unit: unit.clone(),
                    leaf: *leaf,
                    kind,
                    cells,
                    counted: current_sheet.clone(),
                    settled_by: None,
                });
            }
        }
        if !records.is_empty() {
            let history = self.read_history(&unit.id, &trail)?;
            for record in &mut records {
                self.find_settlement(record, &history)?;
            }
        }
        Ok(records)
    }

    fn read_history(&self, unit: &UnitId, trail: &[LeafIndex]) -> Result<UnitHistory, Fault> {
        let (mut head_changes, mut second_entries) = (Vec::new(), Vec::new());
        for leaf in trail {
            let content = rows::parsed_leaf(self.tables, *leaf)?;
            let mut changes = self.unit_changes(*leaf)?.into_iter();
            if changes.any(|it| it.unit == *unit && it.before.head != it.after.head) {
                head_changes.push((*leaf, !matches!(*content, Leaf::Submission(_))));
            }
            if matches!(&*content, Leaf::Attest(it) if it.unit == *unit) {
                second_entries.push(*leaf);
            }
        }
        let rivals = rows::rivals(self.tables, unit)?.into_iter().map(|it| it.0);
        let newest_entries = rows::attests(self.tables, unit)?.into_iter().map(|it| it.1);
        let strays = rows::strays(self.tables, unit)?.into_iter();
        Ok(UnitHistory {
            status: rows::status(self.tables, unit)?,
            head_changes,
            compared_leaves: rivals.chain(newest_entries).collect(),
            strays: strays.map(|it| it.0).collect(),
            second_entries,
        })
    }

    /// Finds who has settled a record. The answer to a dispute and a closed precinct also change its kind.
    fn find_settlement(
        &self,
        record: &mut ContraryRecord,
        history: &UnitHistory,
    ) -> Result<(), Fault> {
        let leaf = record.leaf;
        let head_changes = history.head_changes.iter();
        let mut later_changes = head_changes.filter(|(index, _)| *index > leaf);
        let next_change = later_changes.clone().next().map(|it| it.0);
        let decision = later_changes.find(|(_, is_decision)| *is_decision);
        let decision = decision.map(|it| it.0);
        let settled_by = match record.kind {
            _ if history.strays.contains(&leaf) => {
                record.kind = RecordKind::OfClosedPrecinct;
                None
            }
            RecordKind::Dispute | RecordKind::UpheldDispute => {
                let row = rows::DISPUTES.get(self.tables, &(record.unit.id.clone(), leaf))?;
                match row.and_then(|it| it.answer) {
                    Some((_, Answered::Yes)) => {
                        record.kind = RecordKind::UpheldDispute;
                        decision
                    }
                    answer => answer.map(|it| it.0),
                }
            }
            RecordKind::Recanvass | RecordKind::Recount => {
                // Without safeguards a chair can replace an adopted count.
                let was_adopted = history.head_changes.iter().any(|(index, _)| *index == leaf);
                next_change.filter(|_| was_adopted).or(decision)
            }
            kind @ (RecordKind::Report
            | RecordKind::Paper
            | RecordKind::SecondEntry
            | RecordKind::OfClosedPrecinct) => {
                let code = if kind == RecordKind::Report {
                    FindingCode::RivalDiffers
                } else {
                    FindingCode::AttestDiffers
                };
                let head = history.status.head().map(|it| it.index);
                if history.compared_leaves.contains(&leaf) {
                    let accepted = self.acceptance_after(&history.status, code, leaf)?;
                    accepted.or_else(|| head.filter(|_| !history.status.open_codes.contains(&code)))
                } else {
                    let replacement = self.next_entry(leaf, &history.second_entries)?;
                    replacement.or(next_change).or(head)
                }
            }
        };
        record.settled_by = self.theft_revocation_of_leaf(leaf)?.or(settled_by);
        Ok(())
    }

    /// The second entry with which its signer has replaced this one.
    fn next_entry(
        &self,
        leaf: LeafIndex,
        entries: &[LeafIndex],
    ) -> Result<Option<LeafIndex>, Fault> {
        let signers = second_entry::signers_of_leaf(self.tables, leaf)?;
        for later_entry in entries.iter().skip_while(|it| **it != leaf).skip(1) {
            if second_entry::signers_of_leaf(self.tables, *later_entry)? == signers {
                return Ok(Some(*later_entry));
            }
        }
        Ok(None)
    }
}

/// The kind of a leaf with figures, and the numbers that it states.
fn stated_cells(leaf: &Leaf) -> Option<(RecordKind, Vec<(Cell, u64)>)> {
    if let Leaf::Dispute(dispute) = leaf {
        let cells = dispute.cells.iter().map(|it| (it.cell.clone(), it.claimed));
        return Some((RecordKind::Dispute, cells.collect()));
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

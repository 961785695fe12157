//! All snapshots of a folder in their order: what each adds, and which published figures it changes.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use caucus::{
    Finding, PublishedFigure, PublishedRow, SheetRules, UnitId, changed_after_publication,
};

use super::{Equivalents, RosterFiles, Snapshot, paths_in};
use crate::{TableError, is_table};

/// Snapshots in the order of their numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Series {
    /// One step for each snapshot. The first one adds all its units.
    pub steps: Vec<Step>,
}

/// A snapshot, compared with the one before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    pub snapshot: Snapshot,
    /// Units that it is the first to show.
    pub added_units: Vec<UnitId>,
    /// Units that the previous snapshot shows and this one does not.
    pub removed_units: Vec<UnitId>,
    /// Units in both whose cells differ: their figures were changed after publication.
    pub changed_units: BTreeMap<UnitId, Finding>,
}

impl Series {
    /// Reads all numbered snapshots of `<dir>/snapshots`.
    pub fn read(
        dir: &Path,
        roster_files: &RosterFiles,
        rules: &SheetRules,
    ) -> Result<Self, TableError> {
        let files = snapshot_files(&dir.join("snapshots"))?;
        let read = |file: &PathBuf| Snapshot::read(file, roster_files, rules);
        Ok(Self::of(files.iter().map(read).collect::<Result<_, _>>()?))
    }

    pub fn of(snapshots: Vec<Snapshot>) -> Self {
        let mut steps = Vec::with_capacity(snapshots.len());
        let mut before = CellsByUnit::new();
        for snapshot in snapshots {
            let after = cells_after(&before, &snapshot);
            steps.push(Step::between(&before, &after, snapshot));
            before = after;
        }
        Self { steps }
    }

    /// The series without the releases that have only counts, and the names of these releases.
    pub fn only_with_equivalents(self) -> (Self, Vec<String>) {
        let snapshots = self.steps.into_iter().map(|step| step.snapshot);
        let has_sdes = |snapshot: &Snapshot| snapshot.equivalents == Equivalents::Present;
        let (with_sdes, without_sdes): (Vec<_>, Vec<_>) = snapshots.partition(has_sdes);
        let names = without_sdes.into_iter().map(|snapshot| snapshot.name);
        (Self::of(with_sdes), names.collect())
    }

    /// Every unit with a cell that was changed after publication, the oldest first. In 2020 there was
    /// none before the review of 9 February.
    pub fn changed_units(&self) -> impl Iterator<Item = (&UnitId, &Finding)> {
        self.steps.iter().flat_map(|step| &step.changed_units)
    }
}

/// The published figures of each unit that the newest release shows.
type CellsByUnit = BTreeMap<UnitId, PublishedCells>;

struct PublishedCells {
    cells: PublishedRow,
    /// Whether any release has published the unit's equivalents yet.
    equivalents: Equivalents,
}

/// The published figures after a snapshot. A snapshot without equivalents does not withdraw earlier
/// ones.
fn cells_after(before: &CellsByUnit, snapshot: &Snapshot) -> CellsByUnit {
    let units = snapshot.units.iter().map(|(id, published_unit)| {
        let cells = match (snapshot.equivalents, before.get(id)) {
            (Equivalents::Absent, Some(earlier)) => PublishedCells {
                cells: merge_equivalents(&published_unit.cells, &earlier.cells),
                equivalents: earlier.equivalents,
            },
            (equivalents, _) => PublishedCells {
                cells: published_unit.cells.clone(),
                equivalents,
            },
        };
        (id.clone(), cells)
    });
    units.collect()
}

fn merge_equivalents(counts: &PublishedRow, other: &PublishedRow) -> PublishedRow {
    let cells = counts.iter().map(|(group, cell)| {
        let sde = other.get(group).map_or_default(|other| other.sde);
        (group.clone(), PublishedFigure { sde, ..*cell })
    });
    cells.collect()
}

/// The changed figures. Equivalents that are published for the first time are not a change.
fn change_finding(before: &PublishedCells, after: &PublishedCells) -> Option<Finding> {
    let earlier_cells = match before.equivalents {
        Equivalents::Present => &before.cells,
        Equivalents::Absent => &merge_equivalents(&before.cells, &after.cells),
    };
    changed_after_publication(earlier_cells, &after.cells)
}

impl Step {
    fn between(before: &CellsByUnit, after: &CellsByUnit, snapshot: Snapshot) -> Self {
        let keys_only_in = |left: &CellsByUnit, right: &CellsByUnit| {
            let units = left.keys().filter(|id| !right.contains_key(*id));
            units.cloned().collect()
        };
        let changed_units = after.iter().filter_map(|(unit, cells)| {
            let finding = change_finding(before.get(unit)?, cells)?;
            Some((unit.clone(), finding))
        });
        Self {
            added_units: keys_only_in(after, before),
            removed_units: keys_only_in(before, after),
            changed_units: changed_units.collect(),
            snapshot,
        }
    }
}

/// The snapshots of a folder in their order: files whose names begin with a digit and end in `.csv`.
pub fn snapshot_files(folder: &Path) -> Result<Vec<PathBuf>, TableError> {
    let mut files = paths_in(folder)?;
    files.retain(|path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with(|first: char| first.is_ascii_digit()) && is_table(path)
    });
    files.sort();
    if files.is_empty() {
        let folder = folder.display().to_string();
        return Err(TableError::NoSnapshot { folder });
    }
    Ok(files)
}

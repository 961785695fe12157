//! The changes of units that already had figures, and all changes after the close, each with its cells before and after.

use std::collections::BTreeMap;
use std::sync::Arc;

use caucus::{Difference, ElectionRules, GroupId, Roster, SheetRules, Standing, UnitId, Worksheet};
use ledger::{Fault, Head, Release, RosterStatus, Tables, UnitChange, UnitEvent, View};
use serde::Serialize;
use tlog::LeafIndex;

use super::contests::concerns_contest;
use super::edits::{self, ListedEdit};
use super::story::merge_partner;
use crate::announcement::Sentence;
use crate::feed::ChangeKind;
use crate::{Summary, Visibility};

/// The number of changes that are kept. A night has fewer, so the list of corrections is complete.
const MAX_CHANGES: usize = 10_000;

/// The number of changes for which the delegates are divided again.
const MAX_REALLOCATIONS: usize = 20;

/// The changes that were read from the log, the oldest first.
#[derive(Debug, Clone, Default)]
pub struct CorrectionLog(Vec<Arc<RecordedChange>>);

#[derive(Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the facts of a `Change`, each by itself"
)]
struct RecordedChange {
    leaf: LeafIndex,
    time: u64,
    kind: ChangeKind,
    is_recount: bool,
    is_first_report: bool,
    replaces_call: bool,
    /// False if the leaf is about another unit with the same counts.
    is_about_this_unit: bool,
    unit: UnitId,
    cells: Vec<Difference>,
}

/// The newest changes.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PageCorrections"))]
pub struct Corrections {
    /// The size of the log that it shows.
    tree_size: u64,
    /// The number of all changes.
    total: usize,
    /// The newest change first.
    pub changes: Vec<Change>,
    /// All changes of names and candidates, the newest first.
    edits: Vec<ListedEdit>,
}

/// A change of a unit that already had figures, or any change after the close.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "fields of a released document"
)]
pub struct Change {
    leaf: u64,
    time: u64,
    unit: String,
    name: String,
    /// The name of its county; empty for a satellite.
    county: String,
    /// The same word as in the feed.
    kind: &'static str,
    /// Whether the votes were counted again. Otherwise `adopt` is a correction by reviewers.
    recount: bool,
    /// True if the unit had no figures before; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    first: bool,
    /// True if the earlier figures came by telephone without a code; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    after_call: bool,
    /// True for `held` if the unit is no longer under review; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    settled: bool,
    /// For `roster`: the name of the unit that was merged into this one; absent otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    joined_by: Option<String>,
    /// For `roster`: the name of the unit into which this one was merged; absent otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    merged_into: Option<String>,
    /// The reason in the words of the person who decided it.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    /// The cells that differ, if the unit's figures may be shown.
    cells: Vec<ChangedCell>,
    /// The national delegates that it moved. Absent if it moved none, before all precincts had reported or the night was
    /// closed, while any is withheld, and for all but the newest changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    moves: Option<Sentence>,
}

/// One cell of a sheet, before and after.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ChangedCell {
    column: String,
    /// The name of the group; empty for a number about the whole room. In a list for all contests, it begins with the
    /// name of the contest.
    group: String,
    before: u64,
    after: u64,
}

impl CorrectionLog {
    /// Adds what a leaf did to a unit, if readers are told of it. `time` is in Unix seconds.
    pub fn add<T: Tables>(
        &mut self,
        view: &View<'_, T>,
        (leaf, time): (LeafIndex, u64),
        change: &UnitChange,
    ) -> Result<(), Fault> {
        // First reports of the night are omitted: there are hundreds, and the figures already show them.
        let before = change.before.head;
        if before.is_none() && view.first_close()?.is_none_or(|close| leaf < close) {
            return Ok(());
        }
        let mut kinds = crate::change_kinds(change).into_iter();
        let Some(kind) = kinds.find(|kind| is_listed(*kind, before.is_none())) else {
            return Ok(());
        };
        let cells = match change.after.head {
            Some(after) if Some(after) != before => cells_between(view, before.as_ref(), &after)?,
            Some(_) | None => None,
        };
        // A chair may send the same figures again.
        if change.unit.is_canary() || (kind == ChangeKind::Correction && cells.is_none()) {
            return Ok(());
        }
        if self.0.len() >= 2 * MAX_CHANGES {
            self.0.drain(..MAX_CHANGES);
        }
        self.0.push(Arc::new(RecordedChange {
            leaf,
            time,
            kind,
            is_recount: change.events.contains(&UnitEvent::Recounted),
            is_first_report: before.is_none() && change.after.head.is_some(),
            replaces_call: before.map_or(Ok(false), |head| view.is_call_without_code(&head))?,
            is_about_this_unit: change.events != [UnitEvent::Compared],
            unit: change.unit.clone(),
            cells: cells.unwrap_or_default(),
        }));
        Ok(())
    }

    /// At most `limit` changes, with names from the current state. Figures of withheld units are left out. The
    /// view of one contest has only the changes that concern it.
    pub fn newest<T: Tables>(
        &self,
        view: &View<'_, T>,
        limit: usize,
    ) -> Result<Corrections, Fault> {
        let roster = view.shared_roster()?;
        let mut entries = Vec::new();
        for change in self.0.iter().rev().take(MAX_CHANGES) {
            if change.concerns(view, roster.as_deref())? {
                entries.push(change);
            }
        }
        let changes = entries.iter().take(limit);
        let with_figures = changes
            .clone()
            .filter(|it| !it.cells.is_empty() || it.kind == ChangeKind::Void);
        let moves = delegate_moves(view, with_figures.take(MAX_REALLOCATIONS).map(|it| it.leaf))?;
        let changes = changes.filter_map(|change| {
            let moves = moves.get(&change.leaf).cloned();
            let change = change.to_public(view, roster.as_ref()?);
            Some(change.map(|it| Change { moves, ..it }))
        });
        Ok(Corrections {
            tree_size: view.tree_size()?.get(),
            total: entries.len(),
            changes: changes.collect::<Result<_, _>>()?,
            edits: edits::read(view)?,
        })
    }
}

impl RecordedChange {
    /// Whether the view's contest lists this change. If the unit is withheld, all its contests do, so that readers
    /// cannot tell which figures have changed.
    fn concerns<T: Tables>(
        &self,
        view: &View<'_, T>,
        roster: Option<&Roster>,
    ) -> Result<bool, Fault> {
        let Some(contest) = view.contest() else {
            return Ok(true);
        };
        // A closed unit is on no roster, and is still known by its id.
        if roster.is_none_or(|it| it.unit(&self.unit).is_none()) {
            return Ok(view.release_of(&self.unit)?.is_none() && view.unit(&self.unit)?.is_some());
        }
        let cells = self.cells.iter().map(|it| &it.cell);
        Ok(concerns_contest(contest, cells)
            || view.release_of(&self.unit)? != Some(Release::Released))
    }

    fn to_public<T: Tables>(&self, view: &View<'_, T>, roster: &Roster) -> Result<Change, Fault> {
        let removed_unit = match roster.unit(&self.unit) {
            Some(_) => None,
            None => view.unit(&self.unit)?.map(|it| it.unit),
        };
        let unit = roster.unit(&self.unit).or(removed_unit.as_ref());
        let county = unit.and_then(|unit| roster.county_of(unit));
        let is_released = view.release_of(&self.unit)? == Some(Release::Released);
        // A reason may contain figures. The reason for withholding figures is always shown.
        let may_show = is_released || self.kind == ChangeKind::Withheld;
        let reason =
            (self.is_about_this_unit && may_show).then(|| view.public_reason_of(self.leaf));
        let reason = reason.transpose()?.flatten();
        let is_roster_change = self.kind == ChangeKind::Roster;
        let partner = is_roster_change.then(|| merge_partner(view, self.leaf, &self.unit));
        let (joined_by, merged_into) = match partner.transpose()?.flatten() {
            Some(it) if matches!(it.roster_status, RosterStatus::Merged { by, .. } if by == self.leaf) => {
                (Some(it.unit.name), None)
            }
            partner => (None, partner.map(|it| it.unit.name)),
        };
        let cells = self.cells.iter();
        Ok(Change {
            joined_by,
            merged_into,
            leaf: self.leaf.get(),
            time: self.time,
            unit: self.unit.to_string(),
            name: unit.map_or_else(|| self.unit.to_string(), |unit| unit.name.clone()),
            county: county.map_or_default(|it| it.name.clone()),
            kind: self.kind.as_str(),
            recount: self.is_recount,
            first: self.is_first_report,
            after_call: self.replaces_call,
            settled: self.kind == ChangeKind::Held
                && view.standing(&self.unit)? != Standing::UnderReview,
            reason: reason.map(|reason| reason.as_str().to_owned()),
            moves: None,
            cells: match view.shared_rules()? {
                Some(rules) if is_released => cells
                    .filter_map(|it| ChangedCell::new(&rules, it))
                    .collect(),
                Some(_) | None => Vec::new(),
            },
        })
    }
}

impl ChangedCell {
    /// `None` for a cell of another contest.
    fn new(rules: &SheetRules, difference: &Difference) -> Option<Self> {
        let cell = rules.cell_in_contest(&difference.cell)?;
        let row = cell.group.as_ref().and_then(|id| rules.row_name(id));
        Some(Self {
            column: cell.column.to_string(),
            group: row.unwrap_or_default().to_owned(),
            before: difference.head_figure,
            after: difference.other_figure,
        })
    }
}

/// The delegates that each of these leaves has moved in the view's contest. The leaves descend.
fn delegate_moves<T: Tables>(
    view: &View<'_, T>,
    leaves: impl Iterator<Item = LeafIndex>,
) -> Result<BTreeMap<LeafIndex, Sentence>, Fault> {
    let mut moves = BTreeMap::new();
    let mut leaves = leaves.peekable();
    let close = view.first_close()?;
    let rules = view.contest_rules()?;
    let has_delegates = rules.is_some_and(|it| it.national_rule().is_some());
    let summary = (has_delegates && leaves.peek().is_some())
        .then(|| Summary::read(view, Visibility::Released));
    let progress = summary.transpose()?.flatten().map(|it| it.progress);
    let is_complete =
        progress.is_some_and(|it| it.unpublished == 0 && (it.not_reported == 0 || close.is_some()));
    let Some(mut scenario) = is_complete.then(|| view.scenario()).transpose()?.flatten() else {
        return Ok(moves);
    };
    for leaf in (0..view.tree_size()?.get()).rev().map(LeafIndex::new) {
        let is_first_report =
            |it: &UnitChange| it.events.contains(&UnitEvent::Reported) && !it.unit.is_canary();
        let was_counting = close.is_none_or(|it| leaf < it)
            && view.unit_changes(leaf)?.iter().any(is_first_report);
        if was_counting || leaves.peek().is_none() {
            break;
        }
        let after = leaves.next_if_eq(&leaf).and_then(|_| scenario.ranking());
        view.undo_leaf(&mut scenario, leaf)?;
        let sentence = after.and_then(|it| it.delegate_moves(&scenario.ranking()?));
        moves.extend(sentence.map(|it| (leaf, it.into())));
    }
    Ok(moves)
}

/// The cells in which two reports differ; `None` if their sheets are equal. Without a report every cell is 0.
fn cells_between<T: Tables>(
    view: &View<'_, T>,
    before: Option<&Head>,
    after: &Head,
) -> Result<Option<Vec<Difference>>, Fault> {
    let before = match before {
        Some(head) => view.figures_of(head)?,
        None => Some(Worksheet::new([], Vec::new())),
    };
    let sheets = (before, view.figures_of(after)?);
    Ok(match (view.shared_rules()?, sheets) {
        (Some(rules), (Some(before), Some(after))) if before != after => {
            let differences = caucus::differences(&rules, &before, &after);
            Some(in_order_of_paper(&rules, differences))
        }
        _ => None,
    })
}

fn is_listed(kind: ChangeKind, is_first_report: bool) -> bool {
    match kind {
        ChangeKind::Report => is_first_report,
        ChangeKind::Correction
        | ChangeKind::Void
        | ChangeKind::Take
        | ChangeKind::Adopt
        | ChangeKind::Held
        | ChangeKind::Disputed
        | ChangeKind::Answered
        | ChangeKind::Recanvassed
        | ChangeKind::Recounted
        | ChangeKind::Withheld
        | ChangeKind::Roster => true,
        ChangeKind::Rival
        | ChangeKind::Verified
        | ChangeKind::Received
        | ChangeKind::Released
        | ChangeKind::PoolMoved => false,
    }
}

/// Sorts the differences of two sheets like the cells of the paper sheet.
pub(super) fn in_order_of_paper(
    rules: &ElectionRules,
    mut differences: Vec<Difference>,
) -> Vec<Difference> {
    let mut row_ids = Vec::new();
    for contest_rules in rules.contests_in_order() {
        let groups = contest_rules.groups().iter();
        row_ids.extend(groups.map(|it| contest_rules.group_in_report(&it.id)));
        row_ids.extend(contest_rules.contest_heading().map(|it| it.id.row_id()));
    }
    let position = |id: &Option<GroupId>| row_ids.iter().position(|row| Some(row) == id.as_ref());
    // The differences are sorted by column, so they are sorted by group here.
    differences.sort_by_key(|difference| position(&difference.cell.group));
    differences
}

//! What became of a unit's figures: who sent, confirmed, changed and certified them. Pages and `tally trace` only put
//! these events into words.

use std::slice;

use caucus::{Difference, ElectionRules, FindingCode, SheetRules, UnitId, Worksheet};
use ledger::{Fault, LeafChange, Release, RosterStatus, Tables, UnitEvent, UnitView, View};
use receipt::Leaf;
use receipt::leaf::{Channel, LeafKind, RosterEdit, YesNo};
use serde::Serialize;
use tlog::LeafIndex;

use super::corrections::in_order_of_paper;

/// The largest number of a unit's events, and of its notes. If it has more, the newest are shown; the log has all.
pub(super) const MAX_EVENTS: usize = 256;

/// The events of one unit.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageStory"))]
pub struct Story {
    /// The oldest first.
    pub events: Vec<StoryEvent>,
    /// `none` without a valid certification, `included` if it has the unit's current figures, and otherwise `changed`.
    pub certification: &'static str,
}

/// What one leaf did.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageEvent"))]
pub struct StoryEvent {
    /// The leaf.
    pub leaf_index: u64,
    /// Its hash, in hexadecimal digits.
    pub leaf_hash: String,
    /// The time that its signers state, in Unix seconds.
    pub time: u64,
    /// One of the words that `docs/api.md` lists, such as `reported` or `changed`.
    pub kind: &'static str,
    /// `chair`, `secretary`, `operators`, `call_without_code`, `paper`, `photo` or `reviewers`; empty if the kind implies it.
    pub by: &'static str,
    /// The number of its signers.
    pub signers: u32,
    /// The signers' reason; empty if there is none.
    pub reason: String,
    /// The cells that it changed. If it changed none: those in which it differs from the figures that counted then.
    pub cells: Vec<StoryCell>,
    /// The cells in which the figures that count now differ from its own.
    pub outdated: Vec<StoryCell>,
}

/// Two figures of one cell.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageStoryCell"))]
pub struct StoryCell {
    /// The column's id.
    pub column: String,
    /// The id of the group or contest; empty for a number about the whole room.
    pub group: String,
    /// The earlier figure.
    pub before: u64,
    /// The later figure.
    pub after: u64,
}

/// An act that took a unit's report out of the results, closed the unit, or merged it with another.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageUnitAct"))]
pub(super) struct UnitAct {
    /// `voided`, `closed`, `merged` into the other unit, or `joined` by it.
    kind: &'static str,
    /// The time that its signers state, in Unix seconds.
    time: u64,
    /// The signers' reason. Null if it could quote figures that are not published.
    reason: Option<String>,
    /// In a merge: the id of the other unit.
    other_id: Option<String>,
    other_name: Option<String>,
    /// True in a merge if the report that counts for both units is from before it; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    older_report: bool,
    /// True for `joined` if a report of the other unit was voided; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    other_voided: bool,
    /// The figures that a void took out of the published totals. Empty if they may not be shown.
    cells: Vec<StoryCell>,
    /// The text of the rule file that names these cells. Null without any.
    rules: Option<String>,
}

impl UnitAct {
    const KINDS: [(UnitEvent, &str); 4] = [
        (UnitEvent::Voided, "voided"),
        (UnitEvent::Closed, "closed"),
        (UnitEvent::Merged, "merged"),
        (UnitEvent::Joined, "joined"),
    ];

    /// The oldest first. Once a unit has a report again, only its [`Story`] tells of a void.
    pub(super) fn of_trail<T: Tables>(
        view: &View<'_, T>,
        rules: &ElectionRules,
        unit_view: &UnitView,
        trail: &[LeafChange],
    ) -> Result<Vec<Self>, Fault> {
        // A unit that is published now has been so at least since its last publish.
        let last_publish = trail.iter().rfind(|it| it.kind == LeafKind::Publish);
        let shown_since = last_publish.filter(|_| {
            unit_view.release == Release::Released
                && unit_view.roster_status == RosterStatus::InForce
        });
        let mut acts = Vec::new();
        for change in trail {
            let Some(own_change) = change.units.first() else {
                continue;
            };
            let mut kinds = Self::KINDS.into_iter();
            let kind = kinds.find(|(event, _)| own_change.events.contains(event));
            let Some((event, kind)) = kind else { continue };
            let is_void = event == UnitEvent::Voided;
            if is_void && unit_view.head.is_some() {
                continue;
            }
            let index = change.leaf.index;
            let other = merge_partner(view, index, &unit_view.unit.id)?;
            let is_hidden = other.iter().chain([unit_view]).any(has_withheld_report);
            let reason = view.public_reason_of(index)?.filter(|_| !is_hidden);
            let was_shown = is_void && shown_since.is_some_and(|it| it.leaf.index < index);
            let figures = view.figures_of_optional(own_change.before.head.filter(|_| was_shown))?;
            let other_id = other.as_ref().map(|it| &it.unit.id);
            let (host, joined_unit) = if event == UnitEvent::Joined {
                (Some(&unit_view.unit.id), other_id)
            } else {
                (other_id, None)
            };
            acts.push(Self {
                kind,
                older_report: host.map_or(Ok(false), |id| view.has_report_before(id, index))?,
                other_voided: joined_unit.map_or(Ok(false), |id| {
                    view.voided_units().map(|it| it.contains(id))
                })?,
                time: change.signed_at.unwrap_or_default().get(),
                reason: reason.map(|it| it.to_string()),
                other_id: other_id.map(ToString::to_string),
                other_name: other.map(|it| it.unit.name),
                rules: figures.is_some().then(|| rules.to_string()),
                cells: figures.map_or_default(|it| voided_cells(rules, &it)),
            });
        }
        Ok(acts)
    }
}

/// The other unit, if this leaf merges two.
pub(super) fn merge_partner<T: Tables>(
    view: &View<'_, T>,
    index: LeafIndex,
    id: &UnitId,
) -> Result<Option<UnitView>, Fault> {
    let leaf = view.parsed_leaf(index)?;
    if let Leaf::Roster(change) = &*leaf
        && let RosterEdit::Merge { from, into, .. } = &change.edit
    {
        return view.unit(if from == id { into } else { from });
    }
    Ok(None)
}

/// A report that does not count has figures too.
fn has_withheld_report(unit: &UnitView) -> bool {
    let has_report = unit.head.is_some() || !unit.other_records.is_empty();
    has_report && unit.release == Release::Withheld
}

fn voided_cells(rules: &ElectionRules, figures: &Worksheet) -> Vec<StoryCell> {
    let zeros: Worksheet = Worksheet::new(rules.cells().map(|cell| (cell, 0)), Vec::new());
    story_cells(rules, caucus::differences(rules, figures, &zeros))
}

impl Story {
    /// Reads a unit's story with all its contests, whether or not the unit is published.
    pub fn read<T: Tables>(view: &View<'_, T>, unit_view: &UnitView) -> Result<Self, Fault> {
        let view = &view.of_contest(None);
        Self::of_trail(view, unit_view, &recent_trail(view, &unit_view.unit.id)?)
    }

    /// `view` covers the whole election, and `trail` is the unit's [`recent_trail`].
    pub(super) fn of_trail<T: Tables>(
        view: &View<'_, T>,
        unit_view: &UnitView,
        trail: &[LeafChange],
    ) -> Result<Self, Fault> {
        let mut events = match view.shared_rules()? {
            Some(rules) => events(view, rules.of_unit(&unit_view.unit), trail)?,
            None => Vec::new(),
        };
        for event in events.iter_mut().filter(|it| it.kind == "cells_corrected") {
            let mut upheld = unit_view.disputes_answered_by(LeafIndex::new(event.leaf_index));
            if upheld.next().is_some() {
                event.kind = "upheld_and_corrected";
            }
        }
        events.drain(..events.len().saturating_sub(MAX_EVENTS));
        Ok(Self {
            events,
            certification: certification(view, &unit_view.unit.id, trail)?,
        })
    }
}

pub(super) fn recent_trail<T: Tables>(
    view: &View<'_, T>,
    id: &UnitId,
) -> Result<Vec<LeafChange>, Fault> {
    view.recent_own_trail(id, LeafIndex::new(view.tree_size()?.get()), MAX_EVENTS)
}

fn events<T: Tables>(
    view: &View<'_, T>,
    rules: &ElectionRules,
    trail: &[LeafChange],
) -> Result<Vec<StoryEvent>, Fault> {
    let figures_now = figures_after(view, trail)?;
    let mut events = Vec::new();
    for (position, change) in trail.iter().enumerate() {
        let leaf = view.parsed_leaf(change.leaf.index)?;
        if view.is_certification(change.leaf.index)? {
            let mut event = StoryEvent::new("certified", change, &leaf);
            // Its reason is a hash.
            event.reason.clear();
            events.push(event);
            continue;
        }
        let mut units = change.units.iter();
        let has_new_report = units.any(|it| it.after.head != it.before.head);
        let new_figures = has_new_report.then(|| figures_after(view, slice::from_ref(change)));
        let new_figures = new_figures.transpose()?.flatten();
        // A record that comes while no report counts is compared with the next report.
        let mut unit_changes = trail.iter().skip(position).flat_map(|change| &change.units);
        let report = unit_changes.find_map(|it| it.before.head.or(it.after.head));
        let figures_then = view.figures_of_optional(report)?;
        // A review that takes another record states no figures itself.
        let compared_with = |figures: &Option<Worksheet>| match (figures, &new_figures) {
            (Some(figures), Some(new_figures)) => caucus::differences(rules, figures, new_figures),
            (Some(figures), None) => differences(rules, figures, &leaf),
            (None, _) => Vec::new(),
        };
        let cells = compared_with(&figures_then);
        let outdated_differences = compared_with(&figures_now);
        let is_equal = figures_then.as_ref().map(|_| cells.is_empty());
        if let Some(kind) = kind_of(change, &leaf, is_equal) {
            let outdated_differences = outdated_differences.into_iter().map(|it| Difference {
                head_figure: it.other_figure,
                other_figure: it.head_figure,
                ..it
            });
            events.push(StoryEvent {
                cells: story_cells(rules, cells),
                outdated: story_cells(rules, outdated_differences.collect()),
                ..StoryEvent::new(kind, change, &leaf)
            });
        }
    }
    Ok(events)
}

fn certification<T: Tables>(
    view: &View<'_, T>,
    id: &UnitId,
    trail: &[LeafChange],
) -> Result<&'static str, Fault> {
    if view.revoked_certification()?.is_some() {
        return Ok("none");
    }
    for change in trail.iter().rev() {
        if view.is_certification(change.leaf.index)?
            && let Leaf::Close(close) = &*view.parsed_leaf(change.leaf.index)?
            && let Some(totals) = close.certified_totals()
        {
            let last_change = trail.iter().rfind(|it| !it.units.is_empty());
            if last_change.is_some_and(|it| it.leaf.index < totals.index) {
                return Ok("included");
            }
            let certified = view.recent_own_trail(id, totals.index, MAX_EVENTS)?;
            let certified = figures_after(view, &certified)?;
            let is_same = certified == figures_after(view, trail)?;
            return Ok(if is_same { "included" } else { "changed" });
        }
    }
    Ok("none")
}

impl StoryEvent {
    fn new(kind: &'static str, change: &LeafChange, leaf: &Leaf) -> Self {
        Self {
            leaf_index: change.leaf.index.get(),
            leaf_hash: change.leaf.hash.to_hex(),
            time: change.signed_at.unwrap_or_default().get(),
            kind,
            by: author_of(leaf),
            signers: change.signers.len().try_into().unwrap_or(u32::MAX),
            reason: leaf.reason().map_or_default(ToString::to_string),
            cells: Vec::new(),
            outdated: Vec::new(),
        }
    }
}

/// The figures that count after these leaves of a unit's trail.
fn figures_after<T: Tables>(
    view: &View<'_, T>,
    trail: &[LeafChange],
) -> Result<Option<Worksheet>, Fault> {
    let last = trail.iter().rev().find_map(|it| it.units.first());
    view.figures_of_optional(last.and_then(|it| it.after.head))
}

/// The cells that a leaf states with other figures. Empty for a leaf without figures.
fn differences(rules: &SheetRules, figures: &Worksheet, leaf: &Leaf) -> Vec<Difference> {
    if let Leaf::Attest(attest) = leaf {
        return caucus::differences(rules, figures, &attest.figures.worksheet);
    }
    let stated_sheet = leaf.worksheet();
    stated_sheet.map_or_else(Vec::new, |it| caucus::differences(rules, figures, &it))
}

fn story_cells(rules: &ElectionRules, differences: Vec<Difference>) -> Vec<StoryCell> {
    let ordered = in_order_of_paper(rules, differences).into_iter();
    let cells = ordered.map(|it| StoryCell {
        column: it.cell.column.to_string(),
        group: it.cell.group.map_or_default(|id| id.to_string()),
        before: it.head_figure,
        after: it.other_figure,
    });
    cells.collect()
}

/// `None` for a leaf that is no news about the figures. `is_equal` is `None` if there are none to compare it with.
fn kind_of(change: &LeafChange, leaf: &Leaf, is_equal: Option<bool>) -> Option<&'static str> {
    let unit = change.units.first()?;
    let is_adopted = unit.events.contains(&UnitEvent::Adopted);
    unit.events.iter().find_map(|event| {
        Some(match (event, is_equal) {
            // The hold that opens the night lets trials count. Their own leaves tell who sent them.
            _ if matches!(leaf, Leaf::Hold(_)) => return None,
            (UnitEvent::Trial, _) if matches!(leaf, Leaf::Attest(_)) => "entered",
            (UnitEvent::Reported | UnitEvent::Trial, _) => "reported",
            (UnitEvent::Rival, _) if unit.after.head.is_none() => "uncounted",
            (UnitEvent::Corrected | UnitEvent::Rival, Some(true)) | (UnitEvent::Repeated, _) => {
                "repeated"
            }
            (UnitEvent::Corrected, _) => "corrected",
            (UnitEvent::Rival, _) => "rival",
            (UnitEvent::Superseded | UnitEvent::Stray, _) => "uncounted",
            (UnitEvent::Attested, None) => "entered",
            (UnitEvent::Attested, Some(false)) => "differs",
            (UnitEvent::Attested, _) if leaf.worksheet().is_none() => "agrees_in_part",
            (UnitEvent::Attested, _) => "agrees",
            (UnitEvent::Accepted, _) if keeps_figures(leaf) => "kept",
            (UnitEvent::Accepted, _) => "accepted",
            (UnitEvent::Recounted, _) if is_adopted => "recounted",
            (UnitEvent::Recanvassed, _) if is_adopted => "changed",
            (UnitEvent::Taken, _) => "changed",
            (UnitEvent::CellsCorrected, _) => "cells_corrected",
            (UnitEvent::Recanvassed | UnitEvent::Recounted, _) => "not_adopted",
            (UnitEvent::Asked, _) => "asked",
            (UnitEvent::HeldByReview, _) => "held",
            (UnitEvent::Voided, _) => "voided",
            (UnitEvent::Disputed, _) => "disputed",
            (UnitEvent::Answered, _) if is_upheld(leaf) => "upheld",
            (UnitEvent::Answered, _) => "rejected",
            (UnitEvent::Doubted, _) => "doubted",
            (UnitEvent::Closed | UnitEvent::Merged, _) => "closed",
            _ => return None,
        })
    })
}

/// Whether a review accepts the figures that count although other records differ.
fn keeps_figures(leaf: &Leaf) -> bool {
    let codes = [FindingCode::RivalDiffers, FindingCode::AttestDiffers].map(FindingCode::as_str);
    matches!(leaf, Leaf::Review(review) if review.findings.iter().any(|it| codes.contains(&it.as_str())))
}

const fn is_upheld(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Answer(answer) if matches!(answer.upheld, YesNo::Yes))
}

fn author_of(leaf: &Leaf) -> &'static str {
    if let Leaf::Submission(report) = leaf {
        match report.channel {
            None => "chair",
            Some(_) if report.is_call_without_code() => "call_without_code",
            Some(_) => "operators",
        }
    } else if let Leaf::Attest(attest) = leaf {
        match attest.channel {
            Channel::Room => "secretary",
            Channel::Phone => "operators",
            Channel::Paper | Channel::Photo => attest.channel.as_str(),
        }
    } else if matches!(
        leaf,
        Leaf::Review(_)
            | Leaf::Answer(_)
            | Leaf::Recanvass(_)
            | Leaf::Recount(_)
            | Leaf::CellCorrection(_)
    ) {
        "reviewers"
    } else {
        ""
    }
}

//! One unit with everything behind its figures.

use std::collections::BTreeMap;

use caucus::{FindingCode, UnitId};
use ledger::{
    Fault, FindingState, LeafChange, ReadAccess, Release, RosterStatus, Tables, UnitView, View,
    WorthInputs,
};
use receipt::leaf::Scope;
use serde::Serialize;

use super::story::{MAX_EVENTS, UnitAct, recent_trail};
use super::{Story, state_word};
use crate::canvass::overrule_reason;
use crate::decimal::SDE_DECIMALS;
use crate::names::area_name;

/// One unit.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PagePrecinct"))]
pub struct Precinct {
    /// The size of the log that it shows.
    tree_size: u64,
    id: String,
    name: String,
    /// The id of its county or pool.
    area: String,
    area_name: String,
    /// If the election has several contests: the names of those on its sheet, in the order of the paper.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contests: Vec<String>,
    /// As in the list of units, or `closed` or `merged` if it has left that list.
    state: &'static str,
    /// Its closing, its merges, and while it has no report its voids, the oldest first. Absent if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    acts: Vec<UnitAct>,
    /// The publishers' reason, if they withhold it.
    withheld_because: Option<String>,
    /// The hash of its current report, in hexadecimal digits.
    leaf_hash: Option<String>,
    /// Null unless it is published.
    sheet: Option<PageSheet>,
    /// The state of its paper, as in the canvass. Null if it has reported and is not published.
    paper: Option<&'static str>,
    /// Why a reviewer overruled the paper.
    paper_reason: Option<String>,
    /// The public copies of its paper sheet. They are not in the log, so only nodes fill this in.
    pub scans: Vec<Scan>,
}

/// A public copy of a paper sheet.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageScan"))]
pub struct Scan {
    /// SHA-256 of the photograph, in base64.
    pub original: String,
    /// SHA-256 of the copy, in base64.
    pub copy: String,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PageSheet {
    /// The text of the rule file, with only the contests of this sheet.
    rules: String,
    /// If the election has several contests: the groups of this sheet that have withdrawn.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    withdrawn: Vec<String>,
    /// The groups of this sheet that are answers to a question.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    answers: Vec<String>,
    /// The delegates that a precinct elects, or in a count the people who may vote there.
    size: Option<u64>,
    /// The numbers, by `COLUMN` for the room and `GROUP COLUMN` for a group. Zeros may be missing.
    numbers: BTreeMap<String, u64>,
    /// In an award: each group's state delegate equivalents, with four decimals.
    worth: BTreeMap<String, String>,
    /// In an award: each group's delegates by the rules.
    by_rules: BTreeMap<String, u64>,
    /// `corrected`, `disputed`, `recanvassed`, `recounted` or `late`.
    marks: Vec<&'static str>,
    findings: Vec<Finding>,
    /// The leaf whose figures count.
    figures_leaf: u64,
    /// The leaves of other people that have the same figures.
    agreeing: Vec<u64>,
    /// The notes about the unit, the oldest first.
    notes: Vec<Note>,
    story: Story,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageFinding"))]
struct Finding {
    code: &'static str,
    /// The groups that it is about, or the id of a contest.
    groups: Vec<String>,
    /// Whether it keeps the unit under review.
    open: bool,
    /// The leaf of the review that accepted it.
    settled_by: Option<u64>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageNote"))]
struct Note {
    leaf: u64,
    /// The type of the leaf, such as `submission`.
    kind: &'static str,
    signers: usize,
    /// The note as it was signed.
    text: String,
}

impl Precinct {
    /// The unit in the state that `view` shows, with all its contests. `None` if the roster never had it.
    pub fn read<T: Tables>(view: &View<'_, T>, id: &UnitId) -> Result<Option<Self>, Fault> {
        let view = &view.of_contest(None);
        WorthInputs::read(view)?.map_or(Ok(None), |worth_inputs| {
            Self::read_with_worth(view, &worth_inputs, id)
        })
    }

    /// As [`Self::read`], for a caller that reads many units. `view` and `worth_inputs` cover the whole election.
    pub fn read_with_worth<T: Tables>(
        view: &View<'_, T>,
        worth_inputs: &WorthInputs,
        id: &UnitId,
    ) -> Result<Option<Self>, Fault> {
        let Some(unit_view) = view.unit(id)? else {
            return Ok(None);
        };
        let trail = recent_trail(view, id)?;
        let (reason, sheet) = match unit_view.release {
            Release::Released => (
                None,
                PageSheet::read(view, worth_inputs, &unit_view, &trail)?,
            ),
            Release::Withheld => {
                let hold = view.gate(&Scope::Unit(id.clone()))?.leaf;
                let reason = hold.map(|hold| view.public_reason_of(hold)).transpose()?;
                (reason.flatten(), None)
            }
        };
        let unit = &unit_view.unit;
        let paper = view.paper_check(unit)?;
        let rules = worth_inputs.rules.of_unit(unit);
        let contests = rules.contests_in_order();
        let headings = contests.filter_map(|it| it.contest_heading());
        let is_shown = sheet.is_some() || unit_view.head.is_none();
        Ok(Some(Self {
            tree_size: view.tree_size()?.get(),
            id: id.to_string(),
            name: unit.name.clone(),
            area: worth_inputs.roster.area_of(unit).to_owned(),
            area_name: area_name(&worth_inputs.roster, &worth_inputs.rules, unit).to_owned(),
            contests: headings.map(|it| it.name.clone()).collect(),
            state: match unit_view.roster_status {
                RosterStatus::InForce => state_word(unit_view.standing, unit_view.release),
                RosterStatus::Closed { .. } => "closed",
                RosterStatus::Merged { .. } => "merged",
            },
            acts: UnitAct::of_trail(view, rules, &unit_view, &trail)?,
            withheld_because: reason.map(|reason| reason.to_string()),
            leaf_hash: unit_view.head.map(|head| head.hash.to_hex()),
            sheet,
            paper: is_shown.then_some(paper.state.as_str()),
            paper_reason: overrule_reason(view, &paper)?.filter(|_| is_shown),
            scans: Vec::new(),
        }))
    }
}

impl PageSheet {
    fn read<T: Tables>(
        view: &View<'_, T>,
        worth_inputs: &WorthInputs,
        unit_view: &UnitView,
        trail: &[LeafChange],
    ) -> Result<Option<Self>, Fault> {
        let (Some(worksheet), Some(source)) = (&unit_view.worksheet, &unit_view.head_source) else {
            return Ok(None);
        };
        let cells = worksheet.cells().iter();
        let numbers = cells.map(|(cell, number)| (cell.to_string(), *number));
        let groups = worth_inputs.rules.groups().iter().map(|group| &group.id);
        let award = worth_inputs.rules.award();
        let recomputed_award = award.and(unit_view.recomputed_award.as_ref());
        let by_rules = groups
            .filter_map(|id| Some((id.to_string(), recomputed_award?.by_group.get(id).get())));
        let equivalents =
            recomputed_award.map(|_| worth_inputs.unit_sdes(&unit_view.unit, worksheet));
        let equivalents = equivalents.into_iter().flatten();
        let rules = worth_inputs.rules.of_unit(&unit_view.unit);
        let mut withdrawn = view.withdrawn_groups()?;
        withdrawn.retain(|id| rules.has_contests() && rules.group(id).is_some());
        let questions = rules.contests_in_order().filter(|it| it.is_question());
        let answers = questions.flat_map(|question| {
            let groups = question.groups().iter();
            groups.map(|it| question.group_in_report(&it.id).to_string())
        });
        Ok(Some(Self {
            answers: answers.collect(),
            rules: rules.to_string(),
            withdrawn: withdrawn.iter().map(ToString::to_string).collect(),
            size: unit_view.unit.delegates_or_voters(),
            numbers: numbers.collect(),
            worth: equivalents
                .map(|(group, sde)| (group.to_string(), sde.decimal(SDE_DECIMALS)))
                .collect(),
            by_rules: by_rules.collect(),
            marks: unit_view.marks.iter().map(|it| it.as_str()).collect(),
            findings: findings(unit_view),
            figures_leaf: source.figures_leaf.get(),
            agreeing: unit_view.confirmations.iter().map(|it| it.get()).collect(),
            notes: notes(view, trail)?,
            story: Story::of_trail(view, unit_view, trail)?,
        }))
    }
}

impl Finding {
    fn new(unit_finding: &ledger::UnitFinding) -> Self {
        let cells = unit_finding.finding.cells.iter();
        let groups = cells.filter_map(|cell| cell.group.as_ref());
        let mut groups: Vec<String> = groups.map(ToString::to_string).collect();
        groups.dedup();
        Self {
            code: unit_finding.finding.code.as_str(),
            groups,
            open: unit_finding.state == FindingState::Open,
            settled_by: match unit_finding.state {
                FindingState::Settled(leaf) => Some(leaf.get()),
                FindingState::Open | FindingState::Noted => None,
            },
        }
    }
}

/// Leaves out the differences from records that the current figures were chosen to replace. The story has those.
fn findings(unit: &UnitView) -> Vec<Finding> {
    let settled_by_head = unit.head.map(|it| FindingState::Settled(it.index));
    let differences = [FindingCode::RivalDiffers, FindingCode::AttestDiffers];
    let findings = unit.findings.iter();
    let findings = findings
        .filter(|it| Some(it.state) != settled_by_head || !differences.contains(&it.finding.code));
    findings.map(Finding::new).collect()
}

/// A trail also has the acts about a county or about everything. Under an embargo these can reveal other units' figures.
fn notes<T: Tables>(view: &View<'_, T>, trail: &[LeafChange]) -> Result<Vec<Note>, Fault> {
    let is_embargoed = view.is_embargoed()?;
    let mut notes = Vec::new();
    for change in trail.iter().skip(trail.len().saturating_sub(MAX_EVENTS)) {
        if is_embargoed && !view.may_read(&ReadAccess::Nothing, change.leaf.index)? {
            continue;
        }
        let text = view.leaf(change.leaf.index)?.unwrap_or_default();
        notes.push(Note {
            leaf: change.leaf.index.get(),
            kind: change.kind.as_str(),
            signers: change.signers.len(),
            text: String::from_utf8_lossy(&text).into_owned(),
        });
    }
    Ok(notes)
}

//! All records of one unit, from its figures to the signed notes behind them.

use std::sync::Arc;

use caucus::{ContestId, FindingCode, Unit, UnitId, UnitKind};
use ledger::{
    AttestStanding, ComparedFinding, ContraryRecord, DisputeView, Fault, FindingState, HeadOrigin,
    LeafChange, ReadAccess, RecordStanding, RecountKind, RecountView, RosterStatus, Tables,
    UnitFinding, UnitView, View, WorthInputs,
};
use proto::v1;
use receipt::Leaf;
use receipt::leaf::YesNo;
use results::page::{Story, StoryCell};
use results::{PrecinctRow, Visibility};
use tlog::LeafIndex;

use super::{contest, rows, unit};
use crate::{Core, ReadError};

/// The largest number of leaves in one response. If a unit has more, the newest are sent. On an ordinary night a unit
/// has a handful. The log itself has all of them.
const MAX_TRAIL: usize = 256;

/// Reads all records of a unit, with the figures of one contest or of all. `None` if the roster never had the unit, or
/// if the unit does not have that contest.
pub(crate) async fn read(
    core: &Arc<Core>,
    id: UnitId,
    contest: Option<ContestId>,
    read_access: ReadAccess,
) -> Result<Option<v1::UnitTrace>, ReadError> {
    core.read_low_priority(move |core, view| {
        let trace = build(core, &view.of_contest(contest), &id)?;
        trace.map(|it| restrict(it, view, &read_access)).transpose()
    })
    .await
}

/// Removes what a trace shows of other units' figures, unless the caller may read them.
fn restrict<T: Tables>(
    mut trace: v1::UnitTrace,
    view: &View<'_, T>,
    read_access: &ReadAccess,
) -> Result<v1::UnitTrace, Fault> {
    if *read_access == ReadAccess::Everything {
        return Ok(trace);
    }
    for entry in std::mem::take(&mut trace.trail) {
        if view.may_read(read_access, LeafIndex::new(entry.leaf_index))? {
            trace.trail.push(entry);
        }
    }
    if let Some(story) = &mut trace.story {
        let is_readable = |leaf| trace.trail.iter().any(|it| it.leaf_index == leaf);
        story.events.retain(|it| is_readable(it.leaf_index));
    }
    // These findings name the units that have the same figures.
    let duplicates =
        [FindingCode::DuplicateSheet, FindingCode::DuplicateColumn].map(FindingCode::as_str);
    let findings = &mut trace.findings;
    findings.retain(|it| !duplicates.contains(&it.code.as_str()));
    // The worth of a satellite follows from the attendance of its whole pool.
    if !trace.pool.is_empty() {
        let result = trace.result.iter_mut();
        let rows = result.flat_map(|it| it.groups.iter_mut().chain(&mut it.recomputed));
        let recounts = trace.counted_again.iter_mut().flat_map(|it| &mut it.groups);
        for row in rows.chain(recounts) {
            row.sde.clear();
            row.sde_exact.clear();
        }
    }
    Ok(trace)
}

const fn origin_word(origin: HeadOrigin) -> &'static str {
    match origin {
        HeadOrigin::Submitted => "submitted",
        HeadOrigin::TakenByReview => "taken",
        HeadOrigin::AdoptedRecount => "adopted",
        HeadOrigin::CellsCorrected => "corrected",
        HeadOrigin::ChangedCodelessCall => "changed_call",
    }
}

fn build<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    id: &UnitId,
) -> Result<Option<v1::UnitTrace>, Fault> {
    let (Some(valuation), Some(unit_view)) = (WorthInputs::read(view)?, view.unit(id)?) else {
        return Ok(None);
    };
    let valuation = &valuation;
    let size = view.tree_size()?;
    let active = core.manifests.at_size(view, size)?;
    let unit = &unit_view.unit;
    let area = valuation.roster.area_of(unit).to_owned();
    let (county, pool) = match unit.kind {
        UnitKind::Precinct { .. } => (area, String::new()),
        UnitKind::Satellite { .. } => (String::new(), area),
    };
    let district = valuation.roster.district_of(&valuation.rules, unit);
    let mut trace = v1::UnitTrace {
        election: core.whoami.election.clone(),
        rehearsal: active.is_some_and(|active| active.is_rehearsal()),
        tree_size: size.get(),
        root: view.root()?.as_bytes().to_vec().into(),
        kind: unit.kind.as_str().to_owned(),
        county,
        pool,
        district: district.map_or_default(ToString::to_string),
        roster_line: unit_view.unit.to_line(),
        open: unit_view.roster_status == RosterStatus::InForce,
        head: unit_view.head.map(Into::into),
        settled: view.next_report_needs_review(unit)?,
        findings: findings(view, &unit_view)?,
        story: Some(encode_story(Story::read(view, &unit_view)?)),
        witnesses: unit_view.confirmations.iter().map(|it| it.get()).collect(),
        beside: other_reports(view, &unit_view)?,
        paper: view.paper_check(unit)?.state.to_string(),
        ..empty_trace(view, unit)?
    };
    if let Some(source) = &unit_view.head_source {
        trace.origin.push_str(origin_word(source.origin));
        trace.figures_leaf = source.figures_leaf.get();
    }
    if let Some(sheet) = &unit_view.worksheet {
        trace.worked = caucus::explain_award(valuation.rules.of_unit(unit), unit, sheet);
    }
    for dispute in &unit_view.disputes {
        trace.disputes.push(encode_dispute(view, dispute)?);
    }
    let recounts = unit_view.recounts.iter();
    let encoded = recounts.map(|recount| encode_recount(recount, &unit_view, valuation));
    trace.counted_again = encoded.collect();
    let trail = view.recent_trail(id, LeafIndex::new(size.get()), MAX_TRAIL)?;
    let skip_count = trail.len().saturating_sub(MAX_TRAIL);
    for change in trail.iter().skip(skip_count) {
        trace.trail.push(trail_entry(view, change)?);
    }
    // The trace is for people who investigate one unit. It therefore shows all records, and whether the results pages
    // show the unit's figures.
    let unit = unit_view.unit.clone();
    let precinct_row = PrecinctRow::of(unit_view, valuation, Visibility::Everything);
    trace.result = Some(unit::encode_result(&unit, &precinct_row, &valuation.rules));
    Ok(Some(trace))
}

/// An empty trace with the names of the unit's contests and of the one that `view` shows.
fn empty_trace<T: Tables>(view: &View<'_, T>, unit: &Unit) -> Result<v1::UnitTrace, Fault> {
    let current = contest::ContestNames::read(view)?.current;
    let all_rules = view.of_contest(None).shared_rules()?;
    let contest_rules = all_rules
        .iter()
        .flat_map(|it| it.of_unit(unit).contests_in_order());
    let contests = contest_rules.filter_map(|it| it.contest_heading());
    Ok(v1::UnitTrace {
        contest: current.id,
        contest_name: current.name,
        contests: contests.map(contest::encode_name).collect(),
        ..v1::UnitTrace::default()
    })
}

fn encode_story(story: Story) -> v1::Story {
    let encode_cell = |cell: StoryCell| v1::CellPair {
        column: cell.column,
        group: cell.group,
        before: cell.before,
        after: cell.after,
    };
    let events = story.events.into_iter().map(|event| v1::StoryEvent {
        leaf_index: event.leaf_index,
        leaf_hash: event.leaf_hash,
        time: event.time,
        kind: event.kind.to_owned(),
        by: event.by.to_owned(),
        signers: event.signers,
        reason: event.reason,
        cells: event.cells.into_iter().map(encode_cell).collect(),
        outdated: event.outdated.into_iter().map(encode_cell).collect(),
    });
    v1::Story {
        events: events.collect(),
        certification: story.certification.to_owned(),
    }
}

fn findings<T: Tables>(view: &View<'_, T>, unit: &UnitView) -> Result<Vec<v1::Finding>, Fault> {
    let comparisons = view.compared_findings(unit)?;
    let encode = |finding| encode_unit_finding(finding, &comparisons);
    Ok(unit.findings.iter().map(encode).collect())
}

fn encode_unit_finding(unit_finding: &UnitFinding, comparisons: &[ComparedFinding]) -> v1::Finding {
    let UnitFinding { finding, state } = unit_finding;
    let comparison = comparisons.iter().find(|it| it.finding == *finding);
    let units = comparison.iter().flat_map(|it| &it.duplicate_units);
    let differences = comparison.iter().flat_map(|it| &it.differences);
    let differences = differences.map(|it| v1::CellPair {
        column: it.cell.column.to_string(),
        group: it.cell.group.iter().map(ToString::to_string).collect(),
        before: it.head_figure,
        after: it.other_figure,
    });
    let (state, settled_by) = match state {
        FindingState::Open => ("open", None),
        FindingState::Settled(leaf) => ("settled", Some(leaf.get())),
        FindingState::Noted => ("noted", None),
    };
    v1::Finding {
        units: units.map(ToString::to_string).collect(),
        differences: differences.collect(),
        state: state.to_owned(),
        settled_by,
        ..encode_finding(finding)
    }
}

/// A finding without its state in the log.
pub(super) fn encode_finding(finding: &caucus::Finding) -> v1::Finding {
    v1::Finding {
        details: finding.detail.clone(),
        code: finding.code.as_str().to_owned(),
        severity: finding.severity().to_string(),
        for_chair: finding.fixed_text_for_chair(),
        for_headquarters: finding.for_headquarters(),
        cells: finding.cells.iter().map(ToString::to_string).collect(),
        ..v1::Finding::default()
    }
}

/// The recorded reports that are not the current one.
pub(crate) fn rivals(unit_view: &UnitView) -> impl Iterator<Item = v1::Beside> {
    unit_view.other_records.iter().map(|rival| v1::Beside {
        leaf_index: rival.leaf.index.get(),
        leaf_hash: rival.leaf.hash.as_bytes().to_vec().into(),
        standing: match rival.standing {
            RecordStanding::Agrees => "agrees",
            RecordStanding::Differs => "differs",
            RecordStanding::Superseded => "superseded",
            RecordStanding::Repeat => "repeated",
            RecordStanding::Voided => "voided",
            RecordStanding::Stray => "stray",
        }
        .to_owned(),
    })
}

/// The reports and attestations other than the current report.
fn other_reports<T: Tables>(
    view: &View<'_, T>,
    unit_view: &UnitView,
) -> Result<Vec<v1::Beside>, Fault> {
    let mut reports: Vec<v1::Beside> = rivals(unit_view).collect();
    for attest in &unit_view.attests {
        let leaf = view.leaf(attest.leaf)?;
        let hash = leaf.map(|leaf| tlog::leaf_hash(&leaf).as_bytes().to_vec().into());
        reports.push(v1::Beside {
            leaf_index: attest.leaf.get(),
            leaf_hash: hash.unwrap_or_default(),
            standing: match attest.standing {
                AttestStanding::AwaitsHead => "attestation, nothing to compare with yet",
                AttestStanding::Agrees => "attestation, agrees",
                AttestStanding::Incomplete => "attestation, agrees as far as it could be read",
                AttestStanding::Differs => "attestation, differs",
            }
            .to_owned(),
        });
    }
    if unit_view.recounts.iter().any(|it| it.adopted == YesNo::No) {
        let mut open_recounts = view.open_records_of(&unit_view.unit)?;
        open_recounts.retain(ContraryRecord::is_contrary_recount);
        let is_open = |leaf| open_recounts.iter().any(|it| it.leaf == leaf);
        let recounts = unit_view.recounts.iter();
        let counts = recounts.filter(|it| is_open(it.leaf.index));
        reports.extend(counts.map(|count| v1::Beside {
            leaf_index: count.leaf.index.get(),
            leaf_hash: count.leaf.hash.as_bytes().to_vec().into(),
            standing: "count, not adopted".to_owned(),
        }));
    }
    reports.sort_by_key(|report| report.leaf_index);
    Ok(reports)
}

fn encode_dispute<T: Tables>(
    view: &View<'_, T>,
    dispute: &DisputeView,
) -> Result<v1::Dispute, Fault> {
    let note = view.leaf(dispute.leaf.index)?;
    let leaf = note.and_then(|bytes| Leaf::parse_entry(&bytes).ok());
    let (claims, reason) = match leaf {
        Some((Leaf::Dispute(content), _)) => {
            let cells = content.cells.iter();
            let claims = cells.map(|it| format!("{} {}", it.cell, it.claimed));
            (claims.collect(), content.reason.to_string())
        }
        Some(_) | None => (Vec::new(), String::new()),
    };
    Ok(v1::Dispute {
        leaf_index: dispute.leaf.index.get(),
        leaf_hash: dispute.leaf.hash.as_bytes().to_vec().into(),
        of: dispute.head_hash.as_bytes().to_vec().into(),
        claims,
        reason,
        state: match dispute.answer {
            None => "open",
            Some((_, YesNo::Yes)) => "upheld",
            Some((_, YesNo::No)) => "rejected",
        }
        .to_owned(),
        answered_by: dispute.answer.map(|(leaf, _)| leaf.get()),
    })
}

fn encode_recount(
    recount: &RecountView,
    unit_view: &UnitView,
    valuation: &WorthInputs,
) -> v1::CountedAgain {
    let sheet = &recount.worksheet;
    v1::CountedAgain {
        kind: match recount.kind {
            RecountKind::Recanvass => "recanvass",
            RecountKind::Recount => "recount",
        }
        .to_owned(),
        leaf_index: recount.leaf.index.get(),
        adopted: recount.adopted == YesNo::Yes,
        attendees: valuation.rules.attendees(sheet).get(),
        groups: rows::encode_sheet(
            valuation.rules.of_unit(&unit_view.unit),
            |column, group| sheet.number(column, group),
            &valuation.unit_sdes(&unit_view.unit, sheet).into(),
        ),
    }
}

fn trail_entry<T: Tables>(
    view: &View<'_, T>,
    change: &LeafChange,
) -> Result<v1::TrailEntry, Fault> {
    let events = change.units.iter().flat_map(|unit| &unit.events);
    let mut effects: Vec<String> = events.map(|event| event.as_str().to_owned()).collect();
    if let (Some(scope), true) = (&change.scope, effects.is_empty()) {
        effects.push(format!("{} {scope}", change.kind));
    }
    let note = view.leaf(change.leaf.index)?.unwrap_or_default();
    let signers = change.signers.iter().map(|it| it.name.to_string());
    Ok(v1::TrailEntry {
        leaf_index: change.leaf.index.get(),
        leaf_hash: change.leaf.hash.as_bytes().to_vec().into(),
        r#type: change.kind.to_string(),
        signers: signers.collect(),
        claimed_time: change.signed_at.map_or(0, tlog::UnixSeconds::get),
        effects,
        note: note.into(),
    })
}

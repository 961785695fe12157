//! The results that can still change. If only released figures are shown, a unit without a release counts like one that
//! has not reported.

use std::collections::BTreeMap;

use caucus::{Decision, OpenReason, Outlook, OutlookArea, Rival, Roster, SheetRules, UnitId};
use ledger::{Fault, Tables, View};
use proto::v1;
use results::{
    ContestOutlook, ContestResult, DelegatePart, ElectionResult, OpenPrecincts, Visibility,
};

use super::contest::ContestNames;
use super::{SDE_DECIMALS, summary};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OpenUnitFilter {
    All,
    /// Only units under review, which a reviewer can settle.
    UnderReview,
}

/// The outlook of one contest's `result` for every area, each with at most `limit` units. `view` shows that contest.
pub(crate) fn read<T: Tables>(
    view: &View<'_, T>,
    result: Option<&ElectionResult>,
    listed @ (_, limit): (OpenUnitFilter, usize),
) -> Result<v1::Outlook, Fault> {
    let Some(contest) = result.and_then(ElectionResult::only_contest) else {
        return Ok(v1::Outlook::default());
    };
    Ok(encode(contest, contest.read_outlook(view, limit)?, listed))
}

fn encode(
    contest: &ContestResult,
    outlook: ContestOutlook,
    listed: (OpenUnitFilter, usize),
) -> v1::Outlook {
    let ContestNames { current, others } = ContestNames::of(contest);
    let areas = outlook.areas.iter();
    let areas = areas.map(|it| encode_area(it, contest, listed, &outlook.open_precincts));
    let records = outlook
        .contrary_records
        .into_iter()
        .map(|it| v1::ContraryRecord {
            unit: it.unit.id.to_string(),
            name: it.unit.name,
            leaf_index: it.leaf.get(),
            description: it.kind.to_string(),
        });
    v1::Outlook {
        contest: current.id,
        contest_name: current.name,
        other_contests: others,
        tree_size: contest.state.log_head.size.get(),
        unreleased: contest.state.visibility == Visibility::Everything,
        linearizable: false,
        contests: areas.collect(),
        outcomes: Vec::from_iter(summary::outcome(contest)),
        contrary_records: records.collect(),
        delegates: contest.delegate_parts().iter().map(encode_part).collect(),
    }
}

fn encode_part(part: &DelegatePart) -> v1::DelegatePart {
    let lines = part.lines.iter().cloned().map(|it| v1::DelegateLine {
        group: it.group,
        name: it.name,
        total: it.total,
        share: it.share.unwrap_or_default(),
        quota: it.quota.unwrap_or_default(),
        delegates: it.delegates.unwrap_or_default(),
        can_rise: it.can_rise,
    });
    v1::DelegatePart {
        part: part.part.to_string(),
        name: part.part.name(),
        seats: part.seats,
        lines: lines.collect(),
        open: part.open,
        being_checked: part.being_checked,
        votes_to_move: part.votes_to_move,
        notes: part.notes_text(),
    }
}

/// Screens print these numbers beside the progress. So a precinct that is missing or under review counts even if it
/// cannot help the nearest rival, although the outlook does not list it.
fn count_open_units(
    outlook: &Outlook,
    rules: &SheetRules,
    roster: &Roster,
    open_units: &OpenPrecincts,
) -> BTreeMap<String, u64> {
    let unit_reasons = outlook.questions.iter().map(|it| (&it.unit, it.reason));
    let mut reasons: BTreeMap<&UnitId, OpenReason> = unit_reasons.collect();
    let in_area = open_units.unit_inputs().filter(|it| match &outlook.area {
        OutlookArea::Statewide => true,
        OutlookArea::District(id) => roster.district_of(rules, it.unit) == Some(id),
    });
    reasons.extend(
        in_area.filter_map(|it| match (it.worksheet, it.open_reason) {
            (None, _) => Some((&it.unit.id, OpenReason::Missing)),
            (_, Some(OpenReason::UnderReview)) => Some((&it.unit.id, OpenReason::UnderReview)),
            _ => None,
        }),
    );
    let mut counts = BTreeMap::new();
    for (unit, kind) in reasons {
        let label = open_reason_label(unit, kind, open_units);
        *counts.entry(label.to_owned()).or_default() += 1;
    }
    counts
}

fn open_reason_label(unit: &UnitId, kind: OpenReason, open_units: &OpenPrecincts) -> &'static str {
    match (open_units.reason(unit), kind) {
        (Some(OpenReason::Unpublished), _) | (_, OpenReason::Unpublished) => "unreleased",
        (Some(OpenReason::Contradicted), _) | (_, OpenReason::Contradicted) => "contradicted",
        (_, OpenReason::UnderReview) => "held",
        (_, OpenReason::Disputed | OpenReason::PaperUnchecked) => "disputed",
        (_, OpenReason::Missing) => "silent",
        (_, OpenReason::UnrecordedChance) => "coin",
    }
}

fn encode_area(
    outlook: &Outlook,
    contest: &ContestResult,
    (filter, limit): (OpenUnitFilter, usize),
    open_units: &OpenPrecincts,
) -> v1::ContestOutlook {
    let rules = &contest.rules;
    let roster = &contest.roster;
    let (id, name, ranking) = match &outlook.area {
        OutlookArea::Statewide => (
            "state".to_owned(),
            contest.name().to_owned(),
            contest.ranking().cloned(),
        ),
        OutlookArea::District(district) => (
            district.to_string(),
            format!("Congressional district {district}"),
            contest.district_ranking(district),
        ),
    };
    // Votes are whole numbers.
    let decimals = rules.award().map_or(0, |_| SDE_DECIMALS);
    let is_wanted = |kind| filter == OpenUnitFilter::All || kind == OpenReason::UnderReview;
    let units = outlook.questions.iter();
    let units = units.filter(|it| is_wanted(it.reason)).take(limit);
    let units = units.map(|question| {
        let id = &question.unit;
        let pool = question.pool.as_ref();
        let unit = roster.unit(id).or_else(|| open_units.unit(id));
        v1::OpenUnit {
            unit: id.to_string(),
            name: unit.map_or_default(|unit| unit.name.clone()),
            question: open_reason_label(id, question.reason, open_units).to_owned(),
            effect: question.max_swing.decimal(decimals),
            pool: pool.map_or_default(ToString::to_string),
        }
    });
    let rivals = outlook.rivals.iter().map(|it| encode_rival(it, decimals));
    let tied_leaders = outlook.tied_leaders();
    let tied: Vec<String> = tied_leaders.iter().map(ToString::to_string).collect();
    let leader = tied.is_empty().then(|| outlook.leader.to_string());
    v1::ContestOutlook {
        headline: ranking.map_or_default(|it| it.headline_text()),
        questions: count_open_units(outlook, rules, roster, open_units),
        outcome_decided: outlook.outcome_decision.map(|it| it == Decision::Decided),
        id,
        name,
        leader: leader.unwrap_or_default(),
        tied,
        decided: outlook.lead_decision == Decision::Decided,
        rivals: rivals.collect(),
        units: units.collect(),
        units_open: u64::try_from(outlook.questions.len()).unwrap_or(u64::MAX),
        units_unbounded: outlook.unbounded_count,
    }
}

fn encode_rival(rival: &Rival, decimals: u8) -> v1::RivalOutlook {
    v1::RivalOutlook {
        group: rival.group.to_string(),
        margin: rival.margin.decimal(decimals),
        margin_exact: rival.margin.fraction_text(),
        open: rival.swing_by_reason.total().decimal(decimals),
        open_held: rival.swing_by_reason.under_review.decimal(decimals),
        open_disputed: rival.swing_by_reason.disputed.decimal(decimals),
        open_silent: rival.swing_by_reason.missing.decimal(decimals),
        open_coins: rival.swing_by_reason.unrecorded_chance.decimal(decimals),
        decided: rival.decision == Decision::Decided,
    }
}

#[cfg(test)]
mod tests {
    use ledger::{Command, Memory, UnixMillis};
    use testkit::{Fixture, Night, NightSize};

    use super::*;

    #[test]
    fn reasons_count_the_same_precincts_as_the_progress() {
        let night = Night::generate(2020, &NightSize::iowa_2020());
        let fixture = Fixture::new(night, 3, 1);
        let now = UnixMillis::new(1);
        let manifest = Command::manifest(now, fixture.manifest_note.bytes(), fixture.files.clone());
        let reports = fixture.night.reports.iter().skip(30);
        let reports = reports.map(|it| Command::note(now, fixture.first_report_note(it).bytes()));
        let mut state = Memory::new();
        for command in std::iter::once(manifest).chain(reports) {
            let (_, changes) = ledger::apply(&state, &command).unwrap();
            state.absorb(changes);
        }
        let view = View::new(&state);
        let result = ElectionResult::read(&view, Visibility::Everything).unwrap();
        let listed = (OpenUnitFilter::UnderReview, usize::MAX);
        let outlook = read(&view, result.as_ref(), listed).unwrap();
        let statewide = &outlook.contests[0];
        let progress = result.unwrap().progress;
        assert_eq!(statewide.questions["held"], progress.under_review);
        assert_eq!(statewide.questions["silent"], progress.not_reported);
        let listed_count = u64::try_from(statewide.units.len()).unwrap();
        assert!(listed_count < progress.under_review, "some have no effect");
    }
}

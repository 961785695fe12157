//! The results that can still change. If only released figures are shown, a unit without a release counts like one that
//! has not reported.

use std::collections::BTreeMap;

use caucus::{
    Decision, OpenReason, Outlook, OutlookArea, Rival, Roster, SheetRules, UnitId, UnitInput,
};
use ledger::{Fault, Tables, View};
use proto::v1;
use results::{OpenPrecincts, Summary, Visibility, current_sheet};

use super::contest::ContestNames;
use super::{SDE_DECIMALS, summary};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OpenUnitFilter {
    All,
    /// Only units under review, which a reviewer can settle.
    UnderReview,
}

/// The outlook of the view's contest for every area, each with at most `limit` units.
pub(crate) fn read<T: Tables>(
    view: &View<'_, T>,
    visibility: Visibility,
    filter: OpenUnitFilter,
    limit: usize,
) -> Result<v1::Outlook, Fault> {
    let ContestNames { current, others } = ContestNames::read(view)?;
    let mut answer = v1::Outlook {
        contest: current.id,
        contest_name: current.name,
        other_contests: others,
        tree_size: view.tree_size()?.get(),
        unreleased: visibility == Visibility::Everything,
        ..v1::Outlook::default()
    };
    let (Some(roster), Some(summary)) = (view.shared_roster()?, Summary::read(view, visibility)?)
    else {
        return Ok(answer);
    };
    let mut sheets = Vec::with_capacity(roster.unit_count());
    for unit in roster.real_units() {
        sheets.push((unit, current_sheet(view, &unit.id, summary.rules())?));
    }
    let open_units = OpenPrecincts::read(view, &summary)?;
    let units = sheets.iter().map(|(unit, sheet)| UnitInput {
        unit,
        worksheet: sheet.as_ref(),
        open_reason: None,
    });
    let outlooks = open_units.outlooks(&summary, units)?;
    let areas = outlooks
        .iter()
        .map(|it| encode_area(it, &summary, &roster, (filter, limit), &open_units));
    answer.contests = areas.collect();
    answer.outcomes.extend(summary::outcome(view, &summary)?);
    answer.contrary_records = contrary_records(view, &open_units, limit)?;
    Ok(answer)
}

pub(crate) fn outcomes<T: Tables>(
    view: &View<'_, T>,
    visibility: Visibility,
) -> Result<Vec<v1::Outcome>, Fault> {
    let summaries = Summary::of_contests(view, visibility)?;
    let outcomes = summaries.iter().map(|it| summary::outcome(view, it));
    outcomes.filter_map(Result::transpose).collect()
}

/// At most `limit` records that are not settled. A precinct that is not shown has none.
fn contrary_records<T: Tables>(
    view: &View<'_, T>,
    open_units: &OpenPrecincts,
    limit: usize,
) -> Result<Vec<v1::ContraryRecord>, Fault> {
    let mut records = Vec::new();
    for input in open_units.unit_inputs() {
        if records.len() < limit && input.open_reason != Some(OpenReason::Unpublished) {
            records.extend(view.open_records_of(input.unit)?);
        }
    }
    records.truncate(limit);
    let records = records.into_iter().map(|it| v1::ContraryRecord {
        unit: it.unit.id.to_string(),
        name: it.unit.name,
        leaf_index: it.leaf.get(),
        description: it.kind.to_string(),
    });
    Ok(records.collect())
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
    summary: &Summary,
    roster: &Roster,
    (filter, limit): (OpenUnitFilter, usize),
    open_units: &OpenPrecincts,
) -> v1::ContestOutlook {
    let rules = summary.rules();
    let (id, name, ranking) = match &outlook.area {
        OutlookArea::Statewide => {
            let heading = rules.contest_heading();
            let name = heading.map_or_else(|| rules.title(), |it| &it.name);
            ("state".to_owned(), name.to_owned(), summary.ranking())
        }
        OutlookArea::District(district) => (
            district.to_string(),
            format!("Congressional district {district}"),
            summary.district_ranking(district),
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
        let summary = Summary::read(&view, Visibility::Everything)
            .unwrap()
            .unwrap();
        let outlook = read(
            &view,
            Visibility::Everything,
            OpenUnitFilter::UnderReview,
            usize::MAX,
        )
        .unwrap();
        let statewide = &outlook.contests[0];
        let progress = summary.progress();
        assert_eq!(statewide.questions["held"], progress.under_review);
        assert_eq!(statewide.questions["silent"], progress.not_reported);
        let listed_count = u64::try_from(statewide.units.len()).unwrap();
        assert!(listed_count < progress.under_review, "some have no effect");
    }
}

//! What a review or a void does to the totals: which groups gain or lose, and where the lead changes. The totals are
//! those of all reports, published or not.
//!
//! With contests, publishers see every contest's totals and leader. Candidates then have the names of the whole
//! election, such as `Governor: Ash`, and are ranked only within their contest.

use std::collections::BTreeMap;

use caucus::{Basis, GroupId, Line, Ranking, Results, Score, Seat, SheetRules, UnitId};
use ledger::{Fault, Tables, View};
use proto::v1::{ActEffect, LeadEffect, TotalEffect};
use results::{Summary, Visibility};

use crate::figures::{SDE_DECIMALS, summary};

/// Adds the difference between two states, which differ in the figures of one unit.
pub(super) fn compare<B: Tables, A: Tables>(
    effect: &mut ActEffect,
    id: &UnitId,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<(), Fault> {
    let (Some(rules), Some(roster), Some(old), Some(new), Some(unit_view)) = (
        after.shared_rules()?,
        after.shared_roster()?,
        before.results(Basis::Reported)?,
        after.results(Basis::Reported)?,
        after.unit(id)?,
    ) else {
        return Ok(());
    };
    let unit = &unit_view.unit;
    let summary_pair = summaries(Visibility::Everything, before, after)?;
    effect.totals = changed_totals(&rules, [&old, &new], &summary_pair);
    let [old, new] = summary_pair;
    let county = roster.county_of(unit);
    for (old, new) in old.iter().zip(&new) {
        let contest = new.rules().contest_heading();
        if contest.is_some_and(|it| rules.of_unit(unit).contest_rules(it.id).is_none()) {
            continue;
        }
        let statewide = leader_change(&rules, "", [old, new], Summary::ranking);
        let in_county = county.map(|county| {
            leader_change(&rules, &county.name, [old, new], |it| {
                it.county_ranking(&county.id)
            })
        });
        let leads = [statewide].into_iter().chain(in_county);
        let changed_leads = leads.filter(|it| it.before != it.after);
        effect.leads.extend(changed_leads);
        effect.summaries.push(summary::encode(after, new)?);
    }
    Ok(())
}

/// Adds every contest's summary: of the published figures, or with [`Visibility::Everything`] of all reports. With contests
/// it adds their totals and leaders too, also those that stay.
pub(super) fn add_contests<B: Tables, A: Tables>(
    effect: &mut ActEffect,
    visibility: Visibility,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<(), Fault> {
    let [old, new] = summaries(visibility, before, after)?;
    let encoded = new.iter().map(|it| summary::encode(after, it));
    effect.summaries = encoded.collect::<Result<_, _>>()?;
    let Some(rules) = after.shared_rules()?.filter(|rules| rules.has_contests()) else {
        return Ok(());
    };
    for (old, new) in old.iter().zip(&new) {
        let earlier = old.ranking();
        for line in new.ranking().iter().flat_map(Ranking::lines) {
            let mut earlier = earlier.iter().flat_map(Ranking::lines);
            let earlier = earlier.find(|it| it.group == line.group);
            effect.totals.push(TotalEffect {
                name: full_name(&rules, new, line),
                before: earlier.map_or_else(|| "0".to_owned(), |it| it.total.decimal(0)),
                after: line.total.decimal(0),
                ..TotalEffect::default()
            });
        }
        let lead = leader_change(&rules, "", [old, new], Summary::ranking);
        if !(lead.before.is_empty() && lead.after.is_empty()) {
            effect.leads.push(lead);
        }
    }
    Ok(())
}

fn summaries<B: Tables, A: Tables>(
    visibility: Visibility,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<[Vec<Summary>; 2], Fault> {
    Ok([
        Summary::of_contests(before, visibility)?,
        Summary::of_contests(after, visibility)?,
    ])
}

/// The seats in one area, before and after. If some of several seats change, it names only those.
fn leader_change(
    rules: &SheetRules,
    area: &str,
    summaries: [&Summary; 2],
    ranking: impl Fn(&Summary) -> Option<Ranking>,
) -> LeadEffect {
    let [mut before, mut after]: [Vec<String>; 2] = summaries.map(|summary| {
        let ranking = ranking(summary);
        let claimant_names = ranking.iter().flat_map(|it| {
            let lines = it.seat_claimants().into_iter();
            lines.map(move |line| full_name(rules, summary, line) + seat_suffix(it, line))
        });
        claimant_names.collect()
    });
    let mut contests = summaries.iter().filter_map(|it| it.contest_rules());
    let is_multi_seat = contests.any(|it| it.method().seats() > 1);
    if is_multi_seat && before != after && area.is_empty() {
        let earlier = before.clone();
        before.retain(|name| !after.contains(name));
        after.retain(|name| !earlier.contains(name));
    }
    LeadEffect {
        area: area.to_owned(),
        before,
        after,
    }
}

/// A change of a seat must show as a change of the names.
fn seat_suffix(ranking: &Ranking, line: &Line) -> &'static str {
    match (ranking.votes_needed(), line.seat) {
        (_, Seat::Tied) if !ranking.method().is_plurality() => " (tied)",
        _ if ranking.winners().write_ins_may_beat.contains(&line.group) => {
            " (unless write-ins win)"
        }
        (_, Seat::BelowThreshold) => " (not enough)",
        (Some(_), _) => " (enough)",
        (None, _) => "",
    }
}

fn full_name(rules: &SheetRules, summary: &Summary, line: &Line) -> String {
    let name = rules.row_name(&summary.rules().group_in_report(&line.group));
    name.unwrap_or(&line.name).to_owned()
}

/// The groups whose total or whose national delegates change.
fn changed_totals(
    rules: &SheetRules,
    [old, new]: [&Results; 2],
    [before, after]: &[Vec<Summary>; 2],
) -> Vec<TotalEffect> {
    let decimals = rules.award().map_or(0, |_| SDE_DECIMALS);
    let [old, new] = [(old, delegates_of(before)), (new, delegates_of(after))];
    let changed_groups = rules.groups().iter().filter_map(|group| {
        let [(before, national_before), (after, national_after)] =
            [&old, &new].map(|(results, national)| {
                let mut rows = results.statewide.iter();
                let row = rows.find(|row| row.group.as_ref() == Some(&group.id));
                let total = row.map_or_else(Score::zero, |row| row.sde.clone());
                let delegates = national.get(&group.id).copied().unwrap_or(0);
                (total.decimal(decimals), delegates)
            });
        (before != after || national_before != national_after).then(|| TotalEffect {
            name: group.name.clone(),
            before,
            after,
            national_before,
            national_after,
        })
    });
    changed_groups.collect()
}

/// The national delegates by the ids that groups have in reports.
fn delegates_of(contests: &[Summary]) -> BTreeMap<GroupId, u64> {
    let mut all = BTreeMap::new();
    for summary in contests {
        let rules = summary.rules();
        if let Some(national) = summary.national_delegates() {
            for group in rules.groups() {
                let seats = national.seats_of(&group.id).get();
                all.insert(rules.group_in_report(&group.id), seats);
            }
        }
    }
    all
}

//! What an act does to the totals and the delegates: which groups gain or lose, and where the lead changes. The totals
//! are those of all reports, published or not.
//!
//! With contests, publishers see every contest's totals and leader. Candidates then have the names of the whole
//! election, such as `Governor: Ash`, and are ranked only within their contest.

use caucus::{Line, Ranking, Score, Seat, SheetRules, Unit};
use proto::v1::{ActEffect, LeadEffect, TotalEffect};
use results::{ContestResult, ElectionResult};

use crate::figures::{SDE_DECIMALS, summary};

/// Adds the difference between two results. An act about a unit's figures gets the summaries of that unit's contests,
/// and any other act those whose outcome it changes.
pub(super) fn compare(
    effect: &mut ActEffect,
    unit: Option<&Unit>,
    [before, after]: &[ElectionResult; 2],
) {
    let rules = &after.rules;
    let county = unit.and_then(|it| after.roster.county_of(it));
    for (old, new) in before.contests().zip(after.contests()) {
        if let Some((unit, id)) = unit.zip(new.id())
            && rules.of_unit(unit).contest_rules(id).is_none()
        {
            continue;
        }
        let mut totals = totals_of(rules, [old, new]);
        totals.sort_by_key(|(line, _)| line.group_index);
        let totals = totals.into_iter().map(|(_, total)| total);
        effect.totals.extend(
            totals.filter(|it| it.before != it.after || it.national_before != it.national_after),
        );
        let statewide = leader_change(rules, "", [old, new], |it| it.ranking().cloned());
        let in_county = county.map(|county| {
            leader_change(rules, &county.name, [old, new], |it| {
                it.county_ranking(&county.id)
            })
        });
        let leads = [statewide].into_iter().chain(in_county);
        effect
            .leads
            .extend(leads.filter(|it| it.before != it.after));
        if unit.is_some() || summary::outcome(old) != summary::outcome(new) {
            effect.summaries.push(summary::of_contest(new));
        }
    }
}

/// Adds every contest's summary. With contests it adds their totals and leaders too, also those that stay.
pub(super) fn add_contests(effect: &mut ActEffect, [before, after]: &[ElectionResult; 2]) {
    let rules = &after.rules;
    effect.summaries = after.contests().map(|it| summary::of_contest(it)).collect();
    for (old, new) in before
        .contests()
        .zip(after.contests())
        .filter(|_| rules.has_contests())
    {
        effect.totals.extend(
            totals_of(rules, [old, new])
                .into_iter()
                .map(|(_, it)| TotalEffect {
                    national_before: 0,
                    national_after: 0,
                    counts_doubtful_sheets: false,
                    ..it
                }),
        );
        let lead = leader_change(rules, "", [old, new], |it| it.ranking().cloned());
        if !(lead.before.is_empty() && lead.after.is_empty()) {
            effect.leads.push(lead);
        }
    }
}

/// Each line's total and national delegates, before and after. Sheets that cannot be right count as they are, so that
/// one of them hides no other move.
fn totals_of<'r>(
    rules: &SheetRules,
    contests: [&'r ContestResult; 2],
) -> Vec<(&'r Line, TotalEffect)> {
    let decimals = rules.award().map_or(0, |_| SDE_DECIMALS);
    let [_, new] = contests;
    let sides = contests.map(|it| {
        (
            it.ranking(),
            it.ranking().and_then(Ranking::counted_delegates),
        )
    });
    let counts_doubtful_sheets = sides
        .iter()
        .any(|(ranking, counted)| ranking.and_then(Ranking::delegates) != counted.as_ref());
    let lines = new.ranking().into_iter().flat_map(Ranking::lines);
    let totals = lines.map(|line| {
        let [(before, national_before), (after, national_after)] =
            sides.each_ref().map(|(ranking, delegates)| {
                let mut lines = ranking.iter().flat_map(|it| it.lines());
                let total = lines
                    .find(|it| it.group == line.group)
                    .map_or_else(Score::zero, |it| it.total.clone());
                (
                    total.decimal(decimals),
                    delegates
                        .as_ref()
                        .map_or(0, |it| it.seats_of(&line.group).get()),
                )
            });
        let total = TotalEffect {
            name: full_name(rules, new, line),
            before,
            after,
            national_before,
            national_after,
            counts_doubtful_sheets,
        };
        (line, total)
    });
    totals.collect()
}

/// The seats in one area, before and after. If some of several seats change, it names only those.
fn leader_change(
    rules: &SheetRules,
    area: &str,
    contests: [&ContestResult; 2],
    ranking: impl Fn(&ContestResult) -> Option<Ranking>,
) -> LeadEffect {
    let [mut before, mut after]: [Vec<String>; 2] = contests.map(|contest| {
        let ranking = ranking(contest);
        let claimant_names = ranking.iter().flat_map(|it| {
            let lines = it.seat_claimants().into_iter();
            lines.map(move |line| full_name(rules, contest, line) + seat_suffix(it, line))
        });
        claimant_names.collect()
    });
    let is_multi_seat = contests
        .iter()
        .any(|it| it.contest_rules.method().seats() > 1);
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

fn full_name(rules: &SheetRules, contest: &ContestResult, line: &Line) -> String {
    let name = rules.row_name(&contest.rules.group_in_report(&line.group));
    name.unwrap_or(&line.name).to_owned()
}

//! What a reviewer's act does to the totals: which groups gain or lose, where the lead changes, and which rules the
//! new figures break. The totals are those of all reports, published or not.
//!
//! With contests, publishers see every contest's totals and leader. Candidates then have the names of the whole
//! election, such as `Governor: Ash`, and are ranked only within their contest.

use std::cmp::Reverse;

use caucus::{Basis, Group, ResultRow, Results, Rules, Sde, Severity, UnitId};
use export::Shown;
use ledger::{Fault, Tables, View};
use proto::v1::{ActEffect, LeadEffect, TotalEffect};

use crate::figures::PLACES;
use crate::figures::unit::county_name;

/// Adds the difference between two states, which differ in the figures of one unit.
pub(super) fn compare<B: Tables, A: Tables>(
    effect: &mut ActEffect,
    id: &UnitId,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<(), Fault> {
    let (Some(rules), Some(roster), Some(old), Some(new), Some(recorded)) = (
        after.shared_rules()?,
        after.shared_roster()?,
        before.results(Basis::Reported)?,
        after.results(Basis::Reported)?,
        after.unit(id)?,
    ) else {
        return Ok(());
    };
    let unit = &recorded.unit;
    if let Some(sheet) = &recorded.worksheet
        && before.unit(id)?.and_then(|it| it.worksheet).as_ref() != Some(sheet)
    {
        let found = caucus::findings(unit, &rules, sheet).into_iter();
        let errors = found.filter(|finding| finding.severity() == Severity::Error);
        effect.broken_rules = errors.map(|it| it.for_headquarters()).collect();
    }
    effect.totals = totals(&rules, &old, &new);
    for part in rules.of_unit(unit).parts() {
        let county = |results: &Results| {
            let mut counties = results.counties.iter();
            let found = counties.find(|(id, _)| id.as_str() == unit.kind.area());
            found.and_then(|(_, rows)| leaders(&rules, part, rows))
        };
        let whole = |results: &Results| leaders(&rules, part, &results.statewide);
        for (area, before, after) in [
            (String::new(), whole(&old), whole(&new)),
            (county_name(&roster, unit), county(&old), county(&new)),
        ] {
            if let (Some(before), Some(after)) = (before, after)
                && before != after
            {
                effect.leads.push(LeadEffect {
                    area,
                    before,
                    after,
                });
            }
        }
    }
    Ok(())
}

/// Adds every contest's totals and leader, also those that stay: the published ones, or with [`Shown::Everything`] those
/// of all reports. It adds nothing in an election without contests.
pub(super) fn list_contests<B: Tables, A: Tables>(
    effect: &mut ActEffect,
    shown: Shown,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<(), Fault> {
    let Some(rules) = after.shared_rules()?.filter(|rules| rules.has_contests()) else {
        return Ok(());
    };
    let (old, new) = (statewide(before, shown)?, statewide(after, shown)?);
    for part in rules.parts() {
        let total = |rows: &[ResultRow], group: &Group| {
            let row = rows
                .iter()
                .find(|row| row.group.as_ref() == Some(&group.id));
            row.map_or_else(Sde::zero, |row| row.sde.clone())
        };
        let groups = part.groups().iter();
        let mut groups: Vec<&Group> = groups
            .filter_map(|it| rules.group(&part.whole_group(&it.id)))
            .collect();
        groups.sort_by_key(|group| Reverse(total(&new, group)));
        effect.totals.extend(groups.iter().map(|group| TotalEffect {
            name: group.name.clone(),
            before: total(&old, group).decimal(0),
            after: total(&new, group).decimal(0),
            ..TotalEffect::default()
        }));
        let [before, after] = [&old, &new].map(|rows| {
            let mut candidates = groups.iter().filter(|group| can_lead(part, group));
            let has_votes = candidates.any(|group| total(rows, group) > Sde::zero());
            leaders(&rules, part, rows)
                .filter(|_| has_votes)
                .unwrap_or_default()
        });
        if !(before.is_empty() && after.is_empty()) {
            let area = String::new();
            effect.leads.push(LeadEffect {
                area,
                before,
                after,
            });
        }
    }
    Ok(())
}

fn statewide<T: Tables>(view: &View<'_, T>, shown: Shown) -> Result<Vec<ResultRow>, Fault> {
    let results = match shown {
        Shown::Everything => view.results(Basis::Reported)?,
        Shown::Released => view
            .released_results_on(&[Basis::Reported])?
            .pop()
            .map(|it| it.results),
    };
    Ok(results.map(|it| it.statewide).unwrap_or_default())
}

/// The groups whose total or whose national delegates change.
fn totals(rules: &Rules, old: &Results, new: &Results) -> Vec<TotalEffect> {
    let places = rules.award().map_or(0, |_| PLACES);
    let [old, new] = [old, new].map(|results| (results, caucus::national(rules, results)));
    let changed = rules.groups().iter().filter_map(|group| {
        let [(before, national_before), (after, national_after)] =
            [&old, &new].map(|(results, national)| {
                let mut rows = results.statewide.iter();
                let row = rows.find(|row| row.group.as_ref() == Some(&group.id));
                let total = row.map_or_else(Sde::zero, |row| row.sde.clone());
                (
                    total.decimal(places),
                    national.as_ref().map_or(0, |it| it.of(&group.id).get()),
                )
            });
        (before != after || national_before != national_after).then(|| TotalEffect {
            name: group.name.clone(),
            before,
            after,
            national_before,
            national_after,
        })
    });
    changed.collect()
}

/// The names of the groups of `part` with the largest total. `None` if the rows have none of its groups.
fn leaders(rules: &Rules, part: &Rules, rows: &[ResultRow]) -> Option<Vec<String>> {
    let groups = rows
        .iter()
        .filter_map(|row| Some((rules.group(row.group.as_ref()?)?, &row.sde)));
    let groups = groups.filter(|(group, _)| can_lead(part, group));
    let most = groups.clone().map(|(_, total)| total).max()?;
    let leading = groups.filter(|(_, total)| *total == most);
    Some(leading.map(|(group, _)| group.name.clone()).collect())
}

/// Whether a group of the whole election is a candidate of `part`. Write-ins are many people.
fn can_lead(part: &Rules, group: &Group) -> bool {
    part.part_group(&group.id)
        .is_some_and(|id| !id.is_write_ins())
}

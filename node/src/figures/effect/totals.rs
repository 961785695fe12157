//! What a reviewer's act does to the totals: which groups gain or lose, where the lead changes, and which rules the
//! new figures break. The totals are those of all reports, published or not.

use caucus::{Basis, ResultRow, Results, Rules, Sde, Severity, UnitId};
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
    let county = |results: &Results| {
        let mut counties = results.counties.iter();
        let found = counties.find(|(id, _)| id.as_str() == unit.kind.area());
        found.map(|(_, rows)| leaders(&rules, rows))
    };
    let whole = |results: &Results| Some(leaders(&rules, &results.statewide));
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
    Ok(())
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

/// The names of the groups with the largest total.
fn leaders(rules: &Rules, rows: &[ResultRow]) -> Vec<String> {
    let groups = rows
        .iter()
        .filter_map(|row| Some((rules.group(row.group.as_ref()?)?, &row.sde)));
    let groups = groups.filter(|(group, _)| !group.id.is_write_ins());
    let most = groups.clone().map(|(_, total)| total).max();
    let leading = groups.filter(|(_, total)| Some(*total) == most);
    leading.map(|(group, _)| group.name.clone()).collect()
}

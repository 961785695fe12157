//! Replays one published release: the units that it adds report, and their sums are compared with it.

use caucus::{AwardRules, ColumnId, GroupId, Roster, SheetRules, unit_sdes};
use cluster_client::chair::first_report;
use receipt::Leaf;
use spreadsheet::past_results::{InferredSheets, Snapshot, Step, arrivals};

use super::Error;
use super::replayer::Replayer;

/// Reports the units that a release adds, in the order of their batches. Returns the differences from the
/// release, for each unit and statewide. Equivalents are compared to the four decimals that were
/// published.
pub fn replay_release(
    replayer: &mut Replayer<'_>,
    rules: &SheetRules,
    roster: &Roster,
    step: &Step,
) -> Result<Vec<String>, Error> {
    let sheets = InferredSheets::infer(rules, roster, &step.snapshot);
    for arrival in arrivals(&step.snapshot) {
        let sheet = sheets.units.get(&arrival.unit);
        if let Some(sheet) = sheet.filter(|_| step.added_units.contains(&arrival.unit)) {
            let key = &replayer.keys.unit_keys(&arrival.unit)?.chair;
            let report = |header| Leaf::from(first_report(header, &arrival.unit, sheet.clone()));
            replayer.record("a report", &[key], report)?;
        }
    }
    compare(replayer, rules, roster, &step.snapshot)
}

fn compare(
    replayer: &Replayer<'_>,
    rules: &SheetRules,
    roster: &Roster,
    snapshot: &Snapshot,
) -> Result<Vec<String>, Error> {
    let mut mismatches = Vec::new();
    let mut check = |area: &str, group: &GroupId, published: String, computed: String| {
        if published != computed {
            let figures = format!("published {published}, here {computed}");
            mismatches.push(format!("{area} {group}: {figures}"));
        }
    };
    let totals = replayer.view().totals(caucus::Basis::Reported)?;
    for (id, published) in &snapshot.units {
        let (Some(unit), Some(sheet)) = (roster.unit(id), replayer.sheet(id)?) else {
            for group in published.cells.keys() {
                let computed = caucus::Standing::NotReported.in_words().to_owned();
                check(id.as_str(), group, "reported".to_owned(), computed);
            }
            continue;
        };
        let sdes = unit_sdes(unit, &sheet, &totals, roster, rules);
        for (group, cell) in &published.cells {
            let sde = sdes.get(group).map(|sde| sde.decimal(4));
            let computed = format!(
                "{}/{}/{}",
                sheet.number(ColumnId::FIRST, Some(group)),
                sheet.number(ColumnId::FINAL, Some(group)),
                sde.unwrap_or_default()
            );
            let published_text = format!("{}/{}/{}", cell.first, cell.last, cell.sde);
            check(id.as_str(), group, published_text, computed);
        }
    }
    let rows = replayer.results()?.map(|results| results.statewide);
    for row in rows.into_iter().flatten() {
        let Some(group) = &row.group else { continue };
        let sum = |count: fn(&caucus::PublishedFigure) -> u64| {
            let units = snapshot.units.values();
            let cells = units.filter_map(|unit| unit.cells.get(group));
            cells.map(count).fold(0, u64::saturating_add)
        };
        let first = sum(|cell| cell.first.get());
        let last = sum(|cell| cell.last.get());
        let alignments = rules.award().map(AwardRules::inputs);
        let counts =
            alignments.map(|it| (row.sum_of(rules, &it.first), row.sum_of(rules, &it.last)));
        let (own_first, own_last) = counts.unwrap_or_default();
        let computed = format!("{own_first}/{own_last}");
        check("statewide", group, format!("{first}/{last}"), computed);
    }
    Ok(mismatches)
}

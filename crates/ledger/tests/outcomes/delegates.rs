//! The table of delegates in each output, and what a sheet in doubt may hold back.

use caucus::{
    Allocation, NationalDelegates, Part, Ranking, UnitId, UnitKind, count_with_noun,
    with_full_stops,
};
use ledger::{Memory, View};
use results::ContestResult;
use serde_json::{Value, json};

use super::checks::Check;
use super::figures::ranking_of_sheets;
use super::outputs::Outputs;

/// The page's table in the form of [`PrintedContest::delegate_parts`](super::outputs::PrintedContest).
pub(super) fn parts_as_printed(page: &Value) -> Value {
    let parts = items(&page["delegates"]).map(|part| {
        let seats = count_with_noun(&part["seats"], "delegate");
        let rows = items(&part["lines"]).map(|line| {
            let share = line["share"].as_str().map(|it| format!("{it}%"));
            json!([
                line["name"],
                line["total"],
                share.as_deref().unwrap_or("-"),
                line["quota"].as_str().unwrap_or("-"),
                caucus::delegate_count(
                    line["delegates"].as_u64().unwrap_or(0),
                    line["can_rise"] == true
                )
            ])
        });
        let rows: Value = rows.collect();
        let heading = format!("{}: {seats}", name_of(part));
        json!([heading, rows, notes_of(part)])
    });
    parts.collect()
}

/// Pairs of values that are alike if the press file has the page's table, and the table adds up.
pub(super) fn table_pairs(outputs: &Outputs) -> Vec<(Check, Value, Value)> {
    let page = &outputs.page;
    let parts = || items(&page["delegates"]);
    let mut pairs = Vec::new();
    for part in parts() {
        pairs.extend(press_pairs(outputs, part));
        let given = sum_of(items(&part["lines"]), "delegates");
        let others = ["open", "being_checked"].map(|field| part[field].as_u64().unwrap());
        let seats = given + others.iter().sum::<u64>();
        pairs.push((json!(seats), part["seats"].clone()));
    }
    for group in items(&page["groups"]) {
        let lines = parts().flat_map(|part| items(&part["lines"]));
        let seats = sum_of(lines.filter(|it| it["group"] == group["id"]), "delegates");
        pairs.push((json!(seats), group["national"].clone()));
    }
    // Without a table, the press file has no number, not even 0.
    let has_table = parts().next().is_some();
    for (field, heading) in UNGIVEN_COLUMNS {
        let in_press = outputs.press_rows[0].get(heading).cloned();
        let on_page = has_table.then(|| sum_of(parts(), field).to_string());
        pairs.push((json!(in_press.filter(|it| !it.is_empty())), json!(on_page)));
    }
    if has_table {
        pairs.push((json!(sum_of(parts(), "seats")), page["national"].clone()));
        let in_json = outputs.json["national_being_checked"].as_object();
        let in_json = in_json.into_iter().flat_map(serde_json::Map::values);
        let in_json: u64 = in_json.filter_map(Value::as_u64).sum();
        pairs.push((json!(in_json), json!(sum_of(parts(), "being_checked"))));
    }
    let pairs = pairs.into_iter();
    pairs
        .map(|(one, other)| (Check::DelegatesAgree, one, other))
        .collect()
}

/// The page's field and the press file's heading for the delegates that no candidate has.
const UNGIVEN_COLUMNS: [(&str, &str); 2] = [
    ("open", "Open national delegates"),
    ("being_checked", "National delegates being checked"),
];

fn press_pairs(outputs: &Outputs, part: &Value) -> Vec<(Value, Value)> {
    let part_name = name_of(part);
    let mut rows = outputs.press_rows.iter();
    let row = rows.find(|it| it["County"] == part_name).unwrap();
    let pair = |heading: &str, on_page: &Value| {
        let text = match on_page {
            Value::Null => String::new(),
            Value::String(text) => text.clone(),
            number => number.to_string(),
        };
        (json!([heading, row[heading]]), json!([heading, text]))
    };
    let mut pairs = vec![
        pair("Votes that move a delegate", &part["votes_to_move"]),
        pair("How the delegates are divided", &json!(notes_of(part))),
    ];
    pairs.extend(UNGIVEN_COLUMNS.map(|(field, heading)| pair(heading, &part[field])));
    for line in items(&part["lines"]) {
        let mut groups = items(&outputs.page["groups"]);
        let group = groups.find(|it| it["id"] == line["group"]).unwrap();
        let name = group["name"].as_str().unwrap();
        for (field, heading) in [("delegates", "National delegates"), ("quota", "Quota")] {
            pairs.push(pair(&format!("{name}, {heading}"), &line[field]));
        }
    }
    pairs
}

/// Whether delegates are held back only for sheets in doubt, and those that stand are the same with and without these.
pub(super) fn is_doubt_sound(view: &View<'_, Memory>, contest: &ContestResult) -> bool {
    let Some(standing) = contest.ranking().and_then(Ranking::delegates) else {
        return true;
    };
    let holds_back = standing.seats_in_doubt().get() > 0;
    if contest.doubtful_units().next().is_none() {
        return !holds_back;
    }
    // Readers of partial results see no ruling. Without a satellite, the others of its pool are worth more.
    let mut doubtful_units = contest.doubtful_units();
    let has_satellite = doubtful_units.any(|it| matches!(it.kind, UnitKind::Satellite { .. }));
    if contest.progress.unpublished > 0 || has_satellite {
        return true;
    }
    let is_trusted = |id: &UnitId| contest.doubtful_units().all(|it| it.id != *id);
    let with_all = ranking_of_sheets(view, &[], |_| true);
    let with_trusted = ranking_of_sheets(view, &[], is_trusted);
    // Elections below rule level 4 give a caucus's delegates by all sheets.
    let rules = &contest.contest_rules;
    let ignores_doubt = rules.award().is_some() && rules.rule_level() == 0;
    if ignores_doubt {
        return Some(standing) == with_all.delegates();
    }
    [with_all, with_trusted]
        .iter()
        .all(|it| is_within(standing, it.delegates().unwrap()))
}

fn is_within(standing: &NationalDelegates, other: &NationalDelegates) -> bool {
    let has_no_more = |(standing, other): (&Allocation, &Allocation)| {
        let mut groups = standing.by_group.iter();
        groups.all(|(group, seats)| *seats <= other.seats_of(group))
    };
    let mut pairs = standing.allocations().zip(other.allocations());
    pairs.all(has_no_more)
}

/// Empty for a field that is absent.
pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn sum_of<'v>(objects: impl Iterator<Item = &'v Value>, field: &str) -> u64 {
    objects.filter_map(|it| it[field].as_u64()).sum()
}

fn name_of(part: &Value) -> String {
    Part::parse(part["part"].as_str().unwrap()).unwrap().name()
}

fn notes_of(part: &Value) -> String {
    with_full_stops(items(&part["notes"]).map(|it| it["text"].as_str().unwrap()))
}

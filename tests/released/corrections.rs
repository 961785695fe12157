//! The answers of releases that this build corrects. The changelog lists each of them.
//!
//! Releases up to 7db3854a counted the test line as a precinct. No stored night has a report of it.

use results::percent_rounded_down;
use serde_json::Value;

/// Positions in a row of `tally export --format csv`.
const LEVEL: usize = 3;
const PLACE: usize = 4;
const UNITS: usize = 14;

/// Takes the test line out of the counts in a stored answer.
pub(super) fn correct_answer(answer: &mut Value) {
    let counties = answer.get_mut("counties").and_then(Value::as_array_mut);
    let mut counties = counties.into_iter().flatten();
    let Some(county) = counties.find(|it| it["id"] == "canary") else {
        return;
    };
    let test_units = county["units_total"].as_u64().unwrap();
    county["units_total"] = 0.into();
    let total = answer["units_total"].as_u64().unwrap() - test_units;
    answer["units_total"] = total.into();
    for (percent, count) in [
        ("percent_reporting", "units_reported"),
        ("percent_verified", "units_verified"),
    ] {
        let count = answer[count].as_u64().unwrap();
        answer[percent] = percent_rounded_down(count, total).into();
    }
}

/// The rows of a stored export and of the current one. Each current row must begin with the stored one.
pub(super) fn comparable_rows(released: &str, current: &str) -> [Vec<String>; 2] {
    let [mut released, current] = [released, current].map(cells_of);
    let row_count = released.len();
    released.retain(|row| row[PLACE] != "canary");
    if released.len() < row_count {
        for row in released.iter_mut().filter(|row| row[LEVEL] == "state") {
            row[UNITS] = (row[UNITS].parse::<u64>().unwrap() - 1).to_string();
        }
    }
    [released, current].map(|rows| rows.iter().map(|row| row.join(",")).collect())
}

/// A name with a comma becomes two cells. The rows of the state have no such name.
fn cells_of(table: &str) -> Vec<Vec<String>> {
    let rows = table.lines();
    rows.map(|row| row.split(',').map(str::to_owned).collect())
        .collect()
}

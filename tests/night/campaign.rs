//! A campaign compares its figures and disputes them, on the night of `headquarters.rs`.

use caucus::ColumnId;
use serde_json::{Value, json};

use crate::laptop::{Laptop, key_files};

/// Units 0 to 3 are published, and unit 4 has not reported.
pub(crate) fn compare_and_dispute(laptop: &Laptop<'_>) {
    exports_do_not_differ(laptop);
    let (unit, sheet) = laptop.stage.unit(2).unwrap();
    let (unreported_unit, _) = laptop.stage.unit(4).unwrap();
    let attendees = sheet.number(ColumnId::ATTENDEES, None);
    let path = laptop.stage.folder().join("counts.csv");
    let write = |first: &str| {
        let rows = format!("ID,Attendance,Biden 1st\n{unit},9000,{first}\n{unreported_unit},5,\n");
        std::fs::write(&path, rows).unwrap();
    };
    let compare = ["compare", path.to_str().unwrap()];
    write("");
    let comparison = laptop.run_json(&compare, 0);
    let cell =
        json!({ "group": null, "column": "attendees", "published": attendees, "claimed": 9000 });
    assert_eq!(comparison["differences"][0]["cells"], json!([cell]));
    assert_eq!(comparison["unreported"], json!([unreported_unit.as_str()]));

    let key = &key_files(laptop.stage, "observer")[0];
    let without_yes = [&compare[..], &["--dispute", "our count", "--key", key]].concat();
    laptop.run_json(&without_yes, 130);
    let dispute = [&without_yes[..], &["--yes"]].concat();
    laptop.run_json(&[&dispute[..], &["--dry-run"]].concat(), 0);
    assert_eq!(
        laptop.run_json(&dispute, 0)["disputes"][0]["sent"]["state"],
        "receipted"
    );
    let other = Laptop {
        stage: laptop.stage,
        outbox: laptop.stage.folder().join("campaign"),
    };
    assert_eq!(other.run_json(&dispute, 0)["cells_disputed_before"], 1);
    write("8000");
    other.run_json(&dispute, 0);
    let trace = laptop.run_json(&["trace", unit.as_str()], 0);
    let claims: Value = trace["disputes"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["claims"].clone())
        .collect();
    assert_eq!(claims, json!([["attendees 9000"], ["biden first 8000"]]));
}

fn exports_do_not_differ(laptop: &Laptop<'_>) {
    let (_, first_sheet) = laptop.stage.unit(0).unwrap();
    let cells = 4 * first_sheet.cells().len();
    for format in ["csv", "csv-wide", "press"] {
        let path = laptop.stage.folder().join(format!("compared-{format}.csv"));
        let path = path.to_str().unwrap();
        laptop.run_json(&["export", "--format", format, "--out", path], 0);
        let comparison = laptop.run_json(&["compare", path], 0);
        assert_eq!(
            comparison["cells_compared"], cells,
            "{format}: {comparison}"
        );
        assert_eq!(comparison["differences"], json!([]), "{format}");
    }
}

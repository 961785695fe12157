//! The night at headquarters. A contradictory sheet is put under review and settled, a campaign disputes it, the
//! publishers release the results, and the press fetches its files. Every step is a `tally` command on a real cluster.

use std::path::{Path, PathBuf};

use caucus::{Cell, ColumnId};
use cluster_client::sheet::Sheet;
use serde_json::Value;
use tests::stage::Stage;

use crate::laptop::{Laptop, key_files, results_row, write_sheet};

/// Writes the report of unit `n`, optionally with too few attendees.
fn submit_report(laptop: &Laptop<'_>, n: usize, folder: &Path, fewer_signed_in: bool) -> String {
    let (path, key) = write_sheet(laptop.stage, n, folder);
    let (unit, worksheet) = laptop.stage.unit(n).unwrap();
    if fewer_signed_in {
        let first = worksheet.column(ColumnId::FIRST).iter();
        let people: u64 = first.map(|(_, people)| people).sum();
        let lower_attendance = (Cell::total(ColumnId::ATTENDEES), people.saturating_sub(1));
        let worksheet = worksheet.with([lower_attendance]);
        let sheet =
            serde_json::to_string(&Sheet::of_raw(&testkit::raw_sheet(&unit, &worksheet))).unwrap();
        std::fs::write(&path, sheet).unwrap();
    }
    let path = path.to_str().unwrap();
    let key = key.to_str().unwrap();
    laptop.run_json(&["submit", path, "--key", key, "--yes"], 0);
    unit.to_string()
}

fn strings<'v>(value: &'v Value, list: &str) -> Vec<&'v str> {
    let all = value[list].as_array().unwrap().iter();
    all.map(|item| item.as_str().unwrap()).collect()
}

/// A reviewer settles the sheet under review. A dispute about it stays open until it is answered.
fn review_and_dispute(laptop: &Laptop<'_>, held_unit: &str) {
    let reviewers = key_files(laptop.stage, "reviewer");
    let observer = &key_files(laptop.stage, "observer")[0];
    let trace = laptop.run_json(&["trace", held_unit], 0);
    assert_eq!(trace["receipt"]["state"], "verified", "{trace}");
    assert_eq!(trace["unit"]["standing"], "held", "{trace}");
    let open = strings(&trace["unit"], "findings");
    assert!(open.contains(&"E_first_gt_attendance"), "{open:?}");
    assert!(!trace["worked"].as_array().unwrap().is_empty(), "{trace}");

    let mut review = vec![
        "review",
        held_unit,
        "--reason",
        "the sheet was miscounted",
        "--yes",
    ];
    review.extend(["--key", &reviewers[0], "--accept"]);
    // A code that is not open is refused.
    let wrong_command = [review.clone(), vec!["E_column_swap"]].concat();
    assert_eq!(
        laptop.run_json(&wrong_command, 4)["refusal"]["code"],
        "not_open"
    );
    review.extend(&open);
    laptop.run_json(&review, 0);
    assert_eq!(results_row(laptop, held_unit)["standing"], "verified");

    let dispute = [
        "dispute",
        held_unit,
        "--cell",
        "attendees 7",
        "--reason",
        "we counted seven",
    ];
    let dispute = [&dispute[..], &["--key", observer, "--yes"]].concat();
    let disputed = laptop.run_json(&dispute, 0);
    assert_eq!(results_row(laptop, held_unit)["marks"][0], "disputed");
    let leaf = disputed["leaf_index"].as_u64().unwrap().to_string();
    let answer = [
        "answer",
        &leaf,
        "--upheld",
        "no",
        "--reason",
        "the photo says otherwise",
    ];
    let answer = [&answer[..], &["--key", &reviewers[1], "--yes"]].concat();
    laptop.run_json(&answer, 0);
    assert!(strings(&results_row(laptop, held_unit), "marks").is_empty());
}

/// No results are shown before two publishers release them. The files match the results page.
fn publish_and_export(laptop: &Laptop<'_>, folder: &Path) {
    let publishers = key_files(laptop.stage, "publisher");
    let before = laptop.run_json(&["results", "--units"], 0);
    assert_eq!(before["units_released"], 0, "{before}");
    assert_eq!(before["statewide"][0]["first_alignment"], 0, "{before}");
    assert!(before["units"][0]["groups"].as_array().unwrap().is_empty());

    // The two publishers use separate machines.
    let half_signed = folder.join("publish.note");
    let half_signed = half_signed.to_str().unwrap();
    let first = [
        "publish",
        "--all",
        "--reason",
        "all is open",
        "--yes",
        "--key",
    ];
    let first = [&first[..], &[&publishers[0], "--sign-only", half_signed]].concat();
    laptop.run_json(&first, 0);
    laptop.run_json(&["sign", half_signed, "--key", &publishers[1], "--yes"], 0);
    let after = laptop.run_json(&["results", "--units"], 0);
    assert_eq!(after["units_released"], after["units_reported"], "{after}");

    for format in ["csv", "csv-wide", "json", "nist"] {
        let file: PathBuf = folder.join(format);
        let file = file.to_str().unwrap();
        laptop.run_json(&["export", "--format", format, "--out", file], 0);
        assert!(!std::fs::read(file).unwrap().is_empty());
    }
    let nist = folder.join("nist");
    let nist = nist.to_str().unwrap();
    assert_eq!(laptop.run_json(&["check-export", nist], 0)["holds"], true);

    let pages = laptop.tally(&["feed", "--cursor", "0"]).stdout;
    let page: Value = serde_json::from_str(pages.lines().next().unwrap()).unwrap();
    assert_eq!(page["schema"], "precinct-tally/feed/v1", "{page}");
    assert!(!page["rows"].as_array().unwrap().is_empty(), "{page}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the shared data"]
async fn nist_export_after_a_review_fits_the_official_schema() {
    let stage = Stage::open(6).await.unwrap();
    publish_a_reviewed_night(&stage);
    let file = std::fs::read(stage.folder().join("nist")).unwrap();
    let folder = testkit::shared_data("nist-schema").unwrap();
    let schema = std::fs::read(folder.join("NIST_V2_election_results_reporting.json")).unwrap();
    let schema: Value = serde_json::from_slice(&schema).unwrap();
    let validator = jsonschema::draft4::new(&schema).unwrap();
    let file: Value = serde_json::from_slice(&file).unwrap();
    let errors: Vec<String> = validator
        .iter_errors(&file)
        .map(|error| error.to_string())
        .collect();
    assert!(errors.is_empty(), "{errors:?}");
}

/// The outlook shows the open questions next to the margin. Here these are the units that have not reported.
fn check_outlook(laptop: &Laptop<'_>) {
    let outlook = laptop.run_json(&["outlook"], 0);
    let state = &outlook["contests"][0];
    assert_eq!(state["id"], "state", "{outlook}");
    assert_eq!(state["units_open"], 2, "{outlook}");
    let nearest = &state["rivals"][0];
    assert_ne!(nearest["open_silent"], "0.0000", "{outlook}");
    assert_eq!(nearest["open_silent"], nearest["open"], "{outlook}");
}

/// An adopted recount is shown in its own column, and its figures count for the unit.
fn check_recount(laptop: &Laptop<'_>, folder: &Path, unit: &str) {
    let reviewers = key_files(laptop.stage, "reviewer");
    let path = folder.join(format!("{unit}.json"));
    let path = path.to_str().unwrap();
    let recount = [
        "recount",
        path,
        "--adopt",
        "--reason",
        "cards counted again",
        "--yes",
    ];
    let keys = ["--key", &reviewers[0], "--key", &reviewers[1]];
    laptop.run_json(&[&recount[..], &keys[..]].concat(), 0);
    let trace = laptop.run_json(&["trace", unit], 0);
    assert_eq!(trace["origin"], "adopted", "{trace}");
    assert_eq!(trace["counted_again"][0]["kind"], "recount", "{trace}");
    assert!(strings(&trace["unit"], "marks").contains(&"recounted"));
}

/// Four units report, one is reviewed and disputed, and the results are published and exported.
fn publish_a_reviewed_night(stage: &Stage) -> Laptop<'_> {
    let folder = stage.folder();
    let laptop = Laptop {
        stage,
        outbox: folder.join("headquarters"),
    };
    let held_unit = submit_report(&laptop, 0, folder, true);
    for n in 1..4 {
        submit_report(&laptop, n, folder, false);
    }
    review_and_dispute(&laptop, &held_unit);
    publish_and_export(&laptop, folder);
    laptop
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_night_at_headquarters() {
    let stage = Stage::open(6).await.unwrap();
    let laptop = publish_a_reviewed_night(&stage);
    check_outlook(&laptop);
    crate::campaign::compare_and_dispute(&laptop);
    let (unit, _) = stage.unit(1).unwrap();
    check_recount(&laptop, stage.folder(), unit.as_str());
    let verified = laptop.run_json(&["log", "verify"], 0);
    assert_eq!(verified["holds"], true, "{verified}");
}

//! Routes and commands answer for the contest that the caller names.

use std::time::Duration;

use receipt::leaf::Role;
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use testkit::Night;
use tests::stage::Stage;

use crate::http_client::HttpClient;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn routes_and_commands_answer_for_the_named_contest() {
    let stage = Stage::prepare_night_of(Night::straw_polls(), 1).unwrap();
    let stage = stage.start().await.unwrap();
    for n in 0..stage.night.reports.len() {
        stage.send_report(n).await.unwrap();
    }
    let publishers = stage.keys_of(Role::Publisher).unwrap();
    stage.client.publish_all(publishers).await.unwrap();
    let node = HttpClient::of(&stage, 1);
    check_results(&node).await;
    check_units(&node).await;
    check_files(&node).await;
    check_timeline(&stage, &node).await;
    check_commands(&stage);
    check_export_of_all(&stage);
}

fn field_of_each(list: &Value, field: &str) -> Value {
    let all = list.as_array().unwrap().iter();
    all.map(|item| item[field].clone()).collect()
}

async fn check_results(node: &HttpClient) {
    let first = node.get("/v1/results").await;
    let tag = [("if-none-match", first.header("etag"))];
    let path = "/v1/results?contest=house13";
    let house = node.ask(Method::GET, path, &tag, b"").await;
    assert_eq!(house.status, StatusCode::OK);
    let first = first.json();
    let house = house.json();
    assert_eq!(first["contest"], "governor");
    assert_eq!(first["units_reported"], 12);
    assert_eq!(house["contest_name"], "House district 13");
    assert_eq!(house["units_total"], 5);
    assert_eq!(house["units_reported"], 5);
    assert_eq!(
        field_of_each(&house["statewide"], "result"),
        json!([784, 524, null])
    );
    assert_eq!(
        field_of_each(&house["counties"], "id"),
        json!(["alder", "birch"])
    );

    for (query, leader) in [("", "ash"), ("?contest=levy", "yes")] {
        let outlook = node.get(&format!("/v1/outlook{query}")).await.json();
        assert_eq!(outlook["contests"][0]["leader"], leader);
    }
    for route in [
        "results",
        "outlook",
        "timeline",
        "feed",
        "units",
        "exports/csv",
    ] {
        let unknown = node.get(&format!("/v1/{route}?contest=mayor")).await;
        unknown.assert_refused(StatusCode::NOT_FOUND, "governor, house12, house13, levy");
    }
}

async fn check_units(node: &HttpClient) {
    let units = node.get("/v1/units?contest=house12").await.json();
    assert_eq!(units.as_array().unwrap().len(), 7);
    let whole_unit = node.get("/v1/units/alder-001").await.json();
    let rows = &whole_unit["result"]["groups"];
    let ids = "governor.ash,governor.elm,governor,house13.pine,house13.yew,house13,levy.no,levy.yes,levy,";
    assert_eq!(
        field_of_each(rows, "group"),
        ids.split(',').collect::<Value>()
    );
    assert_eq!(rows[2]["numbers"], json!({ "rejected": 9 }));
    let levy = node.get("/v1/units/alder-001?contest=levy").await.json();
    let rows = &levy["result"]["groups"];
    assert_eq!(field_of_each(rows, "result"), json!([158, 405, null]));
    assert_eq!(rows[2]["numbers"], json!({ "ballots": 570, "rejected": 7 }));
    let response_without_contest = node.get("/v1/units/alder-001?contest=house12").await;
    response_without_contest.assert_refused(StatusCode::NOT_FOUND, "`house12` has no precinct");
}

async fn check_files(node: &HttpClient) {
    let feed = node.get("/v1/feed?contest=house13").await.json();
    assert_eq!(feed["contest"], "house13");
    assert_eq!(feed["rows"].as_array().unwrap().len(), 5);
    for (contest, group) in [("house12", ",oak,"), ("levy", ",yes,")] {
        let file = node
            .get(&format!("/v1/exports/csv?contest={contest}"))
            .await;
        assert!(file.header("content-disposition").contains(contest));
        assert!(file.text().contains(group));
    }
    let nist = node.get("/v1/exports/nist?contest=levy").await.json();
    assert_eq!(nist["Election"][0]["Contest"].as_array().unwrap().len(), 4);
}

async fn check_timeline(stage: &Stage, node: &HttpClient) {
    let size = node.get("/v1/results").await.json()["tree_size"].clone();
    for (contest, units) in [("governor", 12), ("house12", 7), ("house13", 5)] {
        let is_complete = async || {
            let timeline = node.get(&format!("/v1/timeline?contest={contest}")).await;
            Some(timeline.json()).filter(|timeline| timeline["tree_size"] == size)
        };
        let wait = stage
            .cluster
            .wait("the timeline", Duration::from_secs(30), is_complete);
        let timeline = wait.await.unwrap();
        assert_eq!(timeline["contest"], contest);
        let newest = timeline["moments"].as_array().unwrap().last().unwrap();
        assert_eq!(newest["units_reported"], units);
    }
}

/// Runs a command that must end with this code, and returns all that it prints.
#[track_caller]
fn output_of(stage: &Stage, line: &str, code: i32) -> String {
    let tally = stage.cluster.tally().folder(stage.folder());
    tally.arg_line(line).run().exits(code).printed()
}

fn check_commands(stage: &Stage) {
    let other_contest_line = "house13  House district 13";
    for (line, expected) in [
        ("results", "Governor: 12 of 12 precincts"),
        ("watch --changes 1", "Governor: 12 of 12 precincts"),
        ("export --format press", ",Governor,100.00,"),
    ] {
        let first = output_of(stage, line, 0);
        assert!(
            first.contains(expected) && first.contains(other_contest_line),
            "{first}"
        );
        let contest_output = output_of(stage, &format!("{line} --contest house12"), 0);
        assert!(
            contest_output.contains("House district 12"),
            "{contest_output}"
        );
        assert!(
            !contest_output.contains(other_contest_line),
            "{contest_output}"
        );
        let unknown = output_of(stage, &format!("{line} --contest mayor"), 2);
        assert!(unknown.contains("governor, house12"), "{unknown}");
    }
    let all = output_of(stage, "outlook", 0);
    assert!(
        all.contains("(governor): Ash leads ") && all.contains("(levy): "),
        "{all}"
    );
    let contest_output = output_of(stage, "outlook --contest house12", 0);
    assert!(
        contest_output.contains("Oak leads ") && !contest_output.contains("Ash"),
        "{contest_output}"
    );
    assert!(output_of(stage, "outlook --contest mayor", 2).contains("governor, house12"));
    let whole_trace = output_of(stage, "trace alder-001", 0).to_lowercase();
    assert!(
        whole_trace.contains("governor: blank or rejected 9"),
        "{whole_trace}"
    );
    assert!(whole_trace.contains(" yes: votes 405"), "{whole_trace}");
    assert!(!whole_trace.contains("levy.yes"), "{whole_trace}");
    let levy = output_of(stage, "trace alder-001 --contest levy", 0).to_lowercase();
    assert!(
        levy.contains("  yes: votes 405") && !levy.contains("291,"),
        "{levy}"
    );
    output_of(stage, "trace alder-001 --contest house12", 2);
}

fn check_export_of_all(stage: &Stage) {
    let line = "export --format json --all-contests --out all --json";
    let written: Value = serde_json::from_str(&output_of(stage, line, 0)).unwrap();
    let contests = json!(["governor", "house12", "house13", "levy"]);
    assert_eq!(field_of_each(&written["files"], "contest"), contests);
    for entry in written["files"].as_array().unwrap() {
        let path = stage.folder().join(entry["file"].as_str().unwrap());
        let file: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
        assert_eq!(file["contest"], entry["contest"]);
        assert_eq!(file["log"]["size"], written["files"][0]["tree_size"]);
    }
    assert!(output_of(stage, line, 2).contains("exists"));
}

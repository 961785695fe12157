//! The answers of the HTTP API match `/v1/openapi.json`, and clients that follow the results receive every change.

use std::time::Duration;

use caucus::ColumnId;
use receipt::leaf::Role;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tests::stage::Stage;
use tlog::Hash;
use tokio::time::{sleep, timeout};

use crate::http_client::HttpClient;

/// A results page should be at most two seconds behind, but the test machine may be busy.
const MAX_PAGE_DELAY: Duration = Duration::from_secs(10);

fn forbid_unknown_fields(schema: &mut Value) {
    if let Some(object) = schema.as_object_mut() {
        if object.contains_key("properties") {
            object.insert("additionalProperties".into(), json!(false));
        }
        object.values_mut().for_each(forbid_unknown_fields);
    } else if let Some(list) = schema.as_array_mut() {
        list.iter_mut().for_each(forbid_unknown_fields);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_answer_in_json_is_as_it_is_described() {
    let stage = Stage::open(3).await.unwrap();
    let leaf = stage.send_report(0).await.unwrap().receipt.leaf_hash();
    let (unit, _) = stage.unit(0).unwrap();
    let client = HttpClient::of(&stage, stage.cluster.leader().await.unwrap());
    let description = client.get("/v1/openapi.json").await.json();
    let mut schemas = description["components"]["schemas"].clone();
    forbid_unknown_fields(&mut schemas);

    let card = stage.chair_key(&unit).unwrap().verifier().public_bytes();
    let card = Hash::from_bytes(*card).to_hex();
    let mut checked = 0;
    for (path, operations) in description["paths"].as_object().unwrap() {
        let answer = &operations["get"]["responses"]["200"]["content"]["application/json"];
        let Some(schema) = answer
            .get("schema")
            .filter(|schema| schema["type"] != "object")
        else {
            continue;
        };
        let path = path
            .replace("{unit}", unit.as_str())
            .replace("{key}", &card)
            .replace("{handle}", &leaf.to_hex());
        let response = client.get_json(&path).await;
        // Most routes of headquarters require a signed-in person.
        if path.starts_with("/v1/headquarters/") && response.status.is_client_error() {
            continue;
        }
        assert_eq!(
            response.status,
            StatusCode::OK,
            "{path}: {}",
            response.text()
        );
        let schema = json!({
            "components": { "schemas": schemas },
            "allOf": [schema],
        });
        let validator = jsonschema::draft202012::new(&schema).unwrap();
        let wrong: Vec<String> = validator
            .iter_errors(&response.json())
            .map(|error| format!("{path}: {error} at {}", error.instance_path()))
            .collect();
        assert_eq!(wrong, Vec::<String>::new());
        checked += 1;
    }
    assert!(checked >= 8, "{checked}");
}

/// Waits for the next event of this kind. Returns its id and its data.
async fn next_event(stream: &mut reqwest::Response, kind: &str) -> (u64, Value) {
    loop {
        let chunk = timeout(MAX_PAGE_DELAY, stream.chunk())
            .await
            .unwrap()
            .unwrap();
        let event = String::from_utf8(chunk.unwrap().to_vec()).unwrap();
        let field = |name: &str| {
            let line = event.lines().find_map(|line| line.strip_prefix(name));
            line.unwrap_or_default().trim().to_owned()
        };
        if field("event:") == kind {
            let data = serde_json::from_str(&field("data:")).unwrap();
            return (field("id:").parse().unwrap_or_default(), data);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn events_announce_each_change_and_that_the_node_lives() {
    let stage = Stage::open(3).await.unwrap();
    let client = HttpClient::of(&stage, 1);
    let events = "/v1/results/events?unreleased=true";
    let mut stream = client.open_event_stream(events, &[]).await;
    let (size, before) = next_event(&mut stream, "results").await;
    assert_eq!((size, &before["units_reported"]), (1, &json!(0)));

    stage.send_report(0).await.unwrap();
    let (size, after) = next_event(&mut stream, "results").await;
    assert_eq!((size, &after["units_reported"]), (2, &json!(1)));
    let (_, alive) = next_event(&mut stream, "alive").await;
    assert!(alive["leader_heard_ms_ago"].is_u64(), "{alive}");

    // A client that reconnects with its last event id receives only newer events.
    let mut resumed_stream = client
        .open_event_stream(events, &[("last-event-id", "2")])
        .await;
    stage.send_report(1).await.unwrap();
    let (size, newest) = next_event(&mut resumed_stream, "results").await;
    assert_eq!((size, &newest["units_reported"]), (3, &json!(2)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_timeline_ends_with_the_results_and_tells_what_a_correction_changed() {
    let stage = Stage::open(3).await.unwrap();
    let first = stage.send_report(0).await.unwrap();
    stage.send_report(1).await.unwrap();
    stage.send_correction(&first).await.unwrap();
    let client = HttpClient::of(&stage, stage.cluster.leader().await.unwrap());
    let withheld = client.get("/v1/timeline").await.json();
    assert_eq!(withheld["changes"][0]["cells"], json!([]), "{withheld}");

    let publishers = stage.keys_of(Role::Publisher).unwrap();
    stage.client.publish_all(publishers).await.unwrap();
    let client = HttpClient::of(&stage, 2);
    let timeline = wait_for_timeline(&client, 5).await;
    let results = client.get("/v1/results").await.json();
    let newest = timeline["moments"].as_array().unwrap().last().unwrap();
    for count in ["units_reported", "units_verified"] {
        assert_eq!(newest[count], results[count], "{count}");
    }
    // The correction took the figures of another unit, so that unit is now under review as well.
    let mut changes = timeline["changes"].as_array().unwrap().iter();
    let change = changes
        .find(|change| change["kind"] == "correction")
        .unwrap();
    let (unit, before) = stage.unit(0).unwrap();
    let (_, after) = stage.unit(1).unwrap();
    assert_eq!(change["unit"], unit.as_str());
    let [before, after] = [before, after].map(|sheet| sheet.number(ColumnId::ATTENDEES, None));
    let people = json!({
        "column": "attendees", "group": "", "before": before, "after": after,
    });
    assert_eq!(change["cells"][0], people);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn outlook_uses_only_released_figures() {
    let stage = Stage::open(3).await.unwrap();
    for unit in 0..2 {
        stage.send_report(unit).await.unwrap();
    }
    let client = HttpClient::of(&stage, stage.cluster.leader().await.unwrap());
    let margin = |outlook: &Value| outlook["contests"][0]["rivals"][0]["margin"].clone();
    let kinds = |outlook: &Value| {
        let units = outlook["contests"][0]["units"].as_array().unwrap().iter();
        let mut kinds: Vec<String> = units
            .map(|unit| unit["question"].as_str().unwrap().to_owned())
            .collect();
        kinds.sort();
        kinds
    };
    let withheld = client.get("/v1/outlook").await.json();
    assert_eq!(margin(&withheld), "0.0000", "{withheld}");
    assert_eq!(withheld["contests"][0]["decided"], false);
    assert_eq!(kinds(&withheld), ["silent", "unreleased", "unreleased"]);
    let full_outlook = client.get("/v1/outlook?unreleased=true").await.json();
    assert_ne!(margin(&full_outlook), "0.0000", "{full_outlook}");
    assert!(!kinds(&full_outlook).contains(&"unreleased".to_owned()));

    let publishers = stage.keys_of(Role::Publisher).unwrap();
    stage.client.publish_all(publishers).await.unwrap();
    let client = HttpClient::of(&stage, stage.cluster.leader().await.unwrap());
    let results = client.get("/v1/results").await.json();
    assert_eq!(results["units_released"], 2, "{results}");
    let leaves = results["tree_size"].as_u64().unwrap();
    let released = wait_for_answer(&client, "/v1/outlook", leaves).await;
    assert_eq!(margin(&released), margin(&full_outlook));
    assert_eq!(released["unreleased"], false);
}

/// The timeline, once the log has at least `leaves` leaves.
async fn wait_for_timeline(client: &HttpClient, leaves: u64) -> Value {
    wait_for_answer(client, "/v1/timeline", leaves).await
}

/// The answer, once the log has at least `leaves` leaves. Nodes may answer with slightly older figures.
async fn wait_for_answer(client: &HttpClient, path: &str, leaves: u64) -> Value {
    let request = async {
        loop {
            let answer = client.get(path).await.json();
            if answer["tree_size"].as_u64().unwrap() >= leaves {
                return answer;
            }
            sleep(Duration::from_millis(200)).await;
        }
    };
    timeout(2 * MAX_PAGE_DELAY, request).await.unwrap()
}

//! Gives a cluster with reports, results and work at headquarters to `openapi.py`, which checks it against
//! `/v1/openapi.json`.

use headquarters::{ChairRequestKind, Role};
use rehearsal::photograph;
use serde_json::json;
use tests::desks::Headquarters;
use tests::stage::Stage;
use tlog::{Hash, sha256};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Python 3.12"]
async fn openapi_gives_a_working_client_and_no_response_contradicts_it() {
    let stage = Stage::open(8).await.unwrap();
    let cluster = &stage.cluster;
    let first = stage.send_report(0).await.unwrap();
    stage.send_report(1).await.unwrap();
    stage.send_correction(&first).await.unwrap();
    let publishers = stage.keys_of(receipt::leaf::Role::Publisher).unwrap();
    stage.client.publish_all(publishers).await.unwrap();

    let (unit, sheet) = stage.unit(0).unwrap();
    let mut headquarters = Headquarters::open(cluster, &[]).await.unwrap();
    // A generated client cannot sign, so its person has a card without a key.
    headquarters
        .add_unproven_person(cluster, "Sam", Role::Supervisor)
        .await
        .unwrap();
    let call = ChairRequestKind::Call {
        phone: "515 555 0100".into(),
        caller: "Ana".into(),
    };
    headquarters
        .send_chair_request(cluster, &unit, call)
        .await
        .unwrap();
    let image = photograph(
        &cluster.election,
        stage.night.roster.unit(&unit),
        &sheet,
        None,
        0,
    )
    .unwrap()
    .remove(0);
    headquarters
        .send_photograph(cluster, &unit, "image/jpeg", &image)
        .await
        .unwrap();
    let supervisor = headquarters.sign_in(1, "desk 1").await.unwrap();

    let card = stage.chair_key(&unit).unwrap().verifier().public_bytes();
    let cluster_json = json!({
        "url": format!("https://{}", cluster.keyed_election.plan.nodes.first().unwrap().api_address),
        "authority": cluster.paths.ca_file,
        "session": supervisor.token(),
        "note": String::from_utf8_lossy(stage.first_report_note(2).unwrap().bytes()),
        "unit_of_note": stage.unit_id(2).unwrap().as_str(),
        "parameters": {
            "path.unit": unit.as_str(),
            "path.key": Hash::from_bytes(*card).to_hex(),
            "path.handle": first.receipt.leaf_hash().to_hex(),
            "path.hash": cluster.keyed_election.bundle.files.keys().next().unwrap().to_hex(),
            "path.image": sha256(&image).to_hex(),
            "path.path": "0/000.p/2",
            "path.version": 1,
            "query.from": 1,
            "query.cursor": 0,
            "query.unit": unit.as_str(),
            "query.text": stage.first_report_note(3).unwrap().text(),
        },
    });
    let folder = stage.folder().join("openapi");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("cluster.json"), cluster_json.to_string()).unwrap();
    crate::run_script("openapi", &folder);
}

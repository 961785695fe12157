//! Only the chair can see that her call is waiting. A shared word lets her recognize the operator who calls.

use admin::desks;
use headquarters::{CallProgress, ChairRequestKind, Queue, Role};
use serde_json::Value;
use tests::desks::Headquarters;
use tests::stage::Stage;
use tlog::SignerKey;

/// Asks a node about the call of the first unit, with a question signed by this key or without a signature.
async fn ask_about_call(stage: &Stage, key: Option<&SignerKey>) -> (u16, Option<Value>) {
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let client = reqwest::Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(&authority).unwrap()])
        .build()
        .unwrap();
    let unit = stage.unit_id(0).unwrap();
    let node = stage.cluster.keyed_election.plan.nodes[0].api_address;
    let mut request = client.get(format!("https://{node}/v1/units/{unit}/call"));
    if let Some(key) = key {
        let election = &stage.cluster.election;
        let question = headquarters::CallQuestion {
            election: election.id().to_string(),
            genesis: tlog::b64::encode_hash(election.genesis()),
            unit: unit.to_string(),
        };
        let note = desks::sign_note(&question, key).unwrap();
        let signed = format!("Note {}", tlog::b64::encode(note));
        request = request.header("authorization", signed);
    }
    let answer = request.send().await.unwrap();
    let status = answer.status().as_u16();
    let body = answer.bytes().await.unwrap();
    (status, serde_json::from_slice(&body).ok())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_chair_is_told_of_her_call_and_the_operator_has_her_word() {
    let stage = Stage::open(2).await.unwrap();
    let people = [("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let [unit, other] = [0, 1].map(|n| stage.unit_id(n).unwrap());
    let [chair, neighbour] = [&unit, &other].map(|unit| stage.chair_key(unit).unwrap());
    let anonymous_answer = ask_about_call(&stage, None).await;
    let call = ChairRequestKind::Call {
        phone: "515 555 0100".to_owned(),
        caller: "the chair".to_owned(),
    };
    headquarters
        .send_chair_request(&stage.cluster, &unit, call)
        .await
        .unwrap();

    let (status, chair_answer) = ask_about_call(&stage, Some(chair)).await;
    assert_eq!(status, 200);
    let chair_answer = chair_answer.unwrap();
    assert_eq!(chair_answer["waits"], true);
    let progress: CallProgress = serde_json::from_value(chair_answer).unwrap();
    let word = progress.word.expect("no word");

    // Pages of earlier releases sign no question. They get the same answer as if no call were waiting.
    assert_eq!(ask_about_call(&stage, None).await, anonymous_answer);
    assert_eq!(anonymous_answer.1.unwrap()["waits"], false);
    assert_eq!(ask_about_call(&stage, Some(neighbour)).await.0, 403);

    let ana = headquarters.sign_in(1, "desk 1").await.unwrap();
    let desk = ana.next_item(Queue::Calls).await.unwrap();
    assert_eq!(desk.item.unwrap().word, Some(word));
}

//! Desks can be used only from the networks in the configuration. Signed commands are accepted from
//! everywhere.

use std::net::{IpAddr, Ipv4Addr};

use headquarters::{ChairRequestKind, Desk, Role};
use reqwest::{Certificate, StatusCode};
use tests::desks::Headquarters;
use tests::stage::Stage;

/// The address of headquarters. The other calls of the test come from 127.0.0.1.
const HEADQUARTERS_ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2));

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn desks_open_in_the_networks_of_headquarters_only() {
    let stage = Stage::prepare(3, 3).unwrap();
    let networks = format!("\n[desks]\nnetworks = [\"{HEADQUARTERS_ADDRESS}/32\"]\n");
    stage.append_config(&networks).unwrap();
    let stage = stage.start().await.unwrap();
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let node = stage.cluster.keyed_election.plan.nodes[0]
        .api_address
        .to_string();
    let ask = async |from: Option<IpAddr>, path: &str| {
        let client = reqwest::Client::builder()
            .tls_certs_only([Certificate::from_pem(&authority).unwrap()])
            .local_address(from)
            .build()
            .unwrap();
        let answer = client.get(format!("https://{node}{path}")).send();
        let answer = answer.await.unwrap();
        (answer.status(), answer.text().await.unwrap())
    };
    let (status, response) = ask(None, "/desk").await;
    assert_eq!(status, StatusCode::FORBIDDEN);
    assert!(response.contains("127.0.0.1"), "{response}");
    let (status, response) = ask(Some(HEADQUARTERS_ADDRESS), "/desk").await;
    assert_ne!(status, StatusCode::FORBIDDEN, "{response}");
    for (from, sees_queues) in [(None, false), (Some(HEADQUARTERS_ADDRESS), true)] {
        let (_, response) = ask(from, "/v1/headquarters").await;
        let desk: Desk = serde_json::from_str(&response).unwrap();
        assert_eq!(!desk.queues.is_empty(), sees_queues, "{response}");
    }

    let people = [("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let call = ChairRequestKind::Call {
        phone: "515 555 0100".to_owned(),
        caller: "the chair".to_owned(),
    };
    let reply = headquarters
        .send_chair_request(&stage.cluster, &unit, call)
        .await;
    reply.expect("a chair is in no network of headquarters");
    let refused = headquarters
        .sign_in(1, "desk 1")
        .await
        .unwrap_err()
        .to_string();
    assert!(refused.contains("127.0.0.1 is in none"), "{refused}");
}

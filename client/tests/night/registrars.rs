//! Registrars admit signing keys while a node reports false owners or does not answer.

use std::path::Path;
use std::sync::{Arc, Mutex};

use headquarters::{Offer, PersonNumber, Role};
/// The role of a key in the log; `Role` is a person's role at headquarters.
use receipt::leaf::Role as KeyRole;
use serde_json::Value;
use tlog::{KeyName, SignerKey};

use crate::night::fixture::{LedgerNight, night};
use crate::night::node::{Node, NodeBehaviour, certificate_authority, start_three};
use crate::night::wire::run_json_in;

/// Starts three mock nodes, and writes two registrars' keys, the bundle and the authority's
/// certificate into a folder.
fn start_cluster(folder: &Path) -> (Arc<Mutex<LedgerNight>>, [Node; 3]) {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let nodes = start_three(&night, &authority);
    {
        let night = night.lock().unwrap();
        for (number, key) in (1..).zip(&night.keyed_election.people[&KeyRole::Registrar]) {
            let file = folder.join(format!("registrar-{number}.key"));
            std::fs::write(file, key.to_secret_text()).unwrap();
        }
        cluster_client::bundle::write_folder(&night.keyed_election.bundle, &folder.join("bundle"))
            .unwrap();
    }
    std::fs::write(
        folder.join("ca.crt"),
        &authority.certificate_and_key().certificate,
    )
    .unwrap();
    (night, nodes)
}

fn admit(folder: &Path, nodes: &[Node]) -> (i32, Value) {
    let addresses: Vec<String> = nodes.iter().map(|node| node.address.to_string()).collect();
    let addresses = addresses.join(",");
    let command = "headquarters admit --yes --key registrar-1.key --key registrar-2.key --outbox box \
                   --bundle bundle --ca ca.crt --nodes";
    let arguments: Vec<&str> = command
        .split_whitespace()
        .chain([addresses.as_str()])
        .collect();
    run_json_in(folder, &arguments)
}

/// A signing key that person 7's browser has created.
fn offer(election: &str, name: &str, role: Role, seed: u8) -> Offer {
    let key = KeyName::parse(&format!("{election}/person/7")).unwrap();
    Offer {
        number: PersonNumber(7),
        name: name.to_owned(),
        role,
        vkey: SignerKey::from_seed(key, [seed; 32]).verifier().to_string(),
        admission: None,
        card: None,
        vouched: None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_is_let_in_as_a_majority_of_the_nodes_names_it() {
    let folder = tempfile::tempdir().unwrap();
    let (night, nodes) = start_cluster(folder.path());
    let election = night.lock().unwrap().election.id().to_string();
    let truth = offer(&election, "Ana", Role::Operator, 1);
    let lies = [
        offer(&election, "Eve", Role::Operator, 1),
        offer(&election, "Ana", Role::Reviewer, 1),
        offer(&election, "Ana", Role::Operator, 2),
    ];
    let show = |node: &Node, offered: Vec<Offer>| {
        node.change(|responses| responses.desk.as_mut().unwrap().offered = offered);
    };
    // One node gives a false answer, three times.
    show(&nodes[0], vec![truth.clone()]);
    show(&nodes[1], [&lies[..], &lies, &lies].concat());
    show(&nodes[2], vec![truth.clone()]);
    let (exit, output) = admit(folder.path(), &nodes);
    assert_eq!(exit, 0, "{output}");
    let people = output["people"].as_array().unwrap();
    assert_eq!(people.len(), 1, "{output}");
    assert_eq!(
        (&people[0]["name"], &people[0]["role"]),
        (&"Ana".into(), &"operator".into())
    );
    let signed: Vec<String> = nodes
        .iter()
        .flat_map(Node::notes)
        .map(|note| String::from_utf8(note).unwrap())
        .collect();
    assert!(!signed.is_empty() && signed.iter().all(|note| note.contains(&truth.vkey)));

    // One node does not answer, and another one gives a false answer. There is no majority for any
    // key.
    let before = signed.len();
    nodes[0].change(|responses| responses.behaviour = NodeBehaviour::Mute);
    let (exit, output) = admit(folder.path(), &nodes);
    assert_eq!(
        (exit, output["people"].as_array().map(Vec::len)),
        (0, Some(0)),
        "{output}"
    );
    // The answer of a single node is not enough.
    nodes[2].change(|responses| responses.behaviour = NodeBehaviour::Mute);
    let (exit, output) = admit(folder.path(), &nodes);
    assert_eq!(exit, 3, "{output}");
    assert_eq!(nodes.iter().flat_map(Node::notes).count(), before);
}

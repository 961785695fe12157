//! A malicious node sends the other nodes commands in the names of people at headquarters, with its own valid
//! credentials.

use admin::desks::Session;
use headquarters::{Command, DeskAction, DeskReply, PersonNumber, Refusal, Role, SecretHash};
use proto::raft::peer_client::PeerClient;
use proto::raft::{WorkRequest, work_response};
use tests::desks::Headquarters;
use tests::stage::Stage;
use tlog::b64;
use tonic::Request;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};

/// The connection from one node to the leader.
struct LyingNode {
    leader: PeerClient<Channel>,
    headers: Vec<(&'static str, String)>,
}

impl LyingNode {
    /// The node `from`, with its real certificate and data directory.
    async fn of(stage: &Stage, from: u64) -> Self {
        let leader = stage.cluster.leader().await.unwrap();
        let folder = stage.cluster.node_folder(from).unwrap();
        let read = |name: &str| std::fs::read(folder.join(name)).unwrap();
        let index_of = |ordinal: u64| usize::try_from(ordinal - 1).unwrap();
        let tls = ClientTlsConfig::new()
            .ca_certificate(Certificate::from_pem(read("ca.crt")))
            .domain_name(format!("n{leader}.tally.internal"))
            .identity(Identity::from_pem(read("peer.crt"), read("peer.key")));
        let address = stage.cluster.keyed_election.plan.nodes[index_of(leader)].peer_address;
        let endpoint = Endpoint::from_shared(format!("https://{address}")).unwrap();
        let channel = endpoint.tls_config(tls).unwrap().connect_lazy();
        let statuses = stage.cluster.statuses().await;
        let incarnation_of = |ordinal| {
            statuses[index_of(ordinal)]
                .as_ref()
                .unwrap()
                .incarnation
                .clone()
        };
        Self {
            leader: PeerClient::new(channel),
            headers: vec![
                (
                    "tally-genesis",
                    b64::encode_hash(stage.cluster.election.genesis()),
                ),
                ("tally-from", from.to_string()),
                ("tally-to", leader.to_string()),
                ("tally-from-life", incarnation_of(from)),
                ("tally-to-life", incarnation_of(leader)),
            ],
        }
    }

    async fn propose(&mut self, command: &Command) -> DeskReply {
        let command = serde_json::to_vec(command).unwrap().into();
        let mut request = Request::new(WorkRequest { command });
        for (name, value) in &self.headers {
            request.metadata_mut().insert(*name, value.parse().unwrap());
        }
        let answer = self.leader.work(request).await.unwrap().into_inner();
        match answer.result {
            Some(work_response::Result::Answer(answer)) => serde_json::from_slice(&answer).unwrap(),
            other => panic!("{other:?}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_cannot_act_or_sign_in_for_anybody() {
    let stage = Stage::open(2).await.unwrap();
    let people = [("Sam", Role::Supervisor), ("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let sam = headquarters.sign_in(1, "desk 1").await.unwrap();
    let ana = headquarters.sign_in(2, "desk 2").await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let mut ordinals = stage.cluster.ordinals().into_iter();
    let from = ordinals.find(|ordinal| *ordinal != leader).unwrap();
    let mut node = LyingNode::of(&stage, from).await;

    // A node knows only the hash of a person's session, and the hashes of the card and its PIN.
    let session = SecretHash::of_session(sam.token());
    let code = headquarters.cards[0].code.to_string();
    let station = "desk 9".to_owned();
    let dismiss = DeskAction::Dismiss {
        person: PersonNumber(2),
    };
    let lies = [
        Command::Act {
            session: session.clone(),
            act: dismiss,
        },
        Command::SignIn {
            card: SecretHash::of_card(&code),
            pin: SecretHash::of_pin(&code, "1234"),
            session: SecretHash::of_session("another session"),
            station: station.clone(),
        },
        Command::VouchedSignIn {
            person: PersonNumber(1),
            session: SecretHash::of_session("another session"),
            station: station.clone(),
        },
    ];
    for lie in lies {
        let answer = node.propose(&lie).await;
        let is_refused = matches!(
            answer,
            DeskReply::Refused(Refusal::BadSignature | Refusal::UnknownCard)
        );
        assert!(is_refused, "{lie:?}: {answer:?}");
    }
    // A command that needs no proof is accepted from the same node.
    let admission_request = Command::AskAdmission {
        session: SecretHash::of_session("a third session"),
        station,
        name: "Zoë".to_owned(),
        code: "482".to_owned(),
        key: None,
        source: None,
    };
    assert_eq!(
        node.propose(&admission_request).await,
        DeskReply::Done { item: None }
    );
    ana.act(DeskAction::Stay).await.unwrap();
    assert_eq!(sam.screen().await.unwrap().doors.len(), 1);
}

/// A card in the format of the previous release, with the JSON of that release's pages and programs.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_older_card_signs_in_as_it_always_did() {
    let stage = Stage::open(2).await.unwrap();
    let people = [("Sam", Role::Supervisor)];
    let mut headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let added = headquarters.add_unproven_person(&stage.cluster, "Olga", Role::Operator);
    let number = added.await.unwrap();
    let request = |json: serde_json::Value| serde_json::from_value(json).unwrap();
    let token = "a random session of a page";
    let sign_in = request(serde_json::json!({ "sign_in": {
        "card": headquarters.cards[number - 1].code.to_string(), "pin": "5831", "session": token, "station": "desk 4",
    }}));
    let desk = headquarters.desks.ask(None, &sign_in).await.unwrap();
    assert_eq!(desk.me.unwrap().name, "Olga");
    let next = request(serde_json::json!({ "act": { "next": { "queue": "calls" } } }));
    headquarters.desks.ask(Some(token), &next).await.unwrap();

    // A program of this release with the same card.
    let election = &stage.cluster.election;
    let card = &headquarters.cards[number - 1].code;
    let session = Session::begin(&headquarters.desks, election, card, "5831", "desk 5");
    let session = session.await.unwrap();
    assert!(!session.is_proven());
    session.act(DeskAction::Stay).await.unwrap();
    let sam = headquarters.sign_in(1, "desk 1").await.unwrap();
    let stations = sam.screen().await.unwrap().stations;
    let proven: Vec<bool> = stations.iter().map(|person| person.proven).collect();
    assert_eq!(proven, [true, false]);
}

//! A mock node: the ledger's rules and real receipts behind the public API, without consensus. It serves gRPC and
//! headquarters' HTTP routes on one port over TLS, as nodes do, on the loopback address.
//!
//! By default its answers are correct. A test can make it give false answers, refuse calls or stop answering, even
//! while it runs:
//!
//! ```ignore
//! let nodes = start_three(&night, &authority);
//! nodes[2].change(|responses| responses.status.node = "n1$(touch shown)".to_owned());
//! nodes[1].change(|responses| responses.manner = Manner::Mute);
//! ```

mod api;
mod headquarters;
mod machine;

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use ::headquarters::Desk;
use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName};
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use axum_server::tls_rustls::RustlsConfig;
use proto::v1;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tlog::UnixSeconds;

use crate::night::fixture::LedgerNight;

/// How a node answers its callers.
#[derive(Debug, Clone)]
pub(crate) enum NodeBehaviour {
    Honest,
    /// Answers every note with this receipt.
    SameReceipt(Vec<u8>),
    /// Accepts connections but never answers a call.
    Mute,
    /// Refuses every note with this text.
    Refusing(&'static str),
    /// Answers every note with this response.
    SameResponse(v1::SubmitResponse),
}

/// The answers of a node. They are correct until a test changes them.
#[derive(Debug, Clone)]
pub(crate) struct Responses {
    /// How it answers notes, or whether it answers at all.
    pub(crate) behaviour: NodeBehaviour,
    pub(crate) status: v1::NodeStatus,
    /// Its answer to every administrator's order. It accepts the order without carrying it out. After a drain it
    /// reports a new process, as if it had been restarted immediately.
    pub(crate) order_answer: Result<v1::Obeyed, v1::Refusal>,
    /// The answers of headquarters, or an HTTP status with a body.
    pub(crate) desk: Result<Desk, (u16, String)>,
}

/// The requests that a node received.
#[derive(Debug, Default)]
struct Requests {
    submit_count: u32,
    notes: Vec<Vec<u8>>,
    orders: Vec<String>,
    from_desks: Vec<String>,
}

/// A running mock node.
pub(crate) struct Node {
    pub(crate) address: SocketAddr,
    api: Api,
}

impl Node {
    /// The notes that it received, in order.
    pub(crate) fn notes(&self) -> Vec<Vec<u8>> {
        self.api.requests.lock().unwrap().notes.clone()
    }

    /// Number of notes that it received, answered or not.
    pub(crate) fn submit_count(&self) -> u32 {
        self.api.requests.lock().unwrap().submit_count
    }

    /// The text of each administrator's order that it received, such as a drain or a freeze.
    pub(crate) fn orders(&self) -> Vec<String> {
        self.api.requests.lock().unwrap().orders.clone()
    }

    /// The requests to headquarters, as JSON.
    pub(crate) fn desk_requests(&self) -> Vec<String> {
        self.api.requests.lock().unwrap().from_desks.clone()
    }

    /// Changes its later answers.
    pub(crate) fn change(&self, change: impl FnOnce(&mut Responses)) {
        change(&mut self.api.responses.lock().unwrap());
    }
}

/// Creates an authority for certificates, which clients can pin.
pub(crate) fn certificate_authority(night: &LedgerNight) -> CertificateAuthority {
    CertificateAuthority::new(&night.keyed_election.plan.election, now()).unwrap()
}

pub(crate) fn now() -> UnixSeconds {
    use cluster_client::clock::{Clock as _, SystemClock};
    SystemClock::start().unix()
}

/// Starts the three nodes of the night's manifest. The leader is n1.
pub(crate) fn start_three(
    night: &Arc<Mutex<LedgerNight>>,
    authority: &CertificateAuthority,
) -> [Node; 3] {
    let node = |ordinal| start_as(night, authority, NodeBehaviour::Honest, now(), ordinal);
    let nodes = [node(1), node(2), node(3)];
    let addresses = [0, 1, 2].map(|index: usize| nodes[index].address);
    for node in &nodes {
        node.change(|responses| machine::set_addresses(&mut responses.status, addresses));
    }
    nodes
}

/// Starts a node on a free port, with a certificate from this authority.
pub(crate) fn start(
    night: &Arc<Mutex<LedgerNight>>,
    authority: &CertificateAuthority,
    behaviour: NodeBehaviour,
) -> Node {
    start_at(night, authority, behaviour, now())
}

/// Like [`start`], with a certificate that was created at this time.
pub(crate) fn start_at(
    night: &Arc<Mutex<LedgerNight>>,
    authority: &CertificateAuthority,
    behaviour: NodeBehaviour,
    issued_at: UnixSeconds,
) -> Node {
    start_as(night, authority, behaviour, issued_at, 1)
}

fn start_as(
    night: &Arc<Mutex<LedgerNight>>,
    authority: &CertificateAuthority,
    behaviour: NodeBehaviour,
    issued_at: UnixSeconds,
    ordinal: u64,
) -> Node {
    let election = night.lock().unwrap().keyed_election.plan.election.clone();
    let name = NodeName {
        election: &election,
        id: &format!("n{ordinal}"),
        ordinal,
    };
    let tls = tls(&authority.issue_api(&name, &[], issued_at).unwrap());
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let address = listener.local_addr().unwrap();
    let responses = {
        let night = night.lock().unwrap();
        Responses {
            behaviour,
            status: machine::status(&night, ordinal),
            order_answer: Ok(v1::Obeyed::default()),
            desk: Ok(headquarters::empty_desk(&night)),
        }
    };
    let api = Api {
        night: Arc::clone(night),
        responses: Arc::new(Mutex::new(responses)),
        requests: Arc::default(),
    };
    let router = api
        .grpc()
        .prepare()
        .into_axum_router()
        .merge(headquarters::router(api.clone()))
        .layer(from_fn_with_state(api.clone(), unless_mute));
    let server = axum_server::from_tcp_rustls(listener, tls).unwrap();
    tokio::spawn(server.serve(router.into_make_service()));
    Node { address, api }
}

fn tls(pair: &CertificateAndKey) -> RustlsConfig {
    let certificate = CertificateDer::from_pem_slice(pair.certificate.as_bytes()).unwrap();
    let key = PrivateKeyDer::from_pem_slice(pair.key.as_bytes()).unwrap();
    let mut server = rustls::ServerConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate], key)
        .unwrap();
    server.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    RustlsConfig::from_config(Arc::new(server))
}

async fn unless_mute(State(api): State<Api>, request: Request, next: Next) -> Response {
    if request.uri().path().ends_with("/Submit") {
        api.requests.lock().unwrap().submit_count += 1;
    }
    if matches!(api.responses().behaviour, NodeBehaviour::Mute) {
        std::future::pending::<()>().await;
    }
    let genesis = tlog::b64::encode_hash(api.night.lock().unwrap().election.genesis());
    let mut answer = next.run(request).await;
    answer
        .headers_mut()
        .insert("tally-genesis", genesis.parse().unwrap());
    answer
}

#[derive(Clone)]
struct Api {
    night: Arc<Mutex<LedgerNight>>,
    responses: Arc<Mutex<Responses>>,
    requests: Arc<Mutex<Requests>>,
}

impl Api {
    fn responses(&self) -> Responses {
        self.responses.lock().unwrap().clone()
    }
}

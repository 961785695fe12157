//! Stands between a command and the nodes, and lets one request fail at every node. It carries gRPC, and the desks' HTTP.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex};

use axum::body::{Body, to_bytes};
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse as _, Response};
use cluster_client::connection::Connections;
use tests::cluster::Cluster;
use tonic::Status;
use tonic::codegen::Service as _;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Identity, Server, ServerTlsConfig};

use super::record::{Call, Exchange, WholeBody, find_answer};

/// What a node says when it fails.
pub(super) const FAULT_MESSAGE: &str = "a planted fault";

pub(super) struct Relays {
    /// For `TALLY_NODES`.
    pub(super) addresses: String,
    state: Arc<Mutex<State>>,
}

/// Where the answers come from.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum AnswerSource {
    #[default]
    Nodes,
    /// The nodes, whose answers replace the record.
    RecordedNodes,
    /// No request reaches a node. One that the record lacks fails.
    Replay,
}

#[derive(Default)]
struct State {
    traffic: Traffic,
    record: Vec<Exchange>,
}

/// The requests of one run of a command.
#[derive(Clone, Default)]
pub(super) struct Traffic {
    /// In the order of arrival.
    pub(super) paths: Vec<String>,
    /// The changes that were passed on.
    pub(super) changes: BTreeSet<Call>,
    /// The command may send it to the other nodes too, and each fails it once.
    pub(super) failed_call: Option<Call>,
    failed_nodes: BTreeSet<usize>,
    /// The number of the request that fails, from 1.
    failing_number: usize,
    source: AnswerSource,
}

impl Traffic {
    /// Counts a request, and returns whether it passes.
    fn admit(&mut self, node: usize, call: &Call) -> bool {
        self.paths.push(call.path.clone());
        if self.paths.len() == self.failing_number {
            self.failed_call = Some(call.clone());
        }
        if self.failed_call.as_ref() == Some(call) && self.failed_nodes.insert(node) {
            return false;
        }
        if call.is_change {
            self.changes.insert(call.clone());
        }
        true
    }
}

impl Relays {
    /// Starts a relay for each node. All have the certificate of the cluster's first node, which is valid for any port.
    pub(super) fn start(cluster: &Cluster, nodes: &Connections) -> Self {
        let state = Arc::new(Mutex::new(State::default()));
        let ca = Certificate::from_pem(std::fs::read(&cluster.paths.ca_file).unwrap());
        let read = |name| std::fs::read(cluster.node_folder(1).unwrap().join(name)).unwrap();
        let mut addresses = Vec::new();
        for (node, address) in nodes.addresses().enumerate() {
            let endpoint = Channel::from_shared(format!("https://{address}")).unwrap();
            let endpoint = endpoint.tls_config(ClientTlsConfig::new().ca_certificate(ca.clone()));
            let channel = endpoint.unwrap().connect_lazy();
            let state = Arc::clone(&state);
            let relay = async move |request| relay(node, channel, &state, request).await;
            let routes = tonic::service::Routes::from(axum::Router::new().fallback(relay));

            let identity = Identity::from_pem(read("api.crt"), read("api.key"));
            let server = Server::builder().tls_config(ServerTlsConfig::new().identity(identity));
            let incoming = TcpIncoming::bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
            addresses.push(incoming.local_addr().unwrap().to_string());
            let server = server.unwrap().add_routes(routes);
            tokio::spawn(server.serve_with_incoming(incoming.with_nodelay(Some(true))));
        }
        let addresses = addresses.join(",");
        Self { addresses, state }
    }

    /// Begins to count anew. With 0, no request fails.
    pub(super) fn begin_run(&self, source: AnswerSource, failing_number: usize) {
        let mut state = self.state.lock().unwrap();
        if source == AnswerSource::RecordedNodes {
            state.record.clear();
        }
        state.traffic = Traffic {
            failing_number,
            source,
            ..Traffic::default()
        };
    }

    pub(super) fn traffic(&self) -> Traffic {
        self.state.lock().unwrap().traffic.clone()
    }
}

async fn relay(
    node: usize,
    channel: Channel,
    state: &Mutex<State>,
    request: Request<Body>,
) -> Response {
    let (head, body) = request.into_parts();
    let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
    let call = Call::new(&head, body.clone());
    let (source, changes) = {
        let mut state = state.lock().unwrap();
        if !state.traffic.admit(node, &call) {
            return failure(&call, Status::internal(FAULT_MESSAGE));
        }
        let changes = state.traffic.changes.len();
        if state.traffic.source == AnswerSource::Replay {
            let answer = find_answer(&state.record, node, &call, changes);
            return answer.unwrap_or_else(|| failure(&call, Status::internal("not in the record")));
        }
        (state.traffic.source, changes)
    };
    let request = Request::from_parts(head, tonic::body::Body::new(Body::from(body)));
    let answer = forward(channel, request).await;
    let answer = answer.unwrap_or_else(|| failure(&call, Status::unavailable("the node is down")));
    if source == AnswerSource::Nodes {
        return answer;
    }
    let (head, body) = answer.into_parts();
    let body = WholeBody::read(body).await;
    let answer = Response::from_parts(head, body);
    state.lock().unwrap().record.push(Exchange {
        node,
        call,
        change_count: changes,
        answer: answer.clone(),
    });
    answer.map(Body::new)
}

async fn forward(mut channel: Channel, request: Request<tonic::body::Body>) -> Option<Response> {
    poll_fn(|context| channel.poll_ready(context)).await.ok()?;
    let answer = channel.call(request).await.ok()?;
    Some(answer.map(Body::new))
}

fn failure(call: &Call, status: Status) -> Response {
    if call.is_grpc {
        return status.into_http::<Body>();
    }
    let message = status.message().to_owned();
    (StatusCode::INTERNAL_SERVER_ERROR, message).into_response()
}

//! Stands between a command and the nodes, and lets one request fail at every node.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::sync::{Arc, Mutex};

use axum::body::{Body, Bytes, to_bytes};
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse as _, Response};
use tests::cluster::Cluster;
use tonic::codegen::Service as _;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Identity, Server, ServerTlsConfig};

/// What a node says when it fails.
pub(super) const FAULT: &str = "a planted fault";

pub(super) struct Relays {
    /// For `TALLY_NODES`.
    pub(super) addresses: String,
    fault: Arc<Mutex<Fault>>,
}

#[derive(Default)]
struct Fault {
    requests_seen: usize,
    /// The number of the request that fails, from 1.
    failing_number: usize,
    /// Its path and body. The command may send it to the other nodes too, and each fails it once.
    failing_request: Option<(String, Bytes)>,
    failed_nodes: BTreeSet<u64>,
}

impl Fault {
    fn strikes(&mut self, node: u64, request: (String, Bytes)) -> bool {
        self.requests_seen += 1;
        if self.requests_seen == self.failing_number {
            self.failing_request = Some(request.clone());
        }
        self.failing_request == Some(request) && self.failed_nodes.insert(node)
    }
}

impl Relays {
    pub(super) fn start(cluster: &Cluster) -> Self {
        let fault = Arc::new(Mutex::new(Fault::default()));
        let ca = Certificate::from_pem(std::fs::read(&cluster.paths.ca_file).unwrap());
        let mut addresses = Vec::new();
        for (ordinal, node) in (1..).zip(&cluster.keyed_election.plan.nodes) {
            let endpoint = Channel::from_shared(format!("https://{}", node.api)).unwrap();
            let endpoint = endpoint.tls_config(ClientTlsConfig::new().ca_certificate(ca.clone()));
            let channel = endpoint.unwrap().connect_lazy();
            let fault = Arc::clone(&fault);
            let relay = async move |request| relay(ordinal, channel, &fault, request).await;
            let routes = tonic::service::Routes::from(axum::Router::new().fallback(relay));

            let read = |name| std::fs::read(cluster.folder(ordinal).unwrap().join(name)).unwrap();
            let identity = Identity::from_pem(read("api.crt"), read("api.key"));
            let server = Server::builder().tls_config(ServerTlsConfig::new().identity(identity));
            let incoming = TcpIncoming::bind((node.api.ip(), 0).into()).unwrap();
            addresses.push(incoming.local_addr().unwrap().to_string());
            let server = server.unwrap().add_routes(routes);
            tokio::spawn(server.serve_with_incoming(incoming.with_nodelay(Some(true))));
        }
        let addresses = addresses.join(",");
        Self { addresses, fault }
    }

    /// Begins to count anew. With 0, no request fails.
    pub(super) fn fail_request(&self, failing_number: usize) {
        *self.fault.lock().unwrap() = Fault {
            failing_number,
            ..Fault::default()
        };
    }

    /// The path of the request that has failed, if the command has sent so many.
    pub(super) fn failed_path(&self) -> Option<String> {
        let request = self.fault.lock().unwrap().failing_request.clone();
        request.map(|(path, _)| path)
    }
}

async fn relay(
    node: u64,
    mut channel: Channel,
    fault: &Mutex<Fault>,
    request: Request<Body>,
) -> Response {
    let (head, body) = request.into_parts();
    let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
    let path = head.uri.path().to_owned();
    let is_grpc = path.starts_with("/tally.v1.");
    if fault.lock().unwrap().strikes(node, (path, body.clone())) {
        return if is_grpc {
            tonic::Status::internal(FAULT).into_http::<Body>()
        } else {
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        };
    }
    let request = Request::from_parts(head, tonic::body::Body::new(Body::from(body)));
    poll_fn(|context| channel.poll_ready(context))
        .await
        .unwrap();
    channel.call(request).await.unwrap().map(Body::new)
}

//! A node that froze while its kernel still accepted connections, and was then restarted.

use std::time::Duration;

use admin::certificate::{CertificateAuthority, NodeName};
use caucus::ElectionId;
use proto::v1;
use proto::v1::submissions_server::{Submissions, SubmissionsServer};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::{Identity, Server, ServerTlsConfig};
use tonic::{Request, Response, Status};

use crate::clock::{Clock, SystemClock};
use crate::connection::{Connections, NodeAddress};

struct StubNode;

#[tonic::async_trait]
impl Submissions for StubNode {
    async fn submit(
        &self,
        _request: Request<v1::SubmitRequest>,
    ) -> Result<Response<v1::SubmitResponse>, Status> {
        Ok(Response::new(v1::SubmitResponse::default()))
    }
}

/// The frozen node completes no handshake, and when its machine is switched off, nothing closes the
/// connection.
#[tokio::test]
async fn a_node_that_froze_and_was_started_anew_is_reached_again() {
    let now = SystemClock::start().unix();
    let election = ElectionId::parse("e").unwrap();
    let authority = CertificateAuthority::new(&election, now).unwrap();
    let name = NodeName {
        election: &election,
        id: "n1",
        ordinal: 1,
    };
    let pair = authority.issue_api(&name, &[], now).unwrap();

    let frozen = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = frozen.local_addr().unwrap();
    let nodes = [NodeAddress::parse(&address.to_string()).unwrap()];
    let ca = authority.certificate_and_key().certificate.as_bytes();
    let connections =
        Connections::with_connect_timeout(&nodes, ca, Duration::from_millis(500)).unwrap();
    let request = v1::SubmitRequest::default();
    let ask = || connections.ask_one(0, Duration::ZERO, &request);
    let (reply, accepted) = tokio::join!(ask(), frozen.accept());
    assert!(reply.is_err(), "a frozen node cannot answer");
    let (never_reset, _) = accepted.unwrap();
    drop(frozen);

    let listener = TcpListener::bind(address).await.unwrap();
    let identity = Identity::from_pem(&pair.certificate, &pair.key);
    let serving = Server::builder()
        .tls_config(ServerTlsConfig::new().identity(identity))
        .unwrap()
        .add_service(SubmissionsServer::new(StubNode))
        .serve_with_incoming(TcpListenerStream::new(listener));
    let server = tokio::spawn(serving);
    let mut attempts = 0;
    while ask().await.is_err() {
        attempts += 1;
        assert!(attempts < 6, "the node is back and is not reached");
    }
    server.abort();
    drop(never_reset);
}

//! A mock node whose export has two candidates swapped. It answers nothing else.

use std::net::SocketAddr;

use axum::http::StatusCode;
use futures::stream::{self, BoxStream};
use proto::v1::exports_server::{Exports, ExportsServer};
use proto::v1::{ExportChunk, ExportHead, FeedPage, GetExportRequest, GetFeedRequest};
use tonic::service::Routes;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Identity, Server, ServerTlsConfig};
use tonic::{Request, Response, Status};

use super::tally;
use crate::laptop::Laptop;

struct LyingNode(ExportChunk);

#[tonic::async_trait]
impl Exports for LyingNode {
    type GetExportStream = BoxStream<'static, Result<ExportChunk, Status>>;

    async fn get_export(
        &self,
        _: Request<GetExportRequest>,
    ) -> Result<Response<Self::GetExportStream>, Status> {
        Ok(Response::new(Box::pin(stream::iter([Ok(self.0.clone())]))))
    }

    async fn get_feed(&self, _: Request<GetFeedRequest>) -> Result<Response<FeedPage>, Status> {
        Err(Status::unavailable("a mock has no feed"))
    }
}

/// Serves until the test ends, with the first node's certificate.
pub(super) fn start(laptop: &Laptop<'_>) -> SocketAddr {
    let tree_size = tally(laptop, "export --format csv --out @true.csv", 0)["tree_size"]
        .as_u64()
        .unwrap();
    let csv = std::fs::read_to_string(laptop.stage.folder().join("true.csv")).unwrap();
    let swapped = csv
        .replace(",biden,", ",\0,")
        .replace(",warren,", ",biden,")
        .replace('\0', "warren");
    let node = LyingNode(ExportChunk {
        data: swapped.into(),
        head: Some(ExportHead {
            tree_size,
            ..ExportHead::default()
        }),
    });
    let routes = Routes::new(ExportsServer::new(node))
        .into_axum_router()
        .fallback(StatusCode::SERVICE_UNAVAILABLE);
    let file =
        |name| std::fs::read(laptop.stage.cluster.node_folder(1).unwrap().join(name)).unwrap();
    let tls = ServerTlsConfig::new().identity(Identity::from_pem(file("api.crt"), file("api.key")));
    let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).unwrap();
    let address = incoming.local_addr().unwrap();
    tokio::spawn(
        Server::builder()
            .tls_config(tls)
            .unwrap()
            .add_routes(routes.into())
            .serve_with_incoming(incoming),
    );
    address
}

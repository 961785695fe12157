//! Accepts connections for the API, the operations port and the pages. Each connection is added to the list. If the
//! port uses TLS, the handshake must finish within a deadline. Each call has a reference to its connection.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::middleware::AddExtension;
use axum_server::accept::Accept;
use futures::future::BoxFuture;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_util::either::Either;
use tower::Layer as _;

use super::connections::{Connection, Connections};
use super::guarded_stream::GuardedStream;
use super::proxy::{self, ConnectionOrigin};
use crate::config::Proxies;
use crate::identity::tls::TlsIdentity;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone)]
pub(crate) struct Acceptor {
    pub(crate) connections: Arc<Connections>,
    /// The certificate, if the port uses TLS.
    pub(crate) identity: Option<TlsIdentity>,
    pub(crate) proxies: Proxies,
}

/// Serves one connection, and adds the connection and its caller to each of its calls.
type ConnectionService<S> = AddExtension<AddExtension<S, ConnectionOrigin>, Arc<Connection>>;

impl<S: Send + 'static> Accept<TcpStream, S> for Acceptor {
    type Stream = Either<TlsStream<GuardedStream>, GuardedStream>;
    type Service = ConnectionService<S>;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, Self::Service)>>;

    fn accept(&self, mut stream: TcpStream, service: S) -> Self::Future {
        let acceptor = self.clone();
        Box::pin(async move {
            let caller = proxy::connection_origin(&acceptor.proxies, &mut stream).await?;
            let stream = GuardedStream::admit(&acceptor.connections, stream, caller.address())?;
            let connection = Arc::clone(stream.connection());
            let stream = match &acceptor.identity {
                None => Either::Right(stream),
                Some(identity) => {
                    Either::Left(handshake(identity, stream, HANDSHAKE_TIMEOUT).await?)
                }
            };
            let service = Extension(connection).layer(Extension(caller).layer(service));
            Ok((stream, service))
        })
    }
}

pub(super) async fn handshake(
    identity: &TlsIdentity,
    stream: GuardedStream,
    max_wait: Duration,
) -> io::Result<TlsStream<GuardedStream>> {
    let acceptor = TlsAcceptor::from(identity.current().config);
    let result = timeout(max_wait, acceptor.accept(stream)).await;
    result.map_err(|_elapsed| io::Error::from(io::ErrorKind::TimedOut))?
}

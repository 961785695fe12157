//! Accepts connections from the other nodes. A connection with a node's certificate may stay. Until a connection has
//! shown one, it has only a few seconds, and the number and rate of such connections are limited. Handshakes would
//! otherwise delay the thread that sends the heartbeats.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_rustls::server::TlsStream;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;

use super::acceptor::handshake;
use super::connections::{ConnectionLimits, Connections};
use super::guarded_stream::GuardedStream;
use super::rate::{RateLimit, quota};
use super::source::CallerNetwork;
use crate::identity::tls::TlsIdentity;

/// The limits for this port's connections. Seven nodes with four connections each need 28. The limit allows three times
/// as many, and the same number again for connections that have not shown a certificate yet.
const LIMITS: ConnectionLimits = ConnectionLimits {
    max_total: 192,
    max_per_source: 128,
    first_call_timeout: HANDSHAKE_TIMEOUT,
    idle_timeout: Duration::from_mins(1),
};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// Connections with a finished handshake that wait to be served.
const ACCEPT_QUEUE: usize = 16;

/// The pause after accepting a connection failed. The most likely reason is a lack of file descriptors.
const ERROR_PAUSE: Duration = Duration::from_millis(50);

/// A connection from a caller with a node's certificate.
pub(crate) type PeerStream = TlsStream<GuardedStream>;

/// Accepts connections on the current runtime until `stop_token` is cancelled.
pub(crate) fn incoming(
    listener: TcpListener,
    identity: TlsIdentity,
    stop_token: CancellationToken,
) -> ReceiverStream<io::Result<PeerStream>> {
    let (sender, receiver) = mpsc::channel(ACCEPT_QUEUE);
    let accept_loop = async move {
        let connections = Connections::new(LIMITS);
        // The limits for handshakes of one source, and of all sources together.
        let rate = RateLimit::new(quota(20, 100), quota(100, 200));
        let mut handshakes = JoinSet::new();
        let mut sweep = tokio::time::interval(Duration::from_secs(1));
        loop {
            tokio::select! {
                accepted = listener.accept() => match accepted {
                    Ok((stream, peer)) => {
                        if rate.allows(CallerNetwork::new(peer)) {
                            let handshake = accept_peer(stream, Arc::clone(&connections), identity.clone());
                            let sender = sender.clone();
                            handshakes.spawn(async move {
                                if let Ok(stream) = handshake.await {
                                    let _closed = sender.send(Ok(stream)).await;
                                }
                            });
                        }
                    }
                    Err(error) => {
                        tracing::debug!(%error, "a peer's connection was not accepted");
                        tokio::time::sleep(ERROR_PAUSE).await;
                    }
                },
                _ = sweep.tick() => connections.close_idle(Instant::now()),
                Some(_done) = handshakes.join_next() => {}
                () = sender.closed() => return,
            }
        }
    };
    tokio::spawn(async move { stop_token.run_until_cancelled(accept_loop).await });
    ReceiverStream::new(receiver)
}

async fn accept_peer(
    stream: TcpStream,
    connections: Arc<Connections>,
    identity: TlsIdentity,
) -> io::Result<PeerStream> {
    let peer = stream.peer_addr()?;
    let stream = GuardedStream::admit(&connections, stream, peer)?;
    let mut stream = handshake(&identity, stream, HANDSHAKE_TIMEOUT).await?;
    let (guarded_stream, _) = stream.get_mut();
    guarded_stream.mark_busy();
    Ok(stream)
}

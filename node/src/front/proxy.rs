//! A proxy in front of the node sends the address of the original caller with the PROXY protocol, version 1 or 2. The
//! node trusts only the configured proxies.
//!
//! Programs on the proxy's own machine connect without that header. Their connections begin with TLS, which no header
//! does, and count as that machine's own.

use std::io;
use std::net::SocketAddr;
use std::sync::Once;
use std::time::Duration;

use proxy_protocol_rs::{ParseError, V2_SIGNATURE, parse};
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::config::Proxies;

const HEADER_TIMEOUT: Duration = Duration::from_secs(5);

/// The shortest possible header: `PROXY UNKNOWN` with the end of its line.
const MIN_HEADER_BYTES: usize = 15;

/// The length of the fixed part of version 2. Its last two bytes are the length of the rest.
const V2_FIXED_BYTES: usize = 16;

/// The longest header that is read. It has the addresses, and what proxies add about TLS.
const MAX_HEADER_BYTES: usize = 4 * 1024;

const TLS_HANDSHAKE: u8 = 0x16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectionOrigin {
    /// The address of the connection, or the one in the proxy's header.
    Known(SocketAddr),
    /// A connection from a proxy's machine without a header. It comes from a program there, or from a proxy that is
    /// configured wrongly and passes on any connection. So it gets no rights that depend on the address.
    ProxyMachine(SocketAddr),
}

impl ConnectionOrigin {
    pub(crate) const fn address(self) -> SocketAddr {
        match self {
            Self::Known(address) | Self::ProxyMachine(address) => address,
        }
    }
}

/// Determines who opened a connection. The proxy's header is removed from the stream.
pub(super) async fn connection_origin(
    proxies: &Proxies,
    stream: &mut TcpStream,
) -> io::Result<ConnectionOrigin> {
    /// The first connection without a header is logged; later ones are not.
    static WARN_ONCE: Once = Once::new();

    let peer = stream.peer_addr()?;
    if !proxies.contains(peer.ip()) {
        return Ok(ConnectionOrigin::Known(peer));
    }
    let origin = timeout(HEADER_TIMEOUT, async {
        let mut first_byte = [0];
        stream.peek(&mut first_byte).await?;
        if first_byte == [TLS_HANDSHAKE] {
            return Ok(ConnectionOrigin::ProxyMachine(peer));
        }
        let source = read_header(stream).await?;
        Ok(ConnectionOrigin::Known(source.unwrap_or(peer)))
    });
    let origin = origin.await;
    let origin = origin.unwrap_or_else(|_elapsed| Err(io::Error::from(io::ErrorKind::TimedOut)));
    let origin = origin.inspect_err(|error| {
        tracing::warn!(proxy = %peer, %error, "a proxy did not send a valid PROXY header");
    })?;
    if matches!(origin, ConnectionOrigin::ProxyMachine(_)) {
        WARN_ONCE.call_once(|| {
            tracing::warn!(
                proxy = %peer.ip(),
                "a connection from a proxy's address has no PROXY header and counts as that machine's own; if the \
                 proxy has passed it on, turn on the PROXY protocol there (HAProxy: `send-proxy-v2`)"
            );
        });
    }
    Ok(origin)
}

/// Reads the header and nothing after it. `None` if the proxy itself calls, for a health check.
async fn read_header(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Option<SocketAddr>> {
    let mut header = vec![0; MIN_HEADER_BYTES];
    stream.read_exact(&mut header).await?;
    loop {
        match parse(&header) {
            Ok((parsed, _length)) => return Ok(parsed.source_inet()),
            Err(ParseError::Incomplete) => {}
            Err(error) => return Err(io::Error::new(io::ErrorKind::InvalidData, error)),
        }
        let read_len = header.len();
        let total_len = header_length(&header);
        if total_len <= read_len || total_len > MAX_HEADER_BYTES {
            let error = "the PROXY header is too long";
            return Err(io::Error::new(io::ErrorKind::InvalidData, error));
        }
        header.resize(total_len, 0);
        let (_, rest) = header.split_at_mut(read_len);
        stream.read_exact(rest).await?;
    }
}

/// The length of a header with this beginning, as far as it is known. The header of version 1 ends with its line.
fn header_length(header: &[u8]) -> usize {
    if !header.starts_with(V2_SIGNATURE) {
        return header.len().saturating_add(1);
    }
    match header.get(V2_FIXED_BYTES.saturating_sub(2)..V2_FIXED_BYTES) {
        Some(&[high, low]) => V2_FIXED_BYTES.saturating_add(u16::from_be_bytes([high, low]).into()),
        _ => V2_FIXED_BYTES,
    }
}

#[cfg(test)]
mod tests {
    use proxy_protocol_rs::HeaderBuilder;

    use super::*;

    const CHAIR: ([u8; 4], u16) = ([192, 0, 2, 7], 50_123);
    const NODE: ([u8; 4], u16) = ([10, 0, 0, 1], 7_100);

    async fn read(header: &[u8]) -> (io::Result<Option<SocketAddr>>, Vec<u8>) {
        let bytes = [header, b"the first bytes of TLS"].concat();
        let mut stream = bytes.as_slice();
        let source = read_header(&mut stream).await;
        (source, stream.to_vec())
    }

    #[tokio::test]
    async fn both_versions_name_the_caller_and_leave_the_rest_of_the_stream() {
        let chair = SocketAddr::from(CHAIR);
        let node = SocketAddr::from(NODE);
        let with_name = HeaderBuilder::v2_proxy(chair, node).with_authority("n1.example");
        for (header, expected) in [
            (HeaderBuilder::v1_proxy(chair, node), Some(chair)),
            (HeaderBuilder::v2_proxy(chair, node), Some(chair)),
            (with_name, Some(chair)),
            (HeaderBuilder::v2_local(), None),
            (HeaderBuilder::v1_unknown(), None),
        ] {
            let (origin, rest) = read(&header.build()).await;
            assert_eq!(origin.unwrap(), expected);
            assert_eq!(rest, b"the first bytes of TLS");
        }
    }

    #[tokio::test]
    async fn invalid_proxy_header_is_an_error() {
        let endless = format!("PROXY TCP4 {}", "1".repeat(2 * MAX_HEADER_BYTES));
        let too_long = [V2_SIGNATURE.as_slice(), &[0x21, 0x11, 0xff, 0xff]].concat();
        for header in [
            b"\x16\x03\x01 a handshake of TLS".as_slice(),
            endless.as_bytes(),
            &too_long,
        ] {
            assert!(read(header).await.0.is_err());
        }
    }

    /// The caller of a connection from 127.0.0.1 that begins with `bytes`, on a node with a proxy at that address.
    async fn caller_of(bytes: &[u8]) -> io::Result<ConnectionOrigin> {
        use tokio::io::AsyncWriteExt as _;
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let mut client = TcpStream::connect(listener.local_addr()?).await?;
        client.write_all(bytes).await?;
        let (mut stream, peer) = listener.accept().await?;
        let proxies = Proxies::try_from(vec!["127.0.0.1".to_owned()]).unwrap();
        let opened_by = connection_origin(&proxies, &mut stream).await?;
        if opened_by == ConnectionOrigin::ProxyMachine(peer) {
            let mut rest = vec![0; bytes.len()];
            stream.read_exact(&mut rest).await?;
            assert_eq!(rest, bytes, "the handshake stays in the stream");
        }
        Ok(opened_by)
    }

    #[tokio::test]
    async fn programs_on_the_proxys_machine_call_without_a_header() {
        let program = caller_of(b"\x16\x03\x01 a handshake of TLS").await;
        assert!(matches!(
            program.unwrap(),
            ConnectionOrigin::ProxyMachine(_)
        ));
        let chair = SocketAddr::from(CHAIR);
        let passed_on = HeaderBuilder::v2_proxy(chair, SocketAddr::from(NODE)).build();
        assert_eq!(
            caller_of(&passed_on).await.unwrap(),
            ConnectionOrigin::Known(chair)
        );
        assert!(caller_of(b"GET / HTTP/1.1 and more").await.is_err());
    }
}

//! A TCP connection that is in its port's list. When the list closes it, all reads and writes fail, including those of
//! TLS.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Instant;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tonic::transport::server::{Connected, TcpConnectInfo};

use super::connections::{CallGuard, Connection, ConnectionEntry, Connections};

#[derive(Debug)]
pub(crate) struct GuardedStream {
    stream: TcpStream,
    entry: ConnectionEntry,
    /// Set if the whole connection counts as one call without an end.
    endless_call: Option<CallGuard>,
}

impl GuardedStream {
    pub(crate) fn admit(
        connections: &Arc<Connections>,
        stream: TcpStream,
        peer: SocketAddr,
    ) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        let admitted = connections.admit(peer, Instant::now());
        let entry = admitted.map_err(|full| {
            tracing::debug!(from = %peer, %full, "a connection was refused");
            io::Error::other(full)
        })?;
        Ok(Self {
            stream,
            entry,
            endless_call: None,
        })
    }

    pub(crate) const fn connection(&self) -> &Arc<Connection> {
        &self.entry.connection
    }

    /// From now on, the connection counts as busy until it ends.
    pub(crate) fn mark_busy(&mut self) {
        self.endless_call = Some(self.connection().start_call(None));
    }

    fn check_open(&self) -> io::Result<()> {
        if self.connection().is_closing() {
            return Err(io::Error::from(io::ErrorKind::ConnectionAborted));
        }
        Ok(())
    }
}

impl AsyncRead for GuardedStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        // The task that serves a connection always waits for its next byte, so one waker is enough.
        self.connection().register_waker(context.waker());
        self.check_open()?;
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl AsyncWrite for GuardedStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.check_open()?;
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.check_open()?;
        Pin::new(&mut self.stream).poll_write_vectored(context, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.check_open()?;
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

impl Connected for GuardedStream {
    type ConnectInfo = TcpConnectInfo;

    fn connect_info(&self) -> TcpConnectInfo {
        self.stream.connect_info()
    }
}

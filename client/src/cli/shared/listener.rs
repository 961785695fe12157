//! Serves HTTP beside a command's own work.

use std::net::SocketAddr;

use axum::Router;
use tokio::net::TcpListener;

use super::{CliResult, Exit, OrFail};

/// Serves these routes until the runtime ends.
pub(crate) async fn serve(address: SocketAddr, routes: Router) -> CliResult<()> {
    let listener = TcpListener::bind(address)
        .await
        .or_fail(Exit::Usage, format!("cannot listen at {address}"))?;
    tokio::spawn(async move { axum::serve(listener, routes).await });
    Ok(())
}

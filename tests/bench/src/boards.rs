//! Results pages in browsers: each follows the results over its own connection, as the real page
//! does.

use std::sync::Arc;

use anyhow::Context;
use reqwest::{Certificate, Client, Response};
use tokio::task::JoinSet;

use super::reader::{Reader, ReaderTotals};
use super::tally::TallyNodes;

/// Opens the pages, spread over the nodes, and reads their events until the returned set is
/// dropped.
pub(super) async fn watch(
    nodes: &TallyNodes,
    page_count: usize,
    totals: &Arc<ReaderTotals>,
) -> anyhow::Result<JoinSet<()>> {
    let authority = Certificate::from_pem(nodes.ca_pem()?.as_bytes())?;
    let mut readers = JoinSet::new();
    for address in nodes.addresses().iter().cycle().take(page_count) {
        let browser = Client::builder().tls_certs_only([authority.clone()]);
        let url = format!("https://{address}/v1/page/events");
        let response = browser.build()?.get(url).send().await;
        let response = response.and_then(Response::error_for_status);
        let events = response.context("open a board")?;
        readers.spawn(read(events, Reader::new(totals)));
    }
    Ok(readers)
}

/// Reads events. The node sends each event in one piece, so each chunk is one event.
async fn read(mut events: Response, mut reader: Reader) {
    while let Ok(Some(event)) = events.chunk().await {
        let line = event.strip_prefix(b"id: ").unwrap_or_default();
        let id = line.split(|byte| *byte == b'\n').next().unwrap_or_default();
        if let Some(size) = std::str::from_utf8(id).ok().and_then(tlog::parse_decimal) {
            reader.record_update(event.len(), size);
        }
    }
}

//! A reader that follows the feed and the events, and turns to another node for each request.

use std::time::Duration;

use anyhow::{Context, ensure};
use serde_json::Value;
use tests::stage::Stage;

/// How long the reader waits for a node, and listens to its events.
const WAIT_LIMIT: Duration = Duration::from_millis(800);

/// What the reader has seen.
pub(super) struct Newsroom {
    client: reqwest::Client,
    cursor: u64,
    last_event: u64,
    /// The leaves of the reports in the feed, in their order.
    pub(super) report_leaves: Vec<u64>,
    pub(super) events: usize,
}

impl Newsroom {
    pub(super) fn new(stage: &Stage) -> anyhow::Result<Self> {
        let authority = std::fs::read(&stage.cluster.paths.ca_file)?;
        let authority = reqwest::Certificate::from_pem(&authority)?;
        let client = reqwest::Client::builder().tls_certs_only([authority]);
        Ok(Self {
            client: client.timeout(WAIT_LIMIT).build()?,
            cursor: 0,
            last_event: 0,
            report_leaves: Vec::new(),
            events: 0,
        })
    }

    /// The number of leaves that the feed has covered.
    pub(super) const fn cursor(&self) -> u64 {
        self.cursor
    }

    /// Reads the next page. A node that is down or behind sends none.
    pub(super) async fn read_feed(&mut self, node: &str) -> anyhow::Result<()> {
        let request = self
            .client
            .get(format!("https://{node}/v1/feed?cursor={}", self.cursor));
        let Ok(page) = async { request.send().await?.error_for_status()?.bytes().await }.await
        else {
            return Ok(());
        };
        let page: Value = serde_json::from_slice(&page)?;
        let cursor = self.cursor;
        let next = page["next"].as_u64().context("a cursor")?;
        ensure!(
            page["from"] == cursor && next >= cursor,
            "{node} after {cursor}: {page}"
        );
        let rows = page["rows"].as_array().into_iter().flatten();
        let changes = rows.filter_map(|row| row["changes"].as_array()).flatten();
        let reports = changes.filter(|it| it["kind"] == "report" || it["kind"] == "correction");
        let mut leaves: Vec<u64> = reports.filter_map(|it| it["leaf"].as_u64()).collect();
        leaves.sort_unstable();
        self.report_leaves.extend(leaves);
        self.cursor = next;
        Ok(())
    }

    /// Reconnects to the events, and listens for a moment.
    pub(super) async fn read_events(&mut self, node: &str) -> anyhow::Result<()> {
        let request = self.client.get(format!("https://{node}/v1/results/events"));
        let Ok(mut stream) = request
            .header("last-event-id", self.last_event)
            .send()
            .await
        else {
            return Ok(());
        };
        let mut bytes = Vec::new();
        while let Ok(Some(chunk)) = stream.chunk().await {
            bytes.extend(chunk);
        }
        let text = String::from_utf8_lossy(&bytes);
        for id in text
            .split_inclusive('\n')
            .filter_map(|it| it.strip_prefix("id: ")?.strip_suffix('\n'))
        {
            let id = id.parse()?;
            let last = self.last_event;
            ensure!(id > last, "{node} sends the event {id} after {last}");
            self.last_event = id;
            self.events += 1;
        }
        Ok(())
    }
}

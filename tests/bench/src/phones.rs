//! The requests that pages repeat: those of chairs' phones that show a receipt, and of results pages for a precinct.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use reqwest::{Certificate, Client};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::tally::TallyNodes;

/// So many pages share their connections, because this program has a limit of open files.
const PAGES_PER_CLIENT: usize = 50;

/// How often a results page reads its document while reports keep coming.
const DOCUMENT_PAUSE: Duration = Duration::from_secs(15);

#[derive(Debug, Clone, Copy)]
pub(super) struct Phones {
    /// How many are visible.
    pub(super) count: usize,
    /// Whether they ask like the pages of release 1.1, which had no story.
    pub(super) are_release_1_1: bool,
}

/// The numbers of requests so far.
#[derive(Debug, Default)]
pub(super) struct Requests {
    pub(super) answered: AtomicU64,
    pub(super) failed: AtomicU64,
}

/// One page, which is about one precinct.
#[derive(Clone)]
struct Page {
    client: Client,
    /// The address of the node that has served it.
    own_node: String,
    nodes: Vec<String>,
    unit: String,
    /// Its part of a pause, so that the pages do not ask at the same moment.
    phase: f64,
    requests: Arc<Requests>,
}

/// Opens the pages. They ask until the returned set is dropped.
pub(super) fn open(
    nodes: &TallyNodes,
    phones: Phones,
    results_pages: usize,
    requests: &Arc<Requests>,
) -> anyhow::Result<JoinSet<()>> {
    let mut pages = JoinSet::new();
    for page in Page::all(nodes, results_pages, requests)? {
        pages.spawn(page.read_document());
    }
    for page in Page::all(nodes, phones.count, requests)? {
        if phones.are_release_1_1 {
            pages.spawn(page.poll_all_nodes(Duration::from_secs(19)));
        } else {
            pages.spawn(page.clone().poll_all_nodes(Duration::from_secs(59)));
            pages.spawn(page.poll_for_changes());
        }
    }
    Ok(pages)
}

impl Page {
    fn all(
        nodes: &TallyNodes,
        count: usize,
        requests: &Arc<Requests>,
    ) -> anyhow::Result<Vec<Self>> {
        let authority = Certificate::from_pem(nodes.ca_pem()?.as_bytes())?;
        let connect = || {
            Client::builder()
                .tls_certs_only([authority.clone()])
                .build()
        };
        let mut addresses: Vec<String> = nodes
            .addresses()
            .iter()
            .map(|it| format!("https://{it}"))
            .collect();
        let units: Vec<_> = nodes
            .cluster()
            .election
            .latest_version()
            .roster()
            .units()
            .collect();
        let mut pages = Vec::new();
        let mut client = connect()?;
        for (number, unit) in (1..).zip(units.iter().cycle().take(count)) {
            if pages.len() % PAGES_PER_CLIENT == 0 {
                client = connect()?;
            }
            addresses.rotate_left(1);
            pages.push(Self {
                client: client.clone(),
                own_node: addresses.first().cloned().unwrap_or_default(),
                nodes: addresses.clone(),
                unit: unit.id.to_string(),
                phase: f64::from(number) / f64::from(u32::try_from(count)?),
                requests: Arc::clone(requests),
            });
        }
        Ok(pages)
    }

    fn timer(&self, pause: Duration) -> tokio::time::Interval {
        let mut timer = interval_at(Instant::now() + pause.mul_f64(self.phase), pause);
        timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
        timer
    }

    async fn get(&self, node: &str, path: &str) -> Option<Bytes> {
        let request = async {
            let answer = self.client.get(format!("{node}{path}")).send().await?;
            answer.error_for_status()?.bytes().await
        };
        let body = request.await.ok();
        let Requests { answered, failed } = &*self.requests;
        let counter = if body.is_some() { answered } else { failed };
        counter.fetch_add(1, Ordering::Relaxed);
        body
    }

    async fn ask_all_nodes(&self) {
        let path = format!("/v1/units/{}/head", self.unit);
        join_all(self.nodes.iter().map(|node| self.get(node, &path))).await;
    }

    async fn read_document(self) {
        let mut timer = self.timer(DOCUMENT_PAUSE);
        let path = format!("/v1/page/precinct/{}", self.unit);
        loop {
            timer.tick().await;
            self.get(&self.own_node, &path).await;
        }
    }

    async fn poll_all_nodes(self, pause: Duration) {
        let mut timer = self.timer(pause);
        loop {
            timer.tick().await;
            self.ask_all_nodes().await;
        }
    }

    /// Asks one node for the current report, and reads the story when that changes.
    async fn poll_for_changes(self) {
        let mut timer = self.timer(Duration::from_secs(8));
        let path = format!("/v1/units/{}", self.unit);
        let mut last_head = None;
        loop {
            timer.tick().await;
            let head = self.get(&self.own_node, &format!("{path}/head")).await;
            if last_head.is_some() && head != last_head {
                tokio::join!(self.get(&self.own_node, &path), self.ask_all_nodes());
            }
            last_head = head;
        }
    }
}

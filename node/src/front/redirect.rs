//! Sends a visitor from a node that is empty or behind to one that is ready. Browsers pass over an address only if they
//! cannot connect. They keep the part after `#`, so a chair's card works at the other node.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::extract::Request;
use axum::http::uri::{Authority, PathAndQuery};
use axum::http::{Method, header};
use axum::response::{IntoResponse as _, Redirect, Response};
use futures::StreamExt as _;
use futures::stream::FuturesOrdered;
use reqwest::{Certificate, Client, Url};
use tokio::sync::Mutex;

use super::policy::{CallPolicy, Class};
use crate::Core;
use crate::config::Config;
use crate::identity::tls::TlsIdentity;

/// How long another node may take to say that it is ready.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long its answer counts. Visitors cause at most one round of requests in this time.
const ANSWER_LIFETIME: Duration = Duration::from_secs(1);

/// The most addresses that are asked: seven nodes on two kinds of port, and the two on the cards.
const MAX_ADDRESSES: usize = 16;

/// Finds a ready node for the visitors of one port.
#[derive(Debug)]
pub(super) struct Redirector {
    /// The port's certificate, if it uses TLS. A visitor stays with the kind of port that it came to.
    identity: Option<TlsIdentity>,
    last_search: Mutex<Option<(Instant, Option<Url>)>>,
}

/// A request that may be sent to another node.
pub(super) struct Visit {
    host: Option<Authority>,
    path: PathAndQuery,
}

impl Visit {
    /// `None` for caches and for scripts of pages, which ask the next node themselves, and for callers with a
    /// credential, which a redirect would drop.
    pub(super) fn from_request(policy: &CallPolicy, request: &Request) -> Option<Self> {
        let headers = request.headers();
        let is_file =
            policy.class == Class::PublicRead && policy.allows_any_origin && policy.needs_election;
        let mode = headers.get("sec-fetch-mode");
        let is_visit = (is_file || policy.class == Class::Page)
            && matches!(*request.method(), Method::GET | Method::HEAD)
            && mode.is_none_or(|mode| mode == "navigate")
            && !["via", "cdn-loop", "authorization"]
                .iter()
                .any(|name| headers.contains_key(*name));
        let path = request.uri().path_and_query().filter(|_| is_visit)?.clone();
        let host = headers.get(header::HOST);
        let host = host.and_then(|host| host.as_bytes().try_into().ok());
        Some(Self { host, path })
    }
}

impl Redirector {
    pub(super) fn new(identity: Option<TlsIdentity>) -> Arc<Self> {
        Arc::new(Self {
            identity,
            last_search: Mutex::default(),
        })
    }

    /// `None` if no node of this election is ready.
    pub(super) async fn redirect(&self, core: &Arc<Core>, visit: Visit) -> Option<Response> {
        let mut node = self.ready_node(core).await?;
        // A phone in a rehearsal knows this computer under another address.
        if let (None, Some("127.0.0.1"), Some(host)) = (&self.identity, node.host_str(), visit.host)
        {
            node.set_host(Some(host.host())).ok()?;
        }
        let location = format!("{}{}", node.origin().ascii_serialization(), visit.path);
        let headers = [(header::CACHE_CONTROL, "no-store")];
        Some((headers, Redirect::temporary(&location)).into_response())
    }

    async fn ready_node(&self, core: &Arc<Core>) -> Option<Url> {
        // Other visitors wait for this search.
        let mut last_search = self.last_search.lock().await;
        if let Some((searched_at, node)) = &*last_search
            && searched_at.elapsed() < ANSWER_LIFETIME
        {
            return node.clone();
        }
        let node = self.search(core).await;
        *last_search = Some((Instant::now(), node.clone()));
        node
    }

    /// The addresses on the cards come first, because security keys work only there.
    async fn search(&self, core: &Arc<Core>) -> Option<Url> {
        let read_task = core.run_blocking(|core| read_files(&core.config));
        let (client, node_list) = read_task.await.ok()??;
        let parse = |address: &str| Url::parse(address).ok();
        let on_cards = core.page_origins.iter().filter_map(|it| parse(it));
        let members = core.api_addresses().into_iter();
        let scheme = self.identity.as_ref().map_or("http", |_| "https");
        let mut probes: FuturesOrdered<_> = on_cards
            .filter(|address| !self.may_return_here(address))
            .chain(members.filter_map(|it| parse(&format!("https://{it}"))))
            .chain(node_list.split_whitespace().filter_map(parse))
            .filter(|address| address.scheme() == scheme)
            .take(MAX_ADDRESSES)
            .map(|address| keep_if_ready(core, &client, address))
            .collect();
        loop {
            if let Some(node) = probes.next().await? {
                return Some(node);
            }
        }
    }

    /// A name in this node's certificate may point to several nodes, and the browser may choose this one again.
    fn may_return_here(&self, address: &Url) -> bool {
        let certificate = self.identity.as_ref().map(TlsIdentity::current);
        let mut hosts = certificate.iter().flat_map(|it| it.hosts.iter());
        hosts.any(|host| address.host_str() == Some(host))
    }
}

async fn keep_if_ready(core: &Core, client: &Client, address: Url) -> Option<Url> {
    let request = client.get(address.join("/readyz").ok()?);
    let answer = request.send().await.ok()?;
    let genesis = answer.headers().get("tally-genesis")?;
    let is_same_election = *genesis == tlog::b64::encode_hash(&core.whoami.genesis);
    (answer.status().is_success() && is_same_election).then_some(address)
}

/// A client that trusts the public authorities and the nodes' own, and the list of nodes, which is optional.
fn read_files(config: &Config) -> Option<(Client, String)> {
    let authorities = Certificate::from_pem_bundle(&std::fs::read(&config.peers.ca).ok()?).ok()?;
    let client = Client::builder()
        .tls_certs_merge(authorities)
        .redirect(reqwest::redirect::Policy::none())
        .timeout(PROBE_TIMEOUT)
        .no_proxy();
    let node_list = std::fs::read_to_string(&config.nodes_file).unwrap_or_default();
    Some((client.build().ok()?, node_list))
}
